/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall run --coverage: a campaign that also measures the coverage of its programs. */
#ifndef SQUALL_CLI_RUN_COVERAGE_H
#define SQUALL_CLI_RUN_COVERAGE_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/folder.h"

/* Calls campaign_run, and writes the directory coverage/ next to the results. Returns lines for the
 * summary, which belong to the plan. NULL: `err` has the cause. */
[[nodiscard]] const char *run_coverage(struct folder *folder, struct plan *plan,
                                       const struct campaign_options *options,
                                       struct campaign_outcome *outcome, struct err *err);

#endif
