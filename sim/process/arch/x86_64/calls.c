/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/arch/calls.h"

#include "sim/process/arch/arch.h"
#include "sim/process/arch/flow.h"
#include "sim/process/arch/step.h"
#include "sim/process/arch/x86_64/decode.h"

#define CALL     0xe8
#define JUMP     0xe9
#define INDIRECT 0xff
#define REX_B    0x41  /* a prefix */
#define BND      0xf2  /* a prefix */
#define BACKWARD 0x400 /* the direction flag */

struct arch_callee arch_callee_of(const uint8_t *code, uint64_t address, mcontext_t *machine)
{
    const struct instruction instruction = decode_instruction(code);
    const uint64_t end = address + instruction.size;
    const uint8_t modrm = instruction.opcode == INDIRECT ? code[instruction.modrm_at] : 0;
    if (code[0] == CALL || code[0] == JUMP) {
        return (struct arch_callee){.address = end + (uint64_t)decode_offset(code + 1)};
    }
    if (modrm == 0x15 || modrm == 0x25) { /* relative to rip */
        return (struct arch_callee){.slot = end + (uint64_t)arch_flow_of(code).offset};
    }
    if ((modrm & ~7U) == 0xd0 && machine != NULL) {
        const bool is_extended =
            instruction.size > 2 && (code[instruction.size - 3] & 0xf1) == REX_B;
        const uint32_t index = (modrm & 7U) + (is_extended ? 8 : 0);
        return (struct arch_callee){.address = *arch_step_register(machine, index)};
    }
    return (struct arch_callee){0};
}

uint64_t arch_stub_slot(const uint8_t *code, uint64_t address)
{
    uint32_t at = memcmp(code, "\xf3\x0f\x1e\xfa", 4) == 0 ? 4 : 0; /* endbr64 */
    at += code[at] == BND;
    return code[at] == INDIRECT && code[at + 1] == 0x25
               ? address + at + 6 + (uint64_t)decode_offset(code + at + 2)
               : 0;
}

uint64_t *arch_argument(mcontext_t *machine, uint32_t index)
{
    static const int names[] = {REG_RDI, REG_RSI, REG_RDX, REG_RCX};
    return (uint64_t *)&machine->gregs[names[index]];
}

uint64_t arch_block_size(const uint8_t *code, const mcontext_t *machine)
{
    const bool is_forward = (machine->gregs[REG_EFL] & BACKWARD) == 0;
    return is_forward ? decode_element_size(code) * (uint64_t)machine->gregs[REG_RCX] : 0;
}

/* An element takes one access, so that a fault leaves it unchanged. */
void arch_copy_block(const uint8_t *code, mcontext_t *machine, uint64_t size)
{
    const uint32_t element = decode_element_size(code);
    volatile greg_t *registers = machine->gregs;
    for (uint64_t done = 0; done < size; done += element) {
        greg_t to = registers[REG_RDI];
        greg_t from = registers[REG_RSI];
        /* NOLINTNEXTLINE(bugprone-branch-clone): the instructions differ */
        if (element == 1) {
            __asm__ volatile("movsb" : "+D"(to), "+S"(from) : : "memory");
        } else if (element == 4) {
            __asm__ volatile("movsl" : "+D"(to), "+S"(from) : : "memory");
        } else {
            __asm__ volatile("movsq" : "+D"(to), "+S"(from) : : "memory");
        }
        registers[REG_RDI] = to;
        registers[REG_RSI] = from;
        registers[REG_RCX]--;
    }
}
