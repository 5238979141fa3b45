/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the group key `cluster`. A cluster is one of build->entries, with several items. */
#ifndef SQUALL_INPUT_CLUSTER_H
#define SQUALL_INPUT_CLUSTER_H

#include "sim/input/build/build.h"

/* Sets the items of the entry that begins with this item of system.groups, and the name of a
 * cluster. False: the item belongs to an earlier entry. */
bool cluster_find_items(struct build *build, uint32_t item, struct build_entry *entry);
/* Makes the entry's group of the spec from one built group for each item. */
void cluster_join(struct build *build, uint32_t entry, const struct spec_group *parts);
/* The first item of any entry that has the key, or else its first item. */
struct view cluster_view_with(const struct build *build, uint32_t entry, const char *key);

#endif
