/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files and paths. The node's directory is a file system in squall (sim/host/fs/), and exists
 * nowhere on the host. So are /tmp, /run and /dev/shm. Every other path names a system
 * file (system_file.h) or a file of the host, and is read-only. mount.h has the table.
 *
 * In a container, squall serves every path but those of system files, and the host serves none. */
#ifndef SQUALL_PRELOAD_FILE_H
#define SQUALL_PRELOAD_FILE_H

#include "sim/host/fs/host_status.h"
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/fs/mount.h"

/* Create or find the file of a Unix socket. -EXDEV: the path is not on the simulated disk. */
long file_make_socket(const char *text, uint64_t *inode);
long file_find_socket(const char *text, uint64_t *inode);

/* -------------------------------------------------------------------------------------- file.c */

/* The `data` of this thread's calls: SHM_CHUNK bytes. */
static inline void *file_data(void)
{
    return shm->files.disk[self].data;
}

/* The mount of a description of the file system. */
static inline const struct mount *file_mount(uint32_t file)
{
    return shm->has_image ? &mounts[MOUNT_CONTAINER] : mount_of_file(file);
}

/* Makes a call of the file system. Other threads run while it waits for the disk, and signals are
 * delayed until it ends. */
long file_call(const struct fs_call *call);
/* The same for a call that may move the file offset of an FD_DISK description. */
long file_call_moving(struct shm_description *description, const struct fs_call *call);
/* Makes a call that has no result and does not block. */
void file_notify(enum fs_op op, uint32_t file, uint32_t process);
/* The file system's description behind a file or a FIFO. FS_ROOT: there is none. */
static inline uint32_t file_number(const struct shm_description *description)
{
    return description->kind == FD_DISK   ? description->object
           : description->kind == FD_PIPE ? (uint32_t)description->offset
                                          : FS_ROOT;
}
/* fd_get for a file or a FIFO of the node. NULL: the descriptor is anything else. */
struct shm_description *file_get(long file);
/* The `fcntl` and `flush` of struct fd_ops, for files and FIFOs. They handle record locks. */
long file_control(struct shm_description *description, const long *arg);
void file_flush(struct shm_description *description, uint32_t process);
/* Returns a descriptor for a description that FS_OPEN has just returned, or -errno. It takes over
 * the description, also when it fails. */
long file_adopt(uint32_t number, uint32_t flags);

/* ------------------------------------------------------------------------ file_map.c and pipe.c */

/* mmap(2) of a description of the file system that has these status flags. */
long file_map(uint32_t number, uint32_t flags, const long *arg);
/* Opens the real file behind an FS_MAP call. Returns the descriptor or -errno, and the offset at
 * which the content starts. */
long file_open_mapped(const struct fs_call *call, int access, int64_t *offset);
/* open(2) of a FIFO, which may block. It takes over `node_file`, the FIFO's description in the file
 * system, also when it fails. */
long pipe_open_fifo(const struct stat *status, uint32_t node_file, long flags);

/* --------------------------------------------------------------------------------------- path.c */

struct path {
    const struct mount *mount;
    const struct mount
        *upper; /* a mount that has passed the path down, and may claim it; or NULL */
    /* In a file system of squall, `file` and `text` are the target of an fs_call. Elsewhere, `text`
     * is absolute. NULL: the path is `descriptor`, which may be AT_FDCWD. */
    const char *text;
    uint32_t file;
    long descriptor;
    struct shm_description *description; /* of MOUNT_DESCRIPTORS; it may be another process's */
    bool is_descriptor;                  /* the system call takes a descriptor and no path */
    const char *given;                   /* for messages */
    char buffer[FS_PATH_SIZE];
};

/* Finds the mount of a path. An empty `text` stands for `directory` itself if `flags` has
 * AT_EMPTY_PATH. These three return 0 or -errno. */
