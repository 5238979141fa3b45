/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Editions: immutable versions of the data. A commit points to a tree, in which a path of named
 * links leads to a value, as in ID/company/about/ceo. An update creates new trees from the value up
 * to a new root, and shares the rest with the previous edition. */
#ifndef SQUALL_MODELS_CONTENT_EDITION_H
#define SQUALL_MODELS_CONTENT_EDITION_H

#include "../objects/records.h"

#define EDITION_LEVELS_MAX 8

/* The names of the links that lead to a key. */
struct edition_path {
    uint32_t count;
    char names[EDITION_LEVELS_MAX][20];
};

/* 1 <= levels <= EDITION_LEVELS_MAX. Every tree except the root has 16 names. */
struct edition_path edition_path_of(uint64_t key, uint32_t levels);

/* Builds the blob at the end of a path: a payload, and the workload value that it represents. */
void edition_write(struct sq_env *env, uint64_t key, uint64_t value, const struct sq_buffer *bytes,
                   struct object *blob);
/* Reads the value from a blob. False: the blob is not in this format. */
bool edition_read(const struct object *blob, uint64_t *value);

/* Stores the blob at the path. *root becomes the name of the new root tree; if it was none, this is
 * the first tree. Adds the new objects to `made`, children before parents. */
enum sq_status edition_set(struct repository *repository, const struct edition_path *path,
                           const struct object *blob, struct object_name *root,
                           struct object_set *made);

#endif
