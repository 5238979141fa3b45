/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/savings.h"

#include "analysis/fleet/episode.h"
#include "analysis/fleet/estimators.h"
#include "analysis/fleet/failure_kinds.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/order.h"
#include "sim/input/yaml.h"
#include "sim/spec/controller.h"
#include "sim/spec/pinning.h"

#include <math.h>
#include <string.h>

#define HOUR_NS 3.6e12

/* The first group or an entry of `nodeGroups`, as a change would leave it. */
struct tier {
    uint32_t slot;
    struct spec_node_group rates;
    const struct spec_group *group;
};

/* What the episodes of one group have cost. */
struct costs {
    double failover;
    double halved;    /* what a failover of half the time saves of that */
    double variance;  /* of that */
    double hidden;    /* the most failover time that waiting or retrying clients hide */
    double elections; /* the part of `failover` that returning nodes force */
    double elections_variance;
    double per_node;                    /* of the events that each further node adds */
    double restored;                    /* after the quorum returns */
    double lasting[FLEET_MACHINES + 1]; /* by the number of running nodes */
    double unrouted;                    /* the part of those that no overload explains */
    bool is_gradual;                    /* some requests succeed without the quorum */
    uint32_t enough;                    /* nodes to serve the load; 0: no overload was seen */
};

const char *saving_name(enum saving_kind kind)
{
    static const char *const names[] = {
        "more-replicas",      "second-copy",     "third-zone",       "faster-repair",
        "faster-replacement", "faster-failover", "working-failover", "disruption-budget",
        "cheaper-rollouts",   "pre-vote",        "restart-policy"};
    static_assert(ARRAY_COUNT(names) == SAVING_RESTART + 1, "one name for each kind");
    return names[kind];
}

static void offer(struct savings *savings, struct saving saving, double value)
{
    saving.value = value;
    saving.interval =
        (struct interval){fmax(0, value + saving.interval.low), value + saving.interval.high};
    if (value > 0) {
        vec_append(&savings->items, &saving);
    }
}

static struct saving describe(const struct savings *savings, enum saving_kind kind,
                              const struct spec_group *group, const char *change)
{
    return (struct saving){kind, group->name,
                           savings->spec->group_count > 1
                               ? arena_printf(savings->arena, "%s for '%s'", change, group->name)
                               : change,
                           .setting = ""};
}

static const char *set_time(const struct savings *savings, const char *key, int64_t time_ns)
{
    char text[32];
    return arena_printf(savings->arena, "%s=%s", key,
                        units_format_duration(time_ns, text, sizeof(text)));
}

void savings_init(struct savings *savings)
{
    struct text valid; /* a file name can hold malformed UTF-8 */
    struct diag ignored;
    text_init(&valid);
    diag_init(&ignored);
    text_add_escaped(&valid, savings->spec->canonical, &(struct text_escape){0, NULL});
    savings->scenario = yaml_parse("", text_of(&valid), valid.length, savings->arena, &ignored);
    vec_init(&savings->items, sizeof(struct saving), UINT32_MAX);
    diag_release(&ignored);
    text_release(&valid);
}

/* True if the scenario has `system.groups`, which may hold a single group. */
static bool has_groups(const struct savings *savings)
{
    return yaml_find(yaml_find(savings->scenario, "system"), "groups") != NULL;
}

/* Sets the repair time of machines, or of this entry of `availability.groups`, as the scenario
 * spells it: `mttr` conflicts with `repair`, and an entry has a name in the path only if it is in a
 * list. */
static const char *set_repair(const struct savings *savings, const char *domain, int64_t time_ns)
{
    const struct yaml_node *rates = yaml_find(savings->scenario, "availability");
    const struct yaml_node *domains = domain != NULL ? yaml_find(rates, "groups") : NULL;
    const char *path = "availability";
    if (domains != NULL && domains->kind == YAML_MAPPING) {
        rates = domains;
        path = "availability.groups";
    }
    for (uint32_t i = 0; domains != NULL && domains->kind == YAML_SEQUENCE && i < domains->count;
         i++) {
        const struct yaml_node *name = yaml_find(domains->items[i], "name");
        if (name != NULL && strcmp(name->text, domain) == 0) {
            rates = domains->items[i];
            path = arena_printf(savings->arena, "availability.groups.%s", domain);
        }
    }
    char text[32];
    return arena_printf(savings->arena,
                        yaml_find(rates, "repair") != NULL ? "%s.repair={mean: %s}" : "%s.mttr=%s",
                        path, units_format_duration(time_ns, text, sizeof(text)));
}

