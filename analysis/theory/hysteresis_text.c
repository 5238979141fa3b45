/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The highest level that is clearly below the hidden capacity is where theory has the system come
 * back; how many levels the simulation is away from it is the difference that is printed, since a
 * staircase cannot tell more. */
#include "analysis/theory/hysteresis_text.h"

#include "sim/base/base.h"
#include "sim/base/vec.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define PER_1000S  1000.0
#define CONFIDENCE 0.95

/* ------------------------------------------------------------------------------------ the seeds */

static void average(struct hysteresis_branch *branch, uint32_t step)
{
    uint32_t steps = hysteresis_steps(branch->ramp);
    struct hysteresis_step *mean = &branch->steps[step];
    *mean = branch->all[step];
    /* Goodput is the last, whose interval is kept. */
    double *const fields[] = {&mean->share,    &mean->sends,       &mean->in_flight,
                              &mean->variance, &mean->correlation, &mean->goodput_per_s};
    for (uint32_t k = 0; k < ARRAY_COUNT(fields); k++) {
        ptrdiff_t offset = (const char *)fields[k] - (const char *)mean;
        uint32_t count = 0;
        for (uint32_t seed = 0; seed < branch->seeds; seed++) {
            const char *from = (const char *)&branch->all[seed * steps + step] + offset;
            memcpy(&branch->scratch[count], from, sizeof(double));
            count += isnan(branch->scratch[count]) ? 0 : 1;
        }
        struct mean of = mean_of(branch->scratch, count, CONFIDENCE);
        *fields[k] = of.mean;
        branch->intervals[step] = of.interval;
    }
    struct interval *interval = &branch->intervals[step];
    interval->low = interval->low < 0 ? 0 : interval->low;
    double most = fmax(mean->load_per_s, mean->goodput_per_s);
    interval->high = interval->high > most ? most : interval->high;
}

void hysteresis_summarise(struct hysteresis_branch *branch, double ratio)
{
    ASSERT(branch->seeds >= 1);
    uint32_t steps = hysteresis_steps(branch->ramp);
    double *tipping = branch->scratch + branch->seeds;
    double *back = tipping + branch->seeds;
    branch->area = 0;
    branch->left = 0;
    for (uint32_t i = 0; i < branch->seeds; i++) {
        struct hysteresis_loop loop =
            hysteresis_judge(branch->ramp, &branch->all[i * steps], ratio);
        tipping[i] = isnan(loop.tipping_per_s) ? (double)INFINITY : loop.tipping_per_s;
        back[i] = isnan(loop.return_per_s) ? 0 : loop.return_per_s;
        branch->area += loop.area / branch->seeds;
        branch->left += loop.is_back ? 0 : 1;
    }
    qsort(tipping, branch->seeds, sizeof(double), compare_doubles);
    qsort(back, branch->seeds, sizeof(double), compare_doubles);
    uint32_t last = branch->seeds - 1;
    branch->tipping = (struct interval){tipping[0], tipping[last]};
    branch->back = (struct interval){back[0], back[last]};
    branch->tipping_median = tipping[last / 2];
    branch->back_median = back[last / 2];
    for (uint32_t i = 0; i < steps; i++) {
        average(branch, i);
    }
}

/* ------------------------------------------------------------------------------------- the text */

struct hysteresis_system hysteresis_system_of(const struct predict_system *system)
{
    return (struct hysteresis_system){system->capacity_per_s, system->timeout_s,
                                      system->queue_limit, mean_field_hidden_capacity(system)};
}

/* "310/s", "none" */
static const char *format_load(double load, char *out, size_t size)
{
    if (load > 0 && !isinf(load)) {
        snprintf(out, size, load < 100 ? "%.3g/s" : "%.0f/s", load);
    } else {
        snprintf(out, size, "none");
    }
    return out;
}

/* 0: there is none. */
static double return_level(const struct hysteresis_ramp *ramp, double hidden)
{
    double found = 0;
    for (uint32_t i = 0; i < ramp->level_count; i++) {
        double load = (double)ramp->levels[i] / PER_1000S;
        found = load < HYSTERESIS_CLOSE * hidden ? load : found;
    }
    return found;
}

/* How many levels lie between the two loads. */
static uint32_t levels_between(const struct hysteresis_ramp *ramp, double left, double right)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < ramp->level_count; i++) {
        double load = (double)ramp->levels[i] / PER_1000S;
        count += (load > left) != (load > right) ? 1 : 0;
    }
    return count;
}

