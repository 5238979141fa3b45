/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides the result of each check in each cell (one configuration of a sweep), from all the runs
 * of that cell. Such a result is called a claim.
 *
 * - FAIL: a run violated the check, and the scenario's `expect` does not ask for that.
 * - UNKNOWN: no run gave the check anything to compare, or a run left it undecided. Undecided runs
 *   are ignored here if `expect` asks for a violation or a recovery verdict.
 * - PASS: otherwise.
 *
 * Example: `linearizable` has nothing to compare in 2 of 20 runs, and holds in the other 18. It
 * passes. With nothing to compare in all 20 runs, it is UNKNOWN.
 *
 * There are two special cases. If a failure is expected, so is a violation that occurs only after a
 * process has died. A `sometimes` check passes if its event occurs in any run of any cell, and is
 * UNKNOWN otherwise. */
#include "analysis/claims/judging.h"
#include "analysis/figures/replay_commands.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/spec/replicas.h"
#include "sim/spec/templates.h"

#include <string.h>

/* --------------------------------------------------------------------------------------- claims */

static const char *word_of(const struct spec_check *check)
{
    static const char *const words[] = {
        [SPEC_ALWAYS] = "always", [SPEC_SOMETIMES] = "sometimes", [SPEC_EVENTUALLY] = "eventually"};
    return check == NULL ? words[SPEC_ALWAYS] : words[check->word];
}

static const char *describe(struct judging *judging, const struct check_row *row,
                            const struct spec_check *check)
{
    struct arena *arena = &judging->outcome->arena;
    /* A model's own invariant has rows only for the runs that violate it. */
    const long long runs = check != NULL || strcmp(row->name, SPEC_FAILOVER_CHECK) == 0
                               ? row->runs
                               : judging->outcome->cells[row->cell].runs;
    if (row->violated > 0) {
        return arena_printf(arena, "failed in %lld of %lld runs", (long long)row->violated, runs);
    }
    if (row->runs == 0) {
        return "not evaluated in any run";
    }
    if (row->unknown > 0) {
        return arena_printf(arena, "%s in %lld of %lld runs",
                            row->missing != NULL ? "not evaluated" : "undecided",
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
    if (row->missing == NULL) {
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
        row->violated > 0 && (is_consequence || asked_is_meant(cell, row->name));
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
                               .line = check != NULL ? judging_line(judging, check->place) : 0,
                               .message = row->is_idle           ? "no run exercised this check"
                                          : row->missing != NULL ? row->missing
                                                                 : row->message,
                               .replay = query_replay(judging->query, row->cell, row->seed),
                               .gap = gap_of(row),
                           });
}

static void claim_cell(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    for (uint32_t i = 0; i < spec->check_count && !asked_is_estimate(spec); i++) {
        const struct spec_check *check = &spec->checks[i];
        const struct check_row nothing = {.cell = cell, .name = check->name};
        const struct check_row *row = figures_check(judging->figures, cell, check->name);
        if (check->word != SPEC_SOMETIMES) {
            claim_check(judging, row != NULL ? row : &nothing, check);
        }
    }
}

/* True for a check that the outcome shows even if the scenario does not list it: one that did not
 * hold or lacked its evidence, or one that an image, a program's options or its replicas have
 * brought. */
static bool is_shown(const struct check_row *row)
{
    return row->violated > 0 || row->missing != NULL || row->is_implied ||
           check_has(row->name, CHECK_SHOWN);
}

/* An invariant of the model itself, or an obligation of every scenario. */
static void claim_others(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->figures->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->figures->rows, i);
        if (is_shown(row) &&
            asked_check(judging->asked->cells[row->cell].spec, row->name) == NULL) {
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
    for (uint32_t i = 0; i < judging->figures->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->figures->rows, i);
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
    for (uint32_t i = 0; i < judging->figures->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->figures->rows, i);
        struct outcome_check *total = total_named(outcome, row->name);
        if (total != NULL) {
            total->runs += row->runs;
            total->violated += row->violated;
            total->known += row->known;
            total->unknown += row->unknown;
            total->comparisons += row->comparisons;
            total->is_partial |= row->is_partial;
            total->idle += row->is_idle ? 1 : 0;
            total->missing = total->missing != NULL ? total->missing : row->missing;
        }
    }
}

/* --------------------------------------------------------------------------------------- probes */

static void take_probe(struct judging *judging, uint32_t, const struct results_row *row)
{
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
                .line = judging_line(judging, spec->checks[i].place),
            });
    }
}

void judge_checks(struct judging *judging)
{
    sum_checks(judging);
    judging_ask(judging, "SELECT cell_id, name, hits FROM probe", take_probe);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        claim_cell(judging, i);
    }
    claim_others(judging);
    claim_probes(judging);
}
