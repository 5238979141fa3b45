/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A third of all power losses keeps nothing that was not synced, a third keeps all of it, and a
 * third keeps a random subset. The extremes are what most defects need; the subset finds those
 * that depend on one write overtaking another (Pillai et al., "All File Systems Are Not Created
 * Equal", OSDI 2014; Zheng et al., "Torturing Databases for Fun and Profit", OSDI 2014).
 *
 * Contents, subset. Every operation is lost (one half), whole, or torn (one quarter each), as far
 * as the file system allows (disk_fate.c). A sector is the unit in which the medium changes, and
 * what reaches it is the page cache at that moment: a sector that one write put there holds all
 * earlier writes to the same sector too, also those that are otherwise lost. So a sector always
 * holds a state that the page cache had, never a mixture that no device could make. To know
 * those states the operations are undone one by one from the last: before one is undone, its
 * surviving sectors that no later operation has decided are copied aside. In the end the image
 * is the durable one and the copies are laid over it.
 *
 * A truncation that survives decides everything behind the new end: whatever older operations
 * put there is gone. That is one number, the lowest such end seen so far.
 *
 * Sizes are folded forward over the survivors. The part of a file that lies behind its end is zero
 * afterwards.
 *
 * Directory, subset. With a journal a prefix of the changes and truncations survives. Without, any
 * subset in which a change is lost when an earlier one of the same name is; a rename has two names
 * and survives for both or for neither.
 *
 * Every state. A subset of n operations can be any of 2^n, and more with torn ones. Those that are
 * numbered have at most one operation that fares other than the rest: nothing survives, everything
 * does, and then for each write all but it, it alone, and it torn; and for each change of a name it
 * is lost, with those that hang on it. ALICE (Pillai et al., above) explores prefixes, omissions
 * and torn writes in the same way.
 *
 * Stale pages (disk_inode.h) are as the medium has them, whatever survives, but for sectors of
 * later writes.
 *
 * Deliberately absent: sectors of another file overwritten, sectors torn inside, and the
 * firmware's own metadata lost; see Zheng et al., "Understanding the Robustness of SSDs under
 * Power Fault", FAST 2013. */
#include "sim/host/disk/disk_power.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/disk/disk_fate.h"

#include <string.h>

#define PATCHES_MAX (UINT32_C(1) << 24)

/* Sectors of a page that are decided, bit by bit, and their content. */
struct disk_patch {
    uint64_t index; /* of the page */
    struct disk_page *page;
    uint32_t decided;
    uint32_t reserved;
};

/* A state in which not everything fares alike. */
struct disk_choice {
    enum disk_fate rest;
    enum disk_fate odd;
    uint64_t operation; /* that is odd, in order of inodes and age */
    uint32_t names;     /* the first change that is lost; the number of them: none */
    uint64_t first_lost; /* entry of the journal; UINT64_MAX: none */
};

/* The power loss of one inode. */
struct loss {
    struct disk_power *power;
    struct disk_inode_table *inodes;
    struct disk_inode *inode;
    uint32_t sector_bytes;
    uint64_t cut; /* from here on everything is decided */
    bool keeps_only_synced;
    uint64_t size; /* of the file afterwards */
};

static_assert(DISK_PAGE_BYTES / 512 <= 32, "one bit for every sector of a page");

void disk_power_init(struct disk_power *power)
{
    ASSERT(power != NULL);
    map_init(&power->by_page);
    vec_init(&power->entries, sizeof(uint64_t), UINT32_MAX);
    vec_init(&power->patches, sizeof(struct disk_patch), PATCHES_MAX);
}

void disk_power_release(struct disk_power *power)
{
    ASSERT(power != NULL);
    map_release(&power->by_page);
    vec_release(&power->entries);
    vec_release(&power->patches);
}

/* ------------------------------------------------------------------------------------------------
 * fates */

static enum disk_fate fate_of(struct disk_power *power, uint64_t draw)
{
    static const enum disk_fate fates[4] = {DISK_FATE_LOST, DISK_FATE_LOST, DISK_FATE_WHOLE,
                                            DISK_FATE_TORN};
    const struct disk_choice *choice = power->choice;
    if (choice == NULL) {
        return fates[draw & 3];
    }
    return power->operation++ == choice->operation ? choice->odd : choice->rest;
}

/* `left` counts the operation and those after it. */
static bool is_spared(const struct loss *loss, const struct disk_undo *undo, uint32_t left)
{
    struct disk_watch *watch = loss->power->watch;
    return watch != NULL &&
           watch->spares(watch, &(struct disk_unsynced){.inode = loss->inode,
                                                        .undo = undo,
                                                        .number = loss->inode->sequence - left});
}

static bool has_spared(const struct loss *loss)
{
    struct disk_undo *undo = NULL;
    for (uint32_t left = loss->inode->undo_count; loss->power->watch != NULL && left > 0; left--) {
        undo = undo == NULL ? disk_inode_first(loss->inode) : disk_undo_next(undo);
        if (is_spared(loss, undo, left)) {
            return true;
        }
    }
    return false;
}

/* The inode's last operation is about to be undone, and is missing from the medium. */
static void discard_last(const struct loss *loss, bool is_torn)
{
    struct disk_watch *watch = loss->power->watch;
    loss->power->has_discarded = true;
    if (watch != NULL) {
        watch->on_lost(watch, &(struct disk_unsynced){.inode = loss->inode,
                                                      .undo = disk_inode_last(loss->inode),
                                                      .number = loss->inode->sequence - 1,
                                                      .is_torn = is_torn});
    }
}

/* XFS writes appended data before it logs a truncation (xfs_setattr_size). Returns how many
 * operations precede the last such truncation that survives. */
static uint32_t count_flushed(const struct loss *loss)
{
    const bool flushes = loss->inodes->spec->journal.growth == SPEC_GROWTH_AFTER_ITS_DATA;
    struct disk_undo *undo = disk_inode_first(loss->inode);
    uint32_t count = 0;
    for (uint32_t i = 0; flushes && i < loss->inode->undo_count; i++, undo = disk_undo_next(undo)) {
        if (undo->kind == DISK_UNDO_TRUNCATE && undo->saved_by <= loss->inodes->journal.durable) {
            count = i;
        }
    }
    return count;
}

/* Draws the fates, one draw an operation, oldest first; the result is the size of the file
 * afterwards. */
static uint64_t draw_fates(const struct loss *loss, struct rng *rng)
{
    struct disk_undo *undo = disk_inode_first(loss->inode);
    struct disk_fates fates = {.table = loss->inodes,
                               .inode = loss->inode,
                               .first_lost = loss->power->first_lost,
                               .size = undo->old_size};
    fates.is_random = !loss->keeps_only_synced && loss->power->choice == NULL;
    const uint32_t flushed = count_flushed(loss);
    for (uint32_t left = loss->inode->undo_count; left > 0; left--) {
        undo->draw = rng_u64(rng);
        const enum disk_fate fate = fate_of(loss->power, undo->draw);
        const bool is_flushed = fates.count < flushed && disk_undo_span(undo).end > undo->old_size;
        if (undo->kind == DISK_UNDO_SYNCED || is_flushed || is_spared(loss, undo, left)) {
            disk_fate_spare(&fates, undo);
        } else {
            disk_fate_decide(&fates, undo, loss->keeps_only_synced ? DISK_FATE_LOST : fate);
        }
        undo = disk_undo_next(undo);
    }
    return fates.size;
}

/* ------------------------------------------------------------------------------------------------
 * contents */

static struct disk_patch *patch_of(const struct loss *loss, uint64_t index)
{
    struct disk_power *power = loss->power;
    const uint64_t *found = map_find(&power->by_page, index);
    if (found != NULL) {
        return vec_at(&power->patches, (uint32_t)*found);
    }
    map_put(&power->by_page, index, power->patches.count);
    struct disk_patch *patch = vec_push(&power->patches);
    patch->index = index;
    patch->page = disk_pool_page(loss->inodes->pool, DISK_PAGE_FULL);
    return patch;
}

/* Copies a sector of the image aside unless a later operation, or a truncation, has decided it. */
static void decide_sector(const struct loss *loss, uint64_t sector)
{
    uint64_t offset = sector * loss->sector_bytes;
    if (offset >= loss->cut) {
        return;
    }
    struct disk_patch *patch = patch_of(loss, offset / DISK_PAGE_BYTES);
    size_t at = (size_t)(offset % DISK_PAGE_BYTES);
    uint32_t bit = UINT32_C(1) << (at / loss->sector_bytes);
    if ((patch->decided & bit) != 0) {
        return;
    }
    patch->decided |= bit;
    const struct disk_page *page = disk_inode_page(loss->inode, patch->index);
    memset(patch->page->data + at, 0, loss->sector_bytes);
    disk_inode_page_bytes(page, patch->page->data + at, at,
                          min_u64(loss->sector_bytes, loss->cut - offset));
}

/* Copies aside what the last operation, which is about to be undone, put on the medium. Returns
 * true if that is any data. */
static bool decide(struct loss *loss, const struct disk_undo *undo)
{
    const struct disk_span pages = disk_pages_around(undo->offset, undo->eligible);
    bool has_data = false;
    for (uint64_t at = pages.start; at < pages.end; at += DISK_PAGE_BYTES) {
        const uint64_t index = at / DISK_PAGE_BYTES;
        const uint32_t sectors = disk_fate_sectors(loss->inodes->spec, undo, index,
                                                   map_find(&loss->power->by_page, index) != NULL);
        for (uint32_t i = 0; i < DISK_PAGE_BYTES / loss->sector_bytes; i++) {
            if ((sectors >> i & 1) != 0) {
                decide_sector(loss, at / loss->sector_bytes + i);
            }
        }
        has_data |= sectors != 0;
    }
    if (undo->kind == DISK_UNDO_TRUNCATE && undo->fate == DISK_FATE_WHOLE) {
        loss->cut = min_u64(loss->cut, undo->offset);
    }
    return has_data;
}

/* After `decide`: is a part of the operation missing from the medium? A later write to the same
 * sector may have carried it there. */
static bool is_discarded(const struct loss *loss, const struct disk_undo *undo)
{
    if (undo->kind == DISK_UNDO_TRUNCATE) {
        return undo->fate != DISK_FATE_WHOLE;
    }
    if (undo->offset >= loss->cut) {
        return false;
    }
    if (loss->cut == UINT64_MAX && disk_undo_span(undo).end > loss->size) {
        return true;
    }
    for (uint64_t offset = undo->offset - undo->offset % loss->sector_bytes;
         offset < undo->offset + undo->length && offset < loss->cut; offset += loss->sector_bytes) {
        const uint64_t *found = map_find(&loss->power->by_page, offset / DISK_PAGE_BYTES);
        const struct disk_patch *patch =
            found == NULL ? NULL : vec_at(&loss->power->patches, (uint32_t)*found);
        if (patch == NULL ||
            (patch->decided >> (offset % DISK_PAGE_BYTES / loss->sector_bytes) & 1) == 0) {
            return true;
        }
    }
    return false;
}

static void lay_patches(const struct loss *loss)
{
    struct disk_power *power = loss->power;
    for (uint32_t i = 0; i < power->patches.count; i++) {
        struct disk_patch *patch = vec_at(&power->patches, i);
        for (size_t at = 0; at < DISK_PAGE_BYTES; at += loss->sector_bytes) {
            if ((patch->decided >> (at / loss->sector_bytes) & 1) != 0) {
                disk_inode_patch(loss->inodes, loss->inode, patch->page->data + at,
                                 loss->sector_bytes, patch->index * DISK_PAGE_BYTES + at);
            }
        }
        disk_pool_page_free(loss->inodes->pool, patch->page);
    }
    vec_clear(&power->patches);
    map_clear(&power->by_page);
}

static void lose_some(struct loss *loss, struct rng *rng)
{
    struct disk_inode *inode = loss->inode;
    loss->size = draw_fates(loss, rng);
    ASSERT(loss->size <= DISK_FILE_BYTES_MAX);
    for (struct disk_undo *undo; (undo = disk_inode_last(inode)) != NULL;) {
        const bool has_data = decide(loss, undo);
        if (is_discarded(loss, undo)) {
            const bool has_grown =
                undo->kind == DISK_UNDO_WRITE && undo->offset >= undo->old_size &&
                (undo->fate == DISK_FATE_TORN || disk_undo_span(undo).end >= loss->size);
            discard_last(loss, (has_data || has_grown) && undo->offset < loss->size);
        }
        disk_inode_undo_last(loss->inodes, inode);
    }
    disk_inode_lay_stale(loss->inodes, inode);
    if (loss->cut != UINT64_MAX) {
        disk_inode_cut(loss->inodes, inode, loss->cut);
    }
    lay_patches(loss);
    inode->size = loss->size;
}

static bool is_exposed(const struct disk_inode *inode)
{
    return inode->is_live && !inode->authors.is_spared;
}

static void lose_contents(struct disk_power *power, struct disk_inode_table *inodes,
                          const struct spec_disk *spec, enum spec_survival survival,
                          struct rng *rng)
{
    for (uint32_t i = 0; i < inodes->slot_count; i++) {
        struct disk_inode *inode = disk_inode_at(inodes, i);
        if (!is_exposed(inode)) {
            continue;
        }
        inode->dirty_bytes = 0;
        struct loss loss = {
            power, inodes, inode, spec->sector_bytes, UINT64_MAX, survival == SPEC_SURVIVAL_NOTHING,
            0};
        if (survival == SPEC_SURVIVAL_EVERYTHING) {
            disk_inode_settle(inodes, inode, inode->sequence);
        } else if ((survival == SPEC_SURVIVAL_SUBSET && inode->undo_count > 0) ||
                   disk_inode_last_synced(inode) > 0) {
            lose_some(&loss, rng);
        } else if ((spec->journal.exists && inode->undo_count > 0) || has_spared(&loss)) {
            struct rng unused = *rng; /* nothing is left to chance */
            lose_some(&loss, &unused);
        }
        while (inode->undo_count > 0) {
            discard_last(&loss, false);
            disk_inode_undo_last(inodes, inode);
        }
        disk_inode_lay_stale(inodes, inode);
        disk_inode_cut(inodes, inode, inode->size);
        inode->journaled = (struct disk_journaled){0};
    }
    inodes->epoch++;
}

/* ------------------------------------------------------------------------------------------------
 * names */

/* True if the index-th change depends on a lost one, which is marked. */
static bool depends_on_lost(const struct disk_directory *directory, uint32_t index)
{
    const struct disk_change *later = disk_directory_change(directory, index);
    for (uint32_t i = 0; directory->has_tree && i < index; i++) {
        const struct disk_change *earlier = disk_directory_change(directory, i);
        if (earlier->is_marked && disk_directory_depends(later, earlier)) {
            return true;
        }
    }
    return false;
}

/* A subset in which every name has seen a prefix of its changes. */
static void lose_some_changes(struct disk_power *power, struct disk_directory *directory,
                              struct rng *rng)
{
    uint32_t pending = disk_directory_pending(directory);
    for (uint32_t i = 0; i < pending; i++) {
        struct disk_change *change = disk_directory_change(directory, i);
        const bool is_unlucky = (rng_u64(rng) >> 63) != 0;
        bool is_lost = power->choice != NULL ? power->choice->names == i : is_unlucky;
        is_lost = is_lost || change->name->is_marked;
        is_lost = is_lost || (change->to != NULL && change->to->is_marked);
        if (!is_lost && !depends_on_lost(directory, i)) {
            disk_directory_apply(directory, change);
            continue;
        }
        power->has_discarded = true;
        change->is_marked = true;
        change->name->is_marked = true;
        if (change->to != NULL) {
            change->to->is_marked = true;
        }
    }
}

/* Lists the journal's pending names, truncations, holes and written blocks in `power->entries`. */
static void list_entries(struct disk_power *power, const struct disk_directory *directory)
{
    const struct disk_inode_table *inodes = directory->inodes;
    vec_clear(&power->entries);
    for (uint32_t i = 0; i < disk_directory_pending(directory); i++) {
        vec_append(&power->entries, &disk_directory_change(directory, i)->entry);
    }
    for (uint32_t i = 0; inodes->spec->journal.exists && i < inodes->slot_count; i++) {
        const struct disk_inode *inode = disk_inode_at(inodes, i);
        uint64_t latest = inodes->journal.durable;
        struct disk_undo *undo = NULL;
        for (uint32_t k = 0; is_exposed(inode) && k < inode->undo_count; k++) {
            undo = k == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
            const bool maps_blocks =
                undo->in_old_pages < undo->length || !inodes->spec->writes_in_place;
            if ((undo->is_entry || maps_blocks) && undo->saved_by > latest) {
                latest = undo->saved_by;
                vec_append(&power->entries, &latest);
            }
        }
    }
}

/* Commits a prefix of the journal. */
static void lose_last_entries(struct disk_power *power, struct disk_directory *directory,
                              struct rng *rng)
{
    list_entries(power, directory);
    const uint64_t *entries = power->entries.items;
    const uint64_t drawn = rng_below(rng, (uint64_t)power->entries.count + 1);
    power->first_lost = power->choice != NULL          ? power->choice->first_lost
                        : drawn < power->entries.count ? entries[drawn]
                                                       : UINT64_MAX;
    for (uint32_t i = 0; i < power->entries.count; i++) {
        if (entries[i] < power->first_lost) {
            disk_journal_commit(&directory->inodes->journal, entries[i]);
        }
    }
    while (disk_directory_pending(directory) > 0 &&
           disk_directory_change(directory, 0)->entry < power->first_lost) {
        disk_directory_settle(directory, disk_directory_change(directory, 0)->number + 1);
    }
}

/* Shows the lost changes to the watch, and applies those that it spares. No later change of the
 * same names has survived, so the order does not matter. */
static void watch_changes(struct disk_watch *watch, struct disk_directory *directory,
                          bool are_lost_marked)
{
    for (uint32_t i = 0; i < disk_directory_pending(directory); i++) {
        struct disk_change *change = disk_directory_change(directory, i);
        const struct disk_unsynced operation = {.change = change, .number = change->number};
        if (are_lost_marked && !change->is_marked) {
            continue;
        }
        if (watch->spares(watch, &operation)) {
            disk_directory_apply(directory, change);
        } else {
            watch->on_lost(watch, &operation);
        }
    }
}

/* ------------------------------------------------------------------------------------------------
 * every state */

/* Those beside "nothing" and "everything", numbered from 0. */
struct numbering {
    uint64_t wanted; /* UINT64_MAX: none, they are counted */
    uint64_t count;
    struct disk_choice choice; /* the wanted one */
};

static void number(struct numbering *numbering, struct disk_choice choice)
{
    if (numbering->count++ == numbering->wanted) {
        numbering->choice = choice;
    }
}

static uint64_t count_operations(const struct disk_inode_table *inodes)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < inodes->slot_count; i++) {
        const struct disk_inode *inode = disk_inode_at(inodes, i);
        count += is_exposed(inode) ? inode->undo_count : 0;
    }
    return count;
}

