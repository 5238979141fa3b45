/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates checks from the per-cell counts in the results file. An expected violation is not a
 * failure. A four-arm verdict is evaluated against the cell's expectation (expect.c), not as a
 * check. A `sometimes` applies to the campaign: one hit in any cell is enough.
 *
 * A check that made no comparison was not tested. That can happen at random in single seeds. If it
 * happens in all seeds of a cell, the scenario checks something that never occurs, and the result
 * is unknown.
 *
 * Where a violation is expected, violations after a process died count as consequences of that
 * death. An unexpected death fails the cell by itself. */
#include "analysis/outcome/judging.h"

#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/measure/freshness.h"
#include "analysis/outcome/outage_review.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/spec/templates.h"

#include <stdlib.h>
#include <string.h>

static int compare_rows(const void *left, const void *right)
{
    const struct check_row *a = left;
    const struct check_row *b = right;
    return a->cell != b->cell ? (a->cell > b->cell) - (a->cell < b->cell)
                              : strcmp(a->name, b->name);
}

struct check_row *judging_find_row(const struct judging *judging, uint32_t cell, const char *name)
{
    const struct check_row wanted = {.cell = cell, .name = name};
    return judging->rows.count == 0 ? NULL
                                    : bsearch(&wanted, judging->rows.items, judging->rows.count,
                                              sizeof(wanted), compare_rows);
}

/* The check of the scenario with this name; NULL: it is the model's own. */
static const struct spec_check *asked_named(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (strcmp(spec->checks[i].name, name) == 0) {
            return &spec->checks[i];
        }
    }
    return NULL;
}

/* Was a check never put to the test in a cell, though its runs went to their end? */
static bool is_idle(const struct spec_check *check, const struct check_row *row)
{
    return check != NULL && row->runs > 0 && row->comparisons == 0 && row->violated == 0 &&
           row->known == 0 && row->unknown == 0;
}

static void take_counts(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    struct check_row *made = vec_push(&judging->rows);
    *made = (struct check_row){
        .cell = cell,
        .name = judging_text(judging, values[1].text),
        .runs = values[2].integer,
        .violated = values[3].integer,
        .known = values[4].integer,
        .unknown = values[5].integer,
        .comparisons = values[6].integer,
    };
    made->is_idle = is_idle(asked_named(judging->asked->cells[cell].spec, made->name), made) &&
                    !outage_is_of_job(judging, cell);
}

static void take_example(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct check_row *found = judging_find_row(judging, cell, row->values[1].text);
    if (found != NULL) {
        found->seed = judging_text(judging, row->values[2].text);
        found->message = judging_text(judging, row->values[3].text);
    }
}

static void take_late(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct check_row *found = judging_find_row(judging, cell, row->values[1].text);
    if (found != NULL) {
        found->is_late = true;
    }
}

/* Marks the checks of a cell that need `kind` as not evaluated, unless they report something else.
 */
static void doubt_checks(struct judging *judging, uint32_t cell, const char *message,
                         enum evidence_kind kind, const char *gap)
{
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        struct check_row *check = vec_at(&judging->rows, i);
        const uint32_t needs = strcmp(check->name, FRESHNESS_LOST) == 0
                                   ? EVIDENCE_DURABILITY
                                   : checks_evidence(check->name);
        if (check->cell == cell && check->violated + check->known + check->unknown == 0 &&
            !check->is_idle && (needs & kind) != 0) {
            check->unknown = check->runs;
            check->message =
                arena_printf(&judging->outcome->arena, "%s%s", EVIDENCE_PREFIX, message);
            check->gap = gap;
        }
    }
}

/* Evidence that one run of a cell must have. Each run without it has the metric. */
static void doubt_without_evidence(struct judging *judging)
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
        struct judging_rows row = judging_select(
            judging, OUTCOME_WHOLE,
            "SELECT r.cell_id FROM run r LEFT JOIN metric m ON m.run_id=r.run_id AND m.name='%s' "
            "GROUP BY r.cell_id HAVING count(m.value) = count(*)",
            needs[i].metric);
        while (judging_next(&row)) {
            doubt_checks(judging, row.cell, needs[i].message, needs[i].kind, needs[i].gap);
        }
    }
}

/* A cell in which no run read data from before a crash: cell, whether any run had such data. */
static void take_unread_crash(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    static const char overwritten[] =
        "no run read data from before a crash, because no read followed it or each "
        "key was overwritten first; use more "
        "keys (recordCount), add reads, or move the fault";
    static const char too_early[] =
        "no run had an acknowledged update on a node before it crashed; inject the fault later, "
        "select a node that holds data, start the load earlier, or run more seeds";
    const bool has_update = row->values[1].integer != 0;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    /* An outage test also stops services without data. Its power losses test the stores. */
    if (spec->outage != NULL && spec->outage->service != NULL &&
        (spec->outage->kind == OUTAGE_KILL || spec->outage->kind >= OUTAGE_RESTART ||
         !has_update) &&
        !spec_is_written(spec, spec->outage->service)) {
        return;
    }
    doubt_checks(judging, cell, has_update ? overwritten : too_early, EVIDENCE_READ_AFTER_CRASH,
                 has_update ? "no-read-after-crash" : "no-update-before-crash");
}

