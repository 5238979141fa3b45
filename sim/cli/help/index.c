/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the index. A mapping that occurs at several paths of the scenario format, such as a
 * distribution, is indexed at the first one. A name that several models report is indexed once. */
#include "sim/cli/help/index.h"

#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/measure/threshold.h"
#include "analysis/metastability/metastability.h"
#include "models/models.h"
#include "sim/base/map.h"
#include "sim/cli/cli.h"
#include "sim/cli/help/examples.h"
#include "sim/input/option.h"
#include "sim/input/preset.h"
#include "sim/input/schema.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"
#include "sim/spec/model.h"

#include <string.h>

#define ENTRIES_MAX 200000

static const char *or_empty(const char *text)
{
    return text != NULL ? text : "";
}

/* The result is valid until the next entry is added. */
static struct index_entry *add(struct index *index, enum index_kind kind, const char *name,
                               const char *description)
{
    struct index_entry *entry = vec_push(&index->entries);
    *entry = (struct index_entry){kind, name, or_empty(description), "", "", ""};
    return entry;
}

const struct index_entry *index_next(const struct index *index, enum index_kind kind, uint32_t *at)
{
    while (*at < index->entries.count) {
        const struct index_entry *entry = vec_at(&index->entries, (*at)++);
        if (entry->kind == kind) {
            return entry;
        }
    }
    return NULL;
}

static void add_key(struct index *index, enum index_kind kind, const char *path,
                    const struct schema_key *key)
{
    struct text type;
    text_init(&type);
    schema_add_type(&type, key);
    if (key->initial != NULL && strspn(key->initial, "{}[]") < strlen(key->initial)) {
        text_printf(&type, "; default: %s", key->initial);
    }
    struct index_entry *entry = add(index, kind, path, key->description);
    entry->keywords = key->type == SCHEMA_CHOICE ? key->choices : "";
    entry->detail = arena_strdup(&index->arena, text_of(&type));
    text_release(&type);
}

/* Recursive over the schema, which is finite. */
static void add_keys(struct index *index, const struct schema_object *object, const char *prefix,
                     struct map *seen)
{
    map_put(seen, (uintptr_t)object, 1);
    for (uint32_t i = 0; i < object->key_count; i++) {
        const struct schema_key *key = &object->keys[i];
        const char *path = arena_printf(&index->arena, "%s%s", prefix, key->name);
        add_key(index, INDEX_KEY, path, key);
        if (key->object != NULL && !key->is_inherited &&
            map_find(seen, (uintptr_t)key->object) == NULL) {
            add_keys(index, key->object, arena_printf(&index->arena, "%s.", path), seen);
        }
    }
}

/* " a b " becomes "a, b". */
static const char *join_words(const char *words, struct arena *arena)
{
    const char *list = "";
    for (const char *at = words + strspn(words, " "); *at != '\0'; at += strspn(at, " ")) {
        const int length = (int)strcspn(at, " ");
        list = arena_printf(arena, "%s%s%.*s", list, *list == '\0' ? "" : ", ", length, at);
        at += length;
    }
    return list;
}

/* The line "ACTION: ..." of the faults' help, without the action. */
static const char *describe_fault(const char *action, struct arena *arena)
{
    static const char help[] =
#define FAULT_HELP(text) text
#include "sim/spec/fault.def"
        ;
    const char *start = arena_printf(arena, "  %s: ", action);
    const char *line = strstr(help, start);
    if (line == NULL) {
        return "";
    }
    line += strlen(start);
    const size_t length = strcspn(line, "\n");
    return arena_strndup(arena, line, length - (line[length - 1] == '.' ? 1 : 0));
}

static void add_faults(struct index *index)
{
    static const char *const kinds[] = {
#define FAULT_KIND(kind, name, ...) [SPEC_##kind] = (name),
#include "sim/spec/fault.def"
    };
    static const struct {
        const char *action;
        enum spec_fault_kind kind;
        const char *keys;
    } rows[] = {
#define FAULT(action, kind, word, needed, allowed, ...) {word, SPEC_##kind, allowed},
#include "sim/spec/fault.def"
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const char *description = describe_fault(rows[i].action, &index->arena);
        struct index_entry *entry = add(index, INDEX_FAULT, rows[i].action, description);
        entry->owner = kinds[rows[i].kind];
        entry->detail = join_words(rows[i].keys, &index->arena);
    }
}

static const char *describe_evidence(struct index *index, uint32_t needs)
{
    char text[128];
    evidence_describe(needs, text, sizeof(text));
    return arena_strdup(&index->arena, text);
}

static void add_check(struct index *index, const char *name)
{
    const char *evidence = describe_evidence(index, checks_evidence(name));
    add(index, INDEX_CHECK, name, checks_description(name))->detail = evidence;
}

static void add_checks(struct index *index)
{
    for (uint32_t i = 0; checks_names[i] != NULL; i++) {
        add_check(index, checks_names[i]);
    }
    add_check(index, SPEC_RECOVERS_CHECK);
    add_check(index, "sql");
    add_check(index, "plugin");
    for (uint32_t i = 0; metastability_checks[i] != NULL; i++) {
        const char *name = metastability_checks[i];
        const char *description =
            arena_printf(&index->arena, "this check fails if %s", metastability_description(name));
        struct index_entry *entry = add(index, INDEX_CHECK, name, description);
        entry->detail = "recovery test";
        entry->owner = check_has(name, CHECK_DIAGNOSED) ? "" : "'metastability'";
    }
}

