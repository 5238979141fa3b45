/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The states of string keys (get, put, append) during a linearizability search.
 *
 * An append only extends a string. A string that is no prefix of any value read from its key can
 * therefore explain no read until the next put, and all such strings are one state. The other
 * states are the nodes of a trie of the values read. This is exact for any strings, unique or not,
 * and the search does not enumerate the orders of appends that no read observed. */
#ifndef SQUALL_ANALYSIS_PREFIXES_H
#define SQUALL_ANALYSIS_PREFIXES_H

#include "analysis/history/op_history.h"

#define PREFIXES_EMPTY  INT64_C(0)  /* the state of "" */
#define PREFIXES_UNREAD INT64_C(-1) /* the state of every string that no read begins with */

struct prefixes {
    const struct op_history *op_history;
    struct vec nodes;  /* struct node; the first ones are the roots, by key */
    struct vec states; /* int64_t, by step: the state that a READ returned or a WRITE stores */
};

/* Stays empty unless the op_history has strings. */
void prefixes_init(struct prefixes *prefixes, const struct op_history *op_history);
void prefixes_release(struct prefixes *prefixes);

/* The state of the step's key after the step's value is appended in `state`. */
int64_t prefixes_append(const struct prefixes *prefixes, const struct op_history_step *step,
                        int64_t state);
/* The state of a WRITE, or of a READ with a known result. */
static inline int64_t prefixes_of_step(const struct prefixes *prefixes, uint32_t step)
{
    return *(const int64_t *)vec_at(&prefixes->states, step);
}
/* The string in quotes, or a description of PREFIXES_UNREAD. */
void prefixes_print(struct text *text, const struct prefixes *prefixes, int64_t state);

#endif
