/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kernel chooses the CPU, because only it knows about other workers and other commands. */
#include "sim/process/host/cpu_pin.h"

#include "sim/process/shm/shm_base.h"

#include <sched.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static unsigned holders;
static bool is_pinned;
static cpu_set_t allowed; /* before the pinning */
static cpu_set_t chosen;

static void pin(void)
{
    if (sched_getaffinity(0, sizeof(allowed), &allowed) != 0 || CPU_COUNT(&allowed) < 2) {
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

void cpu_pin_acquire(void)
{
    if (holders++ == 0) {
        pin();
    }
}

void cpu_pin_release(void)
{
    SHM_ASSERT(holders > 0);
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
