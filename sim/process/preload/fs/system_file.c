/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks up, lists and reads the system files of system_table.c. The real descriptor of an open file
 * is a memfd. Each read from offset 0 generates the content into it again, as /proc does.
 * Some servers poll /proc/PID/stat, so that file uses the shared memory if it can. */
#include "sim/process/preload/fs/system_file.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/system_oom_score.h"
#include "sim/process/preload/fs/system_settings.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdckdint.h>
#include <sys/statfs.h>
#include <unistd.h>

#define NAME_SIZE      MOUNT_NAME_SIZE /* a longer path is no system file */
#define NOT_MINE       (-4097L) /* the mount below serves the path, whose text may have changed */
#define DESCRIPTOR_GAP 64       /* a listing ends after this many closed descriptors */
#define NUMBER_MAX     100000000
#define NUMBER_BITS    32 /* a position in a directory is a row and a number */

/* A file or directory: the first `length` bytes of the path of a row, with its numbers. */
struct entry {
    uint16_t row;
    uint16_t length;
    int32_t pid;
    int32_t number;
    uint32_t short_file; /* of an open file: an index plus 1, or 0 for a memfd */
};

static_assert(sizeof(struct entry) <= sizeof(((struct shm_description *)0)->state),
              "a description holds its entry");

static bool is_directory(const struct entry *entry)
{
    return system_rows[entry->row].path[entry->length] != '\0';
}

/* The names of threads are writable. */
static bool is_thread_name(const struct entry *entry)
{
    return !is_directory(entry) && strcmp(strrchr(system_rows[entry->row].path, '/'), "/comm") == 0;
}

/* Without an image, no program is root, so every program may change the kernel settings. */
static bool is_kernel_setting(const struct entry *entry)
{
    return !is_directory(entry) && system_rows[entry->row].write == system_write_setting;
}

static bool is_oom_score(const struct entry *entry)
{
    return !is_directory(entry) && system_rows[entry->row].write == system_write_oom_score;
}

/* As in Docker, root may change a container's /etc/hosts, /etc/hostname and /etc/resolv.conf. */
static bool is_container_setting(const struct entry *entry)
{
    const char *path = system_rows[entry->row].path;
    return shm->has_image && path_begins(path, "/etc/") && strcmp(path, "/etc/mtab") != 0;
}

/* Docker mounts /proc/sys and /sys read-only, so a failed write there is no limit of squall. */
static bool is_read_only(const struct entry *entry)
{
    const char *path = system_rows[entry->row].path;
    return shm->has_image && !is_directory(entry) &&
           (path_begins(path, "/proc/sys/") || path_begins(path, "/sys/"));
}

/* Only a node with an image has /sys/class, and not every node has a control group. */
static bool is_hidden(uint16_t row)
{
    const char *path = system_rows[row].path;
    if (path_begins(path, SYSTEM_CGROUP) || strcmp(path, "/proc/cgroups") == 0) {
        return !system_has_cgroup() && system_rows[row].type != SYSTEM_ABSENT;
    }
    return !shm->has_image && path_begins(path, "/sys/class/");
}

static bool is_wildcard(char character)
{
    return character == ANY_PROCESS || character == ANY_THREAD || character == ANY_CPU ||
           character == ANY_DESCRIPTOR;
}

static struct entry entry_of(const struct shm_description *description)
{
    SHM_ASSERT(description->kind == FD_SYSTEM);
    struct entry entry;
    memcpy(&entry, description->state, sizeof(entry));
    return entry;
}

/* ----------------------------------------------------------------------------------- wildcards */

static bool has_descriptor(uint32_t process, int32_t file)
{
    SHM_ASSERT(process < SHM_PROCESSES && file >= 0);
    char name[NAME_SIZE];
    if (shm->process[process].state != PROCESS_LIVE || file >= SHM_FILES) {
        return false;
    }
    append_decimal(stpcpy(task_real_directory(process, name), "fd/"), (uint64_t)file);
    return shm->net.fd.descriptor[process][file].description != 0 ||
           REAL(SYS_readlinkat, AT_FDCWD, ARG(name), ARG(name), 1) > 0;
}

