/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and replaces the readings of the registers in system.h. Instructions are aligned words, so
 * only data can look like one. Linkers for arm64 put all constants into the executable segment. */
#include "sim/process/arch/aarch64/system.h"
#include "sim/process/arch/cpu.h"

#include <string.h>

#define MOVE 0xd2800000 /* movz */
#define RET  0xd65f03c0
#define ISB  0xd5033fdf

#define LITERAL_BYTES 16 /* at most */
#define NEIGHBORS     8  /* words on either side */
#define NEAR          3  /* at this distance, a RET or an ISB is proof of code */
#define TYPICAL_CODE  13 /* neighbors; a third of all random words is typical */
#define TYPICAL_DATA  9

static bool is_sensitive(uint32_t word)
{
    static const uint32_t registers[] = {
        SYSTEM_MIDR,   SYSTEM_MPIDR,  SYSTEM_REVIDR,  SYSTEM_PFR0,  SYSTEM_PFR1,  SYSTEM_ZFR0,
        SYSTEM_SMFR0,  SYSTEM_DFR0,   SYSTEM_ISAR0,   SYSTEM_ISAR1, SYSTEM_ISAR2, SYSTEM_MMFR0,
        SYSTEM_MMFR1,  SYSTEM_MMFR2,  SYSTEM_CTR,     SYSTEM_DCZID, SYSTEM_RNDR,  SYSTEM_RNDRRS,
        SYSTEM_CNTFRQ, SYSTEM_CNTVCT, SYSTEM_CNTVCTSS};
    for (size_t i = 0; word >> 24 == SYSTEM_MRS && i < sizeof(registers) / sizeof(*registers);
         i++) {
        if (system_register_of(word) == registers[i]) {
            return true;
        }
    }
    return false;
}

size_t arch_find_sensitive(struct arch_code code, size_t from)
{
    from += -(uintptr_t)(code.bytes + from) % ARM_INSTRUCTION_BYTES;
    for (; from + ARM_INSTRUCTION_BYTES <= code.size; from += ARM_INSTRUCTION_BYTES) {
        if (is_sensitive(arm_read_word(code.bytes + from))) {
            return from;
        }
    }
    return code.size;
}

static bool is_typical(uint32_t word)
{
    static const struct {
        uint32_t mask;
        uint32_t value;
    } classes[] = {
        {0x1f800000, 0x11000000}, /* add and sub with a constant */
        {0x1f000000, 0x12000000}, /* logic with a constant, and mov */
        {0x1f800000, 0x13000000}, /* bit fields */
        {0x9f000000, 0x90000000}, /* adrp */
        {0x1e000000, 0x0a000000}, /* arithmetic and logic with registers */
        {0x1f000000, 0x1a000000}, /* conditional operations */
        {0x3a000000, 0x38000000}, /* loads and stores */
        {0x3a000000, 0x28000000}, /* the same of pairs */
        {0x7c000000, 0x34000000}, /* cbz and tbz */
        {0x7fc00000, 0x14000000}, /* b and bl, within 16 MiB */
        {0x7fc00000, 0x17c00000},
        {0xffc00000, 0xd5000000}, /* hints, barriers and system registers */
    };
    bool is_found = decode_is_conditional(word) || decode_is_indirect(word);
    for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++) {
        is_found = is_found || (word & classes[i].mask) == classes[i].value;
    }
    return is_found;
}

static bool is_literal_of(struct arch_code code, size_t at, struct arch_function function)
{
    for (size_t from = function.start; from < at; from += ARM_INSTRUCTION_BYTES) {
        const uint32_t word = arm_read_word(code.bytes + from);
        const size_t size = (size_t)ARM_INSTRUCTION_BYTES << decode_bits(word, 31, 30);
        if (decode_is_literal(word) && size <= LITERAL_BYTES &&
            at - (from + (size_t)decode_distance(word)) < size) {
            return true;
        }
    }
    return false;
}

/* musl and assembly code often have no unwind tables. Their neighbors then show what they are. */
enum arch_certainty arch_prove_sensitive(struct arch_code code, size_t at,
                                         struct arch_function function, struct arch_constants)
{
    uint32_t typical = 0;
    if (function.start < function.end) {
        return is_literal_of(code, at, function) ? CERTAINTY_NONE : CERTAINTY_PROVEN;
    }
    for (long distance = -NEIGHBORS; distance <= NEIGHBORS; distance++) {
        const size_t other = at + (size_t)(distance * ARM_INSTRUCTION_BYTES);
        if (distance == 0 || other > code.size - ARM_INSTRUCTION_BYTES) {
            continue;
        }
        const uint32_t word = arm_read_word(code.bytes + other);
        if ((word == RET || word == ISB) && distance >= -NEAR && distance <= NEAR) {
            return CERTAINTY_PROVEN;
        }
        typical += is_typical(word);
    }
    return typical >= TYPICAL_CODE  ? CERTAINTY_PROVEN
           : typical > TYPICAL_DATA ? CERTAINTY_POSSIBLE
                                    : CERTAINTY_NONE;
}

enum arch_sensitive arch_sensitive_kind(const uint8_t *instruction)
{
    return system_register_of(arm_read_word(instruction)) >= SYSTEM_RNDR ? SENSITIVE_ENTROPY
                                                                         : SENSITIVE_QUERY;
}

/* memset reads DCZID in each call, which is too often for a trap. */
void arch_replace_sensitive(uint8_t *instruction)
{
    const uint32_t word = arm_read_word(instruction);
    const uint32_t replacement = system_register_of(word) == SYSTEM_DCZID
                                     ? MOVE | SYSTEM_DCZID_VALUE << 5 | decode_bits(word, 4, 0)
                                     : ARM_EMULATED << 24 | decode_bits(word, 23, 0);
    memcpy(instruction, &replacement, sizeof(replacement));
}

/* Runtimes for arm64 take the CPU's features from the auxiliary vector, and generate no queries. */
void arch_replace_generated(uint8_t *, size_t, size_t)
{
}
