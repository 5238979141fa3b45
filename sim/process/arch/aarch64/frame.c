/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal frames in the layout of Linux on arm64. A list of records follows the general registers.
 * Programs see the same records on every host: those of a CPU without SVE and SME. */
#include "sim/process/arch/aarch64/assembly.h"
#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/arch/aarch64/restart.h"
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_base.h"

#include <stddef.h>

/* The class and the length of the instruction, and whether it writes. The other bits of the
 * syndrome describe the host's page tables. */
#define SYNDROME_KEPT 0xfe000040U

struct frame {
    siginfo_t info;
    struct arch_context context;
    uint64_t record[2]; /* x29 and x30, for unwinders that follow frame pointers */
};

static_assert(offsetof(struct frame, context.machine.regs) == 312, "the table below repeats it");
static_assert(offsetof(struct arch_context, machine) == offsetof(ucontext_t, uc_mcontext),
              "a context has the kernel's layout");

/* Linux has this code in its vDSO. A program's unwinder has no tables for the loader, and knows a
 * signal frame by these two instructions. squall's unwinder uses the table, in which the registers
 * are followed by sp and pc. */
void arm_program_restorer(void);
__asm__(".pushsection .text\n"
        "    .balign 4; .cfi_startproc simple; .cfi_signal_frame; .cfi_return_column 32\n"
        "    .cfi_def_cfa sp, 312; .irp tens, , 1, 2; .irp ones, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9\n"
        "    .cfi_offset \\tens\\ones, 8 * \\tens\\ones; .endr; .endr\n"
        "    .cfi_offset 30, 240; .cfi_offset 31, 248; .cfi_offset 32, 256; nop\n"
        "function arm_program_restorer\n"
        "    mov x8, 139; svc 0; .cfi_endproc\n"
        ".popsection");

/* The offset of a record in the main area, or -1. */
static long find_record(const mcontext_t *machine, uint32_t magic)
{
    struct _aarch64_ctx head;
    for (size_t at = 0; at + sizeof(head) <= sizeof(machine->__reserved); at += head.size) {
        memcpy(&head, machine->__reserved + at, sizeof(head));
        if (head.magic == magic) {
            return (long)at;
        }
        if (head.size == 0) {
            break;
        }
    }
    return -1;
}

uintptr_t arch_copy_context(struct arch_context *copy, const ucontext_t *context, uintptr_t top)
{
    const mcontext_t *machine = &context->uc_mcontext;
    const long vectors = find_record(machine, FPSIMD_MAGIC);
    memset(copy, 0, sizeof(*copy));
    memcpy(copy->machine.regs, machine->regs, sizeof(machine->regs));
    copy->machine.sp = machine->sp;
    copy->machine.pc = machine->pc;
    copy->machine.pstate = machine->pstate;
    if (vectors >= 0 && vectors + sizeof(struct fpsimd_context) <= sizeof(machine->__reserved)) {
        memcpy(copy->machine.__reserved, machine->__reserved + vectors,
               sizeof(struct fpsimd_context));
    }
    return top;
}

void arch_move_handler(arch_handler *handler, const siginfo_t *info, const ucontext_t *context,
                       uintptr_t top)
{
    const uintptr_t start = (uintptr_t)info;
    const uintptr_t end = (uintptr_t)context->uc_stack.ss_sp + context->uc_stack.ss_size;
    const uintptr_t distance = top - end;
    SHM_ASSERT(end - start < context->uc_stack.ss_size && distance % 16 == 0);
    struct frame *frame = memcpy(POINTER(void, start + distance), info, end - start);
    restart_undo(&frame->context.machine, info);
    const long extra = find_record(&frame->context.machine, EXTRA_MAGIC);
    if (extra >= 0) { /* it points to the records that do not fit into the main area */
        ((struct extra_context *)(void *)(frame->context.machine.__reserved + extra))->datap +=
            distance;
    }
    __asm__ volatile("mov sp, %0; mov x1, %0; ldr w0, [x1]; mov x2, %1; mov x30, %2; br %3"
                     :
                     : "r"(frame), "r"(&frame->context), "r"(arch_signal_return), "r"(handler)
                     : "x0", "x1", "x2", "x30", "memory");
    __builtin_unreachable();
}

/* A jump needs a free register, and `svc` leaves none. */
void arch_return_quickly(const ucontext_t *)
{
}

/* Sanitizers and runtimes read from the syndrome whether an access was a write. */
static void describe_fault(mcontext_t *saved, const mcontext_t *machine, const siginfo_t *info)
{
    const long at = find_record(machine, ESR_MAGIC);
    struct esr_context record;
    if (info->si_code <= 0 || (info->si_signo != SIGSEGV && info->si_signo != SIGBUS) || at < 0) {
        return;
    }
    memcpy(&record, machine->__reserved + at, sizeof(record));
    record.esr &= SYNDROME_KEPT;
    memcpy(saved->__reserved + sizeof(struct fpsimd_context), &record, sizeof(record));
    saved->fault_address = (uintptr_t)info->si_addr;
}

bool arch_push_frame(ucontext_t *context, const struct arch_signal *signal)
{
    mcontext_t *machine = &context->uc_mcontext;
    const uintptr_t base = (uintptr_t)signal->stack.ss_sp;
    const uintptr_t top = signal->switches ? base + signal->stack.ss_size : machine->sp;
    const uintptr_t at = (top - sizeof(struct frame)) & ~(uintptr_t)15;
    struct frame *frame = POINTER(struct frame, at);
    SHM_ASSERT(signal->is_inside || !signal->switches);
    if (signal->is_inside && (at <= base || at - base > signal->stack.ss_size)) {
        return false;
    }
    frame->info = *signal->info;
    arch_copy_context(&frame->context, context, top);
    describe_fault(&frame->context.machine, machine, signal->info);
    memcpy(&frame->context.stack, &signal->stack, sizeof(signal->stack)); /* with its padding */
    frame->context.mask = signal->mask;
    frame->context.machine.pstate &= DECODE_FLAGS; /* the other bits depend on the host */
    memcpy(frame->record, &machine->regs[29], sizeof(frame->record));
    machine->regs[0] = (uint64_t)signal->info->si_signo;
    machine->regs[1] = (uintptr_t)&frame->info;
    machine->regs[2] = (uintptr_t)&frame->context;
    machine->regs[29] = (uintptr_t)frame->record;
    machine->regs[30] = signal->has_restorer ? signal->restorer : (uintptr_t)arm_program_restorer;
    machine->sp = at;
    machine->pc = signal->handler;
    machine->pstate &= ~(uint64_t)DECODE_BRANCH_TYPE;
    return true;
}

const struct arch_context *arch_saved_context(const ucontext_t *context)
{
    return &POINTER(const struct frame, context->uc_mcontext.sp)->context;
}
