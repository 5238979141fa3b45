/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/computation_export.h"

#include "sim/core/world.h"
#include "sim/host/program/backlog.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

#include <stdio.h>
#include <string.h>

static void add_group(const struct world *world, const struct spec_group *group,
                      struct run_result *result)
{
    struct computation summary;
    backlog_summarize(world, group, &summary);
    for (enum computation_figure figure = 0; figure < COMPUTATION_FIGURES; figure++) {
        for (uint32_t level = 0; level < COMPUTATION_LEVELS; level++) {
            const int64_t value = summary.values[figure][level];
            const bool is_always = figure == COMPUTATION_CPU || figure == COMPUTATION_PEAK;
            if (value == 0 && (level > 0 || !is_always)) {
                break;
            }
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), COMPUTATION_METRIC "%s %u %s",
                           computation_figure_name(figure), level, group->name);
            result_add_metric(result, name, (double)value);
        }
    }
}

void computation_export(const struct world *world, struct run_result *result)
{
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        if (spec_runs_programs(at.part)) {
            add_group(world, at.part, result);
        }
    }
}

void computation_adopt(const struct run_result *arm, struct run_result *result)
{
    char prefix[RESULT_METRIC_SIZE];
    (void)snprintf(prefix, sizeof(prefix), COMPUTATION_METRIC "%s ",
                   computation_figure_name(COMPUTATION_PEAK));
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        struct result_metric *own = vec_at(&result->metrics, i);
        const bool is_peak = strncmp(own->name, prefix, strlen(prefix)) == 0;
        for (uint32_t k = 0; is_peak && k < arm->metrics.count; k++) {
            const struct result_metric *other = vec_at(&arm->metrics, k);
            if (strcmp(other->name, own->name) == 0 && other->value > own->value) {
                own->value = other->value;
            }
        }
    }
}
