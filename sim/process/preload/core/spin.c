/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A probe ends before its thread enters the node's kernel, so a process has at most one. */
#include "sim/process/preload/core/spin.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/loop.h"

#include <sys/mman.h>

#define SAMPLE_NS     200000 /* minimum real CPU time between samples */
#define STATES        1021   /* register states of earlier samples */
#define CREDIT        2      /* steps that a sample pays for, which limits the cost of probes */
#define CREDIT_REPEAT 128    /* the same if the thread repeats a state, as computations rarely do */
#define STEPS_MIN     32
#define STEPS_MAX     65536
#define STEPS_SHORT   128 /* of the probes that find a short loop after a long computation */

#define SLEEP_NS     1000000
#define SLEEPS_SHORT 100 /* sleeps of SLEEP_NS in one loop; each later one is twice as long */
#define SLEEPS_MAX   116

#define TRACE        POINTER(struct step, TRACE_ADDRESS)
#define COUNTERS_MAX (STEP_REGISTERS + LOOP_CELLS_MAX)

enum phase {
    PHASE_NONE,
    PHASE_TRACE,
    PHASE_ALIGN,   /* the thread goes to the loop's origin */
    PHASE_MEASURE, /* one period shows the increments of the counters */
    PHASE_FINISH,  /* the thread goes to the step at which it sleeps */
};

static struct {
    enum phase phase;
    bool is_exact;   /* it began when the thread woke up, so the host has had no influence */
    uint32_t count;  /* of recorded steps, or of the steps since the proof */
    uint32_t goal;   /* the count at which the phase tries a proof, or ends */
    uint32_t budget; /* of recorded steps */
    struct loop loop;
    uint64_t before[COUNTERS_MAX];
} probe;

/* The time since the latest system call of the process. */
static struct stretch {
    uint64_t entries;
    uint32_t sleeps;
    uint32_t samples;
    uint32_t credit; /* in steps */
    uint32_t spent;  /* on the previous probe */
} stretch;

static void update_stretch(void)
{
    if (stretch.entries != syscall_entries) {
        stretch = (struct stretch){.entries = syscall_entries};
    }
}

/* No other thread and no timer can change what the loop reads. */
static bool is_alone(void)
{
    return shm->threads == 1 && shm->timer_ns == SHM_NEVER;
}

/* A signal for its CPU time may end the loop, but a sleeping thread uses none. */
static bool awaits_cpu_signal(void)
{
    return own_process()->cpu_timer_ns != SHM_NEVER || limits_cpu_end_ns() != SHM_NEVER;
}

static void end_probe(ucontext_t *context)
{
    probe.phase = PHASE_NONE;
    arch_set_stepping(&context->uc_mcontext, false);
}

/* -------------------------------------------------------------------------------------- tracing */

static uint64_t read_operand(const struct step *step)
{
    const uint64_t room = PAGE_BYTES - (step->address % PAGE_BYTES);
    uint64_t value = 0;
    /* The size of an unknown instruction's operand is a guess. */
    const bool is_cut = step->used == UINT64_MAX && step->size > room;
    memcpy(&value, POINTER(const void, step->address), is_cut ? room : step->size);
    return value;
}

/* Completes the previous step, and records the next. Returns 0 if the thread may take it. */
static long record(const long *arg)
{
    const mcontext_t *machine = POINTER(const mcontext_t, arg[0]);
    struct step *step = &TRACE[probe.count];
    if (probe.count > 0) {
        step[-1].value[STEP_STORED] = read_operand(&step[-1]);
    }
    if (arch_instruction_pointer(machine) - OWN_START < OWN_END - OWN_START ||
        !arch_describe_step(machine, step)) {
        return -1;
    }
    step->value[STEP_LOADED] = read_operand(step);
    return 0;
}

static bool try_record(ucontext_t *context)
{
    SHM_ASSERT(probe.count <= STEPS_MAX);
    const bool is_recorded = trap_guarded(record, (const long[]){ARG(&context->uc_mcontext)}) == 0;
    if (!is_recorded) {
        end_probe(context);
    }
    return is_recorded;
}

