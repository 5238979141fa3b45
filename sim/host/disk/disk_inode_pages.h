/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pages and undo records of an inode. They are private to disk_inode.c, disk_inode_undo.c and
 * disk_inode_durable.c. */
#ifndef SQUALL_SIM_HOST_DISK_INODE_PAGES_H
#define SQUALL_SIM_HOST_DISK_INODE_PAGES_H

#include "sim/host/disk/disk_inode.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

static const uint8_t zeros[DISK_PAGE_BYTES];

/* A range cut at page boundaries, part by part. */
struct part {
    uint64_t index; /* of the page */
    size_t at;      /* offset in the page */
    size_t size;
};

/* A new record for an operation that saves `saved` bytes and holds `page_count` pages. */
struct disk_undo *inode_push_undo(struct disk_inode_table *table, struct disk_inode *inode,
                                  enum disk_undo_kind kind, size_t saved, size_t page_count);
/* The page `index`, which is there, with all its bytes. */
struct disk_page *inode_full_page(struct disk_inode_table *table, const struct disk_inode *inode,
                                  uint64_t index);
/* Makes entries up to `limit` exist. */
void inode_reserve_pages(struct disk_inode_table *table, struct disk_inode *inode, uint64_t limit);

static inline struct part part_of(uint64_t offset, size_t left)
{
    size_t at = (size_t)(offset % DISK_PAGE_BYTES);
    size_t room = DISK_PAGE_BYTES - at;
    return (struct part){offset / DISK_PAGE_BYTES, at, left < room ? left : room};
}

static inline struct disk_page **pages_of(const struct disk_inode *inode)
{
    return inode->pages.data;
}

static inline uint64_t pages_up_to(uint64_t size)
{
    return (size + DISK_PAGE_BYTES - 1) / DISK_PAGE_BYTES;
}

static inline void count_pages(struct disk_inode_table *table, struct disk_inode *inode,
                               int64_t delta)
{
    inode->page_count += (uint64_t)delta;
    if (inode->users > 0) {
        table->used_pages += (uint64_t)delta;
    }
    ASSERT(inode->page_count <= inode->page_limit);
}

static inline struct disk_page **record_pages(struct disk_undo *undo)
{
    return (struct disk_page **)(void *)(undo->payload + (((size_t)undo->saved + 7) & ~(size_t)7));
}

static inline void free_record_pages(struct disk_inode_table *table, struct disk_undo *undo)
{
    struct disk_page **pages = record_pages(undo);
    for (uint32_t i = 0; i < undo->page_count; i++) {
        if (pages[i] != NULL) {
            disk_pool_page_free(table->pool, pages[i]);
        }
    }
}

/* The place in the list of stale pages where the page `index` is or would be. */
static inline struct disk_page **stale_place(struct disk_inode *inode, uint64_t index)
{
    struct disk_page **at = &inode->stale;
    while (*at != NULL && (*at)->index > index) {
        at = &(*at)->next;
    }
    return at;
}

/* Forgets what the medium has of the pages from `first` to `last`. */
static inline void forget_stale(struct disk_inode_table *table, struct disk_inode *inode,
                                uint64_t first, uint64_t last)
{
    struct disk_page **at = stale_place(inode, last);
    while (*at != NULL && (*at)->index >= first) {
        struct disk_page *page = *at;
        *at = page->next;
        disk_pool_page_free(table->pool, page);
    }
}

#endif
