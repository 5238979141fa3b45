/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/episode_validation.h"

#include "analysis/fleet/episode_judge.h"
#include "analysis/fleet/partial_outage.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/fault/fleet.h"

#define EVENTS_MAX 1000000 /* of a fleet without code */

uint64_t episode_validation_seed(uint64_t seed)
{
    return hash_mix(seed, hash_text("validation"));
}

/* Advances to the end of the cycle in progress; false: that is later than `until_ns`.
 * `explained_ns` gets the time in it without a quorum. */
static bool next_cycle(struct fleet *fleet, int64_t until_ns, int64_t *explained_ns)
{
    const uint32_t needed = fleet->spec->services[0].needed;
    bool was_whole = true;
    *explained_ns = 0;
    while (fleet_next(fleet) <= until_ns) {
        const int64_t before_ns = fleet->now_ns;
        const bool has_quorum = fleet_available_count(fleet) >= needed;
        fleet_step(fleet);
        *explained_ns += has_quorum ? 0 : fleet->now_ns - before_ns;
        const bool is_whole = fleet_is_whole(fleet);
        if (is_whole && !was_whole) {
            return true;
        }
        was_whole = is_whole;
    }
    return false;
}

/* The latest end of a run, after its warm-up. */
static int64_t latest(const struct spec_fleet *fast)
{
    const int64_t asked_ns = fast->episodes.validate_ns;
    return asked_ns > INT64_MAX / 2 / EPISODE_VALIDATION_MAX ? asked_ns
                                                             : EPISODE_VALIDATION_MAX * asked_ns;
}

void episode_validation_derive(const struct run_spec *spec, uint64_t seed, struct arena *arena,
                               struct run_spec *derived)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    struct spec_fleet *fast = arena_alloc(arena, sizeof(*fast));
    struct fleet fleet;
    int64_t explained_ns;
    ASSERT(asked->validate_ns > 0);
    *fast = decompose_accelerated(&spec->fleet);
    fleet_begin(&fleet, fast, seed);
    const int64_t latest_ns = latest(fast);
    int64_t end_ns = 0;
    while (end_ns < asked->validate_ns && next_cycle(&fleet, latest_ns, &explained_ns)) {
        end_ns = fleet.now_ns;
    }
    end_ns = end_ns > 0 ? end_ns : asked->validate_ns;
    episode_derive_base(spec, spec->warmup_ns + end_ns + episode_deadline_ns(spec), arena, derived);
    derived->fleet = *fast;
    derived->fleet.episodes.run.operator_after_ns = asked->operator_after_ns;
    derived->injected = fast;
}

/* The requests that one set of running machines got, long after its transitions. */
struct tally {
    struct client_span requests;
    uint64_t stays;
    int64_t since_ns; /* the start of the latest stay */
};

struct tallies {
    struct map indexes; /* by the mask of the machines */
    struct vec spans;   /* struct tally */
    bool has_steady_errors;
    int64_t effect_ns; /* of a transition, at most */
};

/* Advances the fleet to that time, and returns the tally of its running machines. */
static struct tally *tally_at(struct tallies *tallies, struct fleet *fleet, int64_t at_ns)
{
    while (fleet_next(fleet) <= at_ns) {
        fleet_step(fleet);
    }
    const uint64_t machines = fleet_available(fleet);
    const uint64_t *index = map_find(&tallies->indexes, machines);
    if (index != NULL) {
        return vec_at(&tallies->spans, (uint32_t)*index);
    }
    map_put(&tallies->indexes, machines, tallies->spans.count);
    return vec_push(&tallies->spans);
}

static bool is_calm(const struct run_spec *derived, const struct tallies *tallies,
                    const struct fleet *fleet, int64_t at_ns)
{
    return at_ns - fleet->now_ns > tallies->effect_ns && !fleet_is_whole(fleet) &&
           at_ns + episode_deadline_ns(derived) < fleet_next(fleet);
}

static void count_requests(const struct run_spec *derived, uint64_t seed, const struct vec *rows,
                           const struct client_view *view, struct tallies *tallies)
{
    int64_t effect_ns = derived->fleet.episodes.window_ns + episode_grace_ns(derived);
    for (uint32_t i = 0; i < rows->count; i++) {
        const struct result_episode *row = vec_at(rows, i);
        effect_ns = max_i64(effect_ns, row->is_recovered ? 2 * row->recovery_ns : 0);
        tallies->has_steady_errors |= row->steady_down_ns > 0;
    }
    tallies->effect_ns = effect_ns;
    struct fleet fleet;
    fleet_begin(&fleet, derived->injected, seed);
    for (uint32_t i = 0; i < view->moments.count; i++) {
        const struct client_moment *moment = vec_at(&view->moments, i);
        const int64_t at_ns = moment->intended_ns - derived->warmup_ns;
        struct tally *tally = tally_at(tallies, &fleet, at_ns);
        if (is_calm(derived, tallies, &fleet, at_ns)) {
            const bool is_first = tally->since_ns != fleet.now_ns;
            const bool starts_series = !moment->is_ok && (is_first || moment[-1].is_ok);
            episode_add_requests(&tally->requests, (struct client_span){.asked = 1,
                                                                        .ok = moment->is_ok,
                                                                        .slow = moment->is_slow,
                                                                        .series = starts_series});
            tally->stays += is_first;
            tally->since_ns = fleet.now_ns;
        }
    }
}