static int32_t next_descriptor(uint32_t process, int32_t first)
{
    const int32_t end = (int32_t)shm->net.fd.descriptor_end[process];
    for (int32_t file = first; file < (first > end ? first : end) + DESCRIPTOR_GAP; file++) {
        if (has_descriptor(process, file)) {
            return file;
        }
    }
    return -1;
}

/* The lowest value of a wildcard from `first` on, or -1. */
static int32_t next_value(char wildcard, const struct entry *entry, int32_t first)
{
    SHM_ASSERT(is_wildcard(wildcard) && first >= 0);
    const uint32_t process = task_find_process(entry->pid);
    int32_t next = -1;
    if (wildcard == ANY_CPU) {
        return first < (int32_t)shm->files.cpus ? first : -1;
    }
    if (wildcard == ANY_DESCRIPTOR) {
        return process != SHM_PROCESSES ? next_descriptor(process, first) : -1;
    }
    for (uint32_t i = 0; wildcard == ANY_PROCESS ? shm_has_process(shm, i) : i < shm->threads;
         i++) {
        const bool exists = wildcard == ANY_PROCESS ? shm->process[i].state != PROCESS_FREE
                                                    : shm_is_visible(&shm->thread[i]) &&
                                                          shm->thread[i].process == process;
        const int32_t id = wildcard == ANY_PROCESS ? shm->process[i].pid : shm->thread[i].tid;
        if (exists && id == first) {
            return id;
        }
        next = exists && id > first && (next < 0 || id < next) ? id : next;
    }
    return next;
}

/* Writes a part of the path of the entry's row, with its numbers. Returns the end. */
static char *expand(const struct entry *entry, size_t start, char *name)
{
    const char *pattern = system_rows[entry->row].path;
    SHM_ASSERT(start <= entry->length && entry->length <= strlen(pattern));
    for (size_t i = start; i < entry->length; i++) {
        if (is_wildcard(pattern[i])) {
            const int32_t value = pattern[i] == ANY_PROCESS ? entry->pid : entry->number;
            name = append_decimal(name, (uint64_t)value);
        } else {
            *name++ = pattern[i];
        }
    }
    *name = '\0';
    return name;
}

long system_path(const struct shm_description *description, char name[FS_PATH_SIZE])
{
    const struct entry entry = entry_of(description);
    return expand(&entry, 0, name) - name;
}

/* -------------------------------------------------------------------------------------- lookup */

/* Reads the value of a wildcard into the entry. Returns what follows it, or NULL. */
static const char *read_value(char wildcard, const char *at, struct entry *entry)
{
    int32_t *value = wildcard == ANY_PROCESS ? &entry->pid : &entry->number;
    const char *start = at;
    if (wildcard == ANY_PROCESS && (path_begins(at, "self") || path_begins(at, "thread-self"))) {
        *value = own_process()->pid;
        return strchr(at, 'f') + 1;
    }
    for (*value = 0; *at >= '0' && *at <= '9' && *value < NUMBER_MAX; at++) {
        *value = *value * 10 + (*at - '0');
    }
    return at > start ? at : NULL;
}

/* Compares whole components until the name or the row's path ends. Returns the rest of the name,
 * or NULL if they differ. */
static const char *match(const char *at, struct entry *entry)
{
    const char *pattern = system_rows[entry->row].path;
    for (; at != NULL && *at != '\0' && pattern[entry->length] != '\0'; entry->length++) {
        const char expected = pattern[entry->length];
        at = is_wildcard(expected) ? read_value(expected, at, entry)
             : *at == expected     ? at + 1
                                   : NULL;
    }
    const char next = pattern[entry->length];
    return at != NULL && (*at == '\0' || *at == '/') && (next == '\0' || next == '/') ? at : NULL;
}

static bool values_exist(const struct entry *entry)
{
    const char *pattern = system_rows[entry->row].path;
    for (size_t i = 0; i < entry->length; i++) {
        const int32_t value = pattern[i] == ANY_PROCESS ? entry->pid : entry->number;
        if (is_wildcard(pattern[i]) && next_value(pattern[i], entry, value) != value) {
            return false;
        }
    }
    return true;
}

