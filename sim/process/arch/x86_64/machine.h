/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constants, types and inline functions of arch.h for x86-64. */
#ifndef SQUALL_PROCESS_ARCH_X86_64_MACHINE_H
#define SQUALL_PROCESS_ARCH_X86_64_MACHINE_H

#include "sim/process/arch/call.h"

#include <elf.h>
#include <linux/audit.h>
#include <signal.h>
#include <ucontext.h>

#define ARCH_NAME         "x86_64" /* as in uname(2) */
#define ARCH_TITLE        "x86-64"
#define ARCH_ELF_MACHINE  EM_X86_64
#define ARCH_AUDIT        AUDIT_ARCH_X86_64
#define ARCH_LINKER       "ld-linux-x86-64.so.2"
#define ARCH_LIBRARY_PATH "/lib/x86_64-linux-gnu:/usr/lib/x86_64-linux-gnu:/lib64:/usr/lib64"
/* For a function whose callers do not align the stack as the C ABI requires. */
#define ARCH_ALIGNS_STACK __attribute__((force_align_arg_pointer))

/* The parts of Linux's interface that differ between CPUs. */
#define ARCH_SYSCALL_BYTES    2 /* of the instruction */
#define ARCH_CLONE_TLS        4 /* the positions of two arguments of clone(2) */
#define ARCH_CLONE_CHILD_TID  3
#define ARCH_LARGE_FILE       0100000 /* the kernel's O_LARGEFILE; libc's is 0 */
#define ARCH_MAP_LOW          0x40    /* MAP_32BIT, or 0 */
#define ARCH_SIGNAL_STACK_MIN 2048    /* the kernel's MINSIGSTKSZ */
#define ARCH_VDSO_PREFIX      "__vdso_"
#define ARCH_VDSO_VERSION     "LINUX_2.6"
#define ARCH_VDSO_HASH        0x3ae75f6 /* the ELF hash of that version */

#define ARCH_BREAKPOINT    0xcc /* int3 */
#define ARCH_BREAKPOINT_AT 0

#define ARCH_SPIN_HINT_BYTES 2 /* pause */
#define ARCH_SPIN_HINT_BYTE  0xf3

#define ARCH_REGISTERS        16    /* general ones */
#define ARCH_INTERPRETS_STEPS false /* see step.h */

/* As setjmp(3) and longjmp(3), with an array of this many pointers. */
#define ARCH_JUMP_WORDS 5
#define ARCH_SET_JUMP   __builtin_setjmp
#define ARCH_LONG_JUMP  __builtin_longjmp

/* True once a call is patched. The CPU then has xsave. */
extern bool x86_has_patched_calls;

struct arch_bases {
    long fs;
    long gs;
};

/* The part of ucontext_t that the kernel uses. */
struct arch_context {
    unsigned long flags;
    void *link;
    stack_t stack;
    mcontext_t machine;
    uint64_t mask;
};

static inline long arch_call_number(const siginfo_t *info)
{
    return info->si_arch == ARCH_AUDIT ? info->si_syscall : -1;
}

static inline struct syscall_args arch_call_args(const mcontext_t *machine)
{
    const greg_t *registers = machine->gregs;
    return (struct syscall_args){{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                  registers[REG_R10], registers[REG_R8], registers[REG_R9]}};
}

static inline void arch_set_result(mcontext_t *machine, long result)
{
    machine->gregs[REG_RAX] = result;
}

static inline void arch_rewind_call(mcontext_t *machine, long number)
{
    machine->gregs[REG_RAX] = number;
    machine->gregs[REG_RIP] -= ARCH_SYSCALL_BYTES;
}

static inline uintptr_t arch_instruction_pointer(const mcontext_t *machine)
{
    return (uintptr_t)machine->gregs[REG_RIP];
}

static inline void arch_set_instruction_pointer(mcontext_t *machine, uintptr_t address)
{
    machine->gregs[REG_RIP] = (greg_t)address;
}

static inline uintptr_t arch_breakpoint_address(const mcontext_t *machine, const siginfo_t *info)
{
    return info->si_signo == SIGTRAP && info->si_code == SI_KERNEL
               ? arch_instruction_pointer(machine) - 1
               : 0;
}

static inline void arch_raise_breakpoint(uintptr_t value)
{
    __asm__ volatile("int3" : : "D"(value) : "memory");
}

static inline bool arch_may_be_spin_hint(const uint8_t *code)
{
    return code[1] == 0x90;
}

static inline uintptr_t arch_stack_pointer(const mcontext_t *machine)
{
    return (uintptr_t)machine->gregs[REG_RSP];
}

static inline void arch_set_stack_pointer(mcontext_t *machine, uintptr_t stack)
{
    machine->gregs[REG_RSP] = (greg_t)stack;
}

static inline void arch_redirect(mcontext_t *machine, void (*function)(void), uintptr_t top)
{
    arch_set_stack_pointer(machine, (top & ~(uintptr_t)15) - 8);
    machine->gregs[REG_RIP] = ARG(function);
}

/* The CPU keeps its caches coherent. */
static inline void arch_publish_code(const void *, size_t)
{
}

[[noreturn]] static inline void arch_enter_program(void *stack, uint64_t entry)
{
    __asm__ volatile("mov %%rdi, %%rsp; xor %%eax, %%eax; xor %%ecx, %%ecx\n"
                     "xor %%edi, %%edi; xor %%edx, %%edx; xor %%ebx, %%ebx; xor %%ebp, %%ebp\n"
                     ".irp n, 8, 9, 10, 11, 12, 13, 14, 15; xor %%r\\n, %%r\\n; .endr\n"
                     ".irp n, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15\n"
                     "pxor %%xmm\\n, %%xmm\\n; .endr\n"
                     "jmp *%%rsi"
                     :
                     : "D"(stack), "S"(entry)
                     : "memory");
    __builtin_unreachable();
}

#endif
