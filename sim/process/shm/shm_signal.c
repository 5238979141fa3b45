/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One array holds the pending signals of a node in the order of their arrival. It is almost always
 * empty, so pending sets are computed from it. */
#include "sim/process/shm/shm_signal.h"

#include <stdckdint.h>

#define STOP_SIGNALS                                                                               \
    (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))
#define QUIET_SIGNALS                                                                              \
    (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGCONT) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH))
/* The signals whose default action applies to process 1. On Linux, SIGABRT is not among them, and
 * abort(3) then crashes with SIGSEGV. That would hide the cause of a failure. */
#define INIT_SIGNALS    (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGABRT))
#define REAL_TIME_FIRST 32

enum signal_effect shm_signal_effect(const struct shm_process *process, int signal)
{
    SHM_ASSERT(signal > 0 && signal <= SHM_SIGNAL_MAX);
    const uint64_t handler = process->action[signal].handler;
    if (handler != 0) {
        return handler == 1 ? SIGNAL_IS_IGNORED : SIGNAL_IS_HANDLED;
    }
    const uint64_t ignored = process->pid == CONTAINER_PID ? ~INIT_SIGNALS : QUIET_SIGNALS;
    if ((SIGNAL_BIT(signal) & ignored) != 0) {
        return SIGNAL_IS_IGNORED;
    }
    return (SIGNAL_BIT(signal) & STOP_SIGNALS) != 0 ? SIGNAL_STOPS : SIGNAL_TERMINATES;
}

static bool is_member(const struct shm_thread *thread, uint32_t process)
{
    return thread->state != THREAD_FREE && thread->process == process;
}

/* ----------------------------------------------------------------------------------- the queue */

static void remove_signal(struct shm *shm, uint32_t index)
{
    SHM_ASSERT(index < shm->signals);
    shm->signals--;
    memmove(&shm->signal[index], &shm->signal[index + 1],
            (shm->signals - index) * sizeof(shm->signal[0]));
}

static uint64_t pending_for(const struct shm *shm, uint32_t process, uint32_t slot)
{
    uint64_t pending = 0;
    for (uint32_t i = 0; i < shm->signals; i++) {
        const struct shm_signal *signal = &shm->signal[i];
        if (signal->process == process && signal->thread == slot) {
            pending |= SIGNAL_BIT(signal->info.si_signo);
        }
    }
    return pending;
}

uint64_t shm_signal_pending(const struct shm *shm, uint32_t slot)
{
    const uint32_t process = shm->thread[slot].process;
    return pending_for(shm, process, slot) | pending_for(shm, process, SHM_THREADS);
}

/* Linux takes the thread's own signals first, and the lowest number among them. */
bool shm_signal_take(struct shm *shm, uint32_t slot, uint64_t signals, siginfo_t *info)
{
    SHM_ASSERT(slot < shm->threads);
    const uint32_t process = shm->thread[slot].process;
    const uint32_t owner = (pending_for(shm, process, slot) & signals) != 0 ? slot : SHM_THREADS;
    const int number = __builtin_ffsl((long)(pending_for(shm, process, owner) & signals));
    for (uint32_t i = 0; number != 0 && i < shm->signals; i++) {
        const struct shm_signal *signal = &shm->signal[i];
        if (signal->process == process && signal->thread == owner &&
            signal->info.si_signo == number) {
            *info = signal->info;
            remove_signal(shm, i);
            return true;
        }
    }
    return false;
}

void shm_signal_discard(struct shm *shm, uint32_t process, uint64_t signals)
{
    for (uint32_t i = shm->signals; i-- > 0;) {
        const struct shm_signal *signal = &shm->signal[i];
        if (signal->process == process && (SIGNAL_BIT(signal->info.si_signo) & signals) != 0) {
            remove_signal(shm, i);
        }
    }
}

/* ---------------------------------------------------------------------------- choosing a thread */

static bool wants(const struct shm_thread *thread, int signal)
{
    return ((~thread->blocked | thread->awaited) & SIGNAL_BIT(signal)) != 0;
}

/* The addressed thread; for a process, its main thread or else its oldest remaining one. */
static struct shm_thread *addressee(struct shm *shm, const struct shm_signal *signal)
{
    if (signal->thread != SHM_THREADS) {
        return &shm->thread[signal->thread];
    }
    struct shm_thread *oldest = NULL;
    for (uint32_t i = 0; i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (is_member(thread, signal->process) && (oldest == NULL || thread->tid < oldest->tid)) {
            oldest = thread;
        }
    }
    return oldest;
}

