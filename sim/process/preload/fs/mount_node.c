/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The mounts whose files are in squall (sim/host/fs/): the simulated disk, and the file systems in
 * memory. Each operation becomes a request to squall. */
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/fs/host_root.h"

#include <fcntl.h>
#include <sys/statfs.h>
#include <unistd.h>

#define POINT_SIZE 16 /* of the mount point of an overlay */

static long request(struct path *path, const struct fs_call *call)
{
    struct fs_call targeted = *call;
    SHM_ASSERT(path->mount == file_mount(path->file));
    targeted.file = path->file;
    targeted.path = path->text;
    return file_call(&targeted);
}

static long request_pair(struct path *path, struct path *other, const struct fs_call *call)
{
    struct fs_call targeted = *call;
    SHM_ASSERT(other->mount == file_mount(other->file));
    targeted.other_file = other->file;
    targeted.other_path = other->text;
    return request(path, &targeted);
}

/* ----------------------------------------------------------------------------------- operations */

static long open_node(struct path *path, const struct fs_call *call)
{
    const long number = request(path, call);
    return number < 0 ? number : file_adopt((uint32_t)number, call->flags);
}

static long stat_node(struct path *path, const struct fs_call *call)
{
    const long error = request(path, call);
    if (error == 0) {
        memcpy(call->data, file_data(), sizeof(struct stat));
    }
    if (error == 0 && (call->flags & AT_SYMLINK_NOFOLLOW) != 0 && path_is_descriptor_link(path)) {
        file_show_link(call->data);
    }
    return error;
}

static long statfs_node(struct path *path, const struct fs_call *call)
{
    const long error = request(path, call);
    if (error == 0) {
        memcpy(call->data, file_data(), sizeof(struct statfs));
    }
    return error;
}

static long readlink_node(struct path *path, const struct fs_call *call)
{
    path->text = path->given[0] == '\0' ? "" : path->text;
    return file_put_link(call, file_data(), request(path, call));
}

static long enter_node(struct path *path, const struct fs_call *call)
{
    const long file = request(path, call);
    if (file >= 0) {
        path_enter(path, (uint32_t)file);
    }
    return file < 0 ? file : 0;
}

long node_link_target(uint32_t file, char name[FS_PATH_SIZE])
{
    const char *point = file_mount(file)->point;
    const size_t start = strlen(point);
    const long size = file_call(
        &(struct fs_call){.op = FS_PATH, .file = file, .size = (int64_t)(FS_PATH_SIZE - start)});
    if (size < 0) {
        return size == -ERANGE ? -ENAMETOOLONG : size;
    }
    SHM_ASSERT((size_t)size >= sizeof("/") && start + (size_t)size <= FS_PATH_SIZE);
    memcpy(name, point, start + 1);
    if (size == sizeof("/") && start > 0) {
        return (long)start;
    }
    memcpy(name + start, file_data(), (size_t)size);
    return (long)start + size - 1;
}

static long name_node(const struct path *path, char name[FS_PATH_SIZE])
{
    return node_link_target(path->file, name);
}

/* The loader cannot read the simulated disk, so it gets a copy. Returns it or -errno. */
static long copy_to_host(long file)
{
    char data[SHM_CHUNK];
    const long copy = host_checked(REAL(SYS_memfd_create, ARG("program"), MFD_CLOEXEC));
    long size = copy;
    for (uint64_t at = 0; size >= 0 && (size = fd_read(file, data, sizeof(data), (int64_t)at)) > 0;
         at += (uint64_t)size) {
        size = host_checked(REAL(SYS_write, copy, ARG(data), size));
    }
    REAL(SYS_lseek, copy, 0, SEEK_SET);
    if (size < 0) {
        REAL(SYS_close, copy);
    }
    return size < 0 ? size : copy;
}

/* Returns a real descriptor whose position is the start of the content, or -errno. */
static long open_packed(uint32_t number)
{
    const struct fs_call call = {
        .op = FS_MAP, .file = number, .flags = MAP_PRIVATE, .mode = PROT_READ, .size = 1};
    int64_t offset = 0;
    const long file = file_open_mapped(&call, O_RDONLY | O_CLOEXEC, &offset);
    if (file >= 0) {
        REAL(SYS_lseek, file, offset, SEEK_SET);
    }
    return file;
}

