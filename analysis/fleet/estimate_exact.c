/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exact answers: a Markov chain for exponential laws (fleet_exact.h); the binomial tail
 * for independent machines of any laws, since by renewal theory only means matter then; a sum of
 * such tails where they are in independent groups (fleet_product.h); the beta-binomial one
 * for a given correlation. */
#include "analysis/fleet/estimators.h"

#include "analysis/fleet/fleet_product.h"
#include "analysis/fleet/fleet_tiers.h"
#include "sim/base/base.h"

#include <math.h>

#define NS_IN_AN_HOUR 3.6e12

static double hours_of(const struct dist *law)
{
    return (double)dist_mean(law) / NS_IN_AN_HOUR;
}

bool estimate_has_chain(const struct spec_fleet *fleet)
{
    return fleet_is_markov(fleet) && fleet->groups[1].count == 0 && fleet->each == NULL;
}

bool estimate_model(const struct spec_fleet *fleet, uint32_t service, struct fleet_model *model,
                    struct err *err)
{
    ASSERT(service < fleet->service_count);
    if (!fleet_is_markov(fleet)) {
        return err_set(err, ERR_INPUT,
                       "the exact model needs exponential times ('mttf: 90d', 'mttr: 4h') and no "
                       "maintenance: otherwise use the estimator restart or crude");
    }
    if (!estimate_has_chain(fleet)) {
        return err_set(err, ERR_INPUT,
                       "the exact model does not support several kinds of groups with crews, "
                       "shocks or failover: use the estimator restart or crude");
    }
    const struct spec_fleet_groups *groups = &fleet->groups[0];
    const bool is_eternal = groups->count == 0 || dist_mean(&groups->life) == 0;
    *model = (struct fleet_model){
        .machines = fleet->machines,
        .needed = fleet->services[service].needed,
        .fail_per_h = 1 / hours_of(&fleet->life),
        .repair_per_h = 1 / hours_of(&fleet->repair),
        .crews = fleet->crews,
        .shock_share = (double)fleet->shock_share / 4294967296.0,
        .groups = groups->count,
        .group_fail_per_h = is_eternal ? 0 : 1 / hours_of(&groups->life),
        .group_repair_per_h = is_eternal ? 0 : 1 / hours_of(&groups->repair),
        .group_shock_share = (double)groups->shock_share / 4294967296.0,
        .failover_h = (double)fleet->services[service].failover_ns / NS_IN_AN_HOUR,
    };
    return true;
}

bool estimate_is_product(const struct spec_fleet *fleet, uint32_t service)
{
    bool are_struck = fleet->shock_share > 0;
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        are_struck = are_struck || fleet->groups[k].shock_share > 0;
    }
    return fleet->crews == 0 && !are_struck && fleet->maintenance_every_ns == 0 &&
           fleet->services[service].failover_ns == 0;
}

bool estimate_is_independent(const struct spec_fleet *fleet, uint32_t service)
{
    return fleet->groups[0].count == 0 && fleet->each == NULL &&
           estimate_is_product(fleet, service);
}

/* Rate of outages of independent machines: one more fails while exactly `needed` are up, whatever
 * the laws (each machine is a stationary renewal process). */
static double binomial_rate(uint32_t machines, uint32_t needed, double down, double cycle_h)
{
    double pmf = 1; /* of exactly `needed` - 1 of the other machines up */
    for (uint32_t k = 1; k <= needed - 1; k++) {
        pmf *= (double)(machines - k) / k * (1 - down);
    }
    pmf *= pow(down, machines - needed);
    return machines * pmf / cycle_h;
}

static bool independent(const struct spec_fleet *fleet, uint32_t service,
                        struct estimate_sums *sums)
{
    const double life = hours_of(&fleet->life);
    const double repair = hours_of(&fleet->repair);
    const double down = repair / (life + repair);
    const uint32_t needed = fleet->services[service].needed;
    estimate_begin(sums, fleet->services[service].name, ESTIMATE_BINOMIAL);
    sums->unavailability = fleet_binomial(fleet->machines, needed, down);
    sums->outages_per_h = binomial_rate(fleet->machines, needed, down, life + repair);
    return true;
}

