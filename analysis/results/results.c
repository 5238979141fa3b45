/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One connection, one transaction at a time. The "unix" file system layer is asked for by name,
 * because code under test may have put its own in front of the default. The journal is the
 * classical one (rollback, deleted at commit): a killed process leaves a journal that the next one
 * rolls back, and nothing but the last transaction is lost.
 *
 * Not here: merging of files, and anything that judges. */
#include "analysis/results/results.h"

#include "analysis/results/sql_functions.h"
#include "analysis/results/store.h"
#include "analysis/results/sums.h"
#include "sim/base/base.h"
#include "sim/migrate/migrate.h"

#include <stdlib.h>
#include <string.h>

#define BUSY_MS            10000
#define BUSY_PAUSE_MS      100
#define BUSY_SHORT         10 /* first pauses, of a tenth: most readers are quick */
#define COMMIT_EVERY_USUAL 100
#define STATEMENTS_MAX     256

/* A first look at the tables finds most truncated files. */
static bool check_file(struct results *results, struct err *err)
{
    int64_t runs = 0;
    return migrate_results(results, err) &&
           store_integer(
               results, "SELECT count(*) FROM (SELECT 1 FROM run JOIN cell USING(cell_id) LIMIT 1)",
               &runs, err);
}

/* Another process has locked the file. 0: give up. */
static int on_busy(void *context, int count)
{
    struct results *results = context;
    bool is_patient = count < BUSY_SHORT + BUSY_MS / BUSY_PAUSE_MS;
    if (results->on_lock != NULL) {
        is_patient = results->on_lock(results->locked++);
    }
    if (results->is_hasty || !is_patient) {
        return 0;
    }
    sqlite3_sleep(count < BUSY_SHORT ? BUSY_PAUSE_MS / 10 : BUSY_PAUSE_MS);
    return 1;
}

static bool connect(struct results *results, const char *path, int flags, struct err *err)
{
    /* squall has one thread, and a question may have ten locks for each row. */
    int rc = sqlite3_open_v2(path, &results->db, flags | SQLITE_OPEN_NOMUTEX, "unix");
    if (rc != SQLITE_OK) {
        return results->db != NULL
                   ? store_fail(results, "open", err)
                   : err_set(err, ERR_SYSTEM, "cannot open '%s': out of memory", results->path);
    }
    sqlite3_busy_handler(results->db, on_busy, results);
    if (!sql_functions_add(results->db)) {
        return store_fail(results, "open", err);
    }
    /* Up to 256 MiB stay in memory. Below so many pages readers are in the way of a commit only;
     * with more to write, the writer waits for them. SQLite takes a multiple of 256 for "off". */
    return store_execute(results,
                         "PRAGMA foreign_keys=OFF; PRAGMA temp_store=MEMORY; PRAGMA "
                         "cache_size=-262144; PRAGMA cache_spill=65535",
                         "open", err);
}

/* An empty name gives a database that SQLite keeps in its cache and in an unlinked file. */
bool store_use_copy(struct results *results, struct err *err)
{
    ASSERT(results->mode == RESULTS_READ && results->statements.count == 0);
    sqlite3 *file = results->db;
    const bool is_fine =
        connect(results, "", SQLITE_OPEN_READWRITE, err) && store_copy(results, "main", file, err);
    sqlite3_close(file);
    results->is_copy = true;
    return is_fine;
}

static void release(struct results *results)
{
    for (uint32_t i = 0; i < results->statements.count; i++) {
        const struct store_statement *one = vec_at(&results->statements, i);
        sqlite3_finalize(one->statement);
    }
    store_forget_questions(results);
    sums_release(results);
    vec_release(&results->statements);
    map_release(&results->cell_of);
    map_release(&results->known);
    sqlite3_close(results->db);
    free(results->path);
    free(results);
}

static struct results *make(const char *path, enum results_mode mode)
{
    ASSERT(path != NULL);
    struct results *results = calloc(1, sizeof(*results));
    ASSERT(results != NULL);
    results->path = calloc(1, strlen(path) + 1);
    ASSERT(results->path != NULL);
    memcpy(results->path, path, strlen(path));
    results->mode = mode;
    results->commit_every = COMMIT_EVERY_USUAL;
    map_init(&results->cell_of);
    map_init(&results->known);
    vec_init(&results->statements, sizeof(struct store_statement), STATEMENTS_MAX);
    return results;
}

/* NULL, and nothing is left of `results`, when it fails. */
static struct results *open_made(struct results *results, struct err *err)
{
    const enum results_mode mode = results->mode;
    int flags =
        mode == RESULTS_READ ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
    bool is_fine = connect(results, results->path, flags, err) && check_file(results, err);
    if (!is_fine && mode == RESULTS_READ && results->db != NULL &&
        sqlite3_extended_errcode(results->db) == SQLITE_READONLY_ROLLBACK) {
        /* A killed writer left a journal: rolling it back needs write access, once. */
        sqlite3_close(results->db);
        results->db = NULL;
        if (err != NULL) {
            *err = (struct err){.code = ERR_NONE};
        }
        is_fine =
            connect(results, results->path, SQLITE_OPEN_READWRITE, err) && check_file(results, err);
    }
    if (!is_fine) {
        release(results);
        return NULL;
    }
    return results;
}

struct results *results_open(const char *path, enum results_mode mode, struct err *err)
{
    return open_made(make(path, mode), err);
}

struct results *results_open_waiting(const char *path, bool (*on_lock)(uint64_t times),
                                     struct err *err)
{
    ASSERT(on_lock != NULL);
    struct results *results = make(path, RESULTS_APPEND);
    results->on_lock = on_lock;
    return open_made(results, err);
}

void results_commit_every(struct results *results, uint32_t runs)
{
    ASSERT(results != NULL);
    results->commit_every = runs;
}

bool results_commit(struct results *results, struct err *err)
{
    ASSERT(results != NULL);
    if (!sums_flush(results, err)) {
        return false;
    }
    if (results->in_transaction && !store_execute(results, "COMMIT", "write", err)) {
        if (results->runs_since_commit > 0) {
            err_wrap(err, "%u %s not saved", results->runs_since_commit,
                     results->runs_since_commit == 1 ? "run was" : "runs were");
        }
        return false;
    }
    results->runs_since_commit = 0;
    results->in_transaction = false;
    return true;
}

/* SQLite keeps a transaction open whose commit has met a lock
 * (https://sqlite.org/lang_transaction.html). */
bool results_commit_soon(struct results *results, struct err *err)
{
    ASSERT(results != NULL);
    if (!sums_flush(results, err)) {
        return false;
    }
    if (!results->in_transaction) {
        return true;
    }
    results->is_hasty = true;
    const int rc = sqlite3_exec(results->db, "COMMIT", NULL, NULL, NULL) & 0xff;
    results->is_hasty = false;
    if (rc == SQLITE_BUSY) {
        return true;
    }
    if (rc != SQLITE_OK) {
        return store_fail(results, "write", err);
    }
    results->runs_since_commit = 0;
    results->in_transaction = false;
    return true;
}

bool results_close(struct results *results, struct err *err)
{
    if (results == NULL) {
        return true;
    }
    bool is_fine =
        results->mode == RESULTS_READ || results->is_broken || results_commit(results, err);
    release(results);
    return is_fine;
}
