/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads `availability`: the condition for a window to count as up, the failure detector, and the
 * fleet of machines that fail and are repaired. */
#include "sim/input/build/build.h"

#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/input/build/build_episodes.h"
#include "sim/input/build/service_level.h"
#include "sim/input/language.h"
#include "sim/input/predicate.h"
#include "sim/spec/client_group.h"
#include "sim/spec/controller.h"
#include "sim/spec/pinning.h"

#include <string.h>

#define MACHINES_MAX   64
#define SERVICES_MAX   8  /* FLEET_SERVICES */
#define GROUPS_MAX     16 /* FLEET_GROUPS */
#define EACH_MAX       16 /* FLEET_PRODUCT_PARTS */
#define POD_LIFE_NS    (INT64_C(100) * 365 * 86400 * NS_PER_S)
#define MILLION        1000000
#define REPAIR_SAMPLES 4096

/* Keys that mean nothing without `mttf`. */
static const char *const fleet_keys[] = {
    "machines",     "mttr",        "repair",     "zones",       "crews",     "groups",
    "shocks",       "correlation", "services",   "maintenance", "estimator", "precision",
    "episodes",     "validate",    "nodeGroups", "rollouts",    "drains",    "firstGroup",
    "dependencies", "objective",   "pauses",     "partitions",  "lostDisks", "operator"};

static int64_t millionths(int64_t share)
{
    return (int64_t)(((unsigned __int128)(uint64_t)share * MILLION + (UINT64_C(1) << 31)) >> 32);
}

static bool is_positive(const struct dist *law)
{
    return dist_mean(law) > 0;
}

/* The key that the user wrote for the time to failure, or for the repair time. The zones have only
 * the first spelling. */
static const char *spelling(struct view view, const char *usual, const char *other)
{
    return yaml_find(view.node, other) != NULL && !view_has(view, usual) ? other : usual;
}

static bool has_life(struct view view)
{
    return view_has(view, spelling(view, "mttf", "life"));
}

static bool has_repair(struct view view)
{
    return view_has(view, spelling(view, "mttr", "repair"));
}

/* False after an error. */
static bool check_spelling(struct build *build, struct view view, const char *usual,
                           const char *other)
{
    if (view_has(view, usual) && yaml_find(view.node, other) != NULL) {
        build_complain(build, view, usual, MISTAKE_CONFLICTING_KEYS,
                       "'%s' and '%s' set the same value: remove one", usual, other);
        return false;
    }
    return true;
}

/* False after an error. */
static bool check_life_keys(struct build *build, struct view view)
{
    const char *life = spelling(view, "mttf", "life");
    const char *repair = spelling(view, "mttr", "repair");
    if (!has_life(view)) {
        build_complain(build, view, has_repair(view) ? repair : NULL, MISTAKE_MISSING_KEY,
                       "the time to failure is missing: add 'mttf'");
        return false;
    }
    if (!has_repair(view)) {
        build_complain(build, view, life, MISTAKE_MISSING_KEY,
                       "'%s' needs a repair time: add 'mttr'", life);
        return false;
    }
    return check_spelling(build, view, "mttf", "life") &&
           check_spelling(build, view, "mttr", "repair");
}

static void read_life(struct build *build, struct view view, struct dist *life, struct dist *repair)
{
    const char *key = spelling(view, "mttf", "life");
    if (!check_life_keys(build, view)) {
        return;
    }
    bool has_laws = build_law(build, view, key, 1, life);
    has_laws = build_law(build, view, spelling(view, "mttr", "repair"), 1, repair) && has_laws;
    const struct yaml_node *node = view_node(view, key);
    if (has_laws && (!is_positive(life) || !is_positive(repair))) {
        build_complain(build, view, key, MISTAKE_TOO_SMALL,
                       "the time to failure and the repair time must be above 0s");
    } else if (has_laws && node->kind == YAML_SCALAR && life->kind == DIST_CONSTANT) {
        diag_warn(build->diag, node->place, node->width, MISTAKE_CONSTANT_LIFETIME,
                  "'life: %s' is a constant lifetime. For a mean time to failure, write 'mttf: "
                  "%s'. To keep it constant, write 'life: {value: %s}'",
                  node->text, node->text, node->text);
    }
}

/* A zone without a machine does not affect the estimate. build_system.c places the nodes in the
 * same way. */
