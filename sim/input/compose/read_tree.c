/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds and rewrites the trees of the Compose reader, and limits its total work. */
#include "sim/base/base.h"
#include "sim/base/fixed_path.h"
#include "sim/base/hash.h"
#include "sim/input/compose/read.h"

#include <stdarg.h>
#include <string.h>

/* `extends`, `include` and variables can each multiply the size of a small input. */
#define VISITS_MAX      5000000
#define ARENA_BYTES_MAX ((size_t)256 << 20)

/* ------------------------------------------------------------------------------- collections */

static uint32_t *slot_of(const struct collection *collection, const char *key)
{
    const uint32_t mask = 2 * collection->capacity - 1;
    uint32_t at = (uint32_t)hash_text(key) & mask;
    while (collection->slots[at] != 0 &&
           strcmp(collection->keys[collection->slots[at] - 1]->text, key) != 0) {
        at = (at + 1) & mask;
    }
    return &collection->slots[at];
}

static void make_room(struct collection *collection)
{
    if (collection->count < collection->capacity) {
        return;
    }
    const struct collection old = *collection;
    const size_t size = sizeof(const struct yaml_node *);
    collection->capacity = old.capacity == 0 ? 4 : 2 * old.capacity;
    collection->keys = arena_alloc_array(old.arena, collection->capacity, size);
    collection->values = arena_alloc_array(old.arena, collection->capacity, size);
    collection->slots = arena_alloc_array(old.arena, collection->capacity, 2 * sizeof(uint32_t));
    for (uint32_t index = 0; index < old.count; index++) {
        collection->keys[index] = old.keys[index];
        collection->values[index] = old.values[index];
        if (old.keys[index] != NULL) {
            *slot_of(collection, old.keys[index]->text) = index + 1;
        }
    }
}

void collection_init(struct collection *collection, struct arena *arena,
                     const struct yaml_node *from)
{
    *collection = (struct collection){.arena = arena};
    for (uint32_t index = 0; from != NULL && index < from->count; index++) {
        if (from->kind == YAML_MAPPING) {
            collection_put(collection, from->keys[index], from->items[index]);
        } else {
            collection_append(collection, from->items[index]);
        }
    }
}

void collection_append(struct collection *collection, const struct yaml_node *value)
{
    make_room(collection);
    collection->values[collection->count++] = value;
}

void collection_put(struct collection *collection, const struct yaml_node *key,
                    const struct yaml_node *value)
{
    make_room(collection);
    uint32_t *slot = slot_of(collection, key->text);
    if (*slot == 0) {
        *slot = ++collection->count;
    }
    collection->keys[*slot - 1] = key;
    collection->values[*slot - 1] = value;
}

static struct yaml_node *string_new(struct arena *arena, const struct yaml_node *origin,
                                    const char *text)
{
    struct yaml_node *node = yaml_scalar_new(arena, origin->place, text == NULL ? "null" : text);
    node->is_plain = text == NULL;
    node->width = origin->width;
    return node;
}

void collection_put_text(struct collection *collection, const struct yaml_node *origin,
                         const char *key, const char *text)
{
    collection_put(collection, string_new(collection->arena, origin, key),
                   string_new(collection->arena, origin, text));
}

const struct yaml_node *collection_find(const struct collection *collection, const char *key)
{
    const uint32_t slot = collection->count == 0 ? 0 : *slot_of(collection, key);
    return slot == 0 ? NULL : collection->values[slot - 1];
}

static const struct yaml_node *collect(const struct collection *collection,
                                       const struct yaml_node *origin, enum yaml_kind kind)
{
    const size_t size = sizeof(const struct yaml_node *);
    const struct yaml_node **keys = arena_alloc_array(collection->arena, collection->count, size);
    const struct yaml_node **values = arena_alloc_array(collection->arena, collection->count, size);
    uint32_t count = 0;
    for (uint32_t index = 0; index < collection->count; index++) {
        if (collection->values[index] != NULL) {
            keys[count] = collection->keys[index];
            values[count++] = collection->values[index];
        }
    }
    struct yaml_node *node =
        kind == YAML_MAPPING
            ? yaml_mapping_new(collection->arena, origin->place, keys, values, count)
            : yaml_sequence_new(collection->arena, origin->place, values, count);
    node->tag = origin->tag;
    node->width = origin->width;
    return node;
}

const struct yaml_node *collection_sequence(const struct collection *collection,
                                            const struct yaml_node *origin)
{
    return collect(collection, origin, YAML_SEQUENCE);
}

const struct yaml_node *collection_mapping(const struct collection *collection,
                                           const struct yaml_node *origin)
{
    return collect(collection, origin, YAML_MAPPING);
}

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
        reading->arena->used_bytes - reading->arena_start_bytes > ARENA_BYTES_MAX) {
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
    return string_new(reading->arena, origin, text);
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
    return changed.values == NULL ? node : collect(&changed, node, node->kind);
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

const char *reading_join(struct arena *arena, const char *directory, const char *path)
{
    const char *whole = path[0] == '/' ? path : arena_printf(arena, "%s/%s", directory, path);
    char *clean = arena_alloc(arena, strlen(whole) + 2);
    size_t used = 0;
    for (const char *at = whole + strspn(whole, "/"); *at != '\0'; at += strspn(at, "/")) {
        const size_t length = strcspn(at, "/");
        if (length == 2 && at[0] == '.' && at[1] == '.') {
            while (used > 0 && clean[used - 1] != '/') {
                used--;
            }
            used -= used > 0 ? 1 : 0;
        } else if (length != 1 || at[0] != '.') {
            clean[used++] = '/';
            memcpy(clean + used, at, length);
            used += length;
        }
        at += length;
    }
    clean[used] = '\0';
    return used == 0 ? "/" : clean;
}
