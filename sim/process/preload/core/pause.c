/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A thread may pause while it holds a lock that every request needs. A token bucket therefore
 * bounds the share of time in which any thread of the process is paused. Rearming stops when half
 * of the bucket is used, which leaves the other half to the rare code that is still armed. */
#include "sim/process/preload/core/pause.h"

#include "sim/process/arch/step.h"
#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/pause_points.h"

#define SHARE_DIVISOR   4   /* at most this part of the time is paused */
#define BUCKET_DELAYS   16  /* the size of the bucket, in units of `maxDelay` */
#define FIRST_HITS      128 /* with more spent breakpoints, first hits pause less and less often */
#define SPENT_MAX       (1U << 18)
#define LOCK_SCALES     7  /* a pause at a lock comes within 2^n calls, for an n below this */
#define LOCK_DIVISOR    2  /* pauses at locks are planned this much less often */
#define SHARED_MAX      32 /* the latest shared mappings that are remembered */
#define PRIVATE_DIVISOR 64 /* one of this many breakpoints in private computation is kept */

uint32_t pause_locks_left;

static bool has_threads;
static struct space_range shared[SHARED_MAX];
static uint64_t shared_count;
static int64_t paused_until_ns; /* the end of the last pause that has begun */
static int64_t earned_at_ns;    /* when the process will have earned the time of all its pauses */
static uint64_t selection;      /* that the breakpoints belong to */
static uint64_t *spent;         /* the addresses of the breakpoints that have fired */
static uint32_t spent_count;

static uint64_t draw(uint64_t limit)
{
    return shm_random(&shm->stalls.rng) % limit;
}

static bool is_drawn(void)
{
    return draw(UINT64_C(1) << 32) < shm->stalls.probability;
}

/* True if the process has used less than this many longest pauses in advance. */
static bool has_credit(int64_t delays)
{
    return earned_at_ns - shm->now_ns < delays * SHARE_DIVISOR * shm->stalls.max_ns;
}

static bool is_active(void)
{
    return shm->pauses.selection != 0 && shm->stalls.probability != 0 && shm->threads > 1;
}

static int64_t latest(int64_t one_ns, int64_t other_ns)
{
    return one_ns > other_ns ? one_ns : other_ns;
}

/* ------------------------------------------------------------------------------------ one pause */

static struct shm_thread_name name_of(const struct shm_thread *thread)
{
    struct shm_thread_name name = {task_pid(thread->process), thread->tid, ""};
    memcpy(name.name, thread->name, sizeof(name.name));
    return name;
}

/* A pause that overlaps an earlier one costs only the time by which it lasts longer. */
static void charge(int64_t length_ns)
{
    const int64_t from_ns = latest(shm->now_ns, paused_until_ns);
    paused_until_ns = latest(from_ns, shm->now_ns + length_ns);
    earned_at_ns = latest(shm->now_ns, earned_at_ns) + (paused_until_ns - from_ns) * SHARE_DIVISOR;
}

/* `cpu_ns` has each slot's CPU time from before the pause, and is overwritten. */
static void report_resume(int64_t cpu_ns[SHM_THREADS], uint64_t calls)
{
    struct shm_resume resume = {.tid = thread_self()->tid, .calls = shm->calls - calls};
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const int64_t now_ns = shm->thread[slot].cpu_ns; /* lower in a new thread of the slot */
        cpu_ns[slot] = now_ns >= cpu_ns[slot] ? now_ns - cpu_ns[slot] : now_ns;
        resume.other_count += cpu_ns[slot] > 0;
    }
    for (uint32_t i = 0; i < resume.other_count && i < SHM_PAUSE_OTHERS; i++) {
        uint32_t busiest = 0;
        for (uint32_t slot = 1; slot < shm->threads; slot++) {
            busiest = cpu_ns[slot] > cpu_ns[busiest] ? slot : busiest;
        }
        resume.others[i] = name_of(&shm->thread[busiest]);
        cpu_ns[busiest] = 0;
    }
    outbox_add(&(struct shm_record){.kind = RECORD_RESUME, .size = sizeof(resume)}, &resume);
}

static void sleep_at(uint64_t address)
{
    const struct shm_code *code = code_find(address);
    const uint64_t calls = shm->calls;
    int64_t cpu_ns[SHM_THREADS] = {0};
    struct shm_pause pause = {.thread = name_of(thread_self()),
                              .slot = (uint32_t)self,
                              .length_ns = 1 + (int64_t)draw((uint64_t)shm->stalls.max_ns)};
    if (code != NULL && code->name[0] != '\0') {
        memcpy(pause.place.file, code->name, sizeof(pause.place.file));
        pause.place.offset = address - code->bias;
    }
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        cpu_ns[slot] = shm->thread[slot].cpu_ns;
    }
    shm->stalls.stalled++;
    shm->history = shm_random(&(uint64_t){shm->history ^ pause.place.offset});
    charge(pause.length_ns);
    outbox_add(&(struct shm_record){.kind = RECORD_PAUSE, .size = sizeof(pause)}, &pause);
    scheduler_delay(pause.length_ns);
    report_resume(cpu_ns, calls);
}

