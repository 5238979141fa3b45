/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The evaluation of runs, part of run_spec: checks, expectations, thresholds, the four arms, and
 * the definition of availability. In the engine only the audit reads it, to see whether a check
 * needs it. */
#ifndef SQUALL_SPEC_JUDGING_H
#define SQUALL_SPEC_JUDGING_H

#include "sim/base/node_set.h"
#include "sim/spec/place.h"
#include "sim/spec/threshold.h"

#include <stdbool.h>
#include <stddef.h>

enum spec_check_word {
    SPEC_ALWAYS,
    SPEC_SOMETIMES,
    SPEC_EVENTUALLY,
};

#define SPEC_OWN_CHECKS_MAX 64 /* user-defined checks per scenario */

/* The required result of an SQL statement. */
enum spec_sql_wanted {
    SPEC_SQL_NOTHING, /* no row */
    SPEC_SQL_EQUALS,  /* rows, and in their first column the value, */
    SPEC_SQL_AT_MOST, /* or a number that is not above it, */
    SPEC_SQL_AT_LEAST /* or below it */
};

/* An SQL invariant, checked on each node's database separately. */
struct spec_sql {
    const char *statement;
    const char *database; /* file; NULL: the only one that a node has */
    enum spec_sql_wanted wanted;
    const char *value;
    struct node_set nodes;
    int64_t every_ns; /* check interval, besides at the end of the run; INT64_MAX: none */
    bool is_after_restart;
    struct spec_place place;
};

struct sq_checker;

/* A checker plugin. */
struct spec_checker {
    const struct sq_checker *table;
    const char *options; /* "": none */
    /* Runs its code outside all nodes. Returns false if it crashed, and `how` describes that. */
    bool (*call)(void (*call)(void *argument), void *argument, char *how, size_t size);
};

struct spec_check {
    enum spec_check_word word;
    const char *name; /* "raft.election-safety", "no-lost-acked-write", "linearizable", probe name,
                         "recovers" */
    /* EVENTUALLY: goodput >= ratio of the success rate before the first fault, from `within_ns`
     * after the last fault ended until the end. */
    int64_t ratio_millionths;
    int64_t within_ns;
    int64_t hold_ns; /* minimum duration; 0: one availability window */
    /* minimum success rate before the first fault, out of 2^32; below it the result is unknown */
    uint64_t baseline_min;
    /* ALWAYS: both are NULL for a built-in check. */
    const struct spec_sql *sql;
    const struct spec_checker *checker;
    struct spec_place place;
};

/* A violation that is a known bug of the shipped code under test. It is counted separately and does
 * not fail the run. */
struct spec_known {
    const char *check;   /* the oracle that sees it */
    const char *library; /* applies only when the model's version contains this text */
    const char *reason;
};

enum spec_expect {
    SPEC_EXPECT_PASS,
    SPEC_EXPECT_VIOLATED, /* at least one seed must violate the named check, and no other check may
                             be violated */
};

/* The scope of a threshold on a model's gauge or counter. */
struct spec_gauge {
    const char *name;
    const char *node; /* NULL: all nodes that report it */
    int64_t from_ns;
    int64_t until_ns; /* INT64_MAX: the end of the run */
};

/* The scope of a threshold on a fleet estimate. */
struct spec_estimate_tags {
    const char *service; /* NULL: it is no such threshold */
    const char *cell;    /* only cells whose label has this text; NULL: any */
    const char *method;  /* only cells estimated by this method; NULL: any */
    uint32_t machines;   /* only cells with this many machines; 0: any */
    bool is_ratio;       /* not the value, but its ratio to that of the exact model */
};

/* The four-arm verdicts that a scenario can expect. Undecided is never one of them. */
enum spec_verdict {
    SPEC_VERDICT_STABLE,
    SPEC_VERDICT_METASTABLE,
    SPEC_VERDICT_UNSTABLE,
    SPEC_VERDICT_PERMANENT,
    SPEC_VERDICT_DEGRADED,
    SPEC_VERDICT_COUNT
};

/* The cells expected to have one verdict: those whose label contains one of the texts. The text
 * "all" selects the cells that no other text of any verdict matches. */
struct spec_verdict_cells {
    const char **texts;
    uint32_t count;
    struct spec_place place;
};

