/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/fleet_quorum.h"

#include "analysis/fleet/failure_kinds.h"
#include "analysis/fleet/fleet_tiers.h"
#include "sim/spec/interference.h"

#include <stdlib.h>
#include <string.h>

uint32_t fleet_slot_of(const struct spec_fleet *fleet, uint32_t group)
{
    return group == 0 ? 0 : (uint32_t)(spec_find_node_group(fleet, group) - fleet->node_groups) + 1;
}

static struct fleet_quorum stated_quorum(const struct spec_fleet *fleet, uint32_t slot)
{
    if (slot == 0) {
        const struct spec_service *service = &fleet->services[0];
        return (struct fleet_quorum){0, fleet->machines, service->needed, service->is_observed};
    }
    const struct spec_node_group *group = &fleet->node_groups[slot - 1];
    return (struct fleet_quorum){group->group, group->nodes, group->needed, group->is_observed};
}

/* A scenario that accepts a wrong quorum insists on the default. The episode of a partial shock
 * depends on the quorum, which a replay would not know. */
struct fleet_quorum fleet_quorum_of(const struct run_spec *spec, uint32_t slot)
{
    struct fleet_quorum quorum = stated_quorum(&spec->fleet, slot);
    for (uint32_t i = 0; slot == 0 && spec->fleet.groups[i].count > 0; i++) {
        quorum.is_observed &= spec->fleet.groups[i].shock_share == 0;
    }
    quorum.is_observed &= !spec_accepts(spec, interference_row_of(INTERFERENCE_WRONG_QUORUM)->word,
                                        spec->groups[quorum.group].name);
    return quorum;
}

void fleet_set_quorum(struct spec_fleet *fleet, uint32_t slot, struct arena *arena, uint32_t needed)
{
    ASSERT(slot <= fleet->node_group_count);
    if (slot == 0) {
        fleet->services =
            arena_memdup(arena, fleet->services, fleet->service_count * sizeof(*fleet->services));
        fleet->services[0].needed = needed;
        return;
    }
    struct spec_node_group *groups =
        arena_memdup(arena, fleet->node_groups, fleet->node_group_count * sizeof(*groups));
    groups[slot - 1].needed = needed;
    fleet->node_groups = groups;
}

struct loading {
    struct spec_fleet *fleet;
    struct arena *arena;
};

static bool take_quorum(void *context, const struct results_row *row)
{
    const struct loading *loading = context;
    const uint32_t slot =
        (uint32_t)strtoul(row->values[0].text + strlen(FLEET_METRIC_QUORUM), NULL, 10);
    const double needed = row->values[1].real;
    if (slot <= loading->fleet->node_group_count && needed >= (slot == 0 ? 1 : 0) &&
        needed <= stated_quorum(loading->fleet, slot).nodes) {
        fleet_set_quorum(loading->fleet, slot, loading->arena, (uint32_t)needed);
    }
    return true;
}

#define METRIC_LAYOUT "episodes.layout."
#define LAYOUT_COLUMN(name)                                                                        \
    "coalesce(max(CAST(m.value AS INTEGER)) FILTER (WHERE m.name='" METRIC_LAYOUT name "'), 0)"

void fleet_store_layout(struct spec_layout layout, struct run_result *result)
{
    if (layout.leaders > 0) {
        result_add_metric(result, METRIC_LAYOUT "leaders", layout.leaders);
    }
    if (layout.fatal_size > 0) {
        result_add_metric(result, METRIC_LAYOUT "size", layout.fatal_size);
        result_add_metric(result, METRIC_LAYOUT "fatal", layout.fatal_sets);
        result_add_metric(result, METRIC_LAYOUT "tried", layout.tried_sets);
    }
}

static bool take_layout(void *context, const struct results_row *row)
{
    struct spec_fleet *fleet = context;
    const struct results_value *values = row->values;
    const struct spec_layout layout = {(uint32_t)values[0].integer, (uint32_t)values[1].integer,
                                       (uint32_t)values[2].integer, (uint32_t)values[3].integer};
    if (layout.leaders <= fleet->machines && (layout.fatal_size == 0 || layout.tried_sets > 0)) {
        fleet->layout = layout;
    }
    return true;
}

bool fleet_load_quorums(struct results *results, int64_t cell_id, struct spec_fleet *fleet,
                        struct arena *arena, struct err *err)
{
    if (!fleet->is_asked || fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE) {
        return true;
    }
    return results_query_id(results,
                            "SELECT m.name, max(m.value)" FLEET_METRICS_OF_CELL
                            "'" FLEET_METRIC_QUORUM "*' GROUP BY 1",
                            cell_id, take_quorum, &(struct loading){fleet, arena}, err) &&
           results_query_id(results,
                            "SELECT " LAYOUT_COLUMN("leaders") "," LAYOUT_COLUMN(
                                "size") "," LAYOUT_COLUMN("fatal") "," LAYOUT_COLUMN("tried")
                                FLEET_METRICS_OF_CELL "'" METRIC_LAYOUT "*'",
                            cell_id, take_layout, fleet, err);
}

double fleet_down_with(struct spec_fleet fleet, const struct decompose_class *class_,
                       uint32_t needed)
{
    const uint32_t slot = fleet_slot_of(&fleet, class_->group);
    struct arena arena;
    struct err ignored = {0};
    if (needed > stated_quorum(&fleet, slot).nodes) {
        return 1;
    }
    if (slot == 0 && needed == 0) {
        double others = 0;
        for (uint32_t i = 0; i < fleet_tier_count(&fleet); i++) {
            others +=
                (1 - others) * fleet_tier(&fleet, &(struct spec_service){0}, i).unavailability;
        }
        return others;
    }
    arena_init(&arena);
    fleet_set_quorum(&fleet, slot, &arena, needed);
    struct decompose_fleet *solved = arena_alloc(&arena, sizeof(*solved));
    const double down = decompose_fleet(&fleet, 0, false, 0, solved, &ignored) ? solved->down : -1;
    arena_release(&arena);
    return down;
}

/* It is the state's probability, divided by the rate at which it is entered. The mean time to
 * repair stands in if the fleet cannot be solved. */
int64_t fleet_stay_ns(const struct spec_fleet *fleet, const struct decompose_fleet *solved,
                      const struct decompose_class *class_)
{
    const double fewer = fleet_down_with(*fleet, class_, class_->after);
    const double at_most = fleet_down_with(*fleet, class_, class_->after + 1);
    double rate_per_h = 0;
    for (uint32_t i = 0; i < solved->class_count; i++) {
        const struct decompose_class *other = &solved->classes[i];
        rate_per_h +=
            other->group == class_->group && other->after == class_->after ? other->rate : 0;
    }
    /* After the first failure, the time depends on its kind. */
    const struct dist merged = failure_kinds_merge(fleet).repair;
    const double factor =
        class_->group == 0 && class_->before == fleet->machines &&
                class_->after + 1 == class_->before && fleet->each == NULL
            ? (double)spec_rate_of(fleet, class_->failure).mttr_ns / (double)dist_mean(&merged)
            : 1;
    return fewer >= 0 && at_most > fewer && rate_per_h > 0
               ? (int64_t)((at_most - fewer) / rate_per_h * 3.6e12 * factor)
               : dist_mean(&fleet->repair);
}
