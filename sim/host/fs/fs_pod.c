/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The volumes of pods are shared volumes with Kubernetes' lifetimes and owners. The kubelet sets a
 * volume up before the pod's first container starts. Here the first mount does that, because no
 * program can see the volume earlier. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/spec/pod.h"

#include <stdio.h>

/* The layout of pkg/volume/util/atomic_writer.go. The files never change, so the date is fixed. */
#define DATA_LINK      "..data"
#define DATA_DIRECTORY "..2000_01_01_00_00_00.0000000001"

static struct disk_attributes owned_by_root(const struct node *node, uint32_t mode)
{
    const int64_t now = max_i64(clock_realtime(&node->clock, world_now(node->world)), 1);
    return (struct disk_attributes){mode, 0, 0, now, now, now};
}

/* ------------------------------------------------------------------------------ projected files */

/* Returns the entry's inode, which is new unless the name exists. */
static struct disk_inode *install(struct disk_directory *tree, const struct node *node,
                                  struct disk_place place, struct fs_content content)
{
    const struct disk_name *entry = disk_directory_find_at(tree, place);
    if (entry != NULL) {
        return entry->cached;
    }
    struct disk_inode *inode = disk_inode_new(tree->inodes, "");
    inode->attributes = owned_by_root(node, content.mode);
    disk_directory_install(tree, place, inode);
    if (content.size > 0) {
        disk_inode_write(tree->inodes, inode, content.data, content.size, 0);
        disk_inode_settle(tree->inodes, inode, inode->sequence);
    }
    return inode;
}

static void install_link(struct disk_directory *tree, const struct node *node, const char *name,
                         const char *target)
{
    install(tree, node, (struct disk_place){tree->root, name},
            (struct fs_content){.mode = S_IFLNK | 0777, .data = target, .size = strlen(target)});
}

/* Only the first component of a path gets a link. */
static void project(struct disk_directory *tree, const struct node *node,
                    struct disk_inode *directory, const struct fs_content *file)
{
    char name[DISK_NAME_BYTES_MAX + 1];
    char target[sizeof(DATA_LINK) + sizeof(name)];
    for (const char *at = file->path;; at++) {
        const size_t length = strcspn(at, "/");
        ASSERT(length > 0 && length < sizeof(name) && disk_inode_is_directory(directory));
        *(char *)mempcpy(name, at, length) = '\0';
        if (at == file->path) {
            (void)snprintf(target, sizeof(target), DATA_LINK "/%s", name);
            install_link(tree, node, name, target);
        }
        at += length;
        directory = install(tree, node, (struct disk_place){directory, name},
                            *at == '\0' ? *file : (struct fs_content){.mode = S_IFDIR | 0755});
        if (*at == '\0') {
            return;
        }
    }
}

static void project_all(struct disk_directory *tree, const struct node *node,
                        const struct fs_pod_point *pod)
{
    struct disk_inode *directory =
        install(tree, node, (struct disk_place){tree->root, DATA_DIRECTORY},
                (struct fs_content){.mode = S_IFDIR | 0755});
    install_link(tree, node, DATA_LINK, DATA_DIRECTORY);
    for (uint32_t i = 0; i < pod->file_count; i++) {
        project(tree, node, directory, &pod->files[i]);
    }
    disk_directory_label_all(tree);
}

/* -------------------------------------------------------------------------------------- fsGroup */

/* As changeFilePermission in Kubernetes' pkg/volume/volume_linux.go. It restores the set-ID bits
 * that the change of the group clears. */
static struct disk_attributes with_group(struct disk_attributes attributes,
                                         const struct fs_pod_point *pod)
{
    const uint32_t access = pod->kind == FS_POD_PROJECTED ? 0440 : 0660;
    attributes.group = pod->group;
    attributes.mode |= S_ISLNK(attributes.mode)   ? 0
                       : S_ISDIR(attributes.mode) ? access | S_ISGID | 0110
                                                  : access;
    return attributes;
}

static void give_to_group(struct fs_volume *volume, const struct node *node,
                          const struct fs_pod_point *pod)
{
    struct disk_directory *tree = &volume->disk->directory;
    const struct disk_attributes wanted = with_group(tree->root->attributes, pod);
    const bool root_matches =
        wanted.group == tree->root->attributes.group && wanted.mode == tree->root->attributes.mode;
    if (pod->trusts_root && root_matches && pod->kind != FS_POD_PROJECTED) {
        return;
    }
    const struct vec *listing = disk_directory_listing(tree);
    for (uint32_t i = 0; i <= listing->count; i++) {
        struct disk_inode *inode =
            i < listing->count ? (*(struct disk_name **)vec_at(listing, i))->cached : tree->root;
        inode->attributes = with_group(inode->attributes, pod);
        inode->attributes.changed_ns = owned_by_root(node, 0).changed_ns;
    }
}

