/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the failovers, catch-ups and snapshot installations of replicated programs under the fault
 * mix, and those with a fault inside.
 *
 * A failover is a change of the leader. A catch-up begins when a member returns from a crash, a
 * pause or its isolation, if the store has acknowledged a write meanwhile. squall does not see
 * their ends, so each counts as lasting for the mix's timeout. An installation lasts from the probe
 * snapshot.started until that long after snapshot.installed. A fault is inside if it begins on that
 * member in that time.
 *
 * Example: n2 misses three writes, restarts at 4 s, and is killed at 4.1 s. With a timeout of 1 s,
 * that is a catch-up with a fault inside. */
#ifndef SQUALL_ANALYSIS_OPERATIONS_H
#define SQUALL_ANALYSIS_OPERATIONS_H

#include "analysis/check/check.h"
#include "sim/base/node_set.h"
#include "sim/spec/operation_kind.h"

enum member_work { WORK_FAILOVER, WORK_CATCH_UP, WORK_SNAPSHOT, MEMBER_WORKS };

struct operations {
    const struct check_run *run; /* NULL: it counts nothing */
    uint64_t counts[MEMBER_WORKS];
    uint64_t hit_counts[MEMBER_WORKS];
    sq_time ends[NODE_SET_MAX]
                [MEMBER_WORKS]; /* of a node's latest operation, or 0 once it was hit */
    struct node_set away;
    struct node_set behind;
    struct node_set installing;
};

void operations_begin(struct operations *operations, const struct check_run *run);
void operations_on_failover(struct operations *operations, sq_node leader, sq_time time);
void operations_on_life(struct operations *operations, const struct sq_life_event *life);
void operations_on_fault(struct operations *operations, const struct sq_fault_event *event);
void operations_on_probe(struct operations *operations, sq_node node, const char *name,
                         sq_time time);
/* Adds the metrics of sim/spec/operations.h. `has_leaders`: the run has shown one. */
void operations_finish(const struct operations *operations, bool has_leaders,
                       struct run_result *result);

static inline void operations_on_complete(struct operations *operations,
                                          const struct sq_operation *operation)
{
    if (operations->run != NULL && operation->outcome == SQ_OUTCOME_OK &&
        operation_kind_of(operation) != OPERATION_READ) {
        node_set_join(&operations->behind, &operations->away);
    }
}

#endif
