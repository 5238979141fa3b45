/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Goodput is counted where an operation was intended and not where it was answered. The share that
 * a span of five seconds shows is then not blurred by what was in flight at its ends, which at
 * twenty operations a second is as much as the five percent that the judgement is about; and an
 * answer that comes forty seconds late, when the backlog drains, is no success of any second.
 *
 * The trigger arm's windows are those of the run itself. Sums are integers, compared by products in
 * 128 bits: the verdict has no rounding. */
#include "analysis/metastability/metastability.h"

#include "analysis/measure/metrics.h"
#include "analysis/metastability/arm_spec.h"
#include "analysis/metastability/loop_cause.h"
#include "analysis/metastability/loop_rule.h"
#include "analysis/recovery/recovery_rule.h"
#include "analysis/metastability/mitigation_text.h"
#include "analysis/metastability/trigger.h"
#include "analysis/metastability/window_sum.h"
#include "analysis/run/own_limits.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define MILLION      INT64_C(1000000)

typedef unsigned __int128 wide;

const char *const metastability_checks[] = {
    "metastable", "permanent", "degraded", "unstable", METASTABILITY_NO_RECOVERY, "verdict", NULL};

const char *metastability_description(const char *name)
{
    static const char *const texts[] = {
        "the system does not recover by itself from a temporary fault or load spike, but recovers "
        "after a mitigation such as load shedding",
        "the system does not recover from a temporary fault or load spike, even after a mitigation "
        "such as load shedding",
        "the system recovers only partly from a temporary fault or load spike",
        "the system cannot serve the load even when no temporary fault or load spike is injected",
        "the system recovers later than 'metastability.within', or it does not recover and squall "
        "could not determine whether a mitigation would end the overload",
        "the system gets a different verdict than the scenario lists in 'expect.verdicts'. A "
        "verdict, such as 'stable' or 'metastable', says whether the system recovers from a "
        "temporary overload",
    };
    for (uint32_t i = 0; metastability_checks[i] != NULL; i++) {
        if (strcmp(metastability_checks[i], name) == 0) {
            return texts[i];
        }
    }
    return NULL;
}

/* ---------------------------------------------------------------------------------------- spans */

/* Windows of one arm: a vec of result_window, or a stretch of result_arm_window. */
struct series {
    const char *first;
    size_t stride;
    uint32_t count;
    int64_t window_ns;
};

static struct series series_of(const struct vec *windows)
{
    const struct result_window *first = windows->items;
    return (struct series){windows->items, sizeof(struct result_window), windows->count,
                           windows->count > 0 ? first->duration_ns : NS_PER_S};
}

static struct series series_of_arm(const struct run_result *result, enum run_arm arm)
{
    const struct result_arm_window *all = result->arm_windows.items;
    struct series series = {NULL, sizeof(struct result_arm_window), 0, NS_PER_S};
    for (uint32_t i = 0; i < result->arm_windows.count; i++) {
        if (all[i].arm != arm) {
            continue;
        }
        if (series.count == 0) {
            series.first = (const char *)&all[i].window;
            series.window_ns = all[i].window.duration_ns;
        }
        series.count++;
    }
    return series;
}

static const struct result_window *window_at(const struct series *series, int64_t index)
{
    ASSERT(index >= 0);
    ASSERT(index < series->count);
    return (const struct result_window *)(const void *)(series->first +
                                                        (size_t)index * series->stride);
}

static struct window_sum sum_of(const struct series *series, int64_t from, int64_t until)
{
    struct window_sum sum = {0};
    for (int64_t i = from; i < until && i < series->count; i++) {
        window_sum_add(&sum, window_at(series, i));
    }
    return sum;
}

static bool is_good(const struct spec_metastability *asked, const struct window_sum *sum)
{
    return (wide)sum->good * (wide)MILLION >= (wide)sum->judged * (uint64_t)asked->ratio_millionths;
}

static bool is_healthy(const struct spec_metastability *asked, const struct window_sum *sum)
{
    bool is_quiet = (wide)sum->timeouts << 32 <= (wide)asked->timeouts_max * sum->attempts;
    return sum->judged > 0 && is_good(asked, sum) && is_quiet;
}

static int64_t windows_of(const struct series *series, int64_t ns)
{
    return (ns + series->window_ns - 1) / series->window_ns;
}

/* Is goodput there in the last `within`, as far as it lies after since_ns? Time-outs do not matter
 * here: over a long stretch a few of them are ordinary near capacity. */
