/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A row's path is a pattern of steps: a name, "*" for any name in a map, or "[]" for any list item
 * (and for a single mapping in place of the list). Three things are matched against it: a file's
 * tree, to rename keys; an override's path, which may be shorter than the pattern (its value then
 * contains the rest) or longer; and the tree together with the schema, to write defaults. All
 * recursion follows a pattern, so it is bounded by it.
 *
 * Only the version number is validated here. A node of the wrong shape is left for the schema to
 * report, and positions remain those of the user's text. */
#include "sim/input/version.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/expand.h"
#include "sim/input/schema.h"

#include <inttypes.h>
#include <string.h>

static const struct version_change changes[] = {
    {.since = 2, .path = "thresholds.failures", .renamed = "violations"},
    {.since = 2,
     .path = "faults[].direction",
     .was = "both",
     .is = "to",
     .beside = "action=delay|loss|duplicate|bandwidth"},
    {.since = 2, .path = "network.default.transport", .was = "datagram", .is = "tcp"},
    {.since = 2, .path = "faults[].everyFrom", .was = "end", .is = "start", .beside = "every"},
    {.since = 2, .path = "disk.default.directory", .was = "strict", .is = "filesystem"},
    {.since = 2, .path = "client.callers", .was = "1", .is = "count"},
    {.since = 2, .path = "client.lateAnswers", .was = "accept", .is = "ignore"},
    {.since = 2,
     .path = "client.dropped",
     .was = "failed",
     .is = "unsent",
     .only_for = "maxConcurrency"},
    {.since = 2, .path = "load.*.arrivals", .was = "poisson", .is = "uniform"},
    {.since = 2, .path = "load.*.workload.scrambled", .was = "false", .is = "true"},
    {.since = 2, .path = "presets", .was = "1", .is = "2", .only_for = "preset"},
};

struct version version_of(uint32_t number)
{
    ASSERT(number >= 1);
    ASSERT(number <= VERSION_NEWEST);
    return (struct version){number, changes, ARRAY_COUNT(changes)};
}

bool version_read(const struct yaml_node *tree, uint32_t *number, struct diag *diag)
{
    const struct yaml_node *node = yaml_find(tree, "squall");
    uint64_t value = 0;
    *number = 0;
    if (node == NULL) {
        return true;
    }
    if (node->kind != YAML_SCALAR || !units_u64(node->text, &value, NULL)) {
        return diag_error(
            diag, node->place, node->width, MISTAKE_UNSUPPORTED_VERSION,
            "'squall' must be a number, the scenario format version: write 'squall: %d'",
            VERSION_NEWEST);
    }
    if (value == 0) {
        return diag_error(diag, node->place, node->width, MISTAKE_UNSUPPORTED_VERSION,
                          "there is no scenario format version 0: write 'squall: %d'",
                          VERSION_NEWEST);
    }
    if (value > VERSION_NEWEST) {
        return diag_error(diag, node->place, node->width, MISTAKE_UNSUPPORTED_VERSION,
                          "the scenario uses format version %" PRIu64
                          ", but this squall supports versions up to %d",
                          value, VERSION_NEWEST);
    }
    *number = (uint32_t)value;
    return true;
}

/* ------------------------------------------------------------------------------- patterns */

static bool is_list(const char *pattern)
{
    return pattern[0] == '[';
}

/* Returns the length of the pattern's first step. */
static size_t step_length(const char *pattern)
{
    return is_list(pattern) ? strlen("[]") : strcspn(pattern, ".[");
}

/* Returns the text after `length` bytes and a dot. */
static const char *after_step(const char *text, size_t length)
{
    text += length;
    return text + (*text == '.' ? 1 : 0);
}

/* Returns true if the word is the step, possibly followed by tags as in "failures{cell:x}". */
static bool is_step(const char *pattern, const char *word)
{
    const size_t length = step_length(pattern);
    return pattern[0] == '*' || (strncmp(pattern, word, length) == 0 &&
                                 (word[length] == '\0' || strchr(".[{", word[length]) != NULL));
}