/* The thread that gets a signal; NULL: all candidates block it. */
static struct shm_thread *receiver(struct shm *shm, const struct shm_signal *signal)
{
    struct shm_thread *first = addressee(shm, signal);
    if (first != NULL && wants(first, signal->info.si_signo)) {
        return first;
    }
    for (uint32_t i = 0; signal->thread == SHM_THREADS && i < shm->threads; i++) {
        struct shm_thread *thread = &shm->thread[i];
        if (is_member(thread, signal->process) && wants(thread, signal->info.si_signo)) {
            return thread;
        }
    }
    return NULL;
}

void shm_signal_retarget(struct shm *shm, uint32_t process)
{
    for (uint32_t i = 0; i < shm->signals; i++) {
        struct shm_thread *thread =
            shm->signal[i].process == process ? receiver(shm, &shm->signal[i]) : NULL;
        if (thread != NULL) {
            thread->has_signal = 1;
        }
    }
}

/* ------------------------------------------------------------------------------------- sending */

/* Returns true if the signal is new or was merged with a pending one. */
static bool enqueue(struct shm *shm, const struct shm_signal *signal)
{
    SHM_ASSERT(shm->process[signal->process].state == PROCESS_LIVE);
    const int number = signal->info.si_signo;
    const bool is_pending =
        (pending_for(shm, signal->process, signal->thread) & SIGNAL_BIT(number)) != 0;
    if (number < REAL_TIME_FIRST && is_pending) {
        return true;
    }
    if (number >= REAL_TIME_FIRST && shm->signals >= SHM_SIGNAL_QUEUE) {
        return false;
    }
    SHM_ASSERT(shm->signals < SHM_SIGNALS);
    shm->signal[shm->signals++] = *signal;
    shm->process[signal->process].signals_sent++;
    shm->events++;
    return true;
}

static void set_stopped(struct shm *shm, struct shm_process *process, bool is_stopped)
{
    process->is_stopped = is_stopped;
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (is_member(&shm->thread[i], (uint32_t)(process - shm->process))) {
            shm->thread[i].is_stopped = is_stopped;
        }
    }
}

/* No thread of the process runs program code again. */
static void doom(struct shm *shm, struct shm_process *process, int signal)
{
    SHM_ASSERT(process->fatal_signal == 0 && signal != 0);
    process->fatal_signal = signal;
    set_stopped(shm, process, false);
    for (uint32_t i = 0; i < shm->threads; i++) {
        if (is_member(&shm->thread[i], (uint32_t)(process - shm->process))) {
            shm->thread[i].has_signal = 1;
        }
    }
}

/* Sending without job control, which is all that the signal for a parent needs. */
static bool post(struct shm *shm, const struct shm_signal *signal)
{
    struct shm_process *process = &shm->process[signal->process];
    const int number = signal->info.si_signo;
    const struct shm_thread *first = addressee(shm, signal);
    if (first == NULL || process->fatal_signal != 0) {
        return true;
    }
    const enum signal_effect effect = shm_signal_effect(process, number);
    if (effect == SIGNAL_IS_IGNORED && (first->blocked & SIGNAL_BIT(number)) == 0) {
        return true;
    }
    struct shm_thread *thread = receiver(shm, signal);
    const bool is_unblocked = thread != NULL && (thread->blocked & SIGNAL_BIT(number)) == 0;
    if (effect == SIGNAL_TERMINATES && is_unblocked &&
        (!process->is_stopped || number == SIGKILL)) {
        const bool is_own =
            shm->holder < SHM_THREADS && is_member(&shm->thread[shm->holder], signal->process);
        process->fatal_slot = is_own ? shm->holder : (uint32_t)(thread - shm->thread);
        doom(shm, process, number);
        return true;
    }
    if (!enqueue(shm, signal)) {
        return false;
    }
    if (thread != NULL) {
        thread->has_signal = 1;
    }
    return true;
}

void shm_process_notify(struct shm *shm, const struct shm_process *process)
{
    shm->events++;
    if (process->parent == SHM_PROCESSES) {
        return;
    }
    SHM_ASSERT(shm->process[process->parent].state == PROCESS_LIVE);
    const struct shm_action *action = &shm->process[process->parent].action[SIGCHLD];
    const bool has_ended = process->state != PROCESS_LIVE;
    const int number = has_ended ? process->exit_signal : SIGCHLD;
    if (number == 0 || (number == SIGCHLD && action->handler == 1) ||
        (!has_ended && (action->flags & SA_NOCLDSTOP) != 0)) {
        return;
    }
    struct shm_signal signal;
    memset(&signal, 0, sizeof(signal));
    signal.process = process->parent;
    signal.thread = SHM_THREADS;
    signal.info.si_signo = number;
    signal.info.si_code = process->event;
    signal.info.si_pid = process->pid;
    signal.info.si_uid = process->user.users.real;
    signal.info.si_status = process->event_status;
    post(shm, &signal);
}

