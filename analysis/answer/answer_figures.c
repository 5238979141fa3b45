/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * States the figures of a metric, whatever it measures. A few are listed, and of many only the
 * extremes are stated. Each figure in a sentence is recorded as a statement. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define METRICS_SAID     3
#define NAMES_SAID       5  /* configurations in one sentence */
#define COUNTS_SAID      12 /* positions that are mere numbers */
#define NAME_LENGTH_SAID 30 /* of a position in a list of positions */
#define VARIANTS_SAID    4
#define FLAT             1.1  /* the ratio within which figures are about the same */
#define NEGLIGIBLE_S     1e-3 /* of downtime per year */

const char *answer_state(struct answering *answering, struct question_statement statement)
{
    const struct question_figure *figure = &statement.metric->figures[statement.point];
    struct question_statement **link = &answering->answer.data->statements;
    ASSERT(figure->text != NULL);
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = arena_memdup(answering->arena, &statement, sizeof(statement));
    const struct outcome_downtime *row = figure->estimate;
    const bool is_negligible = row != NULL && !row->is_loss && !downtime_is_lower_bound(row) &&
                               row->seconds.high < NEGLIGIBLE_S;
    return is_negligible ? "under 1 ms" : figure->text;
}

const char *answer_positions(struct answering *answering, const uint32_t *points, uint32_t count)
{
    const struct question *question = answering->answer.data;
    const char **names = arena_alloc_array(answering->arena, count, sizeof(*names));
    for (uint32_t i = 0; i < count; i++) {
        names[i] = question->positions[points[i] % question->position_count];
        if (question->unit != NULL && i + 1 < count) {
            names[i] = arena_strndup(answering->arena, names[i], strcspn(names[i], " "));
        }
    }
    return answer_list(answering, names, count);
}

/* The figures of a metric at a glance. */
struct survey {
    const struct question_metric *metric;
    const char *subject; /* "the success rate was" */
    const char *verb;    /* "was" */
    uint32_t count;      /* of figures */
    uint32_t least;
    uint32_t most;
    uint32_t usual; /* a point with the most frequent text */
    uint32_t usual_count;
};

static bool has_same_text(const struct question_figure *left, const struct question_figure *right)
{
    return left->text != NULL && right->text != NULL && strcmp(left->text, right->text) == 0;
}

static struct survey survey_of(struct answering *answering, const struct question_metric *metric)
{
    const struct question_figure *figures = metric->figures;
    const uint32_t points = question_point_count(answering->answer.data);
    const char *verb = metric->source == QUESTION_ESTIMATE ? "is" : "was";
    struct survey survey = {.metric = metric,
                            .subject =
                                arena_printf(answering->arena, "the %s %s", metric->title, verb),
                            .verb = verb};
    for (uint32_t i = 0; i < points; i++) {
        if (figures[i].text == NULL) {
            continue;
        }
        const bool is_first = survey.count++ == 0 || isnan(figures[survey.least].value);
        survey.least =
            is_first || figures[i].value < figures[survey.least].value ? i : survey.least;
        survey.most = is_first || figures[i].value > figures[survey.most].value ? i : survey.most;
        /* A text that first appears later has too many exceptions to be stated as the usual one. */
        uint32_t same = 0;
        for (uint32_t k = i; k < points && survey.count <= NAMES_SAID + 1; k++) {
            same += has_same_text(&figures[i], &figures[k]);
        }
        if (same > survey.usual_count) {
            survey.usual = i;
            survey.usual_count = same;
        }
    }
    return survey;
}

static const char *value_at(struct answering *answering, const struct survey *survey,
                            uint32_t point)
{
    return answer_state(answering, (struct question_statement){.kind = STATEMENT_VALUE,
                                                               .metric = survey->metric,
                                                               .point = point});
}

/* "7.9 ms with way=direct" */
static const char *named(struct answering *answering, const struct survey *survey,
                         enum statement_kind kind, uint32_t point)
{
    return arena_printf(answering->arena, "%s with %s",
                        answer_state(answering,
                                     (struct question_statement){
                                         .kind = kind, .metric = survey->metric, .point = point}),
                        question_point_name(answering->answer.data, point, answering->arena));
}