long path_at(struct path *path, long directory, const char *text, long flags);
long path_of_descriptor(struct path *path, long descriptor);
/* For `descend`. The buffer of the path has the absolute path of a directory, which has this
 * length. A negative length is returned unchanged. */
long path_join(struct path *path, long length, const char *text);

/* Calls an operation of the path's mount, and follows the path if it leads to another mount. */
long path_call(struct path *path, enum mount_op op, const struct fs_call *call);
/* The same for FS_LINK and FS_RENAME. */
long path_call_pair(struct path *path, struct path *other, const struct fs_call *call);
/* A handler calls this to let the mount below its own serve the call. */
long path_call_below(struct path *path, enum mount_op op, const struct fs_call *call);

/* Points a path at a description, which may be NULL for a file of the host. */
void path_of_description(struct path *path, struct shm_description *description);
/* Points a path at the working directory of a process. */
void path_of_directory(struct path *path, uint32_t process);
/* Makes the mount of the path and this description the caller's working directory. It takes over
 * the description. */
void path_enter(const struct path *path, uint32_t file);
/* Applies the umask. */
uint32_t path_mode(long mode);

/* True for a path such as /proc/self/fd/3 or /dev/stdout that names a simulated descriptor. */
static inline bool path_is_descriptor_link(const struct path *path)
{
    return path->text == NULL && path->given[0] != '\0';
}

/* --------------------------------------------------------------------------------- path_proc.c */

/* In a container, resolves `..` below /proc and /sys, and the links of /proc/PID. Returns the
 * absolute path at which the lookup continues. If that is NULL, the path names a description or a
 * working directory, and `rest` is what follows the link. */
const char *path_follow_proc(struct path *path, const char *text, const char **rest);
/* True if the first component of an absolute path is "proc" or "sys". */
bool path_is_of_kernel(const char *text);

/* ------------------------------------------------------------------------------ mount_device.c */

/* Opens the character device with this number. Returns a descriptor or -errno. */
long device_open(uint64_t number, uint32_t flags);

/* -------------------------------------------------------------------------------- file_status.c */

/* Turns the status of a file into that of the link in /proc that leads to it. */
void file_show_link(struct stat *status);
/* Copies the target of a link for MOUNT_READLINK. A negative `size` is returned unchanged. */
long file_put_link(const struct fs_call *call, const char *target, long size);
/* MOUNT_STATFS of a mount that is no file system of squall. */
mount_handler file_statfs_fixed;

/* -------------------------------------------------------------------------------- file_change.c */

/* The errno with which a read-only mount refuses a change. */
int file_refusal_of(const struct fs_call *call);
/* MOUNT_SOCKET of a mount that holds no sockets. */
mount_handler file_refuse_socket;

/* ---------------------------------------------------------- mount_node.c and mount_descriptor.c */

/* These write the target of a link in /proc/PID/fd, and return its length or -errno. */
long node_link_target(uint32_t file, char name[FS_PATH_SIZE]);
long descriptor_link_target(struct shm_description *description, char name[FS_PATH_SIZE]);

/* ---------------------------------------------------------------------------------- host_file.c */

/* getdents64(2), in the order of the names. */
long host_list(long descriptor, char *data, size_t size);
/* MOUNT_CHANGE of a read-only mount. */
mount_handler host_refuse_change;

/* ------------------------------------------------------------------------------- host_python.c */

#define PYTHON_CACHE_NAME "__pycache__"

/* These take an absolute path of the host. */
bool python_is_cache(const char *path);
bool python_is_hidden(const char *path);
/* If the open file is a valid cache, reads find HOST_DATE in its header. */
void python_redate(const char *path, long file);
/* Call these two for each stat(2) and each open(2). True: importlib lists the script's directory.
 */
void python_on_stat(const char *path);
bool python_opens_for_import(const char *path);
/* Takes an entry of that directory, and the mode from lstat(2). */
bool python_may_import(const char *name, mode_t mode);

#endif
