/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files that a container gets from packs (sim/image/pack.h). An entry becomes a durable entry
 * of the disk when a lookup first reaches it. A directory takes all its entries before it is listed
 * or loses one, so removed names need no whiteouts.
 *
 * The content of a file stays in the pack until the file is opened for writing, as on overlayfs.
 * Until then it takes no disk space and no virtual time, and meets no fault. */
#include "sim/host/fs/fs_state.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/image/pack.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define SECONDS_MAX (INT64_MAX / NS_PER_S)

static_assert(PACK_PAGE_BYTES == DISK_PAGE_BYTES && PACK_NAME_MAX == DISK_NAME_BYTES_MAX,
              "a pack's pages and names fit the disk");

static const struct pack *pack_of(const struct fs *fs, const struct disk_inode *inode)
{
    ASSERT(fs->container != NULL && inode->origin.mount < fs->container->count);
    return fs->container->mounts[inode->origin.mount].point.pack;
}

static const struct pack_inode *source_of(const struct fs *fs, const struct disk_inode *inode)
{
    ASSERT(inode->origin.inode != PACK_NONE);
    return pack_inode(pack_of(fs, inode), inode->origin.inode);
}

/* A write removes the capabilities of a file. */
int64_t fs_capabilities(struct fs *fs, const struct fs_request *request)
{
    const struct disk_inode *inode = request->file->inode;
    return inode->origin.is_packed && S_ISREG(inode->attributes.mode) && fs->volume == NULL
               ? source_of(fs, inode)->capabilities
               : 0;
}

/* -------------------------------------------------------------------------------------- entries */

void fs_pack_fill(const struct fs *fs, struct disk_inode *inode, uint32_t number)
{
    inode->origin.inode = number;
    const struct pack_inode *source = source_of(fs, inode);
    const int64_t date_ns = max_i64(min_i64(source->modified_s, SECONDS_MAX), 0) * NS_PER_S;
    struct credentials owner = {source->user, source->group};
    if (source->host_mode != 0) {
        owner = fs->container->mounts[inode->origin.mount].point.source == FS_SOURCE_BIND
                    ? fs->container->user
                    : (struct credentials){0, 0};
    }
    /* A root directory without a change time would mark the disk as blank. */
    inode->attributes = (struct disk_attributes){.mode = source->mode,
                                                 .user = owner.user,
                                                 .group = owner.group,
                                                 .accessed_ns = date_ns,
                                                 .modified_ns = date_ns,
                                                 .changed_ns = max_i64(date_ns, 1)};
    inode->origin.is_packed = S_ISDIR(source->mode) ? source->size > 0 : true;
    inode->size = S_ISDIR(source->mode) ? 0 : source->size;
}

static void take_entry(struct fs *fs, struct disk_place place, uint32_t number)
{
    const struct pack_inode *source = pack_inode(pack_of(fs, place.parent), number);
    const bool has_links = !S_ISDIR(source->mode) && source->links > 1;
    const uint64_t key = fs_pinned_key(place.parent->origin.mount, number);
    const uint64_t *pinned = has_links ? map_find(&fs->container->pinned, key) : NULL;
    struct disk_inode *inode = pinned != NULL ? (struct disk_inode *)(uintptr_t)*pinned : NULL;
    if (inode == NULL) {
        inode = disk_inode_new(fs->tree->inodes, "");
        disk_inode_inherit(inode, place.parent);
        fs_pack_fill(fs, inode, number);
    }
    if (has_links && pinned == NULL) {
        inode->origin.is_pinned = true;
        inode->origin.unseen_links = source->links;
        disk_inode_reference(inode);
        map_put(&fs->container->pinned, key, (uint64_t)(uintptr_t)inode);
    }
    inode->origin.unseen_links -= inode->origin.unseen_links > 0 ? 1 : 0;
    disk_directory_install(fs->tree, place, inode);
}

/* PACK_NONE: the directory has nothing more to take from its pack under this name. */
static uint32_t look_up(const struct fs *fs, struct disk_place place)
{
    return place.parent->origin.is_packed
               ? pack_lookup(pack_of(fs, place.parent), place.parent->origin.inode, place.text,
                             strlen(place.text))
               : PACK_NONE;
}

struct disk_name *fs_pack_find(struct fs *fs, struct disk_place place)
{
    struct disk_name *name = disk_directory_find_at(fs->tree, place);
    const uint32_t number = name == NULL ? look_up(fs, place) : PACK_NONE;
    if (number == PACK_NONE) {
        return name;
    }
    take_entry(fs, place, number);
    return disk_directory_find_at(fs->tree, place);
}

void fs_pack_expand(struct fs *fs, struct disk_inode *directory)
{
    ASSERT(disk_inode_is_directory(directory));
    const struct pack_inode *source = directory->origin.is_packed ? source_of(fs, directory) : NULL;
    for (uint64_t i = 0; source != NULL && i < source->size; i++) {
        const struct pack_entry entry = pack_entry(pack_of(fs, directory), source, i);
        const struct disk_place place = {directory, entry.name};
        if (disk_directory_find_at(fs->tree, place) == NULL) {
            take_entry(fs, place, entry.inode);
        }
    }
    directory->origin.is_packed = false;
}

