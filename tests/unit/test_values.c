/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which bytes count as a corrupt value. */
#include "sim/client/values.h"

#include "tests/unit/harness.h"

enum { KEY = 3, SIZE = 40 };

static struct values send_one(enum value_padding padding, char *bytes)
{
    const struct value value = {KEY, 17, SIZE, padding};
    struct values values = {0};
    values_on_send(&values, &value);
    value_write(&value, bytes);
    return values;
}

static enum value_state state_of(const struct values *values, uint64_t key, const char *bytes,
                                 size_t size)
{
    return values_compare(values, key, (struct sq_buffer){bytes, size}).state;
}

TEST(values, each_flipped_bit_is_corruption)
{
    char bytes[SIZE];
    struct values values = send_one(VALUE_WORD, bytes);
    CHECK(state_of(&values, KEY, bytes, SIZE) == VALUE_INTACT);
    for (uint32_t bit = 0; bit < 8 * SIZE; bit++) {
        ((unsigned char *)bytes)[bit / 8] ^= (unsigned char)(1U << bit % 8);
        CHECK(state_of(&values, KEY, bytes, SIZE) >= VALUE_DAMAGED);
        ((unsigned char *)bytes)[bit / 8] ^= (unsigned char)(1U << bit % 8);
    }
    values_release(&values);
}

TEST(values, each_other_size_is_corruption)
{
    for (enum value_padding padding = VALUE_LETTERS; padding <= VALUE_REPEATED; padding++) {
        char bytes[SIZE + 1] = {[SIZE] = 'x'};
        struct values values = send_one(padding, bytes);
        for (size_t size = 2; size <= SIZE + 1; size++) {
            CHECK(state_of(&values, KEY, bytes, size) ==
                  (size == SIZE ? VALUE_INTACT : VALUE_DAMAGED));
        }
        CHECK(state_of(&values, KEY, bytes, 0) == VALUE_UNWRITTEN);
        values_release(&values);
    }
}

TEST(values, zeros_and_the_value_of_another_key_are_corruption)
{
    char bytes[SIZE];
    struct values values = send_one(VALUE_LETTERS, bytes);
    CHECK(state_of(&values, KEY + 1, bytes, SIZE) == VALUE_UNWRITTEN);
    memset(bytes + 10, 0, SIZE - 10);
    CHECK(values_compare(&values, KEY, (struct sq_buffer){bytes, SIZE}).offset == 10);
    memset(bytes, 0, SIZE);
    CHECK(state_of(&values, KEY, bytes, SIZE) == VALUE_UNWRITTEN);
    values_release(&values);
}

TEST(values, preloaded_data_sums_and_forwarded_values_are_no_corruption)
{
    char bytes[SIZE];
    struct values values = send_one(VALUE_LETTERS, bytes);
    CHECK(state_of(&values, KEY, "-19", 3) == VALUE_FOREIGN);
    CHECK(state_of(&values, KEY, "19 xxxx", 7) == VALUE_FOREIGN);
    CHECK(state_of(&values, KEY + 1, "hello", 5) == VALUE_FOREIGN);
    values.has_sums = true;
    CHECK(state_of(&values, KEY, "17", 2) == VALUE_FOREIGN);
    values_on_send(&values, &(struct value){KEY, 17, 10, VALUE_LETTERS});
    CHECK(state_of(&values, KEY, bytes, SIZE) == VALUE_INTACT);
    values_release(&values);
}
