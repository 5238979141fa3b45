/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_derived_costs.h"

#include "sim/base/time.h"
#include "sim/input/language.h"
#include "sim/spec/cluster.h"

#include <string.h>

static const struct schema_key derived_cost_keys[] = {
    {.name = "group",
     .type = SCHEMA_HOST,
     .is_required = true,
     .description = "The group whose program has these costs, or 'main' without groups",
     .example = "api"},
    {.name = "cpuPerRequest",
     .type = SCHEMA_DURATION,
     .max = SPEC_COST_NS_MAX,
     .description = "As the option of the same name",
     .example = "20ms"},
    {.name = "cpuPerStart",
     .type = SCHEMA_DURATION,
     .max = SPEC_START_NS_MAX,
     .description = "As the option of the same name",
     .example = "2s"},
};
const struct schema_object derived_cost_object = OBJECT("derivedCost", derived_cost_keys);

static bool is_for(struct view entry, const char *name)
{
    const char *own = view_text(entry, "group");
    return own != nullptr && strcmp(own, name) == 0;
}

void build_derived_costs(struct view system, const struct spec_group *group,
                         struct spec_program *program)
{
    for (uint32_t i = 0; i < view_count(system, SPEC_DERIVED_COSTS_KEY); i++) {
        const struct view entry = view_item(system, SPEC_DERIVED_COSTS_KEY, i);
        if (is_for(entry, group->name) && !spec_has_cpu_costs(program)) {
            program->cost_ns[COST_REQUEST] = view_number(entry, "cpuPerRequest", 0);
            program->cost_ns[COST_START] = view_number(entry, "cpuPerStart", 0);
            program->has_derived_costs = spec_has_cpu_costs(program);
        }
    }
    program->group_name = group->name;
}

/* A saturated program computes for a real second in each simulated one, or longer on a busy host.
 */
void build_derived_costs_finish(struct build *build)
{
    struct run_spec *spec = build->spec;
    const struct view system = view_at(build->root, "system");
    for (uint32_t i = 0; i < view_count(system, SPEC_DERIVED_COSTS_KEY); i++) {
        const struct view entry = view_item(system, SPEC_DERIVED_COSTS_KEY, i);
        int64_t cpus = 0;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            const struct spec_program *program = spec_program_of(at.part);
            if (program->has_derived_costs && is_for(entry, program->group_name)) {
                cpus += (int64_t)at.part->count * spec_cpus(program);
            }
        }
        spec->cpu_limit_ns = time_add(spec->cpu_limit_ns, time_scale(spec->limit_ns, 2 * cpus, 1));
        const struct yaml_node *name = view_node(entry, "group");
        if (cpus == 0 && name != nullptr) {
            diag_warn(build->diag, name->place, name->width, MISTAKE_NO_EFFECT,
                      "these costs have no effect, because no group '%s' runs a program without "
                      "costs of its own; remove them",
                      name->text);
        }
    }
}
