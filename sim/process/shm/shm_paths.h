/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a node knows about its fixed paths (sim/base/fixed_path.h).
 *
 * The host's kernel names open files by their host paths. Whether such a path is below a parent of
 * the scenario's directory depends on the checkout: /usr is, for example, if the checkout is near
 * the root. A file therefore gets its fixed name only after the node has reached its branch by a
 * fixed path. A branch is an entry of the directory or of a parent, with all that is below it. */
#ifndef SQUALL_PROCESS_SHM_PATHS_H
#define SQUALL_PROCESS_SHM_PATHS_H

#include "sim/base/fixed_path.h"

#define SHM_BRANCHES 4096

struct shm_paths {
    char scenario[ROOTED_PATH_SIZE];
    char servers[ROOTED_PATH_SIZE];
    struct {
        uint64_t device;
        uint64_t inode;
    } parent[FIXED_PATH_LEVELS]; /* from level 1 on */
    uint32_t umask;              /* the permissions that the checkout has taken from its files */
    uint32_t branch_count;
    uint64_t branch[SHM_BRANCHES];
};

static inline struct fixed_roots shm_paths_roots(const struct shm_paths *paths)
{
    return (struct fixed_roots){paths->scenario, paths->servers};
}

/* FNV-1a of the level and the first component. */
static inline uint64_t shm_paths_branch(struct fixed_place place)
{
    const uint64_t prime = UINT64_C(0x100000001b3);
    uint64_t hash = (UINT64_C(0xcbf29ce484222325) ^ place.level) * prime;
    for (const char *at = place.rest + strspn(place.rest, "/"); *at != '\0' && *at != '/'; at++) {
        hash = (hash ^ (uint8_t)*at) * prime;
    }
    return hash;
}

/* A full table stands for the whole of the scenario's directory. */
static inline bool shm_paths_has_reached(const struct shm_paths *paths, struct fixed_place place)
{
    const uint64_t branch = shm_paths_branch(place);
    bool is_found = paths->branch_count == SHM_BRANCHES && place.level == 0;
    for (uint32_t i = 0; i < paths->branch_count && !is_found; i++) {
        is_found = paths->branch[i] == branch;
    }
    return is_found;
}

static inline void shm_paths_reach(struct shm_paths *paths, struct fixed_place place)
{
    if (place.rest != NULL && paths->branch_count < SHM_BRANCHES &&
        !shm_paths_has_reached(paths, place)) {
        paths->branch[paths->branch_count++] = shm_paths_branch(place);
    }
}

/* A program's name for a host path without links. It is `real` or `out`, which may be the same. */
static inline const char *shm_paths_show(const struct shm_paths *paths, const char *real,
                                         char out[ROOTED_PATH_SIZE])
{
    real = fixed_path_of_server(paths->servers, real, out);
    const struct fixed_place place = fixed_path_place(paths->scenario, real);
    return place.rest != NULL && shm_paths_has_reached(paths, place) ? fixed_path_of(place, out)
                                                                     : real;
}

#endif
