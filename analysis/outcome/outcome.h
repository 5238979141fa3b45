/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The outcome is the single evaluation of a campaign. The terminal output, the HTML report, the
 * exit status and every format are written from it, and evaluate nothing themselves.
 *
 * A campaign's requirements are a list of claims: "linearizable holds in cell nodes=3", "p(99) of
 * the latency is below 50 ms", "every seed was run". Each claim has an observation and an exit
 * status. A cell's status is the worst of its claims, and the campaign's is the worst of all
 * (exit_worse). Formats that list items list claims.
 *
 * All strings belong to the outcome's arena. They come from the user and may contain any character,
 * so writers must escape them. */
#ifndef SQUALL_ANALYSIS_OUTCOME_H
#define SQUALL_ANALYSIS_OUTCOME_H

#include "analysis/outcome/asked.h"
#include "analysis/outcome/outcome_table.h"
#include "analysis/outcome/software.h"
#include "analysis/outcome/standing.h"
#include "analysis/outcome/status.h"
#include "analysis/results/results.h"
#include "analysis/statistics/statistics.h"
#include "sim/base/arena.h"
#include "sim/spec/status.h"

#include <stdint.h>

#define OUTCOME_WHOLE        UINT32_MAX     /* `cell` of a claim that is about the whole campaign */
#define OUTCOME_INCONCLUSIVE "inconclusive" /* the topic of the claim about such runs */

enum outcome_kind {
    OUTCOME_CHECK,         /* an invariant or an `eventually` */
    OUTCOME_PROBE,         /* a `sometimes`: must be hit in some seed of some cell */
    OUTCOME_THRESHOLD,     /* a limit on a measured value */
    OUTCOME_EXPECTATION,   /* the cell's `expect`: a violation, or a verdict */
    OUTCOME_DECOMPOSITION, /* a validation of a decomposition */
    OUTCOME_FAULT,         /* a fault of the scenario changed something in some run */
    OUTCOME_LOAD,          /* a load sent a request, a group received one */
    OUTCOME_RUNS,        /* runs ended by themselves: no crash, no limit, none without a verdict */
    OUTCOME_SEEDS,       /* all requested seeds were run */
    OUTCOME_DETERMINISM, /* a seed that was run twice gave one digest */
    OUTCOME_BASELINE,    /* nothing got worse than in an earlier campaign (baseline.h) */
    OUTCOME_UNMET,       /* something requested did not happen (sim/spec/unmet.h) */
    OUTCOME_FINDING,     /* a cause of failures that the claims of checks do not tell apart */
    /* squall changed the test (interference.h); unless it is unknown or expected: a warning */
    OUTCOME_INTERFERENCE,
    OUTCOME_UNTESTED, /* no observation cleared a part of the scenario (tested.h) */
    OUTCOME_KIND_COUNT
};

/* A value with its 95% confidence interval; NaN: not known. */
struct outcome_range {
    double value;
    double low;
    double high;
    bool is_bound; /* no event was observed: `value` is the known end of the interval */
};

/* One requirement and its result. */
struct outcome_claim {
    enum outcome_kind kind;
    uint32_t cell;    /* index into `cells`; OUTCOME_WHOLE */
    const char *name; /* "linearizable", "latency: p(99) < 50ms"; unique in its cell and kind */
    /* check: its word, "always"; threshold: its metric, the start of `name`; expectation:
     * "violation", "verdict" or "gate"; baseline: "worse", "better", "same", "unclear" or "runs" */
    const char *topic;
    const char *observed; /* "violated in 3 of 20 runs", "61.2ms", "never hit" */
    double value; /* threshold: the number in `observed`; baseline: the change, if any; else NaN */
    struct interval interval; /* 95% CI of a change; else NaN */
    uint64_t needed;          /* runs that would settle it; 0: not known, or it is settled */
    uint64_t boots_needed;    /* of those runs; 0: they share no boots */
    int status;               /* EXIT_HELD, or what it adds to the exit status */
    bool is_expected;         /* the failure is expected, so the status is EXIT_HELD */
    bool is_open;             /* undecided, even if that does not affect the exit status */
    bool is_idle;             /* no run of the cell tested it */
    bool names_cell;          /* `message` contains the name of the cell */
    uint32_t line;            /* the scenario line that specifies it; 0: none */
    const char *message;      /* message of the shortest violating run; "" if there is none */
    const char *replay;       /* the command that repeats that run; "" */
    const char *gap;          /* stable identifier of what a check or fault lacked; NULL: nothing */
    const char *withdrawn_by; /* the doubt that has turned its failure into UNKNOWN; NULL: none */
    const struct spec_threshold *threshold; /* of a threshold's claim on one cell; else NULL */
    /* A crossed threshold with `replay`: the seed of that run, and its story as in a failure. */
    uint64_t seed;
    const struct vec *moments;
};

