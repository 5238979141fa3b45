/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sets a value at a path of a tree, for overrides and sweeps. The schema resolves the path. Nodes
 * along it are copied, and the rest is shared. */
#include "sim/input/schema.h"

#include "sim/base/base.h"
#include "sim/input/guess.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/input/base_groups.h"
#include "sim/input/language.h"
#include "sim/spec/program.h"

#include <string.h>

#define KEYS_MAX 256 /* names to suggest */

struct setting {
    struct arena *arena;
    const struct yaml_node *value;
    const char *path; /* the whole path, for messages */
    struct err *err;
};

/* Returns the part of `*rest` before the next '.' or '[', and advances `*rest` past the part and
 * a '.'. Returns NULL if the part is empty. */
static const char *next_part(const struct setting *setting, const char **rest)
{
    size_t length = strcspn(*rest, ".[");
    if (length == 0) {
        err_input(setting->err, MISTAKE_INVALID_PATH, "the path '%s' has an empty part",
                  setting->path);
        return NULL;
    }
    const char *part = arena_strndup(setting->arena, *rest, length);
    *rest += length;
    if (**rest == '.') {
        (*rest)++;
        if (**rest == '\0') {
            err_input(setting->err, MISTAKE_INVALID_PATH, "the path '%s' ends with a dot",
                      setting->path);
            return NULL;
        }
    }
    return part;
}

static const struct yaml_node *set_in_object(const struct setting *setting,
                                             const struct schema_object *object,
                                             const struct yaml_node *node, const char *rest);

static const struct yaml_node *key_node(const struct setting *setting, const char *name)
{
    return yaml_scalar_new(setting->arena, setting->value->place, name);
}

static const struct yaml_node *unknown_key_of(const struct setting *setting, const char *name,
                                              const char *meant)
{
    err_input(setting->err, err_suggest(MISTAKE_UNKNOWN_KEY, meant),
              "unknown key '%s' in the path '%s'; did you mean '%s'?", name, setting->path, meant);
    return NULL;
}

static const struct yaml_node *unknown_name(const struct setting *setting, const char *name,
                                            const char *const *names, uint32_t count)
{
    const char *nearest = text_nearest(name, names, count);
    if (nearest != NULL) {
        return unknown_key_of(setting, name, nearest);
    }
    err_input(setting->err, MISTAKE_UNKNOWN_KEY, "unknown key '%s' in the path '%s'", name,
              setting->path);
    return NULL;
}

const char *schema_name_few(struct arena *arena, const char *const *names, uint32_t count)
{
    enum { MOST = 8 };
    const char *all = "";
    for (uint32_t i = 0; count <= MOST && i < count; i++) {
        all = arena_printf(arena, "%s%s'%s'", all,
                           i > 0        ? ", "
                           : count == 1 ? ": there is "
                                        : ": there are ",
                           names[i]);
    }
    return all;
}

const char *schema_meant(const struct schema_object *object, const char *word)
{
    static const struct {
        const char *word;
        const char *needed;
        const char *allowed;
    } actions[] = {
#define FAULT(action, kind, word, needed, allowed, ...) {(word), (needed), (allowed)},
#include "sim/spec/fault.def"
    };
    uint32_t row = 0;
    while (row < ARRAY_COUNT(actions) && strcmp(actions[row].word, word) != 0) {
        row++;
    }
    if (object != &fault_object || row == ARRAY_COUNT(actions)) {
        return NULL;
    }
    const char *keys = actions[row].needed[0] != '\0' ? actions[row].needed : actions[row].allowed;
    for (uint32_t index = 0; index < object->key_count; index++) {
        char spaced[64];
        snprintf(spaced, sizeof(spaced), " %s ", object->keys[index].name);
        if (strcmp(keys, spaced) == 0) {
            return object->keys[index].name;
        }
    }
    return NULL;
}

/* Reports an unknown name of a user-defined item, and lists the existing names. */
static const struct yaml_node *unknown_item(const struct setting *setting,
                                            const struct schema_key *key, const char *name,
                                            const char *const *names, uint32_t count)
{
    const char *all = schema_name_few(setting->arena, names, count);
    for (uint32_t i = 0; key->object != NULL && count > 0 && i < key->object->key_count; i++) {
        if (strcmp(key->object->keys[i].name, name) == 0) { /* "groups.copies" */
            return unknown_key_of(setting, name,
                                  arena_printf(setting->arena, "%s.%s", names[0], name));
        }
    }
    if (*all == '\0' || text_nearest(name, names, count) != NULL) {
        return unknown_name(setting, name, names, count);
    }
    err_input(setting->err, MISTAKE_UNKNOWN_KEY, "unknown key '%s' in the path '%s'%s", name,
              setting->path, all);
    return NULL;
}

