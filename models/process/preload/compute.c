/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charges the CPU costs of a program to its threads. shm_compute.h explains them. */
#include "kernel.h"

/* Each payment costs the simulation two context switches, so a thread collects small costs. */
#define PAYMENT_MIN_NS 20000
/* The least cost of any call. It is the time of a clock reading on Linux, and it ends busy loops. */
#define CALL_MIN_NS 25
#define SLICE_NS    3000000 /* CPU time after which a thread lets others run */

static void charge(int64_t ns)
{
    thread_self()->owed_ns += ns;
}

void compute_add(enum shm_cost cost, uint32_t count)
{
    if (shm->compute.has_costs) {
        charge(shm->compute.cost_ns[cost] * count);
    }
}

long compute_transfer(long result)
{
    if (shm->compute.has_costs && result > 0) {
        charge(shm->compute.cost_ns[COST_KIB] * result / COST_KIB_BYTES);
    }
    return result;
}

/* The queue does not record where messages end, so they count as being of equal size. */
void compute_requests(struct shm_socket *socket, size_t size)
{
    if (shm->compute.has_costs && size > 0) {
        const uint32_t count = (uint32_t)(socket->messages * size / (size + shm_unread(socket)));
        socket->messages -= count;
        compute_add(COST_REQUEST, count);
    }
}

int64_t compute_end_call(void)
{
    struct shm_thread *thread = thread_self();
    const int64_t call_ns = is_clock_call() ? 0 : shm->compute.cost_ns[COST_CALL];
    charge(call_ns > CALL_MIN_NS ? call_ns : CALL_MIN_NS);
    const int64_t ns = thread->owed_ns - thread->counted_ns;
    thread->counted_ns = thread->owed_ns;
    return ns;
}

void compute_pay(void)
{
    struct shm_thread *thread = thread_self();
    struct shm_compute *compute = &shm->compute;
    if (thread->owed_ns < PAYMENT_MIN_NS) {
        return;
    }
    const bool ends_slice = thread->cpu_ns % SLICE_NS < thread->owed_ns;
    outbox_add(&(struct shm_record){.kind = RECORD_COMPUTE, .socket = (uint32_t)self}, NULL);
    SHM_ASSERT(!compute->is_full);
    thread->is_computing = true;
    compute->is_full = ++compute->threads == shm->files.cpus;
    scheduler_delay(SHM_NEVER - shm->now_ns);
    thread->counted_ns = 0;
    if (ends_slice) {
        scheduler_yield();
    }
}