static bool is_well_at_end(const struct spec_metastability *asked, const struct series *series,
                           int64_t since_ns)
{
    int64_t from = series->count - windows_of(series, asked->within_ns);
    int64_t first = windows_of(series, since_ns);
    struct window_sum sum = sum_of(series, from > first ? from : first, series->count);
    return sum.judged > 0 && is_good(asked, &sum);
}

/* Start of the first healthy span from since_ns on, in ns; -1: there is none. */
static int64_t find_healthy(const struct spec_metastability *asked, const struct series *series,
                            int64_t since_ns)
{
    int64_t span = windows_of(series, asked->hold_ns);
    for (int64_t at = windows_of(series, since_ns); at + span <= series->count; at++) {
        struct window_sum sum = sum_of(series, at, at + span);
        if (is_healthy(asked, &sum)) {
            return at * series->window_ns;
        }
    }
    return -1;
}

/* -------------------------------------------------------------------------------------- outcomes
 */

/* The control arm over the same time as the windows of `series` from `from` on. A probe arm can
 * outlast the control arm. It is then compared with an equally long span at the control's end. */
static struct window_sum sum_of_control(const struct series *control, const struct series *series,
                                        int64_t from)
{
    const int64_t until = windows_of(control, series->count * series->window_ns);
    const int64_t excess = until > control->count ? until - control->count : 0;
    const int64_t first = windows_of(control, from * series->window_ns) - excess;
    return sum_of(control, first > 0 ? first : 0, until - excess);
}

static bool is_stuck(const struct spec_metastability *asked, const struct series *series,
                     const struct series *control, int64_t since_ns)
{
    int64_t span = windows_of(series, asked->within_ns);
    int64_t from = series->count - span;
    int64_t first = windows_of(series, since_ns);
    from = from > first ? from : first;
    struct window_sum own = sum_of(series, from, series->count);
    struct window_sum other = sum_of_control(control, series, from);
    return own.judged > 0 && (wide)own.good * 2 * other.judged < (wide)other.good * own.judged;
}

static void count(struct result_arm *arm, const struct series *series, const struct series *control)
{
    int64_t from = windows_of(series, arm->since_ns);
    struct window_sum sum = sum_of(series, from, series->count);
    struct window_sum other = sum_of_control(control, series, from);
    arm->offered = sum.judged;
    arm->good = sum.good;
    arm->attempts = sum.judged_attempts;
    arm->ok = sum.ok;
    arm->timeouts = sum.timeouts;
    arm->unwanted = sum.unwanted;
    arm->control_offered = other.judged;
    arm->control_good = other.good;
}

/* True if the failures in the last `within` are as frequent as the earlier ones, apart from chance.
 */
static bool is_steady(const struct run_spec *spec, uint64_t seed, const struct series *series)
{
    const int64_t first = windows_of(series, spec->warmup_ns);
    const int64_t from =
        max_i64(series->count - windows_of(series, spec->metastability.within_ns), first);
    const struct window_sum usual = sum_of(series, first, from);
    const struct window_sum last = sum_of(series, from, series->count);
    return last.good > 0 &&
           !recovery_is_worse((struct recovery_count){(int64_t)last.judged, (int64_t)last.good},
                              (struct recovery_count){(int64_t)usual.judged, (int64_t)usual.good},
                              recovery_odds(VERDICT_ODDS_DEAD, seed));
}

static bool is_held_since(const struct run_spec *spec, uint64_t seed, const struct series *series,
                          int64_t since_ns)
{
    struct window_sum sum = sum_of(series, windows_of(series, since_ns), series->count);
    return sum.judged > 0 && is_good(&spec->metastability, &sum) &&
           (is_well_at_end(&spec->metastability, series, since_ns) ||
            is_steady(spec, seed, series));
}

/* A system that needs longer than the warm-up to start is not overloaded. But a trigger that
 * precedes its steady state has tested nothing. */
static void judge_control(const struct run_spec *spec, const struct run_result *result,
                          const struct series *series, struct result_arm *arm)
{
    /* A scenario without a recovery test need not leave time for a first election. */
    arm->since_ns =
        max_i64(spec->warmup_ns, spec->metastability.is_implied ? spec->limit_ns / 2 : 0);
    arm->outcome = is_held_since(spec, result->seed, series, arm->since_ns) ? ARM_HELD : ARM_FAILED;
    const int64_t steady_ns = find_healthy(&spec->metastability, series, arm->since_ns);
    if (arm->outcome == ARM_FAILED && steady_ns > arm->since_ns && steady_ns < spec->limit_ns &&
        is_held_since(spec, result->seed, series, steady_ns)) {
        arm->since_ns = steady_ns;
        const bool is_in_time = steady_ns <= trigger_of(spec, result).start_ns;
        arm->outcome = is_in_time || spec->metastability.is_implied ? ARM_HELD : ARM_CUT;
        arm->well_ns = steady_ns;
    }
}

