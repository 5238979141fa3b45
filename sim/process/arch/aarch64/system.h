/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The system registers that reveal the host, and their readings with `mrs`. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_SYSTEM_H
#define SQUALL_PROCESS_ARCH_AARCH64_SYSTEM_H

#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/arch/arch.h"

#define SYSTEM_MRS 0xd5 /* the highest byte of the instruction */

/* Its other bytes, for the target x0. */
enum system_register {
    SYSTEM_NONE,
    SYSTEM_MIDR = 0x380000,
    SYSTEM_MPIDR = 0x3800a0,
    SYSTEM_REVIDR = 0x3800c0,
    SYSTEM_PFR0 = 0x380400,
    SYSTEM_PFR1 = 0x380420,
    SYSTEM_ZFR0 = 0x380480,
    SYSTEM_SMFR0 = 0x3804a0,
    SYSTEM_DFR0 = 0x380500,
    SYSTEM_ISAR0 = 0x380600,
    SYSTEM_ISAR1 = 0x380620,
    SYSTEM_ISAR2 = 0x380640,
    SYSTEM_MMFR0 = 0x380700,
    SYSTEM_MMFR1 = 0x380720,
    SYSTEM_MMFR2 = 0x380740,
    SYSTEM_CTR = 0x3b0020,
    SYSTEM_DCZID = 0x3b00e0,
    SYSTEM_RNDR = 0x3b2400,
    SYSTEM_RNDRRS = 0x3b2420,
    SYSTEM_CNTFRQ = 0x3be000,
    SYSTEM_CNTVCT = 0x3be040,
    SYSTEM_CNTVCTSS = 0x3be0c0,
};

/* Blocks of 64 bytes, but `dc zva` is prohibited. It would clear a block of the host's size. */
#define SYSTEM_DCZID_VALUE 0x14

static inline uint32_t system_register_of(uint32_t word)
{
    return word & 0xffffe0;
}

/* The register whose reading has raised the signal, or SYSTEM_NONE. A replaced instruction raises
 * SIGILL, and a reading of the counter under PR_TSC_SIGSEGV raises SIGSEGV. */
static inline uint32_t system_faulted_at(const mcontext_t *machine, const siginfo_t *info)
{
    const bool is_trapped = info->si_signo == SIGSEGV && info->si_code == SI_KERNEL;
    if (info->si_signo != SIGILL && !is_trapped) {
        return SYSTEM_NONE;
    }
    const uint32_t word = arm_read_word(POINTER(const uint8_t, machine->pc));
    return word >> 24 == (is_trapped ? SYSTEM_MRS : ARM_EMULATED) ? system_register_of(word)
                                                                  : SYSTEM_NONE;
}

/* Completes the reading. */
static inline void system_finish(mcontext_t *machine, uint64_t value)
{
    const uint32_t target = decode_bits(arm_read_word(POINTER(const uint8_t, machine->pc)), 4, 0);
    if (target != DECODE_SP) {
        machine->regs[target] = value;
    }
    machine->pc += ARM_INSTRUCTION_BYTES;
}

#endif
