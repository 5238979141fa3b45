/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each span is extended for as long as it is steady. The total of a span does not change. */
#include "reports/level.h"

#include "reports/data.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <math.h>
#include <stddef.h>

#define SPAN_MIN  8 /* bins; random arrivals are rarely steady this long */
#define STEPS_MIN 3 /* rounding recurs, so fewer odd bins are events, such as failed requests */

/* One rate of all bins. */
struct line {
    struct vec *bins;
    size_t offset;
};

static double *rate_at(struct line line, uint32_t index)
{
    return (double *)(void *)((char *)vec_at(line.bins, index) + line.offset);
}

static double seconds_at(struct line line, uint32_t index)
{
    const struct report_bin *bin = vec_at(line.bins, index);
    return bin->end_s - bin->start_s;
}

/* The mean rate of `count` bins, or NaN if they are not steady. */
static double steady_rate(struct line line, uint32_t first, uint32_t count)
{
    double requests = 0;
    double seconds = 0;
    for (uint32_t i = first; i < first + count; i++) {
        requests += *rate_at(line, i) * seconds_at(line, i);
        seconds += seconds_at(line, i);
    }
    const double mean = requests / seconds;
    double ahead = 0;
    for (uint32_t i = first; i < first + count; i++) {
        ahead += (*rate_at(line, i) - mean) * seconds_at(line, i);
        if (fabs(ahead) > 1 - 1e-6) {
            return NAN;
        }
    }
    return mean;
}

/* The number of bins on the rarer side of the mean. */
static uint32_t steps_of(struct line line, uint32_t first, uint32_t count)
{
    const double mean = steady_rate(line, first, count);
    uint32_t above = 0;
    for (uint32_t i = first; i < first + count; i++) {
        above += *rate_at(line, i) > mean;
    }
    return min_u32(above, count - above);
}

static void level_line(struct line line)
{
    for (uint32_t first = 0; first < line.bins->count;) {
        uint32_t count = 1;
        while (first + count < line.bins->count && !isnan(steady_rate(line, first, count + 1))) {
            count++;
        }
        /* A few scattered requests, such as the successes in an outage, have no rate. */
        const double mean = steady_rate(line, first, count);
        const bool is_level = count >= SPAN_MIN && mean * seconds_at(line, first) * count >= 4 &&
                              steps_of(line, first, count) >= STEPS_MIN;
        for (uint32_t i = first; is_level && i < first + count; i++) {
            *rate_at(line, i) = mean;
        }
        /* Bins that are equal anyway keep their rate. */
        uint32_t equal = 1;
        while (equal < count &&
               fabs(*rate_at(line, first + equal) - *rate_at(line, first)) <= 1e-9 * mean) {
            equal++;
        }
        first += is_level ? count : equal;
    }
}

void level_bins(struct vec *bins)
{
    static const size_t offsets[] = {offsetof(struct report_bin, offered),
                                     offsetof(struct report_bin, attempts),
                                     offsetof(struct report_bin, ok)};
    ASSERT(bins->item_size == sizeof(struct report_bin));
    for (uint32_t i = 0; i < ARRAY_COUNT(offsets); i++) {
        level_line((struct line){bins, offsets[i]});
    }
}