/* Is there a single window of [from_ns, end) with goodput? */
static bool has_moment(const struct spec_metastability *asked, const struct series *series,
                       int64_t from_ns)
{
    for (int64_t i = windows_of(series, from_ns); i < series->count; i++) {
        struct window_sum sum = sum_of(series, i, i + 1);
        if (sum.judged > 0 && is_good(asked, &sum)) {
            return true;
        }
    }
    return false;
}

/* A probe that did not bring it back for good says something only when the relief was enough: what
 * was well for a moment and fell back, or was still working for clients that had gone, may need
 * more. */
static void judge_failed_probe(const struct run_spec *spec, const struct series *series,
                               struct result_arm *arm)
{
    const struct spec_metastability *asked = &spec->metastability;
    int64_t end = windows_of(series, arm->since_ns);
    bool is_moment = asked->probe == SPEC_PROBE_RESTART;
    struct window_sum last = sum_of(series, end - windows_of(series, asked->hold_ns), end);
    if (!is_moment && last.unwanted > 0) {
        arm->outcome = ARM_DRAINING;
    } else if (has_moment(asked, series, spec->limit_ns)) {
        arm->outcome = ARM_DEGRADED;
    }
}

/* If the control exceeds `timeouts` too, that limit applies to the further timeouts. */
static int64_t find_recovery(const struct run_spec *spec, const struct series *series,
                             const struct series *control, int64_t since_ns)
{
    struct spec_metastability asked = spec->metastability;
    const struct window_sum usual =
        sum_of(control, windows_of(control, spec->warmup_ns), control->count);
    const uint64_t share = usual.attempts > 0 ? ((wide)usual.timeouts << 32) / usual.attempts : 0;
    asked.timeouts_max += share > asked.timeouts_max ? share : 0;
    return find_healthy(&asked, series, since_ns);
}

/* `control`: of the control arm; empty for the trigger arm, which is judged before it. */
static void judge_recovery(const struct run_spec *spec, const struct run_result *run,
                           const struct series *series, const struct series *control,
                           struct result_arm *arm)
{
    const struct spec_metastability *asked = &spec->metastability;
    struct fault_span trigger = trigger_of(spec, run);
    int64_t horizon_ns = (int64_t)series->count * series->window_ns;
    bool is_probe = arm->arm == ARM_PROBE;
    arm->since_ns = is_probe ? arm_spec_probe_end_ns(spec) : trigger.end_ns;
    if (trigger.count == 0 || !fault_span_is_over(&trigger) || arm->since_ns >= horizon_ns) {
        arm->outcome = ARM_CUT;
        return;
    }
    arm->looked_ns = horizon_ns - arm->since_ns;
    int64_t at_ns = find_recovery(spec, series, control, arm->since_ns);
    if (at_ns >= 0 && run->lag.until_ns > at_ns + asked->hold_ns) {
        at_ns = windows_of(series, run->lag.until_ns) * series->window_ns;
    }
    bool is_late = arm->arm != ARM_DOUBLED && at_ns - arm->since_ns > asked->within_ns;
    const bool is_well = at_ns >= 0 && !is_late && is_well_at_end(asked, series, at_ns);
    if (is_well && run->lag.state == RECOVERY_UNDECIDED && arm->arm == ARM_DOUBLED) {
        arm->outcome = ARM_CUT;
        return;
    }
    if (is_well && run->lag.state == RECOVERY_IN_TIME) {
        arm->outcome = ARM_RECOVERED;
        arm->after_ns = at_ns - arm->since_ns;
        arm->well_ns = is_probe && arm->after_ns < series->window_ns
                           ? find_recovery(spec, series, control, spec->limit_ns)
                           : at_ns;
        return;
    }
    arm->outcome = is_stuck(asked, series, control, arm->since_ns) ? ARM_STUCK : ARM_DEGRADED;
    arm->has_lull =
        is_well && run->lag.last_ns > 0 && run->lag.last_ns < (arm->since_ns + horizon_ns) / 2;
    if (is_probe) {
        judge_failed_probe(spec, series, arm);
    }
}

