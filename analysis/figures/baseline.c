/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads per-run values: columns of the run's row, or metrics that every run has. Nothing is derived
 * from cell sums, so any set of seeds can be compared. */
#include "analysis/figures/baseline.h"

#include "analysis/figures/threshold_data.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"

#include <stdlib.h>
#include <string.h>

/* A run that never recovered counts as if it had taken all the measured time. */
const struct baseline_quantity baseline_quantities[BASELINE_QUANTITIES] = {
    {"availability",
     "1.0*r.up_ns/nullif(r.measured_ns,0)",
     {.metric = THRESHOLD_AVAILABILITY, .aggregation = THRESHOLD_RATE},
     SPEC_BASELINE_AVAILABILITY,
     true},
    {"success",
     "1.0*r.ok/nullif(r.offered,0)",
     {.metric = THRESHOLD_SUCCESS, .aggregation = THRESHOLD_RATE},
     SPEC_BASELINE_SUCCESS,
     true},
    {"goodput",
     "1e9*r.ok/nullif(r.measured_ns+" THRESHOLD_GAPS_OF_RUN ",0)",
     {.metric = THRESHOLD_GOODPUT, .aggregation = THRESHOLD_VALUE},
     SPEC_BASELINE_GOODPUT,
     true},
    {"latency p(50)",
     "(SELECT value FROM metric m WHERE m.run_id=r.run_id AND m.name='latency_p50_ns')",
     {.metric = THRESHOLD_LATENCY, .aggregation = THRESHOLD_AVG},
     SPEC_BASELINE_LATENCY,
     false},
    {"latency p(99)",
     "(SELECT value FROM metric m WHERE m.run_id=r.run_id AND m.name='latency_p99_ns')",
     {.metric = THRESHOLD_LATENCY, .aggregation = THRESHOLD_AVG},
     SPEC_BASELINE_LATENCY,
     false},
    {"recovery",
     "iif(r.faults>0 AND r.verdict<>'error', iif(EXISTS(SELECT 1 FROM metric m WHERE "
     "m.run_id=r.run_id AND m.name='" RESULT_UNKNOWN_RECOVERY
     "'), NULL, coalesce(r.recovery_ns,r.measured_ns)), NULL)",
     {.metric = THRESHOLD_RECOVERY, .aggregation = THRESHOLD_AVG},
     SPEC_BASELINE_RECOVERY,
     false},
};

static_assert(offsetof(struct baseline_run, seed) == 0, "compare_u64 orders runs");

struct baseline_run *baseline_find(const struct baseline_cell *cell, uint64_t seed)
{
    const struct baseline_run wanted = {.seed = seed};
    return cell->runs.count == 0
               ? NULL
               : bsearch(&wanted, cell->runs.items, cell->runs.count, sizeof(wanted), compare_u64);
}

struct reading {
    struct baseline_runs *runs;
    struct map places; /* id of a cell -> its index */
    struct map checks; /* hash of a name -> its index */
};

static struct baseline_cell *cell_of(const struct reading *reading,
                                     const struct results_value *value)
{
    const uint64_t *place = map_find(&reading->places, (uint64_t)value->integer);
    return place == NULL ? NULL : &reading->runs->cells[*place];
}

static void add_violation(struct reading *reading, struct baseline_cell *cell, uint64_t seed,
                          const char *check)
{
    const uint64_t name = hash_text(check);
    const uint64_t *known = map_find(&reading->checks, name);
    const uint32_t index = known != NULL ? (uint32_t)*known : reading->runs->checks.count;
    if (known == NULL) {
        const char *copy = arena_strdup(&reading->runs->arena, check);
        vec_append(&reading->runs->checks, &copy);
        map_put(&reading->checks, name, index);
    }
    const struct baseline_violation violation = {seed, index};
    vec_append(&cell->violations, &violation);
    baseline_find(cell, seed)->violated += name;
}

/* cell, seed, digest, quantities */
static bool on_run(void *context, const struct results_row *row)
{
    struct reading *reading = context;
    const struct results_value *values = row->values;
    struct baseline_cell *cell = cell_of(reading, &values[0]);
    if (cell == NULL) {
        return true;
    }
    struct baseline_run *run = vec_push(&cell->runs);
    run->seed = strtoull(values[1].text, NULL, 16);
    run->digest = strtoull(values[2].text, NULL, 16);
    for (uint32_t i = 0; i < BASELINE_QUANTITIES; i++) {
        run->values[i] = values[3 + i].real;
    }
    return true;
}

