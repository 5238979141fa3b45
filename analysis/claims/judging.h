/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The second phase of an evaluation: compares the figures with what the scenario requires, and
 * makes a claim of each result. Claims can change only through `struct judging`, which only this
 * phase and the doubts have. */
#ifndef SQUALL_ANALYSIS_JUDGING_H
#define SQUALL_ANALYSIS_JUDGING_H

#include "analysis/figures/figures.h"
#include "analysis/figures/query.h"
#include "analysis/outcome/outcome.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

struct judging {
    struct query *query;
    const struct asked *asked;
    const struct figures *figures;
    struct outcome *outcome;
    struct outcome_cell *outcome_cells; /* outcome->cells, which later phases cannot change */
    struct vec claims;                  /* struct outcome_claim */
    struct vec doubts;                  /* struct judging_doubt, during doubts_apply */
    struct vec thresholds;              /* struct results_threshold */
    struct vec measurements;            /* struct measurement */
    struct map effective;             /* faults, loads and groups that had an effect in some cell */
    struct outcome_claim *unfinished; /* per cell: the shortest run without a verdict */
    bool has_points;                  /* the cells are the points of an experiment */
};

void judging_init(struct judging *judging, struct outcome *outcome,
                  struct outcome_cell *outcome_cells, const struct figures *figures,
                  struct query *query);
void judging_release(struct judging *judging);
/* Makes a claim for each requirement of the scenario. */
void judging_make_claims(struct judging *judging);
/* After the doubts: gives the outcome its final claims and statuses. */
void judging_conclude(struct judging *judging);

/* Makes a failed claim unknown. `message` replaces that of the claim, unless it is NULL. */
void judging_withdraw(struct judging *judging, struct outcome_claim *claim,
                      struct standing standing, const char *message);
/* The standing of a check's violations in a cell. It needs the outcome's claims. */
struct standing judging_standing(const struct judging *judging, uint32_t cell, const char *check,
                                 bool is_expected);
/* standings.c: sums up the standings by cell and by check. It needs the outcome's claims. */
void judge_standings(struct judging *judging);

/* Calls on_row for each row of a query on all cells. */
void judging_ask(struct judging *judging, const char *sql,
                 void (*on_row)(struct judging *judging, uint32_t cell,
                                const struct results_row *row));
/* The same for one cell, which is ?1; its rows need not begin with it. */
void judging_ask_cell(struct judging *judging, const char *sql, uint32_t cell,
                      void (*on_row)(struct judging *judging, uint32_t cell,
                                     const struct results_row *row));
/* Adds a claim; texts that are NULL become "". */
void judging_claim(struct judging *judging, struct outcome_claim claim);
/* The line for a claim. Reports name only the scenario's own file, so an inherited key has the line
 * of `extends`. */
uint32_t judging_line(const struct judging *judging, struct spec_place place);
/* Visits the claims of a cell, starting with NULL. No claim may be added meanwhile. */
struct outcome_claim *judging_next_claim(const struct judging *judging, uint32_t cell,
                                         struct outcome_claim *claim);
/* Records that the fault, load or group had an effect in some cell. This excuses claims with the
 * same topic and name that are unknown for lack of an effect in other cells. For example, a sweep
 * over the node count may begin with one node, which no partition can isolate. */
void judging_take_effect(struct judging *judging, const char *topic, const char *name);
bool judging_has_effect(const struct judging *judging, const char *topic, const char *name);

/* The faults that a failing run's seed chose, as in `outcome_failure.struck`. */
const char *judging_drawn(struct judging *judging, uint32_t cell, uint64_t seed);
/* `failure->struck`, and the fault mix's final reset if the failure closely follows that. */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure);
void judging_name_filesystem(struct judging *judging, struct outcome_failure *failure);

/* findings.c: failures grouped by signature. It needs the standings. */
void judge_findings(struct judging *judging);
/* failed_runs.c: the shortest runs that did not pass. */
void judge_failed_runs(struct judging *judging);
/* campaign_claims.c: seeds, assertions and validations. */
void judge_campaign(struct judging *judging);

/* checks.c: invariants and probes. */
void judge_checks(struct judging *judging);
/* expect.c: each cell's `expect`, and whether its runs ended normally. */
void judge_expectations(struct judging *judging);
/* threshold_claims.c: thresholds. */
void judge_limits(struct judging *judging);
/* faults.c: whether each fault of the scenario did anything. */
void judge_faults(struct judging *judging);
/* changes.c: regressions and improvements against the baseline, if there is one. */
void judge_baseline(struct judging *judging);

#endif
