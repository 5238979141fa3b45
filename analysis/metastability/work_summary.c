/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A replica is stuck if it lags in nearly all samples after the first quarter of them, and is not
 * catching up. It is catching up if, among those samples or in the last quarter, each of the later
 * half is lower than each of the earlier half.
 *
 * Example: lags of 9, 8, 7 and 6 s are a catch-up. Lags of 3, 5, 4 and 3 s are not. */
#include "analysis/metastability/work_summary.h"

#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#define ROWS_MAX    (RESULT_WORK_MAX / ARM_COUNT)
#define SAMPLES_MIN 4

static bool is_shrinking(const struct work_point *samples, uint32_t count)
{
    uint64_t earlier_ms_min = UINT64_MAX;
    uint64_t later_ms_max = 0;
    for (uint32_t i = 0; i < count / 2; i++) {
        earlier_ms_min = min_u64(earlier_ms_min, samples[i].amount);
        later_ms_max = max_u64(later_ms_max, samples[count - 1 - i].amount);
    }
    /* The samples around the middle can be equal within the resolution. */
    const uint64_t step_ms = VERDICT_LAG_STEP_NS / NS_PER_MS;
    return count >= SAMPLES_MIN && later_ms_max <= earlier_ms_min + step_ms &&
           samples[count - 1].amount + (2 * step_ms) < samples[0].amount;
}

static void sum_up_lag(const struct work_point *samples, uint32_t count, struct result_work *row)
{
    const uint32_t quarter = count / RESULT_WORK_QUARTERS;
    uint32_t lagging = 0;
    for (uint32_t i = quarter; i < count; i++) {
        lagging += samples[i].amount > 0;
    }
    row->lagging_percent = 100 * lagging / (count - quarter);
    row->lag_ms = samples[count - 1].amount;
    row->is_stuck = count >= SAMPLES_MIN &&
                    row->lagging_percent >= 100 - (100 / VERDICT_MILD_ONE_IN) &&
                    !is_shrinking(samples + quarter, count - quarter) &&
                    !is_shrinking(samples + count - quarter, quarter) &&
                    row->lag_ms + samples[count - 2].amount > 0;
}

static void add_series(const struct work_series *series, struct fault_gap span,
                       struct result_work *row)
{
    const struct work_point *points = series->points.items;
    const bool is_lag = series->subject.kind == WORK_LAG;
    uint32_t first = 0;
    uint32_t end = 0;
    for (; end < series->points.count && points[end].time_ns < span.until_ns; end++) {
        const struct work_point *point = &points[end];
        int64_t bin = point->time_ns / row->bin_ns;
        row->bins[bin] += point->amount;
        while (is_lag && bin < RESULT_WORK_BINS) {
            row->bins[bin++] = point->amount;
        }
        if (point->time_ns < span.from_ns) {
            first++;
        } else {
            row->quarters[(point->time_ns - span.from_ns) / row->quarter_ns] += point->amount;
        }
    }
    if (is_lag && first < end) {
        sum_up_lag(points + first, end - first, row);
    }
}

/* Most kinds of line occur once, and can only matter as what is usual. */
void work_summary_add(const struct vec *series, struct fault_gap span, enum run_arm arm,
                      struct vec *rows)
{
    const uint32_t count_max = rows->count + ROWS_MAX;
    for (uint32_t i = 0;
         i < series->count && rows->count < count_max && span.from_ns < span.until_ns; i++) {
        const struct work_series *one = vec_at(series, i);
        struct result_work row = {.arm = arm,
                                  .subject = one->subject,
                                  .quarter_ns =
                                      ((span.until_ns - span.from_ns) / RESULT_WORK_QUARTERS) + 1,
                                  .bin_ns = (span.until_ns / RESULT_WORK_BINS) + 1};
        add_series(one, span, &row);
        if (one->points.count > 1 || row.quarters[1] + row.quarters[2] + row.quarters[3] > 0) {
            vec_append(rows, &row);
        }
    }
}
