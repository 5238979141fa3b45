/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed file calls, defined in the executable like those of interpose.c. While a plugin's node
 * code runs they go to the node's disk (posix_files.h), otherwise to the operating system. The
 * value of a descriptor shows which of the two it belongs to. Streams and directories are in
 * interpose_stream.c. */
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/posix_files.h"
#include "sim/host/plugin/posix_files_map.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

int call_open(const char *path, int flags, ...) AS(open);
int call_openat(int directory, const char *path, int flags, ...) AS(openat);
int call_creat(const char *path, mode_t mode) AS(creat);
int call_close(int descriptor) AS(close);
int call_dup(int descriptor) AS(dup);
ssize_t call_read(int descriptor, void *data, size_t size) AS(read);
ssize_t call_write(int descriptor, const void *data, size_t size) AS(write);
ssize_t call_pread(int descriptor, void *data, size_t size, off_t offset) AS(pread);
ssize_t call_pwrite(int descriptor, const void *data, size_t size, off_t offset) AS(pwrite);
ssize_t call_readv(int descriptor, const struct iovec *parts, int count) AS(readv);
ssize_t call_writev(int descriptor, const struct iovec *parts, int count) AS(writev);
off_t call_lseek(int descriptor, off_t offset, int whence) AS(lseek);
int call_fsync(int descriptor) AS(fsync);
int call_fdatasync(int descriptor) AS(fdatasync);
int call_ftruncate(int descriptor, off_t size) AS(ftruncate);
int call_truncate(const char *path, off_t size) AS(truncate);
int call_posix_fallocate(int descriptor, off_t offset, off_t size) AS(posix_fallocate);
int call_posix_fadvise(int descriptor, off_t offset, off_t size, int advice) AS(posix_fadvise);
int call_fcntl(int descriptor, int command, ...) AS(fcntl);
int call_flock(int descriptor, int operation) AS(flock);
int call_fstat(int descriptor, struct stat *status) AS(fstat);
int call_stat(const char *restrict path, struct stat *restrict status) AS(stat);
int call_lstat(const char *restrict path, struct stat *restrict status) AS(lstat);
int call_fstatat(int directory, const char *restrict path, struct stat *restrict status, int flags)
    AS(fstatat);
int call_access(const char *path, int mode) AS(access);
int call_unlink(const char *path) AS(unlink);
int call_unlinkat(int directory, const char *path, int flags) AS(unlinkat);
int call_remove(const char *path) AS(remove);
int call_rmdir(const char *path) AS(rmdir);
int call_rename(const char *from, const char *to) AS(rename);
int call_mkdir(const char *path, mode_t mode) AS(mkdir);
ssize_t call_readlink(const char *restrict path, char *restrict target, size_t size) AS(readlink);
char *call_getcwd(char *path, size_t size) AS(getcwd);
int call_mkstemp(char *path) AS(mkstemp);
int call_chmod(const char *path, mode_t mode) AS(chmod);
int call_fchmod(int descriptor, mode_t mode) AS(fchmod);
int call_fchown(int descriptor, uid_t owner, gid_t group) AS(fchown);
int call_utimes(const char *path, const struct timeval *times) AS(utimes);
int call_futimens(int descriptor, const struct timespec *times) AS(futimens);
void *call_mmap(void *address, size_t size, int protection, int flags, int descriptor, off_t offset)
    AS(mmap);
int call_munmap(void *address, size_t size) AS(munmap);
void *call_mremap(void *address, size_t size, size_t new_size, int flags, void *new_address)
    AS(mremap);
int call_msync(void *address, size_t size, int flags) AS(msync);
/* What GCC makes of the calls above with -D_FORTIFY_SOURCE. */
int call_open_2(const char *path, int flags) AS(__open_2);
int call_openat_2(int directory, const char *path, int flags) AS(__openat_2);
ssize_t call_read_chk(int descriptor, void *data, size_t size, size_t room) AS(__read_chk);
ssize_t call_pread_chk(int descriptor, void *data, size_t size, off_t offset, size_t room)
    AS(__pread_chk);

