/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports the availability estimates whose episodes contradict the assumed quorum, or that have a
 * load without any success. Such an estimate is withheld, unless the scenario accepts the cause. */
#include "analysis/doubt/estimate_reach.h"
#include "analysis/doubt/interference.h"
#include "analysis/doubt/speed_question.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/base.h"

#include <stdlib.h>
#include <string.h>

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
static const char *describe(struct arena *arena, const struct run_spec *spec,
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

/* cell, metric, the largest quorum that a seed has found */
static void take_quorum(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const unsigned long slot = strtoul(row->values[1].text + strlen(FLEET_METRIC_NEEDED), NULL, 10);
    if (slot > spec->fleet.node_group_count) {
        return;
    }
    const struct spec_node_group *group = slot == 0 ? NULL : &spec->fleet.node_groups[slot - 1];
    const struct interference interference = {
        .kind = INTERFERENCE_WRONG_QUORUM,
        .subject = spec->groups[group != NULL ? group->group : 0].name,
        .text = describe(&judging->outcome->arena, spec, group, (uint32_t)row->values[2].real)};
    judging_interference(judging, cell, &interference);
    judging->sums[cell].is_estimate_withheld |=
        judging_is_doubted(judging, cell, interference.kind);
}

/* cell, a load without a success */
static void take_failing_load(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const struct outcome_cell *runs = &judging->outcome->cells[cell];
    const char *name = row->values[1].text;
    if (!spec->fleet.is_asked || spec->fleet.estimator != SPEC_ESTIMATOR_DECOMPOSE ||
        runs->pass > 0 || estimate_warmup_ns(judging, cell) > 0 ||
        judging_accepts(judging, cell, INTERFERENCE_UNTESTED_LOAD, name)) {
        return;
    }
    const char *text =
        arena_printf(&judging->outcome->arena,
                     "no request of the load '%s' succeeded, so there is no estimate", name);
    judging_interference(
        judging, cell,
        &(struct interference){.kind = INTERFERENCE_UNTESTED_LOAD,
                               .subject = name,
                               .text = text,
                               .remedy = "check the target and the requests in 'load'"});
    judging->sums[cell].is_estimate_withheld = true;
}

void judge_quorums(struct judging *judging)
{
    bool has_fleet = false;
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        has_fleet = has_fleet || judging->asked->cells[i].spec->fleet.is_asked;
        if (speed_has_episodes(judging->asked->cells[i].spec)) {
            judge_estimate_reach(judging, i);
        }
    }
    if (has_fleet) {
        judging_ask(judging,
                    "SELECT cell_id, caller FROM call_count WHERE is_load=1 GROUP BY 1, 2 HAVING "
                    "sum(sent)>0 AND sum(ok)=0",
                    take_failing_load);
        judging_ask(judging,
                    "SELECT r.cell_id, m.name, max(m.value) FROM run r CROSS JOIN metric m "
                    "USING(run_id) WHERE m.name GLOB '" FLEET_METRIC_NEEDED "*' GROUP BY 1, 2",
                    take_quorum);
    }
}
