/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Removes pages from the page cache, for POSIX_FADV_DONTNEED and O_DIRECT. The next read of such a
 * page waits for the device, can meet bit rot, and shows what a failed sync has lost. */
#include "sim/host/fs/fs_state.h"

static void mark_uncached(const struct fs *fs, const struct disk_inode *inode, uint64_t offset,
                          uint64_t end)
{
    for (; offset < end; offset += DISK_PAGE_BYTES) {
        struct disk_page *page = disk_inode_page(inode, offset / DISK_PAGE_BYTES);
        if (page != NULL) {
            page->epoch = fs->tree->inodes->epoch - 1;
        }
    }
}

void fs_evict(struct fs *fs, struct disk_inode *inode, uint64_t offset, uint64_t end)
{
    struct disk_inode_table *inodes = fs->tree->inodes;
    if (fs_is_in_memory(fs) || inode->window != NULL) {
        return;
    }
    if (inode->stale != NULL && inode->undo_count == 0) { /* Linux may drop any clean page */
        disk_inode_lay_stale(inodes, inode);
        disk_inode_cut(inodes, inode, inode->size);
    }
    offset -= offset % DISK_PAGE_BYTES;
    mark_uncached(fs, inode, offset, end < inode->size ? end : inode->size);
    struct disk_undo *undo = inode->undo_count > 0 ? disk_inode_first(inode) : NULL;
    for (uint32_t i = 0; i < inode->undo_count; i++, undo = disk_undo_next(undo)) {
        if (undo->kind == DISK_UNDO_WRITE && undo->offset < end + DISK_PAGE_BYTES &&
            undo->offset + undo->length > offset) {
            disk_inode_mark_cached(inodes, inode, undo->offset, undo->length);
        }
    }
}

int64_t fs_advise(struct fs *fs, const struct fs_request *request)
{
    const struct fs_call *call = request->call;
    struct disk_inode *inode = request->file->inode;
    if (fs_is_path_only(request->file) || S_ISFIFO(inode->attributes.mode)) {
        return fs_is_path_only(request->file) ? -EBADF : -ESPIPE;
    }
    if (call->size < 0 || call->flags > POSIX_FADV_NOREUSE) {
        return -EINVAL;
    }
    if (call->flags == POSIX_FADV_DONTNEED && call->offset >= 0) {
        /* As in Linux, a page that the range covers only in part stays. */
        const uint64_t end = (uint64_t)call->offset + (uint64_t)call->size;
        fs_evict(fs, inode, (uint64_t)call->offset + DISK_PAGE_BYTES - 1,
                 call->size == 0 || end >= inode->size ? inode->size : end - end % DISK_PAGE_BYTES);
    }
    return 0;
}
