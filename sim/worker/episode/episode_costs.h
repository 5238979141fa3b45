/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the records of one seed into its two figures. A state that violates `availability.up` is
 * downtime as a whole, and scattered errors that it allows are none. Failed requests count with
 * their share in both cases. */
#ifndef SQUALL_WORKER_EPISODE_COSTS_H
#define SQUALL_WORKER_EPISODE_COSTS_H

#include "sim/worker/episode/episodes.h"

/* What the record of an episode adds to its row. */
struct episode_cost {
    struct client_span late;
    struct client_span state; /* pooled with the like episodes of its class */
    int64_t observed_ns;      /* the time that the failed requests of its window amount to */
    int64_t added_ns;         /* the downtime in its window, less that */
    struct episode_access_cost {
        int64_t latency_ns;
        uint64_t failed_millionths;
        bool ends_served;
    } accesses[EPISODE_ACCESSES];
    enum episode_service own_service; /* in that state, by this episode alone */
    bool is_read_back;
    bool has_loss;
    bool has_operator;
    bool is_lasting;
    bool is_overloaded;
    bool has_failed_exit; /* a program has exited permanently, which has failed a check already */
    bool is_spoiled; /* a limit of squall may have taken a server away, which a doubt reports */
    /* The loss of one node certainly causes an outage, and not for lack of capacity. */
    bool is_defect;
};

struct episode_costs {
    struct episodes *episodes;
    struct vec items;          /* struct episode_cost, one for each row of the result */
    struct client_span steady; /* with all nodes up */
    int64_t steady_ns;         /* its length, if it is from a long run; otherwise 0 */
    uint64_t steady_writes;    /* of all episodes, while all nodes were up */
    bool holds_data;
};

/* Appends the record's row to the result. */
void episode_costs_add(struct episode_costs *costs, const struct run_result *record,
                       struct run_result *result);
/* Call it after the last record. It marks the rows whose outage lasts until a repair. */
void episode_costs_pool(struct episode_costs *costs, struct run_result *result);
/* Sets the rows' outages for the fleet, which `episodes->own` must have solved. Returns the share
 * of the requests that fail. A validation counts steady errors by their share as downtime, and adds
 * no metrics. */
double episode_costs_apply(const struct episode_costs *costs, const struct spec_fleet *fleet,
                           bool is_validation, struct run_result *result);

#endif
