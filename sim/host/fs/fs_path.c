/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Path lookup, as path_resolution(7) describes it. A symbolic link is replaced by its target in a
 * copy of the path, so the lookup is a loop without recursion. It never blocks. */
#include "sim/host/fs/fs_state.h"

#include <stdio.h>
#include <unistd.h>

#define LINKS_MAX 40 /* symbolic links in one lookup, as in Linux */

struct walk {
    struct fs *fs;
    const struct fs_call *call;
    uint32_t flags;
    uint32_t links;
    struct disk_inode *directory;
    const char *at; /* in fs->path */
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

/* Starts at the beginning of fs->path. */
static int restart(struct walk *walk)
{
    walk->at = walk->fs->path;
    if (walk->at[0] != '/') {
        return 0;
    }
    walk->directory = walk->fs->tree->root;
    return walk->fs->options.is_below_root ? leave(walk) : 0;
}

static int follow(struct walk *walk, const struct disk_inode *link)
{
    ASSERT(S_ISLNK(link->attributes.mode));
    char *path = walk->fs->path;
    const size_t rest = strlen(walk->at) + 1;
    if (++walk->links > LINKS_MAX) {
        return -ELOOP;
    }
    if (link->size + rest > sizeof(walk->fs->path)) {
        return -ENAMETOOLONG;
    }
    memmove(path + link->size, walk->at, rest);
    disk_inode_read(link, path, (size_t)link->size, 0);
    return restart(walk);
}

static bool is_removed(const struct fs *fs, const struct disk_inode *directory)
{
    return directory != fs->tree->root && directory->entry == NULL;
}

/* Looks up the next component in the current directory. */
static int step(struct walk *walk, struct fs_place *place)
{
    const struct fs *fs = walk->fs;
    const size_t length = strcspn(walk->at, "/");
    ASSERT(length > 0);
    if (!fs_may(walk->call, walk->directory, X_OK)) {
        return -EACCES;
    }
    if (length > DISK_NAME_BYTES_MAX) {
        return -ENAMETOOLONG;
    }
    memcpy(place->name, walk->at, length);
    place->name[length] = '\0';
    walk->at += length;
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
        place->entry = disk_directory_find_at(fs->tree, fs_disk_place(place));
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
            *place = (struct fs_place){
                .parent = walk->directory, .inode = walk->directory, .last = FS_LAST_ROOT};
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
        if (is_link && (!is_last || follows_last)) {
            error = follow(walk, place->inode);
        } else if (is_last) {
            return 0;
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
    struct walk walk = {.fs = fs,
                        .call = request->call,
                        .flags = flags,
                        .directory = (is_other ? request->other : request->file)->inode};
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
    return walk_all(&walk, place);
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

int64_t fs_path_of(struct fs *fs, const struct fs_request *request)
{
    struct disk_inode *inode = NULL;
    const int error = fs_find(fs, request, request->call->flags, &inode);
    if (error != 0 || is_removed(fs, inode)) {
        return error != 0 ? error : -ENOENT;
    }
    size_t start = FS_PATH_SIZE - 1;
    fs->path[start] = '\0';
    for (const struct disk_name *name = inode->entry; name != NULL; name = name->parent->entry) {
        const size_t length = strlen(name->text);
        if (length + 1 > start) {
            return -ENAMETOOLONG;
        }
        start -= length + 1;
        fs->path[start] = '/';
        memcpy(fs->path + start + 1, name->text, length);
    }
    const char *path = inode->entry == NULL ? "/" : fs->path + start;
    const size_t size = strlen(path) + 1;
    if ((int64_t)size > request->call->size) {
        return -ERANGE;
    }
    memcpy(request->call->data, path, size);
    return (int64_t)size;
}
