/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the busiest resource of the real programs in a configuration that failed a timing verdict.
 */
#include "analysis/outcome/answer.h"

#include "analysis/outcome/feedback_table.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

#include <string.h>

enum { GROUP = 1, RESOURCE = 2, BUSIEST_NODE = 4, PEAK = 5 }; /* columns of `utilization` */

void answer_saturated(struct answering *answering, const char *group, const char *resource,
                      const char *amount)
{
    answering->has_saturation = true;
    const char *name = strstr(resource, "thread") != NULL  ? "busiest thread"
                       : strstr(resource, "quota") != NULL ? "CPU quota"
                                                           : resource;
    answer_say(answering, "the %s of %s was saturated (%s)", name, group, amount);
}

/* Of the saturated resources, the one with the highest mean is the likeliest bottleneck. */
static double rank_of(const union table_value *row)
{
    return row[PEAK].number >= FEEDBACK_SATURATED ? 1 + row[BUSIEST_NODE].number : row[PEAK].number;
}

static const union table_value *find_busiest(const struct answering *answering, uint32_t cell)
{
    const struct outcome *outcome = answering->outcome;
    const struct run_spec *spec = answering->judging->asked->cells[cell].spec;
    const union table_value *best = NULL;
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        const bool is_it = strcmp(outcome->tables[i].schema->name, "utilization") == 0;
        for (const struct table_row *row = outcome->tables[i].first; is_it && row != NULL;
             row = row->next) {
            if (row->cell == cell && (best == NULL || rank_of(row->values) > rank_of(best))) {
                best = row->values;
            }
        }
    }
    return spec_has_programs(spec) && best != NULL && best[PEAK].number >= FEEDBACK_BUSY ? best
                                                                                         : NULL;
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
        return claim->status == EXIT_THRESHOLD && strstr(claim->topic, "lost-writes") == NULL;
    }
    return claim->kind == OUTCOME_CHECK && strcmp(claim->topic, "eventually") == 0 &&
           (claim->status == EXIT_CHECK_FAILED || claim->is_expected);
}

void answer_saturation(struct answering *answering)
{
    const union table_value *row = !answering->has_saturation && is_timing_failure(answering)
                                       ? find_busiest(answering, answering->answer.cell)
                                       : NULL;
    if (row == NULL) {
        return;
    }
    const char *amount =
        arena_printf(answering->arena, "%.0f%% busy at its peak", 100 * row[PEAK].number);
    if (row[PEAK].number >= FEEDBACK_SATURATED) {
        answer_saturated(answering, row[GROUP].text, row[RESOURCE].text, amount);
    } else {
        answer_say(answering, "the busiest resource was the %s of %s (%s)", row[RESOURCE].text,
                   row[GROUP].text, amount);
    }
}
