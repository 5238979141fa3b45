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
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/input/about.h"
#include "sim/input/table/access_log.h"
#include "sim/input/base_paths.h"
#include "sim/input/build/build.h"
#include "sim/input/lint/discard.h"
#include "sim/input/edit.h"
#include "sim/input/lint/effect.h"
#include "sim/input/expand.h"
#include "sim/input/table/samples.h"
#include "sim/input/schema.h"
#include "sim/input/seeds.h"
#include "sim/input/version.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define AXES_MAX        16
#define AXIS_VALUES_MAX 1000
#define SEEDS_DEFAULT   "1..100"
#define OVERRIDE_WORDS  "--set" /* of an axis that stands for an override */

struct scenario {
    struct arena arena;
    const char *file;
    const char *folder;
    const char *base_text; /* replaces the content of the extended file; or NULL */
    const struct catalog *catalog;
    struct version version;         /* of the file, and of overrides */
    const struct yaml_node *own;    /* the file as parsed */
    const struct yaml_node *base;   /* in the newest language, with its defaults; or NULL */
    const struct yaml_node *tree;   /* as written, over its base, without `extends` */
    const struct yaml_node *labels; /* or NULL */
    const char *summary;
    const char *seeds;
    struct spec_place seeds_place;
    struct scenario_axis axes[AXES_MAX];
    uint32_t axis_count;
};

/* ------------------------------------------------------------------------------- files */

static const char *folder_of(struct arena *arena, const char *file)
{
    const char *slash = strrchr(file, '/');
    if (slash == NULL) {
        return ".";
    }
    return slash == file ? "/" : arena_strndup(arena, file, (size_t)(slash - file));
}

static const struct yaml_node *without(struct arena *arena, const struct yaml_node *tree,
                                       const char *key)
{
    const struct yaml_node *name = yaml_find_key(tree, key);
    return name == NULL ? tree : yaml_with(arena, tree, name, NULL);
}

static bool check_root(const struct yaml_node *tree, struct diag *diag)
{
    return tree->kind == YAML_MAPPING ||
           diag_error(diag, tree->place, tree->width, MISTAKE_WRONG_TYPE,
                      "a scenario must be a mapping of keys");
}

/* Reads the file that the tree extends; `base` is NULL when it extends none. False after a report.
 */
static bool load_base(struct scenario *scenario, const struct yaml_node *tree,
                      const struct yaml_node **loaded, struct diag *diag)
{
    const struct yaml_node *extends = yaml_find(tree, "extends");
    *loaded = NULL;
    if (extends == NULL) {
        return true;
    }
    if (extends->kind != YAML_SCALAR || extends->text[0] == '\0') {
        return diag_error(diag, extends->place, extends->width, MISTAKE_WRONG_TYPE,
                          "'extends' must be a file, such as 'base.yaml'");
    }
    bool is_plain = extends->text[0] == '/' || strcmp(scenario->folder, ".") == 0;
    const char *path =
        is_plain ? extends->text
                 : arena_printf(&scenario->arena, "%s/%s", scenario->folder, extends->text);
    uint32_t before = diag->count;
    const char *text = scenario->base_text;
    const struct yaml_node *base =
        text != NULL ? yaml_parse(path, text, strlen(text), &scenario->arena, diag)
                     : yaml_load(path, &scenario->arena, diag);
    if (base == NULL || !check_root(base, diag)) {
        if (diag->count > before) {
            diag_error(diag, extends->place, extends->width, MISTAKE_INVALID_BASE,
                       "cannot extend '%s'", path);
        }
        return false;
    }
    const struct yaml_node *second = yaml_find(base, "extends");
    if (second != NULL) {
        return diag_error(diag, second->place, second->width, MISTAKE_INVALID_BASE,
                          "a base scenario cannot itself use 'extends'");
    }
    *loaded = base;
    return true;
}

/* The tree over the one that it extends, both in the newest language. A file without a number has
 * that of the other one. NULL after a report. */