#define OUTCOME_NOT_INJECTED "not-injected" /* the gap of a fault whose trigger never came */
#define OUTCOME_OBJECTIVE    "objective"    /* the topic of a threshold that stands for it */

/* A crossed threshold that names the run with the worst value. */
static inline bool outcome_is_crossing(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_THRESHOLD && claim->status == EXIT_THRESHOLD &&
           claim->replay[0] != '\0';
}

/* Interference that changed no verdict, and that the scenario does not accept. */
static inline bool outcome_is_warning(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_INTERFERENCE && claim->status == EXIT_HELD && !claim->is_expected;
}

enum {
    OUTCOME_STABLE,
    OUTCOME_METASTABLE,
    OUTCOME_UNSTABLE,
    OUTCOME_PERMANENT,
    OUTCOME_DEGRADED,
    OUTCOME_UNDECIDED,
    OUTCOME_VERDICT_COUNT
};

/* The four-arm results of a cell's runs (analysis/metastability/metastability.h). Means cover the
 * time after the trigger; NaN: no run has them. */
struct outcome_arms {
    int64_t verdicts[OUTCOME_VERDICT_COUNT]; /* runs with each */
    int64_t stuck;                           /* not recovered in twice the run time */
    double goodput;                          /* fraction of the goodput without the trigger */
    double attempts;                         /* attempts per operation */
    double useless; /* wasted work: fraction of responses that no client waited for */
    double recovery_s;
    double censored_s; /* if no run recovered: the observation time */
    enum spec_probe probe;
    int64_t probe_ns; /* length of the longest probe; 0: none was run, or it is a restart */
    int64_t extended; /* runs whose probe was longer than the scenario specifies */
    const char *gate; /* "accepted", "rejected", "open, 12 more seeds"; "-": nothing is decided */
    uint64_t gate_needed;     /* the fewest further seeds with which an open gate accepts */
    struct standing standing; /* of its failed verdicts: holds or withdrawn */
};

/* One setting of a cell's label, as people read it. */
struct outcome_setting {
    const char *key;   /* "retry.budget" */
    const char *value; /* "none" */
    const char *set;   /* "client.retry.budget.type=none"; "": not known */
};

/* A check that random faults have left without evidence in one run. */
struct outcome_gap {
    uint64_t seed;
    const char *check;
    const char *kind; /* a word of analysis/check/gap.def */
};

/* The acknowledged writes of a cell's runs (analysis/check/write_counts.c). All are 0 if no check
 * has followed them. */
struct outcome_writes {
    int64_t acknowledged;
    int64_t kept;
    int64_t lost;   /* a lower bound, unless each other write is kept */
    int64_t missed; /* by a read that may have been stale */
    int64_t overwritten;
    int64_t unread; /* of the overwritten ones: no read had returned them */
    int64_t unconfirmed;
    int64_t emptied_runs; /* the store was empty after a loss */
    int64_t corrupt_runs; /* a read returned a value that no client wrote */
};

/* The nodes at the end of a cell's runs, without pods and completed programs. */
struct outcome_nodes {
    int64_t count;     /* of the run in which the most were down; 0: none was counted */
    int64_t up;        /* in that run */
    int64_t down_runs; /* runs in which some node was down */
};