/* Evaluates the time after each transition as an episode does. */
static void mark_transitions(const struct run_spec *derived, uint64_t seed,
                             const struct tallies *tallies, struct client_view *view)
{
    struct fleet fleet;
    fleet_begin(&fleet, derived->injected, seed);
    while (fleet_next(&fleet) < derived->limit_ns) {
        fleet_step(&fleet);
        const int64_t until_ns = min_i64(fleet_next(&fleet), fleet.now_ns + tallies->effect_ns);
        partial_outage_mark(derived, view, derived->warmup_ns + fleet.now_ns,
                            derived->warmup_ns + until_ns);
    }
}

void episode_validation_mark(const struct run_spec *derived, uint64_t seed, const struct vec *rows,
                             struct client_view *view)
{
    struct tallies tallies = {0};
    struct fleet fleet;
    map_init(&tallies.indexes);
    vec_init(&tallies.spans, sizeof(struct tally), UINT32_MAX);
    count_requests(derived, seed, rows, view, &tallies);
    if (!tallies.has_steady_errors) {
        mark_transitions(derived, seed, &tallies, view);
    }
    fleet_begin(&fleet, derived->injected, seed);
    for (uint32_t i = 0; i < view->moments.count; i++) {
        struct client_moment *moment = vec_at(&view->moments, i);
        const struct tally *tally =
            tally_at(&tallies, &fleet, moment->intended_ns - derived->warmup_ns);
        /* A few long failovers do not make the whole state an outage. */
        const bool is_recurring = 4 * tally->requests.series >= tally->stays;
        if (tally->requests.ok > 0 && moment->is_ok && is_recurring) {
            moment->is_ok = episode_service_of(derived, tally->requests) != EPISODE_DOWN;
        } else if (!tallies.has_steady_errors && is_recurring &&
                   episode_service_of(derived, tally->requests) == EPISODE_UP) {
            moment->is_ok |=
                is_calm(derived, &tallies, &fleet, moment->intended_ns - derived->warmup_ns);
        }
    }
    vec_release(&tallies.spans);
    map_release(&tallies.indexes);
}

void episode_validation_judge(const struct run_spec *derived, uint64_t seed, double down,
                              const struct client_view *view, struct estimate_sums *crude,
                              struct estimate_sums *controlled)
{
    const struct spec_fleet *spec = derived->injected;
    const int64_t latest_ns = latest(spec);
    struct fleet fleet;
    int64_t explained_ns = 0;
    double all_h = 0;
    fleet_begin(&fleet, spec, seed);
    bool goes_on = next_cycle(&fleet, latest_ns, &explained_ns);
    while (goes_on && fleet.now_ns < spec->episodes.validate_ns) {
        const int64_t from_ns = fleet.now_ns;
        goes_on = next_cycle(&fleet, latest_ns, &explained_ns);
        if (!goes_on) {
            break;
        }
        const struct client_span span =
            client_view_span(view, derived->warmup_ns + from_ns, derived->warmup_ns + fleet.now_ns);
        const double hours = (double)(fleet.now_ns - from_ns) / 3.6e12;
        const double excess_h = (double)(span.down_ns - explained_ns) / 3.6e12;
        estimate_add_pair(crude, (double)span.down_ns / 3.6e12, hours, (double)span.outages);
        estimate_add_pair(controlled, excess_h + down * hours, hours, (double)span.outages);
        all_h += hours;
    }
    crude->simulated_h += all_h;
    controlled->simulated_h += all_h;
}

void episode_validation_fleet(const struct spec_fleet *fast, uint64_t seed, uint32_t cycles,
                              struct estimate_sums *sums)
{
    struct fleet fleet;
    int64_t explained_ns;
    int64_t from_ns = 0;
    fleet_begin(&fleet, fast, seed);
    while (cycles > 0 && fleet.events < EVENTS_MAX &&
           next_cycle(&fleet, FLEET_NEVER / 2, &explained_ns)) {
        estimate_add_pair(sums, (double)explained_ns / 3.6e12,
                          (double)(fleet.now_ns - from_ns) / 3.6e12, explained_ns > 0 ? 1 : 0);
        fleet_rebase(&fleet);
        from_ns = fleet.now_ns;
        cycles--;
    }
}
