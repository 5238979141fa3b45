/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Calls of the file system (sim/host/fs/) in the shared memory (shm.h). */
#ifndef SQUALL_PROCESS_SHM_FILE_H
#define SQUALL_PROCESS_SHM_FILE_H

#include "sim/host/fs/fs_call.h"
#include "sim/process/shm/shm_base.h"

#define SHM_CHUNK        (1U << 16) /* bytes of data in a request */
#define SHM_STAGE_MAX    (1U << 24) /* bytes of a staged write */
#define SHM_HOST_INODES  57344
#define SHM_HOST_BUCKETS 4096
#define SHM_HOST_CLASSES 4093 /* of file sizes (fs/host_file.c) */
#define SHM_SHORT_FILES  4
#define SHM_SEGMENTS     256

/* The request of one thread. squall replaces the pointers in `call` with these buffers. */
struct shm_disk {
    struct fs_call call;
    int64_t result;
    char path[FS_PATH_SIZE];
    char other_path[FS_PATH_SIZE];
    char rest[FS_PATH_SIZE];
    alignas(8) uint8_t data[SHM_CHUNK];
};

/* The working directory and umask of a process. */
struct shm_directory {
    uint32_t mount;       /* enum mount_id; 0 without a description: it is still loading */
    uint32_t file;        /* a description of the file system; FS_ROOT for a mount that has none */
    uint32_t description; /* of a directory in /proc or /sys, with a reference; or 0 */
    uint32_t umask;
};

/* The content of an open system file that needs no memfd. */
struct shm_short_file {
    bool is_used;
    char text[511];
};

/* The inode number that programs see for a file of the host. */
struct shm_host_inode {
    uint64_t device;
    uint64_t inode;
    uint32_t number;
    uint16_t next; /* in its bucket: an index plus 1, or 0 */
};

/* A segment of System V shared memory. */
struct shm_segment {
    uint32_t file; /* a description of the file system; 0: the entry is free */
    int32_t id;    /* modulo SHM_SEGMENTS, it is the index of the entry */
    int32_t key;
    uint32_t mode; /* with SHM_DEST after IPC_RMID */
    struct credentials owner;
    int32_t creator;
    int32_t last_user;
    uint64_t inode;
    uint64_t size;
    int64_t attached_s;
    int64_t detached_s;
    int64_t changed_s;
};

struct shm_files {
    uint64_t boot_id;
    uint32_t cpus; /* the option `cpus` */
    uint32_t segments_made;
    uint32_t has_record_locks; /* each of these two stays set until the node boots again */
    uint32_t has_lock_waiters;
    uint32_t host_inodes;
    struct credentials bind_owner; /* a container's user; squall takes it before the next call */
    uint32_t has_new_bind_owner;
    struct shm_short_file short_file[SHM_SHORT_FILES];
    struct shm_directory directory[SHM_PROCESSES];
    struct shm_segment segment[SHM_SEGMENTS];
    uint16_t host_class_size[SHM_HOST_CLASSES];
    uint16_t host_bucket[SHM_HOST_BUCKETS]; /* a chained hash table, which touches few pages */
    struct shm_host_inode host_inode[SHM_HOST_INODES];
    struct shm_disk disk[SHM_THREADS];
};

#endif