/* True if a value in the tree contains the word. The parser limits the depth. */
static bool mentions(const struct yaml_node *node, const char *word)
{
    bool is_found = node != NULL && node->text != NULL && strstr(node->text, word) != NULL;
    for (uint32_t i = 0; node != NULL && i < node->count && !is_found; i++) {
        is_found = mentions(node->items[i], word);
    }
    return is_found;
}

static const char *group_key(const struct savings *savings, const struct spec_group *group,
                             const char *key)
{
    return has_groups(savings)
               ? arena_printf(savings->arena, "system.groups.%s.%s", group->name, key)
               : arena_printf(savings->arena, "system.%s", key);
}

/* ---------------------------------------------------------------------------- the failure model */

static struct tier tier_of(const struct savings *savings, uint32_t slot)
{
    const struct spec_fleet *fleet = &savings->spec->fleet;
    const struct spec_service *service = &fleet->services[savings->service];
    const struct spec_node_group rates =
        slot > 0 ? fleet->node_groups[slot - 1]
                 : (struct spec_node_group){.nodes = fleet->machines,
                                            .needed = service->needed,
                                            .mttf_ns = dist_mean(&fleet->life),
                                            .mttr_ns = dist_mean(&fleet->repair),
                                            .is_observed = service->is_observed,
                                            .rule = service->rule,
                                            .is_replaced = fleet->is_replaced};
    return (struct tier){slot, rates, &savings->spec->groups[rates.group]};
}

/* The unavailability of the failure model, with the tier in place of the fleet's own. */
static double solve_in(const struct savings *savings, struct spec_fleet fleet, struct tier tier)
{
    struct spec_node_group groups[SPEC_NODE_GROUPS_MAX];
    struct spec_service service = fleet.services[savings->service];
    if (tier.rates.needed > tier.rates.nodes) {
        return 1;
    }
    for (uint32_t i = 0; i < fleet.node_group_count; i++) {
        groups[i] = i + 1 == tier.slot ? tier.rates : fleet.node_groups[i];
    }
    if (tier.slot == 0) {
        service.needed = tier.rates.needed;
        fleet.machines = tier.rates.nodes;
        if (tier.rates.mttr_ns != dist_mean(&fleet.repair)) {
            fleet.repair = (struct dist){.kind = DIST_EXPONENTIAL, .a = tier.rates.mttr_ns};
        }
    }
    if (fleet.zones.count > 0 && fleet.pinned_to == NULL) {
        fleet.groups[0].count = (uint32_t)min_i64(fleet.zones.count, fleet.machines);
    }
    service.failover_ns = savings->report != NULL ? 0 : service.failover_ns;
    fleet.services = &service;
    fleet.service_count = 1;
    fleet.node_groups = groups;
    fleet = failure_kinds_merge(&fleet);
    return fleet_group_count(&fleet) > FLEET_GROUPS
               ? (double)NAN
               : estimate_quickly(&fleet, ESTIMATE_QUICK_STATES).unavailability;
}

static double solve(const struct savings *savings, struct tier tier)
{
    return solve_in(savings, savings->spec->fleet, tier);
}

/* The share of the time in which the tier has this number of running nodes. */
static double time_with(const struct savings *savings, struct spec_fleet fleet, struct tier tier,
                        uint32_t nodes)
{
    struct tier more = tier;
    tier.rates.needed = nodes;
    more.rates.needed = nodes + 1;
    return solve_in(savings, fleet, more) - solve_in(savings, fleet, tier);
}

/* What the changed fleet and tier save of the outages that last until a repair. */
static double lasting_saved(const struct savings *savings, struct spec_fleet fleet,
                            struct tier changed, const struct costs *costs)
{
    const struct tier tier = tier_of(savings, changed.slot);
    double saved = 0;
    for (uint32_t nodes = 0; nodes < tier.rates.nodes; nodes++) {
        const double cost = costs->lasting[nodes];
        const double before = cost > 0 ? time_with(savings, savings->spec->fleet, tier, nodes) : 0;
        saved += before > 0 ? cost * (1 - time_with(savings, fleet, changed, nodes) / before) : 0;
    }
    return saved;
}

/* The share of an outage that half the failover time saves. A repair with the mean time m cuts a
 * failover of length T to m (1 - exp(-T / m)), so quick repairs leave little to save. */
