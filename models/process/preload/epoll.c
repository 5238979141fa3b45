/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * epoll(7). The library keeps the interest list for simulated descriptors, and the kernel keeps it
 * for the others. A thread that finds nothing ready blocks until the next event and checks again.
 */
#include "fd.h"

#include <sys/epoll.h>
#include <time.h>

#define INTERESTS_MAX 8192

/* Interest list entries for simulated descriptors, which the kernel cannot watch. */
static struct interest {
    int32_t epoll; /* the epoll descriptor + 1; 0: free */
    int32_t file;
    uint32_t events;
    uint32_t seen; /* change count at the last report (EPOLLET) */
    uint64_t data;
} interests[INTERESTS_MAX];
static uint32_t interest_count;
/* By epoll descriptor: shm->kernel_events + 1 when the kernel last reported nothing ready. */
static uint64_t was_quiet[FILES];

void epoll_forget(long file)
{
    for (uint32_t i = 0; i < interest_count; i++) {
        if (interests[i].file == file || interests[i].epoll == file + 1) {
            interests[i].epoll = 0;
        }
    }
}

long sys_epoll_create(const long *arg)
{
    const long file = REAL(SYS_epoll_create1, arg[0]);
    if (file >= 0 && file < FILES) {
        descriptors[file] = (struct descriptor){.kind = FD_EPOLL};
    }
    return file;
}

/* epoll_create(2) ignores its size argument. */
long sys_epoll_create_old(const long *arg)
{
    (void)arg;
    return sys_epoll_create((const long[]){0});
}

static struct interest *find_interest(long epoll, long file)
{
    SHM_ASSERT(interest_count <= INTERESTS_MAX);
    struct interest *unused = NULL;
    for (uint32_t i = 0; i < interest_count; i++) {
        if (interests[i].epoll == epoll + 1 && interests[i].file == file) {
            return &interests[i];
        }
        unused = interests[i].epoll == 0 && unused == NULL ? &interests[i] : unused;
    }
    if (unused == NULL && interest_count < INTERESTS_MAX) {
        unused = &interests[interest_count++];
        unused->epoll = 0;
    }
    return unused;
}

long sys_epoll_ctl(const long *arg)
{
    const struct epoll_event *event = POINTER(const struct epoll_event, arg[3]);
    notify_kernel_event(); /* blocked threads check again */
    if (!fd_is_simulated(arg[2])) {
        const long result = REAL(SYS_epoll_ctl, arg[0], arg[1], arg[2], arg[3]);
        if (result == 0 && arg[1] != EPOLL_CTL_MOD) {
            fd_of(arg[0])->index += arg[1] == EPOLL_CTL_ADD ? 1 : -1;
        }
        return result;
    }
    struct interest *interest = find_interest(arg[0], arg[2]);
    if (interest == NULL) {
        return -ENOSPC;
    }
    const bool is_there = interest->epoll != 0;
    if (is_there != (arg[1] != EPOLL_CTL_ADD)) {
        return is_there ? -EEXIST : -ENOENT;
    }
    if (arg[1] == EPOLL_CTL_DEL) {
        interest->epoll = 0;
        return 0;
    }
    *interest = (struct interest){.epoll = (int32_t)arg[0] + 1,
                                  .file = (int32_t)arg[2],
                                  .events = event->events,
                                  .seen = UINT32_MAX,
                                  .data = event->data.u64};
    return 0;
}

static long collect(long epoll, struct epoll_event *events, long room)
{
    long count = 0;
    for (uint32_t i = 0; i < interest_count && count < room; i++) {
        struct interest *interest = &interests[i];
        if (interest->epoll != epoll + 1 || (interest->events & ~(uint32_t)EPOLLET) == 0) {
            continue;
        }
        const struct descriptor *descriptor = fd_of(interest->file);
        const uint32_t changes = descriptor->kind == FD_SOCKET
                                     ? shm->net.socket[descriptor->index].changes
                                 : descriptor->kind == FD_TIMER ? timerfd_changes(descriptor->index)
                                                                : 0;
        const uint32_t ready = (uint32_t)(uint16_t)fd_ready(interest->file, 0) &
                               (interest->events | EPOLLERR | EPOLLHUP);
        if (ready == 0 || ((interest->events & EPOLLET) != 0 && interest->seen == changes)) {
            continue;
        }
        interest->seen = changes;
        interest->events = (interest->events & EPOLLONESHOT) != 0 ? 0 : interest->events;
        events[count].events = ready;
        events[count++].data.u64 = interest->data;
    }
    if (fd_of(epoll)->index > 0 && count < room && was_quiet[epoll] != shm->kernel_events + 1) {
        const long more = REAL(SYS_epoll_pwait, epoll, ARG(events + count), room - count, 0, 0, 8);
        was_quiet[epoll] = more == 0 ? shm->kernel_events + 1 : 0;
        count += more > 0 ? more : 0;
    }
    return count;
}

/* An `until_ns` of 0 means that the call does not block. */
static long wait_for_events(const long *arg, int64_t until_ns)
{
    struct epoll_event *events = POINTER(struct epoll_event, arg[1]);
    scheduler_yield();
    for (;;) {
        const long count = collect(arg[0], events, arg[2]);
        if (count > 0) {
            return count;
        }
        if (until_ns == 0) {
            scheduler_idle();
            return collect(arg[0], events, arg[2]);
        }
        if (until_ns <= shm->now_ns) {
            return 0;
        }
        if (scheduler_wait(until_ns, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
}

long sys_epoll_wait(const long *arg)
{
    return wait_for_events(arg, time_deadline_ms(arg[3]));
}

long sys_epoll_pwait2(const long *arg)
{
    return wait_for_events(arg, time_deadline(POINTER(const struct timespec, arg[3])));
}
