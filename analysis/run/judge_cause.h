/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a judge knows about the cause of a failure. */
#ifndef SQUALL_ANALYSIS_JUDGE_CAUSE_H
#define SQUALL_ANALYSIS_JUDGE_CAUSE_H

#include "analysis/recovery/call_trail.h"

struct judge;

/* The first finding that failed the run, or NULL. It is valid as long as the run's flows are. */
const struct unrecovered *judge_unrecovered(const struct judge *judge);
/* For an outage test whose first violation is a lost write. The result must have the windows of its
 * hops. The loads ended at `limit_ns`. False: nothing shows which service has lost it. */
bool judge_explain_loss(const struct judge *judge, int64_t limit_ns,
                        const struct run_result *result, struct failure_cause *cause);

#endif
