/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * States the best and the worst figure of a metric, whatever it measures. The table has the others.
 * Each figure in a sentence is recorded as a statement. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"
#include "sim/spec/threshold.h"

#include <math.h>
#include <string.h>

#define METRICS_SAID        2
#define METRICS_SAID_SINGLE 5   /* without a sweep, no table has them */
#define NAMES_SAID          4   /* of the configurations that share a figure, however long */
#define NAMES_LENGTH_SAID   60  /* of more than those */
#define FACTOR_SAID         1.5 /* a smaller ratio shows best in the figures themselves */
#define FACTOR_MAX          1e4
#define NEGLIGIBLE_S        1e-3 /* of downtime per year */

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

/* The extremes of a metric among the points `first`, `first + stride`, ... */
struct extremes {
    const struct question_metric *metric;
    uint32_t count; /* of figures */
    uint32_t least;
    uint32_t most;
    bool is_of_all; /* points */
};

static struct extremes extremes_of(const struct question *question,
                                   const struct question_metric *metric, uint32_t first,
                                   uint32_t stride)
{
    const struct question_figure *figures = metric->figures;
    struct extremes found = {.metric = metric, .is_of_all = stride == 1};
    for (uint32_t i = first; i < question_point_count(question); i += stride) {
        if (figures[i].text != NULL) {
            const bool is_first = found.count++ == 0 || isnan(figures[found.least].value);
            found.least =
                is_first || figures[i].value < figures[found.least].value ? i : found.least;
            found.most = is_first || figures[i].value > figures[found.most].value ? i : found.most;
        }
    }
    return found;
}

static bool is_flat(const struct extremes *found)
{
    const struct question_figure *figures = found->metric->figures;
    return strcmp(figures[found->least].text, figures[found->most].text) == 0;
}

/* "with way=direct". In a campaign of runs, it names every configuration that has this figure. */
static const char *holders_of(struct answering *answering, const struct question_metric *metric,
                              uint32_t point)
{
    if (metric->source == QUESTION_ESTIMATE) {
        return names_join_words(
            answering->arena, "with",
            question_point_name(answering->answer.data, point, answering->arena));
    }
    bool *is_member = arena_alloc_array(answering->arena, answering->outcome->cell_count, 1);
    const uint32_t all = answering->outcome->cell_count;
    const char *own = metric->figures[point].text;
    uint32_t count = 0;
    ASSERT(own != NULL);
    for (uint32_t i = 0; i < all; i++) {
        const char *text = metric->figures[i].text;
        is_member[i] = text != NULL && strcmp(text, own) == 0;
        count += is_member[i];
    }
    const char *names = answer_settings(answering, is_member);
    return count > NAMES_SAID && strlen(names) > NAMES_LENGTH_SAID
               ? arena_printf(answering->arena, "in %u of %u configurations", count, all)
               : names;
}

static const char *state_extreme(struct answering *answering, const struct extremes *found,
                                 enum statement_kind kind)
{
    const uint32_t point = kind == STATEMENT_LEAST ? found->least : found->most;
    const struct question_statement statement = {
        .kind = found->is_of_all ? kind : STATEMENT_VALUE, .metric = found->metric, .point = point};
    const char *value = answer_state(answering, statement);
    const char *holders = holders_of(answering, found->metric, point);
    return found->count <= 2 || is_flat(found)
               ? names_join_words(answering->arena, value, holders)
               : arena_printf(answering->arena, "%s %s (%s)",
                              kind == STATEMENT_LEAST ? "lowest" : "highest", holders, value);
}

/* False if the figure is rough or only a bound. */
static bool is_precise(const struct question_figure *figure)
{
    return strspn(figure->text, "0123456789") > 0 && figure->value > 0;
}

