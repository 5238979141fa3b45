/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The loader's entry point, its system calls, and its changes between stacks. */
#include "sim/process/arch/aarch64/assembly.h"
#include "sim/process/arch/aarch64/saved.h"
#include "sim/process/arch/arch.h"

static_assert(sizeof(struct arm_called) == 112, "arch_call_on_stack repeats the layout");
static_assert(SYS_rt_sigreturn == 139 && SYS_clone == 220, "the code repeats the numbers");

uintptr_t arch_call_stack;

__asm__(".pushsection .text\n"
        ".macro load_arguments\n"
        "    mov x8, x0; ldp x4, x5, [x1, 32]; ldp x2, x3, [x1, 16]; ldp x0, x1, [x1]\n"
        ".endm\n"
        ".macro clear_scratch\n"
        "    .irp n, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 17, 18\n"
        "    mov x\\n, 0; .endr\n"
        "    .irp n, 0, 1, 2, 3, 4, 5, 6, 7, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, "
        "29, 30, 31\n"
        "    movi d\\n, 0; .endr; msr nzcv, xzr\n"
        ".endm\n"
        "function _start\n"
        "    mov x0, sp; bl loader_main\n"
        "function real_syscall\n"
        "    .cfi_startproc; load_arguments\n"
        "function arch_stub\n"
        "    svc 0; ret; .cfi_endproc\n"
        "function arch_trapped_syscall\n"
        "    .cfi_startproc; load_arguments; svc 0; ret; .cfi_endproc\n"
        "function arch_clone\n"
        "    mov x9, x30; mov x3, x2; mov x2, 0; mov x4, 0; mov x8, 220; bl arch_stub\n"
        "    cbz x0, arch_start_entry; ret x9\n"
        "function arch_call_on_stack\n"
        "    .cfi_startproc; adrp x9, arch_call_stack; ldr x9, [x9, :lo12:arch_call_stack]\n"
        "    stp x29, x30, [x9, -112]!; stp x19, x20, [x9, 16]; stp x21, x22, [x9, 32]\n"
        "    stp x23, x24, [x9, 48]; stp x25, x26, [x9, 64]; stp x27, x28, [x9, 80]\n"
        "    mov x10, sp; str x10, [x9, 96]; mov sp, x9; .cfi_undefined x30\n"
        "    blr x2; ldp x29, x30, [sp]; ldr x9, [sp, 96]; mov sp, x9; .cfi_same_value x30\n"
        "    clear_scratch; mov x16, 0; ret; .cfi_endproc\n"
        "function arm_enter_program\n"
        "    mov sp, x0; mov x16, x1; mov x0, 0; clear_scratch\n"
        "    .irp n, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30; mov x\\n, 0; .endr\n"
        "    .irp n, 8, 9, 10, 11, 12, 13, 14, 15; movi d\\n, 0; .endr; br x16\n"
        "function arch_resume\n" /* a siginfo_t precedes the context in a frame */
        "    sub sp, x0, 128\n"
        "function arch_signal_return\n"
        "    mov x8, 139; b arch_stub\n"
        "function arch_start_entry\n"
        "    mov w1, w0; mov x0, sp; mov x29, 0; ldr x2, [sp, 8]; blr x2\n"
        "function arm_set_jump\n"
        "    preserved stp, x0; mov x9, sp; str x9, [x0, 160]; mov w0, 0; ret\n"
        "function arm_long_jump\n"
        "    preserved ldp, x0; ldr x9, [x0, 160]; mov sp, x9; mov w0, w1; ret\n"
        ".popsection");
