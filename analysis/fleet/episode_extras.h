/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The figures of an estimate that belong to no single episode. A run stores them as metrics, and a
 * report has their means over the seeds. */
#ifndef SQUALL_ANALYSIS_EPISODE_EXTRAS_H
#define SQUALL_ANALYSIS_EPISODE_EXTRAS_H

#include "analysis/fleet/episode_history.h"
#include "analysis/results/results.h"

enum episode_extra {
    EXTRA_UNTRIED,    /* the unavailability that sets without an episode could add */
    EXTRA_ABSENCE_S,  /* the longest absence of a node in any episode, ... */
    EXTRA_CATCH_UP_S, /* ... and what a return after the repair time costs more than a quick one */
    EXTRA_EXTRAPOLATED,  /* the unavailability from that, if it still grew after that absence */
    EXTRA_AIMED_LOSS,    /* by slot, a bit: a failure right after an acknowledgement lost it */
    EXTRA_BLACKOUT_LOSS, /* 1: the failure of all nodes has lost a write */
    /* Add an enum episode_access to these. */
    EXTRA_LATENCY_S, /* the median without faults; 0: there are no such requests */
    EXTRA_UNAVAILABILITY = EXTRA_LATENCY_S + EPISODE_ACCESSES,
    EXTRA_WRITES_PER_S = EXTRA_UNAVAILABILITY + EPISODE_ACCESSES, /* 0: it is unknown */
    EXTRA_COUNT
};

void episode_extras_store(const double extras[EXTRA_COUNT], struct run_result *result);
/* Those that older results lack stay as they are. */
[[nodiscard]] bool episode_extras_load(struct results *results, int64_t cell_id,
                                       double extras[EXTRA_COUNT], struct err *err);

#endif
