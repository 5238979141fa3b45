/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The storage below a file system. The node's disk takes time, meets faults and is traced. An
 * in-memory file system uses a separate disk without latency or faults, which a power loss
 * empties. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/order.h"
#include "sim/host/disk/disk_state.h"

_Static_assert(FS_MOUNTS_MAX - 1 == DISK_MEMORIES, "each in-memory mount has a disk");

static const struct spec_disk memory_spec = {.read.kind = DIST_CONSTANT,
                                             .write.kind = DIST_CONSTANT,
                                             .sync.kind = DIST_CONSTANT,
                                             .capacity_bytes = INT64_C(2) << 30,
                                             .sector_bytes = DISK_PAGE_BYTES};

const struct spec_disk *fs_spec(const struct fs *fs)
{
    return fs->volume == NULL || fs_is_in_memory(fs) ? fs->disk->spec
           : fs->volume->spec != NULL                ? fs->volume->spec
                                                     : fs->node->disk->spec;
}

const struct spec_disk *fs_memory_spec(const struct node *node, const struct fs_point *point)
{
    if (point->capacity_bytes == 0) {
        return &memory_spec;
    }
    struct spec_disk *spec = arena_alloc(&node->world->arena, sizeof(*spec));
    *spec = memory_spec;
    spec->capacity_bytes = point->capacity_bytes;
    return spec;
}

struct disk *fs_memory_disk(const struct node *node, uint32_t mount)
{
    struct disk **memory = &node->disk->memories[mount - 1];
    if (*memory == NULL) {
        *memory = disk_new(NULL);
        disk_reset(*memory, &memory_spec, (struct rng){0});
        (*memory)->inodes.serial += fs_root_of(mount); /* inode numbers are unique in a node */
    }
    return *memory;
}

uint64_t fs_memory_bytes(struct sq_env *env, uint64_t *own_bytes)
{
    const struct fs *disk = node_of(env)->fs;
    uint64_t pages = 0;
    uint64_t own_pages = 0;
    for (uint32_t i = 0; disk != NULL && i < FS_MOUNTS_MAX; i++) {
        const struct fs *fs = disk->mounts[i];
        bool is_counted = fs != NULL && fs_is_in_memory(fs);
        own_pages += is_counted ? (uint64_t)fs->added_pages : 0;
        for (uint32_t k = 0; k < i && is_counted; k++) { /* a volume can have several mounts */
            is_counted = disk->mounts[k] == NULL || disk->mounts[k]->disk != fs->disk;
        }
        pages += is_counted ? fs->disk->inodes.used_pages : 0;
    }
    *own_bytes = min_u64(own_pages, pages) * DISK_PAGE_BYTES;
    return pages * DISK_PAGE_BYTES;
}

uint64_t fs_boot_id(struct sq_env *env, uint64_t fresh)
{
    struct disk *disk = node_of(env)->disk;
    disk->boot_id = disk->boot_id != 0 ? disk->boot_id : fresh;
    return disk->boot_id;
}

uint64_t fs_disk_begin(struct fs *fs, struct disk_call *call)
{
    if (fs->volume != NULL) {
        fs_volume_enter(fs);
    }
    if (call->method == DISK_SYNC && call->inode != NULL) {
        fs_layer_on_sync(fs, call->inode);
    }
    if (!fs_is_in_memory(fs)) {
        return env_disk_begin(fs->env, fs, fs->disk, call);
    }
    fs_map_before_call(fs, call);
    disk_begin(fs->disk, world_now(fs->node->world), call);
    fs_map_after_call(fs, call);
    return 0;
}

enum sq_status fs_disk_end(struct fs *fs, struct disk_call *call, uint64_t content)
{
    if (!fs_is_in_memory(fs)) {
        return env_disk_end(fs->env, fs->disk, call, content);
    }
    disk_end(fs->disk, call);
    /* Nothing is ever rolled back, so the old contents and names need not be kept. */
    if (call->inode != NULL && !disk_inode_is_directory(call->inode)) {
        disk_inode_settle(fs->tree->inodes, call->inode, call->inode->sequence);
    }
    disk_directory_write_back(fs->tree, world_now(fs->node->world));
    return call->status;
}

enum sq_status fs_disk_do(struct fs *fs, struct disk_call *call)
{
    const uint64_t content = fs_disk_begin(fs, call);
    return fs_disk_end(fs, call, content);
}
