/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table knows the integer instructions of ordinary loops. Any other one counts as using every
 * value, which is always safe. */
#include "sim/process/arch/step.h"

#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/decode.h"

#include <string.h>

#define TRAP_FLAG  0x100
#define REX_B      1
#define REX_X      2
#define REX_R      4
#define REX_W      8
#define RAX        0
#define RCX        1
#define RDX        2
#define RSP        4
#define RBP        5
#define NO_BASE    5 /* without a displacement in the mode */
#define ANY        0xff
#define ONLY(kind) (1U << (kind))
#define E(opcode)  (DECODE_ESCAPED + (opcode))

static const int registers[STEP_REGISTERS] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP,
                                              REG_RSI, REG_RDI, REG_R8,  REG_R9,  REG_R10, REG_R11,
                                              REG_R12, REG_R13, REG_R14, REG_R15};

/* Operands and effects:
 *   r  it reads the register of ModRM    m  its other operand    o  the register in the opcode
 *   R, M, O  it overwrites that operand  x  it reads rax         a  rax, rcx and rdx
 *   =  it copies     +  it adds or subtracts                     0  it clears a repeated register
 *   l  `m` is the address                n  it ignores ModRM
 *   b  its operands have 1 byte          B  only if the opcode is even
 *   1, 2, 4  the size of `m`             8  its operands have 8 bytes
 *   <  it pushes     >  it pops          ^  it pops at rbp
 *   ?  it reads the flags                f  it changes some      F  it replaces all */
static const struct form {
    uint16_t first;
    uint16_t last;
    uint8_t kinds; /* a bit for each value of the register field, which may extend the opcode */
    const char *effects;
} forms[] = {
    {0x00, 0x03, ANY, "Brm+F"},
    {0x05, 0x05, ANY, "x+F"},
    {0x08, 0x0b, ANY, "BrmF"},
    {0x20, 0x23, ANY, "BrmF"},
    {0x24, 0x25, ANY, "xF"},
    {0x28, 0x2b, ANY, "Brm+F"},
    {0x2d, 0x2d, ANY, "x+F"},
    {0x30, 0x33, ANY, "Brm0F"},
    {0x38, 0x3b, ANY, "BrmF"},
    {0x3c, 0x3d, ANY, "xF"},
    {0x50, 0x57, ANY, "8o=<"},
    {0x58, 0x5f, ANY, "8Om=>"},
    {0x63, 0x63, ANY, "4Rm"},
    {0x69, 0x69, ANY, "Rmf"},
    {0x6b, 0x6b, ANY, "Rmf"},
    {0x70, 0x7f, ANY, "?"},
    {0x80, 0x83, ONLY(0) | ONLY(5), "Bm+F"},
    {0x80, 0x83, ONLY(1) | ONLY(4) | ONLY(6) | ONLY(7), "BmF"},
    {0x84, 0x85, ANY, "BrmF"},
    {0x86, 0x87, ANY, "Brm="},
    {0x88, 0x89, ANY, "BrM="},
    {0x8a, 0x8b, ANY, "BRm="},
    {0x8d, 0x8d, ANY, "Rml+"},
    {0x90, 0x90, ANY, ""},
    {0x98, 0x99, ANY, "x"},
    {0xa8, 0xa9, ANY, "xF"},
    {0xb8, 0xbf, ANY, "O"},
    {0xc0, 0xc1, ANY, "Bm?f"},
    {0xc3, 0xc3, ANY, "8m>"},
    {0xc6, 0xc7, ONLY(0), "BM"},
    {0xc9, 0xc9, ANY, "8m=^"},
    {0xd0, 0xd3, ANY, "Bma?f"},
    {0xe8, 0xe8, ANY, "8<"},
    {0xe9, 0xe9, ANY, ""},
    {0xeb, 0xeb, ANY, ""},
    {0xf6, 0xf7, ONLY(0), "BmF"},
    {0xf6, 0xf7, ANY, "Bmaf"},
    {0xfe, 0xff, ONLY(0) | ONLY(1), "Bm+f"},
    {0xff, 0xff, ONLY(2) | ONLY(4), "8m"},
    {E(0x1e), E(0x1f), ANY, "n"},
    {E(0x40), E(0x4f), ANY, "rm?"},
    {E(0x80), E(0x8f), ANY, "?"},
    {E(0x90), E(0x9f), ANY, "bM?"},
    {E(0xaf), E(0xaf), ANY, "rmf"},
    {E(0xb0), E(0xb1), ANY, "BrmxF"},
    {E(0xb6), E(0xb6), ANY, "1Rm"},
    {E(0xb7), E(0xb7), ANY, "2Rm"},
    {E(0xba), E(0xba), ANY, "mf"},
    {E(0xbe), E(0xbe), ANY, "1Rm"},
    {E(0xbf), E(0xbf), ANY, "2Rm"},
    {E(0xc0), E(0xc1), ANY, "Brm+F"},
};

