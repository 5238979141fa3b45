/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * inotify(7). The `object` of a description is the index of its instance (shm_inotify.h). A watch
 * on a file of the host or on a system file is accepted, and gets no events. */
#include "sim/process/preload/core/queue.h"
#include "sim/process/preload/fs/file.h"

#include <fcntl.h>
#include <unistd.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/poll.h>

#define MASK_BITS                                                                                  \
    (IN_ALL_EVENTS | IN_UNMOUNT | IN_Q_OVERFLOW | IN_IGNORED | IN_ONLYDIR | IN_DONT_FOLLOW |       \
     IN_EXCL_UNLINK | IN_MASK_CREATE | IN_MASK_ADD | IN_ISDIR | IN_ONESHOT)

static struct shm_inotify_instance *instance_of(const struct shm_description *description)
{
    SHM_ASSERT(description->kind == FD_INOTIFY && description->object < SHM_INOTIFY_INSTANCES);
    return &shm->inotify.instance[description->object];
}

/* -------------------------------------------------------------------------------- descriptions */

/* The header of the oldest event. */
static struct shm_inotify_event peek_event(const struct shm_inotify_instance *instance)
{
    struct shm_inotify_event event = {0};
    const struct iovec part = {&event, SHM_INOTIFY_HEADER};
    const struct fd_io io = {.parts = &part, .count = 1, .size = part.iov_len};
    uint32_t page = instance->queue.first;
    queue_peek(&page, (struct queue_span){&io, 0, io.size});
    return event;
}

static long read_events(struct shm_description *description, const struct fd_io *io)
{
    struct shm_inotify_instance *instance = instance_of(description);
    size_t done = 0;
    if ((io->flags & ~(uint32_t)RWF_HIPRI) != 0) {
        return -EOPNOTSUPP;
    }
    for (long error = 0; instance->events == 0;
         error = fd_wait(description, fd_deadline(description, io))) {
        if (error != 0) {
            return error;
        }
    }
    while (instance->events > 0) {
        const struct shm_inotify_event event = peek_event(instance);
        const size_t size = SHM_INOTIFY_HEADER + event.length;
        if (size > io->size - done) {
            break;
        }
        done += queue_read(&instance->queue, (struct queue_span){io, done, size});
        instance->events--;
        instance->has_overflow = instance->has_overflow && event.mask != IN_Q_OVERFLOW;
    }
    return done > 0 ? (long)done : -EINVAL;
}

static uint32_t poll_events(struct shm_description *description)
{
    return instance_of(description)->events > 0 ? POLLIN | POLLRDNORM : 0;
}

static long count_bytes(struct shm_description *description, const long *arg)
{
    if ((uint32_t)arg[1] != FIONREAD) {
        return FD_UNHANDLED;
    }
    *POINTER(int, arg[2]) = (int)instance_of(description)->queue.size;
    return 0;
}

static void close_instance(struct shm_description *description)
{
    struct shm_inotify_instance *instance = instance_of(description);
    for (uint32_t i = 0; i < shm->inotify.watch_end; i++) {
        struct shm_watch *watch = &shm->inotify.watch[i];
        if (watch->id != 0 && watch->instance == description->object) {
            shm_inotify_remove(shm, watch);
        }
    }
    while (instance->queue.first != 0) {
        shm_queue_pop(shm, &instance->queue);
    }
    instance->description = 0;
}

const struct fd_ops inotify_ops = {.read = read_events,
                                   .seek = fd_seek_nowhere,
                                   .poll = poll_events,
                                   .ioctl = count_bytes,
                                   .close = close_instance};

long sys_inotify_init1(const long *arg)
{
    const uint32_t flags = (uint32_t)arg[0];
    uint32_t index = 0;
    if ((flags & ~(uint32_t)(IN_CLOEXEC | IN_NONBLOCK)) != 0) {
        return -EINVAL;
    }
    while (index < SHM_INOTIFY_INSTANCES && shm->inotify.instance[index].description != 0) {
        index++;
    }
    if (index == SHM_INOTIFY_INSTANCES) {
        return -EMFILE;
    }
    const long file = fd_open(
        &(struct shm_description){.kind = FD_INOTIFY, .flags = O_RDONLY | flags, .object = index});
    if (file >= 0) {
        shm->inotify.instance[index] =
            (struct shm_inotify_instance){.description = fd_index(fd_peek(file))};
    }
    return file;
}