static void read_zones(struct build *build, struct view view, struct spec_fleet *fleet)
{
    const struct view zones = view_at(view, "zones");
    const uint32_t count = (uint32_t)view_number(zones, "count", 1);
    struct spec_fleet_groups *kind = &fleet->groups[0];
    kind->name = "zone";
    kind->count = count < fleet->machines ? count : fleet->machines;
    read_life(build, zones, &kind->life, &kind->repair);
    fleet->zones =
        (struct spec_fleet_zones){count, dist_mean(&kind->life), dist_mean(&kind->repair), 0};
    if (build->spec->zone_count > 0) {
        build_complain(build, view, "zones", MISTAKE_CONFLICTING_KEYS,
                       "'availability.zones' already places the nodes in zones a, b, c, and so on: "
                       "remove 'system.zones'");
    }
}

/* One kind of groups. */
static void read_kind(struct build *build, struct view groups, const struct spec_fleet *fleet,
                      struct spec_fleet_groups *kind)
{
    kind->name = view_text(groups, "name");
    kind->count = (uint32_t)view_number(groups, "count", 1);
    kind->shock_share = (uint64_t)view_number(view_at(groups, "shocks"), "share", 0);
    if (has_life(groups)) {
        read_life(build, groups, &kind->life, &kind->repair);
    } else if (has_repair(groups) || kind->shock_share == 0) {
        build_complain(
            build, groups, has_repair(groups) ? spelling(groups, "mttr", "repair") : NULL,
            MISTAKE_MISSING_KEY,
            "groups need 'mttf' and 'mttr', or 'shocks' for correlated failures of their machines");
    }
    if (kind->count > fleet->machines) {
        build_complain(build, groups, "count", MISTAKE_INCONSISTENT_VALUES,
                       "there are more groups than machines: lower 'count', or use "
                       "'availability.zones', which fits any number of machines");
    }
}

static void read_groups(struct build *build, struct view view, struct spec_fleet *fleet)
{
    const uint32_t first = view_has(view, "zones") ? 1 : 0;
    const uint32_t kinds = first + view_count(view, "groups");
    const char *names[SPEC_GROUP_KINDS];
    uint64_t common = fleet->shock_share;
    uint32_t count = 0;
    if (kinds > SPEC_GROUP_KINDS) {
        build_complain(build, view, "groups", MISTAKE_TOO_MANY,
                       "there are %u kinds of groups, but at most %d are supported", kinds,
                       SPEC_GROUP_KINDS);
        return;
    }
    if (first > 0) {
        read_zones(build, view, fleet);
        count = fleet->groups[0].count;
    }
    for (uint32_t k = first; k < kinds; k++) {
        struct view groups = view_item(view, "groups", k - first);
        read_kind(build, groups, fleet, &fleet->groups[k]);
        names[k - first] = fleet->groups[k].name;
        if (first > 0 && strcmp(fleet->groups[k].name, "zone") == 0) {
            build_complain(
                build, groups, "name", MISTAKE_CONFLICTING_KEYS,
                "the zones are already declared in 'availability.zones': remove this group");
        }
        count += fleet->groups[k].count;
        common += fleet->groups[k].shock_share;
        if (count > GROUPS_MAX) {
            build_complain(build, groups, "count", MISTAKE_TOO_MANY,
                           "there are %u groups of all kinds, but at most %d are supported", count,
                           GROUPS_MAX);
        }
        if (common > UINT64_C(1) << 32) {
            build_complain(build, groups, "shocks", MISTAKE_INCONSISTENT_VALUES,
                           "the percentages of 'shocks', here and above, add up to more than 100%% "
                           "of a machine's failures");
            common = 0; /* said once */
        }
    }
    build_check_unique(build, view, "groups", names, kinds - first);
}

/* Machines that are not alike. What would make them depend on each other, but for groups, is not in
 * the sums that are made of them. */
