/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clocks, sleeps, chance, and what a program can ask of its machine. Time stands still while
 * threads run; who asks for it very often and does nothing else waits for it to pass, so then it
 * does, a little with each question. */
#include "preload.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/statfs.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <time.h>

#define READS_FREE 500  /* questions for which time stands still */
#define READS_SLOW 5000 /* with no other call between them: somebody waits for it to pass */
#define MEMORY     (UINT64_C(4) << 30)

int64_t time_now(void)
{
    static uint64_t last; /* of all calls, the one that asked before */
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

long sys_yield(const long *arg)
{
    (void)arg;
    scheduler_idle();
    return 0;
}

/* Signals that a clock sends would strike between any two instructions. */
long sys_no_timer(const long *arg)
{
    (void)arg;
    return outbox_refuse(REFUSAL_UNSUPPORTED, "", ENOSYS);
}

/* -------------------------------------------------------------------------------------- chance */

void random_fill(void *data, size_t size)
{
    uint8_t *at = data;
    while (size > 0) {
        const uint64_t drawn = shm_random(&shm->entropy);
        const size_t count = size < sizeof(drawn) ? size : sizeof(drawn);
        memcpy(at, &drawn, count);
        at += count;
        size -= count;
    }
}

long sys_getrandom(const long *arg)
{
    random_fill(POINTER(void, arg[0]), (size_t)arg[1]);
    return arg[1];
}

/* ----------------------------------------------------------------------------------- a machine */

/* One processor, and one memory. */
long sys_getcpu(const long *arg)
{
    for (int i = 0; i < 2; i++) {
        if (arg[i] != 0) {
            *POINTER(uint32_t, arg[i]) = 0;
        }
    }
    return 0;
}

long sys_affinity(const long *arg)
{
    const size_t size = (size_t)arg[1] < sizeof(long) ? (size_t)arg[1] : sizeof(long);
    memset(POINTER(void, arg[2]), 0, (size_t)arg[1]);
    *POINTER(uint8_t, arg[2]) = 1;
    return (long)size;
}

long sys_sysinfo(const long *arg)
{
    *POINTER(struct sysinfo, arg[0]) = (struct sysinfo){.uptime = shm->now_ns / NS_PER_S,
                                                        .totalram = MEMORY,
                                                        .freeram = MEMORY / 2,
                                                        .procs = 1,
                                                        .mem_unit = 1};
    return 0;
}

long sys_uname(const long *arg)
{
    struct utsname *name = POINTER(struct utsname, arg[0]);
    const char *own = shm->names;
    for (uint32_t i = 0; i < shm->address - shm->first; i++) {
        own += strlen(own) + 1;
    }
    memset(name, 0, sizeof(*name));
    memcpy(name->sysname, "Linux", 6);
    for (size_t i = 0; own[i] != '\0' && i < sizeof(name->nodename) - 1; i++) {
        name->nodename[i] = own[i];
    }
    memcpy(name->release, "6.1.0", 6);
    memcpy(name->version, "#1 SMP", 7);
    memcpy(name->machine, "x86_64", 7);
    return 0;
}

/* Processor time is none of the simulation's, so programs have used none. */
long sys_times(const long *arg)
{
    if (POINTER(struct tms, arg[0]) != NULL) {
        memset(POINTER(void, arg[0]), 0, sizeof(struct tms));
    }
    return time_now() / (NS_PER_S / 100);
}

long sys_getrusage(const long *arg)
{
    memset(POINTER(void, arg[1]), 0, sizeof(struct rusage));
    return 0;
}

/* As the kernel says it of a nice value of 0. */
long sys_getpriority(const long *arg)
{
    (void)arg;
    return 20;
}

long sys_getparam(const long *arg)
{
    POINTER(struct sched_param, arg[1])->sched_priority = 0;
    return 0;
}

/* How much room the machine has changes all the time. */
static long plenty(long result, struct statfs *status)
{
    if (result == 0) {
        status->f_bsize = status->f_frsize = 4096;
        status->f_blocks = status->f_files = 2 * (MEMORY / 4096);
        status->f_bfree = status->f_bavail = status->f_ffree = MEMORY / 4096;
    }
    return result;
}

long sys_statfs(const long *arg)
{
    return plenty(REAL(SYS_statfs, arg[0], arg[1]), POINTER(struct statfs, arg[1]));
}

long sys_fstatfs(const long *arg)
{
    return plenty(REAL(SYS_fstatfs, arg[0], arg[1]), POINTER(struct statfs, arg[1]));
}
