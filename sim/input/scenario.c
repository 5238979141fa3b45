/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A scenario keeps the tree as it was written (over its base), and compiles cells from it.
 *
 * Loading checks the file twice: as it stands, so that errors are reported with the paths that the
 * user wrote; and compiled, once for every value of every axis with the other axes at their first
 * value, so that what only shows in a cell is found too. That is the sum of the axes, not their
 * product. Errors that come again are dropped by the diag. */
#include "sim/input/scenario.h"

#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/input/about.h"
#include "sim/input/redaction.h"
#include "sim/input/scenario_overrides.h"
#include "sim/input/scenario_private.h"
#include "sim/input/table/access_log.h"
#include "sim/input/base_paths.h"
#include "sim/input/expand.h"
#include "sim/input/table/samples.h"
#include "sim/input/schema.h"
#include "sim/input/seeds.h"
#include "sim/input/system_files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define AXIS_VALUES_MAX 1000
#define SEEDS_DEFAULT   "1..100"

/* ------------------------------------------------------------------------------- axes, seeds */

const char *scenario_path_of_axis(const char *key)
{
    const size_t length = strcspn(key, "={");
    return length > 0 && key[length] == '=' ? key + length + 1 : key;
}

static bool read_axis(struct scenario *scenario, const struct yaml_node *key,
                      const struct yaml_node *value, struct diag *diag)
{
    if (scenario->axis_count == AXES_MAX) {
        return diag_error(diag, key->place, key->width, MISTAKE_TOO_MANY, "more than %d axes",
                          AXES_MAX);
    }
    if (value->kind != YAML_SEQUENCE || value->count == 0) {
        return diag_error(diag, value->place, value->width, MISTAKE_WRONG_TYPE,
                          "'%s' must be a list of the values to try", key->text);
    }
    if (value->count > AXIS_VALUES_MAX) {
        return diag_error(diag, value->place, value->width, MISTAKE_TOO_MANY, "more than %d values",
                          AXIS_VALUES_MAX);
    }
    const char *path = scenario_path_of_axis(key->text);
    bool is_name = strcmp(path, "name") == 0 || strcmp(path, "description") == 0;
    if (scenario_is_fixed(path) || is_name) {
        return diag_error(diag, key->place, key->width, MISTAKE_FIXED_KEY, "'%s' cannot be swept",
                          path);
    }
    struct err err = {0};
    const struct yaml_node *tree = /* the expansion has removed the keys that name files */
        system_files_have_path(path)
            ? scenario_with_written_system(scenario, scenario->tree, &scenario->arena)
            : scenario->tree;
    for (uint32_t index = 0; index < value->count; index++) {
        if (schema_set(path, tree, value->items[index], &scenario->arena, &err) == NULL) {
            return diag_error(diag, key->place, key->width, err_kind_or(&err, MISTAKE_INVALID_PATH),
                              "%s", err.text);
        }
    }
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        if (strcmp(scenario->axes[index].path, path) == 0) {
            return diag_error(diag, key->place, key->width, MISTAKE_DUPLICATE_KEY,
                              "'%s' is swept twice", path);
        }
    }
    const bool has_words = path != key->text;
    const size_t length = (size_t)(path - key->text);
    scenario->axes[scenario->axis_count++] = (struct scenario_axis){
        .path = path,
        .words = has_words ? arena_strndup(&scenario->arena, key->text, length - 1) : path,
        .place = key->place,
        .values = value->items,
        .value_count = value->count,
    };
    return true;
}

static void read_sweep(struct scenario *scenario, struct diag *diag)
{
    const struct yaml_node *sweep = yaml_find(scenario->tree, "sweep");
    if (sweep == NULL || sweep->kind != YAML_MAPPING) {
        return;
    }
    for (uint32_t index = 0; index < sweep->count; index++) {
        read_axis(scenario, sweep->keys[index], sweep->items[index], diag);
    }
}

/* The axis of a path; NULL after a report. */
static struct scenario_axis *find_axis(struct scenario *scenario, const struct yaml_node *path,
                                       struct diag *diag)
{
    const char *names[AXES_MAX];
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        names[index] = scenario->axes[index].path;
        if (strcmp(names[index], path->text) == 0) {
            return &scenario->axes[index];
        }
    }
    const char *nearest = text_nearest(path->text, names, scenario->axis_count);
    diag_error(diag, path->place, path->width, err_suggest(MISTAKE_UNKNOWN_AXIS, nearest),
               nearest != NULL ? "'%s' is not an axis of the sweep; did you mean '%s'?"
                               : "'%s' is not an axis of the sweep",
               path->text, nearest);
    return NULL;
}

