/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds cpuid, xgetbv, rdrand and rdseed. Executable memory also contains constants, which must not
 * change. The look of the bytes around an opcode therefore only selects candidates. The proof is a
 * path of instructions that leads to the opcode from a place that is known to be code. */
#include "sim/process/arch/x86_64/sensitive.h"

#include "sim/process/arch/cpu.h"
#include "sim/process/arch/flow.h"
#include "sim/process/arch/x86_64/decode.h"

#include <emmintrin.h>
#include <string.h>

#define MOVE_TO_EAX    0xb8
#define CALL           0xe8
#define JUMP           0xe9
#define POP            0x58 /* its lowest 3 bits give the register */
#define REX_B          0x41
#define BRANCH_BYTES   5
#define OPCODE_BYTES   3 /* at most, of a sensitive instruction */
#define MODRM_RELATIVE 0x05
#define XSAVE          0xae
#define AMX_BITS       0x06        /* in the third byte of a mask for xsave */
#define MASK_BYTES_MAX 96          /* from the load of that mask to xsave */
#define MOVES_MAX      3           /* between rdrand and the test of its carry flag */
#define AFTER_BYTES    32          /* that must be valid after a candidate */
#define MARGIN_BYTES   192         /* more than is examined on either side of a candidate */
#define REACH_BYTES    (32U << 10) /* that a path may lead away from its goal */
#define BRANCHES_MAX   1024
#define CALLEE_BYTES   2048 /* from the start of a function that no table has to a candidate */
#define STUBS_BYTES    4096 /* of HotSpot's routines that examine the CPU */

/* ----------------------------------------------------------------------------------- candidates */

/* A copy of the bytes around a position, with zeros beyond the ends of the code. */
struct excerpt {
    uint8_t bytes[2 * MARGIN_BYTES];
    const uint8_t *floor;
    const uint8_t *at;
};

static void excerpt_init(struct excerpt *excerpt, struct arch_code code, size_t at)
{
    const size_t before = at < MARGIN_BYTES ? at : MARGIN_BYTES;
    const size_t after = code.size - at < MARGIN_BYTES ? code.size - at : MARGIN_BYTES;
    memset(excerpt->bytes, 0, sizeof(excerpt->bytes));
    excerpt->floor =
        memcpy(excerpt->bytes + MARGIN_BYTES - before, code.bytes + at - before, before + after);
    excerpt->at = excerpt->bytes + MARGIN_BYTES;
}

static bool is_opcode(const uint8_t *code)
{
    return code[0] == X86_ESCAPE &&
           (code[1] == X86_CPUID || code[1] == X86_CLTS ||
            (code[1] == X86_GROUP_7 && code[2] == X86_XGETBV) ||
            (code[1] == X86_RANDOM && code[2] >= X86_RANDOM_MIN) ||
            (code[1] == XSAVE && (code[2] == 0x64 || code[2] == 0xa4))); /* to the stack */
}

static __m128i equal_to(__m128i bytes, uint8_t value)
{
    return _mm_cmpeq_epi8(bytes, _mm_set1_epi8((char)value));
}

/* The next position at which is_opcode holds, or the size. */
static size_t find_opcode(struct arch_code code, size_t at)
{
    for (; at + sizeof(__m128i) + 2 <= code.size; at += sizeof(__m128i)) {
        const __m128i first = _mm_loadu_si128((const void *)(code.bytes + at));
        const __m128i second = _mm_loadu_si128((const void *)(code.bytes + at + 1));
        const __m128i wanted = equal_to(second, X86_CPUID) | equal_to(second, X86_CLTS) |
                               equal_to(second, X86_GROUP_7) | equal_to(second, X86_RANDOM) |
                               equal_to(second, XSAVE);
        for (int found = _mm_movemask_epi8(equal_to(first, X86_ESCAPE) & wanted); found != 0;
             found &= found - 1) {
            const size_t place = at + (size_t)__builtin_ctz((unsigned)found);
            if (is_opcode(code.bytes + place)) {
                return place;
            }
        }
    }
    while (at + 3 <= code.size && !is_opcode(code.bytes + at)) {
        at++;
    }
    return at + 3 <= code.size ? at : code.size;
}

