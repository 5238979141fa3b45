/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of a campaign that estimates availability. It states the figures, compares the
 * steps of a single curve, and names the assumptions. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"
#include "sim/spec/controller.h"
#include "sim/spec/pinning.h"

#include <math.h>
#include <string.h>

static bool is_measured(const struct outcome_downtime *row)
{
    return row != NULL && !row->seconds.is_bound && !downtime_is_lower_bound(row);
}

/* True if the confidence intervals show that `row` has more downtime. */
static bool has_more(const struct outcome_downtime *row, const struct outcome_downtime *than)
{
    const double rounding_error = 1e-9 * row->seconds.value;
    return is_measured(row) && is_measured(than) &&
           downtime_difference(row, than).low > rounding_error;
}

/* Names the steps of a curve that add downtime. */
static void say_setbacks(struct answering *answering, const struct question_metric *metric)
{
    const uint32_t positions = answering->answer.data->position_count;
    uint32_t *points = arena_alloc_array(answering->arena, positions, sizeof(*points));
    uint32_t count = 0;
    struct interval factors = {INFINITY, 0};
    for (uint32_t i = 1; i < positions; i++) {
        if (has_more(metric->figures[i].estimate, metric->figures[i - 1].estimate)) {
            const double factor = metric->figures[i].value / metric->figures[i - 1].value;
            factors = (struct interval){fmin(factors.low, factor), fmax(factors.high, factor)};
            points[count++] = i;
            answer_state(answering,
                         (struct question_statement){
                             .kind = STATEMENT_MORE, .metric = metric, .point = i, .other = i - 1});
        }
    }
    const bool has_one_factor = factors.low >= 1.1 && factors.high < 1.05 * factors.low;
    if (count > 0) {
        answer_say(answering, "with %s, the downtime is %s with the next smaller count",
                   answer_positions(answering, points, count),
                   has_one_factor
                       ? arena_printf(answering->arena, "about %.1f times as high as", factors.high)
                       : "higher than");
    }
}

static void say_open_steps(struct answering *answering, const struct question_metric *metric)
{
    const uint32_t positions = answering->answer.data->position_count;
    const char **steps = arena_alloc_array(answering->arena, positions, sizeof(*steps));
    uint32_t count = 0;
    for (uint32_t i = 1; i < positions; i++) {
        const struct outcome_downtime *before = metric->figures[i - 1].estimate;
        const struct outcome_downtime *row = metric->figures[i].estimate;
        const struct outcome_range gain = downtime_difference(before, row);
        if (is_measured(before) && is_measured(row) && !(gain.low >= 0 || gain.high <= 0)) {
            answer_state(answering,
                         (struct question_statement){
                             .kind = STATEMENT_OPEN, .metric = metric, .point = i, .other = i - 1});
            steps[count++] =
                names_join_words(answering->arena, "for",
                                 answer_positions(answering, (const uint32_t[]){i - 1, i}, 2));
        }
    }
    if (count > 0) {
        answer_say(answering, "the confidence intervals overlap %s",
                   answer_list(answering, steps, count));
    }
}

/* The largest cause, and those that have the same rounded percentage; "": there is only one. */
static const char *main_causes_of(struct answering *answering, const struct outcome_downtime *row,
                                  uint32_t *count)
{
    const char **titles =
        arena_alloc_array(answering->arena, row->cause_count + 1, sizeof(*titles));
    *count = 0;
    for (uint32_t i = 0; i < row->cause_count && row->cause_count > 1; i++) {
        if (lrint(100 * row->causes[i].share) == lrint(100 * downtime_largest_cause(row)->share)) {
            titles[(*count)++] = row->causes[i].title;
        }
    }
    return answer_list(answering, titles, *count);
}

