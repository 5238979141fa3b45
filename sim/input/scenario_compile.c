/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the settings of a cell to a scenario, and compiles it to a run spec or to its
 * normalised text. */
#include "sim/input/scenario_private.h"

#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/input/base_paths.h"
#include "sim/input/build/build.h"
#include "sim/input/case_memo.h"
#include "sim/input/compose/system.h"
#include "sim/input/system_files.h"
#include "sim/input/convert.h"
#include "sim/input/cpu_costs.h"
#include "sim/input/estimator.h"
#include "sim/input/expand.h"
#include "sim/input/lint/discard.h"
#include "sim/input/lint/effect.h"
#include "sim/input/outages.h"
#include "sim/input/schema.h"
#include "sim/input/secret_places.h"
#include "sim/input/table/access_log.h"
#include "sim/spec/outage_test.h"

#include <string.h>

#define OVERRIDE_WORDS "--set" /* of an axis that stands for an override */

const struct yaml_node *scenario_without(struct arena *arena, const struct yaml_node *tree,
                                         const char *key)
{
    const struct yaml_node *name = yaml_find_key(tree, key);
    return name == NULL ? tree : yaml_with(arena, tree, name, NULL);
}

/* Keys that neither a sweep nor an override may set. */
bool scenario_is_fixed(const char *path)
{
    static const char *const keys[] = {"squall", "extends", "sweep",      "zip",
                                       "seeds",  "summary", "formerName", "captions"};
    size_t length = strcspn(path, ".[");
    for (uint32_t index = 0; index < ARRAY_COUNT(keys); index++) {
        if (strlen(keys[index]) == length && strncmp(keys[index], path, length) == 0) {
            return true;
        }
    }
    return false;
}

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
    loads =
        yaml_with(arena, loads, yaml_find_key(loads, name), scenario_without(arena, load, rival));
    return yaml_with(arena, tree, yaml_find_key(tree, "load"), loads);
}