/* Does the instruction that starts at `start` have the opcode? rdrand can have prefixes. */
static bool has_opcode(const uint8_t *start, const uint8_t *opcode)
{
    return start + (opcode[1] == X86_RANDOM ? x86_prefix_bytes(start) : 0) == opcode;
}

static bool sets_register(const uint8_t *code, struct instruction instruction, uint32_t number)
{
    const uint32_t opcode = instruction.opcode;
    const uint32_t modrm = code[instruction.modrm_at];
    return opcode == MOVE_TO_EAX + number ||
           ((opcode == 0x31 || opcode == 0x33) && modrm == 0xc0 + 9 * number) || /* xor */
           ((opcode == 0x89 || opcode == 0xc7) && (modrm & 0xc7) == 0xc0 + number) ||
           ((opcode == 0x8b || opcode == 0x8d) && (modrm >> 3 & 7) == number);
}

/* What precedes a candidate. cpuid reads eax, and xgetbv reads ecx. */
enum lead { LEAD_UNKNOWN, LEAD_OVERLAPS, LEAD_VALID, LEAD_SETS_INPUT };

static enum lead decode_lead(const uint8_t *at, const uint8_t *opcode)
{
    bool is_set = false;
    while (at != NULL && !has_opcode(at, opcode)) {
        const struct instruction instruction = decode_instruction(at);
        if (at + instruction.size > opcode) {
            return LEAD_OVERLAPS;
        }
        is_set = is_set || sets_register(at, instruction, opcode[1] == X86_GROUP_7);
        at = instruction.size != 0 ? at + instruction.size : NULL;
    }
    return at == NULL ? LEAD_UNKNOWN : is_set ? LEAD_SETS_INPUT : LEAD_VALID;
}

