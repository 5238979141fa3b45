/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/episode_state.h"

#include "sim/base/order.h"
#include "sim/spec/pinning.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#define REQUESTS_MAX  10000 /* in the late part; 1% of them are EPISODE_ERRORS_WANTED */
#define GROWTH_MAX    16    /* of a window in one step */
#define WINDOW_NS_MAX (INT64_C(4) * 3600 * NS_PER_S)

static void look_at_requests(const struct episode_runner *runner, const struct run_spec *spec,
                             int64_t from_ns, struct state_look *look, int64_t until_ns)
{
    const struct vec *operations = &runner->runner->world->history.operations;
    look->serves_each_kind = true;
    for (uint32_t load = 0; load < spec->load_count; load++) {
        uint64_t asked = 0;
        uint64_t served = 0;
        for (uint32_t i = 0; i < operations->count; i++) {
            const struct sq_operation *one = vec_at(operations, i);
            if (one->load == load && one->intended >= from_ns && one->intended < until_ns) {
                asked |= UINT64_C(1) << one->kind % 64;
                served |= (uint64_t)sq_is_answered(one) << one->kind % 64;
                look->has_near_miss |=
                    one->attempts > 1 && one->attempts == spec->loads[load].client.attempts_max;
            }
        }
        look->serves_each_kind &= asked == served;
    }
}

/* Half of a window of this length, without the grace period of a lost machine. */
static int64_t half_of(const struct run_spec *spec, const struct episode *episode,
                       int64_t window_ns)
{
    const int64_t grace_ns =
        episode_window_ns(spec, &episode->class_) - spec->fleet.episodes.window_ns;
    return (window_ns - grace_ns) / 2;
}

static struct state_sample whole_of(const struct state_look *look)
{
    return (struct state_sample){look->window_ns, look->late_ns, look->late};
}

/* A run with a shorter window is identical until that window ends. */
static void find_brief(const struct client_view *view, const struct run_spec *spec,
                       const struct episode *episode, struct state_look *look)
{
    look->brief = whole_of(look);
    for (int64_t window_ns = episode_window_ns(spec, &episode->class_);
         window_ns < episode->window_ns; window_ns *= 2) {
        const int64_t end_ns = episode->at_ns + window_ns;
        const int64_t half_ns = half_of(spec, episode, window_ns);
        const struct client_span half = client_view_span(view, end_ns - half_ns, end_ns);
        if (half.series >= UINT64_C(2) * VERDICT_SAMPLE_MIN &&
            !episode_is_worse(half, look->late, VERDICT_ODDS_ENDED)) {
            look->brief = (struct state_sample){window_ns, half_ns, half};
            return;
        }
    }
}

/* A long window need not discard its first half, if that has the same error rate. */
static void widen(const struct client_view *view, const struct run_spec *spec,
                  const struct episode *episode, struct state_look *look)
{
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t from_ns =
        episode->at_ns + max_i64(episode->window_ns / 8, spec->fleet.episodes.wait_ns);
    if (episode_errors(look->late) == 0 || from_ns >= end_ns - look->late_ns) {
        return;
    }
    const struct client_span early = client_view_span(view, from_ns, end_ns - look->late_ns);
    if (!episode_is_worse(early, look->late, VERDICT_ODDS_ENDED) &&
        !episode_is_worse(look->late, early, VERDICT_ODDS_ENDED)) {
        look->late_ns = end_ns - from_ns;
        look->late = client_view_span(view, from_ns, end_ns);
    }
}

struct state_look state_look_at(const struct episode_runner *runner, const struct run_spec *spec,
                                const struct episode *episode)
{
    const struct client_view *view = &runner->view;
    const int64_t late_ns = half_of(spec, episode, episode->window_ns);
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t usual_ns = episode->at_ns + episode_window_ns(spec, &episode->class_) -
                             (spec->fleet.episodes.window_ns / 2);
    const int64_t last_ns =
        max_i64(client_view_span(view, usual_ns, end_ns).last_down_ns, usual_ns);
    const struct client_span rest = client_view_span(view, end_ns - (late_ns / 2), end_ns);
    struct state_look look = {
        .window_ns = episode->window_ns,
        .late_ns = late_ns,
        .late = client_view_span(view, end_ns - late_ns, end_ns),
        .is_failing = episode_errors(rest) > 0,
        .is_serving = rest.ok > 0,
        .has_ended = episode_is_worse(client_view_span(view, usual_ns, last_ns),
                                      client_view_span(view, last_ns, end_ns), VERDICT_ODDS_ENDED),
        .events = runner->result.events,
    };
    look_at_requests(runner, spec, end_ns - late_ns, &look, end_ns);
    widen(view, spec, episode, &look);
    find_brief(view, spec, episode, &look);
    /* A search for errors that nothing has shown yet would double the cost of programs. */
    look.has_near_miss &= !spec_has_programs(spec) && episode->number == 0 &&
                          episode_is_single_loss(&spec->fleet, &episode->class_);
    return look;
}

static bool is_frequent(const struct episode *episode)
{
    return episode->down == 0 && episode->number < max_i64(decompose_round_size(&episode->class_),
                                                           VERDICT_EPISODE_PROBES);
}

