/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Searches for an order of operations that respects real time and explains every response. */
#ifndef SQUALL_ANALYSIS_SEARCH_H
#define SQUALL_ANALYSIS_SEARCH_H

#include "analysis/history/finding.h"
#include "analysis/history/sequential_spec.h"

#define SEARCH_SHOWN_MAX 4

enum search_order {
    SEARCH_BY_TIME,   /* a finished operation precedes those that begin later */
    SEARCH_BY_CLIENT, /* each client's order; an operation without a response blocks none */
};

struct search_question {
    const uint32_t *operations; /* indices in the op_history, in order of start */
    uint32_t count;
    /* NULL, or a flag per operation: it may take effect at any time after its start, or never, with
     * any response. */
    const bool *is_weak;
    enum search_order order;
    /* by time: operations that finish after this position are optional; else PENDING */
    uint64_t end;
    uint64_t step_budget;
    /* Follow every order to its end, so that `stuck` is suitable for a report: the history up to
     * its finish, without operations that finish later, has no order either. Slower. */
    bool is_told;
};

struct search_answer {
    enum finding_verdict verdict; /* UNKNOWN: the budget ended */
    uint64_t steps;
    /* VIOLATED: */
    uint32_t stuck;  /* the operation with which every order ends, or one before it */
    uint32_t placed; /* length of the longest order that lacks only this operation */
    uint32_t last[SEARCH_SHOWN_MAX]; /* the last of them, in order */
    uint32_t last_count;
    struct text found[SEARCH_SHOWN_MAX]; /* the values found instead, over all such orders */
    uint32_t found_count;
    bool has_more; /* more values than `found` can store */
};

void search_init(struct search_answer *answer);
void search_release(struct search_answer *answer);
/* The machine must be in its initial state, and is restored to it. */
void search_run(struct sequential_spec *machine, const struct search_question *question,
                struct search_answer *answer);

#endif
