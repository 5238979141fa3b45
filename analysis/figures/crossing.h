/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Relates thresholds to single runs, which the debugging commands need. A threshold covers all runs
 * of a cell together. A run crosses it "by itself" if a campaign of only this run would. */
#ifndef SQUALL_ANALYSIS_CROSSING_H
#define SQUALL_ANALYSIS_CROSSING_H

#include "analysis/figures/threshold_data.h"

/* False for thresholds on estimates and differences, and for those of other cells. */
bool crossing_applies(const struct spec_threshold *asked);
/* True for a threshold on the lost writes, which no timing explains. */
bool crossing_is_of_lost_writes(const struct spec_threshold *asked);
/* True if `name` is the threshold's metric, with or without its tags, or the name of its claim. */
bool crossing_is_named(const struct spec_threshold *asked, const char *name);

struct crossing_value {
    double value;
    char text[THRESHOLD_OBSERVED_SIZE];
};

/* True if the run crosses the threshold by itself. `observed` may be NULL. */
bool crossing_is_in(const struct spec_threshold *asked, const struct run_result *result,
                    struct crossing_value *observed);

/* The first threshold with this name that the run crosses by itself, or NULL. `name` may be NULL.
 */
const struct spec_threshold *crossing_find(const struct run_spec *spec,
                                           const struct run_result *result, const char *name);

struct crossing_run {
    bool is_found;
    uint64_t seed;
    double observed;
};

/* Finds the run whose own value is furthest on the wrong side; the lowest seed wins a tie. `data`
 * is what the threshold was evaluated on. */
[[nodiscard]] bool crossing_find_worst(const struct spec_threshold *asked,
                                       const struct threshold_data *data, struct results *results,
                                       int64_t cell_id, struct crossing_run *worst,
                                       struct err *err);

#endif
