/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connection and error handling. After a failed write (disk full, I/O error) the transaction is
 * rolled back and the handle refuses further writes. Earlier commits are untouched. Several SQLite
 * errors map to one message with advice. */
#include "analysis/results/store.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

static bool fail_with(int rc, struct err *err, const char *text)
{
    switch (rc) {
    case SQLITE_CORRUPT:
        return err_input(err, MISTAKE_CORRUPT_RESULTS, "%s", text);
    case SQLITE_NOTADB:
        return err_input(err, MISTAKE_NOT_RESULTS, "%s", text);
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return err_system(err, MISTAKE_RESULTS_IN_USE, "%s", text);
    case SQLITE_FULL:
    case SQLITE_READONLY:
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "%s", text);
    default:
        return err_set(err, ERR_SYSTEM, "%s", text);
    }
}

static const char *advice_for(int rc)
{
    switch (rc) {
    case SQLITE_FULL:
        return "the disk is full. Free some space, then rerun the same command to resume";
    case SQLITE_IOERR:
        return "I/O error. Check the disk and its limits, then rerun the same command";
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return "another process is using it. Wait for that process to finish, or use another "
               "directory";
    case SQLITE_READONLY:
    case SQLITE_PERM:
        return "it is not writable. Check the permissions of the file and its directory";
    case SQLITE_CANTOPEN:
        return "it cannot be opened. Check that its directory exists and is writable";
    case SQLITE_CORRUPT:
        return "it is corrupt or truncated. Keep a copy, then start a new file";
    case SQLITE_NOTADB:
        return "it is not a SQLite database";
    default:
        return NULL;
    }
}

bool store_fail(struct results *results, const char *what, struct err *err)
{
    int rc = sqlite3_errcode(results->db) & 0xff;
    const char *advice = advice_for(rc);
    char reason[256];
    snprintf(reason, sizeof(reason), "%s", sqlite3_errmsg(results->db));
    if (results->in_transaction) {
        sqlite3_exec(results->db, "ROLLBACK", NULL, NULL, NULL);
        results->in_transaction = false;
        results->is_broken = true;
        map_clear(&results->known);
    }
    struct err full;
    if (advice == NULL) {
        err_set(&full, ERR_SYSTEM, "cannot %s '%s': %s", what, results->path, reason);
    } else {
        err_set(&full, ERR_SYSTEM, "cannot %s '%s': %s (%s)", what, results->path, advice, reason);
    }
    return fail_with(rc, err, full.text);
}

bool store_execute(struct results *results, const char *sql, const char *what, struct err *err)
{
    return sqlite3_exec(results->db, sql, NULL, NULL, NULL) == SQLITE_OK ||
           store_fail(results, what, err);
}

bool store_delete(struct results *results, const char *sql, struct err *err)
{
    sqlite3_db_config(results->db, SQLITE_DBCONFIG_ENABLE_FKEY, 1, NULL);
    const bool is_fine = store_execute(results, sql, "write", err);
    sqlite3_db_config(results->db, SQLITE_DBCONFIG_ENABLE_FKEY, 0, NULL);
    map_clear(&results->known);
    return is_fine;
}

sqlite3_stmt *store_prepare(struct results *results, const char *sql, struct err *err)
{
    for (uint32_t i = 0; i < results->statements.count; i++) {
        const struct store_statement *known = vec_at(&results->statements, i);
        if (known->sql == sql) {
            return known->statement;
        }
    }
    struct store_statement made = {.sql = sql};
    if (sqlite3_prepare_v3(results->db, sql, -1, SQLITE_PREPARE_PERSISTENT, &made.statement,
                           NULL) != SQLITE_OK) {
        store_fail(results, "use", err);
        return NULL;
    }
    *(struct store_statement *)vec_push(&results->statements) = made;
    return made.statement;
}

bool store_begin(struct results *results, struct err *err)
{
    if (!results->in_transaction) {
        results->in_transaction = store_execute(results, "BEGIN IMMEDIATE", "write", err);
    }
    return results->in_transaction;
}

static sqlite3_stmt *prepare_write(struct results *results, const char *sql, struct err *err)
{
    if (results->is_choosing) {
        return store_prepare(results, sql, err);
    }
    ASSERT(results->mode == RESULTS_APPEND || results->is_copy);
    if (results->is_broken) {
        err_set(err, ERR_SYSTEM, "cannot write '%s': an earlier write failed", results->path);
        return NULL;
    }
    return store_begin(results, err) ? store_prepare(results, sql, err) : NULL;
}

void bind_text(sqlite3_stmt *statement, int index, const char *text)
{
    int rc = text == NULL ? sqlite3_bind_null(statement, index)
                          : sqlite3_bind_text(statement, index, text, -1, SQLITE_TRANSIENT);
    ASSERT(rc == SQLITE_OK);
}