static long load_node(struct path *path, const struct fs_call *call)
{
    char *name = call->data;
    const long length =
        fd_peek(path->descriptor)->kind == FD_DISK ? name_node(path, name) : -EACCES;
    if (length == -ENOENT) { /* fexecve(3) of a deleted file */
        name[0] = '\0';
    }
    if (length < 0 && length != -ENOENT) {
        return length;
    }
    return (path->file & FS_FILE_PACKED) != 0 ? open_packed(path->file)
                                              : copy_to_host(path->descriptor);
}

/* --------------------------------------------------------------------------------------- lookup */

static long descend_node(struct path *path, const char *text)
{
    SHM_ASSERT(path->text == NULL);
    path->text = text;
    return 0;
}

static bool look_up_node(struct path *path, const char *rest)
{
    SHM_ASSERT(path->mount->is_writable);
    rest = mount_skip_separators(rest);
    path->file = path->mount->root;
    path->text = rest[0] != '\0' ? rest : ".";
    return true;
}

/* Writes the mount point and the first name in `rest`. Returns the position of that name. */
static const char *first_name(const struct mount *mount, const char *rest,
                              char text[POINT_SIZE + SHM_NAME + 1])
{
    SHM_ASSERT(strlen(mount->point) < POINT_SIZE);
    char *name = stpcpy(stpcpy(text, mount->point), "/");
    rest = mount_skip_separators(rest);
    const size_t length = strcspn(rest, "/");
    *(char *)mempcpy(name, rest, length < SHM_NAME ? length : SHM_NAME) = '\0';
    return name;
}

/* Scenarios and programs may be in the host's /tmp. Its entries therefore stay readable, unless the
 * overlay has the same name. */
static bool look_up_overlay(struct path *path, const char *rest)
{
    char text[POINT_SIZE + SHM_NAME + 1];
    const struct fs_call call = {.op = FS_ACCESS,
                                 .file = path->mount->root,
                                 .path = first_name(path->mount, rest, text),
                                 .mode = F_OK,
                                 .flags = AT_SYMLINK_NOFOLLOW};
    if (call.path[0] == '\0') {
        syscall_uncounted(); /* as for any other ancestor of the scenario's directory */
    } else if (file_call(&call) == -ENOENT) {
        return false;
    }
    return look_up_node(path, rest);
}

/* The pid files and sockets of the host's servers are hidden. Scenarios, programs and their inputs
 * may be in the other directories. */
static bool look_up_run(struct path *path, const char *rest)
{
    static const char *const shown[] = {"current-system", "host", "media", "secrets", "user"};
    for (size_t i = 0; i < sizeof(shown) / sizeof(shown[0]); i++) {
        if (mount_after(rest, shown[i]) != NULL) {
            return look_up_overlay(path, rest);
        }
    }
    return look_up_node(path, rest);
}

/* A change goes to the overlay, unless it is in a directory of the host. */
static void claim_overlay(struct path *path, const char *rest)
{
    SHM_ASSERT(path->upper != NULL && !path->mount->is_writable);
    char text[POINT_SIZE + SHM_NAME + 1];
    struct stat status;
    first_name(path->upper, rest, text);
    outbox_input(text, false);
    if (host_root_stat(text, &status, 0) != 0 || !S_ISDIR(status.st_mode)) {
        path->mount = path->upper;
        path->upper = NULL;
        look_up_node(path, rest);
    }
}

#define NODE_OPERATIONS                                                                            \
    .handler = {[MOUNT_OPEN] = open_node,         [MOUNT_STAT] = stat_node,                        \
                [MOUNT_STATFS] = statfs_node,     [MOUNT_ACCESS] = request,                        \
                [MOUNT_READLINK] = readlink_node, [MOUNT_ENTER] = enter_node,                      \
                [MOUNT_CHANGE] = request,         [MOUNT_SOCKET] = request,                        \
                [MOUNT_LOAD] = load_node},                                                         \
    .change_pair = request_pair, .descend = descend_node, .name = name_node

const struct mount_ops node_mount_ops = {NODE_OPERATIONS, .look_up = look_up_node};
const struct mount_ops overlay_mount_ops = {NODE_OPERATIONS, .look_up = look_up_overlay,
                                            .claim = claim_overlay};
const struct mount_ops run_mount_ops = {NODE_OPERATIONS, .look_up = look_up_run,
                                        .claim = claim_overlay};
