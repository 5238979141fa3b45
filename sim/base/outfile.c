/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The temporary file has no name until it is complete (O_TMPFILE), so a killed process leaves
 * nothing behind. File systems without that feature get a hidden file next to the destination.
 *
 * Some writable files cannot be renamed over: a bind mount, or a file in a read-only directory.
 * The complete content is copied into such a file.
 *
 * The list of inputs is global because it describes the process. No simulation reads it. */
#include "sim/base/outfile.h"

#include "sim/base/base.h"
#include "sim/base/file_type.h"
#include "sim/base/mistakes.h"
#include "sim/base/vec.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINKS_MAX      40 /* the limit of Linux */
#define NAME_TRIES_MAX 1000

struct file_id {
    dev_t device;
    ino_t inode;
};

static struct vec inputs; /* struct file_id */

/* ---------------------------------------------------------------------------------- validation */

static bool is_input(const struct stat *status)
{
    for (uint32_t i = 0; i < inputs.count; i++) {
        const struct file_id *id = vec_at(&inputs, i);
        if (id->device == status->st_dev && id->inode == status->st_ino) {
            return true;
        }
    }
    return false;
}

void outfile_protect(const char *path)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || is_input(&status)) {
        return;
    }
    if (inputs.count == 0) {
        vec_init(&inputs, sizeof(struct file_id), UINT32_MAX);
    }
    const struct file_id id = {status.st_dev, status.st_ino};
    vec_append(&inputs, &id);
}

static const char input_description[] = "an input of this command";

/* Describes the file if it must be kept; NULL: it may be replaced. */
static const char *protected_as(const char *path, enum outfile_kind kind)
{
    struct stat status;
    if (stat(path, &status) != 0) {
        /* A campaign may be about to create it. */
        const bool is_reserved = strcmp(basename(path), "results.sqlite") == 0;
        return is_reserved && kind != OUTFILE_RESULTS ? "the name of a results file" : NULL;
    }
    if (!S_ISREG(status.st_mode)) {
        return NULL;
    }
    const enum file_type type = file_type_of(path);
    if (type == FILE_TYPE_DATABASE && kind != OUTFILE_RESULTS) {
        return "a results file or another database";
    }
    if (type == FILE_TYPE_PROGRAM) {
        return "a program or plugin";
    }
    if (kind != OUTFILE_EDIT && is_input(&status)) {
        return input_description;
    }
    return kind == OUTFILE_OUTPUT && type == FILE_TYPE_SCENARIO ? "a scenario" : NULL;
}

bool outfile_check(const char *path, enum outfile_kind kind, struct err *err)
{
    struct stat status;
    if (kind == OUTFILE_NEW && lstat(path, &status) == 0) {
        return err_input(
            err, MISTAKE_PROTECTED_FILE,
            "cannot write '%.700s': File exists and was not changed; choose another name", path);
    }
    const char *description = protected_as(path, kind);
    return description == NULL ||
           err_input(
               err,
               description == input_description ? MISTAKE_PROTECTED_INPUT : MISTAKE_PROTECTED_FILE,
               "refusing to overwrite '%.700s': it is %s; choose another name", path, description);
}

/* ------------------------------------------------------------------------------------- opening */

/* Adds the directory of `path`, with its final slash. */
static void add_directory(struct text *out, const char *path)
{
    const size_t length = (size_t)(basename(path) - path);
    text_add_bytes(out, length > 0 ? path : "./", length > 0 ? length : 2);
}

/* The descriptor of this process that the link names (/dev/fd/3); -1: it is an ordinary link. */
static int descriptor_of(const char *link)
{
    struct text directory;
    struct stat here;
    struct stat own;
    text_init(&directory);
    add_directory(&directory, link);
    const bool is_own = stat(text_of(&directory), &here) == 0 && stat("/proc/self/fd", &own) == 0 &&
                        here.st_dev == own.st_dev && here.st_ino == own.st_ino;
    text_release(&directory);
    return is_own ? (int)strtol(basename(link), NULL, 10) : -1;
}

/* Follows symbolic links, also to a file that does not exist yet. Returns the descriptor at which
 * the chain ends, or -1. */
