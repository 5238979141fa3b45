/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * epoll(7), after Linux's fs/eventpoll.c. An interest is identified by its instance, its descriptor
 * number and the description behind that, and lasts until the description is closed. shm_notify
 * puts it on the ready list. A level-triggered interest returns to the end of that list after each
 * report, so descriptors take turns. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/misorder.h"
#include "sim/process/preload/core/poll_report.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/epoll.h>

#define NESTING_MAX 4
#define EXCLUSIVE_EVENTS                                                                           \
    (EPOLLIN | EPOLLOUT | EPOLLERR | EPOLLHUP | EPOLLWAKEUP | EPOLLET | EPOLLEXCLUSIVE)

static struct shm_interest *interest_at(uint64_t index)
{
    SHM_ASSERT(index != 0);
    return &shm->net.fd.interest[index];
}

static uint32_t events_of(const struct shm_interest *interest)
{
    SHM_ASSERT(interest->epoll != 0);
    struct shm_description *target = &shm->net.fd.description[interest->target];
    return poll_report(target, fd_poll(target) & interest->events);
}

/* ---------------------------------------------------------------------------------- ready list */

static void unlist(struct shm_description *epoll, uint32_t index)
{
    struct shm_interest *interest = interest_at(index);
    uint32_t before = 0;
    SHM_ASSERT(interest->epoll == fd_index(epoll));
    if (interest->is_listed == 0) {
        return;
    }
    for (uint32_t i = (uint32_t)epoll->state[EPOLL_FIRST]; i != index;
         i = interest_at(i)->next_ready) {
        before = i;
    }
    if (before == 0) {
        epoll->state[EPOLL_FIRST] = interest->next_ready;
    } else {
        interest_at(before)->next_ready = interest->next_ready;
    }
    if (epoll->state[EPOLL_LAST] == index) {
        epoll->state[EPOLL_LAST] = before;
    }
    SHM_ASSERT((epoll->state[EPOLL_FIRST] == 0) == (epoll->state[EPOLL_LAST] == 0));
    interest->is_listed = 0;
}

static uint32_t poll_epoll(struct shm_description *epoll)
{
    while (epoll->state[EPOLL_FIRST] != 0) {
        if (events_of(interest_at(epoll->state[EPOLL_FIRST])) != 0) {
            return EPOLLIN | EPOLLRDNORM;
        }
        unlist(epoll, (uint32_t)epoll->state[EPOLL_FIRST]);
    }
    return 0;
}

static long collect(struct shm_description *epoll, struct epoll_event *events, int room)
{
    SHM_ASSERT(epoll->kind == FD_EPOLL && room > 0);
    const uint64_t last = epoll->state[EPOLL_LAST];
    long count = 0;
    for (uint32_t index = 0; count < room && index != last && epoll->state[EPOLL_FIRST] != 0;) {
        index = (uint32_t)epoll->state[EPOLL_FIRST];
        struct shm_interest *interest = interest_at(index);
        const uint32_t ready = events_of(interest);
        unlist(epoll, index);
        if (ready == 0) {
            continue;
        }
        events[count].events = ready;
        events[count++].data.u64 = interest->data;
        if ((interest->events & EPOLLONESHOT) != 0) {
            interest->events = 0;
        } else if ((interest->events & EPOLLET) == 0) {
            shm_list_ready(shm, index);
        }
    }
    return count;
}

/* ------------------------------------------------------------------------------- interest list */

static void remove_interest(uint32_t index)
{
    struct shm_fd *fd = &shm->net.fd;
    struct shm_interest *interest = interest_at(index);
    uint32_t *link = &fd->description[interest->target].watchers;
    SHM_ASSERT(interest->epoll != 0 && *link != 0);
    unlist(&fd->description[interest->epoll], index);
    while (*link != index) {
        link = &interest_at(*link)->next_watcher;
    }
    *link = interest->next_watcher;
    *interest = (struct shm_interest){.next_ready = fd->interest_free};
    fd->interest_free = index;
}

