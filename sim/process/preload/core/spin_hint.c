/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each hit costs a trap, so a loop that keeps ending without a sleep loses its breakpoint. */
#include "sim/process/preload/core/spin_hint.h"

#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"

#define HITS_PER_SLEEP 256   /* more than most locks spin before they make a system call */
#define SHORT_HITS_MAX 4096  /* without a sleep, of loops that have ended */
#define LONG_HITS_MAX  65536 /* the same of one loop, which may be in a long backoff */

/* The hits since the node's latest system call, or since the latest sleep. */
static struct streak {
    uint64_t calls;
    uint64_t address; /* of the latest hit */
    uint32_t hits;
} streak;

static uint32_t wasted_hits; /* of earlier streaks since the latest sleep */

static void remove_latest(void)
{
    const struct shm_code *code = code_find(streak.address);
    if (code != NULL) {
        breakpoint_remove(code, streak.address, BREAKPOINT_SPIN);
    }
    streak.hits = wasted_hits = 0;
}

/* A time by which another thread that is stalled or runnable will have run, or SHM_NEVER. */
static int64_t find_resumption(void)
{
    int64_t found_ns = SHM_NEVER;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (slot != (uint32_t)self && shm_can_run(shm, thread)) {
            return shm->now_ns + 1;
        }
        if (thread->state == THREAD_DELAYED && !thread->is_stopped && thread->until_ns < found_ns) {
            found_ns = thread->until_ns + 1;
        }
    }
    return found_ns;
}

static void sleep_until(ucontext_t *context, int64_t until_ns)
{
    thread_self()->entry = (struct shm_entry){ENTRY_CONTEXT, ENTRY_NO_CALL, (uintptr_t)context};
    thread_leave_program();
    shm->compute.spins++;
    syscall_entries++;
    scheduler_spin(until_ns);
    signal_deliver(context, -1);
    thread_enter_program();
}

void spin_hint_at_breakpoint(ucontext_t *context)
{
    const uint64_t address = arch_instruction_pointer(&context->uc_mcontext);
    arch_set_instruction_pointer(&context->uc_mcontext, address + ARCH_SPIN_HINT_BYTES);
    if (streak.calls != shm->calls) {
        wasted_hits += streak.hits;
        if (wasted_hits >= SHORT_HITS_MAX) {
            remove_latest();
        }
        streak = (struct streak){.calls = shm->calls};
    }
    streak.address = address;
    if (++streak.hits % HITS_PER_SLEEP != 0) {
        return;
    }
    const int64_t until_ns = find_resumption();
    if (until_ns != SHM_NEVER && shm->running != 0 && !shm->stalls.is_inert) {
        streak.hits = wasted_hits = 0;
        sleep_until(context, until_ns);
    } else if (streak.hits >= LONG_HITS_MAX) {
        remove_latest();
    }
}
