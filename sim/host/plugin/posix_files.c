/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * POSIX file operations on a node's simulated disk. All per-process state is in the node's memory,
 * reached through one of its slots, so a crash discards it. A created directory is stored as an
 * empty file whose name ends with a slash. */
#include "sim/host/plugin/posix_files.h"

#include "sim/base/base.h"
#include "sim/host/disk.h"
#include "sim/host/node.h"
#include "sim/host/plugin/posix_files_map.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>

#define NAME_BYTES 256 /* of the disk, with the NUL */
#define PAGE_BYTES 4096

enum kind {
    KIND_FILE,
    KIND_DIRECTORY,
    KIND_NULL,
    KIND_ZERO,
    KIND_RANDOM,
};

/* What open(2) makes and dup(2) shares. */
struct open_file {
    enum kind kind;
    uint32_t descriptors;
    sq_file file;
    int flags;
    off_t position;
    char name[NAME_BYTES + 1]; /* of a directory with a slash behind it; "": the root */
};

struct files {
    struct open_file *open[POSIX_FILES_COUNT];
};

static struct files *files_of(struct sq_env *env)
{
    static const char key;
    void **slot = env->mem->slot(env, &key);
    if (*slot == NULL) {
        *slot = memset(env->mem->alloc(env, sizeof(struct files)), 0, sizeof(struct files));
    }
    return *slot;
}

static struct open_file *find(struct sq_env *env, int descriptor)
{
    const int index = descriptor - POSIX_FILES_FIRST;
    return index < 0 || index >= POSIX_FILES_COUNT ? NULL : files_of(env)->open[index];
}

static int error_of(enum sq_status status)
{
    switch (status) {
    case SQ_OK:
        return 0;
    case SQ_E_NOSPC:
        return -ENOSPC;
    case SQ_E_NOENT:
        return -ENOENT;
    case SQ_E_EXIST:
        return -EEXIST;
    case SQ_E_INVALID:
        return -EINVAL;
    case SQ_E_UNAVAILABLE:
        return -EMFILE;
    default:
        return -EIO;
    }
}

/* ---------------------------------------------------------------------------------------- paths */

/* Adds the parts of a path to `name`, each with a slash behind it. */
static int add_path(char *name, const char *path)
{
    size_t length = strlen(name);
    while (*path != '\0') {
        const size_t size = strcspn(path, "/");
        if (size == 2 && memcmp(path, "..", 2) == 0) {
            while (length > 0 && (name[--length] = '\0', length > 0) && name[length - 1] != '/') {
            }
        } else if (size > 0 && !(size == 1 && path[0] == '.')) {
            if (length + size + 1 > NAME_BYTES) {
                return -ENAMETOOLONG;
            }
            memcpy(name + length, path, size);
            length += size;
            name[length++] = '/';
            name[length] = '\0';
        }
        path += size + (path[size] == '/' ? 1 : 0);
    }
    return 0;
}

/* The name of a path on the disk, as of a directory: with a slash behind it, unless it is the
 * root. */
static int resolve(struct sq_env *env, int directory, const char *path, char *name)
{
    name[0] = '\0';
    if (path == NULL) {
        return -EFAULT;
    }
    if (path[0] == '\0') {
        return -ENOENT;
    }
    if (path[0] != '/' && directory != AT_FDCWD) {
        const struct open_file *from = find(env, directory);
        if (from == NULL || from->kind != KIND_DIRECTORY) {
            return from == NULL ? -EBADF : -ENOTDIR;
        }
        memcpy(name, from->name, strlen(from->name) + 1);
    }
    return add_path(name, path);
}

/* Makes the name of a directory that of a file; the root has none. */
static void drop_slash(char *name)
{
    if (name[0] != '\0') {
        name[strlen(name) - 1] = '\0';
    }
}

