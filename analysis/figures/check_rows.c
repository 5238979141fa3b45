/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts how many runs violated each check or left it undecided, in each cell (one configuration of
 * a sweep).
 *
 * Some checks prove nothing unless a certain situation occurs. One run may happen to miss that
 * situation, so it is enough that any run of the cell has it. If none does, all the cell's runs
 * count as undecided for that check.
 *
 * Example: after a crash, no-lost-acked-write needs a read of data that was written before the
 * crash. If 1 of 20 runs has such a read, the check can pass. If all 20 overwrite each key before
 * they read it, the check is undecided. */
#include "analysis/check/evidence.h"
#include "analysis/check/missed_writes.h"
#include "analysis/check/names.h"
#include "analysis/figures/loading.h"
#include "analysis/measure/freshness.h"
#include "analysis/outcome/outcome.h"
#include "analysis/outcome/action_nouns.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/cluster.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"

#include <stdlib.h>
#include <string.h>

static int compare_rows(const void *left, const void *right)
{
    const struct check_row *a = left;
    const struct check_row *b = right;
    return a->cell != b->cell ? (a->cell > b->cell) - (a->cell < b->cell)
                              : strcmp(a->name, b->name);
}

static struct check_row *row_of(const struct figures *figures, uint32_t cell, const char *name)
{
    const struct check_row wanted = {.cell = cell, .name = name};
    return figures->rows.count == 0 ? NULL
                                    : bsearch(&wanted, figures->rows.items, figures->rows.count,
                                              sizeof(wanted), compare_rows);
}

const struct check_row *figures_check(const struct figures *figures, uint32_t cell,
                                      const char *name)
{
    return row_of(figures, cell, name);
}

/* Was a check never put to the test in a cell, though its runs went to their end? */
static bool is_idle(const struct spec_check *check, const struct check_row *row)
{
    return check != NULL && row->runs > 0 && row->comparisons == 0 && row->violated == 0 &&
           row->known == 0 && row->unknown == 0;
}

static void take_counts(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    struct check_row *made = vec_push(&loading->figures->rows);
    *made = (struct check_row){
        .cell = cell,
        .name = query_text(loading->query, values[1].text),
        .runs = values[2].integer,
        .violated = values[3].integer,
        .known = values[4].integer,
        .unknown = values[5].integer,
        .comparisons = values[6].integer,
    };
    made->is_idle = is_idle(asked_check(loading->asked->cells[cell].spec, made->name), made) &&
                    !loading->cells[cell].is_of_job;
}

static void take_example(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    struct check_row *found = row_of(loading->figures, cell, row->values[1].text);
    if (found != NULL) {
        found->seed = query_text(loading->query, row->values[2].text);
        found->message = query_text(loading->query, row->values[3].text);
    }
}

static void load_example_facts(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->figures->rows.count; i++) {
        struct check_row *row = vec_at(&loading->figures->rows, i);
        if (row->seed == NULL) {
            continue;
        }
        if (row->violated > 0) {
            row->is_partial = query_fact(loading->query, row->cell, row->seed,
                                         FACT_PARTIAL_RECOVERY, row->name) > 0;
        } else if (row->unknown > 0) {
            const size_t offset =
                query_fact(loading->query, row->cell, row->seed, FACT_MISSING_EVIDENCE, row->name);
            row->missing = offset > 0 ? row->message + strnlen(row->message, offset) : NULL;
        }
    }
}

static void take_late(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    struct check_row *found = row_of(loading->figures, cell, row->values[1].text);
    if (found != NULL) {
        found->is_late = true;
    }
}

/* Marks the checks of a cell that need `kind` as not evaluated, unless they report something else.
 */
static void doubt_checks(struct loading *loading, uint32_t cell, const char *message,
                         enum evidence_kind kind, const char *gap)
{
    for (uint32_t i = 0; i < loading->figures->rows.count; i++) {
        struct check_row *check = vec_at(&loading->figures->rows, i);
        const uint32_t needs = strcmp(check->name, FRESHNESS_LOST) == 0
                                   ? EVIDENCE_DURABILITY
                                   : checks_evidence(check->name);
        if (check->cell == cell && check->violated + check->known + check->unknown == 0 &&
            !check->is_idle && (needs & kind) != 0) {
            check->unknown = check->runs;
            check->missing = message;
            check->gap = gap;
        }
    }
}

