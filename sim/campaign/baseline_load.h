/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Earlier: stored results as the baseline of another campaign (analysis/figures/baseline.h). */
#ifndef SQUALL_CAMPAIGN_BASELINE_LOAD_H
#define SQUALL_CAMPAIGN_BASELINE_LOAD_H

#include "analysis/figures/baseline.h"
#include "sim/input/plan.h"

/* Reads the stored runs of the cells that `plan` also has. The file is closed again and may then be
 * written. `name`: the user's name for the results. `is_chosen`: the user selected seeds, so other
 * baseline seeds are not reported as missing. After a failure there is nothing to release. */
struct baseline_load_options {
    const char *path; /* the results file; NULL: the scenario has none */
    const char *name;
    bool is_chosen;
};
[[nodiscard]] bool baseline_load_open(struct baseline *baseline,
                                      const struct baseline_load_options *options,
                                      struct plan *plan, struct err *err);
void baseline_load_close(struct baseline *baseline);

#endif
