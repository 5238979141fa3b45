/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs see the scenario's directory at one fixed path, so that a run is the same in every
 * checkout. The parents of that path stand for the directory's parents, because programs remove
 * `..` from a path without asking the kernel. A level counts parents: 0 is the directory itself.
 *
 * Host paths stay valid, so a file can have two names. squall and the node's kernel both use this
 * header, so it calls only the string functions of libc. */
#ifndef SQUALL_BASE_FIXED_PATH_H
#define SQUALL_BASE_FIXED_PATH_H

#include "sim/base/rooted_path.h"

#include <stdint.h>

#define FIXED_PATH_PREFIX   "/squall-"
#define FIXED_PATH_TOP      FIXED_PATH_PREFIX "host"
#define FIXED_PATH_NAME     "squall-scenario"
#define FIXED_PATH_SCENARIO FIXED_PATH_TOP "/_/_/_/_/_/_/_/" FIXED_PATH_NAME
#define FIXED_PATH_SERVERS  FIXED_PATH_PREFIX "servers" /* what `make servers` has unpacked */
#define FIXED_PATH_LEVELS   8                           /* the level of FIXED_PATH_TOP */

/* Host paths without links and without a final slash. The root is "". */
struct fixed_roots {
    const char *scenario;
    const char *servers; /* "": there are none */
};

/* A path, as a parent of the scenario's directory and what follows it. */
struct fixed_place {
    uint32_t level;
    const char *rest; /* "", or it begins with a slash; NULL: the path has no such form */
};

/* What follows `directory` at the start of `path`, or NULL. */
static inline const char *fixed_path_below(const char *directory, size_t length, const char *path)
{
    return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0')
               ? path + length
               : NULL;
}

/* The length of a parent's path. Each level above the host's root is the root, as with `..`. */
static inline size_t fixed_path_parent(const char *directory, uint32_t level)
{
    size_t length = strlen(directory);
    for (; level > 0; level--) {
        length = rooted_path_parent(directory, length, 0);
    }
    return length;
}

/* True if `at` begins with the component that leads from a level to the next lower one. */
static inline bool fixed_path_descends(uint32_t level, const char *at)
{
    const char *name = level == 1 ? FIXED_PATH_NAME : "_";
    return level > 0 && fixed_path_below(name, strlen(name), at) != NULL;
}

/* Writes `length` bytes of `start`, and `rest`, which may be in `out`. A path that is too long
 * becomes "". */
static inline const char *fixed_path_join(const char *start, size_t length, const char *rest,
                                          char out[ROOTED_PATH_SIZE])
{
    rest = length == 0 && rest[0] == '\0' ? "/" : rest;
    const size_t size = strlen(rest) + 1;
    if (length + size > ROOTED_PATH_SIZE) {
        out[0] = '\0';
        return out;
    }
    memmove(out + length, rest, size);
    return memcpy(out, start, length);
}

/* ---------------------------------------------------------------------------- to the host's name
 */

/* Splits a path below FIXED_PATH_TOP. A `..` after a real name stays in the rest, because that name
 * may be a link, unless a fixed name follows, which the host does not know. */
static inline struct fixed_place fixed_path_split(const char *path)
{
    path += path[0] == '/' ? strspn(path, "/") - 1 : 0;
    const char *at = fixed_path_below(FIXED_PATH_TOP, strlen(FIXED_PATH_TOP), path);
    struct fixed_place place = {FIXED_PATH_LEVELS, at};
    uint32_t level = FIXED_PATH_LEVELS;
    uint32_t depth = 0; /* below `level` */
    while (at != NULL && level <= FIXED_PATH_LEVELS && at[strspn(at, "/")] != '\0') {
        bool is_fixed = place.rest == at;
        at += strspn(at, "/");
        const size_t size = strcspn(at, "/");
        const size_t dots = size <= 2 && strspn(at, ".") == size ? size : 0;
        if (depth == 0 && fixed_path_descends(level, at)) {
            level--;
            is_fixed = true;
        } else if (dots == 2) {
            level += depth == 0 ? 1 : 0;
            depth -= depth > 0 ? 1 : 0;
        } else if (dots == 0) {
            depth++;
        }
        at += size;
        if (is_fixed && depth == 0 && level <= FIXED_PATH_LEVELS) {
            place = (struct fixed_place){level, at};
        }
    }
    return place;
}

/* The host's name for a program's path. It is `path` itself, or `out` if the path is a fixed one.
 * The two may be the same buffer. */
