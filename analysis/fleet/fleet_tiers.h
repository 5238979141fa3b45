/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the service needs besides its first group. The tiers are the entries of `nodeGroups`, and
 * then those of `dependencies`. Groups are independent once the state of each zone is given, so the
 * figures are sums over those states. */
#ifndef SQUALL_ANALYSIS_FLEET_TIERS_H
#define SQUALL_ANALYSIS_FLEET_TIERS_H

#include "analysis/fleet/fleet_product.h"

static inline uint32_t fleet_tier_count(const struct spec_fleet *fleet)
{
    return fleet->node_group_count + fleet->external_count;
}

const char *fleet_tier_name(const struct spec_fleet *fleet, uint32_t tier);
/* The unavailability and the outages of a tier, given that the earlier tiers are up and the first
 * group has the service's quorum. For that condition alone, its machines count as independent. */
struct fleet_product fleet_tier(const struct spec_fleet *fleet, const struct spec_service *service,
                                uint32_t tier);

/* The mean times for which one node is up and down, including the outages of its zone. */
struct fleet_cycle {
    double up_ns;
    double down_ns;
};
struct fleet_cycle fleet_tier_cycle(const struct spec_fleet *fleet,
                                    const struct spec_node_group *group);

#endif
