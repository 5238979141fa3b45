/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Switches between stacks, and between the thread-local storage of threads. */
#include "sim/process/arch/arch.h"
#include "sim/process/shm/shm_base.h"

#include <asm/hwcap2.h>
#include <asm/prctl.h>

#define SAVED_REGISTERS 6
#define VECTOR_STATE    0xe7 /* the x87, SSE, AVX and AVX-512 registers */
#define VECTOR_BYTES    4096
#define HEADER_AT       512
#define HEADER_BYTES    64

/* The state that a function call preserves, apart from the integer registers. */
struct environment {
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
bool x86_has_patched_calls;

void arch_begin(const Elf64_auxv_t *vector)
{
    for (; vector->a_type != AT_NULL; vector++) {
        if (vector->a_type == AT_HWCAP2) {
            has_base_instructions = (vector->a_un.a_val & HWCAP2_FSGSBASE) != 0;
        }
    }
}

struct arch_bases arch_get_bases(void)
{
    struct arch_bases bases = {0, 0};
    if (has_base_instructions) {
        __asm__ volatile("rdfsbase %0; rdgsbase %1" : "=r"(bases.fs), "=r"(bases.gs));
    } else {
        REAL(SYS_arch_prctl, ARCH_GET_FS, ARG(&bases.fs));
        REAL(SYS_arch_prctl, ARCH_GET_GS, ARG(&bases.gs));
    }
    return bases;
}

void arch_set_bases(struct arch_bases bases)
{
    if (has_base_instructions) {
        __asm__ volatile("wrfsbase %0; wrgsbase %1" : : "r"(bases.fs), "r"(bases.gs) : "memory");
    } else {
        REAL(SYS_arch_prctl, ARCH_SET_FS, bases.fs);
        REAL(SYS_arch_prctl, ARCH_SET_GS, bases.gs);
    }
}

struct arch_bases arch_bases_with_tls(struct arch_bases bases, long tls)
{
    return (struct arch_bases){tls, bases.gs};
}

uint64_t arch_thread_pointer(struct arch_bases bases)
{
    return (uint64_t)bases.fs;
}

void *arch_prepare(struct arch_start *start)
{
    SHM_ASSERT(start->entry == arch_start_entry && (uintptr_t)start % 16 == 0);
    return (uint64_t *)start - SAVED_REGISTERS;
}

/* A patched call has not saved these registers, and the next thread may change them. */
__attribute__((noinline)) static uint32_t switch_vectors(void **own, void *other, uint32_t value)
{
    alignas(64) uint8_t saved[VECTOR_BYTES];
    memset(saved + HEADER_AT, 0, HEADER_BYTES);
    __asm__ volatile("xsave64 %0" : "+m"(saved) : "a"(VECTOR_STATE), "d"(0));
    value = context_swap(own, other, value);
    __asm__ volatile("xrstor64 %0" : : "m"(saved), "a"(VECTOR_STATE), "d"(0));
    return value;
}

uint32_t arch_switch(void **own, void *other, uint32_t value)
{
    struct environment saved;
    SHM_ASSERT(other != NULL);
    if (x86_has_patched_calls) {
        return switch_vectors(own, other, value);
    }
    __asm__ volatile("stmxcsr %0; fnstenv %1" : "=m"(saved.sse), "=m"(saved.x87));
    value = context_swap(own, other, value);
    __asm__ volatile("ldmxcsr %0; fldenv %1" : : "m"(saved.sse), "m"(saved.x87));
    return value;
}
