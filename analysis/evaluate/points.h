/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the points of an experiment, such as `squall map`, as the cells of one campaign. A
 * point is in doubt if that evaluation cannot justify its result. The scenario's checks, thresholds
 * and `expect` are left out, because an experiment reports only on recovery. */
#ifndef SQUALL_ANALYSIS_POINTS_H
#define SQUALL_ANALYSIS_POINTS_H

#include "analysis/figures/figures.h"
#include "analysis/outcome/asked.h"
#include "sim/base/arena.h"

/* One cause, over all points that have it. */
struct point_cause {
    const char *name; /* the entry of `accept`, or else "fault NAME" */
    const char *text; /* what happened at the first of the points, and what to change */
    uint32_t points;
    bool is_warning; /* it changed no result */
};

struct point_doubts {
    struct arena *arena; /* set by the caller; it holds the other members */
    bool *is_doubted;    /* one for each cell */
    uint32_t doubted;
    struct point_cause *causes;
    uint32_t cause_count;
};

/* A cell with the id 0 was not run. `ramps` has one entry for each cell, or is NULL if the runs are
 * recovery tests. */
[[nodiscard]] bool points_judge(struct results *results, const struct asked *asked,
                                const struct point_ramp *ramps, struct point_doubts *doubts,
                                struct err *err);

#endif