static double saved_by_half(const struct savings *savings, const struct decompose_class *class_,
                            double outage_h)
{
    const double repair_h =
        (double)spec_rate_of(&savings->spec->fleet, class_->failure).mttr_ns / HOUR_NS;
    if (class_->group != 0 || class_->after > class_->before || !(outage_h > 0) || repair_h <= 0) {
        return 0.5;
    }
    const double left = sqrt(fmax(1 - (outage_h / repair_h), 0));
    return left / (1 + left);
}

static struct costs costs_of(const struct savings *savings, const struct tier *tier)
{
    const struct decompose_report *report = savings->report;
    struct costs costs = {0};
    for (uint32_t i = 0; report != NULL && i < report->fleet.class_count; i++) {
        const struct decompose_class *class_ = &report->fleet.classes[i];
        const struct decompose_term *term = &report->estimate.terms[i];
        const double count = (double)report->sums[i].count;
        costs.is_gradual |= class_->group == tier->rates.group &&
                            class_->kind == DECOMPOSE_QUORUM_LOST && report->requests != NULL &&
                            report->requests->states[i].episodes > 0;
        if (class_->group != tier->rates.group || count == 0 ||
            !decompose_is_up(class_, report->fleet.needed)) {
            continue;
        }
        const double lasting = class_->rate * report->states[i].cost_h / count;
        const bool is_loss = class_->after < class_->before;
        /* A model needs no time to start, so its return can only cause an election. */
        const bool is_election = class_->kind == DECOMPOSE_MACHINE_BACK && report->has_leader &&
                                 !spec_runs_programs(tier->group);
        costs.lasting[class_->after] += lasting;
        if (class_->kind == DECOMPOSE_MACHINE_BACK) {
            costs.per_node += (term->share - lasting) / tier->rates.nodes;
        }
        costs.restored += class_->kind == DECOMPOSE_QUORUM_BACK ? term->share - lasting : 0;
        if (report->states[i].is_overloaded) {
            costs.enough = (uint32_t)max_i64(costs.enough, class_->after + 1);
        } else if (is_loss) {
            costs.unrouted += lasting;
        }
        if ((is_loss || is_election) && lasting == 0) {
            const double variance = isnan(term->error) ? 0 : term->error * term->error;
            costs.failover += term->share;
            costs.elections += is_election ? term->share : 0;
            costs.elections_variance += is_election ? variance : 0;
            costs.halved +=
                term->share * saved_by_half(savings, class_, term->share / class_->rate);
            costs.variance += variance;
            costs.hidden += class_->rate * (double)report->sums[i].hits / count *
                            (double)episode_deadline_ns(savings->spec) / HOUR_NS;
        }
    }
    return costs;
}

/* ------------------------------------------------------------------------------------- changes */

struct saving savings_describe_growth(const struct savings *savings, const struct spec_group *group,
                                      uint32_t more)
{
    const uint32_t machines = savings->spec->fleet.machines;
    struct saving saving = describe(
        savings, SAVING_REPLICAS, group,
        more == 1 ? "one more replica" : arena_printf(savings->arena, "%u more replicas", more));
    if (group == savings->spec->groups && machines != spec_replicas(group)) {
        saving.setting = arena_printf(savings->arena, "availability.machines=%u", machines + more);
    } else if (group->part_count <= 1) {
        saving.setting = arena_printf(savings->arena, "%s=%u", group_key(savings, group, "nodes"),
                                      spec_replicas(group) + more);
    }
    return saving;
}

/* A majority gains nothing from an even count. Neither does a system whose outages last although
 * enough nodes run. One node alone does not show how further ones would share its work. */