struct outcome_cell {
    int64_t id;        /* in the results file */
    const char *label; /* "nodes=5 preset=none"; "" for a scenario without a sweep */
    const char *name;  /* the label for people: "always" for "arguments=#1:n1"; mostly the same */
    const char *plain_name; /* the name with the label's own keys, as JSON has it */
    struct outcome_setting *settings;
    uint32_t setting_count;
    const char *because;  /* explanation of its verdict; "": none */
    int status;           /* the worst of its claims */
    uint64_t asked;       /* seeds */
    uint64_t spared;      /* of these, not needed: their estimate is precise enough */
    uint64_t missing;     /* not run, and needed */
    int64_t runs;         /* evaluated */
    int64_t boots;        /* of those runs; fewer only with seedsPerBoot */
    int64_t boots_failed; /* those with a failed run */
    int64_t pass;         /* 0 if a check of the cell lacks its evidence: those count as unknown */
    int64_t fail;
    int64_t unknown;
    int64_t error;
    int64_t inconclusive;           /* of the unknown runs: those with only such gaps */
    const struct outcome_gap *gaps; /* of those runs, by seed */
    uint32_t gap_count;
    int64_t offered;                          /* operations */
    int64_t ok;                               /* of these, successful */
    int64_t attempts;                         /* attempts for them */
    int64_t unanswered[STATUS_FAILURE_COUNT]; /* failed operations, by their last error */
    int64_t dropped;              /* clients had no capacity for them; in none of these numbers */
    int64_t cut_off;              /* in flight when their runs ended; in none of these numbers */
    int64_t conflicts;            /* conflicts in merges between replicas */
    int64_t gone;                 /* processes that exited on their own and were not restarted */
    struct outcome_range success; /* success rate of the offered operations */
    struct outcome_range availability; /* fraction of the measured time; one sample per seed */
    struct outcome_range stuck; /* fraction of decided runs that do not recover on their own */
    struct outcome_arms arms;
    struct outcome_writes writes;
    struct outcome_nodes nodes;
    double median_s; /* latency of the successful requests; NaN: unknown */
    double p99_s;
    int64_t struck;    /* runs with an injected fault */
    int64_t recovered; /* of these: goodput recovered until the end */
    int64_t unclear;   /* of these: not known; the others never recovered */
    double recovery_s; /* mean of those that recovered; NaN: none */
    double recovery_s_max;
    struct standing estimate; /* withdrawn: it has no figures (figures/estimate_flaws.h) */
    struct standing standing; /* withdrawn if any of its results is. Tables then mark its rows. */
};

/* One cell's disk images that a node restarted from, and those that it did not survive. */
struct outcome_images {
    int64_t count;
    int64_t lost;
    int64_t detected;
    int64_t died;
    bool is_all; /* a later seed found no further images */
};

/* A check over all cells together. */
struct outcome_check {
    const char *topic; /* "always", "eventually", "sometimes" */
    const char *name;
    bool is_asked; /* false: an invariant of the model itself, or an obligation of every scenario */
    int64_t runs;  /* runs evaluated; for a `sometimes`, runs that hit it */
    int64_t violated;
    int64_t known; /* violated by a known bug */
    int64_t unknown;
    int64_t comparisons;
    bool is_partial;          /* it failed in some cell although total goodput recovered */
    int64_t idle;             /* cells in which it compared nothing, in any run */
    const char *missing;      /* the evidence that one of the unknown runs lacked; NULL: none did */
    int64_t withdrawn;        /* of the violations */
    const char *withdrawn_by; /* the doubt about one of those */
    struct standing standing; /* of all violations together: it holds if one of them does */
};

/* Injections of a power loss. Results of earlier builds do not have these counts. */
struct power_total {
    int64_t counted;
    int64_t unsynced;
    int64_t discarded;
};

/* The effect of one fault of the scenario, over all cells. */
struct outcome_fault {
    const char *name;
    bool is_of_mix;     /* the row sums up the faults of the mix that have this action */
    const char *action; /* "loss" */
    uint32_t line;
    int64_t strikes;
    double mean_s;       /* how long each lasted; 0: no time */
    double batch_mean_s; /* how long a batch of a rolling fault lasts; else equal to mean_s */
    uint64_t passed;     /* messages, calls, ... that it could have changed, */
    uint64_t changed;    /* and those that it did change */
    double asked;        /* the configured fraction of them, ... */
    /* ... up to this in a sweep; NaN: all of them, or no fraction is configured */
    double asked_most;
    const char *effect; /* "9.98% of 10341 messages lost, 10% asked for" */
    struct power_total power;
};

struct outcome_filesystem {
    const char *name;
    int64_t runs;
    int64_t failed;
};

/* The tested file systems. There are none if no fault of the scenario depends on them. */
struct outcome_filesystems {
    struct outcome_filesystem *items;
    uint32_t count;
    const char *description; /* sentences; NULL: there are none */
    const char *needed;      /* by the failures: "xfs or posix"; NULL: the runs do not show that */
};

/* A cell whose downtime was worked out from episodes. */
struct outcome_decomposition {
    uint32_t cell;
    struct decompose_report *report;
    struct estimate_sums *sums;
    uint32_t sum_count;
    struct decompose_validation *validation; /* NULL: there was none */
};

/* The value of a threshold's metric in a cell, also if the threshold is about other cells. */
struct measurement {
    uint32_t cell;
    const struct spec_threshold *threshold;
    double value;
    bool is_crossed;
    bool is_open;             /* its threshold is undecided */
    bool is_lower_bound;      /* clients timed out */
    struct standing standing; /* of its crossing: holds or withdrawn */
};