/* Matches a path against the pattern, and returns the unmatched rest of the pattern. The rest is
 * "" if the path leads to the key or below it. The key's name then begins at `*name`. Returns NULL
 * if the path does not match. */
static const char *follow(const char *path, const char *pattern, const char **name)
{
    const char *rest = after_step(pattern, step_length(pattern));
    if (*path == '\0') {
        return pattern;
    }
    if (is_list(pattern) && *path == '[') {
        path += strcspn(path, "]");
        return follow(after_step(path, *path == ']' ? 1 : 0), rest, name);
    }
    const char *next = after_step(path, strcspn(path, ".["));
    if (is_list(pattern)) { /* an item's name, unless one mapping replaces the list */
        const char *left = follow(next, rest, name);
        return left != NULL ? left : follow(path, rest, name);
    }
    if (!is_step(pattern, path)) {
        return NULL;
    }
    *name = path;
    return *rest == '\0' ? rest : follow(next, rest, name);
}

/* ------------------------------------------------------------------------------- names */

struct renaming {
    const char *name; /* the new one */
    struct arena *arena;
    struct diag *diag;
};

static const struct yaml_node *rename_key(const struct renaming *renaming,
                                          const struct yaml_node *mapping,
                                          const struct yaml_node *key, size_t length)
{
    struct yaml_node *copy = arena_alloc(renaming->arena, sizeof(*copy));
    *copy = *key;
    copy->text = arena_printf(renaming->arena, "%s%s", renaming->name, key->text + length);
    if (yaml_find_key(mapping, copy->text) != NULL) {
        diag_error(renaming->diag, key->place, key->width, MISTAKE_DUPLICATE_KEY,
                   "'%s' is the old name of '%s', and both are set: remove one", key->text,
                   copy->text);
    }
    return copy;
}

static const struct yaml_node *rename_in(const struct renaming *renaming,
                                         const struct yaml_node *node, const char *pattern)
{
    const size_t length = step_length(pattern);
    const char *rest = after_step(pattern, length);
    if (is_list(pattern)) {
        if (node->kind != YAML_SEQUENCE) {
            return rename_in(renaming, node, rest);
        }
        for (uint32_t i = 0; i < node->count; i++) {
            node =
                yaml_with_item(renaming->arena, node, i, rename_in(renaming, node->items[i], rest));
        }
        return node;
    }
    if (node->kind != YAML_MAPPING) {
        return node;
    }
    const struct yaml_node **keys =
        arena_alloc_array(renaming->arena, node->count, sizeof(const struct yaml_node *));
    const struct yaml_node **values =
        arena_alloc_array(renaming->arena, node->count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < node->count; i++) {
        const bool is_meant = is_step(pattern, node->keys[i]->text);
        const bool is_last = *rest == '\0';
        keys[i] =
            is_meant && is_last ? rename_key(renaming, node, node->keys[i], length) : node->keys[i];
        values[i] =
            is_meant && !is_last ? rename_in(renaming, node->items[i], rest) : node->items[i];
    }
    return yaml_mapping_new(renaming->arena, node->place, keys, values, node->count);
}

/* ------------------------------------------------------------------------------- defaults */

/* The position of nodes that are in no file. */
static const struct spec_place no_place;

struct filling {
    const char *initial;
    const char *beside;
    struct arena *arena;
};

static const struct yaml_node *fill_object(const struct filling *filling,
                                           const struct schema_object *object,
                                           const struct yaml_node *node, const char *pattern);

