/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The undo records of an inode. Each describes a change that is not durable yet, so that a power
 * loss can revert it. */
#include "sim/host/disk/disk_inode_pages.h"

static void drop_first(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->undo_count > 0);
    struct disk_undo *undo = disk_inode_first(inode);
    if (undo->page_count > 0) {
        free_record_pages(table, undo);
        inode->undo_holders--;
    }
    if (inode->stale != NULL) {
        bool is_write = undo->kind != DISK_UNDO_TRUNCATE;
        uint64_t last = (undo->offset + undo->length - 1) / DISK_PAGE_BYTES;
        forget_stale(table, inode, undo->offset / DISK_PAGE_BYTES, is_write ? last : UINT64_MAX);
    }
    inode->undo_head += undo->size_bytes;
    inode->undo_count--;
}

void disk_inode_settle(struct disk_inode_table *table, struct disk_inode *inode, uint64_t frontier)
{
    ASSERT(inode->is_live);
    ASSERT(frontier <= inode->sequence);
    if (frontier == inode->sequence && inode->undo_holders == 0 && inode->stale == NULL) {
        inode->undo_count = 0;
    }
    while (inode->undo_count > 0 && inode->sequence - inode->undo_count < frontier) {
        drop_first(table, inode);
    }
    if (inode->undo_count == 0) {
        inode->undo_head = 0;
        inode->undo_tail = 0;
        inode->undo_last = 0;
    }
}

void disk_inode_write_back(struct disk_inode_table *table, struct disk_inode *inode,
                           int64_t until_ns)
{
    if (inode->undo_count == 0 || disk_inode_first(inode)->made_ns > until_ns) {
        return;
    }
    uint64_t frontier = inode->sequence - inode->undo_count;
    uint64_t left_bytes = 0;
    struct disk_undo *undo = disk_inode_first(inode);
    for (uint32_t left = inode->undo_count; left > 0; left--) {
        frontier += undo->made_ns <= until_ns ? 1 : 0;
        left_bytes += undo->made_ns <= until_ns ? 0 : undo->length;
        undo = disk_undo_next(undo);
    }
    disk_inode_settle(table, inode, frontier);
    inode->dirty_bytes = inode->dirty_bytes < left_bytes ? inode->dirty_bytes : left_bytes;
}

/* Room for `need` bytes behind the tail: by writing back the oldest operations when there are
 * too many, by moving the records to the front of a block that is at least half empty, or with a
 * larger block. */
static void make_undo_room(struct disk_inode_table *table, struct disk_inode *inode, size_t need)
{
    size_t used = inode->undo_tail - inode->undo_head;
    if (used + need > DISK_UNDO_BYTES_MAX) {
        while (inode->undo_count > 0 && used + need > DISK_UNDO_BYTES_MAX / 2) {
            drop_first(table, inode);
            used = inode->undo_tail - inode->undo_head;
        }
    }
    uint8_t *data = inode->undo.data;
    if (inode->undo_head > 0) {
        memmove(data, data + inode->undo_head, used);
        inode->undo_head = 0;
        inode->undo_tail = used;
    }
    if (used + need > inode->undo.capacity / 2) {
        disk_pool_reserve(table->pool, &inode->undo, used, 2 * (used + need));
    }
}

struct disk_undo *inode_push_undo(struct disk_inode_table *table, struct disk_inode *inode,
                                  enum disk_undo_kind kind, size_t saved, size_t page_count)
{
    size_t size = sizeof(struct disk_undo) + ((saved + 7) & ~(size_t)7);
    size += page_count * sizeof(struct disk_page *);
    ASSERT(size <= UINT32_MAX);
    if (inode->undo.capacity - inode->undo_tail < size || inode->undo_tail > DISK_UNDO_BYTES_MAX) {
        make_undo_room(table, inode, size);
    }
    struct disk_undo *undo =
        (struct disk_undo *)(void *)((uint8_t *)inode->undo.data + inode->undo_tail);
    *undo = (struct disk_undo){.old_size = inode->size,
                               .made_ns = table->now_ns,
                               .saved = (uint32_t)saved,
                               .page_count = (uint32_t)page_count,
                               .size_bytes = (uint32_t)size,
                               .previous_bytes = inode->undo_last,
                               .follows = table->journal.entries,
                               .kind = (uint8_t)kind};
    inode->undo_tail += size;
    inode->undo_last = (uint32_t)size;
    inode->undo_count++;
    inode->undo_holders += page_count > 0 ? 1 : 0;
    inode->sequence++;
    return undo;
}

struct disk_undo *disk_inode_last(const struct disk_inode *inode)
{
    if (inode->undo_count == 0) {
        return NULL;
    }
    ASSERT(inode->undo_tail >= inode->undo_head + inode->undo_last);
    return (struct disk_undo *)(void *)((uint8_t *)inode->undo.data + inode->undo_tail -
                                        inode->undo_last);
}