ALSO(open64, open);
ALSO(openat64, openat);
ALSO(creat64, creat);
ALSO(pread64, pread);
ALSO(pwrite64, pwrite);
ALSO(lseek64, lseek);
ALSO(ftruncate64, ftruncate);
ALSO(truncate64, truncate);
ALSO(posix_fallocate64, posix_fallocate);
ALSO(posix_fadvise64, posix_fadvise);
ALSO(fcntl64, fcntl);
ALSO(fstat64, fstat);
ALSO(stat64, stat);
ALSO(lstat64, lstat);
ALSO(fstatat64, fstatat);
ALSO(mkstemp64, mkstemp);
ALSO(mmap64, mmap);
ALSO(__open64_2, __open_2);
ALSO(__openat64_2, __openat_2);
ALSO(__pread64_chk, __pread_chk);

/* What posix_files.h returned, as the C library says it. */
static long say(long result)
{
    if (result < 0) {
        errno = (int)-result;
        return -1;
    }
    return result;
}

/* ---------------------------------------------------------------------------------- descriptors */

static int open_any(int directory, const char *path, int flags, mode_t mode)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_openat, directory, path, flags, mode)
                       : (int)say(posix_files_open(env, directory, path, flags));
}

int call_open(const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    const mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return open_any(AT_FDCWD, path, flags, mode);
}

int call_openat(int directory, const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    const mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return open_any(directory, path, flags, mode);
}

int call_creat(const char *path, mode_t mode)
{
    return open_any(AT_FDCWD, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

int call_open_2(const char *path, int flags)
{
    return open_any(AT_FDCWD, path, flags, 0);
}

int call_openat_2(int directory, const char *path, int flags)
{
    return open_any(directory, path, flags, 0);
}

int call_close(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_close, descriptor)
                       : (int)say(posix_files_close(env, descriptor));
}

int call_dup(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_dup, descriptor)
                       : (int)say(posix_files_duplicate(env, descriptor));
}

int call_fcntl(int descriptor, int command, ...)
{
    va_list arguments;
    va_start(arguments, command);
    const uintptr_t argument = va_arg(arguments, uintptr_t);
    va_end(arguments);
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_fcntl, descriptor, command, argument)
                       : (int)say(posix_files_control(env, descriptor, command, argument));
}

int call_flock(int descriptor, int operation)
{
    return posix_files_has(descriptor) ? 0 : (int)syscall(SYS_flock, descriptor, operation);
}

/* -------------------------------------------------------------------------------------- content */

ssize_t call_read(int descriptor, void *data, size_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? syscall(SYS_read, descriptor, data, size)
                       : say(posix_files_read(env, descriptor, data, size, -1));
}

ssize_t call_write(int descriptor, const void *data, size_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? syscall(SYS_write, descriptor, data, size)
                       : say(posix_files_write(env, descriptor, data, size, -1));
}

ssize_t call_pread(int descriptor, void *data, size_t size, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pread64, descriptor, data, size, offset);
    }
    return say(offset < 0 ? -EINVAL : posix_files_read(env, descriptor, data, size, offset));
}

ssize_t call_pwrite(int descriptor, const void *data, size_t size, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pwrite64, descriptor, data, size, offset);
    }
    return say(offset < 0 ? -EINVAL : posix_files_write(env, descriptor, data, size, offset));
}

ssize_t call_read_chk(int descriptor, void *data, size_t size, size_t room)
{
    if (size > room) {
        abort();
    }
    return read(descriptor, data, size);
}

ssize_t call_pread_chk(int descriptor, void *data, size_t size, off_t offset, size_t room)
{
    if (size > room) {
        abort();
    }
    return pread(descriptor, data, size, offset);
}

/* One part after the other, until one is not done wholly. */
ssize_t call_readv(int descriptor, const struct iovec *parts, int count)
{
    ssize_t sum = 0;
    if (!posix_files_has(descriptor)) {
        return syscall(SYS_readv, descriptor, parts, count);
    }
    for (int i = 0; i < count; i++) {
        const ssize_t got = read(descriptor, parts[i].iov_base, parts[i].iov_len);
        if (got < 0) {
            return sum > 0 ? sum : -1;
        }
        sum += got;
        if ((size_t)got < parts[i].iov_len) {
            break;
        }
    }
    return sum;
}

