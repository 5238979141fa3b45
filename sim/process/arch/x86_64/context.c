/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Switches between the threads of one process. They never run in parallel, so they share one real
 * thread, and a switch needs no help from the host's scheduler. A thread is always suspended inside
 * the library: a trap has saved all of its registers, or it has made a function call. */
#include "sim/process/preload/core/kernel.h"

#include <asm/hwcap2.h>
#include <asm/prctl.h>

#define SAVED_REGISTERS 6

/* The state that a function call preserves, apart from the integer registers. */
struct environment {
    struct context_bases bases;
    uint32_t sse;
    uint32_t x87[7];
};

/* Continues on another stack, where it returns `value`. */
uint32_t context_swap(void **own_stack, void *other_stack, uint32_t value);

__asm__(".pushsection .text\n"
        ".globl context_swap; .hidden context_swap; .type context_swap, @function\n"
        "context_swap:\n"
        "    .irp name, rbp, rbx, r12, r13, r14, r15; push %\\name; .endr\n"
        "    mov %rsp, (%rdi); mov %rsi, %rsp\n"
        "    .irp name, r15, r14, r13, r12, rbx, rbp; pop %\\name; .endr\n"
        "    mov %edx, %eax; ret\n"
        ".popsection");

static bool has_base_instructions;

void context_begin(const Elf64_auxv_t *vector)
{
    for (; vector->a_type != AT_NULL; vector++) {
        if (vector->a_type == AT_HWCAP2) {
            has_base_instructions = (vector->a_un.a_val & HWCAP2_FSGSBASE) != 0;
        }
    }
}

struct context_bases context_bases(void)
{
    struct context_bases bases = {0, 0};
    if (has_base_instructions) {
        __asm__ volatile("rdfsbase %0; rdgsbase %1" : "=r"(bases.fs), "=r"(bases.gs));
    } else {
        REAL(SYS_arch_prctl, ARCH_GET_FS, ARG(&bases.fs));
        REAL(SYS_arch_prctl, ARCH_GET_GS, ARG(&bases.gs));
    }
    return bases;
}

static void set_bases(struct context_bases bases)
{
    if (has_base_instructions) {
        __asm__ volatile("wrfsbase %0; wrgsbase %1" : : "r"(bases.fs), "r"(bases.gs) : "memory");
    } else {
        REAL(SYS_arch_prctl, ARCH_SET_FS, bases.fs);
        REAL(SYS_arch_prctl, ARCH_SET_GS, bases.gs);
    }
}

void context_mask_samples(int how)
{
    const uint64_t signals = SIGNAL_BIT(SHM_SAMPLE_SIGNAL);
    REAL(SYS_rt_sigprocmask, how, ARG(&signals), 0, sizeof(signals));
}

void context_prepare(uint32_t slot, void *entry)
{
    thread_privates[slot].suspended = (uint64_t *)entry - SAVED_REGISTERS;
}

void context_enter(uint32_t slot, struct context_bases bases)
{
    const stack_t stack = trap_stack(slot);
    const long error = REAL(SYS_sigaltstack, ARG(&stack));
    SHM_ASSERT(error == 0);
    set_bases(bases);
    if (__atomic_load_n(&shm->is_sampling, __ATOMIC_SEQ_CST) != 0) {
        context_mask_samples(SIG_UNBLOCK);
    }
}

/* Until context_enter has changed the signal stack, a late sample would overwrite the frames of the
 * suspended thread. squall sets `is_sampling` before it reads `running`, which is 0 here. */
uint32_t context_switch(uint32_t from, uint32_t to, uint32_t value)
{
    struct environment saved = {.bases = context_bases()};
    SHM_ASSERT(has_turn() && shm->running == 0);
    __atomic_thread_fence(__ATOMIC_SEQ_CST);
    if (__atomic_load_n(&shm->is_sampling, __ATOMIC_SEQ_CST) != 0) {
        context_mask_samples(SIG_BLOCK);
    }
    __asm__ volatile("stmxcsr %0; fnstenv %1" : "=m"(saved.sse), "=m"(saved.x87));
    value = context_swap(&thread_privates[from].suspended, thread_privates[to].suspended, value);
    __asm__ volatile("ldmxcsr %0; fldenv %1" : : "m"(saved.sse), "m"(saved.x87));
    context_enter(from, saved.bases);
    return value;
}
