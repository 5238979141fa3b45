/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks the stores to shared mappings of files with write protection. squall runs this code for
 * plugins, and the node's kernel runs it for programs.
 *
 * A guarded mapping is read-only on the host. The first store to a block faults, and the handler
 * opens the block: it records the block in the file's struct fs_stores, and then makes it writable.
 * The record precedes the store, so unmapping, swapping or killing the process cannot hide a store.
 * A block that is recorded needlessly only costs a comparison. */
#ifndef SQUALL_SIM_FS_GUARD_H
#define SQUALL_SIM_FS_GUARD_H

#include <stdint.h>

/* Comparing a block costs about as much as a fault. No host has larger pages. */
#define FS_BLOCK_BYTES (UINT64_C(64) << 10)
#define FS_BLOCKS      (UINT64_C(1) << 18) /* of the largest file */
#define FS_GUARDS      1024
#define FS_SPANS       4096 /* each costs 2 of the host's 65,530 mappings */

/* A memfd that squall shares with all processes that can store to a file. */
struct fs_stores {
    uint64_t unguarded;             /* mappings; if there are any, every block may have changed */
    uint64_t compared_bytes;        /* by squall, so far */
    uint64_t dirty[FS_BLOCKS / 64]; /* bits; squall clears those of blocks without writers */
    uint32_t writers[FS_BLOCKS];    /* the number of spans that cover each block */
};

/* Addresses or offsets. `end` is exclusive. */
struct fs_range {
    uint64_t start;
    uint64_t end;
};

struct fs_guard {
    struct fs_range range; /* whole pages */
    uint64_t offset;       /* in the file */
    struct fs_stores *stores;
    int protection; /* as the program sees it */
    /* Only fs_guard.c sets these. */
    uint64_t open_bytes;
    uint64_t compared_bytes; /* of `stores`, when the first of the open blocks was opened */
};

/* The guarded mappings of an address space. Its counters start at 0. */
struct fs_guards {
    bool (*protect)(struct fs_range range, int protection); /* mprotect(2) */
    uint32_t count;
    uint32_t span_count;
    uint32_t next_renewed;
    struct fs_guard guard[FS_GUARDS];           /* sorted by address */
    struct fs_range span[FS_SPANS + FS_GUARDS]; /* the open parts; each lies in one guard */
};

/* Guards a mapping that `stores->unguarded` counts, and decrements that counter. If it cannot, the
 * mapping just gets its protection. */
void fs_guard_add(struct fs_guards *guards, struct fs_guard guard);
/* The first guard that overlaps a range, or NULL. */
struct fs_guard *fs_guard_find(struct fs_guards *guards, struct fs_range range);
/* Removes the part of the first guard that lies in a range of whole pages, and returns that part.
 * It is then read-only. The caller must unmap it, or pass it to fs_guard_restore. False: there is
 * none. */
bool fs_guard_take(struct fs_guards *guards, struct fs_range range, struct fs_guard *part);
/* The caller may have moved the part, or changed its `protection`. */
void fs_guard_restore(struct fs_guards *guards, struct fs_guard part);
/* Gives all guards that overlap a range the program's protection, and stops tracking their files.
 */
void fs_guard_abandon(struct fs_guards *guards, struct fs_range range);

/* Allows stores to any range. True: that has changed something, so a faulting store can be
 * repeated. */
bool fs_guard_open(struct fs_guards *guards, struct fs_range range);
/* Protects the spans that overlap a range again. */
void fs_guard_close(struct fs_guards *guards, struct fs_range range);
/* Closes some guards whose comparisons have cost more than new faults would. Call it often. */
void fs_guard_renew(struct fs_guards *guards);
/* Call it once for each fork(2), before either process continues. */
void fs_guard_fork(struct fs_guards *guards);

/* Marks the blocks at some offsets as dirty, and adds to their writers. */
void fs_stores_mark(struct fs_stores *stores, struct fs_range offsets, int writers);

#endif