/* A fault after which no run of a cell read older data: cell, name of its metric. */
static void take_unread_fault(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const char *message =
        arena_printf(&judging->outcome->arena,
                     "no run read data from before the fault '%s', because no read followed it "
                     "or each key was overwritten first; "
                     "use more keys (recordCount) or add reads",
                     row->values[1].text + strlen(EVIDENCE_METRIC_FAULT));
    doubt_checks(judging, cell, message, EVIDENCE_READ_AFTER_CRASH, "no-read-after-fault");
}

/* Results of earlier releases count all invariants of models in one row, `model.always`. Returns
 * that row if it stands for this check. */
static const struct check_row *pooled_row(const struct judging *judging, uint32_t cell,
                                          const struct spec_check *check)
{
    static const char pool[] = "model.always";
    const bool is_invariant = check->word == SPEC_ALWAYS && check->sql == NULL &&
                              check->command == NULL && check->checker == NULL &&
                              checks_evidence(check->name) == 0;
    const bool is_old = asked_named(judging->asked->cells[cell].spec, pool) == NULL ||
                        judging->outcome->cells[cell].pass > 0;
    return is_invariant && is_old && judging_find_row(judging, cell, check->name) == NULL
               ? judging_find_row(judging, cell, pool)
               : NULL;
}

static void add_pooled_rows(struct judging *judging)
{
    struct vec copies;
    vec_init(&copies, sizeof(struct check_row), UINT32_MAX);
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->check_count; i++) {
            const struct check_row *pooled = pooled_row(judging, cell, &spec->checks[i]);
            if (pooled != NULL) {
                struct check_row copy = *pooled;
                copy.name = spec->checks[i].name;
                vec_append(&copies, &copy);
            }
        }
    }
    vec_append_all(&judging->rows, copies.items, copies.count);
    vec_release(&copies);
    vec_sort(&judging->rows, compare_rows);
}

/* A pattern of `forbiddenLog` has rows only for the runs that violate it, unless `checks` lists it.
 * Every run reads the whole log, and that counts as its one comparison. */
static void count_log_check(struct judging *judging, uint32_t cell, const char *name)
{
    const struct outcome_cell *counts = &judging->outcome->cells[cell];
    struct check_row *row = judging_find_row(judging, cell, name);
    if (asked_named(judging->asked->cells[cell].spec, name) != NULL || counts->pass == 0) {
        return;
    }
    if (row == NULL) {
        row = vec_push(&judging->rows);
        *row = (struct check_row){.cell = cell, .name = name};
    }
    row->runs = counts->runs;
    row->comparisons = counts->runs;
    row->is_implied = true;
    vec_sort(&judging->rows, compare_rows);
}

static void count_log_checks(struct judging *judging)
{
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            const struct spec_entries patterns = spec_program_of(at.part)->forbidden_log;
            for (uint32_t i = 0; i < patterns.count; i++) {
                count_log_check(judging, cell, patterns.items[i].name);
            }
        }
    }
}

/* The message of a run in which the check lacked its evidence; NULL: there was none, or the check
 * has a violation to show. */
static const char *missing_evidence(const struct check_row *row)
{
    const size_t length = strlen(EVIDENCE_PREFIX);
    const bool is_missing = row->violated == 0 && row->message != NULL &&
                            strncmp(row->message, EVIDENCE_PREFIX, length) == 0;
    return is_missing ? row->message + length : NULL;
}

/* --------------------------------------------------------------------------------------- claims */

static const char *word_of(const struct spec_check *check)
{
    static const char *const words[] = {
        [SPEC_ALWAYS] = "always", [SPEC_SOMETIMES] = "sometimes", [SPEC_EVENTUALLY] = "eventually"};
    return check == NULL ? words[SPEC_ALWAYS] : words[check->word];
}

bool judging_is_meant(const struct asked_cell *cell, const char *check)
{
    return (expects_violations(cell) && expects_violation(cell->spec, check)) ||
           (cell->spec->verdicts_expected != 0 && strcmp(check, "verdict") == 0);
}

