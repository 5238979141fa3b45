/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * It recurses over a parse tree, whose depth YAML_DEPTH_MAX limits. */
#include "sim/input/base_paths.h"

#include "sim/base/host_view.h"
#include "sim/input/image_paths.h"
#include "sim/input/option.h"
#include "sim/input/shell_scripts.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

static bool exists_in(const char *directory, const char *path, struct arena *arena)
{
    path = path[0] == '/' ? path : arena_printf(arena, "%s/%s", directory, path);
    return access(host_view_examine(path), F_OK) == 0;
}

static const struct yaml_node *rebase(const struct yaml_node *tree, const char *own,
                                      const char *directory, struct arena *arena)
{
    if (tree->kind == YAML_SCALAR) {
        if ((strncmp(tree->text, "./", 2) != 0 && strncmp(tree->text, "../", 3) != 0) ||
            exists_in(own, tree->text, arena)) {
            return tree;
        }
        const char *path =
            arena_printf(arena, "%s%s/%s", directory[0] == '/' ? "" : "./", directory, tree->text);
        return exists_in(own, path, arena) ? yaml_scalar_new(arena, tree->place, path) : tree;
    }
    for (uint32_t i = 0; i < tree->count; i++) {
        if (tree->kind == YAML_MAPPING && option_is_in_container(tree, tree->keys[i]->text)) {
            continue;
        }
        const struct yaml_node *item = rebase(tree->items[i], own, directory, arena);
        if (item != tree->items[i]) {
            tree = tree->kind == YAML_MAPPING ? yaml_with(arena, tree, tree->keys[i], item)
                                              : yaml_with_item(arena, tree, i, item);
        }
    }
    return image_paths_rebase(tree, own, directory, arena);
}

/* NULL removes the key. */
static const struct yaml_node *with_directory(const struct yaml_node *tree, const char *directory,
                                              struct arena *arena)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *key = yaml_find_key(system, BASE_PATHS_KEY);
    key = key != NULL ? key : yaml_scalar_new(arena, system->place, BASE_PATHS_KEY);
    system = yaml_with(arena, system, key,
                       directory != NULL ? yaml_scalar_new(arena, key->place, directory) : NULL);
    return yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
}

const char *base_paths_directory(const struct yaml_node *tree, const char *folder,
                                 struct arena *arena)
{
    const struct yaml_node *node = yaml_find(yaml_find(tree, "system"), BASE_PATHS_KEY);
    if (node == NULL || node->kind != YAML_SCALAR) {
        return folder;
    }
    return node->text[0] == '/' ? node->text : arena_printf(arena, "%s/%s", folder, node->text);
}

const struct yaml_node *base_paths_rebase(const struct yaml_node *tree, const char *own,
                                          const char *directory, struct arena *arena)
{
    const char *start = base_paths_directory(tree, directory, arena);
    tree = start != directory ? with_directory(tree, NULL, arena) : tree;
    directory = start;
    return shell_scripts_rebase(rebase(tree, own, directory, arena), own, directory, arena);
}

/* The real path of a file's directory, with a final slash. NULL: it does not exist. */
static const char *directory_of(const char *file, struct arena *arena)
{
    char real[PATH_MAX];
    const char *slash = strrchr(file, '/');
    const char *own = slash != NULL ? arena_strndup(arena, file, (size_t)(slash - file) + 1) : ".";
    return host_view_realpath(own, real) == NULL
               ? NULL
               : arena_printf(arena, "%s%s", real, real[1] != '\0' ? "/" : "");
}

/* The relative path between two different directories, without a final slash. */
static const char *path_between(const char *start, const char *end, struct arena *arena)
{
    size_t common = 0;
    for (size_t i = 0; start[i] != '\0' && start[i] == end[i]; i++) {
        common = start[i] == '/' ? i + 1 : common;
    }
    const char *path = end + common;
    for (const char *at = strchr(start + common, '/'); at != NULL; at = strchr(at + 1, '/')) {
        path = arena_printf(arena, "../%s", path);
    }
    return arena_strndup(arena, path, strlen(path) - 1);
}

/* Moves images and mounts even if the new directory has their paths too, as it has "./". */
static const struct yaml_node *move_images(const struct yaml_node *tree, const char *directory,
                                           struct arena *arena)
{
    for (uint32_t i = 0; i < tree->count; i++) {
        const struct yaml_node *item = tree->items[i];
        const bool is_mapping = tree->kind == YAML_MAPPING;
        item = is_mapping && option_has_image(item)
                   ? image_paths_rebase(item, NULL, directory, arena)
                   : move_images(item, directory, arena);
        if (item != tree->items[i]) {
            tree = is_mapping ? yaml_with(arena, tree, tree->keys[i], item)
                              : yaml_with_item(arena, tree, i, item);
        }
    }
    return tree;
}

const struct yaml_node *base_paths_move(const struct yaml_node *tree, const char *from,
                                        const char *to, bool has_programs, struct arena *arena)
{
    const char *old = directory_of(from, arena);
    const char *own = directory_of(to, arena);
    if (old == NULL || own == NULL || strcmp(old, own) == 0) {
        return tree;
    }
    const char *directory = path_between(own, old, arena);
    if (has_programs || base_paths_directory(tree, directory, arena) != directory) {
        return with_directory(tree, base_paths_directory(tree, directory, arena), arena);
    }
    return base_paths_rebase(move_images(tree, directory, arena), own, directory, arena);
}
