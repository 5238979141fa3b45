/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Path lookup, as path_resolution(7) describes it. A symbolic link is replaced by its target in a
 * copy of the path, so the lookup is a loop without recursion. It never blocks. In a container,
 * it also crosses mount points. */
#include "sim/host/fs/fs_state.h"

#include <stdio.h>
#include <unistd.h>

#define LINKS_MAX 40 /* symbolic links in one lookup, as in Linux */

struct walk {
    struct fs *fs; /* of the directory */
    char *path;    /* the buffer of the first file system */
    const struct fs_call *call;
    uint32_t flags;
    uint32_t links;
    struct disk_inode *directory;
    const char *at; /* in `path` */
};

/* The lookup continues outside, at "/" and the rest of the path. */
static int leave(const struct walk *walk)
{
    ASSERT(walk->fs->options.is_below_root && walk->call->rest != NULL);
    const char *rest = walk->at + strspn(walk->at, "/");
    if (snprintf(walk->call->rest, FS_PATH_SIZE, "/%s", rest) >= FS_PATH_SIZE) {
        return -ENAMETOOLONG;
    }
    return (walk->flags & FS_WALK_OTHER) != 0 ? FS_OTHER_OUTSIDE : FS_OUTSIDE;
}

/* Starts at the beginning of the buffer. */
static int restart(struct walk *walk)
{
    walk->at = walk->path;
    if (walk->at[0] != '/') {
        return 0;
    }
    if (walk->fs->container != NULL) {
        walk->fs = walk->fs->container->mounts[0].fs;
    }
    walk->directory = walk->fs->tree->root;
    return walk->fs->options.is_below_root ? leave(walk) : 0;
}

/* Moves the rest of the path so that `size` bytes can precede it. */
static bool make_room(const struct walk *walk, uint64_t size)
{
    const size_t rest = strlen(walk->at) + 1;
    if (size + rest > sizeof(walk->fs->path)) {
        return false;
    }
    memmove(walk->path + size, walk->at, rest);
    return true;
}

static int follow(struct walk *walk, const struct disk_inode *link)
{
    ASSERT(S_ISLNK(link->attributes.mode));
    if (++walk->links > LINKS_MAX) {
        return -ELOOP;
    }
    if (!make_room(walk, link->size)) {
        return -ENAMETOOLONG;
    }
    fs_read_content(walk->fs, link, walk->path, (size_t)link->size, 0);
    return restart(walk);
}

/* The place is a mount point. */
static int enter_mount(struct walk *walk, struct fs_place *place)
{
    const struct fs_attached *mount = fs_mount_at(walk->fs, place->inode);
    ASSERT(mount->path != NULL);
    if (mount->point.source == FS_SOURCE_OUTSIDE) {
        mount->fs->options.on_outside(mount->fs->env, mount->point.path);
        return -ENOENT;
    }
    if (mount->point.source != FS_SOURCE_SYSTEM && mount->point.source != FS_SOURCE_SYSTEM_FILE) {
        walk->fs = mount->fs;
        place->fs = mount->fs;
        place->inode = mount->root;
        return 0;
    }
    if (mount->point.source == FS_SOURCE_SYSTEM_FILE && walk->at[0] != '\0') {
        return -ENOTDIR;
    }
    if (snprintf(walk->call->rest, FS_PATH_SIZE, "%s%s", mount->point.path, walk->at) >=
        FS_PATH_SIZE) {
        return -ENAMETOOLONG;
    }
    return (walk->flags & FS_WALK_OTHER) != 0 ? FS_OTHER_OUTSIDE : FS_OUTSIDE;
}

/* `..` of a mount's root is the directory that has the mount point. Its path has no links. */
static int leave_mount(struct walk *walk)
{
    const char *point = fs_mount_at(walk->fs, walk->directory)->path;
    const size_t length = (size_t)(strrchr(point, '/') + 1 - point);
    if (!make_room(walk, length + 1)) {
        return -ENAMETOOLONG;
    }
    *(char *)mempcpy(walk->path, point, length) = '.';
    return restart(walk);
}

static bool is_removed(const struct fs *fs, const struct disk_inode *directory)
{
    return directory != fs->tree->root && directory->entry == NULL;
}

