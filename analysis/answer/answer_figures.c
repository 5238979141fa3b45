/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The headline of a campaign that compares figures gives the values of a metric. They follow the
 * axis of a curve, and otherwise rise. Of too many, it takes evenly spaced ones and both ends.
 *
 * Example: "The downtime per year is 88 h with 1 replica, 2.6 h with 3 and 5.2 min with 5". */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/setting_names.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <string.h>

#define METRICS_SAID_SINGLE 5 /* without a sweep, no table has them */
#define VALUES_MAX          12
#define RANKED_MAX          6 /* of more estimates, one setting varies at a time */
#define LENGTH_MAX          220

/* Some points of a metric, in the order in which they are said. */
struct series {
    const struct question_metric *metric;
    const char *const *names; /* by variant; NULL: the points have their own names */
    bool is_axis;             /* the points are the positions of one variant */
    uint32_t *points;
    uint32_t count;
};

/* A figure that several configurations of a ranking have is said once. */
static void add_point(struct answering *answering, struct series *series, uint32_t point)
{
    const struct question_figure *figures = series->metric->figures;
    const bool is_shared = !series->is_axis && series->metric->source != QUESTION_ESTIMATE;
    bool is_new = figures[point].text != NULL;
    for (uint32_t i = 0; i < series->count && is_new && is_shared; i++) {
        is_new = strcmp(figures[series->points[i]].text, figures[point].text) != 0;
    }
    if (series->points == NULL) {
        series->points = arena_alloc_array(
            answering->arena, question_point_count(answering->answer.data), sizeof(uint32_t));
    }
    if (is_new) {
        uint32_t at = series->count++;
        for (; at > 0 && !series->is_axis &&
               figures[series->points[at - 1]].value > figures[point].value;
             at--) {
            series->points[at] = series->points[at - 1];
        }
        series->points[at] = point;
    }
}

/* "with way=direct" */
static const char *holders_of(struct answering *answering, const struct series *series,
                              uint32_t point)
{
    const struct question *question = answering->answer.data;
    const struct question_figure *figures = series->metric->figures;
    struct arena *arena = answering->arena;
    const char *position = question->positions[point % question->position_count];
    if (series->is_axis && question->unit != NULL && point != series->points[0]) {
        return arena_printf(arena, "with %.*s", (int)strcspn(position, " "), position);
    }
    if (series->is_axis || series->metric->source == QUESTION_ESTIMATE) {
        return names_join_words(arena, "with",
                                series->is_axis ? position
                                : series->names != NULL
                                    ? series->names[point / question->position_count]
                                    : question_point_name(question, point, arena));
    }
    ASSERT(figures[point].text != NULL);
    bool *is_member = arena_alloc_array(arena, answering->outcome->cell_count, sizeof(bool));
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        is_member[i] = figures[i].text != NULL && strcmp(figures[i].text, figures[point].text) == 0;
    }
    answering->named = NULL;
    return answer_settings(answering, is_member);
}

static void say_series(struct answering *answering, const char *before, const struct series *series)
{
    struct question *question = answering->answer.data;
    struct question_statement **end = &question->statements;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    const char *items[VALUES_MAX];
    const char *list = NULL;
    for (uint32_t count = series->count < VALUES_MAX ? series->count : VALUES_MAX;
         list == NULL || (strlen(list) > LENGTH_MAX && count >= 2); count--) {
        *end = NULL;
        for (uint32_t i = 0; i < count; i++) {
            const uint32_t point =
                series->points[count == 1
                                   ? 0
                                   : ((i * (series->count - 1)) + ((count - 1) / 2)) / (count - 1)];
            const char *value = answer_state(
                answering, (struct question_statement){
                               .kind = STATEMENT_VALUE, .metric = series->metric, .point = point});
            items[i] =
                names_join_words(answering->arena, value, holders_of(answering, series, point));
        }
        list = answer_list(answering, items, count);
    }
    answer_head(answering, "%sthe %s %s %s", before, series->metric->title,
                series->metric->source == QUESTION_ESTIMATE ? "is" : "was", list);
}

