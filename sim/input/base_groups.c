/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merged values keep their positions, so an error names the file that contains the value. */
#include "sim/input/base_groups.h"

#include "sim/base/base.h"
#include "sim/input/expand.h"
#include "sim/input/schema.h"
#include "sim/input/yaml_text.h"

#include <string.h>

struct merge {
    const struct yaml_node **groups; /* NULL: removed */
    const char **names;              /* of the base's groups, which come first */
    bool *is_changed;                /* for each of the base's groups */
    const char *source;
    uint32_t base_count;
    uint32_t count;
    struct arena *arena;
    struct diag *diag;
};

static bool merges_by_name(const struct yaml_node *groups)
{
    bool lacks_model = false;
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        lacks_model |= group->kind == YAML_MAPPING && yaml_find(group, "model") == NULL;
    }
    return groups->kind == YAML_MAPPING || lacks_model;
}

/* Deletes the keys of `merged` that `change` sets to null. A null for a key that the base lacks
 * stays, so that a misspelled key is reported. YAML_DEPTH_MAX limits the recursion. */
static const struct yaml_node *apply_removals(const struct yaml_node *merged,
                                              const struct yaml_node *base,
                                              const struct yaml_node *change, struct arena *arena)
{
    for (uint32_t i = 0; change->kind == YAML_MAPPING && i < change->count; i++) {
        const struct yaml_node *key = change->keys[i];
        const struct yaml_node *old = yaml_find(base, key->text);
        /* Such a mapping changes the groups of a Compose file or of manifests, which are read
         * later. Its nulls remove their keys. */
        const bool is_change =
            strcmp(key->text, "groups") == 0 && change->items[i]->kind == YAML_MAPPING;
        if (old == NULL || is_change) {
            continue;
        }
        const struct yaml_node *value =
            yaml_is_removal(change->items[i])
                ? NULL
                : apply_removals(yaml_find(merged, key->text), old, change->items[i], arena);
        if (value != yaml_find(merged, key->text)) {
            merged = yaml_with(arena, merged, key, value);
        }
    }
    return merged;
}

const struct yaml_node *base_groups_overlay(const struct yaml_node *base,
                                            const struct yaml_node *change, struct arena *arena)
{
    return apply_removals(yaml_overlay(arena, base, change, &expand_restart), base, change, arena);
}

static void report_unknown(const struct merge *merge, const struct yaml_node *name)
{
    const char *nearest = text_nearest(name->text, merge->names, merge->base_count);
    if (nearest != NULL) {
        diag_error(merge->diag, name->place, name->width,
                   err_suggest(MISTAKE_UNKNOWN_GROUP, nearest),
                   "%s has no group '%s'; did you mean '%s'?", merge->source, name->text, nearest);
    } else {
        diag_error(merge->diag, name->place, name->width, MISTAKE_UNKNOWN_GROUP,
                   "%s has no group '%s'%s. A new group needs 'model'", merge->source, name->text,
                   schema_name_few(merge->arena, merge->names, merge->base_count));
    }
}

/* `group` is a mapping that has its name, or NULL to remove the group. */
static void merge_group(struct merge *merge, const struct yaml_node *name,
                        const struct yaml_node *group)
{
    const bool is_complete = yaml_find(group, "model") != NULL;
    uint32_t at = 0;
    while (at < merge->base_count && strcmp(merge->names[at], name->text) != 0) {
        at++;
    }
    if (at == merge->base_count) {
        if (is_complete) {
            merge->groups[merge->count++] = group;
        } else {
            report_unknown(merge, name);
        }
        return;
    }
    if (merge->is_changed[at]) {
        diag_error(merge->diag, name->place, name->width, MISTAKE_DUPLICATE_NAME,
                   "the group '%s' is listed twice: merge the two entries", name->text);
        return;
    }
    merge->is_changed[at] = true;
    const struct yaml_node *old = merge->groups[at];
    merge->groups[at] =
        group == NULL || is_complete ? group : base_groups_overlay(old, group, merge->arena);
}

static void merge_list_item(struct merge *merge, const struct yaml_node *group)
{
    const struct yaml_node *name = yaml_find(group, "name");
    if (name != NULL && name->kind == YAML_SCALAR) {
        merge_group(merge, name, group);
    } else {
        merge->groups[merge->count++] = group; /* the schema reports it */
    }
}

static void merge_mapping_entry(struct merge *merge, const struct yaml_node *name,
                                const struct yaml_node *group)
{
    const struct yaml_node *own_name = yaml_find_key(group, "name");
    if (yaml_is_removal(group)) {
        merge_group(merge, name, NULL);
    } else if (group->kind != YAML_MAPPING) {
        diag_error(merge->diag, name->place, name->width, MISTAKE_WRONG_TYPE,
                   "'system.groups.%s' must be a mapping of the group's keys, or null to remove "
                   "the group",
                   name->text);
    } else if (own_name != NULL) {
        diag_error(merge->diag, own_name->place, own_name->width, MISTAKE_CONFLICTING_KEYS,
                   "the key '%s' already names this group: remove 'name'", name->text);
    } else {
        const struct yaml_node *key = yaml_scalar_new(merge->arena, name->place, "name");
        merge_group(merge, name, yaml_with(merge->arena, group, key, name));
    }
}

