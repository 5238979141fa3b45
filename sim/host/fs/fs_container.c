/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mounts of a container. The disk is its root directory. Volumes and bind mounts are parts of
 * the disk's tree, at the paths of their mount points, so faults and traces show the container's
 * paths. Each inode has the index of its mount (struct disk_origin).
 *
 * A tmpfs is a file system of its own, and its mount point is an empty directory with a stamp. A
 * volume below a tmpfs has such a mount point in the tmpfs, and lies under the covered directory.
 *
 * Each start detaches all mounts and attaches them again, as Docker does. The stamp tells whether a
 * stored volume still belongs to its mount. The disk of `setup` may have those of another node. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/host/disk/disk_state.h"
#include "sim/image/pack.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define DISK_DEVICE   0x801 /* /dev/sda1 */
#define MEMORY_DEVICE 0x20

static bool is_in_memory(const struct fs_point *point)
{
    return point->source == FS_SOURCE_MEMORY || point->source == FS_SOURCE_SHM;
}

static bool is_shared(const struct fs_point *point)
{
    return point->source == FS_SOURCE_SHARED || point->source == FS_SOURCE_SHARED_BIND;
}

bool fs_point_is_shared_file(const struct fs_point *point)
{
    return point->seed != NULL && !S_ISDIR(pack_inode(point->seed, point->seed_inode)->mode);
}

/* True if the mount has no files here. */
static bool is_system(const struct fs_point *point)
{
    return point->source == FS_SOURCE_SYSTEM || point->source == FS_SOURCE_SYSTEM_FILE ||
           point->source == FS_SOURCE_OUTSIDE;
}

static struct disk_inode *slot_at(const struct fs *fs, uint32_t index)
{
    return disk_inode_at(fs->tree->inodes, index);
}

static struct disk_name *listed_at(const struct fs *fs, uint32_t index)
{
    return *(struct disk_name **)vec_at(&fs->tree->listing, index);
}

/* ------------------------------------------------------------------------------ the last start */

/* Keeps the roots of the mounts that are still valid, and marks the others in `is_stale`. */
static void detach_all(struct fs *fs, bool is_stale[FS_POINTS_MAX])
{
    struct fs_container *container = fs->container;
    for (uint32_t i = disk_directory_listing(fs->tree)->count; i-- > 0;) {
        struct disk_name *name = listed_at(fs, i);
        struct disk_inode *inode = name->cached;
        const uint32_t index = inode->origin.mount;
        if (inode->origin.stamp == 0) {
            continue;
        }
        if (index >= container->count || container->mounts[index].stamp != inode->origin.stamp ||
            container->mounts[index].point.is_discarded) {
            is_stale[index] = true;
        } else if (!is_system(&container->mounts[index].point)) {
            ASSERT(container->mounts[index].root == NULL);
            container->mounts[index].root = inode;
            disk_inode_reference(inode);
        }
        disk_directory_erase(fs->tree, name);
    }
}

/* Removes the files of these mounts. */
static void discard(struct fs *fs, const bool is_stale[FS_POINTS_MAX])
{
    disk_directory_settle(fs->tree, fs->tree->sequence);
    for (uint32_t i = disk_directory_listing(fs->tree)->count; i-- > 0;) {
        if (is_stale[listed_at(fs, i)->parent->origin.mount]) {
            disk_directory_erase(fs->tree, listed_at(fs, i));
        }
    }
    for (uint32_t i = 0; i < fs->tree->inodes->slot_count; i++) {
        struct disk_inode *inode = slot_at(fs, i);
        if (inode->is_live && inode->origin.is_pinned && is_stale[inode->origin.mount]) {
            inode->origin.is_pinned = false;
            disk_inode_unreference(fs->tree->inodes, inode);
        }
    }
}

static void find_pinned(const struct fs *fs)
{
    for (uint32_t i = 0; i < fs->tree->inodes->slot_count; i++) {
        const struct disk_inode *inode = slot_at(fs, i);
        if (inode->is_live && inode->origin.is_pinned) {
            map_put(&fs->container->pinned, fs_pinned_key(inode->origin.mount, inode->origin.inode),
                    (uint64_t)(uintptr_t)inode);
        }
    }
}

/* ------------------------------------------------------------------------------------ attaching */

static void stamp(struct disk_inode *inode, const struct fs_container *container, uint32_t index)
{
    inode->origin.mount = (uint8_t)index;
    inode->origin.stamp = container->mounts[index].stamp;
    inode->origin.is_read_only = container->mounts[index].point.is_read_only;
}

