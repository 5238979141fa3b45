/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema table as a JSON Schema for editors.
 *
 * The JSON Schema is looser than the checker where JSON Schema has no words (names that must exist,
 * keys that need each other). Of values it knows the plain spellings, so that an editor leads to
 * them. */
#include "sim/input/schema_scalar.h"

#include "sim/base/base.h"
#include "sim/input/build/build_program.h"
#include "sim/input/json.h"

#include <inttypes.h>
#include <string.h>

#define OBJECTS_MAX 128

/* A group that changes one of a base scenario has no `model`. An editor then offers the options of
 * programs, but accepts any others. */
#define PROGRAM_OPTIONS "{\"$ref\": \"#/$defs/program\"}"
#define ANY_OPTIONS     "{\"options\": {\"anyOf\": [" PROGRAM_OPTIONS ", true]}}"

/* Objects in order of first use. */
struct objects {
    const struct schema_object *list[OBJECTS_MAX];
    uint32_t count;
};

static void collect(struct objects *objects, const struct schema_object *object)
{
    for (uint32_t index = 0; index < objects->count; index++) {
        if (objects->list[index] == object) {
            return;
        }
        ASSERT(strcmp(objects->list[index]->name, object->name) != 0); /* references use names */
    }
    ASSERT(objects->count < OBJECTS_MAX);
    objects->list[objects->count++] = object;
    for (uint32_t index = 0; index < object->key_count; index++) {
        if (object->keys[index].object != NULL) {
            collect(objects, object->keys[index].object);
        }
    }
}

static void add_scalar_schema(struct text *out, const struct schema_key *key)
{
    if (key->word != NULL) {
        text_add(out, "{\"anyOf\": [{\"const\": ");
        text_add_json(out, key->word);
        text_add(out, "}, ");
    }
    if (key->type == SCHEMA_CHOICE) {
        text_add(out, "{\"enum\": [");
        schema_add_choices(out, key->choices, "\"", ", ");
        text_add(out, text_glob("false|true*", key->choices) ? ", false, true]}" : "]}");
    } else if (key->type == SCHEMA_COUNT) {
        text_printf(out, "{\"type\": \"integer\", \"minimum\": %" PRId64, key->min);
        if (key->max != 0) {
            text_printf(out, ", \"maximum\": %" PRId64, key->max);
        }
        text_add(out, "}");
    } else {
        text_add(out, schema_json_type(key->type));
    }
    text_add(out, key->word != NULL ? "]}" : "");
}

/* What one item of the key is. */
static void add_item_schema(struct text *out, const struct schema_key *key)
{
    if (key->object != NULL) {
        text_printf(out, "{\"$ref\": \"#/$defs/%s\"}", key->object->name);
    } else if (key->has_placeholders) {
        text_add(out, "{\"anyOf\": [{\"type\": \"string\", \"pattern\": \"[$][{][{]\"}, ");
        add_scalar_schema(out, key);
        text_add(out, "]}");
    } else if (key->has_pairs) {
        text_add(out, "{\"type\": [\"string\", \"object\"], \"maxProperties\": 1}");
    } else {
        add_scalar_schema(out, key);
    }
}

static void add_list_schema(struct text *out, const struct schema_key *key)
{
    text_add(out, "{\"type\": \"array\", \"items\": ");
    add_item_schema(out, key);
    text_add(out, "}");
}

/* A complete list, or changes to the list of the base scenario, as a mapping or a list. */
static void add_merged_list_schema(struct text *out, const struct schema_key *key)
{
    static const char *const openings[] = {
        "{\"type\": \"object\", \"additionalProperties\": {\"type\": [\"object\", \"null\"]",
        "{\"type\": \"array\", \"contains\": {\"not\": {\"required\": [\"model\"]}}, "
        "\"items\": {\"type\": \"object\", \"required\": [\"name\"]"};
    text_add(out, "{\"anyOf\": [");
    add_list_schema(out, key);
    for (uint32_t form = 0; form < ARRAY_COUNT(openings); form++) {
        text_printf(out, ", %s, \"propertyNames\": {\"enum\": [", openings[form]);
        for (uint32_t index = 0; index < key->object->key_count; index++) {
            text_add(out, index == 0 ? "" : ", ");
            text_add_json(out, key->object->keys[index].name);
        }
        text_add(out, "]}, \"properties\": " ANY_OPTIONS "}}");
    }
    text_add(out, "]}");
}

