/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Claims for doubts (sim/spec/doubt.def), as a part of doubts_apply. Finders report doubts, and
 * judge_doubts decides them. If one could have changed a verdict, its claim is unknown. Otherwise
 * it is a warning. A claim that the scenario accepts is neither. */
#ifndef SQUALL_ANALYSIS_INTERFERENCE_H
#define SQUALL_ANALYSIS_INTERFERENCE_H

#include "analysis/claims/judging.h"
#include "sim/spec/interference.h"

struct interference {
    enum interference_kind kind;
    const char *subject; /* what `accept` can filter by; NULL: the kind has no subject */
    const char *text;    /* what squall did, as a clause: "squall discarded 3 of 8 episodes" */
    const char *seed;    /* of a run that shows it, as the results file has it; NULL: none */
    int64_t requests;    /* REACH_REJECTED and REACH_UNSENT: how many it affected */
    const char
        *doubted;       /* REACH_RECOVERY, and from REACH_PASSES on: the verdict; NULL or "": any */
    bool is_harmless;   /* the caller knows that it changed no verdict, whatever its reach */
    const char *remedy; /* NULL: that of the kind */
    uint32_t line;      /* of the scenario; 0: none */
};

/* An element of judging.doubts */
struct judging_doubt {
    struct interference found;
    uint32_t cell;
    uint32_t claim;  /* index in judging.claims */
    bool is_adopted; /* another module has made that claim */
};

/* Adds a claim, whose status judge_doubts sets. Call it once per cell, kind and subject. Texts are
 * copied. */
void judging_interference(struct judging *judging, uint32_t cell,
                          const struct interference *interference);
bool judging_accepts(const struct judging *judging, uint32_t cell, enum interference_kind kind,
                     const char *subject);
/* Will a doubt that was reported so far make the cell unknown? INTERFERENCE_KIND_COUNT: any kind.
 */
bool judging_is_doubted(struct judging *judging, uint32_t cell, enum interference_kind kind);
/* True for an unknown claim about something idle, which other cells of the sweep have tested. */
bool judging_is_excused(const struct judging *judging, const struct outcome_claim *claim);
/* Applies `accept`, the reach of each kind, and the excuses. It needs all other claims. */
/* "the group 'db'", or "the system" if the scenario has no groups. */
const char *judging_group(struct judging *judging, const char *name);
bool judging_has_waited(const struct outcome_claim *claim);
void judge_doubts(struct judging *judging);
/* regression_waivers.c: follows judge_doubts. */
void judge_regression(struct judging *judging);
/* True if the doubt cannot make a regression test UNKNOWN. */
bool regression_waives(const struct run_spec *spec, const struct interference *found);
/* The entry of `accept` for a kind and its subject, as YAML. */
const char *judging_accept_entry(struct judging *judging, const char *word, const char *subject);
/* Adds a line to the list "Tested", after those of the parts. The texts are copied. */
void judging_observation(struct judging *judging, const char *topic, const char *text);

/* threshold_limits.c: crossed thresholds that squall's limits explain. */
void judge_threshold_limits(struct judging *judging);
/* withheld_estimates.c: the flaws of availability estimates. */
void judge_estimate_flaws(struct judging *judging);
/* tested_episodes.c: the observations of their episodes. */
void judge_episodes(struct judging *judging);
/* downtime_interference.c: what the estimates leave out. */
void judge_downtime_interference(struct judging *judging);
/* calls.c: loads that sent no request, and groups that received none. */
void judge_calls(struct judging *judging);
/* unmet.c: the unmet requests that the specs list. */
void judge_unmet(struct judging *judging);
/* interference_found.c: squall's own interference (interference.h). It needs the thresholds. */
void judge_interference(struct judging *judging);
/* notes.c: refused calls and errors that nodes reported. */
void judge_notes(struct judging *judging);
/* tested.c: the parts of the scenario, and what cleared them. It needs all other claims. */
void judge_tested(struct judging *judging);

/* interference_costs.c: CPU costs and slowdowns without an effect, and programs without a cost. */
void judge_cpu_costs(struct judging *judging, uint32_t cell);
/* interference_cpu.c: adds the claims and the observation on uncharged CPU time. */
void judge_computation(struct judging *judging);
/* Names a passed verdict that the failure of this many more requests could change; else NULL. */
const char *interference_doubted_by_loss(struct judging *judging, uint32_t cell, int64_t requests);
/* Could a request wait for the group? `has_hop` is INTERFERENCE_SQL_IS_IN_HOP for a row `c` of the
 * table `computation`. */
bool interference_is_reachable(const struct run_spec *spec, const struct spec_group *group,
                               bool has_hop);
#define INTERFERENCE_SQL_IS_IN_HOP                                                                 \
    "EXISTS (SELECT 1 FROM hop h WHERE h.run_id=c.run_id AND c.group_name IN (h.caller, "          \
    "h.callee))"
/* timing_claims.c: applies the next four functions to the cells without a safety violation. */
void judge_timing(struct judging *judging);
/* interference_speed.c: withdraws the verdicts that depend on the CPU's speed. It needs the claims
 * of checks, thresholds and expectations. */
void judge_speed(struct judging *judging, uint32_t cell);
/* interference_preempted.c: the same for the verdicts that change if threads are preempted. */
void judge_preemption(struct judging *judging, uint32_t cell);
/* interference_late.c: the same for the verdicts that a late interrupt could have changed. */
void judge_late_interrupts(struct judging *judging, uint32_t cell);
/* interference_cpus.c: the same for failures that more CPUs could have prevented. */
void judge_unknown_cpus(struct judging *judging, uint32_t cell);
/* interference_host.c: adds the warnings and the observation on the hosts of measured runs. */
void judge_host_speed(struct judging *judging);
/* Names the recovery test if the cell has a wanted verdict `stable`; else NULL. */
const char *interference_doubted_recovery_test(const struct judging *judging, uint32_t cell);

/* interference_requests.c: the name of a passed threshold of the cell that these rejected or unsent
 * requests could have crossed; NULL: there is none. */
const char *interference_doubted_threshold(struct judging *judging, uint32_t cell,
                                           const struct interference *interference);
/* Does the scenario limit the capacity of programs, raise the load, or test recovery from that? */
bool interference_is_about_overload(const struct run_spec *spec);
/* The claim of a threshold, if it passed in the cell; else NULL. */
const struct outcome_claim *interference_passed_threshold(const struct judging *judging,
                                                          uint32_t cell,
                                                          const struct spec_threshold *threshold);

#endif
