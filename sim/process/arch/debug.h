/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a debugger must know about the CPU. This code runs in squall. A `pid` names a process that
 * ptrace(2) has stopped. */
#ifndef SQUALL_PROCESS_ARCH_DEBUG_H
#define SQUALL_PROCESS_ARCH_DEBUG_H

#include "sim/process/arch/registers.h"

#include <signal.h>
#include <sys/types.h>

#ifdef __x86_64__
#define DEBUG_ARCHITECTURE   "i386:x86-64" /* as gdb names it */
#define DEBUG_BREAKPOINT     0xcc
#define DEBUG_SYSCALL_BYTES  2
#define DEBUG_REGISTER_BYTES 560   /* in gdb's packets g and G */
#define DEBUG_WATCHES_EARLY  false /* a watchpoint stops the thread before the access */
typedef uint8_t debug_code;        /* as long as a breakpoint */
typedef struct user_fpregs_struct debug_floating;
#else
#define DEBUG_ARCHITECTURE   "aarch64"
#define DEBUG_BREAKPOINT     0xd4200000 /* brk #0 */
#define DEBUG_SYSCALL_BYTES  4
#define DEBUG_REGISTER_BYTES 788
#define DEBUG_WATCHES_EARLY  true
typedef uint32_t debug_code;
typedef struct {
    uint32_t status, control;
    uint8_t vectors[32][16];
} debug_floating;
#endif

#define DEBUG_WATCHPOINTS 4
#define DEBUG_WATCH_BYTES 8 /* a watchpoint covers an aligned power of 2 up to this */
#define DEBUG_CODE_BYTES  8 /* that debug_skip needs */

struct debug_registers {
    struct user_regs_struct general;
    debug_floating floating; /* as in a signal frame */
    uint64_t thread_pointer;
};

struct debug_watchpoint {
    uint64_t address;
    uint32_t size; /* 0: unused */
    bool sees_reads;
};

bool debug_get(pid_t pid, struct debug_registers *registers);
bool debug_set(pid_t pid, const struct debug_registers *registers);
void debug_encode(const struct debug_registers *registers, uint8_t *bytes);
/* Keeps the parts of `registers` that gdb does not know. */
void debug_decode(struct debug_registers *registers, const uint8_t *bytes);

uint64_t debug_instruction_pointer(const struct debug_registers *registers);
void debug_set_instruction_pointer(struct debug_registers *registers, uint64_t address);
uint64_t debug_stack_pointer(const struct debug_registers *registers);
/* The address of the pointer to the thread's table of TLS blocks, in musl or else in glibc. */
uint64_t debug_locate_tls(const struct debug_registers *registers, bool is_musl);
/* The address of the breakpoint instruction that has raised a SIGTRAP; 0: it has another cause. */
uint64_t debug_breakpoint_address(const struct debug_registers *registers, const siginfo_t *info);
/* True if the process single-steps itself, as in the probe of a spin loop. */
bool debug_steps_itself(const struct debug_registers *registers);

/* Where a thread continues after the node's kernel has done something for it. */
struct debug_return {
    uint64_t address; /* 0: it does not enter the kernel */
    bool is_indirect; /* the word at `address` has the place */
};
/* For the instruction in `code`, if it is a system call or is emulated. */
struct debug_return debug_skip(const struct debug_registers *registers, const uint8_t *code);
/* For a thread that has just switched stacks in arch_call_on_stack. */
struct debug_return debug_leave_call(const struct debug_registers *registers);

/* Replaces all DEBUG_WATCHPOINTS watchpoints. */
bool debug_watch(pid_t pid, const struct debug_watchpoint *watchpoints);
/* The watchpoint that has caused the current SIGTRAP, or DEBUG_WATCHPOINTS. */
uint32_t debug_take_watch_hit(pid_t pid, const siginfo_t *info,
                              const struct debug_watchpoint *watchpoints);

/* Lets a child of squall read the timestamp counter (timestamp.h), before its execve(2). */
void debug_allow_counter(void);

#endif
