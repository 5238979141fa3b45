/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values of EDN, the notation of Clojure that Jepsen writes its histories in, and of JSON, one
 * record after another. A file is records that follow each other, or one list around them; either
 * way only the record that is being read takes memory besides the text.
 *
 * It is JSON when its first map begins with a string. There, as in EDN, a comma is a blank.
 * JSON has one kind of number, so 1.0 and 1e0 are the integer 1. In EDN they are not. */
#ifndef SQUALL_ANALYSIS_EDN_H
#define SQUALL_ANALYSIS_EDN_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define EDN_BYTES_MAX  ((size_t)1 << 32)   /* of a text */
#define EDN_DEPTH_MAX  64                  /* of collections in each other */
#define EDN_VALUES_MAX (UINT32_C(1) << 26) /* of a record */

enum edn_kind {
    EDN_NIL,
    EDN_INTEGER, /* one that fits */
    EDN_WORD,    /* anything else without quotes: true, 1.5, \a, a symbol */
    EDN_KEYWORD, /* `text` has no colon */
    EDN_STRING,  /* `text` is without quotes and escapes */
    EDN_LIST,    /* a list, a vector or a set */
    EDN_MAP,     /* keys and values by turns */
};

/* A value; what it holds stands right behind it, so its first item is value + 1. */
struct edn {
    enum edn_kind kind : 8;
    bool is_set : 1; /* a list that is written #{...} */
    uint32_t count;  /* items; of a map twice as many as it has keys */
    uint32_t size;   /* values up to its end, itself included */
    uint32_t length; /* of `text` */
    union {
        int64_t number;
        const char *text; /* not terminated */
    };
    size_t at; /* where it begins, in bytes */
};

struct edn_reader {
    const char *text;
    size_t size;
    size_t at;
    bool is_json;
    bool is_skimming; /* to be set: collections in a record are passed over, and seem empty */
    bool has_begun;
    char around; /* what ends the list around all records; 0: there is none, or it has ended */
    struct vec values;  /* struct edn, of the newest record */
    struct vec open;    /* struct level, from the outside in */
    struct arena arena; /* strings that had escapes */
};

/* `text` must stay. The only error is its size. */
bool edn_open(struct edn_reader *reader, const char *text, size_t size, struct err *err);
void edn_release(struct edn_reader *reader);
/* The next record, good until the next call. NULL: there is none, or `err` has a text and
 * reader->at is the place of what is wrong. */
const struct edn *edn_next(struct edn_reader *reader, struct err *err);
/* The record at this place, which edn_next has given before. */
const struct edn *edn_again(struct edn_reader *reader, size_t at, struct err *err);

/* The value behind this one, in the same collection. */
static inline const struct edn *edn_after(const struct edn *value)
{
    return value + value->size;
}
/* True for a list or vector of two items. */
static inline bool edn_is_pair(const struct edn *value)
{
    return value->kind == EDN_LIST && value->count == 2 && !value->is_set;
}
/* Is it this word, be it a keyword, a string or a symbol? */
bool edn_is(const struct edn *value, const char *word);
/* The value of such a key of a map; NULL: it has none. */
const struct edn *edn_member(const struct edn *map, const char *key);

/* The value in EDN. Equal values have the same text: the members of sets and maps are sorted, and
 * decimal numbers have one spelling. Lists, vectors and sets print alike. */
void edn_print(struct text *out, const struct edn *value);
/* True if edn_print gives both the same text. */
bool edn_equal(const struct edn *left, const struct edn *right);

/* Line and column, in characters, from 1, of a place in a text. */
struct edn_place {
    uint32_t line;
    uint32_t column;
};
struct edn_place edn_place_of(const char *text, size_t at);

#endif
