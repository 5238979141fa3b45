/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode_state.h"

#include "sim/base/order.h"
#include "sim/spec/pinning.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#define REQUESTS_MAX  10000 /* in the late part; 1% of them are EPISODE_ERRORS_WANTED */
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

struct state_look state_look_at(const struct episode_runner *runner, const struct run_spec *spec,
                                const struct episode *episode)
{
    const struct client_view *view = &runner->view;
    const int64_t grace_ns =
        episode_window_ns(spec, &episode->class_) - spec->fleet.episodes.window_ns;
    const int64_t late_ns = (episode->window_ns - grace_ns) / 2;
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t usual_ns = episode->at_ns + grace_ns + (spec->fleet.episodes.window_ns / 2);
    const int64_t last_ns =
        max_i64(client_view_span(view, usual_ns, end_ns).last_down_ns, usual_ns);
    const struct client_span rest = client_view_span(view, end_ns - (late_ns / 2), end_ns);
    struct state_look look = {
        .window_ns = episode->window_ns,
        .late = client_view_span(view, end_ns - late_ns, end_ns),
        .is_failing = episode_errors(rest) > 0,
        .is_serving = rest.ok > 0,
        .has_ended = episode_is_worse(client_view_span(view, usual_ns, last_ns),
                                      client_view_span(view, last_ns, end_ns), VERDICT_ODDS_ENDED),
        .events = runner->result.events,
    };
    look_at_requests(runner, spec, end_ns - late_ns, &look, end_ns);
    /* A search for errors that nothing has shown yet would double the cost of programs. */
    look.has_near_miss &= !spec_has_programs(spec) && episode->number == 0 &&
                          episode_is_single_loss(&spec->fleet, &episode->class_);
    return look;
}

/* The episodes of a class pool their requests. The first round of a frequent class needs more,
 * above all if its share is near the limit of `availability.up`. */
static bool is_precise(const struct run_spec *spec, const struct episode *episode,
                       const struct state_look *look)
{
    const uint64_t errors = episode_errors(look->late);
    const uint64_t allowed = look->late.asked * (RNG_ALWAYS - spec->availability.success_min) >> 32;
    const bool is_frequent =
        episode->down == 0 &&
        episode->number < max_i64(decompose_round_size(&episode->class_), VERDICT_EPISODE_PROBES);
    if (errors == 0) {
        return look->has_near_miss ? look->late.asked >= REQUESTS_MAX
                                   : look->has_ended || look->late.asked >= EPISODE_CLEAN_REQUESTS;
    }
    const bool is_near = errors < 3 * allowed;
    const uint64_t wanted = is_frequent ? (is_near ? EPISODE_ERRORS_WANTED : VERDICT_SAMPLE_MIN)
                            : is_near   ? VERDICT_SAMPLE_MIN
                                        : VERDICT_FAILURES_MIN;
    const bool is_enough =
        errors >= wanted && (!is_frequent || look->late.asked >= EPISODE_ERRORS_WANTED);
    return look->is_failing && look->window_ns > episode_window_ns(spec, &episode->class_) &&
           (is_enough || look->late.ok == 0 || look->late.asked >= REQUESTS_MAX);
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
    while (!is_precise(spec, &episode, &look) && look.window_ns < window_ns_max &&
           VERDICT_LONGER_FACTOR * look.events <= EPISODE_EVENTS_MAX) {
        episode.window_ns = min_i64(VERDICT_LONGER_FACTOR * look.window_ns, window_ns_max);
        episode_runner_play(runner, spec, &episode);
        if (runner->result.is_cut || result_first_violation(&runner->result) != NULL) {
            break;
        }
        look = state_look_at(runner, spec, &episode);
    }
    return look;
}

bool state_is_overloaded(struct episode_runner *runner, const struct run_spec *spec,
                         struct episode episode, const struct state_look *look)
{
    struct run_spec *derived = episode_runner_begin(runner);
    episode.is_repaired = false;
    episode.window_ns = look->window_ns;
    episode_derive(spec, &episode, &runner->arena, derived);
    for (uint32_t i = 0; i < derived->load_count; i++) {
        derived->loads[i].rate_per_1000s -= derived->loads[i].rate_per_1000s / 2;
        derived->loads[i].vus -= derived->loads[i].vus / 2;
    }
    episode_runner_run(runner, derived, episode.seed);
    const struct client_span lighter = state_look_at(runner, spec, &episode).late;
    return episode_is_worse(look->late, lighter, VERDICT_ODDS_DEAD) &&
           4 * episode_error_share(lighter) < episode_error_share(look->late);
}