static void read_each(struct build *build, struct view view, struct spec_fleet *fleet)
{
    static const char *const alike[] = {"mttf",   "mttr",        "life",        "repair",  "crews",
                                        "shocks", "correlation", "maintenance", "validate"};
    const uint32_t count = view_count(view, "each");
    for (uint32_t i = 0; i < ARRAY_COUNT(alike); i++) {
        if (view_has(view, alike[i])) {
            build_complain(build, view, alike[i], MISTAKE_CONFLICTING_KEYS,
                           "'%s' needs identical machines, so it cannot be used with 'each'",
                           alike[i]);
            return;
        }
    }
    if (count != fleet->machines) {
        build_complain(build, view, "each", MISTAKE_WRONG_LENGTH,
                       "'each' lists %u machines, but there are %u", count, fleet->machines);
        return;
    }
    struct spec_machine *each = arena_alloc_array(build->arena, count, sizeof(*each));
    for (uint32_t i = 0; i < count; i++) {
        read_life(build, view_item(view, "each", i), &each[i].life, &each[i].repair);
    }
    fleet->each = each;
    fleet->life = each[0].life;
    fleet->repair = each[0].repair;
}

/* What only a whole fleet tells of machines that are not alike. */
static void check_each(struct build *build, struct view view, struct spec_fleet *fleet)
{
    uint32_t parts = fleet->machines;
    bool is_simple = true;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        parts += fleet->groups[k].count;
        is_simple = is_simple && fleet->groups[k].shock_share == 0;
    }
    for (uint32_t i = 0; i < fleet->service_count; i++) {
        is_simple = is_simple && fleet->services[i].failover_ns == 0;
    }
    fleet->estimator =
        fleet->estimator == SPEC_ESTIMATOR_AUTO ? SPEC_ESTIMATOR_EXACT : fleet->estimator;
    if (fleet->estimator != SPEC_ESTIMATOR_EXACT && fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        build_complain(build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'each' works only with the estimators exact and decompose");
    } else if (!is_simple || parts > EACH_MAX) {
        build_complain(build, view, "each", MISTAKE_CONFLICTING_KEYS,
                       "'each' cannot be used with shocks or failover, and supports at most %d "
                       "machines and groups together",
                       EACH_MAX);
    }
}

/* "3", "any", "majority", "all"; 0 after a complaint. */
static uint32_t read_needed(struct build *build, struct view service, uint32_t machines,
                            bool allows_zero)
{
    static const char *const words[] = {"any", "majority", "all"};
    const uint32_t meant[] = {1, machines / 2 + 1, machines};
    const char *text = view_has(service, "needed") ? view_text(service, "needed") : "majority";
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (text_is_same_word(text, words[i])) {
            return meant[i];
        }
    }
    uint64_t number = 0;
    const char *nearest = text_nearest(text, words, ARRAY_COUNT(words));
    if (nearest != NULL) {
        build_complain(build, service, "needed", err_suggest(MISTAKE_UNKNOWN_VALUE, nearest),
                       "needed: unknown word '%s'; did you mean '%s'?", text, nearest);
        return 0;
    }
    if (!units_u64(text, &number, NULL) || (number < 1 && !allows_zero) || number > machines) {
        build_complain(
            build, service, "needed", MISTAKE_INVALID_VALUE,
            "needed: '%s' is not valid: write any, majority, all, or an integer from %d to %u",
            text, allows_zero ? 0 : 1, machines);
        return 0;
    }
    return (uint32_t)number;
}

static enum spec_quorum_rule read_rule(struct view service)
{
    const char *text = view_has(service, "needed") ? view_text(service, "needed") : "majority";
    return text_is_same_word(text, "majority") ? SPEC_QUORUM_MAJORITY
           : text_is_same_word(text, "all")    ? SPEC_QUORUM_ALL
                                               : SPEC_QUORUM_FIXED;
}

static void read_services(struct build *build, struct view view, struct spec_fleet *fleet)
{
    uint32_t count = view_count(view, "services");
    fleet->services = arena_alloc_array(build->arena, count + 1, sizeof(*fleet->services));
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    fleet->service_count = count;
    for (uint32_t index = 0; index < count; index++) {
        struct view service = view_item(view, "services", index);
        names[index] = view_text(service, "name");
        fleet->services[index] = (struct spec_service){
            .name = names[index],
            .needed = read_needed(build, service, fleet->machines, false),
            .failover_ns = view_number(service, "failover", 0),
            .place = service.node->place,
            .is_observed = !view_has(service, "needed"),
            .rule = read_rule(service),
        };
    }
    build_check_unique(build, view, "services", names, count);
    if (count > SERVICES_MAX) {
        build_complain(build, view, "services", MISTAKE_TOO_MANY,
                       "there are %u services, but at most %d are supported", count, SERVICES_MAX);
    }
    if (count == 0) {
        fleet->services[0] = (struct spec_service){.name = "majority",
                                                   .needed = fleet->machines / 2 + 1,
                                                   .is_observed = true,
                                                   .rule = SPEC_QUORUM_MAJORITY};
        fleet->service_count = 1;
    }
}

