/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mount of the host's files. A program may read them, and squall records which ones it depends
 * on. Their owners, times, inode numbers and order in a directory differ between machines, so they
 * are replaced. Most calls on them stay out of the digest. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/fs/host_root.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/major.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define HOST_DEVICE    0x802       /* /dev/sda2 */
#define LISTING_BYTES  (64L << 20) /* address space for the entries of one directory */
#define PARENT_NUMBERS 0x7ffffff0  /* inode numbers of the parents of the scenario's directory */
#define ENTRY_MIN      24          /* bytes of the shortest entry */
#define RESULTS_NAME   "out"       /* the directory that `squall run` creates */

/* The descriptor through which Python is listing its script's directory for imports, or -1. */
static long import_descriptor = -1;

/* Writes the path of a descriptor or of AT_FDCWD, and returns its length or -errno. */
static long path_of(long descriptor, char name[FS_PATH_SIZE])
{
    char link[48] = "/proc/self/cwd";
    if ((int)descriptor != AT_FDCWD) {
        append_decimal(stpcpy(link, "/proc/self/fd/"), (uint32_t)descriptor);
    }
    const long length = REAL(SYS_readlinkat, AT_FDCWD, ARG(link), ARG(name), FS_PATH_SIZE - 1);
    return host_root_rename(name, length == -ENOENT ? -EBADF : length);
}

/* Python tries to write its caches wherever it runs, and does without them. */
static long refuse(enum shm_refusal reason, const struct path *path, int error)
{
    if (path->text != NULL && python_is_cache(path->text)) {
        syscall_uncounted();
        return -error;
    }
    return outbox_refuse(reason, path->given, error);
}

long host_refuse_change(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(!path->mount->is_writable);
    struct stat status;
    const struct fs_call look = {.op = FS_STAT, .flags = AT_SYMLINK_NOFOLLOW, .data = &status};
    if (call->op == FS_MAKE && (path->text == NULL || !python_is_cache(path->text)) &&
        path_call(path, MOUNT_STAT, &look) == 0) {
        return -EEXIST;
    }
    return refuse(REFUSAL_CHANGE, path, file_refusal_of(call));
}

/* Devices have their numbers in Linux, whatever path leads to them. */
static enum fd_kind kind_of_device(const struct stat *status)
{
    const dev_t device = S_ISCHR(status->st_mode) ? status->st_rdev : 0;
    return device == makedev(1, 3)                              ? FD_EMPTY
           : device == makedev(1, 5)                            ? FD_ZERO
           : device == makedev(1, 8) || device == makedev(1, 9) ? FD_RANDOM
                                                                : FD_FREE;
}

/* True for a file of the real /proc or /sys that a symbolic link has led to. */
static bool is_of_kernel(const struct path *path, long file, const struct stat *status)
{
    struct statfs system;
    return major(status->st_dev) == 0 && !path_begins(path->text, "/proc/") &&
           REAL(SYS_fstatfs, file, ARG(&system)) == 0 &&
           (system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC);
}

/* Opening a device may already act on the host: a watchdog starts, for example. Memory devices and
 * terminals are safe. */
static bool is_hardware(const struct stat *status)
{
    const unsigned number = major(status->st_rdev);
    return S_ISBLK(status->st_mode) ||
           (S_ISCHR(status->st_mode) && number != MEM_MAJOR && number != TTYAUX_MAJOR);
}

