/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * All state is in the node's memory, reached through one of its slots, so a crash discards it. */
#include "sim/host/plugin/posix_files.h"

#include "sim/host/program/assertions.h"
#include "sim/host/node.h"
#include "sim/host/plugin/wait_queue.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdckdint.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#define PAGE_BYTES 4096

enum kind {
    KIND_DISK,
    KIND_NULL,
    KIND_ZERO,
    KIND_RANDOM,
    KIND_ASSERTIONS,
};

/* An open file description, which open(2) creates and dup(2) shares. */
struct open_file {
    enum kind kind;
    uint32_t descriptors;
    uint32_t file; /* the description in the file system */
    int flags;
    char *line; /* KIND_ASSERTIONS: the incomplete line, or NULL */
    size_t line_size;
};

struct files {
    uint32_t directory; /* the working directory */
    mode_t umask;
    struct open_file *open[POSIX_FILES_COUNT];
};

static struct files *files_of(struct sq_env *env)
{
    static const char key;
    void **slot = env->mem->slot(env, &key);
    if (*slot == NULL) {
        struct files *files = env->mem->alloc(env, sizeof(*files));
        memset(files, 0, sizeof(*files));
        files->umask = 022;
        *slot = files;
        fs_mount(env, &(struct fs_options){.root_mode = 0755, .makes_parents = true});
    }
    return *slot;
}

static struct open_file *find(struct sq_env *env, int descriptor)
{
    const bool is_ours =
        posix_files_has(descriptor) && descriptor < POSIX_FILES_FIRST + POSIX_FILES_COUNT;
    return is_ours ? files_of(env)->open[descriptor - POSIX_FILES_FIRST] : NULL;
}

long posix_files_result(int64_t result)
{
    if (result < 0) {
        errno = (int)-result;
        return -1;
    }
    return result;
}

/* ---------------------------------------------------------------------------------------- calls */

static enum kind kind_of(const char *path)
{
    return path == NULL                         ? KIND_DISK
           : strcmp(path, "/dev/null") == 0     ? KIND_NULL
           : strcmp(path, "/dev/zero") == 0     ? KIND_ZERO
           : strcmp(path, "/dev/random") == 0   ? KIND_RANDOM
           : strcmp(path, "/dev/urandom") == 0  ? KIND_RANDOM
           : strcmp(path, ASSERTIONS_PATH) == 0 ? KIND_ASSERTIONS
                                                : KIND_DISK;
}

/* Finds the description in which a path starts. Returns 0, 1 for a device, or -errno. */
static int resolve(struct sq_env *env, int at, const char *path, uint32_t *file)
{
    *file = files_of(env)->directory;
    if (kind_of(path) != KIND_DISK) {
        return 1;
    }
    if (at == AT_FDCWD || (path != NULL && path[0] == '/')) {
        return 0;
    }
    const struct open_file *open = find(env, at);
    if (open == NULL) {
        return -EBADF;
    }
    *file = open->file;
    return open->kind == KIND_DISK ? 0 : path != NULL && path[0] != '\0' ? -ENOTDIR : 1;
}

static int call_device(const struct fs_call *call)
{
    if (call->op == FS_STAT) {
        *(struct stat *)call->data =
            (struct stat){.st_mode = S_IFCHR | 0666, .st_nlink = 1, .st_blksize = PAGE_BYTES};
    }
    const bool succeeds = call->op == FS_STAT || call->op == FS_ACCESS || call->op == FS_SEEK ||
                          call->op == FS_FLOCK || call->op == FS_LOCK;
    return succeeds ? 0 : -EINVAL;
}

int64_t posix_files_call_both(struct sq_env *env, const int at[2], struct fs_call call)
{
    env_step(env);
    int error = resolve(env, at[0], call.path, &call.file);
    if (error == 0 && call.op != FS_MAKE) {
        error = resolve(env, at[1], call.other_path, &call.other_file);
    }
    if (error != 0) {
        /* The SDKs truncate their file or set its mode, and give up if that fails. */
        const struct open_file *file = find(env, at[0]);
        const bool is_ignored =
            file != NULL && file->kind == KIND_ASSERTIONS &&
            (call.op == FS_CHMOD || call.op == FS_TRUNCATE || call.op == FS_SYNC);
        return error < 0 ? error : is_ignored ? 0 : call_device(&call);
    }
    if (call.op == FS_OPEN || (call.op == FS_MAKE && !S_ISLNK(call.mode))) {
        call.mode &= ~files_of(env)->umask;
    } else if (call.op == FS_COPY) {
        call.flags = (uint32_t)find(env, at[1])->flags & (O_APPEND | O_SYNC);
    }
    return fs_call(env, &call);
}

