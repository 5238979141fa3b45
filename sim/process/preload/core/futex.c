/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * futex(2) on top of the scheduler. The mutexes, condition variables, semaphores and joins of libc
 * are futexes, so they need no interposed symbols. */
#include "sim/process/preload/core/mappings.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"
#include "sim/process/preload/core/misorder.h"

#include <linux/futex.h>
#include <time.h>

#define ROBUST_MAX 2048 /* the kernel's limit for a robust list */

#define MUTEX_CONTENDED 2
#define MUTEX_OWNER     8 /* its offset in pthread_mutex_t */

#define PROCESS_SHIFT 48
#define SHARED_BIT    (UINT64_C(1) << 62)

/* A key has the address and the process, because addresses repeat after a fork. */
static uint64_t key_of(long address, long operation)
{
    return (uint64_t)address % (UINT64_C(1) << PROCESS_SHIFT) |
           (uint64_t)(process_self() + 1) << PROCESS_SHIFT |
           ((operation & FUTEX_PRIVATE_FLAG) != 0 ? 0 : SHARED_BIT);
}

/* `memory` caches the result, because reading the mappings of a process is slow. */
static uint64_t memory_of(uint64_t key, uint64_t *memory)
{
    if (*memory == 0) {
        *memory = mappings_key((uint32_t)((key & ~SHARED_BIT) >> PROCESS_SHIFT) - 1,
                               key % (UINT64_C(1) << PROCESS_SHIFT));
    }
    return *memory;
}

/* Two keys may name the same word of shared memory, but only at the same offset in a page. */
static bool waits_on(struct shm_thread *thread, uint64_t key, uint64_t *memory)
{
    if (thread->futex == key) {
        return true;
    }
    return (thread->futex & key & SHARED_BIT) != 0 && (thread->futex ^ key) % SHM_PAGE == 0 &&
           memory_of(key, memory) != MAPPINGS_PRIVATE &&
           memory_of(thread->futex, &thread->futex_memory) == *memory;
}

/* The longest waiting thread among those that were queued up to `last`, or NULL. */
static struct shm_thread *first_waiter(uint64_t key, uint64_t *memory, uint32_t bits, uint64_t last)
{
    SHM_ASSERT(has_turn());
    struct shm_thread *first = NULL;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->state == THREAD_BLOCKED && (thread->futex_bits & bits) != 0 &&
            thread->queued <= last && (first == NULL || thread->queued < first->queued) &&
            waits_on(thread, key, memory)) {
            first = thread;
        }
    }
    return first;
}

/* Wakes up to `count` waiters. */
static uint32_t wake(uint64_t key, uint32_t count, uint32_t bits)
{
    uint64_t memory = 0;
    uint32_t woken = 0;
    for (struct shm_thread *first = NULL;
         woken < count && (first = first_waiter(key, &memory, bits, shm->queued)) != NULL;
         woken++) {
        first->futex = 0;
        first->was_woken = 1;
        misorder_on_wake();
    }
    return woken;
}

/* The timeout of FUTEX_WAIT is relative, and that of FUTEX_WAIT_BITSET is absolute. */
static int64_t deadline_of(const struct timespec *timeout, long operation)
{
    if (timeout == NULL) {
        return SHM_NEVER;
    }
    if ((operation & FUTEX_CMD_MASK) == FUTEX_WAIT) {
        return time_add(shm->now_ns, timeout);
    }
    return time_add((operation & FUTEX_CLOCK_REALTIME) != 0 ? -shm->date_ns : -BOOT_NS, timeout);
}

/* True if the futex may be a contended mutex of glibc whose owner cannot unlock it: the calling
 * thread, or one that has exited. */
static bool lacks_owner(long address, uint32_t expected)
{
    if (expected != MUTEX_CONTENDED || (uint64_t)address % SHM_PAGE >= SHM_PAGE - MUTEX_OWNER) {
        return false;
    }
    const int32_t owner = *POINTER(const int32_t, address + MUTEX_OWNER);
    return owner >= shm->main_pid && owner <= shm->last_id &&
           (owner == thread_self()->tid || task_find_thread(owner) == SHM_THREADS);
}

static long futex_wait(const long *arg, uint32_t bits)
{
    const struct timespec *timeout = POINTER(const struct timespec, arg[3]);
    struct shm_thread *thread = thread_self();
    if (bits == 0 || (timeout != NULL && !time_is_valid(timeout))) {
        return -EINVAL;
    }
    if (*POINTER(const uint32_t, arg[0]) != (uint32_t)arg[2]) {
        return -EAGAIN;
    }
    const int64_t until_ns = deadline_of(timeout, arg[1]);
    SHM_ASSERT(thread->futex == 0);
    const uint64_t key = key_of(arg[0], arg[1]);
    const bool needs_handover =
        (arg[1] & FUTEX_CMD_MASK) == FUTEX_WAIT && lacks_owner(arg[0], (uint32_t)arg[2]);
    thread->futex = key;
    thread->futex_memory = 0;
    thread->futex_bits = bits;
    thread->was_woken = 0;
    thread->queued = ++shm->queued;
    const long result = scheduler_wait(until_ns, NO_DESCRIPTORS);
    const bool was_woken = thread->was_woken != 0;
    thread->futex = 0;
    thread->was_woken = 0;
    if (was_woken && needs_handover) {
        shm->handover[key % SHM_HANDOVERS] = key;
    }
    if (was_woken) {
        return 0;
    }
    if (result == 0) {
        locks_on_timeout(until_ns - thread->blocked_ns);
        return -ETIMEDOUT;
    }
    return timeout == NULL ? RESTART_CALL : -EINTR;
}

