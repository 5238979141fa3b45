/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * File system calls. Files in the node's directory are on its simulated disk. The host directory
 * holds a copy for the program, and each change also goes to squall, which can delay it or fail
 * it. After a power loss, squall refills the directory with the data that survived. Files
 * elsewhere are read-only. */
#include "file.h"
#include "fd.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <time.h>

#define NAMES_MAX  1024
#define FREE_BYTES (UINT64_C(4) << 30)

/* Open files on the simulated disk. */
static struct name {
    char text[SHM_NAME]; /* path relative to the node's directory */
    uint32_t description; /* 0: the entry is free */
    bool is_gone; /* unlinked while open */
} names[NAMES_MAX];

void file_begin(void)
{
    const long home = REAL(SYS_openat, AT_FDCWD, ARG(shm->folder), O_PATH | O_CLOEXEC);
    REAL(SYS_dup2, home, HOME_FILE);
    REAL(SYS_close, home);
}

/* The table of open files is in private memory, which the kernel copies and frees. */
void file_fork(uint32_t parent, uint32_t child)
{
    (void)parent, (void)child;
}

void file_exit(uint32_t process)
{
    (void)process;
}

/* --------------------------------------------------------------------------------------- paths */

static size_t length_of(const char *text)
{
    size_t length = 0;
    while (text[length] != '\0') {
        length++;
    }
    return length;
}

/* Gets the path of a descriptor, or the working directory for AT_FDCWD. Returns its length. */
static size_t place_of(long directory, char *path, size_t room)
{
    char link[32] = "/proc/self/cwd";
    if ((int)directory != AT_FDCWD) {
        char digits[12];
        size_t count = 0;
        memcpy(link, "/proc/self/fd/", 14);
        for (long rest = directory; count == 0 || rest > 0; rest /= 10) {
            digits[count++] = (char)('0' + rest % 10);
        }
        for (size_t i = 0; i < count; i++) {
            link[14 + i] = digits[count - 1 - i];
        }
        link[14 + count] = '\0';
    }
    const long length = REAL(SYS_readlinkat, AT_FDCWD, ARG(link), ARG(path), (long)room - 1);
    return length > 0 ? (size_t)length : 0;
}

static bool begins(const char *path, const char *with)
{
    while (*with != '\0' && *path == *with) {
        path++;
        with++;
    }
    return *with == '\0';
}

/* Resolves a path relative to the node's directory. False: it is outside. */
static bool find_name(long directory, const char *path, char name[SHM_NAME])
{
    char whole[4096];
    size_t length = path[0] == '/' ? 0 : place_of(directory, whole, sizeof(whole));
    if (begins(path, HOME)) {
        length = length_of(shm->folder);
        memcpy(whole, shm->folder, length);
        path += sizeof(HOME) - 1;
    }
    while (*path != '\0') {
        size_t part = 0;
        while (path[part] != '\0' && path[part] != '/') {
            part++;
        }
        if (part == 2 && path[0] == '.' && path[1] == '.') {
            while (length > 0 && whole[--length] != '/') {
            }
        } else if (part > 0 && !(part == 1 && path[0] == '.')) {
            if (length + part + 2 > sizeof(whole)) {
                return false;
            }
            whole[length++] = '/';
            memcpy(whole + length, path, part);
            length += part;
        }
        path += part + (path[part] == '/' ? 1 : 0);
    }
    whole[length] = '\0';
    const size_t folder = length_of(shm->folder);
    if (length < folder || memcmp(whole, shm->folder, folder) != 0 ||
        (whole[folder] != '/' && whole[folder] != '\0') || length - folder > SHM_NAME) {
        return false;
    }
    const size_t rest = whole[folder] == '/' ? folder + 1 : folder;
    memcpy(name, whole + rest, length - rest + 1);
    return true;
}

void file_report_input(long directory, const char *path, bool is_listed)
{
    char whole[2 * 4096];
    char name[SHM_NAME];
    if (path[0] == '\0' || find_name(directory, path, name)) {
        return;
    }
    size_t length = path[0] == '/' ? 0 : place_of(directory, whole, 4096);
    if (path[0] != '/') {
        whole[length++] = '/';
    }
    const size_t rest = strnlen(path, 4095);
    memcpy(whole + length, path, rest);
    length += rest;
    whole[length] = '\0';
    if (!begins(whole, "/proc/") && !begins(whole, "/sys/") && !begins(whole, "/dev/")) {
        outbox_add(&(struct shm_record){.kind = RECORD_INPUT,
                                        .size = (uint32_t)length + 1,
                                        .word = is_listed ? 1 : 0},
                   whole);
    }
}

