/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of a bind mount get a fixed owner and mode, so that runs do not depend on the host.
 * This file notes where the host's real ones would have mattered. That changes no event. */
#include "sim/host/fs/fs_volume.h"

#include "sim/image/pack.h"

#include <stdio.h>
#include <unistd.h>

/* The attributes that the file would have on Docker. False: they are the same. */
static bool find_real(const struct fs *fs, const struct disk_inode *inode,
                      struct disk_attributes *real)
{
    const struct fs_point *point = inode->origin.inode != PACK_NONE ? fs_point_of(fs, inode) : NULL;
    if (point == NULL ||
        (point->source != FS_SOURCE_BIND && point->source != FS_SOURCE_SHARED_BIND)) {
        return false;
    }
    const struct pack_inode *source =
        pack_inode(fs->volume != NULL ? fs->volume->seed : point->pack, inode->origin.inode);
    const struct credentials given = fs->volume != NULL ? fs->volume->owner : fs->container->user;
    *real = inode->attributes;
    /* A program's own chmod(2) or chown(2) would have had the same effect there. */
    real->mode = real->mode == source->mode ? source->host_mode : real->mode;
    if (real->user == given.user && real->group == given.group) {
        real->user = source->user;
        real->group = source->group;
    }
    return source->host_mode != 0;
}

/* A lookup may be using the buffer of paths. */
static void find_path(const struct fs *fs, const struct disk_inode *inode,
                      char path[FS_LAYER_PATH_SIZE])
{
    struct fs *own = fs->container->mounts[0].fs->mounts[fs->mount];
    char saved[FS_PATH_SIZE];
    memcpy(saved, own->path, sizeof(saved));
    const char *found = fs_path_of_inode(own, inode);
    (void)snprintf(path, FS_LAYER_PATH_SIZE, "%.*s", FS_LAYER_PATH_SIZE - 1,
                   found != NULL ? found : inode->label);
    memcpy(own->path, saved, sizeof(saved));
}

static void report(const struct fs *fs, const char *text)
{
    if (!fs->container->has_permission_note) {
        fs->container->has_permission_note = true;
        fs_note(fs, interference_note(INTERFERENCE_HOST_PERMISSIONS), text);
    }
}

void fs_bind_on_check(const struct fs *fs, const struct fs_call *call,
                      const struct disk_inode *inode, uint32_t wanted)
{
    struct disk_attributes real;
    if (fs->container == NULL || fs->container->has_permission_note ||
        !find_real(fs, inode, &real)) {
        return;
    }
    const bool is_allowed = wanted == 0 ? fs_owns(call, inode) : fs_may(call, inode, wanted);
    const bool is_allowed_there =
        wanted == 0 ? call->caller.user == real.user || fs_call_can(call, CAP_FOWNER)
                    : fs_allows(call, &real, wanted);
    if (is_allowed == is_allowed_there) {
        return;
    }
    char path[FS_LAYER_PATH_SIZE];
    char text[NOTES_TEXT_SIZE];
    find_path(fs, inode, path);
    (void)snprintf(text, sizeof(text),
                   "Docker would %s user %u of %.40s %s '%s', which has the owner %u:%u and the "
                   "mode %04o on this host",
                   is_allowed ? "not let" : "let", call->caller.user, fs->node->group->name,
                   wanted == 0            ? "change"
                   : (wanted & W_OK) != 0 ? "write"
                   : (wanted & R_OK) != 0 ? "read"
                   : S_ISDIR(real.mode)   ? "enter"
                                          : "execute",
                   path, real.user, real.group, real.mode & 07777);
    report(fs, text);
}

void fs_bind_on_stat(const struct fs *fs, const struct disk_inode *inode)
{
    struct disk_attributes real;
    if (fs->container != NULL && find_real(fs, inode, &real) && (real.mode & S_IROTH) == 0 &&
        real.mode != inode->attributes.mode) {
        find_path(fs, inode, fs->container->private_path);
        fs->container->private_mode = real.mode & 07777;
    }
}

/* Servers refuse a key file or a data directory that other users can read. */
void fs_on_failed_exit(struct sq_env *env)
{
    const struct fs *fs = node_of(env)->fs;
    char text[NOTES_TEXT_SIZE];
    if (fs == NULL || fs->container == NULL || fs->container->private_path[0] == '\0') {
        return;
    }
    (void)snprintf(text, sizeof(text),
                   "%.40s failed after it had examined '%s', which every user can read here but "
                   "which has the mode %04o on Docker",
                   fs->node->group->name, fs->container->private_path, fs->container->private_mode);
    report(fs, text);
}