/* cell, seed, check */
static bool on_violation(void *context, const struct results_row *row)
{
    struct reading *reading = context;
    struct baseline_cell *cell = cell_of(reading, &row->values[0]);
    if (cell != NULL) {
        add_violation(reading, cell, strtoull(row->values[1].text, NULL, 16), row->values[2].text);
    }
    return true;
}

static void sort_runs(struct baseline_runs *runs)
{
    for (uint32_t i = 0; i < runs->cell_count; i++) {
        vec_sort(&runs->cells[i].runs, compare_u64);
    }
}

static bool load(struct reading *reading, struct results *results, struct err *err)
{
    static const char deaths[] =
        "SELECT cell_id, seed, substr(reason, 1, instr(reason||':', ':')-1) FROM run WHERE "
        "verdict<>'pass' AND verdict='error' AND reason<>'' ORDER BY +cell_id, seed";
    static const char violations[] =
        "SELECT DISTINCT r.cell_id, r.seed, v.invariant FROM violation v JOIN run r USING(run_id) "
        "WHERE v.known=0 ORDER BY r.seed, v.invariant";
    struct text sql;
    text_init(&sql);
    text_add(&sql, "SELECT r.cell_id, r.seed, r.trace_hash");
    for (uint32_t i = 0; i < BASELINE_QUANTITIES; i++) {
        text_printf(&sql, ", %s", baseline_quantities[i].sql);
    }
    text_add(&sql, " FROM run r");
    bool is_fine = results_query_runs(results, text_of(&sql), NULL, 0, on_run, reading, err);
    sort_runs(reading->runs);
    is_fine = is_fine && results_query(results, deaths, NULL, 0, on_violation, reading, err) &&
              results_query(results, violations, NULL, 0, on_violation, reading, err);
    text_release(&sql);
    return is_fine;
}

void baseline_runs_init(struct baseline_runs *runs, uint32_t cell_count)
{
    *runs = (struct baseline_runs){.cell_count = cell_count};
    arena_init(&runs->arena);
    vec_init(&runs->checks, sizeof(const char *), UINT32_MAX);
    runs->cells = arena_alloc_array(&runs->arena, cell_count, sizeof(*runs->cells));
    for (uint32_t i = 0; i < cell_count; i++) {
        vec_init(&runs->cells[i].runs, sizeof(struct baseline_run), UINT32_MAX);
        vec_init(&runs->cells[i].violations, sizeof(struct baseline_violation), UINT32_MAX);
    }
}

bool baseline_runs_load(struct baseline_runs *runs, struct results *results,
                        const int64_t *cell_ids, uint32_t cell_count, struct err *err)
{
    struct reading reading = {.runs = runs};
    baseline_runs_init(runs, cell_count);
    map_init(&reading.places);
    map_init(&reading.checks);
    for (uint32_t i = 0; i < cell_count; i++) {
        if (cell_ids[i] != 0) {
            map_put(&reading.places, (uint64_t)cell_ids[i], i);
        }
    }
    const bool is_fine = load(&reading, results, err);
    map_release(&reading.places);
    map_release(&reading.checks);
    if (!is_fine) {
        baseline_runs_release(runs);
    }
    return is_fine;
}

void baseline_runs_mark(struct baseline_runs *runs, const struct asked_seeds *seeds)
{
    for (uint32_t i = 0; i < runs->cell_count; i++) {
        for (uint32_t k = 0; k < runs->cells[i].runs.count; k++) {
            struct baseline_run *run = vec_at(&runs->cells[i].runs, k);
            uint64_t index;
            run->is_asked =
                seeds->find(seeds->context, run->seed, &index) && index >= seeds->regressions;
        }
    }
}

void baseline_runs_release(struct baseline_runs *runs)
{
    for (uint32_t i = 0; i < runs->cell_count; i++) {
        vec_release(&runs->cells[i].runs);
        vec_release(&runs->cells[i].violations);
    }
    vec_release(&runs->checks);
    arena_release(&runs->arena);
}
