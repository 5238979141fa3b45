/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Whose turn it is (page.h), and what threads wait for: each other (futex), a time, descriptors,
 * the disk. The locks, conditions, semaphores and joins of the C library are futexes underneath, so
 * they are states of this scheduler without being known here. */
#include "preload.h"

#include <linux/futex.h>
#include <signal.h>
#include <time.h>

#define SQUALL_CHECK_S 2 /* how often a waiting thread looks whether squall is still there */
#define IDLE_MAX       3 /* times that nothing is found before time passes */
#define IDLE_NS        1000000
#define SAMPLES        32     /* at a thread that runs for long */
#define SAMPLE_NS      200000 /* of processor time between two of them */
#define STATES_MAX     16     /* in which one is found that waits for another */
#define SPINS_MAX      100    /* times that it may do so with no call between them */

struct shm *shm;
_Thread_local int self = -1;
uint32_t threads_starting;

/* --------------------------------------------------------------------------------------- turns */

static void give(uint32_t next)
{
    shm_turn *turn = next == SHM_THREADS ? &shm->squall : &shm->thread[next].turn;
    if (shm_give(turn)) {
        REAL(SYS_futex, ARG(turn), FUTEX_WAKE, 1);
    }
}

/* What a thread leaves behind is the same each time only when it has really ended. */
static void await_end(void)
{
    while (shm->dying != 0 && REAL(SYS_tgkill, shm->dying_process, shm->dying, 0) == 0) {
        REAL(SYS_sched_yield);
    }
    shm->dying = 0;
}

static void await(void)
{
    shm_turn *turn = &thread_self()->turn;
    const struct timespec patience = {SQUALL_CHECK_S, 0};
    while (!shm_take(turn)) {
        if (REAL(SYS_futex, ARG(turn), FUTEX_WAIT, TURN_AWAITED, ARG(&patience)) == -ETIMEDOUT &&
            REAL(SYS_kill, shm->squall_pid, 0) == -ESRCH) {
            REAL(SYS_exit_group, 1);
        }
    }
    await_end();
}

static void pass(void)
{
    const uint32_t next = shm_pick(shm);
    if (next != (uint32_t)self) {
        give(next);
        await();
    }
}

/* Signals that were sent to this thread while it had no turn. */
static long signal_deliver(void)
{
    struct shm_thread *thread = thread_self();
    long result = 0;
    for (int i = 0; thread->signals != 0; i++) {
        if ((thread->signals >> i & 1) == 0) {
            continue;
        }
        thread->signals &= ~(UINT64_C(1) << i);
        if (i + 1 == SIGCHLD) {
            task_reap();
        }
        if (signal_queue(i + 1)) {
            continue;
        }
        if (i + 1 == SIGCHLD) {
            result = signal_run_sigchld() ? -EINTR : result;
        } else {
            REAL(SYS_tgkill, REAL(SYS_getpid), thread->tid, i + 1);
            result = -EINTR;
        }
    }
    return result;
}

long scheduler_wait(int64_t until_ns, uint64_t has_seen)
{
    struct shm_thread *thread = thread_self();
    const int64_t event_ns = has_seen == NO_DESCRIPTORS ? SHM_NEVER : timerfd_next();
    long result = 0;
    thread->until_ns = until_ns < event_ns ? until_ns : event_ns;
    thread->has_seen = has_seen;
    do {
        thread->state = THREAD_BLOCKED;
        pass();
        thread->state = THREAD_READY;
        result = signal_deliver();
    } while (result == 0 && !shm_is_due(shm, thread)); /* nobody wanted the signal */
    return result;
}

void scheduler_yield(void)
{
    pass();
}

void scheduler_idle(void)
{
    if (++shm->polls > IDLE_MAX) {
        scheduler_wait(shm->now_ns + IDLE_NS, shm->events);
    } else {
        scheduler_yield();
    }
}

/* A thread that reads the memory until another one has changed it is found in the same few states
 * each time, one that computes hardly ever. */
void scheduler_sample(uint64_t state)
{
    static struct {
        uint64_t states[STATES_MAX];
        uint32_t count;
        uint32_t samples;
        uint32_t spins;
        uint64_t calls;
        int64_t used_ns;
    } seen;
    struct timespec used;
    REAL(SYS_clock_gettime, CLOCK_PROCESS_CPUTIME_ID, ARG(&used));
    const int64_t used_ns = used.tv_sec * NS_PER_S + used.tv_nsec;
    if (shm->running != (uint32_t)self + 1 || used_ns - seen.used_ns < SAMPLE_NS) {
        return;
    }
    seen.used_ns = used_ns;
    if (seen.calls != shm->calls) {
        seen.count = seen.samples = seen.spins = 0;
        seen.calls = shm->calls;
    }
    uint32_t i = 0;
    while (i < seen.count && seen.states[i] != state) {
        i++;
    }
    if (i == STATES_MAX) {
        seen.count = seen.samples = 0;
        return;
    }
    seen.states[i] = state;
    seen.count = i < seen.count ? seen.count : i + 1;
    if (++seen.samples == SAMPLES && seen.spins < SPINS_MAX) {
        shm->running = 0;
        scheduler_wait(shm->now_ns + IDLE_NS, NO_DESCRIPTORS);
        shm->running = (uint32_t)self + 1;
        seen.count = seen.samples = 0;
        seen.spins++;
        seen.calls = shm->calls;
    }
}