/* Returns true if the row's condition on a sibling key holds in this mapping. */
static bool has_sibling(const char *beside, const struct yaml_node *mapping)
{
    char name[64];
    if (beside == NULL) {
        return true;
    }
    const size_t length = strcspn(beside, "=");
    snprintf(name, sizeof(name), "%.*s", (int)length, beside);
    const struct yaml_node *value = yaml_find(mapping, name);
    if (value == NULL || beside[length] == '\0') {
        return value != NULL && (value->kind == YAML_SCALAR || yaml_find(value, "value") != NULL);
    }
    bool is_one = false;
    for (const char *at = beside + length; *at != '\0' && !is_one; at += 1 + strcspn(at + 1, "|")) {
        const size_t size = strcspn(at + 1, "|");
        is_one = value->kind == YAML_SCALAR && strlen(value->text) == size &&
                 strncmp(value->text, at + 1, size) == 0;
    }
    return is_one;
}

/* `object` describes the items of a map or list, a single mapping in place of a list, or the
 * node itself. */
static const struct yaml_node *fill_below(const struct filling *filling,
                                          const struct schema_object *object,
                                          const struct yaml_node *node, const char *pattern)
{
    const char *rest = after_step(pattern, step_length(pattern));
    const struct yaml_node *filled = node;
    if (is_list(pattern) && node->kind == YAML_SEQUENCE) {
        for (uint32_t i = 0; i < node->count; i++) {
            filled = yaml_with_item(filling->arena, filled, i,
                                    fill_object(filling, object, node->items[i], rest));
        }
        return filled;
    }
    if (pattern[0] == '*') {
        for (uint32_t i = 0; node->kind == YAML_MAPPING && i < node->count; i++) {
            filled = yaml_with(filling->arena, filled, node->keys[i],
                               fill_object(filling, object, node->items[i], rest));
        }
        return filled;
    }
    return fill_object(filling, object, node, is_list(pattern) ? rest : pattern);
}

/* Returns the value of a key on the path to the default, or NULL if there is none. */
static const struct yaml_node *fill_value(const struct filling *filling,
                                          const struct schema_key *key,
                                          const struct yaml_node *parent, const char *pattern)
{
    const struct yaml_node *value = yaml_find(parent, key->name);
    ASSERT(key->object != NULL);
    if (value == NULL) {
        const bool is_always_there = key->initial != NULL && strcmp(key->initial, "{}") == 0;
        return is_always_there
                   ? fill_object(filling, key->object,
                                 yaml_mapping_new(filling->arena, no_place, NULL, NULL, 0), pattern)
                   : NULL;
    }
    if (key->form == SCHEMA_EITHER && value->kind == YAML_SCALAR && !yaml_is_null(value)) {
        const struct yaml_node *name =
            yaml_scalar_new(filling->arena, value->place, key->object->short_key);
        value = yaml_with(filling->arena, NULL, name, value);
    }
    return fill_below(filling, key->object, value, pattern);
}

static const struct yaml_node *fill_object(const struct filling *filling,
                                           const struct schema_object *object,
                                           const struct yaml_node *node, const char *pattern)
{
    if (node->kind != YAML_MAPPING) {
        return node;
    }
    const size_t length = step_length(pattern);
    const char *name = arena_strndup(filling->arena, pattern, length);
    const struct schema_key *key = schema_key_of(object, name);
    const char *rest = after_step(pattern, length);
    const struct yaml_node *value = NULL;
    if (*rest != '\0') {
        value = fill_value(filling, key, node, rest);
    } else if (yaml_find(node, name) == NULL && has_sibling(filling->beside, node)) {
        value = yaml_parse_own(filling->initial, filling->arena);
    }
    const struct yaml_node *own = yaml_find_key(node, name);
    own = own != NULL ? own : yaml_scalar_new(filling->arena, no_place, name);
    return value == NULL ? node : yaml_with(filling->arena, node, own, value);
}

/* Returns true if the tree has a key of this name, or a sweep path that ends in it. It recurses
 * over the tree. */
