/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Goodput counts a request in the window in which it was due. A response that comes 40 s late, when
 * the backlog drains, is thus no success of any window. */
#include "analysis/recovery/arm_series.h"

#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

typedef unsigned __int128 wide;

static struct window_sum sum_of(const struct recovery_arm *arm, int64_t from_ns, int64_t until_ns)
{
    return arm->run != nullptr ? window_sum_of(&arm->run->windows, from_ns, until_ns)
                               : (struct window_sum){0};
}

static int64_t last_from_ns(const struct recovery_arm *arm, struct fault_gap time)
{
    return max_i64(time.from_ns, time.until_ns - arm->spec->metastability.within_ns);
}

static struct fault_gap after_trigger(const struct recovery_arm *arm)
{
    const int64_t end_ns = fault_span_of_trigger(arm->spec, arm->run).end_ns;
    return (struct fault_gap){max_i64(end_ns, arm->spec->relief.until_ns), arm->spec->limit_ns};
}

static bool is_good(const struct recovery_arm *arm, struct window_sum sum)
{
    return sum.judged > 0 && (wide)sum.good * UNITS_RATIO_ONE >=
                                 (wide)sum.judged * arm->spec->metastability.ratio_millionths;
}

bool arm_series_is_whole(const struct recovery_arm *arm)
{
    return !arm->run->is_cut && arm->run->verdict != VERDICT_ERROR && arm->run->windows.count > 0;
}

struct window_sum arm_series_usual(const struct recovery_arm *control, struct fault_gap time)
{
    const int64_t excess_ns =
        control->run != nullptr ? max_i64(time.until_ns - control->spec->limit_ns, 0) : 0;
    return sum_of(control, time.from_ns - excess_ns, time.until_ns - excess_ns);
}

int64_t arm_series_final_millionths(const struct recovery_arm *arm)
{
    const struct window_sum sum = sum_of(arm, last_from_ns(arm, after_trigger(arm)), INT64_MAX);
    return sum.judged > 0 ? (int64_t)((wide)sum.good * UNITS_RATIO_ONE / sum.judged) : 0;
}

/* True if the responses in time and the late ones together roughly keep pace with the attempts. */
static bool keeps_pace(const struct recovery_arm *arm, struct window_sum sum)
{
    const int64_t lack = (int64_t)sum.attempts - (int64_t)(sum.unwanted + sum.ok);
    const bool is_only_late =
        sum.unwanted > 0 || (sum.good == sum.judged && !spec_has_programs(arm->spec));
    return is_only_late && (lack <= 0 || (wide)lack * (wide)lack <= (wide)4 * sum.attempts);
}

/* Models and plugins answer also the requests whose clients have gone, so their backlog shrinks if
 * they give more responses than they get attempts. Near the capacity, chance hides that excess, so
 * it is enough to keep pace, at the end or over the whole time since the trigger. */
bool arm_series_is_draining(const struct recovery_arm *arm)
{
    const struct fault_gap time = after_trigger(arm);
    const struct window_sum last = sum_of(arm, last_from_ns(arm, time), INT64_MAX);
    const int64_t excess = (int64_t)(last.unwanted + last.ok) - (int64_t)last.attempts;
    return keeps_pace(arm, last) ||
           (last.unwanted > 0 && keeps_pace(arm, sum_of(arm, time.from_ns, INT64_MAX))) ||
           (excess > 0 && (wide)excess * (wide)excess > last.attempts);
}

bool arm_series_is_served(const struct recovery_arm *arm)
{
    return 2 * arm_series_final_millionths(arm) >= part_kept_millionths(arm->spec) ||
           arm_series_is_draining(arm);
}

bool arm_series_is_stuck(const struct recovery_arm *arm, const struct recovery_arm *control,
                         struct fault_gap time)
{
    time.from_ns = last_from_ns(arm, time);
    const struct window_sum own = sum_of(arm, time.from_ns, time.until_ns);
    const struct window_sum usual = arm_series_usual(control, time);
    return own.judged > 0 && (wide)own.good * 2 * usual.judged < (wide)usual.good * own.judged;
}

