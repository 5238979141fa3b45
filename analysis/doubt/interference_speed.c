/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a timing verdict changes at half or double CPU speed (speed_question.h). Such a
 * verdict is unknown, even if it was a failure. A pass also needs a run at half speed, whereas a
 * failure stands until runs at double speed contradict it. */
#include "analysis/doubt/interference.h"

#include "analysis/doubt/speed_question.h"
#include "analysis/doubt/timing_claims.h"
#include "analysis/figures/threshold_data.h"
#include "sim/spec/derived_setting.h"
#include "sim/spec/program.h"

#include <math.h>

#define RERUN                                                                                      \
    "run the scenario again with --restart. If this recurs, look at a run with half of "           \
    "system.cpuSpeed"

/* The stored values of one question in one cell. */
struct answers {
    const struct speed_question *question;
    uint32_t cell;
    struct timing_answers slower;
    struct timing_answers faster;
};

/* A verdict in doubt. */
struct doubt {
    const char *text; /* NULL: there is none */
    const char *remedy;
    bool is_unconfirmed; /* the runs at another speed are missing */
};

static struct doubt unconfirmed(struct judging *judging, const char *verdict, const char *speed)
{
    return (struct doubt){arena_printf(&judging->outcome->arena,
                                       "no run at %s CPU speed has confirmed %s", speed, verdict),
                          RERUN, true};
}

static struct doubt doubt_threshold(struct judging *judging, const struct answers *answers,
                                    const struct outcome_claim *claim)
{
    const struct threshold *limit = &answers->question->threshold->limit;
    struct arena *arena = &judging->outcome->arena;
    const char *verdict = arena_printf(arena, "the threshold '%s'", claim->name);
    const double shift =
        answers->slower.repeated > 0 ? answers->slower.shift / (double)answers->slower.repeated : 0;
    const bool is_crossed = claim->status == EXIT_THRESHOLD;
    const double other = is_crossed ? answers->faster.cured_value : claim->value + shift;
    char text[64];
    if (claim->is_open || claim->is_expected) {
        return (struct doubt){0};
    }
    if (is_crossed && answers->faster.cured + answers->faster.persisted == 0) {
        /* The limit was edited, or the variant was cut. */
        return threshold_holds(limit, claim->value - shift)
                   ? unconfirmed(judging, verdict, "double")
                   : (struct doubt){0};
    }
    if (!is_crossed && answers->slower.repeated == 0) {
        return unconfirmed(judging, verdict, "half");
    }
    if (is_crossed ? answers->faster.persisted > 0 : threshold_holds(limit, other)) {
        return (struct doubt){0};
    }
    threshold_format(limit, other > SPEED_NEVER / 1e9 ? (double)INFINITY : other, text,
                     sizeof(text));
    return (struct doubt){.text = arena_printf(arena,
                                               is_crossed ? "%s is crossed (%s), but met at double "
                                                            "CPU speed (%s)"
                                                          : "%s is met (%s), but crossed at half "
                                                            "CPU speed (%s)",
                                               verdict, claim->observed, text)};
}

/* For the recovery test and for a check. `has_failed`: one of its claims has. */
static struct doubt doubt_check(struct judging *judging, const struct answers *answers,
                                bool has_failed)
{
    const struct spec_check *check = answers->question->check;
    const struct asked_cell *asked = &judging->asked->cells[answers->cell];
    struct arena *arena = &judging->outcome->arena;
    const char *verdict = timing_claims_name(judging, answers->question);
    const bool is_pass_wanted =
        timing_claims_have_passed(judging, answers->cell, answers->question);
    if (answers->faster.failures > 0 && (has_failed || !is_pass_wanted)) {
        const bool is_changed = answers->faster.cured > 0 && answers->faster.persisted == 0;
        return (struct doubt){
            .text = is_changed
                        ? arena_printf(arena, "%s fails, but passes at double CPU speed", verdict)
                        : NULL};
    }
    const bool is_failure_missed =
        has_failed && (check == NULL || expects_violation(asked->spec, check->name));
    if (answers->slower.broken > 0 && (is_pass_wanted || is_failure_missed)) {
        return (struct doubt){
            .text = arena_printf(arena, "%s passes, but fails at half CPU speed", verdict)};
    }
    const bool is_confirmed =
        answers->slower.repeated > answers->slower.cured + answers->slower.persisted;
    return is_pass_wanted && !is_confirmed ? unconfirmed(judging, verdict, "half")
                                           : (struct doubt){0};
}