void shm_process_stop(struct shm *shm, struct shm_process *process, int signal)
{
    SHM_ASSERT(process->state == PROCESS_LIVE);
    if (!process->is_stopped) {
        set_stopped(shm, process, true);
        process->event = CLD_STOPPED;
        process->event_status = signal;
        shm_process_notify(shm, process);
    }
}

bool shm_signal_send(struct shm *shm, const struct shm_signal *signal)
{
    SHM_ASSERT(signal->process < SHM_PROCESSES && signal->thread <= SHM_THREADS);
    struct shm_process *process = &shm->process[signal->process];
    const int number = signal->info.si_signo;
    if (process->state != PROCESS_LIVE || process->fatal_signal != 0) {
        return true;
    }
    if ((SIGNAL_BIT(number) & STOP_SIGNALS) != 0) {
        shm_signal_discard(shm, signal->process, SIGNAL_BIT(SIGCONT));
    } else if (number == SIGCONT) {
        shm_signal_discard(shm, signal->process, STOP_SIGNALS);
    }
    if (number == SIGCONT && process->is_stopped) {
        set_stopped(shm, process, false);
        process->event = CLD_CONTINUED;
        process->event_status = SIGCONT;
        shm_process_notify(shm, process);
    }
    /* The threads stop where they are, so their blocking calls are not interrupted. */
    const struct shm_thread *thread = receiver(shm, signal);
    if (shm_signal_effect(process, number) == SIGNAL_STOPS && thread != NULL &&
        (thread->blocked & SIGNAL_BIT(number)) == 0) {
        shm_process_stop(shm, process, number);
        return true;
    }
    return post(shm, signal);
}

/* -------------------------------------------------------------------------------------- timers */

/* A POSIX timer has at most one pending signal. Further expirations are its overruns. */
static siginfo_t *pending_signal_of(struct shm *shm, const struct shm_signal_timer *timer)
{
    for (uint32_t i = 0; timer->id >= 0 && i < shm->signals; i++) {
        siginfo_t *info = &shm->signal[i].info;
        if (shm->signal[i].process == timer->signal.process && info->si_code == SI_TIMER &&
            info->si_timerid == timer->id) {
            return info;
        }
    }
    return NULL;
}

static void expire(struct shm *shm, struct shm_signal_timer *timer, int64_t now_ns)
{
    SHM_ASSERT(timer->interval_ns >= 0 && timer->next_ns != SHM_NEVER);
    const int64_t missed =
        timer->interval_ns > 0 ? (now_ns - timer->next_ns) / timer->interval_ns : 0;
    if (timer->interval_ns == 0 ||
        ckd_add(&timer->next_ns, timer->next_ns + missed * timer->interval_ns,
                timer->interval_ns)) {
        timer->next_ns = SHM_NEVER;
    }
    siginfo_t *pending = pending_signal_of(shm, timer);
    const int64_t overruns = missed + (pending != NULL ? (int64_t)pending->si_overrun + 1 : 0);
    timer->overruns = overruns < INT32_MAX ? (int32_t)overruns : INT32_MAX;
    if (pending != NULL) {
        pending->si_overrun = timer->overruns;
    } else if (timer->signal.info.si_signo != 0) {
        struct shm_signal signal = timer->signal;
        signal.info.si_overrun = timer->id >= 0 ? timer->overruns : 0;
        shm_signal_send(shm, &signal);
    }
}

void shm_timers_update(struct shm *shm)
{
    shm->timer_ns = SHM_NEVER;
    for (uint32_t i = 0; i < shm->timers; i++) {
        shm->process[shm->timer[i].signal.process].cpu_timer_ns = SHM_NEVER;
    }
    for (uint32_t i = 0; i < shm->timers; i++) {
        struct shm_signal_timer *timer = &shm->timer[i];
        struct shm_process *process = &shm->process[timer->signal.process];
        const int64_t now_ns = timer->is_cpu ? process->cpu_ns : shm->now_ns;
        int64_t *earliest_ns = timer->is_cpu ? &process->cpu_timer_ns : &shm->timer_ns;
        if (timer->is_used && timer->next_ns <= now_ns) {
            expire(shm, timer, now_ns);
        }
        if (timer->is_used && timer->next_ns < *earliest_ns) {
            *earliest_ns = timer->next_ns;
        }
    }
}