static const struct yaml_node *resolve(struct scenario *scenario, const struct yaml_node *tree,
                                       struct diag *diag)
{
    struct arena *arena = &scenario->arena;
    const struct yaml_node *base = NULL;
    uint32_t own = 0;
    uint32_t below = 0;
    if (!version_read(tree, &own, diag) || !load_base(scenario, tree, &base, diag) ||
        (base != NULL && !version_read(base, &below, diag))) {
        return NULL;
    }
    if (own == 0 && below == 0) {
        diag_error(diag, tree->place, tree->width, MISTAKE_MISSING_VERSION,
                   "the key 'squall' (the scenario format version) is missing: write 'squall: %d'",
                   VERSION_NEWEST);
    }
    below = below != 0 ? below : own != 0 ? own : VERSION_NEWEST;
    own = own != 0 ? own : below;
    scenario->version = version_of(own);
    diag->version = own;
    diag_set_version(diag, scenario->file, own);
    scenario->own = tree;
    tree = about_named(scenario->file, tree, arena);
    tree = samples_take(tree, scenario->folder, arena, diag);
    tree = access_log_take(tree, "", scenario->folder, arena, diag);
    tree = version_raise(&scenario->version, without(arena, tree, "extends"), arena, diag);
    if (base == NULL) {
        return tree;
    }
    const struct version version = version_of(below);
    diag_set_version(diag, base->place.file, below);
    base = samples_take(base, folder_of(arena, base->place.file), arena, diag);
    base = access_log_take(base, "", folder_of(arena, base->place.file), arena, diag);
    base = base_paths_rebase(base, scenario->folder,
                             folder_of(arena, yaml_find(scenario->own, "extends")->text), arena);
    base = version_raise(&version, about_inherited(base, tree, arena), arena, diag);
    scenario->base = version_fill_base(&version, base, arena);
    return yaml_overlay(arena, below != own ? scenario->base : base, tree, &expand_restart);
}

/* ------------------------------------------------------------------------------- axes, seeds */

