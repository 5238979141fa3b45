/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The event queues of inotify(7). This file is compiled into both the model and the node's kernel.
 */
#include "sim/process/shm/shm_socket.h"

#include <sys/inotify.h>
#include <sys/poll.h>

static void append(struct shm *shm, struct shm_inotify_instance *instance,
                   const struct shm_inotify_event *event)
{
    const size_t size = SHM_INOTIFY_HEADER + event->length;
    for (size_t done = 0; done < size;) {
        uint8_t *room = NULL;
        const uint32_t count = shm_queue_extend(shm, &instance->queue, size - done, &room);
        if (count == 0) {
            return;
        }
        memcpy(room, (const uint8_t *)event + done, count);
        done += count;
    }
    instance->newest = *event;
    instance->events++;
    shm_notify(shm, instance->description, POLLIN | POLLRDNORM);
}

/* As in Linux, the cookie does not count. */
static bool repeats(const struct shm_inotify_instance *instance,
                    const struct shm_inotify_event *event)
{
    const struct shm_inotify_event *newest = &instance->newest;
    return instance->events > 0 && newest->watch == event->watch && newest->mask == event->mask &&
           strcmp(newest->name, event->name) == 0;
}

void shm_inotify_queue(struct shm *shm, const struct shm_watch *watch,
                       struct shm_inotify_event event)
{
    struct shm_inotify_instance *instance = &shm->inotify.instance[watch->instance];
    const uint32_t length = (uint32_t)strlen(event.name);
    SHM_ASSERT(watch->id != 0 && instance->description != 0);
    event.watch = watch->id;
    event.length = length == 0 ? 0 : (length / SHM_INOTIFY_HEADER + 1) * SHM_INOTIFY_HEADER;
    if (instance->events < SHM_INOTIFY_EVENTS) {
        if (!repeats(instance, &event)) {
            append(shm, instance, &event);
        }
    } else if (!instance->has_overflow) {
        instance->has_overflow = true;
        append(shm, instance, &(struct shm_inotify_event){.watch = -1, .mask = IN_Q_OVERFLOW});
    }
}

void shm_inotify_remove(struct shm *shm, struct shm_watch *watch)
{
    struct shm_inotify *inotify = &shm->inotify;
    shm_inotify_queue(shm, watch, (struct shm_inotify_event){.mask = IN_IGNORED});
    watch->id = 0;
    while (inotify->watch_end > 0 && inotify->watch[inotify->watch_end - 1].id == 0) {
        inotify->watch_end--;
    }
}