/* Evidence that one run of a cell must have. Each run without it has the metric. */
static void doubt_without_evidence(struct loading *loading)
{
    static const struct {
        const char *metric;
        enum evidence_kind kind;
        const char *gap;
        const char *message;
    } needs[] = {
        {EVIDENCE_METRIC_UNREAD, EVIDENCE_READ_AFTER_UPDATE, "no-read-after-update",
         "no run read a key that had been updated; use fewer keys (recordCount), or add updates"},
        {EVIDENCE_METRIC_NO_HANDOVER, EVIDENCE_HANDOVER, "no-handover",
         "no lock changed hands in any run; either the store never releases a lock, or the run is "
         "too short for the workload's lock.holdTime"},
        {EVIDENCE_METRIC_NO_EXPIRY, EVIDENCE_EXPIRY, "no-expiry",
         "no lease was seen to expire in any run; lower the workload's lock.ttl or raise "
         "time.limit, so that twice the granted TTL plus 1 s pass without a fault"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(needs); i++) {
        struct query_rows row = query_select(
            loading->query, OUTCOME_WHOLE,
            "SELECT r.cell_id FROM run r LEFT JOIN metric m ON m.run_id=r.run_id AND m.name='%s' "
            "GROUP BY r.cell_id HAVING count(m.value) = count(*)",
            needs[i].metric);
        while (query_next(&row)) {
            doubt_checks(loading, row.cell, needs[i].message, needs[i].kind, needs[i].gap);
        }
    }
}

/* With `exceptLast`, one crash of a cell must come after a write that it may not lose. */
static void doubt_without_old_write(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id FROM run r JOIN metric m ON m.run_id=r.run_id AND m.name='%s' "
        "GROUP BY r.cell_id HAVING max(m.value) = 0",
        EVIDENCE_METRIC_OLD_WRITE);
    while (query_next(&row)) {
        struct check_row *check = row_of(loading->figures, row.cell, SPEC_LOST_WRITES_CHECK);
        if (check != NULL && check->violated + check->known + check->unknown == 0) {
            check->unknown = check->runs;
            check->missing = "'exceptLast' allowed every crash to lose all writes before it; "
                             "shorten it, or inject the faults later";
            check->gap = "no-old-write";
        }
    }
}

/* A cell in which no run read data from before a crash: cell, whether any run had such data. */
static void take_unread_crash(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    static const char overwritten[] =
        "no run read data from before a crash, because no read followed it or each "
        "key was overwritten first; use more "
        "keys (recordCount), add reads, or move the fault";
    static const char too_early[] =
        "no run had an acknowledged update on a node before it crashed; inject the fault later, "
        "select a node that holds data, start the load earlier, or run more seeds";
    const bool has_update = row->values[1].integer != 0;
    const struct run_spec *spec = loading->asked->cells[cell].spec;
    /* An outage test also stops services without data. Its power losses test the stores. */
    if (spec->outage != NULL && spec->outage->service != NULL &&
        (spec->outage->kind == OUTAGE_KILL || spec->outage->kind >= OUTAGE_RESTART ||
         !has_update) &&
        !spec_is_written(spec, spec->outage->service)) {
        return;
    }
    doubt_checks(loading, cell, has_update ? overwritten : too_early, EVIDENCE_READ_AFTER_CRASH,
                 has_update ? "no-read-after-crash" : "no-update-before-crash");
}

/* A fault after which no run of a cell read older data: cell, name of its metric. */
static void take_unread_fault(struct loading *loading, uint32_t cell, const struct results_row *row)
{
    const char *message =
        arena_printf(&loading->outcome->arena,
                     "no run read data from before the fault '%s', because no read followed it "
                     "or each key was overwritten first; "
                     "use more keys (recordCount) or add reads",
                     row->values[1].text + strlen(EVIDENCE_METRIC_FAULT));
    doubt_checks(loading, cell, message, EVIDENCE_READ_AFTER_CRASH, "no-read-after-fault");
}

/* Results of earlier releases count all invariants of models in one row, `model.always`. Returns
 * that row if it stands for this check. */
static const struct check_row *pooled_row(const struct loading *loading, uint32_t cell,
                                          const struct spec_check *check)
{
    static const char pool[] = "model.always";
    const bool is_invariant = check->word == SPEC_ALWAYS && check->sql == NULL &&
                              check->command == NULL && check->checker == NULL &&
                              checks_evidence(check->name) == 0;
    const bool is_old = asked_check(loading->asked->cells[cell].spec, pool) == NULL ||
                        loading->outcome->cells[cell].pass > 0;
    return is_invariant && is_old && row_of(loading->figures, cell, check->name) == NULL
               ? row_of(loading->figures, cell, pool)
               : NULL;
}

