/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_judge.h"

#include "analysis/recovery/recovery_rule.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <string.h>

/* How long before the transition an operation may start and still fail because of it. */
static int64_t lead_of(const struct run_spec *spec)
{
    const int64_t half_ns = spec->fleet.episodes.settle_ns / 2;
    return episode_deadline_ns(spec) < half_ns ? episode_deadline_ns(spec) : half_ns;
}

/* When the transition came; false: it did not. */
static bool find_transition(const struct run_result *run, int64_t *at_ns)
{
    for (uint32_t i = 0; i < run->faults.count; i++) {
        const struct result_fault *fault = vec_at(&run->faults, i);
        if (strcmp(fault->name, EPISODE_FAULT_LOST) == 0 ||
            strcmp(fault->name, EPISODE_FAULT_PLANNED) == 0) {
            *at_ns = fault->start_ns;
            return true;
        }
        if (strcmp(fault->name, EPISODE_FAULT_BACK) == 0 && fault->end_ns != INT64_MAX) {
            *at_ns = fault->end_ns;
            return true;
        }
    }
    return false;
}

bool episode_is_planned_active(const struct run_result *run, int64_t at_ns)
{
    bool is_active = false;
    for (uint32_t i = 0; i < run->faults.count; i++) {
        const struct result_fault *fault = vec_at(&run->faults, i);
        is_active |= strcmp(fault->name, EPISODE_FAULT_PLANNED) == 0 && fault->end_ns > at_ns;
    }
    return is_active;
}

/* `share_min` is out of 2^32. The test takes it for the share of a very large sample. */
static enum episode_service service_by(uint64_t good, uint64_t all, uint64_t share_min)
{
    const struct recovery_count count = {(int64_t)all, (int64_t)good};
    const struct recovery_count allowed = {1 << 20, (int64_t)(share_min >> 12)};
    if ((unsigned __int128)good << 32 >= (unsigned __int128)share_min * all) {
        return EPISODE_UP;
    }
    return 100 * good <= VERDICT_DOWN_PERCENT * all ||
                   (all - good >= VERDICT_FAILURES_MIN &&
                    recovery_is_worse(count, allowed, VERDICT_ODDS_DEAD))
               ? EPISODE_DOWN
               : EPISODE_UNCLEAR;
}

enum episode_service episode_service_of(const struct run_spec *spec, struct client_span span)
{
    const uint64_t answered = span.ok + span.slow;
    return (enum episode_service)max_i64(
        service_by(answered, span.asked, spec->availability.success_min),
        service_by(span.ok, answered, RNG_ALWAYS / 100 * 99));
}

double episode_share_error(struct client_span span)
{
    const double share = episode_error_share(span);
    return share * (1 - share) / sqrt((double)span.series);
}

/* Each series of failures, or of successes if those are rarer, counts as one sample. */
static struct recovery_count samples_of(struct client_span span)
{
    const int64_t rarer = min_i64((int64_t)span.ok, (int64_t)episode_errors(span));
    const int64_t size = span.series > 1 ? max_i64(rarer / (int64_t)span.series, 1) : 1;
    return (struct recovery_count){(int64_t)span.asked / size, (int64_t)span.ok / size};
}

bool episode_is_worse(struct client_span span, struct client_span other, uint64_t odds)
{
    return recovery_is_worse(samples_of(span), samples_of(other), odds);
}

void episode_add_requests(struct client_span *sum, struct client_span span)
{
    sum->asked += span.asked;
    sum->ok += span.ok;
    sum->slow += span.slow;
    sum->series += span.series;
}

enum episode_service episode_service_in(const struct run_spec *spec, const struct client_view *view,
                                        int64_t from_ns, int64_t until_ns)
{
    const struct client_span last = client_view_span(view, from_ns, until_ns);
    const int64_t recent_ns = 3 * (until_ns - from_ns);
    if (last.asked == 0 &&
        (last.down_ns > 0 || client_view_span(view, from_ns - recent_ns, from_ns).ok == 0)) {
        return EPISODE_DOWN;
    }
    return episode_service_of(spec, last);
}

static bool is_served(const struct run_spec *spec, const struct client_view *view, int64_t from_ns,
                      int64_t until_ns)
{
    return episode_service_in(spec, view, from_ns, until_ns) != EPISODE_DOWN;
}

int64_t episode_evidence_from_ns(const struct run_spec *spec, const struct episode *episode,
                                 const struct client_view *view)
{
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t late_ns = end_ns - spec->fleet.episodes.window_ns / 2;
    const struct client_span late = client_view_span(view, late_ns, end_ns);
    return late.ok < late.asked ? late_ns : episode->at_ns - (episode->back ? 0 : lead_of(spec));
}

