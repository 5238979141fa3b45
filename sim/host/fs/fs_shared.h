/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shared volumes, as the engine sees them. A shared volume has a disk of its own, which lasts for
 * the run. Each node that mounts it has its own struct fs on that disk. A call takes the latency,
 * the file system's rules and the disk faults of the calling node's disk.
 *
 * No node holds the whole volume. Each unsynced change belongs to the node that made it, and only a
 * power loss of that node can lose it. Each file belongs to the node that created it, and a wipe of
 * that node removes it. What cannot be assigned to the affected nodes survives, and is reported as
 * interference. The containers of a pod count as one node, and fs_pod.c has their volumes' rules.
 */
#ifndef SQUALL_SIM_FS_SHARED_H
#define SQUALL_SIM_FS_SHARED_H

#include "sim/base/node_set.h"
#include "sim/spec/run.h"

struct disk;
struct node;
struct world;

struct fs_shared_outage {
    const struct node_set *nodes; /* all that lose power together */
    enum spec_survival survival;
    uint64_t state; /* of SPEC_SURVIVAL_CHOSEN */
    bool is_wipe;
    /* Set to true as by disk_had_unsynced and disk_has_discarded. */
    bool had_unsynced;
    bool has_discarded;
};

/* Applies a power loss or a wipe of a crashed node to all shared volumes. */
void fs_shared_power_off(const struct node *node, struct fs_shared_outage *outage);
/* Call these with a pod's main node while its containers are down: before the first one of a new
 * pod starts, and after the pod has been deleted. A reboot of its machine needs neither. */
void fs_shared_begin_pod(const struct node *main);
void fs_shared_end_pod(const struct node *main);
/* The largest disk_states of the node's changes on any shared volume, and at least 1. */
uint64_t fs_shared_states(const struct node *node);
/* The disk of the index-th volume, or NULL. */
struct disk *fs_shared_disk(const struct world *world, uint32_t index);
/* True if the inode is in a shared volume. Its number is then the same for all nodes. */
bool fs_shared_has_inode(uint64_t number);
/* Ends the run's volumes. Each is freed when its last node unmounts it. */
void fs_shared_end(struct world *world);

#endif
