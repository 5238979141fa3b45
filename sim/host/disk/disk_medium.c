/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Read-only queries of a simulated disk for observers: what is durable, and what files hold. */
#include "sim/base/hash.h"
#include "sim/host/disk/disk_state.h"

#define MARK_BITS 40 /* bits of a mark that count a file's operations */
#define MARK_MASK ((UINT64_C(1) << MARK_BITS) - 1)

/* Have the first `count` operations of the file reached the medium? They have not if a failed sync
 * left stale pages, because the written data then has holes. */
static bool has_reached(const struct disk *disk, int64_t now_ns, const struct disk_inode *inode,
                        uint64_t count)
{
    const int64_t until_ns = disk_journal_safe_until(disk, now_ns);
    uint64_t reached = inode->sequence - inode->undo_count;
    struct disk_undo *undo = disk_inode_first(inode);
    while (reached < count && reached < inode->sequence && undo->made_ns <= until_ns) {
        undo = disk_undo_next(undo);
        reached++;
    }
    return reached >= count && inode->stale == NULL;
}

static bool has_safe_name(const struct disk *disk, int64_t now_ns, const struct disk_inode *inode)
{
    const int64_t age_ns = disk->spec->name_age_ns;
    for (uint32_t i = 0; i < disk_directory_pending(&disk->directory); i++) {
        const struct disk_change *change = disk_directory_change(&disk->directory, i);
        if (change->inode != NULL && disk_directory_is_within(inode, change->inode) &&
            (age_ns == 0 || change->made_ns > now_ns - age_ns)) {
            return false;
        }
    }
    return true;
}

/* A mark is the inode's number and its count of operations. */
uint64_t disk_unsafe(const struct disk *disk, int64_t now_ns, const char *name)
{
    const struct disk_name *found = disk_directory_find(&disk->directory, name);
    if (found == NULL) {
        return UINT64_MAX;
    }
    const struct disk_inode *inode = found->cached;
    if (has_reached(disk, now_ns, inode, inode->sequence) && has_safe_name(disk, now_ns, inode)) {
        return 0;
    }
    return (uint64_t)inode->number << MARK_BITS | (inode->sequence & MARK_MASK);
}

bool disk_is_safe(const struct disk *disk, int64_t now_ns, uint64_t mark)
{
    const uint64_t slot = (mark >> MARK_BITS) - 1;
    if (mark == 0 || slot >= disk->inodes.slot_count) {
        return mark == 0;
    }
    const struct disk_inode *inode = disk_inode_at(&disk->inodes, (uint32_t)slot);
    return inode->is_live && has_reached(disk, now_ns, inode, mark & MARK_MASK) &&
           has_safe_name(disk, now_ns, inode);
}

bool disk_glance(const struct disk *disk, const char *name, struct disk_glance *glance)
{
    const struct disk_name *entry = disk_directory_look(&disk->directory, name);
    const struct disk_inode *inode = entry == NULL        ? NULL
                                     : glance->is_durable ? entry->durable
                                                          : entry->cached;
    glance->is_synced = entry == NULL || entry->cached == entry->durable;
    if (inode == NULL) {
        return false;
    }
    glance->is_synced &= inode->undo_count == 0 && inode->stale == NULL;
    glance->version = hash_mix(inode->number, inode->sequence);
    if (glance->is_durable) {
        glance->version = hash_mix(inode->number, inode->sequence - inode->undo_count);
        glance->file_size = disk_inode_durable_size(inode);
        glance->got = disk_inode_read_durable(inode, glance->data, glance->size, glance->offset);
    } else {
        glance->file_size = inode->size;
        glance->got = disk_inode_read(inode, glance->data, glance->size, glance->offset);
    }
    return true;
}

bool disk_is_from_image(const struct disk *disk, uint32_t index)
{
    ASSERT(disk->directory.gaps == 0); /* the caller has just listed the entry */
    const struct disk_name *name = *(struct disk_name **)vec_at(&disk->directory.listing, index);
    const struct disk_origin *origin = &name->cached->origin;
    return disk_inode_is_directory(name->cached) ? origin->inode != 0 || origin->stamp != 0
                                                 : origin->is_packed;
}

uint64_t disk_used_bytes(const struct disk *disk)
{
    return disk->inodes.used_pages * DISK_PAGE_BYTES;
}

uint64_t disk_syncs(const struct disk *disk)
{
    return disk->syncs;
}

uint64_t disk_durable_digest(const struct disk *disk)
{
    return disk_directory_digest(&disk->directory);
}
