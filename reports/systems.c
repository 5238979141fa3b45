/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects the curves, and states their assumptions from the stored scenarios. An assumption that
 * does not apply to all curves names those to which it applies. */
#include "reports/systems.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"

#include <math.h>
#include <string.h>

#define ASSUMPTIONS_MAX 64
#define SHARE_ONE       4294967296.0

const char *systems_downtime_text(struct systems *systems, const struct outcome_downtime *row)
{
    if (isnan(row->seconds.value)) {
        return "no outage observed";
    }
    const char *bound = row->seconds.is_bound          ? "at most "
                        : downtime_is_lower_bound(row) ? "at least "
                                                       : "";
    return arena_printf(&systems->arena, "%s%s", bound,
                        downtime_words(&systems->arena, row->seconds.value));
}

/* ---------------------------------------------------------------------------------- assumptions */

static const char *duration_text(struct arena *arena, int64_t ns)
{
    char text[32];
    return arena_strdup(arena, units_format_duration(ns, text, sizeof(text)));
}

static const char *rates_text(struct arena *arena, const struct dist *life,
                              const struct dist *repair)
{
    return arena_printf(arena, "MTTF %s, MTTR %s", duration_text(arena, dist_mean(life)),
                        duration_text(arena, dist_mean(repair)));
}

static const char *failures_text(struct arena *arena, const struct spec_fleet *fleet)
{
    const char *more = "";
    uint64_t shocks = fleet->shock_share;
    for (const struct spec_fleet_groups *kind = fleet->groups; kind->count > 0; kind++) {
        shocks += kind->shock_share;
        if (dist_mean(&kind->life) > 0) {
            more = arena_printf(arena, "%s Each %s fails as a whole (%s).", more, kind->name,
                                rates_text(arena, &kind->life, &kind->repair));
        }
    }
    if (shocks > 0) {
        more = arena_printf(arena, "%s %.3g%% of a node's failures also affect other nodes.", more,
                            100 * (double)shocks / SHARE_ONE);
    }
    if (fleet->correlation > 0) {
        more = arena_printf(arena, "%s The states of two nodes have a correlation of %.3g%%.", more,
                            100 * (double)fleet->correlation / SHARE_ONE);
    }
    if (fleet->crews > 0) {
        more =
            arena_printf(arena, "%s Simultaneous repairs are limited to %u.", more, fleet->crews);
    }
    if (fleet->maintenance_every_ns > 0) {
        more = arena_printf(arena, "%s Maintenance stops each node for %s every %s.", more,
                            duration_text(arena, fleet->maintenance_ns),
                            duration_text(arena, fleet->maintenance_every_ns));
    }
    if (fleet->rollout_every_ns > 0) {
        more = arena_printf(arena, "%s A rollout replaces all pods every %s.", more,
                            duration_text(arena, fleet->rollout_every_ns));
    }
    if (fleet->drain_every_ns > 0) {
        more = arena_printf(arena, "%s All nodes are drained in turn every %s.", more,
                            duration_text(arena, fleet->drain_every_ns));
    }
    if (fleet->pinned_to != NULL && fleet->machines > 1) {
        return arena_printf(arena, "All replicas share the machine '%s'.%s", fleet->pinned_to,
                            more);
    }
    return arena_printf(arena, "Nodes lose power%s (%s).%s", *more == '\0' ? " independently" : "",
                        fleet->each != NULL ? "each with its own MTTF and MTTR"
                                            : rates_text(arena, &fleet->life, &fleet->repair),
                        more);
}

static const struct systems_point *last_point(const struct systems_curve *curve)
{
    return &curve->points[curve->point_count - 1];
}

static const char *say_failures(struct arena *, const struct systems_curve *curve)
{
    return curve->failures;
}

static const char *say_downtime(struct arena *arena, const struct systems_curve *curve)
{
    const struct run_spec *spec = last_point(curve)->spec;
    if (asked_is_estimate(spec)) {
        return "Downtime comes from a model of the failures, without running any code.";
    }
    int64_t deadline_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t own_ns = spec->loads[i].client.deadline_ns;
        deadline_ns = own_ns > deadline_ns ? own_ns : deadline_ns;
    }
    if (deadline_ns <= 0 || deadline_ns == INT64_MAX) {
        return "Downtime is the time in which requests fail.";
    }
    return arena_printf(arena, "Downtime is the time in which requests do not succeed within %s.",
                        duration_text(arena, deadline_ns));
}