/* An empty file or directory that belongs to root. */
static struct disk_inode *new_point(struct fs *fs, uint32_t index, uint32_t type)
{
    struct disk_inode *inode = disk_inode_new(fs->tree->inodes, "");
    const int64_t now = fs_now(fs);
    inode->attributes =
        (struct disk_attributes){type | (type == S_IFDIR ? 0755 : 0644), 0, 0, now, now, now};
    inode->origin.is_packed = type == S_IFREG; /* it is no file that a program has written */
    stamp(inode, fs->container, index);
    return inode;
}

static struct disk_inode *new_root(struct fs *disk, uint32_t index)
{
    const struct fs_point *point = &disk->container->mounts[index].point;
    uint32_t number = point->pack != NULL ? PACK_ROOT : PACK_NONE;
    if (point->source == FS_SOURCE_VOLUME) {
        number = point->starts_empty ? PACK_NONE : pack_resolve(point->pack, point->path);
        number = number != PACK_NONE && S_ISDIR(pack_inode(point->pack, number)->mode) ? number
                                                                                       : PACK_NONE;
    }
    const uint32_t part = point->subpath != NULL && point->seed != NULL
                              ? pack_resolve(point->seed, point->subpath)
                              : PACK_NONE;
    const bool is_file = point->source == FS_SOURCE_SYSTEM_FILE || fs_point_is_shared_file(point) ||
                         (part != PACK_NONE && !S_ISDIR(pack_inode(point->seed, part)->mode));
    struct disk_inode *root = new_point(disk, index, is_file ? S_IFREG : S_IFDIR);
    if (number != PACK_NONE) {
        fs_pack_fill(disk, root, number);
    }
    disk_inode_reference(root);
    return root;
}

/* Gives an inode the entry at a path of the disk that a tmpfs covers. */
static void install_covered(struct fs *disk, const char *path, struct disk_inode *inode)
{
    char name[DISK_NAME_BYTES_MAX + 1];
    struct disk_place place = {disk->tree->root, name};
    for (;;) {
        const size_t length = strcspn(++path, "/");
        *(char *)mempcpy(name, path, length) = '\0';
        path += length;
        struct disk_name *entry = disk_directory_find_at(disk->tree, place);
        if (entry != NULL && (*path == '\0' || !disk_inode_is_directory(entry->cached))) {
            disk_directory_erase(disk->tree, entry);
            entry = NULL;
        }
        if (*path == '\0') {
            break;
        }
        place.parent =
            entry != NULL ? entry->cached : disk_directory_install_directory(disk->tree, place);
    }
    disk_directory_install(disk->tree, place, inode);
}

/* Finds the mount point, and creates the directories above it. squall's own files replace links. */
static int find_point(struct fs *disk, struct fs_attached *mount, struct fs_place *place)
{
    char rest[FS_PATH_SIZE];
    const struct fs_call call = {.path = mount->point.path, .rest = rest};
    const struct fs_request request = fs_root_request(disk, &call);
    const bool replaces = is_system(&mount->point) || mount->point.source == FS_SOURCE_OWN;
    const int error = fs_walk(disk, &request,
                              FS_WALK_PARENTS | FS_WALK_COVERED | FS_WALK_ANYWHERE |
                                  (replaces ? FS_WALK_ENTRY : FS_WALK_FOLLOW),
                              place);
    if (error != 0 || place->last != FS_LAST_NAME) {
        return error == 0 || error == FS_OUTSIDE ? -EINVAL : error;
    }
    if (place->inode != NULL && !replaces &&
        disk_inode_is_directory(place->inode) != disk_inode_is_directory(mount->root)) {
        return disk_inode_is_directory(place->inode) ? -EISDIR : -ENOTDIR;
    }
    const char *parent = fs_path_of_inode(place->fs, place->parent);
    if (parent == NULL || snprintf(rest, sizeof(rest), "%s/%s", parent[1] != '\0' ? parent : "",
                                   place->name) >= FS_PATH_SIZE) {
        return -ENAMETOOLONG;
    }
    mount->path = strdup(rest);
    ASSERT(mount->path != NULL);
    return 0;
}

/* Other nodes see an ordinary file or directory at the mount point. */
static void cover_shared(struct fs_attached *mount, const struct fs_place *place)
{
    struct disk_inode *inode = place->inode;
    if (inode == NULL) {
        const int64_t now = fs_now(place->fs);
        const uint32_t mode = (mount->root->attributes.mode & S_IFMT) | 0755;
        inode = disk_inode_new(place->fs->tree->inodes, "");
        inode->attributes = (struct disk_attributes){mode, 0, 0, now, now, now};
        disk_directory_install(place->fs->tree, fs_disk_place(place), inode);
    }
    mount->covered_fs = place->fs;
    mount->covered_serial = inode->serial;
}