ssize_t call_writev(int descriptor, const struct iovec *parts, int count)
{
    ssize_t sum = 0;
    if (!posix_files_has(descriptor)) {
        return syscall(SYS_writev, descriptor, parts, count);
    }
    for (int i = 0; i < count; i++) {
        const ssize_t wrote = write(descriptor, parts[i].iov_base, parts[i].iov_len);
        if (wrote < 0) {
            return sum > 0 ? sum : -1;
        }
        sum += wrote;
        if ((size_t)wrote < parts[i].iov_len) {
            break;
        }
    }
    return sum;
}

off_t call_lseek(int descriptor, off_t offset, int whence)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? syscall(SYS_lseek, descriptor, offset, whence)
                       : say(posix_files_seek(env, descriptor, offset, whence));
}

int call_fsync(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_fsync, descriptor)
                       : (int)say(posix_files_sync(env, descriptor));
}

int call_fdatasync(int descriptor)
{
    return posix_files_has(descriptor) ? fsync(descriptor)
                                       : (int)syscall(SYS_fdatasync, descriptor);
}

int call_ftruncate(int descriptor, off_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_ftruncate, descriptor, size)
                       : (int)say(posix_files_truncate(env, descriptor, size));
}

int call_truncate(const char *path, off_t size)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_truncate, path, size);
    }
    const int descriptor = posix_files_open(env, AT_FDCWD, path, O_WRONLY);
    if (descriptor < 0) {
        return (int)say(descriptor);
    }
    const int result = posix_files_truncate(env, descriptor, size);
    posix_files_close(env, descriptor);
    return (int)say(result);
}

/* Room is not kept for anybody: the file only grows. */
int call_posix_fallocate(int descriptor, off_t offset, off_t size)
{
    struct stat status;
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_fallocate, descriptor, 0, offset, size) == 0 ? 0 : errno;
    }
    const int result = posix_files_status(env, descriptor, &status);
    const bool is_longer = result == 0 && status.st_size < offset + size;
    return is_longer ? -posix_files_truncate(env, descriptor, offset + size) : -result;
}

int call_posix_fadvise(int descriptor, off_t offset, off_t size, int advice)
{
    return posix_files_has(descriptor) ||
                   syscall(SYS_fadvise64, descriptor, offset, size, advice) == 0
               ? 0
               : errno;
}

/* ---------------------------------------------------------------------------------------- names */

int call_fstat(int descriptor, struct stat *status)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_newfstatat, descriptor, "", status, AT_EMPTY_PATH)
                       : (int)say(posix_files_status(env, descriptor, status));
}

int call_fstatat(int directory, const char *restrict path, struct stat *restrict status, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_newfstatat, directory, path, status, flags);
    }
    return (int)say((flags & AT_EMPTY_PATH) != 0 && path[0] == '\0'
                        ? posix_files_status(env, directory, status)
                        : posix_files_status_at(env, directory, path, status));
}

int call_stat(const char *restrict path, struct stat *restrict status)
{
    return fstatat(AT_FDCWD, path, status, 0);
}

int call_lstat(const char *restrict path, struct stat *restrict status)
{
    return fstatat(AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW);
}

int call_access(const char *path, int mode)
{
    struct stat status;
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_faccessat, AT_FDCWD, path, mode)
                       : (int)say(posix_files_status_at(env, AT_FDCWD, path, &status));
}

int call_unlinkat(int directory, const char *path, int flags)
{
    struct sq_env *env = node_hosted();
    return env == NULL
               ? (int)syscall(SYS_unlinkat, directory, path, flags)
               : (int)say(posix_files_remove(env, directory, path, (flags & AT_REMOVEDIR) != 0));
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

int call_rename(const char *from, const char *to)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0)
                       : (int)say(posix_files_rename(env, from, to));
}

int call_mkdir(const char *path, mode_t mode)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? (int)syscall(SYS_mkdirat, AT_FDCWD, path, mode)
                       : (int)say(posix_files_make_directory(env, path));
}

