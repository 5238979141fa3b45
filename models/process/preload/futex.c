/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * futex(2) on top of the scheduler. The mutexes, condition variables, semaphores and joins of libc
 * are futexes, so they need no interposed symbols. */
#include "preload.h"

#include <linux/futex.h>
#include <time.h>

/* The key of a private futex includes the process, because addresses repeat after a fork. */
static uint64_t key_of(long address, long operation)
{
    const uint64_t process = (operation & FUTEX_PRIVATE_FLAG) != 0 ? thread_self()->process : 0;
    return (uint64_t)address | process << 48;
}

/* Wakes up to `count` waiters, longest waiting first. */
static uint32_t wake(uint64_t address, uint32_t count, uint32_t bits)
{
    SHM_ASSERT(has_turn());
    uint32_t woken = 0;
    while (woken < count) {
        struct shm_thread *first = NULL;
        for (uint32_t i = 0; i < shm->threads; i++) {
            struct shm_thread *thread = &shm->thread[i];
            if (thread->state == THREAD_BLOCKED && thread->address == address &&
                (thread->bits & bits) != 0 && (first == NULL || thread->queued < first->queued)) {
                first = thread;
            }
        }
        if (first == NULL) {
            break;
        }
        first->address = 0;
        first->was_woken = 1;
        woken++;
    }
    return woken;
}

static long futex_wait(const long *arg, uint32_t bits)
{
    const uint32_t *value = POINTER(const uint32_t, arg[0]);
    const struct timespec *until = POINTER(const struct timespec, arg[3]);
    struct shm_thread *thread = thread_self();
    int64_t until_ns = SHM_NEVER;
    if (__atomic_load_n(value, __ATOMIC_SEQ_CST) != (uint32_t)arg[2]) {
        return -EAGAIN;
    }
    if (until != NULL) {
        until_ns = until->tv_sec > SHM_NEVER / NS_PER_S - 1
                       ? SHM_NEVER
                       : until->tv_sec * NS_PER_S + until->tv_nsec;
        if ((arg[1] & FUTEX_CMD_MASK) == FUTEX_WAIT) {
            until_ns += until_ns == SHM_NEVER ? 0 : shm->now_ns;
        } else if ((arg[1] & FUTEX_CLOCK_REALTIME) != 0 && until_ns != SHM_NEVER) {
            until_ns -= shm->date_ns;
        }
    }
    thread->address = key_of(arg[0], arg[1]);
    thread->bits = bits;
    thread->was_woken = 0;
    /* pthread_join uses the only futex of libc that is not private. */
    thread->joins = (arg[1] & FUTEX_PRIVATE_FLAG) == 0 ? (int32_t)arg[2] : 0;
    thread->queued = ++shm->queued;
    const long signal = scheduler_wait(until_ns, NO_DESCRIPTORS);
    const bool was_woken = thread->was_woken != 0;
    thread->address = 0;
    thread->joins = 0;
    thread->was_woken = 0;
    return was_woken ? 0 : signal != 0 ? signal : -ETIMEDOUT;
}

/* FUTEX_REQUEUE and FUTEX_CMP_REQUEUE: wakes some waiters and moves others to a second futex. */
static long requeue(const long *arg, bool is_compared)
{
    if (is_compared && *POINTER(const uint32_t, arg[0]) != (uint32_t)arg[5]) {
        return -EAGAIN;
    }
    uint32_t moved = wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], UINT32_MAX);
    for (uint32_t i = 0, left = (uint32_t)arg[3]; i < shm->threads && left > 0; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->state == THREAD_BLOCKED && thread->address == key_of(arg[0], arg[1])) {
            thread->address = key_of(arg[4], arg[1]);
            moved++;
            left--;
        }
    }
    return moved;
}

static long wake_operation(const long *arg)
{
    uint32_t *other = POINTER(uint32_t, arg[4]);
    const uint32_t code = (uint32_t)arg[5];
    const uint32_t argument = code >> 12 & 0xfff;
    const uint32_t old = *other;
    const uint32_t operand = (code >> 31 & 1) != 0 ? 1U << (argument & 31) : argument;
    const uint32_t results[] = {operand, old + operand, old | operand, old & ~operand,
                                old ^ operand};
    const uint32_t limit = code & 0xfff;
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
    if (threads_starting > 0 && (arg[1] & FUTEX_CMD_MASK) == FUTEX_WAKE) {
        REAL(SYS_futex, arg[0], arg[1], arg[2]); /* a starting thread may wait in the kernel */
    }
    switch (arg[1] & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
        return futex_wait(arg, UINT32_MAX);
    case FUTEX_WAIT_BITSET:
        return futex_wait(arg, (uint32_t)arg[5]);
    case FUTEX_WAKE:
        return wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], UINT32_MAX);
    case FUTEX_WAKE_BITSET:
        return wake(key_of(arg[0], arg[1]), (uint32_t)arg[2], (uint32_t)arg[5]);
    case FUTEX_REQUEUE:
        return requeue(arg, false);
    case FUTEX_CMP_REQUEUE:
        return requeue(arg, true);
    case FUTEX_WAKE_OP:
        return wake_operation(arg);
    default:
        return outbox_refuse(REFUSAL_UNSUPPORTED, "priority inheritance", ENOSYS);
    }
}
