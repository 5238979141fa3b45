/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two slots for each key, updated in place. A write replaces the older one. A header page holds the
 * sequence number of the last committed write, and recovery ignores later records. */
#include "tests/bench/storage/storage.h"

#include <fcntl.h>
#include <unistd.h>

#define HEADER_BYTES 4096

static int file;
static int header_file; /* the same file, with O_DSYNC */
static uint32_t newer_slot[KEYS];

static void seek_slot(uint64_t key, uint32_t slot)
{
    const off_t offset = (off_t)(HEADER_BYTES + (2 * key + slot) * sizeof(struct record));
    require(lseek(file, offset, SEEK_SET) == offset, "lseek");
}

/* The header has two slots as well, because a short write can tear one. */
static void commit(uint64_t sequence)
{
    const uint64_t mark[2] = {sequence, ~sequence};
    require(lseek(header_file, (off_t)(sequence % 2 * sizeof(mark)), SEEK_SET) >= 0, "lseek");
    write_all(header_file, mark, sizeof(mark));
}

static uint64_t read_committed(void)
{
    uint64_t marks[2][2] = {{0}};
    uint64_t committed = 0;
    (void)read_all(file, marks, sizeof(marks));
    for (uint32_t i = 0; i < 2; i++) {
        if (marks[i][0] == ~marks[i][1] && marks[i][0] > committed) {
            committed = marks[i][0];
        }
    }
    return committed;
}

void engine_recover(void)
{
    static struct record slots[KEYS][2];
    file = open_file("pages", O_RDWR | O_CREAT);
    header_file = open_file("pages", O_WRONLY | O_DSYNC);
    const uint64_t committed = read_committed();
    seek_slot(0, 0);
    (void)read_all(file, slots, sizeof(slots));
    for (uint32_t i = 0; i < 2 * KEYS; i++) {
        struct record *record = &slots[i / 2][i % 2];
        if (!is_valid(record) || record->sequence > committed) {
            *record = (struct record){0};
        } else if (record->sequence > table[i / 2].sequence) {
            apply(record);
            newer_slot[i / 2] = i % 2;
        }
    }
    /* After a failed fsync, the page cache can hold data that the disk lacks. */
    seek_slot(0, 0);
    write_all(file, slots, sizeof(slots));
    sync_file(file);
    last_sequence = committed;
    commit(committed);
    sync_directory();
}

bool engine_put(const struct record *record)
{
    newer_slot[record->key] ^= has_bug("overwrites-only-copy") ? 0 : 1;
    seek_slot(record->key, newer_slot[record->key]);
    write_all(file, record, sizeof(*record));
    if (!has_bug("trusts-o-dsync")) {
        sync_file(file);
    }
    commit(record->sequence);
    apply(record);
    return true;
}

void engine_maintain(void)
{
}
