/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Inodes of a simulated disk: the content of files without their names. An inode is its cached
 * image, page by page, and the list of its unsynced operations, each with what it takes to undo
 * it. The durable image is the cached image with all of them undone, and with what the medium has
 * in the place of stale pages; making operations durable is forgetting how to undo them. */
#ifndef SQUALL_SIM_DISK_INODE_H
#define SQUALL_SIM_DISK_INODE_H

#include "sim/base/vec.h"
#include "sim/host/disk/disk_journal.h"
#include "sim/host/disk/disk_pool.h"

#include <stdbool.h>
#include <sys/stat.h>

/* A file may not grow beyond this: a wild offset must not eat the machine's memory. */
#define DISK_FILE_BYTES_MAX (UINT64_C(1) << 34)
/* Undo records of one inode beyond this size are written back, oldest first, down to half of it. */
#define DISK_UNDO_BYTES_MAX ((size_t)16 << 20)
/* Longest name, without the NUL. */
#define DISK_NAME_BYTES_MAX 255
/* The inode number of the root directory, as on ext4. */
#define DISK_ROOT_SERIAL 2

enum disk_undo_kind {
    DISK_UNDO_WRITE,
    DISK_UNDO_TRUNCATE,
    DISK_UNDO_SYNCED, /* changes nothing: these pages reached the medium, as they were then */
};

/* What a power loss makes of an operation; private to disk_fate. */
enum disk_fate {
    DISK_FATE_LOST,
    DISK_FATE_WHOLE,
    DISK_FATE_TORN,
};

/* One unsynced operation. The payload is `saved` bytes of old content from `offset` on (what lay
 * behind the old end of the file was zeros), and for a truncation, at the next multiple of 8,
 * `page_count` pointers to the pages that it cut off, from the first page wholly behind the new
 * end. */
struct disk_undo {
    uint64_t offset;   /* of a write; new size of a truncation */
    uint64_t old_size; /* of the file */
    union {
        int64_t made_ns; /* when; until a power loss, */
        uint64_t draw;   /* which decides the fate and which sectors are torn */
    };
    uint32_t length; /* bytes written */
    uint32_t saved;
    uint32_t page_count;
    uint32_t size_bytes;     /* of this record; a multiple of 8 */
    uint32_t previous_bytes; /* size of the record before it, if there still is one */
    /* Of a write: its bytes up to the last page that had data before. Of a truncation or a hole:
     * the bytes that it zeroes in a page that has a block. */
    uint32_t in_old_pages;
    uint64_t follows;        /* the journal's latest entry when it was made */
    uint64_t saved_by;       /* the entry whose commit makes it durable; 0: there is none */
    uint32_t eligible;       /* in a power loss: how many of a write's first bytes can survive */
    uint8_t kind;            /* enum disk_undo_kind */
    uint8_t fate;            /* enum disk_fate */
    bool is_entry;  /* it is itself the entry `saved_by`: a truncation, or a page of a hole */
    bool is_direct; /* O_DIRECT */
    uint8_t payload[];
};

/* What stat(2) shows besides the size. A change of these is durable at once. */
struct disk_attributes {
    uint32_t mode; /* type and permissions */
    uint32_t user;
    uint32_t group;
    int64_t accessed_ns; /* dates of the node's clock */
    int64_t modified_ns;
    int64_t changed_ns;
};

/* The place of an inode in a container's file system (fs/fs_container.c). It is zero elsewhere. */
struct disk_origin {
    uint32_t inode;        /* in the pack of its mount; 0: a program or squall has created it */
    uint32_t stamp;        /* not 0: it is a mount point, and this identifies what is mounted */
    uint32_t unseen_links; /* hard links that the pack has and no lookup has reached yet */
    uint16_t device;       /* of a character device */
    uint8_t mount;         /* the index of its mount */
    bool is_read_only;
    /* The pack still holds its content, so it has no pages. For a directory, the pack may have
     * entries that are not in the tree yet. */
    bool is_packed;
    bool is_pinned; /* it has a reference, so that all its names in the pack lead to it */
};

/* The nodes that have changed an inode of a shared volume (fs/fs_shared.h), each as its index plus
 * one. It is zero elsewhere. */
struct disk_authors {
    uint32_t creator;
    uint32_t latest;
    uint64_t handover; /* earlier authors made the operations before this number */
    uint64_t sequence; /* of the inode after the latest change */
    bool is_spared;    /* the next power loss leaves its content alone */
};

