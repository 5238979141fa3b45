/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the reader for the files of `system`. */
#include "sim/input/system_files.h"

#include "sim/input/compose/system.h"
#include "sim/input/convert.h"
#include "sim/input/kubernetes/system.h"
#include "sim/input/redaction.h"
#include "sim/spec/program_cost.h"

#include <string.h>

#define GROUPS_PATH "system.groups."

bool system_files_are_used(const struct yaml_node *system)
{
    return yaml_find(system, "compose") != NULL || yaml_find(system, "kubernetes") != NULL;
}

static bool is_within(const char *path, const char *key)
{
    const size_t length = strlen(key);
    return strncmp(path, key, length) == 0 && strchr(".[=", path[length]) != NULL;
}

bool system_files_have_path(const char *path)
{
    return is_within(path, "system.compose") || is_within(path, "system.kubernetes");
}

const struct yaml_node *system_files_expand(const struct yaml_node *tree, const char *directory,
                                            struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *key = yaml_find_key(system, "kubernetes");
    if (key != NULL && yaml_find(system, "compose") != NULL) {
        diag_error(diag, key->place, key->width, MISTAKE_CONFLICTING_KEYS,
                   "'kubernetes' and 'compose' both describe the system: remove one of them");
        return NULL;
    }
    tree = (key != NULL ? kubernetes_expand : compose_expand)(tree, directory, arena, diag);
    return system_files_are_used(system) ? redaction_resolve(tree, arena, diag) : tree;
}

const struct yaml_node *system_files_without_services(const struct yaml_node *tree,
                                                      struct arena *arena)
{
    const struct yaml_node *all = yaml_find(tree, "services");
    if (all == NULL || all->kind != YAML_SEQUENCE) {
        return tree;
    }
    struct collection own;
    collection_init(&own, arena, NULL);
    for (uint32_t i = 0; i < all->count; i++) {
        if (!all->items[i]->is_converted) {
            collection_append(&own, all->items[i]);
        }
    }
    return own.count == all->count
               ? tree
               : yaml_with(arena, tree, yaml_find_key(tree, "services"),
                           own.count > 0 ? collection_sequence(&own, all) : NULL);
}

const struct yaml_node *system_files_change_groups(const struct yaml_node *system, const char *path,
                                                   const struct yaml_node *value,
                                                   struct arena *arena)
{
    if (!system_files_are_used(system) || !text_glob(GROUPS_PATH "*", path)) {
        return NULL;
    }
    const char *rest = path + strlen(GROUPS_PATH);
    const char *name = arena_strndup(arena, rest, strcspn(rest, ".["));
    rest += strlen(name);
    const bool removes = *rest == '\0' && yaml_is_removal(value);
    if (!removes && (strcmp(rest, ".options.protocol") != 0 || yaml_is_removal(value))) {
        return NULL;
    }
    struct diag unread; /* system_files_expand reports the same errors */
    diag_init(&unread);
    const struct yaml_node *changes = convert_changes_of(system, arena, &unread);
    diag_release(&unread);
    const struct yaml_node *old = yaml_find(changes, name);
    if (changes == NULL || yaml_find(old, "model") != NULL ||
        (!removes && old != NULL && old->kind != YAML_MAPPING)) {
        return NULL;
    }
    const struct yaml_node *options = convert_at(old, "options");
    if (options != NULL && options->kind != YAML_MAPPING) {
        return NULL;
    }
    const struct yaml_node *change =
        removes
            ? value
            : convert_with(arena, old, "options", convert_with(arena, options, "protocol", value));
    changes = yaml_with(arena, changes, convert_scalar(arena, value, name), change);
    return convert_with(arena, system, "groups", changes);
}

static bool has_cpu_costs(const struct yaml_node *system, const struct yaml_node *options)
{
    bool is_found = strcasecmp(convert_text(system, "cpuTime"), "measured") == 0 ||
                    convert_at(system, "cpuCosts") != NULL ||
                    convert_at(system, SPEC_DERIVED_COSTS_KEY) != NULL;
    for (int cost = 0; cost < COST_COUNT; cost++) {
        is_found = is_found || convert_at(options, program_cost_name(cost)) != NULL;
    }
    return is_found;
}

const struct yaml_node *system_files_mark_unknown_cpus(const struct yaml_node *tree,
                                                       const struct yaml_node *written,
                                                       struct arena *arena)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *const original = yaml_find(system, "groups");
    if (!system_files_are_used(written) || original == NULL || original->kind != YAML_SEQUENCE) {
        return tree;
    }
    struct diag unread; /* system_files_expand reports the same errors */
    diag_init(&unread);
    const struct yaml_node *changes = convert_changes_of(written, arena, &unread);
    diag_release(&unread);
    const struct yaml_node *groups = original;
    for (uint32_t i = 0; i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *options = convert_at(group, "options");
        const struct yaml_node *image = convert_at(options, "image");
        const bool is_own =
            yaml_find(yaml_find(changes, convert_text(group, "name")), "model") != NULL;
        if (!is_own && image != NULL && convert_at(options, "cpus") == NULL &&
            has_cpu_costs(system, options)) {
            options = convert_with(arena, options, "cpus", convert_scalar(arena, image, "0"));
            groups =
                yaml_with_item(arena, groups, i, convert_with(arena, group, "options", options));
        }
    }
    return groups == original
               ? tree
               : convert_with(arena, tree, "system", convert_with(arena, system, "groups", groups));
}
