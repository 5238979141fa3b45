/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A store as a judge of histories imagines it: every step of squall.h, done and undone, and one
 * number that stands for all that is there. It is less strict than the words there in three things:
 * no value and 0 are the same; a key that knows nothing but `include` and whole lists is a set, and
 * its order says nothing; where elements are taken, the place that an `append` is told says
 * nothing. */
#ifndef SQUALL_ANALYSIS_MACHINE_H
#define SQUALL_ANALYSIS_MACHINE_H

#include "analysis/history/chronicle.h"
#include "analysis/history/prefixes.h"

struct machine_cell {
    int64_t value;  /* CHRONICLE_NIL: none */
    uint64_t list;  /* stands for the list */
    uint32_t first; /* the list is items[first .. end) */
    uint32_t end;
};

/* What is known of a list behind the longest part of it that was read. */
struct machine_ends {
    int64_t last;   /* place that an APPEND was told; -1: none was */
    uint32_t count; /* of those that were, and must be explained */
};

struct machine {
    const struct chronicle *chronicle;
    struct machine_cell *cells; /* by key */
    uint32_t *habits;           /* by key: what is done with it, bits 1 << enum sq_step_kind */
    uint32_t *seen;             /* by key: length of the longest list that was read */
    struct machine_ends *ends;  /* by key */
    uint32_t *element_of;       /* by step: APPEND and INCLUDE */
    uint32_t *ranked;           /* keys in order of their numbers, for SCAN; NULL: there is none */
    uint32_t *rank_of;
    int64_t *items;
    bool has_learned;    /* what was seen of lists counts */
    struct vec elements; /* struct element: what lists may hold */
    struct map element_at;
    struct prefixes prefixes; /* a string key with appends holds one of its states as its value */
    struct vec powers;        /* uint64_t */
    struct vec changes;       /* struct change: to be undone */
    uint64_t print;           /* stands for what all keys hold, by its difference from the start */
};

/* Every key begins with this value and an empty list. Steps of `operations`, indices in the
 * chronicle, are the only ones that will be done. */
void machine_init(struct machine *machine, const struct chronicle *chronicle,
                  const struct vec *operations, int64_t initial);
void machine_release(struct machine *machine);

/* Does a step (index in the chronicle) if it can be done and, where `is_answered`, would be
 * answered as it was. False: it cannot, and nothing has changed. */
bool machine_do(struct machine *machine, uint32_t step, bool is_answered);
/* Takes back all but the first `count` changes. */
void machine_undo(struct machine *machine, uint32_t count);
/* What was there before the index-th change; its key. */
uint32_t machine_replaced(const struct machine *machine, uint32_t index, int64_t *value);

/* Lists that were read tell where their elements came in, and so narrow down when an APPEND or an
 * INCLUDE can have taken effect: every order that explains the answers keeps to it. Steps are LISTs
 * with known results; they must all be explained until the keys are forgotten. */
void machine_learn(struct machine *machine, struct vec *steps);
void machine_forget(struct machine *machine, uint32_t step);
/* This LIST may be explained or not: what it shows must be there to be found. */
void machine_want(struct machine *machine, const struct chronicle_step *step);
/* After machine_learn, an APPEND whose client was told its place; `is_taken`: it must be explained.
 */
void machine_learn_place(struct machine *machine, const struct chronicle_step *step, bool is_taken);
/* Is the step one on a list that is only read as a whole, in which nobody found what it adds, and
 * where no place is left for it before others? */
bool machine_is_unseen(const struct machine *machine, uint32_t step);
/* A number for what a changing step does; the same for two that nobody can tell apart. */
uint64_t machine_class(const struct machine *machine, uint32_t step, bool is_answered);

/* No value and 0 are the same. */
static inline int64_t machine_plain(int64_t value)
{
    return value == CHRONICLE_NIL ? 0 : value;
}
/* Does this kind of step leave everything as it was? */
static inline bool machine_only_looks(uint32_t kind)
{
    return kind == SQ_STEP_READ || kind == SQ_STEP_LIST || kind == SQ_STEP_SCAN ||
           kind == SQ_STEP_ID;
}
/* Does the whole operation? */
bool machine_is_look(const struct chronicle *chronicle,
                     const struct chronicle_operation *operation);
/* Keys of one group of nodes have the same family (analysis/history/record.h); `number`: which of
 * them it is. */
uint64_t machine_family(const struct chronicle *chronicle, uint32_t key, int64_t *number);
/* "6", "[1 2]", "[... 7 8 9]": what a key holds now, its list where it has ever had one. */
void machine_print(struct text *text, const struct machine *machine, uint32_t key);

#endif
