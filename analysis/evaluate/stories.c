/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the stored stories to the failures and crossed thresholds of an outcome. */
#include "analysis/evaluate/evaluate.h"
#include "analysis/outcome/findings.h"
#include "analysis/story/story.h"

#include <string.h>

static bool load_story(struct outcome *outcome, struct results *results, int64_t run_id,
                       const struct vec **story, struct err *err)
{
    struct vec moments;
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    const bool is_fine = results_read_story(results, run_id, &moments, err);
    if (is_fine && moments.count > 0) {
        struct vec *kept = arena_memdup(&outcome->arena, &moments, sizeof(moments));
        kept->items = arena_memdup(&outcome->arena, moments.items,
                                   (size_t)moments.count * sizeof(struct result_moment));
        *story = kept;
    }
    vec_release(&moments);
    return is_fine;
}

/* A run has one story, which may be about any of its failed checks or crossed thresholds. */
static bool is_about(const struct vec *moments, const char *name)
{
    for (uint32_t i = 0; moments != NULL && i < moments->count; i++) {
        const struct result_moment *moment = vec_at(moments, i);
        if (strcmp(moment->kind, story_kind_name(STORY_FINDING)) == 0) {
            return strncmp(moment->text, name, sizeof(moment->text) - 1) == 0;
        }
    }
    return false;
}

/* The story of a failed command does not end with the name of its check. */
static bool fits(const struct outcome *outcome, const struct vec *moments, const char *check)
{
    for (uint32_t i = 0; outcome->findings != NULL && i < outcome->findings->count; i++) {
        if (is_about(moments, outcome->findings->items[i].example.reason)) {
            return is_about(moments, check);
        }
    }
    return moments != NULL && moments->count > 0;
}

static int64_t run_id_of(const struct outcome *outcome, const struct outcome_failure *failure)
{
    return results_run_id(outcome->cells[failure->cell].id, failure->seed);
}

bool outcome_has_story(const struct outcome *outcome, struct results *results,
                       const struct outcome_failure *failure)
{
    struct vec moments;
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    const bool has = results_read_story(results, run_id_of(outcome, failure), &moments, NULL) &&
                     fits(outcome, &moments, failure->reason);
    vec_release(&moments);
    return has;
}

bool outcome_load_stories(struct outcome *outcome, struct results *results, struct err *err)
{
    bool is_fine = true;
    const uint32_t count = outcome->failure_count + (outcome->answer.failure != NULL);
    for (uint32_t i = 0; i < count && is_fine; i++) {
        struct outcome_failure *failure =
            i < outcome->failure_count ? &outcome->failures[i] : outcome->answer.failure;
        is_fine = load_story(outcome, results, run_id_of(outcome, failure), &failure->moments, err);
        const bool is_shown = strcmp(failure->verdict, "error") == 0 ||
                              fits(outcome, failure->moments, failure->reason);
        failure->moments = is_shown ? failure->moments : NULL;
    }
    struct outcome_claim *claims = outcome_amend_claims(outcome);
    for (uint32_t i = 0; i < outcome->claim_count && is_fine; i++) {
        struct outcome_claim *claim = &claims[i];
        if (outcome_is_crossing(claim)) {
            const int64_t run_id = results_run_id(outcome->cells[claim->cell].id, claim->seed);
            is_fine = load_story(outcome, results, run_id, &claim->moments, err);
            claim->moments = is_about(claim->moments, claim->name) ? claim->moments : NULL;
        }
    }
    return is_fine;
}