/* Axes of one value (an override fixed them) go with any. */
static void read_zip(struct scenario *scenario, const struct yaml_node *paths, uint32_t zip,
                     struct diag *diag)
{
    const struct scenario_axis *first = NULL;
    for (uint32_t index = 0; index < paths->count; index++) {
        const struct yaml_node *path = paths->items[index];
        struct scenario_axis *axis =
            path->kind == YAML_SCALAR ? find_axis(scenario, path, diag) : NULL;
        if (axis == NULL) {
            continue;
        }
        if (axis->zip != 0) {
            diag_error(diag, path->place, path->width, MISTAKE_DUPLICATE_KEY,
                       "'%s' is zipped twice", axis->path);
        }
        axis->zip = zip;
        if (axis->value_count == 1) {
            continue;
        }
        first = first == NULL ? axis : first;
        if (axis->value_count != first->value_count) {
            diag_error(diag, path->place, path->width, MISTAKE_WRONG_LENGTH,
                       "'%s' has %" PRIu32 " values but '%s' has %" PRIu32
                       ": zipped axes need the same number",
                       axis->path, axis->value_count, first->path, first->value_count);
        }
    }
}

static void read_zips(struct scenario *scenario, struct diag *diag)
{
    const struct yaml_node *zips = yaml_find(scenario->tree, "zip");
    bool is_map = zips != NULL && zips->kind == YAML_MAPPING;
    for (uint32_t index = 0; is_map && index < zips->count; index++) {
        if (zips->items[index]->kind == YAML_SEQUENCE) {
            read_zip(scenario, zips->items[index], index + 1, diag);
        }
    }
}

/* `complete`: the checked tree. */
static void read_seeds(struct scenario *scenario, const struct yaml_node *complete,
                       struct diag *diag)
{
    const struct yaml_node *node = yaml_find(complete, "seeds");
    scenario->seeds = SEEDS_DEFAULT;
    if (node == NULL || node->is_bad) {
        return;
    }
    scenario->seeds_place = node->place;
    if (node->kind == YAML_SCALAR) {
        scenario->seeds = node->text;
    } else {
        scenario->seeds = arena_printf(&scenario->arena, "%s@%s", yaml_find(node, "count")->text,
                                       yaml_find(node, "first")->text);
    }
    struct seed_range *ranges = NULL;
    uint32_t range_count = 0;
    uint64_t seed_count = 0;
    struct err err = {0};
    if (!seeds_parse(scenario->seeds, &scenario->arena, &ranges, &range_count, &seed_count, &err)) {
        diag_error(diag, node->place, node->width, MISTAKE_INVALID_SEEDS, "%s", err.text);
        return;
    }
    switch (seeds_doubt(scenario->seeds, &err)) {
    case SEEDS_CLEAR:
        break;
    case SEEDS_LONE:
        diag_warn(diag, node->place, node->width, MISTAKE_AMBIGUOUS_SEEDS, "%s", err.text);
        break;
    case SEEDS_GROUPED:
        diag_demand(diag, node->place, node->width, MISTAKE_AMBIGUOUS_SEEDS, "%s", err.text);
        break;
    }
}

/* ------------------------------------------------------------------------------- loading */

static struct scenario *scenario_new(const char *file, const struct catalog *catalog)
{
    struct scenario *scenario = calloc(1, sizeof(*scenario));
    if (scenario == NULL) {
        machine_refused("out of memory (scenario)");
    }
    arena_init(&scenario->arena);
    scenario->file = arena_strdup(&scenario->arena, file);
    scenario->folder = scenario_folder_of(&scenario->arena, file);
    scenario->catalog = catalog;
    secrets_select(file);
    return scenario;
}

/* Takes the scenario; gives it back, or frees it and returns NULL. */
static struct scenario *finish(struct scenario *scenario, const struct yaml_node *tree,
                               uint32_t errors_before, struct diag *diag)
{
    tree = tree != NULL && scenario_check_root(tree, diag) ? scenario_resolve(scenario, tree, diag)
                                                           : NULL;
    tree = scenario_read_compose(scenario, tree, diag);
    if (tree != NULL) {
        scenario->tree = tree;
        const struct yaml_node *checked =
            schema_complete(schema_root(), tree, "", SCHEMA_FILL_ALL, &scenario->arena, diag);
        scenario->labels = yaml_find(checked, "labels");
        scenario->summary = about_summary(tree, &scenario->arena);
        read_seeds(scenario, checked, diag);
        read_sweep(scenario, diag);
        read_zips(scenario, diag);
        diag->ignores_effects = scenario->axis_count == 0;
        scenario_check_cells(scenario, diag);
        diag->ignores_effects = false;
        if (scenario->axis_count == 0) {
            diag_settle(diag);
        }
    }
    if (diag->count > errors_before) {
        scenario_free(scenario);
        return NULL;
    }
    return scenario;
}