bool episode_was_calm(const struct run_spec *spec, const struct episode *episode,
                      const struct client_view *view)
{
    const int64_t from_ns =
        episode->at_ns - spec->fleet.episodes.settle_ns * VERDICT_CALM_THIRDS / 3;
    const int64_t until_ns = episode->at_ns - (episode->back != 0 ? 0 : lead_of(spec));
    return (episode->down | episode->back) == 0 || !decompose_was_up(&episode->class_, 0) ||
           episode_service_of(spec, client_view_span(view, from_ns, until_ns)) == EPISODE_UP;
}

struct episode_limits episode_limits_of(const struct run_spec *spec,
                                        const struct decompose_class *class_)
{
    const uint32_t needed = spec->fleet.services[0].needed;
    const int64_t window_ns = episode_window_ns(spec, class_);
    const int64_t up_ns = (decompose_was_up(class_, needed) ? lead_of(spec) : 0) +
                          (decompose_is_up(class_, needed) ? window_ns : 0);
    return (struct episode_limits){up_ns - lead_of(spec) - window_ns, up_ns};
}

void episode_judge(const struct run_spec *spec, const struct episode *episode,
                   const struct run_result *run, const struct client_view *view,
                   struct result_episode *row)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    const uint32_t needed = spec->fleet.services[0].needed;
    const bool was_up = decompose_was_up(&episode->class_, needed);
    const bool is_up = decompose_is_up(&episode->class_, needed);
    *row = (struct result_episode){.number = episode->number,
                                   .at_ns = episode->at_ns,
                                   .recovery_ns = RESULT_RECOVERY_NEVER,
                                   .digest = run->digest,
                                   .events = run->events,
                                   .sim_ns = run->sim_ns};
    char name[DECOMPOSE_NAME_SIZE];
    decompose_class_name(&episode->class_, name);
    result_copy_text(row->class_, sizeof(row->class_), name);
    row->has_struck = find_transition(run, &row->at_ns);
    if (!row->has_struck) {
        return;
    }
    const int64_t warmup_ns = spec->warmup_ns + episode->delay_ns + episode->gap_ns;
    const int64_t before_ns = lead_of(spec);
    const int64_t onset_ns = row->at_ns - before_ns;
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const int64_t until_ns = end_ns > row->at_ns ? end_ns : row->at_ns;
    const struct client_span span = client_view_span(view, onset_ns, until_ns);
    row->up_ns = (was_up ? before_ns : 0) + (is_up ? until_ns - row->at_ns : 0);
    row->outage_ns = span.down_ns - (until_ns - onset_ns - row->up_ns);
    /* A state that is down although it keeps serving some requests gets no credit for them. */
    if (!is_up && client_view_span(view, (row->at_ns + until_ns) / 2, until_ns).ok > 0) {
        row->outage_ns = max_i64(row->outage_ns, 0);
    } else if (!was_up && client_view_span(view, warmup_ns, onset_ns).ok > 0 &&
               before_ns == episode_deadline_ns(spec)) {
        row->outage_ns = client_view_span(view, row->at_ns, until_ns).down_ns;
    }
    const bool was_whole =
        episode->class_.before == episode_machines_of(&spec->fleet, &episode->class_);
    /* Requests to a lost machine keep failing until Kubernetes has noticed it. */
    const int64_t settling_ns =
        onset_ns - warmup_ns -
        (was_whole ? 0 : episode_grace_ns(spec) + episode_operator_ns(asked));
    /* An episode that a limit has cut is discarded like one that had not settled. */
    row->is_settled =
        !run->is_cut && (!was_up || is_served(spec, view, onset_ns - settling_ns / 4, onset_ns));
    row->is_recovered =
        !run->is_cut &&
        (!is_up || is_served(spec, view, until_ns - asked->window_ns / 4, until_ns));
    /* Requests that fail during a slow rollout say nothing about its recovery. */
    row->has_struck =
        row->is_recovered || !episode_is_planned_active(run, until_ns - asked->window_ns / 4);
    if (is_up && row->is_settled && row->is_recovered) {
        row->recovery_ns = span.last_down_ns > row->at_ns ? span.last_down_ns - row->at_ns : 0;
    }
    if (was_up && was_whole) {
        row->steady_ns = onset_ns - warmup_ns; /* nothing was wrong up to here */
        row->steady_down_ns = client_view_span(view, warmup_ns, onset_ns).down_ns;
    }
}

void episode_add(struct decompose_sums *sums, const struct result_episode *row)
{
    if (row->has_struck) {
        const struct decompose_episode episode = {
            .outage_h = (double)row->outage_ns / 3.6e12,
            .up_h = (double)row->up_ns / 3.6e12,
            .recovery_h = row->recovery_ns > 0 ? (double)row->recovery_ns / 3.6e12 : 0,
            .is_settled = row->is_settled,
            .is_recovered = row->is_recovered || episode_is_lasting(row),
        };
        decompose_add(sums, &episode);
    } else {
        sums->idle++;
    }
}