static void add_pooled_rows(struct loading *loading)
{
    struct vec copies;
    vec_init(&copies, sizeof(struct check_row), UINT32_MAX);
    for (uint32_t cell = 0; cell < loading->asked->cell_count; cell++) {
        const struct run_spec *spec = loading->asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->check_count; i++) {
            const struct check_row *pooled = pooled_row(loading, cell, &spec->checks[i]);
            if (pooled != NULL) {
                struct check_row copy = *pooled;
                copy.name = spec->checks[i].name;
                vec_append(&copies, &copy);
            }
        }
    }
    vec_append_all(&loading->figures->rows, copies.items, copies.count);
    vec_release(&copies);
    vec_sort(&loading->figures->rows, compare_rows);
}

/* A pattern of `forbiddenLog` has rows only for the runs that violate it, unless `checks` lists it.
 * Every run reads the whole log, and that counts as its one comparison. */
static void count_log_check(struct loading *loading, uint32_t cell, const char *name)
{
    const struct outcome_cell *counts = &loading->outcome->cells[cell];
    struct check_row *row = row_of(loading->figures, cell, name);
    if (asked_check(loading->asked->cells[cell].spec, name) != NULL || counts->pass == 0) {
        return;
    }
    if (row == NULL) {
        row = vec_push(&loading->figures->rows);
        *row = (struct check_row){.cell = cell, .name = name};
    }
    row->runs = counts->runs;
    row->comparisons = counts->runs;
    row->is_implied = true;
    vec_sort(&loading->figures->rows, compare_rows);
}

static void count_log_checks(struct loading *loading)
{
    for (uint32_t cell = 0; cell < loading->asked->cell_count; cell++) {
        const struct run_spec *spec = loading->asked->cells[cell].spec;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            const struct spec_entries patterns = spec_program_of(at.part)->forbidden_log;
            for (uint32_t i = 0; i < patterns.count; i++) {
                count_log_check(loading, cell, patterns.items[i].name);
            }
        }
    }
}

/* cell, reason, LOADING_SQL_IS_LATE. A cell needs a complete run, whatever it accepts. */
static bool is_excused(const struct loading *loading, const struct query_rows *row)
{
    const char *reason = row->values[1].text;
    return row->values[2].integer != 0 ||
           (loading->outcome->cells[row->cell].pass > 0 &&
            interference_reach_of(reason) >= REACH_CUT &&
            spec_accepts(loading->asked->cells[row->cell].spec, reason, ""));
}

/* Counts the runs that a limit or a late fault has left undecided, and takes the excused ones out
 * of the rows. */
static void count_cut_runs(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, r.reason, " LOADING_SQL_IS_LATE ", count(*) FROM run r WHERE "
        "r.verdict<>'pass' AND r.verdict='unknown' GROUP BY 1, 2, 3");
    while (query_next(&row)) {
        struct cell_figures *sums = &loading->cells[row.cell];
        const bool is_cut = interference_reach_of(row.values[1].text) >= REACH_CUT;
        sums->cut += is_cut || is_excused(loading, &row) ? row.values[3].integer : 0;
        sums->cut_by = is_cut ? query_text(loading->query, row.values[1].text) : sums->cut_by;
        sums->cut_accepted += is_excused(loading, &row) ? row.values[3].integer : 0;
    }
    row = query_select(loading->query, OUTCOME_WHOLE,
                       "SELECT r.cell_id, r.reason, " LOADING_SQL_IS_LATE
                       ", d.invariant, count(*) FROM doubt d CROSS JOIN "
                       "run r USING(run_id) WHERE r.verdict='unknown' GROUP BY 1, 2, 3, 4");
    while (query_next(&row)) {
        struct check_row *check = row_of(loading->figures, row.cell, row.values[3].text);
        if (check != NULL && is_excused(loading, &row)) {
            check->runs -= row.values[4].integer;
            check->unknown -= row.values[4].integer;
        }
    }
}

/* Takes the inconclusive runs that a cell tolerates out of the rows. */
static void omit_inconclusive(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->asked->cell_count; i++) {
        const struct outcome_cell *cell = &loading->outcome->cells[i];
        for (uint32_t k = 0; loading->cells[i].tolerates_inconclusive && k < cell->gap_count; k++) {
            struct check_row *check = row_of(loading->figures, i, cell->gaps[k].check);
            if (check != NULL) {
                check->runs--;
                check->unknown--;
            }
        }
    }
}

/* The lost elements of sets and queues. For writes, it serves the results of earlier releases,
 * which lack the counts of write_counts.h. */
