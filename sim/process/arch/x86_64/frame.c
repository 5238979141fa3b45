/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal frames on the program's stack, in the layout of Linux on x86-64, with sigaltstack(2) and
 * rt_sigreturn(2). Handlers may therefore unwind, jump out, fork or change the saved registers. */
#include "sim/process/preload/core/kernel.h"

#define RED_ZONE       128
#define STACK_MIN      2048        /* the kernel's MINSIGSTKSZ */
#define AUTODISARM     (1U << 31)  /* SS_AUTODISARM */
#define LEGACY_BYTES   512         /* the area of fxsave */
#define EXTENSION_AT   464         /* there the kernel stores a magic number and the full size */
#define EXTENSION_MARK 0x46505853U /* FP_XSTATE_MAGIC1 */
#define CLEARED_FLAGS  0x10500     /* trap, direction and resume flags */

struct frame {
    uint64_t return_address;
    struct frame_context context;
    siginfo_t info;
};

uintptr_t frame_copy(struct frame_context *copy, const ucontext_t *context, uintptr_t top)
{
    const char *state = (const char *)context->uc_mcontext.fpregs;
    uint32_t extension[2];
    *copy = (struct frame_context){.flags = context->uc_flags, .machine = context->uc_mcontext};
    memset(copy->machine.__reserved1, 0, sizeof(copy->machine.__reserved1));
    if (state == NULL) {
        return top;
    }
    memcpy(extension, state + EXTENSION_AT, sizeof(extension));
    const size_t size = extension[0] == EXTENSION_MARK ? extension[1] : LEGACY_BYTES;
    top = (top - size) & ~(uintptr_t)63;
    copy->machine.fpregs = memmove(POINTER(void, top), state, size);
    return top;
}

/* `syscall` leaves the return address in rcx, so no register is needed for the jump. */
void frame_return(const ucontext_t *context)
{
    const greg_t *registers = context->uc_mcontext.gregs;
    const char *state = (const char *)context->uc_mcontext.fpregs;
    uint32_t extension[4]; /* the magic number, the size, and the mask of the saved components */
    if (state == NULL || registers[REG_RCX] != registers[REG_RIP]) {
        return;
    }
    memcpy(extension, state + EXTENSION_AT, sizeof(extension));
    if (extension[0] != EXTENSION_MARK) {
        return;
    }
    __asm__ volatile("xrstor64 (%%rsi); pushq %c[flags](%%rcx); popfq\n"
                     ".irp n, 8, 9, 10, 11, 12, 13, 14, 15; mov 8*(\\n-8)(%%rcx), %%r\\n; .endr\n"
                     "mov 64(%%rcx), %%rdi; mov 72(%%rcx), %%rsi; mov 80(%%rcx), %%rbp\n"
                     "mov 88(%%rcx), %%rbx; mov 96(%%rcx), %%rdx; mov 104(%%rcx), %%rax\n"
                     "pushq 120(%%rcx); mov 112(%%rcx), %%rcx; pop %%rsp; jmp *%%rcx"
                     :
                     : "c"(registers), "S"(state), "a"(extension[2]),
                       "d"(extension[3]), [flags] "i"(REG_EFL * sizeof(greg_t))
                     : "memory");
    __builtin_unreachable();
}

/* ------------------------------------------------------------------------- the alternate stack */

static bool is_within_stack(uint64_t address)
{
    const struct shm_thread *thread = thread_self();
    return address > thread->stack_base && address - thread->stack_base <= thread->stack_size;
}

static bool is_on_stack(const ucontext_t *context)
{
    return (thread_self()->stack_flags & AUTODISARM) == 0 &&
           is_within_stack((uint64_t)context->uc_mcontext.gregs[REG_RSP]);
}

static void get_stack(const ucontext_t *context, stack_t *stack)
{
    const struct shm_thread *thread = thread_self();
    memset(stack, 0, sizeof(*stack));
    stack->ss_sp = POINTER(void, thread->stack_base);
    stack->ss_size = thread->stack_size;
    stack->ss_flags = (int)thread->stack_flags | (thread->stack_size == 0 ? SS_DISABLE : 0) |
                      (is_on_stack(context) ? SS_ONSTACK : 0);
}