/* ", which is 6.1 times as high" for two figures that clearly differ; else "". */
static const char *factor_of(struct answering *answering, const struct extremes *found)
{
    const struct question_figure *more = &found->metric->figures[found->most];
    const struct question_figure *less = &found->metric->figures[found->least];
    const double factor = more->value / less->value;
    if (found->count != 2 || found->metric->is_share || !is_precise(more) || !is_precise(less) ||
        factor < FACTOR_SAID || factor >= FACTOR_MAX ||
        (more->estimate != NULL &&
         !(downtime_difference(more->estimate, less->estimate).low > 0))) {
        return "";
    }
    const char *text = arena_printf(answering->arena, factor < 9.95 ? "%.1f" : "%.0f", factor);
    answer_state(answering, (struct question_statement){.kind = STATEMENT_FACTOR,
                                                        .metric = found->metric,
                                                        .point = found->most,
                                                        .other = found->least,
                                                        .name = text});
    return arena_printf(answering->arena, ", which is %s times as high", text);
}

static void say_extremes(struct answering *answering, const struct extremes *found)
{
    const struct question_metric *metric = found->metric;
    const char *verb = metric->source == QUESTION_ESTIMATE ? "is" : "was";
    if (question_point_count(answering->answer.data) == 1 || is_flat(found)) {
        answer_say(answering, "the %s %s %s", metric->title, verb,
                   state_extreme(answering, found, STATEMENT_LEAST));
        return;
    }
    const char *least = state_extreme(answering, found, STATEMENT_LEAST);
    const char *most = state_extreme(answering, found, STATEMENT_MOST);
    answer_say(answering, "the %s %s %s, and %s%s", metric->title, verb, least, most,
               factor_of(answering, found));
}

/* The position at which the variants of an estimate are compared: that of the first threshold with
 * a replica count, or else the middle one. */
static uint32_t focus_of(const struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const struct run_spec *spec = answering->asked->cells[0].spec;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        for (uint32_t position = 0; position < question->position_count; position++) {
            const struct outcome_downtime *row = metric->figures[position].estimate;
            if (row != NULL && row->replicas == spec->thresholds[i].estimate.machines) {
                return position;
            }
        }
    }
    return (question->position_count - 1) - (question->position_count / 2);
}

void answer_metric(struct answering *answering, const struct question_metric *metric)
{
    const struct question *question = answering->answer.data;
    const struct extremes all = extremes_of(question, metric, 0, 1);
    say_extremes(answering, &all);
    /* The replica count decides the extremes of several curves, which hides how they differ. */
    if (question->is_curve && question->variant_count > 1 &&
        all.least % question->position_count != all.most % question->position_count) {
        const struct extremes across =
            extremes_of(question, metric, focus_of(answering, metric), question->position_count);
        if (across.count > 1 && !is_flat(&across)) {
            answering->lead = "for an equal replica count, ";
            say_extremes(answering, &across);
        }
    }
}

/* Without a sweep, one sentence has all metrics. */
static void say_single(struct answering *answering)
{
    const char *clauses[METRICS_SAID_SINGLE];
    uint32_t count = 0;
    for (const struct question_metric *metric = answering->answer.data->metrics;
         metric != NULL && count < METRICS_SAID_SINGLE; metric = metric->next) {
        if (metric->source == QUESTION_MEASURED) {
            const struct question_statement statement = {.kind = STATEMENT_VALUE, .metric = metric};
            clauses[count++] = arena_printf(answering->arena, "the %s was %s", metric->title,
                                            answer_state(answering, statement));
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
    uint32_t said = 0;
    for (const struct question_metric *metric = answering->answer.data->metrics;
         metric != NULL && said < METRICS_SAID; metric = metric->next) {
        const struct extremes found = extremes_of(answering->answer.data, metric, 0, 1);
        /* A metric that no setting changes is news only if the answer has nothing else. */
        if (metric->source == QUESTION_MEASURED && found.count > 0 &&
            (answering->text.length == 0 || metric->has_caption || !is_flat(&found))) {
            say_extremes(answering, &found);
            said++;
        }
    }
}