static void load_lost(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, iif(count(m.value) = count(*), CAST(sum(m.value) AS INTEGER), "
        "0), v.invariant FROM violation v CROSS JOIN run r USING(run_id) LEFT JOIN metric m ON "
        "m.run_id=r.run_id AND m.name=iif(v.invariant='" SPEC_LOST_WRITES_CHECK
        "', '" FRESHNESS_MISSED_METRIC
        "', 'fact.lost-elements ' || v.invariant) WHERE v.known=0 GROUP BY r.cell_id, v.invariant");
    while (query_next(&row)) {
        struct check_row *found = row_of(loading->figures, row.cell, row.values[2].text);
        if (found != NULL) {
            found->lost = row.values[1].integer;
        }
    }
}

static void load_preceding(struct loading *loading)
{
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, v.invariant, f.action, count(DISTINCT r.run_id) FROM violation v CROSS "
        "JOIN run r USING(run_id) CROSS JOIN fault f ON f.run_id=r.run_id AND "
        "f.start_ns<=v.sim_ns WHERE v.known=0 GROUP BY 1, 2, 3");
    while (query_next(&row)) {
        struct check_row *found = row_of(loading->figures, row.cell, row.values[1].text);
        if (found != NULL && row.values[3].integer >= found->violated) {
            found->preceding |= action_bit(row.values[2].text);
        }
    }
}

static struct stale_reads count_stale_reads(struct loading *loading)
{
    struct stale_reads runs = {0};
    struct query_rows row = query_select(
        loading->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, count(*), count(m.value), count(nullif(m.value, 0)), count(u.value) "
        "FROM violation v CROSS JOIN run r USING(run_id) LEFT JOIN metric u ON u.run_id=r.run_id "
        "AND u.name='" MISSED_WRITES_UNPARSED_METRIC
        "' LEFT JOIN metric m ON m.run_id=r.run_id AND "
        "m.name='" MISSED_WRITES_STALE_METRIC "' WHERE v.invariant='no-lost-acked-write' "
        "GROUP BY r.cell_id");
    while (query_next(&row)) {
        runs.failed += row.values[1].integer;
        runs.stale += row.values[2].integer;
        runs.behind += row.values[3].integer;
        runs.unparsed += row.values[4].integer;
    }
    return runs;
}

void load_check_rows(struct loading *loading)
{
    loading_ask(
        loading,
        "SELECT cell_id, name, runs, violated, known, unknown, comparisons FROM check_count",
        take_counts);
    vec_sort(&loading->figures->rows, compare_rows);
    add_pooled_rows(loading);
    count_log_checks(loading);
    count_cut_runs(loading);
    omit_inconclusive(loading);
    loading_ask(loading,
                "SELECT r.cell_id, d.invariant, r.seed, d.message, "
                "min(printf('%d%020d%s', m.value IS NOT NULL, r.events, r.seed)) FROM doubt d "
                "CROSS JOIN run r USING(run_id) LEFT JOIN " LOADING_SQL_GAP " "
                "GROUP BY r.cell_id, d.invariant",
                take_example);
    loading_ask(loading,
                "SELECT r.cell_id, v.invariant, r.seed, v.message, "
                "min(printf('%020d%s', r.events, r.seed)) FROM violation v CROSS JOIN run r "
                "USING(run_id) WHERE v.known=0 GROUP BY r.cell_id, v.invariant",
                take_example);
    load_example_facts(loading);
    loading_ask(
        loading,
        "SELECT r.cell_id, v.invariant FROM violation v CROSS JOIN run r USING(run_id) "
        "WHERE v.known=0 GROUP BY r.cell_id, v.invariant HAVING min(" FIGURES_SQL_AFTER_DEATH ")",
        take_late);
    loading_ask(loading,
                "SELECT r.cell_id, max(u.value) > 0 FROM run r CROSS JOIN metric m ON "
                "m.run_id=r.run_id AND m.name='" EVIDENCE_METRIC_READ "' CROSS JOIN metric u ON "
                "u.run_id=r.run_id AND u.name='" EVIDENCE_METRIC_UPDATE "' "
                "GROUP BY r.cell_id HAVING max(m.value) = 0",
                take_unread_crash);
    loading_ask(loading,
                "SELECT r.cell_id, m.name FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND "
                "m.name GLOB '" EVIDENCE_METRIC_FAULT "*' GROUP BY r.cell_id, m.name "
                "HAVING max(m.value) = 0",
                take_unread_fault);
    doubt_without_evidence(loading);
    doubt_without_old_write(loading);
    load_lost(loading);
    load_preceding(loading);
    const struct stale_reads runs = count_stale_reads(loading);
    loading->figures->stale_reads = runs;
    loading->outcome->has_only_stale_reads = runs.stale > 0 && runs.stale == runs.failed;
    loading->outcome->has_only_unparsed_reads = runs.unparsed > 0 && runs.unparsed == runs.failed;
}
