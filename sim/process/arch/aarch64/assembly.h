/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Macros for the assembly code of the loader. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_ASSEMBLY_H
#define SQUALL_PROCESS_ARCH_AARCH64_ASSEMBLY_H

/* `preserved` takes stp or ldp. It moves the 160 bytes of registers that a call preserves. */
__asm__(
    ".macro function name\n"
    "    .balign 4; .globl \\name; .hidden \\name; .type \\name, %function; \\name:\n"
    ".endm\n"
    ".macro preserved op, base\n"
    "    \\op x29, x30, [\\base]; \\op x19, x20, [\\base, 16]; \\op x21, x22, [\\base, 32]\n"
    "    \\op x23, x24, [\\base, 48]; \\op x25, x26, [\\base, 64]; \\op x27, x28, [\\base, 80]\n"
    "    \\op d8, d9, [\\base, 96]; \\op d10, d11, [\\base, 112]\n"
    "    \\op d12, d13, [\\base, 128]; \\op d14, d15, [\\base, 144]\n"
    ".endm");

#endif
