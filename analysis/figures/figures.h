/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first phase of an evaluation: the figures of the stored runs, summed up by cell. Those that
 * the formats show are in `struct outcome`, and those that only later phases need are here. No
 * figure depends on a claim. */
#ifndef SQUALL_ANALYSIS_FIGURES_H
#define SQUALL_ANALYSIS_FIGURES_H

#include "analysis/figures/gate.h"
#include "analysis/figures/host_speed.h"
#include "analysis/figures/query.h"
#include "analysis/outcome/outcome.h"
#include "analysis/outcome/reach.h"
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
    bool is_partial;     /* that run failed a check of recovery, although total goodput recovered */
    const char *missing; /* the evidence that was lacking; NULL: none, or the check was violated */
    const char *gap;     /* identifier of the evidence that the whole cell lacks; NULL: none */
    int64_t lost;        /* acknowledged writes or elements, in all runs; 0: not counted */
    uint64_t preceding;  /* the actions (action_bit) that began before the violation in each run */
};

/* The runs of a cell that has an expected verdict of the recovery test. */
struct verdict_counts {
    int64_t right; /* runs that have it */
    int64_t wrong; /* runs with another; the rest is undecided */
    int64_t vague; /* runs that have it, and are unknown for another reason */
};

struct charged_group {
    const char *name;
    double seconds; /* of measured CPU time per run */
};

struct cell_figures {
    struct share down;       /* measured time without service */
    struct share unanswered; /* operations that did not succeed */
    double recovery_ns;      /* sum over the runs that recovered */
    int64_t recoveries;
    int64_t cut;          /* runs that time.cpuLimit or time.eventLimit left without a verdict */
    const char *cut_by;   /* the reason of one of them */
    int64_t cut_accepted; /* of these: the scenario accepts that limit */
    bool tolerates_inconclusive; /* it has such runs, and they are few */
    struct vec digests;          /* uint64_t, ascending, of runs that ended by themselves */
    int64_t boots_ended;         /* the boots of those runs */
    bool has_died;               /* a process ended by itself, even in a run that was repeated */
    double gaps_ns;              /* the sum of run_result.gaps_ns */
    double starved_s;            /* the longest wait of a plugin's request for a core; 0: short */
    /* With measured CPU time: */
    struct host_speed host;
    const struct charged_group *charged;
    uint32_t charged_count;
    int64_t slow_recoveries; /* runs with FACT_SLOW_RECOVERY */
    /* In a recovery test: */
    struct verdict_counts verdicts;
    struct gate_outcome gate;
    double stuck_s; /* the shortest observation of a run that did not recover; NaN: none */
    enum result_hidden hidden; /* the worst of any run */
    bool has_loop;             /* the cause of a run names it */
    bool has_full_queue;       /* a host dropped requests */
    /* In an outage test: */
    bool is_of_job; /* the case found its service completed in every run, and tests nothing */
    /* In an estimate: */
    double provisional_s; /* downtime per year, stored before the estimate had a run; 0: none */
    int64_t warmup_ns;    /* the longer warm-up that the episodes needed; 0: none */
};

struct probe_count {
    struct reach_probe probe;
    uint32_t cell; /* of a run that hit it */
    uint64_t seed;
    int64_t starts; /* of a test command */
};

/* A kind of operation that did not recover in a recovery test, while the others did. */
struct lagging_kind {
    uint32_t cell;
    const char *name;
    int64_t runs;
};

/* The runs that fail no-lost-acked-write. */
struct stale_reads {
    int64_t failed;
    int64_t stale;    /* of these, those in which the missed writes look stale */
    int64_t behind;   /* of these, those in which the last read of a key missed a write */
    int64_t unparsed; /* of the failed ones, those whose replies squall seems to misread */
};

/* The runs of a load ramp, which have no verdict of the recovery test. */
struct point_ramp {
    uint32_t measured;
    uint32_t collapsed; /* of these */
};

struct outage_case;

struct figures {
    const struct cell_figures *cells;
    uint32_t cell_count;
    struct vec rows; /* struct check_row, by cell and name */
    struct stale_reads stale_reads;
    struct vec lagging;      /* struct lagging_kind, the most frequent first */
    struct vec flaws;        /* struct estimate_flaw (estimate_flaws.h) */
    struct vec probes;       /* struct probe_count, by name */
    struct vec failed_nodes; /* const char *: in an outage test, those that exited or hung */
    const struct outage_case *outages; /* one per cell (outage_cases.h); NULL: no outage test */
};

/* Also sets the figures of `outcome`. `ramps` has one entry per cell, or is NULL. */
void figures_init(struct figures *figures, struct query *query, struct outcome *outcome,
                  struct outcome_cell *outcome_cells, const struct point_ramp *ramps);
void figures_release(struct figures *figures);

/* The counts of a check in a cell; NULL: no run has it. */
const struct check_row *figures_check(const struct figures *figures, uint32_t cell,
                                      const char *name);

/* In SQL: had a model or plugin died in the run before it violated `v`? It may have damaged
 * the memory that it shares with the other nodes. */
#define FIGURES_SQL_AFTER_DEATH                                                                    \
    "EXISTS (SELECT 1 FROM violation d WHERE d.run_id=v.run_id AND d.ord<v.ord AND "               \
    "check_has(d.invariant, 'death') AND NOT check_has(d.invariant, 'program'))"

#endif
