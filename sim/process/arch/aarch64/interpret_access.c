/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The instructions that load and store general registers. No other thread of the node runs, so
 * plain accesses also serve for the atomic ones. A store is the last thing that can fail. */
#include "sim/process/arch/aarch64/interpret.h"
#include "sim/process/arch/call.h"

#include <string.h>

#define LOADED (UINT64_C(1) << STEP_LOADED)

enum indexing { INDEX_NONE, INDEX_AFTER, INDEX_OTHER, INDEX_BEFORE };

static uint32_t field(const struct interpreter *own, int low)
{
    return decode_bits(own->word, low + 4, low);
}

static void locate(struct interpreter *own, uint64_t address, uint32_t size)
{
    own->step->address = address;
    own->step->size = (uint8_t)size;
}

static uint64_t load(const struct interpreter *own, uint64_t offset)
{
    uint64_t value = 0;
    if (own->is_real) {
        memcpy(&value, POINTER(const void, own->step->address + offset), own->step->size);
    }
    return value;
}

static void store(const struct interpreter *own, uint64_t offset, uint64_t value)
{
    if (own->is_real) {
        memcpy(POINTER(void, own->step->address + offset), &value, own->step->size);
    }
}

/* Records inputs that are only copied or added. Parts of words count as used. */
static void move(struct interpreter *own, uint64_t inputs, bool adds)
{
    struct step *step = own->step;
    *(step->size >= sizeof(uint32_t) ? &step->moved : &step->used) |= inputs;
    step->width = step->size == sizeof(uint64_t) && !adds ? 0 : step->size;
}

static uint64_t get_moved(struct interpreter *own, int low)
{
    const uint32_t number = field(own, low);
    move(own, number != DECODE_SP ? UINT64_C(1) << number : 0, false);
    return number != DECODE_SP ? own->registers[number] : 0;
}

/* `kind` is 0 for a store, 1 for a load, and 2 or 3 for a load with a sign of 64 or 32 bits. */
static bool transfer(struct interpreter *own, uint32_t kind)
{
    const uint32_t bits = 8U * own->step->size;
    const uint32_t target_bits = kind == 2 ? 64 : 32;
    if (kind == 0) {
        store(own, 0, get_moved(own, 0));
    } else if (kind == 1) {
        move(own, LOADED, false);
        interpret_set(own, 0, load(own, 0));
    } else if (bits < target_bits) {
        own->step->used |= LOADED;
        interpret_set(own, 0,
                      interpret_cut(interpret_extend_sign(load(own, 0), bits), target_bits));
    } else {
        return false;
    }
    return true;
}

/* Changes the base register if the instruction says so. False: the result is unpredictable. */
static bool index_base(struct interpreter *own, enum indexing indexing, uint64_t offset,
                       uint32_t size)
{
    const uint64_t base = interpret_get_or_sp(own, 5);
    locate(own, indexing == INDEX_AFTER ? base : base + offset, size);
    if (indexing == INDEX_NONE || indexing == INDEX_OTHER) {
        return true;
    }
    own->registers[field(own, 5)] = base + offset;
    return field(own, 5) == DECODE_SP || field(own, 5) != field(own, 0);
}

static bool access_single(struct interpreter *own)
{
    const uint32_t word = own->word;
    const uint32_t scale = decode_bits(word, 31, 30);
    enum indexing indexing = INDEX_NONE;
    uint64_t offset = 0;
    if (decode_bit(word, 24)) {
        offset = (uint64_t)decode_bits(word, 21, 10) << scale;
    } else if (!decode_bit(word, 21)) {
        offset = (uint64_t)decode_signed(word, 20, 12);
        indexing = decode_bits(word, 11, 10);
    } else if (decode_bits(word, 11, 10) == 2 && decode_bit(word, 14)) {
        offset = interpret_get_extended(own) << (decode_bit(word, 12) ? scale : 0);
    } else {
        return false;
    }
    return index_base(own, indexing, offset, 1U << scale) &&
           transfer(own, decode_bits(word, 23, 22));
}

