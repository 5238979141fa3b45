/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Snapshots a results file. An open read transaction would block every commit of the campaign, so
 * the file is copied immediately, byte by byte. All reads then use the copy, which is unlinked. It
 * is mapped up to 2 GiB, so no page is read twice, and no other process can truncate it.
 *
 * The transaction stays open if there is no space for a copy. It also stays open for a file in WAL
 * mode, because some pages are outside the file and its readers block no writer
 * (https://sqlite.org/wal.html). */
#include "analysis/results/freeze.h"

#include "analysis/results/sql_functions.h"
#include "analysis/results/store.h"
#include "sim/base/base.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CHUNK_SIZE (1 << 20)

static const char settings[] =
    "PRAGMA temp_store=MEMORY; PRAGMA cache_size=-262144; PRAGMA mmap_size=2147418112; "
    "PRAGMA locking_mode=EXCLUSIVE";

/* By the file that SQLite has opened: to close another one would end its locks. */
static bool copy(sqlite3 *from, int to)
{
    sqlite3_file *file = NULL;
    sqlite3_int64 size = 0;
    sqlite3_file_control(from, "main", SQLITE_FCNTL_FILE_POINTER, &file);
    char *chunk = malloc(CHUNK_SIZE);
    ASSERT(file != NULL && chunk != NULL);
    bool is_fine = file->pMethods->xFileSize(file, &size) == SQLITE_OK;
    for (sqlite3_int64 at = 0; at < size && is_fine; at += CHUNK_SIZE) {
        const int count = size - at < CHUNK_SIZE ? (int)(size - at) : CHUNK_SIZE;
        is_fine = file->pMethods->xRead(file, chunk, count, at) == SQLITE_OK &&
                  write(to, chunk, (size_t)count) == count;
    }
    free(chunk);
    return is_fine;
}

/* The copy; NULL: there is none. */
static sqlite3 *open_copy(sqlite3 *from)
{
    char *name = NULL;
    sqlite3 *copied = NULL;
    if (sqlite3_file_control(from, "main", SQLITE_FCNTL_TEMPFILENAME, &name) != SQLITE_OK) {
        return NULL;
    }
    const int to = open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (to >= 0) {
        const bool is_fine = copy(from, to);
        close(to);
        if (is_fine && sqlite3_open_v2(name, &copied, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX,
                                       "unix") != SQLITE_OK) {
            sqlite3_close(copied);
            copied = NULL;
        }
        unlink(name);
    }
    sqlite3_free(name);
    return copied;
}

static bool take_mode(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    *(bool *)context = strcmp((const char *)sqlite3_column_text(row, 0), "wal") == 0;
    return true;
}

bool results_freeze(struct results *results, struct err *err)
{
    ASSERT(results != NULL);
    ASSERT(results->mode == RESULTS_READ);
    if (results->is_copy) {
        return true;
    }
    ASSERT(results->statements.count == 0);
    bool is_wal = false;
    if (!store_execute(results, "BEGIN; SELECT 1 FROM build", "read", err) ||
        !store_walk(results, "PRAGMA journal_mode", 0, take_mode, &is_wal, err)) {
        return false;
    }
    sqlite3 *copied = is_wal ? NULL : open_copy(results->db);
    if (copied == NULL) {
        return true;
    }
    store_forget_questions(results);
    sqlite3_close(results->db);
    results->db = copied;
    if (!sql_functions_add(copied)) {
        return store_fail(results, "read", err);
    }
    return store_execute(results, settings, "read", err);
}