static void add_metrics(struct index *index)
{
    struct threshold_metric_row row;
    for (uint32_t i = 0; threshold_metric_at(i, &row); i++) {
        const char *name = arena_printf(&index->arena, "%s%s", row.name, row.tags);
        const char *aggregations = arena_strdup(&index->arena, row.aggregations);
        add(index, INDEX_METRIC, name, row.description)->detail = aggregations;
    }
}

/* A gauge, counter, probe or invariant of a model, or of squall itself if `model` is "". */
static void add_reported(struct index *index, const struct sq_name *name, const char *model)
{
    static const enum index_kind kinds[] = {[SQ_NAME_GAUGE] = INDEX_GAUGE,
                                            [SQ_NAME_COUNTER] = INDEX_COUNTER,
                                            [SQ_NAME_PROBE] = INDEX_PROBE,
                                            [SQ_NAME_INVARIANT] = INDEX_CHECK};
    const enum index_kind kind = kinds[name->kind];
    for (uint32_t i = 0; i < index->entries.count; i++) {
        struct index_entry *entry = vec_at(&index->entries, i);
        if (entry->kind == kind && *entry->owner != '\0' && strcmp(entry->name, name->name) == 0) {
            entry->owner = arena_printf(&index->arena, "%s, %s", entry->owner, model);
            return;
        }
    }
    struct index_entry *entry = add(index, kind, name->name, name->description);
    entry->owner = model;
    entry->detail = kind == INDEX_CHECK ? describe_evidence(index, EVIDENCE_OF_INVARIANT) : "";
}

static void add_model(struct index *index, const struct sq_model *model)
{
    const char *end = strstr(model->description, ". ");
    const size_t length =
        end != NULL ? (size_t)(end + 1 - model->description) : strlen(model->description);
    const char *first_sentence = arena_strndup(&index->arena, model->description, length);
    struct index_entry *entry = add(index, INDEX_MODEL, model->name, first_sentence);
    entry->detail = model->version;
    entry->keywords = model->description;
    for (uint32_t i = 0; i < model->option_count; i++) {
        const struct schema_key option = option_documented_key(model, i);
        const char *name = arena_printf(&index->arena, "%s.%s", model->name, option.name);
        add_key(index, INDEX_OPTION, name, &option);
        for (uint32_t k = 0; option.object != NULL && k < option.object->key_count; k++) {
            const struct schema_key *key = &option.object->keys[k];
            add_key(index, INDEX_OPTION, arena_printf(&index->arena, "%s.%s", name, key->name),
                    key);
        }
    }
    for (uint32_t i = 0; i < model->signal_count; i++) {
        const struct sq_signal *signal = &model->signals[i];
        add(index, INDEX_SIGNAL, signal->name, signal->description)->owner = model->name;
    }
    for (uint32_t i = 0; i < model->name_count; i++) {
        add_reported(index, &model->names[i], model->name);
    }
}

static void add_workloads(struct index *index)
{
    static const struct {
        const char *name;
        const char *check;
        const char *description;
    } rows[] = {
#define WORKLOAD(type, word, read, update, other, keys, writes, check, description)                \
    {word, check, description},
#include "sim/spec/workload.def"
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        add(index, INDEX_WORKLOAD, rows[i].name, rows[i].description)->detail =
            or_empty(rows[i].check);
    }
}

void index_init(struct index *index)
{
    struct map seen;
    arena_init(&index->arena);
    vec_init(&index->entries, sizeof(struct index_entry), ENTRIES_MAX);
    map_init(&seen);
    add_keys(index, schema_root(), "", &seen);
    map_release(&seen);
    add_faults(index);
    add_checks(index);
    add_metrics(index);
    add_workloads(index);
    for (uint32_t i = 0; checks_shown[i].name != NULL; i++) {
        add_reported(index, &checks_shown[i], "");
    }
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        add_model(index, models_builtin[i]);
    }
    for (uint32_t i = 0; preset_at(i) != NULL; i++) {
        const struct preset *preset = preset_at(i);
        add(index, INDEX_PRESET, preset->name, preset->rule)->keywords = preset->source;
    }
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        const struct interference_row *row = interference_row_of(kind);
        add(index, INDEX_DOUBT, row->word, row->description);
    }
    for (const struct command *command = commands; command->name != NULL; command++) {
        add(index, INDEX_COMMAND, command->name, command->summary);
    }
    for (uint32_t i = 0; template_name(i) != NULL; i++) {
        add(index, INDEX_TEMPLATE, template_name(i), template_question(i, &index->arena));
    }
}

void index_add_scenarios(struct index *index)
{
    struct vec examples;
    examples_read(&examples, &index->arena);
    examples_add_deployments(&examples, &index->arena);
    examples_sort_by_topic(&examples);
    for (uint32_t pass = 0; pass < 2; pass++) { /* the recommended ones come first */
        for (uint32_t i = 0; i < examples.count; i++) {
            const struct example *example = vec_at(&examples, i);
            if (example->is_recommended == (pass == 0)) {
                add(index, INDEX_SCENARIO, example->name, example->summary)->keywords =
                    arena_printf(&index->arena, "%s | %s", example->former_name,
                                 example->description);
            }
        }
    }
    vec_release(&examples);
}

void index_release(struct index *index)
{
    vec_release(&index->entries);
    arena_release(&index->arena);
}
