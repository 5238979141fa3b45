/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A record-by-record reader for JSON and for EDN, the Clojure notation of Jepsen's histories. A
 * file is a sequence of records, or one list of them. Apart from the text, only the current record
 * takes memory.
 *
 * A file is JSON if its first map begins with a string. In both formats a comma is whitespace. JSON
 * has one kind of number, so 1.0 and 1e0 are the integer 1. In EDN they are not. */
#ifndef SQUALL_ANALYSIS_EDN_H
#define SQUALL_ANALYSIS_EDN_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <stddef.h>
#include <stdint.h>

#define EDN_BYTES_MAX  ((size_t)1 << 32)   /* size of the input */
#define EDN_DEPTH_MAX  64                  /* nesting depth of collections */
#define EDN_VALUES_MAX (UINT32_C(1) << 26) /* values per record */

enum edn_kind {
    EDN_NIL,
    EDN_INTEGER, /* an integer that fits in `number` */
    EDN_WORD,    /* anything else without quotes: true, 1.5, \a, a symbol */
    EDN_KEYWORD, /* `text` has no colon */
    EDN_STRING,  /* `text` is without quotes and escapes */
    EDN_LIST,    /* a list, a vector or a set */
    EDN_MAP,     /* alternating keys and values */
};

/* A value. Its contents follow it directly, so its first item is value + 1. */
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
    size_t at; /* byte offset of its start */
};

struct edn_reader {
    const char *text;
    size_t size;
    size_t at;
    bool is_json;
    bool is_skimming; /* set by the caller: collections in a record are skipped and appear empty */
    bool has_begun;
    char around; /* closing bracket of the list of all records; 0: no such list, or it has ended */
    struct vec values;  /* struct edn, of the newest record */
    struct vec open;    /* struct level, from the outside in */
    struct arena arena; /* strings that had escapes */
};

/* `text` must outlive the reader. Fails only if the text is too large. */
[[nodiscard]] bool edn_open(struct edn_reader *reader, const char *text, size_t size,
                            struct err *err);
void edn_release(struct edn_reader *reader);
/* The next record, valid until the next call. Returns NULL at the end, or on an error: then `err`
 * is set and reader->at is the error's offset. */
[[nodiscard]] const struct edn *edn_next(struct edn_reader *reader, struct err *err);
/* Rereads the record at this offset, which edn_next returned earlier. */
[[nodiscard]] const struct edn *edn_again(struct edn_reader *reader, size_t at, struct err *err);

/* The next value in the same collection. */
static inline const struct edn *edn_after(const struct edn *value)
{
    return value + value->size;
}
/* True for a list or vector of two items. */
static inline bool edn_is_pair(const struct edn *value)
{
    return value->kind == EDN_LIST && value->count == 2 && !value->is_set;
}
/* True if the value is this word, as a keyword, a string or a symbol. */
bool edn_is(const struct edn *value, const char *word);
/* The map's value for this key, or NULL. */
const struct edn *edn_member(const struct edn *map, const char *key);

/* Prints the value as EDN. Equal values have the same text: the members of sets and maps are
 * sorted, and decimal numbers have one spelling. Lists, vectors and sets use the same notation. */
void edn_print(struct text *out, const struct edn *value);
/* True if edn_print gives both the same text. */
bool edn_equal(const struct edn *left, const struct edn *right);

/* Line and column of an offset in a text, counted in characters from 1. */
struct edn_place {
    uint32_t line;
    uint32_t column;
};
struct edn_place edn_place_of(const char *text, size_t at);

#endif
