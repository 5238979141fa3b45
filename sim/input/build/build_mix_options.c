/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads fault models, and the options that the fault mix draws for each seed. */
#include "sim/input/mix.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/build/build_program.h"
#include "sim/input/build/cluster.h"
#include "sim/input/option.h"
#include "sim/spec/mix.h"
#include "sim/spec/model.h"

#include <string.h>

#define VALUES_MAX 64 /* of one option */
#define RACE_CPUS  "4"

/* -------------------------------------------------------------------------------- fault models */

/* NULL: the model declares none, or `diag` has the error. */
static const struct yaml_node *parse_declared(const struct sq_model *model, struct arena *arena,
                                              struct diag *diag)
{
    const char *text = model == NULL ? NULL : model->fault_model;
    const struct yaml_node *node =
        text == NULL ? NULL : yaml_parse(model->name, text, strlen(text), arena, diag);
    if (node != NULL) {
        node = schema_complete(&fault_model_object, node, "", SCHEMA_FILL_ALL, arena, diag);
    }
    return diag->count == 0 ? node : NULL;
}

static bool is_swept(const struct yaml_node *tree, const char *option, struct arena *arena)
{
    const struct yaml_node *sweep = yaml_find(tree, "sweep");
    const char *pattern = arena_printf(arena, "*.options.%s", option);
    bool is_found = false;
    for (uint32_t i = 0; sweep != NULL && sweep->kind == YAML_MAPPING && i < sweep->count; i++) {
        is_found |= text_glob(pattern, sweep->keys[i]->text);
    }
    return is_found;
}

const struct yaml_node *mix_declare_options(const struct yaml_node *tree,
                                            const struct yaml_node *group,
                                            const struct sq_model *model, struct arena *arena)
{
    const struct yaml_node *own = yaml_find(group, "faultModel");
    if (yaml_find(tree, "faultMix") == NULL || yaml_find(own, "options") != NULL) {
        return group;
    }
    struct diag diag; /* mix_fault_model reports errors */
    diag_init(&diag);
    const struct yaml_node *declared = yaml_find(parse_declared(model, arena, &diag), "options");
    diag_release(&diag);
    if (declared == NULL) {
        return group;
    }
    struct text text;
    text_init(&text);
    yaml_write_flow(declared, &text);
    declared = yaml_parse_own(text_of(&text), arena); /* without places in a file */
    text_release(&text);
    const struct yaml_node *kept = declared;
    for (uint32_t i = 0; i < declared->count; i++) {
        const char *name = declared->keys[i]->text;
        if (yaml_find(yaml_find(group, "options"), name) != NULL || is_swept(tree, name, arena)) {
            kept = yaml_with(arena, kept, declared->keys[i], NULL);
        }
    }
    own = yaml_with(arena, own, yaml_scalar_new(arena, kept->place, "options"), kept);
    return yaml_with(arena, group, yaml_scalar_new(arena, kept->place, "faultModel"), own);
}

struct view mix_fault_model(struct build *build, uint32_t entry)
{
    const struct view group = cluster_view_with(build, entry, "faultModel");
    const struct sq_model *model = build->spec->groups[build->entries[entry].first].model;
    const struct yaml_node *own = view_node(group, "faultModel");
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *declared = parse_declared(model, build->arena, &diag);
    if (diag.count > 0) {
        build_complain(build, group, "model", MISTAKE_INVALID_PLUGIN,
                       "the model declares an invalid fault model: %s", diag.entries[0].text);
    }
    diag_release(&diag);
    for (uint32_t i = 0; declared != NULL && i < declared->count; i++) {
        if (yaml_find(own, declared->keys[i]->text) == NULL) {
            own = yaml_with(build->arena, own, declared->keys[i], declared->items[i]);
        }
    }
    return view_of(&fault_model_object, own);
}

bool mix_skips(const struct build *build, const char *word)
{
    static const char *const implied[][2] = {
#define ALSO_SKIPS(name, other) {(name), (other)},
#include "sim/spec/mix_seeds.def"
    };
    const struct view mix = view_at(build->root, "faultMix");
    bool is_found = false;
    for (uint32_t i = 0; i < view_count(mix, "skip"); i++) {
        const char *skipped = view_item_text(mix, "skip", i);
        is_found |= strcmp(skipped, word) == 0;
        for (uint32_t k = 0; k < ARRAY_COUNT(implied); k++) {
            is_found |= strcmp(skipped, implied[k][0]) == 0 && strcmp(word, implied[k][1]) == 0;
        }
    }
    return is_found;
}