int64_t posix_files_call(struct sq_env *env, int at, struct fs_call call)
{
    return posix_files_call_both(env, (const int[]){at, AT_FDCWD}, call);
}

int posix_files_enter(struct sq_env *env, int directory, const char *path)
{
    const int64_t file =
        posix_files_call(env, directory, (struct fs_call){.op = FS_ENTER, .path = path});
    if (file < 0) {
        return (int)file;
    }
    fs_call(env, &(struct fs_call){.op = FS_CLOSE, .file = files_of(env)->directory});
    files_of(env)->directory = (uint32_t)file;
    return 0;
}

mode_t posix_files_umask(struct sq_env *env, mode_t mask)
{
    const mode_t before = files_of(env)->umask;
    files_of(env)->umask = mask & 0777;
    return before;
}

int posix_files_map(struct sq_env *env, int descriptor, struct fs_call call, void **address)
{
    const int error = resolve(env, descriptor, NULL, &call.file);
    return error == 0 ? fs_view_map(env, &call, address) : error < 0 ? error : -ENODEV;
}

/* ---------------------------------------------------------------------------------- descriptors */

static int add_descriptor(struct sq_env *env, struct open_file *file)
{
    struct files *files = files_of(env);
    for (int i = 0; i < POSIX_FILES_COUNT; i++) {
        if (files->open[i] == NULL) {
            files->open[i] = file;
            file->descriptors++;
            return POSIX_FILES_FIRST + i;
        }
    }
    return -EMFILE;
}

static void release(struct sq_env *env, struct open_file *file)
{
    if (file->line_size > 0) {
        assertions_read_line(env, file->line);
    }
    env->mem->free(env, file->line);
    fs_call(env, &(struct fs_call){.op = FS_CLOSE, .file = file->file});
    env->mem->free(env, file);
}

int posix_files_open(struct sq_env *env, int directory, const char *path, int flags, mode_t mode)
{
    const struct fs_call call = {
        .op = FS_OPEN, .path = path, .flags = (uint32_t)flags, .mode = mode};
    const enum kind kind = kind_of(path);
    const int64_t opened = path == NULL        ? -EFAULT
                           : kind == KIND_DISK ? posix_files_call(env, directory, call)
                                               : FS_ROOT;
    if (opened < 0) {
        return (int)opened;
    }
    struct open_file *file = env->mem->alloc(env, sizeof(*file));
    *file = (struct open_file){.kind = kind,
                               .file = (uint32_t)opened,
                               .flags = flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC)};
    const int descriptor = add_descriptor(env, file);
    if (descriptor < 0) {
        release(env, file);
    }
    return descriptor;
}

int posix_files_close(struct sq_env *env, int descriptor)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    files_of(env)->open[descriptor - POSIX_FILES_FIRST] = NULL;
    fs_call(env, &(struct fs_call){.op = FS_UNLOCK, .file = file->file, .process = getpid()});
    if (--file->descriptors == 0) {
        release(env, file);
    }
    wait_queue_wake(env, files_of(env), INT_MAX);
    return 0;
}

int posix_files_duplicate(struct sq_env *env, int descriptor)
{
    struct open_file *file = find(env, descriptor);
    return file == NULL ? -EBADF : add_descriptor(env, file);
}

/* Any lock request may release a lock, so each one that ends wakes the waiting threads. */
static int request_lock(struct sq_env *env, int descriptor, struct fs_call call, bool waits)
{
    call.process = getpid();
    call.thread = env->fiber->self(env);
    int64_t result = posix_files_call(env, descriptor, call);
    wait_queue_wake(env, files_of(env), INT_MAX);
    while (result == -EAGAIN && waits) {
        wait_queue_wait(env, files_of(env), WAIT_QUEUE_FOR_EVER);
        result = posix_files_call(env, descriptor, call);
    }
    wait_queue_wake(env, files_of(env), INT_MAX);
    return (int)result;
}