/* Looks up the next component in the current directory. */
static int step(struct walk *walk, struct fs_place *place)
{
    struct fs *fs = walk->fs;
    const size_t length = strcspn(walk->at, "/");
    ASSERT(length > 0);
    if (fs_permit(fs, walk->call, walk->directory, X_OK) != 0) {
        return -EACCES;
    }
    if (length > DISK_NAME_BYTES_MAX) {
        return -ENAMETOOLONG;
    }
    memcpy(place->name, walk->at, length);
    place->name[length] = '\0';
    walk->at += length;
    place->fs = fs;
    place->parent = walk->directory;
    place->entry = NULL;
    place->inode = walk->directory;
    place->has_slash = walk->at[0] == '/';
    place->last = strcmp(place->name, ".") == 0    ? FS_LAST_DOT
                  : strcmp(place->name, "..") == 0 ? FS_LAST_DOT_DOT
                                                   : FS_LAST_NAME;
    if (place->last != FS_LAST_DOT && is_removed(fs, walk->directory)) {
        return -ENOENT;
    }
    if (place->last == FS_LAST_NAME) {
        place->entry = fs_pack_find(fs, fs_disk_place(place));
        place->inode = place->entry != NULL ? place->entry->cached : NULL;
    } else if (place->last == FS_LAST_DOT_DOT && walk->directory != fs->tree->root) {
        place->inode = walk->directory->entry->parent;
    } else if (place->last == FS_LAST_DOT_DOT && fs->options.is_below_root) {
        return leave(walk);
    }
    return 0;
}

/* Enters a component that is not the last one. */
static int descend(struct walk *walk, struct fs_place *place)
{
    struct fs *fs = walk->fs;
    const bool may_create = (walk->flags & FS_WALK_PARENTS) != 0 ||
                            ((walk->flags & FS_WALK_CREATE) != 0 && fs->options.makes_parents);
    if (place->inode == NULL && may_create) {
        place->inode = disk_directory_install_directory(fs->tree, fs_disk_place(place));
        if (fs->container != NULL) { /* as Docker creates them */
            const int64_t now = fs_now(fs);
            place->inode->attributes =
                (struct disk_attributes){S_IFDIR | 0755, 0, 0, now, now, now};
        }
    }
    if (place->inode == NULL || !disk_inode_is_directory(place->inode)) {
        return place->inode == NULL ? -ENOENT : -ENOTDIR;
    }
    walk->directory = place->inode;
    return 0;
}

static int walk_all(struct walk *walk, struct fs_place *place)
{
    int error = restart(walk);
    while (error == 0) {
        walk->at += strspn(walk->at, "/");
        if (walk->at[0] == '\0') {
            *place = (struct fs_place){.fs = walk->fs,
                                       .parent = walk->directory,
                                       .inode = walk->directory,
                                       .last = FS_LAST_ROOT};
            return 0;
        }
        error = step(walk, place);
        if (error != 0) {
            return error;
        }
        const bool is_last = walk->at[strspn(walk->at, "/")] == '\0';
        const bool is_link = place->inode != NULL && S_ISLNK(place->inode->attributes.mode);
        const bool follows_last = place->has_slash ? (walk->flags & FS_WALK_ENTRY) == 0
                                                   : (walk->flags & FS_WALK_FOLLOW) != 0;
        if (place->entry != NULL && fs_mount_at(walk->fs, place->inode) != NULL &&
            !(is_last && (walk->flags & FS_WALK_COVERED) != 0)) {
            error = enter_mount(walk, place);
        }
        if (error == 0 && place->last == FS_LAST_DOT_DOT &&
            fs_mount_at(walk->fs, walk->directory) != NULL) {
            error = leave_mount(walk);
        } else if (is_link && (!is_last || follows_last)) {
            error = follow(walk, place->inode);
        } else if (error != 0 || is_last) {
            return error;
        } else {
            error = descend(walk, place);
        }
    }
    return error;
}

