/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clocks, sleeps and timeouts. The node's clock advances only while the node is idle. The CPU time
 * of a thread is a fixed amount for each counted system call (scheduler_account). */
#include "sim/process/preload/core/kernel.h"

#include <sys/time.h>

/* A negative clock id holds an inverted pid or tid above these bits (clock_getcpuclockid(3)). */
#define CPU_CLOCK_BITS   3
#define CPU_CLOCK_THREAD 4
#define CPU_CLOCK_FILE   3

/* A short sleep ends late by Linux's default timer slack. Go's runtime sleeps for 20 us at a time
 * whenever it has work, and would otherwise wake three times as often as it does on Linux. */
#define SHORT_SLEEP_NS 100000
#define SLACK_NS       50000

static enum clock_kind read_cpu_clock(int clock, int64_t *ns)
{
    const int id = ~(clock >> CPU_CLOCK_BITS);
    if ((clock & CPU_CLOCK_FILE) == CPU_CLOCK_FILE) {
        return CLOCK_IS_INVALID;
    }
    if ((clock & CPU_CLOCK_THREAD) != 0) {
        const uint32_t slot = task_find_thread(id);
        *ns = slot < SHM_THREADS ? shm->thread[slot].cpu_ns : 0;
        return slot < SHM_THREADS ? CLOCK_IS_CPU : CLOCK_IS_INVALID;
    }
    const uint32_t index = task_find_process(id);
    *ns = index < SHM_PROCESSES ? shm->process[index].cpu_ns : 0;
    return index < SHM_PROCESSES ? CLOCK_IS_CPU : CLOCK_IS_INVALID;
}

enum clock_kind time_read(long clock, int64_t *ns)
{
    switch ((int)clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_REALTIME_ALARM:
    case CLOCK_TAI:
        *ns = shm->now_ns + shm->date_ns;
        return CLOCK_IS_DATE;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_BOOTTIME:
    case CLOCK_BOOTTIME_ALARM:
        *ns = BOOT_NS + shm->now_ns;
        return CLOCK_IS_MONOTONIC;
    case CLOCK_PROCESS_CPUTIME_ID:
        *ns = own_process()->cpu_ns;
        return CLOCK_IS_CPU;
    case CLOCK_THREAD_CPUTIME_ID:
        *ns = thread_self()->cpu_ns;
        return CLOCK_IS_CPU;
    default:
        return (int)clock < 0 ? read_cpu_clock((int)clock, ns) : CLOCK_IS_INVALID;
    }
}

long sys_clock_gettime(const long *arg)
{
    int64_t ns = 0;
    if (time_read(arg[0], &ns) == CLOCK_IS_INVALID) {
        return -EINVAL;
    }
    *POINTER(struct timespec, arg[1]) = time_split(ns);
    return 0;
}

long sys_clock_getres(const long *arg)
{
    int64_t ns = 0;
    if (time_read(arg[0], &ns) == CLOCK_IS_INVALID) {
        return -EINVAL;
    }
    if (arg[1] != 0) {
        *POINTER(struct timespec, arg[1]) = (struct timespec){0, 1};
    }
    return 0;
}

long sys_gettimeofday(const long *arg)
{
    const struct timespec now = time_split(shm->now_ns + shm->date_ns);
    if (arg[0] != 0) {
        *POINTER(struct timeval, arg[0]) = (struct timeval){now.tv_sec, now.tv_nsec / NS_PER_US};
    }
    if (arg[1] != 0) {
        *POINTER(struct timezone, arg[1]) = (struct timezone){0, 0};
    }
    return 0;
}

long sys_time(const long *arg)
{
    const long now = (shm->now_ns + shm->date_ns) / NS_PER_S;
    if (arg[0] != 0) {
        *POINTER(long, arg[0]) = now;
    }
    return now;
}

int64_t time_slack_ns(void)
{
    const int64_t own_ns = thread_self()->settings.timer_slack_ns;
    return own_ns != 0 ? own_ns : SLACK_NS;
}

long sys_clock_nanosleep(const long *arg)
{
    const struct timespec *wanted = POINTER(const struct timespec, arg[2]);
    const bool is_absolute = (arg[1] & TIMER_ABSTIME) != 0;
    int64_t now_ns = 0;
    const enum clock_kind kind = time_read(arg[0], &now_ns);
    if (kind == CLOCK_IS_INVALID || !time_is_valid(wanted)) {
        return -EINVAL;
    }
    if (kind == CLOCK_IS_CPU) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "CPU clock", EINVAL);
    }
    const int64_t until_ns = time_add(shm->now_ns - (is_absolute ? now_ns : 0), wanted);
    if (until_ns <= shm->now_ns) {
        scheduler_yield();
        return 0;
    }
    const int64_t late_ns = time_slack_ns() < SLACK_NS ? time_slack_ns() : SLACK_NS;
    const int64_t slack_ns = until_ns - shm->now_ns < SHORT_SLEEP_NS ? late_ns : 0;
    if (scheduler_sleep(until_ns + slack_ns) == 0 || until_ns <= shm->now_ns) {
        return 0;
    }
    if (!is_absolute && arg[3] != 0) {
        *POINTER(struct timespec, arg[3]) = time_split(until_ns - shm->now_ns);
    }
    return -EINTR;
}

long sys_nanosleep(const long *arg)
{
    return sys_clock_nanosleep((const long[]){CLOCK_MONOTONIC, 0, arg[0], arg[1]});
}

int64_t time_deadline_ms(long ms)
{
    if ((int)ms <= 0) {
        return (int)ms == 0 ? 0 : SHM_NEVER;
    }
    return shm->now_ns + (int)ms * INT64_C(1000000);
}

int64_t time_deadline(const struct timespec *delay)
{
    if (delay == NULL) {
        return SHM_NEVER;
    }
    return delay->tv_sec == 0 && delay->tv_nsec == 0 ? 0 : time_add(shm->now_ns, delay);
}
