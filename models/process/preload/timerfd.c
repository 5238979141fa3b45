/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * timerfd_create(2). A signalfd (signal.c) is an entry of the same table, with a signal mask and
 * no expiration. A thread that is blocked on descriptors wakes at the next expiration and checks
 * them again. */
#include "fd.h"

#include <signal.h>
#include <sys/poll.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <time.h>

#define TIMERFDS_MAX 256

static struct timerfd timerfds[TIMERFDS_MAX];
static uint32_t timerfd_count; /* higher entries were never used */

void timerfd_ref(uint32_t index)
{
    SHM_ASSERT(index < timerfd_count && timerfds[index].references > 0);
    timerfds[index].references++;
}

void timerfd_unref(uint32_t index)
{
    SHM_ASSERT(index < timerfd_count && timerfds[index].references > 0);
    timerfds[index].references--;
}

long timerfd_open(struct timerfd timerfd, long flags)
{
    uint32_t index = 0;
    while (index < TIMERFDS_MAX && timerfds[index].references > 0) {
        index++;
    }
    const long file = index == TIMERFDS_MAX ? -EMFILE : REAL(SYS_eventfd2, 0, flags);
    if (file >= 0 && file < FILES) {
        timerfd_count = index < timerfd_count ? timerfd_count : index + 1;
        timerfd.references = 1;
        timerfds[index] = timerfd;
        descriptors[file] = (struct descriptor){FD_TIMER, (uint16_t)index};
    }
    return file;
}

struct timerfd *timerfd_of(long file)
{
    const struct descriptor *descriptor = fd_of(file);
    return descriptor->kind == FD_TIMER ? &timerfds[descriptor->index] : NULL;
}

/* Expirations since the last read. */
static uint64_t expirations_of(const struct timerfd *timerfd)
{
    return timerfd->next_ns > shm->now_ns ? 0
           : timerfd->interval_ns == 0
               ? 1
               : 1 + (uint64_t)((shm->now_ns - timerfd->next_ns) / timerfd->interval_ns);
}

int64_t timerfd_next(void)
{
    int64_t next_ns = SHM_NEVER;
    for (uint32_t i = 0; i < timerfd_count; i++) {
        const struct timerfd *timerfd = &timerfds[i];
        const int64_t passed_ns = (int64_t)expirations_of(timerfd) * timerfd->interval_ns;
        if (timerfd->references > 0 && timerfd->next_ns != SHM_NEVER &&
            timerfd->next_ns + passed_ns > shm->now_ns && timerfd->next_ns + passed_ns < next_ns) {
            next_ns = timerfd->next_ns + passed_ns;
        }
    }
    return next_ns;
}

short timerfd_ready(uint32_t index)
{
    const struct timerfd *timerfd = &timerfds[index];
    return (timerfd->signals & signal_pending_set()) != 0 || expirations_of(timerfd) > 0
               ? POLLIN | POLLRDNORM
               : 0;
}

uint32_t timerfd_changes(uint32_t index)
{
    const struct timerfd *timerfd = &timerfds[index];
    return timerfd->signals != 0 ? signal_changes()
                                 : (uint32_t)(timerfd->next_ns + (int64_t)expirations_of(timerfd));
}

long timerfd_read(uint32_t index, void *data, size_t size)
{
    struct timerfd *timerfd = &timerfds[index];
    const uint64_t times = expirations_of(timerfd);
    if (size < (timerfd->signals != 0 ? sizeof(struct signalfd_siginfo) : sizeof(times))) {
        return -EINVAL;
    }
    if (timerfd->signals != 0) {
        siginfo_t info;
        const struct signalfd_siginfo told = {.ssi_signo =
                                                  (uint32_t)signal_take(timerfd->signals, &info)};
        memcpy(data, &told, sizeof(told));
        return sizeof(told);
    }
    timerfd->next_ns = timerfd->interval_ns == 0
                           ? SHM_NEVER
                           : timerfd->next_ns + (int64_t)times * timerfd->interval_ns;
    memcpy(data, &times, sizeof(times));
    return sizeof(times);
}

static int64_t ns_of(const struct timespec *time)
{
    return time->tv_sec * NS_PER_S + time->tv_nsec;
}

static struct timespec time_of(int64_t ns)
{
    return (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
}

long sys_timerfd_create(const long *arg)
{
    return timerfd_open((struct timerfd){.next_ns = SHM_NEVER, .is_date = arg[0] == CLOCK_REALTIME},
                        arg[1]);
}

long sys_timerfd_gettime(const long *arg)
{
    const struct timerfd *timerfd = timerfd_of(arg[0]);
    if (timerfd == NULL) {
        return -EINVAL;
    }
    const int64_t next_ns =
        timerfd->next_ns + (int64_t)expirations_of(timerfd) * timerfd->interval_ns;
    const bool is_set = next_ns != SHM_NEVER && next_ns > shm->now_ns;
    *POINTER(struct itimerspec, arg[1]) = (struct itimerspec){
        time_of(timerfd->interval_ns), time_of(is_set ? next_ns - shm->now_ns : 0)};
    return 0;
}

long sys_timerfd_settime(const long *arg)
{
    struct timerfd *timerfd = timerfd_of(arg[0]);
    const struct itimerspec *wanted_time = POINTER(const struct itimerspec, arg[2]);
    const int64_t ns = ns_of(&wanted_time->it_value);
    if (timerfd == NULL) {
        return -EINVAL;
    }
    if (arg[3] != 0) {
        sys_timerfd_gettime((const long[]){arg[0], arg[3]});
    }
    timerfd->interval_ns = ns_of(&wanted_time->it_interval);
    timerfd->next_ns = ns == 0                             ? SHM_NEVER
                       : (arg[1] & TFD_TIMER_ABSTIME) == 0 ? shm->now_ns + ns
                       : timerfd->is_date                  ? ns - shm->date_ns
                                                           : ns;
    shm->events++; /* blocked threads check again */
    return 0;
}

long sys_signalfd4(const long *arg)
{
    const uint64_t signals = *POINTER(const uint64_t, arg[1]);
    struct timerfd *timerfd = timerfd_of(arg[0]);
    if ((int)arg[0] == -1) {
        return timerfd_open((struct timerfd){.next_ns = SHM_NEVER, .signals = signals}, arg[3]);
    }
    if (timerfd == NULL) {
        return -EINVAL;
    }
    timerfd->signals = signals;
    return arg[0];
}

/* signalfd is signalfd4 without flags. */
long sys_signalfd(const long *arg)
{
    return sys_signalfd4((const long[]){arg[0], arg[1], arg[2], 0});
}