/* The episodes of a class pool their requests. The first round of a frequent class needs more,
 * above all if its share is near the limit of `availability.up`. */
static uint64_t errors_wanted(const struct run_spec *spec, const struct episode *episode,
                              const struct state_look *look)
{
    const uint64_t allowed = look->late.asked * (RNG_ALWAYS - spec->availability.success_min) >> 32;
    const bool is_near = episode_errors(look->late) < 3 * allowed;
    if (is_frequent(episode)) {
        return is_near ? EPISODE_ERRORS_WANTED : VERDICT_SAMPLE_MIN;
    }
    return is_near ? VERDICT_SAMPLE_MIN : VERDICT_FAILURES_MIN;
}

static bool is_precise(const struct run_spec *spec, const struct episode *episode,
                       const struct state_look *look)
{
    const uint64_t errors = episode_errors(look->late);
    if (errors == 0) {
        return look->has_near_miss ? look->late.asked >= REQUESTS_MAX
                                   : look->has_ended || look->late.asked >= EPISODE_CLEAN_REQUESTS;
    }
    const bool is_enough = errors >= errors_wanted(spec, episode, look) &&
                           (!is_frequent(episode) || look->late.asked >= EPISODE_ERRORS_WANTED);
    return look->is_failing && look->window_ns > episode_window_ns(spec, &episode->class_) &&
           (is_enough || look->late.ok == 0 || look->late.asked >= REQUESTS_MAX);
}

/* Each longer run repeats the last one. If the error rate is roughly known, the next window is
 * meant to suffice: it has a margin of 50%, and room for the early part. */
static int64_t next_window_ns(const struct run_spec *spec, const struct episode *episode,
                              const struct state_look *look)
{
    const int64_t errors = (int64_t)episode_errors(look->late);
    const int64_t wanted = (int64_t)errors_wanted(spec, episode, look);
    if (!look->is_failing || errors < VERDICT_FAILURES_MIN || errors >= wanted) {
        return VERDICT_LONGER_FACTOR * look->window_ns;
    }
    const int64_t asked = (int64_t)look->late.asked;
    const int64_t late_ns =
        look->late_ns / asked * (3 * min_i64(wanted * asked / errors, REQUESTS_MAX) / 2);
    const int64_t early_ns = min_i64(late_ns, max_i64(late_ns / 7, spec->fleet.episodes.wait_ns));
    const int64_t growth_max = min_i64(GROWTH_MAX, (int64_t)(EPISODE_EVENTS_MAX / look->events));
    return max_i64(min_i64(early_ns + late_ns, growth_max * look->window_ns), 2 * look->window_ns);
}

struct state_look state_measure(struct episode_runner *runner, const struct run_spec *spec,
                                struct episode episode, struct state_look look)
{
    /* The state ends when a Deployment replaces the pod that was lost first. */
    const int64_t earlier_ns =
        episode.down != 0 ? episode.at_ns - spec->warmup_ns - episode.delay_ns : 0;
    const int64_t window_ns_max =
        min_i64(WINDOW_NS_MAX,
                pinning_replacement_ns(spec, &spec->groups[episode.class_.group]) - earlier_ns);
    episode.is_repaired = false;
    episode.window_ns_min = 0;
    while (!is_precise(spec, &episode, &look) && look.window_ns < window_ns_max &&
           VERDICT_LONGER_FACTOR * look.events <= EPISODE_EVENTS_MAX) {
        episode.window_ns = min_i64(next_window_ns(spec, &episode, &look), window_ns_max);
        episode_runner_play(runner, spec, &episode);
        if (runner->result.is_cut || result_first_violation(&runner->result) != NULL) {
            break;
        }
        look = state_look_at(runner, spec, &episode);
    }
    return look;
}

static bool vanishes_at_half_load(struct episode_runner *runner, const struct run_spec *spec,
                                  struct episode episode, struct state_sample sample)
{
    struct run_spec *derived = episode_runner_begin(runner);
    episode.is_repaired = false;
    episode.window_ns_min = 0;
    episode.window_ns = sample.window_ns;
    episode_derive(spec, &episode, &runner->arena, derived);
    for (uint32_t i = 0; i < derived->load_count; i++) {
        derived->loads[i].rate_per_1000s -= derived->loads[i].rate_per_1000s / 2;
        derived->loads[i].vus -= derived->loads[i].vus / 2;
    }
    episode_runner_run(runner, derived, episode.seed);
    const int64_t end_ns = episode.at_ns + episode.window_ns;
    const struct client_span lighter =
        client_view_span(&runner->view, end_ns - sample.late_ns, end_ns);
    return episode_is_worse(sample.late, lighter, VERDICT_ODDS_DEAD) &&
           4 * episode_error_share(lighter) < episode_error_share(sample.late);
}

bool state_is_overloaded(struct episode_runner *runner, const struct run_spec *spec,
                         struct episode episode, const struct state_look *look)
{
    /* A failover causes errors at any load, and can hide the overload that follows it. */
    const bool may_be_failover =
        look->brief.window_ns < min_i64(look->window_ns, 2 * spec->fleet.episodes.wait_ns);
    return vanishes_at_half_load(runner, spec, episode, look->brief) ||
           (may_be_failover && vanishes_at_half_load(runner, spec, episode, whole_of(look)));
}
