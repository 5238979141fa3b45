/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An append-only log. Compaction writes a new log and renames it over the old one. */
#include "tests/bench/storage/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static int log_file;
static uint32_t writes;

static void compact(void)
{
    const char *name = has_bug("rewrite-in-place") ? "log" : "log.new";
    const int file = open_file(name, O_WRONLY | O_CREAT | O_APPEND |
                                         (has_bug("leftover-temporary") ? O_EXCL : O_TRUNC));
    write_table(file);
    if (!has_bug("rename-before-fsync")) {
        sync_file(file);
    }
    if (has_bug("unlink-before-rename")) {
        require(unlink("log") == 0, "unlink");
    }
    require(rename(name, "log") == 0, "rename");
    if (!has_bug("no-directory-fsync")) {
        sync_directory();
    }
    close(log_file);
    log_file = file;
    writes = 0;
}

void engine_recover(void)
{
    struct record record;
    struct record previous = {0};
    log_file = open_file("log", O_RDWR | O_CREAT | O_APPEND);
    const bool is_torn = lseek(log_file, 0, SEEK_END) % (off_t)sizeof(record) != 0;
    errno = EBADMSG;
    require(!is_torn || !has_bug("torn-tail-is-fatal"), "the last record");
    require(lseek(log_file, 0, SEEK_SET) == 0, "lseek");
    while (read_all(log_file, &record, sizeof(record)) &&
           (is_valid(&record) || has_bug("no-checksum"))) {
        apply(has_bug("drops-last-record") ? &previous : &record);
        previous = record;
    }
    /* A new log drops a torn tail. It also makes durable what was only in the page cache. */
    if (has_bug("keeps-torn-tail")) {
        sync_file(log_file);
        sync_directory();
    } else {
        compact();
    }
}

static void append(const struct record *record)
{
    if (has_bug("ignores-short-write")) {
        require(write(log_file, record, sizeof(*record)) > 0, "write");
    } else if (has_bug("ignores-write-error")) {
        ssize_t written = 1;
        for (size_t done = 0; done < sizeof(*record) && written > 0; done += (size_t)written) {
            written = write(log_file, (const char *)record + done, sizeof(*record) - done);
        }
    } else {
        write_all(log_file, record, sizeof(*record));
    }
}

bool engine_put(const struct record *record)
{
    append(record);
    if (!has_bug("no-fsync") && !has_bug("acknowledges-before-fsync") && fsync(log_file) != 0) {
        if (has_bug("continues-after-fsync-error")) {
            return false;
        }
        require(has_bug("ignores-fsync-error") ||
                    (has_bug("retries-fsync") && fsync(log_file) == 0),
                "fsync");
    }
    apply(record);
    writes++;
    return true;
}

void engine_maintain(void)
{
    if (has_bug("acknowledges-before-fsync")) {
        sync_file(log_file);
    }
    if (writes >= COMPACT_AFTER) {
        compact();
    }
}
