/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cells are counted like an odometer: the last axis turns fastest. In each cell the values of the
 * axes are set first, in their order, and the overrides after them, so that an override beside an
 * axis (a back-off beside a sweep of presets) holds in every cell. An override on the very path of
 * an axis fixes that axis instead: `--set system.nodes=3` picks the cell out of a sweep.
 *
 * Axes that are zipped turn together, in the place of the first of them; an override of one with
 * one of its values picks the values of the others that stand beside it.
 *
 * A label says what a cell is by names and numbers: a list of things that have names is shown by
 * them, and any other structure (a page of thresholds) not at all where the axes that it is zipped
 * with already say which value it is; else by its number, from 1, and its first key. So are texts
 * of more than LABEL_VALUE_MAX bytes. Values that have the same names are told apart by their
 * numbers. A key of `labels` that is zipped with other axes speaks for them all, as that is what it
 * is there for.
 *
 * Two cells that come out the same are an error: an axis then does nothing, which nobody wants. */
#include "sim/input/plan.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/input/case_memo.h"
#include "sim/input/json.h"
#include "sim/input/plan_check.h"
#include "sim/input/plan_text.h"
#include "sim/input/preset.h"
#include "sim/spec/threshold.h"

#include <string.h>

#define LABEL_VALUE_MAX 40 /* bytes */

/* What the cells are made of. */
struct grid {
    struct scenario_axis *axes;
    uint32_t axis_count;
    uint32_t *leaders; /* of each axis: the axis that it turns with, itself unless it is zipped */
    struct scenario_setting *settings; /* axes first, then the other overrides */
    uint32_t setting_count;
    const char **short_paths; /* of the axes, for labels */
    bool has_axes_given;      /* of an experiment, which counts all seeds and needs no gate */
    uint32_t *at;             /* of each axis: which of its values the settings have */
};

/* ------------------------------------------------------------------------------- axes */

/* The overrides; those on an axis fix it, the others follow the axes in grid->settings. */
static bool read_sets(struct plan *plan, const struct plan_options *options, struct grid *grid,
                      struct diag *diag)
{
    bool is_fine = true;
    for (uint32_t index = 0; index < options->set_count; index++) {
        struct scenario_setting setting;
        if (!scenario_setting_parse(plan->scenario, options->sets[index], &plan->arena, &setting,
                                    diag)) {
            is_fine = false;
            continue;
        }
        bool is_axis = false;
        for (uint32_t axis = 0; axis < grid->axis_count; axis++) {
            if (strcmp(grid->axes[axis].path, setting.path) == 0) {
                scenario_fix_axis(grid->axes, grid->axis_count, axis, &setting, &plan->arena);
                is_axis = true;
            }
        }
        if (!is_axis) {
            grid->settings[grid->setting_count++] = setting;
        }
    }
    return is_fine;
}

/* Does `path` end in `suffix`, at a point? */
static bool ends_in(const char *path, const char *suffix)
{
    size_t length = strlen(path);
    size_t own = strlen(suffix);
    if (own > length || strcmp(path + length - own, suffix) != 0) {
        return false;
    }
    return own == length || path[length - own - 1] == '.';
}

/* The shortest end of the path that no other axis shares. */
static const char *shorten(const struct grid *grid, uint32_t axis)
{
    const char *path = grid->axes[axis].words;
    const char *at = path + strlen(path);
    while (at > path) {
        at--;
        while (at > path && at[-1] != '.') {
            at--;
        }
        bool is_shared = false;
        for (uint32_t other = 0; other < grid->axis_count; other++) {
            is_shared = is_shared || (other != axis && ends_in(grid->axes[other].words, at));
        }
        if (!is_shared) {
            break;
        }
    }
    return at;
}

/* Of zipped axes the first that turns leads the others. */
static void find_leaders(struct plan *plan, struct grid *grid)
{
    grid->leaders = arena_alloc_array(&plan->arena, grid->axis_count + 1, sizeof(*grid->leaders));
    for (uint32_t index = 0; index < grid->axis_count; index++) {
        const struct scenario_axis *axis = &grid->axes[index];
        grid->leaders[index] = index;
        for (uint32_t before = index; before > 0 && axis->zip != 0; before--) {
            const struct scenario_axis *other = &grid->axes[before - 1];
            if (other->zip == axis->zip && other->value_count > 1 && axis->value_count > 1) {
                grid->leaders[index] = before - 1;
            }
        }
    }
}

