/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The encodings of the sensitive instructions, and of their replacements, which have the same
 * sizes.
 *
 *   cpuid           0f a2       becomes  clts    0f 06
 *   xgetbv          0f 01 d0    becomes  xsetbv  0f 01 d1
 *   rdrand, rdseed  0f c7 f0..  becomes  ud1     0f b9 f0..
 *
 * The first two replacements are privileged. A hypervisor does not intercept their faults, which
 * makes them cheaper than invalid instructions. */
#ifndef SQUALL_PROCESS_ARCH_X86_64_SENSITIVE_H
#define SQUALL_PROCESS_ARCH_X86_64_SENSITIVE_H

#include <stdint.h>

#define X86_ESCAPE       0x0f
#define X86_OPERAND_SIZE 0x66
#define X86_CPUID        0xa2
#define X86_CLTS         0x06
#define X86_GROUP_7      0x01
#define X86_XGETBV       0xd0
#define X86_XSETBV       0xd1
#define X86_RANDOM       0xc7
#define X86_UD1          0xb9
#define X86_RANDOM_MIN   0xf0 /* ModRM with a register operand, and the extension 6 or 7 */

/* The length of the prefixes that rdrand can have. */
static inline uint32_t x86_prefix_bytes(const uint8_t *code)
{
    const uint32_t size = code[0] == X86_OPERAND_SIZE;
    return size + ((code[size] & 0xf0) == 0x40);
}

static inline bool x86_was_random(const uint8_t *opcode)
{
    return opcode[0] == X86_ESCAPE && opcode[1] == X86_UD1 && opcode[2] >= X86_RANDOM_MIN;
}

/* 2 for cpuid or its replacement, 3 for the replacement of xgetbv, and otherwise 0. */
static inline uint32_t x86_query_bytes(const uint8_t *code)
{
    return code[0] != X86_ESCAPE                             ? 0
           : code[1] == X86_CPUID || code[1] == X86_CLTS     ? 2
           : code[1] == X86_GROUP_7 && code[2] == X86_XSETBV ? 3
                                                             : 0;
}

#endif
