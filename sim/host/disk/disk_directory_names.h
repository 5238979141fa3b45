/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of names. It is private to disk_directory.c and disk_directory_durable.c. */
#ifndef SQUALL_SIM_HOST_DISK_DIRECTORY_NAMES_H
#define SQUALL_SIM_HOST_DISK_DIRECTORY_NAMES_H

#include "sim/host/disk/disk_directory.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

/* All names in the order in which their hashes were first put, into `scratch`. */
void directory_collect_names(struct disk_directory *directory);
void directory_release_if_unused(struct disk_directory *directory, struct disk_name *name);
/* Adds a cached entry to its directory, and counts it as a link of its inode. */
void directory_attach(struct disk_name *name);
void directory_detach(const struct disk_name *name);
/* Closes the gaps of the listing, and tells each entry its index. */
void directory_renumber(struct disk_directory *directory);
/* Points the cached entry to `inode` (NULL: removes it). */
void directory_set_cached(struct disk_directory *directory, struct disk_name *name,
                          struct disk_inode *inode, uint64_t born);
void directory_set_durable(struct disk_directory *directory, struct disk_name *name,
                           struct disk_inode *inode, uint64_t born);
/* Forgets what a change holds on to. */
void directory_release_change(struct disk_directory *directory, const struct disk_change *change);

static inline struct disk_name *name_from(uint64_t word)
{
    return (struct disk_name *)(uintptr_t)word;
}

static inline struct disk_name *name_at(const struct vec *names, uint32_t index)
{
    return *(struct disk_name **)vec_at(names, index);
}

#endif
