/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A user's SQL statement. It must be read-only and deterministic, and has a step limit. */
#ifndef SQUALL_ANALYSIS_STATEMENT_H
#define SQUALL_ANALYSIS_STATEMENT_H

#include "sim/base/err.h"

#include <sqlite3.h>
#include <stdint.h>

#define STATEMENT_STEPS_MAX 20000000 /* steps of SQLite's virtual machine */

struct statement {
    sqlite3_stmt *handle;
    const char *refusal; /* the forbidden action that it attempted, or NULL */
    uint32_t turns;
    bool is_premature; /* a table or column that it names is not there */
};

/* Sets `err` on failure. Until statement_finish, the connection is reserved for this statement, and
 * the struct must not move. */
[[nodiscard]] bool statement_prepare(struct statement *statement, sqlite3 *connection,
                                     const char *sql, struct err *err);
/* Returns the result of sqlite3_step, or SQLITE_INTERRUPT at the step limit. */
int statement_step(const struct statement *statement);
void statement_finish(struct statement *statement);
/* Validates a statement as far as possible without its tables. */
[[nodiscard]] bool statement_check(const char *sql, struct err *err);

#endif