/* Such a replica is back after the repair or the replacement, whichever comes first. Only the mean
 * of that time matters for machines that are independent. */
static void limit_repair(const struct run_spec *spec, const struct spec_group *group,
                         struct dist *repair)
{
    const int64_t limit_ns = pinning_replacement_ns(spec, group);
    struct rng rng = rng_stream(0, "repair", 0, "mean");
    int64_t mean_ns = 1;
    if (limit_ns == INT64_MAX) {
        return;
    }
    for (uint32_t i = 0; i < REPAIR_SAMPLES; i++) {
        mean_ns += min_i64(dist_sample(repair, &rng), limit_ns) / REPAIR_SAMPLES;
    }
    *repair = (struct dist){.kind = DIST_EXPONENTIAL, .a = (mean_ns / NS_PER_S + 1) * NS_PER_S};
}

/* A Deployment needs another zone for its new pods. The slowest Deployment stands for all. */
static void limit_zone_repair(struct run_spec *spec, const struct spec_group *group)
{
    struct spec_fleet_zones *zones = &spec->fleet.zones;
    struct dist repair = {.kind = DIST_EXPONENTIAL, .a = zones->mttr_ns};
    if (zones->count > 1) {
        limit_repair(spec, group, &repair);
    }
    zones->replaced_ns = max_i64(zones->replaced_ns, min_i64(repair.a, zones->mttr_ns));
}

/* A Deployment replaces the pods of a lost machine, zone or rack. */
static void limit_repairs(struct run_spec *spec)
{
    struct spec_fleet *fleet = &spec->fleet;
    fleet->is_replaced = true;
    limit_repair(spec, &spec->groups[0], &fleet->repair);
    limit_zone_repair(spec, &spec->groups[0]);
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        const bool has_other = fleet->groups[k].count > 1 || (k == 0 && fleet->zones.count > 1);
        if (has_other && is_positive(&fleet->groups[k].life)) {
            limit_repair(spec, &spec->groups[0], &fleet->groups[k].repair);
        }
    }
}

static void read_node_group(struct build *build, struct view item, struct spec_node_group *into)
{
    const struct run_spec *spec = build->spec;
    into->name = view_text(item, "name");
    while (into->group < spec->group_count &&
           strcmp(spec->groups[into->group].name, into->name) != 0) {
        into->group++;
    }
    if (into->group == spec->group_count) {
        build_complain(build, item, "name", MISTAKE_UNKNOWN_GROUP,
                       "there is no group '%s' in 'system.groups'", into->name);
        return;
    }
    const struct spec_group *group = &spec->groups[into->group];
    if (into->group == 0) {
        build_complain(build, item, "name", MISTAKE_CONFLICTING_KEYS,
                       "'%s' is the first group, whose failure rates are 'availability.mttf' and "
                       "'mttr': remove it from 'nodeGroups'",
                       into->name);
    } else if (spec_is_further_container(group)) {
        build_complain(build, item, "name", MISTAKE_CONFLICTING_KEYS,
                       "the containers of '%s' fail with their pods: name the group '%s'",
                       into->name, spec_program_of(group)->pod);
    } else if (spec_replicas(group) > MACHINES_MAX || group->nodes_per_host != 1) {
        build_complain(build, item, "name", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "the group '%s' needs at most %d nodes, each on its own host, to be given "
                       "failure rates",
                       into->name, MACHINES_MAX);
    }
    into->nodes = spec_replicas(group);
    into->needed = read_needed(build, item, into->nodes, true);
    into->is_observed = !view_has(item, "needed");
    into->mttf_ns = view_number(item, "mttf", 1);
    struct dist repair = {.kind = DIST_EXPONENTIAL, .a = view_number(item, "mttr", 1)};
    limit_repair(build->spec, group, &repair);
    into->mttr_ns = repair.a;
    into->rule = read_rule(item);
    into->is_replaced = pinning_replacement_ns(spec, group) != INT64_MAX;
    into->is_in_zones = view_number(item, "inZones", 0) != 0 && spec->fleet.zones.count > 0;
    if (into->is_in_zones && spec->fleet.zones.count > SPEC_SHARED_ZONES_MAX) {
        build_complain(build, item, "inZones", MISTAKE_TOO_MANY,
                       "'inZones' supports at most %d zones: lower 'zones.count'",
                       SPEC_SHARED_ZONES_MAX);
    } else if (into->is_in_zones && into->is_replaced) {
        limit_zone_repair(build->spec, group);
    }
}

