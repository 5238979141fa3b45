/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The timer expires once, and starts again when the program's code is resumed. An idle process thus
 * gets at most one signal. If a signal arrives just before the code, squall's next sample of the
 * thread replaces it. */
#include "sim/process/preload/core/preempt.h"

#include "sim/process/preload/core/kernel.h"

#define INTERVAL_NS     250000 /* of the node's time */
#define INTERVAL_MIN_NS 100000 /* of the host's time; a part of each signal's cost is charged */

/* By process, because a child of vfork(2) shares this memory. No child inherits a timer. */
static struct host_timer {
    int32_t real_pid; /* of its owner */
    int32_t id;
    volatile bool is_armed;
} timers[SHM_PROCESSES];

static void check(long result)
{
    if (result < 0) { /* squall ends the run, and never returns the turn */
        shm->host_errno = (int32_t)-result;
        scheduler_flush_outbox();
    }
}

void preempt_arm(void)
{
    struct host_timer *timer = &timers[process_self()];
    if (timer->real_pid != own_process()->real_pid) {
        const struct sigevent event = {.sigev_notify = SIGEV_SIGNAL,
                                       .sigev_signo = SHM_SAMPLE_SIGNAL,
                                       .sigev_value.sival_int = (int)process_self()};
        *timer = (struct host_timer){.real_pid = own_process()->real_pid};
        check(REAL(SYS_timer_create, CLOCK_MONOTONIC, ARG(&event), ARG(&timer->id)));
    }
    if (!timer->is_armed) {
        const int64_t ns = (int64_t)INTERVAL_NS * RECORDING_SCALE_ONE /
                           (int64_t)(shm->recording.scale > 0 ? shm->recording.scale : 1);
        const int64_t wait_ns = ns > INTERVAL_MIN_NS ? ns : INTERVAL_MIN_NS;
        const struct itimerspec once = {.it_value = {wait_ns / NS_PER_S, wait_ns % NS_PER_S}};
        timer->is_armed = true;
        check(REAL(SYS_timer_settime, timer->id, 0, ARG(&once), 0));
    }
}

void preempt_on_signal(const siginfo_t *info)
{
    if (info->si_code == SI_TIMER && (uint32_t)info->si_value.sival_int < SHM_PROCESSES) {
        timers[info->si_value.sival_int].is_armed = false;
    }
}

/* The wrappers of library functions are not reentrant. The program's signal handlers still wait for
 * its next system call. */
void preempt_thread(ucontext_t *context)
{
    const uint64_t sample = SIGNAL_BIT(SHM_SAMPLE_SIGNAL);
    SHM_ASSERT(shm->recording.is_preemptive && shm->running == (uint32_t)self + 1);
    if (arch_instruction_pointer(&context->uc_mcontext) - OWN_START < OWN_END - OWN_START) {
        preempt_arm();
        return;
    }
    struct shm_thread *thread = thread_self();
    thread->entry = (struct shm_entry){ENTRY_CONTEXT, ENTRY_NO_CALL, (uintptr_t)context};
    thread_leave_program();
    /* Other threads run during this handler, and need the signal too. */
    REAL(SYS_rt_sigprocmask, SIG_UNBLOCK, ARG(&sample), 0, sizeof(sample));
    shm->call = SYS_futex;              /* which is no reading of the clock */
    thread->rested_ns = thread->cpu_ns; /* no debt may pass this point */
    slice_pay();
    thread_enter_program();
}