/* The position at which several curves are compared: the first count above the lowest that a
 * threshold names, or else the middle one. */
static uint32_t focus_of(const struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const struct run_spec *spec = answering->asked->cells[0].spec;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        for (uint32_t position = 1; position < question->position_count; position++) {
            const struct outcome_downtime *row = metric->figures[position].estimate;
            if (row != NULL && row->replicas == spec->thresholds[i].estimate.machines) {
                return position;
            }
        }
    }
    return (question->position_count - 1) - (question->position_count / 2);
}

/* Compares the curves at one count, for the service with the most downtime if it has several.
 * Returns the variant of the lowest of them. */
static uint32_t say_across(struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const uint32_t positions = question->position_count;
    const uint32_t focus = focus_of(answering, metric);
    struct series all = {.metric = metric, .names = question->variants};
    struct series one = {.metric = metric, .names = question->settings};
    for (uint32_t i = 0; i < question->variant_count; i++) {
        add_point(answering, &all, (i * positions) + focus);
    }
    const char *service =
        all.count > 0 ? metric->figures[all.points[all.count - 1]].estimate->service : "";
    for (uint32_t i = 0; i < all.count; i++) {
        if (strcmp(metric->figures[all.points[i]].estimate->service, service) == 0) {
            add_point(answering, &one, all.points[i]);
        }
    }
    const bool has_service = one.count > 1 && one.count < all.count;
    if (all.count > 1) {
        say_series(answering,
                   arena_printf(answering->arena,
                                has_service ? "with %s and the service '%s', " : "with %s, ",
                                question->positions[focus], service),
                   has_service ? &one : &all);
    }
    return one.count > 0 ? one.points[0] / positions : 0;
}

void answer_metric(struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const bool has_curves = metric->source == QUESTION_ESTIMATE && question->variant_count > 1 &&
                            (question->is_curve || question_point_count(question) > RANKED_MAX);
    const uint32_t variant = has_curves ? say_across(answering, metric) : 0;
    struct series series = {.metric = metric,
                            .is_axis = has_curves || question->is_curve ||
                                       (question->variant_count == 1 && question->order != NULL &&
                                        !question_is_flat(question, metric))};
    for (uint32_t i = 0;
         i < (series.is_axis ? question->position_count : question_point_count(question)); i++) {
        const uint32_t position =
            series.is_axis && question->order != NULL ? question->order[i] : i;
        add_point(answering, &series, (variant * question->position_count) + position);
    }
    if (series.count > 0) {
        say_series(answering,
                   has_curves
                       ? arena_printf(answering->arena, "for %s, ", question->variants[variant])
                       : "",
                   &series);
    }
}

void answer_measurements(struct answering *answering)
{
    const struct question *question = answering->answer.data;
    const char *clauses[METRICS_SAID_SINGLE];
    uint32_t count = 0;
    uint32_t said = 0;
    for (const struct question_metric *metric = question->metrics;
         metric != NULL && count < METRICS_SAID_SINGLE; metric = metric->next) {
        if (metric->source != QUESTION_MEASURED) {
            continue;
        }
        if (answering->outcome->cell_count == 1) {
            const struct question_statement statement = {.kind = STATEMENT_VALUE, .metric = metric};
            clauses[count++] = arena_printf(answering->arena, "the %s was %s", metric->title,
                                            answer_state(answering, statement));
        } else if (metric->has_caption ? said < 2
                                       : said == 0 && (answering->headline_count == 0 ||
                                                       answering->answer.decision != NULL ||
                                                       !question_is_flat(question, metric))) {
            answer_metric(answering, metric);
            said++;
        }
    }
    if (count > 0) {
        answer_head(answering, "%s", answer_list(answering, clauses, count));
    }
}
