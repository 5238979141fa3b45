/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a program sees of the status of a host's file. A node's kernel shows it, and the state
 * of an input (sim/worker/software/inputs.h) is a hash of it, so the two cannot disagree. */
#ifndef SQUALL_SIM_FS_HOST_STATUS_H
#define SQUALL_SIM_FS_HOST_STATUS_H

#include "sim/base/rooted_path.h"

#define HOST_DATE        946684800 /* of all files of the host: 2000-01-01 */
#define HOST_BLOCK_BYTES 4096

/* Replaces the members that differ between machines, except for the device and inode numbers. */
static inline void host_status_normalize(struct stat *status, bool is_rooted)
{
    status->st_mode = rooted_mode(status, is_rooted);
    if (S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) {
        status->st_mode &= ~(mode_t)(S_IWGRP | S_IWOTH); /* they depend on the user's umask */
    }
    if (S_ISDIR(status->st_mode)) {
        status->st_size = HOST_BLOCK_BYTES;
    }
    status->st_nlink = 1; /* for a directory, it means "unknown", as on btrfs */
    status->st_atim = status->st_ctim = status->st_mtim = (struct timespec){HOST_DATE, 0};
    status->st_uid = status->st_gid = 0;
    status->st_blksize = HOST_BLOCK_BYTES;
    status->st_blocks =
        (status->st_size + HOST_BLOCK_BYTES - 1) / HOST_BLOCK_BYTES * (HOST_BLOCK_BYTES / 512);
}

#endif
