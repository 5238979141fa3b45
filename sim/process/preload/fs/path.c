/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a path belongs to the node or to the host, and keeps the working directory and
 * the umask of each process. */
#include "sim/process/preload/fs/exec.h"
#include "sim/process/preload/fs/system_file.h"

#include <fcntl.h>
#include <unistd.h>

#define HOME_ALIAS                                                                                 \
    4095            /* /proc/self/fd/4095 is the node's directory too; scenarios may name it       \
                     */
#define HOPS_MAX 40 /* times that one lookup may leave and reenter the node's directory */

static const char *const mount_points[FS_MOUNTS] = {
    [FS_MOUNT_DISK] = HOME, [FS_MOUNT_TMP] = "/tmp", [FS_MOUNT_SHM] = "/dev/shm"};

static struct shm_directory *own_directory(void)
{
    return &shm->files.directory[process_self()];
}

void file_begin(void)
{
    *own_directory() = (struct shm_directory){.file = FS_ROOT, .umask = 022};
}

void file_fork(uint32_t parent, uint32_t child)
{
    shm->files.directory[child] = shm->files.directory[parent];
    if (shm->files.directory[child].file != FS_ROOT) {
        file_notify(FS_HOLD, shm->files.directory[child].file, child);
    }
}

static void set_directory(uint32_t process, uint32_t file, bool is_on_host)
{
    struct shm_directory *directory = &shm->files.directory[process];
    if (directory->file != FS_ROOT) {
        file_notify(FS_CLOSE, directory->file, process);
    }
    directory->file = file;
    directory->is_on_host = is_on_host;
}

void file_exit(uint32_t process)
{
    set_directory(process, FS_ROOT, false);
    if (shm->files.has_record_locks != 0) {
        file_notify(FS_EXIT, FS_ROOT, process);
    }
}

uint32_t path_mode(long mode)
{
    return (uint32_t)mode & 07777 & ~own_directory()->umask;
}

char *path_append_number(char *at, uint64_t number)
{
    char *end = at + 1;
    for (uint64_t rest = number / 10; rest > 0; rest /= 10) {
        end++;
    }
    *end = '\0';
    for (char *digit = end; digit > at; number /= 10) {
        *--digit = (char)('0' + number % 10);
    }
    return end;
}

/* -------------------------------------------------------------------------------------- lookup */

/* Skips slashes, and components that are a dot. */
static const char *skip_separators(const char *at)
{
    while (at[0] == '/' || (at[0] == '.' && at[1] == '/')) {
        at++;
    }
    return at;
}

/* What follows the component `name` at the start of a path; NULL: it starts otherwise. */
static const char *after(const char *at, const char *name)
{
    const size_t length = strlen(name);
    at = at != NULL ? skip_separators(at) : NULL;
    return at != NULL && strncmp(at, name, length) == 0 && (at[length] == '/' || at[length] == '\0')
               ? at + length
               : NULL;
}

/* Reads a path such as /dev/fd/3/name or /dev/stdout. Returns what follows the descriptor. */
static const char *after_descriptor(const char *text, long *descriptor)
{
    static const char *const streams[] = {"stdin", "stdout", "stderr"};
    const char *devices = after(text, "dev");
    const char *own = after(after(text, "proc"), "self");
    for (*descriptor = 0; *descriptor < 3; ++*descriptor) {
        if (after(devices, streams[*descriptor]) != NULL) {
            return after(devices, streams[*descriptor]);
        }
    }
    if (after(own, "cwd") != NULL) {
        *descriptor = AT_FDCWD;
        return after(own, "cwd");
    }
    const char *first = after(devices != NULL ? devices : own, "fd");
    if (first == NULL) {
        return NULL;
    }
    first = skip_separators(first);
    const char *at = first;
    for (*descriptor = 0; *at >= '0' && *at <= '9' && *descriptor < SHM_FILES; at++) {
        *descriptor = *descriptor * 10 + (*at - '0');
    }
    return at > first && (*at == '/' || *at == '\0') ? at : NULL;
}

static void set_node(struct path *path, uint32_t file, const char *rest)
{
    rest = skip_separators(rest);
    path->place = PATH_NODE;
    path->file = file;
    path->text = rest[0] != '\0' ? rest : ".";
}

/* Sets `path` to a descriptor or to AT_FDCWD. One without a description is not checked. */
static void set_descriptor(struct path *path, long descriptor)
{
    const bool is_cwd = (int)descriptor == AT_FDCWD;
    const struct shm_description *description = is_cwd ? NULL : fd_peek(descriptor);
    path->descriptor = (int)descriptor;
    path->text = NULL;
    path->is_in_tmp = false;
    if (description == NULL) {
        path->place = is_cwd && own_directory()->is_on_host == 0 ? PATH_NODE : PATH_HOST;
        path->file = own_directory()->file;
    } else {
        path->place = file_number(description) != FS_ROOT ? PATH_NODE : PATH_DESCRIPTOR;
        path->file = file_number(description);
    }
}

