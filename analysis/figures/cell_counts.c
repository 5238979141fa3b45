/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sums up the runs and requests of each cell. */
#include "analysis/check/write_counts.h"
#include "analysis/figures/loading.h"
#include "analysis/figures/threshold_data.h"
#include "analysis/measure/exits.h"
#include "analysis/outcome/outcome.h"
#include "sim/spec/check_kind.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* cell, verdict, digest, offered, attempts, ok, up_ns, measured_ns, recovery_ns, has a fault,
 * recovery unknown */
static void take_run(struct loading *loading, uint32_t index, const struct results_row *row)
{
    struct outcome_cell *cell = &loading->outcome_cells[index];
    struct cell_figures *sums = &loading->cells[index];
    const struct results_value *values = row->values;
    const char *verdict = values[1].text;
    int64_t *const counts[VERDICT_COUNT] = {&cell->pass, &cell->fail, &cell->unknown, &cell->error};
    uint32_t kind = 0;
    while (kind + 1 < VERDICT_COUNT && strcmp(verdict, verdict_name(kind)) != 0) {
        kind++;
    }
    ++*counts[kind];
    cell->runs++;
    cell->offered += values[3].integer;
    cell->attempts += values[4].integer;
    cell->ok += values[5].integer;
    cell->struck += values[9].integer;
    cell->unclear += values[10].integer;
    if (values[8].type != RESULTS_NULL) {
        cell->recovered += values[9].integer;
        cell->recovery_s_max = fmax(cell->recovery_s_max, values[8].real / 1e9);
        sums->recovery_ns += values[8].real;
        sums->recoveries++;
    }
    share_add(&sums->down, values[7].real - values[6].real, values[7].real);
    share_add(&sums->unanswered, values[3].real - values[5].real, values[3].real);
    if (kind != VERDICT_ERROR) {
        const uint64_t digest = strtoull(values[2].text, NULL, 16);
        vec_append(&sums->digests, &digest);
    }
}

/* The rest of a share that was not there, with its interval. */
static struct outcome_range rest_of(const struct share *missing)
{
    const struct share_interval interval = share_interval_of(missing, .95);
    return (struct outcome_range){.value = 1 - interval.estimate,
                                  .low = 1 - interval.high,
                                  .high = 1 - interval.low,
                                  .is_bound = interval.is_bound};
}

static void load_unanswered(struct loading *loading)
{
    struct query_rows row =
        query_select(loading->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, u.status, sum(u.n) FROM unanswered u CROSS JOIN run r "
                     "USING(run_id) GROUP BY r.cell_id, u.status");
    while (query_next(&row)) {
        for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
            if (strcmp(row.values[1].text, status_failure_name(i)) == 0) {
                loading->outcome_cells[row.cell].unanswered[i] = row.values[2].integer;
            }
        }
    }
    /* Their names lie side by side, so each run is asked once; of others there are few. */
    row = query_select(loading->query, OUTCOME_WHOLE,
                       "SELECT r.cell_id, sum(m.value*(m.name='cut_off')), "
                       "sum(m.value*(m.name='dropped')), sum(m.value*(m.name='conflicts')), "
                       "sum(m.value*(m.name='gone')), sum(m.value*(m.name='" RESULT_GAPS
                       "')) FROM run r JOIN metric m ON m.run_id=r.run_id AND "
                       "m.name BETWEEN 'conflicts' AND 'gone' GROUP BY r.cell_id");
    while (query_next(&row)) {
        loading->outcome_cells[row.cell].cut_off = row.values[1].integer;
        loading->outcome_cells[row.cell].dropped = row.values[2].integer;
        loading->outcome_cells[row.cell].conflicts = row.values[3].integer;
        loading->outcome_cells[row.cell].gone = row.values[4].integer;
        loading->cells[row.cell].has_died |= row.values[4].integer > 0;
        loading->cells[row.cell].gaps_ns = row.values[5].real;
    }
}

#define SUM_OF(metric) "sum(m.value*(m.name='" metric "')), "

static void load_writes(struct loading *loading)
{
    static const char sums[] = SUM_OF(WRITES_METRIC_ACKNOWLEDGED) SUM_OF(WRITES_METRIC_KEPT)
        SUM_OF(WRITES_METRIC_LOST) SUM_OF(WRITES_METRIC_MISSED) SUM_OF(WRITES_METRIC_OVERWRITTEN)
            SUM_OF(WRITES_METRIC_UNREAD) SUM_OF(WRITES_METRIC_EMPTIED);
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, %s sum(m.name='" WRITES_METRIC_CORRUPT "') FROM run r CROSS JOIN "
        "metric m ON m.run_id=r.run_id AND m.name GLOB 'writes.*' GROUP BY 1",
        sums);
    while (query_next(&row)) {
        struct outcome_writes *writes = &loading->outcome_cells[row.cell].writes;
        *writes = (struct outcome_writes){.acknowledged = row.values[1].integer,
                                          .kept = row.values[2].integer,
                                          .lost = row.values[3].integer,
                                          .missed = row.values[4].integer,
                                          .overwritten = row.values[5].integer,
                                          .unread = row.values[6].integer,
                                          .emptied_runs = row.values[7].integer,
                                          .corrupt_runs = row.values[8].integer};
        writes->unconfirmed = writes->acknowledged - writes->kept - writes->lost - writes->missed -
                              writes->overwritten;
    }
}

