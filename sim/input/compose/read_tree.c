/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds and rewrites the trees of the Compose reader, and limits its total work. */
#include "sim/base/base.h"
#include "sim/base/fixed_path.h"
#include "sim/input/compose/read.h"

#include <stdarg.h>
#include <string.h>

/* `extends`, `include` and variables can each multiply the size of a small input. */
#define VISITS_MAX 5000000

/* ------------------------------------------------------------------------------- nodes */

const struct yaml_node *reading_fail(struct reading *reading, const struct yaml_node *node,
                                     struct err_kind kind, const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (!reading->is_exhausted) {
        diag_error(reading->diag, node->place, node->width, kind, "%s", text);
    }
    reading->has_failed = true;
    return NULL;
}

bool reading_spend(struct reading *reading, const struct yaml_node *node)
{
    if (++reading->visit_count > VISITS_MAX ||
        reading->arena->used_bytes - reading->arena_start_bytes > CONVERT_ARENA_BYTES_MAX) {
        reading_fail(reading, node, MISTAKE_FILE_TOO_LARGE,
                     "the Compose project is too large after its variables, port ranges, 'extends' "
                     "and 'include' are expanded");
        reading->is_exhausted = true;
    }
    return !reading->is_exhausted;
}

const struct yaml_node *reading_string(const struct reading *reading,
                                       const struct yaml_node *origin, const char *text)
{
    return collection_string(reading->arena, origin, text);
}

const char *reading_text(const struct yaml_node *mapping, const char *key)
{
    const struct yaml_node *value = yaml_find(mapping, key);
    return value == NULL || yaml_is_null(value) || value->tag == YAML_TAG_RESET ? NULL
                                                                                : value->text;
}

const struct yaml_node *reading_with(const struct reading *reading, const struct yaml_node *mapping,
                                     const char *key, const struct yaml_node *value)
{
    const struct yaml_node *name = yaml_find_key(mapping, key);
    if (name == NULL && value == NULL) {
        return mapping;
    }
    struct collection entries;
    collection_init(&entries, reading->arena, mapping);
    collection_put(&entries, name != NULL ? name : reading_string(reading, value, key), value);
    return collection_mapping(&entries, mapping);
}

const struct yaml_node *reading_default(const struct reading *reading,
                                        const struct yaml_node *mapping, const char *key,
                                        const char *text)
{
    const struct yaml_node *value = yaml_find(mapping, key);
    return value != NULL && !yaml_is_null(value)
               ? mapping
               : reading_with(reading, mapping, key, reading_string(reading, mapping, text));
}

/* ------------------------------------------------------------------------------- rewriting */

/* The alternatives end at a dot, or with the text. */
static bool matches_segment(const char *word, const char *alternatives)
{
    for (const char *at = alternatives;; at++) {
        const size_t length = strcspn(at, "|.");
        if (strncmp(at, word, length) == 0 && word[length] == '\0') {
            return true;
        }
        at += length;
        if (*at != '|') {
            return false;
        }
    }
}

bool reading_is_one_of(const char *word, const char *words)
{
    return matches_segment(word, words);
}

bool reading_is_at(const struct reading *reading, const char *pattern)
{
    if (strcmp(pattern, "**") == 0) {
        return true;
    }
    const char *at = pattern;
    for (uint32_t index = 0; index < reading->depth; index++) {
        if (*at == '\0' || (*at != '*' && !matches_segment(reading->path[index], at))) {
            return false;
        }
        at += strcspn(at, ".");
        at += *at == '.' ? 1 : 0;
    }
    return *at == '\0';
}

const char *reading_path(const struct reading *reading)
{
    const char *path = reading->depth == 0 ? "the top level" : reading->path[0];
    for (uint32_t index = 1; index < reading->depth; index++) {
        const char *key = reading->path[index];
        path = arena_printf(reading->arena, "%s%s%s", path, strcmp(key, "[]") == 0 ? "" : ".", key);
    }
    return path;
}

static const struct yaml_node *apply_rules(struct reading *reading, const struct yaml_node *node,
                                           const struct reading_rule *rules)
{
    for (const struct reading_rule *rule = rules; node != NULL && rule->pattern != NULL; rule++) {
        const bool is_hidden = node->tag == YAML_TAG_RESET && strcmp(rule->pattern, "**") != 0;
        if (!is_hidden && reading_is_at(reading, rule->pattern)) {
            node = rule->step(reading, node);
        }
    }
    return node;
}

/* The parser limits the depth of the recursion, and rules add at most a few levels. */
const struct yaml_node *reading_rewrite(struct reading *reading, const struct yaml_node *node,
                                        const struct reading_rule *rules)
{
    node = reading_spend(reading, node) ? apply_rules(reading, node, rules) : NULL;
    if (node == NULL || node->kind == YAML_SCALAR || node->tag == YAML_TAG_RESET) {
        return node;
    }
    ASSERT(reading->depth < sizeof(reading->path) / sizeof(reading->path[0]));
    struct collection changed = {0};
    for (uint32_t index = 0; index < node->count; index++) {
        reading->path[reading->depth++] =
            node->kind == YAML_MAPPING ? node->keys[index]->text : "[]";
        const struct yaml_node *item = reading_rewrite(reading, node->items[index], rules);
        reading->depth--;
        if (reading->is_exhausted) {
            return NULL;
        }
        if (item != node->items[index] && changed.values == NULL) {
            collection_init(&changed, reading->arena, node);
        }
        if (changed.values != NULL) {
            changed.values[index] = item;
        }
    }
    return changed.values == NULL       ? node
           : node->kind == YAML_MAPPING ? collection_mapping(&changed, node)
                                        : collection_sequence(&changed, node);
}

const struct yaml_node *reading_unfix(struct reading *reading, const struct yaml_node *path)
{
    const size_t length = strlen(FIXED_PATH_SCENARIO);
    return strncmp(path->text, FIXED_PATH_SCENARIO, length) != 0
               ? path
               : reading_string(reading, path,
                                arena_printf(reading->arena, "%s%s", reading->project_directory,
                                             path->text + length));
}