struct disk_inode {
    uint64_t size; /* bytes; everything behind it in the last page is zero */
    struct disk_block pages;
    uint64_t page_limit; /* entries of `pages` that mean something; NULL is a hole */
    uint64_t page_count; /* that are not NULL */
    struct disk_block undo;
    size_t undo_head; /* bytes */
    size_t undo_tail;
    uint32_t undo_last;    /* size of the last record, bytes */
    uint32_t undo_count;   /* records */
    uint32_t undo_holders; /* records that hold pages */
    /* What the medium has of pages that count as clean although it never got them. The last page of
     * the file comes first: what is appended has nothing to do with the others. */
    struct disk_page *stale;
    /* While there are users (open files, cached names) the space counts as used; references
     * (durable names, directory operations, syncs in flight) keep the inode alive too. */
    uint32_t users;
    uint32_t references;
    bool is_live;
    uint64_t sequence;    /* operations so far; the last undo_count of them are unsynced */
    uint64_t dirty_bytes; /* written since a sync last began */
    struct disk_journaled journaled;
    struct disk_inode *next_free;
    uint64_t serial; /* the inode number that programs see; never reused in a run */
    struct disk_attributes attributes;
    struct disk_origin origin;
    struct disk_authors authors;
    /* The cached names, kept by disk_directory. */
    uint32_t links;
    uint32_t subdirectories;
    struct disk_name *entry;    /* one of its names; NULL: it has none, or it is the root */
    struct disk_name *children; /* of a directory */
    uint64_t additions;         /* of a directory: how many entries it has ever got */
    struct fs_window *window;   /* its memory mappings (fs/fs_map.c); NULL: there are none */
    bool bypassed_window;       /* the content may have a change that the window lacks */
    char label[DISK_NAME_BYTES_MAX + 1]; /* the last path it had */
    uint32_t number;                     /* of its slot, from 1; the next file in it has it too */
};

struct disk_inode_table {
    struct disk_pool *pool;
    struct vec slots;    /* struct disk_inode *; they keep their blocks when they are free */
    uint32_t slot_count; /* slots handed out in this run */
    struct disk_inode *free;
    uint64_t used_pages;
    uint64_t epoch; /* pages with this epoch are in the page cache */
    int64_t now_ns; /* kept by the owner */
    uint64_t serial; /* of the newest inode */
    const struct spec_disk *spec; /* kept by the owner */
    struct disk_journal journal;
};

void disk_inode_table_init(struct disk_inode_table *table, struct disk_pool *pool);
void disk_inode_table_release(struct disk_inode_table *table);
/* Frees all inodes whatever refers to them; the next ones come in the order of a new table. */
void disk_inode_table_reset(struct disk_inode_table *table);

/* An empty regular file. It has no users and no references yet: the caller adds one at once.
 * `label` as long as a name. */
struct disk_inode *disk_inode_new(struct disk_inode_table *table, const char *label);
void disk_inode_use(struct disk_inode_table *table, struct disk_inode *inode);
void disk_inode_reference(struct disk_inode *inode);
/* These free the inode with the last one. */
void disk_inode_unuse(struct disk_inode_table *table, struct disk_inode *inode);
void disk_inode_unreference(struct disk_inode_table *table, struct disk_inode *inode);
void disk_inode_relabel(struct disk_inode *inode, const char *label);

/* How much of a write fits when it may allocate `free_pages`: all, or what lies before the first
 * page that is too many. The range ends at or before DISK_FILE_BYTES_MAX, here and below. */
size_t disk_inode_fitting(const struct disk_inode *inode, uint64_t offset, size_t size,
                          uint64_t free_pages);
/* How many pages of the range are holes. */
uint64_t disk_inode_holes(const struct disk_inode *inode, uint64_t offset, uint64_t size);
/* Replaces these holes with pages of zeros. It is no operation, and the size stays. */
void disk_inode_allocate(struct disk_inode_table *table, struct disk_inode *inode, uint64_t offset,
                         uint64_t size);
/* Turns the pages that lie wholly in a range into holes. They must hold only zeros. It is no
 * operation, and the size stays. */
void disk_inode_deallocate(struct disk_inode_table *table, struct disk_inode *inode,
                           uint64_t offset, uint64_t size);
/* Fills the hole at a page's index with read-only bytes that outlive the run. The first change of
 * the page copies them. It is no operation, and the size stays. */
void disk_inode_share(struct disk_inode_table *table, struct disk_inode *inode, uint64_t index,
                      const uint8_t *bytes, size_t size);
/* One operation; size 1 .. 2^32 - 1. */
void disk_inode_write(struct disk_inode_table *table, struct disk_inode *inode, const void *source,
                      size_t size, uint64_t offset);
/* One operation. If the size stays the same, it is none, and frees the pages behind the end. */
void disk_inode_truncate(struct disk_inode_table *table, struct disk_inode *inode, uint64_t size);
/* Bytes [at, at + size) of a page, NULL for a hole. */
void disk_inode_page_bytes(const struct disk_page *page, void *data, size_t at, size_t size);
/* Copies what is there, and says how much that is. */
size_t disk_inode_read(const struct disk_inode *inode, void *data, size_t size, uint64_t offset);
/* Bytes of the range that lie in pages which are not in the page cache. */
uint64_t disk_inode_uncached_bytes(const struct disk_inode_table *table,
                                   const struct disk_inode *inode, uint64_t offset, size_t size);
