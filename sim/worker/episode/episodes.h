/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Episodes: the further runs that the estimator decompose needs, and what they add up to.
 * A seed is a replication by itself: how many episodes each class of transition gets
 * has been decided by a pilot that is the same for all seeds, so neither the number of workers nor
 * an interruption changes anything, and no episode of the estimate has had a say in it. */
#ifndef SQUALL_CLI_EPISODES_H
#define SQUALL_CLI_EPISODES_H

#include "analysis/fleet/fleet_quorum.h"
#include "sim/worker/episode/episode_cache.h"
#include "sim/worker/episode/episode_run.h"

#define EPISODE_LABEL_SIZE (DECOMPOSE_NAME_SIZE + 24)

#define EPISODES_FATAL_SETS   2 /* whose returns get episodes */
#define EPISODES_ABSENCES_MAX 6
#define EPISODES_EARLY_STEPS  16
#define EPISODES_WORST_MAX    32

/* How the harm of a return depends on the absence before it (long_absences.h). */
struct absences {
    struct absence {
        int64_t away_ns;
        int64_t harm_ns;
    } points[EPISODES_ABSENCES_MAX]; /* the first is that of the ordinary episodes */
    uint32_t count;
    double weight;   /* the mean over all nodes, relative to these; 0: the harm stays the same */
    bool is_growing; /* still, at the last point */
    bool is_failed;  /* the episode of the last point did not recover, or failed a check */
    bool leaves_weak_node; /* a node that had returned could not replace another */
    /* It could, but lacked writes in this episode. Number 0: there is no such episode. */
    struct episode_id lossy_return;
};

/* Consecutive episodes of seed 1 in which a node fails after another has returned. */
struct returns {
    struct episode_id first;
    /* Bit i stands for the i-th of them. */
    uint32_t read_back;
    uint32_t lost; /* a write that was acknowledged during the absence */
};

/* The episodes of seed 1 in which the node of a first failure returns early (early_returns.h). The
 * i-th returns in the middle of the i-th step. */
struct early_returns {
    struct decompose_class class_;
    int64_t step_ns;
    bool changes_downtime;
    uint32_t read_back; /* a bit for each */
    uint32_t lost;
    int64_t downtimes_ns[EPISODES_EARLY_STEPS]; /* -1: it is unknown */
};

/* A class of several failures that was tried at its worst. */
struct worst_case {
    struct decompose_class class_;
    bool has_loss;
};

/* What the design has found, apart from the quorums and the layout. */
struct episode_findings {
    uint32_t tried_sets[SPEC_NODE_GROUPS_MAX + 1][FLEET_MACHINES + 1]; /* by slot and size */
    uint32_t fatal_numbers[EPISODES_FATAL_SETS];
    uint32_t access_needed[EPISODE_ACCESSES]; /* the quorums of reads and of writes */
    uint32_t loses_when_aimed;                /* a bit for each slot */
    struct returns returns[SPEC_NODE_GROUPS_MAX + 1];
    struct early_returns early[SPEC_NODE_GROUPS_MAX + 1];
    struct worst_case worst[EPISODES_WORST_MAX];
    uint32_t worst_count;
    bool holds_data;
    bool loses_in_blackout;
    struct absences absences;
};

struct episodes {
    /* The sources of records. Without a runner, `missing` lists what the cache lacks. */
    struct episode_runner *runner;
    const struct episode_cache *cache; /* may be NULL */
    bool is_recheck;                   /* the first episode of each class runs again */
    struct vec missing;                /* struct episode_id */
    bool is_incomplete;                /* a record is missing, or has an error */
    char error[RESULT_NAME_SIZE];
    struct run_result record; /* the latest */
    /* The design of this cell; NULL: there is none yet. */
    const struct cell *cell;
    const struct run_spec *stated;
    struct run_spec spec; /* with the observed quorums */
    struct arena arena;
    uint32_t supported[SPEC_NODE_GROUPS_MAX + 1]; /* the quorums that the probes support, by slot */
    bool is_led;
    struct episode_findings found;
    struct decompose_fleet fleet; /* its classes are those that have episodes */
    /* Of the seed in progress, where the fleet is simulated. */
    struct decompose_fleet own;
    uint32_t allocation[DECOMPOSE_CLASSES_MAX];
    struct decompose_sums sums[DECOMPOSE_CLASSES_MAX];
    struct decompose_sums own_sums[DECOMPOSE_CLASSES_MAX];
    struct decompose_estimate estimate;
};

bool episodes_are_asked(const struct run_spec *spec);
/* True for programs. */
bool episodes_are_stored(const struct run_spec *spec);

struct episodes *episodes_new(struct episode_runner *runner);
void episodes_free(struct episodes *episodes);
/* The record is valid until the next call. NULL sets `is_incomplete`. */
const struct run_result *episodes_fetch(struct episodes *episodes, const struct episode_id *id);
static inline const struct result_episode *episodes_row(const struct run_result *record)
{
    return vec_at(&record->episodes, 0);
}
/* The episode of the estimate with this position in its class. */
struct episode_id episodes_id(const struct episodes *episodes, uint64_t seed,
                              const struct decompose_class *class_, uint32_t position);
/* Fetches an episode of seed 1. */
const struct run_result *episodes_probe(struct episodes *episodes,
                                        const struct decompose_class *class_, uint32_t position);
/* episode_design.c. False: `is_incomplete` or `err` is set. */
bool episodes_design(struct episodes *episodes, const struct cell *cell, struct err *err);
/* `result` is that of the run as the scenario has it. Runs the episodes of this seed, and the run
 * that checks them, and puts all rows and estimates into `result`; nothing when the scenario does
 * not ask. An episode that does not recover violates EPISODE_CHECK. */
void episodes_run(struct episodes *episodes, const struct cell *cell, uint64_t seed,
                  struct run_result *result);
/* The violation of EPISODE_CHECK or EPISODE_CHECK_LASTING that the record shows by itself. Its
 * check is "" if there is none. */
struct result_violation episodes_failure_of(const struct run_spec *spec,
                                            const struct episode_id *id,
                                            const struct run_result *record);
/* Of all episodes of the result: the determinism witness. */
uint64_t episodes_digest(const struct run_result *result);
/* "leader-lost:5-4#2", "leader-lost:4-3#2+return" or "leader-lost:3-2#2+1500ms". Without a number,
 * that is 0. False: it is none. */
bool episodes_parse(const char *label, struct decompose_class *class_, uint32_t *number);
void episodes_label(const struct decompose_class *class_, uint32_t number,
                    char label[EPISODE_LABEL_SIZE]);

#endif
