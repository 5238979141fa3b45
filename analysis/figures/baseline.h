/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The baseline: an earlier campaign's per-run results, copied into memory because its file may be
 * written before the comparison. The current campaign is read into the same structures (changes.c).
 * Cells are those of the current campaign, in its order. */
#ifndef SQUALL_ANALYSIS_BASELINE_H
#define SQUALL_ANALYSIS_BASELINE_H

#include "analysis/figures/host_speed.h"
#include "analysis/outcome/asked.h"
#include "analysis/results/results.h"
#include "sim/base/arena.h"
#include "sim/base/vec.h"
#include "sim/spec/run.h"
#include "sim/spec/threshold.h"

/* False alarm rate: the probability of reporting any change between equivalent builds. */
#define BASELINE_RISK .05

/* Quantities that are measured in each run. */
#define BASELINE_QUANTITIES 6
struct baseline_quantity {
    const char *name;           /* "latency p(99)" */
    const char *sql;            /* expression on a row `r` of the table run; NULL if not measured */
    struct threshold as;        /* its metric, which determines the formatting */
    enum spec_baseline allowed; /* the setting that gives its tolerance */
    bool is_more_better;
};
extern const struct baseline_quantity baseline_quantities[BASELINE_QUANTITIES];

struct baseline_run {
    uint64_t seed;
    uint64_t digest;   /* 0: none, as of a run that died or was cut short */
    uint64_t violated; /* hash of its violations, which models report outside the events */
    bool is_asked;     /* baseline_runs_mark */
    double values[BASELINE_QUANTITIES]; /* NaN: not measured */
};

/* A check that a run violates, or how it died ("crash", "hang"). Known bugs are excluded. */
struct baseline_violation {
    uint64_t seed;
    uint32_t check; /* index into baseline_runs.checks */
};

struct baseline_cell {
    struct vec runs;       /* struct baseline_run, by seed */
    struct vec violations; /* struct baseline_violation, each once */
};

struct baseline_runs {
    struct arena arena;
    struct baseline_cell *cells;
    uint32_t cell_count;
    struct vec checks; /* const char * */
};

/* Cells without runs. */
void baseline_runs_init(struct baseline_runs *runs, uint32_t cell_count);
/* Reads the runs of these cells that queries on `results` can see. A cell id of 0 has none. After a
 * failure there is nothing to release. */
[[nodiscard]] bool baseline_runs_load(struct baseline_runs *runs, struct results *results,
                                      const int64_t *cell_ids, uint32_t cell_count,
                                      struct err *err);
/* Marks the requested runs. Other runs are used if present, but never reported as missing: seeds of
 * an older campaign, and regression seeds, which may be newer than the baseline. */
void baseline_runs_mark(struct baseline_runs *runs, const struct asked_seeds *seeds);
void baseline_runs_release(struct baseline_runs *runs);

/* NULL: the cell has no such run. */
struct baseline_run *baseline_find(const struct baseline_cell *cell, uint64_t seed);

struct outcome_downtime;

/* The real CPU time of a group's program, over some configurations. */
struct cpu_use {
    const char *group;
    double requests;       /* that it has read, in one run of each */
    double work_ns;        /* for those */
    double request_ns_max; /* the most that a request may be charged */
    double start_ns;       /* of a restart; 0: it had none */
    /* Of the worst configuration: */
    double utilization;
    double client_ns;  /* for each request of a load */
    double latency_ns; /* the median of those requests */
};

struct cpu_uses {
    struct cpu_use *items;
    uint32_t count;
    bool has_failure; /* one of the runs has failed */
};

struct baseline {
    const char *name; /* as the user calls it */
    struct baseline_runs runs;
    /* Per cell, the reason why its runs cannot be compared, or "" if they can. */
    const char **obstacles;
    bool *is_sequential;      /* per cell: it ran seeds until a stopping rule was met */
    struct host_speed *hosts; /* per cell */
    const char *yaml;         /* its scenario */
    struct cpu_uses uses;     /* of the programs that may get derived costs */
    const char *alone;     /* labels of cells that only the baseline has, "nodes=7, nodes=9"; "" */
    bool has_other_engine; /* it has simulated some cell, so a change may be squall's own */
    bool is_chosen;        /* the user selected the seeds, so the baseline may have others */
    /* Its availability estimates. Only `cell`, `service` and `seconds` are set. */
    struct outcome_downtime *downtimes;
    uint32_t downtime_count;
};

#endif