static void read_node_groups(struct build *build, struct view view, struct spec_fleet *fleet)
{
    const uint32_t count = view_count(view, "nodeGroups");
    const char *names[SPEC_NODE_GROUPS_MAX];
    if (count > SPEC_NODE_GROUPS_MAX) {
        build_complain(build, view, "nodeGroups", MISTAKE_TOO_MANY,
                       "'nodeGroups' lists %u groups, but at most %d are supported", count,
                       SPEC_NODE_GROUPS_MAX);
    }
    if (count == 0 || count > SPEC_NODE_GROUPS_MAX) {
        return;
    }
    struct spec_node_group *groups = arena_alloc_array(build->arena, count, sizeof(*groups));
    for (uint32_t i = 0; i < count; i++) {
        groups[i] = (struct spec_node_group){0};
        read_node_group(build, view_item(view, "nodeGroups", i), &groups[i]);
        names[i] = groups[i].name;
    }
    build_check_unique(build, view, "nodeGroups", names, count);
    fleet->node_groups = groups;
    fleet->node_group_count = count;
    fleet->estimator =
        fleet->estimator == SPEC_ESTIMATOR_AUTO ? SPEC_ESTIMATOR_EXACT : fleet->estimator;
    if (fleet->estimator != SPEC_ESTIMATOR_EXACT && fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        build_complain(build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'nodeGroups' works only with the estimators exact and decompose");
    } else if (view_has(view, "validate")) {
        build_complain(build, view, "validate", MISTAKE_CONFLICTING_KEYS,
                       "'validate' makes only the first group fail, so it cannot be used with "
                       "'nodeGroups'");
    }
}


static void read_maintenance(struct build *build, struct view view, struct spec_fleet *fleet)
{
    struct view maintenance = view_at(view, "maintenance");
    fleet->maintenance_every_ns = view_number(maintenance, "every", 0);
    fleet->maintenance_ns = view_number(maintenance, "duration", 0);
    if (fleet->maintenance_ns > fleet->maintenance_every_ns / fleet->machines) {
        build_complain(build, maintenance, "duration", MISTAKE_INCONSISTENT_VALUES,
                       "the maintenance of %u machines in turn takes longer than 'every'",
                       fleet->machines);
    }
}

/* Applies what Kubernetes does to the first group. Call when the estimator has been read. */
static void read_workload(struct build *build, struct view view, struct spec_fleet *fleet)
{
    const struct spec_group *group = &build->spec->groups[0];
    const struct spec_controller controller = spec_controller_of(group);
    const char *key = view_has(view, "rollouts") ? "rollouts" : "drains";
    fleet->rollout_every_ns = view_number(view_at(view, "rollouts"), "every", 0);
    fleet->drain_every_ns = view_number(view_at(view, "drains"), "every", 0);
    if (view_has(view, key) && fleet->estimator == SPEC_ESTIMATOR_AUTO) {
        fleet->estimator = SPEC_ESTIMATOR_DECOMPOSE;
    }
    if (spec_is_further_container(group)) {
        build_complain(build, view, NULL, MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "the machines that fail are those of the first group, which has sidecars "
                       "or init containers: list the group '%s' first",
                       spec_program_of(group)->pod);
    } else if (view_has(view, key) &&
               (!spec_is_pod(spec_part(group, 0)) || !spec_can_roll_out(&controller))) {
        build_complain(build, view, key, MISTAKE_MISSING_PREREQUISITE,
                       "'%s' needs a Kubernetes StatefulSet or Deployment as the first group; for "
                       "other systems, write 'maintenance'",
                       key);
    } else if (view_has(view, "rollouts") && (controller.strategy == SPEC_STRATEGY_ON_DELETE ||
                                              controller.partition >= controller.replicas)) {
        build_complain(build, view, key, MISTAKE_MISSING_PREREQUISITE,
                       "a rollout replaces no pod of '%s', because of its %s: write 'drains' for "
                       "an operator who deletes the pods in turn, or change 'controller'",
                       group->name,
                       controller.strategy == SPEC_STRATEGY_ON_DELETE ? "strategy OnDelete"
                                                                      : "partition");
    } else if (view_has(view, key) && fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        build_complain(build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "'%s' works only with the estimator decompose, which runs the pods", key);
    } else if (pinning_replacement_ns(build->spec, group) != INT64_MAX && view_has(view, "each")) {
        key = "each";
        build_complain(build, view, key, MISTAKE_CONFLICTING_KEYS,
                       "'%s' needs replicas that stay on their machines, but a Deployment moves "
                       "its pods: remove it",
                       key);
    } else if (build->diag->count == 0 && pinning_replacement_ns(build->spec, group) != INT64_MAX) {
        limit_repairs(build->spec);
    }
}

static int64_t rescaled(int64_t time_ns, const struct dist *to, const struct dist *from)
{
    const __int128 scaled = (__int128)time_ns * dist_mean(to) / dist_mean(from);
    return scaled > POD_LIFE_NS ? POD_LIFE_NS : max_i64((int64_t)scaled, 1);
}

/* The machine of pinned pods is a failure domain of all replicas, and lies in one zone or rack. The
 * estimators also need rates for single replicas, so these add 10 ms per replica and year. */
static void share_machine(const struct spec_group *group, struct spec_fleet *fleet)
{
    if (fleet->each != NULL || fleet->machines != spec_replicas(group) ||
        fleet->groups[SPEC_GROUP_KINDS - 1].count > 0) {
        return;
    }
    fleet->pinned_to = pinning_machine(group);
    if (fleet->pinned_to == NULL || fleet->machines == 1) {
        return;
    }
    uint32_t kinds = 0;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        const struct spec_fleet_groups kind = fleet->groups[k];
        fleet->groups[k].count = 0;
        if (is_positive(&kind.life)) {
            fleet->groups[kinds++] =
                (struct spec_fleet_groups){kind.name, 1, kind.life, kind.repair, 0};
        }
    }
    const struct spec_fleet_groups machine = {"machine", 1, fleet->life, fleet->repair, 0};
    struct spec_episodes *episodes = &fleet->episodes;
    fleet->groups[kinds] = machine;
    fleet->life = (struct dist){.kind = DIST_EXPONENTIAL, .a = POD_LIFE_NS};
    fleet->repair = (struct dist){.kind = DIST_EXPONENTIAL, .a = NS_PER_S};
    fleet->crews = 0;
    fleet->shock_share = 0;
    fleet->correlation = 0;
    episodes->validate_life_ns = rescaled(episodes->validate_life_ns, &fleet->life, &machine.life);
    episodes->validate_repair_ns =
        rescaled(episodes->validate_repair_ns, &fleet->repair, &machine.repair);
}

