/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed calls on names and metadata. See interpose_file.c. */
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/posix_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

int call_fstatat(int directory, const char *restrict path, struct stat *restrict status, int flags)
    AS(fstatat);
int call_fstat(int descriptor, struct stat *status) AS(fstat);
int call_stat(const char *restrict path, struct stat *restrict status) AS(stat);
int call_lstat(const char *restrict path, struct stat *restrict status) AS(lstat);
int call_statfs(const char *path, struct statfs *status) AS(statfs);
int call_fstatfs(int descriptor, struct statfs *status) AS(fstatfs);
int call_access(const char *path, int mode) AS(access);
int call_faccessat(int directory, const char *path, int mode, int flags) AS(faccessat);
ssize_t call_readlinkat(int directory, const char *restrict path, char *restrict target,
                        size_t size) AS(readlinkat);
ssize_t call_readlink(const char *restrict path, char *restrict target, size_t size) AS(readlink);
int call_unlinkat(int directory, const char *path, int flags) AS(unlinkat);
int call_unlink(const char *path) AS(unlink);
int call_rmdir(const char *path) AS(rmdir);
int call_remove(const char *path) AS(remove);
int call_renameat2(int directory, const char *from, int to_directory, const char *to,
                   unsigned flags) AS(renameat2);
int call_renameat(int directory, const char *from, int to_directory, const char *to) AS(renameat);
int call_rename(const char *from, const char *to) AS(rename);
int call_linkat(int directory, const char *from, int to_directory, const char *to, int flags)
    AS(linkat);
int call_link(const char *from, const char *to) AS(link);
int call_symlinkat(const char *target, int directory, const char *path) AS(symlinkat);
int call_symlink(const char *target, const char *path) AS(symlink);
int call_mkdirat(int directory, const char *path, mode_t mode) AS(mkdirat);
int call_mkdir(const char *path, mode_t mode) AS(mkdir);
int call_fchmodat(int directory, const char *path, mode_t mode, int flags) AS(fchmodat);
int call_chmod(const char *path, mode_t mode) AS(chmod);
int call_fchmod(int descriptor, mode_t mode) AS(fchmod);
int call_fchown(int descriptor, uid_t owner, gid_t group) AS(fchown);
int call_fchownat(int directory, const char *path, uid_t owner, gid_t group, int flags)
    AS(fchownat);
int call_chown(const char *path, uid_t owner, gid_t group) AS(chown);
int call_utimensat(int directory, const char *path, const struct timespec *times, int flags)
    AS(utimensat);
int call_futimens(int descriptor, const struct timespec *times) AS(futimens);
int call_utimes(const char *path, const struct timeval *times) AS(utimes);
int call_chdir(const char *path) AS(chdir);
int call_fchdir(int descriptor) AS(fchdir);
mode_t call_umask(mode_t mask) AS(umask);

ALSO(fstat64, fstat);
ALSO(stat64, stat);
ALSO(lstat64, lstat);
ALSO(fstatat64, fstatat);
ALSO(statfs64, statfs);
ALSO(fstatfs64, fstatfs);

int call_fstatat(int directory, const char *restrict path, struct stat *restrict status, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_newfstatat, directory, path, status, flags);
    }
    const struct fs_call call = {
        .op = FS_STAT, .path = path, .data = status, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_fstat(int descriptor, struct stat *status)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_newfstatat, descriptor, "", status, AT_EMPTY_PATH);
    }
    const struct fs_call call = {.op = FS_STAT, .data = status};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_stat(const char *restrict path, struct stat *restrict status)
{
    return fstatat(AT_FDCWD, path, status, 0);
}

int call_lstat(const char *restrict path, struct stat *restrict status)
{
    return fstatat(AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW);
}

int call_statfs(const char *path, struct statfs *status)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(statfs)(path, status);
    }
    const struct fs_call call = {.op = FS_STATFS, .path = path, .data = status};
    return (int)posix_files_result(posix_files_call(env, AT_FDCWD, call));
}

int call_fstatfs(int descriptor, struct statfs *status)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(fstatfs)(descriptor, status);
    }
    const struct fs_call call = {.op = FS_STATFS, .data = status};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_access(const char *path, int mode)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_faccessat, AT_FDCWD, path, mode);
    }
    const struct fs_call call = {.op = FS_ACCESS, .path = path, .mode = (uint32_t)mode};
    return (int)posix_files_result(posix_files_call(env, AT_FDCWD, call));
}

int call_faccessat(int directory, const char *path, int mode, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(faccessat)(directory, path, mode, flags);
    }
    const struct fs_call call = {
        .op = FS_ACCESS, .path = path, .mode = (uint32_t)mode, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

ssize_t call_readlinkat(int directory, const char *restrict path, char *restrict target,
                        size_t size)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (ssize_t)syscall(SYS_readlinkat, directory, path, target, size);
    }
    const struct fs_call call = {
        .op = FS_READLINK, .path = path, .data = target, .size = (int64_t)size};
    return (ssize_t)posix_files_result(posix_files_call(env, directory, call));
}

