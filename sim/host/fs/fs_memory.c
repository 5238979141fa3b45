/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The storage below a file system. The node's disk takes time, meets faults and is traced. An
 * in-memory file system uses a separate disk without latency or faults, which a power loss
 * empties. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/order.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/program/work.h"

static_assert(FS_MOUNTS_MAX - 1 == DISK_MEMORIES, "each in-memory mount has a disk");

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

/* ------------------------------------------------------------------------------------------ use */

/* An iterator over the file systems in memory that count for a node. Each comes once. */
struct walk {
    const struct node *node;
    uint32_t mount;
    const struct fs_volume *volume; /* the next candidate */
    const struct disk *disk;
    const struct vec *windows;
};

static struct walk walk_begin(struct sq_env *env)
{
    return (struct walk){.node = node_of(env), .volume = node_of(env)->world->volumes};
}

/* An emptyDir counts against its pod's limit even if no running container mounts it. */
static bool is_of_node(const struct fs_volume *volume, const struct node *node)
{
    const struct fs *peer = volume->mounts;
    while (peer != NULL && peer->node != node) {
        peer = peer->next_peer;
    }
    return peer != NULL ||
           (volume->pod_kind == FS_POD_EMPTY && volume->scope == fs_author_of(node));
}

static bool walk_next(struct walk *walk)
{
    while (walk->node->fs != NULL && walk->mount < FS_MOUNTS_MAX) {
        const struct fs *fs = walk->node->fs->mounts[walk->mount++];
        if (fs != NULL && fs->volume == NULL && fs_is_in_memory(fs)) {
            walk->disk = fs->disk;
            walk->windows = fs->windows;
            return true;
        }
    }
    while (walk->volume != NULL) {
        const struct fs_volume *volume = walk->volume;
        walk->volume = volume->next;
        if (volume->is_temporary && is_of_node(volume, walk->node)) {
            walk->disk = volume->disk;
            walk->windows = &volume->windows;
            return true;
        }
    }
    return false;
}

struct fs_memory_use fs_memory_use(struct sq_env *env)
{
    const struct fs *disk = node_of(env)->fs;
    uint64_t pages = 0;
    uint64_t own_pages = 0;
    for (struct walk walk = walk_begin(env); walk_next(&walk);) {
        pages += walk.disk->inodes.used_pages;
    }
    for (uint32_t i = 0; disk != NULL && pages > 0 && i < FS_MOUNTS_MAX; i++) {
        const struct fs *fs = disk->mounts[i];
        own_pages += fs != NULL ? disk_pool_account_pages(fs->disk->inodes.pool, fs->account) : 0;
    }
    return (struct fs_memory_use){pages * DISK_PAGE_BYTES,
                                  min_u64(own_pages, pages) * DISK_PAGE_BYTES};
}

/* The window has a copy of each page of the inode that holds data. */
static uint64_t stored_bytes(const struct fs_window *window)
{
    struct stat status;
    const int error = fstat(window->memory, &status);
    ASSERT(error == 0);
    const uint64_t bytes = (uint64_t)status.st_blocks * S_BLKSIZE;
    return bytes - min_u64(bytes, window->inode->page_count * DISK_PAGE_BYTES);
}

struct fs_memory_use fs_memory_stores(struct sq_env *env, bool (*counts)(struct sq_env *, uint64_t))
{
    struct fs_memory_use use = {0, 0};
    for (struct walk walk = walk_begin(env); walk_next(&walk);) {
        for (uint32_t i = 0; i < walk.windows->count; i++) {
            const struct fs_window *window = *(struct fs_window **)vec_at(walk.windows, i);
            if (window->inode->users > 0 && counts(env, window->inode->serial)) {
                const uint64_t bytes = stored_bytes(window);
                use.bytes += bytes;
                use.own_bytes += window->writer != NULL && window->writer->env == env ? bytes : 0;
            }
        }
    }
    return use;
}

/* The high bits of an inode number identify its file system. */
bool fs_memory_is_orphan(struct sq_env *env, uint64_t inode)
{
    for (struct walk walk = walk_begin(env); walk_next(&walk);) {
        if (walk.disk->inodes.serial >> FS_MOUNT_SHIFT != inode >> FS_MOUNT_SHIFT) {
            continue;
        }
        for (uint32_t i = 0; i < walk.windows->count; i++) {
            const struct fs_window *window = *(struct fs_window **)vec_at(walk.windows, i);
            if (window->inode->serial == inode) {
                return window->inode->users == 0;
            }
        }
        return true;
    }
    return false;
}

/* ---------------------------------------------------------------------------------------- calls */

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
        if (call->method == DISK_WRITE) {
            work_add(fs->node, WORK_DISK, fs->node, call->size);
        }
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
