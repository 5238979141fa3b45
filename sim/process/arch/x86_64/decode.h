/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the boundaries of x86-64 instructions, so that squall changes only whole instructions. */
#ifndef SQUALL_PROCESS_ARCH_X86_64_DECODE_H
#define SQUALL_PROCESS_ARCH_X86_64_DECODE_H

#include <stdint.h>
#include <string.h>

#define DECODE_BYTES_MAX 15    /* of an instruction */
#define DECODE_READ_MAX  32    /* bytes that decode_instruction may read */
#define DECODE_ESCAPED   0x100 /* added to an opcode that follows 0x0f */
#define DECODE_OTHER     0x200 /* stands for the opcodes of all other maps, such as those of AVX */

struct instruction {
    uint32_t size; /* 0: it is invalid, or programs do not use it */
    uint32_t opcode;
    uint32_t modrm_at;    /* 0: it has no ModRM byte */
    bool is_rip_relative; /* a 32-bit displacement follows the ModRM byte */
};

struct instruction decode_instruction(const uint8_t *code);

/* Returns the start of an instruction that lies up to 160 bytes before `target`. NULL: the bytes
 * there are not code, or are ambiguous. An instruction must start at `floor`, and nothing below it
 * is read. */
const uint8_t *decode_find_start(const uint8_t *floor, const uint8_t *target);

static inline int32_t decode_offset(const uint8_t *bytes)
{
    int32_t offset = 0;
    memcpy(&offset, bytes, sizeof(offset));
    return offset;
}

/* The size of the elements of a `rep movs`; 0: it is another instruction. */
static inline uint32_t decode_element_size(const uint8_t *code)
{
    if (code[0] != 0xf3) {
        return 0;
    }
    return code[1] == 0xa4 ? 1 : code[1] == 0xa5 ? 4 : code[1] == 0x48 && code[2] == 0xa5 ? 8 : 0;
}

#endif
