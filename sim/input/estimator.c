/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A trial plan shows whether decompose applies, so its requirements are not repeated here. */
#include "sim/input/estimator.h"

#include "sim/input/convert.h"
#include "sim/input/inherited_test.h"
#include "sim/input/scenario_private.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/threshold.h"

#include <string.h>

const struct yaml_node *estimator_apply(const struct scenario *scenario,
                                        const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *keys = convert_at(tree, "availability");
    const bool is_automatic = convert_at(keys, "estimator") == NULL ||
                              text_is_same_word(convert_text(keys, "estimator"), "auto");
    /* Planned outages imply decompose, also in stored results. */
    if (!scenario->is_measured || keys == NULL || keys->kind != YAML_MAPPING || !is_automatic ||
        convert_at(keys, "rollouts") != NULL || convert_at(keys, "drains") != NULL) {
        return tree;
    }
    keys = convert_with(arena, keys, "estimator", yaml_scalar_new(arena, keys->place, "decompose"));
    return yaml_with(arena, tree, yaml_find_key(tree, "availability"), keys);
}

static bool is_measurable(const struct run_spec *spec, bool may_run_programs)
{
    const struct spec_fleet *fleet = &spec->fleet;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const char *method = spec->thresholds[i].estimate.method;
        if (method != NULL && strcmp(method, "decompose") != 0) {
            return false;
        }
    }
    /* No calculation reads these keys, so the user must be told to allow the programs. */
    const bool needs_episodes =
        fleet->episodes.place.line > 0 || fleet->episodes.validate_place.line > 0;
    return part_has_user_code(spec) && fleet->estimator == SPEC_ESTIMATOR_DECOMPOSE &&
           (may_run_programs || needs_episodes || !spec_has_programs(spec)) && fleet->is_asked &&
           fleet->correlation == 0 && fleet->services[0].failover_ns == 0;
}

/* One seed has all episodes that an estimate needs, and each takes real CPU time. The seeds of a
 * recipe were meant for its faults. */
static void choose_seeds(struct scenario *scenario, bool has_too_many, struct diag *diag)
{
    const struct yaml_node *seeds = yaml_find(scenario->tree, "seeds");
    if (yaml_find(scenario->own, "seeds") != NULL && has_too_many) {
        diag_warn(diag, seeds->place, seeds->width, MISTAKE_NO_EFFECT,
                  "an availability estimate needs only seed 1. For more, pass --seed or set "
                  "availability.episodes.count");
    }
    if (seeds == NULL || has_too_many) {
        scenario->seeds = "1";
    }
}

void estimator_choose(struct scenario *scenario, const struct plan_options *options,
                      bool may_run_programs, struct diag *diag)
{
    const bool is_asked = yaml_find(scenario->tree, "availability") != NULL ||
                          plan_varies(scenario, options, "availability*");
    for (uint32_t i = 0; i < scenario->axis_count; i++) {
        const char *path = scenario->axes[i].path;
        if (strcmp(path, "availability") == 0 || strcmp(path, "availability.estimator") == 0) {
            return; /* the axis would replace the choice in the stored text */
        }
    }
    struct plan_options cells_only = *options;
    struct plan plan;
    struct diag unread; /* the real plan reports the errors that remain */
    diag_init(&unread);
    unread.ignores_demands = true;
    cells_only.skips_text = true;
    scenario->is_measured = true;
    bool has_many_seeds = false;
    const bool is_planned = is_asked && plan_build(&plan, scenario, &cells_only, &unread);
    if (is_planned) {
        has_many_seeds = plan.seed_count > 1;
        for (uint32_t i = 0; i < plan.cell_count; i++) {
            has_many_seeds &= plan.cells[i].spec.fleet.episodes.is_count_automatic;
            scenario->is_measured &= is_measurable(&plan.cells[i].spec, may_run_programs);
        }
    } else {
        scenario->is_measured = false;
    }
    if (scenario->is_measured && scenario->axis_count > 0) {
        scenario_check_cells(scenario, &unread); /* also those that an override leaves out */
        scenario->is_measured = unread.count == 0;
    }
    if (scenario->is_measured && spec_has_programs(&plan.cells[0].spec)) {
        inherited_test_omit(scenario, &plan.cells[0].spec, options, diag);
    }
    if (is_planned) {
        plan_release(&plan);
    }
    /* Loading a sweep has noted the keys that a calculation would ignore. */
    if (scenario->is_measured && scenario->axis_count > 0) {
        map_clear(&diag->things);
        scenario_check_cells(scenario, diag);
    }
    if (estimator_apply(scenario, scenario->tree, &scenario->arena) != scenario->tree) {
        choose_seeds(scenario, has_many_seeds && options->seeds == NULL, diag);
    }
    diag_release(&unread);
}
