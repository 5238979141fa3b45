/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposed stdio streams (fopen and related calls) and directories of a plugin's node.
 * fopencookie wraps a simulated descriptor in a FILE, so the C library still buffers, and unflushed
 * data is lost with the process. See also interpose_file.c.
 *
 * A C library stream outlives the simulated process that opened it, and the library may flush or
 * close it at any time. So each stream has a unique number, and each process lists its own streams.
 * Output to a stream that the running process does not list is discarded. */
#include "sim/base/base.h"
#include "sim/host/program/assertions.h"
#include "sim/host/node.h"
#include "sim/host/plugin/interpose.h"
#include "sim/host/plugin/posix_files.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

FILE *call_fopen(const char *restrict path, const char *restrict mode) AS(fopen);
FILE *call_fdopen(int descriptor, const char *mode) AS(fdopen);
FILE *call_tmpfile(void) AS(tmpfile);
int call_fileno(FILE *stream) AS(fileno);
DIR *call_opendir(const char *path) AS(opendir);
DIR *call_fdopendir(int descriptor) AS(fdopendir);
struct dirent *call_readdir(DIR *directory) AS(readdir);
void call_rewinddir(DIR *directory) AS(rewinddir);
int call_dirfd(DIR *directory) AS(dirfd);
int call_closedir(DIR *directory) AS(closedir);
void *call_dlopen(const char *path, int flags) AS(dlopen);

ALSO(fopen64, fopen);
ALSO(tmpfile64, tmpfile);
ALSO(fileno_unlocked, fileno);
ALSO(readdir64, readdir);

void *interpose_find(const char *name)
{
    void *symbol = dlsym(RTLD_NEXT, name);
    ASSERT(symbol != NULL);
    return symbol;
}

/* -------------------------------------------------------------------------------------- streams */

struct stream {
    struct stream *next;
    uint64_t number;
    int descriptor;
};

static struct stream **first_stream(struct sq_env *env)
{
    static const char key;
    return (struct stream **)env->mem->slot(env, &key);
}

/* Returns the slot of the stream, or NULL if it does not belong to the running process. */
static struct stream **find_stream(const void *cookie)
{
    struct sq_env *env = node_hosted();
    struct stream **at = env == NULL ? NULL : first_stream(env);
    while (at != NULL && *at != NULL && (*at)->number != (uintptr_t)cookie) {
        at = &(*at)->next;
    }
    return at == NULL || *at == NULL ? NULL : at;
}

static ssize_t read_stream(void *cookie, char *data, size_t size)
{
    struct stream **stream = find_stream(cookie);
    return stream == NULL ? 0 : read((*stream)->descriptor, data, size);
}

static ssize_t write_stream(void *cookie, const char *data, size_t size)
{
    struct stream **stream = find_stream(cookie);
    size_t done = stream == NULL ? size : 0;
    while (done < size) {
        const ssize_t wrote = write((*stream)->descriptor, data + done, size - done);
        if (wrote <= 0) {
            break;
        }
        done += (size_t)wrote;
    }
    return (ssize_t)done;
}

static int seek_stream(void *cookie, off64_t *offset, int whence)
{
    struct stream **stream = find_stream(cookie);
    const off_t position = stream == NULL ? -1 : lseek((*stream)->descriptor, *offset, whence);
    *offset = position;
    return position < 0 ? -1 : 0;
}

static int close_stream(void *cookie)
{
    struct stream **at = find_stream(cookie);
    if (at == NULL) {
        return 0;
    }
    struct sq_env *env = node_hosted();
    struct stream *stream = *at;
    const int descriptor = stream->descriptor;
    *at = stream->next;
    env->mem->free(env, stream);
    return close(descriptor);
}

static FILE *make_stream(struct sq_env *env, int descriptor, const char *mode)
{
    static uint64_t numbers; /* no code under test sees it */
    const cookie_io_functions_t functions = {read_stream, write_stream, seek_stream, close_stream};
    numbers++;
    FILE *file = fopencookie((void *)(uintptr_t)numbers, mode, functions);
    if (file == NULL) {
        return NULL;
    }
    file->_fileno = descriptor; /* for fileno, as fopencookie leaves it unused */
    struct stream *stream = env->mem->alloc(env, sizeof(*stream));
    struct stream **first = first_stream(env);
    *stream = (struct stream){.next = *first, .number = numbers, .descriptor = descriptor};
    *first = stream;
    return file;
}

