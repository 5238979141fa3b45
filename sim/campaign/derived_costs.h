/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives fixed CPU costs from the time that programs have really used in stored runs. A setting is
 * a text of sim/spec/derived_setting.h. */
#ifndef SQUALL_CAMPAIGN_DERIVED_COSTS_H
#define SQUALL_CAMPAIGN_DERIVED_COSTS_H

#include "analysis/figures/baseline.h"
#include "analysis/results/results.h"
#include "sim/input/plan.h"

/* True if the plan has a load, and a program whose costs it leaves to squall. */
bool derived_costs_apply(const struct plan *plan);
/* The setting for this plan that the baseline has, or else the last campaign in `results`.
 * `baseline` may be NULL. */
[[nodiscard]] bool derived_costs_recall(struct results *results, struct plan *plan,
                                        const struct baseline *baseline, const char **setting,
                                        struct err *err);
/* What the programs have used in these cells, of which those with the id 0 do not count. */
[[nodiscard]] bool derived_costs_measure(struct results *results, struct plan *plan,
                                         const int64_t *cell_ids, struct cpu_uses *uses,
                                         struct err *err);
/* The setting that the plan should have. `baseline` may be NULL. */
const char *derived_costs_choose(struct plan *plan, const struct cpu_uses *uses,
                                 const struct baseline *baseline);

#endif
