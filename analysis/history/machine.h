/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model store of the history checkers. It applies and undoes every step of squall.h, and keeps
 * a fingerprint of its state. It is less strict than squall.h in three ways. No value equals 0. A
 * key with only `include` and whole-list reads is a set, whose order is ignored. On a key with
 * takes, the position returned by an `append` is ignored. */
#ifndef SQUALL_ANALYSIS_MACHINE_H
#define SQUALL_ANALYSIS_MACHINE_H

#include "analysis/history/chronicle.h"
#include "analysis/history/prefixes.h"

struct machine_cell {
    int64_t value;  /* CHRONICLE_NIL: none */
    uint64_t list;  /* hash of the list */
    uint32_t first; /* the list is items[first .. end) */
    uint32_t end;
};

/* Knowledge about a list beyond its longest prefix that was read. */
struct machine_ends {
    int64_t last;   /* position returned to an APPEND; -1: none */
    uint32_t count; /* APPENDs that returned a position and must be explained */
};

struct machine {
    const struct chronicle *chronicle;
    struct machine_cell *cells; /* by key */
    uint32_t *habits;           /* by key: the step kinds used on it, bits 1 << enum sq_step_kind */
    uint32_t *seen;             /* by key: length of the longest list that was read */
    struct machine_ends *ends;  /* by key */
    uint32_t *element_of;       /* by step: APPEND and INCLUDE */
    uint32_t *ranked;           /* keys in order of their numbers, for SCAN; NULL: there is none */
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
 * chronicle, are the only ones that will be done. */
void machine_init(struct machine *machine, const struct chronicle *chronicle,
                  const struct vec *operations, int64_t initial);
void machine_release(struct machine *machine);

/* Applies a step (index in the chronicle) if it is possible and, with `is_answered`, gives the
 * recorded response. Otherwise returns false and changes nothing. */
bool machine_do(struct machine *machine, uint32_t step, bool is_answered);
/* Undoes all but the first `count` changes. */
void machine_undo(struct machine *machine, uint32_t count);
/* Returns the key of the index-th change, and sets `value` to its previous value. */
uint32_t machine_replaced(const struct machine *machine, uint32_t index, int64_t *value);

/* Learns element positions from list reads, which limits when an APPEND or INCLUDE can take effect.
 * Every order that explains the responses respects these limits. `steps` are LISTs with known
 * results. They must all be explained until the keys are forgotten. */
void machine_learn(struct machine *machine, struct vec *steps);
void machine_forget(struct machine *machine, uint32_t step);
/* Registers a LIST that need not be explained, so that the elements it returned can be found. */
void machine_want(struct machine *machine, const struct chronicle_step *step);
/* After machine_learn, registers an APPEND that returned its position. `is_taken`: it must be
 * explained. */
void machine_learn_place(struct machine *machine, const struct chronicle_step *step, bool is_taken);
/* True if the step adds an element that no read observed, to a list that is only read as a whole,
 * and no position is left for it before other elements. */
bool machine_is_unseen(const struct machine *machine, uint32_t step);
/* The equivalence class of a mutating step: indistinguishable steps get the same number. */
uint64_t machine_class(const struct machine *machine, uint32_t step, bool is_answered);

/* No value and 0 are the same. */
static inline int64_t machine_plain(int64_t value)
{
    return value == CHRONICLE_NIL ? 0 : value;
}
/* True if this kind of step is read-only. */
static inline bool machine_only_looks(uint32_t kind)
{
    return kind == SQ_STEP_READ || kind == SQ_STEP_LIST || kind == SQ_STEP_SCAN ||
           kind == SQ_STEP_ID;
}
/* True if the whole operation is read-only. */
bool machine_is_look(const struct chronicle *chronicle,
                     const struct chronicle_operation *operation);
/* The key's family, shared by the keys of one node group (analysis/history/record.h). Sets `number`
 * to the key's number in the family. */
uint64_t machine_family(const struct chronicle *chronicle, uint32_t key, int64_t *number);
/* Prints a key's current value, or its list if it ever had one: "6", "[1 2]", "[... 7 8 9]". */
void machine_print(struct text *text, const struct machine *machine, uint32_t key);

#endif