static void begin_probe(ucontext_t *context, uint32_t budget, bool is_exact)
{
    static bool has_trace;
    has_trace =
        has_trace ||
        REAL(SYS_mmap, TRACE_ADDRESS, (STEPS_MAX + 1) * sizeof(struct step), PROT_READ | PROT_WRITE,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0) == TRACE_ADDRESS;
    if (!has_trace || (is_alone() && awaits_cpu_signal()) || stretch.sleeps == SLEEPS_MAX ||
        arch_is_stepping(&context->uc_mcontext)) {
        return;
    }
    probe.phase = PHASE_TRACE;
    probe.is_exact = is_exact;
    probe.count = 0;
    probe.goal = is_exact ? budget : STEPS_MIN;
    probe.budget = budget;
    arch_set_stepping(&context->uc_mcontext, true);
    (void)try_record(context);
}

/* Under a debugger or on a busy host, a thread may hardly have run since the previous sample. */
static bool has_computed(void)
{
    static int64_t sampled_ns;
    struct timespec used = {0, 0};
    REAL(SYS_clock_gettime, CLOCK_PROCESS_CPUTIME_ID, ARG(&used));
    const int64_t used_ns = time_add(0, &used);
    if (used_ns >= sampled_ns && used_ns - sampled_ns < SAMPLE_NS) {
        return false;
    }
    sampled_ns = used_ns;
    return true;
}

static bool repeats_state(ucontext_t *context)
{
    static uint64_t states[STATES];
    uint64_t state = arch_instruction_pointer(&context->uc_mcontext);
    for (uint32_t i = 0; i < STEP_REGISTERS; i++) {
        state = shm_random(&state) ^ *arch_step_register(&context->uc_mcontext, i);
    }
    const bool is_repeated = states[state % STATES] == state;
    states[state % STATES] = state;
    return is_repeated;
}

static long take_step(const long *arg)
{
    return arch_take_step(POINTER(mcontext_t, arg[0])) ? 0 : -1;
}

/* The thread may sleep in the handler of the sample, while other threads need samples too. */
static void interpret_steps(ucontext_t *context)
{
    const uint64_t sample = SIGNAL_BIT(SHM_SAMPLE_SIGNAL);
    REAL(SYS_rt_sigprocmask, SIG_UNBLOCK, ARG(&sample), 0, sizeof(sample));
    while (probe.phase != PHASE_NONE) {
        if (trap_guarded(take_step, (const long[]){ARG(&context->uc_mcontext)}) == 0) {
            spin_on_step(SIGTRAP, NULL, context);
        } else {
            end_probe(context);
        }
    }
}

/* Each probe that the credit pays for is at least twice as long as the previous one. */
void spin_on_sample(ucontext_t *context)
{
    if (probe.phase != PHASE_NONE || !has_computed()) {
        return;
    }
    update_stretch();
    slice_on_sample(arch_instruction_pointer(&context->uc_mcontext));
    stretch.samples++;
    stretch.credit += repeats_state(context) ? CREDIT_REPEAT : CREDIT;
    if (stretch.credit >= STEPS_MAX || stretch.credit >= 2 * stretch.spent + STEPS_MIN) {
        stretch.spent = stretch.credit < STEPS_MAX ? stretch.credit : STEPS_MAX;
        stretch.credit = 0;
        begin_probe(context, stretch.spent, false);
    } else if (stretch.samples % STEPS_SHORT == 0) {
        begin_probe(context, STEPS_SHORT, false);
    }
    if (ARCH_INTERPRETS_STEPS && probe.phase != PHASE_NONE) {
        interpret_steps(context);
    }
}

/* ------------------------------------------------------------------------------------- counters */

/* The registers come first, and then the cells. */
static void *locate(ucontext_t *context, uint32_t index)
{
    return index < STEP_REGISTERS ? (void *)arch_step_register(&context->uc_mcontext, index)
                                  : POINTER(void, probe.loop.cells[index - STEP_REGISTERS].address);
}

static void read_counters(ucontext_t *context, uint64_t values[COUNTERS_MAX])
{
    for (uint32_t i = 0; i < COUNTERS_MAX; i++) {
        values[i] = 0;
        if (i < STEP_REGISTERS + probe.loop.cell_count) {
            memcpy(&values[i], locate(context, i), probe.loop.width);
        }
    }
}

/* All counters skip the same periods, so the relations between them still hold. The one with the
 * longest cycle determines the others. False: a 32-bit counter has just wrapped around. */