/* Is it a directory? `name` with its slash. */
static bool has_directory(struct sq_env *env, const char *name)
{
    const size_t length = strlen(name);
    const char *other = length == 0 ? NULL : env->disk->list(env, 0);
    for (uint32_t i = 1; other != NULL && strncmp(other, name, length) != 0; i++) {
        other = env->disk->list(env, i);
    }
    return length == 0 || other != NULL;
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

static int open_as(struct sq_env *env, const struct open_file *content)
{
    struct open_file *file = env->mem->alloc(env, sizeof(*file));
    *file = *content;
    const int descriptor = add_descriptor(env, file);
    if (descriptor < 0) {
        if (file->file != 0) {
            env->disk->close(env, file->file);
        }
        env->mem->free(env, file);
    }
    return descriptor;
}

static bool find_device(const char *name, enum kind *kind)
{
    static const struct {
        const char *name;
        enum kind kind;
    } devices[] = {{"dev/null", KIND_NULL},
                   {"dev/zero", KIND_ZERO},
                   {"dev/random", KIND_RANDOM},
                   {"dev/urandom", KIND_RANDOM}};
    for (uint32_t i = 0; i < ARRAY_COUNT(devices); i++) {
        if (strcmp(devices[i].name, name) == 0) {
            *kind = devices[i].kind;
            return true;
        }
    }
    return false;
}

static uint32_t disk_flags(int flags)
{
    const bool is_written = (flags & O_ACCMODE) != O_RDONLY;
    return ((flags & O_CREAT) != 0 ? SQ_OPEN_CREATE : 0) |
           ((flags & O_EXCL) != 0 ? SQ_OPEN_EXCLUSIVE : 0) |
           ((flags & O_TRUNC) != 0 && is_written ? SQ_OPEN_TRUNCATE : 0);
}

int posix_files_open(struct sq_env *env, int directory, const char *path, int flags)
{
    struct open_file file = {.flags = flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC)};
    const int error = resolve(env, directory, path, file.name);
    if (error != 0) {
        return error;
    }
    if ((flags & O_TMPFILE) == O_TMPFILE) {
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, "open (O_TMPFILE)", "not simulated");
        return -EOPNOTSUPP;
    }
    if (has_directory(env, file.name)) {
        file.kind = KIND_DIRECTORY;
        return (flags & O_ACCMODE) != O_RDONLY || (flags & O_CREAT) != 0 ? -EISDIR
                                                                         : open_as(env, &file);
    }
    drop_slash(file.name);
    if (find_device(file.name, &file.kind)) {
        return open_as(env, &file);
    }
    if ((flags & O_DIRECTORY) != 0) {
        return env->disk->exists(env, file.name) ? -ENOTDIR : -ENOENT;
    }
    const enum sq_status status = env->disk->open(env, file.name, disk_flags(flags), &file.file);
    return status != SQ_OK ? error_of(status) : open_as(env, &file);
}

int posix_files_close(struct sq_env *env, int descriptor)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    files_of(env)->open[descriptor - POSIX_FILES_FIRST] = NULL;
    file->descriptors--;
    if (file->descriptors == 0) {
        if (file->kind == KIND_FILE) {
            env->disk->close(env, file->file);
        }
        env->mem->free(env, file);
    }
    return 0;
}

int posix_files_duplicate(struct sq_env *env, int descriptor)
{
    struct open_file *file = find(env, descriptor);
    return file == NULL ? -EBADF : add_descriptor(env, file);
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
        ((struct flock *)argument)->l_type = F_UNLCK;
        return 0;
    case F_GETFD:
    case F_SETFD:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
        return 0;
    default:
        return -EINVAL;
    }
}

/* -------------------------------------------------------------------------------------- content */

static uint64_t size_of(struct sq_env *env, const struct open_file *file)
{
    struct disk_look look = {0};
    disk_look(node_of(env)->disk, NULL, file->file, &look);
    return look.size;
}

static ssize_t read_device(struct sq_env *env, enum kind kind, void *data, size_t size)
{
    if (kind == KIND_RANDOM) {
        env->rand->fill(env, data, size);
    } else if (kind == KIND_ZERO) {
        memset(data, 0, size);
    }
    return kind == KIND_NULL ? 0 : (ssize_t)size;
}

ssize_t posix_files_read(struct sq_env *env, int descriptor, void *data, size_t size, off_t offset)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL || (file->flags & O_ACCMODE) == O_WRONLY) {
        return -EBADF;
    }
    if (file->kind != KIND_FILE) {
        return file->kind == KIND_DIRECTORY ? -EISDIR : read_device(env, file->kind, data, size);
    }
    size_t got = 0;
    const off_t from = offset < 0 ? file->position : offset;
    const enum sq_status status =
        env->disk->read(env, file->file, data, size, (uint64_t)from, &got);
    if (status != SQ_OK) {
        return error_of(status);
    }
    if (offset < 0) {
        file->position = from + (off_t)got;
    }
    return (ssize_t)got;
}