/* Converts a mode of fopen(3) to flags of open(2). Returns -1 for an invalid mode. */
static int flags_of(const char *mode)
{
    const bool is_both = strchr(mode, '+') != NULL;
    const int exclusive = strchr(mode, 'x') != NULL ? O_EXCL : 0;
    switch (mode[0]) {
    case 'r':
        return is_both ? O_RDWR : O_RDONLY;
    case 'w':
        return (is_both ? O_RDWR : O_WRONLY) | O_CREAT | O_TRUNC | exclusive;
    case 'a':
        return (is_both ? O_RDWR : O_WRONLY) | O_CREAT | O_APPEND | exclusive;
    default:
        return -1;
    }
}

FILE *call_fopen(const char *restrict path, const char *restrict mode)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(fopen)(path, mode);
    }
    const int flags = flags_of(mode);
    if (flags < 0) {
        errno = EINVAL;
        return NULL;
    }
    const int descriptor = open(path, flags, 0666);
    FILE *file = descriptor < 0 ? NULL : make_stream(env, descriptor, mode);
    if (file != NULL && strcmp(path, ASSERTIONS_PATH) == 0) {
        setvbuf(file, NULL, _IONBF, 0); /* the SDK for C++ never flushes */
    }
    return file;
}

FILE *call_fdopen(int descriptor, const char *mode)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(fdopen)(descriptor, mode);
    }
    return make_stream(env, descriptor, mode);
}

FILE *call_tmpfile(void)
{
    char path[] = "/tmp/fileXXXXXX";
    const int descriptor = mkstemp(path);
    if (descriptor < 0) {
        return NULL;
    }
    unlink(path);
    return fdopen(descriptor, "w+");
}

int call_fileno(FILE *stream)
{
    if (stream->_fileno < 0) {
        errno = EBADF;
        return -1;
    }
    return stream->_fileno;
}

/* ---------------------------------------------------------------------------------- directories */

/* A node's DIR. */
struct directory {
    int descriptor;
    int64_t size; /* bytes in `records` */
    int64_t at;
    struct dirent entry;
    char records[4096]; /* results of getdents64(2) */
};

static struct directory *directory_of(DIR *directory)
{
    return (struct directory *)(void *)directory;
}

DIR *call_fdopendir(int descriptor)
{
    struct sq_env *env = posix_files_has(descriptor) ? node_hosted() : NULL;
    if (env == NULL) {
        return REAL(fdopendir)(descriptor);
    }
    struct stat status;
    if (fstat(descriptor, &status) != 0) {
        return NULL;
    }
    if (!S_ISDIR(status.st_mode)) {
        errno = ENOTDIR;
        return NULL;
    }
    struct directory *directory = env->mem->alloc(env, sizeof(*directory));
    *directory = (struct directory){.descriptor = descriptor};
    return (DIR *)(void *)directory;
}

DIR *call_opendir(const char *path)
{
    if (node_hosted() == NULL) {
        return REAL(opendir)(path);
    }
    const int descriptor = open(path, O_RDONLY | O_DIRECTORY);
    return descriptor < 0 ? NULL : fdopendir(descriptor);
}

struct dirent *call_readdir(DIR *directory)
{
    if (node_hosted() == NULL) {
        return REAL(readdir)(directory);
    }
    struct directory *own = directory_of(directory);
    if (own->at >= own->size) {
        const struct fs_call call = {
            .op = FS_LIST, .data = own->records, .size = sizeof(own->records)};
        own->size = posix_files_call(node_hosted(), own->descriptor, call);
        own->at = 0;
    }
    if (own->size <= 0) {
        return NULL;
    }
    memcpy(&own->entry, own->records + own->at, offsetof(struct dirent, d_name));
    memcpy(&own->entry, own->records + own->at, own->entry.d_reclen);
    own->at += own->entry.d_reclen;
    return &own->entry;
}

void call_rewinddir(DIR *directory)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        REAL(rewinddir)(directory);
        return;
    }
    struct directory *own = directory_of(directory);
    lseek(own->descriptor, 0, SEEK_SET);
    own->size = 0;
    own->at = 0;
}

int call_dirfd(DIR *directory)
{
    if (node_hosted() == NULL) {
        return REAL(dirfd)(directory);
    }
    return directory_of(directory)->descriptor;
}

int call_closedir(DIR *directory)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(closedir)(directory);
    }
    struct directory *own = directory_of(directory);
    const int descriptor = own->descriptor;
    env->mem->free(env, own);
    return close(descriptor);
}

/* A node's disk has no libraries. */
void *call_dlopen(const char *path, int flags)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return REAL(dlopen)(path, flags);
    }
    env->trace->note(env, SQ_NOTE_REFUSED_CALL, "dlopen",
                     "squall does not simulate this call, so it failed");
    return NULL;
}