/* Makes the mount's subpath its root. Docker and the kubelet create a missing one for root. The
 * kubelet gives it the mode of the volume. */
static int enter_subpath(struct fs_attached *mount)
{
    char rest[FS_PATH_SIZE];
    const struct fs_call call = {.path = mount->point.subpath, .rest = rest};
    const struct fs_request request = {
        .call = &call, .file = *(struct fs_file **)vec_at(&mount->fs->files, FS_ROOT)};
    struct fs_place place;
    const int error = fs_walk(mount->fs, &request, FS_WALK_PARENTS | FS_WALK_FOLLOW, &place);
    if (error != 0) {
        return error == FS_ELSEWHERE || error == FS_OUTSIDE ? -EXDEV : error;
    }
    if (place.inode == NULL) {
        const int64_t now = fs_now(mount->fs);
        place.inode = disk_directory_install_directory(mount->fs->tree, fs_disk_place(&place));
        place.inode->attributes = (struct disk_attributes){S_IFDIR | 0755, 0, 0, now, now, now};
        if (mount->point.pod.kind != FS_POD_NONE) {
            const struct disk_attributes *top = &mount->root->attributes;
            place.inode->attributes.mode = top->mode;
            place.inode->attributes.group = (top->mode & S_ISGID) != 0 ? top->group : 0;
        }
        disk_directory_label_all(mount->fs->tree);
    }
    disk_inode_reference(place.inode);
    disk_inode_unreference(mount->fs->tree->inodes, mount->root);
    mount->root = place.inode;
    return 0;
}

/* The mode of the directory that a tmpfs covers in the image, if it takes that mode. */
static uint32_t mode_of_tmpfs(const struct fs_container *container, const struct fs_attached *mount)
{
    const struct pack *image = container->mounts[0].point.pack;
    const uint32_t covered =
        mount->point.has_covered_mode ? pack_resolve(image, mount->path) : PACK_NONE;
    return covered != PACK_NONE ? pack_inode(image, covered)->mode & 07777 : mount->point.mode;
}

/* Gives the mount point an inode with the mount's stamp. */
static void cover(struct fs *disk, uint32_t index, const struct fs_place *place,
                  struct disk_inode *inode)
{
    struct fs_attached *mount = &disk->container->mounts[index];
    if (place->inode != NULL && place->fs->volume == NULL) {
        disk_directory_erase(place->fs->tree, place->entry);
    }
    if (place->fs == disk) {
        disk_directory_install(disk->tree, fs_disk_place(place), inode);
    } else if (place->fs->volume != NULL) {
        cover_shared(mount, place);
        install_covered(disk, mount->path, inode);
    } else {
        disk_directory_install(place->fs->tree, fs_disk_place(place),
                               new_point(place->fs, index, inode->attributes.mode & S_IFMT));
        install_covered(disk, mount->path, inode);
    }
}

/* Replaces the mount's root by that in its shared volume. */
static int enter_volume(struct fs *disk, struct fs_attached *mount, uint32_t memory)
{
    disk_inode_unreference(disk->tree->inodes, mount->root);
    mount->fs = fs_in_volume(disk, memory, mount);
    mount->root = mount->fs->volume->top;
    disk_inode_reference(mount->root);
    if (!fs_pod_agrees(mount->fs->volume, &mount->point)) {
        return FS_OTHER_OPTIONS;
    }
    mount->point.is_temporary = mount->fs->volume->is_temporary;
    return mount->point.subpath != NULL ? enter_subpath(mount) : 0;
}

/* Another container may have made the subpath a file, so only the volume tells the type of the
 * mount point. */
static int attach_pod_volume(struct fs *disk, uint32_t index, uint32_t memory)
{
    struct fs_attached *mount = &disk->container->mounts[index];
    struct fs_place place;
    mount->path = strdup(mount->point.path);
    ASSERT(mount->path != NULL);
    int error = enter_volume(disk, mount, memory);
    free(mount->path);
    mount->path = NULL;
    error = error != 0 ? error : find_point(disk, mount, &place);
    if (error == 0) {
        const uint32_t type = disk_inode_is_directory(mount->root) ? S_IFDIR : S_IFREG;
        cover(disk, index, &place, new_point(disk, index, type));
    }
    return error;
}

