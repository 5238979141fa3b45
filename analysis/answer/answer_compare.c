/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares figures along the setting that a sweep asks about. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/setting_names.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <string.h>

#define FACTOR_SAID   1.5 /* a smaller ratio shows best in the figures themselves */
#define FACTOR_MAX    1e4
#define VARIANTS_SAID 8
#define CURVES_SAID   4

/* False if one of the figures is rough or only a bound. */
static bool is_precise(const struct question_figure *figure)
{
    return figure->text != NULL && strspn(figure->text, "0123456789") > 0 && figure->value > 0;
}

/* "6.1 times as high", or "30 min higher"; NULL: `high` is not clearly higher. */
static const char *comparison_of(struct answering *answering, const struct question_metric *metric,
                                 uint32_t high, uint32_t low)
{
    const struct question_figure *more = &metric->figures[high];
    const struct question_figure *less = &metric->figures[low];
    if (metric->is_share || !is_precise(more) || !is_precise(less) ||
        (more->estimate != NULL &&
         !(downtime_difference(more->estimate, less->estimate).low > 0))) {
        return NULL;
    }
    const double factor = more->value / less->value;
    struct question_statement statement = {
        .kind = STATEMENT_MORE, .metric = metric, .point = high, .other = low};
    if (factor >= FACTOR_SAID && factor < FACTOR_MAX) {
        statement.kind = STATEMENT_FACTOR;
        statement.name = arena_printf(answering->arena, factor < 9.95 ? "%.1f" : "%.0f", factor);
        answer_state(answering, statement);
        return arena_printf(answering->arena, "%s times as high", statement.name);
    }
    if (more->estimate == NULL || factor >= FACTOR_MAX) {
        return NULL;
    }
    answer_state(answering, statement);
    return names_join_words(answering->arena,
                            downtime_brief(answering->arena, more->value - less->value), "higher");
}

/* `names`: of the two points. */
static void say_comparison(struct answering *answering, const struct question_metric *metric,
                           const uint32_t points[2], const char *const names[2])
{
    const uint32_t high = metric->figures[points[1]].value > metric->figures[points[0]].value;
    const char *comparison = comparison_of(answering, metric, points[high], points[1 - high]);
    if (comparison != NULL) {
        answer_say(answering, "it%s %s with %s",
                   metric->source == QUESTION_ESTIMATE ? " is" : " was", comparison, names[high]);
    }
}

void answer_compare(struct answering *answering, const struct question_metric *metric,
                    uint32_t point, uint32_t other)
{
    const struct question *question = answering->answer.data;
    say_comparison(answering, metric, (const uint32_t[]){point, other},
                   (const char *const[]){question_point_name(question, point, answering->arena),
                                         question_point_name(question, other, answering->arena)});
}

/* The point that the first threshold with a replica count is about; else the middle of the last
 * variant. */
static uint32_t focus_of(const struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const struct run_spec *spec = answering->asked->cells[0].spec;
    const uint32_t points = question_point_count(question);
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_estimate_tags *tags = &spec->thresholds[i].estimate;
        for (uint32_t point = 0; point < points && tags->service != NULL; point++) {
            const struct outcome_downtime *row = metric->figures[point].estimate;
            if (row->replicas == tags->machines && strcmp(row->service, tags->service) == 0) {
                return point;
            }
        }
    }
    return points - 1 - question->position_count / 2;
}

static const char *value_at(struct answering *answering, const struct question_metric *metric,
                            uint32_t point)
{
    return answer_state(answering, (struct question_statement){
                                       .kind = STATEMENT_VALUE, .metric = metric, .point = point});
}

/* "from 88 h to 6.6 h": the variant of this point, from its first position to its last. */
static const char *span_of(struct answering *answering, const struct question_metric *metric,
                           uint32_t point)
{
    const uint32_t positions = answering->answer.data->position_count;
    const uint32_t first = point - point % positions;
    const char *from = value_at(answering, metric, first);
    return arena_printf(answering->arena, "from %s to %s", from,
                        value_at(answering, metric, first + positions - 1));
}

bool answer_across(struct answering *answering, const struct question_metric *metric)
{
    struct arena *arena = answering->arena;
    const struct question *question = answering->answer.data;
    const uint32_t positions = question->position_count;
    const uint32_t focus = focus_of(answering, metric);
    const char *service = metric->figures[focus].estimate->service;
    /* If services and settings both vary, the settings are compared within one service. */
    const bool has_both =
        *question->settings[0] != '\0' && strcmp(question->settings[0], question->variants[0]) != 0;
    uint32_t points[VARIANTS_SAID + 1];
    const char *names[VARIANTS_SAID + 1];
    uint32_t count = 0;
    for (uint32_t i = 0; i < question->variant_count && count <= VARIANTS_SAID; i++) {
        points[count] = i * positions + focus % positions;
        names[count] = (has_both ? question->settings : question->variants)[i];
        count +=
            !has_both || strcmp(metric->figures[points[count]].estimate->service, service) == 0;
    }
    const bool are_few_curves = question->unit != NULL && question->variant_count <= CURVES_SAID;
    if (count < 2 || count > VARIANTS_SAID || (!has_both && (are_few_curves || count == 2))) {
        return false;
    }
    const char *items[VARIANTS_SAID];
    for (uint32_t i = 0; i < count; i++) {
        items[i] =
            arena_printf(arena, "%s with %s", value_at(answering, metric, points[i]), names[i]);
    }
    answer_say(answering, "for %s, the %s%s is %s", question->positions[focus % positions],
               metric->title, has_both ? arena_printf(arena, " of '%s'", service) : "",
               answer_list(answering, items, count));
    if (count == 2) {
        say_comparison(answering, metric, points, names);
    }
    const char *first = span_of(answering, metric, points[0]);
    answer_say(answering, "from %s to %s, it goes %s with %s, and %s with %s",
               question->positions[0], question->positions[positions - 1], first, names[0],
               span_of(answering, metric, points[count - 1]), names[count - 1]);
    return true;
}
