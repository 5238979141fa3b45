/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs variants of a scenario to find the first that violates a check. They use the campaign
 * workers, and the result does not depend on the number of workers. */
#ifndef SQUALL_SEARCH_TRIALS_H
#define SQUALL_SEARCH_TRIALS_H

#include "analysis/run/result.h"
#include "sim/input/plan.h"

/* Hears of the result of the original run, which a search may make several times. Returns true if
 * it needs no further call. */
typedef bool trials_on_original(const struct run_spec *spec, const struct run_result *result);

struct trials {
    const char *file; /* the scenario file; plugins are searched in its directory */
    char
        /* the check to violate; "": any, and the first one violated is stored here */
        check[RESULT_NAME_SIZE];
    /* Instead, the run must fail no check, and cross the only threshold of its scenario. */
    bool wants_crossing;
    /* Set by the first run that is found. A later one is rejected if it first fails in a way that
     * is not among these, or if its worker fails. */
    bool has_original;
    uint64_t failures[RESULT_VIOLATIONS_MAX];
    uint32_t failure_count;
    uint64_t wanted;                 /* the one of these that a later run must have */
    trials_on_original *on_original; /* may be NULL */
    uint32_t jobs;
    uint64_t runs;       /* runs used so far */
    uint64_t runs_max;   /* the run budget */
    int64_t deadline_ns; /* in real_wall_ns */
    bool is_over;        /* out of runs or time, interrupted or failed: nothing more is found */
    char lacking[RESULT_MESSAGE_SIZE]; /* names a file that a run has missed in its bundle, or "" */
    struct err err;                    /* a host error, else ERR_NONE */
};

/* The runs to try: each scenario with each seed, all seeds of the first scenario first. Invalid
 * scenarios are skipped. */
struct trials_question {
    const struct yaml_node *const *trees;
    uint32_t tree_count;
    const uint64_t *seeds;
    uint32_t seed_count;
    uint64_t operations_max;     /* runs with more operations do not count; UINT64_MAX: any */
    const struct run_spec *like; /* scenarios with more unmet requests are skipped; NULL: none */
    bool needs_success;          /* nor do runs without a successful operation */
    /* Bytes: the recording of CPU time that the runs follow until they differ. NULL: none. */
    const struct vec *recording;
};

struct trials_run {
    uint32_t tree;
    uint64_t seed;
    uint32_t repetition; /* as in struct run_spec */
    uint32_t node_count;
    int64_t limit_ns;
    uint64_t operations; /* operations that clients requested */
    bool has_success;
    struct vec faults;  /* struct result_fault */
    struct vec effects; /* struct result_effect */
    struct vec metrics; /* struct result_metric */
    struct result_violation violation;
    uint64_t digest;
    struct vec recording; /* these two are as in struct run_result, with measured CPU time */
    struct vec inputs;
};

void trials_run_init(struct trials_run *run);
void trials_run_release(struct trials_run *run);
/* Finds the first run that violates the check. If none does, returns false and leaves `run`
 * unchanged. */
bool trials_find(struct trials *trials, const struct trials_question *question,
                 struct trials_run *run);
/* Runs each cell once with the seed, and sets `breaks` for those that violate the check. They
 * follow the recording of this process. Returns false if the trials ended early (is_over). */
bool trials_each(struct trials *trials, const struct cell *cells, uint32_t count, uint64_t seed,
                 bool *breaks);
/* Returns the wanted violation, or NULL if the run has none. */
const struct result_violation *trials_violation(const char *check, const struct run_result *result);
/* Compiles the tree into a plan. On failure `diag`, which may be NULL, has the reason. */
struct trials_plan {
    struct scenario *scenario;
    struct plan plan;
};
bool trials_open(const char *file, const struct yaml_node *tree, struct trials_plan *opened,
                 struct diag *diag);
void trials_close(struct trials_plan *opened);

#endif
