/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a violation shows, in terms that a rerun can be compared with. A rerun that does not fail
 * has not necessarily cured the symptom, because it may have missed the crash or the read. */
#ifndef SQUALL_WORKER_SYMPTOM_H
#define SQUALL_WORKER_SYMPTOM_H

#include "analysis/run/result.h"
#include "sim/worker/story/disk_survey.h"

enum symptom_kind {
    SYMPTOM_LOST_WRITE, /* a read has missed an acknowledged write of a register */
    SYMPTOM_ANOMALY,    /* other operations of clients violate a check */
    SYMPTOM_DEATH,      /* a node has crashed or exited, or is not ready */
};

struct symptom {
    enum symptom_kind kind;
    const struct result_violation *violation;
    int64_t at_ns; /* of the read's response, or of the death */
    /* The copies have no steps. */
    struct sq_operation writes[RESULT_OPERATIONS_MAX]; /* acknowledged */
    uint32_t write_count;
    struct sq_operation read; /* the operation that completes the violation */
    int64_t invoked_ns;       /* of the first write; 0: there is none */
    int64_t acknowledged_ns;  /* of the last write. DEATH: -1 */
    uint32_t life;            /* DEATH: the node's incarnation, */
    int64_t booted_ns;        /* and its start */
    const struct disk_survey *survey;
    uint32_t mark_count; /* those before the symptom */
};

enum symptom_outcome {
    SYMPTOM_CURED,    /* the course is the same, and the write survives or the node runs */
    SYMPTOM_PERSISTS, /* the course and the symptom are the same */
    SYMPTOM_DIVERGED, /* the rerun proves nothing */
    SYMPTOM_UNTESTED, /* there was no rerun */
};

/* Could the disk explain such a violation? */
bool symptom_is_possible(const struct result_violation *violation);
/* The survey's world must still hold the violating run. False: there is no such symptom. */
bool symptom_init(struct symptom *symptom, const struct result_violation *violation,
                  const struct disk_survey *survey);
/* Finds the symptom in a run whose faults were cut short, and fills `shortened`. False: it does not
 * occur there. */
bool symptom_find_again(const struct symptom *symptom, const struct disk_survey *survey,
                        const struct run_result *result, struct symptom *shortened);
/* How long a rerun must last. */
int64_t symptom_until_ns(const struct symptom *symptom);
/* `result` is that of the rerun, whose world must still hold it. */
enum symptom_outcome symptom_compare(const struct symptom *symptom, const struct disk_survey *rerun,
                                     const struct run_result *result);

#endif
