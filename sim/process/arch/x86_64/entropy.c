/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and emulates rdrand and rdseed. No setting of Linux makes them fault, so squall changes one
 * byte of each. The result is ud1 with the same operand, which raises SIGILL. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/decode.h"

#include <emmintrin.h>
#include <string.h>

#define ESCAPE       0x0f
#define OPCODE       0xc7
#define UD1          0xb9
#define MODRM_MIN    0xf0 /* a register operand, and the extension 6 or 7 */
#define OPERAND_SIZE 0x66
#define MOVES_MAX    3     /* between the instruction and the test of its carry flag */
#define STATUS_FLAGS 0x8d5 /* overflow, sign, zero, adjust, parity and carry */
#define CARRY_FLAG   1
#define FOLLOWED_BY  ((MOVES_MAX + 1) * DECODE_BYTES_MAX + DECODE_READ_MAX)

/* The start of the next 0f c7 f0..ff before `end`, or `end`. It reads 17 bytes beyond `end`. */
static const uint8_t *find_opcode(const uint8_t *at, const uint8_t *end)
{
    for (; at < end; at += sizeof(__m128i)) {
        const __m128i first = _mm_loadu_si128((const void *)at);
        const __m128i second = _mm_loadu_si128((const void *)(at + 1));
        int found =
            _mm_movemask_epi8(_mm_and_si128(_mm_cmpeq_epi8(first, _mm_set1_epi8(ESCAPE)),
                                            _mm_cmpeq_epi8(second, _mm_set1_epi8((char)OPCODE))));
        for (; found != 0; found &= found - 1) {
            const uint8_t *opcode = at + __builtin_ctz((unsigned)found);
            if (opcode < end && opcode[2] >= MODRM_MIN) {
                return opcode;
            }
        }
    }
    return end;
}

static bool reads_carry(const uint8_t *code, struct instruction instruction)
{
    const uint32_t opcode = instruction.opcode;
    const uint32_t pair = opcode & ~1U; /* the lowest bit negates a condition */
    const uint32_t operation = opcode < 0x40 ? opcode >> 3
                               : opcode >= 0x80 && opcode <= 0x83
                                   ? code[instruction.modrm_at] >> 3 & 7
                                   : 0;
    return operation == 2 || operation == 3 ||                             /* adc, sbb */
           pair == 0x72 || pair == DECODE_ESCAPED + 0x82 ||                /* jc */
           pair == DECODE_ESCAPED + 0x42 || pair == DECODE_ESCAPED + 0x92; /* cmovc, setc */
}

static bool is_move(uint32_t opcode)
{
    return (opcode >= 0x88 && opcode <= 0x8d) || (opcode >= 0xb8 && opcode <= 0xbf) ||
           opcode == 0xc6 || opcode == 0xc7 || (opcode & ~1U) == DECODE_ESCAPED + 0xb6;
}

/* The carry flag tells whether the instruction has succeeded, so correct code tests it. */
static bool tests_carry(const uint8_t *code)
{
    for (int moves = 0; moves <= MOVES_MAX; moves++) {
        const struct instruction instruction = decode_instruction(code);
        if (instruction.size == 0 || !is_move(instruction.opcode)) {
            return instruction.size != 0 && reads_carry(code, instruction);
        }
        code += instruction.size;
    }
    return false;
}

/* The length of the prefixes that rdrand can have. */
static size_t prefix_bytes(const uint8_t *code)
{
    const size_t size = code[0] == OPERAND_SIZE;
    return size + ((code[size] & 0xf0) == 0x40);
}

/* Executable segments also contain constants, so a change needs two kinds of evidence: the
 * instructions before the opcode, and those after it. */
static enum arch_entropy_kind classify(const uint8_t *floor, const uint8_t *opcode)
{
    const bool is_tested = tests_carry(opcode + 3);
    const uint8_t *at = decode_find_start(floor, opcode);
    while (at != NULL) {
        const uint32_t size = decode_instruction(at).size;
        if (at + size > opcode) {
            return at + prefix_bytes(at) != opcode ? ENTROPY_NONE
                   : is_tested                     ? ENTROPY_CERTAIN
                                                   : ENTROPY_POSSIBLE;
        }
        at = size != 0 ? at + size : NULL;
    }
    return is_tested ? ENTROPY_POSSIBLE : ENTROPY_NONE;
}

struct arch_entropy arch_find_entropy(const uint8_t *code, size_t size, size_t from, size_t to)
{
    uint8_t tail[2 * FOLLOWED_BY + 256] = {0};
    const size_t safe = size > FOLLOWED_BY ? size - FOLLOWED_BY : 0;
    size_t skipped = 0;
    while (from < to) {
        if (from >= safe && code != tail) { /* the copy can be read beyond its end */
            skipped = safe > 256 ? safe - 256 : 0;
            code = memcpy(tail, code + skipped, size - skipped);
        }
        const size_t limit = code != tail && safe < to ? safe : to;
        const uint8_t *opcode = find_opcode(code + (from - skipped), code + (limit - skipped));
        const size_t at = (size_t)(opcode - code) + skipped;
        const enum arch_entropy_kind kind = at < limit ? classify(code, opcode) : ENTROPY_NONE;
        if (kind != ENTROPY_NONE) {
            return (struct arch_entropy){.kind = kind, .at = at, .changed_at = at + 1, .byte = UD1};
        }
        from = at < limit ? at + 1 : limit;
    }
    return (struct arch_entropy){.kind = ENTROPY_NONE};
}

bool arch_reads_entropy(const mcontext_t *machine, const siginfo_t *info)
{
    if (info->si_signo != SIGILL) {
        return false;
    }
    const uint8_t *code = POINTER(const uint8_t, arch_instruction_pointer(machine));
    code += prefix_bytes(code);
    return code[0] == ESCAPE && code[1] == UD1 && code[2] >= MODRM_MIN;
}

void arch_finish_entropy(mcontext_t *machine, uint64_t value)
{
    static const uint8_t names[16] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP,
                                      REG_RSI, REG_RDI, REG_R8,  REG_R9,  REG_R10, REG_R11,
                                      REG_R12, REG_R13, REG_R14, REG_R15};
    greg_t *registers = machine->gregs;
    const uint8_t *code = POINTER(const uint8_t, arch_instruction_pointer(machine));
    const size_t prefixes = prefix_bytes(code);
    const uint8_t rex = prefixes > 0 && code[prefixes - 1] != OPERAND_SIZE ? code[prefixes - 1] : 0;
    greg_t *target = &registers[names[(rex & 1) << 3 | (code[prefixes + 2] & 7)]];
    *target = (rex & 8) != 0            ? (greg_t)value
              : code[0] == OPERAND_SIZE ? (*target & ~(greg_t)UINT16_MAX) | (uint16_t)value
                                        : (uint32_t)value;
    registers[REG_EFL] = (registers[REG_EFL] & ~(greg_t)STATUS_FLAGS) | CARRY_FLAG;
    registers[REG_RIP] += (greg_t)prefixes + 3;
}