/* Applies the settings on which the groups of the Compose files depend, or all the others. */
static const struct yaml_node *apply_some(const struct scenario *scenario,
                                          const struct yaml_node *tree,
                                          const struct scenario_setting *settings, uint32_t count,
                                          bool is_compose, struct arena *arena, struct diag *diag)
{
    for (uint32_t index = 0; index < count; index++) {
        const struct scenario_setting *setting = &settings[index];
        const struct yaml_node *system =
            system_files_change_groups(is_compose ? yaml_find(tree, "system") : scenario->system,
                                       setting->path, setting->value, arena);
        if (system != NULL && is_compose) {
            tree = yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
        }
        if (system_files_have_path(setting->path) != is_compose ||
            (system != NULL && yaml_is_removal(setting->value))) {
            continue;
        }
        struct err err = {0};
        const struct yaml_node *next = NULL;
        if (scenario_is_fixed(setting->path)) {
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
        next = strcmp(setting->path, "outages") == 0 ? outages_keep_case(tree, next, arena) : next;
        tree = without_rival(next, setting->path, arena);
    }
    return tree;
}

static const char *folder_for(const struct scenario *scenario, const struct yaml_node *tree,
                              struct arena *arena)
{
    return base_paths_directory(tree, scenario->folder, arena);
}

const struct yaml_node *scenario_with_written_system(const struct scenario *scenario,
                                                     const struct yaml_node *tree,
                                                     struct arena *arena)
{
    const struct yaml_node *key = yaml_find_key(tree, "system");
    tree = system_files_without_services(tree, arena);
    return key == NULL ? tree : yaml_with(arena, tree, key, scenario->system);
}

/* Moves the group that `availability.firstGroup` names, or the first of that cluster, to the front.
 */
static const struct yaml_node *with_first_group(const struct yaml_node *tree, struct arena *arena)
{
    const char *name = convert_text(tree, "availability.firstGroup");
    const struct yaml_node *groups = convert_at(tree, "system.groups");
    const bool is_asked = *name != '\0' && groups != NULL && groups->kind == YAML_SEQUENCE;
    for (uint32_t i = 0; is_asked && i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        if (strcmp(convert_text(group, "name"), name) == 0 ||
            strcmp(convert_text(group, "cluster"), name) == 0) {
            for (uint32_t k = i; k > 0; k--) {
                groups = yaml_with_item(arena, groups, k, groups->items[k - 1]);
            }
            groups = yaml_with_item(arena, groups, 0, group);
            return convert_with(arena, tree, "system",
                                convert_with(arena, yaml_find(tree, "system"), "groups", groups));
        }
    }
    return tree;
}

/* A setting below `system.compose` reads the Compose files again, so it comes before the others. */
static const struct yaml_node *apply(const struct scenario *scenario, const struct yaml_node *tree,
                                     const struct scenario_setting *settings, uint32_t count,
                                     struct arena *arena, struct diag *diag)
{
    ASSERT(scenario != NULL);
    secrets_select(scenario->file);
    const struct yaml_node *written = scenario_with_written_system(scenario, tree, arena);
    const struct yaml_node *changed =
        apply_some(scenario, written, settings, count, true, arena, diag);
    if (changed != written) {
        tree = system_files_expand(changed, folder_for(scenario, changed, arena), arena, diag);
    }
    tree = tree == NULL ? NULL : apply_some(scenario, tree, settings, count, false, arena, diag);
    tree = system_files_expand(tree, folder_for(scenario, tree, arena), arena, diag);
    if (tree != NULL) {
        secret_places_add(changed, tree, settings, count, arena);
    }
    tree = system_files_mark_unknown_cpus(tree, yaml_find(changed, "system"), arena);
    tree = estimator_apply(scenario, with_first_group(tree, arena), arena);
    tree = outages_with_full_seed(tree, scenario->seeds, arena);
    return compose_share_among_replicas(tree, arena, diag);
}

/* Applies the first values of the axes, and then the overrides. */
static const struct yaml_node *apply_both(const struct scenario *scenario,
                                          const struct yaml_node *tree,
                                          const struct scenario_setting *firsts,
                                          const struct scenario_setting *settings, uint32_t count,
                                          struct arena *arena, struct diag *diag)
{
    const uint32_t total = scenario->axis_count + count;
    struct scenario_setting *all = arena_alloc_array(arena, total + 1, sizeof(*all));
    for (uint32_t i = 0; i < total; i++) {
        all[i] = i < scenario->axis_count ? firsts[i] : settings[i - scenario->axis_count];
    }
    return apply(scenario, tree, all, total, arena, diag);
}

const struct yaml_node *scenario_read_compose(struct scenario *scenario,
                                              const struct yaml_node *tree, struct diag *diag)
{
    struct arena *arena = &scenario->arena;
    scenario->system = yaml_find(tree, "system");
    if (!system_files_are_used(scenario->system)) {
        return tree;
    }
    for (uint32_t i = 0; i < scenario->set_count && tree != NULL; i++) {
        const char *set = scenario->sets[i];
        struct scenario_setting setting;
        const bool is_group = text_glob("system.groups.*", set);
        if (!is_group && !system_files_have_path(set)) {
            continue;
        }
        if (!scenario_setting_parse(scenario, set, arena, &setting, diag)) {
            return NULL;
        }
        /* The plan applies each override again, which must not remove a second item of a list. */
        if (is_group || !yaml_is_removal(setting.value)) {
            tree = apply_some(scenario, tree, &setting, 1, true, arena, diag);
        }
    }
    scenario->system = yaml_find(tree, "system");
    const struct yaml_node *sweep = yaml_find(tree, "sweep");
    for (uint32_t i = 0;
         tree != NULL && sweep != NULL && sweep->kind == YAML_MAPPING && i < sweep->count; i++) {
        const char *path = scenario_path_of_axis(sweep->keys[i]->text);
        const struct yaml_node *values = sweep->items[i];
        if (system_files_have_path(path) && values->kind == YAML_SEQUENCE && values->count > 0) {
            const struct scenario_setting first = {path, sweep->keys[i]->place, values->items[0]};
            tree = apply_some(scenario, tree, &first, 1, true, arena, diag);
        }
    }
    return system_files_expand(tree, folder_for(scenario, tree, arena), arena, diag);
}

/* Call it after all settings, which may name another file or change a program. */
static const struct yaml_node *with_cpu_costs(const struct scenario *scenario,
                                              const struct yaml_node *tree, bool is_quiet,
                                              struct arena *arena, struct diag *diag)
{
    if (!is_quiet || cpu_costs_path(tree, folder_for(scenario, tree, arena), arena) == NULL) {
        return cpu_costs_expand(tree, folder_for(scenario, tree, arena), arena, diag);
    }
    struct diag unread;
    diag_init(&unread);
    const struct yaml_node *expanded =
        cpu_costs_expand(tree, folder_for(scenario, tree, arena), arena, &unread);
    diag_release(&unread);
    return expanded != NULL ? expanded : tree;
}

/* Warns of what the settings discard on the way from `tree` to `last`. */
static void check_discards(const struct scenario *scenario, const struct yaml_node *tree,
                           const struct yaml_node *last, const struct scenario_setting *settings,
                           uint32_t count, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    for (uint32_t index = 0; index < count; index++) {
        const struct scenario_setting *setting = &settings[index];
        const struct yaml_node *system =
            system_files_change_groups(scenario->system, setting->path, setting->value, &arena);
        if (system_files_have_path(setting->path) || system != NULL) {
            break; /* the groups come from other files, so the steps cannot be repeated */
        }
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
static const struct yaml_node *fill(const struct yaml_node *tree, enum expand_mode mode,
                                    struct arena *arena, struct diag *diag)
{
    bool is_all = mode == EXPAND_INHERITED;
    tree = expand_tree(outages_with_limit(tree, arena), mode, arena);
    return schema_complete(schema_root(), tree, "", is_all ? SCHEMA_FILL_ALL : SCHEMA_FILL_WRITTEN,
                           arena, diag);
}

/* The same with all options of the models. */
static const struct yaml_node *complete(const struct scenario *scenario,
                                        const struct yaml_node *tree, enum expand_mode mode,
                                        struct arena *arena, struct diag *diag)
{
    tree = fill(tree, mode, arena, diag);
    return build_options(tree, scenario->catalog, folder_for(scenario, tree, arena), arena, diag);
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
    return text_finish(&text, arena);
}

bool scenario_compile(const struct scenario *scenario, const struct scenario_setting *settings,
                      uint32_t count, struct arena *arena, struct run_spec *spec, struct diag *diag)
{
    struct case_memo memo = {0};
    return scenario_compile_with(&memo, scenario, settings, count, arena, spec, diag);
}

bool scenario_compile_with(struct case_memo *memo, const struct scenario *scenario,
                           const struct scenario_setting *settings, uint32_t count,
                           struct arena *arena, struct run_spec *spec, struct diag *diag)
{
    ASSERT(scenario != NULL);
    ASSERT(settings != NULL || count == 0);
    uint32_t before = diag->count;
    if (case_memo_compile(memo, settings, count, spec)) {
        return diag->count == before;
    }
    const struct yaml_node *tree = scenario_without(arena, scenario->tree, "sweep");
    tree = scenario_without(arena, tree, "zip");
    const struct yaml_node *file = scenario_without(arena, tree, "seeds");
    const struct yaml_node *applied = apply(scenario, file, settings, count, arena, diag);
    applied = access_log_drop_http(applied, arena);
    tree = with_cpu_costs(scenario, applied, scenario->tolerates_cpu_costs, arena, diag);
    if (tree == NULL) {
        return false;
    }
    const struct yaml_node *own = outages_expand(tree, arena);
    const struct yaml_node *whole = complete(scenario, own, EXPAND_INHERITED, arena, diag);
    struct case_memo first = {.tree = tree};
    first.build = build_begin(whole, scenario->catalog, folder_for(scenario, whole, arena), arena,
                              spec, diag);
    for (uint32_t i = 0; i < count; i++) {
        first.build.sweeps_timeout |= text_glob("*client.timeout", settings[i].path);
    }
    spec->file = scenario->file;
    const struct yaml_node *extends = yaml_find(scenario->own, "extends");
    spec->extends_line = extends != NULL ? extends->place.line : 0;
    first.spec = *spec;
    build_finish(first.build);
    if (diag->count > before) {
        return false;
    }
    if (effect_is_wanted(diag)) {
        check_discards(scenario, file, applied, settings, count, diag);
        effect_check(&(struct effect_cell){own, whole, spec}, diag);
    }
    struct arena scratch;
    arena_init(&scratch);
    tree = complete(scenario, tree, EXPAND_WRITTEN, &scratch, diag);
    ASSERT(diag->count == before || spec->outage != NULL); /* it has the other cases' faults too */
    if (!spec_shares_boots(spec)) { /* the runs keep the identity that they have without the key */
        tree = scenario_without(&scratch, tree, "seedsPerBoot");
    }
    spec->canonical = print_tree(tree, arena);
    arena_release(&scratch);
    if (diag->count == 0 && count > 0 && spec_case_start_ns(spec) > 0) {
        first.settings = arena_memdup(arena, settings, count * sizeof(*settings));
        first.cases = outages_cases(first.tree, arena);
        first.spec.canonical = spec->canonical;
        first.spec.dns = spec->dns;
        first.linted_kinds = 1U << spec->outage->kind;
        *memo = first;
    }
    return diag->count == before;
}

/* The first value of each axis. */
static void first_values(const struct scenario *scenario, struct scenario_setting *settings)
{
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        const struct scenario_axis *axis = &scenario->axes[index];
        settings[index] = (struct scenario_setting){axis->path, axis->place, axis->values[0]};
    }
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

/* The names of the outage cases that the settings leave. `values` has a setting for each axis. */
static const struct yaml_node *case_names(const struct scenario *scenario,
                                          const struct scenario_setting *values,
                                          const struct scenario_setting *settings, uint32_t count,
                                          struct arena *arena)
{
    struct diag unread; /* compiling the cells reports the same errors */
    diag_init(&unread);
    const struct yaml_node *tree =
        apply_both(scenario, scenario->tree, values, settings, count, arena, &unread);
    diag_release(&unread);
    const struct outage_cases cases = outages_cases(tree, arena);
    if (cases.count == 0) {
        return NULL;
    }
    const struct spec_place place = yaml_find_key(tree, "outages")->place;
    const struct yaml_node **names =
        arena_alloc_array(arena, cases.count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < cases.count; i++) {
        names[i] = yaml_scalar_new(arena, place, cases.items[i].name);
    }
    const struct yaml_node *only = yaml_find(yaml_find(tree, "outages"), "case");
    names[0] = only != NULL ? only : names[0];
    return yaml_sequence_new(arena, place, names, only != NULL ? 1 : cases.count);
}

/* All configurations share one axis of cases, so a service that only some have would be left out.
 * False after a report. */
static bool check_same_cases(const struct scenario *scenario, const struct yaml_node *names,
                             const struct scenario_setting *settings, uint32_t count,
                             struct diag *diag)
{
    struct scenario_setting values[AXES_MAX];
    struct arena arena;
    bool is_same = true;
    arena_init(&arena);
    for (uint32_t index = 0; index < scenario->axis_count && is_same; index++) {
        const struct scenario_axis *axis = &scenario->axes[index];
        for (uint32_t value = 1; value < axis->value_count && is_same; value++) {
            arena_reset(&arena);
            first_values(scenario, values);
            set_axis(scenario, index, value, values);
            const struct yaml_node *own = case_names(scenario, values, settings, count, &arena);
            is_same = own == NULL || (names != NULL && yaml_is_same(own, names)) ||
                      diag_error(diag, axis->place, (uint32_t)strlen(axis->path),
                                 MISTAKE_INCONSISTENT_VALUES,
                                 "the values of '%s' give different cases of 'outages': run each "
                                 "value with --set, or name the services under 'outages'",
                                 axis->path);
        }
    }
    arena_release(&arena);
    return is_same;
}

const struct scenario *scenario_with_cases(const struct scenario *scenario,
                                           const struct scenario_setting *settings, uint32_t count,
                                           struct arena *arena, struct diag *diag)
{
    bool has_key = yaml_find(scenario->tree, "outages") != NULL;
    for (uint32_t i = 0; i < count; i++) {
        has_key |= text_glob("outages*", settings[i].path);
        if (strcmp(settings[i].path, OUTAGES_CASE_PATH) == 0 &&
            yaml_is_removal(settings[i].value)) { /* that would leave only the first case */
            diag_error(diag, settings[i].place, 1, MISTAKE_FIXED_KEY,
                       "'%s' cannot be removed: omit it to run all cases", OUTAGES_CASE_PATH);
            return NULL;
        }
    }
    for (uint32_t i = 0; i < scenario->axis_count; i++) {
        if (strcmp(scenario->axes[i].path, OUTAGES_CASE_PATH) == 0) {
            return scenario;
        }
        has_key |= text_glob("outages*", scenario->axes[i].path);
    }
    struct scenario_setting firsts[AXES_MAX];
    first_values(scenario, firsts);
    const struct yaml_node *names =
        has_key ? case_names(scenario, firsts, settings, count, arena) : NULL;
    if (has_key && !check_same_cases(scenario, names, settings, count, diag)) {
        return NULL;
    }
    if (names == NULL) {
        return scenario;
    }
    if (scenario->axis_count == AXES_MAX) {
        diag_error(diag, names->place, 1, MISTAKE_TOO_MANY,
                   "more than %d axes, including that of 'outages'", AXES_MAX);
        return NULL;
    }
    struct scenario *copy = arena_memdup(arena, scenario, sizeof(*scenario));
    const struct yaml_node *sweep =
        yaml_with(arena, yaml_find(copy->tree, "sweep"),
                  yaml_scalar_new(arena, names->place, "outage=" OUTAGES_CASE_PATH), names);
    copy->tree = yaml_with(arena, copy->tree, yaml_scalar_new(arena, names->place, "sweep"), sweep);
    copy->axes[copy->axis_count++] = (struct scenario_axis){.path = OUTAGES_CASE_PATH,
                                                            .words = "outage",
                                                            .place = names->place,
                                                            .values = names->items,
                                                            .value_count = names->count};
    return copy;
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
                strncmp(scenario_path_of_axis(sweep->keys[k]->text), setting->path, length) == 0;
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

/* The costs of the first cell would override those of the other cells' files. */
static bool has_axis_for_cpu_costs(const struct yaml_node *sweep)
{
    bool is_found = false;
    for (uint32_t i = 0; sweep != NULL && i < sweep->count; i++) {
        is_found |=
            strcmp(scenario_path_of_axis(sweep->keys[i]->text), "system." CPU_COSTS_KEY) == 0;
    }
    return is_found;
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
    const struct yaml_node *tree = scenario_without(arena, scenario->tree, "seeds");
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
    tree = apply_both(scenario, tree, firsts, others, other_count, arena, diag);
    if (tree == NULL) {
        return NULL;
    }
    tree = access_log_drop_http(tree, arena);
    if (!has_axis_for_cpu_costs(sweep)) {
        tree = with_cpu_costs(scenario, tree, true, arena, diag);
    }
    if (sweep != NULL) {
        sweep = repeats_overrides ? with_overrides(arena, sweep, others, other_count) : sweep;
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
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        if (system_files_have_path(scenario->axes[axis].path)) {
            tree = scenario_with_written_system(scenario, tree, arena);
        }
    }
    return print_tree(tree, arena);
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
    tree = fill(tree, EXPAND_WRITTEN, arena, diag);
    const struct yaml_node *whole =
        build_options(tree, scenario->catalog, folder_for(scenario, tree, arena), arena, diag);
    /* Another model does not know the options of the first one. */
    tree = has_many_models(scenario) ? tree : whole;
    return diag->count == before ? print_tree(tree, arena) : NULL;
}

/* Compiles the first cell, and every further value of each axis. What a plug-in may call is left to
 * the plan: an override can allow it. */
void scenario_check_cells(const struct scenario *whole, struct diag *diag)
{
    struct catalog catalog = *whole->catalog;
    struct scenario own = *whole;
    const struct scenario *scenario = &own;
    struct arena arena;
    catalog.foreign_calls = NULL;
    own.catalog = &catalog;
    own.tolerates_cpu_costs = true; /* an override can name another file */
    arena_init(&arena);
    struct scenario_setting settings[AXES_MAX];
    first_values(scenario, settings);
    struct run_spec spec;
    struct case_memo memo = {0};
    scenario_compile_with(&memo, scenario, settings, scenario->axis_count, &arena, &spec, diag);
    for (uint32_t index = 0; index < scenario->axis_count; index++) {
        const struct scenario_axis *axis = &scenario->axes[index];
        for (uint32_t value = 1; value < axis->value_count && diag->kept < DIAG_MAX; value++) {
            if (strcmp(axis->path, OUTAGES_CASE_PATH) != 0) {
                memo = (struct case_memo){0};
                arena_reset(&arena);
            }
            set_axis(scenario, index, value, settings);
            scenario_compile_with(&memo, scenario, settings, scenario->axis_count, &arena, &spec,
                                  diag);
        }
        set_axis(scenario, index, 0, settings);
    }
    arena_release(&arena);
}