/* The last `within` of a run, as far as it follows the trigger. */
static struct window_sum sum_at_end(const struct run_spec *spec, const struct run_result *run)
{
    const struct series series = series_of(&run->windows);
    const int64_t from = series.count - windows_of(&series, spec->metastability.within_ns);
    return sum_of(&series, max_i64(from, windows_of(&series, trigger_of(spec, run).end_ns)),
                  series.count);
}

int64_t metastability_final_millionths(const struct run_spec *spec, const struct run_result *run)
{
    const struct window_sum sum = sum_at_end(spec, run);
    return sum.judged > 0 ? (int64_t)((wide)sum.good * MILLION / sum.judged) : 0;
}

int64_t metastability_recovery_ns(const struct run_spec *spec, const struct run_result *run)
{
    const struct series series = series_of(&run->windows);
    const int64_t since_ns = trigger_of(spec, run).end_ns;
    const int64_t at_ns = find_healthy(&spec->metastability, &series, since_ns);
    if (at_ns < 0) { /* a busy system may never be that healthy, but its outage has an end */
        return run->lag.last_ns > 0 ? run->lag.last_ns - since_ns : RESULT_RECOVERY_UNKNOWN;
    }
    return max_i64(at_ns, run->lag.until_ns) - since_ns;
}

/* True if the answers in time and the late ones together roughly keep pace with the attempts. */
static bool keeps_pace(const struct run_spec *spec, struct window_sum sum)
{
    const int64_t lack = (int64_t)sum.attempts - (int64_t)(sum.unwanted + sum.ok);
    const bool is_only_late =
        sum.unwanted > 0 || (sum.good == sum.judged && !spec_has_programs(spec));
    return is_only_late && (lack <= 0 || (wide)lack * (wide)lack <= (wide)4 * sum.attempts);
}

/* Models and plugins answer also the requests whose clients have gone, so their backlog shrinks if
 * they give more answers than they get attempts. Near the capacity, chance hides that excess, so
 * it is enough to keep pace, at the end or over the whole time since the trigger. */
bool metastability_is_draining(const struct run_spec *spec, const struct run_result *run)
{
    const struct series series = series_of(&run->windows);
    const struct window_sum last = sum_at_end(spec, run);
    const struct window_sum all =
        sum_of(&series, windows_of(&series, trigger_of(spec, run).end_ns), series.count);
    const int64_t excess = (int64_t)(last.unwanted + last.ok) - (int64_t)last.attempts;
    return run->lag.state == RECOVERY_LATE || keeps_pace(spec, last) ||
           (last.unwanted > 0 && keeps_pace(spec, all)) ||
           (excess > 0 && (wide)excess * (wide)excess > last.attempts);
}

/* The clients of this arm have recovered, but a replica may not have. */
static void judge_replicas(struct result_arm *arm, struct run_result *result)
{
    const bool must_catch_up = arm->arm == ARM_PROBE && result->lag.hidden == RESULT_HIDDEN_REPLICA;
    if (must_catch_up ? loop_rule_has_lag(&result->work, arm->arm)
                      : loop_rule_stuck_replica(&result->work, arm->arm) != NULL) {
        arm->outcome = ARM_DEGRADED;
        arm->after_ns = RESULT_RECOVERY_NEVER;
        result->lag.hidden = arm->arm == ARM_DOUBLED ? RESULT_HIDDEN_REPLICA : result->lag.hidden;
    }
}

void metastability_add_work(enum run_arm arm, const struct run_result *run,
                            struct run_result *result)
{
    for (uint32_t i = 0; i < run->work.count && run != result; i++) {
        struct result_work *row = vec_push(&result->work);
        *row = *(const struct result_work *)vec_at(&run->work, i);
        row->arm = arm;
    }
}