/* ------------------------------------------------------------------------------------ lifetimes */

uint32_t fs_pod_scope(const struct node *node, const struct fs_point *point)
{
    switch (point->pod.kind) {
    case FS_POD_NONE:
    case FS_POD_SHARED_CLAIM:
        return 0;
    case FS_POD_CLAIM:
    case FS_POD_EMPTY:
        return fs_author_of(node);
    case FS_POD_PROJECTED: /* it is read-only, and each container has a copy */
        return node->index + 1;
    }
    UNREACHABLE();
}

static const struct spec_disk *spec_of(const struct node *node, const struct fs_point *point)
{
    if (point->is_temporary) {
        return fs_memory_spec(node, point);
    }
    const struct node *main = &node->world->nodes[fs_author_of(node) - 1];
    struct spec_disk *spec = arena_memdup(&node->world->arena, main->disk->spec, sizeof(*spec));
    if (point->capacity_bytes != 0) {
        spec->capacity_bytes = min_i64(spec->capacity_bytes, point->capacity_bytes);
    }
    return spec;
}

static void clear(struct fs_volume *volume)
{
    fs_volume_erase(volume);
    volume->is_blank = true;
    for (uint32_t i = 0; i < volume->user_count; i++) {
        volume->users[i].is_set_up = false;
        volume->users[i].has_written = false;
    }
}

static uint64_t hash_options(const struct fs_point *point)
{
    const uint64_t options[] = {point->is_temporary, point->mode, point->owner.user,
                                point->owner.group, (uint64_t)point->capacity_bytes};
    return hash_bytes(options, sizeof(options));
}

bool fs_pod_agrees(const struct fs_volume *volume, const struct fs_point *point)
{
    return volume->pod_kind == FS_POD_NONE || volume->options_hash == hash_options(point);
}

void fs_pod_set_up(struct fs_volume *volume, const struct node *node, const struct fs_point *point)
{
    struct fs_volume_user *user = &volume->users[fs_author_of(node) - 1];
    struct disk_directory *tree = disk_tree(volume->disk, world_now(node->world));
    if (volume->spec == NULL) {
        volume->spec = spec_of(node, point);
        volume->options_hash = hash_options(point);
        volume->is_blank = true;
        disk_use_spec(volume->disk, volume->spec);
    } else if (volume->pod_kind == FS_POD_PROJECTED && volume->mounts == NULL) {
        clear(volume);
    }
    if (volume->is_blank) {
        volume->is_blank = false;
        tree->root->attributes = owned_by_root(node, S_IFDIR | point->mode);
        tree->root->attributes.user = point->owner.user;
        tree->root->attributes.group = point->owner.group;
        if (volume->pod_kind == FS_POD_PROJECTED) {
            project_all(tree, node, &point->pod);
        }
    }
    if (!user->is_set_up && point->pod.has_group) {
        give_to_group(volume, node, &point->pod);
        user->is_set_up = true;
    }
}

static bool has_other_pod(const struct fs_volume *volume, uint32_t author)
{
    const struct fs *peer = volume->mounts;
    while (peer != NULL && peer->author == author) {
        peer = peer->next_peer;
    }
    return peer != NULL;
}

/* After a reboot, the kubelet mounts the claims again. An emptyDir on the disk is still set up. */
bool fs_pod_power_off(struct fs_volume *volume, uint32_t author, bool is_wipe)
{
    if (volume->pod_kind == FS_POD_NONE || volume->pod_kind == FS_POD_PROJECTED) {
        return false;
    }
    if (volume->is_temporary || (is_wipe && !has_other_pod(volume, author))) {
        clear(volume);
        return true;
    }
    volume->users[author - 1].is_set_up &= volume->pod_kind == FS_POD_EMPTY;
    return false;
}

void fs_shared_begin_pod(const struct node *main)
{
    for (struct fs_volume *volume = main->world->volumes; volume != NULL; volume = volume->next) {
        volume->users[main->index].is_set_up = false;
        if (volume->pod_kind == FS_POD_EMPTY && volume->scope == main->index + 1) {
            clear(volume);
        }
    }
}

/* The next pod may run on another machine, so this one unmounts a shared claim, which syncs it. */
void fs_shared_end_pod(const struct node *main)
{
    for (struct fs_volume *volume = main->world->volumes; volume != NULL; volume = volume->next) {
        if (volume->pod_kind == FS_POD_SHARED_CLAIM && volume->users[main->index].has_written) {
            fs_volume_settle(volume, main->index + 1);
        }
    }
}
