/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SQLite calls an authorizer for each action of a statement while compiling it. Any action not
 * known to be harmless is refused. */
#include "analysis/check/statement.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>

#define TURN_STEPS      1000
#define VALUE_BYTES_MAX (16 << 20)

/* ---------------------------------------------------------------------- what it may do */

/* These are read-only. */
static const struct {
    const char *name;
    bool has_argument; /* with one it does not write either */
} pragmas[] = {
    {"application_id", false},   {"auto_vacuum", false},     {"encoding", false},
    {"foreign_key_check", true}, {"foreign_key_list", true}, {"freelist_count", false},
    {"index_info", true},        {"index_list", true},       {"integrity_check", true},
    {"page_count", false},       {"page_size", false},       {"quick_check", true},
    {"schema_version", false},   {"table_info", true},       {"table_list", true},
    {"user_version", false},
};

static bool is_looking(const char *pragma, const char *argument)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(pragmas); i++) {
        if (sqlite3_stricmp(pragmas[i].name, pragma) == 0) {
            return argument == NULL || pragmas[i].has_argument;
        }
    }
    return false;
}

static bool is_steady(const char *function)
{
    static const char *const others[] = {"random", "randomblob", "load_extension"};
    for (uint32_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (sqlite3_stricmp(others[i], function) == 0) {
            return false;
        }
    }
    return true;
}

static int authorize(void *context, int action, const char *one, const char *other, const char *,
                     const char *)
{
    struct statement *statement = context;
    switch (action) {
    case SQLITE_SELECT:
    case SQLITE_READ:
    case SQLITE_RECURSIVE:
        return SQLITE_OK;
    case SQLITE_FUNCTION:
        if (is_steady(other)) {
            return SQLITE_OK;
        }
        statement->refusal =
            "the statement must not call random(), randomblob() or load_extension()";
        return SQLITE_DENY;
    case SQLITE_PRAGMA:
        if (is_looking(one, other)) {
            return SQLITE_OK;
        }
        statement->refusal = "the statement must be read-only, but this PRAGMA is not";
        return SQLITE_DENY;
    default:
        statement->refusal = "the statement must be read-only";
        return SQLITE_DENY;
    }
}

static int take_turn(void *context)
{
    struct statement *statement = context;
    return ++statement->turns > STATEMENT_STEPS_MAX / TURN_STEPS;
}

/* ---------------------------------------------------------------------- its life */

/* A statement that changes a table which is not there is only known by its first word. */
static bool is_question(const char *sql)
{
    static const char *const words[] = {"select", "with", "values", "pragma"};
    for (;;) {
        sql += strspn(sql, " \t\r\n(");
        if (strncmp(sql, "--", 2) == 0) {
            sql += strcspn(sql, "\n");
        } else if (strncmp(sql, "/*", 2) == 0) {
            const char *end = strstr(sql + 2, "*/");
            sql = end != NULL ? end + 2 : "";
        } else {
            break;
        }
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (sqlite3_strnicmp(sql, words[i], (int)strlen(words[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* Is there another statement? */
static bool has_more(sqlite3 *connection, const char *tail)
{
    sqlite3_stmt *next = NULL;
    tail += strspn(tail, "; \t\r\n");
    const bool is_fine = sqlite3_prepare_v2(connection, tail, -1, &next, NULL) == SQLITE_OK;
    const bool is_any = next != NULL;
    sqlite3_finalize(next);
    return !is_fine || is_any;
}

bool statement_prepare(struct statement *statement, sqlite3 *connection, const char *sql,
                       struct err *err)
{
    *statement = (struct statement){0};
    if (!is_question(sql)) {
        return err_set(err, ERR_INPUT,
                       "the statement must be a SELECT, WITH, VALUES or a read-only PRAGMA");
    }
    sqlite3_limit(connection, SQLITE_LIMIT_LENGTH, VALUE_BYTES_MAX);
    sqlite3_set_authorizer(connection, authorize, statement);
    sqlite3_progress_handler(connection, TURN_STEPS, take_turn, statement);
    const char *tail = "";
    const int code = sqlite3_prepare_v2(connection, sql, -1, &statement->handle, &tail);
    char message[256];
    snprintf(message, sizeof(message), "%s", sqlite3_errmsg(connection));
    const char *refusal = statement->refusal;
    statement->is_premature =
        code == SQLITE_ERROR && refusal == NULL &&
        (strncmp(message, "no such table", 13) == 0 || strncmp(message, "no such column", 14) == 0);
    if (code != SQLITE_OK && !statement->is_premature) {
        return err_set(err, ERR_INPUT, "%s", refusal != NULL ? refusal : message);
    }
    if (has_more(connection, tail)) {
        statement_finish(statement);
        statement->is_premature = false;
        return err_set(err, ERR_INPUT, "only one statement is allowed");
    }
    return code == SQLITE_OK || err_set(err, ERR_INPUT, "%s", message);
}

int statement_step(const struct statement *statement)
{
    return sqlite3_step(statement->handle);
}

void statement_finish(struct statement *statement)
{
    sqlite3_finalize(statement->handle);
    statement->handle = NULL;
}

bool statement_check(const char *sql, struct err *err)
{
    struct statement statement;
    struct err why = {0};
    sqlite3 *connection = NULL;
    if (sqlite3_open_v2(":memory:", &connection, SQLITE_OPEN_READWRITE | SQLITE_OPEN_MEMORY,
                        NULL) != SQLITE_OK) {
        sqlite3_close(connection);
        return err_set(err, ERR_SYSTEM, "SQLite failed to initialize");
    }
    const bool is_one =
        statement_prepare(&statement, connection, sql, &why) || statement.is_premature;
    statement_finish(&statement);
    sqlite3_close(connection);
    return is_one || err_set(err, ERR_INPUT, "%s", why.text);
}