/* The main cause at the position `last`, and from where on a count has that cause. */
static void say_cause(struct answering *answering, const struct question_metric *metric,
                      uint32_t last)
{
    const struct question *question = answering->answer.data;
    uint32_t count = 0;
    const char *causes = main_causes_of(answering, metric->figures[last].estimate, &count);
    if (count == 0) {
        return;
    }
    uint32_t first = last;
    for (uint32_t other = 0;
         question->is_curve && question->unit != NULL && first > 0 &&
         strcmp(causes, main_causes_of(answering, metric->figures[first - 1].estimate, &other)) ==
             0;) {
        first--;
    }
    for (uint32_t i = first; i <= last; i++) {
        answer_state(answering, (struct question_statement){.kind = STATEMENT_MAIN_CAUSE,
                                                            .metric = metric,
                                                            .point = i,
                                                            .name = causes});
    }
    answer_say(answering, "%sthe largest %s %s (%.0f%%%s%s%s)",
               first == 0 && (first < last || question->position_count == 1)
                   ? ""
                   : arena_printf(answering->arena, first < last ? "from %s on, " : "with %s, ",
                                  question->positions[first]),
               count > 1 ? "causes are" : "cause is", causes,
               100 * downtime_largest_cause(metric->figures[last].estimate)->share,
               count > 1 ? " each" : "", first < last ? " with " : "",
               first < last ? question->positions[last] : "");
}

static void say_validated(struct answering *answering)
{
    uint32_t count = 0;
    uint32_t agreeing = 0;
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const struct outcome_claim *claim = &answering->outcome->claims[i];
        count += claim->kind == OUTCOME_DECOMPOSITION;
        agreeing +=
            claim->kind == OUTCOME_DECOMPOSITION && claim->status == EXIT_HELD && !claim->is_open;
    }
    if (count > 0 && agreeing == count) {
        answer_say(answering, "the validation runs agree with the estimate");
    }
}

/* Explains "at most" and "at least". */
static void say_bounds(struct answering *answering, const struct question_metric *metric)
{
    bool has_upper = false;
    bool has_lower = false;
    for (uint32_t i = 0; i < question_point_count(answering->answer.data); i++) {
        const struct outcome_downtime *row = metric->figures[i].estimate;
        has_upper |= row != NULL && row->seconds.is_bound;
        has_lower |= row != NULL && downtime_is_lower_bound(row);
    }
    if (has_upper) {
        answer_say(answering, "where no outage was observed, only an upper bound can be known");
    }
    if (has_lower) {
        answer_say(answering,
                   "not every outage was observed to its end, so the downtime may be far longer");
    }
}

void answer_unrun_programs(struct answering *answering)
{
    const struct asked *asked = answering->asked;
    bool *is_unrun = arena_alloc_array(answering->arena, asked->cell_count, sizeof(bool));
    uint32_t count = 0;
    bool is_stated = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        is_unrun[i] =
            asked_is_estimate(spec) && !spec->fleet.placement.is_asked && spec_has_programs(spec);
        count += is_unrun[i];
        for (uint32_t k = 0; is_unrun[i] && k < spec->fleet.service_count; k++) {
            is_stated |= spec->fleet.services[k].failover_ns > 0;
        }
    }
    if (count > 0) {
        answer_say(answering, "%sno program ran, and failover was assumed to %s",
                   count < asked->cell_count ? answer_with_all(answering, is_unrun) : "",
                   is_stated ? "take the stated time" : "be perfect");
    }
}

