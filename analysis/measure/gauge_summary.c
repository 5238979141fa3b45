/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/gauge_summary.h"

#include "sim/base/base.h"
#include "sim/base/time.h"

#include <stdio.h>
#include <stdlib.h>

/* Its number in the result. */
static uint32_t add_row(const struct gauge_summary *crowd, const char *what,
                        struct run_result *result)
{
    struct result_gauge *row = vec_push(&result->gauges);
    *row = crowd->gauge;
    snprintf(row->node, sizeof(row->node), "%s of %u", what, crowd->nodes);
    return result->gauges.count - 1;
}

static void add_window(struct run_result *result, uint32_t row, int64_t t_ns, int64_t value)
{
    vec_append(&result->gauge_windows, &(struct result_gauge_window){.gauge = row,
                                                                     .t_ns = t_ns,
                                                                     .count = 1,
                                                                     .sum = value,
                                                                     .minimum = value,
                                                                     .maximum = value,
                                                                     .last = value,
                                                                     .last_ns = t_ns});
}

static void export_sum(const struct gauge_summary *crowd, struct run_result *result)
{
    const uint32_t row = add_row(crowd, "sum", result);
    int64_t sum = 0;
    for (uint32_t i = 0; i < crowd->windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&crowd->windows, i);
        const struct result_gauge_window *next =
            i + 1 < crowd->windows.count ? vec_at(&crowd->windows, i + 1) : NULL;
        sum = time_add(sum, window->sum);
        if (next == NULL || next->t_ns != window->t_ns) {
            add_window(result, row, window->t_ns, sum);
            sum = 0;
        }
    }
}

static void export_ranks(const struct gauge_summary *crowd, struct run_result *result)
{
    const uint32_t least = add_row(crowd, "least", result);
    const uint32_t median = add_row(crowd, "median", result);
    const uint32_t most = add_row(crowd, "most", result);
    int64_t *values = calloc(2 * (size_t)crowd->nodes, sizeof(*values));
    bool *is_known = calloc(crowd->nodes, sizeof(*is_known));
    ASSERT(values != NULL && is_known != NULL);
    int64_t *sorted = values + crowd->nodes;
    for (uint32_t i = 0; i < crowd->windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&crowd->windows, i);
        const struct result_gauge_window *next =
            i + 1 < crowd->windows.count ? vec_at(&crowd->windows, i + 1) : NULL;
        values[window->gauge] = window->last;
        is_known[window->gauge] = true;
        if (next != NULL && next->t_ns == window->t_ns) {
            continue;
        }
        uint32_t count = 0;
        for (uint32_t node = 0; node < crowd->nodes; node++) {
            sorted[count] = values[node];
            count += is_known[node];
        }
        qsort(sorted, count, sizeof(*sorted), compare_i64);
        add_window(result, least, window->t_ns, sorted[0]);
        add_window(result, median, window->t_ns, sorted[(count - 1) / 2]);
        add_window(result, most, window->t_ns, sorted[count - 1]);
    }
    free(values);
    free(is_known);
}

void gauge_summary_export(const struct gauge_summary *crowd, struct run_result *result)
{
    if (crowd->gauge.is_counter) {
        export_sum(crowd, result);
    } else {
        export_ranks(crowd, result);
    }
}