/* How many pages of the range are not in the page cache. */
uint64_t disk_inode_uncached_pages(const struct disk_inode_table *table,
                                   const struct disk_inode *inode, uint64_t offset, size_t size);
/* Puts the pages of the range into the page cache. */
void disk_inode_mark_cached(const struct disk_inode_table *table, struct disk_inode *inode,
                            uint64_t offset, size_t size);
/* Flips a bit of the medium: the `bit`-th of those that disk_inode_uncached_bytes counted for
 * the range. */
void disk_inode_flip(struct disk_inode_table *table, struct disk_inode *inode, uint64_t offset,
                     uint64_t bit);

/* Makes all operations with a number below `frontier` (a value that `sequence` had) durable. */
void disk_inode_settle(struct disk_inode_table *table, struct disk_inode *inode, uint64_t frontier);
/* Makes the pages of a range durable, as a write with O_DSYNC or msync(2) does. */
void disk_inode_sync_range(struct disk_inode_table *table, struct disk_inode *inode,
                           uint64_t offset, uint64_t size);
/* The frontier behind the last record of a synced range; 0: there is none. */
uint64_t disk_inode_last_synced(const struct disk_inode *inode);
/* The same as disk_inode_settle for all that were made at `until_ns` or before. */
void disk_inode_write_back(struct disk_inode_table *table, struct disk_inode *inode,
                           int64_t until_ns);
/* A sync of everything has failed, and nothing is unsynced any more: the page cache keeps what was
 * written, or shows again what the medium has. */
void disk_inode_fail(struct disk_inode_table *table, struct disk_inode *inode);
void disk_inode_fail_back(struct disk_inode_table *table, struct disk_inode *inode);
/* Puts what the medium has in the place of stale pages. For disk_power, when all is undone. */
void disk_inode_lay_stale(struct disk_inode_table *table, struct disk_inode *inode);
/* Undoes the last unsynced operation. */
void disk_inode_undo_last(struct disk_inode_table *table, struct disk_inode *inode);
/* The last unsynced operation, NULL if there is none. */
struct disk_undo *disk_inode_last(const struct disk_inode *inode);
/* Puts `size` bytes into a page without recording anything; allocates the page. For disk_power. */
void disk_inode_patch(struct disk_inode_table *table, struct disk_inode *inode, const void *source,
                      size_t size, uint64_t offset);
/* Zeroes everything from `size` on, without recording anything, and drops whole pages. For
 * disk_power. */
void disk_inode_cut(struct disk_inode_table *table, struct disk_inode *inode, uint64_t size);
/* The file as the medium has it. */
uint64_t disk_inode_durable_size(const struct disk_inode *inode);
size_t disk_inode_read_durable(const struct disk_inode *inode, void *data, size_t size,
                               uint64_t offset);
/* Hash of the durable content; holes and pages of zeros are the same. Costs a copy of every
 * page. */
uint64_t disk_inode_durable_digest(const struct disk_inode *inode);

static inline bool disk_inode_is_directory(const struct disk_inode *inode)
{
    return inode != NULL && S_ISDIR(inode->attributes.mode);
}

/* Puts a new inode on the mount of its directory. */
static inline void disk_inode_inherit(struct disk_inode *inode, const struct disk_inode *parent)
{
    inode->origin.mount = parent->origin.mount;
    inode->origin.is_read_only = parent->origin.is_read_only;
}

static inline struct disk_page *disk_inode_page(const struct disk_inode *inode, uint64_t index)
{
    return index < inode->page_limit ? ((struct disk_page **)inode->pages.data)[index] : NULL;
}

/* False for a hole, and for space that was reserved but never written. */
static inline bool disk_page_has_data(const struct disk_page *page)
{
    return page != NULL && (page->kind != DISK_PAGE_BARE || page->shared != NULL);
}

/* First of the unsynced operations, oldest first; valid when undo_count > 0. The next one is
 * size_bytes further. */
static inline struct disk_undo *disk_inode_first(const struct disk_inode *inode)
{
    return (struct disk_undo *)(void *)((uint8_t *)inode->undo.data + inode->undo_head);
}

static inline struct disk_undo *disk_undo_next(struct disk_undo *undo)
{
    return (struct disk_undo *)(void *)((uint8_t *)undo + undo->size_bytes);
}

static inline struct disk_span disk_undo_span(const struct disk_undo *undo)
{
    return (struct disk_span){undo->offset, undo->offset + undo->length};
}

/* The whole pages that hold a range. */
static inline struct disk_span disk_pages_around(uint64_t offset, uint64_t size)
{
    const uint64_t beyond = offset + size + DISK_PAGE_BYTES - 1;
    return (struct disk_span){offset - offset % DISK_PAGE_BYTES, beyond - beyond % DISK_PAGE_BYTES};
}

/* The inode of a slot, which may be free. */
static inline struct disk_inode *disk_inode_at(const struct disk_inode_table *table, uint32_t slot)
{
    return *(struct disk_inode **)vec_at(&table->slots, slot);
}

#endif