struct spec_threshold {
    struct threshold limit;  /* read from metric and expression, once, by the catalog */
    const char *metric;      /* "latency", "availability", "goodput", "gauge", "counter", ... */
    const char *text;        /* as written: "gauge{name:bolt.bytes-per-commit,from:30s}" */
    struct spec_gauge gauge; /* of gauge and counter */
    int64_t window_ns;       /* of mcr; else 0 */
    const char *status;      /* of failures, "timeout": only those with this status; NULL: all */
    struct spec_estimate_tags estimate; /* of unavailability and downtime */
    const char *region;     /* of the tag {region:ireland}: only its clients; NULL: all */
    const char *expression; /* "p(99) < 250ms" as written */
    struct spec_place place;
    const char *cell;  /* "rate=9/s", of the tag {cell:rate=9/s}: only of cells whose label contains
                          it; NULL: of all */
    bool is_elsewhere; /* not of this cell; set by the plan */
    /* "rate=5/s", of the tag {than:rate=5/s}, which needs `cell`. The threshold then applies to
     * this cell's value minus that of another cell, whose label contains the text and which differs
     * on the fewest axes. NULL: no difference. */
    const char *than;
    uint32_t than_cell; /* that cell's number in the plan, which sets it; meaningless elsewhere */
};

/* The four-arm recovery test (analysis/metastability.h): whether a run that its trigger has
 * overloaded recovers on its own. */
enum spec_probe {
    SPEC_PROBE_RETRIES_OFF, /* clients send every operation once */
    SPEC_PROBE_SHED,        /* loads start only a fraction of their operations */
    SPEC_PROBE_RESTART,     /* every node is killed and started again, once */
    SPEC_PROBE_NONE,        /* no probe arm; runs that do not recover are undecided */
};

struct spec_metastability {
    bool is_asked; /* the scenario has the block; the rest is meaningless otherwise */
    enum spec_probe probe;
    uint64_t shed_to;         /* SHED: fraction of operations that are still started, out of 2^32 */
    int64_t probe_ns;         /* how long the probe lasts */
    int64_t ratio_millionths; /* recovered: this fraction of requests succeeds in time ... */
    /* ... and at most this fraction of attempts times out, out of 2^32 ... */
    uint64_t timeouts_max;
    int64_t hold_ns;   /* ... for this long */
    int64_t within_ns; /* a run that recovers this soon after the trigger is not extended */
    struct spec_place within_place; /* line 0: the default */
    int64_t left_ns; /* scheduled run time after the trigger; random timing may use more */
    /* a sequential test over the seeds decides the cells that must be stable: P(stuck) <=
     * gate_accept against >= gate_reject, both out of 2^32, with error probability gate_error for
     * either decision */
    bool has_gate;
    uint64_t gate_accept;
    uint64_t gate_reject;
    uint64_t gate_error;
    struct spec_place place;
};

/* The metrics compared with a baseline campaign. Tolerances are millionths: absolute for fractions,
 * otherwise relative to the baseline; INT64_MAX: unlimited. */
enum spec_baseline {
    SPEC_BASELINE_AVAILABILITY,
    SPEC_BASELINE_SUCCESS,
    SPEC_BASELINE_GOODPUT,
    SPEC_BASELINE_LATENCY,
    SPEC_BASELINE_RECOVERY,
    SPEC_BASELINE_COUNT
};

/* A failure detector that watches the system alongside its clients. It is either a dedicated load
 * (heartbeats, health checks), whose operations are then not measured, or a gauge with the result
 * of a model's own checks. */
struct spec_detector {
    bool is_asked;
    uint32_t load;     /* UINT32_MAX: a gauge */
    uint32_t failures; /* consecutive failed operations of the load that mean "down" */
    const char *gauge; /* means "down" while its latest value is below gauge_min */
    uint64_t gauge_min;
};

struct spec_availability {
    int64_t window_ns;
    uint64_t success_min; /* fraction of operations that succeed, out of 2^32 */
    int64_t p99_max_ns;   /* INT64_MAX = no limit */
    /* a user without a request for this long is absent; 0: the 99th percentile of the run's
     * pauses */
    int64_t idle_ns;
    struct spec_detector detector;
};

#endif
