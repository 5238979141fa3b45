/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The instructions that compute with general registers. Bit 31 selects 64 bits instead of 32. */
#include "sim/process/arch/aarch64/interpret.h"

#define FLAG_N (1U << 31)
#define FLAG_Z (1U << 30)
#define FLAG_C (1U << 29)
#define FLAG_V (1U << 28)

enum shift { SHIFT_LEFT, SHIFT_RIGHT, SHIFT_SIGNED, SHIFT_ROTATE };
enum logic { LOGIC_AND, LOGIC_OR, LOGIC_XOR, LOGIC_TEST };

static uint32_t bits_of(const struct interpreter *own)
{
    return decode_bit(own->word, 31) ? 64 : 32;
}

static bool finish(struct interpreter *own, uint64_t value)
{
    interpret_set(own, 0, interpret_cut(value, bits_of(own)));
    return true;
}

static bool finish_in_sp(struct interpreter *own, uint64_t value)
{
    own->registers[decode_bits(own->word, 4, 0)] = interpret_cut(value, bits_of(own));
    return true;
}

/* The inputs so far are only copied, added or subtracted. */
static void move_inputs(struct interpreter *own, uint32_t width)
{
    own->step->moved = own->step->used;
    own->step->used = 0;
    own->step->width = (uint8_t)width;
}

static void set_flags(struct interpreter *own, uint64_t result, uint32_t others)
{
    const uint64_t top = result << (64 - bits_of(own));
    own->flags = others | (top >> 63 != 0 ? FLAG_N : 0) | (top == 0 ? FLAG_Z : 0);
    own->step->flags |= STEP_CHANGES_FLAGS | STEP_REPLACES_FLAGS;
}

bool interpret_holds(struct interpreter *own, uint32_t condition)
{
    const bool is_negative = (own->flags & FLAG_N) != 0;
    const bool is_zero = (own->flags & FLAG_Z) != 0;
    const bool has_carry = (own->flags & FLAG_C) != 0;
    const bool has_overflow = (own->flags & FLAG_V) != 0;
    const bool is_at_least = is_negative == has_overflow;
    const bool tests[] = {is_zero,
                          has_carry,
                          is_negative,
                          has_overflow,
                          has_carry && !is_zero,
                          is_at_least,
                          is_at_least && !is_zero};
    own->step->flags |= STEP_READS_FLAGS;
    return condition / 2 == sizeof(tests) || tests[condition / 2] != (condition % 2 != 0);
}

/* Bit 30 selects a subtraction, and bit 29 sets the flags. */
static uint64_t add(struct interpreter *own, uint64_t left, uint64_t right)
{
    const uint32_t unused = 64 - bits_of(own);
    const bool subtracts = decode_bit(own->word, 30);
    const uint64_t one = left << unused;
    const uint64_t other = right << unused;
    const uint64_t sum = subtracts ? one - other : one + other;
    const bool has_carry = subtracts ? one >= other : sum < one;
    const bool has_overflow = ((subtracts ? one ^ other : ~(one ^ other)) & (one ^ sum)) >> 63 != 0;
    if (decode_bit(own->word, 29)) {
        set_flags(own, sum >> unused, (has_carry ? FLAG_C : 0) | (has_overflow ? FLAG_V : 0));
    }
    return sum >> unused;
}

static bool is_comparison(const struct interpreter *own)
{
    return decode_bit(own->word, 29) && decode_bits(own->word, 4, 0) == DECODE_SP;
}

static uint64_t rotate(uint64_t value, uint32_t amount, uint32_t bits)
{
    return amount == 0 ? value : interpret_cut(value >> amount | value << (bits - amount), bits);
}

static uint64_t shift(const struct interpreter *own, uint64_t value, enum shift kind,
                      uint32_t amount)
{
    const uint32_t bits = bits_of(own);
    switch (kind) {
    case SHIFT_LEFT:
        return value << amount;
    case SHIFT_RIGHT:
        return interpret_cut(value, bits) >> amount;
    case SHIFT_SIGNED:
        return (uint64_t)((int64_t)interpret_extend_sign(value, bits) >> amount);
    case SHIFT_ROTATE:
        break;
    }
    return rotate(interpret_cut(value, bits), amount, bits);
}