/* The entry of an owner stands for its one machine, which is needed if any of its pods is. */
static struct spec_node_group machine_entry(const struct run_spec *spec,
                                            struct spec_node_group entry)
{
    bool is_stated = false;
    entry.nodes = 1;
    entry.needed = 0;
    for (uint32_t i = 1; i < spec->group_count; i++) {
        const struct spec_node_group *own = spec_find_node_group(&spec->fleet, i);
        if (pinning_owner(spec, i) == entry.group && (own == NULL || own->needed > 0)) {
            entry.needed = 1;
            is_stated |= own != NULL && !own->is_observed;
        }
    }
    entry.is_observed = entry.needed > 0 && !is_stated;
    return entry;
}

/* Leaves one entry of `nodeGroups` for each machine with pinned pods, and none for that of the
 * first group. */
static void share_other_machines(struct build *build)
{
    struct spec_fleet *fleet = &build->spec->fleet;
    struct spec_node_group *kept =
        arena_alloc_array(build->arena, SPEC_NODE_GROUPS_MAX, sizeof(*kept));
    uint32_t count = 0;
    for (uint32_t i = 0; i < fleet->node_group_count; i++) {
        const struct spec_node_group entry = fleet->node_groups[i];
        const uint32_t owner = pinning_owner(build->spec, entry.group);
        if (owner == entry.group) {
            kept[count++] = machine_entry(build->spec, entry);
        } else if (owner == PINNING_NO_OWNER) {
            kept[count++] = entry;
        }
    }
    fleet->node_groups = kept;
    fleet->node_group_count = count;
}