ssize_t call_readlink(const char *restrict path, char *restrict target, size_t size)
{
    return readlinkat(AT_FDCWD, path, target, size);
}

int call_unlinkat(int directory, const char *path, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_unlinkat, directory, path, flags);
    }
    const struct fs_call call = {.op = FS_REMOVE, .path = path, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_unlink(const char *path)
{
    return unlinkat(AT_FDCWD, path, 0);
}

int call_rmdir(const char *path)
{
    return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

int call_remove(const char *path)
{
    return unlink(path) == 0 || (errno == EISDIR && rmdir(path) == 0) ? 0 : -1;
}

int call_renameat2(int directory, const char *from, int to_directory, const char *to,
                   unsigned flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_renameat2, directory, from, to_directory, to, flags);
    }
    const struct fs_call call = {.op = FS_RENAME, .path = from, .other_path = to, .flags = flags};
    return (int)posix_files_result(
        posix_files_call_both(env, (const int[]){directory, to_directory}, call));
}

int call_renameat(int directory, const char *from, int to_directory, const char *to)
{
    return renameat2(directory, from, to_directory, to, 0);
}

int call_rename(const char *from, const char *to)
{
    return renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int call_linkat(int directory, const char *from, int to_directory, const char *to, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(linkat)(directory, from, to_directory, to, flags);
    }
    const struct fs_call call = {
        .op = FS_LINK, .path = from, .other_path = to, .flags = (uint32_t)flags};
    return (int)posix_files_result(
        posix_files_call_both(env, (const int[]){directory, to_directory}, call));
}

int call_link(const char *from, const char *to)
{
    return linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int call_symlinkat(const char *target, int directory, const char *path)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(symlinkat)(target, directory, path);
    }
    const struct fs_call call = {
        .op = FS_MAKE, .path = path, .other_path = target, .mode = S_IFLNK | 0777};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_symlink(const char *target, const char *path)
{
    return symlinkat(target, AT_FDCWD, path);
}

int call_mkdirat(int directory, const char *path, mode_t mode)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_mkdirat, directory, path, mode);
    }
    const struct fs_call call = {.op = FS_MAKE, .path = path, .mode = S_IFDIR | (mode & 07777)};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_mkdir(const char *path, mode_t mode)
{
    return mkdirat(AT_FDCWD, path, mode);
}

int call_fchmodat(int directory, const char *path, mode_t mode, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(fchmodat)(directory, path, mode, flags);
    }
    const struct fs_call call = {
        .op = FS_CHMOD, .path = path, .mode = mode, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_chmod(const char *path, mode_t mode)
{
    return fchmodat(AT_FDCWD, path, mode, 0);
}

int call_fchmod(int descriptor, mode_t mode)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(fchmod)(descriptor, mode);
    }
    const struct fs_call call = {.op = FS_CHMOD, .mode = mode};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_fchown(int descriptor, uid_t owner, gid_t group)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(fchown)(descriptor, owner, group);
    }
    const struct fs_call call = {.op = FS_CHOWN, .user = owner, .group = group};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_fchownat(int directory, const char *path, uid_t owner, gid_t group, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(fchownat)(directory, path, owner, group, flags);
    }
    const struct fs_call call = {
        .op = FS_CHOWN, .path = path, .user = owner, .group = group, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_chown(const char *path, uid_t owner, gid_t group)
{
    return fchownat(AT_FDCWD, path, owner, group, 0);
}

int call_utimensat(int directory, const char *path, const struct timespec *times, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(utimensat)(directory, path, times, flags);
    }
    const struct fs_call call = {
        .op = FS_UTIME, .path = path, .data = (void *)(uintptr_t)times, .flags = (uint32_t)flags};
    return (int)posix_files_result(posix_files_call(env, directory, call));
}

int call_futimens(int descriptor, const struct timespec *times)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(futimens)(descriptor, times);
    }
    const struct fs_call call = {.op = FS_UTIME, .data = (void *)(uintptr_t)times};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_utimes(const char *path, const struct timeval *times)
{
    struct timespec exact[2];
    for (int i = 0; times != NULL && i < 2; i++) {
        exact[i] = (struct timespec){times[i].tv_sec, times[i].tv_usec * 1000};
    }
    return utimensat(AT_FDCWD, path, times != NULL ? exact : NULL, 0);
}

int call_chdir(const char *path)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_chdir, path)
                       : (int)posix_files_result(posix_files_enter(env, AT_FDCWD, path));
}

int call_fchdir(int descriptor)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_fchdir, descriptor)
                       : (int)posix_files_result(posix_files_enter(env, descriptor, NULL));
}

mode_t call_umask(mode_t mask)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (mode_t)syscall(SYS_umask, mask) : posix_files_umask(env, mask);
}
