/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The way into the simulated kernel. The seccomp filter lets every call through that comes from
 * real_syscall.
 *
 * Other calls raise SIGSYS. Its handler runs on a stack of the node's kernel, one for each thread,
 * so it needs nothing from the program's stack. Program code never runs on that stack: a signal
 * handler of the program starts when the trap returns (signal_stack.c). The real signal mask stays
 * empty, and the real handlers never change. The node's kernel uses no thread-local storage,
 * because the current thread is always the holder of the turn. */
#include "sim/process/arch/cpu.h"
#include "sim/process/preload/core/breakpoint.h"
#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/coverage.h"
#include "sim/process/preload/core/generated.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/pause.h"
#include "sim/process/preload/core/preempt.h"
#include "sim/process/preload/core/spin.h"
#include "sim/process/preload/core/spin_hint.h"
#include "sim/process/preload/core/stores.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/mman.h>

#define SI_SECCOMP         1
#define SIGNAL_STACK_BYTES (64L << 10)

struct thread_private thread_privates[SHM_THREADS];

/* The top of the stack of a new thread or process. */
struct start {
    struct arch_start arch;
    struct trap_clone request;
    struct arch_bases bases;
    struct arch_context context;
};

static bool map_at(long address, long size)
{
    return REAL(SYS_mmap, address, size, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0) == address;
}

/* ------------------------------------------------------------------------------ stacks, threads */

static bool is_in_stacks(uintptr_t address)
{
    return address - STACKS_ADDRESS < SHM_THREADS * STACK_STRIDE;
}

static bool is_in_trap(const ucontext_t *context)
{
    return is_in_stacks(arch_stack_pointer(&context->uc_mcontext));
}

static struct shm_entry entry_at(const void *context, long call)
{
    return (struct shm_entry){ENTRY_CONTEXT, (int32_t)call, (uintptr_t)context};
}

/* The real signal stack of the process whose first thread had this slot. A child of vfork(2) may
 * reuse that slot in the same memory, so each slot has two. */
static stack_t signal_stack(uint32_t slot, bool shares_memory)
{
    char *start = (char *)trap_stack(slot).ss_sp + STACK_BYTES;
    return (stack_t){.ss_sp = shares_memory ? start + SIGNAL_STACK_BYTES : start,
                     .ss_size = SIGNAL_STACK_BYTES};
}

static bool prepare_stack(uint32_t slot)
{
    SHM_ASSERT(slot < SHM_THREADS);
    struct thread_private *own = &thread_privates[slot];
    const bool has_stack =
        own->has_stack || map_at(ARG(trap_stack(slot).ss_sp), STACK_BYTES + 2 * SIGNAL_STACK_BYTES);
    *own = (struct thread_private){.has_stack = has_stack};
    return has_stack;
}

static long store_tid(const long *arg)
{
    *POINTER(int32_t, arg[0]) = thread_self()->tid;
    return 0;
}

/* Until scheduler_enter returns, a process runs at the same time as the holder of the turn. */
static void run_new(struct arch_start *top, uint32_t next)
{
    struct start *start = (struct start *)top;
    const struct trap_clone *request = &start->request;
    if (request->is_thread) {
        arch_set_bases(start->bases);
        scheduler_pass(request->slot, next);
    } else {
        frozen_follow_squall(shm->frozen.twin_pid != 0);
        REAL(SYS_sigaltstack, ARG(&start->context.stack));
        scheduler_enter(request->slot);
        trap_use_stack(request->slot);
    }
    SHM_ASSERT(has_turn() && (uint32_t)self == request->slot);
    if (request->child_tid != 0) {
        trap_guarded(store_tid, &request->child_tid);
    }
    signal_deliver((ucontext_t *)&start->context, -1);
    thread_enter_program();
    arch_resume(&start->context);
}

