/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Migrates a results file in one SQLite transaction, so a kill or a full disk leaves the old file.
 * Each table whose definition differs from schema.sql is created again with its old columns. Tables
 * and views that a user has added stay.
 *
 *   format 1   0.1.0. Its run ids are other hashes.
 *   format 2   0.2.0 to 0.9.0, with 43 to 56 tables
 *   format 3   0.10.0 */
#include "sim/migrate/migrate.h"

#include "analysis/results/schema.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/migrate/steps.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool migrate_define(struct results *results, const char *name, int argument_count,
                    void (*call)(sqlite3_context *, int, sqlite3_value **), struct err *err)
{
    return sqlite3_create_function(results->db, name, argument_count,
                                   SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_DIRECTONLY, nullptr,
                                   call, nullptr, nullptr) == SQLITE_OK ||
           store_fail(results, "migrate", err);
}

/* ------------------------------------------------------------------------------------- tables */

static bool add_statement(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    text_add(context, (const char *)sqlite3_column_text(row, 0));
    return true;
}

/* Runs the statements that a query gives as its rows. */
static bool run_generated(struct results *results, const char *query, struct err *err)
{
    struct text statements;
    text_init(&statements);
    const bool is_fine = store_walk(results, query, 0, add_statement, &statements, err) &&
                         store_execute(results, text_of(&statements), "migrate", err);
    text_release(&statements);
    return is_fine;
}

/* today(text): do schema.sql or views.sql contain it? */
static void sql_today(sqlite3_context *context, int, sqlite3_value **values)
{
    const char *text = migrate_text(values[0]);
    sqlite3_result_int(context,
                       strstr(schema_sql, text) != nullptr || strstr(views_sql, text) != nullptr);
}

static bool rebuild_tables(struct results *results, struct err *err)
{
    /* sqlite_schema has a definition as it was written, without IF NOT EXISTS. */
    static const char set_aside[] =
        "SELECT 'DROP VIEW '||name||';' FROM sqlite_schema WHERE type='view' AND "
        "today('EXISTS '||name||' AS') UNION ALL "
        "SELECT printf('ALTER TABLE %s RENAME TO \"old %s\";', name, name) FROM sqlite_schema "
        "WHERE type='table' AND today('EXISTS '||name||'(') AND "
        "NOT today(substr(sql, length('CREATE TABLE '))||';')";
    static const char copy[] =
        "SELECT printf('INSERT INTO %s(%s) SELECT %s FROM \"old %s\"; DROP TABLE \"old %s\";', "
        "name, columns, columns, name, name) FROM (SELECT t.name, group_concat(c.name) AS columns "
        "FROM sqlite_schema t, pragma_table_info('old '||t.name) c WHERE t.type='table' AND "
        "c.name IN (SELECT name FROM pragma_table_info(t.name)) GROUP BY t.name)";
    /* Without the pragma, references from other tables would follow a renamed one. Its indexes do
     * follow it, so the schema runs a second time. */
    return migrate_define(results, "today", 1, sql_today, err) &&
           store_execute(results, "PRAGMA legacy_alter_table=ON", "migrate", err) &&
           run_generated(results, set_aside, err) &&
           store_execute(results, schema_sql, "migrate", err) &&
           run_generated(results, copy, err) && store_execute(results, schema_sql, "migrate", err);
}

/* ------------------------------------------------------------------------------------ run ids */

/* run_id_of(cell_id, seed) */
static void sql_run_id(sqlite3_context *context, int, sqlite3_value **values)
{
    sqlite3_result_int64(context, results_run_id(sqlite3_value_int64(values[0]),
                                                 strtoull(migrate_text(values[1]), nullptr, 16)));
}

/* `run` comes last, because it has the old ids. */
static bool renumber_runs(struct results *results, struct err *err)
{
    static const char updates[] =
        "SELECT printf('UPDATE \"%w\" AS t SET run_id=coalesce((SELECT run_id_of(cell_id, seed) "
        "FROM run WHERE run_id=t.run_id), run_id);', t.name) FROM sqlite_schema t, "
        "pragma_table_info(t.name) c WHERE t.type='table' AND c.name='run_id' "
        "ORDER BY t.name='run'";
    return migrate_define(results, "run_id_of", 2, sql_run_id, err) &&
           run_generated(results, updates, err);
}

/* ------------------------------------------------------------------------------------ the file */

static bool is_empty(struct results *results, int64_t format, int64_t application)
{
    int64_t tables = 0;
    return format == 0 && application == 0 &&
           store_integer(results, "SELECT count(*) FROM sqlite_schema", &tables, nullptr) &&
           tables == 0;
}

/* `format` becomes 0 for an empty file, which only a writer accepts. */
static bool read_format(struct results *results, int64_t *format, struct err *err)
{
    int64_t application = 0;
    if (!store_integer(results, "PRAGMA application_id", &application, err) ||
        !store_integer(results, "PRAGMA user_version", format, err)) {
        return false;
    }
    if (is_empty(results, *format, application)) {
        return results->mode == RESULTS_APPEND ||
               err_input(err, MISTAKE_MISSING_RESULTS, "'%s' is empty: it contains no campaign",
                         results->path);
    }
    if (application != RESULTS_APPLICATION_ID) {
        return err_input(err, MISTAKE_NOT_RESULTS,
                         "'%s' is a SQLite database of another program, not a results file",
                         results->path);
    }
    if (*format > RESULTS_FORMAT) {
        return err_input(err, MISTAKE_NEWER_RESULTS,
                         "'%s' was written by a newer squall (schema %" PRId64
                         "; this version supports up to %d). Upgrade squall",
                         results->path, *format, RESULTS_FORMAT);
    }
    return *format >= 1 ||
           err_input(err, MISTAKE_NOT_RESULTS, "'%s' has the unknown schema version %" PRId64,
                     results->path, *format);
}

/* A write to a damaged file could destroy rows that are still readable. */
static bool check_intact(struct results *results, struct err *err)
{
    int64_t is_damaged = 0;
    return results->is_copy ||
           (store_integer(results, "SELECT quick_check<>'ok' FROM pragma_quick_check(1)",
                          &is_damaged, err) &&
            (is_damaged == 0 ||
             err_input(err, MISTAKE_CORRUPT_RESULTS,
                       "'%s' is corrupt. Keep a copy, then start a new file with --restart",
                       results->path)));
}

static bool run_steps(struct results *results, int64_t format, struct err *err)
{
    if (format == 0) {
        return store_execute(results, schema_sql, "create the tables of", err);
    }
    return check_intact(results, err) && rebuild_tables(results, err) &&
           (format > 1 || renumber_runs(results, err)) && migrate_messages(results, err) &&
           migrate_campaign(results, err);
}

bool migrate_results(struct results *results, struct err *err)
{
    int64_t format = 0;
    if (!read_format(results, &format, err)) {
        return false;
    }
    if (format == RESULTS_FORMAT) {
        return true;
    }
    /* Another process may have migrated the file before this one got its lock or its copy. */
    if ((results->mode == RESULTS_READ && !store_use_copy(results, err)) ||
        !store_begin(results, err) || !read_format(results, &format, err)) {
        return false;
    }
    char pragma[48];
    (void)snprintf(pragma, sizeof(pragma), "PRAGMA user_version=%d", RESULTS_FORMAT);
    return (format == RESULTS_FORMAT ||
            (run_steps(results, format, err) && store_execute(results, views_sql, "write", err) &&
             store_execute(results, pragma, "write", err))) &&
           results_commit(results, err);
}
