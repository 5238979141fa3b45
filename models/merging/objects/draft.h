/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Draft: a mutable copy of a nested git tree. Only the subtrees that are accessed are read. Only
 * modified subtrees are written, once each, however many changes they had. */
#ifndef SQUALL_MODELS_OBJECTS_DRAFT_H
#define SQUALL_MODELS_OBJECTS_DRAFT_H

#include "records.h"

#define DRAFT_ROOT     0
#define DRAFT_NAME_MAX 64

struct draft_node {
    struct object tree;
    uint32_t parent;
    char name[DRAFT_NAME_MAX]; /* name in the parent tree */
    bool is_changed;
};

struct draft {
    struct repository *repository;
    struct draft_node *nodes; /* DRAFT_ROOT is the first; parents before children */
    uint32_t count;
    uint32_t capacity;
};

/* Starts a draft from `tree`; none: from an empty tree. Release the draft even after an error. */
enum sq_status draft_begin(struct draft *draft, struct repository *repository,
                           const struct object_name *tree);
void draft_release(struct draft *draft);
/* Opens the named subtree, which is empty if it does not exist. */
enum sq_status draft_open(struct draft *draft, uint32_t node, const char *name, uint32_t *child);
/* Adds or replaces an entry, or removes it if its object is none. No subtree of that name may be
 * open. */
void draft_set(struct draft *draft, uint32_t node, const struct tree_entry *entry);
/* Writes the modified trees. Empty trees are omitted, except the root. */
enum sq_status draft_write(struct draft *draft, struct object_name *tree);

#endif
