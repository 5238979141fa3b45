/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The directory tree of a simulated disk: names that point to inodes, once as the page cache sees
 * them and once as they are on the medium, and the ordered list of changes that are not durable
 * yet.
 *
 * The flat API (sq_disk_ops) names files by path and creates no directories. Its paths descend
 * through the directories that exist, and the rest, with any slashes, is one name. */
#ifndef SQUALL_SIM_DISK_DIRECTORY_H
#define SQUALL_SIM_DISK_DIRECTORY_H

#include "sim/base/map.h"
#include "sim/host/disk/disk_inode.h"

/* More undurable changes than this and the oldest are committed, as a journal that is full does. */
#define DISK_DIRECTORY_CHANGES_MAX 1024

struct disk_name {
    struct disk_name *next; /* with the same hash; in the free list */
    uint64_t hash;
    struct disk_inode *parent; /* referenced */
    struct disk_name *next_child; /* the cached entries of the parent */
    struct disk_name *previous_child;
    struct disk_inode *cached; /* NULL: no such entry */
    struct disk_inode *durable;
    uint64_t cached_born; /* number of the change that created the entry */
    uint64_t durable_born;
    uint32_t listed;  /* of a cached entry: its index in the listing */
    uint32_t changes; /* that mention it and are not durable */
    bool is_marked;   /* by who goes through the changes */
    char text[DISK_NAME_BYTES_MAX + 1];
    char *path; /* storage for disk_directory_list, allocated on first use */
};

/* A name in a directory. `text` has 1 .. DISK_NAME_BYTES_MAX bytes. */
struct disk_place {
    struct disk_inode *parent;
    const char *text;
};

enum disk_change_kind {
    DISK_CHANGE_CREATE, /* name -> inode */
    DISK_CHANGE_REMOVE, /* name -> nothing */
    DISK_CHANGE_RENAME, /* to -> inode, name -> nothing, both or neither */
    DISK_CHANGE_EXCHANGE, /* to -> inode, name -> former, both or neither */
};

struct disk_change {
    enum disk_change_kind kind;
    struct disk_name *name;
    struct disk_name *to;
    struct disk_inode *inode; /* referenced; NULL for REMOVE */
    /* What `to`, or `name` of a REMOVE, pointed to before. It is kept and referenced for EXCHANGE
     * and for a directory, and is NULL otherwise. */
    struct disk_inode *former;
    uint64_t born;
    uint64_t entry; /* its number in the journal */
    uint64_t number;
    int64_t made_ns;
    bool is_marked; /* by who goes through the changes */
};

struct disk_directory {
    struct disk_inode_table *inodes;
    struct arena *arena;
    struct map by_hash; /* hash of parent and text -> struct disk_name *, a chain */
    struct vec listing; /* struct disk_name *: cached entries in order of cached_born, or NULL */
    uint32_t gaps;      /* the NULLs in the listing */
    struct vec changes; /* struct disk_change; those before change_head are durable */
    struct vec scratch; /* struct disk_name * */
    struct disk_name *free;
    uint32_t change_head;
    uint64_t sequence; /* changes so far: the number of the next one */
    uint64_t born;
    bool has_tree;          /* a directory has been created */
    bool has_flat_paths;    /* a name with a slash has been created since disk_directory_adopt */
    struct disk_inode *root; /* not in the table of inodes */
};

void disk_directory_init(struct disk_directory *directory, struct disk_inode_table *inodes,
                         struct arena *arena);
void disk_directory_release(struct disk_directory *directory);
/* Forgets all names without touching the inodes: the table of inodes must have been or must be
 * reset as well. */
void disk_directory_reset(struct disk_directory *directory);

/* The place that a path of the flat API means. */
struct disk_place disk_directory_place(const struct disk_directory *directory, const char *path);
/* The cached entry, NULL if there is none. */
struct disk_name *disk_directory_find_at(const struct disk_directory *directory,
                                         struct disk_place place);
