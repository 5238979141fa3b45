/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mount table. It maps each mount point to a table of operations, and nothing else knows which
 * kind of file system serves a path. As in Linux, a later mount covers the earlier ones. A mount
 * may pass a path or a call on to the mount below it. */
#ifndef SQUALL_PRELOAD_MOUNT_H
#define SQUALL_PRELOAD_MOUNT_H

#include "sim/host/fs/fs_call.h"

#define HOME            "/squall-node" /* the node's directory */
#define MOUNT_NAME_SIZE 128            /* see mount_simplify */

struct path;

/* Each comment names the members of struct fs_call that the operation uses besides `op`. */
enum mount_op {
    MOUNT_OPEN,     /* flags, mode: returns a descriptor */
    MOUNT_STAT,     /* flags; data: struct stat */
    MOUNT_STATFS,   /* data: struct statfs */
    MOUNT_ACCESS,   /* flags, mode */
    MOUNT_READLINK, /* data, size */
    MOUNT_ENTER,    /* makes it the working directory */
    MOUNT_CHANGE,   /* any call of fs_call.h that changes one path */
    MOUNT_SOCKET,   /* FS_MAKE or FS_STAT for a Unix socket. -EXDEV: the mount holds no sockets. */
    /* Returns a real descriptor from which the loader maps an open executable. Its position is
     * the page-aligned start of the contents. data: FS_PATH_SIZE bytes for its absolute path. */
    MOUNT_LOAD,
    MOUNT_OPS,
};

/* Returns a result or -errno. FS_OUTSIDE: the path has led out of the mount (fs_call.h). */
typedef long mount_handler(struct path *path, const struct fs_call *call);

struct mount_ops {
    /* NULL: the mount below serves the call. */
    mount_handler *handler[MOUNT_OPS];
    /* FS_LINK or FS_RENAME. It may also return FS_OTHER_OUTSIDE. NULL: the mount is read-only. */
    long (*change_pair)(struct path *path, struct path *other, const struct fs_call *call);
    /* Points the path at `rest`, which follows the mount point. False: the mount below serves the
     * path until `claim` takes it back. NULL: the operations take the absolute path. */
    bool (*look_up)(struct path *path, const char *rest);
    void (*claim)(struct path *path, const char *rest);
    /* Points a path that names a descriptor or the working directory at the relative path `text`
     * below it. Returns 0 or -errno. */
    long (*descend)(struct path *path, const char *text);
    /* Writes the target that such a path has as a link in /proc, and returns its length or -errno.
     * NULL: the host's kernel knows it. */
    long (*name)(const struct path *path, char name[FS_PATH_SIZE]);
};

extern const struct mount_ops node_mount_ops;    /* the simulated disk, or memory */
extern const struct mount_ops overlay_mount_ops; /* memory, above a directory of the host */
extern const struct mount_ops run_mount_ops;     /* memory, above a few directories of the host */
extern const struct mount_ops host_mount_ops;    /* a read-only directory of the host */
extern const struct mount_ops system_mount_ops;  /* system files */
extern const struct mount_ops device_mount_ops;  /* the simulated devices */
extern const struct mount_ops descriptor_mount_ops; /* pipes, sockets and other descriptions */

struct mount {
    const char *point; /* NULL: no path leads to it */
    const struct mount_ops *ops;
    uint32_t root;   /* of a file system in squall: the description of its root directory */
    bool is_lexical; /* it also has the paths that reach the mount point through `..` */
    /* The columns of /proc/mounts and /proc/PID/mountinfo. A mount without a type is not listed. */
    const char *type;
    const char *source;
    const char *device;
    bool is_writable;
};

enum mount_id {
    MOUNT_DESCRIPTORS,
    MOUNT_CONTAINER, /* all files of a container except system files; squall knows its mounts */
    MOUNT_ROOT,
    MOUNT_DEV,
    MOUNT_DEV_FD,
    MOUNT_ETC,
    MOUNT_PROC,
    MOUNT_SYS,
    MOUNT_HOME, /* this one and the following are in the order of enum fs_mount */
    MOUNT_TMP,
    MOUNT_SHM,
    MOUNT_RUN,
    MOUNTS,
};

extern const struct mount mounts[MOUNTS];

/* The topmost mount that has an absolute path. With `above`, only the mounts below that one count.
 * The root has every path. */
const struct mount *mount_find(const char *text, const struct mount *above);
/* What follows the mount point in a path that mount_find has given to a mount that is not
 * lexical. */
const char *mount_rest(const struct mount *mount, const char *text);
/* The mount of a description of the file system (fs_call.h), on a node that is no container. */
const struct mount *mount_of_file(uint32_t file);

/* Skips slashes, and components that are a dot. */
const char *mount_skip_separators(const char *at);
/* What follows the components in `name` at the start of a path. NULL: it starts otherwise, or `at`
 * is NULL. */
const char *mount_after(const char *at, const char *name);
/* Removes `.`, `..` and repeated slashes. A path that is too long is cut. */
void mount_simplify(const char *text, char name[MOUNT_NAME_SIZE]);

#endif
