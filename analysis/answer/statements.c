/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The statements are facts about the figures, for scripts. Those that the headline gives come
 * first. The others follow from the figures alone. */
#include "analysis/answer/answering.h"
#include "analysis/metastability/mitigation_text.h"
#include "sim/base/base.h"

#include <math.h>

#define FACTOR_MIN   1.5
#define FACTOR_MAX   1e4
#define NEGLIGIBLE_S 1e-3 /* of downtime per year */

const char *answer_state(struct answering *answering, struct question_statement statement)
{
    const struct question_figure *figure = &statement.metric->figures[statement.point];
    struct question_statement **link = &answering->answer.data->statements;
    ASSERT(figure->text != NULL);
    while (*link != NULL &&
           ((*link)->kind != statement.kind || (*link)->metric != statement.metric ||
            (*link)->point != statement.point)) {
        link = &(*link)->next;
    }
    *link = *link != NULL ? *link : arena_memdup(answering->arena, &statement, sizeof(statement));
    const struct outcome_downtime *row = figure->estimate;
    const bool is_negligible = row != NULL && !row->is_loss && !downtime_is_lower_bound(row) &&
                               row->seconds.high < NEGLIGIBLE_S;
    return is_negligible ? "under 1 ms" : figure->text;
}

static void state(struct answering *answering, enum statement_kind kind,
                  const struct question_metric *metric, uint32_t point, const char *name)
{
    answer_state(answering,
                 (struct question_statement){kind, metric, point, point - 1, name, NULL});
}

static bool is_measured(const struct outcome_downtime *row)
{
    return row != NULL && !row->is_loss && !row->seconds.is_bound && !downtime_is_lower_bound(row);
}

static void state_point(struct answering *answering, const struct question_metric *metric,
                        uint32_t point)
{
    const struct question *question = answering->answer.data;
    const struct outcome_downtime *row = metric->figures[point].estimate;
    const struct outcome_arms *arms = &answering->outcome->cells[metric->figures[point].cell].arms;
    if (metric->source == QUESTION_RECOVERY && arms->stuck > 0 &&
        arms->verdicts[OUTCOME_METASTABLE] == arms->stuck) {
        state(answering, STATEMENT_MITIGATION, metric, point,
              mitigation_words_of(arms->probe)->name);
    } else if (metric->source == QUESTION_RECOVERY && isfinite(metric->figures[point].value)) {
        state(answering, STATEMENT_RECOVERED_AFTER, metric, point, NULL);
    }
    if (row != NULL && row->cause_count > 1) {
        state(answering, STATEMENT_MAIN_CAUSE, metric, point, downtime_largest_cause(row)->title);
    }
    if (question->variant_count == 1 && point > 0 && is_measured(row) &&
        is_measured(metric->figures[point - 1].estimate)) {
        const struct outcome_range rise =
            downtime_difference(row, metric->figures[point - 1].estimate);
        if (rise.low < 0 && rise.high > 0) {
            state(answering, STATEMENT_OPEN, metric, point, NULL);
        } else if (rise.low > 1e-9 * row->seconds.value && question->is_curve &&
                   question->unit != NULL) {
            state(answering, STATEMENT_MORE, metric, point, NULL);
        }
    }
}

static void state_metric(struct answering *answering, const struct question_metric *metric)
{
    const struct question_figure *figures = metric->figures;
    uint32_t count = 0;
    uint32_t least = 0;
    uint32_t most = 0;
    for (uint32_t i = 0; i < question_point_count(answering->answer.data); i++) {
        if (figures[i].text != NULL && !isnan(figures[i].value) &&
            figures[i].withdrawn_by == NULL) {
            least = count == 0 || figures[i].value < figures[least].value ? i : least;
            most = count++ == 0 || figures[i].value > figures[most].value ? i : most;
            state_point(answering, metric, i);
        }
    }
    if (count == 0 || (metric->source == QUESTION_RECOVERY && isfinite(figures[least].value))) {
        return;
    }
    state(answering, count == 1 ? STATEMENT_VALUE : STATEMENT_LEAST, metric, least, NULL);
    if (count > 1) {
        state(answering, STATEMENT_MOST, metric, most, NULL);
    }
    const double factor = figures[most].value / figures[least].value;
    if (count == 2 && !metric->is_share && metric->source != QUESTION_CHECK &&
        !figures[least].is_rough && !figures[most].is_rough && factor >= FACTOR_MIN &&
        factor < FACTOR_MAX &&
        (figures[most].estimate == NULL ||
         downtime_difference(figures[most].estimate, figures[least].estimate).low > 0)) {
        answer_state(answering,
                     (struct question_statement){
                         STATEMENT_FACTOR, metric, most, least,
                         arena_printf(answering->arena, factor < 9.95 ? "%.1f" : "%.0f", factor),
                         NULL});
    }
}

void answer_state_figures(struct answering *answering)
{
    for (const struct question_metric *metric = answering->answer.data->metrics; metric != NULL;
         metric = metric->next) {
        if (metric->source != QUESTION_DETAIL) {
            state_metric(answering, metric);
        }
    }
}
