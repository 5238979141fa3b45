/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Everything that depends on the CPU: registers, signal frames, thread switches and code patching.
 * Each architecture has a directory with a machine.h, which defines the constants, types and inline
 * functions that are listed here. This code knows nothing of threads, processes or nodes. */
#ifndef SQUALL_PROCESS_ARCH_H
#define SQUALL_PROCESS_ARCH_H

#include "sim/process/arch/call.h"

#include <elf.h>
#include <signal.h>
#include <ucontext.h>

/* ----------------------------------------------------------------------------------- registers */

/* The number of the system call that raised SIGSYS; -1: it belongs to another ABI. */
static inline long arch_call_number(const siginfo_t *info);
static inline struct syscall_args arch_call_args(const mcontext_t *machine);
static inline void arch_set_result(mcontext_t *machine, long result);
/* Makes the program repeat the system call that it has just made, and that has no result yet. */
static inline void arch_rewind_call(mcontext_t *machine, long number);
static inline uintptr_t arch_instruction_pointer(const mcontext_t *machine);
static inline void arch_set_instruction_pointer(mcontext_t *machine, uintptr_t address);
/* The address of the breakpoint that has raised a signal; 0: it has another cause. An instruction
 * becomes a breakpoint if its byte at the offset ARCH_BREAKPOINT_AT is ARCH_BREAKPOINT. */
static inline uintptr_t arch_breakpoint_address(const mcontext_t *machine, const siginfo_t *info);
/* Executes a breakpoint, which ends with that byte. The handler finds the value as the first of
 * arch_call_args. */
static inline void arch_raise_breakpoint(uintptr_t value);
/* True if the ARCH_SPIN_HINT_BYTES are the hint of a spin loop, provided that the byte which a
 * breakpoint would replace is ARCH_SPIN_HINT_BYTE. */
static inline bool arch_may_be_spin_hint(const uint8_t *code);
static inline uintptr_t arch_stack_pointer(const mcontext_t *machine);
static inline void arch_set_stack_pointer(mcontext_t *machine, uintptr_t stack);
/* Continues in a function that never returns, on a stack that ends at `top`. */
static inline void arch_redirect(mcontext_t *machine, void (*function)(void), uintptr_t top);
/* Call it after storing instructions, while they are readable. */
static inline void arch_publish_code(const void *code, size_t size);
/* Enters a program as the kernel does. */
[[noreturn]] static inline void arch_enter_program(void *stack, uint64_t entry);

/* Also struct arch_bases, struct arch_context and the macros that x86_64/machine.h explains. */
#ifdef __x86_64__
#include "sim/process/arch/x86_64/machine.h"
#elifdef __aarch64__
#include "sim/process/arch/aarch64/machine.h"
#else
#error "the process engine does not support this CPU"
#endif

/* ------------------------------------------------------------------------------------- entry.c */

/* The restorer of squall's own signal handlers. */
void arch_signal_return(void);
#define SA_RESTORER 0x04000000
/* The loader defines this function. Its entry point calls it with the kernel's stack pointer. */
[[noreturn]] void loader_main(long *stack);

/* The system call instruction of real_syscall. */
void arch_stub(void);
/* The top of the stack for arch_call_on_stack and for patched calls. */
extern uintptr_t arch_call_stack;
/* Makes a system call outside the stub, so that the filter traps it. */
long arch_trapped_syscall(long number, const struct syscall_args *args);
#define ARCH_HOOKS 48
/* Gets the first two arguments of a wrapped function, and returns the address at which the call
 * continues with all its arguments. It runs on the program's stack. */
typedef uintptr_t arch_hook_function(void *first, void *second, uint32_t index);
extern arch_hook_function *arch_hook;
/* The wrapper that calls arch_hook with this index. */
uintptr_t arch_hook_stub(uint32_t index);

/* Calls a function on arch_call_stack. It leaves nothing on the program's stack and in the scratch
 * registers, because the program may write such leftovers to files. */
long arch_call_on_stack(long number, const struct syscall_args *args,
                        long (*function)(long, const struct syscall_args *));
/* Loads all registers from a context. */
[[noreturn]] void arch_resume(struct arch_context *context);

/* The top of a new stack. Set `entry` to arch_start_entry. A child of clone(2) or the first
 * arch_switch then calls `run`. `value` is that of the switch. */