static bool skip_periods(ucontext_t *context)
{
    uint64_t values[COUNTERS_MAX];
    struct loop_counter leader = {0, 0};
    read_counters(context, values);
    for (uint32_t i = 0; i < COUNTERS_MAX; i++) {
        const uint64_t increment = values[i] - probe.before[i];
        if (increment != (uint64_t)(int32_t)increment) {
            return false;
        }
        if (increment != 0 && (leader.increment == 0 ||
                               __builtin_ctzll(increment) < __builtin_ctzll(leader.increment))) {
            leader = (struct loop_counter){values[i], increment};
        }
    }
    const uint64_t periods =
        leader.increment != 0 ? loop_count_periods(&probe.loop, leader, shm->compute.spins) : 0;
    for (uint32_t i = 0; i < COUNTERS_MAX; i++) {
        const uint64_t value = values[i] + (periods * (values[i] - probe.before[i]));
        if (values[i] != probe.before[i]) {
            memcpy(locate(context, i), &value, probe.loop.width);
        }
    }
    return true;
}

/* ------------------------------------------------------------------------------------- sleeping */

static void fall_asleep(ucontext_t *context)
{
    SHM_ASSERT(has_turn() && stretch.sleeps < SLEEPS_MAX);
    const uint32_t steps = LOOP_PERIODS * probe.loop.period;
    const uint32_t sleeps = stretch.sleeps++;
    const int64_t ns = (int64_t)SLEEP_NS << (sleeps > SLEEPS_SHORT ? sleeps - SLEEPS_SHORT : 0);
    end_probe(context);
    shm->compute.spins++;
    thread_self()->entry = (struct shm_entry){ENTRY_CONTEXT, ENTRY_NO_CALL, (uintptr_t)context};
    shm->running = 0;
    slice_suspend_in_loop(&probe.loop);
    if (is_alone()) {
        const uint32_t slot = shm->holder;
        outbox_add(&(struct shm_record){.kind = RECORD_ENDLESS, .size = sizeof(slot)}, &slot);
    }
    scheduler_spin(shm->threads == 1 ? shm->timer_ns : shm->now_ns + ns);
    signal_deliver(context, -1);
    update_stretch();
    stretch.credit = stretch.spent = 0;
    begin_probe(context, steps, true);
    thread_enter_program();
}

/* The step at which a thread sleeps varies, because a loop may hold a lock at most of them. */
static void finish_after(uint32_t steps)
{
    uint64_t state = shm->compute.spins;
    probe.phase = PHASE_FINISH;
    probe.goal = probe.count + steps + (uint32_t)(shm_random(&state) % probe.loop.period);
}

static void end_phase(ucontext_t *context)
{
    switch (probe.phase) {
    case PHASE_TRACE:
        /* A breakpoint on the way to another loop would have ended an exact probe. */
        if (loop_find(TRACE, probe.count, &probe.loop) &&
            (!probe.is_exact || probe.count == LOOP_PERIODS * probe.loop.period)) {
            probe.phase = PHASE_ALIGN;
            probe.count = 0;
            probe.goal = probe.is_exact ? 0 : probe.loop.origin;
        } else if (probe.count >= probe.budget) {
            end_probe(context);
        } else {
            probe.goal = 2 * probe.goal < probe.budget ? 2 * probe.goal : probe.budget;
        }
        return;
    case PHASE_ALIGN:
        if (probe.is_exact || probe.loop.width == 0) {
            finish_after(0);
            return;
        }
        read_counters(context, probe.before);
        probe.phase = PHASE_MEASURE;
        probe.goal += probe.loop.period;
        return;
    case PHASE_MEASURE:
        if (skip_periods(context)) {
            finish_after(probe.loop.period); /* which renews the flags */
        } else {
            end_probe(context);
        }
        return;
    case PHASE_FINISH:
        fall_asleep(context);
        return;
    case PHASE_NONE:
        return;
    }
}

/* Only a debugger can make the thread leave a proven loop. */
void spin_on_step(int, siginfo_t *, void *context)
{
    ucontext_t *own = context;
    probe.count++;
    if (probe.phase == PHASE_TRACE) {
        (void)try_record(own);
    } else if (arch_instruction_pointer(&own->uc_mcontext) !=
               probe.loop.steps[probe.count % probe.loop.period].instruction) {
        end_probe(own);
    }
    while (probe.phase != PHASE_NONE && probe.count == probe.goal) {
        end_phase(own);
    }
}

bool spin_claim_signal(const siginfo_t *info, ucontext_t *context)
{
    const bool is_step = info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE;
    if (probe.phase != PHASE_NONE && !is_step) {
        end_probe(context);
    }
    return probe.phase != PHASE_NONE;
}
