/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall cannot see accesses to memory. But only a thread that shares a computation's memory, and
 * that runs or asks to run during its payment, can notice the wrong order. If it has any output, it
 * may have missed a state such as "busy", or have used the result too early. If its timer expires,
 * it may be a watchdog that cancels the computation through memory.
 *
 * The result of a short computation is not early if its thread announces it, with an output or a
 * wakeup. */
#include "sim/process/preload/core/misorder.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"

#define LONG_WORK_NS    100000000  /* of CPU time; an announcement does not clear such a stretch */
#define LONG_PAYMENT_NS 1000000000 /* nor one that waits this long for a CPU */
#define STATE_WORK_NS   10000000   /* from here on, a state during the stretch counts regardless */

#define GO_TIME_SLICE_NS   10000000
#define SWITCH_INTERVAL_NS 5000000 /* for which a thread of CPython waits for the global lock */

#define ALARMS (~SIGNAL_BIT(SIGCHLD)) /* signals whose handlers may cancel a computation */

static struct history {
    int64_t busy_ns; /* when its latest wait ended */
    bool has_event_loop;
    struct early {
        int64_t ns_max;
        int64_t ns;
        int64_t sends;
    } early; /* of the results that it has not announced */
} histories[SHM_THREADS];

static uint32_t switch_requests(void)
{
    return shm->compute.process[process_self()].switch_requests;
}

/* Go, which preempts with SIGURG, moves goroutines between its threads. The outputs and wakeups of
 * a thread thus say nothing about its computation. */
static bool moves_work(void)
{
    return shm_signal_effect(own_process(), SIGURG) == SIGNAL_IS_HANDLED;
}

/* These threads of the JVM run none of the program's code, which cannot see their work either. The
 * same holds for the threads of Node.js without an event loop. */
static bool serves_runtime(void)
{
    static const char *const prefixes[] = {"C1 Compiler",  "C2 Compiler", "G1 ",      "GC Thread#",
                                           "Monitor Defl", "VM Periodic", "VM Thread"};
    bool is_found = interpose_found.has_node && !histories[self].has_event_loop;
    for (size_t i = 0;
         interpose_found.has_virtual_machine && i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        is_found |= strncmp(thread_self()->name, prefixes[i], strlen(prefixes[i])) == 0;
    }
    return is_found;
}

/* Its stretches end wherever a state becomes visible, unless it has a data race. */
static bool has_only_timed_locks(void)
{
    return shm->compute.process[process_self()].locks == LOCKS_TIMED && !locks_have_global_lock();
}

/* Can the thread in the slot `reader` see the stores of the one in `writer`? */
static bool can_see(uint32_t reader, uint32_t writer)
{
    const uint32_t process = shm->thread[writer].process;
    return reader != writer &&
           (shm->thread[reader].process == process || shm->compute.process[process].shares_locks);
}

/* ------------------------------------------------------------------------ the computing thread */

static void report_early(struct early *early)
{
    struct shm_misorder *misorder = &shm->compute.misorder;
    misorder->early_ns += early->ns;
    misorder->early_sends += early->sends;
    misorder->early_ns_max =
        early->ns_max > misorder->early_ns_max ? early->ns_max : misorder->early_ns_max;
    *early = (struct early){0};
}

struct misorder_watch misorder_begin(int64_t work_ns)
{
    const bool is_visible = !serves_runtime();
    shm->compute.stretch[self] =
        (struct shm_stretch){.is_paying = is_visible, .timer_ns = SHM_NEVER};
    for (uint32_t slot = 0; slot < shm->threads && is_visible; slot++) {
        shm->compute.misorder.overlaps +=
            shm->compute.stretch[slot].is_paying && can_see((uint32_t)self, slot);
    }
    return (struct misorder_watch){.work_ns = work_ns,
                                   .switch_requests = switch_requests(),
                                   .interrupt_ns = SHM_NEVER,
                                   .piece_ns = shm->now_ns};
}

void misorder_end(void)
{
    shm->compute.stretch[self].is_paying = false;
}

/* A thread or goroutine that asks for its turn would have seen the earlier state. It may stand for
 * any number of requests. */
static void count_early(struct misorder_watch *watch, bool has_waiter)
{
    struct early *early = &histories[self].early;
    const uint32_t outputs = shm->compute.stretch[self].outputs;
    const int64_t ns = shm->now_ns - watch->piece_ns;
    if (watch->observers > 0) {
        watch->early_ns += ns;
        early->ns += watch->observers * ns;
        early->ns_max = watch->early_ns > early->ns_max ? watch->early_ns : early->ns_max;
    }
    if (watch->work_ns >= STATE_WORK_NS && !has_only_timed_locks()) {
        shm->compute.misorder.early_sends += outputs - watch->outputs;
        shm->compute.misorder.skipped_ns += has_waiter ? ns : 0;
    } else if (!moves_work()) {
        early->sends += outputs - watch->outputs;
    }
    if (watch->work_ns >= LONG_WORK_NS || watch->early_ns >= LONG_PAYMENT_NS || moves_work()) {
        report_early(early);
    }
    watch->outputs = outputs;
    watch->observers = outputs + has_waiter;
    watch->piece_ns = shm->now_ns;
}