static void say_placement(struct answering *answering, const struct run_spec *spec)
{
    const struct spec_fleet *fleet = &spec->fleet;
    bool has_pinned = false;
    bool has_free = false;
    bool has_replaced = false;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        const uint32_t owner = pinning_owner(spec, i);
        const bool is_free = owner == PINNING_NO_OWNER && pinning_group_fails(spec, i);
        has_pinned |= owner == i;
        has_free |= is_free;
        has_replaced |= is_free && pinning_replacement_ns(spec, group) != INT64_MAX;
        if (owner == i) {
            answer_say(answering,
                       "The pods of '%s' are pinned to the machine '%s', and fail with it",
                       group->name, pinning_machine(group));
        } else if (owner != PINNING_NO_OWNER) {
            answer_say(answering,
                       "The pods of '%s' share the machine and the failure rates of '%s'",
                       group->name, spec->groups[owner].name);
        } else if (is_free && spec_is_pod(group) && spec_controller_of(group).pinned_to != NULL) {
            answer_say(answering,
                       "The pods of '%s' are pinned, but were assumed to fail independently",
                       group->name);
        }
    }
    if (fleet->pinned_to != NULL && fleet->machines > 1 &&
        (fleet->maintenance_every_ns > 0 || fleet->drain_every_ns > 0)) {
        answer_say(answering, "Maintenance and drains were assumed to stop one pod at a time");
    }
    if (has_free && spec_has_programs(spec) && fleet->machines + fleet->node_group_count > 1) {
        answer_say(answering, "Each %sreplica was assumed to have its own machine",
                   has_pinned ? "other " : "");
    }
    if (has_replaced) {
        answer_say(answering, "A spare machine was assumed, so a Deployment awaits no repair");
    }
}

/* Does the scenario demand anything, apart from the checks that every run has? */
static bool has_requirement(const struct answering *answering)
{
    const struct asked *asked = answering->asked;
    bool has_any = asked->baseline != NULL;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        has_any = has_any || spec->check_count > 0 || spec->metastability.is_asked;
    }
    for (uint32_t i = 0; i < answering->outcome->claim_count; i++) {
        const enum outcome_kind kind = answering->outcome->claims[i].kind;
        has_any = has_any || kind == OUTCOME_THRESHOLD || kind == OUTCOME_EXPECTATION ||
                  kind == OUTCOME_DECOMPOSITION;
    }
    return has_any;
}

/* The point that the further sentences describe: the last one, or the best of several codes. */
static const struct question_figure *focus_of(const struct question *question)
{
    const bool has_codes = question->is_curve && question->unit == NULL;
    const struct question_figure *focus = NULL;
    for (uint32_t i = 0; i < question_point_count(question); i++) {
        const struct question_figure *figure = &question->metrics->figures[i];
        if (figure->text != NULL &&
            (focus == NULL || !has_codes || !(figure->value > focus->value))) {
            focus = figure;
        }
    }
    ASSERT(focus != NULL);
    return focus;
}

bool answer_availability(struct answering *answering)
{
    if (answering->outcome->downtime_count == 0) {
        return false;
    }
    const struct question *question = answering->answer.data;
    const struct question_metric *first = question->metrics;
    const struct question_figure *focus = focus_of(question);
    const bool is_decided = answering->answer.decision != NULL;
    const struct run_spec *spec = answering->asked->cells[focus->cell].spec;
    answer_about(answering, OUTCOME_ASKS_AVAILABILITY, focus->cell, NULL);
    if (answering->outcome->status == EXIT_HELD && !has_requirement(answering)) {
        answering->answer.is_only_estimate = true;
        answering->answer.remark = "no threshold or check was set";
    }
    say_validated(answering);
    for (const struct question_metric *metric = first; metric != NULL; metric = metric->next) {
        if (metric->source == QUESTION_ESTIMATE && !is_decided) {
            answer_metric(answering, metric);
        }
    }
    for (uint32_t i = 0; i < answering->outcome->downtime_count; i++) {
        if (answering->outcome->downtimes[i].is_loss) {
            return true; /* a placement has neither causes nor repairs */
        }
    }
    if (question->variant_count == 1 && !is_decided) {
        /* Positions that differ in more than their count are no steps. */
        if (question->is_curve && question->unit != NULL) {
            say_setbacks(answering, first);
        }
        say_cause(answering, first, (uint32_t)(focus - first->figures));
        say_open_steps(answering, first);
    }
    say_bounds(answering, first);
    answer_store_figures(answering);
    answer_error_budget(answering, focus->estimate);
    say_placement(answering, spec);
    const char *spared = downtime_spared_groups(answering->arena, spec);
    if (*spared != '\0') {
        answer_say(answering, "The nodes of %s were assumed never to fail", spared);
    }
    return true;
}