/* An axis of the options, which are in the language of the scenario. */
static bool read_given(const struct plan *plan, const struct plan_axis *given, struct arena *arena,
                       struct scenario_axis *axis, struct diag *diag)
{
    ASSERT(given->value_count > 0);
    const struct yaml_node **values =
        arena_alloc_array(arena, given->value_count, sizeof(const struct yaml_node *));
    struct scenario_setting setting = {0};
    for (uint32_t i = 0; i < given->value_count; i++) {
        const char *text = arena_printf(arena, "%s=%s", given->path, given->values[i]);
        if (!scenario_setting_parse(plan->scenario, text, arena, &setting, diag)) {
            return false;
        }
        values[i] = setting.value;
    }
    *axis = (struct scenario_axis){.path = setting.path,
                                   .words = given->path,
                                   .place = setting.place,
                                   .values = values,
                                   .value_count = given->value_count};
    return true;
}

/* Those of the scenario, and behind them those of the options. */
static bool read_axes(struct plan *plan, const struct plan_options *options, struct grid *grid,
                      struct diag *diag)
{
    uint32_t own = 0;
    const struct scenario_axis *axes = scenario_axes(plan->scenario, &own);
    const uint32_t count = options->axis_count;
    struct scenario_axis *given = arena_alloc_array(&plan->arena, count + 1, sizeof(*given));
    for (uint32_t index = 0; index < count; index++) {
        if (!read_given(plan, &options->axes[index], &plan->arena, &given[index], diag)) {
            return false;
        }
    }
    grid->axes = arena_alloc_array(&plan->arena, own + count + 1, sizeof(*axes));
    for (uint32_t index = 0; index < own; index++) {
        bool is_given = false;
        for (uint32_t i = 0; i < count; i++) {
            is_given |= strcmp(given[i].path, axes[index].path) == 0;
        }
        if (!is_given) {
            grid->axes[grid->axis_count++] = axes[index];
        }
    }
    for (uint32_t index = 0; index < count; index++) {
        grid->axes[grid->axis_count++] = given[index];
    }
    return true;
}

/* An override that takes away the key of an axis takes away the axis. */
static bool drop_axes(struct plan *plan, const struct plan_options *options, struct grid *grid,
                      struct diag *diag)
{
    for (uint32_t index = 0; index < options->set_count; index++) {
        struct scenario_setting setting;
        if (!scenario_setting_parse(plan->scenario, options->sets[index], &plan->arena, &setting,
                                    diag)) {
            return false;
        }
        uint32_t kept = 0;
        for (uint32_t axis = 0; axis < grid->axis_count; axis++) {
            bool is_gone =
                yaml_is_removal(setting.value) && strcmp(grid->axes[axis].path, setting.path) == 0;
            grid->axes[kept] = grid->axes[axis];
            kept += is_gone ? 0 : 1;
        }
        grid->axis_count = kept;
    }
    return true;
}

static bool add_cases(struct plan *plan, const struct plan_options *options, struct diag *diag)
{
    struct scenario_setting *settings =
        arena_alloc_array(&plan->arena, options->set_count + 1, sizeof(*settings));
    for (uint32_t i = 0; i < options->set_count; i++) {
        if (!scenario_setting_parse(plan->scenario, options->sets[i], &plan->arena, &settings[i],
                                    diag)) {
            return false;
        }
    }
    plan->scenario =
        scenario_with_cases(plan->scenario, settings, options->set_count, &plan->arena, diag);
    return plan->scenario != NULL;
}

