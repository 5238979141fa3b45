/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The programs' side of the scheduler, which shm.h explains. Threads block here for futexes,
 * deadlines, signals, descriptors and the disk. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/misorder.h"

#include <linux/futex.h>
#include <sys/resource.h>

/* A thread yields after this many calls. Otherwise threads that nothing waits for, such as a
 * JVM's compiler threads, would starve. */
#define CALLS_IN_A_ROW 64
#define BUSY_CALLS     200 /* calls at one instant, after which the caller sleeps */
#define CALL_NS        500 /* the CPU time of one call, and the sleep that it adds */
#define IDLE_MAX       3   /* empty polls allowed before virtual time advances */
#define IDLE_NS        1000000

#define SERIES_POLLS 64 /* empty polls of a busy process, after which each one waits */
#define SERIES_EVENT_POLLS                                                                         \
    4 /* per event, at least. The signals that preempt goroutines are events. */
#define SERIES_CALL_NS 4000 /* a busy node makes at least one call in this time, on average */

#define TICK_READS     32   /* consecutive readings of the clock, after which it advances */
#define TICK_READS_MAX 2048 /* a longer series waits for a deadline, and BUSY_CALLS suffices */
#define TICK_NS        2000

#define END_READS_MAX 16384 /* reads at the end of a file, after which each one waits */

#define POLL_UNLOCKS 4096   /* unlocks without a system call, after which the thread sleeps */
#define POLL_NS      100000 /* about the real time that they take */
#define POLLS_SHORT  64     /* each later sleep in the same loop is IDLE_NS */

struct shm *shm;

static void give(uint32_t next)
{
    SHM_ASSERT(next == SHM_THREADS || next < shm->threads);
    shm_turn *turn = next == SHM_THREADS ? &shm->squall : shm_turn_of(shm, next);
    shm->holder = next;
    if (shm_give(turn)) {
        REAL(SYS_futex, ARG(turn), FUTEX_WAKE, 1);
    }
}

static void take(shm_turn *turn)
{
    while (!shm_take(turn)) {
        REAL(SYS_futex, ARG(turn), FUTEX_WAIT, TURN_AWAITED);
    }
}

static void await_turn(shm_turn *turn)
{
    for (take(turn); shm->frozen.freezing != 0; take(turn)) {
        frozen_serve();
    }
    SHM_ASSERT(has_turn() && shm_turn_of(shm, shm->holder) == turn);
}

void scheduler_enter(uint32_t slot)
{
    await_turn(shm_turn_of(shm, slot));
    SHM_ASSERT(shm->holder == slot);
}

void scheduler_pass(uint32_t slot, uint32_t next)
{
    shm_turn *const turn = shm_turn_of(shm, slot);
    while (next != slot) {
        SHM_ASSERT(next == SHM_THREADS || shm->thread[next].state != THREAD_FREE);
        if (next != SHM_THREADS && shm_turn_of(shm, next) == turn) {
            next = context_switch(slot, next, next);
        } else {
            task_publish_title();
            shm->thread[slot].thread_pointer = arch_thread_pointer(arch_get_bases());
            give(next);
            await_turn(turn);
            next = shm->holder;
        }
    }
    shm->holder = slot;
    trap_use_stack(slot);
    SHM_ASSERT(thread_self()->state != THREAD_FREE);
}

static void switch_to(uint32_t next)
{
    SHM_ASSERT(has_turn());
    SHM_ASSERT(next == SHM_THREADS || shm_can_run(shm, &shm->thread[next]));
    scheduler_pass((uint32_t)self, next);
}

/* Does for an idle node what squall would do at its next timer. False: squall has to do it. */
static bool run_ahead(void)
{
    const struct shm_record record = {.kind = RECORD_STEP, .size = sizeof(struct shm_step)};
    if (shm->horizon_ns == 0 || shm->compute.is_full || shm->outbox_size > SHM_OUTBOX / 2) {
        return false;
    }
    const struct shm_step step = {shm_next_time(shm), shm->calls, shm->history};
    if (step.timer_ns <= shm->now_ns || step.timer_ns >= shm->horizon_ns) {
        return false;
    }
    SHM_ASSERT(shm->reporting == 0);
    outbox_add(&record, &step);
    shm->skips++;
    shm_load_advance(shm, step.timer_ns + shm->timer_delay_ns);
    shm_advance(shm, step.timer_ns + shm->timer_delay_ns);
    if (shm->timer_ns <= shm->now_ns) {
        shm_timers_update(shm);
    }
    return true;
}

void scheduler_yield(void)
{
    uint32_t next = shm_pick(shm);
    while (next == SHM_THREADS && run_ahead()) {
        next = shm_pick(shm);
    }
    switch_to(next);
}

void scheduler_flush_outbox(void)
{
    SHM_ASSERT(shm->reporting == 0);
    shm->reporting = (uint32_t)self + 1;
    switch_to(SHM_THREADS);
}