static void add_value_schema(struct text *out, const struct schema_key *key)
{
    switch (key->form) {
    case SCHEMA_ONE:
    case SCHEMA_OBJECT:
        add_item_schema(out, key);
        return;
    case SCHEMA_EITHER:
        text_add(out, "{\"anyOf\": [");
        add_scalar_schema(out, key);
        text_add(out, ", ");
        add_item_schema(out, key);
        text_add(out, "]}");
        return;
    case SCHEMA_LIST:
        (key->merges_by_name ? add_merged_list_schema : add_list_schema)(out, key);
        return;
    case SCHEMA_ONE_OR_MANY:
        text_add(out, "{\"anyOf\": [");
        add_item_schema(out, key);
        text_add(out, ", ");
        add_list_schema(out, key);
        text_add(out, "]}");
        return;
    case SCHEMA_MAP:
        text_add(out, "{\"type\": \"object\", \"additionalProperties\": ");
        add_item_schema(out, key);
        text_add(out, "}");
        return;
    case SCHEMA_MAP_OF_LISTS:
        text_add(out, "{\"type\": \"object\", \"additionalProperties\": {\"anyOf\": [");
        add_item_schema(out, key);
        text_add(out, ", ");
        add_list_schema(out, key);
        text_add(out, "]}}");
        return;
    case SCHEMA_OPTIONS:
        text_add(out, "{\"type\": \"object\"}");
        return;
    case SCHEMA_SWEEP:
        text_add(out, "{\"type\": \"object\", \"additionalProperties\": {\"type\": \"array\", "
                      "\"minItems\": 1}}");
        return;
    }
    UNREACHABLE();
}

