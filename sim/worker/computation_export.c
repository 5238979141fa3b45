/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/computation_export.h"

#include "analysis/fleet/episode.h"
#include "sim/base/order.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/program/backlog.h"
#include "sim/host/usage.h"
#include "sim/spec/cluster.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"

#include <stdio.h>
#include <string.h>

static void add_figure(struct run_result *result, const char *figure, uint32_t level,
                       const char *group, int64_t value)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), COMPUTATION_METRIC "%s %u %s", figure, level, group);
    result_add_metric(result, name, (double)value);
}

/* With measured time, only the figures from COMPUTATION_LOCK_MAX to COMPUTATION_OVERLAPS can be
 * above 0. */
static void add_group(const struct world *world, const struct spec_group *group,
                      struct run_result *result)
{
    struct computation summary;
    backlog_summarize(world, group, &summary);
    for (enum computation_figure figure = 0; figure < COMPUTATION_FIGURES; figure++) {
        const bool is_always = !spec_program_of(group)->measures_cpu &&
                               (figure == COMPUTATION_CPU || figure == COMPUTATION_PEAK);
        if (summary.values[figure] != 0 || is_always) {
            add_figure(result, computation_figure_name(figure), computation_level_of(figure),
                       group->name, summary.values[figure]);
        }
    }
}

static void add_charges(const struct world *world, struct run_result *result)
{
    const struct usage *usage = world->usage;
    for (uint32_t i = 0; i < usage->group_count; i++) {
        const struct usage_group *group = &usage->groups[i];
        uint64_t ns = 0;
        for (uint32_t k = usage_first_measured(usage); k + 1 < usage->sample_count; k++) {
            ns += group->cpu_ns[k];
        }
        if (spec_program_of(world->nodes[group->first].group)->measures_cpu) {
            add_figure(result, COMPUTATION_CHARGED, 0, group->name, (int64_t)ns);
        }
    }
    if (usage->has_measured_cpu) {
        char metric[PART_METRIC_SIZE];
        part_metric(PART_UNTESTED_MEASUREMENT, "", metric);
        result_add_metric(result, metric, 1);
    }
}

void computation_export(const struct world *world, struct run_result *result)
{
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        if (spec_runs_programs(at.part)) {
            add_group(world, at.part, result);
        }
    }
    if (spec_measures_cpu(world->spec)) {
        add_charges(world, result);
    }
}

void computation_add_references(const struct cpu_reference references[2], struct run_result *result)
{
    for (uint32_t i = 0; i < 2; i++) {
        add_figure(result, COMPUTATION_REFERENCE, i, "", references[i].median_ns);
        add_figure(result, COMPUTATION_SPREAD, i, "", references[i].spread_thousandths);
    }
    add_figure(result, COMPUTATION_MACHINE, 0, "", references[0].machine);
}

static void adopt_figure(const struct run_result *arm, enum computation_figure figure,
                         struct run_result *result)
{
    char prefix[RESULT_METRIC_SIZE];
    (void)snprintf(prefix, sizeof(prefix), COMPUTATION_METRIC "%s ",
                   computation_figure_name(figure));
    for (uint32_t k = 0; k < arm->metrics.count; k++) {
        const struct result_metric *other = vec_at(&arm->metrics, k);
        if (strncmp(other->name, prefix, strlen(prefix)) != 0) {
            continue;
        }
        result_add_metric(result, other->name, other->value);
        for (uint32_t i = 0; i < result->metrics.count; i++) {
            struct result_metric *own = vec_at(&result->metrics, i);
            if (strcmp(other->name, own->name) == 0 && other->value > own->value) {
                own->value = other->value;
            }
        }
    }
}

void computation_adopt(const struct run_result *arm, struct run_result *result)
{
    adopt_figure(arm, COMPUTATION_PEAK, result);
    adopt_figure(arm, COMPUTATION_FIRST_PROBE, result);
    adopt_figure(arm, COMPUTATION_PROBE, result);
}

static bool exceeds(const struct run_result *result, enum computation_figure figure,
                    const char *group, int64_t ns)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), COMPUTATION_METRIC "%s %u %s",
                   computation_figure_name(figure), computation_level_of(figure), group);
    const struct result_metric *metric = result_find_metric(result, name);
    return metric != nullptr && metric->value > (double)ns;
}

const char *computation_find_overload(const struct run_spec *spec, const struct run_result *result,
                                      int64_t length_ns)
{
    int64_t timeout_ns = INT64_MAX;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const int64_t own_ns =
            min_i64(spec->loads[i].client.timeout_ns, spec->availability.p99_max_ns);
        timeout_ns =
            spec_load_is_closed(&spec->loads[i]) ? timeout_ns : min_i64(timeout_ns, own_ns);
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (exceeds(result, COMPUTATION_LATE, at.part->name, length_ns) &&
            exceeds(result, COMPUTATION_DELAY_MAX, at.part->name, timeout_ns)) {
            return at.part->name;
        }
    }
    return NULL;
}

void computation_add_overload(struct run_result *result, const char *group, double seconds)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), COMPUTATION_METRIC EPISODE_FIGURE_OVERLOAD " 0 %s", group);
    result_add_metric(result, name, 0);
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        struct result_metric *metric = vec_at(&result->metrics, i);
        metric->value += strcmp(metric->name, name) == 0 ? seconds : 0;
    }
}