static bool has_key(const struct yaml_node *node, const char *name)
{
    bool is_there = false;
    for (uint32_t i = 0; i < node->count && !is_there; i++) {
        if (node->kind == YAML_MAPPING) {
            const char *key = node->keys[i]->text;
            const char *point = strrchr(key, '.');
            is_there = strcmp(point == NULL ? key : point + 1, name) == 0;
        }
        is_there = is_there || has_key(node->items[i], name);
    }
    return is_there;
}

static bool is_for(const struct version_change *change, const struct yaml_node *tree)
{
    return change->was != NULL && (change->only_for == NULL || has_key(tree, change->only_for));
}

/* The first change after the version gives that version's default. */
const struct yaml_node *version_fill(const struct version *version, const struct yaml_node *tree,
                                     struct arena *arena)
{
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        if (is_for(change, tree) && version->number < change->since) {
            const struct filling filling = {change->was, change->beside, arena};
            tree = fill_object(&filling, schema_root(), tree, change->path);
        }
    }
    return tree;
}

/* Without such a change, the last change gives the default. */
const struct yaml_node *version_fill_base(const struct version *version,
                                          const struct yaml_node *tree, struct arena *arena)
{
    tree = version_fill(version, tree, arena);
    for (uint32_t i = version->change_count; i > 0; i--) {
        const struct version_change *change = &version->changes[i - 1];
        if (is_for(change, tree) && version->number >= change->since) {
            const struct filling filling = {change->is, change->beside, arena};
            tree = fill_object(&filling, schema_root(), tree, change->path);
        }
    }
    return tree;
}

bool version_is_conditional(const struct version *version, const char *line, size_t length)
{
    const size_t indent = strspn(line, " ");
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        if (change->only_for == NULL || version->number >= change->since) {
            continue;
        }
        const char *point = strrchr(change->path, '.');
        char text[128];
        const int size = snprintf(text, sizeof(text), "%s: %s",
                                  point != NULL ? point + 1 : change->path, change->was);
        if (indent + (size_t)size == length && strncmp(line + indent, text, (size_t)size) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the schema object at the end of a path. `left` is the unmatched rest of the
 * pattern. */
static const struct schema_object *object_at(const char *pattern, const char *left)
{
    const struct schema_object *object = schema_root();
    for (const char *at = pattern; at < left; at = after_step(at, step_length(at))) {
        char name[64];
        if (!is_list(at) && *at != '*') {
            snprintf(name, sizeof(name), "%.*s", (int)step_length(at), at);
            object = schema_key_of(object, name)->object;
        }
    }
    return object;
}

static const struct yaml_node *fill_swept(const struct version *version, const char *path,
                                          const struct yaml_node *value, struct arena *arena)
{
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        const char *name = NULL;
        const char *left = follow(path, change->path, &name);
        if (change->was != NULL && version->number < change->since && left != NULL &&
            *left != '\0') {
            const struct filling filling = {change->was, change->beside, arena};
            value = fill_below(&filling, object_at(change->path, left), value, left);
        }
    }
    return value;
}

const struct yaml_node *version_fill_sweep(const struct version *version,
                                           const struct yaml_node *sweep, struct arena *arena)
{
    const struct yaml_node *filled = sweep;
    for (uint32_t i = 0; i < sweep->count; i++) {
        const struct yaml_node *values = sweep->items[i];
        for (uint32_t j = 0; values->kind == YAML_SEQUENCE && j < values->count; j++) {
            const char *path = version_path_of_axis(sweep->keys[i]->text);
            values = yaml_with_item(arena, values, j,
                                    fill_swept(version, path, values->items[j], arena));
        }
        filled = yaml_with(arena, filled, sweep->keys[i], values);
    }
    return filled;
}

/* ------------------------------------------------------------------------------- raising */

void version_raise_setting(const struct version *version, const char **path,
                           const struct yaml_node **value, struct arena *arena, struct diag *diag)
{
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        if (change->renamed == NULL || version->number >= change->since) {
            continue;
        }
        const char *name = NULL;
        const char *left = follow(*path, change->path, &name);
        if (left != NULL && *left == '\0') {
            const size_t length = strcspn(name, ".[{");
            *path = arena_printf(arena, "%.*s%s%s", (int)(name - *path), *path, change->renamed,
                                 name + length);
        } else if (left != NULL && value != NULL) {
            const struct renaming renaming = {change->renamed, arena, diag};
            *value = rename_in(&renaming, *value, left);
        }
    }
}

