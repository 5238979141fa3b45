/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/fleet/fleet_tiers.h"

#include "analysis/fleet/estimators.h"

#define HOUR_NS 3.6e12

/* Masks of the zones that are down, and of those whose pods have not been replaced yet. */
struct zone_state {
    uint32_t dark;
    uint32_t recent;
};

const char *fleet_tier_name(const struct spec_fleet *fleet, uint32_t tier)
{
    return tier < fleet->node_group_count ? fleet->node_groups[tier].name
                                          : fleet->externals[tier - fleet->node_group_count].name;
}

static double chance_of(const struct spec_fleet_zones *zones, struct zone_state state)
{
    double chance = 1;
    for (uint32_t zone = 0; zone < zones->count; zone++) {
        const int64_t time_ns = (state.recent >> zone & 1) != 0 ? zones->replaced_ns
                                : (state.dark >> zone & 1) != 0
                                    ? zones->mttr_ns - zones->replaced_ns
                                    : zones->mttf_ns;
        chance *= (double)time_ns / ((double)zones->mttf_ns + (double)zones->mttr_ns);
    }
    return chance;
}

static struct fleet_product group_in(struct spec_node_group group, uint32_t zones,
                                     struct zone_state state)
{
    const uint32_t lost = group.is_replaced ? state.recent : state.dark;
    for (uint32_t node = group.nodes; group.is_in_zones && node-- > 0;) {
        group.nodes -= lost >> (node % zones) & 1;
    }
    return group.nodes < group.needed ? (struct fleet_product){1, 0} : estimate_node_group(&group);
}

/* The probability that the first group and the tiers before this one are up. */
static double earlier_up(const struct spec_fleet *fleet, const struct spec_service *service,
                         uint32_t tier, struct zone_state state)
{
    const struct spec_node_group first = {.nodes = fleet->machines,
                                          .needed = service->needed,
                                          .mttf_ns = dist_mean(&fleet->life),
                                          .mttr_ns = dist_mean(&fleet->repair),
                                          .is_in_zones = true,
                                          .is_replaced = fleet->is_replaced};
    double up = 1 - group_in(first, fleet->groups[0].count, state).unavailability;
    for (uint32_t i = 0; i < tier; i++) {
        up *= 1 - group_in(fleet->node_groups[i], fleet->zones.count, state).unavailability;
    }
    return up;
}

/* The rate at which the loss of one more zone takes this tier down, and no earlier one. */
static double zone_outages_per_h(const struct spec_fleet *fleet, const struct spec_service *service,
                                 uint32_t tier, struct zone_state state)
{
    const struct spec_node_group group = fleet->node_groups[tier];
    const double before = group_in(group, fleet->zones.count, state).unavailability;
    double sum = 0;
    for (uint32_t zone = 1; zone < 1U << fleet->zones.count; zone *= 2) {
        const struct zone_state next = {state.dark | zone, state.recent | zone};
        if (next.dark != state.dark) {
            sum += earlier_up(fleet, service, tier, next) *
                   (group_in(group, fleet->zones.count, next).unavailability - before);
        }
    }
    return sum * HOUR_NS / (double)fleet->zones.mttf_ns;
}

struct fleet_product fleet_tier(const struct spec_fleet *fleet, const struct spec_service *service,
                                uint32_t tier)
{
    if (tier >= fleet->node_group_count) {
        const struct spec_external *external = &fleet->externals[tier - fleet->node_group_count];
        const double down = (double)external->down_share / (double)RNG_ALWAYS;
        return (struct fleet_product){down, down * HOUR_NS / (double)external->mttr_ns};
    }
    const struct spec_node_group *group = &fleet->node_groups[tier];
    if (!group->is_in_zones || fleet->zones.count == 0) {
        return estimate_node_group(group);
    }
    struct fleet_product sum = {0};
    double condition = 0;
    for (struct zone_state state = {0}; state.dark < 1U << fleet->zones.count; state.dark++) {
        for (state.recent = 0; state.recent <= state.dark; state.recent++) {
            const double chance =
                (state.recent & ~state.dark) == 0 ? chance_of(&fleet->zones, state) : 0;
            if (chance > 0) {
                const double weight = chance * earlier_up(fleet, service, tier, state);
                const struct fleet_product own = group_in(*group, fleet->zones.count, state);
                condition += weight;
                sum.unavailability += weight * own.unavailability;
                sum.outages_per_h += (weight * own.outages_per_h) +
                                     (chance * zone_outages_per_h(fleet, service, tier, state));
            }
        }
    }
    return condition > 0 ? (struct fleet_product){sum.unavailability / condition,
                                                  sum.outages_per_h / condition}
                         : sum;
}

struct fleet_cycle fleet_tier_cycle(const struct spec_fleet *fleet,
                                    const struct spec_node_group *group)
{
    const struct fleet_cycle own = {(double)group->mttf_ns, (double)group->mttr_ns};
    if (!group->is_in_zones) {
        return own;
    }
    const struct spec_fleet_zones *zones = &fleet->zones;
    const double zone_down_ns = (double)(group->is_replaced ? zones->replaced_ns : zones->mttr_ns);
    const double up_ns = 1 / ((1 / own.up_ns) + (1 / (double)zones->mttf_ns));
    return (struct fleet_cycle){
        up_ns, up_ns * ((own.down_ns / own.up_ns) + (zone_down_ns / (double)zones->mttf_ns))};
}