static bool may_tear(const struct disk_undo *undo, uint32_t sector_bytes)
{
    const uint64_t last = undo->offset + undo->length - (undo->length > 0);
    return undo->kind == DISK_UNDO_WRITE && undo->offset / sector_bytes != last / sector_bytes;
}

static void number_inode(struct numbering *numbering, struct disk_inode *inode,
                         struct disk_choice choice, bool is_only,
                         const struct disk_inode_table *inodes)
{
    const uint64_t durable = inodes->spec->journal.exists ? inodes->journal.durable : UINT64_MAX;
    struct disk_undo *undo = inode->undo_count > 0 ? disk_inode_first(inode) : NULL;
    for (uint32_t left = inode->undo_count; left > 0; left--, choice.operation++) {
        choice.rest = DISK_FATE_WHOLE;
        choice.odd = DISK_FATE_LOST;
        choice.first_lost = undo->saved_by > durable ? undo->saved_by : UINT64_MAX;
        if (!is_only || choice.names > 0) {
            number(numbering, choice);
        }
        if (may_tear(undo, inodes->spec->sector_bytes)) {
            choice.odd = DISK_FATE_TORN;
            number(numbering, choice);
        }
        if (!is_only) {
            choice.first_lost = UINT64_MAX;
            choice.rest = DISK_FATE_LOST;
            choice.odd = DISK_FATE_WHOLE;
            number(numbering, choice);
        }
        undo = disk_undo_next(undo);
    }
}

