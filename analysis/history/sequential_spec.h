/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model store of the history checkers. It applies and undoes every step of squall.h, and keeps
 * a fingerprint of its state. It is less strict than squall.h in three ways. No value equals 0. A
 * key with only `include` and whole-list reads is a set, whose order is ignored. On a key with
 * takes, the position returned by an `append` is ignored. */
#ifndef SQUALL_ANALYSIS_SEQUENTIAL_SPEC_H
#define SQUALL_ANALYSIS_SEQUENTIAL_SPEC_H

#include "analysis/history/op_history.h"
#include "analysis/history/prefixes.h"

struct sequential_spec_cell {
    int64_t value;  /* OP_HISTORY_NIL: none */
    uint64_t list;  /* hash of the list */
    uint32_t first; /* the list is items[first .. end) */
    uint32_t end;
};

/* Knowledge about a list beyond its longest prefix that was read. */
struct sequential_spec_ends {
    int64_t last;   /* position returned to an APPEND; -1: none */
    uint32_t count; /* APPENDs that returned a position and must be explained */
};

struct sequential_spec {
    const struct op_history *op_history;
    struct sequential_spec_cell *cells; /* by key */
    uint32_t *habits; /* by key: the step kinds used on it, bits 1 << enum sq_step_kind */
    uint32_t *seen;   /* by key: length of the longest list that was read */
    struct sequential_spec_ends *ends; /* by key */
    uint32_t *element_of;              /* by step: APPEND and INCLUDE */
    uint32_t *ranked; /* keys in order of their numbers, for SCAN; NULL: there is none */
    uint32_t *rank_of;
    int64_t *items;
    bool has_learned;    /* observed list contents constrain the steps */
    struct vec elements; /* struct element: possible list elements */
    struct map element_at;
    struct prefixes prefixes; /* a string key with appends holds one of its states as its value */
    struct vec powers;        /* uint64_t */
    struct vec changes;       /* struct change: to be undone */
    uint64_t print;           /* fingerprint of all keys, relative to the initial state */
};

/* Every key begins with this value and an empty list. Steps of `operations`, indices in the
 * op_history, are the only ones that will be done. */
void sequential_spec_init(struct sequential_spec *machine, const struct op_history *op_history,
                          const struct vec *operations, int64_t initial);
void sequential_spec_release(struct sequential_spec *machine);

/* Applies a step (index in the op_history) if it is possible and, with `is_answered`, gives the
 * recorded response. Otherwise returns false and changes nothing. */
bool sequential_spec_do(struct sequential_spec *machine, uint32_t index, bool is_answered);
/* Undoes all but the first `count` changes. */
void sequential_spec_undo(struct sequential_spec *machine, uint32_t count);
/* Returns the key of the index-th change, and sets `value` to its previous value. */
uint32_t sequential_spec_replaced(const struct sequential_spec *machine, uint32_t index,
                                  int64_t *value);

/* Learns element positions from list reads, which limits when an APPEND or INCLUDE can take effect.
 * Every order that explains the responses respects these limits. `steps` are LISTs with known
 * results. They must all be explained until the keys are forgotten. */
void sequential_spec_learn(struct sequential_spec *machine, struct vec *steps);
void sequential_spec_forget(struct sequential_spec *machine, uint32_t step);
/* Registers a LIST that need not be explained, so that the elements it returned can be found. */
void sequential_spec_want(struct sequential_spec *machine, const struct op_history_step *step);
/* After sequential_spec_learn, registers an APPEND that returned its position. `is_taken`: it must
 * be explained. */
void sequential_spec_learn_place(struct sequential_spec *machine,
                                 const struct op_history_step *step, bool is_taken);
/* True if the step adds an element that no read observed, to a list that is only read as a whole,
 * and no position is left for it before other elements. */
bool sequential_spec_is_unseen(const struct sequential_spec *machine, uint32_t step);
/* The equivalence class of a mutating step: indistinguishable steps get the same number. */
uint64_t sequential_spec_class(const struct sequential_spec *machine, uint32_t step,
                               bool is_answered);

/* No value and 0 are the same. */
static inline int64_t sequential_spec_plain(int64_t value)
{
    return value == OP_HISTORY_NIL ? 0 : value;
}
/* True if this kind of step is read-only. */
static inline bool sequential_spec_only_looks(uint32_t kind)
{
    return kind == SQ_STEP_READ || kind == SQ_STEP_LIST || kind == SQ_STEP_SCAN ||
           kind == SQ_STEP_ID;
}
/* True if the whole operation is read-only. */
bool sequential_spec_is_look(const struct op_history *op_history,
                             const struct op_history_operation *operation);
/* The key's family, shared by the keys of one node group (analysis/history/record.h). Sets `number`
 * to the key's number in the family. */
uint64_t sequential_spec_family(const struct op_history *op_history, uint32_t key, int64_t *number);
/* Prints a key's current value, or its list if it ever had one: "6", "[1 2]", "[... 7 8 9]". */
void sequential_spec_print(struct text *text, const struct sequential_spec *machine, uint32_t key);

#endif
