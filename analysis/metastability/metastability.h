/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records the decision about recovery (analysis/recovery/decide.c) in a run's result: its arms, its
 * label, and the check that this label passes or fails. All arms of a seed have the same arrivals,
 * keys and latencies, because random streams are named.
 *
 *   control failed                        unstable
 *   trigger or doubled recovered          stable
 *   doubled stuck, probe recovered        metastable
 *   doubled stuck, probe stuck            permanent
 *   doubled stuck, probe inconclusive     undecided, and the run fails as "did-not-recover"
 *   doubled degraded, probe recovered     metastable
 *   doubled degraded                      degraded
 *   all else                              undecided
 *
 * Bronson et al., "Metastable Failures in Distributed Systems", HotOS 2021; Huang et al.,
 * "Metastable Failures in the Wild", OSDI 2022. Neither has a control arm. */
#ifndef SQUALL_ANALYSIS_METASTABILITY_H
#define SQUALL_ANALYSIS_METASTABILITY_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

struct diagnosis;
struct recovery_arms;

/* The check that a run violates when it does not recover and no probe tells why. */
#define METASTABILITY_NO_RECOVERY "did-not-recover"
/* Followed by result_lag.name: the metric of a run in which everything else has recovered. */
#define METASTABILITY_METRIC_KIND "metastability.not_recovered."

/* An enum result_hidden. */
#define METASTABILITY_METRIC_HIDDEN "metastability.hidden"
/* 1: squall has shed load in place of the scenario's mitigation. */
#define METASTABILITY_METRIC_SHED "metastability.shed"

/* Checks that a verdict violates, NULL-terminated: "metastable", "permanent", "degraded",
 * "unstable" or "did-not-recover" where no verdict is expected, "verdict" where another is. */
extern const char *const metastability_checks[];
/* One line about one of them; NULL when there is no such name. */
const char *metastability_description(const char *name);

/* Adds the arms that count, with their series, and sets the label. */
void metastability_add_arms(const struct recovery_arms *arms, const struct diagnosis *diagnosis,
                            struct run_result *result);
/* The following need those arms. False: the scenario allows the label, or there is none. */
bool metastability_violation(const struct run_spec *spec, const struct run_result *result,
                             struct result_violation *violation);
void metastability_add_metrics(const struct run_spec *spec, struct run_result *result);
/* Adds the row of a recovery test, and its violation or doubt. */
void metastability_add_check(const struct run_spec *spec, struct run_result *result);
/* How long the mitigation of the probe arm lasted; 0: there is no such arm, or it is a restart. */
int64_t metastability_probe_ns(const struct run_spec *spec, const struct run_result *result);

enum metastability_match { METASTABILITY_MATCHES, METASTABILITY_DIFFERS, METASTABILITY_MAY_MATCH };
/* A run that did not recover and has no label is metastable or permanent. Compares it with a set of
 * allowed verdicts (bits of enum spec_verdict). */
enum metastability_match metastability_match_unlabelled(uint32_t allowed);

/* The arm that tells how the trigger ended: doubled when it was run, else trigger; NULL: no arm. */
const struct result_arm *metastability_outcome(const struct run_result *result);
/* Of an arm: share of good operations; of the same in the control arm over the same time;
 * attempts for each operation; share of good answers that nobody waited for. NaN: none to count.
 */
double metastability_goodput(const struct result_arm *arm);
double metastability_amplification(const struct result_arm *arm);
double metastability_useless(const struct result_arm *arm);
double metastability_ratio(const struct result_arm *arm);

#endif
