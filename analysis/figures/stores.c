/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/stores.h"

#include "analysis/recovery/load_outage.h"
#include "sim/base/order.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/part.h"

bool stores_has_own_load(const struct run_spec *spec, uint32_t group)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_found |= spec->loads[i].requests == NULL && spec->loads[i].client.target_group == group;
    }
    return is_found && spec_runs_programs(&spec->groups[group]);
}

/* By group: the load's target starts after it, directly or through others. */
static const bool *prerequisites_of(const struct run_spec *spec, const struct spec_load *load,
                                    struct arena *arena)
{
    bool *is_needed = arena_alloc_array(arena, spec->group_count + 1, sizeof(bool));
    is_needed[load->client.target_group] = true;
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            for (uint32_t i = 0; is_needed[at.group] && i < spec_dependency_count(at.part); i++) {
                const struct spec_dependency dependency = spec_dependency_at(spec, at.part, i);
                const uint32_t other = spec_group_of_service(spec, dependency.name);
                if (!dependency.is_optional && !is_needed[other]) {
                    is_needed[other] = has_grown = true;
                }
            }
        }
    }
    return is_needed;
}

const struct spec_load *stores_dependent(const struct run_spec *spec, uint32_t group,
                                         struct arena *arena)
{
    const bool is_store = spec->outage != NULL && stores_has_own_load(spec, group);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if ((load->must_reach != NULL && load->must_reach[group]) ||
            (is_store && load->requests != NULL && prerequisites_of(spec, load, arena)[group])) {
            return load;
        }
    }
    return NULL;
}

int64_t stores_observation(struct query *query, uint32_t cell, const char *group,
                           const char *suffix)
{
    char metric[PART_METRIC_SIZE];
    part_metric(PART_UNTESTED_GROUP, arena_printf(query->arena, "%s%s", group, suffix), metric);
    return query_highest(query, cell, metric);
}

/* This also shows calls that squall does not count, such as those on a Unix socket. */
static bool hurts_requests(struct query *query, uint32_t cell, const char *group)
{
    const struct run_spec *spec = query->asked->cells[cell].spec;
    const bool is_away =
        spec->outage != NULL && spec->outage->service != NULL &&
        spec_group_of_service(spec, spec->outage->service) == spec_group_of_service(spec, group);
    for (uint32_t i = 0; is_away && i < spec->load_count; i++) {
        const char *metric =
            arena_printf(query->arena, OUTAGE_METRIC_PREFIX "impact:%s", spec->loads[i].name);
        if (spec->loads[i].requests != NULL && query_highest(query, cell, metric) > IMPACT_NONE) {
            return true;
        }
    }
    return false;
}

bool stores_is_unreached(struct query *query, const char *group)
{
    int64_t reached = -1;
    for (uint32_t cell = 0; cell < query->asked->cell_count && reached <= 0; cell++) {
        reached = hurts_requests(query, cell, group)
                      ? 1
                      : max_i64(reached, stores_observation(query, cell, group, ""));
    }
    return reached == 0;
}