void epoll_forget(struct shm_description *description)
{
    while (description->watchers != 0) {
        remove_interest(description->watchers);
    }
}

static void close_epoll(struct shm_description *epoll)
{
    for (uint32_t i = 1; i <= shm->net.fd.interest_end; i++) {
        if (interest_at(i)->epoll == fd_index(epoll)) {
            remove_interest(i);
        }
    }
}

const struct fd_ops epoll_ops = {.seek = fd_seek_nowhere, .poll = poll_epoll, .close = close_epoll};

/* 0: none is free. */
static uint32_t add_interest(const struct shm_description *epoll, struct shm_description *target,
                             int file)
{
    struct shm_fd *fd = &shm->net.fd;
    uint32_t index = fd->interest_free;
    if (index != 0) {
        fd->interest_free = interest_at(index)->next_ready;
    } else if (fd->interest_end + 1 < SHM_INTERESTS) {
        index = ++fd->interest_end;
    } else {
        return 0;
    }
    SHM_ASSERT(interest_at(index)->epoll == 0);
    *interest_at(index) = (struct shm_interest){.epoll = fd_index(epoll),
                                                .target = fd_index(target),
                                                .file = file,
                                                .next_watcher = target->watchers};
    target->watchers = index;
    return index;
}

uint32_t epoll_watch(const struct shm_description *epoll, struct shm_description *target,
                     uint32_t events)
{
    const uint32_t index = add_interest(epoll, target, -1);
    if (index != 0) {
        interest_at(index)->events = events | EPOLLERR | EPOLLHUP | EPOLLET;
    }
    return index;
}

void epoll_unwatch(uint32_t interest)
{
    remove_interest(interest);
}

void epoll_unlist(uint32_t interest)
{
    unlist(&shm->net.fd.description[interest_at(interest)->epoll], interest);
}

static uint32_t find_interest(const struct shm_description *epoll,
                              const struct shm_description *target, int file)
{
    uint32_t index = target->watchers;
    while (index != 0 &&
           (interest_at(index)->epoll != fd_index(epoll) || interest_at(index)->file != file)) {
        index = interest_at(index)->next_watcher;
    }
    return index;
}

/* True if `target` watches `epoll`, directly or not, or if the nesting above `epoll` is too deep.
 * NOLINTNEXTLINE(misc-no-recursion): the depth is limited */
static bool would_loop(const struct shm_description *epoll, uint32_t target, int depth)
{
    SHM_ASSERT(depth <= NESTING_MAX && epoll->kind == FD_EPOLL);
    for (uint32_t i = epoll->watchers; i != 0; i = interest_at(i)->next_watcher) {
        const uint32_t outer = interest_at(i)->epoll;
        if (outer == target || depth == NESTING_MAX ||
            would_loop(&shm->net.fd.description[outer], target, depth + 1)) {
            return true;
        }
    }
    return false;
}

static long set_interest(struct shm_description *epoll, struct shm_description *target,
                         const long *arg)
{
    SHM_ASSERT(epoll != target && fd_ops_of(target)->poll != NULL);
    const struct epoll_event event = *POINTER(const struct epoll_event, arg[3]);
    const bool adds = (int)arg[1] == EPOLL_CTL_ADD;
    uint32_t index = find_interest(epoll, target, (int)arg[2]);
    if ((event.events & EPOLLEXCLUSIVE) != 0 &&
        (!adds || target->kind == FD_EPOLL || (event.events & ~(uint32_t)EXCLUSIVE_EVENTS) != 0)) {
        return -EINVAL;
    }
    if (adds && target->kind == FD_EPOLL && would_loop(epoll, fd_index(target), 1)) {
        return -ELOOP;
    }
    if (adds == (index != 0)) {
        return adds ? -EEXIST : -ENOENT;
    }
    index = adds ? add_interest(epoll, target, (int)arg[2]) : index;
    if (index == 0) {
        return -ENOSPC;
    }
    struct shm_interest *interest = interest_at(index);
    if ((interest->events & EPOLLEXCLUSIVE) != 0) {
        return -EINVAL;
    }
    interest->events = event.events | EPOLLERR | EPOLLHUP;
    interest->data = event.data.u64;
    if (events_of(interest) != 0) {
        shm_list_ready(shm, index);
        fd_notify(epoll, EPOLLIN | EPOLLRDNORM);
    } else if (target->kind == FD_SIGNAL) {
        shm_wake(shm, fd_index(epoll)); /* a blocked thread must now wait for signals too */
    }
    return 0;
}

