/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chance proposes that an unsynced write is lost, whole or torn. Without a journal, that is its
 * fate: a torn write keeps any of its sectors, with or without the file's new size.
 *
 * A journal rules out some of these states. It survives up to some entry. After the first lost
 * entry, no truncation, size or new block survives, but overwritten sectors still can. A new block
 * becomes part of the file only after its data are written, so it is never torn.
 *
 * For example, a program opens a file with O_TRUNC, and writes a shorter text. On `posix`, the
 * write can survive without the truncation, which leaves the new head and the old tail. On ext4,
 * the write needs a new block, so it is lost with the truncation. */
#include "sim/host/disk/disk_fate.h"

#include "sim/base/order.h"
#include "sim/base/rng.h"

/* Bits of an operation's draw. The lowest two propose its fate. */
#define DRAW_EARLY_SIZE (UINT64_C(1) << 2)
#define DRAW_LOST_SIZE  (UINT64_C(1) << 3)

/* -------------------------------------------------------------------------------------- sectors */

static struct disk_span part_in(struct disk_span span, uint64_t index)
{
    return (struct disk_span){max_u64(span.start, index * DISK_PAGE_BYTES),
                              min_u64(span.end, (index + 1) * DISK_PAGE_BYTES)};
}

/* True if the operation's sector that holds the byte at `offset` has arrived. */
static bool is_kept(const struct spec_disk *spec, const struct disk_undo *undo, uint64_t offset)
{
    const uint64_t ordinal = offset / spec->sector_bytes - undo->offset / spec->sector_bytes;
    if (undo->fate == DISK_FATE_LOST || offset >= undo->offset + undo->eligible) {
        return false;
    }
    return undo->fate == DISK_FATE_WHOLE ||
           (rng_at(undo->draw, ordinal / 64) >> (ordinal % 64) & 1) != 0;
}

static bool is_new_block(const struct spec_disk *spec, const struct disk_undo *undo,
                         uint64_t offset)
{
    return spec->journal.exists && undo->kind == DISK_UNDO_WRITE &&
           (!spec->writes_in_place || offset >= undo->offset + undo->in_old_pages);
}

static uint64_t next_sector(const struct spec_disk *spec, uint64_t offset)
{
    return offset - offset % spec->sector_bytes + spec->sector_bytes;
}

/* True if the write's part in one page has arrived. A new block fares as its first sector. */
static bool is_complete(const struct spec_disk *spec, const struct disk_undo *undo,
                        struct disk_span part)
{
    const uint64_t end = is_new_block(spec, undo, part.start) ? part.start + 1 : part.end;
    uint64_t at = part.start;
    while (at < end && is_kept(spec, undo, at)) {
        at = next_sector(spec, at);
    }
    return at >= end;
}

/* Linux writes the block in which a truncated file ends before it commits the truncation
 * (ext4_block_truncate_page, xfs_setattr_size, btrfs_truncate). That saves earlier writes to this
 * block. ext4 skips a page that has no block yet. */
static uint32_t tail_sectors(const struct spec_disk *spec, const struct disk_undo *truncation)
{
    const bool is_skipped =
        spec->journal.growth == SPEC_GROWTH_ANY_TIME && truncation->in_old_pages == 0;
    return spec->journal.exists && truncation->saved > 0 && !is_skipped ? UINT32_MAX : 0;
}

uint32_t disk_fate_sectors(const struct spec_disk *spec, const struct disk_undo *undo,
                           uint64_t index, bool is_needed)
{
    if (undo->kind == DISK_UNDO_TRUNCATE && undo->fate == DISK_FATE_WHOLE) {
        return tail_sectors(spec, undo);
    }
    const struct disk_span part =
        part_in((struct disk_span){undo->offset, undo->offset + undo->eligible}, index);
    if (part.start >= part.end) {
        return 0;
    }
    if (is_new_block(spec, undo, part.start)) {
        return is_needed || is_complete(spec, undo, part) ? UINT32_MAX : 0;
    }
    const bool awaits_page =
        spec->journal.growth == SPEC_GROWTH_AFTER_ITS_DATA && part.end > undo->old_size;
    if (awaits_page && is_complete(spec, undo, part)) {
        return UINT32_MAX;
    }
    uint32_t sectors = 0;
    for (uint64_t at = part.start; at < part.end; at = next_sector(spec, at)) {
        sectors |= (uint32_t)is_kept(spec, undo, at) << (at % DISK_PAGE_BYTES / spec->sector_bytes);
    }
    return sectors;
}

/* ---------------------------------------------------------------------------------------- sizes */

/* The end of the write's last complete page, or without a journal its last sector; 0: none. */
static uint64_t end_of_data(const struct spec_disk *spec, const struct disk_undo *undo)
{
    const uint64_t unit = spec->journal.exists ? DISK_PAGE_BYTES : spec->sector_bytes;
    for (uint64_t end = disk_undo_span(undo).end; end > undo->offset;) {
        const uint64_t start = max_u64((end - 1) / unit * unit, undo->offset);
        if (is_complete(spec, undo, (struct disk_span){start, end})) {
            return end;
        }
        end = start;
    }
    return 0;
}

