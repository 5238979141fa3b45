/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files of the host. A program may read them, and squall records which ones it depends on. Their
 * owners, times, inode numbers and order in a directory differ between machines, so they are
 * replaced. */
#include "system_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#define HOST_DEVICE   0x802     /* /dev/sda2 */
#define HOST_DATE     946684800 /* 2000-01-01 */
#define BLOCK_BYTES   4096
#define LISTING_BYTES (64L << 20) /* address space for the entries of one directory */
#define ENTRY_MIN     24          /* bytes of the shortest entry */

void host_report_input(const char *path, bool is_listed)
{
    if (!path_begins(path, "/proc/") && !path_begins(path, "/sys/") &&
        !path_begins(path, "/dev/")) {
        outbox_add(&(struct shm_record){.kind = RECORD_INPUT,
                                        .size = (uint32_t)strlen(path) + 1,
                                        .word = is_listed ? 1 : 0},
                   path);
    }
}

long host_path_of(long descriptor, char name[FS_PATH_SIZE])
{
    char link[48] = "/proc/self/cwd";
    if ((int)descriptor != AT_FDCWD) {
        path_append_number(stpcpy(link, "/proc/self/fd/"), (uint32_t)descriptor);
    }
    const long length = REAL(SYS_readlinkat, AT_FDCWD, ARG(link), ARG(name), FS_PATH_SIZE - 1);
    name[length > 0 ? length : 0] = '\0';
    return length == -ENOENT ? -EBADF : length;
}

long host_open(struct path *path, long flags)
{
    struct stat status;
    const long system = system_open(path, flags);
    if (system != SYSTEM_NOT_MINE) {
        syscall_uncounted();
        return system;
    }
    if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0) {
        return outbox_refuse(REFUSAL_WRITE, path->given, EACCES);
    }
    const long file = REAL(SYS_openat, AT_FDCWD, ARG(path->text), flags);
    const bool is_listed = file >= 0 && (flags & O_PATH) == 0 &&
                           REAL(SYS_fstat, file, ARG(&status)) == 0 && S_ISDIR(status.st_mode);
    host_report_input(path->text, is_listed);
    syscall_uncounted();
    return host_checked(file);
}

/* ---------------------------------------------------------------------------------------- stat */

/* Numbers the files in the order in which the node first sees them, until the table is full. */
static uint64_t number_of(uint64_t device, uint64_t inode)
{
    uint64_t state = inode ^ device << 40;
    for (uint64_t at = shm_random(&state);; at++) {
        struct shm_host_inode *entry = &shm->files.host_inode[at % SHM_HOST_INODES];
        if (entry->number == 0 && shm->files.host_inodes >= SHM_HOST_INODES / 8 * 7) {
            return inode + SHM_HOST_INODES;
        }
        if (entry->number == 0) {
            *entry = (struct shm_host_inode){device, inode, 1 + ++shm->files.host_inodes};
        }
        if (entry->device == device && entry->inode == inode) {
            return entry->number;
        }
    }
}

/* Python compiles a module again unless its modification time is the one in the cached copy. */
static bool is_installed(const char *path)
{
    return path_begins(path, "/usr/") || strstr(path, "/lib/python") != NULL ||
           strstr(path, "/lib64/python") != NULL || strstr(path, "-packages/") != NULL;
}

/* The dynamic linker recognizes the libraries that it loaded at startup by their real numbers. */
static bool is_library(const char *path)
{
    const char *name = strrchr(path, '/');
    const char *suffix = name != NULL ? strstr(name, ".so") : NULL;
    return suffix != NULL && (suffix[3] == '\0' || suffix[3] == '.');
}

static void normalize(const char *path, struct stat *status)
{
    if (!is_library(path)) {
        status->st_ino = number_of(status->st_dev, status->st_ino);
        status->st_dev = HOST_DEVICE;
    }
    if (!is_installed(path)) {
        status->st_mtim = (struct timespec){HOST_DATE, 0};
    }
    if (S_ISDIR(status->st_mode)) {
        status->st_size = BLOCK_BYTES;
        status->st_nlink = 1; /* "unknown", as on btrfs */
    }
    status->st_atim = status->st_ctim = status->st_mtim;
    status->st_uid = status->st_gid = 0;
    status->st_blksize = BLOCK_BYTES;
    status->st_blocks = (status->st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / 512);
}