static void product(const struct spec_fleet *fleet, uint32_t service, struct estimate_sums *sums)
{
    const struct fleet_product answer = fleet_product(fleet, fleet->services[service].needed);
    estimate_begin(sums, fleet->services[service].name, ESTIMATE_BINOMIAL);
    sums->unavailability = answer.unavailability;
    sums->outages_per_h = answer.outages_per_h;
}

static bool correlated(const struct spec_fleet *fleet, uint32_t service, struct estimate_sums *sums,
                       struct err *err)
{
    if (!estimate_is_independent(fleet, service)) {
        return err_set(err, ERR_INPUT, ESTIMATE_STILL_ALONE);
    }
    const double life = hours_of(&fleet->life);
    const double repair = hours_of(&fleet->repair);
    estimate_begin(sums, fleet->services[service].name, ESTIMATE_BETA_BINOMIAL);
    sums->unavailability =
        fleet_beta_binomial(fleet->machines, fleet->services[service].needed,
                            repair / (life + repair), (double)fleet->correlation / 4294967296.0);
    sums->outages_per_h = NAN;
    return true;
}

struct fleet_product estimate_node_group(const struct spec_node_group *group)
{
    const double cycle = (double)group->mttf_ns + (double)group->mttr_ns;
    const double down = (double)group->mttr_ns / cycle;
    if (group->needed == 0) {
        return (struct fleet_product){0};
    }
    return (struct fleet_product){
        .unavailability = fleet_binomial(group->nodes, group->needed, down),
        .outages_per_h = binomial_rate(group->nodes, group->needed, down, cycle / NS_IN_AN_HOUR)};
}

static bool first_group(const struct spec_fleet *fleet, struct estimate_sums *sums, struct err *err)
{
    for (uint32_t i = 0; i < fleet->service_count; i++) {
        if (fleet->correlation > 0) {
            if (!correlated(fleet, i, &sums[i], err)) {
                return false;
            }
            continue;
        }
        if (!fleet_is_markov(fleet) && estimate_is_independent(fleet, i)) {
            independent(fleet, i, &sums[i]);
            continue;
        }
        if (!estimate_has_chain(fleet) && estimate_is_product(fleet, i)) {
            product(fleet, i, &sums[i]);
            continue;
        }
        struct fleet_model model;
        struct fleet_exact exact;
        if (!estimate_model(fleet, i, &model, err) || !fleet_exact(&model, &exact, err)) {
            return false;
        }
        estimate_begin(&sums[i], fleet->services[i].name, ESTIMATE_EXACT);
        sums[i].unavailability = exact.unavailability;
        sums[i].outages_per_h = exact.outages_per_h;
        sums[i].mttf_h = exact.mttf_h;
    }
    return true;
}

bool estimate_exact(const struct spec_fleet *fleet, struct estimate_sums *sums, struct err *err)
{
    if (!first_group(fleet, sums, err)) {
        return false;
    }
    for (uint32_t k = 0; k < fleet_tier_count(fleet); k++) {
        for (uint32_t i = 0; i < fleet->service_count; i++) {
            const struct fleet_product group = fleet_tier(fleet, &fleet->services[i], k);
            const double up = 1 - sums[i].unavailability;
            sums[i].outages_per_h =
                sums[i].outages_per_h * (1 - group.unavailability) + group.outages_per_h * up;
            sums[i].unavailability += group.unavailability * up;
            sums[i].mttf_h = NAN;
        }
    }
    return true;
}

struct fleet_product estimate_quickly(const struct spec_fleet *fleet, uint32_t states_max)
{
    struct spec_fleet plain = *fleet;
    struct fleet_model model;
    struct estimate_sums sums;
    struct err ignored = {0};
    ASSERT(fleet->service_count == 1);
    bool is_quick = estimate_is_product(fleet, 0);
    if (is_quick) { /* only the mean matters, and this avoids the chain */
        plain.repair = (struct dist){.kind = DIST_CONSTANT, .a = dist_mean(&fleet->repair)};
    } else if (estimate_model(fleet, 0, &model, &ignored)) {
        is_quick = fleet_exact_states(&model) <= states_max;
    }
    return is_quick && estimate_exact(&plain, &sums, &ignored)
               ? (struct fleet_product){sums.unavailability, sums.outages_per_h}
               : (struct fleet_product){NAN, NAN};
}