/* Replaces /proc/PID, with the pid that the program sees, by /proc/self/. */
static const char *replace_own_pid(struct path *path, const char *text)
{
    static const char own[] = "/proc/self/";
    char pid[24];
    path_append_number(pid, (uint64_t)task_pid(process_self()));
    const char *rest = after(after(text, "proc"), pid);
    if (rest == NULL || strlen(rest) + sizeof(own) > FS_PATH_SIZE) {
        return text;
    }
    rest = skip_separators(rest);
    memmove(path->buffer + strlen(own), rest, strlen(rest) + 1);
    return memcpy(path->buffer, own, strlen(own));
}

/* Writes "/tmp/NAME" for the first name in `rest`. */
static void name_in_tmp(const char *rest, char name[SHM_NAME + sizeof("/tmp/")])
{
    rest = skip_separators(rest);
    const size_t length = strcspn(rest, "/");
    *(char *)mempcpy(stpcpy(name, "/tmp/"), rest, length < SHM_NAME ? length : SHM_NAME) = '\0';
}

/* Scenarios and programs may be in the host's /tmp. Its entries therefore stay readable, unless the
 * node's /tmp has the same name. */
static bool is_in_own_tmp(const char *rest)
{
    char name[SHM_NAME + sizeof("/tmp/")];
    name_in_tmp(rest, name);
    if (strcmp(name, "/tmp/") == 0) {
        syscall_uncounted(); /* as for any other ancestor of the scenario's directory */
        return true;
    }
    return file_call(&(struct fs_call){.op = FS_ACCESS,
                                       .file = fs_root_of(FS_MOUNT_TMP),
                                       .path = name + strlen("/tmp/"),
                                       .mode = F_OK,
                                       .flags = AT_SYMLINK_NOFOLLOW}) != -ENOENT;
}

/* A change in /tmp goes to the node, unless it is in a directory of the host. */
static void prepare_change(struct path *path)
{
    char name[SHM_NAME + sizeof("/tmp/")];
    struct stat status;
    if (path->place == PATH_HOST && path->is_in_tmp) {
        const char *rest = after(path->text, "tmp");
        name_in_tmp(rest, name);
        if (REAL(SYS_stat, ARG(name), ARG(&status)) != 0 || !S_ISDIR(status.st_mode)) {
            set_node(path, fs_root_of(FS_MOUNT_TMP), rest);
        }
    }
}