void metastability_add_arm(const struct run_spec *spec, enum run_arm arm,
                           const struct run_result *run, struct run_result *result)
{
    ASSERT(spec->metastability.is_asked);
    ASSERT(result_arm_find(result, arm) == NULL);
    struct result_arm *made = vec_push(&result->arms);
    made->arm = arm;
    made->digest = run->digest;
    made->events = run->events;
    made->sim_ns = run->sim_ns;
    made->limit_ns = arm_spec_limit_ns(spec, arm);
    made->is_shed = arm == ARM_PROBE && spec->metastability.probe == SPEC_PROBE_SHED;
    made->after_ns = RESULT_RECOVERY_NEVER;
    made->since_ns =
        arm == ARM_PROBE ? arm_spec_probe_end_ns(spec) : 0; /* also of an arm that was cut */
    for (uint32_t i = 0; i < run->windows.count; i++) {
        struct result_arm_window *window = vec_push(&result->arm_windows);
        window->arm = arm;
        window->window = *(const struct result_window *)vec_at(&run->windows, i);
    }
    struct series series = series_of(&run->windows);
    struct series control = series_of_arm(result, ARM_CONTROL);
    const int64_t steady_ns = arm == ARM_TRIGGER ? load_shape_steady_until_ns(spec) : 0;
    if (steady_ns > trigger_of(spec, run).end_ns) { /* a load that fades out ends any overload */
        series.count = (uint32_t)min_i64(series.count, windows_of(&series, steady_ns));
    }
    if (run->is_cut || run->verdict == VERDICT_ERROR || series.count == 0) {
        made->outcome = ARM_CUT;
    } else if (arm == ARM_CONTROL) {
        judge_control(spec, result, &series, made);
    } else {
        judge_recovery(spec, run, &series, &control, made);
    }
    result->lag = arm == ARM_DOUBLED ? run->lag : result->lag;
    metastability_add_work(arm, run, result);
    if (made->outcome == ARM_RECOVERED && arm != ARM_TRIGGER) {
        judge_replicas(made, result);
    }
    if (made->outcome != ARM_HELD && made->outcome != ARM_RECOVERED &&
        own_limits_explain(spec, run)) {
        made->outcome = ARM_CUT;
    }
    count(made, &series, &control);
    if (made->outcome == ARM_FAILED && made->offered == 0) {
        made->outcome = ARM_CUT; /* without requests, nothing is overloaded */
    }
    struct result_arm *trigger = vec_at(&result->arms, 0);
    if (arm == ARM_CONTROL && trigger->arm == ARM_TRIGGER) {
        struct series before = series_of_arm(result, ARM_TRIGGER);
        count(trigger, &before, &control);
        bool is_down = trigger->outcome == ARM_DEGRADED &&
                       is_stuck(&spec->metastability, &before, &control, trigger->since_ns);
        trigger->outcome = is_down ? ARM_STUCK : trigger->outcome;
    }
    }

/* --------------------------------------------------------------------------------------- verdict
 */

int64_t metastability_probe_ns(const struct run_spec *spec, const struct run_result *result)
{
    const struct result_arm *probe = result_arm_find(result, ARM_PROBE);
    return probe == NULL ? 0 : probe->since_ns - spec->limit_ns;
}

enum metastability_match metastability_match_unlabelled(uint32_t allowed)
{
    const uint32_t possible = 1u << SPEC_VERDICT_METASTABLE | 1u << SPEC_VERDICT_PERMANENT;
    if ((allowed & possible) == possible) {
        return METASTABILITY_MATCHES;
    }
    return (allowed & possible) == 0 ? METASTABILITY_DIFFERS : METASTABILITY_MAY_MATCH;
}

/* The arms that only a suspicion has asked for stay if they confirm it. The trigger arm has then
 * not recovered either. */
static void settle_suspicion(struct run_result *result)
{
    struct result_arm *arms = result->arms.items;
    if (result_arm_outcome(result, ARM_DOUBLED) == ARM_RECOVERED &&
        result->arms.count == ARM_COUNT) {
        const bool is_loop =
            arms[ARM_PROBE].outcome == ARM_RECOVERED && loop_rule_has_ended_work(&result->work);
        result->lag.hidden = is_loop                                   ? RESULT_HIDDEN_WORK
                             : loop_rule_has_large_work(&result->work) ? RESULT_HIDDEN_HARMLESS
                                                                       : RESULT_HIDDEN_NONE;
        if (is_loop || arms[ARM_PROBE].outcome == ARM_CUT) {
            arms[ARM_DOUBLED].outcome = is_loop ? ARM_DEGRADED : ARM_CUT;
            arms[ARM_DOUBLED].after_ns = RESULT_RECOVERY_NEVER;
        } else {
            result_remove_arm(result, ARM_PROBE);
        }
    }
    if (result_arm_outcome(result, ARM_TRIGGER) != ARM_RECOVERED ||
        result->arms.count <= ARM_DOUBLED) {
        return;
    }
    if (arms[ARM_DOUBLED].outcome == ARM_RECOVERED) {
        result_remove_arm(result, ARM_DOUBLED);
    } else {
        arms[ARM_TRIGGER].outcome = ARM_DEGRADED;
        arms[ARM_TRIGGER].after_ns = RESULT_RECOVERY_NEVER;
    }
}

