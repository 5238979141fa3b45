/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/estimate_flaws.h"

#include "analysis/figures/loading.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/order.h"
#include "sim/spec/pod.h"

#include <stdlib.h>
#include <string.h>

static bool mentions(const char *text, const char *path)
{
    const char *at = strstr(text, path);
    return at != NULL && strchr(" '\"", at[strlen(path)]) != NULL;
}

static bool probes(const struct spec_program *program, const char *path)
{
    bool is_found = false;
    for (enum spec_probe_kind kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        const struct spec_entries probe = spec_probe_of(program, kind);
        for (uint32_t i = 0; i < probe.count; i++) {
            is_found |= mentions(probe.items[i].text, path);
        }
    }
    for (uint32_t i = 0; i < program->healthcheck.test.count; i++) {
        is_found |= mentions(program->healthcheck.test.items[i], path);
    }
    return is_found;
}

/* Users call the root too. */
static bool is_probed(const struct run_spec *spec, const char *path)
{
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        is_found |= spec_runs_programs(at.part) && probes(spec_program_of(at.part), path);
    }
    return is_found && strcmp(path, "/") != 0;
}

const char *estimate_probe_path(const struct run_spec *spec)
{
    const char *path = NULL;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        bool is_probe = load->request_count > 0;
        for (uint32_t k = 0; k < load->request_count; k++) {
            path = load->requests[k].path;
            is_probe &= is_probed(spec, path);
        }
        if (!is_probe) {
            return NULL;
        }
    }
    return path;
}

/* Keep-alives and probes are fewer than a quarter of the load's requests. */
static bool is_called(struct loading *loading, uint32_t cell, const char *name)
{
    return query_sum(query_select(loading->query, cell,
                                  "SELECT 4*total(coalesce(h.requests, h.bytes_sent)) > "
                                  "(SELECT total(sent) FROM call_count "
                                  "WHERE cell_id=?1 AND is_load=1) FROM run r CROSS JOIN hop h "
                                  "USING(run_id) WHERE r.cell_id=?1 "
                                  "AND h.callee=%s AND h.caller<>h.callee UNION ALL SELECT "
                                  "sent FROM call_count WHERE cell_id=?1 AND callee=%s",
                                  query_literal(loading->query, name),
                                  query_literal(loading->query, name))) > 0;
}

/* True for a monitor or a worker, such as Sentinel, which no request is meant to reach. */
static bool calls_needed_group(struct loading *loading, uint32_t cell, const char *name)
{
    const struct run_spec *spec = loading->asked->cells[cell].spec;
    bool is_found = false;
    struct query_rows row =
        query_select(loading->query, cell,
                     "SELECT DISTINCT h.callee FROM run r CROSS JOIN hop h USING(run_id) WHERE "
                     "r.cell_id=?1 AND h.is_load=0 AND h.caller=%s",
                     query_literal(loading->query, name));
    while (query_next(&row)) {
        for (uint32_t i = 0; i < spec->group_count; i++) {
            const struct spec_node_group *rates = spec_find_node_group(&spec->fleet, i);
            is_found |= (i == 0 || (rates != NULL && rates->needed > 0)) &&
                        strcmp(spec->groups[i].name, row.values[0].text) == 0;
        }
    }
    return is_found;
}

static bool is_reached(struct loading *loading, uint32_t cell, const struct spec_node_group *group)
{
    return group->needed > 0 || !group->is_observed || is_called(loading, cell, group->name) ||
           calls_needed_group(loading, cell, group->name) ||
           query_sum(
               query_select(loading->query, cell,
                            "SELECT count(*) FROM run r CROSS JOIN episode e USING(run_id) WHERE "
                            "r.cell_id=?1 AND e.class GLOB '*@%u' AND e.outage_ns>0",
                            group->group + 1)) > 0;
}

/* A scenario that accepts discarded episodes still needs some that measure. */
static bool is_accepted(const struct loading *loading, const struct estimate_flaw *flaw)
{
    return flaw->kind != INTERFERENCE_DISCARDED_EPISODES &&
           spec_accepts(loading->asked->cells[flaw->cell].spec,
                        interference_row_of(flaw->kind)->word, flaw->subject);
}

