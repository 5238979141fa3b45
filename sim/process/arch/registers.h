/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decodes the registers that the node's kernel has saved for a thread. This code runs in squall. */
#ifndef SQUALL_PROCESS_ARCH_REGISTERS_H
#define SQUALL_PROCESS_ARCH_REGISTERS_H

#include "sim/process/shm/shm_entry.h"

#include <stddef.h>
#include <sys/user.h>

#ifdef __x86_64__
#define REGISTERS_DWARF          17    /* the registers that unwinding needs */
#define REGISTERS_HAVE_LINK      false /* a call puts its return address in a register */
#define REGISTERS_ARGUMENTS_CODE 24    /* the bytes before a return address that set arguments */
#else
#define REGISTERS_DWARF          32
#define REGISTERS_HAVE_LINK      true
#define REGISTERS_ARGUMENTS_CODE 36
#endif

struct registers {
    struct user_regs_struct general; /* as for ptrace(2) and in core files */
    /* The address of the saved floating-point state, a debug_floating (debug.h). 0: there is none.
     */
    uint64_t floating_address;
};

/* Where an entry has saved the registers. `size` is 0 for ENTRY_NONE. */
struct registers_place {
    uint64_t address;
    size_t size;
};
#define REGISTERS_SAVED_MAX 288

struct registers_place registers_locate(const struct shm_entry *entry);
/* `saved` has the bytes at that place. Registers that a function call destroys may be 0. */
void registers_decode(const struct shm_entry *entry, const void *saved, uint64_t thread_pointer,
                      struct registers *registers);

uint64_t registers_instruction_pointer(const struct registers *registers);
uint64_t registers_stack_pointer(const struct registers *registers);
/* The register with the return address; 0: a call puts that address on the stack. */
uint64_t registers_link(const struct registers *registers);
/* An argument of the current system call, from 0 to 5. */
uint64_t registers_argument(const struct registers *registers, uint32_t index);
/* True if `code`, which precedes a call, sets the argument with this index, 1 or 3, to a constant.
 */
bool registers_sets_argument(const uint8_t *code, size_t size, uint32_t index, uint32_t constant);
/* `code` follows the call of a function that has no frame. Finds where its first epilogue reads the
 * return address, as an offset from the stack pointer in that function. False: it has none. */
bool registers_find_return(const uint8_t *code, size_t size, size_t *offset);
/* Leaves a function at its first instruction. The instruction pointer then lies within the call
 * that precedes `caller`, the return address. */
void registers_return_to_call(struct registers *registers, uint64_t caller);
/* Writes them in the order of their DWARF numbers. */
void registers_to_dwarf(const struct registers *registers, uint64_t values[REGISTERS_DWARF]);

#endif
