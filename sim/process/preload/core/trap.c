/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The way into the library and the way out to the host's kernel.
 *
 * The seccomp filter lets every call through that comes from the stub, one `syscall` instruction
 * at a fixed address. It belongs to the loader, which starts every program.
 *
 * Other calls raise SIGSYS. Its handler runs on a stack of the library, one for each thread, so it
 * needs nothing from the program's stack. Program code never runs on that stack: a signal handler
 * of the program starts when the trap returns (frame.c). The real signal mask stays empty, and the
 * real handlers never change. The library uses no thread-local storage, because the current thread
 * is always the holder of the turn. */
#include "sim/process/preload/core/kernel.h"

#include <linux/audit.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#define SA_RESTORER 0x04000000
#define SI_SECCOMP  1

struct thread_private thread_privates[SHM_THREADS];

/* ---------------------------------------------------------------------------------- real calls */

/* The top of the stack of a new thread. The stub or context_switch returns to `entry`. */
struct start {
    void (*entry)(void);
    struct trap_clone request;
    struct context_bases bases;
    struct frame_context context;
};

void trap_instruction(void); /* the code of the stub */
void trap_return(void);      /* rt_sigreturn through the stub */
void trap_entry(void);
_Noreturn void trap_resume(struct frame_context *context);
_Noreturn void trap_start(struct start *start, uint32_t next);

/* A program that squall did not start has no stub, and no filter either. */
void (*trap_stub)(void) = trap_instruction;

__asm__(".pushsection .text\n"
        ".macro function name\n"
        "    .globl \\name; .hidden \\name; .type \\name, @function; \\name:\n"
        ".endm\n"
        ".macro load_arguments\n"
        "    mov %rdi, %rax; mov (%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10\n"
        "    mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi\n"
        ".endm\n"
        "function real_syscall\n"
        "    .cfi_startproc; load_arguments; jmp *trap_stub(%rip); .cfi_endproc\n"
        "function trap_syscall\n"
        "    .cfi_startproc; load_arguments\n"
        "function trap_instruction\n"
        "    syscall; ret; .cfi_endproc\n"
        "function trap_call\n"
        "    .cfi_startproc; push %rbp; .cfi_def_cfa_offset 16; .cfi_offset rbp, -16\n"
        "    mov %rsp, %rbp; .cfi_def_cfa_register rbp\n"
        "    mov patch_stack(%rip), %rsp; call *%rdx; leave; .cfi_def_cfa rsp, 8\n"
        "    .irp name, ecx, edx, esi, edi, r8d, r9d, r10d, r11d; xor %\\name, %\\name; .endr\n"
        "    .irp n, 0, 1, 2, 3, 4, 5, 6, 7; pxor %xmm\\n, %xmm\\n; .endr\n"
        "    ret; .cfi_endproc\n"
        "function trap_resume\n"
        "    mov %rdi, %rsp\n"
        "function trap_return\n"
        "    mov $15, %eax; jmp *trap_stub(%rip)\n"
        "function trap_entry\n"
        "    lea -8(%rsp), %rdi; mov %eax, %esi; xor %ebp, %ebp; and $-16, %rsp; call trap_start\n"
        ".popsection");

static bool map_at(long address, long size)
{
    return REAL(SYS_mmap, address, size, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0) == address;
}

/* ------------------------------------------------------------------------------ stacks, threads */

static bool is_in_trap(const ucontext_t *context)
{
    const greg_t offset = context->uc_mcontext.gregs[REG_RSP] - STACKS_ADDRESS;
    return offset >= 0 && offset < SHM_THREADS * STACK_STRIDE;
}

static bool prepare_stack(uint32_t slot)
{
    struct thread_private *own = &thread_privates[slot];
    const bool has_stack = own->has_stack || map_at(ARG(trap_stack(slot).ss_sp), STACK_BYTES);
    *own = (struct thread_private){.has_stack = has_stack};
    return has_stack;
}

static long store_tid(const long *arg)
{
    *POINTER(int32_t, arg[0]) = thread_self()->tid;
    return 0;
}

