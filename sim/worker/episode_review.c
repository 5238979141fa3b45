/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The longer run of an episode has the same seed, so it is identical until the window ends. */
#include "sim/worker/episode_review.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"

#include <stdio.h>
#include <stdlib.h>

#define WAIT_WINDOWS 4   /* the shortest wait for a slow failover */
#define ERRORS_MIN   3.5 /* standard errors, by which a lasting outage must stand out */
#define RUNS_MIN     2   /* longer runs, before their result applies to the rest of the class */

/* 0 for the first group, then in the order of `nodeGroups`. */
static uint32_t slot_of(const struct spec_fleet *fleet, uint32_t group)
{
    return group == 0 ? 0 : (uint32_t)(spec_find_node_group(fleet, group) - fleet->node_groups) + 1;
}

static uint32_t nodes_in(const struct spec_fleet *fleet, uint32_t slot)
{
    return slot == 0 ? fleet->machines : fleet->node_groups[slot - 1].nodes;
}

static uint32_t needed_in(const struct spec_fleet *fleet, uint32_t slot)
{
    return slot == 0 ? fleet->services[0].needed : fleet->node_groups[slot - 1].needed;
}

/* Are the requests of the last quarter of a window served? */
static bool is_served_at(const struct run_spec *spec, const struct client_view *view,
                         int64_t end_ns)
{
    return episode_is_served(spec, view, end_ns - spec->fleet.episodes.window_ns / 4, end_ns);
}

/* ------------------------------------------------------------------------------ lasting outages */

/* The probability that a group has fewer than `needed` nodes, or that another lacks its quorum. */
static double down_with(const struct episode_review *review, uint32_t slot, uint32_t needed)
{
    struct spec_fleet fleet = review->spec->fleet;
    struct spec_service service = fleet.services[0];
    struct spec_node_group groups[SPEC_NODE_GROUPS_MAX];
    for (uint32_t i = 0; i < fleet.node_group_count; i++) {
        groups[i] = fleet.node_groups[i];
    }
    *(slot == 0 ? &service.needed : &groups[slot - 1].needed) = needed;
    fleet.services = &service;
    fleet.node_groups = groups;
    struct decompose_fleet *solved = malloc(sizeof(*solved));
    struct err ignored = {0};
    ASSERT(solved != NULL);
    const double down = decompose_fleet(&fleet, 0, false, 0, solved, &ignored) ? solved->down : -1;
    free(solved);
    return down;
}

/* The mean time in the state after a transition is the state's probability, divided by the rate at
 * which it is entered. The mean time to repair stands in if the fleet cannot be solved. */
static double mean_stay_ns(const struct episode_review *review,
                           const struct decompose_class *class_)
{
    const uint32_t slot = slot_of(&review->spec->fleet, class_->group);
    const double fewer = down_with(review, slot, class_->after);
    const double at_most = down_with(review, slot, class_->after + 1);
    double rate_per_h = 0;
    for (uint32_t i = 0; i < review->fleet->class_count; i++) {
        const struct decompose_class *other = &review->fleet->classes[i];
        const bool enters = other->group == class_->group && other->after == class_->after;
        rate_per_h += enters ? other->rate : 0;
    }
    return fewer >= 0 && at_most > fewer ? (at_most - fewer) / rate_per_h * 3.6e12
                                         : (double)dist_mean(&review->spec->fleet.repair);
}

static double failed_in(struct client_span span)
{
    return span.asked == 0 ? 0 : 1 - (double)span.ok / (double)span.asked;
}

/* A two-proportion z-test, so that errors which also occur with all nodes up do not count. */
static bool fails_more(struct client_span span, struct client_span other)
{
    if (other.asked == 0 || failed_in(span) <= failed_in(other)) {
        return false;
    }
    const double pooled = (double)(span.ok + other.ok) / (double)(span.asked + other.asked);
    const double difference = failed_in(span) - failed_in(other);
    const double variance =
        pooled * (1 - pooled) * (1 / (double)span.asked + 1 / (double)other.asked);
    return difference * difference > ERRORS_MIN * ERRORS_MIN * variance;
}