void fs_pack_forget(struct fs *fs, struct disk_place place)
{
    if (look_up(fs, place) != PACK_NONE) {
        fs_pack_expand(fs, place.parent);
    }
}

uint32_t fs_count_links(const struct fs *fs, const struct disk_inode *inode)
{
    if (!disk_inode_is_directory(inode)) {
        return inode->links + inode->origin.unseen_links;
    }
    if (!inode->origin.is_packed) {
        return 2 + inode->subdirectories;
    }
    uint32_t count = source_of(fs, inode)->links + inode->subdirectories;
    for (const struct disk_name *name = inode->children; name != NULL; name = name->next_child) {
        const uint32_t number = look_up(fs, (struct disk_place){name->parent, name->text});
        count -= number != PACK_NONE && S_ISDIR(pack_inode(pack_of(fs, inode), number)->mode);
    }
    return count;
}

/* ------------------------------------------------------------------------------------- contents */

size_t fs_read_content(const struct fs *fs, const struct disk_inode *inode, void *data, size_t size,
                       uint64_t offset)
{
    if (!inode->origin.is_packed) {
        return disk_inode_read(inode, data, size, offset);
    }
    const struct pack_inode *source = source_of(fs, inode);
    const uint8_t *content = S_ISLNK(source->mode)
                                 ? (const uint8_t *)pack_target(pack_of(fs, inode), source)
                                 : pack_content(pack_of(fs, inode), source);
    ASSERT(offset <= inode->size && inode->size == source->size);
    size = (size_t)min_u64(size, inode->size - offset);
    memcpy(data, content + offset, size);
    return size;
}

int fs_pack_copy_up(struct fs *fs, struct disk_inode *inode, bool needs_room)
{
    ASSERT(S_ISREG(inode->attributes.mode));
    const uint64_t pages = (inode->size + DISK_PAGE_BYTES - 1) / DISK_PAGE_BYTES;
    if (!inode->origin.is_packed) {
        return 0;
    }
    if (inode->size > DISK_FILE_BYTES_MAX || (needs_room && pages > fs_free_pages(fs))) {
        return -ENOSPC;
    }
    const uint8_t *content = pack_content(pack_of(fs, inode), source_of(fs, inode));
    for (uint64_t at = 0; at < inode->size; at += DISK_PAGE_BYTES) {
        disk_inode_share(fs->tree->inodes, inode, at / DISK_PAGE_BYTES, content + at,
                         (size_t)min_u64(inode->size - at, DISK_PAGE_BYTES));
    }
    inode->origin.is_packed = false;
    return 0;
}

/* ------------------------------------------------------------------------------------- mappings */

int64_t fs_pack_map(const struct fs *fs, const struct disk_inode *inode, int64_t *offset)
{
    *offset = (int64_t)source_of(fs, inode)->offset;
    return pack_of(fs, inode)->file;
}

/* True if the host's kernel has this name for the pack's file. */
static bool has_host_name(const struct pack *pack, const char *name)
{
    char link[32];
    char own[FS_PATH_SIZE];
    (void)snprintf(link, sizeof(link), "/proc/self/fd/%d", pack->file);
    const ssize_t length = readlink(link, own, sizeof(own));
    return length == (ssize_t)strlen(name) && memcmp(own, name, (size_t)length) == 0;
}

static int64_t report_name(struct fs *fs, const struct disk_inode *inode,
                           const struct fs_call *call, uint64_t start)
{
    const char *path = fs_path_of_inode(fs, inode);
    (void)snprintf(call->rest, FS_PATH_SIZE, "%s%s%s", path == NULL ? "/" : path,
                   path == NULL ? inode->label : "", path == NULL ? " (deleted)" : "");
    return call->offset - (int64_t)start;
}

static int64_t name_window(struct fs *disk, const struct fs_call *call, uint64_t serial)
{
    for (uint32_t mount = 0; mount < FS_MOUNTS_MAX; mount++) {
        struct fs *fs = disk->mounts[mount];
        for (uint32_t i = 0; fs != NULL && i < fs->windows->count; i++) {
            const struct disk_inode *inode = (*(struct fs_window **)vec_at(fs->windows, i))->inode;
            if (inode->serial == serial) {
                return report_name(fs, inode, call, 0);
            }
        }
    }
    return -ENOENT;
}

int64_t fs_map_name(struct fs *fs, const struct fs_request *request)
{
    static const char window[] = "/memfd:" FS_WINDOW_NAME;
    const struct fs_call *call = request->call;
    const struct disk_inode_table *table = fs->tree->inodes;
    ASSERT(fs->mount == FS_MOUNT_DISK && fs->container != NULL);
    if (strncmp(call->path, window, strlen(window)) == 0) {
        return name_window(fs, call, strtoull(call->path + strlen(window), NULL, 10));
    }
    for (uint32_t i = 0; i < table->slot_count; i++) {
        const struct disk_inode *inode = disk_inode_at(table, i);
        if (!inode->is_live || inode->origin.inode == PACK_NONE ||
            !S_ISREG(inode->attributes.mode)) {
            continue;
        }
        const struct pack_inode *source = source_of(fs, inode);
        if ((uint64_t)call->offset - source->offset < source->size &&
            has_host_name(pack_of(fs, inode), call->path)) {
            return report_name(fs, inode, call, source->offset);
        }
    }
    return -ENOENT;
}
