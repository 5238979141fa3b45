/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file system with a journal saves its metadata in order. Each change of a name, a size or a
 * file's blocks is a numbered entry, and a commit saves all entries so far. A timer commits old
 * entries. A sync commits only if its own file has an entry that it needs.
 *
 * For example, a program on ext4 renames a file, overwrites a block of its log, and calls
 * fdatasync. The log has no entry, so a power loss can still undo the rename. If the program had
 * appended to the log, the new size would have needed a commit, which saves the rename too.
 *
 * Without a sync, data are durable once the kernel has written them and a commit has followed. The
 * kernel writes old data, and starts early when a file is replaced or rewritten. This takes no
 * timer here, because a power loss first works out what must be durable by then. The traits and
 * their sources are in sim/input/filesystem.c. */
#include "sim/host/disk/disk_journal.h"

#include "sim/base/order.h"
#include "sim/host/disk/disk_inode_pages.h"
#include "sim/host/disk/disk_state.h"

/* The time that a write of the kernel can take. A commit within that time may miss it. */
#define FLUSH_NS (10 * NS_PER_MS)

struct disk_entry disk_journal_add(struct disk_inode_table *table)
{
    return (struct disk_entry){++table->journal.entries, table->now_ns};
}

void disk_journal_commit(struct disk_journal *journal, uint64_t number)
{
    ASSERT(number <= journal->entries);
    journal->durable = max_u64(journal->durable, number);
}

/* -------------------------------------------------------------------------------------- changes */

static void forget_delayed(struct disk_inode *inode)
{
    inode->journaled.delayed = (struct disk_span){0, 0};
    inode->journaled.has_unallocated = false;
}

void disk_journal_on_write(struct disk_inode_table *table, struct disk_inode *inode)
{
    struct disk_undo *undo = disk_inode_last(inode);
    const struct disk_span span = disk_undo_span(undo);
    bool changes_layout = span.end > inode->size;
    if (inode->undo_count == 1) { /* the earlier writes are durable */
        forget_delayed(inode);
    }
    for (uint64_t index = span.start / DISK_PAGE_BYTES; index < pages_up_to(span.end); index++) {
        const struct disk_page *page = disk_inode_page(inode, index);
        if (disk_page_has_data(page)) {
            undo->in_old_pages =
                (uint32_t)(min_u64((index + 1) * DISK_PAGE_BYTES, span.end) - span.start);
        } else {
            changes_layout = true;
            inode->journaled.has_unallocated |= page == NULL;
        }
    }
    if (changes_layout) {
        disk_span_join(&inode->journaled.delayed, span);
    }
    inode->journaled.status = disk_journal_add(table); /* the modification time */
}

void disk_journal_on_layout(struct disk_inode *inode)
{
    struct disk_undo *undo = disk_inode_last(inode);
    const bool lacks_block =
        inode->undo_count > 1 && inode->journaled.has_unallocated &&
        disk_span_meets(inode->journaled.delayed, disk_pages_around(undo->offset, 1));
    undo->in_old_pages = undo->kind == DISK_UNDO_TRUNCATE && lacks_block ? 0 : undo->saved;
    undo->is_entry = true;
    undo->follows = inode->journaled.layout.number;
    undo->saved_by = inode->journaled.layout.number;
}

/* The kernel gives delayed writes their blocks when it sends them to the device. */
static void allocate(struct disk_inode_table *table, struct disk_inode *inode,
                     struct disk_span span)
{
    const struct disk_span delayed = inode->journaled.delayed;
    if (inode->undo_count > 0 && disk_span_meets(span, delayed)) {
        inode->journaled.layout = disk_journal_add(table);
    }
    if (span.start <= delayed.start && span.end >= delayed.end) {
        forget_delayed(inode);
    }
}

/* The search ends at the first write that it does not mark, so that it stays linear. */
void disk_journal_on_written(struct disk_inode_table *table, struct disk_inode *inode,
                             struct disk_span span)
{
    const uint64_t number = disk_journal_add(table).number;
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_last(inode) : (void *)((uint8_t *)undo - undo->previous_bytes);
        if (undo->saved_by != 0 || undo->offset < span.start ||
            disk_undo_span(undo).end > span.end) {
            break;
        }
        undo->saved_by = number;
    }
    allocate(table, inode, span);
}

void disk_journal_on_name(struct disk_inode_table *table, struct disk_inode *inode)
{
    inode->journaled.status = disk_journal_add(table);
    if (table->spec->journal.syncs_name_with_data) {
        inode->journaled.layout = inode->journaled.status;
    }
}

static void start_flush(struct disk_inode_table *table, struct disk_inode *inode)
{
    inode->journaled.flush = disk_journal_add(table);
    inode->journaled.flush_frontier = inode->sequence;
}

static bool skips_flush(const struct spec_journal *traits, const struct disk_inode *inode)
{
    return traits->replacement == SPEC_REPLACEMENT_UNALLOCATED && !inode->journaled.has_unallocated;
}