/* A partial outage can leave enough successes for the episode to count as recovered. Unlike a slow
 * failover, it has several stretches of failures. */
static bool may_last(const struct episode_review *review, const struct decompose_class *class_,
                     const struct client_view *view, const struct result_episode *row)
{
    const int64_t window_ns = review->spec->fleet.episodes.window_ns;
    const int64_t end_ns = row->at_ns + episode_window_ns(review->spec, class_);
    const struct client_span late = client_view_span(view, end_ns - window_ns / 2, end_ns);
    const bool is_unusual = failed_in(late) * review->steady_ns > 2 * review->steady_down_ns ||
                            (review->steady_ns == 0 && late.ok < late.asked);
    return !row->is_recovered ||
           (is_unusual && (late.last_down_ns > end_ns - window_ns / 4 ||
                           client_view_span(view, row->at_ns, end_ns).outages > 1));
}

/* The fraction of the requests that fail until the repair; 0: the outage ends earlier, or never. */
static double run_until_repair(struct episode_review *review, const struct episode *episode)
{
    const struct run_spec *spec = review->spec;
    const int64_t windows_ns = WAIT_WINDOWS * spec->fleet.episodes.window_ns;
    const int64_t wait_ns = max_i64(windows_ns, spec->fleet.episodes.wait_ns);
    struct episode longer = *episode;
    longer.repair_ns = episode->at_ns + wait_ns;
    const struct client_view *view = review->run(review->context, &longer);
    if (view == NULL) {
        return 0;
    }
    const int64_t repair_ns = longer.repair_ns;
    const int64_t end_ns = episode_end_ns(spec, &longer);
    const struct client_span before = client_view_span(view, repair_ns - wait_ns / 2, repair_ns);
    const struct client_span last = client_view_span(view, repair_ns - wait_ns / 8, repair_ns);
    const struct client_span after = client_view_span(view, end_ns - wait_ns / 2, end_ns);
    if (!fails_more(before, after) || fails_more(before, last) ||
        !episode_is_served(spec, view, end_ns - wait_ns / 2, end_ns)) {
        return 0;
    }
    return before.ok == 0 ? 1 : failed_in(before) - failed_in(after);
}

/* The same, but it reuses the result of a class whose nodes all gave the same one. */
static double failed_until_repair(struct episode_review *review, const struct episode *episode)
{
    struct review_class *known = &review->class_;
    if (known->runs >= RUNS_MIN && known->runs >= decompose_round_size(&episode->class_) &&
        (known->lasting == 0 || known->lasting == known->runs)) {
        return known->failed / known->runs;
    }
    const double failed = run_until_repair(review, episode);
    known->runs++;
    known->lasting += failed > 0 ? 1 : 0;
    known->failed += failed;
    return failed;
}

static void count_until_repair(const struct episode_review *review,
                               const struct decompose_class *class_, double failed, double stay_ns,
                               struct result_episode *row)
{
    const double window_ns = (double)episode_window_ns(review->spec, class_);
    row->outage_ns = stay_ns > window_ns
                         ? row->outage_ns + (int64_t)(failed * (stay_ns - window_ns))
                         : (int64_t)(failed * stay_ns);
    row->recovery_ns = (int64_t)stay_ns;
    row->is_settled = true;
    row->is_recovered = false;
}

