/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Emulates readings of the virtual counter and of random numbers, which sensitive.c has replaced.
 */
#include "sim/process/arch/aarch64/system.h"

#include <sys/prctl.h>

/* Only Linux 6.12 and later have this setting, which catches readings in generated code too. */
bool arch_hide_counter(bool is_inherited)
{
    (void)is_inherited; /* execve(2) may reset it */
    REAL(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
    return true;
}

bool arch_reads_counter(const mcontext_t *machine, const siginfo_t *info)
{
    const uint32_t name = system_faulted_at(machine, info);
    return name == SYSTEM_CNTVCT || name == SYSTEM_CNTVCTSS;
}

void arch_finish_counter(mcontext_t *machine, uint64_t value)
{
    system_finish(machine, value);
}

bool arch_reads_entropy(const mcontext_t *machine, const siginfo_t *info)
{
    const uint32_t name = system_faulted_at(machine, info);
    return name == SYSTEM_RNDR || name == SYSTEM_RNDRRS;
}

/* Cleared flags mean success. */
void arch_finish_entropy(mcontext_t *machine, uint64_t value)
{
    system_finish(machine, value);
    machine->pstate &= ~(uint64_t)DECODE_FLAGS;
}
