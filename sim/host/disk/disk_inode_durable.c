/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The durable content of an inode, and the pages that a failed sync left stale. */
#include "sim/host/disk/disk_inode_pages.h"

/* Undoes on a copy of the page `index` what the record did to it. */
static void undo_on_copy(uint8_t *copy, uint64_t index, struct disk_undo *undo)
{
    uint64_t start = index * DISK_PAGE_BYTES;
    uint64_t end = start + DISK_PAGE_BYTES;
    if (undo->kind == DISK_UNDO_TRUNCATE) {
        uint64_t first = pages_up_to(undo->offset);
        if (index >= first && index - first < undo->page_count) {
            disk_inode_page_bytes(record_pages(undo)[index - first], copy, 0, DISK_PAGE_BYTES);
        } else if (undo->saved > 0 && undo->offset / DISK_PAGE_BYTES == index) {
            memcpy(copy + undo->offset % DISK_PAGE_BYTES, undo->payload, undo->saved);
        }
        return;
    }
    uint64_t from = undo->offset > start ? undo->offset : start;
    uint64_t to = undo->offset + undo->length < end ? undo->offset + undo->length : end;
    for (uint64_t at = from; at < to; at++) {
        uint64_t saved_at = at - undo->offset;
        copy[at - start] = saved_at < undo->saved ? undo->payload[saved_at] : 0;
    }
}

/* Copies the page `index` as the medium has it. */
static void copy_durable(const struct disk_inode *inode, uint64_t index, uint8_t *copy)
{
    const struct disk_page *stale = inode->stale;
    while (stale != NULL && stale->index > index) {
        stale = stale->next;
    }
    if (stale != NULL && stale->index == index) {
        memcpy(copy, stale->data, DISK_PAGE_BYTES);
        return;
    }
    disk_inode_page_bytes(disk_inode_page(inode, index), copy, 0, DISK_PAGE_BYTES);
    uint8_t *behind = (uint8_t *)inode->undo.data + inode->undo_tail;
    uint32_t step = inode->undo_last;
    for (uint32_t left = inode->undo_count; left > 0; left--) {
        behind -= step;
        struct disk_undo *undo = (struct disk_undo *)(void *)behind;
        if (undo->kind == DISK_UNDO_SYNCED &&
            index * DISK_PAGE_BYTES - undo->offset < undo->length) {
            return;
        }
        undo_on_copy(copy, index, undo);
        step = undo->previous_bytes;
    }
}

/* Copies aside what the medium has of the pages that a write meant. */
static void keep_stale(struct disk_inode_table *table, struct disk_inode *inode,
                       const struct disk_undo *undo)
{
    uint64_t end = undo->offset + undo->length;
    end = end < inode->size ? end : inode->size;
    for (uint64_t index = undo->offset / DISK_PAGE_BYTES; index < pages_up_to(end); index++) {
        struct disk_page **at = stale_place(inode, index);
        if (*at == NULL || (*at)->index != index) {
            struct disk_page *page = disk_pool_page(table->pool, DISK_PAGE_FULL);
            copy_durable(inode, index, page->data);
            page->index = index;
            page->next = *at;
            *at = page;
        }
    }
}

void disk_inode_fail(struct disk_inode_table *table, struct disk_inode *inode)
{
    if (inode->undo_count == 0) {
        return;
    }
    uint64_t cut = UINT64_MAX; /* a truncation is metadata: what it cut off is gone */
    struct disk_undo *undo = disk_inode_first(inode);
    for (uint32_t left = inode->undo_count; left > 0; left--) {
        if (undo->kind == DISK_UNDO_WRITE) {
            keep_stale(table, inode, undo);
        } else if (undo->kind == DISK_UNDO_TRUNCATE) {
            cut = undo->offset < cut ? undo->offset : cut;
        }
        undo = disk_undo_next(undo);
    }
    for (struct disk_page *page = inode->stale; page != NULL; page = page->next) {
        uint64_t start = page->index * DISK_PAGE_BYTES;
        if (start + DISK_PAGE_BYTES > cut) {
            size_t at = cut > start ? (size_t)(cut - start) : 0;
            memset(page->data + at, 0, DISK_PAGE_BYTES - at);
        }
    }
    struct disk_page *stale = inode->stale;
    inode->stale = NULL; /* nothing has been written that would make them good */
    disk_inode_settle(table, inode, inode->sequence);
    inode->stale = stale;
    inode->dirty_bytes = 0;
}

void disk_inode_fail_back(struct disk_inode_table *table, struct disk_inode *inode)
{
    uint64_t sequence = inode->sequence; /* others remember how far it was */
    disk_inode_settle(table, inode, disk_inode_last_synced(inode)); /* it must not be undone */
    while (inode->undo_count > 0) {
        disk_inode_undo_last(table, inode);
    }
    inode->sequence = sequence;
    disk_inode_cut(table, inode, inode->size);
    inode->dirty_bytes = 0;
}

void disk_inode_lay_stale(struct disk_inode_table *table, struct disk_inode *inode)
{
    ASSERT(inode->undo_count == 0);
    for (const struct disk_page *page = inode->stale; page != NULL; page = page->next) {
        disk_inode_patch(table, inode, page->data, DISK_PAGE_BYTES, page->index * DISK_PAGE_BYTES);
    }
    forget_stale(table, inode, 0, UINT64_MAX);
}

uint64_t disk_inode_durable_size(const struct disk_inode *inode)
{
    uint64_t size = inode->undo_count > 0 ? disk_inode_first(inode)->old_size : inode->size;
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
        if (undo->kind == DISK_UNDO_SYNCED && undo->offset + undo->length > size) {
            size = undo->offset + undo->length;
        }
    }
    return size;
}

size_t disk_inode_read_durable(const struct disk_inode *inode, void *data, size_t size,
                               uint64_t offset)
{
    const uint64_t end = disk_inode_durable_size(inode);
    const size_t got = offset >= end ? 0 : size < end - offset ? size : (size_t)(end - offset);
    uint8_t copy[DISK_PAGE_BYTES];
    for (size_t done = 0; done < got;) {
        const struct part part = part_of(offset + done, got - done);
        copy_durable(inode, part.index, copy);
        memcpy((uint8_t *)data + done, copy + part.at, part.size);
        done += part.size;
    }
    return got;
}

uint64_t disk_inode_durable_digest(const struct disk_inode *inode)
{
    uint64_t size = disk_inode_durable_size(inode);
    uint64_t digest = hash_mix(size, 1);
    uint8_t copy[DISK_PAGE_BYTES];
    for (uint64_t index = 0; index < pages_up_to(size); index++) {
        copy_durable(inode, index, copy);
        if (memcmp(copy, zeros, DISK_PAGE_BYTES) != 0) {
            digest = hash_mix(digest, index);
            digest = hash_mix(digest, hash_bytes(copy, DISK_PAGE_BYTES));
        }
    }
    return digest;
}
