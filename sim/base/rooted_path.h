/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves a path inside a directory, as the kernel does after chroot(2), which needs privileges.
 * squall and the node's kernel both use it, so it calls only the string functions of libc. */
#ifndef SQUALL_BASE_ROOTED_PATH_H
#define SQUALL_BASE_ROOTED_PATH_H

#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/stat.h>

#define ROOTED_PATH_SIZE 4096
#define ROOTED_LINKS_MAX 40 /* in one lookup, as in Linux */

struct rooted_lookup {
    const char *root; /* absolute, without links and without a final slash; may be "" */
    bool follows;     /* a link in the last component */
    /* As readlink(2), but returns -errno. It is called for each component. */
    long (*read_link)(void *context, const char *path, char *target, size_t size);
    void *context;
};

/* Removes the last component of `real`, but no part of the root. Returns the new length. */
static inline size_t rooted_path_parent(const char *real, size_t length, size_t root_length)
{
    while (length > root_length && real[--length] != '/') {
    }
    return length;
}

/* Writes a path for which the kernel reports ELOOP. It must not follow the links in the root. */
static inline void rooted_path_loop(char real[ROOTED_PATH_SIZE])
{
    for (unsigned i = 0; i < ROOTED_LINKS_MAX; i++) {
        real = stpcpy(real, "/proc/self/root");
    }
}

/* Writes the host's path of the absolute `path`. A failing lookup ends at the component that fails,
 * so a system call on the result fails too. Returns what followed that component, or "". The result
 * points into `rest`. `real` is "" if the path is too long. */
static inline const char *rooted_path_resolve(const struct rooted_lookup *lookup, const char *path,
                                              char real[ROOTED_PATH_SIZE],
                                              char rest[ROOTED_PATH_SIZE])
{
    const size_t root_length = strlen(lookup->root);
    const size_t size = strlen(path) + 1;
    size_t length = root_length;
    unsigned links = 0;
    real[0] = '\0';
    if (size > ROOTED_PATH_SIZE) {
        return "";
    }
    /* The unresolved part is at the end of `rest`, so a link's target fits in front of it. */
    char *at = memmove(rest + ROOTED_PATH_SIZE - size, path, size);
    memcpy(real, lookup->root, root_length);
    while (at[strspn(at, "/")] != '\0') {
        at += strspn(at, "/");
        const size_t name = strcspn(at, "/");
        const size_t dots = name <= 2 && strspn(at, ".") == name ? name : 0;
        if (links > ROOTED_LINKS_MAX) {
            rooted_path_loop(real);
            return "";
        }
        if (length + name + 3 > ROOTED_PATH_SIZE) {
            real[0] = '\0';
            return "";
        }
        real[length] = '/';
        memcpy(real + length + 1, at, name);
        real[length + 1 + (dots > 0 ? 1 : name)] = '\0'; /* for "..", test the directory with "." */
        at += name;
        const size_t room = (size_t)(at - rest);
        const long target = *at != '\0' || lookup->follows || dots > 0
                                ? lookup->read_link(lookup->context, real, rest, room)
                                : -EINVAL;
        if (target > 0 && (size_t)target < room) {
            at = memmove(at - target, rest, (size_t)target);
            length = *at == '/' ? root_length : length;
            links++;
        } else if (target != -EINVAL) {
            real[target < 0 ? length + 1 + name : 0] = '\0';
            return at;
        } else {
            length = dots == 2   ? rooted_path_parent(real, length, root_length)
                     : dots == 1 ? length
                                 : length + 1 + name;
        }
    }
    real[length] = *at == '/' || length == root_length ? '/' : '\0';
    real[length + 1] = '\0';
    return "";
}

/* The path inside the root of a path of the host, or `real` itself if it is outside. */
static inline const char *rooted_path_inside(const char *root, const char *real)
{
    const size_t length = strlen(root);
    if (strnlen(real, length) < length || memcmp(real, root, length) != 0) {
        return real;
    }
    return real[length] == '/' ? real + length : real[length] == '\0' && length > 0 ? "/" : real;
}

/* An unpacked file must not run with the rights of the unpacking user. It therefore keeps
 * these bits in the nanoseconds of its modification time, which bundles do not store. */
#define ROOTED_HIDDEN_BITS (S_ISUID | S_ISGID)

/* The mode that a file had when it was packed. */
static inline mode_t rooted_mode(const struct stat *status, bool is_rooted)
{
    const mode_t bits = (mode_t)status->st_mtim.tv_nsec;
    const bool has_bits =
        is_rooted && S_ISREG(status->st_mode) && (bits & ROOTED_HIDDEN_BITS) == bits;
    return status->st_mode | (has_bits ? bits : 0);
}

#endif
