/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The loader's entry point and system call stub. */
#include "sim/process/arch/arch.h"

/* The Makefile links .syscall at STUB_ADDRESS. The compiler may call memcpy and memset. */
__asm__(".pushsection .syscall, \"ax\"\n"
        ".globl loader_stub; loader_stub: syscall; ret\n"
        ".popsection\n"
        ".pushsection .text\n"
        ".globl _start; _start: mov %rsp, %rdi; call loader_main\n"
        ".globl real_syscall; real_syscall:\n"
        "    mov %rdi, %rax; mov (%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10\n"
        "    mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi; jmp loader_stub\n"
        ".globl arch_signal_return; arch_signal_return: mov $15, %eax; jmp loader_stub\n"
        ".globl memcpy; memcpy: mov %rdi, %rax; mov %rdx, %rcx; rep movsb; ret\n"
        ".globl memset; memset:\n"
        "    mov %rdi, %r8; mov %esi, %eax; mov %rdx, %rcx; rep stosb; mov %r8, %rax; ret\n"
        ".popsection");