static int resolve(const char *path, struct text *target)
{
    char link[PATH_MAX];
    text_add(target, path);
    for (uint32_t i = 0; i < LINKS_MAX; i++) {
        const ssize_t length = readlink(text_of(target), link, sizeof(link));
        const int descriptor = length > 0 ? descriptor_of(text_of(target)) : -1;
        if (length <= 0 || descriptor >= 0) {
            return descriptor;
        }
        struct text next;
        text_init(&next);
        if (link[0] != '/') {
            add_directory(&next, text_of(target));
        }
        text_add_bytes(&next, link, (size_t)length);
        text_release(target);
        *target = next;
    }
    return -1;
}

static void own_path(int descriptor, char path[32])
{
    (void)snprintf(path, 32, "/proc/self/fd/%d", descriptor);
}

/* Links the unnamed file `unnamed` to a free temporary name, or creates a file there if `unnamed`
 * is -1. Returns the descriptor, or -1. */
static int take_name(struct outfile *file, int unnamed)
{
    char source[32];
    own_path(unnamed, source);
    for (uint32_t i = 0; i < NAME_TRIES_MAX; i++) {
        text_clear(&file->temporary);
        add_directory(&file->temporary, text_of(&file->target));
        text_printf(&file->temporary, ".squall-%ld-%u.part", (long)getpid(), i);
        const char *name = text_of(&file->temporary);
        if (unnamed >= 0 && linkat(AT_FDCWD, source, AT_FDCWD, name, AT_SYMLINK_FOLLOW) == 0) {
            return unnamed;
        }
        const int made = unnamed < 0 ? open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0666) : -1;
        if (made >= 0) {
            return made;
        }
        if (errno != EEXIST) {
            break;
        }
    }
    text_clear(&file->temporary);
    return -1;
}

/* `old`: the file that will be replaced, or NULL. */
static int open_temporary(struct outfile *file, const struct stat *old)
{
    struct text directory;
    text_init(&directory);
    add_directory(&directory, text_of(&file->target));
    int descriptor = access("/proc/self/fd", F_OK) == 0
                         ? open(text_of(&directory), O_TMPFILE | O_RDWR | O_CLOEXEC, 0666)
                         : -1;
    text_release(&directory);
    descriptor = descriptor >= 0 ? descriptor : take_name(file, -1);
    if (descriptor < 0 && old != NULL && (errno == EACCES || errno == EROFS)) {
        return memfd_create("squall-output", MFD_CLOEXEC);
    }
    if (descriptor >= 0 && old != NULL) {
        /* Only root can keep the owner, and some file systems have no modes. */
        const bool has_owner = fchown(descriptor, old->st_uid, old->st_gid) == 0 ||
                               fchown(descriptor, (uid_t)-1, old->st_gid) == 0;
        (void)fchmod(descriptor, old->st_mode & (has_owner ? 07777 : 0777));
    }
    return descriptor;
}

static int open_descriptor(struct outfile *file)
{
    struct stat old;
    const int own = resolve(file->path, &file->target);
    const bool exists = stat(file->path, &old) == 0;
    if (own >= 0 || (exists && !S_ISREG(old.st_mode))) {
        text_clear(&file->target);
        /* A duplicate shares the offset, so `>> log` keeps what the log holds. */
        return own >= 0 ? fcntl(own, F_DUPFD_CLOEXEC, 0) : open(file->path, O_WRONLY | O_CLOEXEC);
    }
    if (exists ? access(file->path, W_OK) != 0 : errno != ENOENT || file->path[0] == '\0') {
        return -1;
    }
    return open_temporary(file, exists ? &old : NULL);
}

static bool fail_with_errno(struct outfile *file, struct err *err)
{
    err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot write '%.700s': %s", file->path,
               strerror(errno));
    outfile_discard(file);
    return false;
}

bool outfile_open(struct outfile *file, const char *path, enum outfile_kind kind, struct err *err)
{
    ASSERT(path != NULL);
    *file = (struct outfile){.path = path, .kind = kind};
    if (!outfile_check(path, kind, err)) {
        return false;
    }
    const int descriptor = open_descriptor(file);
    file->stream = descriptor >= 0 ? fdopen(descriptor, "w") : NULL;
    if (file->stream == NULL && descriptor >= 0) {
        const int error = errno;
        close(descriptor);
        errno = error;
    }
    return file->stream != NULL || fail_with_errno(file, err);
}

