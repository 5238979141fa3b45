/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * States the claim that decides a campaign's exit status, for every kind of claim. */
#include "analysis/answer/answering.h"
#include "analysis/figures/baseline.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

/* ": MESSAGE", or "" */
static const char *detail(struct arena *arena, const char *message)
{
    return message[0] == '\0' ? "" : arena_printf(arena, ": %s", message);
}

static const char *threshold_clause(struct answering *answering, const struct outcome_claim *claim)
{
    struct arena *arena = answering->arena;
    if (strcmp(claim->topic, OUTCOME_OBJECTIVE) == 0) {
        return arena_printf(arena, "the objective of %s is %s",
                            claim->name + strlen(OUTCOME_OBJECTIVE ": "), claim->observed);
    }
    if (claim->status == EXIT_THRESHOLD) {
        return arena_printf(arena, "the threshold '%s' was crossed (observed: %s)", claim->name,
                            claim->observed);
    }
    if (claim->cell == OUTCOME_WHOLE) {
        return arena_printf(arena, "the threshold '%s' applies to no configuration", claim->name);
    }
    if (isnan(claim->value)) {
        return arena_printf(arena, "nothing was measured for the threshold '%s'%s", claim->name,
                            detail(arena, claim->message));
    }
    const bool shares_boots = spec_shares_boots(answering->asked->cells[claim->cell].spec);
    const char *advice = claim->message[0] != '\0' ? claim->message
                         : shares_boots            ? "it needs more boots"
                                                   : "it needs more runs";
    if (claim->needed > 0) {
        advice =
            arena_printf(arena, "it needs %s",
                         outcome_needed_text(arena, claim->needed, "runs", claim->boots_needed));
    }
    return arena_printf(arena, "the threshold '%s' is not confirmed (observed: %s): %s",
                        claim->name, claim->observed, advice);
}

static const char *expectation_clause(struct answering *answering,
                                      const struct outcome_claim *claim)
{
    struct arena *arena = answering->arena;
    const struct outcome_cell *cell = &answering->outcome->cells[claim->cell];
    const struct gate_outcome *gate = &answering->figures->cells[claim->cell].gate;
    if (strcmp(claim->topic, "verdict") == 0) {
        return arena_printf(arena, "the scenario expects the verdict %s, which occurred in %s",
                            claim->name, claim->observed);
    }
    if (strcmp(claim->topic, "gate") == 0) {
        return claim->message[0] != '\0'
                   ? arena_printf(arena, "the gate failed: %s", claim->message)
               : gate->decision == SPRT_REJECT
                   ? "the gate failed: the probability of no recovery is too high"
                   : arena_printf(arena, "the gate needs at least %llu more %s",
                                  (unsigned long long)gate->more,
                                  gate->more == 1 ? "seed" : "seeds");
    }
    if (claim->message[0] != '\0') {
        return claim->message;
    }
    return arena_printf(arena, "the expected failure of '%s' was not reproduced in %s", claim->name,
                        answer_runs(answering, cell->runs));
}

static const char *runs_clause(struct answering *answering, const struct outcome_claim *claim)
{
    const struct outcome_cell *cell = &answering->outcome->cells[claim->cell];
    if (cell->runs == 0) {
        return "no run was completed";
    }
    if (strcmp(claim->topic, OUTCOME_INCONCLUSIVE) == 0) {
        return arena_printf(answering->arena,
                            "%s, which is over a tenth. Weaken the faults, end them earlier, or "
                            "run more seeds",
                            claim->observed);
    }
    return arena_printf(answering->arena, "%lld of %s %s%s%s%s",
                        (long long)(cell->error > 0 ? cell->error : cell->unknown),
                        answer_total(answering, cell->runs),
                        cell->error > 0 ? "ended with an error" : "had no verdict",
                        claim->message[0] != '\0' ? " (" : "", claim->message,
                        claim->message[0] != '\0' ? ")" : "");
}