const char *version_path_of_axis(const char *key)
{
    const size_t length = strcspn(key, "={");
    return length > 0 && key[length] == '=' ? key + length + 1 : key;
}

/* Renames the paths and values of a sweep. Labels keep the names that the file uses. */
static const struct yaml_node *raise_sweep(const struct version *version,
                                           const struct yaml_node *sweep, struct arena *arena,
                                           struct diag *diag)
{
    const struct yaml_node *raised = NULL;
    for (uint32_t i = 0; i < sweep->count; i++) {
        const struct yaml_node *own = sweep->keys[i];
        const struct yaml_node *values = sweep->items[i];
        const char *written = version_path_of_axis(own->text);
        const char *path = written;
        struct yaml_node *key = arena_alloc(arena, sizeof(*key));
        version_raise_setting(version, &path, NULL, arena, diag);
        *key = *own;
        if (path != written) {
            const int named = (int)(written - own->text);
            key->text = named > 0 ? arena_printf(arena, "%.*s%s", named, own->text, path)
                                  : arena_printf(arena, "%s=%s", written, path);
        }
        for (uint32_t j = 0; values->kind == YAML_SEQUENCE && j < values->count; j++) {
            const struct yaml_node *value = values->items[j];
            const char *ignored = written;
            version_raise_setting(version, &ignored, &value, arena, diag);
            values = yaml_with_item(arena, values, j, value);
        }
        raised = yaml_with(arena, raised, key, values);
    }
    return raised == NULL ? sweep : raised;
}

/* Renames the paths in a map whose values are paths or lists of paths. */
static const struct yaml_node *raise_zip(const struct version *version, const struct yaml_node *zip,
                                         struct arena *arena, struct diag *diag)
{
    if (zip->kind == YAML_SCALAR) {
        struct yaml_node *copy = arena_alloc(arena, sizeof(*copy));
        *copy = *zip;
        version_raise_setting(version, &copy->text, NULL, arena, diag);
        return copy;
    }
    for (uint32_t i = 0; i < zip->count; i++) {
        const struct yaml_node *paths = zip->items[i];
        const bool is_name = paths->kind != YAML_MAPPING;
        const struct yaml_node *raised = is_name ? raise_zip(version, paths, arena, diag) : paths;
        zip = zip->kind == YAML_SEQUENCE ? yaml_with_item(arena, zip, i, raised)
                                         : yaml_with(arena, zip, zip->keys[i], raised);
    }
    return zip;
}

const struct yaml_node *version_raise(const struct version *version, const struct yaml_node *tree,
                                      struct arena *arena, struct diag *diag)
{
    ASSERT(tree->kind == YAML_MAPPING);
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        if (change->renamed != NULL && version->number < change->since) {
            const struct renaming renaming = {change->renamed, arena, diag};
            tree = rename_in(&renaming, tree, change->path);
        }
    }
    const struct yaml_node *sweep = yaml_find(tree, "sweep");
    if (sweep != NULL && sweep->kind == YAML_MAPPING) {
        tree = yaml_with(arena, tree, yaml_find_key(tree, "sweep"),
                         raise_sweep(version, sweep, arena, diag));
    }
    const struct yaml_node *zip = yaml_find(tree, "zip");
    if (zip != NULL && zip->kind == YAML_MAPPING) {
        tree = yaml_with(arena, tree, yaml_find_key(tree, "zip"),
                         raise_zip(version, zip, arena, diag));
    }
    const struct yaml_node *own = yaml_find_key(tree, "squall");
    const struct yaml_node *key = own != NULL ? own : yaml_scalar_new(arena, no_place, "squall");
    const char *newest = arena_printf(arena, "%d", VERSION_NEWEST);
    return yaml_with(arena, tree, key, yaml_scalar_new(arena, key->place, newest));
}