static uint64_t combine(struct interpreter *own, uint64_t right)
{
    const uint64_t left = interpret_get(own, 5);
    const enum logic kind = decode_bits(own->word, 30, 29);
    if (kind == LOGIC_TEST) {
        set_flags(own, left & right, 0);
    }
    return kind == LOGIC_OR ? left | right : kind == LOGIC_XOR ? left ^ right : left & right;
}

/* ----------------------------------------------------------------------------- with a constant */

static bool take_address(struct interpreter *own)
{
    const uint64_t offset =
        (uint64_t)decode_signed(own->word, 23, 5) << 2 | decode_bits(own->word, 30, 29);
    const uint64_t at = own->step->instruction;
    interpret_set(own, 0, decode_bit(own->word, 31) ? ((at >> 12) + offset) << 12 : at + offset);
    return true;
}

static bool add_constant(struct interpreter *own)
{
    const uint64_t constant = decode_bits(own->word, 21, 10)
                              << (decode_bit(own->word, 22) ? 12 : 0);
    const uint64_t sum = add(own, interpret_get_or_sp(own, 5), constant);
    if (!is_comparison(own)) {
        move_inputs(own, bits_of(own) / 8);
    }
    return decode_bit(own->word, 29) ? finish(own, sum) : finish_in_sp(own, sum);
}

/* The constant is a rotated run of ones in an element, which repeats. */
static bool combine_constant(struct interpreter *own)
{
    const uint32_t code = decode_bits(own->word, 22, 22) << 6 | decode_bits(~own->word, 15, 10);
    const uint32_t size = code > 1 ? 1U << (31 - __builtin_clz(code)) : 1;
    const uint32_t ones = (decode_bits(own->word, 15, 10) % size) + 1;
    if (ones == size || size > bits_of(own)) {
        return false;
    }
    uint64_t mask =
        rotate(interpret_cut(UINT64_MAX, ones), decode_bits(own->word, 21, 16) % size, size);
    for (uint32_t done = size; done < 64; done *= 2) {
        mask |= mask << done;
    }
    const uint64_t result = combine(own, mask);
    return decode_bits(own->word, 30, 29) == LOGIC_TEST ? finish(own, result)
                                                        : finish_in_sp(own, result);
}

/* movn, movz and movk */
static bool move_constant(struct interpreter *own)
{
    const uint32_t kind = decode_bits(own->word, 30, 29);
    const uint32_t at = 16 * decode_bits(own->word, 22, 21);
    const uint64_t part = (uint64_t)decode_bits(own->word, 20, 5) << at;
    const uint64_t kept = kind == 3 ? interpret_get(own, 0) & ~((uint64_t)UINT16_MAX << at) : 0;
    return kind != 1 && at < bits_of(own) && finish(own, kind == 0 ? ~part : kept | part);
}

/* sbfm, bfm and ubfm */
static bool move_field(struct interpreter *own)
{
    const uint32_t bits = bits_of(own);
    const uint32_t kind = decode_bits(own->word, 30, 29);
    const uint32_t rotation = decode_bits(own->word, 21, 16);
    const uint32_t last = decode_bits(own->word, 15, 10);
    if (kind == 3 || decode_bit(own->word, 22) != (bits == 64) || (rotation | last) >= bits) {
        return false;
    }
    const uint32_t from = last >= rotation ? rotation : 0;
    const uint32_t to = last >= rotation ? 0 : bits - rotation;
    const uint32_t size = last + 1 - from;
    const uint64_t field = interpret_cut(interpret_get(own, 5) >> from, size);
    const uint64_t kept =
        kind == 1 ? interpret_get(own, 0) & ~(interpret_cut(UINT64_MAX, size) << to) : 0;
    return finish(own, kept | (kind == 0 ? interpret_extend_sign(field, size) : field) << to);
}

/* ------------------------------------------------------------------------------ with registers */

static bool combine_shifted(struct interpreter *own)
{
    const uint32_t amount = decode_bits(own->word, 15, 10);
    if (amount >= bits_of(own)) {
        return false;
    }
    const uint64_t right =
        shift(own, interpret_get(own, 16), decode_bits(own->word, 23, 22), amount);
    const uint64_t result = combine(own, decode_bit(own->word, 21) ? ~right : right);
    if ((own->word & 0x7fe0ffe0) == 0x2a0003e0) { /* mov */
        move_inputs(own, bits_of(own) == 64 ? 0 : sizeof(uint32_t));
    }
    return finish(own, result);
}