static bool make_grid(struct plan *plan, const struct plan_options *options, struct grid *grid,
                      struct diag *diag)
{
    *grid = (struct grid){.has_axes_given = options->axis_count > 0};
    if (!add_cases(plan, options, diag) || !read_axes(plan, options, grid, diag) ||
        !drop_axes(plan, options, grid, diag)) {
        return false;
    }
    uint32_t count = grid->axis_count;
    grid->setting_count = count;
    grid->settings =
        arena_alloc_array(&plan->arena, count + options->set_count + 1, sizeof(*grid->settings));
    if (!read_sets(plan, options, grid, diag)) {
        return false;
    }
    find_leaders(plan, grid);
    grid->at = arena_alloc_array(&plan->arena, count + 1, sizeof(*grid->at));
    grid->short_paths = arena_alloc_array(&plan->arena, count + 1, sizeof(*grid->short_paths));
    uint64_t cells = 1;
    for (uint32_t index = 0; index < count; index++) {
        const struct scenario_axis *axis = &grid->axes[index];
        grid->short_paths[index] = shorten(grid, index);
        grid->settings[index] = (struct scenario_setting){axis->path, axis->place, axis->values[0]};
        cells *= grid->leaders[index] == index ? axis->value_count : 1;
        if (cells > PLAN_CELLS_MAX) {
            return diag_error(diag, axis->place, (uint32_t)strlen(axis->path), MISTAKE_TOO_MANY,
                              "the sweep has more than %d configurations", PLAN_CELLS_MAX);
        }
    }
    plan->cell_count = (uint32_t)cells;
    return true;
}

/* ------------------------------------------------------------------------------- cells */

static const char *text_of_value(struct arena *arena, const struct yaml_node *value, bool is_flow)
{
    if (value->kind == YAML_SCALAR && !is_flow) {
        return value->text;
    }
    struct text text;
    text_init(&text);
    yaml_write_flow(value, &text);
    return text_finish(&text, arena);
}

/* "any+majority" for [{name: any, ...}, {name: majority, ...}], "any" for {name: any, ...}; NULL
 * when they have no names. */
static const char *names_of(struct arena *arena, const struct yaml_node *value)
{
    const char *names = "";
    const struct yaml_node *own = value->kind == YAML_MAPPING ? yaml_find(value, "name") : NULL;
    if (own != NULL && own->kind == YAML_SCALAR) {
        return own->text;
    }
    for (uint32_t i = 0; value->kind == YAML_SEQUENCE && i < value->count; i++) {
        const struct yaml_node *name = yaml_find(value->items[i], "name");
        if (name == NULL || name->kind != YAML_SCALAR) {
            return NULL;
        }
        names = arena_printf(arena, "%s%s%s", names, i == 0 ? "" : "+", name->text);
    }
    return *names == '\0' ? NULL : names;
}

/* Flow text of values in a label is for short ones: scalars, and lists of them. */
static bool is_simple(const struct yaml_node *value)
{
    bool is_list = value->kind == YAML_SEQUENCE;
    for (uint32_t i = 0; is_list && i < value->count; i++) {
        is_list = value->items[i]->kind == YAML_SCALAR;
    }
    return is_list || value->kind == YAML_SCALAR;
}

/* A value as labels show it; NULL for a structure without names, and for a long text. */
static const char *shown_value(struct arena *arena, const struct yaml_node *value)
{
    const char *names = names_of(arena, value);
    if (names != NULL || !is_simple(value)) {
        return names;
    }
    const char *text = text_of_value(arena, value, false);
    return strlen(text) <= LABEL_VALUE_MAX ? text : NULL;
}

static bool look_different(struct arena *arena, const struct yaml_node *left,
                           const struct yaml_node *right)
{
    const char *a = shown_value(arena, left);
    const char *b = shown_value(arena, right);
    return a != NULL && b != NULL && strcmp(a, b) != 0;
}

/* Does the axis, with those that turn with it, tell all its values apart by what is shown? */
static bool is_told(struct arena *arena, const struct grid *grid, uint32_t index)
{
    for (uint32_t i = 0; i < grid->axes[index].value_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            bool is_different = false;
            for (uint32_t other = 0; other < grid->axis_count && !is_different; other++) {
                const struct scenario_axis *axis = &grid->axes[other];
                is_different = grid->leaders[other] == grid->leaders[index] &&
                               look_different(arena, axis->values[i], axis->values[j]);
            }
            if (!is_different) {
                return false;
            }
        }
    }
    return true;
}

