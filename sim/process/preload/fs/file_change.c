/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls that change names or metadata. They are refused outside the node's directory. */
#include "sim/process/preload/fs/file_limit.h"

#include <fcntl.h>
#include <sys/time.h>
#include <unistd.h>
#include <utime.h>

#define US_PER_S 1000000

int file_refusal_of(const struct fs_call *call)
{
    return call->op == FS_CHMOD || call->op == FS_CHOWN || call->op == FS_UTIME ? EPERM : EACCES;
}

static long change(long directory, long text, struct fs_call call)
{
    struct path path;
    const long error = path_at(&path, directory, POINTER(const char, text), call.flags);
    return error != 0 ? error : path_call(&path, MOUNT_CHANGE, &call);
}

static long change_descriptor(long descriptor, struct fs_call call)
{
    SHM_ASSERT(call.op == FS_CHMOD || call.op == FS_CHOWN || call.op == FS_UTIME);
    struct path path;
    const long error = path_of_descriptor(&path, descriptor);
    return error != 0 ? error : path_call(&path, MOUNT_CHANGE, &call);
}

long sys_truncate(const long *arg)
{
    struct stat status;
    const bool is_large =
        file_limit_is_exceeded(arg[1]) && sys_stat((const long[]){arg[0], ARG(&status)}) == 0;
    const long error = is_large ? file_limit_resize(&status, arg[1]) : 0;
    return error != 0
               ? error
               : change(AT_FDCWD, arg[0], (struct fs_call){.op = FS_TRUNCATE, .size = arg[1]});
}

/* --------------------------------------------------------------------------------------- names */

long sys_mkdirat(const long *arg)
{
    const struct fs_call call = {.op = FS_MAKE, .mode = S_IFDIR | path_mode(arg[2])};
    return change(arg[0], arg[1], call);
}

long sys_mkdir(const long *arg)
{
    return sys_mkdirat((const long[]){AT_FDCWD, arg[0], arg[1]});
}

long sys_mknodat(const long *arg)
{
    const uint32_t type = (arg[2] & S_IFMT) != 0 ? (uint32_t)arg[2] & S_IFMT : S_IFREG;
    if (type == S_IFDIR || type == S_IFLNK) {
        return type == S_IFDIR ? -EPERM : -EINVAL;
    }
    const struct fs_call call = {.op = FS_MAKE, .mode = type | path_mode(arg[2])};
    return change(arg[0], arg[1], call);
}

long sys_mknod(const long *arg)
{
    return sys_mknodat((const long[]){AT_FDCWD, arg[0], arg[1]});
}

long sys_symlinkat(const long *arg)
{
    const struct fs_call call = {
        .op = FS_MAKE, .mode = S_IFLNK | 0777, .other_path = POINTER(const char, arg[0])};
    if (call.other_path != NULL && strnlen(call.other_path, FS_PATH_SIZE) == FS_PATH_SIZE) {
        return -ENAMETOOLONG;
    }
    return change(arg[1], arg[2], call);
}

long sys_symlink(const long *arg)
{
    return sys_symlinkat((const long[]){arg[0], AT_FDCWD, arg[1]});
}

long sys_unlinkat(const long *arg)
{
    const struct fs_call call = {.op = FS_REMOVE, .flags = (uint32_t)arg[2]};
    return change(arg[0], arg[1], call);
}

long sys_unlink(const long *arg)
{
    return sys_unlinkat((const long[]){AT_FDCWD, arg[0], 0});
}

long sys_rmdir(const long *arg)
{
    return sys_unlinkat((const long[]){AT_FDCWD, arg[0], AT_REMOVEDIR});
}

/* `arg` are those of renameat2(2) and linkat(2). */
static long change_pair(enum fs_op op, const long *arg)
{
    struct path from;
    struct path to;
    const struct fs_call call = {.op = op, .flags = (uint32_t)arg[4]};
    long result = path_at(&from, arg[0], POINTER(const char, arg[1]), op == FS_LINK ? arg[4] : 0);
    result = result != 0 ? result : path_at(&to, arg[2], POINTER(const char, arg[3]), 0);
    return result != 0 ? result : path_call_pair(&from, &to, &call);
}

long sys_renameat2(const long *arg)
{
    return change_pair(FS_RENAME, arg);
}

long sys_renameat(const long *arg)
{
    return change_pair(FS_RENAME, (const long[]){arg[0], arg[1], arg[2], arg[3], 0});
}

long sys_rename(const long *arg)
{
    return change_pair(FS_RENAME, (const long[]){AT_FDCWD, arg[0], AT_FDCWD, arg[1], 0});
}

long sys_linkat(const long *arg)
{
    return change_pair(FS_LINK, arg);
}

long sys_link(const long *arg)
{
    return change_pair(FS_LINK, (const long[]){AT_FDCWD, arg[0], AT_FDCWD, arg[1], 0});
}

/* -------------------------------------------------------------------------------- Unix sockets */

long file_refuse_socket(struct path *, const struct fs_call *)
{
    return -EXDEV;
}

/* A host creates directories such as /run/mysqld at boot, and a node does not. A socket in such a
 * missing directory has only a name, as on a read-only mount. */
static long allow_missing_run_directory(const char *text, long error)
{
    const bool is_in_run = strncmp(text, "/run/", strlen("/run/")) == 0 ||
                           strncmp(text, "/var/run/", strlen("/var/run/")) == 0;
    return error == -ENOENT && is_in_run && !shm->has_image ? -EXDEV : error;
}