/* Call it when the rest of the fleet has been read without an error. */
static void read_first_group(struct build *build, struct view view)
{
    const char *name = view_text(view, "firstGroup");
    if (name != NULL && spec_find_part(build->spec, name) == NULL) {
        build_complain(build, view, "firstGroup", MISTAKE_UNKNOWN_GROUP,
                       "there is no group '%s' in 'system.groups'", name);
    }
    share_machine(&build->spec->groups[0], &build->spec->fleet);
    share_other_machines(build);
}

static void read_precision(struct build *build, struct view view, struct spec_fleet *fleet)
{
    struct view precision = view_at(view, "precision");
    const int64_t tenth = INT64_C(429496730);
    fleet->half_width_millionths = millionths(view_number(precision, "halfWidth", tenth));
    fleet->confidence_millionths =
        millionths(view_number(precision, "confidence", INT64_C(4080218931)));
    fleet->is_sequential = precision.node != NULL;
    if (precision.node != NULL) {
        fleet->precision_place = precision.node->place;
    }
    fleet->runs_min = (uint32_t)view_number(precision, "minRuns", 10);
    if (fleet->half_width_millionths == 0 || fleet->confidence_millionths < MILLION / 2 ||
        fleet->confidence_millionths >= MILLION) {
        build_complain(build, view, "precision", MISTAKE_OUT_OF_RANGE,
                       "precision: 'halfWidth' must be above 0%%, and 'confidence' at least 50%% "
                       "and below 100%%");
    }
}

/* A fleet that is nothing but a placement. */
static void read_placement(struct build *build, struct view view)
{
    struct spec_fleet *fleet = &build->spec->fleet;
    const struct view placement = view_at(view, "placement");
    for (uint32_t i = 0; i < ARRAY_COUNT(fleet_keys); i++) {
        const bool is_kept =
            strcmp(fleet_keys[i], "estimator") == 0 || strcmp(fleet_keys[i], "precision") == 0;
        if (view_has(view, fleet_keys[i]) && !is_kept) {
            build_complain(build, view, fleet_keys[i], MISTAKE_CONFLICTING_KEYS,
                           "'%s' cannot be used with 'placement', which estimates data loss and "
                           "has no repairs",
                           fleet_keys[i]);
            return;
        }
    }
    const uint64_t share = (uint64_t)view_number(placement, "lost", 0);
    const uint32_t nodes = (uint32_t)view_number(placement, "nodes", 2);
    const uint32_t replicas = (uint32_t)view_number(placement, "replicas", 2);
    const uint32_t lost =
        (uint32_t)(((unsigned __int128)nodes * share + (UINT64_C(1) << 31)) >> 32);
    fleet->is_asked = true;
    fleet->place = placement.node->place;
    fleet->estimator = (enum spec_estimator)view_number(view, "estimator", SPEC_ESTIMATOR_CRUDE);
    fleet->machines = nodes;
    fleet->placement = (struct spec_placement){
        .is_asked = true,
        .policy = (enum spec_placement_policy)view_number(placement, "policy", 0),
        .nodes = nodes,
        .lost = lost,
        .replicas = replicas,
        .scatter = (uint32_t)view_number(placement, "scatter", 1),
        .chunks = (uint32_t)view_number(placement, "chunks", 1),
        .trials = (uint32_t)view_number(placement, "trials", 1),
    };
    fleet->services = arena_alloc_array(build->arena, 1, sizeof(*fleet->services));
    fleet->service_count = 1;
    fleet->services[0] = (struct spec_service){
        .name = view_text(placement, view_has(placement, "name") ? "name" : "policy"),
        .needed = 1,
        .place = fleet->place};
    if (replicas > nodes) {
        build_complain(build, placement, "replicas", MISTAKE_INCONSISTENT_VALUES,
                       "there are more replicas than nodes");
    } else if (lost < replicas) {
        build_complain(build, placement, "lost", MISTAKE_INCONSISTENT_VALUES,
                       "losing %u of %u nodes cannot destroy %u replicas: increase 'lost'", lost,
                       nodes, replicas);
    }
    if (fleet->placement.scatter + 1 < replicas || fleet->placement.scatter >= nodes) {
        build_complain(build, placement, "scatter", MISTAKE_INCONSISTENT_VALUES,
                       "'scatter' must be at least 'replicas' minus 1, and less than 'nodes'");
    }
    if (fleet->estimator != SPEC_ESTIMATOR_EXACT && fleet->estimator != SPEC_ESTIMATOR_CRUDE) {
        build_complain(
            build, view, "estimator", MISTAKE_UNSUPPORTED_ESTIMATOR,
            "'placement' works only with the estimators crude (sampling) and exact (closed form)");
    }
    read_precision(build, view, fleet);
}

