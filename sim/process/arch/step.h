/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Single steps through a program's own thread, and the data flow of each instruction. They serve to
 * prove that a loop is endless (preload/core/loop.h). */
#ifndef SQUALL_PROCESS_ARCH_STEP_H
#define SQUALL_PROCESS_ARCH_STEP_H

#include "sim/process/arch/arch.h"

#include <stdint.h>
#include <ucontext.h>

/* The values of a step. The general registers come first. */
enum {
    STEP_REGISTERS = ARCH_REGISTERS,
    STEP_VECTORS = STEP_REGISTERS, /* a hash of the floating-point and vector registers */
    STEP_LOADED,                   /* the memory operand before the instruction */
    STEP_STORED,                   /* the same after it */
    STEP_VALUES,
};

/* What an instruction does with the condition flags. */
enum step_flags {
    STEP_READS_FLAGS = 1,
    STEP_CHANGES_FLAGS = 2,
    STEP_REPLACES_FLAGS = 4, /* no earlier flag remains */
};

/* One execution of an instruction. The masks have a bit for each value. */
struct step {
    uint64_t instruction; /* its address */
    uint64_t address;     /* of the memory operand */
    uint64_t value[STEP_VALUES];
    uint64_t moved; /* inputs that it only copies, adds or subtracts */
    uint64_t used;  /* all other inputs; every value if the instruction is unknown */
    uint8_t size;   /* of the memory operand, at most 8 bytes; 0: it has none */
    uint8_t width;  /* in bytes, at which the result of `moved` wraps around; 0: a whole copy */
    uint8_t flags;  /* enum step_flags */
};

/* While this is on, the thread gets SIGTRAP with the code TRAP_TRACE after each instruction. If
 * ARCH_INTERPRETS_STEPS is true, the caller must use arch_take_step instead. */
void arch_set_stepping(mcontext_t *machine, bool is_on);
bool arch_is_stepping(const mcontext_t *machine);
/* Executes the next instruction. False: it cannot, and the context is unchanged. It faults where
 * the instruction would. */
bool arch_take_step(mcontext_t *machine);
/* Describes the next instruction, without the values of its memory operand. False: it enters the
 * kernel, it cannot be stepped, or it would show the program that it is being stepped. It faults if
 * the code cannot be read. */
bool arch_describe_step(const mcontext_t *machine, struct step *step);
/* The general register with this index in `value`. */
uint64_t *arch_step_register(mcontext_t *machine, uint32_t index);

#endif
