/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only failed runs and the first seeds keep their time series. If the headline's run has none, the
 * chart shows another run of its configuration, preferably one that did not recover. */
#include "analysis/evaluate/goodput.h"

#include "analysis/tables/outages.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

struct series {
    int64_t run_id;
    int64_t count; /* of its windows; 0: there is no such run */
    int64_t end_ns;
};

/* The final reads follow the time limit, and are no load. */
static struct series choose_run(const struct outcome_answer *answer, struct query *query,
                                struct outcome_goodput *goodput)
{
    const uint64_t wanted = answer->failure != NULL ? answer->failure->seed
                            : answer->claim != NULL ? answer->claim->seed
                                                    : 0;
    struct series series = {0};
    struct query_rows row = query_select(
        query, goodput->cell,
        "SELECT o.run_id, count(*), max(w.t_ns+w.dur_ns), o.seed FROM (SELECT run_id, seed FROM "
        "run r WHERE cell_id=?1 AND EXISTS(SELECT 1 FROM window WHERE run_id=r.run_id) ORDER BY "
        "seed<>'0x%016" PRIx64 "', verdict='pass' AND NOT metastable, seed LIMIT 1) o CROSS JOIN "
        "window w USING(run_id) WHERE w.t_ns<%" PRId64 " GROUP BY 1",
        wanted, query->asked->cells[goodput->cell].spec->limit_ns);
    while (query_next(&row)) {
        series =
            (struct series){row.values[0].integer, row.values[1].integer, row.values[2].integer};
        goodput->seed = strtoull(row.values[3].text, NULL, 16);
    }
    return series;
}

void goodput_load(struct outcome *outcome, struct query *query)
{
    struct outcome_answer *answer = &outcome->answer;
    struct outcome_goodput *goodput = &answer->goodput;
    goodput->cell = answer->cell != OUTCOME_WHOLE ? answer->cell : 0;
    if (outcome->cells[goodput->cell].offered == 0 ||
        asked_has_episodes(query->asked->cells[0].spec) ||
        outcome_table_of(outcome, &outages_table)->row_count > 0) {
        return;
    }
    const struct series series = choose_run(answer, query, goodput);
    if (series.count < 2) {
        return;
    }
    goodput->step_count =
        series.count < OUTCOME_GOODPUT_STEPS ? (uint32_t)series.count : OUTCOME_GOODPUT_STEPS;
    goodput->step_s = (double)series.end_ns / 1e9 / goodput->step_count;
    struct query_rows row =
        query_select(query, goodput->cell,
                     "SELECT t_ns/1e9, (t_ns+dur_ns)/1e9, ok FROM window WHERE run_id=%" PRId64
                     " AND t_ns<%" PRId64 " AND dur_ns>0",
                     series.run_id, series.end_ns);
    while (query_next(&row)) {
        const double from_s = row.values[0].real;
        const double until_s = row.values[1].real;
        for (uint32_t i = 0; i < goodput->step_count; i++) {
            const double shared_s =
                fmin(until_s, (i + 1) * goodput->step_s) - fmax(from_s, i * goodput->step_s);
            if (shared_s > 1e-9) {
                goodput->per_second[i] +=
                    row.values[2].real * shared_s / (until_s - from_s) / goodput->step_s;
                goodput->peak = fmax(goodput->peak, goodput->per_second[i]);
            }
        }
    }
    const bool is_sweep = outcome->cell_count > 1;
    const bool is_sparse = goodput->peak > 0 && goodput->peak < 0.995;
    const int decimals = is_sparse ? 2 : goodput->peak < 9.95 ? 1 : 0; /* 2 digits */
    answer->rows[TOPIC_GOODPUT] = arena_one_line(
        query->arena,
        arena_printf(query->arena, "up to %.*f/s, over %.4g s of seed %" PRIu64 "%s%s", decimals,
                     goodput->peak, (double)series.end_ns / 1e9, goodput->seed,
                     is_sweep ? " with " : "", is_sweep ? outcome->cells[goodput->cell].name : ""));
}