/* Percentages near an end differ by more than their ratio shows. */
static bool is_alike(const struct question_metric *metric, uint32_t left, uint32_t right)
{
    const double values[] = {metric->figures[left].value, metric->figures[right].value};
    return has_same_text(&metric->figures[left], &metric->figures[right]) ||
           (!metric->is_share && values[0] < FLAT * values[1] && values[1] < FLAT * values[0]);
}

/* "5.2 h to 5.4 h with all 5 settings"; NULL: the positions of this variant differ by more. */
static const char *flat_series(struct answering *answering, const struct survey *survey,
                               uint32_t variant)
{
    const struct question_figure *figures = survey->metric->figures;
    const uint32_t count = answering->answer.data->position_count;
    uint32_t least = variant * count;
    uint32_t most = least;
    for (uint32_t i = variant * count; i < (variant + 1) * count; i++) {
        least = figures[i].value < figures[least].value ? i : least;
        most = figures[i].value > figures[most].value ? i : most;
    }
    const bool is_same = has_same_text(&figures[least], &figures[most]);
    if (!is_alike(survey->metric, least, most)) {
        return NULL;
    }
    const char *low = value_at(answering, survey, least);
    return arena_printf(answering->arena, "%s%s%s with all %u settings", low, is_same ? "" : " to ",
                        is_same ? "" : value_at(answering, survey, most), count);
}

/* "88 h, 2.6 h and from then on under 1 ms", or "1 ms with nodes=3 and 2 ms with nodes=5" */
static const char *series_of(struct answering *answering, const struct survey *survey,
                             uint32_t variant)
{
    const struct question *question = answering->answer.data;
    const uint32_t count = question->position_count;
    const char *flat = question->unit == NULL ? flat_series(answering, survey, variant) : NULL;
    if (flat != NULL) {
        return flat;
    }
    const char *values[COUNTS_SAID];
    for (uint32_t i = 0; i < count; i++) {
        values[i] = value_at(answering, survey, variant * count + i);
        if (question->unit == NULL) {
            values[i] =
                arena_printf(answering->arena, "%s with %s", values[i], question->positions[i]);
        }
    }
    uint32_t listed = count;
    while (question->unit != NULL && listed > 1 &&
           strcmp(values[listed - 1], values[listed - 2]) == 0) {
        listed--;
    }
    if (listed < count) {
        values[listed - 1] = arena_printf(
            answering->arena, listed > 1 ? "from then on %s" : "always %s", values[listed - 1]);
    }
    return answer_list(answering, values, listed);
}

/* False: the variants differ at some position. */
static bool say_alike_series(struct answering *answering, const struct survey *survey)
{
    const struct question *question = answering->answer.data;
    for (uint32_t i = question->position_count; i < question_point_count(question); i++) {
        if (!is_alike(survey->metric, i % question->position_count, i)) {
            return false;
        }
    }
    answer_say(answering, "for %s, %s %s", question->variants[0], survey->subject,
               series_of(answering, survey, 0));
    answer_say(answering, "it %s about the same for %s", survey->verb,
               answer_list(answering, question->variants + 1, question->variant_count - 1));
    return true;
}

/* One sentence for each variant. Of many variants, those with the extremes at the last position. */
static void say_series(struct answering *answering, const struct survey *survey)
{
    const struct question *question = answering->answer.data;
    const struct question_figure *ends = survey->metric->figures + question->position_count - 1;
    const size_t count = question->position_count;
    if (question->unit == NULL && say_alike_series(answering, survey)) {
        return;
    }
    uint32_t lowest = 0;
    uint32_t highest = 0;
    for (uint32_t i = 0; i < question->variant_count; i++) {
        lowest = ends[i * count].value < ends[lowest * count].value ? i : lowest;
        highest = ends[i * count].value > ends[highest * count].value ? i : highest;
    }
    /* Without a unit, each figure needs its name, which makes a sentence long. */
    const uint32_t said_max = question->unit != NULL || lowest == highest ? VARIANTS_SAID : 2;
    uint32_t said = 0;
    for (uint32_t variant = 0; variant < question->variant_count; variant++) {
        if (question->variant_count > said_max && variant != lowest && variant != highest) {
            continue;
        }
        uint32_t points[COUNTS_SAID];
        for (uint32_t i = 0; i < count; i++) {
            points[i] = variant * question->position_count + i;
        }
        const char *list = series_of(answering, survey, variant);
        const char *name = question->variants[variant];
        if (said++ > 0) {
            answer_say(answering, "for %s, it %s %s", name, survey->verb, list);
        } else if (question->unit == NULL) {
            answer_say(answering, "for %s, %s %s", name, survey->subject, list);
        } else {
            answer_say(answering, "with %s, %s %s%s%s",
                       answer_positions(answering, points, question->position_count),
                       survey->subject, list, question->variant_count > 1 ? " for " : "",
                       question->variant_count > 1 ? name : "");
        }
    }
    if (said + 1 < question->variant_count) {
        answer_say(answering, "the table has the other %u variants",
                   question->variant_count - said);
    }
}