long sys_inotify_init(const long *)
{
    return sys_inotify_init1((const long[]){0});
}

/* ------------------------------------------------------------------------------------- watches */

/* Sets the device and the inode of a watch. Returns 0 or -errno. */
static long find_inode(const char *text, struct shm_watch *watch)
{
    struct path path;
    struct stat status = {0};
    const struct fs_call call = {.op = FS_STAT,
                                 .flags =
                                     (watch->mask & IN_DONT_FOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0,
                                 .data = &status};
    long error = path_at(&path, AT_FDCWD, text, 0);
    error = error != 0 ? error : path_call(&path, MOUNT_STAT, &call);
    if (error != 0) {
        return error;
    }
    if ((watch->mask & IN_ONLYDIR) != 0 && !S_ISDIR(status.st_mode)) {
        return -ENOTDIR;
    }
    watch->device = path.mount->is_writable ? 0 : status.st_dev;
    watch->inode = status.st_ino;
    if (path.mount->is_writable) {
        return path_call(&path, MOUNT_ACCESS,
                         &(struct fs_call){.op = FS_ACCESS, .flags = call.flags, .mode = R_OK});
    }
    return (status.st_mode & S_IRUSR) != 0 ? 0 : -EACCES;
}

/* The instance's watch of the same inode, or else a free entry. NULL: there is neither. */
static struct shm_watch *find_entry(const struct shm_watch *wanted)
{
    struct shm_inotify *inotify = &shm->inotify;
    uint32_t unused = inotify->watch_end;
    for (uint32_t i = inotify->watch_end; i-- > 0;) {
        struct shm_watch *watch = &inotify->watch[i];
        if (watch->id == 0) {
            unused = i;
        } else if (watch->instance == wanted->instance && watch->device == wanted->device &&
                   watch->inode == wanted->inode) {
            return watch;
        }
    }
    if (unused == inotify->watch_end && unused < SHM_INOTIFY_WATCHES) {
        inotify->watch_end++;
    }
    return unused < SHM_INOTIFY_WATCHES ? &inotify->watch[unused] : NULL;
}

long sys_inotify_add_watch(const long *arg)
{
    const uint32_t mask = (uint32_t)arg[2];
    long error = 0;
    if (mask == 0 || (mask & ~(uint32_t)MASK_BITS) != 0 ||
        ((mask & IN_MASK_ADD) != 0 && (mask & IN_MASK_CREATE) != 0)) {
        return -EINVAL;
    }
    const struct shm_description *description = fd_get_kind(arg[0], FD_INOTIFY, EINVAL, &error);
    if (description == NULL) {
        return error;
    }
    struct shm_watch wanted = {.instance = description->object, .mask = mask};
    error = find_inode(POINTER(const char, arg[1]), &wanted);
    if (error != 0) {
        return error;
    }
    file_notify(FS_WATCH, FS_ROOT, process_self());
    struct shm_watch *watch = find_entry(&wanted);
    if (watch == NULL || (watch->id != 0 && (mask & IN_MASK_CREATE) != 0)) {
        return watch == NULL ? -ENOSPC : -EEXIST;
    }
    wanted.mask |= watch->id != 0 && (mask & IN_MASK_ADD) != 0 ? watch->mask : 0;
    wanted.id = watch->id != 0 ? watch->id : ++instance_of(description)->last_watch;
    *watch = wanted;
    return wanted.id;
}

long sys_inotify_rm_watch(const long *arg)
{
    long error = -EINVAL;
    const struct shm_description *description = fd_get_kind(arg[0], FD_INOTIFY, EINVAL, &error);
    for (uint32_t i = 0; description != NULL && i < shm->inotify.watch_end; i++) {
        struct shm_watch *watch = &shm->inotify.watch[i];
        if (watch->id != 0 && watch->id == (int)arg[1] && watch->instance == description->object) {
            shm_inotify_remove(shm, watch);
            return 0;
        }
    }
    return error;
}
