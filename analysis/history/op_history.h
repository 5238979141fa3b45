/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A op_history is the operation history that checkers read: clients, requests, times and responses.
 * It covers any workload and any source, either a squall run (analysis/history/record.h) or an
 * external file. Checkers do not know the source.
 *
 * An operation is one step, or several that take effect together (a transaction). Step kinds and
 * their arguments are defined in squall.h. Results are stored consecutively in `values`. Numbers
 * are signed, and OP_HISTORY_NIL means no value, or never written. Keys and non-numeric values are
 * numbers that refer to strings in `names`. */
#ifndef SQUALL_ANALYSIS_OP_HISTORY_H
#define SQUALL_ANALYSIS_OP_HISTORY_H

#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "squall_check.h"

#include <stdint.h>

#define OP_HISTORY_NIL     INT64_MIN
#define OP_HISTORY_PENDING UINT64_MAX
#define OP_HISTORY_UNKNOWN UINT32_MAX
/* Values from here on denote strings. A number this large in a file is also read as a string. */
#define OP_HISTORY_TEXTS (INT64_C(1) << 62)
/* Processes from this number on have a name. */
#define OP_HISTORY_NAMED (UINT32_C(1) << 31)

struct op_history_step {
    uint32_t kind;  /* enum sq_step_kind */
    uint32_t key;   /* index in `keys` */
    int64_t value;  /* as in struct sq_step */
    int64_t other;  /* the same */
    uint32_t first; /* index of its first result in `values` */
    uint32_t count; /* number of results; OP_HISTORY_UNKNOWN: they are not known */
};

struct op_history_operation {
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
struct op_history_initial {
    uint32_t key;
    int64_t value;
};

/* In order of `start`. */
struct op_history {
    struct vec operations; /* struct op_history_operation */
    struct vec steps;      /* struct op_history_step */
    struct vec values;     /* int64_t */
    struct vec keys;       /* int64_t: a number, or a text as below */
    struct map key_of;     /* value -> index in keys */
    struct vec initials; /* struct op_history_initial; other keys: the checker's option, else nil */
    struct vec names;    /* char *, of the texts */
    struct map name_of;  /* hash of a text -> index in names */
    /* Renumbered log offsets (offsets.h); both are empty in other histories. */
    struct vec offsets;       /* int64_t: offsets as the source has them, ascending for each key */
    struct vec offset_starts; /* uint32_t: index in `offsets` by key, then their total count */
    struct vec process_names; /* int64_t: text of each process from OP_HISTORY_NAMED on */
    bool has_strings;  /* values are quoted strings, nil is "", and ADD concatenates (prefixes.h) */
    bool has_elements; /* for messages: its registers are list elements (element_registers.h) */
    bool is_mutex;     /* for messages: its one value is 1 while locked, else nil */
};

void op_history_init(struct op_history *op_history);
void op_history_release(struct op_history *op_history);
void op_history_clear(struct op_history *op_history);

/* The value that represents a string. */
int64_t op_history_text(struct op_history *op_history, const char *text);
/* Index of a key. A new key is created. */
uint32_t op_history_key(struct op_history *op_history, int64_t key);

/* Appends an operation without steps. The pointer is valid until the next call. */
struct op_history_operation *op_history_add(struct op_history *op_history, uint32_t process,
                                            uint64_t start);
/* Adds a step to the newest operation; its results are not known yet. */
struct op_history_step *op_history_add_step(struct op_history *op_history, uint32_t kind,
                                            int64_t key, int64_t value, int64_t other);
/* Results of a step, copied. */
void op_history_set_results(struct op_history *op_history, struct op_history_step *step,
                            const int64_t *values, uint32_t count);

static inline struct op_history_operation *op_history_at(const struct op_history *op_history,
                                                         uint32_t index)
{
    return vec_at(&op_history->operations, index);
}
static inline struct op_history_step *
op_history_step_at(const struct op_history *op_history,
                   const struct op_history_operation *operation, uint32_t index)
{
    ASSERT(index < operation->step_count);
    return vec_at(&op_history->steps, operation->first_step + index);
}
/* The results of a step. They must be known, and may be empty. */
static inline const int64_t *op_history_results(const struct op_history *op_history,
                                                const struct op_history_step *step)
{
    ASSERT(step->count != OP_HISTORY_UNKNOWN);
    return (const int64_t *)op_history->values.items + step->first;
}

/* The offset that the source of the history has for a position in a key's list. */
int64_t op_history_offset(const struct op_history *op_history, uint32_t key, int64_t position);

/* The number or name of a process. */
void op_history_print_process(struct text *text, const struct op_history *op_history,
                              uint32_t process);
/* Prints a value in readable form: `7`, `nil`, `x`. */
void op_history_print_value(struct text *text, const struct op_history *op_history, int64_t value);
/* "append 7 to key x", "read key 3 -> 5", "list key x -> [1 2]", "change key 3 from 1 to 2". */
void op_history_print_step(struct text *text, const struct op_history *op_history,
                           const struct op_history_step *step);
/* "#12 (client 3): " and its steps. */
void op_history_print(struct text *text, const struct op_history *op_history, uint32_t index);

#endif
