/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options have not been validated when a base scenario is read. */
#include "sim/input/image_paths.h"

#include "sim/base/host_view.h"
#include "sim/spec/program.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#define SHARED "shared:"

struct moving {
    const char *directory; /* is put before each path */
    const char *own;       /* if set, only paths that are missing here and found there move */
    struct arena *arena;
};

/* Also tries the path without each suffix that begins with a colon. */
static bool exists(const char *directory, const char *path, struct arena *arena)
{
    char *joined = arena_printf(arena, "%s/%s", path[0] == '/' ? "" : directory, path);
    while (access(host_view_examine(joined), F_OK) != 0) {
        char *name = strrchr(joined, ':');
        if (name == NULL || name < joined + (path[0] == '/' ? 0 : strlen(directory))) {
            return false;
        }
        *name = '\0';
    }
    return true;
}

static const struct yaml_node *move_path(const struct yaml_node *node, const struct moving *how)
{
    const bool is_shared = strncmp(node->text, SHARED, strlen(SHARED)) == 0;
    const char *path = node->text + (is_shared ? strlen(SHARED) : 0);
    const size_t dots = strspn(path, ".");
    if (dots < 1 || dots > 2 || (path[dots] != '/' && path[dots] != '\0')) {
        return node;
    }
    const char *moved = arena_printf(how->arena, "%s%s/%s", how->directory[0] == '/' ? "" : "./",
                                     how->directory, path + (dots == 1 && path[1] == '/' ? 2 : 0));
    if (how->own != NULL &&
        (exists(how->own, path, how->arena) || !exists(how->own, moved, how->arena))) {
        return node;
    }
    return yaml_scalar_new(how->arena, node->place,
                           arena_printf(how->arena, "%s%s", is_shared ? SHARED : "", moved));
}

/* A stored scenario has each value of `mounts` in a list. YAML_DEPTH_MAX limits the recursion. */
static const struct yaml_node *move_all(const struct yaml_node *node, const struct moving *how)
{
    for (uint32_t i = 0; node->kind != YAML_SCALAR && i < node->count; i++) {
        const struct yaml_node *item = move_all(node->items[i], how);
        if (item != node->items[i]) {
            node = node->kind == YAML_MAPPING ? yaml_with(how->arena, node, node->keys[i], item)
                                              : yaml_with_item(how->arena, node, i, item);
        }
    }
    return node->kind == YAML_SCALAR ? move_path(node, how) : node;
}

static const struct yaml_node *move_paths(const struct yaml_node *options, const struct moving *how)
{
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS && options->kind == YAML_MAPPING; i++) {
        const char *name = spec_program_options[i].name;
        const bool has_paths = (spec_program_fields[i].traits & SPEC_HOST_PATHS) != 0;
        const struct yaml_node *old = has_paths ? yaml_find(options, name) : NULL;
        const struct yaml_node *moved = old != NULL ? move_all(old, how) : NULL;
        if (moved != old) {
            options = yaml_with(how->arena, options, yaml_find_key(options, name), moved);
        }
    }
    return options;
}

const struct yaml_node *image_paths_resolve(const struct yaml_node *options, const char *directory,
                                            struct arena *arena)
{
    char absolute[PATH_MAX];
    const bool is_found =
        host_view_realpath(directory[0] != '\0' ? directory : ".", absolute) != NULL;
    return move_paths(options, &(struct moving){is_found ? absolute : directory, NULL, arena});
}

const struct yaml_node *image_paths_rebase(const struct yaml_node *options, const char *own,
                                           const char *directory, struct arena *arena)
{
    return move_paths(options, &(struct moving){directory, own, arena});
}