static void number_all(struct numbering *numbering, const struct disk_inode_table *inodes,
                       const struct disk_directory *directory, const struct spec_disk *spec)
{
    const uint64_t operations = count_operations(inodes);
    const uint32_t names = disk_directory_pending(directory);
    struct disk_choice choice = {.names = names};
    for (uint32_t i = 0; i < inodes->slot_count; i++) {
        struct disk_inode *inode = disk_inode_at(inodes, i);
        if (is_exposed(inode)) {
            number_inode(numbering, inode, choice, operations == 1, inodes);
            choice.operation += inode->undo_count;
        }
    }
    const bool is_journalled = spec->directory != SPEC_DIRECTORY_STRICT;
    /* To lose the first change may be to lose everything, which has been numbered. */
    const bool is_nothing = operations == 0 && (is_journalled || names == 1);
    for (uint32_t i = is_nothing ? 1 : 0; i < names; i++) {
        number(numbering,
               (struct disk_choice){.rest = DISK_FATE_WHOLE,
                                    .operation = UINT64_MAX,
                                    .names = i,
                                    .first_lost = disk_directory_change(directory, i)->entry});
    }
}

uint64_t disk_power_states(const struct disk_inode_table *inodes,
                           const struct disk_directory *directory, const struct spec_disk *spec)
{
    struct numbering numbering = {.wanted = UINT64_MAX};
    number_all(&numbering, inodes, directory, spec);
    const bool is_settled = count_operations(inodes) == 0 && disk_directory_pending(directory) == 0;
    return is_settled ? 1 : 2 + numbering.count;
}