long file_find_socket(const char *text, uint64_t *inode)
{
    struct path path;
    long error = path_at(&path, AT_FDCWD, text, 0);
    error = error != 0 ? error : path_call(&path, MOUNT_SOCKET, &(struct fs_call){.op = FS_STAT});
    if (error != 0) {
        return allow_missing_run_directory(text, error);
    }
    const struct stat *status = file_data();
    const bool is_socket = S_ISSOCK(status->st_mode);
    *inode = status->st_ino;
    error = path_call(&path, MOUNT_ACCESS, &(struct fs_call){.op = FS_ACCESS, .mode = W_OK});
    return error == -EACCES ? error : is_socket ? 0 : -ECONNREFUSED;
}

/* A read-only mount gets no file for a socket, but its directory must exist. A path that ends with
 * a slash names that directory. */
static long check_directory(const char *text)
{
    char directory[SHM_UNIX_NAME + sizeof("/.")];
    struct path path;
    struct stat status;
    const char *slash = strrchr(text, '/');
    SHM_ASSERT(strlen(text) <= SHM_UNIX_NAME);
    stpcpy(mempcpy(directory, text, slash != NULL ? (size_t)(slash + 1 - text) : 0), ".");
    long error = path_at(&path, AT_FDCWD, directory, 0);
    error = error != 0
                ? error
                : path_call(&path, MOUNT_STAT, &(struct fs_call){.op = FS_STAT, .data = &status});
    return error != 0 ? error : slash != NULL && slash[1] == '\0' ? -EEXIST : -EXDEV;
}

long file_make_socket(const char *text, uint64_t *inode)
{
    struct path path;
    const struct fs_call call = {.op = FS_MAKE, .mode = S_IFSOCK | path_mode(0777)};
    long error = path_at(&path, AT_FDCWD, text, 0);
    error = error != 0 ? error : path_call(&path, MOUNT_SOCKET, &call);
    error = error != 0 ? error : path_call(&path, MOUNT_SOCKET, &(struct fs_call){.op = FS_STAT});
    if (error == 0) {
        *inode = ((const struct stat *)file_data())->st_ino;
    }
    return error == -EXDEV ? check_directory(text) : allow_missing_run_directory(text, error);
}

/* ---------------------------------------------------------------------------- modes and owners */

long sys_fchmodat2(const long *arg)
{
    const struct fs_call call = {
        .op = FS_CHMOD, .mode = (uint32_t)arg[2], .flags = (uint32_t)arg[3]};
    return change(arg[0], arg[1], call);
}

long sys_fchmodat(const long *arg)
{
    return sys_fchmodat2((const long[]){arg[0], arg[1], arg[2], 0});
}

long sys_chmod(const long *arg)
{
    return sys_fchmodat2((const long[]){AT_FDCWD, arg[0], arg[1], 0});
}

long sys_fchmod(const long *arg)
{
    return change_descriptor(arg[0], (struct fs_call){.op = FS_CHMOD, .mode = (uint32_t)arg[1]});
}

long sys_fchownat(const long *arg)
{
    const struct fs_call call = {.op = FS_CHOWN,
                                 .user = (uint32_t)arg[2],
                                 .group = (uint32_t)arg[3],
                                 .flags = (uint32_t)arg[4]};
    return change(arg[0], arg[1], call);
}

long sys_chown(const long *arg)
{
    return sys_fchownat((const long[]){AT_FDCWD, arg[0], arg[1], arg[2], 0});
}

long sys_lchown(const long *arg)
{
    return sys_fchownat((const long[]){AT_FDCWD, arg[0], arg[1], arg[2], AT_SYMLINK_NOFOLLOW});
}

long sys_fchown(const long *arg)
{
    const struct fs_call call = {
        .op = FS_CHOWN, .user = (uint32_t)arg[1], .group = (uint32_t)arg[2]};
    return change_descriptor(arg[0], call);
}

/* --------------------------------------------------------------------------------------- times */

long sys_utimensat(const long *arg)
{
    static const struct timespec now[] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
    const struct fs_call call = {.op = FS_UTIME, .flags = (uint32_t)arg[3]};
    memcpy(file_data(), arg[2] != 0 ? POINTER(const void, arg[2]) : now, sizeof(now));
    return arg[1] == 0 && (int)arg[0] != AT_FDCWD ? change_descriptor(arg[0], call)
                                                  : change(arg[0], arg[1], call);
}

long sys_futimesat(const long *arg)
{
    const struct timeval *given = POINTER(const struct timeval, arg[2]);
    struct timespec times[2];
    for (int i = 0; given != NULL && i < 2; i++) {
        if (given[i].tv_usec < 0 || given[i].tv_usec >= US_PER_S) {
            return -EINVAL;
        }
        times[i] = (struct timespec){given[i].tv_sec, given[i].tv_usec * NS_PER_US};
    }
    return sys_utimensat((const long[]){arg[0], arg[1], given != NULL ? ARG(times) : 0, 0});
}

long sys_utimes(const long *arg)
{
    return sys_futimesat((const long[]){AT_FDCWD, arg[0], arg[1]});
}

long sys_utime(const long *arg)
{
    const struct utimbuf *given = POINTER(const struct utimbuf, arg[1]);
    if (given == NULL) {
        return sys_utimensat((const long[]){AT_FDCWD, arg[0], 0, 0});
    }
    const struct timespec times[] = {{given->actime, 0}, {given->modtime, 0}};
    return sys_utimensat((const long[]){AT_FDCWD, arg[0], ARG(times), 0});
}