/* Until scheduler_enter returns, a process runs at the same time as the holder of the turn. */
void trap_start(struct start *start, uint32_t next)
{
    const struct trap_clone *request = &start->request;
    if (request->is_thread) {
        context_enter(request->slot, start->bases);
        scheduler_pass(request->slot, next);
    } else {
        REAL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
        REAL(SYS_sigaltstack, ARG(&start->context.stack));
        scheduler_enter(request->slot);
        patch_use_stack(request->slot);
    }
    if (request->child_tid != 0) {
        trap_guarded(store_tid, &request->child_tid);
    }
    signal_deliver((ucontext_t *)&start->context, -1);
    shm->running = (uint32_t)self + 1;
    trap_resume(&start->context);
}

/* Every process is a real child of squall (CLONE_PARENT), which reaps it. */
long trap_clone(const struct trap_clone *request)
{
    if (!prepare_stack(request->slot)) {
        return -ENOMEM;
    }
    const stack_t stack = trap_stack(request->slot);
    struct frame_context context;
    const uintptr_t used =
        frame_copy(&context, private_self()->context, (uintptr_t)stack.ss_sp + stack.ss_size);
    struct start *start = POINTER(struct start, (used - sizeof(*start)) & ~(uintptr_t)15);
    context.stack = stack;
    context.machine.gregs[REG_RAX] = 0;
    if (request->stack != 0) {
        context.machine.gregs[REG_RSP] = request->stack;
    }
    *start = (struct start){trap_entry, *request, context_bases(), context};
    if (request->is_thread) {
        start->bases.fs = request->has_tls ? request->tls : start->bases.fs;
        context_prepare(request->slot, &start->entry);
        return 0;
    }
    const long flags = CLONE_PARENT | SIGCHLD | (request->shares_memory ? CLONE_VM : 0) |
                       (request->has_tls ? CLONE_SETTLS : 0);
    return REAL(SYS_clone, flags, ARG(start), 0, 0, request->tls);
}

/* ----------------------------------------------------------------------------- invalid pointers */

__attribute__((noinline)) long trap_guarded(syscall_handler *handler, const long *arg)
{
    void *recovery[5];
    void **const outer = private_self()->recovery;
    long result = TRAP_FAULT;
    if (__builtin_setjmp(recovery) == 0) {
        private_self()->recovery = recovery;
        result = handler(arg);
    }
    private_self()->recovery = outer;
    return result;
}

static void recover(void)
{
    __builtin_longjmp(private_self()->recovery, 1);
}

/* ----------------------------------------------------------------------------- signal handlers */

/* squall reports the death as a host error. */
static void die_of_outside_signal(void)
{
    REAL(SYS_kill, REAL(SYS_getpid), SIGKILL);
}

static void on_trap(int signal, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    greg_t *registers = context->uc_mcontext.gregs;
    const long number = info->si_arch == AUDIT_ARCH_X86_64 ? info->si_syscall : -1;
    const struct syscall_args args = {{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                       registers[REG_R10], registers[REG_R8], registers[REG_R9]}};
    (void)signal;
    if (info->si_code != SI_SECCOMP) {
        die_of_outside_signal();
    }
    struct thread_private *own = private_self();
    long result = 0;
    SHM_ASSERT(!is_in_trap(context)); /* a handler has called into libc */
    if (memory_handle(number, args.arg, &result)) {
        registers[REG_RAX] = result;
        frame_return(context);
        return;
    }
    own->context = context;
    patch_count_trap(number, context);
    result = own->has_result ? own->result : syscall_run(number, &args);
    own->has_result = false;
    if (number != SYS_rt_sigreturn) {
        registers[REG_RAX] = result;
    }
    const bool has_signal = signal_finish_call(result);
    if (has_signal) {
        signal_deliver(context, result == RESTART_CALL ? number : -1);
    }
    shm->running = (uint32_t)self + 1;
    if (!has_signal && number != SYS_rt_sigreturn) {
        frame_return(context);
    }
}