void bind_integer(sqlite3_stmt *statement, int index, int64_t value)
{
    int rc = sqlite3_bind_int64(statement, index, value);
    ASSERT(rc == SQLITE_OK);
}

struct store_value as_text(const char *text)
{
    return (struct store_value){.type = text != NULL ? STORE_TEXT : STORE_NULL, .text = text};
}

struct store_value as_integer(int64_t value)
{
    return (struct store_value){.type = STORE_INTEGER, .integer = value};
}

struct store_value as_count(uint64_t value)
{
    return as_integer(value > INT64_MAX ? INT64_MAX : (int64_t)value);
}

struct store_value as_optional(int64_t value)
{
    return (struct store_value){.type = value >= 0 ? STORE_INTEGER : STORE_NULL, .integer = value};
}

struct store_value as_real(double value)
{
    return (struct store_value){.type = isnan(value) ? STORE_NULL : STORE_REAL, .real = value};
}

/* SQLite need not copy the value, because store_finish clears the bindings. */
static int bind_value(sqlite3_stmt *statement, int index, const struct store_value *value)
{
    switch (value->type) {
    case STORE_NULL:
        return sqlite3_bind_null(statement, index);
    case STORE_INTEGER:
        return sqlite3_bind_int64(statement, index, value->integer);
    case STORE_REAL:
        return sqlite3_bind_double(statement, index, value->real);
    case STORE_TEXT:
        return sqlite3_bind_text(statement, index, value->text, -1, SQLITE_STATIC);
    case STORE_BLOB:
        return sqlite3_bind_blob(statement, index, value->bytes->items, (int)value->bytes->count,
                                 SQLITE_STATIC);
    }
    UNREACHABLE();
}

bool store_put(struct results *results, const char *sql, const struct store_value *values,
               uint32_t count, struct err *err)
{
    sqlite3_stmt *statement = prepare_write(results, sql, err);
    if (statement == NULL) {
        return false;
    }
    ASSERT(sqlite3_bind_parameter_count(statement) == (int)count);
    for (uint32_t i = 0; i < count; i++) {
        const int rc = bind_value(statement, (int)i + 1, &values[i]);
        ASSERT(rc == SQLITE_OK);
    }
    return store_finish(results, statement, err);
}

bool store_finish(struct results *results, sqlite3_stmt *statement, struct err *err)
{
    int rc = sqlite3_step(statement);
    bool is_fine = rc == SQLITE_DONE || store_fail(results, "write", err);
    sqlite3_reset(statement);
    sqlite3_clear_bindings(statement);
    return is_fine;
}

const char *store_hex(uint64_t value, char out[19])
{
    snprintf(out, 19, "0x%016" PRIx64, value);
    return out;
}

bool store_integer(struct results *results, const char *sql, int64_t *value, struct err *err)
{
    sqlite3_stmt *statement = NULL;
    *value = 0;
    int rc = sqlite3_prepare_v2(results->db, sql, -1, &statement, NULL);
    if (rc == SQLITE_OK) {
        rc = sqlite3_step(statement);
    }
    if (rc == SQLITE_ROW) {
        *value = sqlite3_column_int64(statement, 0);
    }
    bool is_fine = rc == SQLITE_ROW || rc == SQLITE_DONE || store_fail(results, "read", err);
    sqlite3_finalize(statement);
    return is_fine;
}

bool store_walk(struct results *results, const char *sql, int64_t parameter,
                bool (*on_row)(struct results *results, void *context, sqlite3_stmt *row,
                               struct err *err),
                void *context, struct err *err)
{
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(results->db, sql, -1, &statement, NULL) != SQLITE_OK) {
        return store_fail(results, "read", err);
    }
    if (sqlite3_bind_parameter_count(statement) > 0) {
        bind_integer(statement, 1, parameter);
    }
    bool is_fine = true;
    int rc = SQLITE_ROW;
    while (is_fine && (rc = sqlite3_step(statement)) == SQLITE_ROW) {
        is_fine = on_row(results, context, statement, err);
    }
    is_fine = is_fine && (rc == SQLITE_DONE || store_fail(results, "read", err));
    sqlite3_finalize(statement);
    return is_fine;
}

bool store_copy(struct results *results, const char *schema, sqlite3 *from, struct err *err)
{
    sqlite3_backup *backup = sqlite3_backup_init(results->db, schema, from, "main");
    if (backup != NULL) {
        sqlite3_backup_step(backup, -1); /* the next call reports its error */
    }
    return (backup != NULL && sqlite3_backup_finish(backup) == SQLITE_OK) ||
           store_fail(results, "make a temporary copy of", err);
}
