/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A stretch of measured code runs without a break, so other threads miss its intermediate states,
 * such as a count of in-flight requests. Some runs in which threads have overlapped are repeated
 * with preemption (speed_question.h). A timing verdict that changes there is unknown, even if it
 * was a failure. A pass and a crossed threshold need such a repetition. Other failures stand until
 * one contradicts them. */
#include "analysis/doubt/interference.h"

#include "analysis/doubt/timing_claims.h"
#include "analysis/figures/threshold_data.h"
#include "sim/spec/program.h"

#define REMEDY                                                                                     \
    "let the computation read the clock every 0.2 ms, so that other threads see its state"
#define RERUN "run the scenario again with --restart"

static bool is_broken(struct judging *judging, uint32_t cell, const struct timing_answers *answers)
{
    const struct spec_threshold *threshold = answers->question->threshold;
    if (threshold == NULL) {
        return answers->broken > 0;
    }
    const double value = interference_passed_threshold(judging, cell, threshold)->value;
    return !threshold_holds(&threshold->limit,
                            value + (answers->shift / (double)answers->repeated));
}

/* The repetitions were cut, or the thresholds have been edited since. */
static bool is_unconfirmed(const struct timing_answers *answers, bool has_passed)
{
    return has_passed ? answers->repeated == 0
                      : answers->question->threshold != NULL && answers->persisted == 0 &&
                            (answers->failures > 0 || answers->repeated == 0);
}

/* Fills `doubt` if the verdict is in doubt. Its `doubted` is "" for a failure. */
static void judge_question(struct judging *judging, uint32_t cell,
                           const struct speed_question *question, struct interference *doubt)
{
    struct arena *arena = &judging->outcome->arena;
    const struct timing_answers answers =
        timing_claims_compare(judging, cell, question, SPEED_PREEMPTED);
    const char *passed = timing_claims_have_passed(judging, cell, question)
                             ? timing_claims_name(judging, question)
                             : NULL;
    if (passed == NULL && answers.cured > 0 && answers.persisted == 0) {
        doubt->text =
            arena_printf(arena,
                         "%s if the threads of %s can see each other's "
                         "computations, as with load shedding",
                         judging->has_points ? "the result changes" : "a failing run passes",
                         judging_group(judging, doubt->subject));
        doubt->remedy = REMEDY;
        doubt->doubted = "";
        timing_claims_withdraw(judging, cell, question, doubt->kind, doubt->text);
    } else if (passed != NULL && answers.repeated > 0 && is_broken(judging, cell, &answers)) {
        doubt->text = arena_printf(arena,
                                   "%s if the threads of %s can see each other's "
                                   "computations, as with a limit on in-flight requests",
                                   judging->has_points ? "the result changes" : "a run fails",
                                   judging_group(judging, doubt->subject));
        doubt->remedy = REMEDY;
        doubt->doubted = judging->has_points ? "" : passed;
    } else if (is_unconfirmed(&answers, passed != NULL)) {
        const char *text = arena_printf(arena,
                                        "computations in %s overlapped, and no run "
                                        "with preemption has confirmed the verdict",
                                        judging_group(judging, doubt->subject));
        if ((passed != NULL ||
             timing_claims_withdraw(judging, cell, question, doubt->kind, text)) &&
            doubt->text == NULL) {
            doubt->text = text;
            doubt->remedy = RERUN;
            doubt->doubted = passed != NULL ? passed : "";
        }
    }
}

/* Load shedding could have ended an outage, and a limit could have caused one. */
static void doubt_episodes(struct judging *judging, uint32_t cell, struct interference *doubt)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    doubt->text = arena_printf(&judging->outcome->arena,
                               "computations in %s overlapped, and the episodes of an "
                               "estimate are not repeated with preemption",
                               judging_group(judging, doubt->subject));
    doubt->remedy = "test a failover at this load without 'availability', which does repeat runs";
    doubt->doubted = "";
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct speed_question question = {.spec = spec, .threshold = &spec->thresholds[i]};
        if (question.threshold->estimate.service != NULL) {
            timing_claims_withdraw(judging, cell, &question, doubt->kind, doubt->text);
        }
    }
}

/* group, seed, whether its repetition is unsafe. The first group that is not accepted is kept. */
static void take_group(struct judging *judging, struct interference *doubt,
                       const struct query_rows *row)
{
    const struct results_value *values = row->values;
    if (doubt->subject != NULL ||
        judging_accepts(judging, row->cell, INTERFERENCE_EARLY_RESULT, values[0].text)) {
        return;
    }
    doubt->subject = query_text(judging->query, values[0].text);
    doubt->seed = query_text(judging->query, values[1].text);
    if (values[2].integer != 0) {
        doubt->text = arena_printf(&judging->outcome->arena,
                                   "a safety check fails if the threads of %s are "
                                   "preempted during their computations",
                                   judging_group(judging, doubt->subject));
        doubt->remedy = "to look for the race in runs that replay, add a fault of the kind 'stall'";
        doubt->doubted = "";
    }
}

void judge_preemption(struct judging *judging, uint32_t cell)
{
    struct interference doubt = {.kind = INTERFERENCE_EARLY_RESULT};
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT c.group_name, r.seed, EXISTS (SELECT 1 FROM metric u WHERE "
                     "u.run_id=r.run_id AND u.name='" SPEED_METRIC_RACE "') FROM run r CROSS JOIN "
                     "metric m ON m.run_id=r.run_id AND m.name='" SPEED_METRIC_OVERLAP "' CROSS "
                     "JOIN computation c ON c.run_id=r.run_id AND c.figure='overlaps' WHERE "
                     "r.cell_id=?1 ORDER BY 3 DESC, c.value DESC, 2, 1");
    while (query_next(&row)) {
        take_group(judging, &doubt, &row);
    }
    for (struct speed_question at = {.spec = judging->asked->cells[cell].spec};
         doubt.subject != NULL && speed_next_question(&at);) {
        judge_question(judging, cell, &at, &doubt);
    }
    if (doubt.subject != NULL && asked_has_episodes(judging->asked->cells[cell].spec)) {
        doubt_episodes(judging, cell, &doubt);
    }
    if (doubt.text != NULL && !judging_is_doubted(judging, cell, doubt.kind)) {
        judging_interference(judging, cell, &doubt);
    }
}
