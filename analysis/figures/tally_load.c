/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/tally_load.h"

#include "analysis/results/cursor.h"
#include "sim/base/base.h"

bool tally_load(struct results *results, int64_t cell_id, struct tally *tally, struct err *err)
{
    static const char sql[] =
        "SELECT m.verdict, d.outcome, count(*) FROM run r LEFT JOIN metastability m USING(run_id) "
        "LEFT JOIN arm d ON d.run_id=r.run_id AND d.arm='doubled' "
        "WHERE r.cell_id=CAST(?1 AS INTEGER) GROUP BY 1, 2";
    ASSERT(tally != NULL);
    struct results_cursor row = results_select(results, sql, cell_id, NULL, err);
    while (results_next(&row)) {
        tally_add(tally, row.values[0].text, row.values[1].text, (uint64_t)row.values[2].integer);
    }
    return row.is_fine;
}
