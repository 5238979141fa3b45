/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Disk calls on a fiber, and the flat API on top of them. Every call also keeps the memory mappings
 * of its file coherent, whichever API made it. */
#include "sim/host/env_disk.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs.h"
#include "sim/host/node.h"

__attribute__((always_inline)) static inline uint64_t
begin(struct node *node, struct fs *fs, struct disk *disk, struct disk_call *call)
{
    const int64_t now = world_now(node->world);
    ASSERT(node->running != NULL);
    env_step(&node->env);
    const uint64_t content = call->method == DISK_WRITE ? hash_bytes(call->source, call->size) : 0;
    if (fs != NULL) {
        fs_map_before_call(fs, call);
    }
    disk_begin(disk, now, call);
    if (fs != NULL) {
        fs_map_after_call(fs, call);
    }
    ASSERT(call->done_ns >= now);
    return content;
}

__attribute__((always_inline)) static inline enum sq_status
end(struct node *node, struct disk *disk, struct disk_call *call, uint64_t content)
{
    struct world *world = node->world;
    const struct spec_disk *spec = disk->spec;
    task_sleep(node->running, call->done_ns - call->began_ns, TRACE_DISK);
    if (disk != node->disk) { /* another node may have used it meanwhile */
        disk_use_spec(disk, spec);
    }
    disk_end(disk, call);
    if (call->method == DISK_READ && call->status == SQ_OK) {
        content = hash_bytes(call->data, call->got);
    }
    trace_about(&world->trace, call);
    world_trace(world, TRACE_DISK, node->index,
                ((uint64_t)call->method << 56) ^ ((uint64_t)call->status << 48) ^ call->size,
                content ^ call->offset);
    return call->status;
}

uint64_t env_disk_begin(struct sq_env *env, struct fs *fs, struct disk *disk,
                        struct disk_call *call)
{
    return begin(node_of(env), fs, disk, call);
}

enum sq_status env_disk_end(struct sq_env *env, struct disk *disk, struct disk_call *call,
                            uint64_t content)
{
    return end(node_of(env), disk, call, content);
}

enum sq_status env_disk_do(struct sq_env *env, struct disk_call *call)
{
    struct node *node = node_of(env);
    const uint64_t content = begin(node, node->fs, node->disk, call);
    return end(node, node->disk, call, content);
}

/* ------------------------------------------------------------------------------------- flat API */

static enum sq_status disk_open(struct sq_env *env, const char *name, uint32_t flags, sq_file *file)
{
    struct disk_call call = {.method = DISK_OPEN, .name = name, .flags = flags};
    enum sq_status status = env_disk_do(env, &call);
    *file = call.opened;
    return status;
}

static void disk_close(struct sq_env *env, sq_file file)
{
    struct disk_call call = {.method = DISK_CLOSE, .file = file};
    /* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): only this call's trace uses it */
    env_disk_do(env, &call);
}

static enum sq_status disk_read(struct sq_env *env, sq_file file, void *data, size_t size,
                                uint64_t offset, size_t *got)
{
    struct disk_call call = {
        .method = DISK_READ, .file = file, .data = data, .size = size, .offset = offset};
    enum sq_status status = env_disk_do(env, &call);
    *got = call.got;
    return status;
}

static enum sq_status disk_write(struct sq_env *env, sq_file file, const void *data, size_t size,
                                 uint64_t offset)
{
    size_t done = 0;
    enum sq_status status;
    do {
        struct disk_call call = {.method = DISK_WRITE,
                                 .file = file,
                                 .source = (const char *)data + done,
                                 .size = size - done,
                                 .offset = offset + done};
        status = env_disk_do(env, &call);
        done += call.got;
    } while (status == SQ_OK && done < size);
    return status;
}

static enum sq_status disk_write_some(struct sq_env *env, sq_file file, const void *data,
                                      size_t size, uint64_t offset, size_t *wrote)
{
    struct disk_call call = {
        .method = DISK_WRITE, .file = file, .source = data, .size = size, .offset = offset};
    const enum sq_status status = env_disk_do(env, &call);
    *wrote = call.got;
    return call.got > 0 ? SQ_OK : status;
}

static enum sq_status disk_sync(struct sq_env *env, sq_file file)
{
    struct disk_call call = {.method = DISK_SYNC, .file = file};
    return env_disk_do(env, &call);
}

static enum sq_status disk_truncate(struct sq_env *env, sq_file file, uint64_t size)
{
    struct disk_call call = {.method = DISK_TRUNCATE, .file = file, .offset = size};
    return env_disk_do(env, &call);
}

static enum sq_status disk_size(struct sq_env *env, sq_file file, uint64_t *size)
{
    struct disk_call call = {.method = DISK_SIZE, .file = file};
    enum sq_status status = env_disk_do(env, &call);
    *size = call.file_size;
    return status;
}

static enum sq_status disk_remove(struct sq_env *env, const char *name)
{
    struct disk_call call = {.method = DISK_REMOVE, .name = name};
    return env_disk_do(env, &call);
}

static enum sq_status disk_rename(struct sq_env *env, const char *from, const char *to)
{
    struct disk_call call = {.method = DISK_RENAME, .name = from, .name_to = to};
    return env_disk_do(env, &call);
}

static bool disk_exists_op(struct sq_env *env, const char *name)
{
    env_step(env);
    return disk_exists(node_of(env)->disk, name);
}

static enum sq_status disk_sync_dir(struct sq_env *env)
{
    struct disk_call call = {.method = DISK_SYNC_DIR};
    return env_disk_do(env, &call);
}

static const char *disk_list_op(struct sq_env *env, uint32_t index)
{
    return disk_list(node_of(env)->disk, index);
}

const struct sq_disk_ops env_disk_ops = {
    disk_open,     disk_close,   disk_read,       disk_write,  disk_sync,
    disk_truncate, disk_size,    disk_remove,     disk_rename, disk_exists_op,
    disk_sync_dir, disk_list_op, disk_write_some,
};
