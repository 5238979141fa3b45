/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the evaluation of a cell's runs: thresholds, and the theoretical values for comparison. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"

bool results_add_threshold(struct results *results, const struct results_threshold *threshold,
                           struct err *err)
{
    const struct store_value row[] = {
        as_integer(threshold->cell_id), as_text(threshold->expression),
        as_real(threshold->observed),
        as_optional(threshold->judgement == RESULTS_UNSETTLED ? -1 : (int64_t)threshold->judgement),
        as_optional(threshold->line == 0 ? -1 : (int64_t)threshold->line)};
    return store_put(results,
                     "INSERT INTO threshold VALUES(?1,?2,?3,?4,?5) ON CONFLICT DO UPDATE SET "
                     "observed=excluded.observed, ok=excluded.ok, line=excluded.line",
                     row, ARRAY_COUNT(row), err);
}

bool results_add_model_value(struct results *results, int64_t cell_id, const char *model,
                             const char *name, double value, struct err *err)
{
    const struct store_value row[] = {as_integer(cell_id), as_text(model), as_text(name),
                                      as_real(value)};
    return store_put(results,
                     "INSERT INTO model_value VALUES(?1,?2,?3,?4) ON CONFLICT DO UPDATE SET "
                     "value=excluded.value",
                     row, ARRAY_COUNT(row), err);
}
