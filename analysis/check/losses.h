/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What no-lost-acked-write records in an outage test, so that a loss can be given a cause. */
#ifndef SQUALL_ANALYSIS_LOSSES_H
#define SQUALL_ANALYSIS_LOSSES_H

#include "analysis/check/check.h"
#include "analysis/measure/freshness.h"

struct losses_write {
    uint64_t id; /* of its operation */
    uint32_t load;
    sq_time invoked;
    sq_time completed;
};

struct losses {
    const struct run_spec *spec;
    struct vec writes; /* struct losses_write, in the order of their acknowledgments */
    struct map missed; /* the ids of lost writes, to the time of the first read that missed each */
    sq_time first_miss_ns; /* the earliest of those times */
    struct vec stops;      /* struct sq_life_event: the ends of processes, in order */
};

void losses_init(struct losses *losses);
void losses_release(struct losses *losses);
/* Starts a run. Nothing is recorded unless it is an outage test. */
void losses_begin(struct losses *losses, const struct run_spec *spec);
void losses_on_life(struct losses *losses, const struct sq_life_event *life);
void losses_on_complete(struct losses *losses, const struct sq_operation *operation,
                        struct freshness_verdict verdict);

/* `check` has the functions of check_no_lost_acked_write. */
const struct losses *losses_of(const struct check *check);

#endif