static const char *describe(struct judging *judging, const struct check_row *row,
                            const struct spec_check *check)
{
    struct arena *arena = &judging->outcome->arena;
    /* A model's own invariant has rows only for the runs that violate it. */
    const long long runs = check != NULL ? row->runs : judging->outcome->cells[row->cell].runs;
    if (row->violated > 0) {
        return arena_printf(arena, "failed in %lld of %lld runs", (long long)row->violated, runs);
    }
    if (row->runs == 0) {
        return "not evaluated in any run";
    }
    if (row->unknown > 0) {
        return arena_printf(arena, "%s in %lld of %lld runs",
                            missing_evidence(row) != NULL ? "not evaluated" : "undecided",
                            (long long)row->unknown, runs);
    }
    if (row->is_idle) {
        return arena_printf(arena, "compared nothing in %lld %s", runs, runs == 1 ? "run" : "runs");
    }
    return arena_printf(arena, "passed in %lld %s, %lld comparison%s%s", runs,
                        runs == 1 ? "run" : "runs", (long long)row->comparisons,
                        row->comparisons == 1 ? "" : "s",
                        row->known > 0 ? ", except for a known bug" : "");
}

static const char *gap_of(const struct check_row *row)
{
    if (row->is_idle) {
        return "not-exercised";
    }
    if (missing_evidence(row) == NULL) {
        return NULL;
    }
    return row->gap != NULL ? row->gap : "missing-evidence";
}

static void claim_check(struct judging *judging, const struct check_row *row,
                        const struct spec_check *check)
{
    const struct asked_cell *cell = &judging->asked->cells[row->cell];
    const bool is_plain = !expects_violations(cell) && cell->spec->verdicts_expected == 0;
    const bool is_consequence = row->is_late && expects_violations(cell);
    const bool is_expected =
        row->violated > 0 && (is_consequence || judging_is_meant(cell, row->name));
    const char *missing = missing_evidence(row);
    const bool is_open = row->violated == 0 && (row->unknown > 0 || row->runs == 0);
    judging_claim(judging, (struct outcome_claim){
                               .kind = OUTCOME_CHECK,
                               .cell = row->cell,
                               .topic = word_of(check),
                               .name = row->name,
                               .observed = describe(judging, row, check),
                               .status = row->violated > 0 && !is_expected       ? EXIT_CHECK_FAILED
                                         : row->is_idle || (is_open && is_plain) ? EXIT_UNKNOWN
                                                                                 : EXIT_HELD,
                               .is_expected = is_expected,
                               .is_open = is_open || row->is_idle,
                               .is_idle = row->is_idle,
                               .line = check != NULL ? check->place.line : 0,
                               .message = row->is_idle      ? "no run exercised this check"
                                          : missing != NULL ? missing
                                                            : row->message,
                               .replay = judging_replay(judging, row->cell, row->seed),
                               .gap = gap_of(row),
                           });
}

static void claim_cell(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    for (uint32_t i = 0; i < spec->check_count && !asked_is_estimate(spec); i++) {
        const struct spec_check *check = &spec->checks[i];
        const struct check_row nothing = {.cell = cell, .name = check->name};
        const struct check_row *row = judging_find_row(judging, cell, check->name);
        if (check->word != SPEC_SOMETIMES) {
            claim_check(judging, row != NULL ? row : &nothing, check);
        }
    }
}

/* True for a check that the outcome shows even if the scenario does not list it: one that did not
 * hold or lacked its evidence, or one that an image or a program's options have brought. */
static bool is_shown(const struct check_row *row)
{
    return row->violated > 0 || missing_evidence(row) != NULL || row->is_implied ||
           spec_implied_index(row->name) < SPEC_IMPLIED_COUNT;
}

/* An invariant of the model itself, or an obligation of every scenario. */
static void claim_others(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->rows, i);
        if (is_shown(row) &&
            asked_named(judging->asked->cells[row->cell].spec, row->name) == NULL) {
            claim_check(judging, row, NULL);
        }
    }
}

/* --------------------------------------------------------------------------------------- totals */

static struct outcome_check *total_named(const struct outcome *outcome, const char *name)
{
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        if (strcmp(outcome->checks[i].name, name) == 0) {
            return &outcome->checks[i];
        }
    }
    return NULL;
}

static void add_others(struct judging *judging, struct vec *names)
{
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->rows, i);
        bool is_there = !is_shown(row);
        for (uint32_t k = 0; k < names->count && !is_there; k++) {
            is_there = strcmp(((struct outcome_check *)vec_at(names, k))->name, row->name) == 0;
        }
        if (!is_there) {
            *(struct outcome_check *)vec_push(names) =
                (struct outcome_check){.topic = word_of(NULL), .name = row->name};
        }
    }
}

static int compare_names(const void *left, const void *right)
{
    return strcmp(((const struct outcome_check *)left)->name,
                  ((const struct outcome_check *)right)->name);
}

