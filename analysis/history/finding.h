/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The result of a history checker, shared by scenario checks, `squall check-history` and the HTML
 * report. */
#ifndef SQUALL_ANALYSIS_FINDING_H
#define SQUALL_ANALYSIS_FINDING_H

#include "sim/base/text.h"

#include <stdint.h>
#include <string.h>

enum finding_verdict {
    FINDING_NONE,     /* the guarantee was met */
    FINDING_VIOLATED, /* the guarantee was violated, as the finding describes */
    FINDING_UNKNOWN,  /* the budget ended before it was decided */
};

#define FINDING_OPERATIONS_MAX 16

struct finding {
    enum finding_verdict verdict;
    const char
        *anomaly;       /* its name in the literature: "G-single-realtime", "lost-update"; static */
    const char *breaks; /* the weakest model violated: "snapshot-isolation"; static */
    uint32_t operations[FINDING_OPERATIONS_MAX]; /* chronicle indices, in report order */
    uint32_t operation_count;
    uint64_t other_order;   /* 1 + a delivery order that disagrees; 0: none */
    uint64_t compared;      /* number of comparisons made; 0: the guarantee was not tested */
    uint64_t spent;         /* steps used of the budget */
    uint64_t lost;          /* elements of sets or queues that were certainly lost */
    bool allows_duplicates; /* an input: finding_violate ignores them */
    bool allows_others;     /* likewise for all other anomalies */
    struct text text;       /* the description, in a sentence or a few lines */
};

static inline void finding_init(struct finding *finding)
{
    *finding = (struct finding){.verdict = FINDING_NONE};
    text_init(&finding->text);
}
static inline void finding_release(struct finding *finding)
{
    text_release(&finding->text);
}
static inline void finding_add(struct finding *finding, uint32_t operation)
{
    if (finding->operation_count < FINDING_OPERATIONS_MAX) {
        finding->operations[finding->operation_count++] = operation;
    }
}
/* poll-repeat and poll-skip are a record at a second offset of a log. */
static inline bool finding_is_duplicate(const char *anomaly)
{
    return strcmp(anomaly, "duplicate") == 0 || strcmp(anomaly, "repeated") == 0 ||
           text_glob("poll-*", anomaly);
}
/* Records a violation by one or two operations. `second` may be UINT32_MAX. Returns the text to
 * fill, or NULL if the finding already has a violation. */
static inline struct text *finding_violate(struct finding *finding, const char *anomaly,
                                           uint32_t first, uint32_t second)
{
    if (finding->verdict == FINDING_VIOLATED ||
        (finding_is_duplicate(anomaly) ? finding->allows_duplicates : finding->allows_others)) {
        return NULL;
    }
    finding->verdict = FINDING_VIOLATED;
    finding->anomaly = anomaly;
    finding_add(finding, first);
    if (second != first && second != UINT32_MAX) {
        finding_add(finding, second);
    }
    return &finding->text;
}

#endif
