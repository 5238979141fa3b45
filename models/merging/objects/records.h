/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and writes trees and commits in git's format. */
#ifndef SQUALL_MODELS_OBJECTS_RECORDS_H
#define SQUALL_MODELS_OBJECTS_RECORDS_H

#include "repository.h"

/* ----------------------------------------------------------------------------------------- trees
 */

struct tree_entry {
    const char *name; /* within the tree's bytes, with its NUL */
    bool is_tree;     /* else a blob */
    struct object_name object;
};

/* Reads the entry at *at and advances *at, which starts at 0. False: end of the tree. */
bool tree_next(const struct object *tree, size_t *at, struct tree_entry *entry);
bool tree_find(const struct object *tree, const char *name, struct tree_entry *entry);
/* Adds or replaces the entry of that name, or removes it if its object is none. */
void tree_set(struct sq_env *env, struct object *tree, const struct tree_entry *entry);

/* --------------------------------------------------------------------------------------- commits
 */

#define COMMIT_PARENTS_MAX 2
#define COMMIT_TEXT_MAX    64

/* `generation` is greater than that of each parent, regardless of clocks. It is stored in an extra
 * header, which git preserves and ignores. */
struct commit {
    struct object_name tree;
    struct object_name parents[COMMIT_PARENTS_MAX];
    uint32_t parent_count;
    uint64_t generation;
    int64_t seconds; /* since 1970 */
    char author[COMMIT_TEXT_MAX];
    char message[COMMIT_TEXT_MAX];
};

/* Stores the empty root commit. It is identical on all nodes, so repositories that start with it
 * have a common ancestor. */
enum sq_status commit_put_first(struct repository *repository, struct commit *commit,
                                struct object_name *name);
/* Prepares a commit by this node, at the current time, on top of `parent` (none: a root commit).
 * The caller sets its tree and message. */
struct commit commit_after(struct sq_env *env, const struct object_name *parent,
                           uint64_t generation);
enum sq_status commit_put(struct repository *repository, const struct commit *commit,
                          struct object_name *name);
/* Stores a commit on top of *head, the ref's current target, and moves the ref to it. On return
 * *head is the ref's target, even if a sync failed and the move may not survive a power loss. */
enum sq_status commit_publish(struct repository *repository, const char *ref,
                              const struct commit *commit, struct object_name *head);
bool commit_parse(const struct object *object, struct commit *commit);
/* Also returns SQ_E_INVALID for an object that is not a commit in this format. */
enum sq_status commit_get(struct repository *repository, const struct object_name *name,
                          struct commit *commit);

#endif
