/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the stored cell that has the runs a campaign is about to make. Its rows then get that
 * campaign's text, label and build, so reports show each cell once, with its current description.
 * Evaluations based on an older text, such as thresholds, are deleted. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_plan.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static bool has_line(const char *lines, const char *line, size_t length)
{
    while (*lines != '\0' && strncmp(lines, line, length) != 0) {
        lines += strcspn(lines, "\n") + 1;
    }
    return *lines != '\0';
}

/* Some metrics are stored whether a threshold asks for them or not: do all runs have this one? */
static bool has_metric(struct results *results, int64_t cell_id, const char *name, int length)
{
    sqlite3_stmt *statement = store_prepare(
        results,
        "SELECT 1 FROM run r WHERE r.cell_id=?1 AND r.verdict<>'error' AND NOT EXISTS (SELECT 1 "
        "FROM metric m WHERE m.run_id=r.run_id AND m.name=?2)",
        NULL);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    sqlite3_bind_text(statement, 2, name, length, SQLITE_TRANSIENT);
    const bool has = sqlite3_step(statement) == SQLITE_DONE;
    sqlite3_reset(statement);
    return has;
}

/* Have the runs of the cell all that is asked for? `kept`: what thresholds have asked for before.
 */
static bool has_all(struct results *results, int64_t cell_id, const char *kept, const char *asks)
{
    for (const char *line = asks; *line != '\0';) {
        const size_t length = strcspn(line, "\n");
        if (!has_line(kept, line, length + 1) && !has_metric(results, cell_id, line, (int)length)) {
            return false;
        }
        line += length + 1;
    }
    return true;
}

bool results_find_cell(struct results *results, const struct results_identity *identity,
                       struct results_found *found, struct err *err)
{
    ASSERT(identity->engine > 0);
    sqlite3_stmt *statement = store_prepare(
        results,
        "SELECT i.cell_id, c.scenario_id, c.build_id, i.asks, b.version FROM cell_identity i "
        "JOIN cell c USING(cell_id) JOIN build b USING(build_id) "
        "WHERE i.spec=?1 AND i.code=?2 AND i.engine=?3 AND i.variant=?4 AND i.judge=?5 "
        "ORDER BY (SELECT count(*) FROM run r WHERE r.cell_id=i.cell_id) DESC, i.cell_id",
        err);
    if (statement == NULL) {
        return false;
    }
    *found = (struct results_found){0};
    bind_text(statement, 1, identity->spec);
    bind_text(statement, 2, identity->code);
    bind_integer(statement, 3, identity->engine);
    bind_text(statement, 4, identity->variant);
    bind_integer(statement, 5, identity->judge);
    int rc;
    while ((rc = sqlite3_step(statement)) == SQLITE_ROW && found->cell_id == 0) {
        const int64_t cell_id = sqlite3_column_int64(statement, 0);
        const char *kept = (const char *)sqlite3_column_text(statement, 3);
        if (has_all(results, cell_id, kept, identity->asks)) {
            found->cell_id = cell_id;
            found->scenario_id = sqlite3_column_int64(statement, 1);
            found->build_id = sqlite3_column_int64(statement, 2);
            snprintf(found->version, sizeof(found->version), "%s",
                     (const char *)sqlite3_column_text(statement, 4));
        }
    }
    const bool is_fine = rc == SQLITE_ROW || rc == SQLITE_DONE || store_fail(results, "read", err);
    sqlite3_reset(statement);
    return is_fine;
}

/* An id that no cell has: that of a cell whose runs were given up is taken. */
static bool find_id(struct results *results, const struct results_identity *identity,
                    int64_t *cell_id, struct err *err)
{
    int64_t is_taken = 1;
    for (int64_t attempt = 0; is_taken != 0; attempt++) {
        char sql[96];
        *cell_id = write_cell_id(identity, attempt);
        snprintf(sql, sizeof(sql), "SELECT count(*) FROM cell WHERE cell_id=%" PRId64, *cell_id);
        if (!store_integer(results, sql, &is_taken, err)) {
            return false;
        }
    }
    return true;
}

