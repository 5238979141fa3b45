/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A bare git repository on a node's disk. Loose objects and refs have git's usual paths
 * ("objects/ab/cdef...", "refs/heads/main", "HEAD"), so the files can be copied out and read by
 * git.
 *
 * Objects and refs are written as git writes them: create a temporary file, write it, fsync it if
 * core.fsync requires, and rename it. git does not sync directories, so a rename after the last
 * fsync may be lost. Calls block on the disk. Several fibers may use one repository. */
#ifndef SQUALL_MODELS_OBJECTS_REPOSITORY_H
#define SQUALL_MODELS_OBJECTS_REPOSITORY_H

#include "object.h"

/* The components of core.fsync that apply to a repository without packs. */
enum repository_fsync {
    REPOSITORY_FSYNC_NONE = 0,
    REPOSITORY_FSYNC_LOOSE_OBJECT = 1,
    REPOSITORY_FSYNC_REFERENCE = 2,
};

struct repository_options {
    uint32_t fsync;        /* bits of enum repository_fsync */
    bool syncs_names;      /* unlike git, also sync directories before and after a ref changes */
    uint32_t cached_count; /* size of the object cache, a power of two */
};

struct repository_stats {
    uint64_t objects_written;
    uint64_t bytes_written; /* size on disk */
    uint32_t stale_locks;   /* lock files removed on opening; git would have refused */
};

struct repository;

/* Opens the repository, writing HEAD and config if the disk is empty. It does not check objects:
 * see history_recover. */
enum sq_status repository_open(struct sq_env *env, const struct repository_options *options,
                               struct repository **repository);
struct sq_env *repository_env(const struct repository *repository);
struct repository_stats repository_stats(const struct repository *repository);

/* ---------------------------------------------------------------------------------------- objects
 */

/* The name that git gives an object; nothing is stored. */
void repository_name(const struct object *object, struct object_name *name);
/* Writes the object unless it already exists. */
enum sq_status repository_put(struct repository *repository, const struct object *object,
                              struct object_name *name);
/* SQ_E_NOENT: the object does not exist. SQ_E_INVALID: its file is empty, torn, or has other
 * content. */
enum sq_status repository_get(struct repository *repository, const struct object_name *name,
                              struct object *object);
/* Does the object exist in git's sense, that is, is there a file of that name? */
bool repository_has(const struct repository *repository, const struct object_name *name);
/* Does the object have a file of zero length? */
bool repository_is_empty(struct repository *repository, const struct object_name *name);
enum sq_status repository_remove(struct repository *repository, const struct object_name *name);
/* Adds the names of all objects that have a file. */
void repository_list(const struct repository *repository, struct object_set *set);
/* Total size of the object files in bytes. */
uint64_t repository_size(const struct repository *repository);

/* ------------------------------------------------------------------------------------------- cuts
 */

/* The shallow commits, whose parents are omitted as after `git clone --depth` (git's file
 * `shallow`). commit_get and all history queries treat them as having no parents. */
const struct object_set *repository_cuts(const struct repository *repository);
/* Replaces the set of shallow commits. The change is durable on return. */
enum sq_status repository_cut(struct repository *repository, const struct object_set *commits);

/* ------------------------------------------------------------------------------------------- refs
 */

#define REPOSITORY_MAIN "refs/heads/main"

/* SQ_E_NOENT: there is no such ref. SQ_E_INVALID: its file does not hold a name. */
enum sq_status repository_ref(struct repository *repository, const char *ref,
                              struct object_name *name);
/* Compare and swap: the ref must be `before` (none: absent) and becomes `after` (none: it is
 * removed). SQ_E_PRECONDITION: it has another value. SQ_E_CONFLICT: it is locked. */
enum sq_status repository_swap(struct repository *repository, const char *ref,
                               const struct object_name *before, const struct object_name *after);
/* Removes a ref whatever its file holds. */
enum sq_status repository_forget(struct repository *repository, const char *ref);

#endif
