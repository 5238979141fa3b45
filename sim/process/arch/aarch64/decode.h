/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fields and classes of A64 instructions, as in chapter C4 of the Arm Architecture Reference
 * Manual. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_DECODE_H
#define SQUALL_PROCESS_ARCH_AARCH64_DECODE_H

#include <stdint.h>

#define DECODE_FRAME 29 /* numbers of registers */
#define DECODE_LINK  30
#define DECODE_SP    31 /* or the zero register */

#define DECODE_FLAGS       0xf0000000U /* N, Z, C and V in pstate */
#define DECODE_BRANCH_TYPE 0xc00U      /* in pstate, after an indirect branch */

/* The bits from `high` down to `low`. */
static inline uint32_t decode_bits(uint32_t word, int high, int low)
{
    return word << (31 - high) >> (31 - high + low);
}

static inline bool decode_bit(uint32_t word, int bit)
{
    return (word >> bit & 1) != 0;
}

static inline int64_t decode_signed(uint32_t word, int high, int low)
{
    return (int32_t)(word << (31 - high)) >> (31 - high + low);
}

static inline bool decode_is_access(uint32_t word)
{
    return (word & 0x0a000000) == 0x08000000;
}

/* A load from an address relative to the instruction. */
static inline bool decode_is_literal(uint32_t word)
{
    return (word & 0x3b000000) == 0x18000000;
}

/* Exclusive and ordered accesses, and compare-and-swap. */
static inline bool decode_is_exclusive_class(uint32_t word)
{
    return (word & 0x3f000000) == 0x08000000;
}

/* ldadd, swp and their relatives, and ldapr. */
static inline bool decode_is_atomic_class(uint32_t word)
{
    return (word & 0x3f200c00) == 0x38200000;
}

/* b and bl */
static inline bool decode_is_branch(uint32_t word)
{
    return (word & 0x7c000000) == 0x14000000;
}

/* b.cond */
static inline bool decode_is_conditional(uint32_t word)
{
    return (word & 0xff000010) == 0x54000000;
}

/* cbz and cbnz */
static inline bool decode_is_zero_test(uint32_t word)
{
    return (word & 0x7e000000) == 0x34000000;
}

/* tbz and tbnz */
static inline bool decode_is_bit_test(uint32_t word)
{
    return (word & 0x7e000000) == 0x36000000;
}

/* br, blr and ret, also with pointer authentication */
static inline bool decode_is_indirect(uint32_t word)
{
    return (word & 0xfe1f0000) == 0xd61f0000;
}

/* The target of any direct branch, in bytes from its start. */
static inline int64_t decode_distance(uint32_t word)
{
    return 4 * (decode_is_branch(word)     ? decode_signed(word, 25, 0)
                : decode_is_bit_test(word) ? decode_signed(word, 18, 5)
                                           : decode_signed(word, 23, 5));
}

#endif