static void offer_replicas(struct savings *savings, struct tier tier, const struct costs *costs)
{
    const struct spec_node_group *rates = &tier.rates;
    const bool is_observed =
        rates->is_observed && (savings->report != NULL || (tier.slot > 0 && rates->nodes == 1));
    const bool is_majority =
        costs->enough == 0 &&
        (is_observed ? rates->needed > 1 && rates->needed == fleet_majority(rates->nodes)
                     : rates->rule == SPEC_QUORUM_MAJORITY);
    const bool needs_all = is_observed
                               ? !is_majority && rates->needed > 1 && rates->needed == rates->nodes
                               : rates->rule == SPEC_QUORUM_ALL;
    const uint32_t more = is_majority ? 1 + (rates->nodes % 2) : 1;
    /* What looks like a majority may be a ring with a fixed number of copies. */
    const bool is_unclear = is_observed && is_majority &&
                            (costs->is_gradual || (tier.slot == 0 && !savings->report->has_leader &&
                                                   !spec_runs_programs(tier.group)));
    const bool has_shards = tier.slot == 0 && savings->spec->fleet.layout.fatal_size > 0;
    if (needs_all || is_unclear || has_shards || rates->nodes + more > FLEET_MACHINES ||
        pinning_machine(tier.group) != NULL) {
        return;
    }
    tier.rates.needed = (uint32_t)max_i64(rates->needed, costs->enough);
    struct tier grown = tier;
    grown.rates.nodes += more;
    grown.rates.needed = is_majority ? fleet_majority(grown.rates.nodes) : rates->needed;
    struct saving saving = savings_describe_growth(savings, tier.group, more);
    double value =
        solve(savings, tier) - solve(savings, grown) - costs->unrouted - (more * costs->per_node);
    if (rates->nodes == 1 && savings->report != NULL) { /* a failover replaces each start */
        value +=
            costs->restored - ((double)episode_grace_ns(savings->spec) / (double)rates->mttf_ns);
    }
    if (rates->nodes == 1 && is_observed) {
        saving = describe(savings, SAVING_SECOND_COPY, tier.group, "a second copy that takes over");
        value += costs->lasting[0] + costs->unrouted;
    }
    offer(savings, saving, value);
}

static void offer_repair(struct savings *savings, struct tier tier, const struct costs *costs)
{
    struct spec_fleet fleet = savings->spec->fleet;
    struct tier faster = tier;
    struct saving saving = describe(savings, SAVING_REPAIR, tier.group, "half the repair time");
    const char *key =
        arena_printf(savings->arena, "availability.nodeGroups.%s.mttr", tier.group->name);
    faster.rates.mttr_ns = (tier.rates.mttr_ns + 1) / 2;
    saving.setting = tier.slot == 0 ? set_repair(savings, NULL, faster.rates.mttr_ns)
                                    : set_time(savings, key, faster.rates.mttr_ns);
    if (tier.rates.is_replaced) {
        const int64_t toleration_ns = spec_controller_of(tier.group).toleration_ns / 2;
        faster.rates.mttr_ns = min_i64(tier.rates.mttr_ns, SPEC_MACHINE_GRACE_NS + toleration_ns);
        saving = describe(savings, SAVING_REPLACEMENT, tier.group, "half the wait for a new pod");
        saving.setting = arena_printf(savings->arena, "tolerationSeconds: %lld",
                                      (long long)(toleration_ns / NS_PER_S));
        if (tier.slot == 0 && fleet.zones.count > 1) {
            fleet.groups[0].repair.a = min_i64(fleet.groups[0].repair.a, faster.rates.mttr_ns);
        }
    }
    const double *extras =
        savings->report != NULL && tier.slot == 0 ? savings->report->extras : NULL;
    const double catch_ups =
        extras != NULL && extras[EXTRA_EXTRAPOLATED] > 0
            ? 1e9 * extras[EXTRA_CATCH_UP_S] * tier.rates.nodes / (double)tier.rates.mttf_ns
            : 0;
    offer(savings, saving,
          (catch_ups / 2) + solve(savings, tier) - solve_in(savings, fleet, faster) +
              lasting_saved(savings, fleet, faster, costs));
}

