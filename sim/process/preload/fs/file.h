/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files and paths. The node's directory is a file system in squall (sim/host/fs/), and exists
 * nowhere on the host. So are /tmp and /dev/shm. Every other path names a system file
 * (system_file.h) or a file of the host, and is read-only. */
#ifndef SQUALL_PRELOAD_FILE_H
#define SQUALL_PRELOAD_FILE_H

#include "sim/process/preload/core/fd.h"

#define HOME      "/squall-node" /* the node's directory */
#define HOST_DATE 946684800      /* of all files of the host: 2000-01-01 */

/* Prepares the first process. It runs before the program, with the turn. */
void file_begin(void);
/* These are called with fd_fork and fd_exit (fd.h), under the same rules. */
void file_fork(uint32_t parent, uint32_t child);
void file_exit(uint32_t process);

/* Create or find the file of a Unix socket. -EXDEV: the path is not on the simulated disk. */
long file_make_socket(const char *text, uint64_t *inode);
long file_find_socket(const char *text, uint64_t *inode);
/* A key for the byte at this address that is the same in all processes, with bit 62 set. 0: the
 * address is not in a shared mapping of a file of the node. */
uint64_t file_mapping_key(uintptr_t address);

/* -------------------------------------------------------------------------------------- file.c */

/* The `data` of this thread's calls: SHM_CHUNK bytes. */
static inline void *file_data(void)
{
    return shm->files.disk[self].data;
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

/* ----------------------------------------------------------------- file_status.c and file_map.c */

/* Writes the target of the link in /proc/PID/fd, and returns its length or -errno. */
long file_link_target(struct shm_description *description, char name[FS_PATH_SIZE]);
/* mmap(2) of a description of the file system that has these status flags. */
long file_map(uint32_t number, uint32_t flags, const long *arg);

/* A line of /proc/PID/maps. */
struct file_mapping {
    uint64_t start;
    uint64_t end;
    uint64_t offset;
    uint64_t inode; /* of a file of the node in a shared mapping; else 0 */
    const char *line;
    size_t device_at; /* the position of that column */
    const char *name;
};
/* Visits the real mappings of a live process in the order of their addresses, until the function
 * returns false. It uses file_data. */
void file_visit_mappings(uint32_t process, bool (*visit)(const struct file_mapping *, void *),
                         void *context);

/* -------------------------------------------------------------------------------------- path.c */

enum path_place {
    PATH_NODE,       /* `file` and `text` are the target of an fs_call */
    PATH_HOST,       /* `text` is an absolute path, or NULL for the host's `descriptor` */
    PATH_DESCRIPTOR, /* `descriptor` is a pipe, a socket or a device */
};

struct path {
    enum path_place place;
    uint32_t file;
    long descriptor; /* if `text` is NULL */
    const char *text;
    bool is_in_tmp;    /* a PATH_HOST whose first name the node's /tmp lacks */
    const char *given; /* for messages */
    char buffer[FS_PATH_SIZE];
};

/* Finds the file system that serves a path. An empty `text` stands for `directory` itself if
 * `flags` has AT_EMPTY_PATH. Both return 0 or -errno. */
long path_at(struct path *path, long directory, const char *text, long flags);
long path_of_descriptor(struct path *path, long descriptor);
/* Makes the call with the path as its target. FS_OUTSIDE: the path is not in the node's directory,
 * and `path` says where it leads. */
long path_call(struct path *path, struct fs_call call);
/* The same for a call with two paths. It may also return FS_OTHER_OUTSIDE. */
long path_call_pair(struct path *path, struct path *other, struct fs_call call);
/* Writes the absolute path of a description, and returns its size with the NUL, or -errno. */
long path_name(uint32_t file, char name[FS_PATH_SIZE]);
/* Applies the umask. */
uint32_t path_mode(long mode);
/* Appends a decimal number and a NUL, and returns the address of the NUL. */
char *path_append_number(char *at, uint64_t number);

static inline bool path_begins(const char *path, const char *prefix)
{
    return strncmp(path, prefix, strlen(prefix)) == 0;
}

/* --------------------------------------------------------------------------------- host_file.c */

/* Reports an absolute path of the host that the program read or looked up. */
void host_report_input(const char *path, bool is_listed);
/* Writes the path of a descriptor or of AT_FDCWD, and returns its length or -errno. */
long host_path_of(long descriptor, char name[FS_PATH_SIZE]);
/* These take a PATH_HOST, and keep the call out of the digest. */
long host_open(struct path *path, long flags);
long host_stat(struct path *path, long flags, struct stat *status);
/* getdents64(2), in the order of the names. */
long host_list(long descriptor, char *data, size_t size);
/* Refuses a change of a path outside the node, and returns -error. */
long host_refuse_change(enum shm_refusal reason, const struct path *path, int error);

/* ------------------------------------------------------------------------------- host_python.c */

/* These take an absolute path of the host. */
bool python_is_cache(const char *path);
bool python_is_hidden(const char *path);
/* If the open file is a valid cache, replaces it with a copy that has HOST_DATE in its header. */
void python_redate(const char *path, long file, long flags);

#endif
