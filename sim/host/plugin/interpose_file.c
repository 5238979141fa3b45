/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed file calls, defined in the executable like those of interpose.c. While a plugin's node
 * code runs they go to the node's disk (posix_files.h), otherwise to the operating system. The
 * value of a descriptor shows which of the two it belongs to. Calls on names and metadata are
 * in interpose_path.c, streams and directories in interpose_stream.c. */
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/posix_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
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
char *call_getcwd(char *path, size_t size) AS(getcwd);
int call_mkstemp(char *path) AS(mkstemp);
void *call_mmap(void *address, size_t size, int protection, int flags, int descriptor, off_t offset)
    AS(mmap);
int call_munmap(void *address, size_t size) AS(munmap);
void *call_mremap(void *address, size_t size, size_t new_size, int flags, void *new_address)
    AS(mremap);
int call_msync(void *address, size_t size, int flags) AS(msync);
ssize_t call_preadv(int descriptor, const struct iovec *parts, int count, off_t offset) AS(preadv);
ssize_t call_pwritev(int descriptor, const struct iovec *parts, int count, off_t offset)
    AS(pwritev);
ssize_t call_pwritev2(int descriptor, const struct iovec *parts, int count, off_t offset, int flags)
    AS(pwritev2);
int call_syncfs(int descriptor) AS(syncfs);
void call_sync(void) AS(sync);
int call_fallocate(int descriptor, int mode, off_t offset, off_t size) AS(fallocate);
ssize_t call_copy_file_range(int from, off_t *offset, int to, off_t *to_offset, size_t size,
                             unsigned flags) AS(copy_file_range);
ssize_t call_sendfile(int to, int from, off_t *offset, size_t size) AS(sendfile);
/* GCC substitutes these functions for the calls above under -D_FORTIFY_SOURCE. */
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
ALSO(fallocate64, fallocate);
ALSO(sendfile64, sendfile);
ALSO(preadv64, preadv);
ALSO(pwritev64, pwritev);
ALSO(pwritev64v2, pwritev2);
ALSO(mkstemp64, mkstemp);
ALSO(mmap64, mmap);
ALSO(__open64_2, __open_2);
ALSO(__openat64_2, __openat_2);
ALSO(__pread64_chk, __pread_chk);

/* ---------------------------------------------------------------------------------- descriptors */

static int open_any(int directory, const char *path, int flags, mode_t mode)
{
    struct sq_env *env = node_hosted();
    return env == NULL
               ? (int)syscall(SYS_openat, directory, path, flags, mode)
               : (int)posix_files_result(posix_files_open(env, directory, path, flags, mode));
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
                       : (int)posix_files_result(posix_files_close(env, descriptor));
}

int call_dup(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_dup, descriptor)
                       : (int)posix_files_result(posix_files_duplicate(env, descriptor));
}

int call_fcntl(int descriptor, int command, ...)
{
    va_list arguments;
    va_start(arguments, command);
    const uintptr_t argument = va_arg(arguments, uintptr_t);
    va_end(arguments);
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL
               ? (int)syscall(SYS_fcntl, descriptor, command, argument)
               : (int)posix_files_result(posix_files_control(env, descriptor, command, argument));
}

/* -------------------------------------------------------------------------------------- content */

static uint32_t write_flags(int flags)
{
    return ((flags & RWF_DSYNC) != 0 ? O_DSYNC : 0) | ((flags & RWF_SYNC) != 0 ? O_SYNC : 0) |
           ((flags & RWF_APPEND) != 0 ? O_APPEND : 0);
}

int call_flock(int descriptor, int operation)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    return env == NULL ? (int)syscall(SYS_flock, descriptor, operation)
                       : (int)posix_files_result(posix_files_lock(env, descriptor, operation));
}

ssize_t call_read(int descriptor, void *data, size_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_read, descriptor, data, size);
    }
    const struct iovec part = {(void *)(uintptr_t)data, size};
    const struct fs_call call = {.op = FS_READ, .offset = FS_AT_POSITION};
    return posix_files_result(posix_files_transfer(env, descriptor, &part, 1, call));
}