long host_stat(struct path *path, long flags, struct stat *status)
{
    char name[FS_PATH_SIZE];
    long error = path->text != NULL ? system_stat(path, flags, status) : SYSTEM_NOT_MINE;
    syscall_uncounted();
    if (error != SYSTEM_NOT_MINE) {
        return error;
    }
    if (path->text != NULL) {
        error = REAL(SYS_newfstatat, AT_FDCWD, ARG(path->text), ARG(status),
                     flags & AT_SYMLINK_NOFOLLOW);
        host_report_input(path->text, false);
    } else {
        error = REAL(SYS_newfstatat, path->descriptor, ARG(""), ARG(status), AT_EMPTY_PATH);
        host_path_of(path->descriptor, name);
    }
    if (error == 0) {
        normalize(path->text != NULL ? path->text : name, status);
    }
    return error;
}

/* ------------------------------------------------------------------------------------- listing */

/* All entries of a directory. `order` and `positions` have one element for each. */
struct listing {
    char *data;
    uint32_t *order;    /* offsets in `data` */
    int64_t *positions; /* of the host, after each entry in its own order */
    uint32_t count;
};

static struct dirent64 *entry_at(const struct listing *listing, uint32_t offset)
{
    return (struct dirent64 *)(void *)(listing->data + offset);
}

static long read_listing(long descriptor, struct listing *listing)
{
    long size = 0;
    long got = REAL(SYS_lseek, descriptor, 0, SEEK_SET);
    while (got >= 0 && (got = REAL(SYS_getdents64, descriptor, ARG(listing->data + size),
                                   LISTING_BYTES - size)) > 0) {
        size += got;
    }
    for (uint32_t at = 0; at < size; at += entry_at(listing, at)->d_reclen) {
        listing->positions[listing->count] = entry_at(listing, at)->d_off;
        listing->order[listing->count++] = at;
    }
    return got;
}

/* Shell sort, because qsort(3) may allocate. */
static void sort_listing(const struct listing *listing)
{
    uint32_t *order = listing->order;
    for (uint32_t gap = listing->count / 2; gap > 0; gap = gap == 2 ? 1 : gap * 5 / 11) {
        for (uint32_t i = gap; i < listing->count; i++) {
            const uint32_t moved = order[i];
            const char *name = entry_at(listing, moved)->d_name;
            uint32_t at = i;
            for (; at >= gap && strcmp(entry_at(listing, order[at - gap])->d_name, name) > 0;
                 at -= gap) {
                order[at] = order[at - gap];
            }
            order[at] = moved;
        }
    }
}

/* The host's position counts the entries that were returned: after n of them, it is the position
 * behind the host's own nth entry. */
static long list_sorted(long descriptor, struct listing *listing, char *data, size_t size)
{
    struct stat status;
    int64_t position = REAL(SYS_lseek, descriptor, 0, SEEK_CUR);
    const long error = read_listing(descriptor, listing);
    uint32_t next = 0;
    size_t used = 0;
    while (position != 0 && next < listing->count && listing->positions[next++] != position) {
    }
    REAL(SYS_fstat, descriptor, ARG(&status));
    if (next < listing->count) {
        sort_listing(listing);
    }
    for (; error == 0 && next < listing->count; next++) {
        struct dirent64 *entry = entry_at(listing, listing->order[next]);
        if (used + entry->d_reclen > size) {
            break;
        }
        entry->d_ino = number_of(status.st_dev, entry->d_ino);
        entry->d_off = position = listing->positions[next];
        memcpy(data + used, entry, entry->d_reclen);
        used += entry->d_reclen;
    }
    REAL(SYS_lseek, descriptor, position, SEEK_SET);
    return error != 0 ? error : used == 0 && next < listing->count ? -EINVAL : (long)used;
}

long host_list(long descriptor, char *data, size_t size)
{
    const long entries = LISTING_BYTES / ENTRY_MIN;
    const long bytes = LISTING_BYTES + entries * (long)(sizeof(int64_t) + sizeof(uint32_t));
    const long memory = host_checked(REAL(SYS_mmap, 0, bytes, PROT_READ | PROT_WRITE,
                                          MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0));
    if (memory < 0) {
        return memory;
    }
    struct listing listing = {.data = POINTER(char, memory),
                              .positions = POINTER(int64_t, memory + LISTING_BYTES)};
    listing.order = (uint32_t *)(listing.positions + entries);
    const long result = list_sorted(descriptor, &listing, data, size);
    REAL(SYS_munmap, memory, bytes);
    syscall_uncounted();
    return result;
}
