/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Creates and mounts shared volumes, and records which node makes each change. */
#include "sim/host/fs/fs_volume.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/program/lifecycle.h"
#include "sim/image/pack.h"
#include "sim/spec/pod.h"

#include <stdio.h>
#include <stdlib.h>

/* ------------------------------------------------------------------------------ initial files */

struct copy {
    const struct fs_point *point;
    struct disk_directory *tree;
    struct map linked;  /* inode of the pack -> struct disk_inode * */
    struct vec pending; /* struct copied: directories whose entries are missing */
};

struct copied {
    struct disk_inode *inode;
    uint32_t number; /* in the pack */
};

static void copy_inode(struct copy *copy, struct disk_inode *inode, uint32_t number)
{
    const struct pack *pack = copy->point->seed;
    const struct pack_inode *source = pack_inode(pack, number);
    const bool is_bind = source->host_mode != 0;
    const int64_t date_ns =
        max_i64(min_i64(source->modified_s, INT64_MAX / NS_PER_S), 0) * NS_PER_S;
    inode->attributes = (struct disk_attributes){.mode = source->mode,
                                                 .user = is_bind ? 0 : source->user,
                                                 .group = is_bind ? 0 : source->group,
                                                 .accessed_ns = date_ns,
                                                 .modified_ns = date_ns,
                                                 .changed_ns = max_i64(date_ns, 1)};
    inode->origin.inode = is_bind ? number : PACK_NONE;
    if (S_ISDIR(source->mode)) {
        vec_append(&copy->pending, &(struct copied){inode, number});
        return;
    }
    const uint8_t *content = S_ISLNK(source->mode)   ? (const uint8_t *)pack_target(pack, source)
                             : S_ISREG(source->mode) ? pack_content(pack, source)
                                                     : NULL;
    inode->size = content != NULL ? min_u64(source->size, DISK_FILE_BYTES_MAX) : 0;
    for (uint64_t at = 0; at < inode->size; at += DISK_PAGE_BYTES) {
        disk_inode_share(copy->tree->inodes, inode, at / DISK_PAGE_BYTES, content + at,
                         (size_t)min_u64(inode->size - at, DISK_PAGE_BYTES));
    }
}

static struct disk_inode *copy_entry(struct copy *copy, struct disk_place place, uint32_t number)
{
    const uint64_t *known = map_find(&copy->linked, number);
    struct disk_inode *inode = known != NULL ? (struct disk_inode *)(uintptr_t)*known
                                             : disk_inode_new(copy->tree->inodes, "");
    if (known == NULL) {
        copy_inode(copy, inode, number);
        map_put(&copy->linked, number, (uint64_t)(uintptr_t)inode);
    }
    disk_directory_install(copy->tree, place, inode);
    return inode;
}

/* The pages refer to the pack until they are written. Returns the volume's top. */
static struct disk_inode *fill(struct disk_directory *tree, const struct fs_point *point)
{
    struct copy copy = {.point = point, .tree = tree};
    struct disk_inode *top = tree->root;
    map_init(&copy.linked);
    vec_init(&copy.pending, sizeof(struct copied), FS_ITEMS_MAX);
    top->attributes = (struct disk_attributes){.mode = S_IFDIR | 0755, .changed_ns = 1};
    if (fs_point_is_shared_file(point)) {
        top = copy_entry(&copy, (struct disk_place){tree->root, "file"}, point->seed_inode);
    } else if (point->seed != NULL) {
        copy_inode(&copy, top, point->seed_inode);
    }
    while (copy.pending.count > 0) {
        const struct copied directory = *(struct copied *)vec_pop(&copy.pending);
        const struct pack_inode *source = pack_inode(point->seed, directory.number);
        for (uint64_t i = 0; i < source->size; i++) {
            const struct pack_entry entry = pack_entry(point->seed, source, i);
            copy_entry(&copy, (struct disk_place){directory.inode, entry.name}, entry.inode);
        }
    }
    disk_directory_label_all(tree);
    vec_release(&copy.pending);
    map_release(&copy.linked);
    return top;
}