/* Makes the path lead to the real process. */
static long redirect(struct path *path, const struct entry *entry)
{
    const uint32_t process = task_find_process(entry->pid);
    SHM_ASSERT(process != SHM_PROCESSES);
    if (shm->process[process].state != PROCESS_LIVE) {
        return -ENOENT;
    }
    if (process != process_self()) {
        expand(entry, strlen("/proc/#/"), task_real_directory(process, path->buffer));
        path->text = path->buffer;
    }
    task_publish_title();
    return NOT_MINE;
}

/* Returns 0, -errno or NOT_MINE. The length of the entry is 0 if no row has the path. */
static long look_up(struct path *path, struct entry *entry)
{
    SHM_ASSERT(path->mount->ops == &system_mount_ops && path->text != NULL);
    char name[NAME_SIZE] = "";
    mount_simplify(path->text, name);
    if (strcmp(name, "/dev/fd") == 0) {
        stpcpy(name, "/proc/self/fd");
    } else if (strcmp(name, "/proc/thread-self/comm") == 0) {
        stpcpy(append_decimal(stpcpy(name, "/proc/self/task/"), (uint64_t)thread_self()->tid),
               "/comm");
    }
    const bool is_kernel = (path_begins(name, "/proc") && (name[5] == '/' || name[5] == '\0')) ||
                           (path_begins(name, "/sys") && (name[4] == '/' || name[4] == '\0'));
    for (uint16_t row = 0;
         system_rows[row].path != NULL && (is_kernel || path_begins(name, "/etc/")); row++) {
        *entry = (struct entry){.row = row};
        const char *rest = match(name, entry);
        const enum system_type type = system_rows[row].type;
        if (rest == NULL || is_hidden(row) || (type == SYSTEM_ABSENT && is_directory(entry))) {
            continue;
        }
        if (type == SYSTEM_ABSENT || !values_exist(entry)) {
            return -ENOENT;
        }
        if (is_directory(entry) || type == SYSTEM_FILE) {
            return rest[0] == '\0' ? 0 : -ENOTDIR;
        }
        return redirect(path, entry);
    }
    *entry = (struct entry){0};
    return is_kernel ? -ENOENT : NOT_MINE;
}

/* ------------------------------------------------------------------------------------ contents */

static void flush(struct system_text *text)
{
    SHM_ASSERT(text->buffered <= text->size);
    if (text->file >= 0) {
        host_checked(REAL(SYS_pwrite64, text->file, ARG(text->buffer), (long)text->buffered,
                          (long)(text->size - text->buffered)));
    }
    text->buffered = 0;
}

void system_append(struct system_text *text, const char *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text->buffered == sizeof(text->buffer)) {
            flush(text);
        }
        text->buffer[text->buffered++] = data[i];
        text->size++;
    }
}

/* Returns the size, or -ESRCH if the file's process is gone. */
static long generate(const struct entry *entry, long file)
{
    const struct system_row *row = &system_rows[entry->row];
    struct system_text text = {.path = row->path,
                               .process = task_find_process(entry->pid),
                               .number = entry->number,
                               .file = entry->short_file == 0 ? file : -1};
    if (!values_exist(entry)) {
        return -ESRCH;
    }
    SHM_ASSERT((row->content != NULL) != (row->write != NULL));
    if (row->content != NULL) {
        system_append(&text, row->content, strlen(row->content));
    } else {
        row->write(&text);
    }
    if (entry->short_file != 0) {
        struct shm_short_file *kept = &shm->files.short_file[entry->short_file - 1];
        SHM_ASSERT(text.size <= sizeof(kept->text) && text.size == text.buffered);
        memcpy(kept->text, text.buffer, text.size);
    }
    flush(&text);
    return (long)text.size;
}

static long read_content(const struct shm_description *description, const struct fd_io *io,
                         int64_t offset)
{
    const uint32_t short_file = entry_of(description).short_file;
    const int64_t left = description->object - 1 - offset;
    if (short_file == 0) {
        return REAL(SYS_preadv, io->file, ARG(io->parts), io->count, offset);
    }
    const char *text = shm->files.short_file[short_file - 1].text;
    return left > 0 ? (long)fd_io_scatter(io, 0, text + offset, (size_t)left) : 0;
}

