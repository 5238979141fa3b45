/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The id of a set is a hash of its rows, so it is the same in every results file. */
#include "analysis/results/input_rows.h"

#include "analysis/results/store.h"
#include "analysis/results/recount.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *const kinds[] = {"file", "listing", "python-modules"};
static_assert(ARRAY_COUNT(kinds) == SQ_INPUT_COUNT, "one word for each kind");

enum sq_input input_rows_kind(const char *word)
{
    for (uint32_t i = 0; i < SQ_INPUT_COUNT; i++) {
        if (strcmp(word, kinds[i]) == 0) {
            return (enum sq_input)i;
        }
    }
    return SQ_INPUT_FILE;
}

static bool add_set(struct results *results, int64_t set_id, const struct run_result *result,
                    struct err *err)
{
    struct result_input input;
    bool is_fine = true;
    for (uint32_t at = 0; is_fine && result_next_input(result, &at, &input);) {
        const struct store_value row[] = {as_integer(set_id), as_text(kinds[input.kind]),
                                          as_text(input.path), as_integer((int64_t)input.state)};
        is_fine =
            store_put(results, "INSERT INTO input VALUES(?1,?2,?3,?4)", row, ARRAY_COUNT(row), err);
    }
    return is_fine;
}

bool input_rows_add(struct results *results, int64_t run_id, const struct run_result *result,
                    struct err *err)
{
    if (result->inputs.count == 0) {
        return true;
    }
    const int64_t set_id = (int64_t)(hash_bytes(result->inputs.items, result->inputs.count) >> 1);
    char sql[96];
    int64_t is_known = 0;
    (void)snprintf(sql, sizeof(sql), "SELECT EXISTS(SELECT 1 FROM input WHERE set_id=%" PRId64 ")",
                   set_id);
    if (!store_integer(results, sql, &is_known, err) ||
        (is_known == 0 && !add_set(results, set_id, result, err))) {
        return false;
    }
    const struct store_value row[] = {as_integer(run_id), as_integer(set_id)};
    return store_put(results, "INSERT INTO run_input VALUES(?1,?2)", row, ARRAY_COUNT(row), err);
}

struct testing {
    const struct input_test *test;
    struct text stale;  /* ",ID" for each set with a changed input */
    int64_t last_stale; /* -1: none */
};

/* set_id, kind, path, state; by set */
static bool test_row(struct results *, void *context, sqlite3_stmt *row, struct err *)
{
    struct testing *testing = context;
    const int64_t set_id = sqlite3_column_int64(row, 0);
    struct result_input input = {.kind = input_rows_kind((const char *)sqlite3_column_text(row, 1)),
                                 .path = (const char *)sqlite3_column_text(row, 2),
                                 .state = (uint64_t)sqlite3_column_int64(row, 3)};
    if (set_id != testing->last_stale &&
        testing->test->has_changed(testing->test->context, &input)) {
        text_printf(&testing->stale, ",%" PRId64, set_id);
        testing->last_stale = set_id;
    }
    return true;
}

bool input_rows_test(struct results *results, int64_t run_id, const struct input_test *test,
                     bool *has_changed, struct err *err)
{
    struct testing testing = {.test = test, .last_stale = -1};
    text_init(&testing.stale);
    const bool is_fine =
        store_walk(results,
                   "SELECT set_id, kind, path, state FROM input JOIN run_input USING(set_id) "
                   "WHERE run_id=?1",
                   run_id, test_row, &testing, err);
    *has_changed = testing.last_stale >= 0;
    text_release(&testing.stale);
    return is_fine;
}

bool input_rows_drop_runs(struct results *results, int64_t cell_id, const char *runs,
                          struct err *err)
{
    static const char *const sums[] = {"check_count", "probe", "call_count"};
    struct text sql;
    text_init(&sql);
    text_add(&sql, "DELETE FROM main.input WHERE set_id NOT IN (SELECT set_id FROM "
                   "main.run_input);");
    for (uint32_t i = 0; i < ARRAY_COUNT(sums); i++) {
        text_printf(&sql,
                    "DELETE FROM main.%1$s WHERE cell_id=%2$" PRId64
                    " AND NOT EXISTS (SELECT 1 FROM main.run WHERE cell_id=%2$" PRId64 ");",
                    sums[i], cell_id);
    }
    const bool is_fine = store_begin(results, err) && recount_drop(results, cell_id, runs, err) &&
                         store_execute(results, text_of(&sql), "write", err);
    text_release(&sql);
    return is_fine;
}

