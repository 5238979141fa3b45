/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recovery of each kind of operation. Total goodput hides a rare kind that never recovers, such as
 * the writes of a store that has become read-only.
 *
 * A kind is SHORT in a span if its success rate is significantly below `ratio` times its baseline,
 * by the one-sided exact test of Fisher. The baseline's successes are scaled by `ratio` first. A
 * few failures of a rare kind are therefore noise.
 *
 * A kind's outage ends where its failures lead its successes by most, if it is short until then.
 * The kind has FAILED if it is short in the final span, or has no success after its outage. It is
 * UNDECIDED if it has only failures, but too few of them to be short. A load with a single kind is
 * left to the rules for total goodput. */
#ifndef SQUALL_ANALYSIS_KIND_RECOVERY_H
#define SQUALL_ANALYSIS_KIND_RECOVERY_H

#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "squall_check.h"

enum operation_kind {
    OPERATION_READ,
    OPERATION_WRITE,
    OPERATION_SCAN,
    OPERATION_COMPARE,
    OPERATION_REMOVAL,
    OPERATION_WATCH,
    OPERATION_LEASE,
    OPERATION_LOCK,
    OPERATION_KIND_COUNT
};

/* Significance levels, as reciprocals. */
#define KIND_RECOVERY_VERDICT   1000
#define KIND_RECOVERY_SCREENING 20 /* where a longer run will check the result */

/* The windows [from, until) of an array whose items contain a struct result_kinds. */
struct kind_span {
    const struct result_kinds *first; /* in window 0 */
    size_t stride;
    int64_t from;
    int64_t until;
};

struct kind_question {
    struct kind_span baseline;
    struct kind_span after; /* from the recovery of total goodput */
    int64_t hold;           /* windows at its start that may contain the end of the common outage */
    int64_t final_from;     /* it moves back within `after` until the span has 10 operations */
    int64_t ratio_millionths;
    uint32_t significance;
};

struct kind_count {
    uint64_t judged;
    uint64_t good;
};

/* In ascending order of severity. */
enum kind_state { KIND_RECOVERED, KIND_UNDECIDED, KIND_FAILED };

/* The result of the worst kind. If all kinds have recovered, that is the last one to recover. */
struct kind_recovery {
    enum kind_state state;
    enum operation_kind kind;
    int64_t window;          /* RECOVERED: from here on; at least `after.from` */
    struct kind_count count; /* in the final span, or in the outage */
    struct kind_count baseline;
    bool has_recovered_kind; /* some kind has successes, and has recovered */
};

/* An operation with several steps has the kind of its first step that is not a read. */
enum operation_kind operation_kind_of(const struct sq_operation *operation);
/* "reads", "writes", ... */
const char *operation_kind_name(enum operation_kind kind);

/* True if `count` is SHORT. It uses only the question's ratio and significance. */
bool kind_recovery_is_short(const struct kind_question *question, struct kind_count count,
                            struct kind_count baseline);
struct kind_recovery kind_recovery_judge(const struct kind_question *asked);
/* "0 of 10 writes succeeded in time, against 12 of 12" */
void kind_recovery_print(const struct kind_recovery *recovery, struct text *text);

#endif