/* `object` is the size of the content plus 1, or 0 before the first read. */
static long read_system(struct shm_description *description, const struct fd_io *io)
{
    const struct entry entry = entry_of(description);
    const int64_t offset = io->offset == FD_AT_OFFSET ? description->offset : io->offset;
    if (is_directory(&entry)) {
        return -EISDIR;
    }
    if (offset == 0 || description->object == 0) {
        const long size = generate(&entry, io->file);
        if (size < 0) {
            return size;
        }
        if (size + 1 < description->object && entry.short_file == 0) {
            REAL(SYS_ftruncate, io->file, size);
        }
        description->object = (uint32_t)size + 1;
    }
    if (strcmp(system_rows[entry.row].path, "/proc/#/maps") == 0 ||
        strcmp(system_rows[entry.row].path, "/proc/#/environ") == 0) {
        syscall_uncounted(); /* they hold paths of the host */
    }
    const long got = read_content(description, io, offset);
    description->offset += got > 0 && io->offset == FD_AT_OFFSET ? got : 0;
    return got;
}

static long write_thread_name(struct shm_description *description, const struct fd_io *io)
{
    const struct entry entry = entry_of(description);
    const uint32_t slot = task_find_thread(entry.number != 0 ? entry.number : entry.pid);
    char name[SHM_TASK_NAME] = "";
    SHM_ASSERT(is_thread_name(&entry));
    if (slot == SHM_THREADS || shm->thread[slot].process != process_self()) {
        return slot == SHM_THREADS ? -ESRCH : -EINVAL;
    }
    fd_io_gather(io, 0, name, sizeof(name) - 1);
    task_set_name(&shm->thread[slot], name);
    return (long)io->size;
}

/* Linux ignores a write that does not begin at the start of a setting's file. */
static long write_system(struct shm_description *description, const struct fd_io *io)
{
    const struct entry entry = entry_of(description);
    if (is_oom_score(&entry)) {
        return system_change_oom_score(task_find_process(entry.pid), io);
    }
    if (!is_kernel_setting(&entry)) {
        return write_thread_name(description, io);
    }
    const int64_t offset = io->offset == FD_AT_OFFSET ? description->offset : io->offset;
    const long size =
        offset == 0 ? system_change_setting(system_rows[entry.row].path, io) : (long)io->size;
    description->offset += size > 0 && io->offset == FD_AT_OFFSET ? size : 0;
    return size;
}

static mode_t mode_of(const struct entry *entry)
{
    if (is_kernel_setting(entry)) {
        return S_IFREG | (shm->has_image ? 0644 : 0666);
    }
    return is_directory(entry) ? S_IFDIR | 0555
           : is_thread_name(entry) || is_oom_score(entry) || is_container_setting(entry)
               ? S_IFREG | 0644
               : S_IFREG | 0444;
}

static uint64_t inode_of(const struct entry *entry)
{
    uint64_t state = (uint64_t)entry->row << 56 ^ (uint64_t)entry->length << 48 ^
                     (uint64_t)entry->pid << 24 ^ (uint64_t)entry->number;
    return shm_random(&state) >> 33 | 1;
}

/* A file can stay open after its process has ended. It then belongs to the caller. */
static struct credentials owner_of(const struct entry *entry)
{
    if (entry->pid == 0) {
        return (struct credentials){.user = 0};
    }
    const uint32_t process = task_find_process(entry->pid);
    return process != SHM_PROCESSES ? credentials_effective(process) : credentials_self();
}

/* As in Linux, the files of /proc appear empty. */
static void fill_status(const struct entry *entry, struct stat *status)
{
    const struct timespec boot = {shm->date_ns / NS_PER_S, 0};
    const struct credentials owner = owner_of(entry);
    const bool has_size = path_begins(system_rows[entry->row].path, "/etc/");
    *status = (struct stat){.st_dev = SYSTEM_DEVICE,
                            .st_ino = inode_of(entry),
                            .st_nlink = 1,
                            .st_mode = mode_of(entry),
                            .st_uid = owner.user,
                            .st_gid = owner.group,
                            .st_size = has_size ? generate(entry, -1) : 0,
                            .st_blksize = SHM_PAGE,
                            .st_atim = boot,
                            .st_mtim = boot,
                            .st_ctim = boot};
}

static long stat_system(struct shm_description *description, struct stat *status)
{
    const struct entry entry = entry_of(description);
    fill_status(&entry, status);
    return 0;
}