/* Keys that neither a sweep nor an override may set. */
static bool is_fixed(const char *path)
{
    static const char *const keys[] = {"squall", "extends", "sweep",     "zip",
                                       "seeds",  "summary", "formerName"};
    size_t length = strcspn(path, ".[");
    for (uint32_t index = 0; index < ARRAY_COUNT(keys); index++) {
        if (strlen(keys[index]) == length && strncmp(keys[index], path, length) == 0) {
            return true;
        }
    }
    return false;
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
    const char *path = version_path_of_axis(key->text);
    bool is_name = strcmp(path, "name") == 0 || strcmp(path, "description") == 0;
    if (is_fixed(path) || is_name) {
        return diag_error(diag, key->place, key->width, MISTAKE_FIXED_KEY, "'%s' cannot be swept",
                          path);
    }
    struct err err = {0};
    for (uint32_t index = 0; index < value->count; index++) {
        if (schema_set(path, scenario->tree, value->items[index], &scenario->arena, &err) == NULL) {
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

/* ------------------------------------------------------------------------------- compiling */

/* The tree with settings applied. NULL after a report. */
/* A load has a rate or a utilization: setting one of them removes the other. */
static const struct yaml_node *without_rival(const struct yaml_node *tree, const char *path,
                                             struct arena *arena)
{
    const char *key = strrchr(path, '.');
    if (strncmp(path, "load.", 5) != 0 || key != strchr(path + 5, '.')) {
        return tree;
    }
    const char *rival = strcmp(key, ".rate") == 0          ? "utilization"
                        : strcmp(key, ".utilization") == 0 ? "rate"
                                                           : NULL;
    const char *name = arena_strndup(arena, path + 5, (size_t)(key - path - 5));
    const struct yaml_node *loads = yaml_find(tree, "load");
    const struct yaml_node *load = yaml_find(loads, name);
    if (rival == NULL || yaml_find(load, rival) == NULL || yaml_find(load, key + 1) == NULL) {
        return tree;
    }
    loads = yaml_with(arena, loads, yaml_find_key(loads, name), without(arena, load, rival));
    return yaml_with(arena, tree, yaml_find_key(tree, "load"), loads);
}

static const struct yaml_node *apply(const struct scenario *scenario, const struct yaml_node *tree,
                                     const struct scenario_setting *settings, uint32_t count,
                                     struct arena *arena, struct diag *diag)
{
    ASSERT(scenario != NULL);
    for (uint32_t index = 0; index < count; index++) {
        const struct scenario_setting *setting = &settings[index];
        struct err err = {0};
        const struct yaml_node *next = NULL;
        if (is_fixed(setting->path)) {
            err_input(&err, MISTAKE_FIXED_KEY, "'%s' cannot be set%s", setting->path,
                      strcmp(setting->path, "seeds") == 0 ? ": write '--seeds 1..20'"
                      : strcmp(setting->path, "sweep") == 0
                          ? ": set one of the swept keys to select its configurations"
                          : "");
        } else {
            next = schema_set(setting->path, tree, setting->value, arena, &err);
        }
        if (next == NULL) {
            diag_error(diag, setting->place, (uint32_t)strlen(setting->path),
                       err_kind_or(&err, MISTAKE_INVALID_PATH), "%s", err.text);
            return NULL;
        }
        tree = without_rival(next, setting->path, arena);
    }
    return tree;
}

/* Warns of what the settings discard on the way from `tree` to `last`. */
static void check_discards(const struct yaml_node *tree, const struct yaml_node *last,
                           const struct scenario_setting *settings, uint32_t count,
                           struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    for (uint32_t index = 0; index < count; index++) {
        const struct scenario_setting *setting = &settings[index];
        struct err err = {0};
        const struct yaml_node *next =
            schema_set(setting->path, tree, setting->value, &arena, &err);
        ASSERT(next != NULL);
        discard_check(&(struct discard_step){setting, tree, next, last}, &arena, diag);
        tree = next;
    }
    arena_release(&arena);
}

/* Expands and completes; errors go to the diag. */
static const struct yaml_node *fill(const struct scenario *scenario, const struct yaml_node *tree,
                                    enum expand_mode mode, struct arena *arena, struct diag *diag)
{
    bool is_all = mode == EXPAND_INHERITED;
    tree = version_fill(&scenario->version, tree, arena);
    tree = expand_tree(tree, mode, arena);
    return schema_complete(schema_root(), tree, "", is_all ? SCHEMA_FILL_ALL : SCHEMA_FILL_WRITTEN,
                           arena, diag);
}

/* The same with all options of the models. */
static const struct yaml_node *complete(const struct scenario *scenario,
                                        const struct yaml_node *tree, enum expand_mode mode,
                                        struct arena *arena, struct diag *diag)
{
    tree = fill(scenario, tree, mode, arena, diag);
    return build_options(tree, scenario->catalog, scenario->folder, arena, diag);
}

static bool has_many_models(const struct scenario *scenario)
{
    bool is_found = false;
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        const char *last = strrchr(scenario->axes[axis].path, '.');
        is_found = is_found || (last != NULL && strcmp(last, ".model") == 0);
    }
    return is_found;
}

static const char *print_tree(const struct yaml_node *tree, struct arena *arena)
{
    struct text text;
    text_init(&text);
    yaml_write(tree, &text);
    const char *result = arena_strdup(arena, text_of(&text));
    text_release(&text);
    return result;
}

bool scenario_compile(const struct scenario *scenario, const struct scenario_setting *settings,
                      uint32_t count, struct arena *arena, struct run_spec *spec, struct diag *diag)
{
    ASSERT(scenario != NULL);
    ASSERT(settings != NULL || count == 0);
    uint32_t before = diag->count;
    const struct yaml_node *tree = without(arena, scenario->tree, "sweep");
    tree = without(arena, tree, "zip");
    const struct yaml_node *file = without(arena, tree, "seeds");
    tree = apply(scenario, file, settings, count, arena, diag);
    if (tree == NULL) {
        return false;
    }
    const struct yaml_node *whole = complete(scenario, tree, EXPAND_INHERITED, arena, diag);
    build_spec(whole, scenario->catalog, scenario->folder, arena, spec, diag);
    if (diag->count > before) {
        return false;
    }
    if (diag->count == 0 && !diag->ignores_effects && !diag->ignores_demands) {
        check_discards(file, tree, settings, count, diag);
        effect_check(&(struct effect_cell){tree, whole, spec}, diag);
    }
    struct arena scratch;
    arena_init(&scratch);
    tree = complete(scenario, tree, EXPAND_WRITTEN, &scratch, diag);
    ASSERT(diag->count == before);
    spec->file = scenario->file;
    spec->canonical = print_tree(tree, arena);
    arena_release(&scratch);
    return true;
}

/* The first value of each axis. */
static void first_values(const struct scenario *scenario, struct scenario_setting *settings)
{
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        const struct scenario_axis *axis = &scenario->axes[index];
        settings[index] = (struct scenario_setting){axis->path, axis->place, axis->values[0]};
    }
}

void scenario_fix_axis(struct scenario_axis *axes, uint32_t count, uint32_t index,
                       const struct scenario_setting *setting, struct arena *arena)
{
    ASSERT(index < count);
    const struct scenario_axis fixed = axes[index];
    uint32_t *rows = arena_alloc_array(arena, fixed.value_count, sizeof(*rows));
    uint32_t row_count = 0;
    for (uint32_t row = 0; row < fixed.value_count && fixed.zip != 0; row++) {
        if (yaml_is_same(fixed.values[row], setting->value)) {
            rows[row_count++] = row;
        }
    }
    const struct yaml_node **values = arena_alloc_array(arena, 1, sizeof(const struct yaml_node *));
    values[0] = setting->value;
    axes[index].values = values;
    axes[index].value_count = 1;
    axes[index].place = setting->place;
    for (uint32_t other = 0; other < count && row_count > 0; other++) {
        struct scenario_axis *axis = &axes[other];
        if (other == index || axis->zip != fixed.zip || axis->value_count != fixed.value_count) {
            continue;
        }
        values = arena_alloc_array(arena, row_count, sizeof(const struct yaml_node *));
        for (uint32_t row = 0; row < row_count; row++) {
            values[row] = axis->values[rows[row]];
        }
        axis->values = values;
        axis->value_count = row_count;
    }
}

/* The sweep with the values that the axis has now. */
static const struct yaml_node *with_values(struct arena *arena, const struct yaml_node *sweep,
                                           const struct yaml_node *key,
                                           const struct scenario_axis *axis)
{
    const struct yaml_node **values =
        arena_alloc_array(arena, axis->value_count, sizeof(const struct yaml_node *));
    memcpy(values, axis->values, axis->value_count * sizeof(const struct yaml_node *));
    return yaml_with(arena, sweep, key,
                     yaml_sequence_new(arena, key->place, values, axis->value_count));
}

/* The tree without the path of a removed axis in its zips. */
static const struct yaml_node *without_zipped(struct arena *arena, const struct yaml_node *tree,
                                              const char *path)
{
    const struct yaml_node *zips = yaml_find(tree, "zip");
    if (zips == NULL) {
        return tree;
    }
    const struct yaml_node *kept = zips;
    for (uint32_t i = 0; i < zips->count; i++) {
        const struct yaml_node *paths = zips->items[i];
        const struct yaml_node **left =
            arena_alloc_array(arena, paths->count + 1, sizeof(const struct yaml_node *));
        uint32_t count = 0;
        for (uint32_t k = 0; k < paths->count; k++) {
            left[count] = paths->items[k];
            count += strcmp(paths->items[k]->text, path) != 0 ? 1 : 0;
        }
        kept = yaml_with(arena, kept, zips->keys[i],
                         count > 1 ? yaml_sequence_new(arena, paths->place, left, count) : NULL);
    }
    return yaml_with(arena, tree, yaml_find_key(tree, "zip"), kept->count > 0 ? kept : NULL);
}

/* Appends an axis of one value for each override that shares a top-level key with an axis. */
static const struct yaml_node *with_overrides(struct arena *arena, const struct yaml_node *sweep,
                                              const struct scenario_setting *settings,
                                              uint32_t count)
{
    const struct yaml_node *longer = sweep;
    for (uint32_t i = 0; i < count; i++) {
        const struct scenario_setting *setting = &settings[i];
        const size_t length = strcspn(setting->path, ".[");
        bool is_near = false;
        for (uint32_t k = 0; k < sweep->count; k++) {
            is_near |=
                strncmp(version_path_of_axis(sweep->keys[k]->text), setting->path, length) == 0;
        }
        if (is_near) {
            const char *key = arena_printf(arena, OVERRIDE_WORDS "=%s", setting->path);
            longer = yaml_with(arena, longer, yaml_scalar_new(arena, setting->place, key),
                               yaml_sequence_new(arena, setting->place, &setting->value, 1));
        }
    }
    return longer;
}

bool scenario_is_override(const struct scenario_axis *axis)
{
    return strcmp(axis->words, OVERRIDE_WORDS) == 0;
}

/* The first cell as written, with the sweep that the settings leave. NULL after a report. */
static const struct yaml_node *with_sweep(const struct scenario *scenario,
                                          const struct scenario_setting *settings, uint32_t count,
                                          bool repeats_overrides, struct arena *arena,
                                          struct diag *diag)
{
    ASSERT(scenario != NULL);
    ASSERT(settings != NULL || count == 0);
    struct scenario_axis axes[AXES_MAX];
    struct scenario_setting firsts[AXES_MAX];
    bool is_gone[AXES_MAX] = {false};
    memcpy(axes, scenario->axes, sizeof(axes));
    struct scenario_setting *others = arena_alloc_array(arena, count + 1, sizeof(*others));
    uint32_t other_count = 0;
    for (uint32_t index = 0; index < count; index++) {
        uint32_t axis = 0;
        while (axis < scenario->axis_count && strcmp(axes[axis].path, settings[index].path) != 0) {
            axis++;
        }
        bool is_removal = yaml_is_removal(settings[index].value);
        if (axis < scenario->axis_count && !is_removal) {
            scenario_fix_axis(axes, scenario->axis_count, axis, &settings[index], arena);
        } else {
            others[other_count++] = settings[index];
        }
        if (axis < scenario->axis_count) {
            is_gone[axis] = is_removal;
        }
    }
    const struct yaml_node *own = yaml_find(scenario->tree, "sweep"); /* a key for each axis */
    const struct yaml_node *sweep = own;
    const struct yaml_node *tree = without(arena, scenario->tree, "seeds");
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        firsts[axis] =
            (struct scenario_setting){axes[axis].path, axes[axis].place, axes[axis].values[0]};
        if (is_gone[axis]) {
            sweep = yaml_with(arena, sweep, own->keys[axis], NULL);
            tree = without_zipped(arena, tree, axes[axis].path);
        } else if (axes[axis].values != scenario->axes[axis].values) {
            sweep = with_values(arena, sweep, own->keys[axis], &axes[axis]);
        }
    }
    tree = apply(scenario, tree, firsts, scenario->axis_count, arena, diag);
    if (tree != NULL) {
        tree = apply(scenario, tree, others, other_count, arena, diag);
    }
    if (tree == NULL) {
        return NULL;
    }
    if (sweep != NULL) {
        sweep = repeats_overrides ? with_overrides(arena, sweep, others, other_count) : sweep;
        sweep = version_fill_sweep(&scenario->version, sweep, arena);
        tree =
            yaml_with(arena, tree, yaml_find_key(tree, "sweep"), sweep->count > 0 ? sweep : NULL);
    }
    return tree;
}