/* False: the two positions of the axis differ in some variant. */
static bool say_no_change(struct answering *answering, const struct survey *survey)
{
    const struct question *question = answering->answer.data;
    const char *values[VARIANTS_SAID];
    for (uint32_t i = 0; i < question_point_count(question); i += 2) {
        if (!has_same_text(&survey->metric->figures[i], &survey->metric->figures[i + 1])) {
            return false;
        }
    }
    for (uint32_t i = 0; i < question->variant_count; i++) {
        values[i] = arena_printf(answering->arena, "%s with %s", value_at(answering, survey, 2 * i),
                                 question->variants[i]);
    }
    answer_say(answering, "%s %s, for both %s and %s", survey->subject,
               answer_list(answering, values, question->variant_count), question->positions[0],
               question->positions[1]);
    return true;
}

/* In a grid of 2 by 2, the axis may only tune what one variant turns on. The sentence then compares
 * the variants. False: the grid is not of that kind. */
static bool say_switch(struct answering *answering, const struct survey *survey)
{
    struct arena *arena = answering->arena;
    const struct question *question = answering->answer.data;
    const struct question_figure *figures = survey->metric->figures;
    if (question->variant_count != 2 || question->unit != NULL ||
        !has_same_text(&figures[0], &figures[1]) ||
        !(fmin(fabs(figures[2].value - figures[0].value),
               fabs(figures[3].value - figures[1].value)) >
          fabs(figures[3].value - figures[2].value))) {
        return false;
    }
    const char *from = value_at(answering, survey, 0);
    const char *first = value_at(answering, survey, 2);
    answer_say(answering, "with %s instead of %s, the %s goes from %s to %s (%s) or %s (%s)",
               question->variants[1], question->variants[0], survey->metric->title, from, first,
               names_unquoted(arena, question->positions[0]), value_at(answering, survey, 3),
               names_unquoted(arena, question->positions[1]));
    return true;
}

/* The effect of an axis with two positions in each variant. */
static void say_changes(struct answering *answering, const struct survey *survey)
{
    struct arena *arena = answering->arena;
    const struct question *question = answering->answer.data;
    if (question->variant_count > 1 &&
        (say_no_change(answering, survey) || say_switch(answering, survey))) {
        return;
    }
    const char *changes[VARIANTS_SAID];
    for (uint32_t i = 0; i < question->variant_count; i++) {
        const char *from = value_at(answering, survey, 2 * i);
        const char *to = value_at(answering, survey, 2 * i + 1);
        const char *change = strcmp(from, to) == 0
                                 ? arena_printf(arena, "stays at %s", to)
                                 : arena_printf(arena, "goes from %s to %s", from, to);
        changes[i] = question->variant_count > 1
                         ? arena_printf(arena, "%s (%s)", change,
                                        names_unquoted(arena, question->variants[i]))
                         : change;
    }
    const bool continues =
        answering->change_end > 0 && answering->change_end == answering->text.length;
    answer_say(answering, "%sthe %s %s",
               continues ? ""
                         : arena_printf(arena, "with %s instead of %s, ", question->positions[1],
                                        question->positions[0]),
               survey->metric->title, answer_list(answering, changes, question->variant_count));
    answering->change_end = answering->text.length;
}