void fs_volume_own(struct fs_volume *volume, struct credentials user)
{
    const struct disk_inode_table *table = &volume->disk->inodes;
    if (!volume->needs_owner || user.user == 0) {
        return;
    }
    volume->needs_owner = false;
    volume->owner = user;
    for (uint32_t i = 0; i <= table->slot_count; i++) {
        struct disk_inode *inode =
            i < table->slot_count ? disk_inode_at(table, i) : volume->disk->directory.root;
        if (inode->authors.creator == 0 && inode->attributes.user == 0) {
            inode->attributes.user = user.user;
            inode->attributes.group = user.group;
        }
    }
}

/* ------------------------------------------------------------------------------------- faults */

const char *fs_volume_path(const struct fs_volume *volume, const struct node *node,
                           const char *label, char path[FS_VOLUME_PATH_BYTES])
{
    char whole[FS_PATH_SIZE + FS_VOLUME_PATH_BYTES];
    const struct fs_volume_user *user = &volume->users[node->index];
    const bool is_file = volume->top != volume->disk->directory.root;
    label = is_file || label == NULL ? "" : label + strnlen(label, user->subpath_length);
    (void)snprintf(whole, sizeof(whole), "%s%s%s", user->path + 1,
                   is_file || user->subpath_length > 0 ? "" : "/", label);
    const size_t length = strlen(whole);
    const size_t kept = (size_t)min_u64(length, FS_VOLUME_PATH_BYTES - 1);
    return memcpy(path, whole + length - kept, kept + 1);
}

/* Faults select files by their paths in the container. */
static void ask_caller(struct disk_filter *own, struct disk_call *call, uint32_t method_bit)
{
    const struct fs_volume *volume = (const struct fs_volume *)own;
    const struct node *node = volume->caller->node;
    const char **names[] = {&call->path, &call->name, &call->name_to};
    const char *labels[ARRAY_COUNT(names)];
    char paths[ARRAY_COUNT(names)][FS_VOLUME_PATH_BYTES];
    if (node->disk->filters == NULL) {
        return;
    }
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        labels[i] = *names[i];
        *names[i] = fs_volume_path(volume, node, labels[i], paths[i]);
    }
    for (struct disk_filter *filter = node->disk->filters; filter != NULL; filter = filter->next) {
        filter->apply(filter, call, method_bit);
    }
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        *names[i] = labels[i];
    }
}

void fs_volume_report(const struct fs_volume *volume, const struct node *node,
                      enum interference_kind kind, const char *what, const char *label)
{
    char path[FS_VOLUME_PATH_BYTES];
    char text[NOTES_TEXT_SIZE];
    (void)snprintf(text, sizeof(text), "%.40s %.100s '/%.80s' in a shared volume", node->env.name,
                   what, fs_volume_path(volume, node, label, path));
    notes_add(&node->world->notes, interference_note(kind), node->index,
              spec_part_of(&node->world->spec->groups[node->group_index], node->index)->name, text);
}

/* --------------------------------------------------------------------------------------- life */

uint32_t fs_author_of(const struct node *node)
{
    return spec_main_node(node->world->spec, node->index) + 1;
}

void fs_volume_erase(struct fs_volume *volume)
{
    struct disk_directory *tree = &volume->disk->directory;
    disk_directory_settle(tree, tree->sequence);
    for (uint32_t i = disk_directory_listing(tree)->count; i-- > 0;) {
        disk_directory_erase(tree, *(struct disk_name **)vec_at(&tree->listing, i));
    }
}

/* Linux mounts a new tmpfs for the first container, so the image's files are not in it. */
static void renew(struct fs_volume *volume, const struct node *node, const struct fs_point *point)
{
    struct disk_directory *tree = &volume->disk->directory;
    disk_use_spec(volume->disk, fs_memory_spec(node, point));
    fs_volume_erase(volume);
    tree->root->attributes = (struct disk_attributes){.mode = S_IFDIR | point->mode,
                                                      .user = point->owner.user,
                                                      .group = point->owner.group,
                                                      .changed_ns = 1};
}

