/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares each cell (a configuration of the sweep) with the scenario's `expect`:
 *
 *   * An expected violation must occur in at least one run, and no other check may fail.
 *   * An expected verdict of the recovery test must occur in the required share of the runs.
 *   * A run that died fails the cell, unless its death is the expected violation.
 *   * An undecided run makes the cell UNKNOWN, unless a violation is expected.
 *
 * For example, with `expect: {violated: linearizable}`, one such violation in 20 runs is a PASS. No
 * violation is a FAIL, or UNKNOWN if a limit ended a run before it could show one. */
#include "analysis/claims/judging.h"
#include "analysis/figures/replay_commands.h"

#include <string.h>

#define SEEDS_NAMED 10 /* JSON has all inconclusive seeds */

/* ------------------------------------------------------------------------ a certain verdict */

/* "stable or unstable" */
static const char *list_verdicts(struct judging *judging, uint32_t verdicts)
{
    const char *list = "";
    for (uint32_t i = 0; i < SPEC_VERDICT_COUNT; i++) {
        if ((verdicts & 1u << i) != 0) {
            list = arena_printf(&judging->outcome->arena, "%s%s%s", list,
                                *list == '\0' ? "" : " or ", outcome_verdict_name(i));
        }
    }
    return list;
}

/* Whether the share of stuck runs is small, as far as the seeds go. Runs that are unstable are no
 * matter of shares. */
static void claim_gate(struct judging *judging, uint32_t index)
{
    static const int statuses[] = {
        [SPRT_OPEN] = EXIT_UNKNOWN, [SPRT_ACCEPT] = EXIT_HELD, [SPRT_REJECT] = EXIT_CHECK_FAILED};
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    const struct gate_outcome *gate = &judging->figures->cells[index].gate;
    const int64_t unstable = cell->arms.verdicts[OUTCOME_UNSTABLE];
    struct arena *arena = &judging->outcome->arena;
    judging_claim(judging,
                  (struct outcome_claim){
                      .kind = OUTCOME_EXPECTATION,
                      .cell = index,
                      .topic = "gate",
                      .name = "few runs stay stuck",
                      .observed = arena_printf(arena, "%s: %llu of %llu runs did not recover",
                                               cell->arms.gate, (unsigned long long)gate->stuck,
                                               (unsigned long long)gate->taken),
                      .status = unstable > 0 ? EXIT_CHECK_FAILED : statuses[gate->decision],
                      .message = unstable == 0
                                     ? ""
                                     : arena_printf(arena, "%lld of %lld runs are unstable",
                                                    (long long)unstable, (long long)cell->runs),
                  });
}

/* Whether enough runs of the cell have a verdict that is expected of it. */
static void claim_verdict(struct judging *judging, uint32_t index)
{
    const struct run_spec *spec = judging->asked->cells[index].spec;
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    const struct verdict_counts *expectation = &judging->figures->cells[index].verdicts;
    const bool is_met = (unsigned __int128)expectation->right << 32 >=
                        (unsigned __int128)cell->runs * spec->expect_share;
    if (gate_is_asked(spec)) {
        claim_gate(judging, index);
        return;
    }
    judging_claim(
        judging, (struct outcome_claim){
                     .kind = OUTCOME_EXPECTATION,
                     .cell = index,
                     .topic = "verdict",
                     .name = list_verdicts(judging, spec->verdicts_expected),
                     .observed = arena_printf(&judging->outcome->arena, "%lld of %lld runs",
                                              (long long)expectation->right, (long long)cell->runs),
                     .line = judging_line(judging, spec->expect_place),
                     .status = cell->runs == 0          ? EXIT_UNKNOWN
                               : is_met                 ? EXIT_HELD
                               : expectation->wrong > 0 ? EXIT_CHECK_FAILED
                                                        : EXIT_UNKNOWN,
                 });
}

/* ---------------------------------------------------------------------- a certain violation */

struct violation_counts {
    int64_t expected;   /* runs that violate an expected check */
    int64_t unexpected; /* violations of others */
};

