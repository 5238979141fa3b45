/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each model in the sequence has the failures of the previous one and more, so no difference is
 * negative, apart from rounding. */
#include "analysis/fleet/causes.h"

#include "analysis/fleet/estimators.h"
#include "analysis/fleet/failure_kinds.h"
#include "analysis/fleet/fleet_tiers.h"
#include "sim/base/base.h"

#include <math.h>

#define STATES_MAX 1000 /* of a chain that is solved only for its causes */
#define SHARE_ONE  4294967296.0
#define SCALE_MIN  1e-6

static const struct {
    const char *name;
    const char *title;
} kinds[] = {
    {"node-failures", "node failures"},
    {"group-outages", "outages"},
    {"correlated-failures", "correlated failures"},
    {"node-group-failures", "failures"},
    {"no-quorum", "quorum loss"},
    {"failover", "failover"},
    {"rejoin", "rejoining nodes"},
    {"steady-state", "steady-state errors"},
    {"outage-until-repair", "waiting for repair"},
    {"rollouts", "rollouts"},
    {"drains", "drains"},
    {"capacity", "lack of capacity"},
};
static_assert(ARRAY_COUNT(kinds) == CAUSE_KIND_COUNT, "one row for each kind");

const char *cause_name(enum cause_kind kind)
{
    ASSERT((unsigned)kind < CAUSE_KIND_COUNT);
    return kinds[kind].name;
}

const char *cause_title(const struct cause *cause, struct arena *arena)
{
    const char *title = kinds[cause->kind].title;
    return cause->group == NULL ? title : arena_printf(arena, "%s %s", cause->group, title);
}

static void add(struct causes *causes, enum cause_kind kind, const char *group, double amount)
{
    ASSERT(causes->count < ARRAY_COUNT(causes->items));
    causes->items[causes->count++] = (struct cause){kind, group, amount < 0 ? 0 : amount};
}

/* Turns amounts into shares. One unknown amount makes all shares unknown. */
static struct causes normalized(struct causes causes)
{
    double sum = 0;
    for (uint32_t i = 0; i < causes.count; i++) {
        sum += causes.items[i].share;
    }
    for (uint32_t i = 0; i < causes.count; i++) {
        causes.items[i].share /= sum;
    }
    return sum > 0 ? causes : (struct causes){0};
}

/* The unavailability of the fleet's only service; NaN: it has no exact model. */
static double solve(const struct spec_fleet *fleet)
{
    struct estimate_sums sums;
    struct err ignored = {0};
    return estimate_exact(fleet, &sums, &ignored) ? sums.unavailability : (double)NAN;
}

static bool is_cheap(const struct spec_fleet *fleet)
{
    struct fleet_model model;
    struct err ignored = {0};
    if (!estimate_model(fleet, 0, &model, &ignored)) {
        return estimate_is_product(fleet, 0);
    }
    const uint32_t states = fleet_exact_states(&model);
    return states > 0 && states <= STATES_MAX;
}

static uint64_t correlated_share(const struct spec_fleet *fleet)
{
    uint64_t share = fleet->shock_share;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        share += fleet->groups[k].shock_share;
    }
    return share;
}

static void shorten(struct dist *exponential, double factor)
{
    exponential->a = exponential->a == 0 ? 0 : (int64_t)fmax(1, (double)exponential->a * factor);
}

/* The fleet without its correlated failures, which are a part of each machine's failure rate. A
 * longer MTTF could overflow, so all other times are shortened instead. */
static struct spec_fleet uncorrelated(struct spec_fleet fleet)
{
    const uint64_t share = correlated_share(&fleet);
    if (share == 0) {
        return fleet;
    }
    const double factor = fmax(SCALE_MIN, 1 - (double)share / SHARE_ONE);
    fleet.shock_share = 0;
    shorten(&fleet.repair, factor);
    for (uint32_t k = 0; fleet.groups[k].count > 0; k++) {
        fleet.groups[k].shock_share = 0;
        shorten(&fleet.groups[k].life, factor);
        shorten(&fleet.groups[k].repair, factor);
    }
    return fleet;
}

/* Adds the causes of quorum loss, and returns their sum. The fleet has no failover. */
static double add_quorum_losses(struct causes *causes, const struct spec_fleet *fleet)
{
    const struct spec_fleet independent = uncorrelated(*fleet);
    struct spec_fleet stage = independent;
    for (uint32_t k = 0; k < SPEC_GROUP_KINDS; k++) {
        stage.groups[k].count = 0;
    }
    double sum = solve(&stage);
    add(causes, CAUSE_NODES, NULL, sum);
    for (uint32_t k = 0; independent.groups[k].count > 0; k++) {
        stage.groups[k] = independent.groups[k];
        if (dist_mean(&stage.groups[k].life) > 0) {
            const double before = sum;
            sum = solve(&stage);
            add(causes, CAUSE_GROUPS, stage.groups[k].name, sum - before);
        }
    }
    if (correlated_share(fleet) > 0) {
        const double before = sum;
        sum = solve(fleet);
        add(causes, CAUSE_CORRELATED, NULL, sum - before);
    }
    return sum;
}

