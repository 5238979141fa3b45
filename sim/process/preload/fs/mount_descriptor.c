/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mount of the descriptions that are no file of the node: pipes, sockets, devices and open
 * system files. Like Linux's pipefs, it has no mount point. Descriptors and the links in /dev/fd
 * lead to it. */
#include "sim/process/preload/fs/system_file.h"

#include <fcntl.h>

static struct shm_description *description_of(const struct path *path)
{
    SHM_ASSERT(path->text == NULL && path->description != NULL);
    return path->description;
}

static long open_descriptor(struct path *path, const struct fs_call *call)
{
    return fd_install(description_of(path), (call->flags & O_CLOEXEC) != 0);
}

static long stat_descriptor(struct path *path, const struct fs_call *call)
{
    struct stat *status = call->data;
    const long error = fd_stat(description_of(path), status);
    if (error == 0 && (call->flags & AT_SYMLINK_NOFOLLOW) != 0 && path_is_descriptor_link(path) &&
        (status->st_dev == SYSTEM_DEVICE || shm->has_image)) {
        file_show_link(status);
    }
    return error;
}

static long readlink_descriptor(struct path *path, const struct fs_call *call)
{
    return REAL(SYS_readlinkat, path->descriptor, ARG(""), ARG(call->data), call->size);
}

/* The metadata of a pipe or socket has no effect. */
static long change_descriptor(struct path *path, const struct fs_call *call)
{
    return path->is_descriptor ? 0
                               : outbox_refuse(REFUSAL_CHANGE, path->given, file_refusal_of(call));
}

static long allow_access(struct path *path, const struct fs_call *call)
{
    (void)path, (void)call;
    return 0;
}

static long enter_descriptor(struct path *path, const struct fs_call *call)
{
    struct stat status;
    (void)call;
    if (fd_stat(description_of(path), &status) != 0 || !S_ISDIR(status.st_mode)) {
        return -ENOTDIR;
    }
    path_enter(path, FS_ROOT);
    return 0;
}

static long refuse_load(struct path *path, const struct fs_call *call)
{
    (void)path, (void)call;
    return -EACCES;
}

static long descend_descriptor(struct path *path, const char *text)
{
    const struct shm_description *description = description_of(path);
    return description->kind == FD_SYSTEM
               ? path_join(path, system_path(description, path->buffer), text)
               : -ENOTDIR;
}

long descriptor_link_target(struct shm_description *description, char name[FS_PATH_SIZE])
{
    struct stat status;
    if (description->kind == FD_DISK) {
        return node_link_target(description->object, name);
    }
    if (description->kind == FD_SYSTEM) {
        return system_path(description, name);
    }
    fd_stat(description, &status);
    char *end = stpcpy(name, S_ISSOCK(status.st_mode)   ? "socket:["
                             : S_ISFIFO(status.st_mode) ? "pipe:["
                                                        : "anon_inode:[");
    return stpcpy(append_decimal(end, status.st_ino), "]") - name;
}

static long name_descriptor(const struct path *path, char name[FS_PATH_SIZE])
{
    return descriptor_link_target(description_of(path), name);
}

const struct mount_ops descriptor_mount_ops = {.handler = {[MOUNT_OPEN] = open_descriptor,
                                                           [MOUNT_STAT] = stat_descriptor,
                                                           [MOUNT_STATFS] = file_statfs_fixed,
                                                           [MOUNT_ACCESS] = allow_access,
                                                           [MOUNT_READLINK] = readlink_descriptor,
                                                           [MOUNT_ENTER] = enter_descriptor,
                                                           [MOUNT_CHANGE] = change_descriptor,
                                                           [MOUNT_SOCKET] = file_refuse_socket,
                                                           [MOUNT_LOAD] = refuse_load},
                                               .descend = descend_descriptor,
                                               .name = name_descriptor};
