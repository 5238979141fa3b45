/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The layouts in which arm64 threads save their registers. No call is patched on this CPU. */
#include "sim/process/arch/registers.h"
#include "sim/process/arch/aarch64/saved.h"
#include "sim/process/shm/shm_base.h"

#include <ucontext.h>

#define FRAME             29
#define LINK              30
#define STACK             31 /* as the base of an address */
#define FIRST_PRESERVED   19
#define INSTRUCTION_BYTES 4
#define RECORD_HEADER     8 /* a record of a signal frame begins with its kind and size */

#define MOVE_WORD 0x52800000U /* movz wN, #constant */
#define RETURN    0xd65f03c0U

static_assert(sizeof(struct user_regs_struct) <= REGISTERS_SAVED_MAX, "it is the largest layout");
static_assert(offsetof(mcontext_t, pstate) - offsetof(mcontext_t, regs) ==
                  offsetof(struct user_regs_struct, pstate),
              "a context contains the same layout");

struct registers_place registers_locate(const struct shm_entry *entry)
{
    switch ((enum shm_entry_kind)entry->kind) {
    case ENTRY_NONE:
    case ENTRY_PATCHED:
        break;
    case ENTRY_CONTEXT:
        return (struct registers_place){entry->address + offsetof(ucontext_t, uc_mcontext.regs),
                                        sizeof(struct user_regs_struct)};
    case ENTRY_CALLED:
        return (struct registers_place){entry->address - sizeof(struct arm_called),
                                        sizeof(struct arm_called)};
    }
    return (struct registers_place){0, 0};
}

static void decode_called(const void *saved, struct user_regs_struct *general)
{
    struct arm_called from;
    memcpy(&from, saved, sizeof(from));
    memcpy(&general->regs[FIRST_PRESERVED], from.x19_to_x28, sizeof(from.x19_to_x28));
    general->regs[FRAME] = from.x29;
    general->regs[LINK] = from.x30;
    general->sp = from.sp;
    general->pc = general->regs[LINK];
}

/* The first record of a context has the floating-point registers. */
void registers_decode(const struct shm_entry *entry, const void *saved, uint64_t,
                      struct registers *registers)
{
    *registers = (struct registers){.floating_address = 0};
    switch ((enum shm_entry_kind)entry->kind) {
    case ENTRY_NONE:
    case ENTRY_PATCHED:
        break;
    case ENTRY_CONTEXT:
        registers->floating_address =
            entry->address + offsetof(ucontext_t, uc_mcontext.__reserved) + RECORD_HEADER;
        memcpy(&registers->general, saved, sizeof(registers->general));
        break;
    case ENTRY_CALLED:
        decode_called(saved, &registers->general);
        break;
    }
}

uint64_t registers_instruction_pointer(const struct registers *registers)
{
    return registers->general.pc;
}

uint64_t registers_stack_pointer(const struct registers *registers)
{
    return registers->general.sp;
}

uint64_t registers_link(const struct registers *registers)
{
    return registers->general.regs[LINK];
}

uint64_t registers_argument(const struct registers *registers, uint32_t index)
{
    SHM_ASSERT(index < 6);
    return registers->general.regs[index];
}

static uint32_t instruction_at(const uint8_t *code)
{
    uint32_t instruction;
    memcpy(&instruction, code, sizeof(instruction));
    return instruction;
}

bool registers_sets_argument(const uint8_t *code, size_t size, uint32_t index, uint32_t constant)
{
    SHM_ASSERT((index == 1 || index == 3) && constant <= UINT16_MAX);
    for (size_t at = 0; at + INSTRUCTION_BYTES <= size; at += INSTRUCTION_BYTES) {
        if (instruction_at(code + at) == (MOVE_WORD | constant << 5 | index)) {
            return true;
        }
    }
    return false;
}

/* Does the instruction load the link register from the stack? */
static bool loads_link(uint32_t instruction, size_t *offset)
{
    const bool is_first = (instruction & 31) == LINK;
    const bool is_in_pair = is_first || (instruction >> 10 & 31) == LINK;
    const size_t in_pair = is_first ? 0 : sizeof(uint64_t);
    if ((instruction >> 5 & 31) != STACK) {
        return false;
    }
    switch (instruction >> 22) {
    case 0x2a5: /* ldp A, B, [sp, #offset] */
        *offset = (instruction >> 15 & 0x7f) * sizeof(uint64_t) + in_pair;
        return is_in_pair;
    case 0x2a3: /* ldp A, B, [sp], #size */
        *offset = in_pair;
        return is_in_pair;
    case 0x3e5: /* ldr A, [sp, #offset] */
        *offset = (instruction >> 10 & 0xfff) * sizeof(uint64_t);
        return is_first;
    case 0x3e1: /* ldr A, [sp], #size */
        *offset = 0;
        return is_first && (instruction >> 10 & 3) == 1;
    default:
        return false;
    }
}

bool registers_find_return(const uint8_t *code, size_t size, size_t *offset)
{
    bool is_loaded = false;
    for (size_t at = 0; at + INSTRUCTION_BYTES <= size; at += INSTRUCTION_BYTES) {
        if (instruction_at(code + at) == RETURN) {
            return is_loaded;
        }
        is_loaded = is_loaded || loads_link(instruction_at(code + at), offset);
    }
    return false;
}

void registers_return_to_call(struct registers *registers, uint64_t caller)
{
    registers->general.pc = caller - INSTRUCTION_BYTES;
}

void registers_to_dwarf(const struct registers *registers, uint64_t values[REGISTERS_DWARF])
{
    memcpy(values, registers->general.regs, sizeof(registers->general.regs));
    values[STACK] = registers->general.sp;
}
