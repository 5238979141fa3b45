/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the share of the requests that keep failing while the nodes of an episode stay down. A
 * lighter load gets a longer window, so that its rate does not decide the result. */
#ifndef SQUALL_WORKER_EPISODE_STATE_H
#define SQUALL_WORKER_EPISODE_STATE_H

#include "sim/worker/episode/episode_run.h"

/* The requests in the last `late_ns` of a window. */
struct state_sample {
    int64_t window_ns;
    int64_t late_ns;
    struct client_span late;
};

/* The late part of a window, in which a failover is usually over. */
struct state_look {
    int64_t window_ns;
    int64_t late_ns; /* the length of that part */
    struct client_span late;
    struct state_sample brief; /* of the shortest window that has enough errors to compare */
    bool is_failing;           /* requests also fail in the second half of that part */
    bool is_serving;           /* likewise for successes */
    bool has_ended;            /* the time since the last error is too long for chance */
    bool serves_each_kind;     /* of request, in each load */
    bool has_near_miss;        /* a request has succeeded with its last attempt */
    uint64_t events;
};

/* The runner's latest run must be that of the episode. */
struct state_look state_look_at(const struct episode_runner *runner, const struct run_spec *spec,
                                const struct episode *episode);
/* Lengthens the window of `look` until the share is precise, or the errors have ended. */
struct state_look state_measure(struct episode_runner *runner, const struct run_spec *spec,
                                struct episode episode, struct state_look look);
/* True if most errors of that measurement vanish at half the load. */
bool state_is_overloaded(struct episode_runner *runner, const struct run_spec *spec,
                         struct episode episode, const struct state_look *look);

#endif
