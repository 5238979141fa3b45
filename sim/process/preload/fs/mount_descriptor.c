/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mount of the descriptions that are no file of the node: pipes, sockets, devices and open
 * system files. Like Linux's pipefs, it has no mount point. Descriptors and the links in /dev/fd
 * lead to it. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/system_file.h"

#include <fcntl.h>
#include <unistd.h>

static struct shm_description *description_of(const struct path *path)
{
    SHM_ASSERT(path->text == NULL && path->description != NULL);
    return path->description;
}

/* The pipe of a container's standard output or error. NULL: the path leads to something else. */
static struct shm_container_pipe *pipe_of(const struct path *path)
{
    const struct shm_description *description = description_of(path);
    for (size_t i = 0; i < 2 && description->kind == FD_LOG && description->state[1] == 0; i++) {
        if (shm->has_image && shm->container.pipes[i].description == fd_index(description)) {
            return &shm->container.pipes[i];
        }
    }
    return NULL;
}

/* A process that has changed its user can write to its output, but cannot open it again. */
static long check_pipe(const struct path *path, uint32_t wanted)
{
    const struct shm_container_pipe *pipe = pipe_of(path);
    if (pipe == NULL || credentials_can(CAP_DAC_OVERRIDE)) {
        return 0;
    }
    const struct credentials caller = credentials_self();
    const bool is_in_group = caller.group == pipe->group ||
                             privileges_have_group(&own_process()->user.privileges, pipe->group);
    const uint32_t allowed = pipe->mode >> (caller.user == pipe->user ? 6 : is_in_group ? 3 : 0);
    return (allowed & wanted) == wanted ? 0 : -EACCES;
}

static long change_pipe(struct shm_container_pipe *pipe, const struct fs_call *call)
{
    const bool is_owner = credentials_self().user == pipe->user;
    const uint32_t user =
        call->op == FS_CHOWN && call->user != UINT32_MAX ? call->user : pipe->user;
    if (!(is_owner && user == pipe->user) &&
        !credentials_can(call->op == FS_CHOWN ? CAP_CHOWN : CAP_FOWNER)) {
        return -EPERM;
    }
    pipe->user = user;
    pipe->group = call->op == FS_CHOWN && call->group != UINT32_MAX ? call->group : pipe->group;
    pipe->mode = call->op == FS_CHMOD ? call->mode & 07777 : pipe->mode;
    return 0;
}

static long open_descriptor(struct path *path, const struct fs_call *call)
{
    const uint32_t access = call->flags & O_ACCMODE;
    const uint32_t wanted = (access != O_WRONLY ? R_OK : 0) | (access != O_RDONLY ? W_OK : 0);
    const long error = (call->flags & O_PATH) != 0 ? 0 : check_pipe(path, wanted);
    return error != 0 ? error : fd_install(description_of(path), (call->flags & O_CLOEXEC) != 0);
}

static long stat_descriptor(struct path *path, const struct fs_call *call)
{
    struct stat *status = call->data;
    const long error = fd_stat(description_of(path), status);
    if (error == 0 && (call->flags & AT_SYMLINK_NOFOLLOW) != 0 && path_is_descriptor_link(path) &&
        (status->st_dev == SYSTEM_DEVICE || shm->has_image)) {
        file_show_link(status);
        return 0;
    }
    const struct shm_container_pipe *pipe = pipe_of(path);
    if (pipe != NULL) {
        status->st_mode = S_IFIFO | pipe->mode;
        status->st_uid = pipe->user;
        status->st_gid = pipe->group;
    }
    return error;
}

static long readlink_descriptor(struct path *path, const struct fs_call *call)
{
    return REAL(SYS_readlinkat, path->descriptor, ARG(""), ARG(call->data), call->size);
}

/* The metadata of other pipes and of sockets has no effect. */
static long change_descriptor(struct path *path, const struct fs_call *call)
{
    if (pipe_of(path) != NULL && (call->op == FS_CHMOD || call->op == FS_CHOWN)) {
        return change_pipe(pipe_of(path), call);
    }
    return path->is_descriptor ? 0
                               : outbox_refuse(REFUSAL_CHANGE, path->given, file_refusal_of(call));
}

static long access_descriptor(struct path *path, const struct fs_call *call)
{
    return path->description != NULL ? check_pipe(path, call->mode) : 0;
}

static long enter_descriptor(struct path *path, const struct fs_call *)
{
    struct stat status;
    if (fd_stat(description_of(path), &status) != 0 || !S_ISDIR(status.st_mode)) {
        return -ENOTDIR;
    }
    path_enter(path, FS_ROOT);
    return 0;
}

static long refuse_load(struct path *, const struct fs_call *)
{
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
                                                           [MOUNT_ACCESS] = access_descriptor,
                                                           [MOUNT_READLINK] = readlink_descriptor,
                                                           [MOUNT_ENTER] = enter_descriptor,
                                                           [MOUNT_CHANGE] = change_descriptor,
                                                           [MOUNT_SOCKET] = file_refuse_socket,
                                                           [MOUNT_LOAD] = refuse_load},
                                               .descend = descend_descriptor,
                                               .name = name_descriptor};