static void add_theory(struct text *text, const struct hysteresis_branch *branch,
                       const struct predict_request *request)
{
    if (request == NULL) {
        text_add(text, "    theory        no prediction for this scenario\n");
        return;
    }
    double hidden = mean_field_hidden_capacity(&request->system);
    double level = return_level(branch->ramp, hidden);
    char saddle[32];
    char returns[32];
    char capacity[32];
    text_printf(
        text,
        "    theory        collapses at %s (no trigger is needed from this load)\n"
        "                  recovers at %s (the first level below the hidden capacity, %s)\n",
        format_load(mean_field_saddle_node(&request->system), saddle, sizeof(saddle)),
        format_load(level, returns, sizeof(returns)),
        format_load(hidden, capacity, sizeof(capacity)));
    if (level > 0 && branch->back_median > 0) {
        uint32_t apart = levels_between(branch->ramp, level, branch->back_median);
        text_printf(
            text, "    difference    %u level%s between the simulated and the predicted recovery\n",
            apart, apart == 1 ? "" : "s");
    }
}

static void add_load(struct text *text, const char *name, double load, struct interval range,
                     uint32_t seeds)
{
    char here[32];
    char low[32];
    char high[32];
    text_printf(text, "    %-13s %s", name, format_load(load, here, sizeof(here)));
    if (range.low < range.high) {
        text_printf(text, " (%s to %s over %u seeds)", format_load(range.low, low, sizeof(low)),
                    format_load(range.high, high, sizeof(high)), seeds);
    }
    text_add(text, "\n");
}

void hysteresis_add_answer(struct text *text, const struct hysteresis_branch *branch)
{
    char load[32];
    text_printf(text, branch->label[0] == '\0' ? "%sThe " : "With %s, the ", branch->label);
    if (branch->seeds == 0) {
        text_add(text, "result is unknown. ");
        return;
    }
    if (isinf(branch->tipping_median)) {
        text_add(text, "system did not collapse at any tested load");
    } else {
        text_printf(text, "system collapsed at %s, and ",
                    format_load(branch->tipping_median, load, sizeof(load)));
        if (branch->back_median > 0) {
            text_printf(text, "recovered when the load fell to %s",
                        format_load(branch->back_median, load, sizeof(load)));
        } else {
            text_add(text, "did not recover even at the lowest load");
        }
    }
    if (branch->tipping.low < branch->tipping.high || branch->back.low < branch->back.high) {
        text_printf(text, " (the median of %u seeds)", branch->seeds);
    }
    text_add(text, ". ");
}

void hysteresis_add_branch(struct text *text, const struct hysteresis_branch *branch,
                           const struct predict_request *request)
{
    text_printf(text, "\n  %s\n", branch->label[0] == '\0' ? "all" : branch->label);
    if (branch->seeds > 0) {
        add_load(text, "collapses at", branch->tipping_median, branch->tipping, branch->seeds);
        if (branch->tipping.low < branch->tipping.high || !isinf(branch->tipping_median)) {
            add_load(text, "recovers at", branch->back_median, branch->back, branch->seeds);
        }
        add_theory(text, branch, request);
    }
    if (branch->left > 0) {
        text_printf(text, "    %u of %u runs did not recover even at the lowest load\n",
                    branch->left, branch->seeds);
    }
    if (branch->cut > 0) {
        text_printf(
            text,
            "    %u run%s an incomplete time series: a limit was reached, or --dwell is shorter\n"
            "    than 2 * time.window\n",
            branch->cut, branch->cut == 1 ? " has" : "s have");
    }
}

static void add_number(struct text *text, double value, int digits)
{
    if (isnan(value)) {
        text_printf(text, " %10s", "-");
    } else {
        text_printf(text, " %10.*g", digits, value);
    }
}

void hysteresis_add_table(struct text *text, const struct hysteresis_branch *branch)
{
    uint32_t last = hysteresis_steps(branch->ramp) - 1;
    text_printf(text, "\n    %7s %21s %21s %21s\n", "", "goodput/s", "attempts per request",
                "in flight, rising");
    text_printf(text, "    %7s %10s %10s %10s %10s %10s %10s\n", "load/s", "rising", "falling",
                "rising", "falling", "variance", "lag 1");
    for (uint32_t i = 0; i < branch->ramp->level_count && branch->seeds > 0; i++) {
        const struct hysteresis_step *up = &branch->steps[i];
        const struct hysteresis_step *down = &branch->steps[last - i];
        const double values[] = {up->goodput_per_s, down->goodput_per_s, up->sends,
                                 down->sends,       up->variance,        up->correlation};
        text_printf(text, "    %7.6g", up->load_per_s);
        for (uint32_t k = 0; k < ARRAY_COUNT(values); k++) {
            add_number(text, values[k], k < 2 ? 6 : 3);
        }
        text_add(text, "\n");
    }
}