static enum metastability verdict_of(const struct run_result *result)
{
    enum arm_outcome control = result_arm_outcome(result, ARM_CONTROL);
    enum arm_outcome doubled = result_arm_outcome(result, ARM_DOUBLED);
    enum arm_outcome probe = result_arm_outcome(result, ARM_PROBE);
    if (control == ARM_FAILED) {
        return METASTABILITY_UNSTABLE;
    }
    if (control != ARM_HELD) {
        return METASTABILITY_UNDECIDED;
    }
    if (result_arm_outcome(result, ARM_TRIGGER) == ARM_RECOVERED || doubled == ARM_RECOVERED) {
        return METASTABILITY_STABLE;
    }
    if (doubled == ARM_DEGRADED) {
        /* A failure that is not seen at the end of its arm does not sustain itself. */
        return probe == ARM_RECOVERED && !result_arm_find(result, ARM_DOUBLED)->has_lull
                   ? METASTABILITY_METASTABLE
                   : METASTABILITY_DEGRADED;
    }
    if (doubled != ARM_STUCK) {
        return METASTABILITY_UNDECIDED;
    }
    return probe == ARM_RECOVERED ? METASTABILITY_METASTABLE
           : probe == ARM_STUCK   ? METASTABILITY_PERMANENT
                                  : METASTABILITY_UNDECIDED;
}

const struct result_arm *metastability_outcome(const struct run_result *result)
{
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    return doubled != NULL ? doubled : result_arm_find(result, ARM_TRIGGER);
}

static double share(uint64_t part, uint64_t whole)
{
    return whole == 0 ? NAN : (double)part / (double)whole;
}

double metastability_goodput(const struct result_arm *arm)
{
    return share(arm->good, arm->offered);
}

double metastability_amplification(const struct result_arm *arm)
{
    return share(arm->attempts, arm->offered);
}

double metastability_useless(const struct result_arm *arm)
{
    return share(arm->unwanted, arm->unwanted + arm->ok);
}

double metastability_ratio(const struct result_arm *arm)
{
    return metastability_goodput(arm) / share(arm->control_good, arm->control_offered);
}

static enum spec_verdict verdict_bit(enum metastability verdict)
{
    static_assert(METASTABILITY_STABLE + SPEC_VERDICT_COUNT == METASTABILITY_UNDECIDED,
                  "the same verdicts in the same order");
    ASSERT(verdict >= METASTABILITY_STABLE && verdict < METASTABILITY_UNDECIDED);
    return (enum spec_verdict)(verdict - METASTABILITY_STABLE);
}

/* The run did not recover, and no probe tells whether it is metastable or permanent. */
static bool is_unlabelled(const struct run_result *result)
{
    return result->metastability == METASTABILITY_UNDECIDED &&
           result_arm_outcome(result, ARM_DOUBLED) == ARM_STUCK;
}

/* The run recovered by itself, but later than the scenario demands. */
static bool is_overdue(const struct run_spec *spec, const struct run_result *result)
{
    return result->metastability == METASTABILITY_STABLE &&
           spec->metastability.is_within_required &&
           (spec->verdicts_expected & ~(1u << SPEC_VERDICT_STABLE)) == 0 &&
           metastability_outcome(result)->after_ns > spec->metastability.within_ns;
}

static bool has_lagging_part(const struct run_result *result)
{
    return result->lag.state == RECOVERY_NEVER && result->lag.name[0] != '\0' &&
           result_arm_find(result, ARM_DOUBLED) != NULL;
}

/* The attempts of an arm are those of its loads. */
static const char *uncounted(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        if (!hop->is_load && strcmp(hop->caller, hop->callee) != 0) {
            return ", not counting the retries of programs";
        }
    }
    return "";
}

