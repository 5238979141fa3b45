/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A cell is expected to pass, to violate a certain check and no other, or to have a certain verdict
 * of the four arms in enough of its runs. */
#include "analysis/outcome/judging.h"

#include "analysis/metastability/metastability.h"
#include "sim/base/text.h"

#include <string.h>

bool expects_violations(const struct asked_cell *cell)
{
    const struct run_spec *spec = cell->spec;
    if (spec->expect != SPEC_EXPECT_VIOLATED || spec->expect_cell_count == 0) {
        return spec->expect == SPEC_EXPECT_VIOLATED;
    }
    for (uint32_t i = 0; i < spec->expect_cell_count; i++) {
        if (strstr(cell->label, spec->expect_cells[i]) != NULL) {
            return true;
        }
    }
    return false;
}

static bool is_named(const struct run_spec *spec, const char *check)
{
    for (uint32_t i = 0; i < spec->expect_check_count; i++) {
        if (strcmp(spec->expect_checks[i], check) == 0) {
            return true;
        }
    }
    return false;
}

/* A run that did not recover and has no label is metastable or permanent, so it does not contradict
 * a scenario that expects either. */
bool expects_violation(const struct run_spec *spec, const char *check)
{
    return is_named(spec, check) || (strcmp(check, METASTABILITY_NO_RECOVERY) == 0 &&
                                     (is_named(spec, "metastable") || is_named(spec, "permanent")));
}

/* Does a violation of this check prove that the expected one happened? */
static bool confirms(const struct run_spec *spec, const char *check)
{
    return is_named(spec, check) || (strcmp(check, METASTABILITY_NO_RECOVERY) == 0 &&
                                     is_named(spec, "metastable") && is_named(spec, "permanent"));
}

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
    const struct gate_outcome *gate = &judging->gates[index];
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
    const struct expectation *expectation = &judging->expectations[index];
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
                     .line = spec->expect_place.line,
                     .status = cell->runs == 0          ? EXIT_UNKNOWN
                               : is_met                 ? EXIT_HELD
                               : expectation->wrong > 0 ? EXIT_CHECK_FAILED
                                                        : EXIT_UNKNOWN,
                 });
}

/* ---------------------------------------------------------------------- a certain violation */

static void take_violation(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct expectation *expectation = &judging->expectations[cell];
    const int64_t run_id = row->values[0].integer;
    const char *check = row->values[1].text;
    const bool is_expected = expects_violation(spec, check);
    const bool is_counted_apart = spec->verdicts_expected != 0 && strcmp(check, "verdict") == 0;
    if (!is_expected && !is_counted_apart) {
        expectation->unexpected++;
    } else if (confirms(spec, check) && expectation->run_id != run_id) {
        expectation->expected++;
        expectation->run_id = run_id;
    }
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
    const struct expectation *expectation = &judging->expectations[index];
    struct arena *arena = &judging->outcome->arena;
    judging_ask_cell(judging,
                     "SELECT r.run_id, v.invariant FROM violation v JOIN run r USING(run_id) WHERE "
                     "v.known=0 AND NOT " JUDGING_IS_LATE
                     " AND r.cell_id=CAST(?1 AS INTEGER) UNION SELECT run_id, reason FROM "
                     "run WHERE verdict='error' AND cell_id=CAST(?1 AS INTEGER) ORDER BY 1, 2",
                     index, take_violation);
    const struct cell_sums *sums = &judging->sums[index];
    const bool is_open =
        expectation->expected == 0 && (runs == 0 || sums->cut > sums->cut_accepted);
    const bool is_missed = expectation->unexpected > 0 || (expectation->expected == 0 && !is_open);
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_EXPECTATION,
            .cell = index,
            .topic = "violation",
            .name = list_checks(judging, spec),
            .observed = arena_printf(arena, "seen in %lld of %lld runs",
                                     (long long)expectation->expected, (long long)runs),
            .line = spec->expect_place.line,
            .status = is_missed ? EXIT_CHECK_FAILED
                      : is_open ? EXIT_UNKNOWN
                                : EXIT_HELD,
            .message = expectation->unexpected == 0
                           ? ""
                           : arena_printf(arena, "%lld %s that the scenario does not expect",
                                          (long long)expectation->unexpected,
                                          expectation->unexpected == 1 ? "failure occurred"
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
    const int64_t open = asked->spec->verdicts_expected != 0
                             ? judging->expectations[index].vague
                             : cell->unknown - judging->sums[index].cut_accepted;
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

/* The shortest run without a verdict: one that died before one that a limit has cut. */
static void take_unfinished(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome_claim *run = &judging->unfinished[cell];
    if (run->replay == NULL) {
        run->message = judging_text(judging, row->values[2].text);
        run->replay = judging_replay(judging, cell, row->values[3].text);
    }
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
    }
}