static bool add_shifted(struct interpreter *own)
{
    const enum shift kind = decode_bits(own->word, 23, 22);
    const uint32_t amount = decode_bits(own->word, 15, 10);
    if (kind == SHIFT_ROTATE || amount >= bits_of(own)) {
        return false;
    }
    const uint64_t right = shift(own, interpret_get(own, 16), kind, amount);
    const uint64_t sum = add(own, interpret_get(own, 5), right);
    if (amount == 0 && !is_comparison(own)) {
        move_inputs(own, bits_of(own) / 8);
    }
    return finish(own, sum);
}

static bool add_extended(struct interpreter *own)
{
    const uint32_t amount = decode_bits(own->word, 12, 10);
    const uint64_t right = interpret_get_extended(own) << amount;
    const uint64_t sum = add(own, interpret_get_or_sp(own, 5), right);
    return amount <= 4 && (decode_bit(own->word, 29) ? finish(own, sum) : finish_in_sp(own, sum));
}

/* ccmp and ccmn */
static bool compare_if(struct interpreter *own)
{
    const bool holds = interpret_holds(own, decode_bits(own->word, 15, 12));
    const uint64_t right =
        decode_bit(own->word, 11) ? decode_bits(own->word, 20, 16) : interpret_get(own, 16);
    (void)add(own, interpret_get(own, 5), right);
    own->flags = holds ? own->flags : own->word << 28;
    return true;
}

/* csel, csinc, csinv and csneg */
static bool select_if(struct interpreter *own)
{
    const uint64_t one = interpret_get(own, 5);
    const uint64_t other = interpret_get(own, 16);
    return finish(own, interpret_holds(own, decode_bits(own->word, 15, 12))
                           ? one
                           : (decode_bit(own->word, 30) ? ~other : other) +
                                 decode_bits(own->word, 10, 10));
}

static bool shift_by_register(struct interpreter *own)
{
    const uint32_t amount = (uint32_t)(interpret_get(own, 16) % bits_of(own));
    return finish(own, shift(own, interpret_get(own, 5), decode_bits(own->word, 11, 10), amount));
}

static bool divide(struct interpreter *own)
{
    const uint32_t bits = bits_of(own);
    const uint64_t left = interpret_cut(interpret_get(own, 5), bits);
    const uint64_t right = interpret_cut(interpret_get(own, 16), bits);
    const int64_t divisor = (int64_t)interpret_extend_sign(right, bits);
    if (right == 0 || !decode_bit(own->word, 10)) {
        return finish(own, right != 0 ? left / right : 0);
    }
    return finish(own, divisor == -1
                           ? -left
                           : (uint64_t)((int64_t)interpret_extend_sign(left, bits) / divisor));
}

/* madd and msub, and the same with factors of 32 bits */
static bool multiply(struct interpreter *own)
{
    uint64_t factors[] = {interpret_get(own, 5), interpret_get(own, 16)};
    for (int i = 0; i < 2 && decode_bit(own->word, 21); i++) {
        factors[i] = decode_bit(own->word, 23) ? interpret_cut(factors[i], 32)
                                               : interpret_extend_sign(factors[i], 32);
    }
    const uint64_t product = factors[0] * factors[1];
    return finish(own, interpret_get(own, 10) + (decode_bit(own->word, 15) ? -product : product));
}

bool interpret_arithmetic(struct interpreter *own)
{
    static const struct {
        uint32_t mask;
        uint32_t value;
        bool (*run)(struct interpreter *own);
    } forms[] = {
        {0x1f000000, 0x10000000, take_address},      {0x1f800000, 0x11000000, add_constant},
        {0x1f800000, 0x12000000, combine_constant},  {0x1f800000, 0x12800000, move_constant},
        {0x1f800000, 0x13000000, move_field},        {0x1f000000, 0x0a000000, combine_shifted},
        {0x1f200000, 0x0b000000, add_shifted},       {0x1fe00000, 0x0b200000, add_extended},
        {0x3fe00410, 0x3a400000, compare_if},        {0x3fe00800, 0x1a800000, select_if},
        {0x7fe0f000, 0x1ac02000, shift_by_register}, {0x7fe0f800, 0x1ac00800, divide},
        {0x7fe00000, 0x1b000000, multiply},          {0xff600000, 0x9b200000, multiply},
    };
    for (uint32_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        if ((own->word & forms[i].mask) == forms[i].value) {
            return forms[i].run(own);
        }
    }
    return false;
}