/* ---------------------------------------------------------------------------------- publishing */

/* Reserves the space first, so that a full disk is found while the old content is intact. */
static bool copy_into(const char *target, int source)
{
    char chunk[16384];
    const off_t size = lseek(source, 0, SEEK_END);
    const int to = open(target, O_WRONLY | O_CLOEXEC);
    bool is_fine =
        to >= 0 && size >= 0 &&
        (size == 0 || fallocate(to, FALLOC_FL_KEEP_SIZE, 0, size) == 0 || errno == EOPNOTSUPP);
    for (off_t at = 0; is_fine && at < size;) {
        const ssize_t got = pread(source, chunk, sizeof(chunk), at);
        const ssize_t written = got > 0 ? pwrite(to, chunk, (size_t)got, at) : -1;
        is_fine = written > 0;
        at += written;
    }
    is_fine = is_fine && ftruncate(to, size) == 0;
    return to >= 0 && close(to) == 0 && is_fine;
}

static bool rename_temporary(struct outfile *file)
{
    const char *from = text_of(&file->temporary);
    const char *to = text_of(&file->target);
    const bool is_new = file->kind == OUTFILE_NEW;
    int result = is_new ? renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) : -1;
    if (!is_new || (result != 0 && errno == EINVAL)) { /* NFS lacks the flag */
        result = rename(from, to);
    }
    if (result == 0) {
        text_clear(&file->temporary);
    }
    return result == 0;
}

const char *outfile_expose(struct outfile *file, struct err *err)
{
    struct text name;
    text_init(&name);
    text_printf(&name, "%s.part", text_of(&file->target));
    errno = EINVAL; /* for a pipe or device */
    if (file->target.length == 0 || fflush(file->stream) != 0 || ferror(file->stream) != 0 ||
        (file->temporary.length == 0 && take_name(file, fileno(file->stream)) < 0) ||
        rename(text_of(&file->temporary), text_of(&name)) != 0) {
        fail_with_errno(file, err);
        text_release(&name);
        return NULL;
    }
    text_release(&file->temporary);
    file->temporary = name;
    return text_of(&file->temporary);
}

static bool publish(struct outfile *file)
{
    const int descriptor = fileno(file->stream);
    const bool exists = access(text_of(&file->target), F_OK) == 0;
    if (exists && fsync(descriptor) != 0) {
        return false;
    }
    if ((file->temporary.length > 0 || take_name(file, descriptor) >= 0) &&
        rename_temporary(file)) {
        return true;
    }
    const bool is_pinned =
        errno == EBUSY || errno == EXDEV || errno == EACCES || errno == EPERM || errno == EROFS;
    return exists && is_pinned && file->kind != OUTFILE_NEW &&
           copy_into(text_of(&file->target), descriptor);
}

bool outfile_commit(struct outfile *file, struct err *err)
{
    ASSERT(file->stream != NULL);
    const bool is_direct = file->target.length == 0;
    if (fflush(file->stream) != 0 || ferror(file->stream) != 0) {
        return fail_with_errno(file, err);
    }
    if (!is_direct && !outfile_check(file->path, file->kind, err)) {
        outfile_discard(file);
        return false;
    }
    if (!is_direct && !publish(file)) {
        return fail_with_errno(file, err);
    }
    FILE *stream = file->stream;
    file->stream = NULL;
    if (fclose(stream) != 0) {
        return fail_with_errno(file, err);
    }
    outfile_discard(file);
    return true;
}

void outfile_discard(struct outfile *file)
{
    if (file->stream != NULL) {
        (void)fclose(file->stream);
    }
    if (file->temporary.length > 0) {
        (void)unlink(text_of(&file->temporary));
    }
    text_release(&file->temporary);
    text_release(&file->target);
    *file = (struct outfile){.stream = NULL};
}

bool outfile_write(const char *path, enum outfile_kind kind, const void *data, size_t size,
                   struct err *err)
{
    struct outfile file;
    if (!outfile_open(&file, path, kind, err)) {
        return false;
    }
    if (size > 0 && fwrite(data, 1, size, file.stream) != size) {
        return fail_with_errno(&file, err);
    }
    return outfile_commit(&file, err);
}
