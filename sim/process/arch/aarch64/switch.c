/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Switches between stacks, and between the thread-local storage of threads. */
#include "sim/process/arch/aarch64/assembly.h"
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_base.h"

/* What arch_switch saves. */
struct suspended {
    uint64_t x29;
    uint64_t x30;
    uint64_t others[18];
    uint64_t fpcr;
    uint64_t fpsr;
};
static_assert(sizeof(struct suspended) == 176, "arch_switch repeats the layout");

__asm__(".pushsection .text\n"
        "function arch_switch\n"
        "    sub sp, sp, 176; preserved stp, sp; mrs x9, fpcr; mrs x10, fpsr\n"
        "    stp x9, x10, [sp, 160]; mov x9, sp; str x9, [x0]; mov sp, x1\n"
        "    ldp x9, x10, [sp, 160]; msr fpcr, x9; msr fpsr, x10\n"
        "    preserved ldp, sp; add sp, sp, 176; mov w0, w2; ret\n"
        ".popsection");

void arch_begin(const Elf64_auxv_t *)
{
}

struct arch_bases arch_get_bases(void)
{
    struct arch_bases bases = {0};
    __asm__ volatile("mrs %0, tpidr_el0" : "=r"(bases.tpidr));
    return bases;
}

void arch_set_bases(struct arch_bases bases)
{
    __asm__ volatile("msr tpidr_el0, %0" : : "r"(bases.tpidr) : "memory");
}

struct arch_bases arch_bases_with_tls(struct arch_bases bases, long tls)
{
    bases.tpidr = tls;
    return bases;
}

uint64_t arch_thread_pointer(struct arch_bases bases)
{
    return (uint64_t)bases.tpidr;
}

void *arch_prepare(struct arch_start *start)
{
    SHM_ASSERT(start->entry == arch_start_entry && (uintptr_t)start % 16 == 0);
    struct suspended *saved = POINTER(struct suspended, (uintptr_t)start - sizeof(*saved));
    *saved = (struct suspended){.x30 = (uintptr_t)start->entry};
    return saved;
}
