/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer of a campaign that estimates availability: its figures, their main cause, and the
 * assumptions. */
#include "analysis/answer/answering.h"
#include "analysis/answer/failure_rates.h"
#include "analysis/answer/question_build.h"
#include "analysis/figures/downtime.h"
#include "sim/base/base.h"
#include "sim/spec/controller.h"
#include "sim/spec/part.h"
#include "sim/spec/pinning.h"

static void say_cause(struct answering *answering, const struct outcome_downtime *row)
{
    if (row->cause_count > 1) {
        const struct downtime_cause *cause = downtime_largest_cause(row);
        answer_say(answering, "%s%.0f%% of the downtime comes from %s",
                   answer_with_estimate(answering, row), 100 * cause->share, cause->title);
    }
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
        answer_head(answering, "the validation runs agree with the estimate");
    }
}

void answer_unrun_programs(struct answering *answering)
{
    const struct asked *asked = answering->asked;
    bool *is_unrun = arena_alloc_array(answering->arena, asked->cell_count, sizeof(bool));
    uint32_t count = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        is_unrun[i] =
            asked_is_estimate(spec) && !spec->fleet.placement.is_asked && part_has_user_code(spec);
        count += is_unrun[i];
    }
    if (count > 0) {
        const char *ideal = failure_rates_ideal(asked, answering->arena);
        answer_head(answering, "%syour code did not run%s%s",
                    count < asked->cell_count ? answer_with_all(answering, is_unrun) : "",
                    ideal != NULL ? ", so squall assumed that " : "", ideal != NULL ? ideal : "");
    }
}

/* The reports for CI have the answer, but not the table with its assumptions. */
static void say_ideal(struct answering *answering, const struct run_spec *spec)
{
    const char *ideal = failure_rates_ideal(answering->asked, answering->arena);
    if (ideal != NULL && asked_is_estimate(spec) && spec->threshold_count > 0 &&
        !part_has_user_code(spec)) {
        answer_say(answering, "no code ran, so squall assumed that %s", ideal);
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
    const struct question_figure *focus =
        answering->fewest != NULL ? answering->fewest : focus_of(question);
    const struct run_spec *spec = answering->asked->cells[focus->cell].spec;
    answer_about(answering, OUTCOME_ASKS_AVAILABILITY, focus->cell, NULL);
    if (answering->outcome->status == EXIT_HELD && !has_requirement(answering)) {
        answering->answer.is_only_estimate = true;
        answering->answer.remark = "no threshold or check was set";
    }
    say_validated(answering);
    for (const struct question_metric *metric = first; metric != NULL; metric = metric->next) {
        if (metric->source == QUESTION_ESTIMATE && !answering->has_edges) {
            answer_metric(answering, metric);
        }
    }
    if (question->objective != NULL && question_point_count(question) == 1 &&
        focus->crossed == NULL && !focus->is_failed && !focus->is_open) {
        answer_head(answering, "that meets %s", question->objective);
    }
    for (uint32_t i = 0; i < answering->outcome->downtime_count; i++) {
        if (answering->outcome->downtimes[i].is_loss) {
            return true; /* a placement has neither causes nor repairs */
        }
    }
    if (question->variant_count == 1) {
        say_cause(answering, focus->estimate);
    }
    answer_store_figures(answering);
    answer_error_budget(answering, focus->estimate);
    say_ideal(answering, spec);
    say_placement(answering, spec);
    const char *spared = downtime_spared_groups(answering->arena, spec);
    if (*spared != '\0') {
        answer_say(answering, "The nodes of %s were assumed never to fail", spared);
    }
    return true;
}