/* Handles SHM_SAMPLE_SIGNAL, which can arrive at any instruction, and after the turn has moved. */
static void on_sample(int signal, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    const uint32_t running = shm != NULL ? shm->running : 0;
    uint64_t state = 0;
    (void)signal, (void)info;
    if (running == 0 || is_in_trap(context) ||
        shm->process[shm->thread[running - 1].process].real_pid != REAL(SYS_getpid)) {
        return;
    }
    for (int i = REG_R8; i <= REG_RIP; i++) {
        state = (state ^ (uint64_t)context->uc_mcontext.gregs[i]) * 0x9e3779b97f4a7c15;
    }
    if (scheduler_sample(state)) {
        signal_deliver(context, -1);
        shm->running = running;
    }
}

/* PR_TSC_SIGSEGV makes rdtsc and rdtscp fault. Their counter is the node's monotonic clock. */
static bool emulate_counter(ucontext_t *context, const siginfo_t *info)
{
    greg_t *registers = context->uc_mcontext.gregs;
    const uint8_t *code = POINTER(const uint8_t, registers[REG_RIP]);
    const bool is_escape = info->si_signo == SIGSEGV && info->si_code == SI_KERNEL &&
                           (uint64_t)registers[REG_RIP] >> 47 == 0 && code[0] == 0x0f;
    const bool is_long = is_escape && code[1] == 0x01 && code[2] == 0xf9;
    struct timespec now = {0, 0};
    if (!is_long && (!is_escape || code[1] != 0x31)) {
        return false;
    }
    syscall_run(SYS_clock_gettime, &(struct syscall_args){{CLOCK_MONOTONIC, ARG(&now)}});
    const uint64_t ns = (uint64_t)time_add(0, &now);
    registers[REG_RAX] = (greg_t)(ns & UINT32_MAX);
    registers[REG_RDX] = (greg_t)(ns >> 32);
    registers[REG_RCX] = is_long ? 0 : registers[REG_RCX];
    registers[REG_RIP] += is_long ? 3 : 2;
    return true;
}

static void on_fault(int signal, siginfo_t *info, void *argument)
{
    ucontext_t *context = argument;
    greg_t *registers = context->uc_mcontext.gregs;
    if (info->si_code <= 0 || shm == NULL) {
        die_of_outside_signal();
    }
    if (private_self()->recovery != NULL && (signal == SIGSEGV || signal == SIGBUS)) {
        /* The faulting stack may be full, and this one is free after the return. */
        registers[REG_RSP] = (ARG(__builtin_frame_address(0)) & ~15L) - 8;
        registers[REG_RIP] = ARG(recover);
        return;
    }
    SHM_ASSERT(private_self()->recovery == NULL && !is_in_trap(context));
    shm->running = 0;
    if (!emulate_counter(context, info)) {
        signal_fault(context, info);
    }
    signal_deliver(context, -1);
    shm->running = (uint32_t)self + 1;
}

static bool install(int signal, void (*handler)(int, siginfo_t *, void *))
{
    const uint64_t again = signal == SHM_SAMPLE_SIGNAL ? 0 : SA_NODEFER;
    const struct shm_action action = {.handler = (uintptr_t)handler,
                                      .flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_RESTORER |
                                               again,
                                      .restorer = (uintptr_t)trap_return};
    return REAL(SYS_rt_sigaction, signal, ARG(&action), 0, sizeof(action.mask)) == 0;
}

bool trap_begin(uint32_t slot)
{
    static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
    const stack_t stack = trap_stack(slot);
    trap_stub = (void (*)(void))STUB_ADDRESS;
    patch_use_stack(slot);
    bool is_fine = prepare_stack(slot) && REAL(SYS_sigaltstack, ARG(&stack)) == 0;
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        is_fine = is_fine && install(faults[i], on_fault);
    }
    REAL(SYS_rt_sigaction, SIGPIPE, ARG(&(struct shm_action){.handler = 1}), 0, sizeof(uint64_t));
    return is_fine && install(SIGSYS, on_trap) && install(SHM_SAMPLE_SIGNAL, on_sample);
}