/* Does the path name an entry of an option? The option of a plugin may have a dot in its name. */
static bool is_in_option(const struct setting *setting, const struct yaml_node *group,
                         const struct yaml_node *options, const char *rest)
{
    const struct yaml_node *model = yaml_find(group, "model");
    const size_t length = strcspn(rest, ".");
    if (rest[length] == '\0' || options == NULL || options->kind != YAML_MAPPING ||
        yaml_find(options, rest) != NULL) {
        return false;
    }
    const struct yaml_node *map = yaml_find(options, arena_strndup(setting->arena, rest, length));
    return (map != NULL && map->kind == YAML_MAPPING) ||
           (model != NULL && spec_is_process_model(model->text));
}

/* Sets one entry of an option that is a map: "environment.NAME" or "files.redis.conf". */
static const struct yaml_node *set_in_option(const struct setting *setting,
                                             const struct yaml_node *options, const char *rest)
{
    const char *entry = strchr(rest, '.') + 1;
    const char *name = arena_strndup(setting->arena, rest, (size_t)(entry - 1 - rest));
    const struct yaml_node *map = yaml_find(options, name);
    if (map != NULL && map->kind != YAML_MAPPING) {
        err_input(setting->err, MISTAKE_INVALID_PATH, "'%s' is not a map, so '%s' cannot be set",
                  name, setting->path);
        return NULL;
    }
    const struct yaml_node *value =
        yaml_with(setting->arena, map, key_node(setting, entry),
                  yaml_is_removal(setting->value) ? NULL : setting->value);
    return yaml_with(setting->arena, options, key_node(setting, name), value);
}

/* Sets a value below a map. The next part of the path is a name in the map. */
static const struct yaml_node *set_in_map(const struct setting *setting,
                                          const struct schema_key *key,
                                          const struct yaml_node *node, const char *rest)
{
    const struct yaml_node empty = {.kind = YAML_MAPPING, .place = setting->value->place};
    const struct yaml_node *map = node == NULL ? &empty : node;
    if (map->kind != YAML_MAPPING) {
        err_input(setting->err, MISTAKE_INVALID_PATH, "'%s' is not a map, so '%s' cannot be set",
                  key->name, setting->path);
        return NULL;
    }
    if (key->form == SCHEMA_MAP_OF_LISTS || key->form == SCHEMA_SWEEP || key->object == NULL) {
        /* An option that is not set keeps its null, so that build_options checks its name. */
        const bool removes = yaml_is_removal(setting->value) &&
                             (key->form != SCHEMA_OPTIONS || yaml_find(map, rest) != NULL);
        return yaml_with(setting->arena, map, key_node(setting, rest),
                         removes ? NULL : setting->value);
    }
    const char *name = next_part(setting, &rest);
    if (name == NULL) {
        return NULL;
    }
    const struct yaml_node *item = yaml_find(map, name);
    if (item == NULL) {
        const char *names[KEYS_MAX];
        uint32_t count = map->count < KEYS_MAX ? map->count : KEYS_MAX;
        for (uint32_t index = 0; index < count; index++) {
            names[index] = map->keys[index]->text;
        }
        return unknown_item(setting, key, name, names, count);
    }
    const struct yaml_node *value =
        *rest == '\0' ? setting->value : set_in_object(setting, key->object, item, rest);
    bool is_removal = *rest == '\0' && yaml_is_removal(setting->value);
    return value == NULL
               ? NULL
               : yaml_with(setting->arena, map, key_node(setting, name), is_removal ? NULL : value);
}

/* If the path begins with the item's text under `key`, returns the path after it, else NULL. The
 * name of a group or cluster may contain dots. */
static const char *after_name(const struct yaml_node *item, const char *key, const char *path)
{
    const struct yaml_node *name = yaml_find(item, key);
    const size_t length = name != NULL && name->kind == YAML_SCALAR ? strlen(name->text) : 0;
    if (length == 0 || strncmp(path, name->text, length) != 0) {
        return NULL;
    }
    return path[length] == '\0'                              ? path + length
           : path[length] == '.' && path[length + 1] != '\0' ? path + length + 1
                                                             : NULL;
}

/* Returns the index of the list item that the path names, as "[0]" or by name. Returns
 * UINT32_MAX after setting err. */
