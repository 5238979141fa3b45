/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of shrinking: the smallest scenario so far, and the reduction of one value. */
#ifndef SQUALL_SEARCH_SHRINK_KNOBS_H
#define SQUALL_SEARCH_SHRINK_KNOBS_H

#include "sim/search/trials.h"

#define SHRINK_SEEDS_MAX 100
#define SHRINK_VALUES    80
#define SHRINK_ROOM_NS   NS_PER_S /* for the requests before the first fault */

struct shrink {
    struct arena arena; /* holds all trees */
    struct trials trials;
    const struct run_spec *original;
    const struct yaml_node *tree; /* the smallest so far ... */
    struct trials_run run;        /* ... and its run that violates the check */
    const char *canonical;        /* its text while defaults are left out */
    bool keeps_end;               /* the check needs time after the last fault */
    int64_t tail_ns;              /* further time that the run keeps after its last fault */
    bool keeps_loads;
    bool keeps_schedule; /* faults may get shorter, but nothing moves */
    bool keeps_times;
    bool has_shorter_fault;
    const struct spec_threshold
        *threshold; /* of `original`: the crossed one; NULL: a check fails */
    /* A threshold or a command check can fail for a new reason, such as a missing setting, under
     * the same name. The settings then stay, and a request must still succeed if one did. */
    bool is_unspecific;
    bool needs_faults;     /* such a failure is absent without the faults, and must remain so */
    bool needs_each_fault; /* the failure has vanished without any one of them */
    uint32_t seeds;        /* seeds to try after a change that shifts random choices */
};

struct shrink_effort {
    uint32_t seeds;            /* seeds to try: the run's own, then further ones */
    bool has_fewer_operations; /* require fewer operations; else at most as many */
    bool allows_more_operations;
};

/* Tries the scenarios. The first that violates the check with no more operations becomes the
 * smallest so far. */
bool shrink_attempt(struct shrink *shrink, const struct yaml_node *const *trees, uint32_t count,
                    const struct shrink_effort *effort);

struct shrink_knob {
    /* Returns the scenario `base` with this value, or NULL. */
    const struct yaml_node *(*make)(struct shrink *shrink, const struct shrink_knob *knob,
                                    int64_t value);
    const struct yaml_node *base; /* set by shrink_lower */
    const char *path;
    int64_t at_ns; /* further arguments of `make` */
    int64_t gap_ns;
    struct shrink_effort effort;
    int64_t values[SHRINK_VALUES]; /* ascending, all below the current value */
    uint32_t count;
};

/* Finds the lowest of the values that still violates the check. Returns false if none does. */
bool shrink_lower(struct shrink *shrink, struct shrink_knob *knob);

/* The reduction passes, in order: fewer nodes per fault; fewer nodes per group; fewer and simpler
 * operations; earlier times and an earlier end; only an earlier end. */
void shrink_targets(struct shrink *shrink);
void shrink_nodes(struct shrink *shrink);
void shrink_loads(struct shrink *shrink);
void shrink_times(struct shrink *shrink);
void shrink_end(struct shrink *shrink);
/* Lets power losses discard all unsynced data of the user's code, unless the failure needs some of
 * it. */
void shrink_discard_unsynced(struct shrink *shrink);
/* Gives the requests to the user's code time to succeed before the first fault. */
void shrink_leave_room(struct shrink *shrink);
/* The last pass: lets a crash that came at a disk site wait for a site again. */
void shrink_aim_at_site(struct shrink *shrink);

#endif