static long open_readable(const struct path *path, long flags)
{
    SHM_ASSERT((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0);
    struct stat status;
    char room[FS_PATH_SIZE];
    const char *real = host_root_locate(path->text, (flags & O_NOFOLLOW) == 0, room);
    const long error = REAL(SYS_newfstatat, AT_FDCWD, ARG(real), ARG(&status),
                            (flags & O_NOFOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0);
    if (error == 0 && (flags & O_PATH) == 0 && is_hardware(&status)) {
        return outbox_refuse(REFUSAL_HIDDEN, path->text, ENOENT);
    }
    const long file = host_checked(
        error != 0 ? error : REAL(SYS_openat, AT_FDCWD, ARG(real), flags & ~FD_HOST_IGNORED_FLAGS));
    const bool has_content = file >= 0 && (flags & O_PATH) == 0;
    host_root_input(path->text, has_content && S_ISDIR(status.st_mode));
    if (file >= 0) {
        host_root_reach(path->text, (flags & O_NOFOLLOW) == 0);
    }
    if (has_content && kind_of_device(&status) != FD_FREE) {
        return fd_adopt(file, &(struct shm_description){.kind = kind_of_device(&status),
                                                        .flags = (uint32_t)flags});
    }
    if (has_content && is_of_kernel(path, file, &status)) {
        REAL(SYS_close, file);
        return outbox_refuse(REFUSAL_HIDDEN, path->text, ENOENT);
    }
    if (has_content) {
        python_redate(path->text, file);
        import_descriptor = python_opens_for_import(path->text) ? file : import_descriptor;
    }
    return file;
}

static bool is_directory(const char *name)
{
    struct stat status = {0};
    const bool is_found = host_root_stat(name, &status, 0) == 0 && S_ISDIR(status.st_mode);
    if (is_found) {
        host_root_input(name, false);
    }
    return is_found;
}

static bool is_gcov_output(const struct path *path, const struct fs_call *call)
{
    const char *suffix = strrchr(path->text, '.');
    return (call->flags & O_ACCMODE) == O_RDWR && suffix != NULL && strcmp(suffix, ".gcda") == 0;
}

/* A build for gcov writes its counters to the directory of the build. It gets an unnamed file in
 * memory instead, which squall can keep (host/coverage/counter_files.h). */
static long open_gcov_output(const struct path *path)
{
    const long number = file_call(&(struct fs_call){.op = FS_OPEN,
                                                    .file = mounts[MOUNT_SHM].root,
                                                    .path = ".",
                                                    .other_path = path->text,
                                                    .flags = O_TMPFILE | O_RDWR,
                                                    .mode = 0600});
    return number < 0 ? number : file_adopt((uint32_t)number, O_RDWR);
}

static long open_host(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(path->text != NULL);
    if (is_gcov_output(path, call)) {
        return open_gcov_output(path);
    }
    if ((call->flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0) {
        const bool creates_inside = (call->flags & O_TMPFILE) == O_TMPFILE;
        return !creates_inside && is_directory(path->text) ? -EISDIR
                                                           : refuse(REFUSAL_WRITE, path, EACCES);
    }
    syscall_uncounted();
    return python_is_hidden(path->text) ? -ENOENT : open_readable(path, call->flags);
}

/* ---------------------------------------------------------------------------------------- stat */

/* Numbers the files in the order in which the node first sees them, until the table is full. Each
 * class of sizes has its own numbers, so one more file in a listing changes few others. */
static uint64_t number_of(const struct stat *status)
{
    const uint64_t device = status->st_dev;
    const uint64_t inode = status->st_ino;
    const uint64_t class =
        S_ISDIR(status->st_mode) ? 0 : (uint64_t)status->st_size % SHM_HOST_CLASSES;
    uint64_t state = inode ^ device << 40;
    struct shm_files *files = &shm->files;
    uint16_t *bucket = &files->host_bucket[shm_random(&state) % SHM_HOST_BUCKETS];
    for (uint32_t at = *bucket; at != 0; at = files->host_inode[at - 1].next) {
        const struct shm_host_inode *entry = &files->host_inode[at - 1];
        if (entry->device == device && entry->inode == inode) {
            return entry->number;
        }
    }
    static_assert(SHM_HOST_INODES < UINT16_MAX, "links and class sizes have 16 bits");
    if (files->host_inodes == SHM_HOST_INODES) {
        return inode + (UINT16_MAX + UINT64_C(1)) * SHM_HOST_CLASSES;
    }
    const uint32_t earlier = files->host_class_size[class]++;
    const uint32_t number = 2 + (uint32_t)class + earlier * SHM_HOST_CLASSES;
    files->host_inode[files->host_inodes++] =
        (struct shm_host_inode){device, inode, number, *bucket};
    *bucket = (uint16_t)files->host_inodes;
    return number;
}

/* The place of a path or a descriptor below FIXED_PATH_TOP. Its rest is in the text or in `name`.
 */
static struct fixed_place place_of(const char *text, long descriptor, char name[FS_PATH_SIZE])
{
    if (text == NULL) {
        text = shm->paths.branch_count > 0 && path_of(descriptor, name) > 0 ? name : "";
    }
    return fixed_path_split(text);
}

/* The level of a parent of the scenario's directory that a fixed path has led to, or else 0.
 * Several levels can be the host's root. */
static uint32_t level_of(struct fixed_place place, const struct stat *status)
{
    if (place.rest == NULL || !S_ISDIR(status->st_mode)) {
        return 0;
    }
    if (place.rest[strspn(place.rest, "/")] == '\0') {
        return place.level;
    }
    for (uint32_t i = 0; i < FIXED_PATH_LEVELS; i++) {
        if (shm->paths.parent[i].inode == status->st_ino &&
            shm->paths.parent[i].device == status->st_dev) {
            return i + 1;
        }
    }
    return 0;
}

/* In one checkout, a parent may be a directory that the node knows by its host path. */
static uint64_t number_at(struct fixed_place place, const struct stat *status)
{
    const uint32_t level = level_of(place, status);
    return level > 0 ? PARENT_NUMBERS + level : number_of(status);
}

static void normalize(const struct path *path, struct stat *status)
{
    char name[FS_PATH_SIZE];
    const bool is_same_anywhere = !S_ISDIR(status->st_mode) && shm->paths.umask == 0;
    const struct fixed_place place =
        place_of(is_same_anywhere ? "" : path->text, path->descriptor, name);
    if (place.rest != NULL) {
        status->st_mode = fixed_path_mode(status->st_mode, shm->paths.umask);
    }
    if (linker_is_caller()) {
        resident_number_file(status);
    } else {
        status->st_ino = number_at(place, status);
        status->st_dev = HOST_DEVICE;
    }
    host_status_normalize(status, shm->host_root[0] != '\0');
}

static long stat_host(struct path *path, const struct fs_call *call)
{
    struct stat *status = call->data;
    long error = 0;
    syscall_uncounted();
    if (path->text == NULL) {
        error = REAL(SYS_newfstatat, path->descriptor, ARG(""), ARG(status), AT_EMPTY_PATH);
    } else if (python_is_hidden(path->text)) {
        error = -ENOENT;
    } else {
        python_on_stat(path->text);
        error = host_root_stat(path->text, status, call->flags & AT_SYMLINK_NOFOLLOW);
        host_root_input(path->text, false);
    }
    if (error == 0) {
        normalize(path, status);
    }
    return error;
}

/* ----------------------------------------------------------------------------- other operations */

static long access_host(struct path *path, const struct fs_call *call)
{
    struct stat status = {0};
    char room[FS_PATH_SIZE];
    const uint32_t flags = call->flags & ~(uint32_t)AT_EACCESS;
    const long error = stat_host(path, &(struct fs_call){.flags = flags, .data = &status});
    if (error != 0 || ((call->mode & W_OK) != 0 && !S_ISCHR(status.st_mode))) {
        return error != 0 ? error : -EACCES;
    }
    return path->text == NULL || call->mode == F_OK
               ? 0
               : REAL(SYS_faccessat, AT_FDCWD, ARG(host_root_locate(path->text, true, room)),
                      call->mode);
}

static long readlink_host(struct path *path, const struct fs_call *call)
{
    if (path->text == NULL) {
        return REAL(SYS_readlinkat, path->descriptor, ARG(""), ARG(call->data), call->size);
    }
    syscall_uncounted();
    host_root_input(path->text, false);
    char room[FS_PATH_SIZE];
    const char *real = host_root_locate(path->text, false, room);
    if (!(path_is_of_kernel(path->text) || mount_after(path->text, "dev") != NULL) ||
        call->size <= 0) {
        return REAL(SYS_readlinkat, AT_FDCWD, ARG(real), ARG(call->data), call->size);
    }
    /* The links in /proc/self/fd have the names of the host's kernel. */
    const long length = REAL(SYS_readlinkat, AT_FDCWD, ARG(real), ARG(room), sizeof(room) - 1);
    return file_put_link(call, room, host_root_rename(room, length));
}

/* The host's kernel keeps this working directory. */
static long enter_host(struct path *path, const struct fs_call *)
{
    char room[FS_PATH_SIZE];
    if (path->text != NULL) {
        host_root_input(path->text, false);
    }
    const long error = path->text != NULL
                           ? REAL(SYS_chdir, ARG(host_root_locate(path->text, true, room)))
                           : REAL(SYS_fchdir, path->descriptor);
    if (error == 0 && path->text != NULL) {
        host_root_reach(path->text, true);
    }
    if (error == 0) {
        path_enter(path, FS_ROOT);
    }
    return error;
}

static long load_host(struct path *path, const struct fs_call *call)
{
    SHM_ASSERT(path->is_descriptor);
    path_of(path->descriptor, call->data);
    if (!path_begins(call->data, "/memfd:")) {
        host_root_input(call->data, false);
    }
    host_root_plain(call->data, call->data);
    return REAL(SYS_fcntl, path->descriptor, F_DUPFD_CLOEXEC, 0);
}

static long descend_host(struct path *path, const char *text)
{
    SHM_ASSERT(path->text == NULL);
    return path_join(path, path_of(path->descriptor, path->buffer), text);
}

const struct mount_ops host_mount_ops = {.handler = {[MOUNT_OPEN] = open_host,
                                                     [MOUNT_STAT] = stat_host,
                                                     [MOUNT_STATFS] = file_statfs_fixed,
                                                     [MOUNT_ACCESS] = access_host,
                                                     [MOUNT_READLINK] = readlink_host,
                                                     [MOUNT_ENTER] = enter_host,
                                                     [MOUNT_CHANGE] = host_refuse_change,
                                                     [MOUNT_SOCKET] = file_refuse_socket,
                                                     [MOUNT_LOAD] = load_host},
                                         .descend = descend_host};

/* ------------------------------------------------------------------------------------- listing */

/* All entries of a directory. */
struct listing {
    char *data;
    uint32_t *order; /* offsets in `data` */
    uint32_t count;
};

/* The call that has returned the last entry of a directory. The next call usually asks for more,
 * and need not read the directory again. */
static struct {
    long descriptor;
    uint64_t call; /* syscall_entries */
    int64_t position;
} ended;

static struct dirent64 *entry_at(const struct listing *listing, uint32_t offset)
{
    return (struct dirent64 *)(void *)(listing->data + offset);
}

static bool is_hidden(long descriptor, const struct dirent64 *entry)
{
    char path[FS_PATH_SIZE + sizeof(PYTHON_CACHE_NAME)];
    const long length =
        strcmp(entry->d_name, PYTHON_CACHE_NAME) == 0 ? path_of(descriptor, path) : 0;
    if (length > 0) {
        stpcpy(path + length, "/" PYTHON_CACHE_NAME);
    }
    return length > 0 && python_is_hidden(path);
}

/* RESULTS_NAME is always listed. That is harmless, because Python examines an entry before it
 * imports it. */
static void keep_importable(long descriptor, struct listing *listing, uint32_t size)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < listing->count; i++) {
        const char *name = entry_at(listing, listing->order[i])->d_name;
        struct stat status = {0};
        REAL(SYS_newfstatat, descriptor, ARG(name), ARG(&status), AT_SYMLINK_NOFOLLOW);
        if (python_may_import(name, status.st_mode) && strcmp(name, RESULTS_NAME) != 0) {
            listing->order[kept++] = listing->order[i];
        }
    }
    listing->count = kept;
    if (size + ENTRY_MIN <= LISTING_BYTES) {
        entry_at(listing, size)->d_reclen = ENTRY_MIN;
        stpcpy(entry_at(listing, size)->d_name, RESULTS_NAME);
        listing->order[listing->count++] = size;
    }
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
        SHM_ASSERT(listing->count < LISTING_BYTES / ENTRY_MIN);
        if (!is_hidden(descriptor, entry_at(listing, at))) {
            listing->order[listing->count++] = at;
        }
    }
    if (descriptor == import_descriptor) {
        keep_importable(descriptor, listing, (uint32_t)size);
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

/* Some file systems report no types, and overlayfs reports other inode numbers than stat(2). */
static void describe_entry(long descriptor, struct dirent64 *entry)
{
    char name[FS_PATH_SIZE];
    struct stat status;
    if (descriptor != import_descriptor && REAL(SYS_newfstatat, descriptor, ARG(entry->d_name),
                                                ARG(&status), AT_SYMLINK_NOFOLLOW) == 0) {
        struct fixed_place place = place_of(S_ISDIR(status.st_mode) ? NULL : "", descriptor, name);
        place.rest = place.rest != NULL ? entry->d_name : NULL;
        entry->d_ino = number_at(place, &status);
        entry->d_type = (uint8_t)IFTODT(status.st_mode);
    } else {
        entry->d_ino = 1; /* number_of starts at 2 */
        entry->d_type = DT_UNKNOWN;
    }
}

/* The position of the real descriptor is the number of entries that were returned. */
static long list_sorted(long descriptor, struct listing *listing, char *data, size_t size)
{
    int64_t next = REAL(SYS_lseek, descriptor, 0, SEEK_CUR);
    const long error = read_listing(descriptor, listing);
    size_t used = 0;
    if (next < listing->count) {
        sort_listing(listing);
    }
    for (; error == 0 && next >= 0 && next < listing->count; next++) {
        struct dirent64 *entry = entry_at(listing, listing->order[next]);
        if (used + entry->d_reclen > size) {
            break;
        }
        describe_entry(descriptor, entry);
        entry->d_off = next + 1;
        memcpy(data + used, entry, entry->d_reclen);
        used += entry->d_reclen;
    }
    REAL(SYS_lseek, descriptor, next, SEEK_SET);
    ended.descriptor = descriptor;
    ended.call = syscall_entries;
    ended.position = error == 0 && next == listing->count ? next : 0;
    return error != 0 ? error : used == 0 && next < listing->count ? -EINVAL : (long)used;
}

static long list_next(long descriptor, char *data, size_t size)
{
    const long entries = LISTING_BYTES / ENTRY_MIN;
    const long bytes = LISTING_BYTES + entries * (long)sizeof(uint32_t);
    if (ended.position > 0 && ended.descriptor == descriptor && ended.call + 1 == syscall_entries &&
        REAL(SYS_lseek, descriptor, 0, SEEK_CUR) == ended.position) {
        syscall_uncounted();
        return 0;
    }
    /* A private mapping would count toward the program's RLIMIT_DATA. */
    const long memory =
        memory_map(SPACE_OWN, (const long[]){0, bytes, PROT_READ | PROT_WRITE,
                                             MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0});
    if (memory < 0) {
        return memory;
    }
    struct listing listing = {.data = POINTER(char, memory),
                              .order = POINTER(uint32_t, memory + LISTING_BYTES)};
    const long result = list_sorted(descriptor, &listing, data, size);
    sys_munmap((const long[]){memory, bytes});
    syscall_uncounted();
    return result;
}

long host_list(long descriptor, char *data, size_t size)
{
    const long result = list_next(descriptor, data, size);
    if (result <= 0 && descriptor == import_descriptor) {
        import_descriptor = -1;
    }
    return result;
}
