/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the real CPU time between a program's system calls (shm_meter.h). */
#include "sim/process/preload/core/kernel.h"

/* The CPU clock of this process when its code was resumed, plus the time of one reading. 0: no
 * code is being timed. */
static int64_t resumed_ns;

int64_t meter_clock(void)
{
    struct timespec used = {0, 0};
    if (shm->meter.is_on || shm->recording.is_on) {
        REAL(SYS_clock_gettime, CLOCK_THREAD_CPUTIME_ID, ARG(&used));
    }
    return time_add(0, &used);
}

/* A process that executes another program is a command, and not a part of the server. */
static bool is_starting(const struct shm_process *process)
{
    return process->start.is_starting && process->exec_calls == 0;
}

bool meter_stop(void)
{
    SHM_ASSERT(shm->meter.is_on);
    struct meter_totals *totals = &shm->meter.totals;
    struct shm_process *process = own_process();
    /* Programs read the clock so often that timing each reading would distort the result. A busy
     * loop must still give up the turn, however. */
    if (is_clock_call() && thread_self()->owed_ns < COMPUTE_PAYMENT_NS) {
        totals->own_ns -= COMPUTE_CALL_MIN_NS; /* runs charge that anyway */
        return false;
    }
    const int64_t ns = resumed_ns != 0 ? meter_clock() - resumed_ns : 0;
    resumed_ns = 0;
    totals->own_ns += ns;
    process->start.ns += ns;
    if (is_starting(process) && process->start.requests > 0) {
        totals->start_ns += process->start.ns;
        process->start.ns = 0;
    }
    return true;
}

void meter_resume(void)
{
    const int64_t before_ns = meter_clock();
    const int64_t now_ns = meter_clock();
    resumed_ns = now_ns + (now_ns - before_ns);
}

void meter_fork(struct shm_process *child, int64_t before_ns)
{
    SHM_ASSERT(child->state == PROCESS_LIVE && child != own_process());
    child->start =
        (struct shm_start){.is_starting = shm->meter.is_on, .ns = meter_clock() - before_ns};
    shm->meter.totals.own_ns += child->start.ns;
}

void meter_requests(uint32_t count)
{
    struct meter_totals *totals = &shm->meter.totals;
    struct shm_start *start = &own_process()->start;
    if (count == 0 || !is_starting(own_process())) {
        return;
    }
    if (start->requests >= METER_START_REQUESTS) {
        start->is_starting = false;
        return;
    }
    totals->starts += start->requests == 0 ? 1 : 0;
    totals->start_requests += count;
    start->requests += count;
}