/* Every process is a real child of squall (CLONE_PARENT), which reaps it. */
long trap_clone(const struct trap_clone *request)
{
    SHM_ASSERT(private_self()->context != NULL && request->slot != (uint32_t)self);
    if (!prepare_stack(request->slot)) {
        return -ENOMEM;
    }
    const stack_t stack = trap_stack(request->slot);
    struct arch_context context;
    const uintptr_t used = arch_copy_context(&context, private_self()->context,
                                             (uintptr_t)stack.ss_sp + stack.ss_size);
    struct start *start = POINTER(struct start, (used - sizeof(*start)) & ~(uintptr_t)15);
    context.stack = request->is_thread ? private_self()->context->uc_stack
                                       : signal_stack(request->slot, request->shares_memory);
    arch_set_result(&context.machine, 0);
    if (request->stack != 0) {
        arch_set_stack_pointer(&context.machine, (uintptr_t)request->stack);
    }
    *start = (struct start){{arch_start_entry, run_new}, *request, arch_get_bases(), context};
    start->bases =
        request->has_tls ? arch_bases_with_tls(start->bases, request->tls) : start->bases;
    shm->thread[request->slot].entry = entry_at(&start->context, ENTRY_NO_CALL);
    shm->thread[request->slot].thread_pointer = arch_thread_pointer(start->bases);
    if (request->is_thread) {
        pause_on_thread();
        thread_privates[request->slot].suspended = arch_prepare(&start->arch);
        return 0;
    }
    const long flags = CLONE_PARENT | SIGCHLD | (request->shares_memory ? CLONE_VM : 0) |
                       (request->has_tls ? CLONE_SETTLS : 0);
    return arch_clone(flags, &start->arch, request->tls);
}

struct worker_start {
    struct arch_start arch;
    uint32_t slot;
    void (*run)(void);
};

static void run_worker(struct arch_start *top, uint32_t next)
{
    const struct worker_start *start = (struct worker_start *)top;
    scheduler_pass(start->slot, next);
    start->run();
    __builtin_trap();
}

bool trap_start_worker(uint32_t slot, void (*run)(void))
{
    if (!prepare_stack(slot)) {
        return false;
    }
    const uintptr_t top = (uintptr_t)trap_stack(slot).ss_sp + STACK_BYTES;
    struct worker_start *start =
        POINTER(struct worker_start, (top - sizeof(*start)) & ~(uintptr_t)15);
    *start = (struct worker_start){{arch_start_entry, run_worker}, slot, run};
    thread_privates[slot].suspended = arch_prepare(&start->arch);
    return true;
}

/* ----------------------------------------------------------------------------- invalid pointers */

__attribute__((noinline)) long trap_guarded(syscall_handler *handler, const long *arg)
{
    void *recovery[ARCH_JUMP_WORDS];
    void **const outer = private_self()->recovery;
    volatile long result = TRAP_FAULT;
    if (ARCH_SET_JUMP(recovery) == 0) {
        private_self()->recovery = recovery;
        result = handler(arg);
    }
    private_self()->recovery = outer;
    return result;
}

static void recover(void)
{
    SHM_ASSERT(private_self()->recovery != NULL);
    ARCH_LONG_JUMP(private_self()->recovery, 1);
}

/* ----------------------------------------------------------------------------- signal handlers */

/* squall reports the death as a host error. */
static void die_of_outside_signal(void)
{
    REAL(SYS_kill, REAL(SYS_getpid), SIGKILL);
}

static void on_trap(int, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    mcontext_t *machine = &context->uc_mcontext;
    const long number = arch_call_number(info);
    const struct syscall_args args = arch_call_args(machine);
    if (info->si_code != SI_SECCOMP) {
        die_of_outside_signal();
    }
    SHM_ASSERT(shm != NULL);
    struct thread_private *own = private_self();
    long result = 0;
    SHM_ASSERT(!is_in_trap(context));
    own->context = context;
    thread_self()->entry = entry_at(context, number);
    syscall_count_trap(number, context);
    if (!own->has_result && memory_handle(number, args.arg, &result)) {
        arch_set_result(machine, result);
        arch_return_quickly(context);
        return;
    }
    slice_suspend(true);
    result = own->has_result ? own->result : syscall_run(number, &args);
    own->has_result = false;
    /* A result may replace the first argument, which a repeated call needs. */
    if (number != SYS_rt_sigreturn && result != RESTART_CALL) {
        arch_set_result(machine, result);
    }
    const bool has_signal = signal_finish_call(result);
    if (has_signal) {
        signal_deliver(context, result == RESTART_CALL ? number : -1);
    }
    thread_enter_program();
    if (!has_signal && number != SYS_rt_sigreturn) {
        arch_return_quickly(context);
    }
}