static long set_stack(const ucontext_t *context, stack_t stack)
{
    struct shm_thread *thread = thread_self();
    const uint32_t mode = (uint32_t)stack.ss_flags & ~AUTODISARM;
    if (is_on_stack(context)) {
        return -EPERM;
    }
    if (mode != 0 && mode != SS_DISABLE && mode != SS_ONSTACK) {
        return -EINVAL;
    }
    if (mode != SS_DISABLE && stack.ss_size < STACK_MIN) {
        return -ENOMEM;
    }
    thread->stack_base = mode == SS_DISABLE ? 0 : (uintptr_t)stack.ss_sp;
    thread->stack_size = mode == SS_DISABLE ? 0 : stack.ss_size;
    thread->stack_flags = (uint32_t)stack.ss_flags & AUTODISARM;
    return 0;
}

long sys_sigaltstack(const long *arg)
{
    const ucontext_t *context = private_self()->context;
    stack_t old;
    get_stack(context, &old);
    const long result = arg[0] != 0 ? set_stack(context, *POINTER(const stack_t, arg[0])) : 0;
    if (result == 0 && arg[1] != 0) {
        *POINTER(stack_t, arg[1]) = old;
    }
    return result;
}

/* -------------------------------------------------------------------------------------- frames */

/* The arguments are those of frame_push. */
static long push(const long *arg)
{
    ucontext_t *context = POINTER(ucontext_t, arg[0]);
    const siginfo_t *info = POINTER(const siginfo_t, arg[1]);
    const struct shm_action *action = &own_process()->action[info->si_signo];
    struct shm_thread *thread = thread_self();
    greg_t *registers = context->uc_mcontext.gregs;
    const bool switches =
        (action->flags & SA_ONSTACK) != 0 && thread->stack_size != 0 && !is_on_stack(context);
    const uintptr_t top = switches ? thread->stack_base + thread->stack_size
                                   : (uintptr_t)registers[REG_RSP] - RED_ZONE;
    struct frame saved = {.return_address = action->restorer, .info = *info};
    const uintptr_t used = frame_copy(&saved.context, context, top);
    struct frame *frame = POINTER(struct frame, ((used - sizeof(saved)) & ~(uintptr_t)15) - 8);
    if ((switches || is_on_stack(context)) && !is_within_stack((uintptr_t)frame)) {
        return -ENOMEM;
    }
    get_stack(context, &saved.context.stack);
    saved.context.mask = (uint64_t)arg[2];
    *frame = saved;
    if ((thread->stack_flags & AUTODISARM) != 0) {
        set_stack(context, (stack_t){.ss_flags = SS_DISABLE});
    }
    registers[REG_RSP] = ARG(frame);
    registers[REG_RIP] = (greg_t)action->handler;
    registers[REG_RDI] = info->si_signo;
    registers[REG_RSI] = ARG(&frame->info);
    registers[REG_RDX] = ARG(&frame->context);
    registers[REG_RAX] = 0;
    registers[REG_EFL] &= ~(greg_t)CLEARED_FLAGS;
    context->uc_mcontext.fpregs = NULL; /* the kernel loads the initial state */
    return 0;
}

bool frame_push(ucontext_t *context, const siginfo_t *info, uint64_t mask)
{
    return trap_guarded(push, (const long[]){ARG(context), ARG(info), (long)mask}) == 0;
}

/* The kernel loads the floating-point state from the program's frame when the trap returns. */
long sys_sigreturn(const long *arg)
{
    ucontext_t *context = private_self()->context;
    const struct frame_context saved =
        *POINTER(const struct frame_context, context->uc_mcontext.gregs[REG_RSP]);
    (void)arg;
    context->uc_mcontext = saved.machine;
    set_stack(context, saved.stack);
    signal_set_mask(saved.mask);
    return 0;
}