/* Constants before a function mislead the decoder, so a nearby load of a leaf counts too. */
static enum lead lead_of(const struct excerpt *excerpt)
{
    const uint8_t *opcode = excerpt->at;
    for (const uint8_t *at = opcode - 12; opcode[1] == X86_CPUID && at <= opcode - 2; at++) {
        const bool loads_leaf = ((at[0] | 2) == 0x33 && at[1] == 0xc0) ||
                                (at[0] == MOVE_TO_EAX && at[2] == 0 && at[3] == 0);
        if (loads_leaf && decode_lead(at, opcode) == LEAD_SETS_INPUT) {
            return LEAD_SETS_INPUT;
        }
    }
    return decode_lead(decode_find_start(excerpt->floor, opcode), opcode);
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

/* The carry flag tells whether rdrand has succeeded, so correct code tests it. */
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

/* True if the instructions are valid for some bytes, or up to a jump or a return. */
static bool is_valid_code(const uint8_t *code)
{
    uint32_t size = 1;
    for (uint32_t at = 0; at < AFTER_BYTES && size != 0 && !arch_flow_of(code + at).is_last;
         at += size) {
        size = decode_instruction(code + at).size;
    }
    return size != 0;
}

static bool looks_like_code(struct arch_code code, size_t at)
{
    struct excerpt excerpt;
    excerpt_init(&excerpt, code, at);
    const enum lead lead = lead_of(&excerpt);
    const bool is_typical = excerpt.at[1] == X86_RANDOM
                                ? lead >= LEAD_VALID || tests_carry(excerpt.at + 3)
                                : lead == LEAD_SETS_INPUT;
    return excerpt.at[0] == X86_ESCAPE && is_typical && is_valid_code(excerpt.at);
}

/* glibc 2.40 and later save the AMX registers when they look up thread-local storage. These do not
 * fit the size that the virtual CPU reports, so the load of that mask is sensitive too. */
static size_t find_mask(struct arch_code code, size_t from, size_t xsave)
{
    for (size_t at = xsave - from > MASK_BYTES_MAX ? xsave - MASK_BYTES_MAX : from; at + 7 <= xsave;
         at++) {
        const uint8_t *load = code.bytes + at;
        if (load[0] == MOVE_TO_EAX && load[2] == 0 && (load[3] & AMX_BITS) == AMX_BITS &&
            memcmp(load + 4, "\0\x31\xd2", 3) == 0) { /* xor %edx, %edx */
            return at;
        }
    }
    return code.size;
}

size_t arch_find_sensitive(struct arch_code code, size_t from)
{
    for (size_t at = find_opcode(code, from); at < code.size; at = find_opcode(code, at + 1)) {
        const uint8_t opcode = code.bytes[at + 1];
        struct excerpt excerpt;
        const size_t mask = opcode == XSAVE ? find_mask(code, from, at) : code.size;
        if (mask < code.size) {
            return mask;
        }
        if (opcode != XSAVE && opcode != X86_CLTS) {
            excerpt_init(&excerpt, code, at);
            if (lead_of(&excerpt) != LEAD_OVERLAPS) {
                return at;
            }
        }
    }
    return code.size;
}

/* --------------------------------------------------------------------------------------- proofs */

/* A search for a path to `goal` that stays within [start, end). */
struct search {
    struct arch_code code;
    struct arch_constants constants; /* empty: no jump table is followed */
    size_t goal;
    size_t start;
    size_t end;
    bool passes_calls; /* false: data may follow a call that does not return */
    bool overlaps;     /* the goal lies within another instruction */
    size_t resumed;    /* the last return address before the goal; 0: no call was passed */
    uint32_t count;
    uint32_t pending[BRANCHES_MAX];    /* relative to `start` */
    uint8_t seen[2 * REACH_BYTES / 8]; /* one bit for each byte from `start` on */
};

/* Only the holder of the turn searches, and the stacks of the node's kernel are small. */
static struct search *begin_search(struct arch_code code, size_t goal, struct arch_function bounds)
{
    static struct search search;
    const size_t low = goal > REACH_BYTES ? goal - REACH_BYTES : 0;
    const size_t high = goal + REACH_BYTES < code.size ? goal + REACH_BYTES : code.size;
    memset(&search, 0, sizeof(search));
    search.code = code;
    search.goal = goal;
    search.start = bounds.start > low ? bounds.start : low;
    search.end = bounds.end < high ? bounds.end : high;
    return &search;
}

static void add_branch(struct search *search, size_t target)
{
    if (target < search->start || target >= search->end || search->count == BRANCHES_MAX) {
        return;
    }
    const size_t index = target - search->start;
    if ((search->seen[index / 8] >> index % 8 & 1) == 0) {
        search->seen[index / 8] |= (uint8_t)(1U << index % 8);
        search->pending[search->count++] = (uint32_t)index;
    }
}

/* The target of the call or the jump of 32 bits whose last 5 bytes are at a position, or SIZE_MAX.
 */
static size_t branch_target(struct arch_code code, size_t at)
{
    const uint8_t *bytes = code.bytes + at;
    int32_t distance = 0;
    memcpy(&distance, bytes + 1, sizeof(distance));
    return bytes[0] == CALL || bytes[0] == JUMP ||
                   (bytes[0] >> 4 == 8 && at > 0 && bytes[-1] == X86_ESCAPE)
               ? at + BRANCH_BYTES + (size_t)(int64_t)distance
               : SIZE_MAX;
}

/* Code finds the address of a table by calling over it, and popping the return address. */
static bool calls_over_data(struct arch_code code, size_t at)
{
    if (code.bytes[at] != CALL || code.size - at < BRANCH_BYTES) {
        return false;
    }
    const size_t target = branch_target(code, at);
    if (target >= code.size - 1) {
        return false;
    }
    const uint8_t *first = code.bytes + target;
    return first[first[0] == REX_B] >> 3 == POP >> 3;
}

/* The jump table of a `switch` holds the distance from the table to each case. Other constants
 * hardly ever lead back into the function that refers to them. */
static void add_cases(struct search *search, size_t table)
{
    const struct arch_constants *constants = &search->constants;
    int32_t distance = 0;
    for (size_t at = table - constants->position;
         at < constants->size && constants->size - at >= sizeof(distance); at += sizeof(distance)) {
        memcpy(&distance, constants->bytes + at, sizeof(distance));
        const size_t target = table + (size_t)(int64_t)distance;
        if (distance == 0 || target < search->start || target >= search->end) {
            return;
        }
        add_branch(search, target);
    }
}

static bool leads_to_goal(struct search *search, size_t entry)
{
    const uint8_t *bytes = search->code.bytes;
    search->resumed = 0;
    add_branch(search, entry);
    while (search->count > 0) {
        const size_t at = search->start + search->pending[--search->count];
        const size_t left = search->code.size - at;
        uint8_t copy[DECODE_READ_MAX] = {0};
        memcpy(copy, bytes + at, left < sizeof(copy) ? left : sizeof(copy));
        const size_t next = at + decode_instruction(copy).size;
        const struct arch_flow flow = arch_flow_of(copy);
        if (at <= search->goal && search->goal < next) {
            search->overlaps = !has_opcode(bytes + at, bytes + search->goal);
            return !search->overlaps;
        }
        if (flow.target == ARCH_TARGET_JUMP) {
            add_branch(search, next + (size_t)flow.offset);
        } else if (flow.target == ARCH_TARGET_OPERAND) {
            add_cases(search, next + (size_t)flow.offset);
        }
        if (!flow.is_last &&
            (!flow.is_call || (search->passes_calls && !calls_over_data(search->code, at)))) {
            add_branch(search, next);
            if (flow.is_call && next <= search->goal && next > search->resumed) {
                search->resumed = next;
            }
        }
    }
    return false;
}

/* The address of the operand whose ModRM byte is at a position. SIZE_MAX: the byte is no such one,
 * or the operand is not relative to the instruction pointer. */
static size_t operand_target(struct arch_code code, size_t modrm)
{
    struct excerpt excerpt;
    excerpt_init(&excerpt, code, modrm);
    const uint8_t *at = decode_find_start(excerpt.floor, excerpt.at);
    for (struct instruction found; at != NULL && at < excerpt.at; at += found.size) {
        found = decode_instruction(at);
        if (found.size == 0) {
            break;
        }
        if (found.is_rip_relative && at + found.modrm_at == excerpt.at) {
            int32_t distance = 0;
            memcpy(&distance, excerpt.at + 1, sizeof(distance));
            return modrm + found.size - found.modrm_at + (size_t)(int64_t)distance;
        }
    }
    return SIZE_MAX;
}

/* True if nearby code has an operand between the last call and the goal. That call then never
 * returns, and a table follows it. */
static bool is_table(const struct search *search)
{
    const struct arch_code code = search->code;
    const size_t from = search->resumed;
    const size_t last = search->goal + OPCODE_BYTES - 1;
    size_t at = from > REACH_BYTES ? from - REACH_BYTES : 0;
    for (; from != 0 && at + BRANCH_BYTES <= code.size && at < last + REACH_BYTES; at++) {
        int32_t distance = 0;
        memcpy(&distance, code.bytes + at + 1, sizeof(distance));
        /* An immediate of up to 4 bytes may follow the distance. */
        const size_t nearest = at + BRANCH_BYTES + (size_t)(int64_t)distance;
        if ((code.bytes[at] & 0xc7) == MODRM_RELATIVE && nearest + 4 >= from && nearest <= last &&
            operand_target(code, at) - from <= last - from) {
            return true;
        }
    }
    return false;
}

/* Assembly code may be missing from the tables, but other code calls it. This reads all code. */
static bool is_called(struct search *search)
{
    const struct arch_code code = search->code;
    for (size_t at = 0; at + BRANCH_BYTES <= code.size; at++) {
        const size_t target = branch_target(code, at);
        if (target > search->goal || search->goal - target > CALLEE_BYTES) {
            continue;
        }
        struct excerpt branch;
        excerpt_init(&branch, code, code.bytes[at] >> 4 == 8 ? at - 1 : at);
        if (decode_lead(decode_find_start(branch.floor, branch.at), branch.at) >= LEAD_VALID &&
            leads_to_goal(search, target)) {
            return true;
        }
    }
    return false;
}

enum arch_certainty arch_prove_sensitive(struct arch_code code, size_t at,
                                         struct arch_function function,
                                         struct arch_constants constants)
{
    struct search *search = begin_search(code, at, function);
    if (leads_to_goal(search, function.start)) {
        return CERTAINTY_PROVEN;
    }
    search = begin_search(code, at, function);
    search->passes_calls = true;
    search->constants = constants;
    if (leads_to_goal(search, function.start)) {
        /* The call may never return, and a table may follow it. */
        const bool is_typical = code.bytes[at] == MOVE_TO_EAX || looks_like_code(code, at);
        return is_typical && !is_table(search) ? CERTAINTY_PROVEN : CERTAINTY_POSSIBLE;
    }
    if (search->overlaps || !looks_like_code(code, at)) {
        return CERTAINTY_NONE;
    }
    search = begin_search(code, at, (struct arch_function){0, code.size});
    search->passes_calls = true;
    return is_called(search) && !is_table(search) ? CERTAINTY_PROVEN : CERTAINTY_POSSIBLE;
}

enum arch_sensitive arch_sensitive_kind(const uint8_t *instruction)
{
    return instruction[0] == X86_ESCAPE && instruction[1] == X86_RANDOM ? SENSITIVE_ENTROPY
                                                                        : SENSITIVE_QUERY;
}

void arch_replace_sensitive(uint8_t *instruction)
{
    if (instruction[0] == MOVE_TO_EAX) {
        instruction[3] &= (uint8_t)~AMX_BITS;
    } else if (instruction[1] == X86_GROUP_7) {
        instruction[2] = X86_XSETBV;
    } else {
        instruction[1] = instruction[1] == X86_CPUID ? X86_CLTS : X86_UD1;
    }
}

/* ------------------------------------------------------------------------------- generated code */

/* HotSpot enters its routines without a new fault, but they begin with this query of leaf 0. */
static size_t find_hotspot(struct arch_code code)
{
    size_t at = find_opcode(code, 2);
    for (; at + 6 <= code.size; at = find_opcode(code, at + 1)) {
        const uint8_t *query = code.bytes + at;
        if (x86_query_bytes(query) == 2 && memcmp(query - 2, "\x33\xc0", 2) == 0 && /* xor */
            memcmp(query + 2, "\x0b\xc0\x74", 3) == 0) {                            /* or, jz */
            return at;
        }
    }
    return code.size;
}

void arch_replace_generated(uint8_t *bytes, size_t size, size_t entry)
{
    const struct arch_code code = {bytes, size};
    const struct arch_function everything = {0, size};
    const size_t stubs = find_hotspot(code);
    for (size_t at = arch_find_sensitive(code, 0); at < size;
         at = arch_find_sensitive(code, at + 1)) {
        const bool is_stub = at >= stubs && at - stubs < STUBS_BYTES && looks_like_code(code, at);
        if (arch_sensitive_kind(bytes + at) == SENSITIVE_QUERY &&
            (is_stub || leads_to_goal(begin_search(code, at, everything), entry))) {
            arch_replace_sensitive(bytes + at);
        }
    }
}
