/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A log in numbered segments, and a manifest that names the first one. Compaction writes all
 * records into a new segment, switches the manifest to it, and deletes the older segments. */
#include "tests/bench/storage/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#define SEGMENT_WRITES 10

static int segment = -1;
static uint32_t first = 1;
static uint32_t last;
static uint32_t writes;

static const char *name_of(uint32_t number)
{
    static char name[32];
    (void)snprintf(name, sizeof(name), "segment-%u", number);
    return name;
}

static void start_segment(void)
{
    if (segment >= 0) {
        close(segment);
    }
    segment = open_file(name_of(++last), O_WRONLY | O_CREAT | O_TRUNC);
    if (!has_bug("segment-without-directory-fsync")) {
        sync_directory();
    }
}

static void delete_old_segments(void)
{
    for (; first < last; first++) {
        require(unlink(name_of(first)) == 0 || errno == ENOENT, "unlink");
    }
}

static void compact(void)
{
    const char *name = has_bug("manifest-in-place") ? "manifest" : "manifest.new";
    start_segment();
    write_table(segment);
    sync_file(segment);
    if (has_bug("deletes-before-manifest")) {
        delete_old_segments();
    }
    const int manifest = open_file(name, O_WRONLY | O_CREAT | O_TRUNC);
    write_all(manifest, &last, sizeof(last));
    sync_file(manifest);
    close(manifest);
    require(rename(name, "manifest") == 0, "rename");
    sync_directory();
    delete_old_segments();
    writes = 0;
}

void engine_recover(void)
{
    uint32_t number = 0;
    const int manifest = open("manifest", O_RDONLY);
    if (manifest >= 0) {
        first = read_all(manifest, &number, sizeof(number)) ? number : first;
        close(manifest);
    }
    for (last = first - 1; access(name_of(last + 1), F_OK) == 0;) {
        load_file(name_of(++last));
    }
    if (has_bug("recovery-trusts-page-cache")) {
        start_segment();
    } else {
        compact();
    }
}

bool engine_put(const struct record *record)
{
    if (!has_bug("appends-after-partial-record")) {
        write_all(segment, record, sizeof(*record));
    } else if (write(segment, record, sizeof(*record)) != sizeof(*record)) {
        return false;
    }
    sync_file(segment);
    apply(record);
    if (++writes % SEGMENT_WRITES == 0 && writes < COMPACT_AFTER) {
        start_segment();
    }
    return true;
}

void engine_maintain(void)
{
    if (writes >= COMPACT_AFTER) {
        compact();
    }
}