static const char *say_spared(struct arena *arena, const struct systems_curve *curve)
{
    const char *names = downtime_spared_groups(arena, last_point(curve)->spec);
    return *names == '\0' ? "" : arena_printf(arena, "The nodes of %s never fail.", names);
}

static const char *say_status(struct arena *, const struct systems_curve *curve)
{
    const struct outcome *outcome = curve->outcome;
    return outcome->missing > 0   ? "The campaign is incomplete."
           : outcome->status != 0 ? "The campaign did not pass."
                                  : "";
}

static const char *say_confidence(struct arena *arena, const struct systems_curve *curve)
{
    return arena_printf(arena, "Error bars are %g%% confidence intervals.",
                        100 * last_point(curve)->row->confidence);
}

typedef const char *say_fn(struct arena *arena, const struct systems_curve *curve);

static void add_assumption(struct systems *systems, say_fn *say)
{
    const char *texts[SYSTEMS_CURVES_MAX];
    const uint32_t curve_count = systems->curve_count;
    for (uint32_t i = 0; i < curve_count; i++) {
        texts[i] = say(&systems->arena, &systems->curves[i]);
    }
    for (uint32_t i = 0; i < curve_count; i++) {
        const char *text = texts[i];
        const char *names = "";
        uint32_t count = 0;
        for (uint32_t k = i; k < curve_count && *text != '\0'; k++) {
            if (strcmp(texts[k], text) == 0) {
                names = arena_printf(&systems->arena, "%s%s%s", names, count++ == 0 ? "" : ", ",
                                     systems->curves[k].name);
                texts[k] = "";
            }
        }
        if (count > 0) {
            text =
                count == curve_count ? text : arena_printf(&systems->arena, "%s: %s", names, text);
            vec_append(&systems->assumptions, &text);
        }
    }
}

static void add_failovers(struct systems *systems)
{
    const char *list = "";
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        const struct systems_curve *curve = &systems->curves[i];
        const double seconds = downtime_failover_s(curve->outcome, last_point(curve)->row);
        if (seconds > 0) {
            list = arena_printf(&systems->arena, "%s%s%s %s", list, *list == '\0' ? "" : ", ",
                                curve->name, downtime_words(&systems->arena, seconds));
        }
    }
    if (*list != '\0') {
        list = arena_printf(&systems->arena, "Mean outage after the leader fails: %s.", list);
        vec_append(&systems->assumptions, &list);
    }
}

/* --------------------------------------------------------------------------------------- curves */

static const struct spec_service *service_of(const struct systems_point *point)
{
    const struct spec_service *service = point->spec->fleet.services;
    while (strcmp(service->name, point->row->service) != 0) {
        service++;
    }
    return service;
}

static const char *quorum_of(struct arena *arena, const struct systems_curve *curve)
{
    const uint32_t last = service_of(last_point(curve))->needed;
    bool is_majority = true;
    bool is_all = true;
    bool is_fixed = true;
    for (uint32_t i = 0; i < curve->point_count; i++) {
        const uint32_t needed = service_of(&curve->points[i])->needed;
        const uint32_t replicas = curve->points[i].row->replicas;
        is_majority = is_majority && needed == replicas / 2 + 1;
        is_all = is_all && needed == replicas;
        is_fixed = is_fixed && needed == last;
    }
    return is_majority ? "a majority"
           : is_all    ? "all replicas"
           : is_fixed  ? arena_printf(arena, "any %u replica%s", last, last == 1 ? "" : "s")
                       : arena_printf(arena, "the quorum of %s", curve->name);
}

/* The length of the last word ("-availability") if all scenarios' names end with it; else 0. */
static size_t common_ending(const struct report_campaign *campaigns, uint32_t count)
{
    const char *ending = strrchr(campaigns[0].outcome->scenario, '-');
    for (uint32_t i = 1; i < count && ending != NULL; i++) {
        const char *own = strrchr(campaigns[i].outcome->scenario, '-');
        ending = own != NULL && strcmp(own, ending) == 0 ? ending : NULL;
    }
    return ending == NULL ? 0 : strlen(ending);
}