const char *scenario_as_written(const struct scenario *scenario,
                                const struct scenario_setting *settings, uint32_t count,
                                bool repeats_overrides, struct arena *arena)
{
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *tree =
        with_sweep(scenario, settings, count, repeats_overrides, arena, &diag);
    diag_release(&diag);
    ASSERT(tree != NULL);
    return print_tree(version_fill(&scenario->version, tree, arena), arena);
}

const char *scenario_canonical(const struct scenario *scenario,
                               const struct scenario_setting *settings, uint32_t count,
                               struct arena *arena, struct diag *diag)
{
    const uint32_t before = diag->count;
    const struct yaml_node *tree = with_sweep(scenario, settings, count, false, arena, diag);
    if (tree == NULL) {
        return NULL;
    }
    tree = fill(scenario, tree, EXPAND_WRITTEN, arena, diag);
    const struct yaml_node *whole =
        build_options(tree, scenario->catalog, scenario->folder, arena, diag);
    /* Another model does not know the options of the first one. */
    tree = has_many_models(scenario) ? tree : whole;
    return diag->count == before ? print_tree(tree, arena) : NULL;
}

/* Sets the axis, and what is zipped with it, to a value each. */
static void set_axis(const struct scenario *scenario, uint32_t index, uint32_t value,
                     struct scenario_setting *settings)
{
    for (uint32_t other = 0; other < scenario->axis_count; other++) {
        const struct scenario_axis *axis = &scenario->axes[other];
        bool is_meant =
            other == index || (axis->zip != 0 && axis->zip == scenario->axes[index].zip);
        if (is_meant && value < axis->value_count) {
            settings[other].value = axis->values[value];
        }
    }
}

