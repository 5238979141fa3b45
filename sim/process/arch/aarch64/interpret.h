/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interprets the integer instructions of ordinary loops, and records their data flow. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_INTERPRET_H
#define SQUALL_PROCESS_ARCH_AARCH64_INTERPRET_H

#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/arch/step.h"

/* One instruction. The functions below change only this struct and, if `is_real`, memory. */
struct interpreter {
    uint32_t word;
    uint64_t registers[STEP_REGISTERS]; /* the last is sp */
    uint64_t next;                      /* the address of the next instruction */
    uint32_t flags;                     /* as in pstate */
    uint64_t exclusive;                 /* the address that the latest exclusive load has read */
    bool is_real;                       /* else loads give 0 */
    uint64_t second;                    /* the address of the second word that a pair loads */
    struct step *step;
};

/* The register in the 5 bits from `low` on. Number 31 is zero, except with `_or_sp`. */
static inline uint64_t interpret_get_or_sp(struct interpreter *own, int low)
{
    const uint32_t number = decode_bits(own->word, low + 4, low);
    own->step->used |= UINT64_C(1) << number;
    return own->registers[number];
}

static inline uint64_t interpret_get(struct interpreter *own, int low)
{
    return decode_bits(own->word, low + 4, low) != DECODE_SP ? interpret_get_or_sp(own, low) : 0;
}

static inline void interpret_set(struct interpreter *own, int low, uint64_t value)
{
    const uint32_t number = decode_bits(own->word, low + 4, low);
    if (number != DECODE_SP) {
        own->registers[number] = value;
    }
}

/* The lowest `bits` of a value, from 1 to 64. */
static inline uint64_t interpret_cut(uint64_t value, uint32_t bits)
{
    return value << (64 - bits) >> (64 - bits);
}

static inline uint64_t interpret_extend_sign(uint64_t value, uint32_t bits)
{
    return (uint64_t)((int64_t)(value << (64 - bits)) >> (64 - bits));
}

/* The register in the bits 16 to 20, extended as the bits 13 to 15 say. */
static inline uint64_t interpret_get_extended(struct interpreter *own)
{
    const uint32_t bits = 8U << decode_bits(own->word, 14, 13);
    const uint64_t value = interpret_get(own, 16);
    return decode_bit(own->word, 15) ? interpret_extend_sign(value, bits)
                                     : interpret_cut(value, bits);
}

/* Each returns false if it does not know the instruction. The struct is then void. */
bool interpret_arithmetic(struct interpreter *own);
bool interpret_access(struct interpreter *own);

/* Tests the flags for a condition code. */
bool interpret_holds(struct interpreter *own, uint32_t condition);

#endif