static long futex_wake(const long *arg, uint32_t bits)
{
    const uint32_t woken = wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], bits);
    if (woken > 0) {
        scheduler_preempt();
    }
    return woken;
}

/* FUTEX_REQUEUE and FUTEX_CMP_REQUEUE: wakes some waiters and moves others to a second futex. */
static long requeue(const long *arg, bool is_compared)
{
    if (is_compared && *POINTER(const uint32_t, arg[0]) != (uint32_t)arg[5]) {
        return -EAGAIN;
    }
    uint32_t moved = wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], UINT32_MAX);
    const uint64_t target = key_of(arg[4], arg[1]);
    const uint64_t last = shm->queued;
    uint64_t memory = 0;
    uint64_t target_memory = 0;
    for (uint32_t left = (uint32_t)arg[3]; left > 0; left--, moved++) {
        struct shm_thread *thread = first_waiter(key_of(arg[0], arg[1]), &memory, UINT32_MAX, last);
        if (thread == NULL) {
            break;
        }
        thread->futex = target;
        /* The caller's process may be gone when the wake comes. */
        thread->futex_memory = (target & SHARED_BIT) != 0 ? memory_of(target, &target_memory) : 0;
        thread->queued = ++shm->queued;
    }
    return moved;
}

/* The operands of FUTEX_WAKE_OP are signed 12-bit numbers. */
static uint32_t operand_of(uint32_t code)
{
    return ((code & 0xfff) ^ 0x800) - 0x800;
}

static long wake_operation(const long *arg)
{
    uint32_t *other = POINTER(uint32_t, arg[4]);
    const uint32_t code = (uint32_t)arg[5];
    const uint32_t argument = operand_of(code >> 12);
    const uint32_t old = *other;
    const uint32_t operand = (code >> 31 & 1) != 0 ? 1U << (argument & 31) : argument;
    const uint32_t results[] = {operand, old + operand, old | operand, old & ~operand,
                                old ^ operand};
    const uint32_t limit = operand_of(code);
    const bool holds[] = {
        old == limit, old != limit,
        (int32_t)old<(int32_t)limit, (int32_t)old <= (int32_t)limit, (int32_t)old>(int32_t) limit,
        (int32_t)old >= (int32_t)limit};
    const uint32_t operation = code >> 28 & 7;
    const uint32_t comparison = code >> 24 & 15;
    if (operation > 4 || comparison > 5) {
        return -ENOSYS;
    }
    *other = results[operation];
    uint32_t woken = wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], UINT32_MAX);
    if (holds[comparison]) {
        woken += wake(key_of(arg[4], arg[1]), (uint32_t)arg[3], UINT32_MAX);
    }
    return woken;
}

long sys_futex(const long *arg)
{
    const long error = flag_check(FLAGS_FUTEX, arg[1] & FUTEX_CMD_MASK);
    if (error != 0 || arg[0] % 4 != 0) {
        return error != 0 ? error : -EINVAL;
    }
    switch (arg[1] & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
        return futex_wait(arg, UINT32_MAX);
    case FUTEX_WAIT_BITSET:
        return futex_wait(arg, (uint32_t)arg[5]);
    case FUTEX_WAKE:
        return futex_wake(arg, UINT32_MAX);
    case FUTEX_WAKE_BITSET:
        return futex_wake(arg, (uint32_t)arg[5]);
    case FUTEX_REQUEUE:
        return requeue(arg, false);
    case FUTEX_CMP_REQUEUE:
        return requeue(arg, true);
    default:
        return wake_operation(arg);
    }
}

/* --------------------------------------------------------------------------------- thread exit */

long sys_set_robust_list(const long *arg)
{
    if (arg[1] != sizeof(struct robust_list_head)) {
        return -EINVAL;
    }
    thread_self()->robust_list = (uint64_t)arg[0];
    return 0;
}

long sys_get_robust_list(const long *arg)
{
    const uint32_t slot = task_find_thread(arg[0]);
    if (slot == SHM_THREADS) {
        return -ESRCH;
    }
    *POINTER(uint64_t, arg[1]) = shm->thread[slot].robust_list;
    *POINTER(size_t, arg[2]) = sizeof(struct robust_list_head);
    return 0;
}

/* A thread loses the turn only in a system call, so no list operation is half done. */
static long release_robust_list(const long *arg)
{
    const struct shm_thread *thread = POINTER(const struct shm_thread, arg[0]);
    const struct robust_list_head *head = POINTER(struct robust_list_head, thread->robust_list);
    long entry = ARG(head->list.next) & ~1L; /* bit 0 marks priority inheritance */
    for (uint32_t i = 0; i < ROBUST_MAX && entry != ARG(head); i++) {
        uint32_t *word = POINTER(uint32_t, entry + head->futex_offset);
        entry = ARG(POINTER(const struct robust_list, entry)->next) & ~1L;
        if ((*word & FUTEX_TID_MASK) == (uint32_t)thread->tid) {
            *word = (*word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
            wake(key_of(ARG(word), 0), 1, UINT32_MAX);
        }
    }
    return 0;
}

static long clear_tid(const long *arg)
{
    *POINTER(int32_t, arg[0]) = 0;
    return wake(key_of(arg[0], 0), 1, UINT32_MAX);
}

void futex_exit(const struct shm_thread *thread)
{
    SHM_ASSERT(thread->process == process_self());
    if (thread->robust_list != 0) {
        trap_guarded(release_robust_list, (const long[]){ARG(thread)});
    }
    if (thread->clear_tid != 0) {
        trap_guarded(clear_tid, (const long[]){(long)thread->clear_tid});
    }
}
