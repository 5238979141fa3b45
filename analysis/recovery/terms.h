/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a scenario demands of a recovery: its trouble, deadline and tolerance. Each mode has its
 * terms, and the rule for recovery (decide.c) reads only those. */
#ifndef SQUALL_ANALYSIS_RECOVERY_TERMS_H
#define SQUALL_ANALYSIS_RECOVERY_TERMS_H

#include "analysis/recovery/fault_span.h"
#include "sim/spec/request_flow.h"

struct recovery_terms {
    const struct run_spec *spec;
    const struct flows *flows; /* NULL: none were recorded, so nothing is found */
    int64_t start_ns;          /* of the first fault */
    int64_t end_ns;            /* of the last one */
    int64_t due_ns;            /* this and the next two: as in struct recovery_question */
    int64_t relapse_ns;
    int64_t ratio_millionths;
    int64_t goodput_millionths; /* the ratio for all requests in time; 0: they are not examined */
    uint32_t region;            /* only the loads there count: its index + 1; 0: all do */
    bool may_be_late;           /* only an outage that has not ended counts */
    bool has_no_deadline; /* the caller judges the end of an outage, so none is RECOVERY_LATE */
    bool is_measurement; /* no verdict depends on it, so only failures count, without another run */
    bool is_check;       /* a finding fails the run, so those that `accept` lists are left out */
    bool checks_relapse; /* a measurement still asks whether the reference has the same relapse */
    bool ends_with_run;  /* what the flows leave open is undecided, without a longer run */
    bool limits_average; /* the scenario's ratio also applies to the average goodput */
    bool has_predicate;  /* `eventually` demands the goodput of the time before the faults */
};

/* For the recovery time of a run without a deadline or tolerance. */
struct recovery_terms recovery_terms_of_time(const struct run_spec *spec, const struct flows *flows,
                                             const struct fault_span *faults);
/* For an `eventually` check. */
struct recovery_terms recovery_terms_of_check(const struct run_spec *spec,
                                              const struct flows *flows,
                                              const struct fault_span *faults,
                                              const struct spec_check *check);
/* For an arm of a recovery test. `spec` is that of the arm. */
struct recovery_terms recovery_terms_of_arm(const struct run_spec *spec, const struct flows *flows,
                                            const struct fault_span *trigger);
/* For a run whose checks do not ask, from `rest_ns` on. That includes an episode. */
struct recovery_terms recovery_terms_unasked(const struct run_spec *spec, const struct flows *flows,
                                             int64_t start_ns, int64_t rest_ns);
/* For a case of an outage test, whose `terms` have their spec, flows and times. */
struct recovery_terms recovery_terms_of_outage(struct recovery_terms terms);

/* The time that a run without a check gets for its recovery. */
int64_t recovery_grace_ns(const struct run_spec *spec);
/* How long a failure that no client sees must last. */
int64_t recovery_proof_ns(const struct run_spec *spec);
/* The time after a trigger or a mitigation in which an arm can show a timely recovery. */
int64_t recovery_shortest_watch_ns(const struct run_spec *spec);
/* By how much most requests may exceed twice their usual latency. */
int64_t recovery_slack_ns(const struct run_spec *spec);
/* False for a monitor, and for a load spike, which is a fault itself. */
bool recovery_judges_load(const struct run_spec *spec, uint32_t load);
/* True if the scenario leaves the system in another state than it began in. */
bool recovery_has_lasting_fault(const struct run_spec *spec);
/* True if that state may also excuse single nodes and calls. */
bool recovery_excuses_nodes(const struct run_spec *spec);
/* True if the offered load changes by plan, so that earlier requests are no reference for later
 * ones. */
bool recovery_has_varying_load(const struct run_spec *spec);

#endif
