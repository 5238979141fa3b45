/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks linearizability of one queue (`append` and `take`) with unique values. It needs no search
 * and takes n log n (Henzinger, Sezgin & Vafeiadis, "Aspect-oriented linearizability proofs",
 * CONCUR 2013). A queue's order only shows when its elements are taken, too late for a search to
 * backtrack. */
#ifndef SQUALL_ANALYSIS_QUEUE_H
#define SQUALL_ANALYSIS_QUEUE_H

#include "analysis/history/op_history.h"

enum queue_reason {
    QUEUE_KEPT,
    QUEUE_UNKNOWN, /* not decided: another kind of step, a value appended twice, or takes of unknown
                    * outcome about which too little is known */
    QUEUE_PHANTOM, /* operations[0] took an element that was never appended */
    QUEUE_TWICE,   /* [0] and [1] took the same element */
    QUEUE_ORDER,   /* [0] appended before [1], but was taken ([2]) after it ([3]) */
    QUEUE_LOST,    /* [0] appended before [1], which was taken ([2]), but was not */
    QUEUE_EMPTY,   /* [0] found it empty, but elements of [1] to [2] were present throughout */
};

struct queue_report {
    enum queue_reason reason;
    uint32_t operations[4]; /* indices in the op_history */
    uint32_t count;
};

/* The operations must have one step each, on one key, and be sorted by start. */
struct queue_report queue_judge(const struct op_history *op_history, const uint32_t *operations,
                                uint32_t count);
/* Describes the violation. */
void queue_describe(struct text *text, const struct op_history *op_history,
                    const struct queue_report *report);

#endif