int posix_files_lock(struct sq_env *env, int descriptor, int operation)
{
    return request_lock(env, descriptor,
                        (struct fs_call){.op = FS_FLOCK, .flags = (uint32_t)operation},
                        (operation & LOCK_NB) == 0);
}

int posix_files_control(struct sq_env *env, int descriptor, int command, uintptr_t argument)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
        return add_descriptor(env, file);
    case F_GETFL:
        return file->flags;
    case F_SETFL:
        file->flags = (file->flags & ~O_APPEND) | ((int)argument & O_APPEND);
        return 0;
    case F_GETLK:
    case F_OFD_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
        return request_lock(
            env, descriptor,
            (struct fs_call){.op = FS_LOCK, .flags = (uint32_t)command, .data = (void *)argument},
            command == F_SETLKW || command == F_OFD_SETLKW);
    case F_GETFD:
    case F_SETFD:
        return 0;
    default:
        return -EINVAL;
    }
}

/* -------------------------------------------------------------------------------------- content */

static void write_assertions(struct sq_env *env, struct open_file *file, const char *data,
                             size_t size)
{
    while (size > 0) {
        const char *end = memchr(data, '\n', size);
        const size_t length = end != NULL ? (size_t)(end - data) : size;
        file->line = env->mem->realloc(env, file->line, file->line_size + length + 1);
        memcpy(file->line + file->line_size, data, length);
        file->line_size += length;
        file->line[file->line_size] = '\0';
        if (end == NULL) {
            return;
        }
        file->line_size = 0;
        assertions_read_line(env, file->line);
        data += length + 1;
        size -= length + 1;
    }
}

static ssize_t transfer(struct sq_env *env, struct open_file *file, struct fs_call *call)
{
    if (file->kind == KIND_DISK) {
        call->file = file->file;
        call->flags |= (uint32_t)file->flags & (O_APPEND | O_SYNC | O_DIRECT);
        return fs_call(env, call);
    }
    if ((file->flags & O_ACCMODE) == (call->op == FS_READ ? O_WRONLY : O_RDONLY)) {
        return -EBADF;
    }
    if (file->kind == KIND_ASSERTIONS) {
        const int64_t size = call->op == FS_WRITE ? call->size : 0;
        write_assertions(env, file, call->data, (size_t)size);
        return size;
    }
    if (call->op == FS_READ && file->kind == KIND_RANDOM) {
        env->rand->fill(env, call->data, (size_t)call->size);
    } else if (call->op == FS_READ && file->kind == KIND_ZERO) {
        memset(call->data, 0, (size_t)call->size);
    }
    return call->op == FS_READ && file->kind == KIND_NULL ? 0 : call->size;
}

/* Several parts go through one buffer, so that they are one operation. */
ssize_t posix_files_transfer(struct sq_env *env, int descriptor, const struct iovec *parts,
                             int count, struct fs_call call)
{
    struct open_file *file = find(env, descriptor);
    env_step(env);
    if (file == NULL || count < 0 || count > IOV_MAX) {
        return file == NULL ? -EBADF : -EINVAL;
    }
    for (int i = 0; i < count; i++) {
        if (ckd_add(&call.size, call.size, parts[i].iov_len)) {
            return -EINVAL;
        }
    }
    if (count == 1) {
        call.data = parts[0].iov_base;
        return transfer(env, file, &call);
    }
    char *buffer = env->mem->alloc(env, (size_t)call.size);
    size_t at = 0;
    for (int i = 0; call.op == FS_WRITE && i < count; i++) {
        if (parts[i].iov_len > 0) {
            memcpy(buffer + at, parts[i].iov_base, parts[i].iov_len);
        }
        at += parts[i].iov_len;
    }
    call.data = buffer;
    const ssize_t result = transfer(env, file, &call);
    for (int i = 0; call.op == FS_READ && (ssize_t)at < result; i++) {
        const size_t rest = (size_t)result - at;
        if (parts[i].iov_len > 0) {
            memcpy(parts[i].iov_base, buffer + at,
                   parts[i].iov_len < rest ? parts[i].iov_len : rest);
        }
        at += parts[i].iov_len;
    }
    env->mem->free(env, buffer);
    return result;
}
