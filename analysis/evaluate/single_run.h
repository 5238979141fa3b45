/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The doubts about one run. It is evaluated as a campaign of its own, so a replay has the rules of
 * `squall run` and none of its own. */
#ifndef SQUALL_ANALYSIS_SINGLE_RUN_H
#define SQUALL_ANALYSIS_SINGLE_RUN_H

#include "analysis/run/result.h"
#include "sim/base/err.h"
#include "sim/spec/run.h"

struct single_run {
    char doubt[64];    /* the word of the doubt that makes the run unknown; "": there is none */
    bool has_crossing; /* a threshold is crossed, and no doubt overturns that */
};

/* Appends a line to `lines` for each doubt that makes the run unknown. */
[[nodiscard]] bool single_run_judge(const struct run_spec *spec, const struct run_result *result,
                                    struct single_run *judged, struct text *lines, struct err *err);
/* For a run that still passes after that, names the warnings of a campaign of this seed, and its
 * doubts that other runs could clear. Appends a line for each to `lines`, and its name to `json`,
 * as the items of an array. The run must have had all its stages. */
[[nodiscard]] bool single_run_warn(const struct run_spec *spec, const struct run_result *result,
                                   struct text *lines, struct text *json, struct err *err);

#endif