/* A step has room for one word, so a pair can hold no counter. */
static bool access_pair(struct interpreter *own)
{
    const uint32_t size = decode_bit(own->word, 31) ? sizeof(uint64_t) : sizeof(uint32_t);
    const uint64_t offset = (uint64_t)decode_signed(own->word, 21, 15) * size;
    const bool changes_second =
        decode_bit(own->word, 23) && field(own, 5) == field(own, 10) && field(own, 5) != DECODE_SP;
    if (changes_second || !index_base(own, decode_bits(own->word, 24, 23), offset, size)) {
        return false;
    }
    if (!decode_bit(own->word, 22)) {
        store(own, 0, interpret_get(own, 0));
        store(own, size, interpret_get(own, 10));
        return true;
    }
    own->step->used |= LOADED;
    own->second = own->step->address + size;
    interpret_set(own, 0, load(own, 0));
    interpret_set(own, 10, load(own, size));
    return field(own, 0) != field(own, 10);
}

/* False: the CPU may raise SIGBUS. */
static bool locate_aligned(struct interpreter *own)
{
    locate(own, interpret_get_or_sp(own, 5), 1U << decode_bits(own->word, 31, 30));
    return own->step->address % own->step->size == 0;
}

static bool compare_and_swap(struct interpreter *own)
{
    const uint64_t old = load(own, 0);
    const uint64_t wanted = interpret_get(own, 0);
    const bool is_equal = old == interpret_cut(interpret_get(own, 16), 8U * own->step->size);
    own->step->used |= LOADED;
    store(own, 0, is_equal ? wanted : old); /* it needs write access in either case */
    interpret_set(own, 16, old);
    return true;
}

static bool access_exclusive(struct interpreter *own)
{
    const bool is_load = decode_bit(own->word, 22);
    const bool is_exclusive = !decode_bit(own->word, 23);
    if (!locate_aligned(own) || field(own, 10) != DECODE_SP) {
        return false;
    }
    if (decode_bit(own->word, 21)) {
        return !is_exclusive && compare_and_swap(own);
    }
    if (is_load || !is_exclusive) { /* the forms without bit 15 are an extension */
        own->exclusive = is_exclusive ? own->step->address : own->exclusive;
        return field(own, 16) == DECODE_SP && (is_exclusive || decode_bit(own->word, 15)) &&
               transfer(own, is_load);
    }
    const bool succeeds = own->exclusive == own->step->address;
    if (field(own, 16) == field(own, 0) || field(own, 16) == field(own, 5)) {
        return false;
    }
    if (succeeds) {
        store(own, 0, get_moved(own, 0));
    }
    own->exclusive = 0;
    interpret_set(own, 16, !succeeds);
    return true;
}

static bool access_atomic(struct interpreter *own)
{
    enum { ADD, CLEAR, FLIP, SET, SWAP = 8 };
    const uint32_t kind = decode_bits(own->word, 15, 12);
    if (!locate_aligned(own) || (kind > SET && kind != SWAP)) {
        return false;
    }
    const bool moves = kind == ADD || kind == SWAP;
    const uint64_t old = load(own, 0);
    const uint64_t operand = moves ? get_moved(own, 16) : interpret_get(own, 16);
    const uint64_t results[] = {old + operand, old & ~operand, old ^ operand, old | operand};
    move(own, LOADED, kind == ADD);
    own->step->used |= moves ? 0 : LOADED;
    store(own, 0, kind == SWAP ? operand : results[kind]);
    interpret_set(own, 0, old);
    return true;
}

bool interpret_access(struct interpreter *own)
{
    const uint32_t word = own->word;
    if ((word & 0xbf000000) == 0x18000000) {
        locate(own, own->step->instruction + (uint64_t)decode_distance(word),
               decode_bit(word, 30) ? sizeof(uint64_t) : sizeof(uint32_t));
        return transfer(own, 1);
    }
    if (field(own, 5) == DECODE_SP && own->registers[DECODE_SP] % 16 != 0) {
        return false;
    }
    if (decode_is_exclusive_class(word)) {
        return access_exclusive(own);
    }
    if (decode_is_atomic_class(word)) {
        return access_atomic(own);
    }
    if ((word & 0x7e000000) == 0x28000000) {
        return access_pair(own);
    }
    return (word & 0x3e000000) == 0x38000000 && access_single(own);
}