void disk_inode_page_bytes(const struct disk_page *page, void *data, size_t at, size_t size)
{
    size_t there = page == NULL ? 0 : page->there;
    there = there < at ? 0 : there - at;
    there = there < size ? there : size;
    if (there > 0) {
        memcpy(data, disk_page_data(page) + at, there);
    }
    memset((uint8_t *)data + there, 0, size - there);
}

struct disk_page *inode_full_page(struct disk_inode_table *table, const struct disk_inode *inode,
                                  uint64_t index)
{
    struct disk_page *page = disk_inode_page(inode, index);
    ASSERT(page != NULL);
    if (page->kind != DISK_PAGE_FULL) {
        struct disk_page *full = disk_pool_page(table->pool, DISK_PAGE_FULL);
        disk_inode_page_bytes(page, full->data, 0, page->there);
        full->there = page->there;
        full->epoch = page->epoch;
        disk_pool_charge(table->pool, full, page->account);
        pages_of(inode)[index] = full;
        disk_pool_page_free(table->pool, page);
        page = full;
    }
    memset(page->data + page->there, 0, DISK_PAGE_BYTES - page->there);
    page->there = DISK_PAGE_BYTES;
    return page;
}

/* The page of a part that is being undone. A later hole may have replaced it. */
static struct disk_page *page_to_undo(struct disk_inode_table *table, struct disk_inode *inode,
                                      struct part part)
{
    disk_inode_allocate(table, inode, part.index * DISK_PAGE_BYTES, DISK_PAGE_BYTES);
    return inode_full_page(table, inode, part.index);
}

static void undo_write(struct disk_inode_table *table, struct disk_inode *inode,
                       const struct disk_undo *undo)
{
    uint64_t offset = undo->offset;
    size_t left = undo->in_old_pages;
    size_t saved_left = undo->saved;
    const uint8_t *saved = undo->payload;
    while (left > 0) {
        struct part part = part_of(offset, left);
        struct disk_page *page = page_to_undo(table, inode, part);
        size_t kept = saved_left < part.size ? saved_left : part.size;
        memcpy(page->data + part.at, saved, kept);
        memset(page->data + part.at + kept, 0, part.size - kept);
        saved += kept;
        saved_left -= kept;
        left -= part.size;
        offset += part.size;
    }
    if (undo->in_old_pages < undo->length) { /* these pages count as never written again */
        const struct disk_span pages = disk_pages_around(offset, undo->length - undo->in_old_pages);
        disk_inode_deallocate(table, inode, pages.start, pages.end - pages.start);
        disk_inode_allocate(table, inode, pages.start, pages.end - pages.start);
    }
}

void inode_reserve_pages(struct disk_inode_table *table, struct disk_inode *inode, uint64_t limit)
{
    if (limit <= inode->page_limit) {
        return;
    }
    size_t used = (size_t)inode->page_limit * sizeof(struct disk_page *);
    size_t need = (size_t)limit * sizeof(struct disk_page *);
    disk_pool_reserve(table->pool, &inode->pages, used, need);
    memset((uint8_t *)inode->pages.data + used, 0, need - used);
    inode->page_limit = limit;
}

static void undo_truncate(struct disk_inode_table *table, struct disk_inode *inode,
                          struct disk_undo *undo)
{
    uint64_t first = pages_up_to(undo->offset);
    struct disk_page **held = record_pages(undo);
    if (undo->page_count > 0) {
        inode_reserve_pages(table, inode, first + undo->page_count);
        inode->undo_holders--;
    }
    for (uint32_t i = 0; i < undo->page_count; i++) {
        struct disk_page **place = &pages_of(inode)[first + i];
        int64_t delta = held[i] != NULL ? 1 : 0;
        if (*place != NULL) {
            /* Left by a later write that has been undone: all zeros. */
            disk_pool_page_free(table->pool, *place);
            delta--;
        }
        *place = held[i];
        count_pages(table, inode, delta);
    }
    if (undo->saved > 0) {
        struct part part = part_of(undo->offset, undo->saved);
        ASSERT(part.size == undo->saved);
        struct disk_page *page = page_to_undo(table, inode, part);
        memcpy(page->data + part.at, undo->payload, part.size);
    }
}

void disk_inode_undo_last(struct disk_inode_table *table, struct disk_inode *inode)
{
    struct disk_undo *undo = disk_inode_last(inode);
    ASSERT(undo != NULL);
    switch ((enum disk_undo_kind)undo->kind) {
    case DISK_UNDO_WRITE:
        undo_write(table, inode, undo);
        break;
    case DISK_UNDO_TRUNCATE:
        undo_truncate(table, inode, undo);
        break;
    case DISK_UNDO_SYNCED:
        break;
    }
    inode->size = undo->old_size;
    inode->undo_tail -= undo->size_bytes;
    inode->undo_last = undo->previous_bytes;
    inode->undo_count--;
    inode->sequence--;
    if (inode->undo_count == 0) {
        ASSERT(inode->undo_tail == inode->undo_head);
        inode->undo_head = 0;
        inode->undo_tail = 0;
        inode->undo_last = 0;
    }
}
