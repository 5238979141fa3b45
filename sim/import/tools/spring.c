/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/import/tools/spring.h"

#include <string.h>

/* Sets "a.b.c" in the tree. A key in brackets, "[a.b]", keeps its dots. */
static const struct yaml_node *with_path(struct arena *arena, const struct yaml_node *tree,
                                         const char *path, const struct yaml_node *value,
                                         uint32_t depth)
{
    if (value->kind == YAML_MAPPING && value->count > 0 && *path == '\0') {
        for (uint32_t i = 0; i < value->count; i++) {
            tree = with_path(arena, tree, value->keys[i]->text, value->items[i], depth);
        }
        return tree;
    }
    if (*path == '\0' || depth > YAML_DEPTH_MAX) {
        return value->kind == YAML_MAPPING && tree != NULL ? tree : value;
    }
    const bool is_bracketed = *path == '[';
    const size_t length = is_bracketed ? strcspn(path + 1, "]") : strcspn(path, ".[");
    const char *key = arena_strndup(arena, path + (is_bracketed ? 1 : 0), length);
    const char *rest = path + length + (is_bracketed ? 1 : 0);
    rest += strspn(rest, "].");
    tree = tree != NULL && tree->kind == YAML_MAPPING ? tree : NULL;
    for (uint32_t i = 0; tree != NULL && i < tree->count; i++) {
        key = text_is_same_word(tree->keys[i]->text, key) ? tree->keys[i]->text : key;
    }
    const struct yaml_node *below = with_path(arena, yaml_find(tree, key), rest, value, depth + 1);
    return yaml_with(arena, tree, yaml_scalar_new(arena, value->place, key), below);
}

/* The profile that the document is limited to, or "". */
static const char *profile_of(const struct yaml_node *tree)
{
    const struct yaml_node *spring = import_find(tree, "spring");
    const struct yaml_node *activate = import_find(import_find(spring, "config"), "activate");
    const struct yaml_node *profile = import_find(activate, "on-profile");
    if (profile != NULL && profile->kind != YAML_SCALAR) {
        return profile->count > 0 && profile->items[0]->kind == YAML_SCALAR
                   ? profile->items[0]->text
                   : "?";
    }
    return profile != NULL ? profile->text : import_peek(spring, "profiles");
}

static bool is_active(struct import *import, const struct yaml_node *tree, const char *profile)
{
    const struct yaml_node *profiles = import_find(import_find(tree, "spring"), "profiles");
    const char *active = import_peek(profiles, "active");
    char *rest = arena_strdup(import->arena, *active == '\0' ? "default" : active);
    const bool is_negated = *profile == '!';
    bool is_listed = false;
    while (rest != NULL) {
        is_listed = strcmp(strsep(&rest, ", "), profile + (is_negated ? 1 : 0)) == 0 || is_listed;
    }
    return *profile == '\0' || is_listed != is_negated;
}

const struct yaml_node *spring_resolve(struct import *import, const struct yaml_node *documents)
{
    const struct yaml_node *tree = NULL;
    const struct yaml_node *common = NULL; /* the documents without a profile */
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *document = documents->items[i];
        if (document->kind != YAML_MAPPING) {
            continue;
        }
        const char *profile = profile_of(with_path(import->arena, NULL, "", document, 0));
        if (*profile == '\0') {
            common = with_path(import->arena, common, "", document, 0);
        }
        if (is_active(import, common, profile)) {
            tree = with_path(import->arena, tree, "", document, 0);
        } else {
            import_miss(import, document, "the Spring profile '%s' is not active", profile);
        }
    }
    return tree;
}
