/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A watch sees what faults do to a disk, and can spare single operations. The random choices of the
 * disk and of the faults stay the same. Only the reruns that explain a failure have a watch. */
#ifndef SQUALL_SIM_DISK_WATCH_H
#define SQUALL_SIM_DISK_WATCH_H

#include "sim/host/disk/disk.h"
#include "sim/host/disk/disk_directory.h"

/* An unsynced operation at a power loss: a write or truncation, or else a change of a name. */
struct disk_unsynced {
    const struct disk_inode *inode;
    const struct disk_undo *undo;
    const struct disk_change *change;
    uint64_t number; /* among the operations of the inode, or the changes of the directory tree */
    bool is_torn;    /* in on_lost: a part of the write has survived */
};

struct disk_watch {
    struct disk_filter filter; /* first; it sees each call after all other filters */
    /* Precedes the random choices of a power loss. */
    void (*on_power_loss)(struct disk_watch *watch, struct rng *rng);
    /* True lets the operation survive. A watch that spares a change of a name must also spare the
     * earlier changes that would be lost. */
    bool (*spares)(struct disk_watch *watch, const struct disk_unsynced *operation);
    void (*on_lost)(struct disk_watch *watch, const struct disk_unsynced *operation);
    /* False keeps this read from flipping a bit. */
    bool (*may_flip)(struct disk_watch *watch, const struct disk_call *call,
                     const struct disk_inode *inode);
};

/* The watch stays until disk_reset, or until it is replaced. NULL removes it. */
void disk_watch_set(struct disk *disk, struct disk_watch *watch);

#endif