long sys_epoll_ctl(const long *arg)
{
    const int operation = (int)arg[1];
    struct shm_description *epoll = fd_peek(arg[0]);
    struct shm_description *target = fd_peek(arg[2]);
    if (operation != EPOLL_CTL_DEL && arg[3] == 0) {
        return -EFAULT;
    }
    if (!fd_is_open(arg[0]) || !fd_is_open(arg[2])) {
        return -EBADF;
    }
    if (target == NULL || fd_ops_of(target)->poll == NULL) {
        return -EPERM;
    }
    if (epoll == NULL || epoll->kind != FD_EPOLL || epoll == target) {
        return -EINVAL;
    }
    if (operation != EPOLL_CTL_DEL) {
        const bool is_known = operation == EPOLL_CTL_ADD || operation == EPOLL_CTL_MOD;
        return is_known ? set_interest(epoll, target, arg) : -EINVAL;
    }
    const uint32_t index = find_interest(epoll, target, (int)arg[2]);
    if (index == 0) {
        return -ENOENT;
    }
    remove_interest(index);
    return 0;
}

/* ------------------------------------------------------------------------ creation and waiting */

long sys_epoll_create1(const long *arg)
{
    const uint32_t flags = (uint32_t)arg[0];
    if ((flags & ~(uint32_t)EPOLL_CLOEXEC) != 0) {
        return -EINVAL;
    }
    misorder_on_event_loop();
    return fd_open(&(struct shm_description){.kind = FD_EPOLL, .flags = O_RDWR | flags});
}

long sys_epoll_create(const long *arg)
{
    return (int)arg[0] <= 0 ? -EINVAL : sys_epoll_create1((const long[]){0});
}

/* The first argument is the index of the description. */
static long look(const long *arg, uint64_t *descriptions)
{
    *descriptions |= shm_wait_bit((uint32_t)arg[0]);
    return collect(&shm->net.fd.description[arg[0]], POINTER(struct epoll_event, arg[1]),
                   (int)arg[2]);
}

static long wait_for_events(const long *arg, int64_t until_ns)
{
    long error = -EFAULT;
    if ((int)arg[2] <= 0 || (size_t)(int)arg[2] > INT_MAX / sizeof(struct epoll_event)) {
        return -EINVAL;
    }
    const struct shm_description *epoll = fd_get_kind(arg[0], FD_EPOLL, EINVAL, &error);
    if (epoll == NULL || arg[1] == 0) {
        return error;
    }
    return fd_poll_until(look, (const long[]){fd_index(epoll), arg[1], arg[2]}, until_ns);
}

long sys_epoll_wait(const long *arg)
{
    return wait_for_events(arg, time_deadline_ms((int)arg[3]));
}

long sys_epoll_pwait(const long *arg)
{
    signal_use_mask(POINTER(const uint64_t, arg[4]));
    return sys_epoll_wait(arg);
}

long sys_epoll_pwait2(const long *arg)
{
    const struct timespec *timeout = POINTER(const struct timespec, arg[3]);
    if (timeout != NULL && !time_is_valid(timeout)) {
        return -EINVAL;
    }
    signal_use_mask(POINTER(const uint64_t, arg[4]));
    return wait_for_events(arg, time_deadline(timeout));
}