bool results_identify_cell(struct results *results, int64_t cell_id,
                           const struct results_identity *identity, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id),        as_text(identity->spec),
                                      as_text(identity->code),    as_integer(identity->engine),
                                      as_text(identity->variant), as_text(identity->asks),
                                      as_integer(identity->judge)};
    return store_put(results,
                     "INSERT INTO cell_identity VALUES(?1,?2,?3,?4,?5,?6,?7) ON CONFLICT DO UPDATE "
                     "SET spec=excluded.spec",
                     row, ARRAY_COUNT(row), err);
}

/* Deletes the rows that an earlier version of the scenario derived from the runs. */
static bool forget_judgement(struct results *results, int64_t cell_id, struct err *err)
{
    char sql[320];
    snprintf(sql, sizeof(sql),
             "DELETE FROM threshold WHERE cell_id=%" PRId64 "; DELETE FROM model_value WHERE "
             "cell_id=%" PRId64 "; DELETE FROM fleet_service WHERE cell_id=%" PRId64
             "; DELETE FROM fleet_estimator WHERE cell_id=%" PRId64
             "; DELETE FROM cell_param WHERE cell_id=%" PRId64,
             cell_id, cell_id, cell_id, cell_id, cell_id);
    return store_begin(results, err) && store_execute(results, sql, "write", err);
}

bool results_place_cell(struct results *results, const struct results_cell *cell,
                        const struct results_identity *identity, const struct results_found *found,
                        int64_t *cell_id, struct err *err)
{
    *cell_id = found->cell_id;
    if (*cell_id == 0) {
        return find_id(results, identity, cell_id, err) &&
               write_cell(results, *cell_id, cell, err) &&
               results_identify_cell(results, *cell_id, identity, err);
    }
    if (found->scenario_id == cell->scenario_id && found->build_id == cell->build_id) {
        return true;
    }
    return (found->scenario_id == cell->scenario_id || forget_judgement(results, *cell_id, err)) &&
           write_cell(results, *cell_id, cell, err);
}

bool results_forget_empty(struct results *results, struct err *err)
{
#define EMPTY                                                                                      \
    "(SELECT i.cell_id FROM cell_identity i WHERE i.engine=0 AND NOT EXISTS (SELECT 1 FROM run r " \
    "WHERE r.cell_id=i.cell_id))"
    static const char sql[] = "DELETE FROM cell_param WHERE cell_id IN " EMPTY
                              "; DELETE FROM cell WHERE cell_id IN " EMPTY;
#undef EMPTY
    return store_begin(results, err) && store_delete(results, sql, err);
}

bool results_forget_unused(struct results *results, int64_t scenario_id, int64_t build_id,
                           struct err *err)
{
    char sql[400];
    snprintf(sql, sizeof(sql),
             "DELETE FROM scenario WHERE scenario_id<>%" PRId64
             " AND scenario_id NOT IN (SELECT scenario_id FROM cell UNION SELECT scenario_id FROM "
             "experiment); DELETE FROM build WHERE build_id<>%" PRId64
             " AND build_id NOT IN (SELECT build_id FROM cell UNION SELECT build_id FROM "
             "experiment)",
             scenario_id, build_id);
    return store_begin(results, err) && store_execute(results, sql, "write", err);
}

bool results_keep_asks(struct results *results, int64_t cell_id, const char *asks, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id), as_text(asks)};
    return store_put(results, "UPDATE cell_identity SET asks=?2 WHERE cell_id=?1 AND asks<>?2", row,
                     ARRAY_COUNT(row), err);
}

bool results_give_up_cell(struct results *results, int64_t cell_id, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id)};
    return store_put(results, "UPDATE cell_identity SET engine=0 WHERE cell_id=?1", row,
                     ARRAY_COUNT(row), err);
}
