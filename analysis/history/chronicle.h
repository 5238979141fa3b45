/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A chronicle is the operation history that checkers read: clients, requests, times and responses.
 * It covers any workload and any source, either a squall run (analysis/history/record.h) or an
 * external file. Checkers do not know the source.
 *
 * An operation is one step, or several that take effect together (a transaction). Step kinds and
 * their arguments are defined in squall.h. Results are stored consecutively in `values`. Numbers
 * are signed, and CHRONICLE_NIL means no value, or never written. Keys and non-numeric values are
 * numbers that refer to strings in `names`. */
#ifndef SQUALL_ANALYSIS_CHRONICLE_H
#define SQUALL_ANALYSIS_CHRONICLE_H

#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "squall_check.h"

#include <stdbool.h>
#include <stdint.h>

#define CHRONICLE_NIL     INT64_MIN
#define CHRONICLE_PENDING UINT64_MAX
#define CHRONICLE_UNKNOWN UINT32_MAX
/* Values from here on denote strings. A number this large in a file is also read as a string. */
#define CHRONICLE_TEXTS (INT64_C(1) << 62)
/* Processes from this number on have a name. */
#define CHRONICLE_NAMED (UINT32_C(1) << 31)

struct chronicle_step {
    uint32_t kind;  /* enum sq_step_kind */
    uint32_t key;   /* index in `keys` */
    int64_t value;  /* as in struct sq_step */
    int64_t other;  /* the same */
    uint32_t first; /* index of its first result in `values` */
    uint32_t count; /* number of results; CHRONICLE_UNKNOWN: they are not known */
};

struct chronicle_operation {
    uint64_t id;             /* in its source, for messages: `:index` of a file, id in a run */
    uint64_t start;          /* positions in the order of all invocations and completions; each */
    uint64_t finish;         /* is unique. PENDING: it may take effect at any time, or never */
    sq_time invoked;         /* ns; -1: not given by the source */
    sq_time completed;       /* ns; -1: the same, or it has not completed */
    uint32_t process;        /* the client, which issues requests sequentially */
    sq_node answered_by;     /* the responding node; SQ_NODE_NONE: none, or not known */
    uint32_t first_step;     /* in `steps` */
    uint32_t step_count;     /* >= 1 */
    enum sq_outcome outcome; /* OK; FAIL: it has certainly not happened; INFO: unknown */
    bool is_refused;         /* FAIL, because the store found that a `compare` did not match */
};

/* The initial value of a key. */
struct chronicle_initial {
    uint32_t key;
    int64_t value;
};

/* In order of `start`. */
struct chronicle {
    struct vec operations; /* struct chronicle_operation */
    struct vec steps;      /* struct chronicle_step */
    struct vec values;     /* int64_t */
    struct vec keys;       /* int64_t: a number, or a text as below */
    struct map key_of;     /* value -> index in keys */
    struct vec initials; /* struct chronicle_initial; other keys: the checker's option, else nil */
    struct vec names;    /* char *, of the texts */
    struct map name_of;  /* hash of a text -> index in names */
    /* Renumbered log offsets (offsets.h); both are empty in other histories. */
    struct vec offsets;       /* int64_t: offsets as the source has them, ascending for each key */
    struct vec offset_starts; /* uint32_t: index in `offsets` by key, then their total count */
    struct vec process_names; /* int64_t: text of each process from CHRONICLE_NAMED on */
    bool has_strings;  /* values are quoted strings, nil is "", and ADD concatenates (prefixes.h) */
    bool has_elements; /* for messages: its registers are list elements (apart.h) */
    bool is_mutex;     /* for messages: its one value is 1 while locked, else nil */
};

void chronicle_init(struct chronicle *chronicle);
void chronicle_release(struct chronicle *chronicle);
void chronicle_clear(struct chronicle *chronicle);

/* The value that represents a string. */
int64_t chronicle_text(struct chronicle *chronicle, const char *text);
/* Index of a key. A new key is created. */
uint32_t chronicle_key(struct chronicle *chronicle, int64_t key);

/* Appends an operation without steps. The pointer is valid until the next call. */
struct chronicle_operation *chronicle_add(struct chronicle *chronicle, uint32_t process,
                                          uint64_t start);
/* Adds a step to the newest operation; its results are not known yet. */
struct chronicle_step *chronicle_add_step(struct chronicle *chronicle, uint32_t kind, int64_t key,
                                          int64_t value, int64_t other);
/* Results of a step, copied. */
void chronicle_set_results(struct chronicle *chronicle, struct chronicle_step *step,
                           const int64_t *values, uint32_t count);

static inline struct chronicle_operation *chronicle_at(const struct chronicle *chronicle,
                                                       uint32_t index)
{
    return vec_at(&chronicle->operations, index);
}
static inline struct chronicle_step *chronicle_step_at(const struct chronicle *chronicle,
                                                       const struct chronicle_operation *operation,
                                                       uint32_t index)
{
    ASSERT(index < operation->step_count);
    return vec_at(&chronicle->steps, operation->first_step + index);
}
/* The results of a step. They must be known, and may be empty. */
static inline const int64_t *chronicle_results(const struct chronicle *chronicle,
                                               const struct chronicle_step *step)
{
    ASSERT(step->count != CHRONICLE_UNKNOWN);
    return (const int64_t *)chronicle->values.items + step->first;
}

/* The offset that the source of the history has for a position in a key's list. */
int64_t chronicle_offset(const struct chronicle *chronicle, uint32_t key, int64_t position);

/* The number or name of a process. */
void chronicle_print_process(struct text *text, const struct chronicle *chronicle,
                             uint32_t process);
/* Prints a value in readable form: `7`, `nil`, `x`. */
void chronicle_print_value(struct text *text, const struct chronicle *chronicle, int64_t value);
/* "append 7 to key x", "read key 3 -> 5", "list key x -> [1 2]", "change key 3 from 1 to 2". */
void chronicle_print_step(struct text *text, const struct chronicle *chronicle,
                          const struct chronicle_step *step);
/* "#12 (client 3): " and its steps. */
void chronicle_print(struct text *text, const struct chronicle *chronicle, uint32_t index);

#endif
