/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * poll(2) and select(2). A thread that finds nothing ready blocks until the next event and checks
 * again. */
#include "fd.h"

#include <sys/poll.h>
#include <sys/select.h>
#include <time.h>

static long look(struct pollfd *files, long count)
{
    long ready = 0;
    bool has_others = false;
    for (long i = 0; i < count; i++) {
        files[i].revents = 0;
        if (files[i].fd >= 0 && fd_is_simulated(files[i].fd)) {
            files[i].revents =
                (short)(fd_ready(files[i].fd, 0) & (files[i].events | POLLERR | POLLHUP));
            ready += files[i].revents != 0 ? 1 : 0;
        } else {
            has_others |= files[i].fd >= 0;
        }
    }
    for (long i = 0; has_others && i < count; i++) {
        if (files[i].fd >= 0 && !fd_is_simulated(files[i].fd)) {
            files[i].revents = fd_ready_in_kernel(files[i].fd, files[i].events);
            ready += files[i].revents != 0 ? 1 : 0;
        }
    }
    return ready;
}

static long poll_until(struct pollfd *files, long count, int64_t until_ns)
{
    scheduler_yield();
    for (;;) {
        const long ready = look(files, count);
        if (ready > 0) {
            return ready;
        }
        if (until_ns == 0) {
            scheduler_idle();
            return look(files, count);
        }
        if (until_ns <= shm->now_ns) {
            return 0;
        }
        if (scheduler_wait(until_ns, count > 0 ? shm->events : NO_DESCRIPTORS) == -EINTR) {
            return -EINTR;
        }
    }
}

long sys_poll(const long *arg)
{
    return poll_until(POINTER(struct pollfd, arg[0]), arg[1], time_deadline_ms(arg[2]));
}

long sys_ppoll(const long *arg)
{
    return poll_until(POINTER(struct pollfd, arg[0]), arg[1],
                      time_deadline(POINTER(const struct timespec, arg[2])));
}

static const short select_events[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

static long select_until(const long *arg, int64_t until_ns)
{
    struct pollfd files[FD_SETSIZE];
    long count = 0;
    for (int file = 0; file < arg[0] && file < FD_SETSIZE; file++) {
        short events = 0;
        for (int set = 0; set < 3; set++) {
            const fd_set *asked = POINTER(const fd_set, arg[1 + set]);
            if (asked != NULL && FD_ISSET(file, asked)) {
                events = (short)(events | select_events[set]);
            }
        }
        if (events != 0) {
            files[count++] = (struct pollfd){.fd = file, .events = events};
        }
    }
    const long result = poll_until(files, count, until_ns);
    if (result < 0) {
        return result;
    }
    long ready = 0;
    for (int set = 0; set < 3; set++) {
        fd_set *asked = POINTER(fd_set, arg[1 + set]);
        for (long i = 0; asked != NULL && i < count; i++) {
            if (FD_ISSET(files[i].fd, asked) && (files[i].revents & select_events[set]) == 0) {
                FD_CLR(files[i].fd, asked);
            } else if (FD_ISSET(files[i].fd, asked)) {
                ready++;
            }
        }
    }
    return ready;
}

long sys_select(const long *arg)
{
    const struct timeval *delay = POINTER(const struct timeval, arg[4]);
    const int64_t ns = delay == NULL ? 1 : delay->tv_sec * NS_PER_S + delay->tv_usec * NS_PER_US;
    return select_until(arg, delay == NULL ? SHM_NEVER : ns == 0 ? 0 : shm->now_ns + ns);
}

long sys_pselect(const long *arg)
{
    return select_until(arg, time_deadline(POINTER(const struct timespec, arg[4])));
}