struct parsed {
    const uint8_t *code;
    struct instruction instruction;
    uint32_t rex; /* also the same bits of VEX and EVEX */
    uint32_t width;
    uint8_t segment;
    uint32_t addressing; /* the registers in the address of the memory operand */
    const char *effects; /* NULL: unknown */
};

void arch_set_stepping(mcontext_t *machine, bool is_on)
{
    machine->gregs[REG_EFL] = (machine->gregs[REG_EFL] & ~TRAP_FLAG) | (is_on ? TRAP_FLAG : 0);
}

bool arch_is_stepping(const mcontext_t *machine)
{
    return (machine->gregs[REG_EFL] & TRAP_FLAG) != 0;
}

bool arch_take_step(mcontext_t *)
{
    return false;
}

uint64_t *arch_step_register(mcontext_t *machine, uint32_t index)
{
    return (uint64_t *)&machine->gregs[registers[index]];
}

static bool has(const struct parsed *parsed, char effect)
{
    return parsed->effects != NULL && strchr(parsed->effects, effect) != NULL;
}

static uint32_t extend(const struct parsed *parsed, uint32_t field, uint32_t bit)
{
    return (field & 7) | ((parsed->rex & bit) != 0 ? 8 : 0);
}

static struct parsed parse(const uint8_t *code)
{
    struct parsed parsed = {code, decode_instruction(code), .width = 4};
    const uint32_t opcode = parsed.instruction.opcode;
    const uint8_t *at = code;
    for (; *at != 0 && strchr("\x26\x2e\x36\x3e\x64\x65\x66\x67\xf0\xf2\xf3", *at) != NULL; at++) {
        parsed.width = *at == 0x66 ? 2 : parsed.width;
        parsed.segment = *at == 0x64 || *at == 0x65 ? *at : parsed.segment;
    }
    parsed.rex = *at >> 4 == 4 ? *at : *at == 0xc4 || *at == 0x62 ? ~(uint32_t)at[1] >> 5 & 7 : 0;
    const uint32_t kind = code[parsed.instruction.modrm_at] >> 3 & 7;
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]) && parsed.effects == NULL; i++) {
        if (opcode >= forms[i].first && opcode <= forms[i].last &&
            (forms[i].kinds & ONLY(kind)) != 0 && (opcode != 0x90 || (parsed.rex & REX_B) == 0)) {
            parsed.effects = forms[i].effects;
        }
    }
    const bool has_bytes = has(&parsed, 'b') || (has(&parsed, 'B') && opcode % 2 == 0);
    parsed.width = has_bytes                                        ? 1
                   : has(&parsed, '8') || (parsed.rex & REX_W) != 0 ? 8
                                                                    : parsed.width;
    return parsed;
}

static uint64_t use_in_address(struct parsed *parsed, const struct step *step, uint32_t index)
{
    parsed->addressing |= 1U << index;
    return step->value[index];
}

static uint64_t find_address(struct parsed *parsed, const struct step *step)
{
    const uint8_t *modrm = parsed->code + parsed->instruction.modrm_at;
    const uint32_t mode = modrm[0] >> 6;
    const bool has_sib = (modrm[0] & 7) == RSP;
    const uint8_t *last = has_sib ? modrm + 1 : modrm;
    const bool has_base = mode != 0 || (*last & 7) != NO_BASE;
    int32_t displacement = mode == 1 ? (int32_t)(last[1] ^ 0x80) - 0x80 : 0;
    if (mode == 2 || !has_base) {
        memcpy(&displacement, last + 1, sizeof(displacement));
    }
    uint64_t address = (uint64_t)(int64_t)displacement;
    if (has_sib && extend(parsed, *last >> 3, REX_X) != RSP) {
        address += use_in_address(parsed, step, extend(parsed, *last >> 3, REX_X)) << (*last >> 6);
    }
    if (has_base) {
        address += use_in_address(parsed, step, extend(parsed, *last, REX_B));
    } else if (!has_sib) {
        address += step->instruction + parsed->instruction.size;
    }
    if (parsed->segment != 0) {
        const struct arch_bases bases = arch_get_bases();
        address += (uint64_t)(parsed->segment == 0x64 ? bases.fs : bases.gs);
    }
    return address;
}

/* Without REX, the byte registers 4 to 7 are parts of the registers 0 to 3. */
static uint32_t register_bit(const struct parsed *parsed, uint32_t index, uint32_t size)
{
    return 1U << (size == 1 && parsed->rex == 0 ? index & 3 : index);
}