static bool is_among(const char *name, const char *const *names)
{
    while (names != NULL && *names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return names != NULL && *names != NULL;
}

const char *const *schema_names(const struct schema_key *key, const struct catalog *catalog)
{
    const char *const *const lists[] = {catalog->model_names, catalog->check_names};
    for (uint32_t index = 0; index < ARRAY_COUNT(lists); index++) {
        if (key->type == SCHEMA_TEXT && key->example != NULL &&
            is_among(key->example, lists[index])) {
            return lists[index];
        }
    }
    return NULL;
}

/* Editors offer names in addition to any text. */
static void add_named_schema(struct text *out, const struct schema_key *key,
                             const struct catalog *catalog)
{
    const char *const *names = schema_names(key, catalog);
    text_add(out, names != NULL ? "{\"anyOf\": [{\"enum\": [" : "");
    for (uint32_t index = 0; names != NULL && names[index] != NULL; index++) {
        text_add(out, index == 0 ? "" : ", ");
        text_add_json(out, names[index]);
    }
    text_add(out, names != NULL ? "]}, " : "");
    add_value_schema(out, key);
    text_add(out, names != NULL ? "]}" : "");
}

/* An option of a program, or a key inside one. null removes either. `squall check --normalise`
 * writes each value of a map as a list. */
static void add_option_schema(struct text *out, const struct schema_key *key, bool is_inner)
{
    const bool is_map = key->form == SCHEMA_MAP || key->form == SCHEMA_MAP_OF_LISTS;
    const bool is_single = key->form == SCHEMA_MAP || key->form == SCHEMA_ONE;
    text_add(out, is_map ? "{\"type\": [\"object\", \"null\"], \"additionalProperties\": " : "");
    text_add(out, "{\"anyOf\": [");
    (key->form == SCHEMA_LIST ? add_list_schema : add_item_schema)(out, key);
    if (is_map || is_inner) {
        text_printf(out,
                    ", {\"type\": \"array\", %s\"items\": ", is_single ? "\"maxItems\": 1, " : "");
        add_item_schema(out, key);
        text_add(out, "}");
    }
    text_add(out, is_map ? ", {\"type\": \"null\"}]}}" : ", {\"type\": \"null\"}]}");
}

/* The keys of `options` depend on `model`. */
static void add_model_schema(struct text *out, const char *indent)
{
    text_printf(out,
                "%s\"if\": {\"required\": [\"model\"]},\n"
                "%s\"then\": {\"if\": {\"properties\": {\"model\": {\"const\": \"process\"}}}, "
                "\"then\": {\"properties\": {\"options\": " PROGRAM_OPTIONS "}}},\n"
                "%s\"else\": {\"properties\": " ANY_OPTIONS "},\n",
                indent, indent, indent);
}

static void add_object_schema(struct text *out, const struct schema_object *object,
                              const struct catalog *catalog, const char *indent)
{
    text_printf(out, "%s\"type\": \"object\",\n%s\"additionalProperties\": false,\n", indent,
                indent);
    for (uint32_t index = 0; index < object->key_count; index++) {
        if (object->keys[index].form == SCHEMA_OPTIONS) {
            add_model_schema(out, indent);
        }
    }
    text_printf(out, "%s\"required\": [", indent);
    bool is_first = true;
    for (uint32_t index = 0; index < object->key_count; index++) {
        /* What may come from the file that is extended cannot be required of this one. */
        if (object->keys[index].is_required && object != schema_root()) {
            text_add(out, is_first ? "" : ", ");
            text_add_json(out, object->keys[index].name);
            is_first = false;
        }
    }
    text_printf(out, "],\n%s\"properties\": {\n", indent);
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        text_printf(out, "%s  ", indent);
        text_add_json(out, key->name);
        text_add(out, ": {\"allOf\": [");
        if (object->has_options) {
            add_option_schema(out, key, object != build_program_object());
        } else if (!key->is_required) { /* null removes a base's key */
            text_add(out, "{\"anyOf\": [");
            add_named_schema(out, key, catalog);
            text_add(out, ", {\"type\": \"null\"}]}");
        } else {
            add_named_schema(out, key, catalog);
        }
        text_add(out, "]");
        if (key->description != NULL) {
            text_add(out, ", \"description\": ");
            text_add_json(out, key->description);
        }
        bool is_scalar = key->initial != NULL && strchr("{[", key->initial[0]) == NULL;
        if (is_scalar || (key->initial != NULL && key->initial[0] == '\0')) {
            text_add(out, ", \"default\": ");
            json_add_scalar(out, key->initial);
        }
        if (key->example != NULL && key->form == SCHEMA_ONE) {
            text_add(out, ", \"examples\": [");
            json_add_scalar(out, key->example);
            text_add(out, "]");
        }
        text_add(out, index + 1 < object->key_count ? "},\n" : "}\n");
    }
    text_printf(out, "%s}\n", indent);
}

void schema_json(const struct catalog *catalog, FILE *out)
{
    ASSERT(catalog != NULL);
    ASSERT(out != NULL);
    struct objects objects = {.count = 0};
    collect(&objects, schema_root());
    collect(&objects, build_program_object());
    struct text text;
    text_init(&text);
    text_add(&text, "{\n  \"$schema\": \"https://json-schema.org/draft/2020-12/schema\",\n"
                    "  \"title\": \"squall scenario\",\n  \"$defs\": {\n");
    for (uint32_t index = 1; index < objects.count; index++) {
        text_printf(&text, "    \"%s\": {\n", objects.list[index]->name);
        add_object_schema(&text, objects.list[index], catalog, "      ");
        text_add(&text, index + 1 < objects.count ? "    },\n" : "    }\n");
    }
    text_add(&text, "  },\n");
    add_object_schema(&text, schema_root(), catalog, "  ");
    text_add(&text, "}\n");
    fputs(text_of(&text), out);
    text_release(&text);
}
