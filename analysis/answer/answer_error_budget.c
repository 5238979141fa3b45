/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The answer's sentences on failed requests, the objective and the best change. */
#include "analysis/answer/answering.h"
#include "analysis/figures/error_budget.h"
#include "analysis/figures/estimate_flaws.h"

#include <math.h>
#include <string.h>

const char *answer_with_estimate(struct answering *answering, const struct outcome_downtime *row)
{
    const struct question *question = answering->answer.data;
    return question_point_count(question) == 1
               ? ""
               : arena_printf(answering->arena, "with %s, ",
                              question_point_name(question, question_point_of(question, row),
                                                  answering->arena));
}

static void say_partial(struct answering *answering, const struct outcome_downtime *row)
{
    struct arena *arena = answering->arena;
    const char *low = downtime_brief(arena, row->failed.low);
    const char *high = downtime_brief(arena, row->failed.high);
    const bool has_range = !downtime_is_lower_bound(row) && strcmp(low, high) != 0;
    answer_say(answering, "%sthe failed requests (%s) amount to %s per year%s: %s",
               answer_with_estimate(answering, row),
               error_budget_percent(arena, row->failed.value / downtime_s_per_year(1)),
               downtime_words(arena, row->failed.value),
               has_range
                   ? arena_printf(arena, " (%g%% CI: %s to %s)", 100 * row->confidence, low, high)
                   : "",
               row->partial);
}

/* A met objective needs no advice, and only a decision recommends a replica count. */
static void say_change(struct answering *answering, const struct outcome_downtime *row)
{
    struct arena *arena = answering->arena;
    const struct run_spec *spec = answering->asked->cells[row->cell].spec;
    const struct spec_objective *objective = &spec->fleet.objective;
    const struct question_figure *first = answering->answer.data->metrics->figures;
    const bool is_met =
        answering->fewest != NULL ||
        (objective->is_stated && first->estimate == row && !first->is_failed && !first->is_open);
    const char *size = answer_with_estimate(answering, row);
    const struct saving *best = row->savings;
    const bool has_objective = objective->is_stated && !isnan(row->miss_chance);
    if (has_objective) {
        answer_say(answering, "%sthe chance of missing %s is %s", size,
                   error_budget_objective(arena, objective),
                   error_budget_percent(arena, row->miss_chance));
    }
    if (row->saving_count > 0 && best->kind == SAVING_RESTART) {
        answer_say(answering,
                   "A program of '%s' exits and stays down. If its next start would succeed, give "
                   "it a restart policy (host.restart.policy, or '%s' in a Compose file)",
                   best->group, best->setting);
    } else if (row->saving_count > 0 && downtime_s_per_year(best->value) >= 1 && !is_met &&
               (best->kind != SAVING_REPLICAS || strcmp(best->group, spec->groups[0].name) != 0)) {
        /* A setting whose value is a YAML mapping stands only in the table of changes. */
        const bool is_plain = *best->setting != '\0' && strchr(best->setting, '{') == NULL;
        answer_say(answering, "%sthe best change%s is %s%s, which saves %s of downtime",
                   has_objective ? "" : size, *size != '\0' && has_objective ? " there" : "",
                   best->change, is_plain ? arena_printf(arena, " (%s)", best->setting) : "",
                   downtime_words(arena, downtime_s_per_year(best->value)));
    }
}

static void say_omissions(struct answering *answering, const struct run_spec *spec)
{
    const char *outside[SPEC_NODE_GROUPS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->fleet.node_group_count && spec->fleet.zones.count > 0; i++) {
        if (!spec->fleet.node_groups[i].is_in_zones) {
            outside[count++] =
                arena_printf(answering->arena, "'%s'", spec->fleet.node_groups[i].name);
        }
    }
    if (count > 0) {
        answer_say(answering,
                   "Zone outages were assumed to spare %s: to change that, set 'inZones: true' in "
                   "nodeGroups",
                   answer_list(answering, outside, count));
    }
    if (spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE && estimate_probe_path(spec) != NULL) {
        answer_say(answering,
                   "The load calls only the probe's path %s, so users may see more downtime",
                   estimate_probe_path(spec));
    }
}

void answer_error_budget(struct answering *answering, const struct outcome_downtime *focus)
{
    const struct question *question = answering->answer.data;
    const struct run_spec *spec = answering->asked->cells[focus->cell].spec;
    const struct outcome_downtime *partial = NULL;
    for (uint32_t i = question_point_count(question); i-- > 0;) {
        const struct outcome_downtime *row = question->metrics->figures[i].estimate;
        if (row != NULL && *row->partial != '\0' &&
            (partial == NULL || row->estimate.unavailability < 0.5)) {
            partial = row;
        }
    }
    if (partial != NULL) {
        say_partial(answering, partial);
    }
    /* Of several variants, none stands for the others. */
    if (question->variant_count == 1 &&
        (focus->seconds.value >= 1 || spec->fleet.objective.is_stated)) {
        say_change(answering, focus);
    }
    say_omissions(answering, spec);
}