void scheduler_flush_outbox(void)
{
    shm->reporting = (uint32_t)self + 1;
    give(SHM_THREADS);
    await();
}

void scheduler_leave(bool is_process)
{
    const uint32_t process = thread_self()->process;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->process == process && thread->joins == thread_self()->tid) {
            thread->was_woken = 1; /* the kernel clears the arg, and wakes nobody here */
        }
        if (i == (uint32_t)self || (is_process && shm->thread[i].process == process)) {
            shm->thread[i].state = THREAD_FREE;
        }
    }
    shm->dying = is_process ? 0 : thread_self()->tid;
    shm->dying_process = (int32_t)REAL(SYS_getpid);
    give(shm_pick(shm));
}

int scheduler_new_slot(uint32_t process)
{
    uint32_t slot = 0;
    while (slot < SHM_THREADS && shm->thread[slot].state != THREAD_FREE) {
        slot++;
    }
    if (slot == SHM_THREADS) {
        return -1;
    }
    const struct shm_thread *own = thread_self();
    shm->thread[slot] =
        (struct shm_thread){.state = THREAD_READY,
                            .process = process,
                            .parent = process == own->process ? own->parent : own->process,
                            .until_ns = SHM_NEVER,
                            .has_seen = UINT64_MAX};
    shm->threads = slot < shm->threads ? shm->threads : slot + 1;
    return (int)slot;
}

void scheduler_enter(int slot)
{
    shm->thread[slot].tid = (int32_t)REAL(SYS_gettid);
    self = slot;
    await();
    shm->running = (uint32_t)self + 1;
}

void scheduler_begin(struct shm *memory)
{
    shm = memory;
    scheduler_enter(0);
}

/* ---------------------------------------------------------------------------------------- futex */

/* What a futex is known by: those of two processes have the same addresses after a fork. */
static uint64_t key_of(long address, long operation)
{
    const uint64_t process = (operation & FUTEX_PRIVATE_FLAG) != 0 ? thread_self()->process : 0;
    return (uint64_t)address | process << 48;
}

/* Wakes who has waited longest. */
static uint32_t wake(uint64_t address, uint32_t count, uint32_t bits)
{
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
    /* Of the C library's futexes only that of pthread_join is not private. */
    thread->joins = (arg[1] & FUTEX_PRIVATE_FLAG) == 0 ? (int32_t)arg[2] : 0;
    thread->queued = ++shm->queued;
    const long signal = scheduler_wait(until_ns, NO_DESCRIPTORS);
    const bool was_woken = thread->was_woken != 0;
    thread->address = 0;
    thread->joins = 0;
    thread->was_woken = 0;
    return was_woken ? 0 : signal != 0 ? signal : -ETIMEDOUT;
}

/* Wakes some and lets others wait for another futex. */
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
        REAL(SYS_futex, arg[0], arg[1], arg[2]); /* one that is not here yet may wait for it */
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

/* --------------------------------------------------------------------------------------- outbox */

void outbox_add(const struct shm_record *record, const void *data)
{
    const uint32_t size = (uint32_t)sizeof(*record) + ((record->size + 7) & ~7U);
    if (shm->outbox_size + size > SHM_OUTBOX) {
        scheduler_flush_outbox();
    }
    uint8_t *at = shm->outbox + shm->outbox_size;
    memcpy(at, record, sizeof(*record));
    if (record->size > 0) {
        memcpy(at + sizeof(*record), data, record->size);
    }
    shm->outbox_size += size;
}

long outbox_refuse(enum shm_refusal reason, const char *argument, int error)
{
    outbox_add(&(struct shm_record){.kind = RECORD_REFUSED,
                                    .socket = shm->call,
                                    .size = (uint32_t)strnlen(argument, SHM_NAME - 1),
                                    .word = (uint32_t)reason},
               argument);
    return -error;
}

long host_checked(long result)
{
    const bool is_shortage = result == -ENOSPC || result == -EDQUOT || result == -EROFS ||
                             result == -EIO || result == -ENFILE || result == -ENOMEM ||
                             result == -EFBIG;
    if (is_shortage && shm != NULL) {
        shm->host_errno = (int32_t)-result;
    }
    return result;
}
