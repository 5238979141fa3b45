/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What no-lost-acked-write records in an outage test, so that a loss can be given a cause. */
#ifndef SQUALL_ANALYSIS_LOSSES_H
#define SQUALL_ANALYSIS_LOSSES_H

#include "analysis/check/check.h"

struct losses_write {
    uint64_t id; /* of its operation */
    uint32_t load;
    sq_time invoked;
    sq_time completed;
};

struct losses {
    struct vec writes; /* struct losses_write, in the order of their acknowledgments */
    struct map missed; /* the ids of lost writes, to the time of the first read that missed each */
    struct vec stops;  /* struct sq_life_event: the ends of processes, in order */
};

/* `check` has the functions of check_no_lost_acked_write. */
const struct losses *losses_of(const struct check *check);

#endif