/* Returns `own` with the keys that are in `after` but not in `before`. Both trees extend
 * `own`. */
static const struct yaml_node *adopt(const struct yaml_node *own, const struct yaml_node *before,
                                     const struct yaml_node *after, struct arena *arena)
{
    const struct yaml_node *result = own;
    if (own->kind != after->kind || before->kind != after->kind) {
        return before == own ? after : own;
    }
    for (uint32_t i = 0; own->kind == YAML_SEQUENCE && i < own->count; i++) {
        result = yaml_with_item(arena, result, i,
                                adopt(own->items[i], before->items[i], after->items[i], arena));
    }
    for (uint32_t i = 0; own->kind == YAML_MAPPING && i < after->count; i++) {
        const struct yaml_node *key = after->keys[i];
        const struct yaml_node *had = yaml_find(before, key->text);
        const struct yaml_node *value = yaml_find(own, key->text);
        if (had == NULL) {
            result = yaml_with(arena, result, key, after->items[i]);
        } else if (value != NULL) {
            result = yaml_with(arena, result, yaml_find_key(own, key->text),
                               adopt(value, had, after->items[i], arena));
        }
    }
    return result;
}

const struct yaml_node *version_rewrite(const struct version *version, const struct yaml_node *tree,
                                        const struct yaml_node *base, struct arena *arena,
                                        struct diag *diag)
{
    tree = version_raise(version, tree, arena, diag);
    const struct yaml_node *sweep = yaml_find(tree, "sweep");
    if (sweep != NULL && sweep->kind == YAML_MAPPING) {
        tree = yaml_with(arena, tree, yaml_find_key(tree, "sweep"),
                         version_fill_sweep(version, sweep, arena));
    }
    const struct yaml_node *whole = yaml_overlay(arena, base, tree, &expand_restart);
    return adopt(tree, whole, version_fill(version, whole, arena), arena);
}

/* ------------------------------------------------------------------------------- explaining */

/* Returns the schema key of a change: the key with the new name, or the map that contains the
 * name. */
static const struct schema_key *key_of(const struct version_change *change)
{
    const struct schema_object *object = schema_root();
    const struct schema_key *key = NULL;
    for (const char *at = change->path; *at != '\0' && object != NULL;) {
        const size_t length = step_length(at);
        const char *rest = after_step(at, length);
        char name[64];
        snprintf(name, sizeof(name), "%.*s", (int)length, at);
        if (!is_list(at) && *at != '*') {
            const bool is_new_name = *rest == '\0' && change->renamed != NULL;
            key = schema_key_of(object, is_new_name ? change->renamed : name);
            object = key->object;
        }
        at = rest;
    }
    ASSERT(key != NULL);
    return key;
}

void version_explain(const struct version *version, const struct schema_key *key, struct text *out)
{
    for (uint32_t i = 0; i < version->change_count; i++) {
        const struct version_change *change = &version->changes[i];
        if (version->number >= change->since || key_of(change) != key) {
            continue;
        }
        const char *point = strrchr(change->path, '.');
        const char *old = point == NULL ? change->path : point + 1;
        text_printf(out, "    In version %" PRIu32 " of the scenario format, ", version->number);
        if (change->renamed == NULL) {
            text_printf(out, "the default is %s\n", change->was);
        } else if (strcmp(key->name, change->renamed) == 0) {
            text_printf(out, "this key is called '%s'\n", old);
        } else {
            text_printf(out, "'%s' is called '%s'\n", change->renamed, old);
        }
    }
}
