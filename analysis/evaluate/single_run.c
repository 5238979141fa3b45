/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/evaluate/single_run.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/outcome/outcome.h"
#include "sim/spec/interference.h"
#include "sim/spec/threshold.h"

/* Takes away what only a campaign can answer: expected violations, other cells, and doubts of a
 * wider scope. The doubts about timing need a campaign's runs at other CPU speeds. */
static const struct run_spec *question_of(const struct run_spec *spec, bool has_arms,
                                          enum interference_scope scope, struct arena *arena)
{
    struct run_spec *copy = arena_memdup(arena, spec, sizeof(*spec));
    copy->expect = SPEC_EXPECT_PASS;
    copy->verdicts_expected = has_arms ? spec->verdicts_expected : 0;
    if (scope == SCOPE_RUN) {
        copy->unmet_count = 0; /* another configuration may meet them */
    }
    copy->thresholds =
        arena_alloc_array(arena, spec->threshold_count + 1, sizeof(*spec->thresholds));
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        copy->thresholds[i] = spec->thresholds[i];
        copy->thresholds[i].than_cell = 0;
    }
    copy->accepted = arena_alloc_array(arena, spec->accepted_count + INTERFERENCE_KIND_COUNT,
                                       sizeof(*spec->accepted));
    for (uint32_t i = 0; i < spec->accepted_count; i++) {
        copy->accepted[i] = spec->accepted[i];
    }
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        const struct interference_row *row = interference_row_of(kind);
        if (row->scope == SCOPE_CAMPAIGN && (scope == SCOPE_RUN || row->reach == REACH_TIMING)) {
            copy->accepted[copy->accepted_count++] = (struct spec_accept){row->word, "*"};
        }
    }
    return copy;
}

static bool find_seed(const void *context, uint64_t seed, uint64_t *index)
{
    *index = 0;
    return seed == *(const uint64_t *)context;
}

/* The identifier of the claim's doubt, if that makes the run unknown; else NULL. A threshold
 * that is not withdrawn and has no gap may only need more runs. */
static const char *doubt_of(const struct outcome *outcome, const struct outcome_claim *claim,
                            bool has_failed)
{
    const bool overturns =
        outcome->status != EXIT_CHECK_FAILED && interference_reach_of(claim->topic) == REACH_TIMING;
    if (claim->status != EXIT_UNKNOWN || (has_failed && !overturns)) {
        return NULL;
    }
    if (claim->kind != OUTCOME_THRESHOLD) {
        return claim->topic;
    }
    return claim->withdrawn_by != NULL ? claim->withdrawn_by : claim->gap;
}

static void collect(struct outcome *outcome, bool has_failed, struct single_run *judged,
                    struct text *lines)
{
    /* Causes come before their consequences. */
    static const enum outcome_kind kinds[] = {OUTCOME_INTERFERENCE, OUTCOME_UNMET, OUTCOME_UNTESTED,
                                              OUTCOME_THRESHOLD};
    struct arena *arena = &outcome->arena;
    for (uint32_t k = 0; k < ARRAY_COUNT(kinds); k++) {
        for (uint32_t i = 0; i < outcome->claim_count; i++) {
            const struct outcome_claim *claim = &outcome->claims[i];
            const char *doubt =
                claim->kind == kinds[k] ? doubt_of(outcome, claim, has_failed) : NULL;
            judged->has_crossing |= outcome_is_crossing(claim);
            if (doubt != NULL && judged->doubt[0] == '\0') {
                result_copy_text(judged->doubt, sizeof(judged->doubt), doubt);
            }
            if (doubt != NULL) {
                text_printf(
                    lines, "  UNKNOWN %s\n    %s\n    %s\n", arena_one_line(arena, claim->name),
                    arena_one_line(arena, claim->observed), arena_one_line(arena, claim->message));
            }
        }
    }
}

/* The outcome of a campaign of this one run. It may refer to `question`. */
static bool evaluate(const struct run_spec *question, const struct run_result *result,
                     struct outcome *outcome, struct err *err)
{
    struct asked_cell cell = {.label = "", .replay = "", .spec = question};
    const struct asked asked = {.scenario = "",
                                .file = "",
                                .description = "",
                                .yaml = "",
                                .seeds_text = "",
                                .seeds = {.count = 1, .find = find_seed, .context = &result->seed},
                                .cells = &cell,
                                .cell_count = 1,
                                .is_part = true};
    struct results *results = results_open(":memory:", RESULTS_APPEND, err);
    const bool is_fine =
        results != NULL &&
        results_add_cell(results, &(struct results_cell){.label = "", .replicas = -1}, &cell.id,
                         err) &&
        results_add_run(results, cell.id, result, NULL, NULL, err) &&
        results_commit(results, err) && outcome_judge(results, &asked, outcome, err);
    results_close(results, NULL); /* nothing is kept */
    return is_fine;
}

bool single_run_judge(const struct run_spec *spec, const struct run_result *result,
                      struct single_run *judged, struct text *lines, struct err *err)
{
    *judged = (struct single_run){0};
    if (asked_is_estimate(spec) ||
        (result->verdict != VERDICT_PASS && result->verdict != VERDICT_FAIL)) {
        return true;
    }
    struct arena arena;
    struct outcome outcome;
    arena_init(&arena);
    const bool is_fine = evaluate(question_of(spec, result->arms.count > 0, SCOPE_RUN, &arena),
                                  result, &outcome, err);
    if (is_fine) {
        collect(&outcome, result->verdict == VERDICT_FAIL, judged, lines);
        outcome_release(&outcome);
    }
    arena_release(&arena);
    return is_fine;
}

static void list_warnings(struct outcome *outcome, struct text *lines, struct text *json)
{
    struct arena *arena = &outcome->arena;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const bool is_doubt = claim->kind == OUTCOME_INTERFERENCE || claim->kind == OUTCOME_UNMET ||
                              claim->kind == OUTCOME_UNTESTED;
        const bool is_part = claim->kind == OUTCOME_FAULT || claim->kind == OUTCOME_LOAD ||
                             claim->kind == OUTCOME_CHECK;
        const bool is_open = (is_doubt || is_part) && claim->status == EXIT_UNKNOWN;
        if (is_open || outcome_is_warning(claim)) {
            const char *name =
                is_part ? arena_printf(arena, "%s %s", claim->topic, claim->name) : claim->name;
            text_printf(lines, "  warning: %s%s\n    %s\n", arena_one_line(arena, name),
                        is_open ? " (`squall run` gives UNKNOWN unless another run clears this)"
                                : "",
                        arena_one_line(arena, claim->observed));
            text_add(json, json->length > 0 ? "," : "");
            text_add_json(json, name);
        }
    }
}

bool single_run_warn(const struct run_spec *spec, const struct run_result *result,
                     struct text *lines, struct text *json, struct err *err)
{
    ASSERT(result->verdict == VERDICT_PASS);
    if (spec->fleet.is_asked) {
        return true; /* the doubts about an estimate need its episodes */
    }
    struct arena arena;
    struct outcome outcome;
    arena_init(&arena);
    const bool is_fine = evaluate(question_of(spec, result->arms.count > 0, SCOPE_CAMPAIGN, &arena),
                                  result, &outcome, err);
    if (is_fine) {
        list_warnings(&outcome, lines, json);
        outcome_release(&outcome);
    }
    arena_release(&arena);
    return is_fine;
}