static void pause_thread(ucontext_t *context, uint64_t address)
{
    thread_self()->entry = (struct shm_entry){ENTRY_CONTEXT, ENTRY_NO_CALL, (uintptr_t)context};
    shm->running = 0;
    syscall_entries++;
    sleep_at(address);
    signal_deliver(context, -1);
    shm->running = (uint32_t)self + 1;
}

/* --------------------------------------------------------------------------------- breakpoints */

void pause_on_thread(void)
{
    has_threads = true;
}

void pause_on_shared(uint64_t address, uint64_t size)
{
    shared[shared_count++ % SHARED_MAX] = (struct space_range){address, address + size};
}

static bool is_shared(uint64_t address)
{
    bool is_found = false;
    for (uint32_t i = 0; i < shared_count && i < SHARED_MAX; i++) {
        is_found = is_found || (address >= shared[i].start && address < shared[i].end);
    }
    return is_found;
}

/* A process with one thread races only at accesses to shared memory, and at calls that get a
 * pointer to it. These are a small part of its breakpoints. */
static bool is_private(const mcontext_t *machine)
{
    const struct syscall_args args = arch_call_args(machine);
    struct step step;
    if (has_threads || !shm->pauses.is_anywhere || !arch_describe_step(machine, &step)) {
        return false;
    }
    return (step.size == 0 || !is_shared(step.address)) && !is_shared((uint64_t)args.arg[0]) &&
           !is_shared((uint64_t)args.arg[1]);
}

/* The address may belong to another library by now. */
static void rearm(void)
{
    uint64_t *chosen = &spent[draw(spent_count)];
    struct shm_code *code = code_find(*chosen);
    const struct shm_mark *mark = code != NULL ? breakpoint_mark(code, *chosen) : NULL;
    if (mark != NULL && mark->has_fired) {
        breakpoint_begin_edit();
        (void)breakpoint_set(code, *chosen, BREAKPOINT_PAUSE);
        breakpoint_end_edit();
    }
    *chosen = spent[--spent_count];
}

void pause_after_call(void)
{
    if ((!has_threads && shared_count == 0) || !is_active() || is_clock_call()) {
        return;
    }
    if (selection != shm->pauses.selection) {
        selection = shm->pauses.selection;
        spent = spent != NULL ? spent : POINTER(uint64_t, memory_map_own(SPENT_MAX * 8UL));
        spent_count = 0;
        code_restart(BREAKPOINT_PAUSE);
    }
    pause_points_update();
    if (!has_credit(BUCKET_DELAYS / 2)) {
        return;
    }
    if (spent_count > 0 && is_drawn()) {
        rearm();
    }
    if (shm->pauses.is_anywhere && has_threads && pause_locks_left == 0 && is_drawn() &&
        draw(LOCK_DIVISOR) == 0) {
        const uint64_t scale = draw(LOCK_SCALES);
        pause_locks_left = 1 + (uint32_t)draw(UINT64_C(1) << scale);
    }
}

/* The breakpoint is spent only after the pause, so that the thread gets past it. */
void pause_at_breakpoint(ucontext_t *context)
{
    const uint64_t address = arch_instruction_pointer(&context->uc_mcontext);
    struct shm_mark *mark = breakpoint_mark(code_find(address), address);
    const bool is_rearmed = mark->has_fired;
    const uint64_t own_selection = selection;
    mark->has_fired = true;
    if (is_active() && selection == shm->pauses.selection && shm->running != 0) {
        if (!is_rearmed && is_private(&context->uc_mcontext) && draw(PRIVATE_DIVISOR) != 0) {
            return;
        }
        const bool pauses = has_credit(BUCKET_DELAYS) &&
                            (is_rearmed || (is_drawn() && draw(spent_count + 1) < FIRST_HITS));
        shm->stalls.calls += pauses || !shm->pauses.is_anywhere;
        if (pauses) {
            pause_thread(context, address);
        }
    }
    if (spent != NULL && spent_count < SPENT_MAX && selection == own_selection) {
        spent[spent_count++] = address;
    }
}

/* --------------------------------------------------------------------------------------- locks */

void pause_count_lock(uintptr_t address)
{
    if (shm->running != 0 && --pause_locks_left == 0 && is_active() && shm->pauses.is_anywhere &&
        has_credit(BUCKET_DELAYS)) {
        arch_raise_breakpoint(address);
    }
}

bool pause_at_lock(const siginfo_t *info, ucontext_t *context)
{
    const uint64_t origin = arch_breakpoint_address(&context->uc_mcontext, info);
    if (origin < LOADER_ADDRESS || origin >= RESIDENT_ADDRESS) {
        return false;
    }
    if (is_active()) {
        shm->stalls.calls++;
        pause_thread(context, (uint64_t)arch_call_args(&context->uc_mcontext).arg[0]);
    }
    return true;
}
