/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The writes of programs that have begun and not returned. Linux guarantees no sync of such a
 * write, but may finish it after its process was killed.
 *
 * A buffered write changes its file first, and then waits. Syncs leave it out until a program could
 * know that its data is in the page cache. A direct or asynchronous write waits first. So does a
 * write to a mapped file, because a mapping shows the data without a call. */
#ifndef SQUALL_SIM_FS_UNFINISHED_H
#define SQUALL_SIM_FS_UNFINISHED_H

#include "sim/host/fs/fs_state.h"

struct fs_unfinished {
    struct fs_unfinished *next; /* an earlier one */
    struct fs_file *file;
    uint64_t thread;
    /* Of a buffered write: the sequence of its inode after it. 0: syncs cover it. */
    uint64_t sequence;
    /* Of a write that waits first. The caller's memory may be gone before the node's files are. */
    bool is_waiting;
    bool is_abandoned; /* its thread is gone, so it must not continue */
    uint32_t flags;
    int64_t offset;
    size_t size;
    uint8_t data[];
};

/* Each adds a write to the list of `fs`, and returns NULL if the caller is no program. */

/* Call it after the write has changed its file. */
struct fs_unfinished *fs_unfinished_buffered(struct fs *fs, const struct fs_request *request);
/* Call it before a valid write begins to wait. */
struct fs_unfinished *fs_unfinished_waiting(struct fs *fs, const struct fs_request *request);
/* Removes the write, which may be NULL. False: it is abandoned. */
bool fs_unfinished_end(struct fs *fs, struct fs_unfinished *write);

/* Settles a valid write that a killed process had submitted but not started. */
void fs_unfinished_settle(struct fs *fs, const struct fs_request *request);

/* How many of the inode's latest operations a sync that begins now does not cover. */
uint64_t fs_unfinished_count(const struct fs *fs, const struct disk_inode *inode);
/* A call shows the size or the content of the inode, so later syncs must cover them. */
void fs_unfinished_reveal(const struct fs *fs, const struct disk_inode *inode);
/* Settles the writes of threads that are gone, or all writes of a node that goes down. Call it
 * before any other change of the node's files. `disk` may be NULL. */
void fs_unfinished_abandon(struct fs *disk, bool has_node_ended);

#endif
