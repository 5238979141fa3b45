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

/* A node's use of a volume. It outlasts the node's crashes. The members after the first two are
 * those of its author (fs_author_of). */
struct fs_volume_user {
    char *path;            /* of its latest mount; NULL: it has never mounted the volume */
    size_t subpath_length; /* of that mount */
    /* Another node's power loss has made its unsynced name changes durable at this time. */
    int64_t settled_ns;
    bool has_settled;
    bool has_written; /* since its latest power loss */
    bool is_set_up;   /* the current pod has applied its fsGroup since its machine started */
};

/* A place at which a node has mounted a volume. */
struct fs_volume_place {
    sq_node node;
    char *path;
    uint64_t root_serial; /* of the inode that was mounted there last */
};

struct fs_volume {
    struct disk_filter filter; /* first: passes each call to the filters of `caller` */
    struct fs_volume *next;    /* of the world */
    char *name;
    uint32_t scope; /* fs_pod_scope; it identifies the volume together with the name */
    enum fs_pod_kind pod_kind;
    const struct spec_disk *spec; /* of a pod's volume; NULL: that of the calling node applies */
    uint64_t options_hash;        /* of its first mount */
    struct vec places;            /* struct fs_volume_place */
    struct disk *disk;
    struct disk_inode *top; /* what nodes mount: the root directory, or its only file */
    struct fs *mounts;      /* a list by next_peer, oldest first */
    const struct fs *caller;
    struct vec windows;                         /* struct fs_window * */
    uint32_t change_authors[FS_VOLUME_CHANGES]; /* by disk_change.number, as fs_author_of */
    const struct pack *seed;
    struct credentials owner; /* of the initial files of a bind mount */
    bool is_temporary;
    bool is_blank; /* a pod's volume has been emptied, and not set up again */
    uint32_t user_count;
    bool needs_owner; /* it is a bind mount whose files no container's user has taken yet */
    bool has_ended;   /* its run is over */
    struct fs_volume_user users[]; /* by node */
};

/* The author of a node's changes, as struct disk_authors names it. The containers of a pod share a
 * page cache, so their main node is the author of them all. */
uint32_t fs_author_of(const struct node *node);

/* The first of all mounts of the same files. Iterate with next_peer. */
static inline const struct fs *fs_first_peer(const struct fs *fs)
{
    return fs->volume != NULL ? fs->volume->mounts : fs;
}

/* Finds or creates the volume of a mount. */
struct fs_volume *fs_volume_open(struct node *node, const struct fs_point *point);
/* `fs` is a new file system on the volume's disk, for this mount of the container. */
void fs_volume_join(struct fs *fs, struct fs_volume *volume, const struct fs_attached *mount);
/* Call it when the mount has its final path and root. */
void fs_volume_on_attach(const struct fs *fs);
/* Removes all files, durably. */
void fs_volume_erase(struct fs_volume *volume);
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
/* Makes the author's unsynced changes durable. */
void fs_volume_settle(struct fs_volume *volume, uint32_t author);

/* ------------------------------------------------------------------------------------- fs_pod.c */

/* Nodes with equal scopes see the same volume under one name. */
uint32_t fs_pod_scope(const struct node *node, const struct fs_point *point);
/* Call it before each mount of a pod's volume. */
void fs_pod_set_up(struct fs_volume *volume, const struct node *node, const struct fs_point *point);
/* False if the point has other options for a pod's volume than its first mount had. */
bool fs_pod_agrees(const struct fs_volume *volume, const struct fs_point *point);
/* The machine of a pod that has used the volume loses power. True: the volume is empty now. */
bool fs_pod_power_off(struct fs_volume *volume, uint32_t author, bool is_wipe);

#endif