/* A timer whose period is longer than the thread's work cannot have measured that work. Go's timers
 * are invisible while all its CPUs are taken, so each of its preemptions may be for a watchdog. */
void misorder_after_piece(struct misorder_watch *watch, int64_t work_ns, bool has_signal)
{
    struct shm_misorder *misorder = &shm->compute.misorder;
    const uint64_t signals = has_signal ? signal_pending_set() : 0;
    watch->paid_ns += work_ns;
    const bool is_preempted = watch->paid_ns > GO_TIME_SLICE_NS && moves_work();
    const bool has_waiter = is_preempted || switch_requests() != watch->switch_requests;
    const bool has_timeout =
        shm->compute.stretch[self].timer_ns <= shm->now_ns - histories[self].busy_ns;
    const bool is_observed =
        has_signal || has_timeout || has_waiter || shm->compute.stretch[self].outputs > 0;
    if (!is_observed || serves_runtime()) {
        watch->interrupt_ns = SHM_NEVER;
        watch->piece_ns = shm->now_ns;
        return;
    }
    misorder->overlaps += has_waiter;
    count_early(watch, has_waiter);
    if (!has_signal && !has_timeout && !has_waiter) {
        watch->interrupt_ns = SHM_NEVER;
        return;
    }
    if (watch->interrupt_ns == SHM_NEVER) {
        watch->interrupt_ns = shm->now_ns - work_ns;
        return;
    }
    if (shm->now_ns - watch->interrupt_ns > misorder->late_ns) {
        misorder->late_ns = shm->now_ns - watch->interrupt_ns;
    }
    if (!watch->has_deadline && (has_timeout || is_preempted || (signals & ALARMS) != 0)) {
        watch->has_deadline = true;
        misorder->deadlines++;
    }
}

/* ----------------------------------------------------------------------------- all the threads */

void misorder_on_output(void)
{
    if (!shm->recording.is_on) {
        return;
    }
    histories[self].early = (struct early){0};
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        struct shm_stretch *stretch = &shm->compute.stretch[slot];
        if (stretch->is_paying && can_see((uint32_t)self, slot)) {
            stretch->outputs++;
            shm->compute.misorder.overlaps++;
        }
    }
}

/* The threads of an interpreter wake each other whenever they pass on its global lock. */
void misorder_on_wake(void)
{
    if (shm->recording.is_on && !locks_have_global_lock()) {
        histories[self].early = (struct early){0};
    }
}

void misorder_on_start(uint32_t slot)
{
    if (shm->recording.is_on) {
        histories[slot] = (struct history){.busy_ns = shm->now_ns};
        misorder_on_wake();
    }
}

void misorder_on_event_loop(void)
{
    histories[self].has_event_loop = true;
}

void misorder_on_wait(void)
{
    if (shm->recording.is_on) {
        report_early(&histories[self].early);
    }
}

static void count_timer(int64_t ns)
{
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        struct shm_stretch *stretch = &shm->compute.stretch[slot];
        if (stretch->is_paying && ns < stretch->timer_ns && can_see(slot, (uint32_t)self)) {
            stretch->timer_ns = ns;
        }
    }
}

/* A yield, the sleep of Go's monitor thread and a wait for CPython's global lock are no timers of
 * the program. */
static bool is_timer(uint32_t call, int64_t ns)
{
    const bool is_switch_interval = ns <= SWITCH_INTERVAL_NS && ns > SWITCH_INTERVAL_NS * 9 / 10;
    return ns > 0 && call != SYS_sched_yield && !(call == SYS_nanosleep && moves_work()) &&
           !(call == SYS_futex && is_switch_interval && locks_have_global_lock()) &&
           !serves_runtime();
}

void misorder_after_wait(uint32_t call, int64_t began_ns)
{
    if (!shm->recording.is_on) {
        return;
    }
    const struct shm_thread *thread = thread_self();
    const bool has_alarm = thread->has_signal && (signal_pending_set() & ALARMS) != 0;
    const int64_t ns = has_alarm ? 0 : thread->until_ns - began_ns;
    histories[self].busy_ns = shm->now_ns;
    if (has_alarm || (thread->until_ns <= shm->now_ns && is_timer(call, ns))) {
        count_timer(ns);
    }
}

void misorder_on_poll(void)
{
    if (shm->recording.is_on && !moves_work() && !serves_runtime()) {
        count_timer(0);
    }
}