static inline const char *fixed_path_to_host(struct fixed_roots roots, const char *path,
                                             char out[ROOTED_PATH_SIZE])
{
    const struct fixed_place place = fixed_path_split(path);
    if (place.rest != NULL) {
        return fixed_path_join(roots.scenario, fixed_path_parent(roots.scenario, place.level),
                               place.rest, out);
    }
    const char *rest = fixed_path_below(FIXED_PATH_SERVERS, strlen(FIXED_PATH_SERVERS), path);
    return rest != NULL && roots.servers[0] != '\0'
               ? fixed_path_join(roots.servers, strlen(roots.servers), rest, out)
               : path;
}

/* -------------------------------------------------------------------------- from the host's name
 */

/* Splits a host path without links at the nearest parent of `directory`. */
static inline struct fixed_place fixed_path_place(const char *directory, const char *real)
{
    for (uint32_t level = 0; level <= FIXED_PATH_LEVELS && real[0] == '/' && real[1] != '\0';
         level++) {
        const char *rest = fixed_path_below(directory, fixed_path_parent(directory, level), real);
        if (rest != NULL) {
            const bool is_covered = rest[0] != '\0' && fixed_path_descends(level, rest + 1);
            return (struct fixed_place){level, is_covered ? NULL : rest};
        }
    }
    return (struct fixed_place){0, NULL};
}

/* The fixed path of a place. Its rest may be in `out`. */
static inline const char *fixed_path_of(struct fixed_place place, char out[ROOTED_PATH_SIZE])
{
    const size_t length = fixed_path_parent(FIXED_PATH_SCENARIO, place.level);
    return fixed_path_join(FIXED_PATH_SCENARIO, length, place.rest, out);
}

/* The fixed name of a file of the servers, or else `real` itself. */
static inline const char *fixed_path_of_server(const char *servers, const char *real,
                                               char out[ROOTED_PATH_SIZE])
{
    const char *rest = servers[0] != '\0' ? fixed_path_below(servers, strlen(servers), real) : NULL;
    return rest != NULL ? fixed_path_join(FIXED_PATH_SERVERS, strlen(FIXED_PATH_SERVERS), rest, out)
                        : real;
}

/* The mode that a file has at a fixed path. It undoes the checkout's umask, but a file with a mode
 * that git would not give it keeps that. */
static inline mode_t fixed_path_mode(mode_t mode, uint32_t umask)
{
    const mode_t usual = S_IFREG | ((mode & S_IXUSR) != 0 ? 0755 : 0644);
    const bool is_usual = (mode & ~(mode_t)(S_IWGRP | S_IWOTH)) == (usual & ~umask);
    return S_ISDIR(mode) ? S_IFDIR | 0755 : is_usual ? usual : mode;
}

struct fixed_walk {
    const struct rooted_lookup *lookup;
    const char *directory;
    bool has_absolute_link;
};

static inline long fixed_path_read_link(void *context, const char *path, char *target, size_t size)
{
    struct fixed_walk *walk = context;
    const char *name = rooted_path_inside(walk->lookup->root, path);
    if (fixed_path_below(name, strlen(name), walk->directory) != NULL) {
        return -EINVAL;
    }
    const long length = walk->lookup->read_link(walk->lookup->context, path, target, size);
    walk->has_absolute_link |= length > 0 && target[0] == '/';
    return length;
}

/* The place of the file that a host path from `directory` leads to. Its rest is in `real`. A file
 * outside the directory has no place if an absolute link leads to it, because it does not move with
 * the checkout. `path` may be in `room`. */
static inline struct fixed_place fixed_path_follow(const struct rooted_lookup *lookup,
                                                   const char *directory, const char *path,
                                                   char real[ROOTED_PATH_SIZE],
                                                   char room[ROOTED_PATH_SIZE])
{
    struct fixed_walk walk = {lookup, directory, false};
    (void)rooted_path_resolve(
        &(struct rooted_lookup){lookup->root, lookup->follows, fixed_path_read_link, &walk}, path,
        real, room);
    const size_t length = strlen(real);
    if (length > 1 && real[length - 1] == '/') {
        real[length - 1] = '\0';
    }
    struct fixed_place place = fixed_path_place(directory, rooted_path_inside(lookup->root, real));
    place.rest = walk.has_absolute_link && place.level > 0 ? NULL : place.rest;
    return place;
}

#endif