/* Waits for squall, unless the registers are only partly saved or restored. */
static void halt(const ucontext_t *context)
{
    const uint32_t holder = shm->holder;
    const bool is_in_program = shm->running != 0;
    uint32_t asked = HALT_ASKED;
    if (holder == SHM_THREADS || is_in_program == is_in_trap(context) ||
        shm->process[shm->thread[holder].process].real_pid != REAL(SYS_getpid)) {
        return;
    }
    if (is_in_program) {
        shm->thread[holder].entry = entry_at(context, ENTRY_NO_CALL);
        shm->thread[holder].thread_pointer = arch_thread_pointer(arch_get_bases());
    }
    if (__atomic_compare_exchange_n(&shm->halt, &asked, HALT_DONE, false, __ATOMIC_SEQ_CST,
                                    __ATOMIC_SEQ_CST)) {
        REAL(SYS_futex, ARG(&shm->halt), FUTEX_WAKE, 1);
    }
    while (__atomic_load_n(&shm->halt, __ATOMIC_SEQ_CST) == HALT_DONE) {
        REAL(SYS_futex, ARG(&shm->halt), FUTEX_WAIT, HALT_DONE);
    }
}

/* Handles SHM_SAMPLE_SIGNAL, which can arrive at any instruction, and after the turn has moved. */
static void on_sample(int, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    const uint32_t running = shm != NULL ? shm->running : 0;
    preempt_on_signal(info);
    if (shm != NULL && __atomic_load_n(&shm->halt, __ATOMIC_SEQ_CST) == HALT_ASKED) {
        halt(context);
        return;
    }
    if (running == 0 || is_in_trap(context) ||
        shm->process[shm->thread[running - 1].process].real_pid != REAL(SYS_getpid)) {
        return;
    }
    if (shm->recording.is_preemptive) {
        preempt_thread(context);
    } else {
        spin_on_sample(context);
    }
}

/* The timestamp counter follows the node's monotonic clock. It also advances while that clock
 * does not, because programs divide by the difference of two readings. */
static void emulate_counter(mcontext_t *machine)
{
    struct timespec now = {0, 0};
    syscall_run(SYS_clock_gettime, &(struct syscall_args){{CLOCK_MONOTONIC, ARG(&now)}});
    const int64_t now_ns = time_add(0, &now);
    shm->counter = now_ns > shm->counter ? now_ns : shm->counter + 1;
    arch_finish_counter(machine, (uint64_t)shm->counter);
}

/* A handler's access to an invalid address is the program's EFAULT, unless the node's kernel has
 * overflowed its own stack. */
static bool is_bad_pointer(const siginfo_t *info)
{
    const uintptr_t address = (uintptr_t)info->si_addr;
    return private_self()->recovery != NULL &&
           (info->si_signo == SIGSEGV || info->si_signo == SIGBUS) && !is_in_stacks(address);
}

/* False: the signal comes from none of squall's breakpoints. */
static bool take_breakpoint(const siginfo_t *info, ucontext_t *context)
{
    const uint32_t users = breakpoint_take_hit(info, context);
    if ((users & BREAKPOINT_COVERAGE) != 0) {
        coverage_on_hit(arch_instruction_pointer(&context->uc_mcontext));
    }
    if ((users & BREAKPOINT_PAUSE) != 0) {
        pause_at_breakpoint(context);
    } else if ((users & BREAKPOINT_MAP) != 0) {
        pause_in_map(context);
    }
    if (users == BREAKPOINT_SPIN) {
        spin_hint_at_breakpoint(context);
    }
    return users != 0 || pause_at_lock(info, context);
}