/* ------------------------------------------------------------------------------------- options */

uint32_t mix_find_option(const struct sq_model *model, const char *name)
{
    const size_t length = strcspn(name, ".");
    uint32_t index = 0;
    while (index < model->option_count && (strncmp(model->options[index].name, name, length) != 0 ||
                                           model->options[index].name[length] != '\0')) {
        index++;
    }
    return index;
}

struct reader {
    struct build *build;
    struct view model; /* the fault model */
    uint32_t entry;
    const struct spec_group *group;
    struct spec_varied *varied;
    struct spec_place place; /* of its name */
    struct sq_value values[VALUES_MAX];
};

/* Does the value agree with the group's other options? If not, `diag` says why. */
static bool fits(const struct reader *reader, const struct sq_value *value, struct diag *diag)
{
    struct build build = *reader->build;
    struct spec_group group = *reader->group;
    struct sq_value *options =
        arena_memdup(build.arena, group.options, group.model->option_count * sizeof(*options));
    options[reader->varied->option] = *value;
    group.options = options;
    build.diag = diag;
    option_check_range(&build, build_entry_view(&build, reader->entry), &group,
                       reader->varied->option);
    return diag->count + diag->warning_count == 0;
}

static void add_value(struct reader *reader, const char *text)
{
    struct spec_varied *varied = reader->varied;
    const struct schema_key key = option_key(&reader->group->model->options[varied->option]);
    struct sq_value value = {.text = text};
    struct err err = {0};
    if (varied->value_count == VALUES_MAX) {
        build_complain(reader->build, reader->model, "options", MISTAKE_TOO_MANY,
                       "'%s' has more than %d values: list fewer", varied->name, VALUES_MAX);
        return;
    }
    if (varied->entry == NULL && !schema_read(&key, text, &value.number, &err)) {
        build_complain(reader->build, reader->model, "options",
                       err_kind_or(&err, MISTAKE_INVALID_OPTION), "%s: %s", varied->name, err.text);
        return;
    }
    if (varied->entry != NULL && reader->group->program != NULL) {
        struct spec_entry entry = {.name = varied->entry, .text = text};
        const struct yaml_node *node =
            yaml_scalar_new(reader->build->arena, reader->place, varied->entry);
        if (!build_program_entry(reader->build, varied->option, node, node, &entry)) {
            return;
        }
        varied->kind = entry.kind;
        value.number = entry.number;
    }
    if (key.type == SCHEMA_RATE && value.number < 0) {
        value.number = -1 - value.number; /* a bare number is per second */
    }
    struct diag diag;
    diag_init(&diag);
    if (varied->entry != NULL || fits(reader, &value, &diag)) {
        reader->values[varied->value_count++] = value;
    } else if (view_node(reader->model, "options")->place.line > 0) {
        diag_warn(reader->build->diag, view_node(reader->model, "options")->place, 1,
                  MISTAKE_INVALID_OPTION, "the fault mix does not draw this value. %s",
                  diag.count > 0 ? diag.entries[0].text : diag.warnings[0].text);
    }
    diag_release(&diag);
}

/* Adds a value, or those of a range: its start, doubled until its end. */
static void add_values(struct reader *reader, const char *text)
{
    struct arena *arena = reader->build->arena;
    const struct sq_option *option = &reader->group->model->options[reader->varied->option];
    struct schema_key key = option_key(option);
    if (key.type != SCHEMA_DURATION && key.type != SCHEMA_SIZE) {
        key = (struct schema_key){.name = option->name, .type = SCHEMA_COUNT};
    }
    const enum units_family family = key.type == SCHEMA_DURATION ? UNITS_DURATION
                                     : key.type == SCHEMA_SIZE   ? UNITS_SIZE
                                                                 : UNITS_COUNT;
    const char *dots = strstr(text, "..");
    int64_t low = 0;
    int64_t high = 0;
    if (dots == NULL ||
        !schema_read(&key, arena_strndup(arena, text, (size_t)(dots - text)), &low, NULL) ||
        !schema_read(&key, dots + 2, &high, NULL)) {
        add_value(reader, text);
        return;
    }
    if (low > high) {
        build_complain(reader->build, reader->model, "options", MISTAKE_REVERSED_RANGE,
                       "%s: the range '%s' is empty: write the smaller value first",
                       reader->varied->name, text);
    }
    for (int64_t value = low; value <= high;) {
        char number[UNITS_BYTES];
        add_value(reader, arena_strdup(arena, units_format(family, value, number, sizeof(number))));
        if (value == high) {
            break;
        }
        value = value == 0 ? 1 : value > high / 2 ? high : 2 * value;
    }
}

