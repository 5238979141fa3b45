/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Draft nodes are found by parent and name with a linear search, since a commit touches few of
 * them. */
#include "draft.h"

#include <stdio.h>

static enum sq_status add_node(struct draft *draft, uint32_t parent, const char *name,
                               const struct object_name *tree)
{
    struct sq_env *env = repository_env(draft->repository);
    if (draft->count == draft->capacity) {
        draft->capacity = draft->capacity == 0 ? 8 : 2 * draft->capacity;
        draft->nodes =
            env->mem->realloc(env, draft->nodes, draft->capacity * sizeof(*draft->nodes));
    }
    struct draft_node *node = &draft->nodes[draft->count++];
    *node = (struct draft_node){.tree = {.kind = OBJECT_TREE}, .parent = parent};
    snprintf(node->name, sizeof(node->name), "%s", name);
    return object_name_is_none(tree) ? SQ_OK : repository_get(draft->repository, tree, &node->tree);
}

enum sq_status draft_begin(struct draft *draft, struct repository *repository,
                           const struct object_name *tree)
{
    *draft = (struct draft){.repository = repository};
    return add_node(draft, DRAFT_ROOT, "", tree);
}

void draft_release(struct draft *draft)
{
    struct sq_env *env = repository_env(draft->repository);
    for (uint32_t i = 0; i < draft->count; i++) {
        object_release(env, &draft->nodes[i].tree);
    }
    env->mem->free(env, draft->nodes);
    draft->nodes = NULL;
    draft->count = 0;
}

enum sq_status draft_open(struct draft *draft, uint32_t node, const char *name, uint32_t *child)
{
    struct tree_entry entry;
    for (*child = node + 1; *child < draft->count; (*child)++) {
        if (draft->nodes[*child].parent == node && strcmp(draft->nodes[*child].name, name) == 0) {
            return SQ_OK;
        }
    }
    if (!tree_find(&draft->nodes[node].tree, name, &entry) || !entry.is_tree) {
        entry.object = (struct object_name){0};
    }
    return add_node(draft, node, name, &entry.object);
}

void draft_set(struct draft *draft, uint32_t node, const struct tree_entry *entry)
{
    tree_set(repository_env(draft->repository), &draft->nodes[node].tree, entry);
    draft->nodes[node].is_changed = true;
}

enum sq_status draft_write(struct draft *draft, struct object_name *tree)
{
    struct tree_entry entry = {.is_tree = true};
    for (uint32_t i = draft->count; i > 1; i--) {
        struct draft_node *node = &draft->nodes[i - 1];
        entry.name = node->name;
        entry.object = (struct object_name){0};
        if (!node->is_changed) {
            continue;
        }
        if (node->tree.size > 0) {
            enum sq_status status = repository_put(draft->repository, &node->tree, &entry.object);
            if (status != SQ_OK) {
                return status;
            }
        }
        draft_set(draft, node->parent, &entry);
        node->is_changed = false;
    }
    return repository_put(draft->repository, &draft->nodes[DRAFT_ROOT].tree, tree);
}
