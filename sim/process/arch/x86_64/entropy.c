/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Emulates rdrand and rdseed, which sensitive.c has replaced. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/sensitive.h"

#define STATUS_FLAGS 0x8d5 /* overflow, sign, zero, adjust, parity and carry */
#define CARRY_FLAG   1

bool arch_reads_entropy(const mcontext_t *machine, const siginfo_t *info)
{
    if (info->si_signo != SIGILL) {
        return false;
    }
    const uint8_t *code = POINTER(const uint8_t, arch_instruction_pointer(machine));
    code += x86_prefix_bytes(code);
    return x86_was_random(code);
}

void arch_finish_entropy(mcontext_t *machine, uint64_t value)
{
    static const uint8_t names[16] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP,
                                      REG_RSI, REG_RDI, REG_R8,  REG_R9,  REG_R10, REG_R11,
                                      REG_R12, REG_R13, REG_R14, REG_R15};
    greg_t *registers = machine->gregs;
    const uint8_t *code = POINTER(const uint8_t, arch_instruction_pointer(machine));
    const size_t prefixes = x86_prefix_bytes(code);
    const uint8_t rex =
        prefixes > 0 && code[prefixes - 1] != X86_OPERAND_SIZE ? code[prefixes - 1] : 0;
    greg_t *target = &registers[names[(rex & 1) << 3 | (code[prefixes + 2] & 7)]];
    *target = (rex & 8) != 0                ? (greg_t)value
              : code[0] == X86_OPERAND_SIZE ? (*target & ~(greg_t)UINT16_MAX) | (uint16_t)value
                                            : (uint32_t)value;
    registers[REG_EFL] = (registers[REG_EFL] & ~(greg_t)STATUS_FLAGS) | CARRY_FLAG;
    registers[REG_RIP] += (greg_t)prefixes + 3;
}
