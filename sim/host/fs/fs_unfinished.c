/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/fs/fs_unfinished.h"

#include "sim/base/base.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs_volume.h"

#include <string.h>

static struct fs *disk_of(const struct fs *fs)
{
    return fs->node->fs;
}

static struct fs_unfinished *add(struct fs *fs, const struct fs_request *request, size_t size)
{
    struct fs *disk = disk_of(fs);
    if (disk->options.has_ended == NULL || fs_is_in_memory(fs)) {
        return NULL;
    }
    struct fs_unfinished *write = heap_alloc(&fs->node->heap, sizeof(*write) + size);
    *write = (struct fs_unfinished){
        .next = disk->unfinished, .file = request->file, .thread = request->call->thread};
    disk->unfinished = write;
    return write;
}

struct fs_unfinished *fs_unfinished_buffered(struct fs *fs, const struct fs_request *request)
{
    const struct disk_inode *inode = request->file->inode;
    struct fs_unfinished *write = add(fs, request, 0);
    if (write != NULL) {
        write->sequence = inode->sequence;
    }
    return write;
}

struct fs_unfinished *fs_unfinished_waiting(struct fs *fs, const struct fs_request *request)
{
    const struct fs_call *call = request->call;
    struct fs_unfinished *write = add(fs, request, (size_t)call->size);
    if (write != NULL) {
        write->is_waiting = true;
        write->flags = call->flags;
        write->offset = call->offset;
        write->size = (size_t)call->size;
        memcpy(write->data, call->data, write->size);
    }
    return write;
}

bool fs_unfinished_end(struct fs *fs, struct fs_unfinished *write)
{
    if (write == NULL) {
        return true;
    }
    fs_unfinished_abandon(disk_of(fs), false);
    struct fs_unfinished **link = &disk_of(fs)->unfinished;
    while (*link != write) {
        ASSERT(*link != NULL);
        link = &(*link)->next;
    }
    *link = write->next;
    const bool continues = !write->is_abandoned;
    heap_free(&fs->node->heap, write);
    return continues;
}

static bool has_sequence(const struct fs *fs, const struct disk_inode *inode, uint64_t sequence)
{
    const struct fs_unfinished *at = disk_of(fs)->unfinished;
    while (at != NULL && (at->sequence != sequence || at->file->inode != inode)) {
        at = at->next;
    }
    return at != NULL;
}

static bool is_unfinished(const struct fs *fs, const struct disk_inode *inode, uint64_t sequence)
{
    const struct fs *peer = fs->volume != NULL ? fs->volume->mounts : NULL;
    while (peer != NULL && !has_sequence(peer, inode, sequence)) {
        peer = peer->next_peer;
    }
    return peer != NULL || has_sequence(fs, inode, sequence);
}

/* Linux locks the inode for a buffered write, so a finished write implies all earlier ones. */
uint64_t fs_unfinished_count(const struct fs *fs, const struct disk_inode *inode)
{
    uint64_t count = 0;
    while (count < inode->sequence && is_unfinished(fs, inode, inode->sequence - count)) {
        count++;
    }
    return count;
}

static void reveal(const struct fs *fs, const struct disk_inode *inode)
{
    for (struct fs_unfinished *at = disk_of(fs)->unfinished; at != NULL; at = at->next) {
        at->sequence = at->file->inode == inode ? 0 : at->sequence;
    }
}

void fs_unfinished_reveal(const struct fs *fs, const struct disk_inode *inode)
{
    reveal(fs, inode);
    for (const struct fs *peer = fs->volume != NULL ? fs->volume->mounts : NULL; peer != NULL;
         peer = peer->next_peer) {
        reveal(peer, inode);
    }
}

/* The device finishes a direct write. Linux cancels a buffered one unless a worker has begun it. */
static void finish(const struct fs_unfinished *write)
{
    struct fs_file *file = write->file;
    struct fs *fs = file->fs;
    struct disk_inode *inode = file->inode;
    const uint64_t offset = (write->flags & O_APPEND) != 0    ? inode->size
                            : write->offset == FS_AT_POSITION ? (uint64_t)file->position
                                                              : (uint64_t)write->offset;
    if (((write->flags & O_DIRECT) == 0 && rng_below(&fs->node->disk->rng, 2) == 0) ||
        offset + write->size > DISK_FILE_BYTES_MAX ||
        disk_inode_holes(inode, offset, write->size) > fs_free_pages(fs)) {
        return;
    }
    if (fs->volume != NULL) {
        fs_volume_enter(fs);
    }
    disk_inode_write(disk_tree(fs->disk, world_now(fs->node->world))->inodes, inode, write->data,
                     write->size, offset);
    fs_map_refresh(inode, offset, write->size);
    fs_touch(fs, inode);
    if (write->offset == FS_AT_POSITION) {
        file->position = (int64_t)(offset + write->size);
    }
}

void fs_unfinished_settle(struct fs *fs, const struct fs_request *request)
{
    struct fs_unfinished *write = fs_unfinished_waiting(fs, request);
    ASSERT(write != NULL);
    finish(write);
    write->is_abandoned = true;
    fs_unfinished_end(fs, write);
}

/* The earliest write that is not abandoned yet and whose thread is gone, or NULL. */
static struct fs_unfinished *find_orphan(const struct fs *disk, bool has_node_ended)
{
    struct fs_unfinished *found = NULL;
    for (struct fs_unfinished *at = disk->unfinished; at != NULL; at = at->next) {
        if (!at->is_abandoned &&
            (has_node_ended || disk->options.has_ended(disk->env, at->thread))) {
            found = at;
        }
    }
    return found;
}

void fs_unfinished_abandon(struct fs *disk, bool has_node_ended)
{
    for (struct fs_unfinished *write;
         disk != NULL && (write = find_orphan(disk, has_node_ended)) != NULL;) {
        write->is_abandoned = true;
        write->sequence = 0;
        if (write->is_waiting) {
            finish(write);
        }
    }
}