/* If the control exceeds `timeouts` too, that limit applies to the further timeouts. */
int64_t arm_series_healthy_ns(const struct recovery_arm *arm, const struct recovery_arm *control,
                              struct fault_gap time)
{
    const struct spec_metastability *test = &arm->spec->metastability;
    const struct window_sum usual = sum_of(control, arm->spec->warmup_ns, INT64_MAX);
    const uint64_t share = usual.attempts > 0 ? ((wide)usual.timeouts << 32) / usual.attempts : 0;
    const uint64_t timeouts_max = test->timeouts_max + (share > test->timeouts_max ? share : 0);
    for (uint32_t i = 0; i < arm->run->windows.count; i++) {
        const int64_t at_ns = ((const struct result_window *)vec_at(&arm->run->windows, i))->t_ns;
        if (at_ns >= time.from_ns && at_ns + test->hold_ns <= time.until_ns) {
            const struct window_sum sum = sum_of(arm, at_ns, at_ns + test->hold_ns);
            if (is_good(arm, sum) &&
                (wide)sum.timeouts << 32 <= (wide)timeouts_max * sum.attempts) {
                return at_ns;
            }
        }
    }
    return -1;
}

bool arm_series_is_storm(const struct recovery_arm *arm)
{
    const struct fault_gap time = after_trigger(arm);
    const struct window_sum last = sum_of(arm, last_from_ns(arm, time), INT64_MAX);
    return time.from_ns <= time.until_ns - VERDICT_GRACE_NS && last.good == 0 &&
           last.judged_attempts > last.judged && 2 * last.timeouts > last.attempts;
}

bool arm_series_has_backlog(const struct recovery_arm *probe)
{
    const struct spec_relief *relief = &probe->spec->relief;
    const int64_t last_ns = relief->until_ns - probe->spec->metastability.hold_ns;
    return relief->until_ns > relief->from_ns &&
           sum_of(probe, last_ns, relief->until_ns).unwanted > 0;
}

/* A system that still worked for clients that had gone, or that was well for a moment and fell
 * back, may need more relief. */
enum arm_outcome arm_series_weigh_relief(const struct recovery_arm *probe, enum arm_outcome outcome)
{
    const struct spec_relief *relief = &probe->spec->relief;
    if (arm_series_has_backlog(probe)) {
        return ARM_DRAINING;
    }
    for (uint32_t i = 0; i < probe->run->windows.count; i++) {
        const int64_t at_ns = ((const struct result_window *)vec_at(&probe->run->windows, i))->t_ns;
        if (at_ns >= relief->from_ns && is_good(probe, sum_of(probe, at_ns, at_ns + 1))) {
            return ARM_DEGRADED;
        }
    }
    return outcome;
}

/* Its goodput must meet `recovered` on average. It must do so at the end too, unless the failures
 * there are as frequent as the earlier ones, apart from chance. */
static bool holds(const struct recovery_arm *control, int64_t since_ns)
{
    const int64_t from_ns =
        last_from_ns(control, (struct fault_gap){since_ns, control->spec->limit_ns});
    const struct window_sum usual = sum_of(control, control->spec->warmup_ns, from_ns);
    const struct window_sum last = sum_of(control, from_ns, INT64_MAX);
    const bool is_steady =
        last.good > 0 &&
        !recovery_is_worse((struct recovery_count){(int64_t)last.judged, (int64_t)last.good},
                           (struct recovery_count){(int64_t)usual.judged, (int64_t)usual.good},
                           recovery_odds(VERDICT_ODDS_DEAD, control->run->seed));
    return is_good(control, sum_of(control, since_ns, INT64_MAX)) &&
           (is_good(control, last) || is_steady);
}

/* A system that needs longer than the warm-up to start is not overloaded. But a trigger that
 * precedes its steady state has tested nothing. A scenario without a recovery test states no
 * goodput, and need not leave time for a first election. */
void arm_series_judge_control(const struct recovery_arm *control,
                              const struct recovery_arm *trigger, struct result_arm *row)
{
    const struct run_spec *spec = trigger->spec;
    const bool is_implied = spec->metastability.is_implied;
    row->since_ns = max_i64(spec->warmup_ns, is_implied ? spec->limit_ns / 2 : 0);
    if (!arm_series_is_whole(control) || sum_of(control, row->since_ns, INT64_MAX).judged == 0) {
        row->outcome = ARM_CUT;
        return;
    }
    const bool is_held = is_implied ? arm_series_is_served(control) : holds(control, row->since_ns);
    row->outcome = is_held ? ARM_HELD : control->is_limited ? ARM_CUT : ARM_FAILED;
    const int64_t steady_ns =
        is_held || is_implied
            ? -1
            : arm_series_healthy_ns(control, &(struct recovery_arm){0},
                                    (struct fault_gap){row->since_ns, control->spec->limit_ns});
    if (steady_ns > row->since_ns && steady_ns < spec->limit_ns && holds(control, steady_ns)) {
        const bool is_in_time = steady_ns <= fault_span_of_trigger(spec, trigger->run).start_ns;
        row->outcome = is_in_time ? ARM_HELD : ARM_CUT;
        row->since_ns = row->well_ns = steady_ns;
    }
}
