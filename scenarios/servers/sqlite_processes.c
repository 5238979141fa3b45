/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Three processes share an SQLite database in WAL mode. Two insert rows, and the third checkpoints.
 * The program fails if a committed row is lost, or if the database is damaged at the end. */
#include <sqlite3.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define WRITERS                2
#define ROWS                   600 /* of each writer */
#define WRITE_INTERVAL_US      20000
#define CHECKPOINT_INTERVAL_US 4000

static sqlite3 *database;
static atomic_int *committed_rows; /* of all processes */

static void require(bool holds, const char *complaint)
{
    if (!holds) {
        (void)fprintf(stderr, "%s\n", complaint);
        exit(1);
    }
}

/* Returns the first column of the statement's first row, or 0. */
static int query(const char *sql)
{
    for (;; usleep(1000)) {
        sqlite3_stmt *statement = NULL;
        int status = sqlite3_prepare_v2(database, sql, -1, &statement, NULL);
        status = status == SQLITE_OK ? sqlite3_step(statement) : status;
        const int result = status == SQLITE_ROW ? sqlite3_column_int(statement, 0) : 0;
        sqlite3_finalize(statement);
        if (status != SQLITE_BUSY && status != SQLITE_PROTOCOL) {
            require(status == SQLITE_ROW || status == SQLITE_DONE, sqlite3_errstr(status));
            return result;
        }
    }
}

static void open_database(void)
{
    require(sqlite3_open("events.db", &database) == SQLITE_OK, "cannot open the database");
    query("PRAGMA journal_mode = WAL");
    query("PRAGMA synchronous = OFF"); /* no power loss occurs */
}

static void write_rows(void)
{
    sqlite3_stmt *insert = NULL;
    require(sqlite3_prepare_v2(database, "INSERT INTO event(payload) VALUES (randomblob(300))", -1,
                               &insert, NULL) == SQLITE_OK,
            "cannot prepare the insert");
    for (int rows = 0; rows < ROWS; usleep(WRITE_INTERVAL_US)) {
        const int earlier_rows = *committed_rows;
        const int status = sqlite3_step(insert);
        require(status == SQLITE_DONE || status == SQLITE_BUSY, sqlite3_errstr(status));
        if (status == SQLITE_DONE) {
            require(sqlite3_last_insert_rowid(database) > earlier_rows, "committed rows are lost");
            ++*committed_rows;
            rows++;
        }
        sqlite3_reset(insert);
    }
    sqlite3_finalize(insert);
}

static void checkpoint(void)
{
    for (int i = 0; i < ROWS * (WRITE_INTERVAL_US / CHECKPOINT_INTERVAL_US); i++) {
        const int status =
            sqlite3_wal_checkpoint_v2(database, NULL, SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
        require(status == SQLITE_OK || status == SQLITE_BUSY, sqlite3_errstr(status));
        usleep(CHECKPOINT_INTERVAL_US);
    }
}

static void start_process(void (*work)(void))
{
    const pid_t child = fork();
    require(child >= 0, "cannot fork");
    if (child == 0) {
        open_database();
        query("SELECT count(*) FROM event"); /* opens the WAL */
        work();
        exit(sqlite3_close(database));
    }
}

int main(void)
{
    committed_rows = mmap(NULL, sizeof(*committed_rows), PROT_READ | PROT_WRITE,
                          MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    require(committed_rows != MAP_FAILED, "cannot map memory");
    open_database();
    query("CREATE TABLE event(id INTEGER PRIMARY KEY, payload BLOB)");
    sqlite3_close(database); /* a connection must not cross a fork */
    for (int i = 0; i < WRITERS; i++) {
        start_process(write_rows);
    }
    start_process(checkpoint);
    for (int status = 0; wait(&status) > 0;) {
        if (status != 0) {
            return 1;
        }
    }
    open_database();
    require(query("SELECT integrity_check = 'ok' FROM pragma_integrity_check"),
            "the database is damaged");
    require(query("SELECT count(*) FROM event") == WRITERS * ROWS, "committed rows are lost");
    return sqlite3_close(database);
}
