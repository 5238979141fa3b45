/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the files of another tool into the groups of a scenario. The readers of Compose files and
 * of Kubernetes manifests share these functions and limits. The values of a group keep their places
 * in those files, so later errors point there. */
#ifndef SQUALL_INPUT_CONVERT_H
#define SQUALL_INPUT_CONVERT_H

#include "sim/input/collection.h"

#define CONVERT_FILE_BYTES_MAX  ((size_t)4 << 20)
#define CONVERT_ARENA_BYTES_MAX ((size_t)256 << 20)
#define CONVERT_FILES_MAX       1000
/* Building the groups takes time and memory that are quadratic in these numbers. */
#define CONVERT_GROUPS_MAX  200
#define CONVERT_ENTRIES_MAX 2000

/* --------------------------------------------------------------------------------------- trees */

/* The value at a path of keys, such as "deploy.replicas". NULL: it is absent or null. */
const struct yaml_node *convert_at(const struct yaml_node *node, const char *path);
/* Its text; "" unless it is a scalar. */
const char *convert_text(const struct yaml_node *node, const char *path);
/* A quoted scalar at the place of `cause`. */
const struct yaml_node *convert_scalar(struct arena *arena, const struct yaml_node *cause,
                                       const char *text);
/* Returns the mapping, which may be NULL, with a key set. A NULL value changes nothing. */
const struct yaml_node *convert_with(struct arena *arena, const struct yaml_node *mapping,
                                     const char *key, const struct yaml_node *value);
/* Returns the list, which may be NULL, with one more item. */
const struct yaml_node *convert_append(struct arena *arena, const struct yaml_node *list,
                                       const struct yaml_node *item);
/* A copy in which no text is a placeholder of squall's options. `node` may be NULL. */
const struct yaml_node *convert_literal(struct arena *arena, const struct yaml_node *node);
/* Joins a relative path to the directory, and removes `.`, `..` and extra slashes. */
const char *convert_join(struct arena *arena, const char *directory, const char *path);
/* Reports each list or mapping that has more than CONVERT_ENTRIES_MAX entries. */
void convert_check_entries(const struct yaml_node *node, struct diag *diag);

/* ------------------------------------------------------------------------- the scenario's keys */

/* The scenario's `system.groups` as a mapping by group name. NULL after a report. */
const struct yaml_node *convert_changes_of(const struct yaml_node *system, struct arena *arena,
                                           struct diag *diag);
/* The texts of a list, which may be NULL. With a `directory`, they are paths that start there. */
const char *const *convert_paths_of(struct arena *arena, const struct yaml_node *list,
                                    const char *directory, uint32_t *count);
/* `imagePath` as an option, which takes a relative path only with a leading "./". */
const struct yaml_node *convert_image_path_of(struct arena *arena, const struct yaml_node *list);

/* The key `ignore`. */
struct convert_ignored {
    const struct yaml_node *list; /* or NULL */
    bool *is_used;                /* for each item */
    struct collection warned;     /* the keys that have had their warning */
};

struct convert_ignored convert_ignored_of(const struct yaml_node *list, struct arena *arena);
bool convert_is_ignored(struct convert_ignored *ignored, const char *key);
/* True once for each key that is not ignored. */
bool convert_needs_warning(struct convert_ignored *ignored, const char *key);
/* Warns of the items that have silenced nothing. */
void convert_check_ignored(const struct convert_ignored *ignored, struct diag *diag);

/* -------------------------------------------------------------------------------------- groups */

struct convert_cpus {
    int64_t quota_ns; /* in each period; 0: there is no limit */
    int64_t count;    /* 0: unknown */
};

/* Adds the options `cpus` and `cpuQuota`. A container sees all CPUs of its host. If their number is
 * unknown, the node gets the fewest that can use its quota. */
const struct yaml_node *convert_with_cpus(struct arena *arena, const struct yaml_node *options,
                                          const struct yaml_node *cause, struct convert_cpus limit);
/* Gives `image_path` to the scenario's own programs: those whose names are not keys of `converted`.
 */
const struct yaml_node *convert_with_image_path(struct arena *arena, const struct yaml_node *groups,
                                                const struct yaml_node *converted,
                                                const struct yaml_node *image_path);
/* Puts the servers first, because the first group is the default target of loads and estimates. */
const struct yaml_node *convert_with_servers_first(struct arena *arena,
                                                   const struct yaml_node *groups);

#endif