/* Compiles the first cell, and every further value of each axis. What a plug-in may call is left to
 * the plan: an override can allow it. */
static void check_cells(const struct scenario *whole, struct diag *diag)
{
    struct catalog catalog = *whole->catalog;
    struct scenario own = *whole;
    const struct scenario *scenario = &own;
    struct arena arena;
    catalog.foreign_calls = NULL;
    own.catalog = &catalog;
    arena_init(&arena);
    struct scenario_setting settings[AXES_MAX];
    first_values(scenario, settings);
    struct run_spec spec;
    scenario_compile(scenario, settings, scenario->axis_count, &arena, &spec, diag);
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        const struct scenario_axis *axis = &scenario->axes[index];
        for (uint32_t value = 1; value < axis->value_count && diag->kept < DIAG_MAX; value++) {
            arena_reset(&arena);
            set_axis(scenario, index, value, settings);
            scenario_compile(scenario, settings, scenario->axis_count, &arena, &spec, diag);
        }
        set_axis(scenario, index, 0, settings);
    }
    arena_release(&arena);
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
    scenario->folder = folder_of(&scenario->arena, file);
    scenario->catalog = catalog;
    return scenario;
}

/* Takes the scenario; gives it back, or frees it and returns NULL. */
static struct scenario *finish(struct scenario *scenario, const struct yaml_node *tree,
                               uint32_t errors_before, struct diag *diag)
{
    tree = tree != NULL && check_root(tree, diag) ? resolve(scenario, tree, diag) : NULL;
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
        check_cells(scenario, diag);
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
    ASSERT(path != NULL);
    ASSERT(catalog != NULL);
    uint32_t before = diag->count;
    struct scenario *scenario = scenario_new(path, catalog);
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
    const struct yaml_node *tree = yaml_parse(scenario->file, text, size, &scenario->arena, diag);
    return finish(scenario, tree, before, diag);
}

