/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of outcome_judge: its parts, one file each, and their shared state. No other
 * code includes this. */
#ifndef SQUALL_ANALYSIS_JUDGING_H
#define SQUALL_ANALYSIS_JUDGING_H

#include "analysis/outcome/gate.h"
#include "analysis/outcome/outcome.h"
#include "analysis/results/cursor.h"
#include "analysis/statistics/statistics.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

/* Rows of a check in one cell. */
struct check_row {
    uint32_t cell;
    const char *name;
    int64_t runs;
    int64_t violated;
    int64_t known;
    int64_t unknown;
    int64_t comparisons;
    bool is_idle;     /* no run tested it */
    bool is_implied;  /* by the options of a program */
    bool is_late;     /* it was violated only in runs in which a process had died before */
    const char *seed; /* seed of the shortest violating run, or else undecided run; NULL: none */
    const char *message;
    const char *gap;   /* identifier of the evidence that the whole cell lacks; NULL: none */
    int64_t lost_most; /* acknowledged writes that one run lost; 0: not counted */
};

/* The counts used to evaluate a cell's expectation. */
struct expectation {
    int64_t run_id;     /* run of the last expected violation, so that a run counts once */
    int64_t expected;   /* runs that violate an expected check */
    int64_t unexpected; /* violations of others */
    /* For a cell with an expected verdict: */
    int64_t right; /* runs that have it */
    int64_t wrong; /* runs with another; the rest is undecided */
    int64_t vague; /* runs that have it, and are unknown for another reason */
};

struct cell_place {
    int64_t id; /* first, for compare_i64 */
    uint32_t index;
};

/* Sums over a cell's runs, evaluated once all are read. */
struct cell_sums {
    struct share down;       /* measured time without service */
    struct share unanswered; /* operations that did not succeed */
    double recovery_ns;      /* sum over the runs that recovered */
    int64_t recoveries;
    int64_t cut;          /* runs that time.cpuLimit or time.eventLimit left without a verdict */
    int64_t cut_accepted; /* of these: the scenario accepts that limit */
    struct vec digests;   /* uint64_t, of runs that ended by themselves */
    int64_t boots_ended;  /* the boots of those runs */
    bool is_estimate_withheld; /* its episodes contradict its quorum */
};

/* The value of a threshold's metric in a cell, also if the threshold is about other cells. */
struct measurement {
    uint32_t cell;
    const struct spec_threshold *threshold;
    double value;
    bool is_crossed;
    bool is_lower_bound; /* clients timed out */
};

struct judging {
    struct results *results;
    const struct asked *asked;
    struct outcome *outcome;
    struct err *err;
    bool is_fine;                     /* false: `err` is set, and no more queries run */
    struct outcome_table *table;      /* the one being loaded */
    struct outcome_reach *reach;      /* outcome->reach */
    struct cell_place *places;        /* in the order of the ids */
    struct vec claims;                /* struct outcome_claim */
    struct vec doubts;                /* struct judging_doubt */
    struct vec rows;                  /* struct check_row, by cell and name */
    struct vec thresholds;            /* struct results_threshold */
    struct vec measurements;          /* struct measurement */
    struct vec decompositions;        /* struct outcome_decomposition */
    struct expectation *expectations; /* one per cell */
    struct cell_sums *sums;           /* one per cell */
    struct gate_outcome *gates;       /* one per cell with a recovery test */
    struct map effective;             /* faults, loads and groups that had an effect in some cell */
    struct outcome_claim *unfinished; /* per cell: the shortest run without a verdict */
    const char *obstacles;            /* to the comparison with a baseline; NULL: none */
    bool has_points;                  /* the cells are the points of an experiment */
    const struct point_ramp *ramps;   /* one per cell (points.h); NULL: the runs are no ramps */
};

/* The body of outcome_judge. The caller sets the members up to `is_fine`, and those on points. */
bool judging_evaluate(struct judging *judging);

/* In SQL: had a process died in the run before it violated `v`? */
#define JUDGING_IS_LATE                                                                            \
    "EXISTS (SELECT 1 FROM violation d WHERE d.run_id=v.run_id AND d.ord<v.ord AND "               \
    "(d.invariant GLOB 'crash:*' OR d.invariant GLOB 'exit:*'))"

/* The rows of a query, for a loop that must run to its end:
 *
 *     struct judging_rows row = judging_select(judging, cell, "SELECT ...");
 *     while (judging_next(&row)) { ... } */
struct judging_rows {
    struct judging *judging;
    struct results_cursor cursor;
    bool is_of_all;
    uint32_t cell;
    const struct results_value *values;
};

/* The cell is ?1. With OUTCOME_WHOLE, the first column must be a cell, and the rows of cells that
 * were not requested are skipped. */
