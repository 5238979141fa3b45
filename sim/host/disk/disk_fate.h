/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides which parts of the unsynced operations of one file survive a power loss. */
#ifndef SQUALL_SIM_DISK_FATE_H
#define SQUALL_SIM_DISK_FATE_H

#include "sim/host/disk/disk_inode.h"
#include "sim/spec/run.h"

/* One pass over the operations, from the oldest. The caller sets the first five members. */
struct disk_fates {
    const struct disk_inode_table *table;
    const struct disk_inode *inode;
    uint64_t first_lost;       /* entry of the journal; UINT64_MAX: none is lost */
    uint64_t size;             /* of the file after the operations so far */
    bool is_random;            /* chance decides, and not the fault or a numbered state */
    uint32_t count;            /* of those operations */
    bool has_data;             /* some of their data have survived */
    struct disk_span unmapped; /* encloses the pages whose new blocks are lost */
};

/* Decides the next operation, whose `draw` is set. `drawn` is the fate that chance gives it. */
void disk_fate_decide(struct disk_fates *fates, struct disk_undo *undo, enum disk_fate drawn);
/* Lets the next operation survive, whatever the rules say. */
void disk_fate_spare(struct disk_fates *fates, struct disk_undo *undo);

/* A bit for each sector of the page `index` that a decided operation has put on the medium.
 * `is_needed`: a later write to that page has survived. */
uint32_t disk_fate_sectors(const struct spec_disk *spec, const struct disk_undo *undo,
                           uint64_t index, bool is_needed);

#endif
