/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the requests of an episode's run into its outage.
 *
 * The outage is the downtime that clients saw (client_view.h), less the time without a quorum. It
 * is counted from one request deadline before the transition to the end of the window. An episode
 * has recovered unless the last quarter of its window violates `availability.up`. It has settled
 * unless the time shortly before the transition does. */
#ifndef SQUALL_ANALYSIS_EPISODE_JUDGE_H
#define SQUALL_ANALYSIS_EPISODE_JUDGE_H

#include "analysis/fleet/episode.h"
#include "analysis/measure/client_view.h"

/* Like EPISODE_METRIC_FAILED: the standard error that it has from episode_share_error. */
#define EPISODE_METRIC_FAILED_ERROR "episodes.failed_error_ns."

/* True if the rollout or drain has not ended by that time. */
bool episode_is_planned_active(const struct run_result *run, int64_t at_ns);

static inline uint64_t episode_errors(struct client_span span)
{
    return span.asked - span.ok;
}

static inline double episode_error_share(struct client_span span)
{
    return span.asked > 0 ? (double)episode_errors(span) / (double)span.asked : 0;
}

/* The standard error of that share. Some request must have failed. */
double episode_share_error(struct client_span span);
/* True if chance explains the higher error rate of `span` less than once in `odds` times. */
bool episode_is_worse(struct client_span span, struct client_span other, uint64_t odds);
void episode_add_requests(struct client_span *sum, struct client_span span);

/* Whether requests meet `availability.up`. It is unclear if chance can explain that they do not. */
enum episode_service { EPISODE_UP, EPISODE_UNCLEAR, EPISODE_DOWN };
enum episode_service episode_service_of(const struct run_spec *spec, struct client_span span);
/* If a light load starts no request in that time, the previous request decides, unless that is
 * older than three such spans. */
enum episode_service episode_service_in(const struct run_spec *spec, const struct client_view *view,
                                        int64_t from_ns, int64_t until_ns);
/* The start of the requests that show the outage best. That is the second half of the window if
 * requests still fail there, and else the time from which the transition can affect a request. */
int64_t episode_evidence_from_ns(const struct run_spec *spec, const struct episode *episode,
                                 const struct client_view *view);
/* False if the failover for the nodes that were down may have lasted until the transition. */
bool episode_was_calm(const struct run_spec *spec, const struct episode *episode,
                      const struct client_view *view);
/* The range of `outage_ns` in the episodes of a class. */
struct episode_limits {
    int64_t outage_ns_min;
    int64_t outage_ns_max;
};
struct episode_limits episode_limits_of(const struct run_spec *spec,
                                        const struct decompose_class *class_);
/* From the result of its run and the operations of the world. */
void episode_judge(const struct run_spec *spec, const struct episode *episode,
                   const struct run_result *run, const struct client_view *view,
                   struct result_episode *row);
void episode_add(struct decompose_sums *sums, const struct result_episode *row);

#endif