static long seek_system(struct shm_description *description, int64_t offset, int whence)
{
    struct stat status;
    stat_system(description, &status);
    const int64_t base = whence == SEEK_CUR   ? description->offset
                         : whence == SEEK_END ? status.st_size
                                              : 0;
    if (whence > SEEK_END || ckd_add(&offset, base, offset) || offset < 0) {
        return -EINVAL;
    }
    description->offset = offset;
    return offset;
}

static void close_system(struct shm_description *description)
{
    const uint32_t short_file = entry_of(description).short_file;
    if (short_file != 0) {
        shm->files.short_file[short_file - 1].is_used = false;
    }
}

const struct fd_ops system_file_ops = {.read = read_system,
                                       .write = write_system,
                                       .seek = seek_system,
                                       .stat = stat_system,
                                       .close = close_system};

/* ------------------------------------------------------------------------------------ the mount */

/* Turns the file into an ordinary one with its current content, and opens that. */
static long open_to_change(struct path *path, const struct entry *entry, const struct fs_call *call)
{
    const long copy = host_checked(REAL(SYS_memfd_create, ARG("system"), MFD_CLOEXEC));
    const long size = copy < 0 ? copy : generate(entry, copy);
    const char *name = system_rows[entry->row].path;
    long error = size < 0 ? size : size > SHM_CHUNK ? -EFBIG : 0;
    if (error == 0) {
        REAL(SYS_pread64, copy, ARG(file_data()), size, 0);
        error = file_call(&(struct fs_call){.op = FS_TAKE_OVER, .path = name, .size = size});
    }
    REAL(SYS_close, copy);
    error = error != 0 ? error : path_at(path, AT_FDCWD, name, 0);
    return error != 0 ? error : path_call(path, MOUNT_OPEN, call);
}

static long open_entry(struct entry entry, uint32_t flags)
{
    struct shm_description initial = {.kind = FD_SYSTEM, .flags = flags};
    const bool is_short =
        !is_directory(&entry) && strcmp(system_rows[entry.row].path, "/proc/#/stat") == 0;
    for (uint32_t i = 0; is_short && i < SHM_SHORT_FILES; i++) {
        entry.short_file = shm->files.short_file[i].is_used ? entry.short_file : i + 1;
    }
    memcpy(initial.state, &entry, sizeof(entry));
    if (entry.short_file == 0) {
        const long closes = (flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0;
        return fd_adopt(host_checked(REAL(SYS_memfd_create, ARG("system"), closes)), &initial);
    }
    const long file = fd_open(&initial);
    shm->files.short_file[entry.short_file - 1].is_used = file >= 0;
    return file;
}

/* For a path that does not exist: true if a program could change it, were it simulated. */
static bool is_missing_setting(const struct path *path)
{
    return !shm->has_image && path_begins(path->text, SYSTEM_SETTINGS "net/");
}

static long open_system(struct path *path, const struct fs_call *call)
{
    struct entry entry;
    const uint32_t flags = call->flags;
    const long error = look_up(path, &entry);
    if (error == NOT_MINE) {
        return path_call_below(path, MOUNT_OPEN, call);
    }
    syscall_uncounted();
    if (error == -ENOENT && (flags & O_ACCMODE) != 0 && is_missing_setting(path)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, path->text, ENOENT);
    }
    if (error == -ENOENT && entry.length == 0) {
        return outbox_refuse(REFUSAL_HIDDEN, path->text, ENOENT);
    }
    if (error != 0 || ((flags & O_DIRECTORY) != 0 && !is_directory(&entry))) {
        return error != 0 ? error : -ENOTDIR;
    }
    if ((flags & (O_ACCMODE | O_TRUNC)) != 0 && is_container_setting(&entry)) {
        return open_to_change(path, &entry, call);
    }
    if ((flags & (O_ACCMODE | O_TRUNC)) != 0 && is_read_only(&entry)) {
        return credentials_self().user == 0 || (flags & O_TRUNC) != 0 ? -EROFS : -EACCES;
    }
    if ((flags & (O_ACCMODE | O_TRUNC)) != 0 && is_oom_score(&entry)) {
        const bool is_owner = owner_of(&entry).user == credentials_self().user;
        return is_owner || credentials_can(CAP_DAC_OVERRIDE) ? open_entry(entry, flags) : -EACCES;
    }
    if ((flags & (O_ACCMODE | O_TRUNC)) != 0 && !is_thread_name(&entry) &&
        !is_kernel_setting(&entry)) {
        return is_directory(&entry) ? -EISDIR : outbox_refuse(REFUSAL_WRITE, path->given, EACCES);
    }
    return open_entry(entry, flags);
}