/* ------------------------------------------------------------------------------- disk requests */

static struct shm_disk *ask_of(enum shm_disk_request request, const char *name)
{
    SHM_ASSERT(has_turn());
    SHM_ASSERT(length_of(name) < SHM_NAME);
    struct shm_disk *disk = &shm->files.disk[self];
    disk->request = (uint32_t)request;
    disk->size = 0;
    disk->offset = 0;
    disk->word = 0;
    memcpy(disk->name, name, length_of(name) + 1);
    disk->other[0] = '\0';
    return disk;
}

/* Blocks until the disk responds, while other threads run. Signals are delayed until then. */
static long ask(const struct shm_disk *disk)
{
    SHM_ASSERT(disk->size <= SHM_CHUNK);
    thread_self()->awaits_disk = 1;
    outbox_add(&(struct shm_record){.kind = RECORD_DISK, .socket = (uint32_t)self}, NULL);
    while (thread_self()->awaits_disk != 0) {
        scheduler_wait(0, NO_DESCRIPTORS);
    }
    return disk->result;
}

static long ask_plainly(enum shm_disk_request request, const char *name)
{
    return ask(ask_of(request, name));
}

/* ---------------------------------------------------------------------------------- timestamps */

/* Replaces the host's timestamps of a file with virtual time. A NULL `path` means `file` itself. */
static void date(long file, const char *path)
{
    const int64_t now = shm->now_ns + shm->date_ns;
    const struct timespec times[] = {{now / NS_PER_S, now % NS_PER_S},
                                     {now / NS_PER_S, now % NS_PER_S}};
    REAL(SYS_utimensat, file, ARG(path), ARG(times));
}

/* Updates the timestamps of the directory in which `name` was created or removed. */
static void date_folder_of(const char *name)
{
    char path[2 * SHM_NAME + 1];
    size_t length = length_of(shm->folder);
    memcpy(path, shm->folder, length);
    path[length] = '/';
    memcpy(path + length + 1, name, length_of(name) + 1);
    for (size_t at = length; path[at] != '\0'; at++) {
        length = path[at] == '/' ? at : length;
    }
    path[length] = '\0';
    date(AT_FDCWD, path);
}

/* ------------------------------------------------------------------------------ read and write */

static int64_t end_of(long file)
{
    struct stat status;
    return REAL(SYS_fstat, file, ARG(&status)) == 0 ? status.st_size : 0;
}

/* Writes one chunk at `offset`, or at the file offset if that is -1. */
static long write_part(long file, const char *data, size_t size, int64_t offset)
{
    struct name *name = &names[fd_peek(file)->object];
    const uint32_t count = size < SHM_CHUNK ? (uint32_t)size : SHM_CHUNK;
    const int64_t at = (fd_peek(file)->flags & O_APPEND) != 0 ? end_of(file)
                       : offset >= 0 ? offset
                                     : REAL(SYS_lseek, file, 0, SEEK_CUR);
    long result = count;
    if (!name->is_gone) {
        struct shm_disk *disk = ask_of(DISK_WRITE, name->text);
        disk->offset = (uint64_t)at;
        disk->size = count;
        memcpy(disk->data, data, count);
        result = ask(disk);
    }
    if (result <= 0) {
        return result;
    }
    const long wrote = offset >= 0 ? REAL(SYS_pwrite64, file, ARG(data), result, at)
                                   : REAL(SYS_write, file, ARG(data), result);
    host_checked(wrote >= 0 && wrote < result ? -ENOSPC : wrote);
    date(file, NULL);
    return wrote;
}

/* Reads `size` bytes, or fewer at the end of the file. */
static long read_part(long file, char *data, size_t size, int64_t at)
{
    const struct name *name = &names[fd_peek(file)->object];
    long got = 0;
    if (name->is_gone) {
        return REAL(SYS_pread64, file, ARG(data), (long)size, at);
    }
    while (size > 0) {
        struct shm_disk *disk = ask_of(DISK_READ, name->text);
        disk->offset = (uint64_t)at;
        disk->size = size < SHM_CHUNK ? (uint32_t)size : SHM_CHUNK;
        const long result = ask(disk);
        if (result <= 0) {
            return got > 0 ? got : result;
        }
        memcpy(data + got, disk->data, (size_t)result);
        got += result;
        at += result;
        size -= (size_t)result;
    }
    return got;
}