/* ext4 logs the size within the file's last block immediately, and the rest later. */
static uint64_t early_size(const struct spec_disk *spec, const struct disk_undo *undo)
{
    const bool is_partial = spec->journal.growth == SPEC_GROWTH_ANY_TIME &&
                            undo->in_old_pages > 0 && (undo->draw & DRAW_LOST_SIZE) != 0;
    return undo->offset + (is_partial ? undo->in_old_pages : undo->length);
}

/* The size that the file has at least after this write. */
static uint64_t reach_of(struct disk_fates *fates, const struct disk_undo *undo)
{
    const struct spec_disk *spec = fates->table->spec;
    const struct disk_journaled *journaled = &fates->inode->journaled;
    const uint64_t data_end = end_of_data(spec, undo);
    const uint64_t number = fates->inode->sequence - fates->inode->undo_count + fates->count;
    fates->has_data |= data_end > 0;
    if (spec->journal.exists && disk_undo_span(undo).end <= undo->old_size) {
        return 0; /* the file never had the size at which this overwrite ends */
    }

    /* Such a journal gets the size as soon as the kernel starts to write. */
    const bool size_leads =
        spec->journal.growth == SPEC_GROWTH_ANY_TIME && !(spec->journal.exists && undo->is_direct);
    const bool is_started = number < journaled->flush_frontier &&
                            journaled->flush.number <= fates->table->journal.durable;
    const bool may_lead =
        size_leads || (spec->journal.growth == SPEC_GROWTH_AFTER_SOME_DATA && fates->has_data);
    const bool is_torn = undo->fate == DISK_FATE_TORN;
    if (size_leads && is_started) {
        return disk_undo_span(undo).end;
    }
    /* With a journal, the size also arrives for a write of which nothing else does. */
    const bool is_open = is_torn || (spec->journal.exists && fates->is_random);
    if (is_open && may_lead && (undo->draw & DRAW_EARLY_SIZE) != 0) {
        return max_u64(data_end, early_size(spec, undo));
    }
    const bool overwrites =
        undo->offset < undo->old_size && !is_new_block(spec, undo, undo->offset);
    return is_torn && overwrites && (undo->draw & DRAW_LOST_SIZE) != 0 ? 0 : data_end;
}

/* ----------------------------------------------------------------------------------- operations */

void disk_fate_spare(struct disk_fates *fates, struct disk_undo *undo)
{
    undo->fate = DISK_FATE_WHOLE;
    undo->eligible = undo->length;
    fates->size = undo->kind == DISK_UNDO_TRUNCATE ? undo->offset
                                                   : max_u64(fates->size, disk_undo_span(undo).end);
    fates->has_data |= undo->length > 0;
    fates->count++;
}

/* An operation that follows a lost entry can only overwrite blocks that the file had before. */
static void confine(struct disk_fates *fates, struct disk_undo *undo)
{
    const bool is_write = undo->kind == DISK_UNDO_WRITE;
    const bool is_hole = is_write && undo->is_entry;
    const struct disk_span unmapped = fates->unmapped;
    const uint32_t overwritten = is_write ? undo->in_old_pages : undo->saved;
    undo->eligible = fates->table->spec->writes_in_place && !is_hole ? overwritten : 0;
    if (is_write && undo->eligible < undo->length) {
        disk_span_join(&fates->unmapped, disk_pages_around(undo->offset + undo->eligible,
                                                           undo->length - undo->eligible));
    }
    if (disk_span_meets(unmapped,
                        (struct disk_span){undo->offset, undo->offset + undo->eligible})) {
        undo->eligible = (uint32_t)(max_u64(unmapped.start, undo->offset) - undo->offset);
    }
}

void disk_fate_decide(struct disk_fates *fates, struct disk_undo *undo, enum disk_fate drawn)
{
    const bool has_journal = fates->table->spec->journal.exists;
    const bool is_truncation = undo->kind == DISK_UNDO_TRUNCATE;
    /* A truncation first zeroes the rest of its page. It is torn if only those zeros survive. */
    const bool is_torn =
        drawn == DISK_FATE_TORN && undo->saved > 0 && (undo->draw & DRAW_LOST_SIZE) != 0;
    const bool is_saved =
        has_journal ? undo->saved_by != 0 && undo->saved_by <= fates->table->journal.durable
                    : is_truncation && drawn != DISK_FATE_LOST && !is_torn;
    if (is_saved) {
        disk_fate_spare(fates, undo);
        return;
    }
    undo->fate = (uint8_t)(is_truncation && drawn != DISK_FATE_LOST ? DISK_FATE_TORN : drawn);
    undo->eligible = is_truncation ? undo->saved : undo->length;
    if (has_journal && undo->follows >= fates->first_lost) {
        confine(fates, undo);
    } else if (!is_truncation) {
        fates->size = max_u64(fates->size, reach_of(fates, undo));
    }
    fates->count++;
}