/* ----------------------------------------------------------------------------- the only server */

static const char *const server_keys[] = {"nodes", "options"};

/* The name of the only group that is no client program, or NULL. */
static const struct yaml_node *find_server(const struct yaml_node *tree)
{
    const struct yaml_node *groups = yaml_find(yaml_find(tree, "system"), "groups");
    const struct yaml_node *found = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; groups != NULL && groups->kind == YAML_SEQUENCE && i < groups->count;
         i++) {
        const struct yaml_node *group = groups->items[i];
        if (strcmp(yaml_text_at(yaml_find(group, "options"), "protocol"), "client") != 0) {
            found = yaml_find(group, "name");
            count++;
        }
    }
    return count == 1 && found != NULL && found->kind == YAML_SCALAR ? found : NULL;
}

const char *base_groups_path(const struct yaml_node *tree, const char *path, struct arena *arena)
{
    static const char prefix[] = "system.";
    for (uint32_t i = 0; i < ARRAY_COUNT(server_keys); i++) {
        const size_t length = strlen(server_keys[i]);
        if (strncmp(path, prefix, strlen(prefix)) == 0 &&
            strncmp(path + strlen(prefix), server_keys[i], length) == 0 &&
            strchr(".", path[strlen(prefix) + length]) != NULL && find_server(tree) != NULL) {
            return arena_printf(arena, "system.groups.%s.%s", find_server(tree)->text,
                                path + strlen(prefix));
        }
    }
    return path;
}

/* Moves those keys of the system to a change of the base's server. */
static const struct yaml_node *address_server(const struct yaml_node *base,
                                              const struct yaml_node *tree, struct arena *arena)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *server = find_server(base);
    if (server == NULL || system == NULL || yaml_find(system, "model") != NULL ||
        yaml_find(system, "groups") != NULL) {
        return tree;
    }
    const struct yaml_node *empty = yaml_mapping_new(arena, system->place, NULL, NULL, 0);
    const struct yaml_node *change = empty;
    for (uint32_t i = 0; i < ARRAY_COUNT(server_keys); i++) {
        const struct yaml_node *key = yaml_find_key(system, server_keys[i]);
        if (key != NULL) {
            change = yaml_with(arena, change, key, yaml_find(system, server_keys[i]));
            system = yaml_with(arena, system, key, NULL);
        }
    }
    if (change->count == 0) {
        return tree;
    }
    system = yaml_with(arena, system, yaml_scalar_new(arena, system->place, "groups"),
                       yaml_with(arena, empty, server, change));
    return yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
}

/* ---------------------------------------------------------------------------------- all groups */

const struct yaml_node *base_groups_merge(const struct yaml_node *base,
                                          const struct yaml_node *tree, const char *source,
                                          struct arena *arena, struct diag *diag)
{
    tree = address_server(base, tree, arena);
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *own = yaml_find(system, "groups");
    const struct yaml_node *inherited = yaml_find(yaml_find(base, "system"), "groups");
    if (own == NULL || inherited == NULL || inherited->kind != YAML_SEQUENCE ||
        !merges_by_name(own)) {
        return tree;
    }
    const uint32_t room = inherited->count + own->count + 1;
    struct merge merge = {
        .groups = arena_alloc_array(arena, room, sizeof(const struct yaml_node *)),
        .names = arena_alloc_array(arena, room, sizeof(const char *)),
        .is_changed = arena_alloc_array(arena, room, sizeof(bool)),
        .source = source,
        .base_count = inherited->count,
        .count = inherited->count,
        .arena = arena,
        .diag = diag,
    };
    for (uint32_t i = 0; i < inherited->count; i++) {
        const struct yaml_node *name = yaml_find(inherited->items[i], "name");
        merge.groups[i] = inherited->items[i];
        merge.names[i] = name != NULL && name->kind == YAML_SCALAR ? name->text : "";
        merge.is_changed[i] = false;
    }
    for (uint32_t i = 0; i < own->count; i++) {
        if (own->kind == YAML_MAPPING) {
            merge_mapping_entry(&merge, own->keys[i], own->items[i]);
        } else {
            merge_list_item(&merge, own->items[i]);
        }
    }
    ASSERT(merge.count < room);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < merge.count; i++) {
        if (merge.groups[i] != NULL) {
            merge.groups[kept++] = merge.groups[i];
        }
    }
    system = yaml_with(arena, system, yaml_find_key(system, "groups"),
                       yaml_sequence_new(arena, own->place, merge.groups, kept));
    return yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
}
