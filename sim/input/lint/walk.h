/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A depth-first walk over a parse tree, shared by the lints. A lint passes its own state from
 * each node to the node's children. */
#ifndef SQUALL_INPUT_WALK_H
#define SQUALL_INPUT_WALK_H

#include "sim/input/yaml.h"

/* The step from a mapping or a list to one of its children. */
struct walk_step {
    const struct yaml_node *parent;
    const struct yaml_node *key; /* NULL: the parent is a list */
    const struct yaml_node *node;
    uint32_t index;
    const void *state; /* the visitor's result for the parent */
};

/* Returns the state for the children of step->node, or NULL to skip them. */
typedef const void *walk_visitor(void *context, const struct walk_step *step);

/* Visits the descendants of `root` in document order. `state` is the root's state. */
void walk_tree(const struct yaml_node *root, const void *state, walk_visitor *visit, void *context);

#endif
