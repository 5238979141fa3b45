/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two nodes with a log each. The primary, db-1, acknowledges a write when both have synced it.
 * Before it serves requests, it takes the newer record of each key from its mirror, and stores all
 * records on both nodes again. Corruption on one node therefore loses nothing. */
#include "tests/bench/storage/storage.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MIRROR "db-2"

static int log_file;
static bool is_repaired;
static bool has_corruption;
static uint32_t writes;

static void compact(void)
{
    const int file = open_file("log.new", O_WRONLY | O_CREAT | O_TRUNC);
    write_table(file);
    sync_file(file);
    require(rename("log.new", "log") == 0, "rename");
    sync_directory();
    close(log_file);
    log_file = file;
    writes = 0;
}

/* A line has a verb, and "KEY SEQUENCE VALUE" for each key that has a value. */
static void print_records(char *line, const char *verb, const struct record *records, size_t count)
{
    size_t length = (size_t)snprintf(line, LINE_SIZE, "%s", verb);
    for (const struct record *record = records; record < records + count; record++) {
        if (record->value != 0) {
            length += (size_t)snprintf(line + length, LINE_SIZE - length,
                                       " %" PRIu64 " %" PRIu64 " %" PRIu64, record->key,
                                       record->sequence, record->value);
        }
    }
    (void)snprintf(line + length, LINE_SIZE - length, "\n");
}

static void store_records(const char *line)
{
    char *rest = NULL;
    for (line += strcspn(line, " \n"); *line == ' '; line = rest) {
        const uint64_t key = strtoull(line, &rest, 10);
        const uint64_t sequence = strtoull(rest, &rest, 10);
        const struct record record = record_of(key, sequence, strtoull(rest, &rest, 10));
        apply(&record);
        write_all(log_file, &record, sizeof(record));
        writes++;
    }
    sync_file(log_file);
}

static bool send_records(const char *verb, const struct record *records, size_t count)
{
    char line[LINE_SIZE];
    print_records(line, verb, records, count);
    return call(MIRROR, line);
}

static bool repair(void)
{
    char line[LINE_SIZE] = "DUMP\n";
    if (has_corruption && has_bug("truncates-healthy-replica")) {
        return send_records("REPLACE", table, KEYS);
    }
    if (!call(MIRROR, line)) {
        return false;
    }
    if (!(has_corruption && has_bug("skips-corrupt-record"))) {
        store_records(line);
    }
    return send_records("MERGE", table, KEYS);
}

static bool intercept_as_primary(const char *request, char *response)
{
    (void)request;
    is_repaired = is_repaired || repair();
    (void)snprintf(response, LINE_SIZE, "ERR the mirror is down\n");
    return !is_repaired;
}

static bool intercept_as_mirror(const char *request, char *response)
{
    if (request[0] == 'R') {
        memset(table, 0, sizeof(table));
        compact();
    }
    store_records(request);
    print_records(response, "OK", table, request[0] == 'D' ? KEYS : 0);
    return true;
}

void engine_recover(void)
{
    char name[64];
    struct record record;
    require(gethostname(name, sizeof(name)) == 0, "gethostname");
    intercept = strcmp(name, MIRROR) == 0 ? intercept_as_mirror : intercept_as_primary;
    log_file = open_file("log", O_RDONLY | O_CREAT);
    while (read_all(log_file, &record, sizeof(record))) {
        if (is_valid(&record)) {
            apply(&record);
        } else if (has_bug("replicates-corrupt-record")) {
            record = record_of(record.key, record.sequence, record.value);
            apply(&record);
        } else {
            has_corruption = true;
        }
    }
    compact();
}

/* After a failure the nodes may differ, so the next request repairs them. */
bool engine_put(const struct record *record)
{
    write_all(log_file, record, sizeof(*record));
    sync_file(log_file);
    apply(record);
    writes++;
    is_repaired = send_records("MERGE", record, 1);
    return is_repaired;
}

void engine_maintain(void)
{
    if (writes >= COMPACT_AFTER) {
        compact();
    }
}
