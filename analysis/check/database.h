/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Opens a node's SQLite database outside the run, in the state that the next process would find if
 * the node were killed now. SQLite recovers it (a hot journal, a WAL) in memory. The simulated disk
 * is only read, and the run's events, time and randomness are not affected. */
#ifndef SQUALL_ANALYSIS_DATABASE_H
#define SQUALL_ANALYSIS_DATABASE_H

#include "sim/base/err.h"
#include "squall_check.h"

#include <sqlite3.h>

#define DATABASE_FILES_MAX 8

/* A file as SQLite sees it. */
struct database_file {
    char name[256];
    bool is_there;
    bool is_copy; /* SQLite has changed it, so the disk is no longer read */
    uint8_t *data;
    uint64_t size;
    uint64_t room;
};

struct database {
    sqlite3 *connection;
    char name[256];
    const struct sq_look *look;
    sq_node node;
    int64_t date_shift_ns; /* for SQL's 'now', as in struct run_spec; the caller may set it */
    sqlite3_vfs vfs;
    char vfs_name[32];
    struct database_file files[DATABASE_FILES_MAX];
    uint32_t file_count;
};

/* Opens `file`, or the node's only database if it is NULL. Call it between events, while `look` is
 * valid. Writes to the connection are allowed and discarded. Fails if there is no such database;
 * `err` is then set and nothing is open. */
[[nodiscard]] bool database_open(struct database *database, const struct sq_look *look,
                                 sq_node node, const char *file, struct err *err);
void database_close(struct database *database);

#endif