/* Does another value of the axis look like this one? */
static bool is_ambiguous(struct arena *arena, const struct grid *grid, uint32_t index,
                         const char *shown)
{
    const struct scenario_axis *axis = &grid->axes[index];
    for (uint32_t i = 0; i < axis->value_count; i++) {
        const char *other = i != grid->at[index] ? shown_value(arena, axis->values[i]) : NULL;
        if (other != NULL && strcmp(other, shown) == 0) {
            return true;
        }
    }
    return false;
}

/* What a label says of an axis; NULL: nothing. */
static const char *label_of(struct arena *arena, const struct grid *grid, uint32_t index)
{
    const char *shown = shown_value(arena, grid->settings[index].value);
    if (shown != NULL && !is_ambiguous(arena, grid, index, shown)) {
        return shown;
    }
    if (is_told(arena, grid, index)) {
        return shown;
    }
    if (shown != NULL) {
        return arena_printf(arena, "%s#%u", shown, grid->at[index] + 1);
    }
    const struct yaml_node *value = grid->settings[index].value;
    const bool has_keys = value->kind == YAML_MAPPING && value->count > 0;
    return arena_printf(arena, "#%u%s%s", grid->at[index] + 1, has_keys ? ":" : "",
                        has_keys ? value->keys[0]->text : "");
}

static bool is_label(const struct grid *grid, uint32_t index)
{
    return strncmp(grid->axes[index].path, "labels.", strlen("labels.")) == 0;
}

/* Does a swept key of `labels` say which value the axis has? */
static bool is_spoken_for(const struct grid *grid, uint32_t index)
{
    bool is_found = false;
    for (uint32_t i = 0; i < grid->axis_count; i++) {
        is_found = is_found || (is_label(grid, i) && grid->leaders[i] == grid->leaders[index]);
    }
    return is_found && !is_label(grid, index);
}

/* Label, parameters and overrides of the cell that the settings describe. */
static void describe_cell(struct plan *plan, const struct grid *grid, struct cell *cell)
{
    struct text label;
    struct text params;
    text_init(&label);
    text_init(&params);
    const char **sets = arena_alloc_array(&plan->arena, grid->axis_count + 1, sizeof(const char *));
    text_add(&params, "{");
    for (uint32_t index = 0; index < grid->axis_count; index++) {
        const struct scenario_setting *setting = &grid->settings[index];
        sets[index] = arena_printf(&plan->arena, "%s=%s", setting->path,
                                   text_of_value(&plan->arena, setting->value, true));
        if (scenario_is_override(&grid->axes[index])) {
            continue;
        }
        const char *value = text_of_value(&plan->arena, setting->value, false);
        const char *shown = is_spoken_for(grid, index) ? NULL : label_of(&plan->arena, grid, index);
        if (shown != NULL) {
            text_printf(&label, "%s%s=%s", label.length > 0 ? " " : "", grid->short_paths[index],
                        shown);
        }
        text_add(&params, index > 0 ? ", " : "");
        text_add_json(&params, setting->path);
        text_add(&params, ": ");
        json_add_scalar(&params, value);
    }
    text_add(&params, "}");
    cell->label = arena_one_line(&plan->arena, text_of(&label));
    cell->params_json = arena_strdup(&plan->arena, text_of(&params));
    cell->sets = sets;
    cell->set_count = grid->axis_count;
    const struct spec_group *first = cell->spec.group_count > 0 ? &cell->spec.groups[0] : NULL;
    cell->replicas = first != NULL ? first->count - first->spare_count : 0;
    text_release(&label);
    text_release(&params);
}

/* ------------------------------------------------------------------------------- expectations */

/* Bits of the verdicts that a text other than "all" (or "all") gives the cell. */
static uint32_t verdicts_of(const struct cell *cell, bool by_all)
{
    uint32_t verdicts = 0;
    for (uint32_t verdict = 0; verdict < SPEC_VERDICT_COUNT; verdict++) {
        const struct spec_verdict_cells *cells = &cell->spec.expect_verdicts[verdict];
        for (uint32_t index = 0; index < cells->count; index++) {
            const char *text = cells->texts[index];
            bool is_about =
                plan_is_all(text) ? by_all : !by_all && strstr(cell->label, text) != NULL;
            verdicts |= is_about ? 1u << verdict : 0;
        }
    }
    return verdicts;
}

