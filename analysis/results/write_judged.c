/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the evaluation of a cell's runs: thresholds, and the theoretical values for comparison. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"

bool results_add_threshold(struct results *results, const struct results_threshold *threshold,
                           struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results,
                    "INSERT INTO threshold VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO UPDATE SET "
                    "observed=excluded.observed, ok=excluded.ok, line=excluded.line",
                    err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, threshold->cell_id);
    bind_text(statement, 2, threshold->expression);
    bind_real(statement, 3, threshold->observed);
    bind_optional(statement, 4,
                  threshold->judgement == RESULTS_UNSETTLED ? -1 : (int64_t)threshold->judgement);
    bind_optional(statement, 5, threshold->line == 0 ? -1 : (int64_t)threshold->line);
    return store_finish(results, statement, err);
}

bool results_add_model_value(struct results *results, int64_t cell_id, const char *model,
                             const char *name, double value, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results,
                    "INSERT INTO model_value VALUES(?1,?2,?3,?4) ON CONFLICT DO UPDATE SET "
                    "value=excluded.value",
                    err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, cell_id);
    bind_text(statement, 2, model);
    bind_text(statement, 3, name);
    bind_real(statement, 4, value);
    return store_finish(results, statement, err);
}