static void load_nodes(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, m.value, coalesce(d.value, 0), count(*) FROM run r CROSS JOIN metric m "
        "ON m.run_id=r.run_id AND m.name='" EXITS_METRIC_NODES "' LEFT JOIN metric d ON "
        "d.run_id=r.run_id AND d.name='" EXITS_METRIC_DOWN "' GROUP BY 1, 3, 2 ORDER BY 1, 3, 2");
    while (query_next(&row)) {
        struct outcome_nodes *nodes = &loading->outcome_cells[row.cell].nodes;
        nodes->count = row.values[1].integer;
        nodes->up = nodes->count - row.values[2].integer;
        nodes->down_runs += nodes->up < nodes->count ? row.values[3].integer : 0;
    }
    row = query_select(loading->query, OUTCOME_WHOLE,
                       "SELECT DISTINCT r.cell_id, v.invariant FROM violation v CROSS JOIN run r "
                       "USING(run_id)");
    while (query_next(&row)) {
        loading->cells[row.cell].has_died |= check_has(row.values[1].text, CHECK_DEATH);
    }
}

static void load_starvation(struct loading *loading)
{
    struct query_rows row =
        query_select(loading->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, max(m.value)/1e9 FROM run r CROSS JOIN metric m ON "
                     "m.run_id=r.run_id AND m.name='host.starved_ns all' GROUP BY 1");
    while (query_next(&row)) {
        loading->cells[row.cell].starved_s = row.values[1].real;
    }
}

/* Runs that were asked for, are needed, and are not there. */
static void count_seeds(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    struct outcome *outcome = loading->outcome;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        struct outcome_cell *cell = &loading->outcome_cells[i];
        const uint64_t there = (uint64_t)cell->runs + cell->spared;
        const bool is_enough =
            asked->runs_min > 0 && (uint64_t)(cell->runs - cell->inconclusive) >= asked->runs_min;
        cell->missing = there < cell->asked ? cell->asked - there : 0;
        outcome->asked += cell->asked;
        outcome->spared += cell->spared;
        outcome->missing += cell->missing;
        outcome->needed += is_enough ? 0 : cell->missing;
        outcome->runs += cell->runs;
        outcome->failing += cell->runs - cell->pass;
    }
}

static double percentile_s(const struct threshold_data *data, uint32_t percent)
{
    const struct threshold limit = {.metric = THRESHOLD_LATENCY,
                                    .aggregation = THRESHOLD_PERCENTILE,
                                    .percentile_milli = 1000 * percent};
    return threshold_judge(&limit, data).observed / 1e9;
}

static void load_latencies(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->asked->cell_count && loading->query->is_fine; i++) {
        struct threshold_data data;
        threshold_data_init(&data);
        loading->query->is_fine = threshold_data_load_times(
            &data, loading->query->results, loading->asked->cells[i].id, loading->query->err);
        loading->outcome_cells[i].median_s = percentile_s(&data, 50);
        loading->outcome_cells[i].p99_s = percentile_s(&data, 99);
        threshold_data_release(&data);
    }
}

void load_cells(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        loading->outcome_cells[i] = (struct outcome_cell){
            .id = asked->cells[i].id,
            .label = asked->cells[i].label,
            .because = asked->cells[i].because == NULL ? "" : asked->cells[i].because,
            .asked = asked->seeds.count,
            .spared = asked->cells[i].spared,
            .stuck = {NAN, NAN, NAN, false},
            .median_s = NAN,
            .p99_s = NAN,
            .recovery_s = NAN,
            .recovery_s_max = NAN,
        };
    }
    loading_ask(loading,
                "SELECT cell_id, verdict, trace_hash, offered, attempts, ok, up_ns, measured_ns, "
                "recovery_ns, faults>0, iif(faults>0, EXISTS(SELECT 1 FROM metric m WHERE "
                "m.run_id=r.run_id AND m.name='" RESULT_UNKNOWN_RECOVERY "'), 0) FROM run r",
                take_run);
    load_inconclusive(loading);
    load_boots(loading);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        struct outcome_cell *cell = &loading->outcome_cells[i];
        struct cell_figures *sums = &loading->cells[i];
        vec_sort(&sums->digests, compare_u64);
        if (sums->recoveries > 0) {
            cell->recovery_s = sums->recovery_ns / (double)sums->recoveries / 1e9;
        }
        cell->availability = rest_of(&sums->down);
        cell->success = rest_of(&sums->unanswered);
    }
    load_cell_names(loading);
    load_unanswered(loading);
    count_seeds(loading);
    if (!loading->outcome->is_estimate) {
        load_writes(loading);
        load_nodes(loading);
        load_starvation(loading);
        load_latencies(loading);
    }
}