/* `memory` is the number of its file system, if it is a tmpfs or a shared volume. */
static int attach(struct fs *disk, uint32_t index, uint32_t memory)
{
    struct fs_attached *mount = &disk->container->mounts[index];
    struct fs_place place;
    mount->is_new = mount->root == NULL;
    mount->root = mount->is_new ? new_root(disk, index) : mount->root;
    if (mount->point.pod.kind != FS_POD_NONE) {
        return attach_pod_volume(disk, index, memory);
    }
    const int error = find_point(disk, mount, &place);
    if (error != 0) {
        return error;
    }
    cover(disk, index, &place, mount->root);
    if (is_in_memory(&mount->point)) {
        disk_inode_unreference(disk->tree->inodes, mount->root);
        mount->fs = fs_in_memory(disk, memory);
        mount->root = mount->fs->tree->root;
        mount->root->attributes.mode = S_IFDIR | mode_of_tmpfs(disk->container, mount);
        mount->root->attributes.user = mount->point.owner.user;
        mount->root->attributes.group = mount->point.owner.group;
        disk_use_spec(mount->fs->disk, fs_memory_spec(disk->node, &mount->point));
        stamp(mount->root, disk->container, index);
        disk_inode_reference(mount->root);
    }
    return is_shared(&mount->point) ? enter_volume(disk, mount, memory) : 0;
}

static uint32_t depth_of(const char *path)
{
    uint32_t depth = 0;
    for (; *path != '\0'; path++) {
        depth += path[0] == '/' && path[1] != '/' && path[1] != '\0';
    }
    return depth;
}

/* A mount comes before those with longer paths, which may lie below it. */
static int attach_all(struct fs *disk, uint32_t *failed)
{
    const struct fs_container *container = disk->container;
    uint32_t next_memory = FS_MOUNTS;
    for (uint32_t depth = 0, left = container->count - 1; left > 0; depth++) {
        for (uint32_t i = 1; i < container->count; i++) {
            const struct fs_point *point = &container->mounts[i].point;
            if (depth_of(point->path) != depth) {
                continue;
            }
            const int error =
                attach(disk, i,
                       point->source == FS_SOURCE_MEMORY || is_shared(point) ? next_memory++
                                                                             : FS_MOUNT_SHM);
            if (error != 0) {
                *failed = i;
                return error;
            }
            if (is_shared(point)) {
                fs_volume_on_attach(container->mounts[i].fs);
            }
            left--;
        }
    }
    disk_directory_label_all(disk->tree);
    return 0;
}

static struct fs_container *container_new(struct fs *disk, const struct fs_point *points,
                                          uint32_t count)
{
    struct fs_container *container =
        calloc(1, sizeof(*container) + (count * sizeof(struct fs_attached)));
    ASSERT(container != NULL);
    map_init(&container->pinned);
    container->count = count;
    for (uint32_t i = 0; i < count; i++) {
        const struct fs_point *point = &points[i];
        uint64_t hash = hash_mix(hash_text(point->path), 2U * point->source + point->is_read_only);
        hash = hash_mix(hash, point->pack != NULL ? hash_text(point->pack->digest) : 0);
        container->mounts[i] =
            (struct fs_attached){.point = *point, .stamp = (uint32_t)hash | 1, .fs = disk};
    }
    container->mounts[0].root = disk->tree->root;
    container->mounts[0].path = strdup("/");
    ASSERT(container->mounts[0].path != NULL);
    disk_inode_reference(disk->tree->root);
    return container;
}

int fs_mount_container(struct sq_env *env, const struct fs_point *points, uint32_t count,
                       struct fs_container_result *result)
{
    struct fs *disk = node_of(env)->fs;
    ASSERT(disk != NULL && disk->container == NULL && !disk->options.is_below_root);
    ASSERT(count > 0 && count <= FS_POINTS_MAX && points[0].source == FS_SOURCE_IMAGE);
    static const bool none[FS_POINTS_MAX];
    struct disk_inode *root = disk->tree->root;
    bool is_stale[FS_POINTS_MAX] = {[0] = disk->disk->discards_layer || points[0].is_discarded};
    disk->disk->discards_layer = false;
    disk_release_memories(disk->disk);
    disk->container = container_new(disk, points, count);
    detach_all(disk, is_stale);
    if (memcmp(is_stale, none, sizeof(none)) != 0) {
        discard(disk, is_stale);
    }
    find_pinned(disk);
    result->is_new = is_stale[0] || root->origin.inode == PACK_NONE;
    if (result->is_new) {
        root->origin.is_read_only = points[0].is_read_only;
        fs_pack_fill(disk, root, PACK_ROOT);
    }
    return attach_all(disk, &result->failed);
}

void fs_container_free(struct fs_container *container)
{
    if (container == NULL) {
        return;
    }
    for (uint32_t i = 0; i < container->count; i++) {
        const struct fs_attached *mount = &container->mounts[i];
        if (mount->root != NULL) {
            disk_inode_unreference(mount->fs->tree->inodes, mount->root);
        }
        free(mount->path);
    }
    map_release(&container->pinned);
    free(container);
}