static uint32_t find_item(const struct setting *setting, const struct schema_key *key,
                          const struct yaml_node *list, const char **rest)
{
    if (**rest == '[') {
        uint64_t index = 0;
        const char *end = strchr(*rest, ']');
        size_t length = end == NULL ? 0 : (size_t)(end - *rest) - 1;
        const char *digits = arena_strndup(setting->arena, *rest + 1, length);
        if (end == NULL || !units_u64(digits, &index, setting->err) || index >= list->count) {
            err_input(setting->err, MISTAKE_INVALID_PATH,
                      "the list in the path '%s' has no item '%s': its length is %u, and indexes "
                      "start at 0",
                      setting->path, digits, list->count);
            return UINT32_MAX;
        }
        *rest = end + 1;
        *rest += **rest == '.' ? 1 : 0;
        return (uint32_t)index;
    }
    uint32_t longest = UINT32_MAX;
    const char *end = *rest;
    for (uint32_t index = 0; index < list->count; index++) {
        const char *after = after_name(list->items[index], "name", *rest);
        if (after != NULL && after > end) {
            longest = index;
            end = after;
        }
    }
    if (longest != UINT32_MAX) {
        *rest = end;
        return longest;
    }
    const char *name = next_part(setting, rest);
    if (name == NULL) {
        return UINT32_MAX;
    }
    const char *names[KEYS_MAX];
    uint32_t count = 0;
    for (uint32_t index = 0; index < list->count; index++) {
        const struct yaml_node *own = yaml_find(list->items[index], "name");
        if (own == NULL || own->kind != YAML_SCALAR) {
            continue;
        }
        if (strcmp(own->text, name) == 0) {
            return index;
        }
        if (count < KEYS_MAX) {
            names[count++] = own->text;
        }
    }
    unknown_item(setting, key, name, names, count);
    return UINT32_MAX;
}

static const struct yaml_node *without_item(struct arena *arena, const struct yaml_node *list,
                                            uint32_t index)
{
    const struct yaml_node **items =
        arena_alloc_array(arena, list->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < list->count; i++) {
        items[count] = list->items[i];
        count += i == index ? 0 : 1;
    }
    return yaml_sequence_new(arena, list->place, items, count);
}

/* True if the path names a cluster of the list of groups, and no group. */
static bool names_cluster(const struct schema_key *key, const struct yaml_node *list,
                          const char *path)
{
    bool is_cluster = false;
    for (uint32_t i = 0; key->merges_by_name && i < list->count; i++) {
        if (after_name(list->items[i], "name", path) != NULL) {
            return false;
        }
        is_cluster = is_cluster || after_name(list->items[i], "cluster", path) != NULL;
    }
    return is_cluster;
}

static const struct yaml_node *set_in_cluster(const struct setting *setting,
                                              const struct schema_key *key,
                                              const struct yaml_node *list, const char *path)
{
    for (uint32_t i = 0; list != NULL && i < list->count; i++) {
        const char *rest = after_name(list->items[i], "cluster", path);
        if (rest == NULL) {
            continue;
        }
        if (*rest == '\0' || strcmp(rest, "nodes") == 0 || strcmp(rest, "name") == 0) {
            const struct yaml_node *name = yaml_find(list->items[i], "name");
            err_input(setting->err, MISTAKE_INVALID_PATH,
                      "'%s' cannot be set, because a cluster consists of separate groups. To vary "
                      "its size, set 'system.groups.%s.nodes', or sweep 'system.compose.files', "
                      "'system.compose.profiles' or 'system.compose.variables.NAME'",
                      setting->path, name != NULL && name->text != NULL ? name->text : "NAME");
            return NULL;
        }
        const struct yaml_node *value = set_in_object(setting, key->object, list->items[i], rest);
        list = value == NULL ? NULL : yaml_with_item(setting->arena, list, i, value);
    }
    return list;
}

static const struct yaml_node *set_in_list(const struct setting *setting,
                                           const struct schema_key *key,
                                           const struct yaml_node *node, const char *rest)
{
    if (node == NULL || node->kind != YAML_SEQUENCE) {
        err_input(setting->err, MISTAKE_INVALID_PATH, "'%s' has no items, so '%s' cannot be set",
                  key->name, setting->path);
        return NULL;
    }
    if (names_cluster(key, node, rest)) {
        return set_in_cluster(setting, key, node, rest);
    }
    uint32_t index = find_item(setting, key, node, &rest);
    if (index == UINT32_MAX) {
        return NULL;
    }
    const struct yaml_node *value = setting->value;
    if (*rest != '\0' && key->object != NULL) {
        value = set_in_object(setting, key->object, node->items[index], rest);
    } else if (*rest != '\0') {
        err_input(setting->err, MISTAKE_INVALID_PATH,
                  "the path '%s' continues after an item that has no subkeys", setting->path);
        return NULL;
    }
    if (*rest == '\0' && yaml_is_removal(value)) {
        return without_item(setting->arena, node, index);
    }
    return value == NULL ? NULL : yaml_with_item(setting->arena, node, index, value);
}

