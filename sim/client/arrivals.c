/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arrival times of an open load. The target rate is a piecewise-linear function of time, and the
 * measure of an interval is its integral. An evenly spaced load starts an operation each time the
 * measure grows by one. A Poisson load starts one each time it grows by an exponential variate of
 * mean one, which gives the inhomogeneous Poisson process of that rate (time change; Cinlar 1975,
 * "Introduction to Stochastic Processes", chapter 4). There is no rejection sampling, so the k-th
 * arrival is a function of the k-th random number, and a change of rate moves arrivals without
 * reshuffling them.
 *
 * All arithmetic is in integers. One operation is EVENT = 2 * 10^12 units: rates are per 1000 s =
 * 10^12 ns, and the factor 2 cancels the 1/2 in the integral of a slope. In a stage that goes from
 * rate a to rate b in D ns, the measure after t ns is 2at + (b-a)t^2/D, and exactly aD + bD over
 * the whole stage. The arrival is the first nanosecond at which the measure m is reached. It is
 * estimated as t = m / (a + sqrt(a^2 + m(b-a)/D)), which is stable near rate zero, with 24 fraction
 * bits. It is then corrected to the exact result by comparing the floored measure, an integer, with
 * m. The square root only provides speed.
 *
 * An evenly spaced load of constant rate starts an operation at its first instant. A ramping one
 * waits until the first whole operation is due (as in k6: at rate zero nothing is due yet). A burst
 * has its whole measure at its first instant. The measure of a request log grows by one with each
 * request. */
#include "sim/client/arrivals.h"

#include "sim/base/base.h"
#include "sim/base/time.h"

#define EVENT         INT64_C(2000000000000)
#define FRACTION_BITS 24

static wide stage_measure(const struct arrivals_stage *stage)
{
    return (wide)(uint64_t)stage->duration_ns * (uint64_t)(stage->from + stage->to);
}

/* Returns the absolute change of the rate over the stage. */
static uint64_t slope_of(const struct arrivals_stage *stage)
{
    int64_t change = stage->to - stage->from;
    return (uint64_t)(change > 0 ? change : -change);
}

/* Returns the measure of the first t_ns of a sloping stage, rounded down. */
static wide measure_until(const struct arrivals_stage *stage, int64_t t_ns)
{
    ASSERT(stage->duration_ns > 0);
    const uint64_t t = (uint64_t)t_ns;
    const uint64_t duration = (uint64_t)stage->duration_ns;
    const bool is_rising = stage->to > stage->from;
    const uint64_t slope = slope_of(stage);
    const wide square = (wide)t * t;
    const wide remainder = square % duration * slope;
    const wide curve = square / duration * slope + remainder / duration;
    const wide straight = (wide)(2 * (uint64_t)stage->from) * t;
    if (is_rising) {
        return straight + curve;
    }
    return straight - curve - (remainder % duration != 0 ? 1 : 0);
}

/* Estimates when a sloping stage reaches `amount`, by the formula above. */
static int64_t guess_time(const struct arrivals_stage *stage, wide amount)
{
    const uint64_t duration = (uint64_t)stage->duration_ns;
    const bool is_rising = stage->to > stage->from;
    const uint64_t slope = slope_of(stage);
    const wide product = amount * slope;
    const wide change = (product / duration << 2 * FRACTION_BITS) +
                        (product % duration << 2 * FRACTION_BITS) / duration;
    const wide square = (wide)(uint64_t)stage->from * (uint64_t)stage->from << 2 * FRACTION_BITS;
    wide inside = square + change;
    if (!is_rising) {
        inside = square > change ? square - change : 0;
    }
    wide divisor = ((wide)(uint64_t)stage->from << FRACTION_BITS) + fixed_square_root(inside);
    wide time = (amount << FRACTION_BITS) / (divisor > 0 ? divisor : 1);
    return time < duration ? (int64_t)time : stage->duration_ns;
}

/* The first nanosecond of the stage at which the measure is `amount` or more; amount <=
 * stage_measure. */
static int64_t first_reaching(const struct arrivals_stage *stage, wide amount)
{
    if (stage->from == stage->to) {
        const uint64_t rate = (uint64_t)stage->from * 2;
        const wide up = amount + (rate - 1);
        return (int64_t)(up <= UINT64_MAX ? (uint64_t)up / rate : up / rate);
    }
    int64_t high = guess_time(stage, amount); /* upper bound */
    int64_t low = high;                       /* lower bound */
    int64_t step = 1;
    while (measure_until(stage, high) < amount) {
        low = high;
        high = high < stage->duration_ns - step ? high + step : stage->duration_ns;
        ASSERT(high > low);
        step *= 2;
    }
    step = 1;
    while (measure_until(stage, low) >= amount) {
        if (low == 0) {
            return 0;
        }
        high = low;
        low = low > step ? low - step : 0;
        step *= 2;
    }
    while (high - low > 1) {
        int64_t middle = low + (high - low) / 2;
        if (measure_until(stage, middle) >= amount) {
            high = middle;
        } else {
            low = middle;
        }
    }
    return high;
}