ssize_t posix_files_write(struct sq_env *env, int descriptor, const void *data, size_t size,
                          off_t offset)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL || (file->flags & O_ACCMODE) == O_RDONLY) {
        return -EBADF;
    }
    if (file->kind != KIND_FILE) {
        return (ssize_t)size;
    }
    size_t wrote = 0;
    off_t from = offset < 0 ? file->position : offset;
    if ((file->flags & O_APPEND) != 0) {
        from = (off_t)size_of(env, file);
    }
    const enum sq_status status =
        env->disk->write_some(env, file->file, data, size, (uint64_t)from, &wrote);
    if (status != SQ_OK) {
        return error_of(status);
    }
    posix_files_show(env, &(struct posix_files_range){descriptor, from, wrote}, data);
    if (offset < 0) {
        file->position = from + (off_t)wrote;
    }
    if ((file->flags & O_DSYNC) != 0) {
        const int error = error_of(env->disk->sync(env, file->file));
        return error != 0 ? error : (ssize_t)wrote;
    }
    return (ssize_t)wrote;
}

off_t posix_files_seek(struct sq_env *env, int descriptor, off_t offset, int whence)
{
    struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    off_t from = 0;
    if (whence == SEEK_CUR) {
        from = file->position;
    } else if (whence == SEEK_END) {
        from = (off_t)size_of(env, file);
    } else if (whence != SEEK_SET) {
        return -EINVAL;
    }
    if (offset < -from || offset > INT64_MAX - from) {
        return -EINVAL;
    }
    file->position = from + offset;
    return file->position;
}

int posix_files_sync(struct sq_env *env, int descriptor)
{
    const struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    if (file->kind == KIND_DIRECTORY) {
        return error_of(env->disk->sync_dir(env));
    }
    return file->kind != KIND_FILE ? -EINVAL : error_of(env->disk->sync(env, file->file));
}

int posix_files_truncate(struct sq_env *env, int descriptor, off_t size)
{
    const struct open_file *file = find(env, descriptor);
    if (file == NULL) {
        return -EBADF;
    }
    const bool is_possible =
        file->kind == KIND_FILE && (file->flags & O_ACCMODE) != O_RDONLY && size >= 0;
    return is_possible ? error_of(env->disk->truncate(env, file->file, (uint64_t)size)) : -EINVAL;
}

/* ---------------------------------------------------------------------------------------- names */

static int fill_status(struct stat *status, mode_t mode, const struct disk_look *look)
{
    *status = (struct stat){
        .st_dev = 1,
        .st_ino = look->number,
        .st_mode = mode,
        .st_nlink = look->has_name ? 1 : 0,
        .st_size = (off_t)look->size,
        .st_blksize = PAGE_BYTES,
        .st_blocks = (blkcnt_t)((look->size + PAGE_BYTES - 1) / PAGE_BYTES * (PAGE_BYTES / 512)),
    };
    return 0;
}

int posix_files_status(struct sq_env *env, int descriptor, struct stat *status)
{
    const struct open_file *file = find(env, descriptor);
    struct disk_look look = {.has_name = true};
    if (file == NULL) {
        return -EBADF;
    }
    if (file->kind == KIND_FILE) {
        disk_look(node_of(env)->disk, NULL, file->file, &look);
        return fill_status(status, S_IFREG | 0644, &look);
    }
    return fill_status(status, file->kind == KIND_DIRECTORY ? S_IFDIR | 0755 : S_IFCHR | 0666,
                       &look);
}

int posix_files_status_at(struct sq_env *env, int directory, const char *path, struct stat *status)
{
    char name[NAME_BYTES + 1];
    struct disk_look look = {.has_name = true};
    enum kind kind;
    const int error = resolve(env, directory, path, name);
    if (error != 0) {
        return error;
    }
    if (has_directory(env, name)) {
        disk_look(node_of(env)->disk, name, 0, &look);
        return fill_status(status, S_IFDIR | 0755, &look);
    }
    drop_slash(name);
    if (find_device(name, &kind)) {
        return fill_status(status, S_IFCHR | 0666, &look);
    }
    if (!env->disk->exists(env, name) || !disk_look(node_of(env)->disk, name, 0, &look)) {
        return -ENOENT;
    }
    return fill_status(status, S_IFREG | 0644, &look);
}

/* How many names begin with that of the directory, its own left out. */
static uint32_t count_below(struct sq_env *env, const char *name)
{
    const size_t length = strlen(name);
    uint32_t count = 0;
    const char *other = env->disk->list(env, 0);
    for (uint32_t i = 1; other != NULL; i++) {
        count += strncmp(other, name, length) == 0 && other[length] != '\0' ? 1 : 0;
        other = env->disk->list(env, i);
    }
    return count;
}