void episode_review_add(struct episode_review *review, const struct episode *episode,
                        const struct client_view *view, struct result_episode *row)
{
    const struct run_spec *spec = review->spec;
    const struct decompose_class *class_ = &episode->class_;
    const uint32_t slot = slot_of(&spec->fleet, class_->group);
    struct review_group *group = &review->groups[slot];
    struct review_state *state = &group->states[class_->after];
    if (episode->number == 0) {
        review->class_ = (struct review_class){0};
    }
    if (!row->has_struck) {
        return;
    }
    review->has_outage = review->has_outage || row->outage_ns > 0 || !row->is_recovered;
    if (class_->after < needed_in(&spec->fleet, slot)) {
        group->is_quorum_tested = true;
        if (row->is_recovered && is_served_at(spec, view, episode_end_ns(spec, episode))) {
            const bool is_fewer =
                !group->is_served_without_quorum || class_->after < group->served_nodes_min;
            group->served_nodes_min = is_fewer ? class_->after : group->served_nodes_min;
            group->is_served_without_quorum = true;
        }
        /* A lasting outage before the transition is not a sign that `settle` is too short. */
        row->is_settled = row->is_settled || group->states[class_->before].lasting > 0;
        return;
    }
    state->episodes++;
    review->steady_ns += (double)row->steady_ns;
    review->steady_down_ns += (double)row->steady_down_ns;
    const bool awaits_repair =
        class_->after < nodes_in(&spec->fleet, slot) && may_last(review, class_, view, row);
    const double failed = awaits_repair ? failed_until_repair(review, episode) : 0;
    if (failed > 0) {
        state->lasting++;
        state->total += failed >= 1 ? 1 : 0;
        state->stay_ns = state->stay_ns > 0 ? state->stay_ns : mean_stay_ns(review, class_);
        count_until_repair(review, class_, failed, state->stay_ns, row);
    } else if (row->is_recovered && group->states[class_->before].lasting > 0) {
        row->is_settled = true;
    }
}

/* ------------------------------------------------------------------------------------- quorums */

static bool is_never_served(const struct review_state *state)
{
    return state->episodes > 0 && state->total == state->episodes;
}

bool episode_review_lacks_quorum(const struct episode_review *review,
                                 const struct decompose_class *class_)
{
    const uint32_t slot = slot_of(&review->spec->fleet, class_->group);
    return is_never_served(&review->groups[slot].states[class_->after]);
}

/* Runs an episode in which this number of the group's nodes remain. */
static bool is_served_by(struct episode_review *review, uint32_t slot, uint32_t nodes)
{
    const struct spec_fleet *fleet = &review->spec->fleet;
    const struct decompose_class class_ = {.kind = DECOMPOSE_QUORUM_LOST,
                                           .before = nodes + 1,
                                           .after = nodes,
                                           .group =
                                               slot == 0 ? 0 : fleet->node_groups[slot - 1].group};
    struct episode episode;
    episode_plan(review->spec, EPISODE_MAIN, review->seed, &class_, 0, &episode);
    const struct client_view *view = review->run(review->context, &episode);
    return view != NULL && is_served_at(review->spec, view, episode_end_ns(review->spec, &episode));
}

/* The quorum that the episodes support. */
static uint32_t find_needed(struct episode_review *review, uint32_t slot)
{
    const struct review_group *group = &review->groups[slot];
    uint32_t needed = needed_in(&review->spec->fleet, slot);
    if (group->is_served_without_quorum) {
        needed = group->served_nodes_min;
        while (needed > 0 && is_served_by(review, slot, needed - 1)) {
            needed--;
        }
        return needed;
    }
    /* No failure had any effect, so the load may not depend on these nodes at all. */
    if (slot == 0 && !group->is_quorum_tested && !review->has_outage &&
        is_served_by(review, slot, 0)) {
        return 0;
    }
    for (uint32_t nodes = needed; nodes < nodes_in(&review->spec->fleet, slot); nodes++) {
        needed = is_never_served(&group->states[nodes]) ? nodes + 1 : needed;
    }
    return needed;
}

void episode_review_finish(struct episode_review *review, struct run_result *result)
{
    const struct spec_fleet *fleet = &review->spec->fleet;
    for (uint32_t slot = 0; slot <= fleet->node_group_count; slot++) {
        const uint32_t needed = find_needed(review, slot);
        if (needed != needed_in(fleet, slot)) {
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), EPISODE_METRIC_NEEDED "%u", (unsigned)slot);
            result_add_metric(result, name, needed);
        }
    }
}