static void check_rate(int64_t rate)
{
    ASSERT(rate >= 0);
    ASSERT(rate <= LOAD_RATE_MAX);
}

/* Moves to the next stage. Returns false if there is none. */
static bool next_stage(struct arrivals *arrivals)
{
    const struct spec_load *spec = arrivals->spec;
    if (spec->executor != SPEC_RAMPING_ARRIVAL_RATE || arrivals->stage_index >= spec->stage_count) {
        return false;
    }
    const struct spec_stage *stage = &spec->stages[arrivals->stage_index];
    check_rate(stage->target_per_1000s);
    ASSERT(stage->duration_ns >= 0);
    ASSERT(stage->duration_ns <= LOAD_STAGE_NS_MAX);
    arrivals->stage_index++;
    arrivals->stage_start_ns = time_add(arrivals->stage_start_ns, arrivals->stage.duration_ns);
    arrivals->stage = (struct arrivals_stage){
        .from = arrivals->stage.to,
        .to = stage->target_per_1000s,
        .duration_ns = stage->duration_ns,
    };
    return true;
}

void arrivals_init(struct arrivals *arrivals, const struct spec_load *spec, struct rng rng)
{
    check_rate(spec->rate_per_1000s);
    *arrivals = (struct arrivals){.spec = spec, .rng = rng};
    bool is_ramping = spec->executor == SPEC_RAMPING_ARRIVAL_RATE;
    arrivals->stage = (struct arrivals_stage){
        .from = spec->rate_per_1000s,
        .to = spec->rate_per_1000s,
        .duration_ns = is_ramping ? 0 : INT64_MAX,
    };
}

uint64_t arrivals_draw_gap(struct arrivals *arrivals)
{
    static const struct dist exponential = {.kind = DIST_EXPONENTIAL, .a = EVENT};
    const struct spec_load *spec = arrivals->spec;
    const bool is_first = !arrivals->is_begun;
    arrivals->is_begun = true;
    if (spec->arrivals == SPEC_ARRIVALS_POISSON && spec->executor != SPEC_BURST &&
        spec->executor != SPEC_REPLAY) {
        return (uint64_t)dist_sample(&exponential, &arrivals->rng);
    }
    return is_first && spec->executor == SPEC_CONSTANT_ARRIVAL_RATE ? 0 : (uint64_t)EVENT;
}

/* Returns the number of logged requests before this time. */
static uint32_t accesses_before(const struct spec_load *spec, int64_t at_ns)
{
    uint32_t count = 0;
    while (count < spec->access_count && spec->accesses[count].at_ns < at_ns) {
        count++;
    }
    return count;
}

static wide burst_measure(const struct arrivals *arrivals)
{
    return (wide)arrivals->spec->operation_count * EVENT;
}

int64_t arrivals_advance(struct arrivals *arrivals, wide gap)
{
    arrivals->amount += gap;
    if (arrivals->spec->executor == SPEC_BURST) {
        return arrivals->amount <= burst_measure(arrivals) ? 0 : INT64_MAX;
    }
    if (arrivals->spec->executor == SPEC_REPLAY) {
        const wide index = (arrivals->amount - 1) / EVENT;
        return index < arrivals->spec->access_count ? arrivals->spec->accesses[index].at_ns
                                                    : INT64_MAX;
    }
    for (;;) {
        wide total = stage_measure(&arrivals->stage);
        if (total > 0 && arrivals->amount <= total) {
            int64_t time_ns = first_reaching(&arrivals->stage, arrivals->amount);
            return time_add(arrivals->stage_start_ns, time_ns);
        }
        if (!next_stage(arrivals)) {
            return INT64_MAX;
        }
        arrivals->amount -= total;
    }
}

void arrivals_seek(struct arrivals *arrivals, int64_t at_ns)
{
    bool is_more = true;
    while (is_more && at_ns - arrivals->stage_start_ns >= arrivals->stage.duration_ns) {
        is_more = next_stage(arrivals);
    }
    const int64_t inside_ns = at_ns - arrivals->stage_start_ns;
    const int64_t length_ns = arrivals->stage.duration_ns;
    arrivals->is_begun = true;
    arrivals->amount = 0;
    if (arrivals->spec->executor == SPEC_BURST) {
        arrivals->amount = at_ns > 0 ? burst_measure(arrivals) : 0;
    } else if (arrivals->spec->executor == SPEC_REPLAY) {
        arrivals->amount = (wide)accesses_before(arrivals->spec, at_ns) * EVENT;
    } else if (inside_ns > 0 && length_ns > 0) {
        arrivals->amount =
            measure_until(&arrivals->stage, inside_ns < length_ns ? inside_ns : length_ns);
    }
}