struct scenario *scenario_load(const char *path, const struct catalog *catalog, struct diag *diag)
{
    return scenario_load_for(path, NULL, 0, catalog, diag);
}

struct scenario *scenario_load_for(const char *path, const char *const *sets, uint32_t set_count,
                                   const struct catalog *catalog, struct diag *diag)
{
    ASSERT(path != NULL);
    ASSERT(catalog != NULL);
    uint32_t before = diag->count;
    struct scenario *scenario = scenario_new(path, catalog);
    scenario->sets = sets;
    scenario->set_count = set_count;
    const struct yaml_node *tree = yaml_load(scenario->file, &scenario->arena, diag);
    return finish(scenario, tree, before, diag);
}

struct scenario *scenario_parse(const char *file, const char *text, size_t size,
                                const struct catalog *catalog, struct diag *diag)
{
    ASSERT(file != NULL);
    ASSERT(catalog != NULL);
    uint32_t before = diag->count;
    struct scenario *scenario = scenario_new(file, catalog);
    const char *copy = arena_strndup(&scenario->arena, text, size);
    const char *original = redaction_undo(file, copy, &scenario->arena);
    if (original != NULL && original != copy) {
        text = original;
        size = strlen(original);
    }
    const struct yaml_node *tree = yaml_parse(scenario->file, text, size, &scenario->arena, diag);
    return finish(scenario, tree, before, diag);
}

void scenario_free(struct scenario *scenario)
{
    if (scenario != NULL) {
        arena_release(&scenario->arena);
        free(scenario);
    }
}

/* ------------------------------------------------------------------------------- asking */

const char *scenario_file(const struct scenario *scenario)
{
    return scenario->file;
}

const struct catalog *scenario_catalog(const struct scenario *scenario)
{
    return scenario->catalog;
}

const char *scenario_label(const struct scenario *scenario, const char *key)
{
    const struct yaml_node *value = yaml_find(scenario->labels, key);
    return value == NULL ? NULL : value->text;
}

const char *scenario_summary(const struct scenario *scenario)
{
    return scenario->summary;
}

const char *scenario_former_name(const struct scenario *scenario)
{
    return about_text(scenario->tree, "formerName");
}

const char *scenario_seeds(const struct scenario *scenario, struct spec_place *place)
{
    if (place != NULL) {
        *place = scenario->seeds_place;
    }
    return scenario->seeds;
}

const struct scenario_axis *scenario_axes(const struct scenario *scenario, uint32_t *count)
{
    ASSERT(count != NULL);
    *count = scenario->axis_count;
    return scenario->axes;
}

const struct yaml_node *scenario_tree(const struct scenario *scenario)
{
    return scenario->own;
}

const struct yaml_node *scenario_expanded_tree(const struct scenario *scenario)
{
    return scenario->tree;
}

bool scenario_setting_parse(const struct scenario *scenario, const char *text, struct arena *arena,
                            struct scenario_setting *setting, struct diag *diag)
{
    ASSERT(text != NULL);
    ASSERT(setting != NULL);
    const char *file = arena_printf(arena, "--set %s", text);
    size_t size = strlen(text);
    diag_add_source(diag, file, text, size);
    struct spec_place place = {file, 1, 1};
    const char *equals = strchr(text, '=');
    if (equals == NULL || equals == text) {
        return diag_error(diag, place, 1, MISTAKE_INVALID_OVERRIDE,
                          "'%s' is not an override: write PATH=VALUE", text);
    }
    size_t path_size = (size_t)(equals - text);
    place.column = (uint32_t)path_size + 2;
    if (equals[1] == '\0') {
        return diag_error(
            diag, place, 1, MISTAKE_MISSING_VALUE,
            "'%s' has no value. If a shell variable should give it, export that first", text);
    }
    /* Blanks in place of the path keep the columns. */
    char *padded = arena_strdup(arena, text);
    memset(padded, ' ', path_size + 1);
    const struct yaml_node *value = yaml_parse(file, padded, size, arena, diag);
    if (value == NULL) {
        return false;
    }
    place.column = 1;
    const char *path = arena_strndup(arena, text, path_size);
    value = samples_take(value, scenario->folder, arena, diag);
    value = access_log_take(value, path, scenario->folder, arena, diag);
    *setting = (struct scenario_setting){path, place, value};
    return true;
}