bool input_rows_drop(struct results *results, int64_t cell_id, const struct input_test *test,
                     bool needs_inputs, uint64_t *dropped, struct err *err)
{
    struct testing testing = {.test = test, .last_stale = -1};
    struct text runs;
    struct text counting;
    int64_t has_inputs = 0;
    int64_t count = 0;
    text_init(&testing.stale);
    text_init(&runs);
    text_init(&counting);
    bool is_fine = store_integer(results, "SELECT EXISTS(SELECT 1 FROM input)", &has_inputs, err);
    if (is_fine && (has_inputs != 0 || needs_inputs)) {
        is_fine = store_walk(results,
                             "SELECT set_id, kind, path, state FROM input WHERE set_id IN (SELECT "
                             "set_id FROM run JOIN run_input USING(run_id) WHERE cell_id=?1) "
                             "ORDER BY set_id",
                             cell_id, test_row, &testing, err);
        text_printf(&runs,
                    "SELECT run_id FROM run LEFT JOIN run_input USING(run_id) WHERE "
                    "cell_id=%" PRId64 " AND (set_id IN (-1%s) OR (%d AND verdict='error'))",
                    cell_id, text_of(&testing.stale), needs_inputs);
        text_printf(&counting, "SELECT count(*) FROM (%s)", text_of(&runs));
        is_fine = is_fine && store_integer(results, text_of(&counting), &count, err) &&
                  (count == 0 || input_rows_drop_runs(results, cell_id, text_of(&runs), err));
    }
    *dropped = (uint64_t)count;
    text_release(&counting);
    text_release(&runs);
    text_release(&testing.stale);
    return is_fine;
}

/* ---------------------------------------------------------------------------------------- merge */

#define STARTED(FILE, RUN)                                                                         \
    "ifnull((SELECT h.started_at FROM " FILE ".run_cost k JOIN " FILE ".shard h USING(shard_id) "  \
    "WHERE k.run_id=" RUN ".run_id), '')"

static const char conflicts_sql[] =
    "INSERT INTO temp.conflict SELECT m.cell_id, m.run_id, o.run_id, " STARTED("other", "o") //
    "<" STARTED("main", "m")                                                                 //
    " FROM other.run_input b CROSS JOIN other.run o ON o.run_id=b.run_id JOIN main.run m ON "
    "m.cell_id=o.cell_id AND m.seed=o.seed JOIN main.run_input a ON a.run_id=m.run_id WHERE "
    "m.trace_hash<>o.trace_hash AND EXISTS (SELECT 1 FROM main.input x JOIN other.input y "
    "USING(kind, path) WHERE x.set_id=a.set_id AND y.set_id=b.set_id AND x.state<>y.state)";

#define RANK(RUN) "CASE " RUN ".verdict WHEN 'pass' THEN 0 WHEN 'unknown' THEN 1 ELSE 2 END"

/* The recording of CPU time is an input too. Both samples are valid, so no failure may be lost. */
static const char samples_sql[] =
    "INSERT INTO temp.conflict SELECT m.cell_id, m.run_id, o.run_id, " RANK("o") "<=" RANK("m") //
    " FROM other.run o JOIN main.run m ON m.cell_id=o.cell_id AND m.seed=o.seed LEFT JOIN "
    "main.run_recording a ON a.run_id=m.run_id LEFT JOIN other.run_recording b ON "
    "b.run_id=o.run_id WHERE a.recording IS NOT b.recording AND o.run_id NOT IN (SELECT there FROM "
    "temp.conflict)";

static bool find_conflicts(struct results *results, struct err *err)
{
    return store_execute(results, conflicts_sql, "write", err) &&
           store_execute(results, samples_sql, "write", err) &&
           store_execute(results,
                         "INSERT INTO temp.outdated SELECT there FROM temp.conflict WHERE is_older",
                         "write", err);
}

static const char other_cpus_sql[] =
    "SELECT count(*) FROM temp.conflict JOIN main.run_input a ON a.run_id=here JOIN "
    "other.run_input b ON b.run_id=there JOIN main.input x ON x.set_id=a.set_id JOIN other.input y "
    "ON y.set_id=b.set_id AND y.path=x.path WHERE x.path='" INPUT_CPU_FEATURES
    "' AND x.state<>y.state";

bool input_rows_merge(struct results *results, uint64_t *of_other_cpus, struct err *err)
{
    int64_t count = 0;
    if (!store_execute(results,
                       "CREATE TEMP TABLE IF NOT EXISTS conflict(cell_id, here, there, is_older);"
                       "CREATE TEMP TABLE IF NOT EXISTS outdated(run_id INTEGER PRIMARY KEY);"
                       "DELETE FROM temp.conflict; DELETE FROM temp.outdated",
                       "write", err)) {
        return false;
    }
    bool is_fine =
        find_conflicts(results, err) && store_integer(results, other_cpus_sql, &count, err);
    *of_other_cpus = (uint64_t)count;
    for (int64_t cell_id = 0; is_fine;) {
        char sql[128];
        (void)snprintf(sql, sizeof(sql),
                       "SELECT ifnull(min(cell_id), 0) FROM temp.conflict WHERE NOT is_older AND "
                       "cell_id>%" PRId64,
                       cell_id);
        is_fine = store_integer(results, sql, &cell_id, err);
        if (!is_fine || cell_id == 0) {
            break;
        }
        (void)snprintf(sql, sizeof(sql),
                       "SELECT here FROM temp.conflict WHERE NOT is_older AND cell_id=%" PRId64,
                       cell_id);
        is_fine = input_rows_drop_runs(results, cell_id, sql, err);
    }
    return is_fine &&
           store_execute(results, "INSERT OR IGNORE INTO main.input SELECT * FROM other.input",
                         "write", err);
}