struct judging_rows judging_select(struct judging *judging, uint32_t cell, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool judging_next(struct judging_rows *rows);
/* The sum of the last column. */
int64_t judging_sum(struct judging_rows rows);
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
/* Visits the claims of a cell, starting with NULL. No claim may be added meanwhile. */
struct outcome_claim *judging_next_claim(const struct judging *judging, uint32_t cell,
                                         struct outcome_claim *claim);
/* Records that the fault, load or group had an effect in some cell. This excuses claims with the
 * same topic and name that are unknown for lack of an effect in other cells. For example, a sweep
 * over the node count may begin with one node, which no partition can isolate. */
void judging_take_effect(struct judging *judging, const char *topic, const char *name);
bool judging_has_effect(const struct judging *judging, const char *topic, const char *name);
/* The text as a string literal of SQL. */
const char *judging_sql_text(struct judging *judging, const char *text);
/* A copy that lasts as long as the outcome. */
const char *judging_text(struct judging *judging, const char *text);
/* The command that repeats a run of a cell and checks its digest; `seed` as the results file has
 * it. */
const char *judging_replay(struct judging *judging, uint32_t cell, const char *seed);
/* The same for an episode; "": there is none. `label` is as for episode_choose. */
const char *judging_replay_episode(struct judging *judging, uint32_t cell, uint64_t seed,
                                   const char *label);

/* The faults that a failing run's seed chose, as in `outcome_failure.struck`. */
const char *judging_drawn(struct judging *judging, uint32_t cell, uint64_t seed);
/* `failure->struck`, and the fault mix's final reset if the failure closely follows that. */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure);

/* findings.c: failures grouped by signature. It needs the rows of the checks. */
void judge_findings(struct judging *judging);
/* reach.c: the coverage of the runs. It needs the findings. The warning needs the final status. */
void judge_reach(struct judging *judging);
void judge_weak_pass(struct judging *judging);
/* software.c: the programs, libraries and hosts of the runs. */
void judge_software(struct judging *judging);
/* boots.c: shared boots. It needs the sums of the cells. */
void judge_boots(struct judging *judging);
/* "9 boots (36 runs)" for the unit "runs", or "36 runs" if `boots` is 0. */
const char *judging_needed_text(struct arena *arena, uint64_t count, const char *unit,
                                uint64_t boots);
/* filesystems.c: the tested file systems. */
void judge_filesystems(struct judging *judging);
/* checks.c: invariants and probes. */
void judge_checks(struct judging *judging);
/* The counts of a check in a cell; NULL: no run has it. */
struct check_row *judging_find_row(const struct judging *judging, uint32_t cell, const char *name);
/* True if the scenario is meant to show a violation of this check in this cell. */
bool judging_is_meant(const struct asked_cell *cell, const char *check);
/* arms.c: four-arm verdicts and their sequential test. */
void judge_arms(struct judging *judging);
/* expect.c: each cell's `expect`, and whether its runs ended normally. */
void judge_expectations(struct judging *judging);
/* Must the cell violate something? */
bool expects_violations(const struct asked_cell *cell);
bool expects_violation(const struct run_spec *spec, const char *check);
/* threshold_claims.c: thresholds. */
void judge_limits(struct judging *judging);
/* quorum.c: contradicted quorums. All parts that read estimates need it. */
void judge_quorums(struct judging *judging);
/* parts.c: where the downtime of decomposed cells comes from, and whether it was validated. */
void judge_decompositions(struct judging *judging);
/* The episodes behind this estimate of the cell; NULL: it has another method. */
const struct decompose_report *judging_episodes(const struct judging *judging, uint32_t cell,
                                                const struct estimate_sums *sums);
/* downtime.c: downtime per year, its causes and gains. It needs the decompositions. */
void judge_downtime(struct judging *judging);
void judge_downtime_interference(struct judging *judging);
/* faults.c: whether each fault of the scenario did anything. */
void judge_faults(struct judging *judging);
/* calls.c: loads that sent no request, and groups that received none. */
void judge_calls(struct judging *judging);
/* unmet.c: the unmet requests that the specs list. */
void judge_unmet(struct judging *judging);
/* The entry of `accept` for a kind and its subject, as YAML. */
const char *judging_accept_entry(struct judging *judging, const char *word, const char *subject);
/* interference_found.c: counts the runs that a limit or a late fault has left undecided, and takes
 * the excused ones out of the rows of the checks. */
void judge_cut_runs(struct judging *judging);
/* interference_found.c: squall's own interference (interference.h). It needs the thresholds. */
void judge_interference(struct judging *judging);
/* tested.c: the parts of the scenario, and what cleared them. It needs all other claims. */
void judge_tested(struct judging *judging);
/* Adds a line to the list "Tested", after those of the parts. The texts are copied. */
void judging_observation(struct judging *judging, const char *topic, const char *text);
/* notes.c: refused calls and errors that nodes reported. */
void judge_notes(struct judging *judging);
/* changes.c: regressions and improvements against the baseline, if there is one. */
void judge_baseline(struct judging *judging);
/* explored.c: the number of possible runs, the number seen, and a bound on the unseen. */
void judge_explored(struct judging *judging);
/* cell_names.c: a readable name for each cell. */
void judge_names(struct judging *judging);
/* answer.c: the answer. It needs the final claims and statuses. */
void judge_answer(struct judging *judging);

/* Call before adding each row to judging->table. The terminal omits a table of minor rows. */
static inline void judging_minor_row(struct judging *judging, bool is_minor)
{
    struct outcome_table *table = judging->table;
    table->is_minor = is_minor && (table->row_count == 0 || table->is_minor);
}

#endif