int fs_walk(struct fs *fs, const struct fs_request *request, uint32_t flags, struct fs_place *place)
{
    const bool is_other = (flags & FS_WALK_OTHER) != 0;
    const char *path = is_other ? request->call->other_path : request->call->path;
    const struct fs_file *start = is_other ? request->other : request->file;
    struct walk walk = {.fs = start->fs,
                        .path = fs->path,
                        .call = request->call,
                        .flags = flags,
                        .directory = start->inode};
    if (path == NULL) {
        return -EFAULT;
    }
    const size_t length = strnlen(path, FS_PATH_SIZE);
    if (length == 0 || length == FS_PATH_SIZE) {
        return length == 0 ? -ENOENT : -ENAMETOOLONG;
    }
    if (path[0] != '/' && !disk_inode_is_directory(walk.directory)) {
        return -ENOTDIR;
    }
    memcpy(fs->path, path, length + 1);
    const int error = walk_all(&walk, place);
    if (error != 0 || place->fs == fs || (flags & FS_WALK_ANYWHERE) != 0) {
        return error;
    }
    fs->container->next = place->fs;
    return is_other ? -EXDEV : FS_ELSEWHERE;
}

int fs_find(struct fs *fs, const struct fs_request *request, uint32_t flags,
            struct disk_inode **inode)
{
    const char *path = request->call->path;
    *inode = request->file->inode;
    if (path == NULL || (path[0] == '\0' && (flags & AT_EMPTY_PATH) != 0)) {
        return 0;
    }
    struct fs_place place;
    const int error =
        fs_walk(fs, request, (flags & AT_SYMLINK_NOFOLLOW) != 0 ? 0 : FS_WALK_FOLLOW, &place);
    if (error != 0) {
        return error;
    }
    if (place.inode == NULL) {
        return -ENOENT;
    }
    *inode = place.inode;
    return place.has_slash && !disk_inode_is_directory(place.inode) ? -ENOTDIR : 0;
}

/* Puts text before fs->path[*start]. False: there is no room. */
static bool prepend(struct fs *fs, size_t *start, const char *text)
{
    const size_t length = strlen(text);
    if (length > *start) {
        return false;
    }
    *start -= length;
    memcpy(fs->path + *start, text, length);
    return true;
}

/* `name` is NULL for the root directory. */
static const char *path_of_name(struct fs *fs, const struct disk_name *name)
{
    size_t start = FS_PATH_SIZE - 1;
    bool fits = true;
    fs->path[start] = '\0';
    const struct disk_inode *top = fs->volume != NULL ? fs->attached->root : NULL;
    for (; name != NULL && name->cached != top; name = name->parent->entry) {
        fits = fits && prepend(fs, &start, name->text) && prepend(fs, &start, "/");
    }
    if (fs->container != NULL && fs->mount != FS_MOUNT_DISK) {
        fits = fits && prepend(fs, &start, fs_mount_at(fs, fs->tree->root)->path);
    }
    return !fits ? NULL : fs->path[start] == '\0' ? "/" : fs->path + start;
}

const char *fs_path_of_inode(struct fs *fs, const struct disk_inode *inode)
{
    if (fs->volume != NULL && inode == fs->attached->root) {
        return fs->attached->path;
    }
    return is_removed(fs, inode) ? NULL : path_of_name(fs, inode->entry);
}

/* Of several hard links, the one through which the file was opened, if it still exists. Programs
 * find their libraries and their mode of operation from /proc/self/exe. */
static const struct disk_name *name_of_file(const struct fs *fs, const struct fs_file *file)
{
    for (uint32_t i = disk_directory_listing(fs->tree)->count; i-- > 0;) {
        const struct disk_name *name = *(struct disk_name **)vec_at(&fs->tree->listing, i);
        if (name->cached == file->inode && name->parent->serial == file->name.directory &&
            strcmp(name->text, file->name.text) == 0) {
            return name;
        }
    }
    return file->inode->entry;
}

int64_t fs_path_of(struct fs *fs, const struct fs_request *request)
{
    struct disk_inode *inode = NULL;
    const int error = fs_find(fs, request, request->call->flags, &inode);
    if (error != 0 || is_removed(fs, inode)) {
        return error != 0 ? error : -ENOENT;
    }
    const char *path = request->call->path == NULL && inode->links > 1
                           ? path_of_name(fs, name_of_file(fs, request->file))
                           : fs_path_of_inode(fs, inode);
    if (path == NULL) {
        return -ENAMETOOLONG;
    }
    const size_t size = strlen(path) + 1;
    if ((int64_t)size > request->call->size) {
        return -ERANGE;
    }
    memcpy(request->call->data, path, size);
    return (int64_t)size;
}
