/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Syncs a range of a file. Linux writes only the pages of that range, and the metadata that reading
 * them needs (vfs_fsync_range). Earlier writes to other pages stay unsynced. Undo records can only
 * be dropped from the front, so a range behind such writes gets a record that always survives. */
#include "sim/host/disk/disk.h"
#include "sim/host/disk/disk_async.h"
#include "sim/host/disk/disk_inode_pages.h"

#define RECORD_BYTES_MAX (UINT64_C(1) << 30)

uint64_t disk_inode_last_synced(const struct disk_inode *inode)
{
    uint64_t frontier = 0;
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
        if (undo->kind == DISK_UNDO_SYNCED) {
            frontier = inode->sequence - inode->undo_count + i + 1;
        }
    }
    return frontier;
}

/* The size of the file is such metadata. No truncation precedes the record of a synced range. */
static void settle_truncations(struct disk_inode_table *table, struct disk_inode *inode)
{
    const struct disk_undo *undo = disk_inode_last(inode);
    uint32_t later = 0;
    while (undo != NULL && undo->kind == DISK_UNDO_WRITE && ++later < inode->undo_count) {
        undo = (const void *)((const uint8_t *)undo - undo->previous_bytes);
    }
    if (undo != NULL && undo->kind == DISK_UNDO_TRUNCATE) {
        disk_inode_settle(table, inode, inode->sequence - later);
    }
}

static bool is_covered(const struct disk_undo *undo, uint64_t start, uint64_t end)
{
    return undo->kind == DISK_UNDO_SYNCED ||
           (undo->offset >= start && undo->offset + undo->length <= end);
}

void disk_inode_sync_range(struct disk_inode_table *table, struct disk_inode *inode,
                           uint64_t offset, uint64_t size)
{
    const uint64_t start = offset - offset % DISK_PAGE_BYTES;
    const uint64_t page_end = pages_up_to(offset + size) * DISK_PAGE_BYTES;
    const uint64_t end = page_end < inode->size ? page_end : inode->size;
    settle_truncations(table, inode);
    while (inode->undo_count > 0 && is_covered(disk_inode_first(inode), start, end)) {
        disk_inode_settle(table, inode, inode->sequence - inode->undo_count + 1);
    }
    for (uint64_t at = start; inode->undo_count > 0 && at < end; at += RECORD_BYTES_MAX) {
        struct disk_undo *undo = inode_push_undo(table, inode, DISK_UNDO_SYNCED, 0, 0);
        undo->offset = at;
        undo->length = (uint32_t)(end - at < RECORD_BYTES_MAX ? end - at : RECORD_BYTES_MAX);
        forget_stale(table, inode, at / DISK_PAGE_BYTES, pages_up_to(at + undo->length) - 1);
    }
}

/* The record of a synced range keeps the pages as they are now. If they have changed during the
 * sync, the operations up to the last earlier change of those pages become durable instead. */
void disk_inode_end_range(struct disk_inode_table *table, struct disk_inode *inode,
                          const struct disk_call *call, uint64_t frontier)
{
    const uint64_t start = call->offset - call->offset % DISK_PAGE_BYTES;
    const uint64_t end = pages_up_to(call->offset + call->size) * DISK_PAGE_BYTES;
    const uint64_t first = inode->sequence - inode->undo_count;
    const bool is_overlapped = call->flags == DISK_SYNC_EARLIER && frontier < inode->sequence;
    uint64_t earlier = 0;
    bool has_changed = false;
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; is_overlapped && i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
        if (undo->kind == DISK_UNDO_TRUNCATE ||
            (undo->kind == DISK_UNDO_WRITE && undo->offset < end &&
             undo->offset + undo->length > start)) {
            has_changed = first + i >= frontier;
            earlier = has_changed ? earlier : first + i + 1;
        }
    }
    if (has_changed) {
        disk_inode_settle(table, inode, earlier);
    } else {
        disk_inode_sync_range(table, inode, call->offset, call->size);
    }
}
