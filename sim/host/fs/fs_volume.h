/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a shared volume (fs_shared.h), and its hooks in the rest of the file system. Its
 * inodes have no mount in their `origin`, because mount points and read-only mounts differ between
 * nodes. */
#ifndef SQUALL_SIM_FS_VOLUME_H
#define SQUALL_SIM_FS_VOLUME_H

#include "sim/base/node_set.h"
#include "sim/host/fs/fs_state.h"
#include "sim/spec/interference.h"

/* More than the pending changes of a directory tree. */
#define FS_VOLUME_CHANGES (UINT64_C(2) * DISK_DIRECTORY_CHANGES_MAX)

/* A node's use of a volume. It outlasts the node's crashes. */
struct fs_volume_user {
    char *path;            /* of its latest mount; NULL: it has never mounted the volume */
    size_t subpath_length; /* of that mount */
    /* Another node's power loss has made its unsynced name changes durable at this time. */
    int64_t settled_ns;
    bool has_settled;
    bool has_written; /* since its latest power loss */
};

struct fs_volume {
    struct disk_filter filter; /* first: passes each call to the filters of `caller` */
    struct fs_volume *next;    /* of the world */
    char *name;
    struct disk *disk;
    struct disk_inode *top; /* what nodes mount: the root directory, or its only file */
    struct fs *mounts;      /* a list by next_peer, oldest first */
    const struct fs *caller;
    struct vec windows;                         /* struct fs_window * */
    uint32_t change_authors[FS_VOLUME_CHANGES]; /* by disk_change.number, as fs_author_of */
    const struct pack *seed;
    struct credentials owner; /* of the initial files of a bind mount */
    bool is_temporary;
    uint32_t user_count;
    bool needs_owner; /* it is a bind mount whose files no container's user has taken yet */
    bool has_ended;   /* its run is over */
    struct fs_volume_user users[]; /* by node */
};

/* A node as struct disk_authors names it. */
static inline uint32_t fs_author_of(const struct node *node)
{
    return node->index + 1;
}

/* The first of all mounts of the same files. Iterate with next_peer. */
static inline const struct fs *fs_first_peer(const struct fs *fs)
{
    return fs->volume != NULL ? fs->volume->mounts : fs;
}

/* Finds or creates the volume of a mount. */
struct fs_volume *fs_volume_open(struct node *node, const struct fs_point *point);
/* `fs` is a new file system on the volume's disk, for this mount of the container. */
void fs_volume_join(struct fs *fs, struct fs_volume *volume, const struct fs_attached *mount);
/* Call it after the descriptions of `fs` are closed. */
void fs_volume_leave(struct fs *fs);
/* Gives the initial files of a shared bind mount to the first user other than root. */
void fs_volume_own(struct fs_volume *volume, struct credentials user);
/* Prepares the volume's disk for a call of this node. */
void fs_volume_enter(const struct fs *fs);

/* These have no effect on other file systems. */
void fs_volume_on_create(const struct fs *fs, struct disk_inode *inode);
void fs_volume_on_change(const struct fs *fs, struct disk_inode *inode);
/* The node opens a FIFO, or connects to a socket. */
void fs_volume_on_channel(const struct fs *fs, struct disk_inode *inode);
/* The node maps a file for stores. */
void fs_volume_on_store(struct fs *fs, struct fs_window *window);
/* Lets the waiters of other nodes retry. */
void fs_volume_on_unlock(const struct fs *fs);

#define FS_VOLUME_PATH_BYTES (DISK_NAME_BYTES_MAX + 1)
/* The path in a node's container, without the leading slash, as its disk would label it. */
const char *fs_volume_path(const struct fs_volume *volume, const struct node *node,
                           const char *label, char path[FS_VOLUME_PATH_BYTES]);
/* Records interference: "NODE WHAT PATH, which is in a shared volume". */
void fs_volume_report(const struct fs_volume *volume, const struct node *node,
                      enum interference_kind kind, const char *what, const char *label);
/* Makes the node's unsynced changes durable. */
void fs_volume_settle(struct fs_volume *volume, const struct node *node);

#endif
