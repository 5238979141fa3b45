/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The layouts in which x86-64 threads save their registers. */
#include "sim/process/arch/registers.h"
#include "sim/process/shm/shm_base.h"

#include <ucontext.h>

#define USER_CODE  0x33 /* the segments of every 64-bit program */
#define USER_STACK 0x2b

#define MOVE_TO_ECX   0xb9 /* opcodes */
#define MOVE_TO_ESI   0xbe
#define HIGH_REGISTER 0x41
#define POP           0x58 /* plus the number of a register */
#define RETURN        0xc3

/* What patch_entry (patch.c) pushes. */
struct patched {
    uint64_t rdi, rsi, rdx, r10, r8, r9, rax, rbp, rip, r15, r14, r13, r12, rbx, eflags, rsp;
};

/* What arch_call_on_stack (entry.c) pushes. */
struct called {
    uint64_t r15, r14, r13, r12, rbx, rbp, rsp, rip;
};

static_assert(sizeof(mcontext_t) <= REGISTERS_SAVED_MAX, "a context is the largest layout");

struct registers_place registers_locate(const struct shm_entry *entry)
{
    switch ((enum shm_entry_kind)entry->kind) {
    case ENTRY_NONE:
        break;
    case ENTRY_CONTEXT:
        return (struct registers_place){entry->address + offsetof(ucontext_t, uc_mcontext),
                                        sizeof(mcontext_t)};
    case ENTRY_PATCHED:
        return (struct registers_place){entry->address - sizeof(struct patched),
                                        sizeof(struct patched)};
    case ENTRY_CALLED:
        return (struct registers_place){entry->address - sizeof(struct called),
                                        sizeof(struct called)};
    }
    return (struct registers_place){0, 0};
}

static void decode_context(const void *saved, struct registers *registers)
{
    mcontext_t machine;
    uint64_t from[NGREG];
    memcpy(&machine, saved, sizeof(machine));
    memcpy(from, machine.gregs, sizeof(from));
    registers->floating_address = (uintptr_t)machine.fpregs;
    registers->general = (struct user_regs_struct){.r8 = from[REG_R8],
                                                   .r9 = from[REG_R9],
                                                   .r10 = from[REG_R10],
                                                   .r11 = from[REG_R11],
                                                   .r12 = from[REG_R12],
                                                   .r13 = from[REG_R13],
                                                   .r14 = from[REG_R14],
                                                   .r15 = from[REG_R15],
                                                   .rdi = from[REG_RDI],
                                                   .rsi = from[REG_RSI],
                                                   .rbp = from[REG_RBP],
                                                   .rbx = from[REG_RBX],
                                                   .rdx = from[REG_RDX],
                                                   .rax = from[REG_RAX],
                                                   .rcx = from[REG_RCX],
                                                   .rsp = from[REG_RSP],
                                                   .rip = from[REG_RIP],
                                                   .eflags = from[REG_EFL]};
}

static void decode_patched(const void *saved, struct registers *registers)
{
    struct patched from;
    memcpy(&from, saved, sizeof(from));
    registers->general = (struct user_regs_struct){.r8 = from.r8,
                                                   .r9 = from.r9,
                                                   .r10 = from.r10,
                                                   .r11 = from.eflags,
                                                   .r12 = from.r12,
                                                   .r13 = from.r13,
                                                   .r14 = from.r14,
                                                   .r15 = from.r15,
                                                   .rdi = from.rdi,
                                                   .rsi = from.rsi,
                                                   .rbp = from.rbp,
                                                   .rbx = from.rbx,
                                                   .rdx = from.rdx,
                                                   .rax = from.rax,
                                                   .rcx = from.rip,
                                                   .rsp = from.rsp,
                                                   .rip = from.rip,
                                                   .eflags = from.eflags};
}

static void decode_called(const void *saved, struct registers *registers)
{
    struct called from;
    memcpy(&from, saved, sizeof(from));
    registers->general = (struct user_regs_struct){.r12 = from.r12,
                                                   .r13 = from.r13,
                                                   .r14 = from.r14,
                                                   .r15 = from.r15,
                                                   .rbp = from.rbp,
                                                   .rbx = from.rbx,
                                                   .rsp = from.rsp,
                                                   .rip = from.rip};
}

void registers_decode(const struct shm_entry *entry, const void *saved, uint64_t thread_pointer,
                      struct registers *registers)
{
    *registers = (struct registers){.floating_address = 0};
    switch ((enum shm_entry_kind)entry->kind) {
    case ENTRY_NONE:
        break;
    case ENTRY_CONTEXT:
        decode_context(saved, registers);
        break;
    case ENTRY_PATCHED:
        decode_patched(saved, registers);
        break;
    case ENTRY_CALLED:
        decode_called(saved, registers);
        break;
    }
    registers->general.orig_rax = (uint64_t)(int64_t)entry->call;
    registers->general.fs_base = thread_pointer;
    registers->general.cs = USER_CODE;
    registers->general.ss = USER_STACK;
}

uint64_t registers_instruction_pointer(const struct registers *registers)
{
    return registers->general.rip;
}

uint64_t registers_stack_pointer(const struct registers *registers)
{
    return registers->general.rsp;
}

uint64_t registers_link(const struct registers *)
{
    return 0;
}

uint64_t registers_argument(const struct registers *registers, uint32_t index)
{
    const struct user_regs_struct *from = &registers->general;
    const uint64_t arguments[] = {from->rdi, from->rsi, from->rdx, from->r10, from->r8, from->r9};
    SHM_ASSERT(index < sizeof(arguments) / sizeof(arguments[0]));
    return arguments[index];
}

bool registers_sets_argument(const uint8_t *code, size_t size, uint32_t index, uint32_t constant)
{
    SHM_ASSERT(index == 1 || index == 3);
    uint8_t move[1 + sizeof(constant)] = {index == 1 ? MOVE_TO_ESI : MOVE_TO_ECX};
    memcpy(move + 1, &constant, sizeof(constant));
    return memmem(code, size, move, sizeof(move)) != NULL;
}

bool registers_find_return(const uint8_t *code, size_t size, size_t *offset)
{
    static const uint8_t add_to_rsp[] = {0x48, 0x83, 0xc4};
    const uint8_t *add = memmem(code, size - 1, add_to_rsp, sizeof(add_to_rsp));
    if (add == NULL) {
        return false;
    }
    const uint8_t *at = add + sizeof(add_to_rsp);
    size_t frame = *at++;
    for (; at < code + size && (*at == HIGH_REGISTER || (*at & ~7) == POP); at++) {
        frame += *at == HIGH_REGISTER ? 0 : sizeof(uint64_t);
    }
    *offset = sizeof(uint64_t) + frame;
    return at < code + size && *at == RETURN && frame > 0;
}

void registers_return_to_call(struct registers *registers, uint64_t caller)
{
    registers->general.rip = caller - 1;
    registers->general.rsp += sizeof(caller);
}

void registers_to_dwarf(const struct registers *registers, uint64_t values[REGISTERS_DWARF])
{
    const struct user_regs_struct *from = &registers->general;
    const uint64_t ordered[REGISTERS_DWARF] = {
        from->rax, from->rdx, from->rcx, from->rbx, from->rsi, from->rdi,
        from->rbp, from->rsp, from->r8,  from->r9,  from->r10, from->r11,
        from->r12, from->r13, from->r14, from->r15, from->rip};
    memcpy(values, ordered, sizeof(ordered));
}
