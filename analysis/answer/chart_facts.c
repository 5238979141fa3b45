/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives the verdicts, validations and words that charts show. */
#include "analysis/answer/chart_facts.h"

#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/fleet/decompose_store.h"

#include <math.h>
#include <string.h>

enum chart_verdict chart_verdict_of(const struct question_figure *figure)
{
    return figure->is_failed ? CHART_FAILED : figure->is_open ? CHART_OPEN : CHART_USUAL;
}

enum chart_verdict chart_point_verdict(const struct question *question, uint32_t point)
{
    enum chart_verdict worst = CHART_USUAL;
    for (const struct question_metric *metric = question->metrics; metric != NULL;
         metric = metric->next) {
        const enum chart_verdict own = chart_verdict_of(&metric->figures[point]);
        worst = metric->source != QUESTION_DETAIL && own > worst ? own : worst;
    }
    return worst;
}

bool chart_is_all_or_nothing(const struct question *question, const struct question_metric *metric)
{
    bool is_so = true;
    for (uint32_t i = 0; i < question_point_count(question); i++) {
        const double value = metric->figures[i].value;
        is_so &= metric->source == QUESTION_CHECK ? !(value > 0 && value < 1) : isinf(value) != 0;
    }
    return is_so;
}

const char *chart_value_text(struct arena *arena, const struct question_metric *metric,
                             double value)
{
    if (metric->is_share || metric->source == QUESTION_CHECK) {
        return arena_printf(arena, "%.9g%%", 100 * value);
    }
    if (metric->source == QUESTION_ESTIMATE) {
        return downtime_brief(arena, value);
    }
    return metric->is_duration ? question_duration(arena, value)
                               : arena_printf(arena, "%.9g", value);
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
    /* The adjusted figure is far more precise, but the observed one can also refute the estimate.
     */
    const bool is_adjusted = validation->agrees || !validation->is_plain;
    *out = (struct chart_validation){
        .estimated = figure_of(arena, &validation->said, validation->agrees),
        .simulated = figure_of(arena, is_adjusted ? &validation->controlled : &validation->seen,
                               validation->agrees),
        .is_adjusted = is_adjusted};
    return true;
}

const char *chart_percent(struct arena *arena, double fraction)
{
    return question_percent(arena, fraction);
}