static void explain(struct text *out, const struct run_spec *spec, const struct run_result *result)
{
    char time[32];
    if (result->metastability == METASTABILITY_UNSTABLE) {
        const struct result_arm *control = result_arm_find(result, ARM_CONTROL);
        text_printf(
            out,
            "only %.1f%% of the requests succeed in time, with %.1f attempts per request%s: "
            "this load overloads the system even without the trigger",
            100 * metastability_goodput(control), metastability_amplification(control),
            uncounted(result));
        return;
    }
    const struct result_arm *arm = metastability_outcome(result);
    if (result->metastability == METASTABILITY_STABLE) {
        text_printf(out, "goodput recovered %s after the trigger",
                    units_format_duration(arm->after_ns, time, sizeof(time)));
        if (is_overdue(spec, result)) {
            text_printf(out, ", but metastability.within is %s",
                        units_format_duration(spec->metastability.within_ns, time, sizeof(time)));
        }
        return;
    }
    if (result->lag.hidden > RESULT_HIDDEN_HARMLESS) {
        loop_cause_explain(out, spec, result);
        text_printf(
            out, ". This lasted for %s after the trigger, although the clients had recovered. ",
            units_format_duration(arm->looked_ns / NS_PER_S * NS_PER_S, time, sizeof(time)));
        mitigation_text_add(out, spec, result);
        return;
    }
    if (has_lagging_part(result) ||
        (result->lag.state == RECOVERY_NEVER && arm->outcome == ARM_DEGRADED)) {
        text_printf(out, "%s. In total, ", result->lag.text);
    }
    text_printf(out,
                "for %s after the trigger, goodput was %.1f%% of the goodput without the trigger. "
                "Clients sent each request %.1f times on average%s",
                units_format_duration(arm->looked_ns / NS_PER_MS * NS_PER_MS, time, sizeof(time)),
                100 * metastability_ratio(arm), metastability_amplification(arm),
                uncounted(result));
    if (result->metastability != METASTABILITY_DEGRADED) {
        text_add(out, ". ");
        mitigation_text_add(out, spec, result);
    }
}

/* Why the arms give no verdict. */
static void add_doubt(struct text *out, const struct run_spec *spec,
                      const struct run_result *result)
{
    if (result->lag.state == RECOVERY_UNDECIDED &&
        result_arm_outcome(result, ARM_DOUBLED) == ARM_CUT) {
        text_add(out, result->lag.text);
    } else if (is_unlabelled(result)) {
        text_add(out, "the system did not recover, but the expected verdict is not confirmed. ");
        mitigation_text_add(out, spec, result);
    } else if (result->is_cut) {
        text_add(out, "a CPU or event limit ended the run");
    } else if (result_arm_outcome(result, ARM_CONTROL) == ARM_CUT &&
               result_arm_find(result, ARM_CONTROL)->well_ns > 0) {
        char time[UNITS_BYTES];
        units_format_duration(result_arm_find(result, ARM_CONTROL)->well_ns, time, sizeof(time));
        text_printf(out,
                    "the system serves its load only from %s on, so the trigger came too early. "
                    "Move the trigger behind that time, and raise time.warmup to it",
                    time);
    } else if (result_arm_outcome(result, ARM_CONTROL) == ARM_CUT) {
        text_add(out, "the control run measured no request, or reached a limit of squall");
    } else if (result_arm_outcome(result, ARM_TRIGGER) == ARM_CUT) {
        text_add(out, "the run reached a limit of squall");
    } else {
        text_add(out, "the trigger was not injected or was still active at the end, or the run of "
                      "double length reached a limit of squall");
    }
}

/* "stable or metastable": what is expected of the cell. */
static void name_expected(uint32_t verdicts, char *text, size_t size)
{
    text[0] = '\0';
    for (uint32_t i = METASTABILITY_STABLE; i < METASTABILITY_UNDECIDED; i++) {
        if ((verdicts & 1u << verdict_bit((enum metastability)i)) != 0) {
            size_t used = strlen(text);
            snprintf(text + used, size - used, "%s%s", used > 0 ? " or " : "",
                     metastability_name((enum metastability)i));
        }
    }
}

static void violate(const struct run_spec *spec, const char *name, struct run_result *result)
{
    if (result->violations.count < RESULT_VIOLATIONS_MAX) {
        struct result_violation *violation = vec_push(&result->violations);
        const struct result_arm *arm = metastability_outcome(result);
        char expected[64];
        name_expected(spec->verdicts_expected, expected, sizeof(expected));
        result_copy_text(violation->check, sizeof(violation->check), name);
        violation->signature = signature_of_name(violation->check, "", 0);
        violation->time_ns = arm->since_ns;
        violation->event = RESULT_EVENT_NONE;
        violation->node = SQ_NODE_NONE;
        struct text message;
        text_init(&message);
        if (spec->verdicts_expected != 0 && !is_overdue(spec, result)) {
            text_printf(&message, "%s, and %s was expected: ",
                        is_unlabelled(result) ? "did not recover"
                                              : metastability_name(result->metastability),
                        expected);
        }
        explain(&message, spec, result);
        result_copy_text(violation->message, sizeof(violation->message), text_of(&message));
        text_release(&message);
    }
    run_verdict_worsen(result, VERDICT_FAIL, name);
}

