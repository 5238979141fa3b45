/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the checks of replicas and failovers to the result of a run. */
#ifndef SQUALL_ANALYSIS_JUDGE_REPLICAS_H
#define SQUALL_ANALYSIS_JUDGE_REPLICAS_H

#include "analysis/run/judge.h"

/* The metrics of a run. The name of the store's group follows each. */
#define REPLICAS_METRIC_COMPLETE "replicas_complete "
#define REPLICAS_METRIC_LAG      "replicas_complete_after_ns "
#define FAILOVER_METRIC_DONE     "failovers "
#define FAILOVER_METRIC_LEFT     "failover_in_other_seeds "
#define FAILOVER_METRIC_WRITTEN  "failovers_with_writes "
#define FAILOVER_METRIC_LONGEST  "failover_ns_max "

/* Call after the other checks have their rows. */
void judge_replicas(struct judge *judge, const struct judge_end *end, struct run_result *result);

#endif