ssize_t call_pread(int descriptor, void *data, size_t size, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pread64, descriptor, data, size, offset);
    }
    const struct iovec part = {(void *)(uintptr_t)data, size};
    const struct fs_call call = {.op = FS_READ, .offset = offset};
    return posix_files_result(offset < 0 ? -EINVAL
                                         : posix_files_transfer(env, descriptor, &part, 1, call));
}

ssize_t call_readv(int descriptor, const struct iovec *parts, int count)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_readv, descriptor, parts, count);
    }
    const struct fs_call call = {.op = FS_READ, .offset = FS_AT_POSITION};
    return posix_files_result(posix_files_transfer(env, descriptor, parts, count, call));
}

ssize_t call_preadv(int descriptor, const struct iovec *parts, int count, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_preadv, descriptor, parts, count, offset, 0);
    }
    const struct fs_call call = {.op = FS_READ, .offset = offset};
    return posix_files_result(
        offset < 0 ? -EINVAL : posix_files_transfer(env, descriptor, parts, count, call));
}

ssize_t call_write(int descriptor, const void *data, size_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_write, descriptor, data, size);
    }
    const struct iovec part = {(void *)(uintptr_t)data, size};
    const struct fs_call call = {.op = FS_WRITE, .offset = FS_AT_POSITION};
    return posix_files_result(posix_files_transfer(env, descriptor, &part, 1, call));
}

ssize_t call_pwrite(int descriptor, const void *data, size_t size, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pwrite64, descriptor, data, size, offset);
    }
    const struct iovec part = {(void *)(uintptr_t)data, size};
    const struct fs_call call = {.op = FS_WRITE, .offset = offset};
    return posix_files_result(offset < 0 ? -EINVAL
                                         : posix_files_transfer(env, descriptor, &part, 1, call));
}

ssize_t call_writev(int descriptor, const struct iovec *parts, int count)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_writev, descriptor, parts, count);
    }
    const struct fs_call call = {.op = FS_WRITE, .offset = FS_AT_POSITION};
    return posix_files_result(posix_files_transfer(env, descriptor, parts, count, call));
}

ssize_t call_pwritev(int descriptor, const struct iovec *parts, int count, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pwritev, descriptor, parts, count, offset, 0);
    }
    const struct fs_call call = {.op = FS_WRITE, .offset = offset};
    return posix_files_result(
        offset < 0 ? -EINVAL : posix_files_transfer(env, descriptor, parts, count, call));
}

ssize_t call_pwritev2(int descriptor, const struct iovec *parts, int count, off_t offset, int flags)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_pwritev2, descriptor, parts, count, offset, 0, flags);
    }
    const struct fs_call call = {.op = FS_WRITE, .offset = offset, .flags = write_flags(flags)};
    return posix_files_result(posix_files_transfer(env, descriptor, parts, count, call));
}

off_t call_lseek(int descriptor, off_t offset, int whence)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (off_t)syscall(SYS_lseek, descriptor, offset, whence);
    }
    const struct fs_call call = {.op = FS_SEEK, .offset = offset, .flags = (uint32_t)whence};
    return (off_t)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_fsync(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_fsync, descriptor);
    }
    const struct fs_call call = {.op = FS_SYNC};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_fdatasync(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_fdatasync, descriptor);
    }
    const struct fs_call call = {.op = FS_SYNC, .flags = O_DSYNC};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_syncfs(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_syncfs, descriptor);
    }
    const struct fs_call call = {.op = FS_SYNC_ALL};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

void call_sync(void)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        (void)syscall(SYS_sync);
    } else {
        posix_files_call(env, AT_FDCWD, (struct fs_call){.op = FS_SYNC_ALL});
    }
}

int call_ftruncate(int descriptor, off_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_ftruncate, descriptor, size);
    }
    const struct fs_call call = {.op = FS_TRUNCATE, .size = size};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_truncate(const char *path, off_t size)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return (int)syscall(SYS_truncate, path, size);
    }
    const struct fs_call call = {.op = FS_TRUNCATE, .path = path, .size = size};
    return (int)posix_files_result(posix_files_call(env, AT_FDCWD, call));
}

int call_fallocate(int descriptor, int mode, off_t offset, off_t size)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (int)syscall(SYS_fallocate, descriptor, mode, offset, size);
    }
    const struct fs_call call = {
        .op = FS_ALLOCATE, .flags = (uint32_t)mode, .offset = offset, .size = size};
    return (int)posix_files_result(posix_files_call(env, descriptor, call));
}