void disk_journal_on_replace(struct disk_inode_table *table, struct disk_inode *inode)
{
    const struct spec_journal *traits = &table->spec->journal;
    if (traits->replacement != SPEC_REPLACEMENT_NONE && !skips_flush(traits, inode)) {
        start_flush(table, inode);
    }
}

/* As ext4_release_file, xfs_release and btrfs_release_file. */
void disk_journal_on_close(struct disk_inode_table *table, struct disk_inode *inode)
{
    const struct spec_journal *traits = &table->spec->journal;
    if (inode->journaled.was_emptied && traits->exists && !skips_flush(traits, inode)) {
        start_flush(table, inode);
    }
    inode->journaled.was_emptied = false;
}

/* ---------------------------------------------------------------------------------------- syncs */

static bool is_pending(const struct disk_inode_table *table, struct disk_entry entry)
{
    return entry.number > table->journal.durable &&
           entry.made_ns > table->now_ns - table->spec->name_age_ns;
}

bool disk_journal_begin_sync(struct disk_inode_table *table, struct disk_inode *inode,
                             const struct disk_call *call)
{
    if (inode == NULL || table->spec->directory != SPEC_DIRECTORY_JOURNAL) {
        return inode == NULL || table->spec->directory == SPEC_DIRECTORY_ORDERED;
    }
    const struct disk_journaled before = inode->journaled;
    allocate(table, inode,
             call->size == 0 ? (struct disk_span){0, UINT64_MAX}
                             : disk_pages_around(call->offset, call->size));
    if (call->uncovered > 0) { /* those writes need the next sync to commit too */
        inode->journaled.delayed = before.delayed;
        inode->journaled.has_unallocated = before.has_unallocated;
    }
    const bool saves_status = call->saves_status || call->method == DISK_SYNC_DIR;
    return is_pending(table, inode->journaled.layout) ||
           (saves_status && is_pending(table, inode->journaled.status));
}

/* ----------------------------------------------------------------------------------------- time */

/* What the device had completed by this time has been committed. */
static int64_t committed_until(const struct disk *disk, int64_t now_ns)
{
    return max_i64(disk->inodes.journal.committed_ns, now_ns - disk_commit_delay_ns(disk));
}

int64_t disk_journal_safe_until(const struct disk *disk, int64_t now_ns)
{
    return disk_written_until(disk, committed_until(disk, now_ns));
}

static void end_flush(struct disk *disk, struct disk_inode *inode, int64_t committed_ns)
{
    if (inode->journaled.flush.made_ns + FLUSH_NS <= committed_ns) {
        disk_inode_settle(&disk->inodes, inode, inode->journaled.flush_frontier);
    }
}

static void write_back_inode(struct disk *disk, struct disk_inode *inode, int64_t now_ns)
{
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; disk->spec->journal.exists && i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
        if ((undo->is_entry || undo->is_direct) &&
            undo->made_ns <= now_ns - disk->spec->name_age_ns) {
            disk_journal_commit(&disk->inodes.journal, undo->saved_by);
        }
    }
    end_flush(disk, inode, committed_until(disk, now_ns));
    disk_inode_write_back(&disk->inodes, inode, disk_journal_safe_until(disk, now_ns));
}

void disk_write_back(struct disk *disk, int64_t now_ns)
{
    for (uint32_t i = 0; i < disk->inodes.slot_count; i++) {
        struct disk_inode *inode = disk_inode_at(&disk->inodes, i);
        if (inode->is_live) {
            write_back_inode(disk, inode, now_ns);
        }
    }
    if (disk->spec->name_age_ns > 0) {
        disk_directory_write_back(&disk->directory, now_ns - disk->spec->name_age_ns);
    }
}

static void rewind_inode(struct disk_inode *inode)
{
    struct disk_undo *undo = NULL;
    for (uint32_t i = 0; i < inode->undo_count; i++) {
        undo = i == 0 ? disk_inode_first(inode) : disk_undo_next(undo);
        undo->made_ns = 0;
    }
    inode->journaled.layout.made_ns = 0;
    inode->journaled.status.made_ns = 0;
    inode->journaled.flush.made_ns = 0;
}

void disk_journal_rewind(struct disk *disk, int64_t now_ns)
{
    if (disk->spec->directory == SPEC_DIRECTORY_JOURNAL) { /* a sync may have relied on the timer */
        disk_directory_write_back(&disk->directory, now_ns - disk->spec->name_age_ns);
    }
    for (uint32_t i = 0; i < disk->inodes.slot_count; i++) {
        struct disk_inode *inode = disk_inode_at(&disk->inodes, i);
        if (inode->is_live) {
            end_flush(disk, inode, disk->inodes.journal.committed_ns);
            rewind_inode(inode);
        }
    }
    rewind_inode(disk->directory.root);
    for (uint32_t i = 0; i < disk_directory_pending(&disk->directory); i++) {
        disk_directory_change(&disk->directory, i)->made_ns = 0;
    }
    disk->inodes.now_ns = 0;
    disk->inodes.journal.committed_ns = 0;
}
