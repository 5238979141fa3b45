/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parser limits the depth of a tree, and so the recursion. */
#include "sim/input/lint/walk.h"

void walk_tree(const struct yaml_node *root, const void *state, walk_visitor *visit, void *context)
{
    for (uint32_t i = 0; state != NULL && i < root->count; i++) {
        const struct walk_step step = {
            .parent = root,
            .key = root->kind == YAML_MAPPING ? root->keys[i] : NULL,
            .node = root->items[i],
            .index = i,
            .state = state,
        };
        walk_tree(step.node, visit(context, &step), visit, context);
    }
}
