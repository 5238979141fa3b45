/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Wrappers for functions of any type, including variadic ones. */
#include "sim/process/arch/aarch64/assembly.h"
#include "sim/process/arch/arch.h"

#define STUB_BYTES 8

static_assert(ARCH_HOOKS == 48, "the code repeats the number");

arch_hook_function *arch_hook;

extern const char arch_hook_stubs[];

/* x8 has the address of a large result. Any call may destroy x16 and x17. */
__asm__(".pushsection .text\n"
        ".macro arguments op\n"
        "    \\op x0, x1, [sp, 16]; \\op x2, x3, [sp, 32]; \\op x4, x5, [sp, 48]\n"
        "    \\op x6, x7, [sp, 64]; \\op q0, q1, [sp, 80]; \\op q2, q3, [sp, 112]\n"
        "    \\op q4, q5, [sp, 144]; \\op q6, q7, [sp, 176]; \\op x8, x30, [sp]\n"
        ".endm\n"
        "function arch_hook_stubs\n"
        "    .cfi_startproc; .set hook_index, 0\n"
        "    .rept 48; mov w17, hook_index; b 1f; .set hook_index, hook_index + 1; .endr\n"
        "1:  sub sp, sp, 208; .cfi_def_cfa_offset 208; arguments stp; .cfi_offset x30, -200\n"
        "    mov w2, w17; adrp x16, arch_hook; ldr x16, [x16, :lo12:arch_hook]; blr x16\n"
        "    mov x16, x0; arguments ldp; .cfi_restore x30\n"
        "    add sp, sp, 208; .cfi_def_cfa_offset 0; br x16; .cfi_endproc\n"
        ".popsection");

uintptr_t arch_hook_stub(uint32_t index)
{
    return (uintptr_t)arch_hook_stubs + ((uintptr_t)index * STUB_BYTES);
}
