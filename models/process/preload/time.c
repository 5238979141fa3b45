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

int64_t clock_now(void)
{
    static uint64_t last; /* of all calls, the one that asked before */
    static uint32_t in_a_row;
    in_a_row = page->calls == last + 1 ? in_a_row + 1 : 0;
    last = page->calls;
    if (++page->reads > READS_FREE) {
        page->now_ns += (in_a_row > READS_SLOW ? 100 : 1) * NS_PER_US;
    }
    return page->now_ns;
}

call call_clock_gettime, call_clock_getres, call_gettimeofday, call_time, call_nanosleep,
    call_clock_nanosleep, call_getrandom, call_affinity, call_sysinfo, call_uname, call_times,
    call_getrusage, call_yield, call_no_timer, call_getcpu, call_getpriority, call_getparam,
    call_statfs, call_fstatfs;

static int64_t clock_of(long clock)
{
    const bool is_date = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    return clock_now() + (is_date ? page->date_ns : 0);
}

long call_clock_gettime(const long *word)
{
    const int64_t now = clock_of(word[0]);
    *POINTER(struct timespec, word[1]) = (struct timespec){now / NS_PER_S, now % NS_PER_S};
    return 0;
}

long call_clock_getres(const long *word)
{
    if (POINTER(struct timespec, word[1]) != NULL) {
        *POINTER(struct timespec, word[1]) = (struct timespec){0, 1};
    }
    return 0;
}

long call_gettimeofday(const long *word)
{
    const int64_t now = clock_of(CLOCK_REALTIME);
    if (POINTER(struct timeval, word[0]) != NULL) {
        *POINTER(struct timeval, word[0]) =
            (struct timeval){now / NS_PER_S, now % NS_PER_S / NS_PER_US};
    }
    return 0;
}

long call_time(const long *word)
{
    const long now = clock_of(CLOCK_REALTIME) / NS_PER_S;
    if (POINTER(long, word[0]) != NULL) {
        *POINTER(long, word[0]) = now;
    }
    return now;
}

static long sleep_until(int64_t until_ns, struct timespec *rest)
{
    const long result =
        until_ns <= page->now_ns ? (turn_yield(), 0) : turn_wait(until_ns, NO_DESCRIPTORS);
    if (result == -EINTR && rest != NULL) {
        const int64_t left = until_ns > page->now_ns ? until_ns - page->now_ns : 0;
        *rest = (struct timespec){left / NS_PER_S, left % NS_PER_S};
    }
    return result;
}

long call_nanosleep(const long *word)
{
    const struct timespec *wanted = POINTER(const struct timespec, word[0]);
    return sleep_until(page->now_ns + wanted->tv_sec * NS_PER_S + wanted->tv_nsec,
                       POINTER(struct timespec, word[1]));
}

long call_clock_nanosleep(const long *word)
{
    const struct timespec *wanted = POINTER(const struct timespec, word[2]);
    const int64_t ns = wanted->tv_sec * NS_PER_S + wanted->tv_nsec;
    if ((word[1] & TIMER_ABSTIME) == 0) {
        return sleep_until(page->now_ns + ns, POINTER(struct timespec, word[3]));
    }
    return sleep_until(word[0] == CLOCK_REALTIME ? ns - page->date_ns : ns, NULL);
}

long call_yield(const long *word)
{
    (void)word;
    turn_idle();
    return 0;
}

/* Signals that a clock sends would strike between any two instructions. */
long call_no_timer(const long *word)
{
    (void)word;
    return refuse(REFUSAL_UNSUPPORTED, "", ENOSYS);
}

/* -------------------------------------------------------------------------------------- chance */

void entropy_fill(void *data, size_t size)
{
    uint8_t *at = data;
    while (size > 0) {
        const uint64_t drawn = page_draw(&page->entropy);
        const size_t count = size < sizeof(drawn) ? size : sizeof(drawn);
        memcpy(at, &drawn, count);
        at += count;
        size -= count;
    }
}

long call_getrandom(const long *word)
{
    entropy_fill(POINTER(void, word[0]), (size_t)word[1]);
    return word[1];
}

/* ----------------------------------------------------------------------------------- a machine */

/* One processor, and one memory. */
long call_getcpu(const long *word)
{
    for (int i = 0; i < 2; i++) {
        if (word[i] != 0) {
            *POINTER(uint32_t, word[i]) = 0;
        }
    }
    return 0;
}

long call_affinity(const long *word)
{
    const size_t size = (size_t)word[1] < sizeof(long) ? (size_t)word[1] : sizeof(long);
    memset(POINTER(void, word[2]), 0, (size_t)word[1]);
    *POINTER(uint8_t, word[2]) = 1;
    return (long)size;
}

long call_sysinfo(const long *word)
{
    *POINTER(struct sysinfo, word[0]) = (struct sysinfo){.uptime = page->now_ns / NS_PER_S,
                                                         .totalram = MEMORY,
                                                         .freeram = MEMORY / 2,
                                                         .procs = 1,
                                                         .mem_unit = 1};
    return 0;
}

long call_uname(const long *word)
{
    struct utsname *name = POINTER(struct utsname, word[0]);
    const char *own = page->names;
    for (uint32_t i = 0; i < page->address - page->first; i++) {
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
long call_times(const long *word)
{
    if (POINTER(struct tms, word[0]) != NULL) {
        memset(POINTER(void, word[0]), 0, sizeof(struct tms));
    }
    return clock_now() / (NS_PER_S / 100);
}

long call_getrusage(const long *word)
{
    memset(POINTER(void, word[1]), 0, sizeof(struct rusage));
    return 0;
}

/* As the kernel says it of a nice value of 0. */
long call_getpriority(const long *word)
{
    (void)word;
    return 20;
}

long call_getparam(const long *word)
{
    POINTER(struct sched_param, word[1])->sched_priority = 0;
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

long call_statfs(const long *word)
{
    return plenty(REAL(SYS_statfs, word[0], word[1]), POINTER(struct statfs, word[1]));
}

long call_fstatfs(const long *word)
{
    return plenty(REAL(SYS_fstatfs, word[0], word[1]), POINTER(struct statfs, word[1]));
}