/* A run that did not pass. */
struct outcome_failure {
    uint32_t cell;
    uint64_t seed;
    const char *verdict;    /* "fail", "unknown", "error" */
    const char *reason;     /* "linearizable", "time-limit", "crash:SIGSEGV, after linearizable" */
    const char *message;    /* "" where there is none */
    const char *replay;     /* the command that repeats it */
    const char *struck;     /* if seeds choose faults: the injected ones, "kill, loss"; else "" */
    const char *filesystem; /* if it followed a power loss, or the seed chooses one; else NULL */
    const char *filesystem_text; /* the sentence that names it */
    double at_s;                 /* time of the first violation; NaN: none */
    int64_t events;
    struct standing standing;
    const struct vec *moments; /* struct result_moment: its story; NULL: not recorded (yet) */
};

/* The kind of question that a campaign answers. */
enum outcome_question {
    OUTCOME_ASKS_OTHER,        /* also an incomplete campaign, or a comparison with a baseline */
    OUTCOME_ASKS_CORRECTNESS,  /* durability or consistency: the checks */
    OUTCOME_ASKS_RECOVERY,     /* the recovery test, or an `eventually` */
    OUTCOME_ASKS_AVAILABILITY, /* downtime per year */
    OUTCOME_ASKS_THRESHOLD,
    OUTCOME_QUESTION_COUNT
};

/* The rows that follow the headline, in their order. */
enum outcome_topic {
    TOPIC_REQUESTS,
    TOPIC_GOODPUT,
    TOPIC_LATENCY,
    TOPIC_RECOVERY,
    TOPIC_WRITES,
    TOPIC_NODES,
    TOPIC_FAULTS,
    TOPIC_KNOWN_BUGS,
    TOPIC_COUNT
};

#define OUTCOME_GOODPUT_STEPS 30

/* The goodput over time of the run that the headline is about, or else of another run of its cell.
 */
struct outcome_goodput {
    uint32_t cell;
    uint64_t seed;
    uint32_t step_count; /* 0: no run has a time series */
    double step_s;
    double per_second[OUTCOME_GOODPUT_STEPS];
    double peak;
};

/* What every format shows first (answer.h): a headline, rows of facts, and then notes. All texts
 * are single lines without markup. */
struct outcome_answer {
    const char *headline; /* the failure or the decision; never empty */
    const char *notes;    /* the cause, and what limits the result; "": none */
    const char *text;     /* both together */
    const char *decision; /* its first clause, if that names the settings that pass; else NULL */
    const char *rows[TOPIC_COUNT]; /* NULL: a table has this fact, or it does not apply */
    struct outcome_goodput goodput;
    /* The run of the headline's finding. The replay command and the first diagram are about it.
     * NULL: the headline is not about a failed run. */
    struct outcome_failure *failure;
    enum outcome_question question;
    uint32_t cell;                     /* the one that shows it best; OUTCOME_WHOLE: none */
    const struct outcome_claim *claim; /* the one that supports it; NULL: none */
    const char *remark; /* follows "PASS (exit 0): ", as "expected failure reproduced"; "": none */
    bool is_only_estimate; /* the exit status is 0, but the scenario required nothing */
    struct question *data; /* the figures and statements of the text (question.h); NULL: none */
};

