/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clocks, sleeps and timeouts. Virtual time does not advance while threads run. A thread that
 * reads the clock very often is busy-waiting, so each further read advances the clock slightly. */
#include "preload.h"

#include <sys/time.h>
#include <time.h>

#define READS_FREE 500  /* clock reads allowed before virtual time advances */
#define READS_SLOW 5000 /* consecutive reads after which it advances faster */

int64_t time_now(void)
{
    static uint64_t last; /* shm->calls at the previous read */
    static uint32_t in_a_row;
    in_a_row = shm->calls == last + 1 ? in_a_row + 1 : 0;
    last = shm->calls;
    if (++shm->reads > READS_FREE) {
        shm->now_ns += (in_a_row > READS_SLOW ? 100 : 1) * NS_PER_US;
    }
    return shm->now_ns;
}

static int64_t clock_of(long clock)
{
    const bool is_date = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    return time_now() + (is_date ? shm->date_ns : 0);
}

long sys_clock_gettime(const long *arg)
{
    const int64_t now = clock_of(arg[0]);
    *POINTER(struct timespec, arg[1]) = (struct timespec){now / NS_PER_S, now % NS_PER_S};
    return 0;
}

long sys_clock_getres(const long *arg)
{
    if (POINTER(struct timespec, arg[1]) != NULL) {
        *POINTER(struct timespec, arg[1]) = (struct timespec){0, 1};
    }
    return 0;
}

long sys_gettimeofday(const long *arg)
{
    const int64_t now = clock_of(CLOCK_REALTIME);
    if (POINTER(struct timeval, arg[0]) != NULL) {
        *POINTER(struct timeval, arg[0]) =
            (struct timeval){now / NS_PER_S, now % NS_PER_S / NS_PER_US};
    }
    return 0;
}

long sys_time(const long *arg)
{
    const long now = clock_of(CLOCK_REALTIME) / NS_PER_S;
    if (POINTER(long, arg[0]) != NULL) {
        *POINTER(long, arg[0]) = now;
    }
    return now;
}

static long sleep_until(int64_t until_ns, struct timespec *rest)
{
    const long result =
        until_ns <= shm->now_ns ? (scheduler_yield(), 0) : scheduler_wait(until_ns, NO_DESCRIPTORS);
    if (result == -EINTR && rest != NULL) {
        const int64_t left = until_ns > shm->now_ns ? until_ns - shm->now_ns : 0;
        *rest = (struct timespec){left / NS_PER_S, left % NS_PER_S};
    }
    return result;
}

long sys_nanosleep(const long *arg)
{
    const struct timespec *wanted = POINTER(const struct timespec, arg[0]);
    return sleep_until(shm->now_ns + wanted->tv_sec * NS_PER_S + wanted->tv_nsec,
                       POINTER(struct timespec, arg[1]));
}

long sys_clock_nanosleep(const long *arg)
{
    const struct timespec *wanted = POINTER(const struct timespec, arg[2]);
    const int64_t ns = wanted->tv_sec * NS_PER_S + wanted->tv_nsec;
    if ((arg[1] & TIMER_ABSTIME) == 0) {
        return sleep_until(shm->now_ns + ns, POINTER(struct timespec, arg[3]));
    }
    return sleep_until(arg[0] == CLOCK_REALTIME ? ns - shm->date_ns : ns, NULL);
}

int64_t time_deadline_ms(long ms)
{
    return ms == 0 ? 0 : (int)ms < 0 ? SHM_NEVER : shm->now_ns + (int)ms * INT64_C(1000000);
}

int64_t time_deadline(const struct timespec *delay)
{
    if (delay == NULL) {
        return SHM_NEVER;
    }
    const int64_t ns = delay->tv_sec * NS_PER_S + delay->tv_nsec;
    return ns == 0 ? 0 : shm->now_ns + ns;
}
