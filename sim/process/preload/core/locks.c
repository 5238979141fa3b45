/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measured time is paid before a lock is taken and before it is released. The work of a critical
 * section, and no other, thus keeps the lock. Flat costs have no place in the code, so only an
 * interpreter's global lock is known to cover them. */
#include "sim/process/preload/core/locks.h"

#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"

#define TRACKED_LOCKS 1021
#define OWN_CALLS     64 /* after which a lock that only one thread has used is no longer timed */

#define SWITCH_INTERVAL_MAX_NS 100000000 /* Ruby's; CPython's is 5 ms */

bool locks_are_timed;
static bool has_shared_lock;
static bool has_spin_lock;
static bool has_atomics; /* outside the system libraries */

/* A reading of the CPU clock costs as much as 20 calls of a lock function, and most locks are never
 * contended. Locks that collide in this table are only timed more often. */
static struct tracked_lock {
    uintptr_t address;
    uint32_t slot; /* of the first caller */
    uint32_t calls;
    bool is_shared;
} tracked[TRACKED_LOCKS];

/* Rust, Go and static programs take locks without libc's shared library. */
static bool has_own_locks(void)
{
    return !interpose_found.has_lock_functions || interpose_found.has_virtual_machine ||
           interpose_program_contains("RUST_BACKTRACE") || interpose_program_contains("GOMAXPROCS");
}

bool locks_have_global_lock(void)
{
    return interpose_found.has_interpreter && !interpose_found.is_free_threaded;
}

/* A program may be using locks of its own if it has atomic instructions, and until two threads have
 * used one of libc's. A cost per request has no place in the code, so it may belong under any lock.
 */
static void classify(void)
{
    const bool is_seen = ((has_shared_lock && !has_atomics) || locks_have_global_lock()) &&
                         !has_spin_lock && shm->compute.cost_ns[COST_REQUEST] == 0;
    const enum shm_locks timed = is_seen ? LOCKS_TIMED : LOCKS_UNKNOWN;
    const enum shm_locks untimed = locks_have_global_lock() ? LOCKS_GLOBAL : LOCKS_UNKNOWN;
    shm->compute.process[process_self()].locks = locks_are_timed ? timed : untimed;
}

/* Code that cannot be decoded may have them too. */
static bool function_has_atomics(const struct shm_code *code, uint64_t at, uint64_t end)
{
    struct arch_walk walk = {0};
    while (at < end && code_walk(code, at, &walk, NULL) && !code_is_atomic(code, at)) {
        at += walk.size;
    }
    return at < end;
}

static void find_atomics(struct shm_code *code, struct shm_functions *functions)
{
    if (code_is_system_library(code)) {
        return;
    }
    for (struct shm_function function; !has_atomics && shm_functions_next(functions, &function);) {
        const uint64_t start = code->bias + function.address;
        has_atomics = start >= code->start && start + function.size <= code->end &&
                      function_has_atomics(code, start, start + function.size);
    }
}

void locks_on_code(void)
{
    if (locks_are_timed && !has_atomics && !locks_have_global_lock()) {
        code_visit_new(BREAKPOINT_LOCKS, find_atomics);
        classify();
    }
}

void locks_on_thread(void)
{
    static bool is_examined;
    static bool uses_libc;
    const bool is_parallel = shm->files.cpus > 1;
    if (!is_examined && (is_parallel || shm->recording.is_on)) {
        is_examined = true;
        interpose_examine_program();
        uses_libc = shm->recording.is_on && is_parallel && !has_own_locks();
    }
    if (is_parallel) {
        locks_are_timed = shm->recording.is_on && (uses_libc || locks_have_global_lock()) &&
                          interpose_found.has_lock_functions;
        classify();
        locks_on_code();
    }
}

void locks_on_spin_lock(void)
{
    if (!has_spin_lock && shm->running != 0) {
        has_spin_lock = true;
        classify();
    }
}

void locks_on_file_lock(void)
{
    if (!shm->recording.is_on || shm->compute.cost_ns[COST_REQUEST] != 0) {
        shm->compute.process[process_self()].shares_locks = true;
    }
}

void locks_on_timeout(int64_t waited_ns)
{
    if (locks_have_global_lock() && waited_ns <= SWITCH_INTERVAL_MAX_NS) {
        shm->compute.process[process_self()].switch_requests++;
    }
}

/* ------------------------------------------------------------------------------- measured time */

static long pay(long, const struct syscall_args *)
{
    shm->running = 0;
    thread_self()->entry = (struct shm_entry){ENTRY_CALLED, ENTRY_NO_CALL, arch_call_stack};
    private_self()->context = NULL; /* this call has overwritten it */
    shm->call = SYS_futex;          /* which is no reading of the clock */
    slice_split();
    thread_self()->rested_ns = thread_self()->cpu_ns; /* no debt may pass this point */
    compute_pay();
    thread_enter_program();
    return 0;
}

void locks_on_call(const void *lock)
{
    struct tracked_lock *entry = &tracked[(uintptr_t)lock % TRACKED_LOCKS];
    if (shm->running == 0) {
        return;
    }
    if (entry->address != (uintptr_t)lock) {
        *entry = (struct tracked_lock){.address = (uintptr_t)lock, .slot = (uint32_t)self};
    }
    entry->is_shared = entry->is_shared || entry->slot != (uint32_t)self;
    if (entry->is_shared && lock != NULL && !has_shared_lock) {
        has_shared_lock = true;
        classify();
    }
    if (entry->is_shared || entry->calls < OWN_CALLS) {
        entry->calls++;
        arch_call_on_stack(0, NULL, pay);
    }
}

/* ---------------------------------------------------------------------------------- flat costs */

/* The thread of this process with the lowest ticket, or NULL. */
static struct shm_thread *first_in_line(void)
{
    struct shm_thread *first = NULL;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->state != THREAD_FREE && thread->ticket != 0 &&
            thread->process == process_self() &&
            (first == NULL || thread->ticket < first->ticket)) {
            first = thread;
        }
    }
    return first;
}

/* A waiting thread leaves its CPU to other processes. */
void locks_begin_payment(void)
{
    struct shm_thread *thread = thread_self();
    SHM_ASSERT(thread->ticket == 0);
    if (shm->compute.process[process_self()].locks == LOCKS_GLOBAL) {
        thread->ticket = ++shm->queued;
        while (first_in_line() != thread) {
            scheduler_delay(SHM_NEVER - shm->now_ns);
        }
    }
}

void locks_end_payment(void)
{
    if (thread_self()->ticket == 0) {
        return;
    }
    thread_self()->ticket = 0;
    struct shm_thread *next = first_in_line();
    if (next != NULL) {
        SHM_ASSERT(next->state == THREAD_DELAYED && !next->is_computing);
        next->until_ns = shm->now_ns;
    }
}