void disk_power_lose(struct disk_power *power, struct disk_inode_table *inodes,
                     struct disk_directory *directory, const struct spec_disk *spec,
                     enum spec_survival survival, struct rng *rng)
{
    ASSERT(spec->sector_bytes >= 512);
    ASSERT(DISK_PAGE_BYTES % spec->sector_bytes == 0);
    if (power->watch != NULL) {
        power->watch->on_power_loss(power->watch, rng);
    }
    if (survival == SPEC_SURVIVAL_DRAWN) {
        survival = (enum spec_survival)(SPEC_SURVIVAL_NOTHING + rng_below(rng, 3));
    }
    struct numbering numbering = {.wanted = power->state - 2};
    power->choice = NULL;
    power->operation = 0;
    power->first_lost = inodes->journal.durable + 1;
    power->had_unsynced = count_operations(inodes) > 0 || disk_directory_pending(directory) > 0;
    power->has_discarded = false;
    if (survival == SPEC_SURVIVAL_CHOSEN && power->state < 2) {
        survival = power->state == 0 ? SPEC_SURVIVAL_NOTHING : SPEC_SURVIVAL_EVERYTHING;
    } else if (survival == SPEC_SURVIVAL_CHOSEN) {
        number_all(&numbering, inodes, directory, spec);
        /* A file without a name went with the process that had it open. */
        const bool is_gone = numbering.wanted >= numbering.count;
        power->choice = is_gone ? NULL : &numbering.choice;
        survival = is_gone ? SPEC_SURVIVAL_EVERYTHING : SPEC_SURVIVAL_SUBSET;
    }
    bool is_journalled = spec->directory != SPEC_DIRECTORY_STRICT;
    if (survival == SPEC_SURVIVAL_EVERYTHING) {
        disk_directory_settle(directory, directory->sequence);
    } else if (survival == SPEC_SURVIVAL_SUBSET && is_journalled) {
        lose_last_entries(power, directory, rng);
    }
    lose_contents(power, inodes, spec, survival, rng);
    if (survival == SPEC_SURVIVAL_SUBSET && !is_journalled) {
        lose_some_changes(power, directory, rng);
    } else if (disk_directory_pending(directory) > 0) {
        power->has_discarded = true;
    }
    if (power->watch != NULL) {
        watch_changes(power->watch, directory, survival == SPEC_SURVIVAL_SUBSET && !is_journalled);
    }
    disk_directory_revert(directory);
    directory->root->journaled = (struct disk_journaled){0};
    power->choice = NULL;
    ASSERT(disk_directory_pending(directory) == 0);
}
