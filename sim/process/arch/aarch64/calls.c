/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/arch/calls.h"

#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/arch/arch.h"
#include "sim/process/arch/flow.h"
#include "sim/process/arch/step.h"

#define BTI_C  0xd503245f
#define BR_X17 0xd61f0220

struct arch_callee arch_callee_of(const uint8_t *code, uint64_t address, mcontext_t *machine)
{
    const uint32_t word = arm_read_word(code);
    if (decode_is_branch(word)) {
        return (struct arch_callee){.address = address + (uint64_t)decode_distance(word)};
    }
    if (arch_flow_of(code).is_call && machine != NULL) {
        return (struct arch_callee){.address =
                                        *arch_step_register(machine, decode_bits(word, 9, 5))};
    }
    return (struct arch_callee){0};
}

/* An entry is `adrp x16; ldr x17, [x16, offset]; add x16, x16, offset; br x17`. */
uint64_t arch_stub_slot(const uint8_t *code, uint64_t address)
{
    const uint32_t at = arm_read_word(code) == BTI_C ? ARM_INSTRUCTION_BYTES : 0;
    const uint32_t page = arm_read_word(code + at);
    const uint32_t load = arm_read_word(code + at + 4);
    if ((page & 0x9f00001f) != 0x90000010 || (load & 0xffc003ff) != 0xf9400211 ||
        arm_read_word(code + at + 12) != BR_X17) {
        return 0;
    }
    const int64_t pages = (4 * decode_signed(page, 23, 5)) + decode_bits(page, 30, 29);
    return ((((address + at) >> 12) + (uint64_t)pages) << 12) +
           (8 * (uint64_t)decode_bits(load, 21, 10));
}

uint64_t *arch_argument(mcontext_t *machine, uint32_t index)
{
    return arch_step_register(machine, index);
}

/* The virtual CPU has no instructions that copy a block. */
uint64_t arch_block_size(const uint8_t *, const mcontext_t *)
{
    return 0;
}

void arch_copy_block(const uint8_t *, mcontext_t *, uint64_t)
{
}