/* Reads at `offset`. If that is -1, reads at the file offset and advances it. */
static long file_read(long file, const struct iovec *parts, int count, int64_t offset)
{
    int64_t at = offset >= 0 ? offset : REAL(SYS_lseek, file, 0, SEEK_CUR);
    long got = 0;
    for (int i = 0; i < count; i++) {
        const long result = read_part(file, parts[i].iov_base, parts[i].iov_len, at);
        if (result < 0) {
            return got > 0 ? got : result;
        }
        at += result;
        got += result;
        if ((size_t)result < parts[i].iov_len) {
            break;
        }
    }
    if (offset < 0) {
        REAL(SYS_lseek, file, at, SEEK_SET);
    }
    return got;
}

static long file_write(long file, const struct iovec *parts, int count, int64_t offset)
{
    long written = 0;
    for (int i = 0; i < count; i++) {
        for (size_t done = 0; done < parts[i].iov_len;) {
            const long result =
                write_part(file, (const char *)parts[i].iov_base + done, parts[i].iov_len - done,
                           offset < 0 ? -1 : offset + written);
            if (result <= 0) {
                return written > 0 ? written : result;
            }
            done += (size_t)result;
            written += result;
        }
    }
    return written;
}

/* A description of the simulated disk has the index of its name, and its real descriptor. */
static long read_file(struct shm_description *description, const struct fd_io *io)
{
    (void)description;
    return file_read(io->file, io->parts, io->count, io->offset);
}

static long write_file(struct shm_description *description, const struct fd_io *io)
{
    const uint32_t sync_flags = RWF_DSYNC | RWF_SYNC;
    if ((io->flags & ~sync_flags) != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "flags", EOPNOTSUPP);
    }
    const long written = file_write(io->file, io->parts, io->count, io->offset);
    const bool syncs = (description->flags & O_DSYNC) != 0 || (io->flags & sync_flags) != 0;
    const long error = written > 0 && syncs ? sys_fsync(&io->file) : 0;
    return error != 0 ? error : written;
}

static long seek_file(struct shm_description *description, int64_t offset, int whence)
{
    long file = 0;
    while (file < SHM_FILES && fd_peek(file) != description) {
        file++;
    }
    return REAL(SYS_lseek, file, offset, whence);
}

static long control_file(struct shm_description *description, const long *arg)
{
    (void)description;
    return REAL(SYS_fcntl, arg[0], arg[1], arg[2]);
}

static void close_file(struct shm_description *description)
{
    if (names[description->object].description == fd_index(description)) {
        names[description->object].description = 0;
    }
}

const struct fd_ops disk_file_ops = {.read = read_file,
                                     .write = write_file,
                                     .seek = seek_file,
                                     .fcntl = control_file,
                                     .close = close_file};

/* NULL: the descriptor is not a file of the simulated disk. */
static const struct name *name_of(long file)
{
    const struct shm_description *description = fd_peek(file);
    return description != NULL && description->kind == FD_DISK ? &names[description->object] : NULL;
}

long file_make_socket(const char *path, uint64_t *inode)
{
    (void)path;
    *inode = 0;
    return -EXDEV;
}

long file_find_socket(const char *path, uint64_t *inode)
{
    return file_make_socket(path, inode);
}

/* Stores to a writable shared mapping would bypass the simulated disk. */
long sys_mmap(const long *arg)
{
    if (name_of(arg[4]) != NULL && (arg[2] & PROT_WRITE) != 0) {
        return outbox_refuse(REFUSAL_MAP, name_of(arg[4])->text, ENODEV);
    }
    return host_checked(REAL(SYS_mmap, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]));
}

/* ---------------------------------------------------------------------------------------- open */

static bool is_text(const char *left, const char *right)
{
    while (*left != '\0' && *left == *right) {
        left++;
        right++;
    }
    return *left == *right;
}