/* What is said of some cells only: is it said of this one? */
static void expect_of_cell(struct cell *cell)
{
    uint32_t verdicts = verdicts_of(cell, false);
    cell->spec.verdicts_expected = verdicts != 0 ? verdicts : verdicts_of(cell, true);
    if (cell->spec.metastability.has_gate && cell->spec.verdicts_expected == 0) {
        cell->spec.verdicts_expected = 1u << SPEC_VERDICT_STABLE;
    }
    for (uint32_t index = 0; index < cell->spec.threshold_count; index++) {
        struct spec_threshold *threshold = &cell->spec.thresholds[index];
        threshold->is_elsewhere =
            threshold->cell != NULL && strstr(cell->label, threshold->cell) == NULL;
    }
}

/* The longest text of the scenario that is about the cell, else the sentence of its preset. */
static const char *explain_cell(const struct grid *grid, const struct cell *cell)
{
    static const char preset_key[] = "retry.preset";
    const struct spec_because *found = NULL;
    for (uint32_t index = 0; index < cell->spec.because_count; index++) {
        const struct spec_because *because = &cell->spec.because[index];
        const bool is_longer = found == NULL || strlen(because->cells) > strlen(found->cells);
        found = is_longer && strstr(cell->label, because->cells) != NULL ? because : found;
    }
    const struct preset *preset = NULL;
    for (uint32_t index = 0; index < grid->axis_count && found == NULL; index++) {
        const struct scenario_setting *setting = &grid->settings[index];
        if (ends_in(setting->path, preset_key) && setting->value->kind == YAML_SCALAR) {
            preset = preset_find(setting->value->text);
        }
    }
    return found != NULL ? found->text : preset != NULL ? preset->rule : "";
}

/* Complains when an earlier cell is the same. */
static bool check_new(const struct plan *plan, const struct grid *grid, uint32_t index,
                      struct map *seen, struct diag *diag)
{
    const struct cell *cell = &plan->cells[index];
    uint64_t key = hash_text(cell->spec.canonical);
    const uint64_t *found = map_find(seen, key);
    if (found == NULL) {
        map_put(seen, key, index);
        return true;
    }
    const struct cell *first = &plan->cells[*found];
    return strcmp(first->spec.canonical, cell->spec.canonical) != 0 ||
           diag_error(diag, grid->axes[0].place, (uint32_t)strlen(grid->axes[0].path),
                      MISTAKE_IDENTICAL_CONFIGURATIONS, "the cells '%s' and '%s' are identical",
                      first->label, cell->label);
}

/* Moves to the next cell. */
static void turn(const struct grid *grid)
{
    uint32_t *at = grid->at;
    for (uint32_t leader = grid->axis_count; leader > 0; leader--) {
        bool is_round = true;
        for (uint32_t index = 0; index < grid->axis_count; index++) {
            const struct scenario_axis *axis = &grid->axes[index];
            if (grid->leaders[index] == leader - 1) {
                at[index] = (at[index] + 1) % axis->value_count;
                grid->settings[index].value = axis->values[at[index]];
                is_round = at[index] == 0;
            }
        }
        if (!is_round) {
            return;
        }
    }
}

static bool make_cells(struct plan *plan, const struct grid *grid, bool is_whole, struct diag *diag)
{
    uint32_t before = diag->count;
    plan->cells = arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*plan->cells));
    struct case_memo memo = {0};
    struct map seen;
    map_init(&seen);
    for (uint32_t index = 0; index < plan->cell_count && diag->kept < DIAG_MAX; index++) {
        struct cell *cell = &plan->cells[index];
        if (scenario_compile_with(&memo, plan->scenario, grid->settings, grid->setting_count,
                                  &plan->arena, &cell->spec, diag)) {
            cell->spec.metastability.has_gate &= !grid->has_axes_given;
            describe_cell(plan, grid, cell);
            expect_of_cell(cell);
            cell->because = explain_cell(grid, cell);
            check_new(plan, grid, index, &seen, diag);
        }
        turn(grid);
    }
    map_release(&seen);
    diag_settle(diag);
    if (is_whole && diag->count == before) {
        plan_check_cells(plan, diag);
    }
    if (diag->count == before) {
        plan_find_others(plan, is_whole, diag);
    }
    return diag->count == before;
}

/* ------------------------------------------------------------------------------- plan */

