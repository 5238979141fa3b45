/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall cannot see accesses to memory, so it infers them from the calls around a computation.
 *
 * A thread that computes and then waits, without any output or wakeup, has left its result in
 * memory. Each output of another thread in that time may have used the result too early.
 *
 * A thread that another one wakes, and whose next wait then times out while that one still
 * computes, may be a watchdog that cancels the computation through memory. */
#include "sim/process/preload/core/misorder.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"

#define WATCHDOG_NS_MIN 1000000    /* shorter waits are the backoff of a scheduler */
#define UNANNOUNCED_NS  1000000000 /* a computation this long may outlast the run */

#define ALARMS (SIGNAL_BIT(SIGALRM) | SIGNAL_BIT(SIGVTALRM) | SIGNAL_BIT(SIGXCPU))

static uint32_t outputs; /* of the process */

static struct history {
    uint32_t waits;
    uint32_t timeouts;     /* of its watchdogs */
    struct history *waker; /* NULL: it is no watchdog */
    uint32_t waker_waits;  /* at the wakeup */
    int64_t until_ns;      /* of its first wait since then; 0: that has not begun */
    struct early {
        int64_t ns_max;
        int64_t ns;
    } early; /* of the results that it has not announced */
} histories[SHM_THREADS];

static uint32_t switch_requests(void)
{
    return shm->compute.process[process_self()].switch_requests;
}

/* Go, which preempts with SIGURG, moves goroutines between its threads. Their waits and wakeups
 * thus say nothing about a computation. */
static bool moves_work(void)
{
    return shm_signal_effect(own_process(), SIGURG) == SIGNAL_IS_HANDLED;
}

/* A JIT compiler's result only makes code faster. */
static void report_early(struct early *early)
{
    struct shm_misorder *misorder = &shm->compute.misorder;
    if (!moves_work() &&
        strncmp(thread_self()->name + strlen("C2"), " Compiler", strlen(" Compiler")) != 0) {
        misorder->early_ns += early->ns;
        misorder->early_ns_max =
            early->ns_max > misorder->early_ns_max ? early->ns_max : misorder->early_ns_max;
    }
    early->ns = early->ns_max = 0;
}

struct misorder_watch misorder_begin(void)
{
    return (struct misorder_watch){.switch_requests = switch_requests(),
                                   .timeouts = histories[self].timeouts,
                                   .outputs = outputs,
                                   .interrupt_ns = SHM_NEVER};
}

/* A thread that asks for an interpreter's global lock would have seen the earlier state. */
static void count_early(struct misorder_watch *watch)
{
    struct early *early = &histories[self].early;
    if (watch->observers > 0) {
        watch->early_ns += shm->now_ns - watch->piece_ns;
        early->ns += watch->observers * (shm->now_ns - watch->piece_ns);
        early->ns_max = watch->early_ns > early->ns_max ? watch->early_ns : early->ns_max;
    }
    if (watch->early_ns >= UNANNOUNCED_NS) {
        report_early(early);
    }
    watch->observers = outputs - watch->outputs + (switch_requests() != watch->switch_requests);
    watch->piece_ns = shm->now_ns;
}

void misorder_after_piece(struct misorder_watch *watch, int64_t work_ns, bool has_signal)
{
    struct shm_misorder *misorder = &shm->compute.misorder;
    const bool has_timeout = histories[self].timeouts != watch->timeouts;
    count_early(watch);
    if (!has_signal && !has_timeout && switch_requests() == watch->switch_requests) {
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
    if (!watch->has_deadline &&
        (has_timeout || (has_signal && (signal_pending_set() & ALARMS) != 0))) {
        watch->has_deadline = true;
        misorder->deadlines++;
    }
}

void misorder_on_output(void)
{
    if (shm->recording.is_on) {
        outputs++;
        histories[self].early = (struct early){0, 0};
    }
}

/* The threads of an interpreter wake each other whenever they pass on its global lock. */
void misorder_on_wake(uint32_t slot)
{
    if (shm->recording.is_on && !locks_have_global_lock() && !moves_work()) {
        histories[self].early = (struct early){0, 0};
        histories[slot].waker = &histories[self];
        histories[slot].waker_waits = histories[self].waits;
        histories[slot].until_ns = 0;
    }
}

void misorder_on_start(uint32_t slot)
{
    if (shm->recording.is_on) {
        histories[slot] = (struct history){.waits = histories[slot].waits};
        misorder_on_wake(slot);
    }
}

void misorder_on_wait(int64_t until_ns)
{
    struct history *own = &histories[self];
    if (!shm->recording.is_on) {
        return;
    }
    own->waits++;
    own->until_ns = until_ns - shm->now_ns >= WATCHDOG_NS_MIN ? until_ns : SHM_NEVER;
    if (own->early.ns_max > 0) {
        report_early(&own->early);
    }
}

void misorder_after_wait(void)
{
    struct history *own = &histories[self];
    if (shm->recording.is_on && own->waker != NULL && own->until_ns != 0) {
        own->waker->timeouts +=
            own->until_ns <= shm->now_ns && own->waker->waits == own->waker_waits;
        own->waker = NULL;
    }
}