int call_posix_fallocate(int descriptor, off_t offset, off_t size)
{
    return fallocate(descriptor, 0, offset, size) == 0 ? 0 : errno;
}

int call_posix_fadvise(int descriptor, off_t offset, off_t size, int advice)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_fadvise64, descriptor, offset, size, advice) == 0 ? 0 : errno;
    }
    const struct fs_call call = {
        .op = FS_ADVISE, .flags = (uint32_t)advice, .offset = offset, .size = size};
    return advice == POSIX_FADV_DONTNEED ? (int)-posix_files_call(env, descriptor, call) : 0;
}

ssize_t call_copy_file_range(int from, off_t *offset, int to, off_t *to_offset, size_t size,
                             unsigned flags)
{
    struct sq_env *env = posix_files_has(from) ? node_hosted() : NULL;
    if (env == NULL) {
        return syscall(SYS_copy_file_range, from, offset, to, to_offset, size, flags);
    }
    const struct fs_call call = {.op = FS_COPY,
                                 .offset = offset != NULL ? *offset : FS_AT_POSITION,
                                 .other_offset = to_offset != NULL ? *to_offset : FS_AT_POSITION,
                                 .size = size < INT64_MAX ? (int64_t)size : INT64_MAX};
    const int both[] = {from, to};
    const ssize_t copied =
        posix_files_result(flags != 0 ? -EINVAL : posix_files_call_both(env, both, call));
    if (copied > 0 && offset != NULL) {
        *offset += copied;
    }
    if (copied > 0 && to_offset != NULL) {
        *to_offset += copied;
    }
    return copied;
}

ssize_t call_sendfile(int to, int from, off_t *offset, size_t size)
{
    return posix_files_has(from) ? copy_file_range(from, offset, to, NULL, size, 0)
                                 : syscall(SYS_sendfile, to, from, offset, size);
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
    char whole[FS_PATH_SIZE];
    const struct fs_call call = {.op = FS_PATH,
                                 .data = whole,
                                 .size = path == NULL || size > sizeof(whole) ? FS_PATH_SIZE
                                                                              : (int64_t)size};
    const long length = posix_files_result(posix_files_call(node_hosted(), AT_FDCWD, call));
    return length < 0 ? NULL : path == NULL ? strdup(whole) : memcpy(path, whole, (size_t)length);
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

/* --------------------------------------------------------------------------------------- memory */

void *call_mmap(void *address, size_t size, int protection, int flags, int descriptor, off_t offset)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return (void *)syscall(SYS_mmap, address, size, protection, flags, descriptor, offset);
    }
    const struct fs_call call = {.op = FS_MAP,
                                 .flags = (uint32_t)flags,
                                 .mode = (uint32_t)protection,
                                 .offset = offset,
                                 .size = (int64_t)size};
    const int error =
        (flags & MAP_FIXED) != 0 ? -EINVAL : posix_files_map(env, descriptor, call, &address);
    return posix_files_result(error) != 0 ? MAP_FAILED : address;
}

int call_munmap(void *address, size_t size)
{
    struct sq_env *env = node_hosted();
    const int result = env == NULL ? 1 : fs_view_unmap(env, address, size);
    return result == 1 ? (int)syscall(SYS_munmap, address, size) : (int)posix_files_result(result);
}

int call_msync(void *address, size_t size, int flags)
{
    struct sq_env *env = node_hosted();
    const int result = env == NULL ? 1 : fs_view_sync(env, address, size, flags);
    return result == 1 ? (int)syscall(SYS_msync, address, size, flags)
                       : (int)posix_files_result(result);
}

/* A simulated file gets a new mapping instead, as if the kernel had found no room. */
void *call_mremap(void *address, size_t size, size_t new_size, int flags, void *new_address)
{
    const struct node *node = node_hosted() == NULL ? NULL : node_current();
    if (node != NULL && heap_has(&node->heap, address)) {
        errno = ENOMEM;
        return MAP_FAILED;
    }
    return (void *)syscall(SYS_mremap, address, size, new_size, flags, new_address);
}