/* ---------------------------------------------------------------------------------------- calls */

const struct fs_attached *fs_mount_at(const struct fs *fs, const struct disk_inode *inode)
{
    if (fs->volume == NULL) {
        return inode->origin.stamp != 0 ? &fs->container->mounts[inode->origin.mount] : NULL;
    }
    ASSERT(fs->container != NULL && fs->attached != NULL);
    for (uint32_t i = fs->container->count; i-- > 0;) {
        const struct fs_attached *mount = &fs->container->mounts[i];
        if (mount->covered_fs == fs && mount->covered_serial == inode->serial) {
            return mount;
        }
    }
    const bool is_top = inode == fs->attached->root && disk_inode_is_directory(inode);
    return inode == fs->tree->root || is_top ? fs->attached : NULL;
}

uint64_t fs_device_of(const struct fs *fs, const struct disk_inode *inode)
{
    return fs->mount != FS_MOUNT_DISK ? MEMORY_DEVICE + fs->mount
                                      : DISK_DEVICE + (uint64_t)inode->origin.mount;
}

bool fs_is_busy(const struct fs *fs, const struct disk_inode *inode)
{
    if (fs->container == NULL || !disk_inode_is_directory(inode) ||
        fs_mount_at(fs, inode) != NULL) {
        return fs_mount_at(fs, inode) != NULL;
    }
    const char *path = fs_path_of_inode(
        fs->volume != NULL ? fs->attached->fs : fs->container->mounts[inode->origin.mount].fs,
        inode);
    for (uint32_t i = 1; path != NULL && i < fs->container->count; i++) {
        const char *point = fs->container->mounts[i].path;
        if (strncmp(point, path, strlen(path)) == 0 && point[strlen(path)] == '/') {
            return true;
        }
    }
    return false;
}

/* The user comes from the image's /etc/passwd, so some files have been looked up before. */
void fs_own_binds(struct sq_env *env, struct credentials user)
{
    const struct fs *fs = node_of(env)->fs;
    struct fs_container *container = fs->container;
    ASSERT(fs->mount == FS_MOUNT_DISK && container != NULL);
    if (container->has_user) {
        return;
    }
    container->has_user = true;
    container->user = user;
    for (uint32_t i = 0; i < container->count; i++) {
        if (container->mounts[i].fs->volume != NULL) {
            fs_volume_own(container->mounts[i].fs->volume, user);
        }
    }
    for (uint32_t i = 0; i < fs->tree->inodes->slot_count; i++) {
        struct disk_inode *inode = slot_at(fs, i);
        const struct fs_attached *mount =
            inode->is_live ? &container->mounts[inode->origin.mount] : NULL;
        if (mount != NULL && mount->is_new && mount->point.source == FS_SOURCE_BIND &&
            pack_inode(mount->point.pack, PACK_ROOT)->host_mode != 0) {
            inode->attributes.user = container->user.user;
            inode->attributes.group = container->user.group;
        }
    }
}

int64_t fs_take_over(struct fs *fs, const struct fs_request *request)
{
    const struct fs_call *call = request->call;
    struct fs_attached *mount = fs->container->mounts;
    while (mount->point.source != FS_SOURCE_SYSTEM_FILE ||
           strcmp(mount->point.path, call->path) != 0) {
        mount++;
        ASSERT(mount < fs->container->mounts + fs->container->count);
    }
    const int error = fs_permit(fs, call, mount->root, W_OK);
    if (error != 0) {
        return error;
    }
    mount->point.source = FS_SOURCE_OWN;
    mount->root->origin.is_packed = false;
    if (call->size > 0) {
        disk_inode_write(fs->tree->inodes, mount->root, call->data, (size_t)call->size, 0);
    }
    return 0;
}

int64_t fs_mount_row(struct fs *fs, const struct fs_request *request)
{
    struct fs_mount_row *row = request->call->data;
    int64_t index = request->call->offset;
    for (uint32_t i = 0; i < fs->container->count; i++) {
        const struct fs_attached *mount = &fs->container->mounts[i];
        if (!is_system(&mount->point) && index-- == 0) {
            row->device = fs_device_of(mount->fs, mount->root);
            row->is_in_memory = fs_is_in_memory(mount->fs);
            row->is_noexec = mount->point.is_noexec;
            row->is_read_only = mount->point.is_read_only;
            (void)snprintf(row->point, sizeof(row->point), "%s", mount->path);
            return 0;
        }
    }
    return -ENOENT;
}
