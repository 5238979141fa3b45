/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds interference in the stored runs. */
#include "analysis/outcome/interference.h"

#define UNFINISHED_ONE_IN 20 /* requests; a few are in flight at the end of every run */

/* cell, kind, subject, count, runs, seed, text */
static void take_note(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct interference interference = {.kind = interference_find(values[1].text),
                                              .subject = values[2].text,
                                              .text = values[6].text,
                                              .seed = values[5].text,
                                              .requests = values[3].integer};
    if (interference.kind < INTERFERENCE_KIND_COUNT) {
        judging_interference(judging, cell, &interference);
    }
}

static void find_uncounted(struct judging *judging, uint32_t index)
{
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    struct arena *arena = &judging->outcome->arena;
    if (cell->dropped > 0) {
        const char *text = arena_printf(
            arena, "squall left out %lld of %lld requests, which clients dropped at maxConcurrency",
            (long long)cell->dropped, (long long)(cell->dropped + cell->offered));
        judging_interference(judging, index,
                             &(struct interference){.kind = INTERFERENCE_UNSENT_REQUESTS,
                                                    .text = text,
                                                    .requests = cell->dropped});
    }
    if (cell->cut_off > cell->offered / UNFINISHED_ONE_IN) {
        const char *text = arena_printf(
            arena, "squall left out %lld of %lld requests, which were in flight at the end",
            (long long)cell->cut_off, (long long)(cell->cut_off + cell->offered));
        judging_interference(
            judging, index,
            &(struct interference){.kind = INTERFERENCE_UNFINISHED_REQUESTS, .text = text});
    }
}

void judge_interference(struct judging *judging)
{
    /* With min() as the only such aggregate, SQLite takes `text` from the row of that minimum. */
    judging_ask(judging,
                "SELECT r.cell_id, t.kind, t.subject, sum(t.n), count(DISTINCT run_id), "
                "min(r.seed), t.text FROM note t CROSS JOIN run r USING(run_id) GROUP BY 1, 2, 3 "
                "ORDER BY 1, 2, 3",
                take_note);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        find_uncounted(judging, i);
    }
}