static struct fs_volume *find_or_create(struct node *node, const struct fs_point *point)
{
    struct world *world = node->world;
    struct fs_volume **link = &world->volumes;
    const uint32_t scope = fs_pod_scope(node, point);
    uint64_t index = 0;
    for (; *link != NULL; link = &(*link)->next, index++) {
        if ((*link)->scope == scope && strcmp((*link)->name, point->shared_name) == 0) {
            return *link;
        }
    }
    struct fs_volume *volume =
        calloc(1, sizeof(*volume) + (world->node_count * sizeof(struct fs_volume_user)));
    ASSERT(volume != NULL);
    volume->name = strdup(point->shared_name);
    ASSERT(volume->name != NULL);
    volume->scope = scope;
    volume->pod_kind = point->pod.kind;
    volume->user_count = world->node_count;
    volume->filter.apply = ask_caller;
    volume->seed = point->seed;
    volume->is_temporary = point->is_temporary;
    volume->needs_owner = point->source == FS_SOURCE_SHARED_BIND &&
                          pack_inode(point->seed, PACK_ROOT)->host_mode != 0;
    vec_init(&volume->windows, sizeof(struct fs_window *), FS_ITEMS_MAX);
    vec_init(&volume->places, sizeof(struct fs_volume_place), FS_ITEMS_MAX);
    volume->disk = disk_new(NULL);
    /* The name may be a path of the host, so it must not key the stream. */
    disk_reset(volume->disk, node->disk->spec,
               rng_keyed(world->seed, hash_text(node->env.name), hash_text(point->path),
                         hash_text("shared volume")));
    if (!volume->is_temporary) {
        disk_filter_add(volume->disk, &volume->filter);
    }
    /* Inode numbers are unique in a node, whichever volumes it mounts. */
    struct disk_directory *tree = disk_tree(volume->disk, world_now(world));
    tree->inodes->serial += (FS_MOUNTS_MAX + index) << FS_MOUNT_SHIFT;
    tree->root->serial = ++tree->inodes->serial;
    volume->top = fill(tree, point);
    *link = volume;
    return volume;
}

struct fs_volume *fs_volume_open(struct node *node, const struct fs_point *point)
{
    struct fs_volume *volume = find_or_create(node, point);
    if (volume->pod_kind != FS_POD_NONE) {
        fs_pod_set_up(volume, node, point);
    } else if (volume->is_temporary && volume->mounts == NULL) {
        renew(volume, node, point);
    }
    return volume;
}

static void free_if_unused(struct fs_volume *volume)
{
    if (!volume->has_ended || volume->mounts != NULL) {
        return;
    }
    fs_map_close_all(&volume->windows, &volume->disk->inodes);
    vec_release(&volume->windows);
    disk_free(volume->disk);
    for (uint32_t i = 0; i < volume->user_count; i++) {
        free(volume->users[i].path);
    }
    for (uint32_t i = 0; i < volume->places.count; i++) {
        free(((struct fs_volume_place *)vec_at(&volume->places, i))->path);
    }
    vec_release(&volume->places);
    free(volume->name);
    free(volume);
}

void fs_shared_end(struct world *world)
{
    while (world->volumes != NULL) {
        struct fs_volume *volume = world->volumes;
        world->volumes = volume->next;
        volume->has_ended = true;
        free_if_unused(volume);
    }
}

struct disk *fs_shared_disk(const struct world *world, uint32_t index)
{
    const struct fs_volume *volume = world->volumes;
    for (; volume != NULL && index > 0; index--) {
        volume = volume->next;
    }
    return volume != NULL ? volume->disk : NULL;
}

bool fs_shared_has_inode(uint64_t number)
{
    return number >> FS_MOUNT_SHIFT >= FS_MOUNTS_MAX;
}

void fs_volume_join(struct fs *fs, struct fs_volume *volume, const struct fs_attached *mount)
{
    struct fs **link = &volume->mounts;
    while (*link != NULL) {
        link = &(*link)->next_peer;
    }
    *link = fs;
    fs->volume = volume;
    fs->author = fs_author_of(fs->node);
    fs->attached = mount;
    fs->windows = &volume->windows;
    fs_volume_enter(fs);
}

void fs_volume_on_attach(const struct fs *fs)
{
    struct vec *places = &fs->volume->places;
    const struct fs_attached *mount = fs->attached;
    fs_volume_enter(fs);
    for (uint32_t i = 0; i < places->count; i++) {
        struct fs_volume_place *place = vec_at(places, i);
        if (place->node == fs->node->index && strcmp(place->path, mount->path) == 0) {
            place->root_serial = mount->root->serial;
            return;
        }
    }
    char *path = strdup(mount->path);
    ASSERT(path != NULL);
    vec_append(places, &(struct fs_volume_place){fs->node->index, path, mount->root->serial});
}