static struct violation_counts count_violations(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct violation_counts counts = {0};
    int64_t counted_run = 0;
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT r.run_id, v.invariant FROM violation v JOIN run r USING(run_id) WHERE "
                     "v.known=0 AND NOT " FIGURES_SQL_AFTER_DEATH
                     " AND r.cell_id=CAST(?1 AS INTEGER) UNION SELECT run_id, reason FROM "
                     "run WHERE verdict='error' AND cell_id=CAST(?1 AS INTEGER) ORDER BY 1, 2");
    while (query_next(&row)) {
        const char *check = row.values[1].text;
        const bool is_counted_apart = spec->verdicts_expected != 0 && strcmp(check, "verdict") == 0;
        if (!expects_violation(spec, check) && !is_counted_apart) {
            counts.unexpected++;
        } else if (asked_is_confirmed_by(spec, check) && counted_run != row.values[0].integer) {
            counts.expected++;
            counted_run = row.values[0].integer;
        }
    }
    return counts;
}

static const char *list_checks(struct judging *judging, const struct run_spec *spec)
{
    const char *list = "";
    for (uint32_t i = 0; i < spec->expect_check_count; i++) {
        list = arena_printf(&judging->outcome->arena, "%s%s%s", list, i == 0 ? "" : " or ",
                            spec->expect_checks[i]);
    }
    return list;
}

static void claim_violation(struct judging *judging, uint32_t index)
{
    const struct run_spec *spec = judging->asked->cells[index].spec;
    const int64_t runs = judging->outcome->cells[index].runs;
    const struct violation_counts counts = count_violations(judging, index);
    struct arena *arena = &judging->outcome->arena;
    judging->outcome->has_expected_failure |= counts.expected > 0;
    const struct cell_figures *sums = &judging->figures->cells[index];
    const bool is_open = counts.expected == 0 && (runs == 0 || sums->cut > sums->cut_accepted);
    const bool is_missed = counts.unexpected > 0 || (counts.expected == 0 && !is_open);
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_EXPECTATION,
            .cell = index,
            .topic = "violation",
            .name = list_checks(judging, spec),
            .observed = arena_printf(arena, "seen in %lld of %lld runs", (long long)counts.expected,
                                     (long long)runs),
            .line = judging_line(judging, spec->expect_place),
            .status = is_missed ? EXIT_CHECK_FAILED
                      : is_open ? EXIT_UNKNOWN
                                : EXIT_HELD,
            .message = counts.unexpected == 0
                           ? ""
                           : arena_printf(arena, "%lld %s that the scenario does not expect",
                                          (long long)counts.unexpected,
                                          counts.unexpected == 1 ? "failure occurred"
                                                                 : "failures occurred"),
        });
}

/* ------------------------------------------------------------------------- runs that died */

/* Whether the runs of the cell ended by themselves. Where a violation is expected, a run that died
 * is one, and what is unknown says nothing. */
static void claim_runs(struct judging *judging, uint32_t index)
{
    const struct asked_cell *asked = &judging->asked->cells[index];
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    const bool is_violated = expects_violations(asked);
    const struct cell_figures *sums = &judging->figures->cells[index];
    const int64_t excused =
        sums->cut_accepted + (sums->tolerates_inconclusive ? cell->inconclusive : 0);
    const int64_t open =
        asked->spec->verdicts_expected != 0 ? sums->verdicts.vague : cell->unknown - excused;
    const struct outcome_claim *worst = &judging->unfinished[index];
    struct arena *arena = &judging->outcome->arena;
    struct outcome_claim claim = {
        .kind = OUTCOME_RUNS,
        .cell = index,
        .topic = "runs",
        .name = "every run is decided",
        .observed = cell->runs == 0
                        ? "no run was completed"
                        : arena_printf(arena, "%lld of %lld",
                                       (long long)(cell->runs - cell->error - cell->unknown),
                                       (long long)cell->runs),
        .is_open = cell->error == 0 && (cell->unknown > 0 || cell->runs == 0),
        .message = worst->message,
        .replay = worst->replay,
    };
    if (cell->error > 0) {
        claim.status = is_violated ? EXIT_HELD : EXIT_CHECK_FAILED;
        claim.is_expected = is_violated;
    } else if (!is_violated && (open > 0 || cell->runs == 0)) {
        claim.status = EXIT_UNKNOWN;
    }
    judging_claim(judging, claim);
}