/* Registers a newly opened file of the simulated disk. */
static long keep_name(long file, const char *text, long flags)
{
    uint32_t index = 0;
    while (index < NAMES_MAX && names[index].description != 0) {
        index++;
    }
    if (index == NAMES_MAX) {
        REAL(SYS_close, file);
        return -ENFILE;
    }
    file = fd_adopt(file, &(struct shm_description){
                              .kind = FD_DISK, .flags = (uint32_t)flags, .object = index});
    if (file < 0) {
        return file;
    }
    names[index] = (struct name){.description = fd_index(fd_peek(file))};
    memcpy(names[index].text, text, length_of(text) + 1);
    if ((flags & (O_CREAT | O_TRUNC)) != 0) {
        date(file, NULL);
        date_folder_of(text);
        struct shm_disk *disk = ask_of(DISK_OPEN, text);
        disk->word = (uint32_t)flags;
        const long result = ask(disk);
        if (result < 0) {
            fd_close(file);
            return result;
        }
    }
    return file;
}

/* The kernel serves directories. Only regular files are read from the simulated disk. */
static long open_to_read(long file, const char *name, long flags)
{
    struct stat status;
    const bool is_file =
        file >= 0 && REAL(SYS_fstat, file, ARG(&status)) == 0 && S_ISREG(status.st_mode);
    return is_file ? keep_name(file, name, flags) : file;
}

/* /proc and /sys differ between runs, and programs work without them. Some files that describe
 * the process itself are allowed. */
static bool is_of_machine(const char *path)
{
    static const char *const own[] = {"/proc/self/maps",    "/proc/self/exe",  "/proc/self/fd",
                                      "/proc/self/cmdline", "/proc/self/comm", "/proc/self/auxv"};
    if (!begins(path, "/proc/")) {
        return begins(path, "/sys/");
    }
    uint32_t i = 0;
    while (i < sizeof(own) / sizeof(own[0]) && !begins(path, own[i])) {
        i++;
    }
    return i == sizeof(own) / sizeof(own[0]);
}

static long open_input(long directory, const char *path, long flags, long mode)
{
    struct stat status;
    const long file = REAL(SYS_openat, directory, ARG(path), flags, mode);
    const bool is_listed = file >= 0 && (flags & O_PATH) == 0 &&
                           REAL(SYS_fstat, file, ARG(&status)) == 0 && S_ISDIR(status.st_mode);
    file_report_input(directory, path, is_listed);
    return host_checked(file);
}

static long open_file(long directory, const char *path, long flags, long mode)
{
    char name[SHM_NAME];
    const bool is_random = is_text(path, "/dev/urandom") || is_text(path, "/dev/random");
    const bool is_write = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0;
    if (is_random) {
        return fd_adopt(REAL(SYS_openat, AT_FDCWD, ARG("/dev/null"), flags),
                        &(struct shm_description){.kind = FD_RANDOM, .flags = (uint32_t)flags});
    }
    if (is_of_machine(path)) {
        return outbox_refuse(REFUSAL_HIDDEN, path, ENOENT);
    }
    if (is_write && (flags & O_TMPFILE) == O_TMPFILE) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "O_TMPFILE", EOPNOTSUPP);
    }
    const bool is_own = find_name(directory, path, name);
    if (is_own && !is_write) {
        return open_to_read(REAL(SYS_openat, directory, ARG(path), flags, mode), name, flags);
    }
    if (!is_write || is_text(path, "/dev/null")) {
        return open_input(directory, path, flags, mode);
    }
    if (!is_own) {
        return outbox_refuse(REFUSAL_WRITE, path, EACCES);
    }
    const long file = host_checked(REAL(SYS_openat, directory, ARG(path), flags, mode));
    return file < 0 ? file : keep_name(file, name, flags);
}

long sys_openat(const long *arg)
{
    return open_file(arg[0], POINTER(const char, arg[1]), arg[2], arg[3]);
}

long sys_open(const long *arg)
{
    return open_file(AT_FDCWD, POINTER(const char, arg[0]), arg[1], arg[2]);
}

long sys_creat(const long *arg)
{
    return open_file(AT_FDCWD, POINTER(const char, arg[0]), O_CREAT | O_WRONLY | O_TRUNC, arg[1]);
}

/* ---------------------------------------------------------------------------------- durability */

