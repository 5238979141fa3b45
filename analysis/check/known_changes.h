/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The known part of a revisioned store's history: the changes that were acknowledged, that a read
 * returned, or that a watch delivered. A change whose response was lost and that no client saw is
 * not here, so a check may demand every change in the table but must allow for others. */
#ifndef SQUALL_ANALYSIS_CHECK_KNOWN_CHANGES_H
#define SQUALL_ANALYSIS_CHECK_KNOWN_CHANGES_H

#include "analysis/check/coordination.h"

struct known_change {
    uint64_t key;
    uint64_t revision;
    uint64_t value;                    /* 0: a delete */
    const struct sq_operation *source; /* the operation whose response shows it */
    uint64_t mark;                     /* for the caller; starts as 0 */
    bool is_acknowledged;
};

struct known_changes {
    struct vec items;   /* struct known_change, by key and then by revision */
    struct map deletes; /* key -> number of deletes that may have happened and are not in `items` */
};

/* Builds the table from the check's operations. A change that cannot have happened is left out,
 * and is a violation if a step of the kind `blamed` (get or poll) returned it. */
void known_changes_init(struct known_changes *changes, struct check *check, uint32_t blamed);
void known_changes_release(struct known_changes *changes);

static inline struct known_change *known_changes_at(const struct known_changes *changes,
                                                    uint32_t index)
{
    return vec_at(&changes->items, index);
}
/* The index of the first change that is not before this key and revision; the count if none is. */
uint32_t known_changes_seek(const struct known_changes *changes, uint64_t key, uint64_t revision);
/* The latest change of the key up to and including the revision, or NULL. */
struct known_change *known_changes_latest(const struct known_changes *changes, uint64_t key,
                                          uint64_t revision);
/* Uses up one of the key's unseen deletes. Returns false if there is none left. */
bool known_changes_take_delete(struct known_changes *changes, uint64_t key);
/* "the put of 7 to key 3 at revision 12", "the delete of key 3 at revision 12". */
struct coordination_text known_change_name(const struct known_change *change);

#endif