/* The description behind /proc/PID/fd/N, or NULL. */
static struct shm_description *description_behind(const struct entry *entry)
{
    if (entry->length == 0 || system_rows[entry->row].path[entry->length - 1] != ANY_DESCRIPTOR) {
        return NULL;
    }
    const uint32_t process = task_find_process(entry->pid);
    const uint32_t index = shm->net.fd.descriptor[process][entry->number].description;
    return index != 0 ? &shm->net.fd.description[index] : NULL;
}

static long stat_entry(struct path *path, uint32_t flags, struct stat *status)
{
    struct entry entry;
    const bool is_link =
        (flags & AT_SYMLINK_NOFOLLOW) != 0 && strcmp(path->text, "/proc/self") == 0;
    const long error = look_up(path, &entry);
    struct shm_description *target = error == NOT_MINE ? description_behind(&entry) : NULL;
    syscall_uncounted();
    if (target != NULL && target->kind == FD_SOCKET && (flags & AT_SYMLINK_NOFOLLOW) == 0) {
        return fd_stat(target, status); /* lsof finds a socket's process by this inode */
    }
    if (error == 0) {
        fill_status(&entry, status);
        status->st_mode = is_link ? S_IFLNK | 0777 : status->st_mode;
    }
    return error;
}

static long stat_path(struct path *path, const struct fs_call *call)
{
    const long error = stat_entry(path, call->flags, call->data);
    if (error == -ENOENT && is_missing_setting(path)) { /* sysctl(8) gives up here */
        return outbox_refuse(REFUSAL_UNSUPPORTED, path->text, ENOENT);
    }
    return error == NOT_MINE ? path_call_below(path, MOUNT_STAT, call) : error;
}

static long access_system(struct path *path, const struct fs_call *call)
{
    struct stat status = {0};
    const long error = stat_entry(path, call->flags, &status);
    if (error != 0) {
        return error == NOT_MINE ? path_call_below(path, MOUNT_ACCESS, call) : error;
    }
    const uint32_t user = credentials_self().user;
    const uint32_t allowed = status.st_mode >> (user == 0 || user == status.st_uid ? 6 : 0);
    return (call->mode & ~allowed) != 0 ? -EACCES : 0;
}

/* Writes the target to the buffer of the path, and returns its length. */
static long read_link(struct path *path)
{
    struct entry entry;
    const long error = look_up(path, &entry);
    if (error != NOT_MINE || entry.length == 0) {
        return error == 0 ? -EINVAL : error;
    }
    const uint32_t process = task_find_process(entry.pid);
    const char *pattern = system_rows[entry.row].path;
    if (strcmp(pattern, "/proc/#/cwd") == 0) {
        struct path directory;
        path_of_directory(&directory, process);
        const struct mount_ops *ops = directory.mount->ops;
        return ops->name != NULL ? ops->name(&directory, path->buffer) : error;
    }
    struct shm_description *target = description_behind(&entry);
    return target != NULL ? descriptor_link_target(target, path->buffer) : error;
}

static long readlink_system(struct path *path, const struct fs_call *call)
{
    syscall_uncounted();
    const long size = read_link(path);
    return size == NOT_MINE ? path_call_below(path, MOUNT_READLINK, call)
                            : file_put_link(call, path->buffer, size);
}

static long enter_system(struct path *path, const struct fs_call *call)
{
    struct entry entry;
    long result = look_up(path, &entry);
    if (result != 0) {
        return result == NOT_MINE ? path_call_below(path, MOUNT_ENTER, call) : result;
    }
    const long file = open_system(path, &(struct fs_call){.op = FS_OPEN, .flags = O_DIRECTORY});
    if (file < 0) {
        return file;
    }
    result = sys_fchdir((const long[]){file});
    fd_close(file);
    return result;
}

