/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A snapshot and a write-ahead log. A checkpoint replaces the snapshot, and then empties the log.
 */
#include "tests/bench/storage/storage.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static int log_file;
static uint32_t writes;

static void empty_log(void)
{
    require(ftruncate(log_file, 0) == 0, "ftruncate");
    sync_file(log_file);
}

static void checkpoint(void)
{
    if (has_bug("truncates-before-snapshot")) {
        empty_log();
    }
    const int file = open_file("snapshot.new", O_WRONLY | O_CREAT | O_TRUNC);
    write_table(file);
    require(fsync(file) == 0 || has_bug("ignores-snapshot-error"), "fsync");
    close(file);
    require(rename("snapshot.new", "snapshot") == 0, "rename");
    if (!has_bug("truncates-before-rename-is-durable")) {
        sync_directory();
    }
    empty_log();
    writes = 0;
}

void engine_recover(void)
{
    load_file("snapshot");
    load_file("log");
    log_file = open_file("log", O_WRONLY | O_CREAT | O_APPEND |
                                    (has_bug("recovery-truncates-log") ? O_TRUNC : 0));
    sync_directory();
    checkpoint();
}

bool engine_put(const struct record *record)
{
    write_all(log_file, record, sizeof(*record));
    sync_file(log_file);
    apply(record);
    writes++;
    return true;
}

void engine_maintain(void)
{
    if (writes >= COMPACT_AFTER) {
        checkpoint();
    }
}