struct outcome {
    struct arena arena;
    const char *scenario;    /* its name */
    const char *file;        /* as it was given on the command line; "" when not known */
    const char *summary;     /* one line; "" */
    const char *description; /* "" */
    const char *seeds;       /* the evaluated seeds: "1..20" */
    const char *digest;      /* of the results file, 16 digits; "" */
    const char *unanswered;  /* "12 of 5700 operations: 9 timeout, 3 overloaded"; "": none */
    const char *gone;        /* "2 processes have ended by themselves, ..."; "": none */
    const char *conflicts;   /* "36 when replicas merged, 54 for 1000 operations"; "": none */
    /* the possible and observed numbers of distinct runs, as sentences without the last full stop;
     * "": nothing to report */
    const char *explored;
    int status;
    struct outcome_answer answer;
    uint32_t error_line;       /* of an invalid scenario: the line of its first error; 0: none */
    bool is_estimate;          /* every run estimates a fleet, so checks had no code to test */
    bool has_expected_failure; /* a failure occurred that the scenario's `expect` demands */
    const char *baseline_obstacles;   /* to the comparison with a baseline; NULL: none */
    const struct outcome_cell *cells; /* in the order of the sweep */
    uint32_t cell_count;
    struct outcome_table *tables; /* in the order of tables.def */
    uint32_t table_count;
    /* campaign-wide first, then by cell; by kind, then as specified */
    const struct outcome_claim *claims;
    uint32_t claim_count;
    struct outcome_check *checks; /* the configured ones, then others that were violated */
    struct outcome_fault *faults; /* the counted faults, in the scenario's order */
    uint32_t check_count;
    bool has_only_stale_reads;    /* they explain every failure of no-lost-acked-write */
    bool has_only_unparsed_reads; /* likewise, the replies that squall seems to misread */
    uint32_t fault_count;
    struct results_threshold *thresholds; /* as the results file keeps them */
    uint32_t threshold_count;
    uint32_t measurement_count;
    const struct measurement *measurements;
    struct outcome_decomposition *decompositions;
    uint32_t decomposition_count;
    uint32_t downtime_count;
    struct outcome_downtime *downtimes; /* availability estimates (downtime.h) */
    struct outcome_failure *failures;   /* the shortest OUTCOME_FAILURES_MAX, the shortest first */
    uint32_t failure_count;
    const struct outcome_findings *findings; /* findings.h; NULL: no run was evaluated */
    const struct outcome_reach *reach;       /* reach.h; NULL: no code was run */
    struct outcome_tested *tested;           /* tested.h; NULL: no run was evaluated */
    const struct outcome_images *images;     /* by cell; NULL: no fault has `crashAt` */
    struct outcome_software software;
    struct outcome_filesystems filesystems;
    int64_t failing;      /* all that did not pass */
    int64_t inconclusive; /* of these */
    uint64_t asked;       /* requested seeds, over all cells */
    uint64_t missing;
    uint64_t needed; /* missing runs of the cells that do not yet have enough */
    uint64_t spared;
    int64_t runs;             /* evaluated */
    int64_t boots;            /* of those runs */
    const char *boots_text;   /* NULL: no runs could share a boot */
    int64_t nondeterministic; /* runs whose rerun gave another digest */
    uint32_t nondeterministic_cell;
    const char *nondeterministic_seed; /* of the shortest, as in the results file; NULL: none */
};
#define OUTCOME_FAILURES_MAX 50

/* True if each run passed, or was inconclusive. */
static inline bool outcome_is_clean(const struct outcome *outcome)
{
    return outcome->failing == outcome->inconclusive;
}

/* "check", "probe", "threshold", ...: the kind in every format. */
const char *outcome_kind_name(enum outcome_kind kind);
/* "other", "correctness", "recovery", "availability" or "threshold". */
const char *outcome_question_name(enum outcome_question question);
/* "requests", "known bugs", ... */
const char *outcome_topic_name(enum outcome_topic topic);
/* The text of a row, with the small chart of the goodput. NULL: the answer lacks the row. */
const char *outcome_row_text(const struct outcome *outcome, enum outcome_topic topic,
                             bool has_symbols, struct arena *arena);
/* "stable", "metastable", ...; verdict < OUTCOME_VERDICT_COUNT. */
const char *outcome_verdict_name(uint32_t verdict);

/* "9 boots (36 runs)" for the unit "runs", or "36 runs" if `boots` is 0. */
const char *outcome_needed_text(struct arena *arena, uint64_t count, const char *unit,
                                uint64_t boots);
/* The episodes behind this estimate of the cell; NULL: it has another method. */
const struct decompose_report *outcome_episodes(const struct outcome *outcome, uint32_t cell,
                                                const struct estimate_sums *sums);
/* The label of the most frequent error of failed requests in these cells. */
const char *outcome_commonest_error(const struct outcome_cell *cells, uint32_t count);

/* The doubt that has withdrawn the violations of a check in a cell; NULL: none has. */
const char *outcome_withdrawn_by(const struct outcome *outcome, uint32_t cell, const char *check);

/* Replaces the claims by a copy, to which the owner of the outcome can add stories and lines. */
struct outcome_claim *outcome_amend_claims(struct outcome *outcome);

void outcome_release(struct outcome *outcome);
/* Makes an error message the answer of such an outcome. The message is copied. */
void outcome_set_error(struct outcome *outcome, const char *message, uint32_t line);

/* The verdict for people. Formats for programs use exit_word. */
static inline const char *outcome_word(const struct outcome *outcome)
{
    return outcome->status == EXIT_HELD && outcome->answer.is_only_estimate
               ? "ESTIMATED"
               : exit_word(outcome->status);
}

#endif