/* Recent JVMs recognize cgroup v2 by the type of its file system. */
static long statfs_system(struct path *path, const struct fs_call *call)
{
    struct entry entry;
    const long error = file_statfs_fixed(path, call);
    if (error == 0 && look_up(path, &entry) == 0 && entry.length >= strlen(SYSTEM_CGROUP) &&
        path_begins(system_rows[entry.row].path, SYSTEM_CGROUP)) {
        ((struct statfs *)call->data)->f_type = CGROUP2_SUPER_MAGIC;
    }
    return error;
}

const struct mount_ops system_mount_ops = {.handler = {[MOUNT_ENTER] = enter_system,
                                                       [MOUNT_OPEN] = open_system,
                                                       [MOUNT_STAT] = stat_path,
                                                       [MOUNT_STATFS] = statfs_system,
                                                       [MOUNT_ACCESS] = access_system,
                                                       [MOUNT_READLINK] = readlink_system,
                                                       [MOUNT_CHANGE] = host_refuse_change}};

/* ------------------------------------------------------------------------------------- listing */

/* True if the row is the first of those that share a name in the directory. */
static bool find_child(const struct entry *directory, uint16_t row, struct entry *child)
{
    SHM_ASSERT(is_directory(directory));
    const char *path = system_rows[row].path;
    const size_t start = directory->length;
    if (strncmp(path, system_rows[directory->row].path, start + 1) != 0 ||
        system_rows[row].type == SYSTEM_ABSENT || is_hidden(row)) {
        return false;
    }
    *child = *directory;
    child->row = row;
    child->length = (uint16_t)(start + 1 + strcspn(path + start + 1, "/"));
    return row == 0 || strncmp(path, system_rows[row - 1].path, child->length + 1U) != 0;
}

/* Returns the size of the record, or 0 if it does not fit. */
static size_t write_record(const struct entry *child, const char *name, int64_t position,
                           char *data, size_t room)
{
    const size_t head_size = offsetof(struct dirent64, d_name);
    const size_t length = strlen(name);
    SHM_ASSERT(length > 0 && length < NAME_SIZE);
    const struct dirent64 head = {.d_ino = inode_of(child),
                                  .d_off = position,
                                  .d_reclen = (uint16_t)((head_size + length + 8) & ~7U),
                                  .d_type = is_directory(child)                           ? DT_DIR
                                            : system_rows[child->row].type == SYSTEM_LINK ? DT_LNK
                                                                                          : DT_REG};
    if (head.d_reclen > room) {
        return 0;
    }
    memset(data, 0, head.d_reclen);
    memcpy(data, &head, head_size);
    memcpy(data + head_size, name, length + 1);
    return head.d_reclen;
}

long system_list(struct shm_description *description, char *data, size_t size)
{
    const struct entry directory = entry_of(description);
    size_t used = 0;
    if (!is_directory(&directory)) {
        return -ENOTDIR;
    }
    /* `sysctl -a` takes the first two entries for "." and "..". */
    const bool has_dots = directory.length + 1U >= strlen(SYSTEM_SETTINGS) &&
                          path_begins(system_rows[directory.row].path, SYSTEM_SETTINGS);
    for (; has_dots && description->offset < 2; description->offset++) {
        const size_t added = write_record(&directory, description->offset == 0 ? "." : "..",
                                          description->offset + 1, data + used, size - used);
        if (added == 0) {
            return used > 0 ? (long)used : -EINVAL;
        }
        used += added;
    }
    for (uint16_t row = 0; system_rows[row].path != NULL; row++) {
        const int64_t base = (int64_t)row << NUMBER_BITS;
        struct entry child;
        while (description->offset < base + NUMBER_MAX && find_child(&directory, row, &child)) {
            const char last = system_rows[row].path[child.length - 1];
            int32_t value = description->offset > base ? (int32_t)(description->offset - base) : 0;
            value = is_wildcard(last) ? next_value(last, &child, value) : value == 0 ? 0 : -1;
            if (value < 0) {
                break;
            }
            if (is_wildcard(last)) {
                *(last == ANY_PROCESS ? &child.pid : &child.number) = value;
            }
            char name[NAME_SIZE];
            expand(&child, directory.length + 1U, name);
            const size_t added =
                write_record(&child, name, base + value + 1, data + used, size - used);
            if (added == 0) {
                return used > 0 ? (long)used : -EINVAL;
            }
            used += added;
            description->offset = base + value + 1;
        }
    }
    return (long)used;
}
