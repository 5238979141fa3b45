/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the instructions through which a thread can affect others: calls, and accesses to memory
 * outside its stack frame and its thread-local storage. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/flow.h"
#include "sim/process/arch/x86_64/decode.h"
#include "sim/process/shm/shm_layout.h"

#include <string.h>

#define CALL       0xe8
#define CALL_BYTES 5
#define INDIRECT   0xff /* its ModRM byte selects inc, dec, call, jmp or push */
#define JUMP       0xe9
#define JUMP_SHORT 0xeb
#define RET        0xc3
#define UD2        (DECODE_ESCAPED + 0x0b)
#define LEA        0x8d
#define SYSCALL    (DECODE_ESCAPED + 0x05)
#define NOP        (DECODE_ESCAPED + 0x1f)
#define FS         0x64 /* a prefix */
#define LOCK       0xf0 /* a prefix */
#define OPERAND_16 0x66 /* a prefix */
#define REX        0x40 /* 16 prefixes */
#define XCHG       0x86 /* of bytes; the next opcode exchanges words */
#define RSP        4
#define RBP        5

static_assert(ARCH_WALK_BYTES >= DECODE_READ_MAX, "the decoder stays within the bytes");

/* The base register of a memory operand, or -1. It is only a guess for VEX and EVEX. */
static int base_of(const uint8_t *code, struct instruction instruction)
{
    const uint8_t *modrm = code + instruction.modrm_at;
    const uint32_t opcode_bytes = instruction.opcode >= DECODE_ESCAPED ? 2 : 1;
    const bool is_extended =
        instruction.modrm_at > opcode_bytes && (*(modrm - opcode_bytes - 1) & 0xf1) == 0x41;
    const int base = modrm[(modrm[0] & 7) == RSP] & 7;
    return modrm[0] < 0x40 && base == RBP ? -1 : base + (is_extended ? 8 : 0);
}

static bool is_shared(const uint8_t *code, struct instruction instruction, bool has_frame)
{
    const uint32_t opcode = instruction.opcode;
    const uint8_t modrm = code[instruction.modrm_at];
    if (opcode == CALL || (opcode == INDIRECT && (modrm >> 3 & 7) > 1)) {
        return opcode == CALL || (modrm >> 3 & 7) == 2;
    }
    if (instruction.modrm_at == 0 || modrm >= 0xc0 || opcode == LEA || opcode == NOP ||
        code[0] == FS) {
        return decode_element_size(code) != 0;
    }
    const int base = base_of(code, instruction);
    return base != RSP && (base != RBP || !has_frame);
}

void arch_walk(struct arch_walk *walk, const uint8_t code[ARCH_WALK_BYTES])
{
    const struct instruction instruction = decode_instruction(code);
    walk->size = code[0] == ARCH_BREAKPOINT      ? 1
                 : instruction.opcode == SYSCALL ? 0
                                                 : instruction.size;
    walk->has_frame = walk->has_frame || memcmp(code, "\x48\x89\xe5", 3) == 0; /* mov %rsp, %rbp */
    walk->is_shared = instruction.size != 0 && is_shared(code, instruction, walk->has_frame);
}

bool arch_is_atomic(const uint8_t *code)
{
    code += code[0] == OPERAND_16;
    code += (code[0] & 0xf0) == REX;
    return code[0] == LOCK || ((code[0] & ~1U) == XCHG && code[1] < 0xc0);
}

struct arch_flow arch_flow_of(const uint8_t *code)
{
    const struct instruction instruction = decode_instruction(code);
    const uint32_t opcode = instruction.opcode;
    const uint8_t *end = code + instruction.size;
    if (instruction.size == 0) {
        return (struct arch_flow){.target = ARCH_TARGET_NONE};
    }
    const uint32_t operation = opcode == INDIRECT ? code[instruction.modrm_at] >> 3 & 7 : 0;
    const bool is_indirect = operation == 4;
    struct arch_flow flow = {.target = is_indirect ? ARCH_TARGET_COMPUTED : ARCH_TARGET_NONE,
                             .is_last = is_indirect || opcode == JUMP || opcode == JUMP_SHORT ||
                                        opcode == RET || opcode == UD2,
                             .is_call = opcode == CALL || operation == 2};
    if (opcode == JUMP_SHORT || (opcode & ~0xfU) == 0x70 || (opcode & ~3U) == 0xe0) {
        flow.target = ARCH_TARGET_JUMP;
        flow.offset = end[-1] < 0x80 ? end[-1] : end[-1] - 0x100;
    } else if ((opcode == JUMP || (opcode & ~0xfU) == DECODE_ESCAPED + 0x80) &&
               instruction.size > 4) {
        flow.target = ARCH_TARGET_JUMP;
        flow.offset = decode_offset(end - 4);
    } else if (instruction.is_rip_relative) {
        flow.target = ARCH_TARGET_OPERAND;
        flow.offset = decode_offset(code + instruction.modrm_at + 1);
    }
    return flow;
}

uintptr_t arch_find_call(uintptr_t return_address)
{
    const uintptr_t start = return_address - CALL_BYTES;
    const bool is_in_page = start / PAGE_BYTES == (return_address - 1) / PAGE_BYTES;
    return is_in_page && *POINTER(const uint8_t, start) == CALL ? start : return_address - 1;
}