static bool changes_target(const struct fs_call *call)
{
    return call->op == FS_OPEN
               ? (call->flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0
               : call->op == FS_CHMOD || call->op == FS_CHOWN || call->op == FS_UTIME ||
                     (fs_may_block(call->op) && call->op != FS_LINK);
}

/* True if the path is in a file system of the node. */
static bool set_mount(struct path *path, const char *text)
{
    const char *const rests[FS_MOUNTS] = {[FS_MOUNT_DISK] = after(text, &HOME[1]),
                                          [FS_MOUNT_TMP] = after(text, "tmp"),
                                          [FS_MOUNT_SHM] = after(after(text, "dev"), "shm")};
    path->is_in_tmp = rests[FS_MOUNT_TMP] != NULL && !is_in_own_tmp(rests[FS_MOUNT_TMP]);
    for (uint32_t mount = 0; mount < FS_MOUNTS && !path->is_in_tmp; mount++) {
        if (rests[mount] != NULL) {
            set_node(path, fs_root_of(mount), rests[mount]);
            return true;
        }
    }
    return false;
}

static long set_absolute(struct path *path, const char *text)
{
    long descriptor = 0;
    const char *program = exec_link_target(text);
    text = program != NULL ? program : replace_own_pid(path, text);
    if (set_mount(path, text)) {
        return 0;
    }
    const char *rest = after_descriptor(text, &descriptor);
    if (rest != NULL && descriptor == HOME_ALIAS && !fd_is_open(descriptor)) {
        set_node(path, FS_ROOT, rest);
        return 0;
    }
    if (rest != NULL) {
        set_descriptor(path, descriptor);
        if (path->place == PATH_NODE && rest[0] != '\0') {
            set_node(path, path->file, rest);
        }
        if (path->place != PATH_HOST) {
            return path->place == PATH_DESCRIPTOR && rest[0] != '\0' ? -ENOTDIR : 0;
        }
    }
    path->place = PATH_HOST;
    path->text = text;
    return 0;
}

long path_of_descriptor(struct path *path, long descriptor)
{
    path->given = "";
    set_descriptor(path, descriptor);
    return (int)descriptor < 0 || (path->place == PATH_HOST && !fd_is_open(descriptor)) ? -EBADF
                                                                                        : 0;
}

long path_at(struct path *path, long directory, const char *text, long flags)
{
    const bool may_be_empty = (flags & AT_EMPTY_PATH) != 0;
    if (text == NULL && !may_be_empty) {
        return -EFAULT;
    }
    path->given = text != NULL ? text : "";
    const size_t length = strnlen(path->given, FS_PATH_SIZE);
    if (length == FS_PATH_SIZE || (length == 0 && !may_be_empty)) {
        return length == 0 ? -ENOENT : -ENAMETOOLONG;
    }
    if (path->given[0] == '/') {
        return set_absolute(path, text);
    }
    set_descriptor(path, directory);
    if (length == 0) {
        return 0;
    }
    const bool is_system = path->place == PATH_DESCRIPTOR && fd_peek(directory)->kind == FD_SYSTEM;
    if (path->place != PATH_HOST && !is_system) {
        path->text = text;
        return path->place == PATH_NODE ? 0 : -ENOTDIR;
    }
    const long start = is_system ? system_path(fd_peek(directory), path->buffer)
                                 : host_path_of(directory, path->buffer);
    if (start < 0 || (size_t)start + length + 2 > FS_PATH_SIZE) {
        return start < 0 ? start : -ENAMETOOLONG;
    }
    if (path->buffer[0] != '/') {
        return -ENOTDIR;
    }
    path->buffer[start] = '/';
    memcpy(path->buffer + start + (start > 1 ? 1 : 0), text, length + 1);
    return set_absolute(path, path->buffer);
}

long path_call_pair(struct path *path, struct path *other, struct fs_call call)
{
    for (uint32_t hop = 0; hop < HOPS_MAX; hop++) {
        if (changes_target(&call)) {
            prepare_change(path);
        }
        if (other != NULL) {
            prepare_change(other);
        }
        if (path->place != PATH_NODE || (other != NULL && other->place != PATH_NODE)) {
            return path->place != PATH_NODE ? FS_OUTSIDE : FS_OTHER_OUTSIDE;
        }
        call.file = path->file;
        call.path = path->text;
        if (other != NULL) {
            call.other_file = other->file;
            call.other_path = other->text;
        }
        const long result = file_call(&call);
        struct path *left = result == FS_OUTSIDE ? path : result == FS_OTHER_OUTSIDE ? other : NULL;
        if (left == NULL) {
            return result;
        }
        memcpy(left->buffer, shm->files.disk[self].rest, FS_PATH_SIZE);
        const long error = set_absolute(left, left->buffer);
        if (error != 0) {
            return error;
        }
    }
    return -ELOOP;
}

long path_call(struct path *path, struct fs_call call)
{
    return path_call_pair(path, NULL, call);
}

long path_name(uint32_t file, char name[FS_PATH_SIZE])
{
    const char *mount_point = mount_points[file >> FS_MOUNT_SHIFT];
    const size_t start = strlen(mount_point);
    const long size = file_call(
        &(struct fs_call){.op = FS_PATH, .file = file, .size = (int64_t)(FS_PATH_SIZE - start)});
    if (size < 0) {
        return size == -ERANGE ? -ENAMETOOLONG : size;
    }
    memcpy(name, mount_point, start + 1);
    if (size == sizeof("/")) {
        return (long)start + 1;
    }
    memcpy(name + start, file_data(), (size_t)size);
    return (long)start + size;
}

/* ----------------------------------------------------------------------- the working directory */

static long enter(struct path *path)
{
    long result = path_call(path, (struct fs_call){.op = FS_ENTER});
    const bool is_on_host = result == FS_OUTSIDE;
    if (is_on_host && path->place == PATH_DESCRIPTOR) {
        return -ENOTDIR;
    }
    if (is_on_host && path->text != NULL) {
        host_report_input(path->text, false);
        result = REAL(SYS_chdir, ARG(path->text));
    } else if (is_on_host) {
        result = REAL(SYS_fchdir, path->descriptor);
    }
    if (result < 0) {
        return result;
    }
    set_directory(process_self(), is_on_host ? FS_ROOT : (uint32_t)result, is_on_host);
    return 0;
}

long sys_chdir(const long *arg)
{
    struct path path;
    const long error = path_at(&path, AT_FDCWD, POINTER(const char, arg[0]), 0);
    return error != 0 ? error : enter(&path);
}

long sys_fchdir(const long *arg)
{
    struct path path;
    const long error = path_of_descriptor(&path, arg[0]);
    return error != 0 ? error : enter(&path);
}

long sys_getcwd(const long *arg)
{
    char name[FS_PATH_SIZE];
    if (own_directory()->is_on_host != 0) {
        syscall_uncounted();
        return REAL(SYS_getcwd, arg[0], arg[1]);
    }
    const long size = path_name(own_directory()->file, name);
    if (size < 0 || (size_t)size > (size_t)arg[1]) {
        return size < 0 ? size : -ERANGE;
    }
    memcpy(POINTER(char, arg[0]), name, (size_t)size);
    return size;
}

long sys_umask(const long *arg)
{
    const uint32_t old = own_directory()->umask;
    own_directory()->umask = (uint32_t)arg[0] & 0777;
    return old;
}
