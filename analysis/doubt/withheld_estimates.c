/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports each flaw of an availability estimate as a doubt. analysis/figures/estimate_flaws.h has
 * the rule. */
#include "analysis/doubt/interference.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/estimate_flaws.h"
#include "sim/base/base.h"

static const char *needed_text(struct arena *arena, uint32_t needed, uint32_t nodes)
{
    if (needed == 1) {
        return "any";
    }
    if (needed == nodes / 2 + 1) {
        return "majority";
    }
    return needed == nodes ? "all" : arena_printf(arena, "%u", needed);
}

/* `group` is NULL for the first group. */
static const char *describe_quorum(struct arena *arena, const struct run_spec *spec,
                                   const struct spec_node_group *group, uint32_t needed)
{
    const struct spec_service *service = &spec->fleet.services[0];
    const uint32_t assumed = group != NULL ? group->needed : service->needed;
    const uint32_t nodes = group != NULL ? group->nodes : spec->fleet.machines;
    const char *value = needed_text(arena, needed, nodes);
    const char *setting =
        group != NULL
            ? arena_printf(arena, "`needed: %s` for this group in availability.nodeGroups", value)
        : needed == 0
            ? "no value of availability.services, because the load does not depend on this group"
            : arena_printf(arena, "`availability.services: [{name: %s, needed: %s}]`",
                           service->name, value);
    return arena_printf(
        arena,
        "the estimate assumes that the service needs %u of the %u nodes of '%s', but %s with %u, "
        "which supports %s",
        assumed, nodes, spec->groups[group != NULL ? group->group : 0].name,
        needed < assumed ? "requests succeeded" : "no request succeeded",
        needed < assumed ? needed : needed - 1, setting);
}

static struct interference doubt_of(struct arena *arena, const struct run_spec *spec,
                                    const struct estimate_flaw *flaw)
{
    struct interference doubt = {.kind = flaw->kind, .subject = flaw->subject};
    if (flaw->kind == INTERFERENCE_UNTESTED_GROUP) {
        const char *path = estimate_probe_path(spec);
        doubt.text = arena_printf(
            arena, "'%s' has failure rates, but the load never reached it%s%s", flaw->subject,
            path != NULL ? ", and calls only the probe's path " : "", path != NULL ? path : "");
        doubt.remedy = "add a request that needs it to 'load', or give it 'needed: 0' in "
                       "availability.nodeGroups";
    } else if (flaw->kind == INTERFERENCE_NO_STEADY_STATE) {
        doubt.text = arena_printf(
            arena, "the error rate was still changing after %s without a failure of a node",
            downtime_words(arena, (double)flaw->unsteady_ns / 1e9));
    } else if (flaw->kind == INTERFERENCE_UNTESTED_LOAD) {
        doubt.text = arena_printf(
            arena, "no request of the load '%s' succeeded, so there is no estimate", flaw->subject);
        doubt.remedy = "check the target and the requests in 'load'";
    } else if (flaw->kind == INTERFERENCE_DISCARDED_EPISODES) {
        doubt.text = "every episode ended before its failure or repair, so there is no estimate";
        doubt.remedy = "repair this configuration or remove it";
    } else {
        ASSERT(flaw->kind == INTERFERENCE_WRONG_QUORUM);
        doubt.text = describe_quorum(arena, spec, flaw->group, flaw->needed);
    }
    return doubt;
}

void judge_estimate_flaws(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->figures->flaws.count; i++) {
        const struct estimate_flaw *flaw = vec_at(&judging->figures->flaws, i);
        const struct interference doubt =
            doubt_of(&judging->outcome->arena, judging->asked->cells[flaw->cell].spec, flaw);
        judging_interference(judging, flaw->cell, &doubt);
    }
}