static const char *check_clause(struct answering *answering, const struct outcome_claim *claim)
{
    struct arena *arena = answering->arena;
    if (claim->is_idle) {
        return arena_printf(arena, "no run exercised the check '%s'", claim->name);
    }
    return arena_printf(arena, "the check '%s' %s%s%s", claim->name, claim->is_open ? "was " : "",
                        claim->observed, claim->is_open ? detail(arena, claim->message) : "");
}

static const char *baseline_clause(struct answering *answering, const struct outcome_claim *claim)
{
    const char *name = answering->asked->baseline->name;
    if (strcmp(claim->topic, "runs") != 0) {
        return arena_printf(
            answering->arena, "%s %s worse than in the baseline '%s': %s%s",
            claim->cell == OUTCOME_WHOLE ? arena_printf(answering->arena, "'%s'", claim->name)
                                         : claim->name,
            claim->status == EXIT_UNKNOWN ? "may be" : "got", name, claim->observed,
            answering->asked->baseline->has_other_engine
                ? ". Another version of squall has simulated that baseline, so renew it"
                : "");
    }
    const char *obstacles = answering->outcome->baseline_obstacles;
    return arena_printf(answering->arena, "the comparison with the baseline '%s' is incomplete: %s",
                        name, obstacles != NULL ? obstacles : claim->message);
}

static const char *clause_of(struct answering *answering, const struct outcome_claim *claim)
{
    struct arena *arena = answering->arena;
    switch (claim->kind) {
    case OUTCOME_CHECK:
        return check_clause(answering, claim);
    case OUTCOME_PROBE:
        return arena_printf(arena, "no run hit the coverage probe '%s'", claim->name);
    case OUTCOME_THRESHOLD:
        return threshold_clause(answering, claim);
    case OUTCOME_EXPECTATION:
        return expectation_clause(answering, claim);
    case OUTCOME_DECOMPOSITION:
        return arena_printf(arena, "the estimate %s",
                            claim->status == EXIT_UNKNOWN
                                ? "could not be validated, because too few failures occurred"
                                : "disagrees with the validation runs");
    case OUTCOME_FAULT:
        return arena_printf(arena, "the fault '%s' had no effect: %s", claim->name,
                            claim->observed);
    case OUTCOME_LOAD:
        return arena_printf(arena, "the %s '%s' %s", claim->topic, claim->name, claim->observed);
    case OUTCOME_RUNS:
        return runs_clause(answering, claim);
    case OUTCOME_SEEDS:
    case OUTCOME_DETERMINISM:
        return claim->observed;
    case OUTCOME_BASELINE:
        return baseline_clause(answering, claim);
    case OUTCOME_UNMET:
        return arena_printf(arena, "part of the scenario did not take effect (%s)", claim->name);
    case OUTCOME_FINDING:
        return arena_printf(arena, "the failure '%s' occurred", claim->name);
    case OUTCOME_INTERFERENCE:
    case OUTCOME_UNTESTED:
        return arena_printf(arena, "%s: %s", claim->observed, claim->message);
    case OUTCOME_KIND_COUNT:
        break;
    }
    UNREACHABLE();
}

static enum outcome_question question_of(const struct outcome_claim *claim)
{
    if (claim->kind == OUTCOME_THRESHOLD) {
        return OUTCOME_ASKS_THRESHOLD;
    }
    if (claim->kind == OUTCOME_EXPECTATION) {
        return strcmp(claim->topic, "violation") == 0 ? OUTCOME_ASKS_CORRECTNESS
                                                      : OUTCOME_ASKS_RECOVERY;
    }
    return OUTCOME_ASKS_OTHER;
}

void answer_claim(struct answering *answering, const struct outcome_claim *claim)
{
    ASSERT(claim->status != EXIT_HELD);
    answer_cite(answering, question_of(claim), claim);
    if (strcmp(claim->topic, OUTCOME_OBJECTIVE) == 0 && claim->status == EXIT_THRESHOLD &&
        answering->asked->cell_count > 1) {
        return; /* the choice of a configuration says so */
    }
    answer_head(answering, "%s%s%s",
                claim->status == EXIT_UNKNOWN ? "the result is unknown, because " : "",
                answer_with(answering, claim->cell), clause_of(answering, claim));
}
