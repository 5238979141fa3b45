/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The loader's entry point, its system calls, and its changes between stacks. */
#include "sim/process/arch/arch.h"

uintptr_t arch_call_stack;

__asm__(".pushsection .text\n"
        ".macro function name\n"
        "    .globl \\name; .hidden \\name; .type \\name, @function; \\name:\n"
        ".endm\n"
        ".macro load_arguments\n"
        "    mov %rdi, %rax; mov (%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10\n"
        "    mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi\n"
        ".endm\n"
        "function _start\n"
        "    mov %rsp, %rdi; call loader_main\n"
        "function real_syscall\n"
        "    .cfi_startproc; load_arguments\n"
        "function arch_stub\n"
        "    syscall; ret; .cfi_endproc\n"
        "function arch_trapped_syscall\n"
        "    .cfi_startproc; load_arguments; syscall; ret; .cfi_endproc\n"
        "function arch_call_on_stack\n"
        "    .cfi_startproc; push %rbp; .cfi_def_cfa_offset 16; .cfi_offset rbp, -16\n"
        "    mov %rsp, %rbp; .cfi_def_cfa_register rbp\n"
        "    mov arch_call_stack(%rip), %rsp\n" /* registers.c reads what follows */
        "    push 8(%rbp); lea 16(%rbp), %rax; push %rax; push (%rbp)\n"
        "    .irp name, rbx, r12, r13, r14, r15; push %\\name; .endr\n"
        "    call *%rdx; leave; .cfi_def_cfa rsp, 8\n"
        "    .irp name, ecx, edx, esi, edi, r8d, r9d, r10d, r11d; xor %\\name, %\\name; .endr\n"
        "    .irp n, 0, 1, 2, 3, 4, 5, 6, 7; pxor %xmm\\n, %xmm\\n; .endr\n"
        "    ret; .cfi_endproc\n"
        "function arch_resume\n"
        "    mov %rdi, %rsp\n"
        "function arch_signal_return\n"
        "    mov $15, %eax; jmp arch_stub\n"
        "function arch_start_entry\n"
        "    lea -8(%rsp), %rdi; mov %eax, %esi; xor %ebp, %ebp; and $-16, %rsp; call *8(%rdi)\n"
        ".popsection");

/* The child returns from the stub to `start->entry`. */
long arch_clone(long flags, struct arch_start *start, long tls)
{
    return REAL(SYS_clone, flags, ARG(start), 0, 0, tls);
}