/* Also withdraws the failures that are in doubt, unless the scenario accepts that. */
static struct doubt judge_question(struct judging *judging, uint32_t cell,
                                   const struct speed_question *question)
{
    const struct answers answers = {question, cell,
                                    timing_claims_compare(judging, cell, question, SPEED_HALF),
                                    timing_claims_compare(judging, cell, question, SPEED_DOUBLE)};
    const struct outcome_claim *last = NULL;
    bool has_failed = false;
    struct outcome_claim *claim = NULL;
    while ((claim = timing_claims_next(judging, cell, question, claim)) != NULL) {
        last = claim;
        has_failed = has_failed || timing_claim_is_failed(claim);
    }
    struct doubt doubt = {0};
    if (question->threshold == NULL) {
        doubt = doubt_check(judging, &answers, has_failed);
    } else if (last != NULL) {
        doubt = doubt_threshold(judging, &answers, last);
    }
    if (!speed_is_confirmed(question->spec)) {
        return doubt.is_unconfirmed ? (struct doubt){0} : doubt;
    }
    if (doubt.text != NULL) {
        timing_claims_withdraw(judging, cell, question, INTERFERENCE_SPEED_DEPENDENT, NULL);
    }
    return doubt;
}

/* Episodes are not repeated. Their outages could take twice or half as long at another speed. */
static struct doubt judge_estimate(struct judging *judging, uint32_t cell,
                                   const struct spec_threshold *threshold)
{
    const struct speed_question question = {.threshold = threshold};
    const struct threshold *limit = &threshold->limit;
    const struct outcome_claim *claim = timing_claims_next(judging, cell, &question, NULL);
    if (claim == NULL || claim->is_open || claim->is_expected ||
        threshold_holds(limit, claim->value * 2) == threshold_holds(limit, claim->value / 2)) {
        return (struct doubt){0};
    }
    timing_claims_withdraw(judging, cell, &question, INTERFERENCE_SPEED_DEPENDENT, NULL);
    return (struct doubt){
        .text = arena_printf(&judging->outcome->arena,
                             "the estimate (%s) is within a factor of 2 of the threshold '%s', "
                             "and episodes are not repeated at other CPU speeds",
                             claim->observed, claim->name),
        .remedy = "compare the estimates with half and double system.cpuSpeed"};
}

static const char *remedy_of_derived_costs(struct judging *judging, const struct run_spec *spec)
{
    return arena_printf(&judging->outcome->arena,
                        "the costs were derived on this host. To let them decide, add 'cpuCosts: "
                        "./costs.yaml' to 'system', and commit the file that this command writes: "
                        "squall calibrate %s --allow-processes --set '%s'",
                        spec->file, derived_setting_of(spec, &judging->outcome->arena));
}

void judge_speed(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    bool could_pass = !judging_is_doubted(judging, cell, INTERFERENCE_KIND_COUNT);
    struct outcome_claim *claim = NULL;
    while ((claim = judging_next_claim(judging, cell, claim)) != NULL) {
        could_pass &= claim->status == EXIT_HELD;
    }
    struct doubt first = {0};
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT r.seed FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND "
                     "m.name='" SPEED_METRIC_UNSAFE "' WHERE r.cell_id=?1 ORDER BY r.seed LIMIT 1");
    while (query_next(&row)) {
        first =
            (struct doubt){.text = "a safety check fails at half CPU speed",
                           .remedy = arena_printf(
                               &judging->outcome->arena,
                               "to see the failure, run the seed %s with half of system.cpuSpeed",
                               row.values[0].text)};
    }
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        const struct doubt doubt = judge_question(judging, cell, &at);
        const bool is_needless = doubt.is_unconfirmed && !could_pass && at.threshold == NULL;
        if (doubt.text != NULL && !is_needless &&
            (first.text == NULL || (first.is_unconfirmed && !doubt.is_unconfirmed))) {
            first = doubt;
        }
    }
    for (uint32_t i = 0;
         i < spec->threshold_count && asked_has_episodes(spec) && speed_is_confirmed(spec); i++) {
        if (spec->thresholds[i].estimate.service != NULL) {
            const struct doubt doubt = judge_estimate(judging, cell, &spec->thresholds[i]);
            first = first.text == NULL ? doubt : first;
        }
    }
    if (first.text == NULL) {
        return;
    }
    if (first.remedy == NULL && spec_has_derived_costs(spec)) {
        first.remedy = remedy_of_derived_costs(judging, spec);
    }
    judging_interference(judging, cell,
                         &(struct interference){.kind = INTERFERENCE_SPEED_DEPENDENT,
                                                .text = first.text,
                                                .remedy = first.remedy});
}
