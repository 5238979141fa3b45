/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The journal of a simulated file system. disk_journal.c has the rules. Without a journal
 * (spec_journal.exists), the same state is kept but has no effect. */
#ifndef SQUALL_SIM_DISK_JOURNAL_H
#define SQUALL_SIM_DISK_JOURNAL_H

#include <stdint.h>

struct disk;
struct disk_call;
struct disk_inode;
struct disk_inode_table;

/* The bytes of a file from `start` up to `end`. It is empty if both are 0. */
struct disk_span {
    uint64_t start;
    uint64_t end;
};

struct disk_journal {
    uint64_t entries;     /* the number of the latest entry; the first is 1 */
    uint64_t durable;     /* the entries up to this number are committed */
    int64_t committed_ns; /* the start of the latest sync that has committed */
};

struct disk_entry {
    uint64_t number; /* 0: none */
    int64_t made_ns;
};

/* What an inode has in the journal. */
struct disk_journaled {
    struct disk_entry layout; /* the latest change of its size or blocks, which fdatasync saves */
    struct disk_entry status; /* the latest other change, which only fsync saves */
    struct disk_span delayed; /* encloses the writes that will change the layout */
    bool has_unallocated;     /* one of them is outside preallocated space */
    bool was_emptied;         /* truncated to 0 bytes, and not closed since */
    struct disk_entry flush;  /* when the kernel last started to write it early */
    uint64_t flush_frontier;  /* the inode's sequence at that time */
};

static inline void disk_span_join(struct disk_span *span, struct disk_span other)
{
    span->start = span->end == 0 || other.start < span->start ? other.start : span->start;
    span->end = other.end > span->end ? other.end : span->end;
}

static inline bool disk_span_meets(struct disk_span span, struct disk_span other)
{
    return span.start < other.end && other.start < span.end;
}

/* Appends an entry. */
struct disk_entry disk_journal_add(struct disk_inode_table *table);
/* Commits the entries up to this number. The caller applies the changes of names among them. */
void disk_journal_commit(struct disk_journal *journal, uint64_t number);

/* The inode's last operation is a write that has not changed the pages yet. */
void disk_journal_on_write(struct disk_inode_table *table, struct disk_inode *inode);
/* The inode's last operation is part of the latest change of its layout, such as a truncation. */
void disk_journal_on_layout(struct disk_inode *inode);
/* The device has completed the latest writes within this span. The next commit saves them. */
void disk_journal_on_written(struct disk_inode_table *table, struct disk_inode *inode,
                             struct disk_span span);
/* The inode has got a name. */
void disk_journal_on_name(struct disk_inode_table *table, struct disk_inode *inode);
/* The inode is about to be renamed over another. */
void disk_journal_on_replace(struct disk_inode_table *table, struct disk_inode *inode);
void disk_journal_on_close(struct disk_inode_table *table, struct disk_inode *inode);
/* Returns true if this sync commits the journal. Without an inode, it syncs all directories. */
bool disk_journal_begin_sync(struct disk_inode_table *table, struct disk_inode *inode,
                             const struct disk_call *call);

/* Writes of this time or before are durable at `now_ns` without a sync; negative: none are. */
int64_t disk_journal_safe_until(const struct disk *disk, int64_t now_ns);
/* The clock goes back from `now_ns` to 0. What is still unsynced counts as made then. */
void disk_journal_rewind(struct disk *disk, int64_t now_ns);

#endif