struct scenario *scenario_parse_over(const char *file, const char *text, const char *base_text,
                                     const struct catalog *catalog, struct diag *diag)
{
    uint32_t before = diag->count;
    struct scenario *scenario = scenario_new(file, catalog);
    scenario->base_text = base_text;
    const struct yaml_node *tree =
        yaml_parse(scenario->file, text, strlen(text), &scenario->arena, diag);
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

const char *scenario_raise_path(const struct scenario *scenario, const char *path,
                                struct arena *arena)
{
    version_raise_setting(&scenario->version, &path, NULL, arena, NULL);
    return path;
}

uint32_t scenario_version(const struct scenario *scenario)
{
    return scenario->version.number;
}

const struct yaml_node *scenario_tree(const struct scenario *scenario)
{
    return scenario->own;
}

bool scenario_rewrite(const struct scenario *scenario, const char *text, struct text *out)
{
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    const struct yaml_node *tree =
        version_rewrite(&scenario->version, scenario->own, scenario->base, &arena, &diag);
    const bool is_rewritten = diag.count == 0 && edit_text(text, scenario->own, tree, out);
    diag_release(&diag);
    arena_release(&arena);
    return is_rewritten;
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
        return diag_error(diag, place, 1, MISTAKE_MISSING_VALUE, "'%s' has no value", text);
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
    version_raise_setting(&scenario->version, &setting->path, &setting->value, arena, diag);
    return true;
}
