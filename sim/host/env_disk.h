/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Disk calls of a node. They block the running fiber for as long as the disk takes, and they are
 * traced. The flat API (sq_disk_ops) and the file system (fs/fs.h) both use them. */
#ifndef SQUALL_SIM_ENV_DISK_H
#define SQUALL_SIM_ENV_DISK_H

#include "sim/host/disk/disk.h"
#include "squall.h"

struct fs;

extern const struct sq_disk_ops env_disk_ops;

/* Starts a call of a file system on its disk, without blocking. Pass the result, a hash of the
 * data, to env_disk_end. */
uint64_t env_disk_begin(struct sq_env *env, struct fs *fs, struct disk *disk,
                        struct disk_call *call);
/* Blocks until the call is done, and returns its status. */
enum sq_status env_disk_end(struct sq_env *env, struct disk *disk, struct disk_call *call,
                            uint64_t content);
/* Combines the two steps above, on the node's own disk. */
enum sq_status env_disk_do(struct sq_env *env, struct disk_call *call);

#endif
