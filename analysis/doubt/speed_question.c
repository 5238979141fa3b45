/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/speed_question.h"

#include "analysis/figures/crossing.h"
#include "analysis/metastability/metastability.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/interference.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

bool speed_is_uncertain(const struct run_spec *spec)
{
    return spec_measures_cpu(spec) || spec_has_derived_costs(spec);
}

bool speed_is_confirmed(const struct run_spec *spec)
{
    return speed_is_uncertain(spec) &&
           !spec_accepts(spec, interference_row_of(INTERFERENCE_SPEED_DEPENDENT)->word, "");
}

bool speed_may_preempt(const struct run_spec *spec)
{
    return spec_measures_cpu(spec) &&
           !spec_accepts(spec, interference_row_of(INTERFERENCE_EARLY_RESULT)->word, "");
}

static bool is_about_timing(const struct spec_threshold *threshold)
{
    return crossing_applies(threshold) && threshold->limit.metric != THRESHOLD_VIOLATIONS &&
           !crossing_is_of_lost_writes(threshold);
}

static bool is_diagnosed(const struct run_spec *spec)
{
    return part_has_diagnosis(spec) && spec->outage == NULL && spec_has_temporary_trouble(spec);
}

bool speed_has_question(const struct run_spec *spec)
{
    return is_diagnosed(spec) || speed_next_question(&(struct speed_question){.spec = spec});
}

/* The order is: the recovery test, checks, thresholds. An availability estimate has no question. */
bool speed_next_question(struct speed_question *at)
{
    const struct run_spec *spec = at->spec;
    while (!spec->fleet.is_asked && at->next <= spec->check_count + spec->threshold_count) {
        const uint32_t index = at->next++;
        at->check = index > 0 && index <= spec->check_count ? &spec->checks[index - 1] : NULL;
        at->threshold =
            index > spec->check_count ? &spec->thresholds[index - 1 - spec->check_count] : NULL;
        if ((index == 0 && (spec->metastability.is_asked ||
                            (spec_has_derived_costs(spec) && is_diagnosed(spec)))) ||
            (at->check != NULL && at->check->word == SPEC_EVENTUALLY) ||
            (at->threshold != NULL && is_about_timing(at->threshold))) {
            return true;
        }
    }
    return false;
}

void speed_metric_name(const struct speed_question *question, enum speed speed,
                       char name[RESULT_METRIC_SIZE])
{
    const int length = snprintf(name, RESULT_METRIC_SIZE, "speed.%d ", (int)speed);
    const size_t room = RESULT_METRIC_SIZE - strlen("speed.100 "); /* the same for all speeds */
    if (question->threshold != NULL) {
        threshold_metric_name(&question->threshold->limit, question->threshold->text, name + length,
                              room);
    } else if (question->check != NULL) {
        (void)snprintf(name + length, room, "check %s", question->check->name);
    } else {
        (void)snprintf(name + length, room, "metastability");
    }
}

static double value_of_check(const struct spec_check *check, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *row = vec_at(&result->checks, i);
        if (strncmp(row->name, check->name, sizeof(row->name) - 1) == 0 &&
            (row->is_violated || (!row->is_unknown && row->comparisons > 0))) {
            return row->is_violated ? 1 : 0;
        }
    }
    return NAN;
}

static double value_of_recovery_test(const struct run_result *result)
{
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    const enum tally_class class_ =
        tally_class(metastability_name(result->metastability),
                    doubled == NULL ? "" : arm_outcome_name(doubled->outcome));
    if (class_ == TALLY_UNDECIDED) {
        return NAN;
    }
    return class_ == TALLY_STABLE ? 0 : 1;
}

/* Another failure leaves the recovery unjudged. */
static double value_of_diagnosis(const struct run_result *result)
{
    const struct result_violation *failure = result_first_violation(result);
    return result->verdict == VERDICT_PASS                               ? 0
           : failure != NULL && check_has(failure->check, CHECK_OF_ARMS) ? 1
                                                                         : (double)NAN;
}

double speed_value(const struct speed_question *question, const struct run_result *result)
{
    if (question->threshold != NULL) {
        struct crossing_value observed = {.value = NAN};
        (void)crossing_is_in(question->threshold, result, &observed);
        return isinf(observed.value) ? SPEED_NEVER : observed.value;
    }
    return question->check != NULL                  ? value_of_check(question->check, result)
           : question->spec->metastability.is_asked ? value_of_recovery_test(result)
                                                    : value_of_diagnosis(result);
}

static double failed_share(const struct run_result *result)
{
    uint64_t judged = 0;
    uint64_t good = 0;
    for (uint32_t i = 0; i < result->windows.count; i++) {
        const struct result_window *window = vec_at(&result->windows, i);
        judged += window->judged;
        good += window->good;
    }
    return judged == 0 || result->is_cut ? (double)NAN : 1 - ((double)good / (double)judged);
}

struct point_loss speed_point_loss(const struct run_spec *spec, enum point_figure figure,
                                   const struct run_result *result)
{
    if (figure == POINT_GOODPUT) {
        return (struct point_loss){failed_share(result), 1.0 / VERDICT_GOODPUT_NOISE_ONE_IN};
    }
    const double verdict = value_of_recovery_test(result);
    const struct result_arm *arm = metastability_outcome(result);
    if (figure == POINT_VERDICT || isnan(verdict) || arm == NULL || arm->after_ns < 0) {
        return (struct point_loss){verdict, 1.0 / VERDICT_CHANGE_ONE_IN};
    }
    /* The longest arm lasts twice the limit. */
    const double longest_ns = 2 * (double)spec->limit_ns;
    const double time = (double)arm->after_ns / longest_ns;
    return (struct point_loss){time, (time / VERDICT_CHANGE_ONE_IN) +
                                         ((double)spec->window_ns / longest_ns)};
}

bool speed_is_answered(const struct speed_question *question, const struct run_result *result)
{
    return !isnan(speed_value(question, result));
}

bool speed_passes(const struct speed_question *question, double value)
{
    return question->threshold != NULL ? threshold_holds(&question->threshold->limit, value)
                                       : value == 0;
}

bool speed_is_safety_check(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (strncmp(spec->checks[i].name, name, RESULT_NAME_SIZE - 1) == 0) {
            return spec->checks[i].word != SPEC_EVENTUALLY;
        }
    }
    return !check_has(name, CHECK_OF_ARMS);
}
