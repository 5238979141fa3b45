/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kernel chooses the CPU, because only it knows about other workers and other commands. */
#include "sim/base/cpu_pin.h"

#include "sim/base/base.h"

#include <sched.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static unsigned holders;
static bool is_pinned;
static bool keeps_choice = true;
static cpu_set_t allowed; /* before the pinning */
static cpu_set_t chosen;  /* empty: there is no choice to keep */

static void pin(void)
{
    if (sched_getaffinity(0, sizeof(allowed), &allowed) != 0 || CPU_COUNT(&allowed) < 2) {
        return;
    }
    if (keeps_choice && CPU_COUNT(&chosen) > 0 &&
        sched_setaffinity(0, sizeof(chosen), &chosen) == 0) {
        is_pinned = true;
        return;
    }
    /* The kernel wakes a sleeping process on an idle CPU if there is one. */
    syscall(SYS_nanosleep, &(struct timespec){.tv_nsec = 1000}, NULL);
    unsigned cpu = 0;
    if (syscall(SYS_getcpu, &cpu, NULL, NULL) == 0) {
        CPU_ZERO(&chosen);
        CPU_SET(cpu, &chosen);
        is_pinned = sched_setaffinity(0, sizeof(chosen), &chosen) == 0;
    }
}

static void unpin(void)
{
    if (is_pinned) {
        sched_setaffinity(0, sizeof(allowed), &allowed);
        is_pinned = false;
    }
}

/* A worker that is still pinned has a paused run, which has begun on the chosen CPU. */
void cpu_pin_begin_order(bool repeats)
{
    keeps_choice = repeats;
    if (!is_pinned) {
        CPU_ZERO(&chosen);
    }
}

void cpu_pin_acquire(void)
{
    if (holders++ == 0) {
        pin();
    }
}

void cpu_pin_release(void)
{
    ASSERT(holders > 0);
    if (--holders == 0) {
        unpin();
    }
}

void cpu_pin_renew(void)
{
    if (is_pinned) {
        unpin();
        pin();
    }
}

void cpu_pin_join(pid_t pid)
{
    if (is_pinned) {
        sched_setaffinity(pid, sizeof(chosen), &chosen);
    }
}