/* Each check over all cells: those of the scenario in its order, others by name. */
static void sum_checks(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    const struct run_spec *spec = judging->asked->cells[0].spec;
    struct vec totals;
    vec_init(&totals, sizeof(struct outcome_check), UINT32_MAX);
    for (uint32_t i = 0; i < spec->check_count; i++) {
        *(struct outcome_check *)vec_push(&totals) = (struct outcome_check){
            .topic = word_of(&spec->checks[i]), .name = spec->checks[i].name, .is_asked = true};
    }
    add_others(judging, &totals);
    if (totals.count > spec->check_count) {
        sort_stable((struct outcome_check *)totals.items + spec->check_count,
                    totals.count - spec->check_count, sizeof(struct outcome_check), compare_names);
    }
    outcome->check_count = totals.count;
    outcome->checks =
        arena_memdup(&outcome->arena, totals.items, totals.count * sizeof(struct outcome_check));
    vec_release(&totals);
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->rows, i);
        struct outcome_check *total = total_named(outcome, row->name);
        if (total != NULL) {
            total->runs += row->runs;
            total->violated += row->violated;
            total->known += row->known;
            total->unknown += row->unknown;
            total->comparisons += row->comparisons;
            total->idle += row->is_idle ? 1 : 0;
            total->missing = total->missing != NULL ? total->missing : missing_evidence(row);
        }
    }
}

/* --------------------------------------------------------------------------------------- probes */

static void take_probe(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    (void)cell;
    struct outcome_check *total = total_named(judging->outcome, row->values[1].text);
    if (total != NULL && strcmp(total->topic, "sometimes") == 0) {
        total->runs += row->values[2].integer;
    }
}

static void claim_probes(struct judging *judging)
{
    const struct outcome *outcome = judging->outcome;
    const struct run_spec *spec = judging->asked->cells[0].spec;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const int64_t hits = outcome->checks[i].runs;
        if (spec->checks[i].word != SPEC_SOMETIMES || outcome->is_estimate) {
            continue;
        }
        judging_claim(
            judging,
            (struct outcome_claim){
                .kind = OUTCOME_PROBE,
                .cell = OUTCOME_WHOLE,
                .topic = outcome->checks[i].topic,
                .name = spec->checks[i].name,
                .observed = hits == 0 ? "never hit"
                                      : arena_printf(&judging->outcome->arena, "hit in %lld %s",
                                                     (long long)hits, hits == 1 ? "run" : "runs"),
                .status = hits == 0 ? EXIT_UNKNOWN : EXIT_HELD,
                .line = spec->checks[i].place.line,
            });
    }
}

void judge_checks(struct judging *judging)
{
    judging_ask(
        judging,
        "SELECT cell_id, name, runs, violated, known, unknown, comparisons FROM check_count",
        take_counts);
    vec_sort(&judging->rows, compare_rows);
    add_pooled_rows(judging);
    count_log_checks(judging);
    judge_cut_runs(judging);
    judging_ask(judging,
                "SELECT r.cell_id, d.invariant, r.seed, d.message, "
                "min(printf('%020d%s', r.events, r.seed)) FROM doubt d CROSS JOIN run r "
                "USING(run_id) "
                "GROUP BY r.cell_id, d.invariant",
                take_example);
    judging_ask(judging,
                "SELECT r.cell_id, v.invariant, r.seed, v.message, "
                "min(printf('%020d%s', r.events, r.seed)) FROM violation v CROSS JOIN run r "
                "USING(run_id) WHERE v.known=0 GROUP BY r.cell_id, v.invariant",
                take_example);
    judging_ask(judging,
                "SELECT r.cell_id, v.invariant FROM violation v CROSS JOIN run r USING(run_id) "
                "WHERE v.known=0 GROUP BY r.cell_id, v.invariant HAVING min(" JUDGING_IS_LATE ")",
                take_late);
    judging_ask(judging,
                "SELECT r.cell_id, max(u.value) > 0 FROM run r CROSS JOIN metric m ON "
                "m.run_id=r.run_id AND m.name='" EVIDENCE_METRIC_READ "' CROSS JOIN metric u ON "
                "u.run_id=r.run_id AND u.name='" EVIDENCE_METRIC_UPDATE "' "
                "GROUP BY r.cell_id HAVING max(m.value) = 0",
                take_unread_crash);
    judging_ask(judging,
                "SELECT r.cell_id, m.name FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND "
                "m.name GLOB '" EVIDENCE_METRIC_FAULT "*' GROUP BY r.cell_id, m.name "
                "HAVING max(m.value) = 0",
                take_unread_fault);
    doubt_without_evidence(judging);
    sum_checks(judging);
    judging_ask(judging, "SELECT cell_id, name, hits FROM probe", take_probe);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        claim_cell(judging, i);
    }
    claim_others(judging);
    claim_probes(judging);
}