static bool is_set(const struct reader *reader)
{
    const struct spec_varied *varied = reader->varied;
    const struct sq_option *option = &reader->group->model->options[varied->option];
    const struct sq_value *value = &reader->group->options[varied->option];
    const struct schema_key key = option_key(option);
    if (varied->entry != NULL) {
        const struct view group = build_entry_view(reader->build, reader->entry);
        return yaml_find(yaml_find(view_node(group, "options"), option->name), varied->entry) !=
               NULL;
    }
    int64_t number = 0;
    return key.initial == NULL ||
           (strcmp(value->text, key.initial) != 0 &&
            (key.type == SCHEMA_TEXT || !schema_read(&key, key.initial, &number, NULL) ||
             number != value->number));
}

/* False: the option is not drawn. */
static bool read_varied(struct reader *reader, const char *name, const struct yaml_node *values)
{
    struct build *build = reader->build;
    const struct sq_model *model = reader->group->model;
    const struct build_entry *entry = &build->entries[reader->entry];
    const bool has_groups = view_has(view_at(build->root, "system"), "groups");
    struct spec_varied *varied = reader->varied;
    *varied = (struct spec_varied){
        .name = name,
        .label = has_groups ? arena_printf(build->arena, "%s.%s", entry->name, name) : name,
        .path = has_groups ? arena_printf(build->arena, "system.groups[%u].options.%s",
                                          entry->items[0], name)
                           : arena_printf(build->arena, "system.options.%s", name),
        .entry = strchr(name, '.') == NULL ? NULL : strchr(name, '.') + 1,
        .first_group = entry->first,
        .group_count = entry->count,
        .option = mix_find_option(model, name),
    };
    if (varied->option == model->option_count) {
        build_complain(build, reader->model, "options", MISTAKE_UNKNOWN_OPTION,
                       "the model '%s' has no option '%s'", model->name, name);
        return false;
    }
    const enum sq_option_type type = model->options[varied->option].type;
    if (type == SQ_OPTION_LIST || type == SQ_OPTION_GROUP ||
        (type == SQ_OPTION_MAP) != (varied->entry != NULL)) {
        build_complain(build, reader->model, "options", MISTAKE_INVALID_OPTION,
                       "'%s' cannot be drawn: name an option with a single value, or an entry such "
                       "as 'environment.NAME'",
                       name);
        return false;
    }
    if (is_set(reader) || mix_skips(build, name) || mix_skips(build, "options")) {
        return false;
    }
    for (uint32_t i = 0; i < (values->kind == YAML_SCALAR ? 1 : values->count); i++) {
        add_values(reader, values->kind == YAML_SCALAR ? values->text : values->items[i]->text);
    }
    varied->values =
        arena_memdup(build->arena, reader->values, varied->value_count * sizeof(*varied->values));
    return varied->value_count > 0;
}

struct spec_mix *build_mix_options(struct build *build, const struct view *models)
{
    struct spec_mix *mix = arena_alloc(build->arena, sizeof(*mix));
    uint32_t capacity = 1;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        capacity += view_count(models[i], "options") + 1; /* and `cpus` */
    }
    mix->varied = arena_alloc_array(build->arena, capacity, sizeof(*mix->varied));
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct yaml_node *options = view_node(models[i], "options");
        struct reader reader = {.build = build,
                                .model = models[i],
                                .entry = i,
                                .group = &build->spec->groups[build->entries[i].first]};
        for (uint32_t k = 0; options != NULL && k < options->count; k++) {
            reader.varied = &mix->varied[mix->varied_count];
            reader.place = options->keys[k]->place;
            mix->varied_count += read_varied(&reader, options->keys[k]->text, options->items[k]);
        }
    }
    return mix;
}

/* With CPU costs, the number of CPUs is the program's capacity. The groups of a cluster have no
 * common options. */
void mix_vary_cpus(struct build *build, struct spec_mix *mix, struct view model, uint32_t entry)
{
    struct reader reader = {.build = build,
                            .model = model,
                            .entry = entry,
                            .group = &build->spec->groups[build->entries[entry].first],
                            .varied = &mix->varied[mix->varied_count]};
    if (build->entries[entry].is_cluster || spec_has_cpu_costs(spec_program_of(reader.group)) ||
        yaml_find(view_node(model, "options"), "cpus") != NULL) {
        return;
    }
    if (read_varied(&reader, "cpus", yaml_parse_own(RACE_CPUS, build->arena))) {
        reader.varied->is_for_races = true;
        mix->varied_count++;
    }
}