/* "seeds 4 (no-update), 9 (late-fault)" */
static const char *list_inconclusive(struct arena *arena, const struct outcome_cell *cell)
{
    const char *list = cell->inconclusive == 1 ? "seed" : "seeds";
    int64_t count = 0;
    for (uint32_t i = 0; i < cell->gap_count && count < SEEDS_NAMED; i++) {
        const struct outcome_gap *gap = &cell->gaps[i];
        if (i == 0 || gap->seed != gap[-1].seed) {
            list = arena_printf(arena, "%s%s %llu (%s)", list, count++ > 0 ? "," : "",
                                (unsigned long long)gap->seed, gap->kind);
        }
    }
    return count == cell->inconclusive ? list
                                       : arena_printf(arena, "%s and %lld more", list,
                                                      (long long)(cell->inconclusive - count));
}

static void claim_inconclusive(struct judging *judging, uint32_t index)
{
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    struct arena *arena = &judging->outcome->arena;
    const bool is_excess = !judging->figures->cells[index].tolerates_inconclusive &&
                           !expects_violations(&judging->asked->cells[index]);
    judging_claim(judging,
                  (struct outcome_claim){
                      .kind = OUTCOME_RUNS,
                      .cell = index,
                      .topic = OUTCOME_INCONCLUSIVE,
                      .name = "at most a tenth of the runs are inconclusive",
                      .observed = arena_printf(
                          arena, "random faults left a check without evidence in %lld of %lld runs",
                          (long long)cell->inconclusive, (long long)cell->runs),
                      .message = list_inconclusive(arena, cell),
                      .status = is_excess ? EXIT_UNKNOWN : EXIT_HELD,
                      .is_open = is_excess,
                  });
}

/* The shortest run without a verdict: one that died before one that a limit has cut. */
static void take_unfinished(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome_claim *run = &judging->unfinished[cell];
    if (run->replay == NULL) {
        run->message = query_text(judging->query, row->values[2].text);
        run->replay = query_replay(judging->query, cell, row->values[3].text);
    }
}

static bool has_expected_bad_verdict(const struct judging *judging, uint32_t cell)
{
    const bool expects_stable =
        (judging->asked->cells[cell].spec->verdicts_expected & 1U << OUTCOME_STABLE) != 0;
    const int64_t stable =
        expects_stable ? judging->outcome->cells[cell].arms.verdicts[OUTCOME_STABLE] : 0;
    return judging->figures->cells[cell].verdicts.right > stable;
}

void judge_expectations(struct judging *judging)
{
    judging_ask(judging,
                "SELECT cell_id, verdict, reason, seed, min(printf('%020d%s', events, seed)) FROM "
                "run WHERE verdict<>'pass' AND verdict IN ('error', 'unknown') GROUP BY cell_id, "
                "verdict ORDER BY cell_id, verdict", /* as the index run_bad has it */
                take_unfinished);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        const struct asked_cell *cell = &judging->asked->cells[i];
        const bool is_violated = expects_violations(cell);
        if (is_violated) {
            claim_violation(judging, i);
        }
        if (cell->spec->verdicts_expected != 0 &&
            !(is_violated && expects_violation(cell->spec, "verdict"))) {
            claim_verdict(judging, i);
        }
        claim_runs(judging, i);
        if (judging->outcome->cells[i].inconclusive > 0) {
            claim_inconclusive(judging, i);
        }
        judging->outcome->has_expected_failure |= has_expected_bad_verdict(judging, i);
    }
}