/* Locates the operand `m`, and returns its mask. */
static uint32_t find_operand(struct parsed *parsed, struct step *step)
{
    const uint32_t opcode = parsed->instruction.opcode;
    const uint8_t modrm = parsed->code[parsed->instruction.modrm_at];
    const uint32_t size = parsed->effects == NULL ? 8
                          : has(parsed, '1')      ? 1
                          : has(parsed, '2')      ? 2
                          : has(parsed, '4')      ? 4
                                                  : parsed->width;
    const bool is_hint = has(parsed, 'n') || opcode == E(0x0d) || opcode == E(0x18);
    if (has(parsed, '<') || has(parsed, '>') || has(parsed, '^')) {
        step->address = use_in_address(parsed, step, has(parsed, '^') ? RBP : RSP);
        step->address -= has(parsed, '<') ? size : 0;
    } else if (parsed->instruction.modrm_at == 0 || is_hint) {
        return 0;
    } else if (modrm >> 6 == 3) {
        return register_bit(parsed, extend(parsed, modrm, REX_B), size);
    } else if (has(parsed, 'l')) {
        (void)find_address(parsed, step);
        return parsed->addressing;
    } else {
        step->address = find_address(parsed, step);
    }
    step->size = (uint8_t)size;
    step->used = parsed->addressing;
    return 1U << STEP_LOADED;
}

static void find_inputs(struct parsed *parsed, struct step *step)
{
    const uint32_t field = parsed->code[parsed->instruction.modrm_at] >> 3;
    const uint32_t m = find_operand(parsed, step);
    const uint32_t r = register_bit(parsed, extend(parsed, field, REX_R), parsed->width);
    const uint32_t o = 1U << extend(parsed, parsed->instruction.opcode, REX_B);
    uint32_t inputs = (has(parsed, 'r') ? r : 0) | (has(parsed, 'm') ? m : 0) |
                      (has(parsed, 'o') ? o : 0) | (has(parsed, 'x') ? 1U << RAX : 0) |
                      (has(parsed, 'a') ? 1U << RAX | 1U << RCX | 1U << RDX : 0);
    if (parsed->width < 4) { /* the rest of an overwritten register remains */
        inputs |= (has(parsed, 'R') ? r : 0) | (has(parsed, 'O') ? o : 0) |
                  (has(parsed, 'M') && step->size == 0 ? m : 0);
        step->used |= inputs;
    } else if (has(parsed, '=') || has(parsed, '+')) {
        step->moved = inputs;
        step->width = has(parsed, '=') && parsed->width == 8 ? 0 : (uint8_t)parsed->width;
    } else if (!has(parsed, '0') || r != m) {
        step->used |= inputs;
    }
    step->used = parsed->effects == NULL ? UINT64_MAX : step->used;
    step->flags = (has(parsed, '?') ? STEP_READS_FLAGS : 0) |
                  (has(parsed, 'f') || has(parsed, 'F') ? STEP_CHANGES_FLAGS : 0) |
                  (has(parsed, 'F') ? STEP_REPLACES_FLAGS : 0);
}

static uint64_t hash_vectors(const struct _libc_fpstate *state)
{
    uint64_t words[(sizeof(state->_st) + sizeof(state->_xmm)) / sizeof(uint64_t)];
    uint64_t hash = 0;
    memcpy(mempcpy(words, state->_st, sizeof(state->_st)), state->_xmm, sizeof(state->_xmm));
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        hash = (hash ^ hash >> 32 ^ words[i]) * 0x9e3779b97f4a7c15;
    }
    return hash;
}

bool arch_describe_step(const mcontext_t *machine, struct step *step)
{
    *step = (struct step){.instruction = arch_instruction_pointer(machine)};
    struct parsed parsed = parse(POINTER(const uint8_t, step->instruction));
    const uint32_t opcode = parsed.instruction.opcode;
    /* pushf, popf, int3, int, syscall and xbegin */
    if (parsed.instruction.size == 0 || opcode == 0x9c || opcode == 0x9d || opcode == 0xcc ||
        opcode == 0xcd || opcode == E(0x05) || (opcode == 0xc7 && parsed.effects == NULL)) {
        return false;
    }
    for (uint32_t i = 0; i < STEP_REGISTERS; i++) {
        step->value[i] = (uint64_t)machine->gregs[registers[i]];
    }
    step->value[STEP_VECTORS] = machine->fpregs != NULL ? hash_vectors(machine->fpregs) : 0;
    find_inputs(&parsed, step);
    return true;
}
