/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Some defaults depend on other keys: the key count depends on the workload type, and a retry
 * preset sets a whole client. A text with the first cell's defaults freezes them for all cells of a
 * sweep. So each candidate text is loaded again, and the first one that gives the same cells wins:
 *
 *   1. all defaults of the first cell
 *   2. only the defaults that all cells share
 *   3. no defaults
 *   4. no defaults, and overrides that an axis would replace are repeated behind the axes
 *
 * The check compares whole cells, so it needs no list of dependent defaults. */
#include "sim/input/plan_text.h"

#include "sim/base/text.h"
#include "sim/input/outages.h"

#include <string.h>

static bool has_same_cells(const struct plan *plan, const char *text)
{
    static const struct plan_options options = {.skips_text = true};
    struct diag diag;
    struct plan again;
    diag_init(&diag);
    diag.ignores_demands = true;
    struct scenario *scenario = scenario_parse(scenario_file(plan->scenario), text, strlen(text),
                                               scenario_catalog(plan->scenario), &diag);
    bool is_same = scenario != NULL && plan_build(&again, scenario, &options, &diag);
    if (is_same) {
        is_same = again.cell_count == plan->cell_count;
        for (uint32_t i = 0; is_same && i < plan->cell_count; i++) {
            is_same = strcmp(plan->cells[i].spec.canonical, again.cells[i].spec.canonical) == 0;
        }
        plan_release(&again);
    }
    scenario_free(scenario);
    diag_release(&diag);
    return is_same;
}

/* Returns `filled` without the defaults that differ in `cell`; NULL if all of it is such a default.
 * `written` is the same place in the scenario without defaults. It and `cell` may be NULL. */
/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth of a tree */
static const struct yaml_node *keep_shared(const struct yaml_node *filled,
                                           const struct yaml_node *written,
                                           const struct yaml_node *cell, struct arena *arena)
{
    if (cell != NULL && yaml_is_same(filled, cell)) {
        return filled;
    }
    if (written == NULL || cell == NULL || written->kind != filled->kind ||
        cell->kind != filled->kind || filled->kind == YAML_SCALAR) {
        return written;
    }
    const struct yaml_node *kept = filled;
    if (filled->kind == YAML_MAPPING) {
        for (uint32_t i = 0; i < filled->count; i++) {
            const char *key = filled->keys[i]->text;
            const struct yaml_node *value =
                keep_shared(filled->items[i], yaml_find(written, key), yaml_find(cell, key), arena);
            kept =
                value == filled->items[i] ? kept : yaml_with(arena, kept, filled->keys[i], value);
        }
        return kept;
    }
    if (written->count != filled->count || cell->count != filled->count) {
        return written;
    }
    for (uint32_t i = 0; i < filled->count; i++) {
        const struct yaml_node *item =
            keep_shared(filled->items[i], written->items[i], cell->items[i], arena);
        kept = item == filled->items[i] ? kept : yaml_with_item(arena, kept, i, item);
    }
    return kept;
}

static const char *with_shared_defaults(struct plan *plan, const char *filled, const char *written)
{
    struct arena arena;
    struct text text;
    arena_init(&arena);
    text_init(&text);
    const struct yaml_node *tree = yaml_parse_own(filled, &arena);
    const struct yaml_node *bare = yaml_parse_own(written, &arena);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        struct arena scratch;
        arena_init(&scratch);
        tree = keep_shared(tree, bare, yaml_parse_own(plan->cells[i].spec.canonical, &scratch),
                           &arena);
        arena_release(&scratch); /* the result has no node of the cell */
    }
    yaml_write(tree, &text);
    const char *result = text_finish(&text, &plan->arena);
    arena_release(&arena);
    return result;
}

const char *plan_text(struct plan *plan, const struct plan_options *options, struct diag *diag)
{
    const struct scenario *scenario = plan->scenario;
    const uint32_t count = options->set_count;
    struct scenario_setting *settings =
        arena_alloc_array(&plan->arena, count + 1, sizeof(*settings));
    for (uint32_t i = 0; i < count; i++) {
        if (!scenario_setting_parse(scenario, options->sets[i], &plan->arena, &settings[i], diag)) {
            return NULL;
        }
    }
    uint32_t axis_count = 0;
    const struct scenario_axis *axes = scenario_axes(scenario, &axis_count);
    const char *filled = scenario_canonical(scenario, settings, count, &plan->arena, diag);
    /* The axes of an experiment are not part of the text. No default depends on the case. */
    if (filled == NULL || axis_count == 0 || plan->is_experiment ||
        (axis_count == 1 && strcmp(axes[0].path, OUTAGES_CASE_PATH) == 0)) {
        return filled;
    }
    /* A text of the last kind stays as it is, so that merged results keep the text of shards. */
    const bool is_written = scenario_is_override(&axes[axis_count - 1]);
    if (!is_written && has_same_cells(plan, filled)) {
        return filled;
    }
    const char *written = scenario_as_written(scenario, settings, count, false, &plan->arena);
    const char *shared = with_shared_defaults(plan, filled, written);
    if (!is_written && has_same_cells(plan, shared)) {
        return shared;
    }
    if (has_same_cells(plan, written)) {
        return written;
    }
    written = scenario_as_written(scenario, settings, count, true, &plan->arena);
    if (has_same_cells(plan, written)) {
        return written;
    }
    diag_warn(diag, axes[0].place, 1, MISTAKE_INEXACT_SWEEP,
              "this sweep cannot be stored exactly; replay its runs from the scenario file, not "
              "from the results");
    return filled;
}