static struct causes of_first_group(const struct spec_fleet *fleet, uint32_t service, double exact)
{
    struct causes causes = {0};
    struct spec_service own = fleet->services[service];
    struct spec_fleet one = *fleet;
    const bool has_failover = own.failover_ns > 0;
    one.services = &own;
    one.service_count = 1;
    if (one.correlation > 0) {
        return causes; /* a pairwise correlation belongs to no single kind of failure */
    }
    if (!has_failover && one.groups[0].count == 0 && one.shock_share == 0 &&
        one.maintenance_every_ns == 0) {
        add(&causes, CAUSE_NODES, NULL, 1);
        return causes;
    }
    if (isnan(exact) && !is_cheap(&one)) {
        return causes;
    }
    const double total = has_failover && isnan(exact) ? solve(&one) : exact;
    own.failover_ns = 0;
    const double no_quorum = add_quorum_losses(&causes, &one);
    if (has_failover) {
        add(&causes, CAUSE_FAILOVER, NULL, total - no_quorum);
    }
    return normalized(causes);
}

struct causes causes_of_model(const struct spec_fleet *fleet, uint32_t service, double exact)
{
    if (fleet_tier_count(fleet) == 0) {
        return of_first_group(fleet, service, exact);
    }
    struct spec_fleet first = *fleet;
    first.services = &fleet->services[service];
    first.service_count = 1;
    first.node_group_count = first.external_count = 0;
    double down = !isnan(exact) || is_cheap(&first) ? solve(&first) : (double)NAN;
    struct causes causes = of_first_group(&first, 0, down);
    for (uint32_t i = 0; i < causes.count; i++) {
        causes.items[i].share *= down;
    }
    struct spec_fleet unzoned = *fleet;
    unzoned.zones.count = 0;
    for (uint32_t i = 0; i < fleet_tier_count(fleet) && causes.count > 0; i++) {
        const double added = fleet_tier(fleet, first.services, i).unavailability * (1 - down);
        const double own = fleet_tier(&unzoned, first.services, i).unavailability * (1 - down);
        add(&causes, CAUSE_NODE_GROUP, fleet_tier_name(fleet, i), own);
        if (added > own) {
            ASSERT(causes.items[1].kind == CAUSE_GROUPS); /* zones are the first kind */
            causes.items[1].share += added - own;
        }
        down += added;
    }
    return normalized(causes);
}

/* The term for losing the quorum is usually slightly negative, because in-flight responses still
 * arrive. It corrects the time without a quorum, and is counted with it. */
struct causes causes_of_episodes(const struct spec_fleet *fleet,
                                 const struct decompose_report *report)
{
    double no_quorum = report->fleet.down;
    double failover = 0;
    double rejoin = 0;
    double rollouts = 0;
    double drains = 0;
    for (uint32_t i = 0; i < report->part_count; i++) {
        const struct decompose_part *part = &report->parts[i];
        double *sum = part->kind == DECOMPOSE_QUORUM_LOST    ? &no_quorum
                      : part->kind == DECOMPOSE_MACHINE_BACK ? &rejoin
                      : part->kind == DECOMPOSE_ROLLOUT      ? &rollouts
                      : part->kind == DECOMPOSE_DRAIN        ? &drains
                                                             : &failover;
        *sum += part->share;
    }
    struct spec_service service = fleet->services[0];
    struct spec_fleet ideal = failure_kinds_merge(fleet);
    service.failover_ns = 0;
    ideal.services = &service;
    struct causes causes = causes_of_model(&ideal, 0, NAN);
    if (causes.count == 0) {
        add(&causes, CAUSE_NO_QUORUM, NULL, 1);
    }
    for (uint32_t i = 0; i < causes.count; i++) {
        causes.items[i].share *= fmax(0, no_quorum);
    }
    add(&causes, CAUSE_FAILOVER, NULL, failover - report->lasting_share);
    add(&causes, CAUSE_REJOIN, NULL, rejoin);
    if (fleet->rollout_every_ns > 0) {
        add(&causes, CAUSE_ROLLOUTS, NULL, rollouts);
    }
    if (fleet->drain_every_ns > 0) {
        add(&causes, CAUSE_DRAINS, NULL, drains);
    }
    if (report->estimate.steady > 0) {
        add(&causes, CAUSE_STEADY, NULL, report->estimate.steady);
    }
    if (report->lasting_share > report->overload_share) {
        add(&causes, CAUSE_LASTING, NULL, report->lasting_share - report->overload_share);
    }
    if (report->overload_share > 0) {
        add(&causes, CAUSE_CAPACITY, NULL, report->overload_share);
    }
    return normalized(causes);
}
