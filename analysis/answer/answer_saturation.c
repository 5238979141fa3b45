/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the busiest resource of the real programs in a configuration that failed a timing verdict.
 * A resource counts only if it was busy while the requests failed or were slow. */
#include "analysis/answer/answering.h"
#include "analysis/figures/crossing.h"
#include "analysis/run/usage_names.h"
#include "analysis/tables/outages.h"
#include "analysis/tables/utilization.h"
#include "sim/spec/program.h"
#include "sim/spec/group_title.h"

#include <math.h>
#include <string.h>

#define COINCIDENCE_MIN 0.5

void answer_saturated(struct answering *answering, const char *group, const char *resource,
                      const char *amount)
{
    answering->has_saturation = true;
    char *name = arena_strdup(answering->arena, resource);
    for (char *dash = strchr(name, '-'); dash != NULL; dash = strchr(dash, '-')) {
        *dash = ' ';
    }
    answer_say(answering, "the saturated resource was the %s of %s (%s)", name,
               spec_group_label(answering->asked->cells[0].spec, group), amount);
}

/* Of the saturated resources, the one with the highest mean is the likeliest bottleneck. */
static double rank_of(const union table_value *row)
{
    return row[UTILIZATION_PEAK].number >= USAGE_SATURATED
               ? 1 + row[UTILIZATION_BUSIEST_NODE].number
               : row[UTILIZATION_PEAK].number;
}

/* The latency includes timeouts. Without parsed requests, the times of the failures are unknown. */
static bool was_busy_in_failure(const struct answering *answering, const union table_value *row)
{
    const struct outcome_claim *claim = answering->answer.claim;
    if (row[UTILIZATION_PEAK].number < USAGE_BUSY) {
        return false;
    }
    const double at_slowest =
        isnan(row[UTILIZATION_AT_SLOWEST].number) ? 1 : row[UTILIZATION_AT_SLOWEST].number;
    const double at_failures = row[UTILIZATION_AT_FAILURES].number;
    return (isnan(at_failures) ? at_slowest : at_failures) >= COINCIDENCE_MIN ||
           (at_slowest > 0 && claim != NULL && claim->threshold != NULL &&
            claim->threshold->limit.metric == THRESHOLD_LATENCY);
}

static const union table_value *find_busiest(const struct answering *answering, uint32_t cell)
{
    const struct outcome *outcome = answering->outcome;
    const union table_value *best = NULL;
    for (const struct table_row *row = outcome_table_of(outcome, &utilization_table)->first;
         row != NULL; row = row->next) {
        if (row->cell == cell && (best == NULL || rank_of(row->values) > rank_of(best)) &&
            was_busy_in_failure(answering, row->values)) {
            best = row->values;
        }
    }
    return best;
}

static bool is_timing_failure(const struct answering *answering)
{
    const struct outcome_answer *answer = &answering->answer;
    const struct outcome_claim *claim = answer->claim;
    if (answer->cell == OUTCOME_WHOLE) {
        return false;
    }
    const struct outcome_arms *arms = &answering->outcome->cells[answer->cell].arms;
    if (answer->question == OUTCOME_ASKS_RECOVERY &&
        arms->stuck + arms->verdicts[OUTCOME_UNSTABLE] > 0) {
        return true;
    }
    if (claim == NULL) {
        return false;
    }
    if (claim->kind == OUTCOME_THRESHOLD) {
        return claim->status == EXIT_THRESHOLD &&
               (claim->threshold == NULL || !crossing_is_of_lost_writes(claim->threshold));
    }
    const struct check_row *row = figures_check(answering->figures, claim->cell, claim->name);
    const bool is_partial = row != NULL && row->is_partial;
    return claim->kind == OUTCOME_CHECK && strcmp(claim->topic, "eventually") == 0 && !is_partial &&
           (claim->status == EXIT_CHECK_FAILED || claim->is_expected);
}

/* A restarted store is busy too, but that does not explain a service that is gone or stuck. */
static bool has_other_cause(const struct answering *answering)
{
    const struct outage_case *cases = answering->figures->outages;
    return cases != NULL && cases[answering->answer.cell].has_stuck_service;
}

static void say_busiest(struct answering *answering)
{
    const struct run_spec *spec = answering->asked->cells[answering->answer.cell].spec;
    if (!(spec_has_programs(spec) || answering->has_collapse) || has_other_cause(answering)) {
        return;
    }
    const union table_value *row = find_busiest(answering, answering->answer.cell);
    if (row == NULL) {
        return;
    }
    const char *amount = arena_printf(answering->arena, "%.0f%% busy at its peak",
                                      100 * row[UTILIZATION_PEAK].number);
    if (row[UTILIZATION_PEAK].number >= USAGE_SATURATED) {
        answer_saturated(answering, row[UTILIZATION_GROUP].text, row[UTILIZATION_RESOURCE].text,
                         amount);
    } else if (spec_has_programs(spec)) { /* a model's limit may be a single thread */
        answer_say(
            answering, "the busiest resource was the %s of %s (%s)", row[UTILIZATION_RESOURCE].text,
            spec_group_label(answering->asked->cells[0].spec, row[UTILIZATION_GROUP].text), amount);
    }
}

/* A plugin's own admission control does not see these requests, which surprises its author. */
static void say_starvation(struct answering *answering)
{
    const double starved_s = answering->figures->cells[answering->answer.cell].starved_s;
    if (starved_s > 0) {
        answer_say(answering,
                   "requests waited up to %s in the host's queue before the plugin saw them, "
                   "because squall does not preempt its work",
                   question_duration(answering->arena, starved_s));
        answer_say(answering, "to receive them at once, set host.cores above the number of the "
                              "plugin's workers");
    }
}

void answer_saturation(struct answering *answering)
{
    if (!is_timing_failure(answering)) {
        return;
    }
    if (!answering->has_saturation) {
        say_busiest(answering);
    }
    say_starvation(answering);
}