static bool read_seeds(struct plan *plan, const struct plan_options *options, struct diag *diag)
{
    struct spec_place place = {0};
    const char *text = scenario_seeds(plan->scenario, &place);
    if (options->seeds != NULL) {
        text = options->seeds;
        place = (struct spec_place){"--seed", 0, 0};
    }
    struct err err = {0};
    if (!seeds_parse(text, &plan->arena, &plan->seeds, &plan->seed_range_count, &plan->seed_count,
                     &err)) {
        return diag_error(diag, place, 1, MISTAKE_INVALID_SEEDS, "%s", err.text);
    }
    plan->regressions = seeds_regressions(text, plan->seeds);
    if (options->seeds != NULL && seeds_doubt(text, &err) == SEEDS_GROUPED) {
        return diag_error(diag, place, 1, MISTAKE_AMBIGUOUS_SEEDS, "%s", err.text);
    }
    if (!options->is_quick || plan->seed_count <= PLAN_QUICK_SEEDS) {
        return true;
    }
    uint64_t left = PLAN_QUICK_SEEDS;
    uint32_t used = 0;
    while (left > 0) {
        struct seed_range *range = &plan->seeds[used++];
        range->count = range->count < left ? range->count : left;
        left -= range->count;
    }
    plan->seed_range_count = used;
    plan->seed_count = PLAN_QUICK_SEEDS;
    return true;
}

static bool make_canonical(struct plan *plan, const struct plan_options *options, struct diag *diag)
{
    plan->canonical = options->skips_text ? "" : plan_text(plan, options, diag);
    return plan->canonical != NULL;
}

bool plan_varies(const struct scenario *scenario, const struct plan_options *options,
                 const char *glob)
{
    bool is_found = false;
    for (uint32_t i = 0; i < options->set_count; i++) {
        is_found |= text_glob(glob, options->sets[i]);
    }
    for (uint32_t i = 0; i < options->axis_count; i++) {
        is_found |= text_glob(glob, options->axes[i].path);
    }
    uint32_t count = 0;
    const struct scenario_axis *axes = scenario_axes(scenario, &count);
    for (uint32_t i = 0; i < count; i++) {
        is_found |= text_glob(glob, axes[i].path);
    }
    return is_found;
}

bool plan_build(struct plan *plan, const struct scenario *scenario,
                const struct plan_options *options, struct diag *diag)
{
    ASSERT(plan != NULL);
    ASSERT(scenario != NULL);
    ASSERT(options != NULL);
    *plan = (struct plan){.scenario = scenario, .is_experiment = options->axis_count > 0};
    arena_init_lasting(&plan->arena);
    struct grid grid;
    bool has_seeds = read_seeds(plan, options, diag);
    /* A stored campaign may have been picked out of a sweep. */
    const bool is_whole =
        options->set_count == 0 && options->axis_count == 0 && !diag->ignores_demands;
    bool is_built = make_grid(plan, options, &grid, diag) &&
                    make_cells(plan, &grid, is_whole, diag) && make_canonical(plan, options, diag);
    if (!has_seeds || !is_built) {
        plan_release(plan);
        return false;
    }
    plan->name = plan->cells[0].spec.name;
    plan->id = sha256_of(plan->canonical, strlen(plan->canonical));
    return true;
}

void plan_release(struct plan *plan)
{
    ASSERT(plan != NULL);
    arena_release(&plan->arena);
    *plan = (struct plan){0};
}

uint64_t plan_seed(const struct plan *plan, uint64_t index)
{
    ASSERT(index < plan->seed_count);
    for (uint32_t range = 0; range < plan->seed_range_count; range++) {
        if (index < plan->seeds[range].count) {
            return plan->seeds[range].first + index;
        }
        index -= plan->seeds[range].count;
    }
    UNREACHABLE();
}

bool plan_find_seed(const void *plan, uint64_t seed, uint64_t *index)
{
    const struct plan *asked = plan;
    uint64_t before = 0;
    for (uint32_t i = 0; i < asked->seed_range_count; i++) {
        const struct seed_range *range = &asked->seeds[i];
        if (seed >= range->first && seed - range->first < range->count) {
            *index = before + (seed - range->first);
            return true;
        }
        before += range->count;
    }
    return false;
}
