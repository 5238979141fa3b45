/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/fleet_quorum.h"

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

bool fleet_load_quorums(struct results *results, int64_t cell_id, struct spec_fleet *fleet,
                        struct arena *arena, struct err *err)
{
    return !fleet->is_asked || fleet->estimator != SPEC_ESTIMATOR_DECOMPOSE ||
           results_query_id(
               results,
               "SELECT m.name, max(m.value) FROM run r CROSS JOIN metric m USING(run_id) WHERE "
               "r.cell_id=CAST(?1 AS INTEGER) AND m.name GLOB '" FLEET_METRIC_QUORUM
               "*' GROUP BY 1",
               cell_id, take_quorum, &(struct loading){fleet, arena}, err);
}

/* The probability that the group has fewer than `needed` nodes, or that another lacks its quorum.
 */
static double down_with(struct spec_fleet fleet, const struct decompose_class *class_,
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
    const double fewer = down_with(*fleet, class_, class_->after);
    const double at_most = down_with(*fleet, class_, class_->after + 1);
    double rate_per_h = 0;
    for (uint32_t i = 0; i < solved->class_count; i++) {
        const struct decompose_class *other = &solved->classes[i];
        rate_per_h +=
            other->group == class_->group && other->after == class_->after ? other->rate : 0;
    }
    return fewer >= 0 && at_most > fewer && rate_per_h > 0
               ? (int64_t)((at_most - fewer) / rate_per_h * 3.6e12)
               : dist_mean(&fleet->repair);
}
