/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the outcome of the newest campaign, for SQL users. Also stores its expectations, so that
 * it can be evaluated again without the scenario file. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"
#include "analysis/results/write_plan.h"

static bool write_head(struct results *results, const struct results_outcome *outcome,
                       struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO outcome VALUES(1,?1,?2,?3,?4,?5,?6,?7,?8,?9,?10)", err);
    if (statement == NULL) {
        return false;
    }
    bind_text(statement, 1, outcome->scenario);
    bind_text(statement, 2, outcome->file);
    bind_text(statement, 3, outcome->yaml);
    bind_text(statement, 4, outcome->seeds);
    bind_count(statement, 5, outcome->runs_min);
    bind_text(statement, 6, outcome->ended);
    bind_count(statement, 7, outcome->asked);
    bind_count(statement, 8, outcome->runs);
    bind_count(statement, 9, outcome->missing);
    bind_integer(statement, 10, outcome->status);
    return store_finish(results, statement, err);
}

static bool write_cells(struct results *results, const struct results_outcome *outcome,
                        struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < outcome->cell_count && is_fine; i++) {
        sqlite3_stmt *statement =
            store_write(results, "INSERT INTO outcome_cell VALUES(?1,?2,?3)", err);
        if (statement == NULL) {
            return false;
        }
        bind_integer(statement, 1, i);
        bind_integer(statement, 2, outcome->cell_ids[i]);
        bind_integer(statement, 3, outcome->cell_statuses[i]);
        is_fine = store_finish(results, statement, err);
    }
    return is_fine;
}

static bool write_claim(struct results *results, uint32_t ord, const struct results_claim *claim,
                        struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO claim VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10)", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, ord);
    if (claim->cell_id != 0) {
        bind_integer(statement, 2, claim->cell_id);
    }
    bind_text(statement, 3, claim->kind);
    bind_text(statement, 4, claim->name);
    bind_text(statement, 5, claim->observed);
    bind_integer(statement, 6, claim->status);
    bind_integer(statement, 7, claim->is_expected);
    bind_optional(statement, 8, claim->line == 0 ? -1 : (int64_t)claim->line);
    bind_text(statement, 9, claim->message);
    bind_text(statement, 10, claim->replay);
    return store_finish(results, statement, err);
}

bool write_no_outcome(struct results *results, struct err *err)
{
    static const char *const sql[] = {"DELETE FROM claim", "DELETE FROM outcome_cell",
                                      "DELETE FROM outcome"};
    for (uint32_t i = 0; i < sizeof(sql) / sizeof(sql[0]); i++) {
        sqlite3_stmt *statement = store_write(results, sql[i], err);
        if (statement == NULL || !store_finish(results, statement, err)) {
            return false;
        }
    }
    return true;
}

bool results_set_outcome(struct results *results, const struct results_outcome *outcome,
                         struct err *err)
{
    bool is_fine = write_no_outcome(results, err) && write_head(results, outcome, err) &&
                   write_cells(results, outcome, err);
    for (uint32_t i = 0; i < outcome->claim_count && is_fine; i++) {
        is_fine = write_claim(results, i, &outcome->claims[i], err);
    }
    return is_fine;
}