struct arch_start {
    void (*entry)(void);
    void (*run)(struct arch_start *start, uint32_t value);
};
void arch_start_entry(void);
/* The real clone(2), whose child begins at `start`. */
long arch_clone(long flags, struct arch_start *start, long tls);

/* ------------------------------------------------------------------------------------ switch.c */

void arch_begin(const Elf64_auxv_t *vector);
/* The registers that point to thread-local storage. */
struct arch_bases arch_get_bases(void);
void arch_set_bases(struct arch_bases bases);
struct arch_bases arch_bases_with_tls(struct arch_bases bases, long tls);
uint64_t arch_thread_pointer(struct arch_bases bases);
/* The stack pointer that makes arch_switch begin at `start`. */
void *arch_prepare(struct arch_start *start);
/* Saves the stack pointer in `*own`, and continues on the other stack, whose own call returns
 * `value`. */
uint32_t arch_switch(void **own, void *other, uint32_t value);

/* ------------------------------------------------------------------------------------- frame.c */

/* Copies a context. Its floating-point state goes directly below `top`. Returns the lowest address
 * that it used. */
uintptr_t arch_copy_context(struct arch_context *copy, const ucontext_t *context, uintptr_t top);
typedef void arch_handler(int signal, siginfo_t *info, void *context);
/* Copies the outermost frame of the real signal stack to below `top`, and runs the handler there.
 */
[[noreturn]] void arch_move_handler(arch_handler *handler, const siginfo_t *info,
                                    const ucontext_t *context, uintptr_t top);
/* Continues the program after a trapped call, at less cost than rt_sigreturn(2). It restores only
 * registers, and returns if it cannot. */
void arch_return_quickly(const ucontext_t *context);

struct arch_signal {
    const siginfo_t *info;
    uintptr_t handler;
    uintptr_t restorer;
    bool has_restorer; /* SA_RESTORER */
    uint64_t mask;     /* that applies when the handler returns */
    stack_t stack;     /* the alternate stack, as sigaltstack(2) reports it */
    bool switches;     /* the frame goes to the top of the alternate stack */
    bool is_inside;    /* the frame must lie within the alternate stack */
};
/* Saves the context in a frame with the layout of Linux, and makes it enter the handler. False:
 * the alternate stack is full. It faults if the stack is invalid. */
bool arch_push_frame(ucontext_t *context, const struct arch_signal *signal);
/* The context that rt_sigreturn(2) must restore. */
const struct arch_context *arch_saved_context(const ucontext_t *context);

/* ----------------------------------------------------------------------------------- counter.c */

/* Makes readings of the CPU's timestamp counter fault, if the kernel can. `is_inherited`: the
 * process comes from an execve(2) of a program. False: programs could read the counter. */
bool arch_hide_counter(bool is_inherited);
/* Did the program fault because it read the CPU's timestamp counter? */
bool arch_reads_counter(const mcontext_t *machine, const siginfo_t *info);
/* Completes that instruction with this value. */
void arch_finish_counter(mcontext_t *machine, uint64_t value);

/* ----------------------------------------------------------------------------------- entropy.c */

/* Did the program fault at a replaced instruction (cpu.h) that reads random numbers? */
bool arch_reads_entropy(const mcontext_t *machine, const siginfo_t *info);
/* Completes that instruction with this value. */
void arch_finish_entropy(mcontext_t *machine, uint64_t value);

/* ------------------------------------------------------------------------------------- sites.c */

#define ARCH_WALK_BYTES 32

/* A walk through the instructions of a function. It begins zeroed. */
struct arch_walk {
    uint32_t size;  /* of the instruction; 0: it is invalid, or a system call */
    bool is_shared; /* it is a call, or it accesses memory that other threads may use */
    bool has_frame; /* the function has set a frame pointer */
};
void arch_walk(struct arch_walk *walk, const uint8_t code[ARCH_WALK_BYTES]);
/* The start of the direct call that returns to an address, or else the last byte of the call. */
uintptr_t arch_find_call(uintptr_t return_address);

/* ------------------------------------------------------------------------------------- patch.c */

/* Handles a patched call on arch_call_stack. False: the program makes the call itself. */
extern bool (*arch_patched_call)(long number, const struct syscall_args *args, long *result);
/* Allows patching the code of the program, or of a library that is never unloaded. */
void arch_patch_add_object(uintptr_t base, const Elf64_Phdr *headers, size_t count);
/* Patches the site of a trapped call, if it can. */
void arch_patch(const ucontext_t *context);

#endif
