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
    const struct store_value row[] = {as_text(outcome->scenario),  as_text(outcome->file),
                                      as_text(outcome->yaml),      as_text(outcome->seeds),
                                      as_count(outcome->runs_min), as_text(outcome->ended),
                                      as_count(outcome->asked),    as_count(outcome->runs),
                                      as_count(outcome->missing),  as_integer(outcome->status)};
    return store_put(results, "INSERT INTO outcome VALUES(1,?1,?2,?3,?4,?5,?6,?7,?8,?9,?10)", row,
                     ARRAY_COUNT(row), err);
}

static bool write_cells(struct results *results, const struct results_outcome *outcome,
                        struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < outcome->cell_count && is_fine; i++) {
        const struct store_value row[] = {as_integer(i), as_integer(outcome->cell_ids[i]),
                                          as_integer(outcome->cell_statuses[i])};
        is_fine = store_put(results, "INSERT INTO outcome_cell VALUES(?1,?2,?3)", row,
                            ARRAY_COUNT(row), err);
    }
    return is_fine;
}

static bool write_claim(struct results *results, uint32_t ord, const struct results_claim *claim,
                        struct err *err)
{
    const struct store_value row[] = {as_integer(ord),
                                      claim->cell_id != 0 ? as_integer(claim->cell_id)
                                                          : as_text(NULL),
                                      as_text(claim->kind),
                                      as_text(claim->name),
                                      as_text(claim->observed),
                                      as_integer(claim->status),
                                      as_integer(claim->is_expected),
                                      as_optional(claim->line == 0 ? -1 : (int64_t)claim->line),
                                      as_text(claim->message),
                                      as_text(claim->replay)};
    return store_put(results, "INSERT INTO claim VALUES(?1,?2,?3,?4,?5,?6,?7,?8,?9,?10)", row,
                     ARRAY_COUNT(row), err);
}

bool write_no_outcome(struct results *results, struct err *err)
{
    return store_put(results, "DELETE FROM claim", NULL, 0, err) &&
           store_put(results, "DELETE FROM outcome_cell", NULL, 0, err) &&
           store_put(results, "DELETE FROM outcome", NULL, 0, err);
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
