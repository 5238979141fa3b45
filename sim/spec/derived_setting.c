/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/derived_setting.h"

#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

void derived_setting_add(struct text *setting, struct derived_cost cost)
{
    char time[UNITS_BYTES];
    if (cost.request_ns == 0 && cost.start_ns == 0) {
        return;
    }
    text_printf(setting, "%s{group: %s, cpuPerRequest: %s",
                setting->length > 0 ? ", " : "system." SPEC_DERIVED_COSTS_KEY "=[", cost.group,
                units_format_duration(cost.request_ns, time, sizeof(time)));
    if (cost.start_ns > 0) {
        text_printf(setting, ", cpuPerStart: %s",
                    units_format_duration(cost.start_ns, time, sizeof(time)));
    }
    text_add(setting, "}");
}

const char *derived_setting_finish(struct text *setting, struct arena *arena)
{
    text_add(setting, setting->length > 0 ? "]" : "");
    return text_finish(setting, arena);
}

const char *derived_setting_of(const struct run_spec *spec, struct arena *arena)
{
    struct text setting;
    text_init(&setting);
    const struct spec_program *before = nullptr; /* copies share it */
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at); before = at.part->program) {
        const struct spec_program *program = spec_program_of(at.part);
        if (program->has_derived_costs && program != before) {
            derived_setting_add(&setting, (struct derived_cost){program->group_name,
                                                                program->cost_ns[COST_REQUEST],
                                                                program->cost_ns[COST_START]});
        }
    }
    return derived_setting_finish(&setting, arena);
}