/* `has_rest`: the usual figure is stated once, for all points that have it. */
static void say_each(struct answering *answering, const struct survey *survey, bool has_rest)
{
    const struct question_figure *figures = survey->metric->figures;
    const char *items[NAMES_SAID + 1];
    uint32_t count = 0;
    for (uint32_t i = 0; i < question_point_count(answering->answer.data); i++) {
        if (figures[i].text != NULL &&
            !(has_rest && has_same_text(&figures[i], &figures[survey->usual]))) {
            ASSERT(count < NAMES_SAID);
            items[count++] = named(answering, survey, STATEMENT_VALUE, i);
        }
    }
    if (has_rest) {
        items[count] =
            names_join_words(answering->arena, value_at(answering, survey, survey->usual),
                             count > 0 ? "otherwise" : "in every configuration");
        count++;
    }
    answer_say(answering, "%s %s", survey->subject, answer_list(answering, items, count));
}

void answer_metric(struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const struct survey survey = survey_of(answering, metric);
    const bool is_whole = survey.count == question_point_count(question);
    const uint32_t unusual = survey.count - survey.usual_count;
    const bool has_rest = is_whole && survey.usual_count > (unusual > 0 ? 2u : 1u);
    const bool is_small_grid = is_whole && question->variant_count > 1 &&
                               question->variant_count <= VARIANTS_SAID &&
                               question->position_count <= NAMES_SAID && unusual > 1;
    const bool is_short_curve =
        is_whole && question->unit != NULL && question->position_count <= COUNTS_SAID;
    /* Several metrics of two configurations need their names only once. */
    const bool has_next = metric->next != NULL && metric->next->source == QUESTION_MEASURED;
    const bool is_pair = is_whole && survey.count == 2 && (has_next || answering->change_end > 0);
    if (metric->source == QUESTION_ESTIMATE && is_whole && question->variant_count > 1 &&
        answer_across(answering, metric)) {
        return;
    }
    if ((is_small_grid || is_pair) && question->position_count == 2) {
        say_changes(answering, &survey);
    } else if ((is_small_grid && strlen(question->positions[0]) <= NAME_LENGTH_SAID) ||
               is_short_curve) {
        say_series(answering, &survey);
    } else if ((has_rest ? unusual : survey.count) <= NAMES_SAID) {
        say_each(answering, &survey, has_rest);
        if (is_whole && survey.count == 2) {
            answer_compare(answering, metric, 0, 1);
        }
    } else {
        const char *least = named(answering, &survey, STATEMENT_LEAST, survey.least);
        answer_say(answering, "%s between %s and %s", survey.subject, least,
                   named(answering, &survey, STATEMENT_MOST, survey.most));
    }
}

/* Without a sweep, one sentence has all metrics. */
static void say_single(struct answering *answering)
{
    const char *clauses[NAMES_SAID];
    uint32_t count = 0;
    for (const struct question_metric *metric = answering->answer.data->metrics;
         metric != NULL && count < NAMES_SAID; metric = metric->next) {
        if (metric->source == QUESTION_MEASURED) {
            const struct survey survey = survey_of(answering, metric);
            clauses[count++] =
                names_join_words(answering->arena, survey.subject, value_at(answering, &survey, 0));
        }
    }
    const char *faults = answer_faults(answering);
    /* The sentence on the checks names the runs and the faults. */
    const bool checks_follow = count > 0 && answering->answer.data->metrics->has_caption &&
                               answering->outcome->check_count > 0;
    if (count > 0 && (answering->text.length > 0 || checks_follow)) {
        answer_say(answering, "%s", answer_list(answering, clauses, count));
    } else if (count > 0) {
        answer_say(answering, "%s in %s%s%s", answer_list(answering, clauses, count),
                   answer_runs(answering, answering->outcome->runs),
                   *faults != '\0' ? " with " : "", faults);
    }
}

void answer_measurements(struct answering *answering)
{
    if (answering->outcome->cell_count == 1) {
        say_single(answering);
        return;
    }
    /* Each metric of a larger grid takes two sentences. */
    const struct question *question = answering->answer.data;
    const bool is_large = question->variant_count > 1 && question->position_count > 2;
    uint32_t said = is_large ? 1 : 0;
    for (const struct question_metric *metric = question->metrics;
         metric != NULL && said < METRICS_SAID; metric = metric->next) {
        if (metric->source == QUESTION_MEASURED) {
            answer_metric(answering, metric);
            said++;
        }
    }
}