void fs_volume_leave(struct fs *fs)
{
    struct fs_volume *volume = fs->volume;
    struct fs **link = &volume->mounts;
    for (uint32_t i = 0; i < volume->windows.count; i++) {
        struct fs_window *window = *(struct fs_window **)vec_at(&volume->windows, i);
        if (window->writer == fs) {
            window->writer = NULL;
            window->is_writable = window->has_several_writers;
        }
    }
    fs_volume_on_unlock(fs);
    /* A completed program never runs again, so it could not restore what a power loss took. */
    if (!volume->has_ended && lifecycle_is_beyond_faults(&fs->node->world->nodes[fs->author - 1])) {
        fs_volume_settle(volume, fs->author);
    }
    while (*link != fs) {
        ASSERT(*link != NULL);
        link = &(*link)->next_peer;
    }
    *link = fs->next_peer;
    free_if_unused(volume);
}

/* -------------------------------------------------------------------------------------- hooks */

/* A call makes at most one change of names, before it blocks. */
void fs_volume_enter(const struct fs *fs)
{
    struct fs_volume *volume = fs->volume;
    struct fs_volume_user *user = &volume->users[fs->node->index];
    if (user->path == NULL || strcmp(user->path, fs->attached->path) != 0) {
        free(user->path);
        user->path = strdup(fs->attached->path);
        ASSERT(user->path != NULL);
        const char *subpath = fs->attached->point.subpath;
        user->subpath_length = subpath != NULL ? strlen(subpath) : 0;
    }
    volume->caller = fs;
    volume->change_authors[fs->tree->sequence % FS_VOLUME_CHANGES] = fs->author;
    if (!volume->is_temporary) {
        disk_use_spec(volume->disk, fs_spec(fs));
    }
}

void fs_volume_on_create(const struct fs *fs, struct disk_inode *inode)
{
    inode->authors.creator = fs->volume != NULL ? fs->node->index + 1 : 0;
}

void fs_volume_on_change(const struct fs *fs, struct disk_inode *inode)
{
    struct disk_authors *authors = &inode->authors;
    if (fs->volume == NULL) {
        return;
    }
    /* The ends of a FIFO belong to nodes, also within a pod. */
    const uint32_t author = S_ISFIFO(inode->attributes.mode) ? fs->node->index + 1 : fs->author;
    fs->volume->users[fs->author - 1].has_written = !fs->volume->is_temporary;
    if (authors->latest != author) {
        authors->latest = author;
        authors->handover = authors->sequence;
    }
    authors->sequence = inode->sequence;
}

/* Each node has its own sockets and pipes, so the file would lead to nothing. Only the containers
 * of a pod can reach each other's sockets. */
void fs_volume_on_channel(const struct fs *fs, struct disk_inode *inode)
{
    const bool is_socket = S_ISSOCK(inode->attributes.mode);
    if (fs->volume == NULL || (!is_socket && !S_ISFIFO(inode->attributes.mode))) {
        return;
    }
    const uint32_t other = is_socket ? inode->authors.creator : inode->authors.latest;
    inode->authors.latest = fs->node->index + 1;
    if (other != 0 && other != inode->authors.latest &&
        !(is_socket && fs_author_of(&fs->node->world->nodes[other - 1]) == fs->author)) {
        fs_volume_report(fs->volume, fs->node, INTERFERENCE_SHARED_IPC,
                         is_socket ? "could not reach another node through the Unix socket"
                                   : "could not reach another node through the FIFO",
                         inode->label);
    }
}

/* The stores are coherent, but a futex in the file wakes only threads of the same node. */
void fs_volume_on_store(struct fs *fs, struct fs_window *window)
{
    if (fs->volume != NULL && window->writer != NULL) {
        window->has_several_writers |= window->writer != fs;
        if (window->writer->node != fs->node) {
            fs_volume_report(fs->volume, fs->node, INTERFERENCE_SHARED_IPC,
                             "cannot wake another node through a futex in the mapped file",
                             window->inode->label);
        }
    }
    window->writer = fs;
}

void fs_volume_on_unlock(const struct fs *fs)
{
    struct fs *peer = fs->volume != NULL && !fs->volume->has_ended ? fs->volume->mounts : NULL;
    for (; peer != NULL; peer = peer->next_peer) {
        if (peer->node != fs->node && peer->has_met_lock) {
            peer->has_met_lock = false;
            peer->options.observer(peer->env,
                                   &(struct fs_event){.mask = FS_EVENT_UNLOCK, .is_remote = true});
        }
    }
}
