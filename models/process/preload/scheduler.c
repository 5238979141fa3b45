/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library's side of the scheduler, which shm.h explains. Threads block here for futexes,
 * deadlines, descriptors and the disk. */
#include "fd.h"

#include <linux/futex.h>
#include <signal.h>
#include <time.h>

#define SQUALL_CHECK_S 2 /* a parked thread checks this often that squall exists */
#define IDLE_MAX       3 /* empty polls allowed before virtual time advances */
#define IDLE_NS        1000000
#define SAMPLES        32     /* samples that identify a spin loop */
#define SAMPLE_NS      200000 /* minimum CPU time between samples */
#define STATES_MAX     16     /* distinct register states of a spin loop */
#define SPINS_MAX      100    /* preemptions allowed without a system call between them */

struct shm *shm;
_Thread_local int self = -1;
uint32_t threads_starting;

void scheduler_check_caller(void)
{
    if (self >= 0 && (thread_self()->is_parked != 0 || REAL(SYS_gettid) != thread_self()->tid)) {
        shm->is_untracked = 1;
    }
}

static void give(uint32_t next)
{
    scheduler_check_caller();
    SHM_ASSERT(has_turn());
    SHM_ASSERT(next == SHM_THREADS || shm_can_run(shm, &shm->thread[next]));
    thread_self()->is_parked = 1;
    shm->holder = next;
    shm_turn *turn = next == SHM_THREADS ? &shm->squall : &shm->thread[next].turn;
    if (shm_give(turn)) {
        REAL(SYS_futex, ARG(turn), FUTEX_WAKE, 1);
    }
}

/* Waits until an exiting thread is gone. Only then is the memory that it leaves deterministic. */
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
    thread_self()->is_parked = 0;
    SHM_ASSERT(has_turn());
    SHM_ASSERT(thread_self()->state != THREAD_FREE);
    await_end();
}

static void pass(void)
{
    SHM_ASSERT(has_turn());
    const uint32_t next = shm_pick(shm);
    if (next != (uint32_t)self) {
        give(next);
        await();
    }
}

long scheduler_wait(int64_t until_ns, uint64_t has_seen)
{
    struct shm_thread *thread = thread_self();
    const int64_t event_ns = has_seen == NO_DESCRIPTORS ? SHM_NEVER : timerfd_next();
    long result = 0;
    SHM_ASSERT(thread->state == THREAD_READY);
    thread->until_ns = until_ns < event_ns ? until_ns : event_ns;
    thread->has_seen = has_seen;
    do {
        thread->state = THREAD_BLOCKED;
        pass();
        thread->state = THREAD_READY;
        result = signal_deliver();
    } while (result == 0 && !shm_is_due(shm, thread)); /* an ignored signal */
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

/* Detects spin loops. A thread that polls memory for a change by another thread shows the same
 * few register states in every sample. A thread that computes rarely repeats one. */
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
    SHM_ASSERT(shm->reporting == 0);
    shm->reporting = (uint32_t)self + 1;
    give(SHM_THREADS);
    await();
}

void scheduler_leave(bool is_process)
{
    SHM_ASSERT(has_turn());
    SHM_ASSERT(thread_self()->state == THREAD_READY);
    const uint32_t process = thread_self()->process;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (thread->process == process && thread->joins == thread_self()->tid) {
            thread->was_woken =
                1; /* the kernel clears the tid, but its wake misses this scheduler */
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
    if (self < 0) { /* a thread that libc created itself is forking */
        shm->is_untracked = 1;
    }
    SHM_ASSERT(has_turn());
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
    SHM_ASSERT(slot >= 0 && slot < SHM_THREADS);
    shm->thread[slot].is_parked = 1;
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

long sys_yield(const long *arg)
{
    (void)arg;
    scheduler_idle();
    return 0;
}