/* Is the verdict one that the scenario allows? Without an expectation only `stable` is. */
static enum metastability_match match(const struct run_spec *spec, const struct run_result *result)
{
    const uint32_t allowed =
        spec->verdicts_expected != 0 ? spec->verdicts_expected : 1u << SPEC_VERDICT_STABLE;
    if (is_unlabelled(result)) {
        return metastability_match_unlabelled(allowed);
    }
    if (is_overdue(spec, result)) {
        return METASTABILITY_DIFFERS;
    }
    if (result->metastability == METASTABILITY_UNDECIDED) {
        return METASTABILITY_MAY_MATCH;
    }
    return (allowed & 1u << verdict_bit(result->metastability)) != 0 ? METASTABILITY_MATCHES
                                                                     : METASTABILITY_DIFFERS;
}

/* A run has one recovery time. It is the one that the run would have without the test, unless the
 * test states other terms, counts from another fault, or has seen the recovery in a longer arm. */
static void settle_recovery_time(const struct run_spec *spec, struct run_result *result)
{
    const bool has_doubled = result_arm_find(result, ARM_DOUBLED) != NULL;
    struct result_arm *arm = vec_at(&result->arms, has_doubled ? ARM_DOUBLED : ARM_TRIGGER);
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TESTED};
    const struct fault_span faults = fault_span_of(&options, &result->faults, result->fault_total);
    if (result->metastability != METASTABILITY_STABLE || spec->metastability.is_implied) {
        return;
    }
    if (result->recovery_ns >= 0 && !spec->metastability.has_own_terms &&
        faults.end_ns == arm->since_ns) {
        arm->after_ns = result->recovery_ns;
    }
    result->recovery_ns = arm->after_ns;
}

void metastability_decide(const struct run_spec *spec, struct run_result *result)
{
    ASSERT(result->metastability == METASTABILITY_NONE);
    settle_suspicion(result);
    result->metastability = verdict_of(result);
    result->is_metastable = result->metastability == METASTABILITY_METASTABLE;
    settle_recovery_time(spec, result);
    if (has_lagging_part(result)) {
        char metric[RESULT_METRIC_SIZE];
        (void)snprintf(metric, sizeof(metric), METASTABILITY_METRIC_KIND "%s", result->lag.name);
        result_add_metric(result, metric, 1);
    }
    if (result->lag.hidden != RESULT_HIDDEN_NONE) {
        result_add_metric(result, METASTABILITY_METRIC_HIDDEN, result->lag.hidden);
    }
    const struct result_arm *probe = result_arm_find(result, ARM_PROBE);
    if (probe != NULL && probe->is_shed && spec->metastability.probe != SPEC_PROBE_SHED) {
        result_add_metric(result, METASTABILITY_METRIC_SHED, 1);
    }
    const bool is_open = match(spec, result) == METASTABILITY_MAY_MATCH;
    const bool is_violated = match(spec, result) == METASTABILITY_DIFFERS;
    const bool lacks_label = is_unlabelled(result) || is_overdue(spec, result);
    const char *name = spec->verdicts_expected != 0 ? "verdict"
                       : !is_violated               ? "metastable"
                       : lacks_label                ? METASTABILITY_NO_RECOVERY
                                                    : metastability_name(result->metastability);
    if (result->checks.count < RESULT_CHECKS_MAX) {
        struct result_check *row = vec_push(&result->checks);
        struct text why;
        text_init(&why);
        if (is_open) {
            add_doubt(&why, spec, result);
        }
        result_copy_text(row->name, sizeof(row->name), name);
        row->comparisons = is_open ? 0 : 1;
        row->is_violated = is_violated;
        row->is_unknown = is_open;
        result_copy_text(row->why, sizeof(row->why), text_of(&why));
        text_release(&why);
    }
    if (is_open) {
        run_verdict_worsen(result, VERDICT_UNKNOWN, "undecided");
    } else if (is_violated) {
        violate(spec, name, result);
    }
}
