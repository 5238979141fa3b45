/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * All points are evaluated together, as in a sweep. A trigger that has no effect at one point, such
 * as one of size 0, is therefore excused if it has an effect at another. */
#include "analysis/evaluate/points.h"

#include "analysis/evaluate/evaluate.h"
#include "sim/base/base.h"
#include "sim/spec/interference.h"

#include <string.h>

static const struct run_spec *recovery_question(const struct run_spec *spec, struct arena *arena)
{
    struct run_spec *copy = arena_memdup(arena, spec, sizeof(*spec));
    copy->check_count = 0;
    copy->counts_writes = false;
    copy->threshold_count = 0;
    copy->expect = SPEC_EXPECT_PASS;
    /* Runs that missed the expected verdict were stored as failures, which must not hide doubts. */
    copy->verdicts_expected = spec->verdicts_expected != 0 ? 1U << OUTCOME_STABLE : 0;
    copy->metastability.is_asked = true;
    /* An experiment looks for close verdicts, so its runs have no variants at other speeds. */
    copy->accepted = arena_alloc_array(arena, spec->accepted_count + 1, sizeof(*copy->accepted));
    for (uint32_t i = 0; i < spec->accepted_count; i++) {
        copy->accepted[i] = spec->accepted[i];
    }
    copy->accepted[copy->accepted_count++] =
        (struct spec_accept){interference_row_of(INTERFERENCE_SPEED_DEPENDENT)->word, "*"};
    return copy;
}

/* The experiment itself counts missing and undecided runs, and it reports no checks. */
static bool is_about_points(const struct outcome_claim *claim)
{
    return claim->kind != OUTCOME_SEEDS && claim->kind != OUTCOME_RUNS &&
           claim->kind != OUTCOME_EXPECTATION && claim->kind != OUTCOME_CHECK;
}

/* As in `squall run`, only these doubts overturn a failure. */
static bool doubts_failures(const struct outcome_claim *claim)
{
    return claim->kind == OUTCOME_INTERFERENCE &&
           interference_reach_of(claim->topic) == REACH_TIMING;
}

static bool has_only_failures(const struct outcome_cell *cell)
{
    return cell->arms.verdicts[OUTCOME_STABLE] == 0 &&
           cell->arms.stuck + cell->arms.verdicts[OUTCOME_UNSTABLE] == cell->runs;
}

static bool has_success(const struct outcome *outcome)
{
    uint32_t i = 0;
    while (i < outcome->cell_count && outcome->cells[i].ok == 0) {
        i++;
    }
    return i < outcome->cell_count;
}

static void add_cause(struct point_doubts *doubts, const struct outcome_claim *claim)
{
    const bool is_warning = claim->status == EXIT_HELD;
    const bool is_part = claim->kind == OUTCOME_FAULT || claim->kind == OUTCOME_LOAD;
    const char *name = is_part ? arena_printf(doubts->arena, "%s %s", claim->topic, claim->name)
                               : arena_strdup(doubts->arena, claim->name);
    struct point_cause *cause = doubts->causes;
    while (cause < doubts->causes + doubts->cause_count &&
           (cause->is_warning != is_warning || strcmp(cause->name, name) != 0)) {
        cause++;
    }
    if (cause == doubts->causes + doubts->cause_count) {
        const char *text = arena_printf(
            doubts->arena, "%s%s%s%s", claim->kind == OUTCOME_FAULT ? "it had no effect: " : "",
            claim->observed, claim->message[0] == '\0' ? "" : ": ", claim->message);
        *cause = (struct point_cause){.name = arena_one_line(doubts->arena, name),
                                      .text = arena_one_line(doubts->arena, text),
                                      .is_warning = is_warning};
        doubts->cause_count++;
    }
    cause->points++;
}

/* A system that never serves a request has no capacity and no recovery to measure. */
static void doubt_all(const struct outcome *outcome, const uint32_t *places,
                      struct point_doubts *doubts)
{
    const struct outcome_claim claim = {
        .kind = OUTCOME_UNTESTED,
        .name = interference_row_of(INTERFERENCE_UNTESTED_LOAD)->word,
        .observed = "no request succeeded at any point",
        .message = "check the target and the requests in 'load', or start at a lower load",
        .status = EXIT_UNKNOWN};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        if (outcome->cells[i].offered > 0 && !doubts->is_doubted[places[i]]) {
            doubts->doubted++;
            doubts->is_doubted[places[i]] = true;
            add_cause(doubts, &claim);
        }
    }
}

/* `places` has the index in `is_doubted` for each cell of the outcome. */
static void collect(const struct outcome *outcome, const uint32_t *places,
                    struct point_doubts *doubts)
{
    /* If no request succeeded at any point, the failures need not come from overload. */
    const bool trusts_failures = has_success(outcome);
    doubts->causes =
        arena_alloc_array(doubts->arena, outcome->claim_count + 1, sizeof(*doubts->causes));
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const bool is_doubt = claim->status == EXIT_UNKNOWN && is_about_points(claim);
        const bool is_whole = claim->cell == OUTCOME_WHOLE;
        const uint32_t end = is_whole ? outcome->cell_count : claim->cell + 1;
        for (uint32_t k = is_whole ? 0 : claim->cell; k < end; k++) {
            const struct outcome_cell *cell = &outcome->cells[k];
            const bool stands =
                trusts_failures && has_only_failures(cell) && !doubts_failures(claim);
            if (is_doubt && cell->runs > 0 && !stands) {
                doubts->doubted += doubts->is_doubted[places[k]] ? 0 : 1;
                doubts->is_doubted[places[k]] = true;
                add_cause(doubts, claim);
            } else if (outcome_is_warning(claim) && cell->arms.stuck == 0 &&
                       cell->arms.verdicts[OUTCOME_STABLE] == cell->runs && cell->runs > 0) {
                add_cause(doubts, claim);
            }
        }
    }
    if (!trusts_failures) {
        doubt_all(outcome, places, doubts);
    }
}

bool points_judge(struct results *results, const struct asked *asked,
                  const struct point_ramp *ramps, struct point_doubts *doubts, struct err *err)
{
    struct arena scratch;
    arena_init(&scratch);
    struct asked run = *asked;
    uint32_t *places = arena_alloc_array(&scratch, asked->cell_count, sizeof(*places));
    struct point_ramp *run_ramps = arena_alloc_array(&scratch, asked->cell_count, sizeof(*ramps));
    run.cells = arena_alloc_array(&scratch, asked->cell_count, sizeof(*run.cells));
    run.cell_count = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (asked->cells[i].id != 0) {
            places[run.cell_count] = i;
            run_ramps[run.cell_count] = ramps != NULL ? ramps[i] : (struct point_ramp){0};
            run.cells[run.cell_count] = asked->cells[i];
            run.cells[run.cell_count++].spec = recovery_question(asked->cells[i].spec, &scratch);
        }
    }
    *doubts = (struct point_doubts){
        .arena = doubts->arena,
        .is_doubted = arena_alloc_array(doubts->arena, asked->cell_count, sizeof(bool))};
    struct outcome outcome;
    const bool is_fine =
        run.cell_count == 0 ||
        outcome_judge_points(results, &run, ramps != NULL ? run_ramps : NULL, &outcome, err);
    if (is_fine && run.cell_count > 0) {
        collect(&outcome, places, doubts);
        outcome_release(&outcome);
    }
    arena_release(&scratch);
    return is_fine;
}