/* Zones come first among the failure domains. A Deployment does not await the repair of a rack. */
static void offer_domain_repair(struct savings *savings, uint32_t index)
{
    struct spec_fleet fleet = savings->spec->fleet;
    struct spec_fleet_groups *domain = &fleet.groups[index];
    const bool is_zone = index == 0 && fleet.zones.count > 0;
    const int64_t half_ns = (is_zone ? fleet.zones.mttr_ns : dist_mean(&domain->repair)) / 2;
    if (half_ns == 0 || (!is_zone && fleet.is_replaced)) {
        return;
    }
    domain->repair =
        (struct dist){.kind = DIST_EXPONENTIAL, .a = min_i64(dist_mean(&domain->repair), half_ns)};
    if (is_zone) {
        fleet.zones.mttr_ns = half_ns;
        fleet.zones.replaced_ns = min_i64(fleet.zones.replaced_ns, half_ns);
    }
    const struct tier first = tier_of(savings, 0);
    double value = solve(savings, first) - solve_in(savings, fleet, first);
    for (uint32_t slot = 0; slot <= fleet.node_group_count; slot++) {
        const struct tier tier = tier_of(savings, slot);
        const struct costs costs = costs_of(savings, &tier);
        value += lasting_saved(savings, fleet, tier, &costs);
    }
    /* The machine of pinned pods is a domain that has the rates of the machines. */
    const bool is_machine = fleet.pinned_to != NULL && strcmp(domain->name, "machine") == 0;
    const char *setting = is_zone ? set_time(savings, "availability.zones.mttr", half_ns)
                                  : set_repair(savings, is_machine ? NULL : domain->name, half_ns);
    const char *change =
        is_zone ? "half the repair time of a zone"
                : arena_printf(savings->arena, "half the repair time for '%s'", domain->name);
    offer(savings, (struct saving){SAVING_REPAIR, "", change, .setting = setting}, value);
}

bool savings_lacks_pre_vote(const struct spec_group *group)
{
    for (uint32_t i = 0; i < group->model->option_count; i++) {
        if (strcmp(group->model->options[i].name, "preVote") == 0) {
            return group->options[i].number == 0;
        }
    }
    return false;
}

static void offer_pre_vote(struct savings *savings, struct tier tier, const struct costs *costs)
{
    if (savings_lacks_pre_vote(tier.group)) {
        struct saving saving = describe(savings, SAVING_PRE_VOTE, tier.group, "a pre-vote round");
        const double margin = 2 * sqrt(costs->elections_variance);
        saving.setting = arena_printf(savings->arena, "%s=true",
                                      group_key(savings, tier.group, "options.preVote"));
        /* It also avoids split votes, which saves an unknown part of the other elections. */
        saving.interval = (struct interval){-margin, margin + costs->failover - costs->elections};
        offer(savings, saving, costs->elections);
    }
}

static const char *failover_setting(const struct savings *savings, const struct spec_group *group)
{
    for (uint32_t i = 0; i < group->model->option_count; i++) {
        if (strcmp(group->model->options[i].name, "electionTimeout") == 0) {
            return set_time(savings, group_key(savings, group, "options.electionTimeout"),
                            group->options[i].number / 2);
        }
    }
    if (group == savings->spec->groups && savings->report->has_leader &&
        mentions(yaml_find(savings->scenario, "system"), "down-after-milliseconds")) {
        return "Sentinel's down-after-milliseconds";
    }
    return spec_is_pod(group) && spec_controller_of(group).kind == SPEC_DEPLOYMENT
               ? "Kubernetes' --node-monitor-grace-period, fixed in squall"
               : "";
}

static void offer_failover(struct savings *savings, struct tier tier, const struct costs *costs)
{
    struct saving saving = describe(savings, SAVING_FAILOVER, tier.group, "half the failover time");
    struct spec_fleet fleet = savings->spec->fleet;
    if (savings->report != NULL) {
        const double half = sqrt(costs->variance); /* two standard errors of half the cost */
        saving.setting = failover_setting(savings, tier.group);
        saving.interval =
            (struct interval){-half, half + (fmin(costs->hidden, costs->failover) / 2)};
        if (savings_lacks_pre_vote(tier.group)) { /* more returning nodes will force an election */
            saving.interval.low = -costs->failover;
        }
        offer(savings, saving, costs->halved);
    } else if (tier.slot == 0 && fleet.services[savings->service].failover_ns > 0) {
        fleet.services = arena_memdup(savings->arena, fleet.services,
                                      fleet.service_count * sizeof(*fleet.services));
        struct spec_service *service = &fleet.services[savings->service];
        service->failover_ns /= 2;
        saving.setting = set_time(
            savings,
            arena_printf(savings->arena, "availability.services.%s.failover", service->name),
            service->failover_ns);
        offer(savings, saving, solve(savings, tier) - solve_in(savings, fleet, tier));
    }
    if (tier.rates.nodes > 1 && costs->enough < tier.rates.nodes) {
        offer(savings,
              describe(savings, SAVING_ROUTING, tier.group, "a failover that avoids a lost node"),
              costs->lasting[tier.rates.nodes - 1]);
    }
}

