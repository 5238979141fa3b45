/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the instructions through which a thread can affect others: calls, and accesses to memory
 * outside its stack frame. */
#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/arch/arch.h"
#include "sim/process/arch/flow.h"

#define SVC              0xd4000001
#define BR               0xd61f0000
#define TABLE_JUMP_BYTES 12 /* from the `adr` to the `br` */

enum indirect_kind { INDIRECT_JUMP, INDIRECT_CALL, INDIRECT_RETURN };

static bool is_call(uint32_t word)
{
    return (decode_is_branch(word) && decode_bit(word, 31)) ||
           (decode_is_indirect(word) && decode_bits(word, 23, 21) == INDIRECT_CALL);
}

/* A signal before it makes it fail, so a pause there is the same as one before its load. */
static bool is_exclusive_store(uint32_t word)
{
    const bool is_pair_swap = decode_bit(word, 21) && !decode_bit(word, 31);
    return decode_is_exclusive_class(word) && decode_bits(word, 23, 22) == 0 && !is_pair_swap;
}

static bool is_shared(uint32_t word, bool has_frame)
{
    const uint32_t base = decode_bits(word, 9, 5);
    if (!decode_is_access(word) || decode_is_literal(word) || is_exclusive_store(word)) {
        return is_call(word);
    }
    return base != DECODE_SP && (base != DECODE_FRAME || !has_frame);
}

void arch_walk(struct arch_walk *walk, const uint8_t code[ARCH_WALK_BYTES])
{
    const uint32_t word = arm_read_word(code);
    walk->size = word == SVC ? 0 : ARM_INSTRUCTION_BYTES;
    /* x29 becomes sp plus or minus a constant. */
    walk->has_frame = walk->has_frame || (word & 0xbf8003ff) == 0x910003fd;
    walk->is_shared = is_shared(word, walk->has_frame);
}

bool arch_is_atomic(const uint8_t *code)
{
    const uint32_t word = arm_read_word(code);
    const bool is_only_ordered = decode_bit(word, 23) && !decode_bit(word, 21); /* ldar, stlr */
    const bool is_ldapr = decode_bits(word, 15, 12) == 0xc;
    return decode_is_exclusive_class(word) ? !is_only_ordered
                                           : decode_is_atomic_class(word) && !is_ldapr;
}

/* An `adr` may point to data, unless it is the base of the targets of a jump through a table. */
static bool takes_data_address(const uint8_t *code)
{
    bool is_data = (arm_read_word(code) & 0x9f000000) == 0x10000000;
    for (size_t at = ARM_INSTRUCTION_BYTES; is_data && at <= TABLE_JUMP_BYTES;
         at += ARM_INSTRUCTION_BYTES) {
        is_data = (arm_read_word(code + at) & 0xfffffc1f) != BR;
    }
    return is_data;
}

struct arch_flow arch_flow_of(const uint8_t *code)
{
    const uint32_t word = arm_read_word(code);
    const bool is_trap = word >> 16 == 0 || (word & 0xffe0001f) == 0xd4200000; /* udf, brk */
    struct arch_flow flow = {.is_last = is_trap, .is_call = is_call(word)};
    if (flow.is_call) {
        return flow;
    }
    if (takes_data_address(code)) {
        flow.target = ARCH_TARGET_OPERAND;
        flow.offset = decode_distance(word) + decode_bits(word, 30, 29) - ARM_INSTRUCTION_BYTES;
    } else if (decode_is_indirect(word)) {
        flow.is_last = true;
        flow.target =
            decode_bits(word, 23, 21) == INDIRECT_JUMP ? ARCH_TARGET_COMPUTED : ARCH_TARGET_NONE;
    } else if (decode_is_branch(word) || decode_is_conditional(word) || decode_is_zero_test(word) ||
               decode_is_bit_test(word) || decode_is_literal(word)) {
        flow.is_last = decode_is_branch(word);
        flow.target = decode_is_literal(word) ? ARCH_TARGET_OPERAND : ARCH_TARGET_JUMP;
        flow.offset = decode_distance(word) - ARM_INSTRUCTION_BYTES;
    }
    return flow;
}

uintptr_t arch_find_call(uintptr_t return_address)
{
    return return_address - ARM_INSTRUCTION_BYTES;
}