/* The same for a path of the flat API. Directories are not found. */
struct disk_name *disk_directory_find(const struct disk_directory *directory, const char *path);
/* The same of a name that may be on the medium alone. */
const struct disk_name *disk_directory_look(const struct disk_directory *directory,
                                            const char *path);
/* The entry must not exist. An inode that has a name already gets a hard link. */
void disk_directory_create(struct disk_directory *directory, struct disk_place place,
                           struct disk_inode *inode);
/* The same for an entry that is durable at once, unless earlier changes of its name are not. */
void disk_directory_install(struct disk_directory *directory, struct disk_place place,
                            struct disk_inode *inode);
/* Installs a directory with the attributes of its parent. */
struct disk_inode *disk_directory_install_directory(struct disk_directory *directory,
                                                    struct disk_place place);
/* Removes an entry durably at once, with whatever is below it. Pending changes of its name become
 * durable first. The caller must erase the entries below it too, or give the inode another name. */
void disk_directory_erase(struct disk_directory *directory, struct disk_name *name);
/* Labels each inode with its path. */
void disk_directory_label_all(const struct disk_directory *directory);
/* Moves names with slashes, which the flat API has created, into directories. */
void disk_directory_adopt(struct disk_directory *directory);
/* The entry must exist. A directory must be empty. */
void disk_directory_remove(struct disk_directory *directory, struct disk_name *name);
/* The entry must exist; what `to` named before loses that name. Nothing happens when both are
 * the same. */
void disk_directory_rename(struct disk_directory *directory, struct disk_name *name,
                           struct disk_place to);
/* Swaps the inodes of two entries. */
void disk_directory_exchange(struct disk_directory *directory, struct disk_name *name,
                             struct disk_name *to);
/* The path of the index-th entry of the whole tree; NULL past the end. That of a directory ends
 * with a slash. */
const char *disk_directory_list(struct disk_directory *directory, uint32_t index);
/* The listing without gaps. Removing an entry leaves a NULL, and moves no other entry. */
const struct vec *disk_directory_listing(struct disk_directory *directory);
/* The path of a place from the root, for faults and traces. A longer one loses its beginning. */
void disk_directory_path(struct disk_place place, bool is_directory,
                         char path[DISK_NAME_BYTES_MAX + 1]);
/* True if `inode` is the directory `ancestor` or lies below it. */
bool disk_directory_is_within(const struct disk_inode *inode, const struct disk_inode *ancestor);

/* Makes all changes with a number below `frontier` (a value that `sequence` had) durable. */
void disk_directory_settle(struct disk_directory *directory, uint64_t frontier);
/* The same for those made at `until_ns` or before. */
void disk_directory_write_back(struct disk_directory *directory, int64_t until_ns);
/* The same for the changes that a sync of one inode covers, and for those that they depend on: the
 * entries of a directory and, with `has_own_names`, the names of the inode and of its ancestors. */
void disk_directory_settle_own(struct disk_directory *directory, const struct disk_inode *inode,
                               uint64_t frontier, bool has_own_names);
/* The same for the changes that the caller has marked. */
void disk_directory_settle_marked(struct disk_directory *directory);
/* True if `later` cannot be durable without `earlier`, although they may have no name in common. */
bool disk_directory_depends(const struct disk_change *later, const struct disk_change *earlier);
/* Changes that are not durable, and the index-th of them. */
uint32_t disk_directory_pending(const struct disk_directory *directory);
struct disk_change *disk_directory_change(const struct disk_directory *directory, uint32_t index);
/* Applies a change to the durable entries; the list keeps it. For disk_power. */
void disk_directory_apply(struct disk_directory *directory, const struct disk_change *change);
/* Forgets all changes that are not durable and makes the cached entries equal to the durable
 * ones. */
void disk_directory_revert(struct disk_directory *directory);
/* Hash of the durable entries with the durable content of their inodes; the order of creation
 * does not matter. */
uint64_t disk_directory_digest(const struct disk_directory *directory);

#endif