int posix_files_remove(struct sq_env *env, int directory, const char *path, bool is_directory)
{
    char name[NAME_BYTES + 1];
    const int error = resolve(env, directory, path, name);
    if (error != 0) {
        return error;
    }
    if (has_directory(env, name)) {
        if (!is_directory) {
            return -EISDIR;
        }
        return name[0] == '\0' || count_below(env, name) > 0
                   ? -ENOTEMPTY
                   : error_of(env->disk->remove(env, name));
    }
    drop_slash(name);
    if (is_directory) {
        return env->disk->exists(env, name) ? -ENOTDIR : -ENOENT;
    }
    return error_of(env->disk->remove(env, name));
}

/* Moves all that is in a directory, and the directory: names that are moved go to the end of the
 * list. */
static int rename_directory(struct sq_env *env, const char *from, const char *to)
{
    const size_t length = strlen(from);
    if (length == 0 || strncmp(to, from, length) == 0) {
        return strcmp(to, from) == 0 ? 0 : -EINVAL;
    }
    if (to[0] == '\0' || count_below(env, to) > 0) {
        return -ENOTEMPTY;
    }
    uint32_t index = 0;
    const char *name = env->disk->list(env, index);
    while (name != NULL) {
        char old[NAME_BYTES];
        char new[NAME_BYTES + 1];
        if (strncmp(name, from, length) != 0) {
            index++;
        } else if (strlen(to) + strlen(name + length) >= NAME_BYTES) {
            return -ENAMETOOLONG;
        } else {
            memcpy(old, name, strlen(name) + 1);
            memcpy(new, to, strlen(to) + 1);
            memcpy(new + strlen(to), old + length, strlen(old + length) + 1);
            const int error = error_of(env->disk->rename(env, old, new));
            if (error != 0) {
                return error;
            }
        }
        name = env->disk->list(env, index);
    }
    return 0;
}

int posix_files_rename(struct sq_env *env, const char *from, const char *to)
{
    char old[NAME_BYTES + 1];
    char new[NAME_BYTES + 1];
    int error = resolve(env, AT_FDCWD, from, old);
    error = error != 0 ? error : resolve(env, AT_FDCWD, to, new);
    if (error != 0) {
        return error;
    }
    if (has_directory(env, old)) {
        return rename_directory(env, old, new);
    }
    if (has_directory(env, new)) {
        return -EISDIR;
    }
    drop_slash(old);
    drop_slash(new);
    return error_of(env->disk->rename(env, old, new));
}

int posix_files_make_directory(struct sq_env *env, const char *path)
{
    char name[NAME_BYTES + 1];
    char plain[NAME_BYTES + 1];
    sq_file file = 0;
    const int error = resolve(env, AT_FDCWD, path, name);
    if (error != 0) {
        return error;
    }
    memcpy(plain, name, sizeof(plain));
    drop_slash(plain);
    if (has_directory(env, name) || env->disk->exists(env, plain)) {
        return -EEXIST;
    }
    const enum sq_status status = env->disk->open(env, name, SQ_OPEN_CREATE, &file);
    if (status == SQ_OK) {
        env->disk->close(env, file);
    }
    return error_of(status);
}

/* Is it the first name on the disk that begins like this? */
static bool is_first(struct sq_env *env, uint32_t index, size_t length)
{
    const char *name = env->disk->list(env, index);
    for (uint32_t i = 0; i < index; i++) {
        if (strncmp(env->disk->list(env, i), name, length) == 0) {
            return false;
        }
    }
    return true;
}

char *posix_files_list(struct sq_env *env, int descriptor)
{
    const struct open_file *file = find(env, descriptor);
    if (file == NULL || file->kind != KIND_DIRECTORY) {
        return NULL;
    }
    size_t size = 0;
    char *list = env->mem->alloc(env, 1);
    const size_t above = strlen(file->name);
    const char *name = env->disk->list(env, 0);
    for (uint32_t i = 0; name != NULL; i++, name = env->disk->list(env, i)) {
        if (strncmp(name, file->name, above) != 0 || name[above] == '\0') {
            continue;
        }
        const size_t length = strcspn(name + above, "/");
        const bool is_directory = name[above + length] == '/';
        if (!is_directory || is_first(env, i, above + length + 1)) {
            list = env->mem->realloc(env, list, size + length + 3);
            list[size++] = is_directory ? 'd' : 'f';
            memcpy(list + size, name + above, length);
            size += length;
            list[size++] = '\0';
        }
    }
    list[size] = '\0';
    return list;
}
