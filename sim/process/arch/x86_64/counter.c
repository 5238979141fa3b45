/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Emulates rdtsc and rdtscp, which fault under PR_TSC_SIGSEGV. */
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_base.h"

#include <sys/prctl.h>

#define RDTSC_BYTES  2
#define RDTSCP_BYTES 3

bool arch_hide_counter(bool is_inherited)
{
    return is_inherited || REAL(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) == 0;
}

/* The length of the instruction; 0: it is another one. */
static int counter_bytes(const mcontext_t *machine)
{
    const uint8_t *code = POINTER(const uint8_t, arch_instruction_pointer(machine));
    if (arch_instruction_pointer(machine) >> 47 != 0 || code[0] != 0x0f) {
        return 0;
    }
    if (code[1] == 0x31) {
        return RDTSC_BYTES;
    }
    return code[1] == 0x01 && code[2] == 0xf9 ? RDTSCP_BYTES : 0;
}

bool arch_reads_counter(const mcontext_t *machine, const siginfo_t *info)
{
    if (info->si_signo == SIGILL) { /* the virtual CPU has rdtscp even if the host does not */
        return counter_bytes(machine) == RDTSCP_BYTES;
    }
    return info->si_signo == SIGSEGV && info->si_code == SI_KERNEL && counter_bytes(machine) != 0;
}

void arch_finish_counter(mcontext_t *machine, uint64_t value)
{
    greg_t *registers = machine->gregs;
    const int bytes = counter_bytes(machine);
    SHM_ASSERT(bytes != 0);
    registers[REG_RAX] = (greg_t)(value & UINT32_MAX);
    registers[REG_RDX] = (greg_t)(value >> 32);
    registers[REG_RCX] = bytes == RDTSCP_BYTES ? 0 : registers[REG_RCX];
    registers[REG_RIP] += bytes;
}