void scheduler_request(enum shm_request request)
{
    shm->request = request;
    __atomic_store_n(&shm->halt, HALT_CRASHED, __ATOMIC_SEQ_CST);
    if (shm_give(&shm->squall)) {
        REAL(SYS_futex, ARG(&shm->squall), FUTEX_WAKE, 1);
    }
    while (__atomic_load_n(&shm->halt, __ATOMIC_SEQ_CST) == HALT_CRASHED) {
        REAL(SYS_futex, ARG(&shm->halt), FUTEX_WAIT, HALT_CRASHED);
    }
}

void scheduler_request_sample(void)
{
    shm_turn *const turn = shm_turn_of(shm, shm->holder);
    shm->request = REQUEST_SAMPLE;
    if (shm_give(&shm->squall)) {
        REAL(SYS_futex, ARG(&shm->squall), FUTEX_WAKE, 1);
    }
    await_turn(turn);
}

void scheduler_leave(bool to_squall)
{
    SHM_ASSERT(thread_self()->state == THREAD_FREE);
    give(to_squall ? SHM_THREADS : shm_pick(shm));
}

/* The sibling passes the turn on, because the stack of a free slot may be reused at any time. */
void scheduler_leave_thread(uint32_t sibling)
{
    SHM_ASSERT(shm->thread[sibling].state != THREAD_FREE);
    SHM_ASSERT(thread_self()->state == THREAD_FREE);
    context_switch((uint32_t)self, sibling, shm_pick(shm));
    __builtin_trap();
}

/* ------------------------------------------------------------------------------------ blocking */

static void block(enum shm_thread_state state)
{
    struct shm_thread *thread = thread_self();
    SHM_ASSERT(thread->state == THREAD_READY);
    thread->state = state;
    thread->blocked_ns = thread->blocked_ns == SHM_NEVER ? shm->now_ns : thread->blocked_ns;
    scheduler_yield();
    thread->state = THREAD_READY;
}

long scheduler_wait(int64_t until_ns, uint64_t has_seen)
{
    struct shm_thread *thread = thread_self();
    const int64_t event_ns = has_seen == NO_DESCRIPTORS ? SHM_NEVER : timerfd_next();
    thread->until_ns = until_ns < event_ns ? until_ns : event_ns;
    thread->has_seen = has_seen;
    if (thread->awaits_disk == 0 && signal_interrupts()) {
        return -EINTR;
    }
    const bool is_idle = thread->awaits_disk == 0;
    const uint32_t call = shm->call;
    bool is_interrupted = false;
    thread->has_waited = thread->has_waited || is_idle;
    if (is_idle) {
        private_self()->end_reads = 0;
        misorder_on_wait();
    }
    do {
        block(THREAD_BLOCKED);
        is_interrupted = signal_interrupts();
    } while (!is_interrupted && !shm_is_due(shm, thread)); /* another thread has taken the signal */
    if (is_idle) {
        misorder_after_wait(call, thread->blocked_ns);
    }
    return is_interrupted ? -EINTR : 0;
}

void scheduler_delay(int64_t ns)
{
    SHM_ASSERT(ns >= 0);
    thread_self()->until_ns = shm->now_ns + ns;
    block(THREAD_DELAYED);
}

long scheduler_sleep(int64_t until_ns)
{
    long result = 0;
    do {
        thread_self()->was_woken = 0;
        result = scheduler_wait(until_ns, NO_DESCRIPTORS);
    } while (result == 0 && shm->now_ns < until_ns);
    return result;
}

/* Only RLIMIT_CPU needs the time, which would otherwise start the timers of profilers. */
static void end_spin(int64_t since_ns)
{
    thread_self()->is_spinning = false;
    if (own_process()->limit[RLIMIT_CPU].soft != RLIM_INFINITY) {
        compute_count(shm->now_ns - since_ns);
    }
}

void scheduler_spin(int64_t until_ns)
{
    const int64_t since_ns = shm->now_ns;
    const int64_t end_ns = limits_cpu_end_ns();
    thread_self()->is_spinning = true;
    scheduler_sleep(until_ns < end_ns ? until_ns : end_ns);
    end_spin(since_ns);
}

static void idle(bool must_wait)
{
    const int64_t since_ns = shm->now_ns;
    if (++shm->polls > IDLE_MAX || must_wait) {
        thread_self()->is_spinning = true;
        scheduler_wait(since_ns + IDLE_NS, shm->events);
        end_spin(since_ns);
    } else {
        scheduler_yield();
    }
}

/* Go's collector polls in every cycle, and its runtime's short sleeps reset shm->polls. A loop that
 * allocates would thus run a cycle every few microseconds, so the polls of a long series wait.
 * Frequent events end the series, and so does a node that is no longer busy. */
