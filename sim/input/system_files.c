/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the reader for the files of `system`. */
#include "sim/input/system_files.h"

#include "sim/input/compose/system.h"
#include "sim/input/convert.h"
#include "sim/input/kubernetes/system.h"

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

const struct yaml_node *system_files_expand(const struct yaml_node *tree, const char *folder,
                                            struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *key = yaml_find_key(system, "kubernetes");
    if (key != NULL && yaml_find(system, "compose") != NULL) {
        diag_error(diag, key->place, key->width, MISTAKE_CONFLICTING_KEYS,
                   "'kubernetes' and 'compose' both describe the system: remove one of them");
        return NULL;
    }
    return (key != NULL ? kubernetes_expand : compose_expand)(tree, folder, arena, diag);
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
