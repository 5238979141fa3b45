/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charges the CPU costs of a program to its threads. shm_compute.h explains them. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"
#include "sim/process/preload/core/misorder.h"

#include <sys/resource.h>

#define TIME_SLICE_NS 3000000 /* CPU time after which a thread lets others run */

#define CREDIT_DIVISOR  32 /* a thread may owe this part of the time for which it has been busy */
#define CREDIT_MAX_NS   1000000
#define CLOCK_CREDIT_NS 250000
#define WATCHING_READS  32 /* consecutive readings of the clock */

void compute_add(enum program_cost cost, int64_t count)
{
    SHM_ASSERT(cost < COST_COUNT && count >= 0);
    if (shm->compute.has_costs) {
        const int64_t ns = shm->compute.cost_ns[cost] * count;
        thread_self()->owed_ns += cost == COST_KIB ? ns / COST_KIB_BYTES : ns;
        shm->meter.totals.count[cost] += count;
        shm->compute.incurred |= (uint32_t)(ns > 0) << cost;
    }
}

long compute_transfer(long result)
{
    compute_add(COST_KIB, result > 0 ? result : 0);
    return result;
}

/* The queue does not record where messages end, so they count as being of equal size. */
void compute_requests(struct shm_socket *socket, size_t size)
{
    if (size > 0) {
        const uint32_t count = (uint32_t)(socket->messages * size / (size + shm_unread(socket)));
        SHM_ASSERT(count <= socket->messages);
        socket->messages -= count;
        compute_add(COST_REQUEST, count);
        shm->compute.requests += count;
        meter_requests(count);
    }
}

int64_t compute_end_call(void)
{
    SHM_ASSERT(shm->compute.has_costs);
    struct shm_thread *thread = thread_self();
    compute_add(COST_START, shm->compute.owes_start);
    shm->compute.owes_start = false;
    const int64_t before_ns = thread->owed_ns;
    compute_add(COST_CALL, is_clock_call() ? 0 : 1);
    if (thread->owed_ns < before_ns + COMPUTE_CALL_MIN_NS) {
        thread->owed_ns = before_ns + COMPUTE_CALL_MIN_NS;
    }
    compute_add(COST_WAKEUP, thread->has_waited ? 1 : 0);
    if (thread->has_waited || private_self()->clock_reads >= WATCHING_READS) {
        thread->rested_ns = thread->cpu_ns;
    }
    if (private_self()->clock_reads >= WATCHING_READS || shm->call == SYS_sched_yield) {
        misorder_on_poll();
    }
    thread->has_waited = false;
    const int64_t ns = thread->owed_ns - thread->counted_ns;
    thread->counted_ns = thread->owed_ns;
    return ns;
}

/* A payment lets squall run, which leaves the host's caches cold and so inflates measured time. A
 * thread therefore pays less often if it has been busy for long, or if its call only reads the
 * clock. Neither applies while it watches the clock. */
static int64_t least_payment_ns(const struct shm_thread *thread)
{
    if (!shm->recording.is_on || private_self()->clock_reads >= WATCHING_READS) {
        return COMPUTE_PAYMENT_NS;
    }
    const int64_t least_ns = is_clock_call() ? CLOCK_CREDIT_NS : COMPUTE_PAYMENT_NS;
    const int64_t ns = (thread->cpu_ns - thread->rested_ns) / CREDIT_DIVISOR;
    return ns < least_ns ? least_ns : ns < CREDIT_MAX_NS ? ns : CREDIT_MAX_NS;
}

void compute_pay(void)
{
    struct shm_thread *thread = thread_self();
    struct shm_compute *compute = &shm->compute;
    if (thread->owed_ns < least_payment_ns(thread)) {
        return;
    }
    const bool ends_slice = thread->cpu_ns % TIME_SLICE_NS < thread->owed_ns;
    locks_begin_payment();
    outbox_add(&(struct shm_record){.kind = RECORD_COMPUTE, .compute = {(uint32_t)self}}, NULL);
    SHM_ASSERT(compute->threads < shm->files.cpus);
    thread->is_computing = true;
    compute->threads++;
    shm_compute_update(compute, shm->files.cpus);
    scheduler_delay(SHM_NEVER - shm->now_ns);
    locks_end_payment();
    thread->counted_ns = 0;
    if (ends_slice) {
        scheduler_yield();
    }
}

void compute_count(int64_t ns)
{
    struct shm_process *process = own_process();
    thread_self()->cpu_ns += ns;
    process->cpu_ns += ns;
    if (process->cpu_ns >= process->cpu_timer_ns) {
        shm_timers_update(shm);
    }
    if ((uint64_t)(process->cpu_ns / NS_PER_S) >= process->limit[RLIMIT_CPU].soft) {
        limits_exceed_cpu();
    }
}

/* Other threads get the CPU between the pieces. The code has already run, so only the end of the
 * process can interrupt it. */
void compute_spend(int64_t ns)
{
    struct shm_thread *thread = thread_self();
    if (ns == 0) {
        return;
    }
    struct misorder_watch watch = misorder_begin(ns);
    while (ns > 0) {
        const int64_t piece_ns = ns < TIME_SLICE_NS ? ns : TIME_SLICE_NS;
        ns -= piece_ns;
        thread->owed_ns += piece_ns;
        thread->counted_ns += piece_ns;
        compute_count(piece_ns);
        compute_pay();
        const bool has_signal = thread->has_signal && signal_interrupts();
        if (own_process()->fatal_signal != 0) {
            task_end(CLD_KILLED, own_process()->fatal_signal);
        }
        misorder_after_piece(&watch, piece_ns, has_signal);
    }
    misorder_end();
}
