/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/estimate_reach.h"

#include "analysis/doubt/interference.h"
#include "analysis/fleet/episode.h"
#include "analysis/outcome/downtime.h"
#include "sim/spec/http.h"
#include "sim/spec/pod.h"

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
static bool is_called(struct judging *judging, uint32_t cell, const char *name)
{
    return judging_sum(judging_select(judging, cell,
                                      "SELECT 4*total(coalesce(h.requests, h.bytes_sent)) > "
                                      "(SELECT total(sent) FROM call_count "
                                      "WHERE cell_id=?1 AND is_load=1) FROM run r CROSS JOIN hop h "
                                      "USING(run_id) WHERE r.cell_id=?1 "
                                      "AND h.callee=%s AND h.caller<>h.callee UNION ALL SELECT "
                                      "sent FROM call_count WHERE cell_id=?1 AND callee=%s",
                                      judging_sql_text(judging, name),
                                      judging_sql_text(judging, name))) > 0;
}

/* True for a monitor or a worker, such as Sentinel, which no request is meant to reach. */
static bool calls_needed_group(struct judging *judging, uint32_t cell, const char *name)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    bool is_found = false;
    struct judging_rows row =
        judging_select(judging, cell,
                       "SELECT DISTINCT h.callee FROM run r CROSS JOIN hop h USING(run_id) WHERE "
                       "r.cell_id=?1 AND h.is_load=0 AND h.caller=%s",
                       judging_sql_text(judging, name));
    while (judging_next(&row)) {
        for (uint32_t i = 0; i < spec->group_count; i++) {
            const struct spec_node_group *rates = spec_find_node_group(&spec->fleet, i);
            is_found |= (i == 0 || (rates != NULL && rates->needed > 0)) &&
                        strcmp(spec->groups[i].name, row.values[0].text) == 0;
        }
    }
    return is_found;
}

static bool is_reached(struct judging *judging, uint32_t cell, const struct spec_node_group *group)
{
    return group->needed > 0 || !group->is_observed || is_called(judging, cell, group->name) ||
           calls_needed_group(judging, cell, group->name) ||
           judging_sum(
               judging_select(judging, cell,
                              "SELECT count(*) FROM run r CROSS JOIN episode e USING(run_id) WHERE "
                              "r.cell_id=?1 AND e.class GLOB '*@%u' AND e.outage_ns>0",
                              group->group + 1)) > 0;
}

static int64_t highest(struct judging *judging, uint32_t cell, const char *metric)
{
    return judging_sum(
        judging_select(judging, cell,
                       "SELECT CAST(coalesce(max(m.value), 0) AS INTEGER) FROM run r CROSS JOIN "
                       "metric m USING(run_id) WHERE r.cell_id=?1 AND m.name='%s'",
                       metric));
}

int64_t estimate_warmup_ns(struct judging *judging, uint32_t cell)
{
    return judging->asked->cells[cell].spec->fleet.is_asked
               ? highest(judging, cell, EPISODE_METRIC_WARMUP)
               : 0;
}

static void withhold(struct judging *judging, uint32_t cell, const struct interference *doubt)
{
    judging_interference(judging, cell, doubt);
    judging->sums[cell].is_estimate_withheld |= judging_is_doubted(judging, cell, doubt->kind);
}

void judge_estimate_reach(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct arena *arena = &judging->outcome->arena;
    const char *path = estimate_probe_path(spec);
    for (uint32_t i = 0; i < spec->fleet.node_group_count; i++) {
        const struct spec_node_group *group = &spec->fleet.node_groups[i];
        if (!is_reached(judging, cell, group)) {
            const char *text = arena_printf(
                arena, "'%s' has failure rates, but the load never reached it%s%s", group->name,
                path != NULL ? ", and calls only the probe's path " : "", path != NULL ? path : "");
            withhold(judging, cell,
                     &(struct interference){.kind = INTERFERENCE_UNTESTED_GROUP,
                                            .subject = group->name,
                                            .text = text,
                                            .remedy =
                                                "add a request that needs it to 'load', or give "
                                                "it 'needed: 0' in availability.nodeGroups"});
        }
    }
    const int64_t unsteady_ns = highest(judging, cell, EPISODE_METRIC_UNSTEADY);
    if (unsteady_ns > 0) {
        const char *text = arena_printf(
            arena, "the error rate was still changing after %s without a failure of a node",
            downtime_words(arena, (double)unsteady_ns / 1e9));
        withhold(judging, cell,
                 &(struct interference){.kind = INTERFERENCE_NO_STEADY_STATE, .text = text});
    }
}