/* If the program now fails, squall is to blame. */
static void report_copied_breakpoint(const siginfo_t *info, const ucontext_t *context)
{
    if (code_is_copied_breakpoint(arch_breakpoint_address(&context->uc_mcontext, info))) {
        outbox_refuse(REFUSAL_COPIED_BREAKPOINT, "", 0);
    }
}

static void on_fault(int, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    if (info->si_code <= 0) {
        die_of_outside_signal();
    }
    if (shm == NULL) {
        loader_fail(START_BUG);
    }
    if (is_bad_pointer(info)) {
        /* The faulting stack may be full, and this one is free after the return. */
        arch_redirect(&context->uc_mcontext, recover, (uintptr_t)__builtin_frame_address(0));
        return;
    }
    if (take_breakpoint(info, context)) {
        return;
    }
    /* A query faults on some hosts only, so it must have no effect on the run. */
    if (!is_in_trap(context) && arch_cpu_answer(&context->uc_mcontext, info)) {
        generated_on_query(arch_instruction_pointer(&context->uc_mcontext));
        return;
    }
    const bool is_counter = arch_reads_counter(&context->uc_mcontext, info);
    const bool library_has_crashed = private_self()->recovery != NULL || is_in_trap(context) ||
                                     (shm->running == 0 && !is_counter);
    SHM_ASSERT(!library_has_crashed);
    thread_self()->entry = entry_at(context, ENTRY_NO_CALL);
    thread_leave_program();
    if (is_counter) {
        emulate_counter(&context->uc_mcontext);
    } else if (arch_reads_entropy(&context->uc_mcontext, info)) {
        arch_finish_entropy(&context->uc_mcontext, shm_random(&shm->entropy));
    } else {
        report_copied_breakpoint(info, context);
        signal_fault(context, info);
    }
    signal_deliver(context, -1);
    thread_enter_program();
}

/* The threads of a process share one signal stack, so that a switch needs no sigaltstack(2). A
 * handler that has interrupted the program may block, so it first moves to the thread's stack. */
static void on_signal(int signal, siginfo_t *info, void *argument)
{
    arch_handler *handler = signal == SIGSYS              ? on_trap
                            : signal == SHM_SAMPLE_SIGNAL ? on_sample
                                                          : on_fault;
    if (stores_handle_fault(info) || generated_handle_fault(info, argument)) {
        return;
    }
    if (shm != NULL && !is_in_trap(argument)) {
        if (signal != SHM_SAMPLE_SIGNAL && spin_claim_signal(info, argument)) {
            handler = spin_on_step;
        }
        arch_move_handler(handler, info, argument, arch_call_stack);
    }
    handler(signal, info, argument);
}

static bool install(int signal)
{
    const uint64_t again = signal == SHM_SAMPLE_SIGNAL ? 0 : SA_NODEFER;
    const struct shm_action action = {.handler = (uintptr_t)on_signal,
                                      .flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_RESTORER |
                                               again,
                                      .restorer = (uintptr_t)arch_signal_return};
    return REAL(SYS_rt_sigaction, signal, ARG(&action), 0, sizeof(action.mask)) == 0;
}

bool trap_begin(uint32_t slot)
{
    const stack_t stack = signal_stack(slot, false);
    arch_patched_call = syscall_run_patched;
    trap_use_stack(slot);
    return prepare_stack(slot) && REAL(SYS_sigaltstack, ARG(&stack)) == 0;
}

bool trap_install(void)
{
    static const int signals[] = {SIGSEGV, SIGBUS, SIGFPE,           SIGILL,
                                  SIGTRAP, SIGSYS, SHM_SAMPLE_SIGNAL};
    bool is_fine = true;
    for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
        is_fine = is_fine && install(signals[i]);
    }
    REAL(SYS_rt_sigaction, SIGPIPE, ARG(&(struct shm_action){.handler = 1}), 0, sizeof(uint64_t));
    return is_fine;
}
