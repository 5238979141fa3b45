/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * It recurses over a parse tree, whose depth YAML_DEPTH_MAX limits. */
#include "sim/input/base_paths.h"

#include "sim/base/host_view.h"
#include "sim/input/image_paths.h"
#include "sim/input/option.h"
#include "sim/input/shell_scripts.h"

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

const struct yaml_node *base_paths_rebase(const struct yaml_node *tree, const char *own,
                                          const char *directory, struct arena *arena)
{
    return shell_scripts_rebase(rebase(tree, own, directory, arena), own, directory, arena);
}
