/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Wrappers for functions of any type, including variadic ones. */
#include "sim/process/arch/arch.h"

#define STUB_BYTES   16
#define TEXT(value)  #value
#define NUMBER(name) TEXT(name)

arch_hook_function *arch_hook;

extern const char arch_hook_stubs[];

/* The 7 saved registers align the stack. */
__asm__(".pushsection .text\n"
        ".balign " NUMBER(
            STUB_BYTES) "\n"
                        ".globl arch_hook_stubs; .hidden arch_hook_stubs; .type arch_hook_stubs, "
                        "@function\n"
                        "arch_hook_stubs: .cfi_startproc\n"
                        ".set hook_index, 0\n"
                        ".rept " NUMBER(
                            ARCH_HOOKS) "\n"
                                        "    mov $hook_index, %r11d; jmp 1f; .balign " NUMBER(
                                            STUB_BYTES) "\n"
                                                        "    .set hook_index, hook_index + 1\n"
                                                        ".endr\n"
                                                        "1:  .irp name, rdi, rsi, rdx, rcx, r8, "
                                                        "r9, rax; push %\\name; "
                                                        ".cfi_adjust_cfa_offset 8; .endr\n"
                                                        "    sub $128, %rsp; "
                                                        ".cfi_adjust_cfa_offset 128\n"
                                                        "    .irp n, 0, 1, 2, 3, 4, 5, 6, 7; "
                                                        "movups %xmm\\n, 16 * \\n(%rsp); .endr\n"
                                                        "    mov %r11d, %edx; call "
                                                        "*arch_hook(%rip); mov %rax, %r11\n"
                                                        "    .irp n, 0, 1, 2, 3, 4, 5, 6, 7; "
                                                        "movups 16 * \\n(%rsp), %xmm\\n; .endr\n"
                                                        "    add $128, %rsp; "
                                                        ".cfi_adjust_cfa_offset -128\n"
                                                        "    .irp name, rax, r9, r8, rcx, rdx, "
                                                        "rsi, rdi; pop %\\name; "
                                                        ".cfi_adjust_cfa_offset -8; .endr\n"
                                                        "    jmp *%r11; .cfi_endproc\n"
                                                        ".popsection");

uintptr_t arch_hook_stub(uint32_t index)
{
    return (uintptr_t)arch_hook_stubs + ((uintptr_t)index * STUB_BYTES);
}