/* Returns the new value of `key` for the rest of the path. `node` is its old value, or NULL. */
static const struct yaml_node *set_below(const struct setting *setting,
                                         const struct schema_key *key, const struct yaml_node *node,
                                         const char *rest)
{
    if (*rest == '\0') {
        return setting->value;
    }
    switch (key->form) {
    case SCHEMA_ONE:
        break;
    case SCHEMA_EITHER:
        if (node != NULL && node->kind != YAML_MAPPING) {
            node = yaml_with(setting->arena, NULL, key_node(setting, key->object->short_key), node);
        }
        return set_in_object(setting, key->object, node, rest);
    case SCHEMA_OBJECT:
        return set_in_object(setting, key->object, node, rest);
    case SCHEMA_ONE_OR_MANY:
        return key->object != NULL && (node == NULL || node->kind == YAML_MAPPING)
                   ? set_in_object(setting, key->object, node, rest)
                   : set_in_list(setting, key, node, rest);
    case SCHEMA_LIST:
        return set_in_list(setting, key, node, rest);
    case SCHEMA_MAP:
    case SCHEMA_MAP_OF_LISTS:
    case SCHEMA_OPTIONS:
    case SCHEMA_SWEEP:
        return set_in_map(setting, key, node, rest);
    }
    err_input(setting->err, MISTAKE_INVALID_PATH,
              "the path '%s' continues after '%s', which has no subkeys", setting->path, key->name);
    return NULL;
}

/* Sets an option, or an item or entry of one, such as "command[1]" or "environment.NAME". */
static const struct yaml_node *set_in_options(const struct setting *setting,
                                              const struct schema_key *key,
                                              const struct yaml_node *group, const char *rest)
{
    const struct yaml_node *options = yaml_find(group, key->name);
    const size_t length = strcspn(rest, "[");
    const struct schema_key option = {.name = arena_strndup(setting->arena, rest, length)};
    const struct yaml_node *list = yaml_find(options, option.name);
    if (list != NULL && rest[length] == '[' && yaml_find(options, rest) == NULL) {
        const struct yaml_node *value = set_in_list(setting, &option, list, rest + length);
        return value == NULL
                   ? NULL
                   : yaml_with(setting->arena, options, key_node(setting, option.name), value);
    }
    return is_in_option(setting, group, options, rest) ? set_in_option(setting, options, rest)
                                                       : set_below(setting, key, options, rest);
}

/* Recurses along the path. The schema limits the depth. */
static const struct yaml_node *set_in_object(const struct setting *setting,
                                             const struct schema_object *object,
                                             const struct yaml_node *node, const char *rest)
{
    if (node != NULL && node->kind != YAML_MAPPING) {
        err_input(setting->err, MISTAKE_INVALID_PATH,
                  "the path '%s' passes through a value that is not a mapping", setting->path);
        return NULL;
    }
    const char *name = next_part(setting, &rest);
    if (name == NULL) {
        return NULL;
    }
    const char *names[KEYS_MAX];
    const struct schema_key *key = NULL;
    for (uint32_t index = 0; index < object->key_count; index++) {
        names[index] = object->keys[index].name;
        key = strcmp(names[index], name) == 0 ? &object->keys[index] : key;
    }
    if (key == NULL) {
        const char *meant = schema_meant(object, name);
        const char *at = strstr(setting->path, name);
        const char *parent = arena_strndup(setting->arena, setting->path,
                                           at != NULL ? (size_t)(at - setting->path) : 0);
        const struct guess guess =
            guess_term(guess_plain_path(parent, setting->arena), name, setting->arena);
        if (guess.key != NULL) {
            err_input(setting->err, err_suggest(MISTAKE_UNKNOWN_KEY, guess.key),
                      "unknown key '%s' in the path '%s'; %s", name, setting->path, guess.advice);
            return NULL;
        }
        return meant != NULL && text_nearest(name, names, object->key_count) == NULL
                   ? unknown_key_of(setting, name, meant)
                   : unknown_name(setting, name, names, object->key_count);
    }
    const struct yaml_node *old = yaml_find(node, name);
    const struct yaml_node *value = key->form == SCHEMA_OPTIONS
                                        ? set_in_options(setting, key, node, rest)
                                        : set_below(setting, key, old, rest);
    if (value == NULL) {
        return NULL;
    }
    /* A removal must not create the mappings on its path, because an empty one can be a switch. */
    const bool is_absent = old == NULL && value->kind == YAML_MAPPING && value->count == 0;
    if ((*rest == '\0' || is_absent) && yaml_is_removal(setting->value)) {
        return yaml_with(setting->arena, node, key_node(setting, name), NULL);
    }
    bool is_restart = object->restart_key != NULL && strcmp(object->restart_key, name) == 0;
    return yaml_with(setting->arena, is_restart ? NULL : node, key_node(setting, name), value);
}

const struct yaml_node *schema_set(const char *path, const struct yaml_node *tree,
                                   const struct yaml_node *value, struct arena *arena,
                                   struct err *err)
{
    ASSERT(path != NULL);
    ASSERT(value != NULL);
    struct setting setting = {arena, value, path, err};
    return set_in_object(&setting, schema_root(), tree, base_groups_path(tree, path, arena));
}
