/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports what the calls between programs show apart from failures: a slow recovery, a member that
 * is no longer used, and the calls that the rule (call_rule.h) could not judge. */
#ifndef SQUALL_ANALYSIS_CALL_NOTES_H
#define SQUALL_ANALYSIS_CALL_NOTES_H

#include "analysis/recovery/recovery_review.h"

/* A metric of a run, whose name continues with that of some calls. It is the time from the end of
 * the faults until they resumed. */
#define CALL_METRIC_RESUMED "recovery.resumed_ns:"

/* Adds that metric for a load whose latency has recovered late. */
void call_notes_add_latency(const struct recovery_terms *terms,
                            const struct recovery_finding *finding, struct run_result *result);
/* Call once for a run whose loads have recovered. */
void call_notes_add(const struct recovery_terms *terms, struct run_result *result);

#endif
