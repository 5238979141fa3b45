/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a power loss leaves of what was not synced. */
#ifndef SQUALL_SIM_DISK_POWER_H
#define SQUALL_SIM_DISK_POWER_H

#include "sim/host/disk/disk_watch.h"
#include "sim/spec/run.h"

struct disk_choice;

/* Scratch memory of disk_power_lose. */
struct disk_power {
    struct map by_page;               /* index of a page -> index in patches */
    struct vec patches;               /* struct disk_patch */
    struct vec entries;               /* uint64_t: those of the journal that can be lost */
    uint64_t state;                   /* SPEC_SURVIVAL_CHOSEN: below disk_power_states */
    const struct disk_choice *choice; /* what that means; NULL: chance decides */
    uint64_t operation;               /* the next to be decided */
    uint64_t first_lost;              /* entry of the journal; UINT64_MAX: none */
    bool had_unsynced;                /* at the last power loss */
    bool has_discarded;               /* some of that */
    struct disk_watch *watch;         /* NULL: none */
};

void disk_power_init(struct disk_power *power);
void disk_power_release(struct disk_power *power);
/* How many states a power loss may leave now, when at most one operation fares other than the rest.
 */
uint64_t disk_power_states(const struct disk_inode_table *inodes,
                           const struct disk_directory *directory, const struct spec_disk *spec);
/* Decides the fate of every unsynced operation of the table and the directory, with draws from
 * `rng`, which also decides how much survives where `survival` leaves that open; afterwards nothing
 * is unsynced, cached and durable state are equal and the page cache is empty. No file may be open,
 * no sync in flight. */
void disk_power_lose(struct disk_power *power, struct disk_inode_table *inodes,
                     struct disk_directory *directory, const struct spec_disk *spec,
                     enum spec_survival survival, struct rng *rng);

#endif
