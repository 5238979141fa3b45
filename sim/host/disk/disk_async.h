/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Disk calls of asynchronous requests. A program can overlap a write and a sync, and the sync must
 * then not cover the write. */
#ifndef SQUALL_SIM_DISK_ASYNC_H
#define SQUALL_SIM_DISK_ASYNC_H

#include <stdint.h>

/* Values of disk_call.flags. */
#define DISK_SYNC_COLLECTED 1 /* the caller has collected the stores that the sync covers */
#define DISK_SYNC_EARLIER   2 /* the sync of a range covers no write that begins after it */
#define DISK_WRITE_WAITED   4 /* the write's latency has already passed */

struct disk_call;
struct disk_inode;
struct disk_inode_table;

/* Ends the sync of a range. `frontier` is the inode's sequence at the start of the sync. */
void disk_inode_end_range(struct disk_inode_table *table, struct disk_inode *inode,
                          const struct disk_call *call, uint64_t frontier);

#endif