ssize_t call_readlink(const char *restrict path, char *restrict target, size_t size)
{
    struct stat status;
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return syscall(SYS_readlinkat, AT_FDCWD, path, target, size);
    }
    const int result = posix_files_status_at(env, AT_FDCWD, path, &status);
    return say(result == 0 ? -EINVAL : result);
}

char *call_getcwd(char *path, size_t size)
{
    if (node_hosted() == NULL) {
        const size_t room = path == NULL && size == 0 ? 4096 : size;
        char *text = path == NULL ? malloc(room) : path;
        if (text != NULL && syscall(SYS_getcwd, text, room) < 0) {
            if (path == NULL) {
                free(text);
            }
            return NULL;
        }
        return text;
    }
    if (path != NULL && size < 2) {
        errno = ERANGE;
        return NULL;
    }
    return path == NULL ? strdup("/") : memcpy(path, "/", 2);
}

/* mkstemp(3): the last six letters are chosen. */
int call_mkstemp(char *path)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz0123456789";
    const size_t length = strlen(path);
    if (length < 6 || strcmp(path + length - 6, "XXXXXX") != 0) {
        errno = EINVAL;
        return -1;
    }
    for (int attempt = 0; attempt < 1000; attempt++) {
        for (size_t i = length - 6; i < length; i++) {
            uint32_t word = arc4random_uniform(sizeof(letters) - 1);
            path[i] = letters[word];
        }
        const int descriptor = open(path, O_CREAT | O_EXCL | O_RDWR, 0600);
        if (descriptor >= 0 || errno != EEXIST) {
            return descriptor;
        }
    }
    return -1;
}

/* There are no owners, permissions and times. */
int call_chmod(const char *path, mode_t mode)
{
    return node_hosted() == NULL ? (int)syscall(SYS_fchmodat, AT_FDCWD, path, mode)
                                 : access(path, F_OK);
}

int call_fchmod(int descriptor, mode_t mode)
{
    return posix_files_has(descriptor) ? 0 : (int)syscall(SYS_fchmod, descriptor, mode);
}

int call_fchown(int descriptor, uid_t owner, gid_t group)
{
    return posix_files_has(descriptor) ? 0 : (int)syscall(SYS_fchown, descriptor, owner, group);
}

int call_utimes(const char *path, const struct timeval *times)
{
    return node_hosted() == NULL ? REAL(utimes)(path, times) : access(path, F_OK);
}

int call_futimens(int descriptor, const struct timespec *times)
{
    return posix_files_has(descriptor) ? 0 : REAL(futimens)(descriptor, times);
}

/* --------------------------------------------------------------------------------------- memory */

void *call_mmap(void *address, size_t size, int protection, int flags, int descriptor, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (void *)syscall(SYS_mmap, address, size, protection, flags, descriptor, offset);
    }
    const bool is_written_back = (flags & MAP_SHARED) != 0 && (protection & PROT_WRITE) != 0;
    const int error =
        (flags & MAP_FIXED) != 0
            ? -EINVAL
            : posix_files_map(env, &(struct posix_files_range){descriptor, offset, size},
                              is_written_back, &address);
    return say(error) != 0 ? MAP_FAILED : address;
}

int call_munmap(void *address, size_t size)
{
    struct sq_env *env = node_hosted();
    return env != NULL && posix_files_unmap(env, address) ? 0
                                                          : (int)syscall(SYS_munmap, address, size);
}

int call_msync(void *address, size_t size, int flags)
{
    struct sq_env *env = node_hosted();
    const int result =
        env == NULL ? 1 : posix_files_write_back(env, address, (flags & MS_SYNC) != 0);
    return result == 1 ? (int)syscall(SYS_msync, address, size, flags) : (int)say(result);
}

/* A simulated file is mapped anew instead, as where the kernel finds no room. */
void *call_mremap(void *address, size_t size, size_t new_size, int flags, void *new_address)
{
    const struct node *node = node_hosted() == NULL ? NULL : node_current();
    if (node != NULL && heap_has(&node->heap, address)) {
        errno = ENOMEM;
        return MAP_FAILED;
    }
    return (void *)syscall(SYS_mremap, address, size, new_size, flags, new_address);
}
