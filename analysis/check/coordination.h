/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of the checks `revisions`, `watch`, `lease` and `lock`. They record the operations of
 * their workload, and examine them at the end of the run. A check makes several passes, and reports
 * the violation that became evident first, because later ones are often its consequences. Each
 * message starts with the name of an anomaly and a colon. */
#ifndef SQUALL_ANALYSIS_CHECK_COORDINATION_H
#define SQUALL_ANALYSIS_CHECK_COORDINATION_H

#include "analysis/check/check.h"
#include "sim/spec/coordination.h"

struct coordination {
    struct vec operations;   /* struct sq_operation, in order of completion */
    struct vec clock_faults; /* the periods in which a fault could affect a clock */
    struct vec disturbances; /* the periods in which a store may rightly extend its leases */
    struct vec violations;   /* the earliest one of each anomaly */
    bool has_duplicates;     /* the network may deliver a request twice */
    uint64_t reported;       /* calls of coordination_violate */
};

/* A phrase for a message. */
struct coordination_text {
    char text[160];
};

void coordination_begin(struct check *check);
void coordination_release(struct check *check);
void coordination_on_fault(struct check *check);
void coordination_on_life(struct check *check, const struct sq_life_event *life);
void coordination_on_role(struct check *check, sq_node node, sq_time time, enum sq_role role);
/* For on_complete: they record the operations of the workload `watch` and `lock` respectively. */
void coordination_record_watch(struct check *check, const struct sq_operation *operation);
void coordination_record_lock(struct check *check, const struct sq_operation *operation);

static inline uint32_t coordination_count(const struct check *check)
{
    return ((const struct coordination *)check->state)->operations.count;
}
static inline const struct sq_operation *coordination_at(const struct check *check, uint32_t index)
{
    return vec_at(&((const struct coordination *)check->state)->operations, index);
}

/* How often the operation may have taken effect without a response that says so. */
uint32_t coordination_hidden_effects(const struct check *check,
                                     const struct sq_operation *operation);
/* Could a fault have made a node's clock jump or run fast between these two times? */
bool coordination_has_clock_fault(const struct check *check, sq_time from, sq_time until);
/* Did such a fault begin or end between them? */
bool coordination_has_clock_step(const struct check *check, sq_time from, sq_time until);
/* Could the store have had a reason to extend its leases between these two times? The reasons are
 * a fault, a restart, a change of a node's role, and a request without a valid response. A jump of
 * the wall clock is none, because a TTL is a duration. */
bool coordination_is_disturbed(const struct check *check, sq_time from, sq_time until);
/* "#12 on n2", or "#12" if no node responded. */
struct coordination_text coordination_name(const struct check *check,
                                           const struct sq_operation *operation);

/* The response to `operation` shows a violation. `other` is part of it, or NULL. `anomaly` is a
 * constant, and a part of the released signature. */
void coordination_violate(struct check *check, const char *anomaly,
                          const struct sq_operation *operation, const struct sq_operation *other,
                          const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Reports the earliest violation. If the scenario accepts known bugs, it reports the earliest one
 * of each anomaly, so that an accepted anomaly hides no other. Without a violation, a malformed
 * response makes the check unknown. */
void coordination_conclude(struct check *check);

#endif