static void read_fleet(struct build *build, struct view view)
{
    struct spec_fleet *fleet = &build->spec->fleet;
    *fleet = (struct spec_fleet){0};
    const bool is_asked = has_life(view) || view_has(view, "each");
    if (view_has(view, "placement") && !is_asked) {
        read_placement(build, view);
        return;
    }
    if (view_has(view, "placement")) {
        build_complain(
            build, view, "placement", MISTAKE_CONFLICTING_KEYS,
            "'placement' cannot be used with 'mttf', 'life' or 'each': write two scenarios");
        return;
    }
    if (!is_asked) {
        for (uint32_t i = 0; i < ARRAY_COUNT(fleet_keys); i++) {
            if (view_has(view, fleet_keys[i])) {
                build_complain(
                    build, view, fleet_keys[i], MISTAKE_MISSING_PREREQUISITE,
                    "'%s' needs machines that fail: add 'mttf' and 'mttr' to 'availability'",
                    fleet_keys[i]);
                return;
            }
        }
        return;
    }
    fleet->is_asked = true;
    const char *const asked = view_has(view, "each") ? "each" : spelling(view, "mttf", "life");
    fleet->place = view_node(view, view_has(view, "estimator") ? "estimator" : asked)->place;
    if (build->spec->group_count > 1 && spec_is_client_group(&build->spec->groups[0])) {
        build_complain(build, view, asked, MISTAKE_UNSUPPORTED_ESTIMATOR,
                       "the machines that fail are those of the first group, which runs the "
                       "client: list the servers first");
    }
    uint32_t nodes = build->spec->group_count > 0 ? spec_replicas(&build->spec->groups[0]) : 1;
    fleet->machines = (uint32_t)view_number(view, "machines", nodes);
    fleet->machines = fleet->machines > MACHINES_MAX ? MACHINES_MAX : fleet->machines;
    if (view_has(view, "each")) {
        read_each(build, view, fleet);
    } else {
        read_life(build, view, &fleet->life, &fleet->repair);
    }
    int64_t crews = view_number(view, "crews", SCHEMA_WORD);
    fleet->crews = crews == SCHEMA_WORD ? 0 : (uint32_t)crews;
    fleet->shock_share = (uint64_t)view_number(view_at(view, "shocks"), "share", 0);
    fleet->correlation = (uint64_t)view_number(view, "correlation", 0);
    if (fleet->correlation >= UINT64_C(1) << 32) {
        build_complain(build, view, "correlation", MISTAKE_TOO_LARGE,
                       "correlation: the value must be below 100%%");
    }
    read_groups(build, view, fleet);
    read_maintenance(build, view, fleet);
    read_services(build, view, fleet);
    fleet->estimator = (enum spec_estimator)view_number(view, "estimator", SPEC_ESTIMATOR_AUTO);
    if (build->spec->group_count > 0) {
        read_workload(build, view, fleet);
        build_failures(build, view);
    }
    if (fleet->each != NULL) {
        check_each(build, view, fleet);
    }
    read_node_groups(build, view, fleet);
    build_externals(build, view);
    build_objective(build, view_at(view, "objective"));
    read_precision(build, view, fleet);
    if (view_has(view, "validate")) {
        check_life_keys(build, view_at(view, "validate"));
    }
    build_episodes(build, view, fleet);
}

void build_availability(struct build *build)
{
    struct view view = view_at(build->root, "availability");
    struct spec_availability *availability = &build->spec->availability;
    availability->window_ns = view_number(view, "window", 1);
    struct err err = {0};
    if (!predicate_up(view_text(view, "up"), availability, &err)) {
        build_complain(build, view, "up", err_kind_or(&err, MISTAKE_INVALID_CONDITION), "%s",
                       err.text);
    }
    availability->idle_ns = view_number(view, "idle", 0);
    if (view_has(view, "detector")) {
        build_detector(build, view_at(view, "detector"));
    }
    read_fleet(build, view);
    const struct spec_fleet *fleet = &build->spec->fleet;
    if (fleet->is_asked && !fleet->placement.is_asked && build->spec->group_count > 0 &&
        build->diag->count == 0) {
        read_first_group(build, view);
    }
}
