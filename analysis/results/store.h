/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of an open results file: its connection, errors and statements. Code outside
 * this directory includes results.h. A writer lists the values of its statement's parameters:
 *
 *     const struct store_value row[] = {as_integer(run_id), as_text(digest)};
 *     return store_put(results, "INSERT INTO recheck VALUES(?1,?2)", row, ARRAY_COUNT(row), err);
 */
#ifndef SQUALL_ANALYSIS_RESULTS_STORE_H
#define SQUALL_ANALYSIS_RESULTS_STORE_H

#include "analysis/results/results.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

#include <sqlite3.h>

#define PENDING_CELLS_MAX 4096

struct pending_cell; /* sums.c */

struct store_statement {
    const char *sql;
    sqlite3_stmt *statement;
};

/* A cached statement of results_query, likely to be reused, for example for the next cell. */
struct store_question {
    char *sql;
    sqlite3_stmt *statement;
    bool is_open;   /* the query is running */
    bool has_texts; /* numbers are also returned as text */
};

#define QUESTIONS_KEPT 16

#define METRICS_AT_ONCE 12

struct store_metric {
    const char *name;
    double value;
};

struct results {
    sqlite3 *db;
    char *path;
    enum results_mode mode;
    struct vec statements; /* struct store_statement, prepared when first needed */
    struct store_question questions[QUESTIONS_KEPT];
    uint32_t next_question;                        /* the cache slot to replace next */
    struct map cell_of;                            /* cell_id -> index in cells */
    struct pending_cell *cells[PENDING_CELLS_MAX]; /* sums that are not yet in the file */
    uint32_t cell_count;
    struct store_metric metrics[METRICS_AT_ONCE]; /* of the run that is being written */
    uint32_t metric_count;
    struct map known; /* run ids by 64: a bit for each run that the file has */
    uint32_t commit_every;
    uint32_t runs_since_commit;
    bool (*on_lock)(uint64_t times); /* called when the file is locked, or NULL */
    uint64_t locked;                 /* number of calls to on_lock */
    bool is_hasty;                   /* do not wait for a lock */
    bool is_copy;                    /* see store_use_copy */
    bool in_transaction;
    bool is_broken;
    bool is_choosing; /* writes go to temporary tables (choose.c) */
};

/* Reports the connection's last error and returns false. After a failed write, the handle refuses
 * further writes. */
bool store_fail(struct results *results, const char *what, struct err *err);
/* Begins a transaction unless there is one. */
[[nodiscard]] bool store_begin(struct results *results, struct err *err);
/* Runs any number of statements that give no rows. */
[[nodiscard]] bool store_execute(struct results *results, const char *sql, const char *what,
                                 struct err *err);
/* First column of the first row; 0 when there is none. */
[[nodiscard]] bool store_integer(struct results *results, const char *sql, int64_t *value,
                                 struct err *err);
/* Runs DELETE statements, which cascade to the referring rows. Foreign keys are enforced nowhere
 * else: rows are written after the rows they refer to, and checking each would cost as much as
 * writing it. */
[[nodiscard]] bool store_delete(struct results *results, const char *sql, struct err *err);
/* Steps through a SELECT with ?1, if it has one; on_row may stop it by returning false, which is an
 * error. */
[[nodiscard]] bool store_walk(struct results *results, const char *sql, int64_t parameter,
                              bool (*on_row)(struct results *results, void *context,
                                             sqlite3_stmt *row, struct err *err),
                              void *context, struct err *err);
/* Copies another connection's database into the empty `schema`. */
[[nodiscard]] bool store_copy(struct results *results, const char *schema, sqlite3 *from,
                              struct err *err);
/* Lets a reader continue with a temporary copy of its file, which may be changed. */
[[nodiscard]] bool store_use_copy(struct results *results, struct err *err);

/* Releases the cached queries. Call it before closing the connection. */
void store_forget_questions(struct results *results);

/* `sql` must be a literal: its statement is kept by its address. NULL: err is set. */
[[nodiscard]] sqlite3_stmt *store_prepare(struct results *results, const char *sql,
                                          struct err *err);
/* Runs a statement that gives no rows, and makes it ready for the next time. */
[[nodiscard]] bool store_finish(struct results *results, sqlite3_stmt *statement, struct err *err);

void bind_text(sqlite3_stmt *statement, int index, const char *text); /* NULL becomes NULL */
void bind_integer(sqlite3_stmt *statement, int index, int64_t value);

/* The value of a parameter. A zeroed value is NULL. */
struct store_value {
    enum { STORE_NULL, STORE_INTEGER, STORE_REAL, STORE_TEXT, STORE_BLOB } type;
    union {
        int64_t integer;
        double real;
        const char *text;
        const struct vec *bytes;
    };
};
struct store_value as_text(const char *text); /* NULL becomes NULL */
struct store_value as_integer(int64_t value);
/* Values beyond 63 bits are clamped to the maximum, because SQLite's integers are signed. */
struct store_value as_count(uint64_t value);
struct store_value as_optional(int64_t value); /* < 0 becomes NULL */
struct store_value as_real(double value);      /* NaN becomes NULL */
/* Runs a statement that writes, in a transaction. `sql` must be a literal with `count` parameters.
 */
[[nodiscard]] bool store_put(struct results *results, const char *sql,
                             const struct store_value *values, uint32_t count, struct err *err);

/* "0x" and 16 hexadecimal digits, as seeds are written; returns `out`. */
const char *store_hex(uint64_t value, char out[19]);

#endif