/* With a budget, a drain replaces one pod at a time, and costs as much as a rollout. */
static void offer_budget(struct savings *savings, struct tier tier)
{
    const struct run_spec *spec = savings->spec;
    const struct decompose_report *report = savings->report;
    struct decompose_part drain = {0};
    double rollout_h = 0;
    bool applies = report != NULL && tier.rates.nodes > tier.rates.needed;
    for (uint32_t i = 0; i < spec->budget_count; i++) {
        applies &= !node_set_has(&spec->budgets[i].nodes, tier.group->first);
    }
    for (uint32_t i = 0; applies && i < report->part_count; i++) {
        drain = report->parts[i].kind == DECOMPOSE_DRAIN ? report->parts[i] : drain;
        rollout_h =
            report->parts[i].kind == DECOMPOSE_ROLLOUT ? report->parts[i].outage_h : rollout_h;
    }
    struct saving saving = describe(savings, SAVING_BUDGET, tier.group, "a disruption budget");
    saving.setting = "PodDisruptionBudget, maxUnavailable: 1";
    saving.interval = (struct interval){-2 * drain.error, 2 * drain.error};
    offer(savings, saving, drain.share - (drain.rate_per_h * rollout_h));
}

/* No episode has shown whether the pods would stop gracefully, so the range starts at 0. */
static void offer_rolling_update(struct savings *savings, struct tier tier,
                                 const struct decompose_part *rollouts)
{
    if (!spec_is_pod(tier.group)) {
        return;
    }
    const struct spec_controller controller = spec_controller_of(tier.group);
    const bool stops_too_many = controller.strategy == SPEC_STRATEGY_RECREATE ||
                                controller.unavailable_max + tier.rates.needed > tier.rates.nodes;
    if (controller.kind == SPEC_DEPLOYMENT && stops_too_many) {
        const bool has_probe = spec_program_of(tier.group)->readiness_probe.count > 0;
        struct saving saving =
            describe(savings, SAVING_ROLLOUTS, tier.group,
                     has_probe ? "a rolling update" : "a rolling update with a readiness probe");
        saving.setting = "RollingUpdate, maxUnavailable: 0";
        saving.interval = (struct interval){-rollouts->share, 2 * rollouts->error};
        offer(savings, saving, rollouts->share);
    }
}

static void offer_rollouts(struct savings *savings, struct tier tier)
{
    for (uint32_t i = 0; savings->report != NULL && i < savings->report->part_count; i++) {
        const struct decompose_part *part = &savings->report->parts[i];
        if (part->kind == DECOMPOSE_ROLLOUT) {
            struct saving saving =
                describe(savings, SAVING_ROLLOUTS, tier.group, "half as many rollouts");
            saving.setting = set_time(savings, "availability.rollouts.every",
                                      2 * savings->spec->fleet.rollout_every_ns);
            saving.interval = (struct interval){-part->error, part->error};
            offer(savings, saving, part->share / 2);
            offer_rolling_update(savings, tier, part);
        }
    }
}

void savings_predict(struct savings *savings)
{
    struct spec_fleet fleet = savings->spec->fleet;
    const struct tier first = tier_of(savings, 0);
    for (uint32_t slot = 0; slot <= fleet.node_group_count; slot++) {
        const struct tier tier = tier_of(savings, slot);
        const struct costs costs = costs_of(savings, &tier);
        if (slot > 0 || fleet.each == NULL) {
            offer_replicas(savings, tier, &costs);
            offer_repair(savings, tier, &costs);
        }
        offer_failover(savings, tier, &costs);
        offer_pre_vote(savings, tier, &costs);
    }
    for (uint32_t i = 0; fleet.groups[i].count > 0; i++) {
        offer_domain_repair(savings, i);
    }
    offer_budget(savings, first);
    offer_rollouts(savings, first);
    for (uint32_t i = 0; i < fleet.external_count; i++) {
        const char *name = fleet.externals[i].name;
        const double down = (double)fleet.externals[i].down_share / (double)RNG_ALWAYS;
        offer(
            savings,
            (struct saving){SAVING_SECOND_COPY, name,
                            arena_printf(savings->arena, "an independent fallback for '%s'", name),
                            .setting = ""},
            down * (1 - solve(savings, first)));
    }
    if (fleet.zones.count == 2 && fleet.each == NULL) {
        fleet.zones.count++;
        offer(savings,
              (struct saving){SAVING_THIRD_ZONE, "", "a third zone",
                              .setting = "availability.zones.count=3"},
              solve(savings, first) - solve_in(savings, fleet, first));
    }
}
