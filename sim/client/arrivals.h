/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The arrival process of an open load. The k-th arrival is a function of the k-th random number. */
#ifndef SQUALL_SIM_ARRIVALS_H
#define SQUALL_SIM_ARRIVALS_H

#include "sim/base/fixed.h"
#include "sim/base/rng.h"
#include "sim/spec/run.h"

/* A segment of the target rate: linear from `from` to `to`, in operations per 1000 s. */
struct arrivals_stage {
    int64_t from;
    int64_t to;
    int64_t duration_ns;
};

struct arrivals {
    const struct spec_load *spec;
    struct rng rng;
    struct arrivals_stage stage;
    uint32_t stage_index;
    int64_t stage_start_ns; /* since the load's start */
    wide amount;            /* measure of the last arrival since the stage's start */
    bool is_begun;
};

void arrivals_init(struct arrivals *arrivals, const struct spec_load *spec, struct rng rng);
/* Samples the increase of the measure up to the next arrival. */
uint64_t arrivals_draw_gap(struct arrivals *arrivals);
/* Advances by `gap`. Returns the arrival time since the load's start, or INT64_MAX if there are no
 * more arrivals. */
int64_t arrivals_advance(struct arrivals *arrivals, wide gap);
/* Skips to at_ns after the load's start, dropping earlier arrivals. */
void arrivals_seek(struct arrivals *arrivals, int64_t at_ns);

#endif