static void add_flaw(struct loading *loading, struct estimate_flaw flaw)
{
    vec_append(&loading->figures->flaws, &flaw);
    struct standing *estimate = &loading->outcome_cells[flaw.cell].estimate;
    if (!standing_is_withdrawn(*estimate) && !is_accepted(loading, &flaw)) {
        *estimate = standing_withdrawn_by(interference_row_of(flaw.kind)->word);
    }
}

static void review_episodes(struct loading *loading, uint32_t cell)
{
    const struct spec_fleet *fleet = &loading->asked->cells[cell].spec->fleet;
    for (uint32_t i = 0; i < fleet->node_group_count; i++) {
        const struct spec_node_group *group = &fleet->node_groups[i];
        if (!is_reached(loading, cell, group)) {
            add_flaw(loading, (struct estimate_flaw){cell, INTERFERENCE_UNTESTED_GROUP,
                                                     .subject = group->name});
        }
    }
    const int64_t unsteady_ns =
        max_i64(query_highest(loading->query, cell, EPISODE_METRIC_UNSTEADY), 0);
    if (unsteady_ns > 0) {
        add_flaw(loading, (struct estimate_flaw){cell, INTERFERENCE_NO_STEADY_STATE, "",
                                                 .unsteady_ns = unsteady_ns});
    }
    if (query_sum(query_select(loading->query, cell,
                               "SELECT count(*)>0 AND total(e.struck)=0 FROM run r CROSS JOIN "
                               "episode e USING(run_id) WHERE r.cell_id=?1")) > 0) {
        add_flaw(loading,
                 (struct estimate_flaw){cell, INTERFERENCE_DISCARDED_EPISODES, .subject = ""});
    }
    loading->cells[cell].warmup_ns =
        max_i64(query_highest(loading->query, cell, EPISODE_METRIC_WARMUP), 0);
}

/* cell, a load without a success. A longer warm-up shows that it succeeded in the episodes. */
static void take_failing_load(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    const struct estimate_flaw flaw = {cell, INTERFERENCE_UNTESTED_LOAD,
                                       .subject = query_text(loading->query, row->values[1].text)};
    if (asked_has_episodes(loading->asked->cells[cell].spec) &&
        loading->outcome->cells[cell].pass == 0 && loading->cells[cell].warmup_ns == 0 &&
        !is_accepted(loading, &flaw)) {
        add_flaw(loading, flaw);
    }
}

/* cell, metric, the largest quorum that a seed has found */
static void take_quorum(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = loading->asked->cells[cell].spec;
    const unsigned long slot = strtoul(row->values[1].text + strlen(FLEET_METRIC_NEEDED), NULL, 10);
    if (slot > spec->fleet.node_group_count) {
        return;
    }
    const struct spec_node_group *group = slot == 0 ? NULL : &spec->fleet.node_groups[slot - 1];
    add_flaw(loading,
             (struct estimate_flaw){cell, INTERFERENCE_WRONG_QUORUM,
                                    .subject = spec->groups[group != NULL ? group->group : 0].name,
                                    .group = group, .needed = (uint32_t)row->values[2].real});
}

void load_estimate_flaws(struct loading *loading)
{
    bool has_episodes = false;
    for (uint32_t i = 0; i < loading->asked->cell_count; i++) {
        if (asked_has_episodes(loading->asked->cells[i].spec)) {
            has_episodes = true;
            review_episodes(loading, i);
        }
    }
    if (has_episodes) {
        loading_ask(loading,
                    "SELECT cell_id, caller FROM call_count WHERE is_load=1 GROUP BY 1, 2 HAVING "
                    "sum(sent)>0 AND sum(ok)=0",
                    take_failing_load);
        loading_ask(loading,
                    "SELECT r.cell_id, m.name, max(m.value) FROM run r CROSS JOIN metric m "
                    "USING(run_id) WHERE m.name GLOB '" FLEET_METRIC_NEEDED "*' GROUP BY 1, 2",
                    take_quorum);
    }
}