long sys_fsync(const long *arg)
{
    const struct name *open = name_of(arg[0]);
    char path[4096];
    char name[SHM_NAME];
    struct stat status;
    if (open != NULL) {
        return open->is_gone
                   ? 0
                   : ask_plainly(DISK_SYNC, open->text);
    }
    const long found = REAL(SYS_fstat, arg[0], ARG(&status));
    if (found < 0) {
        return found;
    }
    path[place_of(arg[0], path, sizeof(path))] = '\0';
    if (!find_name(AT_FDCWD, path, name)) {
        return 0;
    }
    return ask_plainly(S_ISDIR(status.st_mode) ? DISK_SYNC_NAMES : DISK_SYNC, name);
}

long sys_sync(const long *arg)
{
    (void)arg;
    ask_plainly(DISK_SYNC_ALL, "");
    return 0;
}

long sys_syncfs(const long *arg)
{
    return fd_is_open(arg[0]) ? ask_plainly(DISK_SYNC_ALL, "") : -EBADF;
}

static long resize(const char *name, int64_t size)
{
    struct shm_disk *disk = ask_of(DISK_RESIZE, name);
    disk->offset = (uint64_t)size;
    return ask(disk);
}

long sys_ftruncate(const long *arg)
{
    const struct name *open = name_of(arg[0]);
    const bool is_on_disk = open != NULL && !open->is_gone;
    const long result = is_on_disk ? resize(open->text, arg[1]) : 0;
    return result < 0 ? result : host_checked(REAL(SYS_ftruncate, arg[0], arg[1]));
}

long sys_truncate(const long *arg)
{
    char name[SHM_NAME];
    if (!find_name(AT_FDCWD, POINTER(const char, arg[0]), name)) {
        return outbox_refuse(REFUSAL_CHANGE, POINTER(const char, arg[0]), EACCES);
    }
    const long result = resize(name, arg[1]);
    return result < 0 ? result : host_checked(REAL(SYS_truncate, arg[0], arg[1]));
}

long sys_fallocate(const long *arg)
{
    const int64_t size = arg[2] + arg[3];
    if (arg[1] != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "a mode other than 0", EOPNOTSUPP);
    }
    return size > end_of(arg[0]) ? sys_ftruncate((const long[]){arg[0], size}) : 0;
}

/* --------------------------------------------------------------------------------- directories */

/* Updates open files after a rename, or after an unlink if `to` is NULL. */
static void rename_open(const char *from, const char *to)
{
    for (uint32_t i = 0; i < NAMES_MAX; i++) {
        if (names[i].description == 0 || names[i].is_gone) {
            continue;
        }
        if (to != NULL && is_text(names[i].text, to)) {
            names[i].is_gone = true;
        } else if (is_text(names[i].text, from)) {
            names[i].is_gone = to == NULL;
            memcpy(names[i].text, to == NULL ? "" : to, to == NULL ? 1 : length_of(to) + 1);
        }
    }
}

static long rename_file(const long *arg)
{
    char from[SHM_NAME];
    char to[SHM_NAME];
    if (!find_name(arg[0], POINTER(const char, arg[1]), from)) {
        return outbox_refuse(REFUSAL_CHANGE, POINTER(const char, arg[1]), EACCES);
    }
    if (!find_name(arg[2], POINTER(const char, arg[3]), to)) {
        return outbox_refuse(REFUSAL_CHANGE, POINTER(const char, arg[3]), EACCES);
    }
    const long result = host_checked(REAL(SYS_renameat, arg[0], arg[1], arg[2], arg[3]));
    if (result < 0) {
        return result;
    }
    struct shm_disk *disk = ask_of(DISK_RENAME, from);
    memcpy(disk->other, to, length_of(to) + 1);
    date_folder_of(from);
    date_folder_of(to);
    rename_open(from, to);
    return ask(disk);
}

long sys_renameat(const long *arg)
{
    return rename_file(arg);
}

long sys_rename(const long *arg)
{
    return rename_file((const long[]){AT_FDCWD, arg[0], AT_FDCWD, arg[1]});
}

long sys_unlinkat(const long *arg)
{
    char name[SHM_NAME];
    if (!find_name(arg[0], POINTER(const char, arg[1]), name)) {
        return outbox_refuse(REFUSAL_CHANGE, POINTER(const char, arg[1]), EACCES);
    }
    const long result = host_checked(REAL(SYS_unlinkat, arg[0], arg[1], arg[2]));
    if (result >= 0) {
        date_folder_of(name);
    }
    if (result < 0 || (arg[2] & AT_REMOVEDIR) != 0) {
        return result;
    }
    rename_open(name, NULL);
    return ask_plainly(DISK_REMOVE, name);
}

