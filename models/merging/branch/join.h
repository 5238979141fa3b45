/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Three-way merges of commits. Merging two commits gives the same commit on every node and in
 * either order, so nodes that merge each other's work concurrently converge.
 *
 * A merge commit does not count as new work. If two histories differ only in merges, every node
 * picks the same one of the two commits. Otherwise up-to-date nodes would merge each other's merges
 * indefinitely. */
#ifndef SQUALL_MODELS_BRANCH_JOIN_H
#define SQUALL_MODELS_BRANCH_JOIN_H

#include "../merge/merge.h"
#include "../objects/history.h"

#define JOIN_REMEMBERED 256 /* size of the merge cache, a power of two */

struct join_memory {
    struct object_name left;
    struct object_name right;
    struct object_name merged;
};

struct joiner {
    struct repository *repository;
    const struct merge_type *type; /* type of all values */
    struct join_memory memory[JOIN_REMEMBERED];
};

struct join_result {
    struct object_name commit;
    uint64_t conflicts; /* number of conflicting values */
    uint32_t ancestors; /* number of nearest common ancestors */
    uint32_t unrelated; /* merges of the sides, or of their ancestors, without a common ancestor */
    bool is_old;        /* the result is one of the two inputs: the other has nothing new */
    /* Criss-cross merges exceeded the depth limit, so an older common ancestor was used as the
     * merge base. */
    bool is_approximation;
};

enum sq_status join_commits(struct joiner *joiner, const struct object_name *left,
                            const struct object_name *right, struct join_result *result);

#endif
