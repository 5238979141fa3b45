/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/episode_warmup.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"
#include "sim/worker/episode/episode_run.h"

#define LENGTH_NS_MAX (VERDICT_LONGER_FACTOR * VERDICT_PATIENCE_NS)
#define ODDS_SUSPECT  20 /* of a drift that is worth a longer run */
#define DRIFT_MAX                                                                                  \
    1.03 /* of an error rate that counts as constant, however many requests show it                \
          */

int64_t warmup_delay_ns(const struct run_spec *spec, int64_t time_ns)
{
    int64_t warmup_ns = spec->warmup_ns;
    while (warmup_ns < time_ns) {
        warmup_ns = max_i64(2 * warmup_ns, NS_PER_S);
    }
    return warmup_ns - spec->warmup_ns;
}

static bool exceeds(struct client_span span, struct client_span other, uint64_t odds)
{
    return episode_is_worse(span, other, odds) &&
           episode_error_share(span) > DRIFT_MAX * episode_error_share(other);
}

/* Compares two distant parts of the run, of which the first is well after the start. */
static bool drifts(const struct run_spec *spec, const struct client_view *view, int64_t length_ns,
                   uint64_t odds)
{
    const int64_t eighth_ns = length_ns / 8;
    const struct client_span early =
        client_view_span(view, spec->warmup_ns + eighth_ns, spec->warmup_ns + (3 * eighth_ns));
    const struct client_span late =
        client_view_span(view, spec->warmup_ns + (5 * eighth_ns), spec->warmup_ns + length_ns);
    return exceeds(early, late, odds) || exceeds(late, early, odds);
}

static struct warmup judge_run(const struct run_spec *spec, const struct client_view *view,
                               int64_t length_ns)
{
    const int64_t from_ns = spec->warmup_ns;
    const int64_t middle_ns = from_ns + (length_ns / 2);
    const int64_t end_ns = from_ns + length_ns;
    const int64_t last_ns = client_view_span(view, from_ns, end_ns).last_down_ns;
    const struct client_span late = client_view_span(view, middle_ns, end_ns);
    struct warmup found = {.observed_ns = length_ns};
    if (last_ns < 0 || late.asked == 0) {
        return found;
    }
    if (last_ns <= middle_ns) {
        found.state = WARMUP_SLOW;
        found.delay_ns = warmup_delay_ns(spec, last_ns);
    } else if (drifts(spec, view, length_ns, VERDICT_ODDS_DEAD)) {
        found.state = WARMUP_OPEN;
    } else {
        found.state = WARMUP_STEADY;
        found.steady = late;
        for (int64_t at_ns = from_ns; at_ns < from_ns + (length_ns / 4);) {
            const int64_t next_ns = from_ns + warmup_delay_ns(spec, at_ns + 1);
            if (!exceeds(client_view_span(view, at_ns, min_i64(next_ns, middle_ns)), late,
                         VERDICT_ODDS_DEAD)) {
                break;
            }
            found.delay_ns = next_ns - from_ns;
            at_ns = next_ns;
        }
    }
    return found;
}

static bool is_certain(const struct run_spec *spec, const struct client_view *view,
                       const struct warmup *found, bool is_thorough)
{
    const int64_t end_ns = spec->warmup_ns + found->observed_ns;
    const struct client_span all = client_view_span(view, spec->warmup_ns, end_ns);
    switch (found->state) {
    case WARMUP_CLEAN:
        return !is_thorough || all.asked >= EPISODE_CLEAN_REQUESTS;
    case WARMUP_SLOW: /* a short run could end between two periodic outages */
        return found->observed_ns >= spec->fleet.episodes.wait_ns &&
               exceeds(client_view_span(view, spec->warmup_ns, all.last_down_ns),
                       client_view_span(view, all.last_down_ns, end_ns), VERDICT_ODDS_DEAD);
    case WARMUP_STEADY:
        return found->observed_ns >= VERDICT_PATIENCE_NS &&
               episode_errors(found->steady) >= EPISODE_ERRORS_WANTED &&
               !drifts(spec, view, found->observed_ns, ODDS_SUSPECT);
    case WARMUP_OPEN:
        return false;
    }
    UNREACHABLE();
}

static struct warmup search(struct episode_runner *runner, const struct run_spec *spec,
                            bool is_thorough)
{
    const struct run_result *result = &runner->result;
    const int64_t first_ns = spec->fleet.episodes.window_ns;
    for (int64_t length_ns = first_ns;; length_ns *= VERDICT_LONGER_FACTOR) {
        struct run_spec *derived = episode_runner_begin(runner);
        episode_derive_base(spec, spec->warmup_ns + length_ns + episode_deadline_ns(spec),
                            &runner->arena, derived);
        episode_runner_run(runner, derived, hash_text("warm-up"));
        if (result->is_cut || result_first_violation(result) != NULL) {
            return (struct warmup){result->is_cut && length_ns > first_ns ? WARMUP_OPEN
                                                                          : WARMUP_CLEAN,
                                   .observed_ns = result->sim_ns};
        }
        const struct warmup found = judge_run(spec, &runner->view, length_ns);
        const bool is_too_long = length_ns >= LENGTH_NS_MAX ||
                                 VERDICT_LONGER_FACTOR * result->events > EPISODE_EVENTS_MAX;
        if (is_certain(spec, &runner->view, &found, is_thorough) ||
            (is_too_long && length_ns > first_ns)) {
            return found;
        }
    }
}

void warmup_recall(struct episode_runner *runner, const struct run_spec *spec, struct warmup known)
{
    if (known.observed_ns > 0) {
        runner->warmups.specs[known.is_thorough] = spec;
        runner->warmups.answers[known.is_thorough] = known;
    }
}

struct warmup warmup_find(struct episode_runner *runner, const struct run_spec *spec,
                          bool is_thorough)
{
    struct warmup_memory *memory = &runner->warmups;
    for (uint32_t level = 0;; level++) {
        /* With measured CPU time, each episode needs these runs in its own recording. */
        if (memory->specs[level] != spec || spec_measures_cpu(spec)) {
            memory->answers[level] = search(runner, spec, level > 0);
            memory->answers[level].is_thorough = level > 0;
            memory->specs[level] = spec;
        }
        if (level > 0 || !is_thorough || memory->answers[level].state != WARMUP_CLEAN) {
            return memory->answers[level];
        }
    }
}
