/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives the limits, validations and words that charts show. */
#include "analysis/answer/chart_facts.h"

#include "analysis/answer/check_phrases.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/measure/threshold.h"
#include "analysis/outcome/action_nouns.h"
#include "sim/base/text.h"

#include <math.h>
#include <string.h>

struct chart_limit chart_downtime_limit(const struct outcome *outcome, struct arena *arena)
{
    for (uint32_t i = 0; outcome != NULL && i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        struct threshold threshold;
        struct err err = {0};
        if (claim->kind == OUTCOME_THRESHOLD && text_glob("downtime{service:*", claim->topic) &&
            strchr(claim->topic, ',') == NULL &&
            threshold_parse("downtime", claim->name + strlen(claim->topic) + strlen(": "),
                            &threshold, &err) &&
            (threshold.comparison == THRESHOLD_LESS ||
             threshold.comparison == THRESHOLD_LESS_EQUAL)) {
            const char *service = strchr(claim->topic, ':') + 1;
            return (struct chart_limit){threshold.value,
                                        arena_printf(arena, "threshold (%.*s): %s",
                                                     (int)strcspn(service, "}"), service,
                                                     downtime_brief(arena, threshold.value))};
        }
    }
    return (struct chart_limit){0};
}

static struct question_figure figure_of(struct arena *arena, const struct estimate *estimate,
                                        bool agrees)
{
    return (struct question_figure){
        .text =
            arena_printf(arena, "%s (%s to %s)", question_percent(arena, estimate->unavailability),
                         question_percent(arena, fmax(estimate->interval.low, 0)),
                         question_percent(arena, estimate->interval.high)),
        .value = estimate->unavailability,
        .is_failed = !agrees};
}

bool chart_validation_of(const struct outcome_decomposition *part, struct arena *arena,
                         struct chart_validation *out)
{
    const struct decompose_validation *validation = part->validation;
    if (validation == NULL || !validation->is_enough) {
        return false;
    }
    *out = (struct chart_validation){
        .estimated = figure_of(arena, &validation->said, validation->agrees),
        .simulated =
            figure_of(arena, validation->is_plain ? &validation->seen : &validation->controlled,
                      validation->agrees),
        .is_adjusted = !validation->is_plain};
    return true;
}

const char *chart_action_name(const char *action, struct arena *arena)
{
    const char *noun = action_noun(action);
    return noun != NULL ? noun : arena_printf(arena, "%s", action);
}

const char *chart_passed_text(const struct outcome *outcome, struct arena *arena)
{
    const char *held = "no check failed";
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        const struct outcome_check *check = &outcome->checks[i];
        if (check_rank_of(check->name) == CHECK_RANK_LOSS && check->runs == outcome->runs &&
            check->violated + check->known + check->unknown + check->idle == 0) {
            held = check_phrases_find(check->name)->passed;
        }
    }
    return arena_printf(arena, "%s in %lld run%s", held, (long long)outcome->runs,
                        outcome->runs == 1 ? "" : "s");
}

const char *chart_percent(struct arena *arena, double fraction)
{
    return question_percent(arena, fraction);
}
