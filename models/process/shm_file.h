/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files and disk requests in the shared memory (shm.h). */
#ifndef SQUALL_MODELS_PROCESS_SHM_FILE_H
#define SQUALL_MODELS_PROCESS_SHM_FILE_H

#include "shm_base.h"

#define SHM_CHUNK (1U << 16) /* maximum bytes per disk request */

/* Outbox records that disk_record handles. */
enum shm_file_record {
    RECORD_DISK = SHM_RECORDS_FILE, /* socket: the thread with a disk request */
};

enum shm_disk_request {
    DISK_NONE,
    DISK_OPEN,  /* word: flags of open(2) */
    DISK_WRITE, /* at `offset` */
    DISK_READ,  /* at `offset` */
    DISK_SYNC,
    DISK_RESIZE, /* to `offset` */
    DISK_REMOVE,
    DISK_RENAME, /* to `other` */
    DISK_SYNC_NAMES,
    DISK_SYNC_ALL,
};

/* The disk request of one thread. */
struct shm_disk {
    uint32_t request; /* enum shm_disk_request */
    int32_t result;   /* a byte count, 0 or -errno */
    uint64_t offset;
    uint32_t word;
    uint32_t size;
    char name[SHM_NAME];
    char other[SHM_NAME];
    uint8_t data[SHM_CHUNK];
};

struct shm_files {
    struct shm_disk disk[SHM_THREADS];
};

#endif
