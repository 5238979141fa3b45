/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/plugin/wait_queue.h"

#include "sim/base/units.h"
#include "sim/host/node.h"

#include <limits.h>

/* A waiter is on the waiting thread's stack. The list belongs to the process and ends with it. */
struct waiter {
    struct waiter *next;
    const void *address;
    struct task *task;
    bool is_woken;
};

static struct waiter **first_waiter(struct sq_env *env)
{
    static const char key;
    return (struct waiter **)env->mem->slot(env, &key);
}

bool wait_queue_wait(struct sq_env *env, const void *address, sq_time ns)
{
    struct waiter waiter = {.address = address, .task = node_of(env)->running};
    struct waiter **at = first_waiter(env);
    while (*at != NULL) {
        at = &(*at)->next;
    }
    *at = &waiter;
    if (ns == WAIT_QUEUE_FOR_EVER) {
        task_block(waiter.task);
    } else {
        env->clock->sleep(env, ns);
    }
    if (!waiter.is_woken) {
        at = first_waiter(env);
        while (*at != &waiter) {
            at = &(*at)->next;
        }
        *at = waiter.next;
    }
    return waiter.is_woken;
}

int wait_queue_wake(struct sq_env *env, const void *address, int count)
{
    int woken = 0;
    struct waiter **at = first_waiter(env);
    while (*at != NULL && woken < count) {
        struct waiter *waiter = *at;
        if (waiter->address != address) {
            at = &waiter->next;
            continue;
        }
        *at = waiter->next;
        waiter->is_woken = true;
        task_interrupt(waiter->task);
        woken++;
    }
    return woken;
}

sq_time wait_queue_until(struct sq_env *env, clockid_t clock, const struct timespec *time)
{
    if (time == NULL) {
        return WAIT_QUEUE_FOR_EVER;
    }
    const sq_time now =
        clock == CLOCK_REALTIME ? env->clock->realtime(env) : env->clock->monotonic(env);
    const sq_time then = time->tv_sec > INT64_MAX / 4 / NS_PER_S
                             ? INT64_MAX / 4
                             : time->tv_sec * NS_PER_S + time->tv_nsec;
    return then > now ? then - now : 0;
}
