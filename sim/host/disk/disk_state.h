/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a simulated disk. It is private to the files of the disk. */
#ifndef SQUALL_SIM_DISK_STATE_H
#define SQUALL_SIM_DISK_STATE_H

#include "sim/base/units.h"
#include "sim/host/disk/disk.h"
#include "sim/host/disk/disk_power.h"
#include "sim/host/fs/fs_call.h"

/* The interval at which the kernel writes back old data. */
#define DISK_WRITE_BACK_NS (5 * NS_PER_S)
#define DISK_MEMORIES      31

/* The fields that every call uses come first, on as few cache lines as possible. */
struct disk {
    struct disk_trail trail;
    const struct spec_disk *spec;
    struct disk_filter *filters;
    struct vec handles; /* struct handle */
    struct vec flights; /* struct flight */
    uint32_t handle_free;
    uint32_t flight_free;
    uint32_t life;            /* the process's incarnation; part of every ticket */
    int64_t free_at_ns;       /* when the device finishes its queued requests */
    uint64_t booked_ns;       /* the sum of all service times */
    int64_t operation_ns_min; /* 1/iops */
    uint64_t syncs;
    struct fs_device_counts counts;
    struct disk_inode_table inodes;
    struct disk_directory directory;
    struct rng rng;
    struct disk_power power;
    /* The in-memory file systems of the same machine (fs/fs_memory.c), or NULL. */
    struct disk *memories[DISK_MEMORIES];
    bool discards_layer; /* the next mount recreates the container (fs/fs_container.c) */
    uint64_t boot_id;    /* of that machine, which is lost with them; 0: it has none yet */
};

/* Frees the in-memory file systems. They must not be mounted. */
void disk_release_memories(struct disk *disk);

/* Data of this age, or older, have been written back; -1: none have. */
static inline int64_t disk_written_until(const struct disk *disk, int64_t now_ns)
{
    int64_t age_ns = disk->spec->data_age_ns;
    return age_ns == 0 || now_ns < age_ns ? -1 : now_ns - now_ns % DISK_WRITE_BACK_NS - age_ns;
}

/* How long data that have been written back can wait for a commit. */
static inline int64_t disk_commit_delay_ns(const struct disk *disk)
{
    return disk->spec->journal.exists ? disk->spec->name_age_ns : 0;
}

#endif
