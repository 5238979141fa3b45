/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bytes that a real program stores for a value, and the record of which ones a run has sent.
 * The history has only the number of a value. values.c has the rule for corruption. */
#ifndef SQUALL_SIM_VALUES_H
#define SQUALL_SIM_VALUES_H

#include "sim/base/map.h"
#include "squall.h"

#define VALUE_DIGITS_MAX 20

/* What follows the number. */
enum value_padding {
    VALUE_LETTERS,  /* "17 xqkfwbz" */
    VALUE_WORD,     /* "17-xqkfwbz", which needs no quoting in a URL or a line of words */
    VALUE_REPEATED, /* "17 xxxxxxx" */
};

struct value {
    uint64_t key;
    uint64_t number;
    uint32_t size; /* in bytes, and at least that of the digits */
    enum value_padding padding;
};

/* A zeroed struct is empty. */
struct values {
    struct map sent; /* by key and number */
    struct map keys;
    bool has_sums; /* a load adds to values, so a key may hold any bare number */
};

enum value_state {
    VALUE_INTACT,
    VALUE_FOREIGN,   /* the run has not sent it: a sum, or preloaded data */
    VALUE_DAMAGED,   /* it has the number of a value of its key, but other bytes */
    VALUE_UNWRITTEN, /* it has no such number, and cannot be foreign */
};

struct value_reading {
    enum value_state state;
    bool has_number;
    uint64_t number;
    uint32_t size_sent; /* VALUE_DAMAGED */
    size_t offset;      /* VALUE_DAMAGED: of the first wrong or missing byte */
};

uint32_t value_digit_count(uint64_t number);
/* Writes value->size bytes, without a NUL. */
void value_write(const struct value *value, char *bytes);
/* True if the text has a number with the mark that precedes random letters. */
bool value_is_within(const char *text);

void values_release(struct values *values);
void values_on_send(struct values *values, const struct value *value);
/* Compares the bytes that a read of the key has returned. */
struct value_reading values_compare(const struct values *values, uint64_t key,
                                    struct sq_buffer bytes);

#endif
