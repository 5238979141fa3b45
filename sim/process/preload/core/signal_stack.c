/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal frames on the program's stack, with sigaltstack(2) and rt_sigreturn(2). Frames have the
 * layout of Linux, so handlers may unwind, jump out, fork or change the saved registers. */
#include "sim/process/preload/core/kernel.h"

#define AUTODISARM (1U << 31) /* SS_AUTODISARM */

static bool is_within_stack(uint64_t address)
{
    const struct shm_thread *thread = thread_self();
    return address > thread->stack_base && address - thread->stack_base <= thread->stack_size;
}

static bool is_on_stack(const ucontext_t *context)
{
    return (thread_self()->stack_flags & AUTODISARM) == 0 &&
           is_within_stack(arch_stack_pointer(&context->uc_mcontext));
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
    SHM_ASSERT(thread->stack_size != 0 || thread->stack_base == 0);
    if (is_on_stack(context)) {
        return -EPERM;
    }
    if (mode != 0 && mode != SS_DISABLE && mode != SS_ONSTACK) {
        return -EINVAL;
    }
    if (mode != SS_DISABLE && stack.ss_size < ARCH_SIGNAL_STACK_MIN) {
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
    SHM_ASSERT(context != NULL);
    get_stack(context, &old);
    const long result = arg[0] != 0 ? set_stack(context, *POINTER(const stack_t, arg[0])) : 0;
    if (result == 0 && arg[1] != 0) {
        *POINTER(stack_t, arg[1]) = old;
    }
    return result;
}

/* The arguments are those of signal_push_frame. */
static long push(const long *arg)
{
    ucontext_t *context = POINTER(ucontext_t, arg[0]);
    const siginfo_t *info = POINTER(const siginfo_t, arg[1]);
    const struct shm_action *action = &own_process()->action[info->si_signo];
    const struct shm_thread *thread = thread_self();
    struct arch_signal signal = {info, action->handler, action->restorer, .mask = (uint64_t)arg[2]};
    signal.has_restorer = (action->flags & SA_RESTORER) != 0;
    signal.switches =
        (action->flags & SA_ONSTACK) != 0 && thread->stack_size != 0 && !is_on_stack(context);
    signal.is_inside = signal.switches || is_on_stack(context);
    get_stack(context, &signal.stack);
    if (!arch_push_frame(context, &signal)) {
        return -ENOMEM;
    }
    if ((thread->stack_flags & AUTODISARM) != 0) {
        set_stack(context, (stack_t){.ss_flags = SS_DISABLE});
    }
    return 0;
}

bool signal_push_frame(ucontext_t *context, const siginfo_t *info, uint64_t mask)
{
    SHM_ASSERT(shm_signal_effect(own_process(), info->si_signo) == SIGNAL_IS_HANDLED);
    return trap_guarded(push, (const long[]){ARG(context), ARG(info), (long)mask}) == 0;
}

/* The kernel loads the floating-point state from the program's frame when the trap returns. */
long sys_sigreturn(const long *)
{
    ucontext_t *context = private_self()->context;
    SHM_ASSERT(context != NULL);
    const struct arch_context saved = *arch_saved_context(context);
    context->uc_mcontext = saved.machine;
    set_stack(context, saved.stack);
    signal_set_mask(saved.mask);
    return 0;
}
