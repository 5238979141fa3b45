/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constants, types and inline functions of arch.h for arm64. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_MACHINE_H
#define SQUALL_PROCESS_ARCH_AARCH64_MACHINE_H

#include "sim/process/arch/call.h"

#include <elf.h>
#include <linux/audit.h>
#include <signal.h>
#include <ucontext.h>

#define ARCH_NAME         "aarch64" /* as in uname(2) */
#define ARCH_TITLE        "arm64"
#define ARCH_ELF_MACHINE  EM_AARCH64
#define ARCH_AUDIT        AUDIT_ARCH_AARCH64
#define ARCH_LINKER       "ld-linux-aarch64.so.1"
#define ARCH_LIBRARY_PATH "/lib/aarch64-linux-gnu:/usr/lib/aarch64-linux-gnu:/lib64:/usr/lib64"
#define ARCH_ALIGNS_STACK /* the CPU enforces the alignment */

#define ARCH_SYSCALL_BYTES    4
#define ARCH_CLONE_TLS        3
#define ARCH_CLONE_CHILD_TID  4
#define ARCH_LARGE_FILE       0400000
#define ARCH_MAP_LOW          0
#define ARCH_SIGNAL_STACK_MIN 5120
#define ARCH_VDSO_PREFIX      "__kernel_"
#define ARCH_VDSO_VERSION     "LINUX_2.6.39"
#define ARCH_VDSO_HASH        0x75fcb89

/* Every word with one of these highest bytes is an unallocated instruction, and raises SIGILL. */
#define ARCH_BREAKPOINT    0x06
#define ARM_EMULATED       0x02 /* replaces the highest byte of an `mrs` */
#define ARCH_BREAKPOINT_AT 3

#define ARCH_SPIN_HINT_BYTES 4
#define ARCH_SPIN_HINT_BYTE  0xd5

#define ARCH_REGISTERS        32
#define ARCH_INTERPRETS_STEPS true
#define ARM_INSTRUCTION_BYTES 4

/* Clang has no __builtin_setjmp for this CPU. */
#define ARCH_JUMP_WORDS 21
#define ARCH_SET_JUMP   arm_set_jump
#define ARCH_LONG_JUMP  arm_long_jump
__attribute__((returns_twice)) int arm_set_jump(void **buffer);
[[noreturn]] void arm_long_jump(void **buffer, int value);

struct arch_bases {
    long tpidr;
};

/* The part of ucontext_t that the kernel uses. */
struct arch_context {
    unsigned long flags;
    void *link;
    stack_t stack;
    uint64_t mask;
    uint8_t unused[128]; /* libc's larger sigset_t, and the padding */
    mcontext_t machine;
};

static inline uint32_t arm_read_word(const uint8_t *code)
{
    uint32_t word = 0;
    __builtin_memcpy(&word, code, sizeof(word));
    return word;
}

static inline long arch_call_number(const siginfo_t *info)
{
    return info->si_arch == ARCH_AUDIT ? info->si_syscall : -1;
}

static inline struct syscall_args arch_call_args(const mcontext_t *machine)
{
    struct syscall_args args;
    __builtin_memcpy(args.arg, machine->regs, sizeof(args.arg));
    return args;
}

static inline void arch_set_result(mcontext_t *machine, long result)
{
    machine->regs[0] = (uint64_t)result;
}

static inline void arch_rewind_call(mcontext_t *machine, long number)
{
    (void)number; /* it is still in x8 */
    machine->pc -= ARCH_SYSCALL_BYTES;
}

static inline uintptr_t arch_instruction_pointer(const mcontext_t *machine)
{
    return machine->pc;
}

static inline void arch_set_instruction_pointer(mcontext_t *machine, uintptr_t address)
{
    machine->pc = address;
}

static inline uintptr_t arch_breakpoint_address(const mcontext_t *machine, const siginfo_t *info)
{
    return info->si_signo == SIGILL &&
                   POINTER(const uint8_t, machine->pc)[ARCH_BREAKPOINT_AT] == ARCH_BREAKPOINT
               ? machine->pc
               : 0;
}

static inline void arch_raise_breakpoint(uintptr_t value)
{
    __asm__ volatile("mov x0, %0; .inst %c1"
                     :
                     : "r"(value), "i"(ARCH_BREAKPOINT << 24)
                     : "x0", "memory");
}

/* `yield`, or `isb`, which Rust and several databases prefer because it takes longer. A signal has
 * the effect of an `isb`, so that instruction can be skipped too. */
static inline bool arch_may_be_spin_hint(const uint8_t *code)
{
    const uint32_t rest = arm_read_word(code) & 0xffffff;
    return rest == 0x03203f || rest == 0x033fdf;
}

static inline uintptr_t arch_stack_pointer(const mcontext_t *machine)
{
    return machine->sp;
}

static inline void arch_set_stack_pointer(mcontext_t *machine, uintptr_t stack)
{
    machine->sp = stack;
}

static inline void arch_redirect(mcontext_t *machine, void (*function)(void), uintptr_t top)
{
    machine->sp = top & ~(uintptr_t)15;
    machine->pc = (uintptr_t)function;
}

/* No cache line is shorter than the step. */
static inline void arch_publish_code(const void *code, size_t size)
{
    const uintptr_t start = (uintptr_t)code & ~(uintptr_t)15;
    for (uintptr_t at = start; at < (uintptr_t)code + size; at += 16) {
        __asm__ volatile("dc cvau, %0; dsb ish; ic ivau, %0" : : "r"(at) : "memory");
    }
    __asm__ volatile("dsb ish; isb" : : : "memory");
}

[[noreturn]] void arm_enter_program(void *stack, uint64_t entry);

[[noreturn]] static inline void arch_enter_program(void *stack, uint64_t entry)
{
    arm_enter_program(stack, entry);
}

#endif
