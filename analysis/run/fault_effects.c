/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/fault_effects.h"

#include <stdio.h>

uint32_t fault_effects_add(const struct run_spec *spec, const struct fault_count *counts,
                           struct run_result *result)
{
    uint32_t effective = 0;
    for (uint32_t i = 0; i < spec->fault_count && i < RESULT_EFFECTS_MAX && counts != NULL; i++) {
        struct result_effect *effect = vec_push(&result->effects);
        effect->count = counts[i];
        result_copy_text(effect->name, sizeof(effect->name), spec->faults[i].name);
        effective += counts[i].changed > 0 ? 1 : 0;
    }
    return effective;
}

void fault_effects_add_power(const struct run_spec *spec, const struct power_count *counts,
                             struct run_result *result)
{
    for (uint32_t i = 0; i < spec->fault_count && counts != NULL; i++) {
        if (spec_is_power_loss(spec->faults[i].action)) {
            char name[RESULT_NAME_SIZE];
            (void)snprintf(name, sizeof(name), POWER_METRIC_UNSYNCED "%u", i);
            result_add_metric(result, name, (double)counts[i].unsynced);
            (void)snprintf(name, sizeof(name), POWER_METRIC_DISCARDED "%u", i);
            result_add_metric(result, name, (double)counts[i].discarded);
        }
    }
}
