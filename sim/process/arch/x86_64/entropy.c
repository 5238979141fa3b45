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
#define TYPICAL_MIN  6   /* moves among the instructions before it that identify compiled code */
#define AFTER_BYTES  64  /* that are examined after it */
#define MARGIN_BYTES 256 /* more than classify reads on either side */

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

static bool is_valid_code(const uint8_t *code)
{
    uint32_t size = 1;
    for (uint32_t at = 0; at < AFTER_BYTES && size != 0; at += size) {
        size = decode_instruction(code + at).size;
    }
    return size != 0;
}

/* Executable segments also contain constants, which must not change. Valid instructions must
 * therefore lead to the opcode. They must also be typical, or the carry flag must be tested. */
static enum arch_entropy_kind classify(const uint8_t *floor, const uint8_t *opcode)
{
    const bool is_tested = tests_carry(opcode + 3);
    uint32_t typical = 0;
    for (const uint8_t *at = decode_find_start(floor, opcode); at != NULL;) {
        const struct instruction instruction = decode_instruction(at);
        if (at + instruction.size > opcode) {
            return at + prefix_bytes(at) != opcode       ? ENTROPY_NONE
                   : is_tested || typical >= TYPICAL_MIN ? ENTROPY_CERTAIN
                                                         : ENTROPY_POSSIBLE;
        }
        typical += instruction.opcode >= 0x89 && instruction.opcode <= 0x8d;
        at = instruction.size != 0 ? at + instruction.size : NULL;
    }
    return is_tested && is_valid_code(opcode + 3) ? ENTROPY_POSSIBLE : ENTROPY_NONE;
}

/* Searches [from, to), after which MARGIN_BYTES are readable. `code` lies at `offset`. */
static struct arch_entropy search(const uint8_t *code, size_t offset, size_t from, size_t to)
{
    for (; from < to; from++) {
        const uint8_t *opcode = find_opcode(code + (from - offset), code + (to - offset));
        from = (size_t)(opcode - code) + offset;
        const enum arch_entropy_kind kind = from < to ? classify(code, opcode) : ENTROPY_NONE;
        if (kind != ENTROPY_NONE) {
            return (struct arch_entropy){kind, .at = from, .changed_at = from + 1, .byte = UD1};
        }
    }
    return (struct arch_entropy){.kind = ENTROPY_NONE};
}

/* The end of the code is searched in a copy that has a margin. */
struct arch_entropy arch_find_entropy(const uint8_t *code, size_t size, size_t from, size_t to)
{
    const size_t safe = size > MARGIN_BYTES ? size - MARGIN_BYTES : 0;
    const struct arch_entropy found = search(code, 0, from, to < safe ? to : safe);
    if (found.kind != ENTROPY_NONE || to <= safe) {
        return found;
    }
    uint8_t tail[3 * MARGIN_BYTES] = {0};
    const size_t offset = safe > MARGIN_BYTES ? safe - MARGIN_BYTES : 0;
    memcpy(tail, code + offset, size - offset);
    return search(tail, offset, from > safe ? from : safe, to);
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
