/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Computes the sizes of x86-64 instructions. */
#include "sim/process/arch/x86_64/decode.h"

#include <stddef.h>

#define LOOK_BACK_BYTES 160
#define ESCAPE          0x0f
#define OPERAND_SIZE    0x66 /* a prefix */

/* What follows each opcode:
 *   -  invalid or privileged     0  nothing             p  it is a prefix     r  it is REX
 *   b  1 byte     w  2 bytes     d  4 bytes             a  8 bytes
 *   z  2 or 4 bytes              v  2, 4 or 8 bytes     e  another opcode map
 *   m  ModRM      B  ModRM, b    Z  ModRM, z            t, T  as B and Z for `test`, else as m
 * 0f 06 is privileged, but stands for a replaced cpuid (sensitive.h). */
static const char plain[16][17] = {
    "mmmmbz--mmmmbz-e", "mmmmbz--mmmmbz--", "mmmmbzp-mmmmbzp-", "mmmmbzp-mmmmbzp-",
    "rrrrrrrrrrrrrrrr", "0000000000000000", "--emppppzZbB----", "bbbbbbbbbbbbbbbb",
    "BZ-Bmmmmmmmmmmmm", "0000000000-00000", "aaaa0000bz000000", "bbbbbbbbvvvvvvvv",
    "BBw0eeBZ-0--0b--", "mmmm----mmmmmmmm", "bbbb----dd-b----", "p-pp00tT00--00mm",
};
static const char escaped[16][17] = {
    "mmmm-00----0-m0B", "mmmmmmmmmmmmmmmm", "--------mmmmmmmm", "-0-0----e-e-----",
    "mmmmmmmmmmmmmmmm", "mmmmmmmmmmmmmmmm", "mmmmmmmmmmmmmmmm", "BBBBmmm0mmmmmmmm",
    "dddddddddddddddd", "mmmmmmmmmmmmmmmm", "000mBmmm00-mBmmm", "mmmmmmmmmmBmmmmm",
    "mmBmBBBm00000000", "mmmmmmmmmmmmmmmm", "mmmmmmmmmmmmmmmm", "mmmmmmmmmmmmmmm-",
};

static int form_of(const char table[16][17], uint8_t opcode)
{
    return table[opcode >> 4][opcode & 15];
}

/* Reads an opcode with its escape bytes, or with its VEX or EVEX prefix. Returns its form. */
static int read_opcode(const uint8_t **at, uint32_t *opcode)
{
    const uint8_t *code = *at;
    if (form_of(plain, code[0]) != 'e') {
        *opcode = *(*at)++;
        return form_of(plain, code[0]);
    }
    if (code[0] == ESCAPE && form_of(escaped, code[1]) != 'e') {
        *opcode = DECODE_ESCAPED + code[1];
        *at += 2;
        return form_of(escaped, code[1]);
    }
    const int map = code[0] == ESCAPE ? (code[1] == 0x38 ? 2 : 3)
                    : code[0] == 0xc5 ? 1
                    : code[0] == 0xc4 ? code[1] & 31
                                      : code[1] & 7;
    *opcode = DECODE_OTHER;
    *at += code[0] == 0x62 ? 5 : code[0] == 0xc4 ? 4 : 3;
    return map == 1                           ? form_of(escaped, (*at)[-1])
           : map == 3                         ? 'B'
           : map == 2 || map == 5 || map == 6 ? 'm'
                                              : '-';
}

/* The ModRM byte, the SIB byte and the displacement. */
static uint32_t address_bytes(const uint8_t *modrm)
{
    const uint32_t mode = modrm[0] >> 6;
    const uint32_t has_sib = mode != 3 && (modrm[0] & 7) == 4;
    const bool has_no_base = mode == 0 && (modrm[has_sib] & 7) == 5;
    return 1 + has_sib + (mode == 1 ? 1 : mode == 2 || has_no_base ? 4 : 0);
}

/* `width` is the size of the operands in bytes. -1: the form is invalid. */
static int immediate_bytes(int form, int width)
{
    switch (form) {
    case '0':
    case 'm':
        return 0;
    case 'b':
    case 'B':
    case 't':
        return 1;
    case 'w':
        return 2;
    case 'd':
        return 4;
    case 'a':
        return 8;
    case 'z':
    case 'Z':
    case 'T':
        return width == 2 ? 2 : 4;
    case 'v':
        return width;
    default:
        return -1;
    }
}

struct instruction decode_instruction(const uint8_t *code)
{
    struct instruction instruction = {0};
    const uint8_t *at = code;
    int width = 4;
    for (; at - code < DECODE_BYTES_MAX && form_of(plain, *at) == 'p'; at++) {
        width = *at == OPERAND_SIZE ? 2 : width;
    }
    if (form_of(plain, *at) == 'r') {
        width = (*at++ & 8) != 0 ? 8 : width;
    }
    int form = read_opcode(&at, &instruction.opcode);
    if (form == 'm' || form == 'B' || form == 'Z' || form == 't' || form == 'T') {
        form = (form == 't' || form == 'T') && (*at >> 3 & 7) > 1 ? 'm' : form;
        instruction.modrm_at = (uint32_t)(at - code);
        instruction.is_rip_relative = (*at & 0xc7) == 5;
        at += address_bytes(at);
    }
    const int immediate = immediate_bytes(form, width);
    const ptrdiff_t size = at - code + immediate;
    instruction.size = immediate >= 0 && size <= DECODE_BYTES_MAX ? (uint32_t)size : 0;
    return instruction;
}

/* x86 code cannot be decoded backwards. One of any 15 consecutive bytes starts an instruction,
 * however, so this decodes from all of them until only one sequence remains. */
const uint8_t *decode_find_start(const uint8_t *floor, const uint8_t *target)
{
    if (target - floor <= LOOK_BACK_BYTES) {
        return floor;
    }
    uint32_t starts = (1U << DECODE_BYTES_MAX) - 1; /* bit i: an instruction may start at at + i */
    for (const uint8_t *at = target - LOOK_BACK_BYTES; at <= target && starts != 0; at++) {
        if (starts == 1) {
            return at;
        }
        if ((starts & 1) != 0) {
            starts |= 1U << decode_instruction(at).size;
        }
        starts >>= 1;
    }
    return NULL;
}
