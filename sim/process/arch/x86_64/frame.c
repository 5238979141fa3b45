/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal frames in the layout of Linux on x86-64. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/cpu.h"
#include "sim/process/shm/shm_base.h"

#include <stddef.h>

#define RED_ZONE       128
#define LEGACY_BYTES   512         /* the area of fxsave */
#define EXTENSION_AT   464         /* there the kernel stores a magic number and the full size */
#define EXTENSION_MARK 0x46505853U /* FP_XSTATE_MAGIC1 */
#define CLEARED_FLAGS  0x10500     /* trap, direction and resume flags */
#define END_MARK       0x46505845U /* FP_XSTATE_MAGIC2 */
#define HAS_XSAVE      1           /* UC_FP_XSTATE */
#define UNUSED_AT      416         /* the rest of the area of fxsave has no registers */
#define PAGE_FAULT     14
#define AVX_AT         576
#define AVX_END        832
#define STATE_IGNORED  0x218 /* MPX and protection keys, which the host's kernel may have set */

struct frame {
    uint64_t return_address;
    struct arch_context context;
    siginfo_t info;
};

uintptr_t arch_copy_context(struct arch_context *copy, const ucontext_t *context, uintptr_t top)
{
    const char *state = (const char *)context->uc_mcontext.fpregs;
    uint32_t extension[2];
    *copy = (struct arch_context){.flags = context->uc_flags, .machine = context->uc_mcontext};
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

void arch_move_handler(arch_handler *handler, const siginfo_t *info, const ucontext_t *context,
                       uintptr_t top)
{
    const uintptr_t start = (uintptr_t)context - offsetof(struct frame, context);
    const uintptr_t end = (uintptr_t)context->uc_stack.ss_sp + context->uc_stack.ss_size;
    const uintptr_t distance = top - end;
    SHM_ASSERT(end - start < context->uc_stack.ss_size && distance % 64 == 0);
    struct frame *frame =
        memcpy(POINTER(void, start + distance), POINTER(void, start), end - start);
    if (context->uc_mcontext.fpregs != NULL) {
        frame->context.machine.fpregs =
            POINTER(void, (uintptr_t)context->uc_mcontext.fpregs + distance);
    }
    __asm__ volatile("mov %0, %%rsp; jmp *%1"
                     :
                     : "c"(frame), "a"(handler), "D"(info->si_signo),
                       "S"((uintptr_t)info + distance), "d"(&frame->context)
                     : "memory");
    __builtin_unreachable();
}

/* `syscall` leaves the return address in rcx, so no register is needed for the jump. */
void arch_return_quickly(const ucontext_t *context)
{
    const greg_t *registers = context->uc_mcontext.gregs;
    const char *state = (const char *)context->uc_mcontext.fpregs;
    uint32_t extension[4]; /* the magic number, the size, and the mask of the saved components */
    if (state == NULL || (context->uc_flags & HAS_XSAVE) == 0 ||
        registers[REG_RCX] != registers[REG_RIP]) {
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

static bool is_fault(const siginfo_t *info)
{
    const int signal = info->si_signo;
    return info->si_code > 0 && (signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE ||
                                 signal == SIGILL || signal == SIGTRAP);
}

/* Reduces the saved registers to those of the virtual CPU, and clears what depends on the host. A
 * program that uses further registers without asking for them keeps the host's frame. */
static void reduce_state(ucontext_t *context)
{
    struct _libc_fpstate *legacy = context->uc_mcontext.fpregs;
    char *state = (char *)legacy;
    const uint64_t components = x86_virtual_state();
    uint64_t used = 0;
    if (state == NULL || components == 0) {
        return;
    }
    if ((context->uc_flags & HAS_XSAVE) != 0) {
        memcpy(&used, state + LEGACY_BYTES, sizeof(used));
    }
    if ((used & ~(components | STATE_IGNORED)) != 0) {
        return;
    }
    legacy->rip = legacy->rdp = legacy->fop = 0; /* AMD saves them only after an exception */
    legacy->mxcr_mask = UINT16_MAX;
    memset(state + UNUSED_AT, 0, LEGACY_BYTES - UNUSED_AT);
    if ((components & X86_STATE_AVX) == 0 || (context->uc_flags & HAS_XSAVE) == 0) {
        context->uc_flags &= ~(unsigned long)HAS_XSAVE;
        return;
    }
    const uint32_t extension[] = {EXTENSION_MARK, AVX_END + sizeof(uint32_t), (uint32_t)components,
                                  0, AVX_END};
    memcpy(state + EXTENSION_AT, extension, sizeof(extension));
    memset(state + LEGACY_BYTES, 0,
           ((used & X86_STATE_AVX) != 0 ? AVX_AT : AVX_END) - LEGACY_BYTES);
    memcpy(state + LEGACY_BYTES, &components, sizeof(components));
    memcpy(state + AVX_END, &(uint32_t){END_MARK}, sizeof(uint32_t));
}

bool arch_push_frame(ucontext_t *context, const struct arch_signal *signal)
{
    greg_t *registers = context->uc_mcontext.gregs;
    const uintptr_t base = (uintptr_t)signal->stack.ss_sp;
    const uintptr_t top =
        signal->switches ? base + signal->stack.ss_size : (uintptr_t)registers[REG_RSP] - RED_ZONE;
    SHM_ASSERT(signal->is_inside || !signal->switches);
    struct frame saved = {.return_address = signal->restorer, .info = *signal->info};
    reduce_state(context);
    const uintptr_t used = arch_copy_context(&saved.context, context, top);
    const uintptr_t at = ((used - sizeof(saved)) & ~(uintptr_t)15) - 8;
    struct frame *frame = POINTER(struct frame, at);
    if (signal->is_inside && (at <= base || at - base > signal->stack.ss_size)) {
        return false;
    }
    memcpy(&saved.context.stack, &signal->stack, sizeof(signal->stack)); /* with its padding */
    saved.context.mask = signal->mask;
    if (!is_fault(signal->info)) { /* these describe an earlier trap, which may be a single step */
        saved.context.machine.gregs[REG_TRAPNO] = saved.context.machine.gregs[REG_ERR] = 0;
    }
    if (saved.context.machine.gregs[REG_TRAPNO] !=
        PAGE_FAULT) { /* the same holds for the address */
        saved.context.machine.gregs[REG_CR2] = 0;
    }
    *frame = saved;
    registers[REG_RSP] = ARG(frame);
    registers[REG_RIP] = (greg_t)signal->handler;
    registers[REG_RDI] = signal->info->si_signo;
    registers[REG_RSI] = ARG(&frame->info);
    registers[REG_RDX] = ARG(&frame->context);
    registers[REG_RAX] = 0;
    registers[REG_EFL] &= ~(greg_t)CLEARED_FLAGS;
    context->uc_mcontext.fpregs = NULL; /* the kernel loads the initial state */
    return true;
}

/* The handler's return has removed the return address from the stack. */
const struct arch_context *arch_saved_context(const ucontext_t *context)
{
    return POINTER(const struct arch_context, arch_stack_pointer(&context->uc_mcontext));
}
