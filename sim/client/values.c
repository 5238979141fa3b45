/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A value is its number, then a mark, and then letters that follow from its key, number and size.
 * A read that returns a number which the run has sent to that key must return exactly the bytes
 * that were sent. Any other number may be a sum or preloaded data, which the checks of the history
 * examine. It is corrupt only if it has the mark with the wrong letters. Bytes without a number are
 * corrupt if the run has written to their key.
 *
 * Example: key 3 got "17 xqkfwbz". Then "17", "17 xqkf" and "19 xqkfwbz" are corrupt, and so is
 * "17 xqkfwbz" under key 4. "19" is foreign. */
#include "sim/client/values.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <stdckdint.h>
#include <string.h>

#define MARK_SIZE     3
#define SEVERAL_SIZES 0 /* in `sent`: a tier has forwarded the value with another size */

static const char marks[][MARK_SIZE + 1] = {
    [VALUE_LETTERS] = " xq", [VALUE_WORD] = "-xq", [VALUE_REPEATED] = " xx"};

/* Yields the bytes of a value in order. */
struct speller {
    char head[VALUE_DIGITS_MAX + MARK_SIZE];
    size_t head_size;
    uint64_t state;
    bool is_repeated;
};

uint32_t value_digit_count(uint64_t number)
{
    uint32_t count = 1;
    for (; number >= 10; number /= 10) {
        count++;
    }
    return count;
}

static struct speller speller_of(const struct value *value)
{
    const uint32_t count = value_digit_count(value->number);
    struct speller speller = {.head_size = count + MARK_SIZE,
                              .state = hash_mix(hash_mix(value->key, value->number), value->size),
                              .is_repeated = value->padding == VALUE_REPEATED};
    uint64_t rest = value->number;
    for (uint32_t i = count; i-- > 0; rest /= 10) {
        speller.head[i] = (char)('0' + rest % 10);
    }
    memcpy(speller.head + count, marks[value->padding], MARK_SIZE);
    return speller;
}

static inline char next_byte(struct speller *speller, size_t offset)
{
    if (offset < speller->head_size) {
        return speller->head[offset];
    }
    speller->state = speller->state * UINT64_C(6364136223846793005) + 1;
    return (char)(speller->is_repeated ? 'x' : 'a' + ((speller->state >> 32) * 26 >> 32));
}

void value_write(const struct value *value, char *bytes)
{
    ASSERT(value->size >= value_digit_count(value->number));
    struct speller speller = speller_of(value);
    for (size_t i = 0; i < value->size; i++) {
        bytes[i] = next_byte(&speller, i);
    }
}

static size_t count_equal(const struct value *value, struct sq_buffer bytes)
{
    struct speller speller = speller_of(value);
    const char *text = bytes.data;
    size_t count = 0;
    while (count < value->size && count < bytes.size && text[count] == next_byte(&speller, count)) {
        count++;
    }
    return count;
}

bool value_is_within(const char *text)
{
    for (const char *at = text; (at = strpbrk(at, "0123456789")) != NULL; at++) {
        if (strncmp(at + 1, marks[VALUE_LETTERS], MARK_SIZE) == 0 ||
            strncmp(at + 1, marks[VALUE_WORD], MARK_SIZE) == 0) {
            return true;
        }
    }
    return false;
}

void values_release(struct values *values)
{
    map_release(&values->sent);
    map_release(&values->keys);
}

void values_on_send(struct values *values, const struct value *value)
{
    const uint64_t name = hash_mix(value->key, value->number);
    const uint64_t form = (uint64_t)value->padding << 32 | value->size;
    const uint64_t *before = map_find(&values->sent, name);
    map_put(&values->sent, name, before == NULL || *before == form ? form : SEVERAL_SIZES);
    map_put(&values->keys, value->key, 1);
}

/* Returns the length of the number at the start, or 0. A sum may be negative. */
static size_t read_number(struct sq_buffer bytes, uint64_t *number)
{
    const char *text = bytes.data;
    const size_t first = bytes.size > 0 && text[0] == '-' ? 1 : 0;
    size_t end = first;
    for (*number = 0; end < bytes.size && text[end] >= '0' && text[end] <= '9'; end++) {
        if (ckd_mul(number, *number, 10) || ckd_add(number, *number, text[end] - '0')) {
            return 0;
        }
    }
    *number = first == 1 ? 0 - *number : *number;
    return end > first ? end : 0;
}

struct value_reading values_compare(const struct values *values, uint64_t key,
                                    struct sq_buffer bytes)
{
    struct value value = {.key = key, .size = (uint32_t)bytes.size};
    const size_t length = read_number(bytes, &value.number);
    const char *rest = (const char *)bytes.data + length;
    const bool is_bare = length == bytes.size;
    const uint64_t *form = length > 0 ? map_find(&values->sent, hash_mix(key, value.number)) : NULL;
    struct value_reading reading = {VALUE_FOREIGN, .has_number = true, .number = value.number};
    if (form != NULL && *form != SEVERAL_SIZES && !(is_bare && values->has_sums)) {
        value.size = reading.size_sent = (uint32_t)*form;
        value.padding = (enum value_padding)(*form >> 32);
        reading.offset = count_equal(&value, bytes);
        const bool is_equal = reading.offset == value.size && bytes.size == value.size;
        reading.state = is_equal ? VALUE_INTACT : VALUE_DAMAGED;
        return reading;
    }
    value.padding = !is_bare && *rest == '-' ? VALUE_WORD : VALUE_LETTERS;
    if (length > 0 && bytes.size >= length + MARK_SIZE &&
        memcmp(rest, marks[value.padding], MARK_SIZE) == 0) {
        reading.state = count_equal(&value, bytes) == bytes.size ? VALUE_INTACT : VALUE_UNWRITTEN;
    } else if (length == 0 || (!is_bare && *rest != ' ')) {
        reading.has_number = false;
        reading.state = map_find(&values->keys, key) != NULL ? VALUE_UNWRITTEN : VALUE_FOREIGN;
    }
    return reading;
}
