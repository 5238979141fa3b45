/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The loader's entry point and system call stub. */
#include "sim/process/arch/arch.h"

/* The Makefile links .syscall at STUB_ADDRESS. */
__asm__(".pushsection .syscall, \"ax\"\n"
        ".globl loader_stub; loader_stub: syscall; ret\n"
        ".popsection\n"
        ".pushsection .text\n"
        ".globl _start; _start: mov %rsp, %rdi; call loader_main\n"
        ".popsection");
