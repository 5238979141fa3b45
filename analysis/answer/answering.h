/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of the answer: the sentences and rows that every format shows first. answer.c
 * chooses the sentences, and each kind has a file answer_KIND.c. A sentence states only what the
 * claims and the question's figures (question.h) support. */
#ifndef SQUALL_ANALYSIS_ANSWERING_H
#define SQUALL_ANALYSIS_ANSWERING_H

#include "analysis/answer/question.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/figures.h"
#include "analysis/outcome/findings.h"
#include "analysis/tables/outage_review.h"
#include "sim/base/text.h"

struct answering {
    const struct asked *asked;
    const struct figures *figures;
    const struct outage_review *outages;
    const struct outcome *outcome;
    struct arena *arena;
    uint32_t headline_count;  /* its sentences */
    bool has_subject;         /* `answer` has its question, cell and claim */
    bool is_status_explained; /* a sentence gives the reason for the exit status */
    bool has_collapse;        /* a sentence says that the system did not recover */
    bool has_saturation;      /* a sentence names a saturated resource */
    bool has_latencies;       /* the question has the latencies of the successes */
    bool has_edges;           /* the decision has given the figures that end its range */
    const struct question_figure *fewest; /* of the count that a decision has chosen, or NULL */
    const bool *named;                    /* the cells that answer_with_all named last, or NULL */
    struct outcome_answer answer;
};

/* Appends a sentence to the notes. It is given without its full stop, and is capitalized. */
void answer_say(struct answering *answering, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same for the headline, as long as that has room. */
void answer_head(struct answering *answering, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Sets the question and its support, unless an earlier sentence has. `cell` may be OUTCOME_WHOLE,
 * and `claim` NULL. */
void answer_about(struct answering *answering, enum outcome_question question, uint32_t cell,
                  const struct outcome_claim *claim);

/* Reports that a sentence states this claim, and makes it the support if there is none yet. */
void answer_cite(struct answering *answering, enum outcome_question question,
                 const struct outcome_claim *claim);

/* The most important finding of a failed claim; NULL: it has none. */
const struct outcome_finding *answer_finding_of(const struct outcome *outcome,
                                                const struct outcome_claim *claim);

/* statements.c: records a statement, and returns the text of its figure. */
const char *answer_state(struct answering *answering, struct question_statement statement);
/* Adds the statements that follow from the figures, whatever the sentences have said. */
void answer_state_figures(struct answering *answering);
/* rows.c: sets the rows of the answer. In a sweep, most become columns of the question. */
void answer_rows(struct answering *answering);
/* "8.8 s", "metastable", or "8.8 s (3 of 5), metastable (2 of 5)"; NULL: no recovery test. */
const char *answer_verdicts(struct arena *arena, const struct outcome_cell *cell);

/* answer_figures.c: gives the values of one metric. */
void answer_metric(struct answering *answering, const struct question_metric *metric);
/* The same for the most important measured metrics. */
void answer_measurements(struct answering *answering);

/* answer_decision.c: names the settings of a sweep that meet its requirements. False: there is
 * nothing to decide. */
bool answer_decision(struct answering *answering);
/* True if the scenario has captions, or thresholds for single configurations. */
bool answer_compares_figures(const struct answering *answering);

/* answer_phrases.c: parts of sentences, in the arena. */
/* "1 run", "20 runs" */
const char *answer_runs(struct answering *answering, int64_t runs);
/* The total in "1 of 20 runs", which is always plural. */
const char *answer_total(struct answering *answering, int64_t runs);
/* "7,500" */
const char *answer_count(struct arena *arena, int64_t count);
/* "a", "a and b", "a, b and c" */
const char *answer_list(struct answering *answering, const char *const *items, uint32_t count);
/* "nodes=3", or "'always'" for a name without a key. */
const char *answer_name(struct answering *answering, uint32_t cell);
/* "with nodes=3, "; "" for OUTCOME_WHOLE and for a campaign of one cell. */
const char *answer_with(struct answering *answering, uint32_t cell);
/* answer_cells.c: the same for one or more cells, by the settings that single them out. */
const char *answer_with_all(struct answering *answering, const bool *is_member);
/* The same without the comma: "with nodes=3 or 5". */
const char *answer_settings(struct answering *answering, const bool *is_member);
/* A name such as "nodes=3" keeps its case. */
const char *answer_capitalized(struct arena *arena, const char *sentence);
/* The noun of a fault's action. */
const char *answer_fault_noun(struct answering *answering, const char *action);
/* "power loss and network partition": the faults with these actions (action_bit) that had an
 * effect. `conjunction` is " and " or " or ". */
const char *answer_some_faults(struct answering *answering, uint64_t actions,
                               const char *conjunction);
/* The runs of all cells in which a fault had an effect. */
int64_t answer_runs_with_faults(const struct outcome *outcome);

/* answer_checks.c: the clause for the failure of any check. */
const char *answer_failed_phrase(struct answering *answering, const char *name);

/* Each of these adds its sentences. False: the campaign does not ask that question, and nothing was
 * added. */
bool answer_availability(struct answering *answering);
bool answer_outages(struct answering *answering);
bool answer_recovery(struct answering *answering);
bool answer_failed_checks(struct answering *answering);
bool answer_passed_checks(struct answering *answering);
void answer_known_bug(struct answering *answering);
/* answer_availability.c: says so if an estimate has not run the scenario's programs. */
void answer_unrun_programs(struct answering *answering);
/* answer_recovery.c: says so if the shape of the load has left the recovery unchecked. */
void answer_unchecked_recovery(struct answering *answering);
/* "process pause", "load spike" or "trigger" */
const char *answer_trigger(struct answering *answering);
/* answer_feedback.c: why real programs did not recover in this cell, if they have hops. */
void answer_feedback(struct answering *answering, uint32_t cell);
/* answer_saturation.c: names the busiest resource if the answer so far is a timing failure. */
void answer_saturation(struct answering *answering);
/* "The saturated resource was the CPU of db (AMOUNT)". */
void answer_saturated(struct answering *answering, const char *group, const char *resource,
                      const char *amount);
/* answer_status.c: states a claim that did not pass. */
void answer_claim(struct answering *answering, const struct outcome_claim *claim);

/* answer_error_budget.c: the sentences on the estimate that the answer is about. */
void answer_error_budget(struct answering *answering, const struct outcome_downtime *focus);
/* "with 3 replicas, "; "" if it is the only estimate. */
const char *answer_with_estimate(struct answering *answering, const struct outcome_downtime *row);

/* answer_replica_count.c. The first states lost data and long catch-ups, and the second the
 * downtime of unfinished estimates. */
void answer_store_figures(struct answering *answering);
void answer_provisional(struct answering *answering);

#endif
