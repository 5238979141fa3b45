/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Totals over several windows of a run's time series. */
#ifndef SQUALL_ANALYSIS_WINDOW_SUM_H
#define SQUALL_ANALYSIS_WINDOW_SUM_H

#include "analysis/run/result.h"

/* Each member is the sum of the member of struct result_window that has the same name. */
struct window_sum {
    int64_t duration_ns;
    uint64_t offered;
    uint64_t attempts;
    uint64_t ok;
    uint64_t timeouts;
    uint64_t unwanted;
    uint64_t judged;
    uint64_t good;
    uint64_t judged_attempts;
};

static inline void window_sum_add(struct window_sum *sum, const struct result_window *window)
{
    sum->duration_ns += window->duration_ns;
    sum->offered += window->offered;
    sum->attempts += window->attempts;
    sum->ok += window->ok;
    sum->timeouts += window->timeouts;
    sum->unwanted += window->unwanted;
    sum->judged += window->judged;
    sum->good += window->good;
    sum->judged_attempts += window->judged_attempts;
}

/* Of the windows that begin in [from_ns, until_ns). `windows` has struct result_window. */
static inline struct window_sum window_sum_of(const struct vec *windows, int64_t from_ns,
                                              int64_t until_ns)
{
    const struct result_window *all = windows->items;
    struct window_sum sum = {0};
    const int64_t length_ns = windows->count > 0 ? all[0].duration_ns : 1;
    for (int64_t i = from_ns > 0 ? (from_ns + length_ns - 1) / length_ns : 0;
         i < windows->count && all[i].t_ns < until_ns; i++) {
        window_sum_add(&sum, &all[i]);
    }
    return sum;
}

#endif