void scheduler_idle(void)
{
    static struct series {
        uint64_t events;
        uint64_t calls;
        int64_t since_ns; /* its start, plus the waits that it has caused */
        uint64_t polls;
    } series;
    const int64_t now_ns = shm->now_ns;
    if (shm->compute.has_costs ||
        (shm->events - series.events) * SERIES_EVENT_POLLS > series.polls ||
        now_ns - series.since_ns > (int64_t)(shm->calls - series.calls) * SERIES_CALL_NS) {
        series = (struct series){shm->events, shm->calls, now_ns, 0};
    }
    if (++series.polls <= SERIES_POLLS) {
        idle(false);
        return;
    }
    thread_self()->was_woken = 0;
    idle(true);
    series.since_ns += shm->now_ns - now_ns;
}

/* Linux often runs a woken thread immediately. Without this, a thread that releases and retakes a
 * lock in a loop starves the waiters, as with Ruby's global lock. Only busy nodes pay for the
 * switch. */
void scheduler_preempt(void)
{
    if (shm->busy_calls > CALLS_IN_A_ROW) {
        scheduler_yield();
    }
}

long sys_yield(const long *)
{
    thread_self()->was_woken = 0;
    idle(false);
    return 0;
}

/* ---------------------------------------------------------------------------------- busy loops */

/* The time for which the thread-stall fault delays the current call's return; 0: none. */
static int64_t draw_stall(void)
{
    struct shm_stalls *stalls = &shm->stalls;
    if (stalls->probability == 0 || stalls->spares_calls || is_clock_call()) {
        return 0;
    }
    stalls->calls++;
    if (shm_random(&stalls->rng) >> 32 >= stalls->probability) {
        return 0;
    }
    SHM_ASSERT(stalls->max_ns > 0);
    stalls->stalled++;
    return 1 + (int64_t)(shm_random(&stalls->rng) % (uint64_t)stalls->max_ns);
}

/* A calibration loop doubles its work until the clock differs between two readings, so it would
 * never reach BUSY_CALLS. The clock advances after two readings in a row, because either of them
 * may be the one that starts the measurement. */
static bool is_tick_due(void)
{
    uint32_t *reads = &private_self()->clock_reads;
    *reads = !is_clock_call() ? 0 : *reads < TICK_READS_MAX ? *reads + 1 : *reads;
    return *reads >= TICK_READS && *reads < TICK_READS_MAX && *reads % TICK_READS < 2;
}

void scheduler_count_transfer(bool is_read, long result)
{
    uint32_t *reads = &private_self()->end_reads;
    *reads = result > 0 ? 0 : *reads + (is_read && result == 0);
}

/* A loop that reads at the end of a file polls for data, which only another thread or node can
 * bring. At full speed, it would use up time.cpuLimit before any deadline of the run. */
static void await_data(void)
{
    private_self()->end_reads = END_READS_MAX - 1;
    thread_self()->is_spinning = true;
    scheduler_delay(IDLE_NS);
    thread_self()->is_spinning = false;
    compute_count(IDLE_NS);
}

/* Virtual time stops while threads run. Once a node has made BUSY_CALLS at one instant, each
 * thread that makes another one sleeps, so the node becomes idle and the simulation continues.
 * With CPU costs, threads wait for the simulated CPU instead. */
void scheduler_account(bool may_switch)
{
    struct shm_thread *thread = thread_self();
    const bool has_costs = shm->compute.has_costs;
    compute_count(has_costs ? compute_end_call() : CALL_NS);
    shm->calls++;
    shm->busy_calls++;
    const int64_t stall_ns = may_switch ? draw_stall() : 0;
    const bool ends_turn = shm->calls % CALLS_IN_A_ROW == 0;
    const bool ticks = is_tick_due();
    if (has_costs && may_switch) {
        compute_pay();
    }
    if (stall_ns > 0) {
        scheduler_delay(stall_ns);
    } else if (private_self()->end_reads >= END_READS_MAX && may_switch) {
        await_data();
    } else if (shm->busy_calls > BUSY_CALLS && may_switch && !has_costs) {
        scheduler_delay((int64_t)BUSY_CALLS * CALL_NS);
    } else if (ticks && may_switch) {
        scheduler_delay(TICK_NS);
    } else if ((ends_turn && may_switch) || thread->is_stopped) {
        scheduler_yield();
    }
}

/* A loop that polls under a mutex may change other variables, so samples do not reveal it. */
void scheduler_count_unlock(void)
{
    if (shm->running == 0 || (shm->threads == 1 && shm->timer_ns == SHM_NEVER)) {
        return;
    }
    struct thread_private *own = private_self();
    const uint64_t unlocks = ++own->unlocks;
    if (unlocks % POLL_UNLOCKS == 0) {
        const struct timespec pause = {0,
                                       unlocks / POLL_UNLOCKS <= POLLS_SHORT ? POLL_NS : IDLE_NS};
        syscall_dispatch(SYS_nanosleep, &(struct syscall_args){{ARG(&pause)}});
        own->unlocks = unlocks;
    }
}