long sys_unlink(const long *arg)
{
    return sys_unlinkat((const long[]){AT_FDCWD, arg[0], 0});
}

long sys_rmdir(const long *arg)
{
    return sys_unlinkat((const long[]){AT_FDCWD, arg[0], AT_REMOVEDIR});
}

long sys_mkdirat(const long *arg)
{
    char name[SHM_NAME];
    if (!find_name(arg[0], POINTER(const char, arg[1]), name)) {
        return outbox_refuse(REFUSAL_CHANGE, POINTER(const char, arg[1]), EACCES);
    }
    const long result = host_checked(REAL(SYS_mkdirat, arg[0], arg[1], arg[2]));
    if (result >= 0) {
        date_folder_of(name);
        date(arg[0], POINTER(const char, arg[1]));
    }
    return result;
}

long sys_mkdir(const long *arg)
{
    return sys_mkdirat((const long[]){AT_FDCWD, arg[0], arg[1]});
}

/* Returns a path below HOME, because programs write their working directory into files. */
long sys_getcwd(const long *arg)
{
    char name[SHM_NAME];
    char path[sizeof(HOME) + SHM_NAME] = HOME "/";
    if (!find_name(AT_FDCWD, "", name)) {
        return REAL(SYS_getcwd, arg[0], arg[1]);
    }
    const size_t size = sizeof(HOME) + (name[0] != '\0' ? length_of(name) + 1 : 0);
    memcpy(path + sizeof(HOME), name, length_of(name) + 1);
    path[size - 1] = '\0';
    if ((size_t)arg[1] < size) {
        return -ERANGE;
    }
    memcpy(POINTER(char, arg[0]), path, size);
    return (long)size;
}

/* A program may change modes, owners and timestamps only in the node's directory. */
static bool is_own(long directory, long path)
{
    char name[SHM_NAME];
    return find_name(directory, path != 0 ? POINTER(const char, path) : "", name);
}

static long refuse_change(long path)
{
    return outbox_refuse(REFUSAL_CHANGE, path != 0 ? POINTER(const char, path) : "", EPERM);
}

#define OWN(name, directory, path)                                                                 \
    long sys_##name(const long *arg)                                                               \
    {                                                                                              \
        return is_own(directory, path) ? REAL(SYS_##name, arg[0], arg[1], arg[2], arg[3], arg[4])  \
                                       : refuse_change(path);                                      \
    }
OWN(chmod, AT_FDCWD, arg[0])
OWN(chown, AT_FDCWD, arg[0])
OWN(lchown, AT_FDCWD, arg[0])
OWN(utime, AT_FDCWD, arg[0])
OWN(utimes, AT_FDCWD, arg[0])
OWN(fchmod, arg[0], 0)
OWN(fchown, arg[0], 0)
OWN(fchmodat, arg[0], arg[1])
OWN(fchownat, arg[0], arg[1])
OWN(futimesat, arg[0], arg[1])
OWN(utimensat, arg[0], arg[1])

/* The kernel looks up the path. squall only learns which files the program depends on. */
static long look_up(long directory, long path, const long *arg)
{
    const long result = REAL(shm->call, arg[0], arg[1], arg[2], arg[3], arg[4]);
    if (path != 0 && result != -EFAULT) {
        file_report_input(directory, POINTER(const char, path), false);
    }
    return result;
}

long sys_lookup(const long *arg)
{
    return look_up(AT_FDCWD, arg[0], arg);
}

long sys_lookup_at(const long *arg)
{
    return look_up(arg[0], arg[1], arg);
}

/* Reports fixed sizes, because the free space of the host varies. */
static long plenty(long result, struct statfs *status)
{
    if (result == 0) {
        status->f_bsize = status->f_frsize = 4096;
        status->f_blocks = status->f_files = 2 * (FREE_BYTES / 4096);
        status->f_bfree = status->f_bavail = status->f_ffree = FREE_BYTES / 4096;
    }
    return result;
}

long sys_statfs(const long *arg)
{
    return plenty(REAL(SYS_statfs, arg[0], arg[1]), POINTER(struct statfs, arg[1]));
}

long sys_fstatfs(const long *arg)
{
    return plenty(REAL(SYS_fstatfs, arg[0], arg[1]), POINTER(struct statfs, arg[1]));
}
