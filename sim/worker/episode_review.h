/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reviews the episodes of one seed that do not fit the model of an availability estimate. The model
 * assumes that clients are served exactly while a quorum is up, except for short outages.
 *
 * If requests still fail late in the window, the episode is run again for longer, and the nodes are
 * then repaired. If only the repair ends the outage, it is a lasting outage and counts until the
 * fleet's next transition. Episodes that contradict the quorum leave the metric
 * EPISODE_METRIC_NEEDED. */
#ifndef SQUALL_WORKER_EPISODE_REVIEW_H
#define SQUALL_WORKER_EPISODE_REVIEW_H

#include "analysis/fleet/episode.h"
#include "sim/fault/fleet.h"

/* What the episodes show while a certain number of a group's nodes are up. */
struct review_state {
    uint32_t episodes;
    uint32_t lasting; /* of these */
    uint32_t total;   /* of these: no request succeeded */
    double stay_ns;   /* the mean time in this state; 0: not computed yet */
};

struct review_group {
    struct review_state states[FLEET_MACHINES + 1];
    bool is_quorum_tested;
    bool is_served_without_quorum;
    uint32_t served_nodes_min; /* in those episodes */
};

/* The longer runs of the class in progress. */
struct review_class {
    uint32_t runs;
    uint32_t lasting;
    double failed; /* sum of the fractions of failed requests in the lasting outages */
};

struct episode_review {
    /* Set by the caller, with the other members zero. */
    const struct run_spec *spec;
    const struct decompose_fleet *fleet;
    uint64_t seed;
    /* Runs the episode. The view is valid until the next call. NULL: a limit ended the run. */
    const struct client_view *(*run)(void *context, const struct episode *episode);
    void *context;

    struct review_group groups[SPEC_NODE_GROUPS_MAX + 1];
    struct review_class class_;
    double steady_ns; /* sums of the members of the same name in the rows */
    double steady_down_ns;
    bool has_outage;
};

/* Call it for each episode, in the order of the classes. It changes the row of a lasting outage
 * (episode_is_lasting), and may overwrite the view. */
void episode_review_add(struct episode_review *review, const struct episode *episode,
                        const struct client_view *view, struct result_episode *row);
/* Adds the metrics to the result. */
void episode_review_finish(struct episode_review *review, struct run_result *result);
/* True if no request succeeds after transitions of this class, so its quorum is too small. */
bool episode_review_lacks_quorum(const struct episode_review *review,
                                 const struct decompose_class *class_);

#endif