/* Campaigns of the same scenario are named after the user's arguments. */
static const char *campaign_name(struct arena *arena, const struct report_campaign *campaigns,
                                 uint32_t count, const struct report_campaign *own)
{
    const char *name = own->outcome->scenario;
    for (uint32_t i = 0; i < count; i++) {
        if (&campaigns[i] != own && strcmp(campaigns[i].outcome->scenario, name) == 0) {
            return own->argument;
        }
    }
    return arena_strndup(arena, name, strlen(name) - common_ending(campaigns, count));
}

static void add_point(struct systems_curve *curve, struct systems_point point)
{
    uint32_t at = 0;
    while (at < curve->point_count && curve->points[at].row->replicas < point.row->replicas) {
        at++;
    }
    if (at < curve->point_count && curve->points[at].row->replicas == point.row->replicas) {
        return; /* the same system, estimated by a second method */
    }
    ASSERT(curve->point_count < SYSTEMS_POINTS_MAX);
    memmove(&curve->points[at + 1], &curve->points[at], (curve->point_count - at) * sizeof(point));
    point.ideal_s = downtime_ideal_s(point.spec->fleet, *service_of(&point));
    curve->points[at] = point;
    curve->point_count++;
}

static bool add_campaign(struct systems *systems, const struct report_campaign *campaign,
                         const char *name, struct err *err)
{
    struct arena *arena = &systems->arena;
    const uint32_t first = systems->curve_count;
    for (uint32_t i = 0; i < campaign->outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &campaign->outcome->downtimes[i];
        const struct run_spec *spec = campaign->asked->cells[row->cell].spec;
        const bool has_services = spec->fleet.service_count > 1;
        const char *own =
            arena_printf(arena, "%s%s%s%s%s", name, has_services ? " " : "",
                         has_services ? row->service : "", *row->variant ? " " : "", row->variant);
        uint32_t at = first;
        while (at < systems->curve_count && strcmp(systems->curves[at].name, own) != 0) {
            at++;
        }
        if (row->is_loss) {
            continue;
        }
        if (at == SYSTEMS_CURVES_MAX) {
            return err_input(err, MISTAKE_TOO_MANY,
                             "the results have more than %d downtime curves; name fewer results",
                             SYSTEMS_CURVES_MAX);
        }
        systems->curve_count += at == systems->curve_count ? 1 : 0;
        systems->curves[at].name = own;
        systems->curves[at].outcome = campaign->outcome;
        add_point(&systems->curves[at], (struct systems_point){.row = row, .spec = spec});
    }
    return systems->curve_count > first ||
           err_input(
               err, MISTAKE_UNSUPPORTED_RESULTS,
               "'%.200s' has no downtime estimate, and a report of several results shows only "
               "downtime; run a scenario with 'availability.mttf', or name only one result",
               campaign->argument);
}

bool systems_load(struct systems *systems, const struct report_campaign *campaigns, uint32_t count,
                  struct err *err)
{
    *systems = (struct systems){0};
    arena_init(&systems->arena);
    vec_init(&systems->assumptions, sizeof(const char *), ASSUMPTIONS_MAX);
    for (uint32_t i = 0; i < count; i++) {
        const char *name = campaign_name(&systems->arena, campaigns, count, &campaigns[i]);
        if (!add_campaign(systems, &campaigns[i], name, err)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < systems->curve_count; i++) {
        struct systems_curve *curve = &systems->curves[i];
        curve->quorum = quorum_of(&systems->arena, curve);
        curve->failures = failures_text(&systems->arena, &last_point(curve)->spec->fleet);
    }
    const char *omitted =
        "Other causes of downtime, such as partitions and bugs, are not included.";
    add_assumption(systems, say_status);
    add_assumption(systems, say_failures);
    vec_append(&systems->assumptions, &omitted);
    add_assumption(systems, say_downtime);
    add_assumption(systems, say_confidence);
    add_failovers(systems);
    add_assumption(systems, say_spared);
    return true;
}

void systems_release(struct systems *systems)
{
    vec_release(&systems->assumptions);
    arena_release(&systems->arena);
}
