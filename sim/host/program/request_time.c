/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The work is cut into windows of equal CPU time, and the window of the median request counts. So
 * the bursts of a compiler or a background job make no request more expensive.
 *
 * Example: a server needs 1 ms for each of 1,000 requests, and compiles for 2 s during the
 * first 50. The typical request takes 1 ms, and not 3 ms. */
#include "sim/host/program/request_time.h"

#include "sim/base/units.h"
#include "sim/base/vec.h"

constexpr int64_t WINDOW_NS = 100 * NS_PER_MS;
constexpr int64_t WINDOW_REQUESTS = 8; /* the work of one request may span two windows */

static struct request_window sum_of(struct request_window left, struct request_window right)
{
    return (struct request_window){left.ns + right.ns, left.count + right.count};
}

void request_time_add(struct request_time *time, struct request_window work)
{
    struct request_window *open = &time->windows[time->last];
    *open = sum_of(*open, work);
    if (open->ns >> time->merges < WINDOW_NS || open->count < WINDOW_REQUESTS ||
        ++time->last < REQUEST_TIME_WINDOWS) {
        return;
    }
    time->last = REQUEST_TIME_WINDOWS / 2;
    time->merges++;
    for (uint64_t i = 0; i < REQUEST_TIME_WINDOWS; i++) {
        time->windows[i] = i < time->last ? sum_of(time->windows[2 * i], time->windows[(2 * i) + 1])
                                          : (struct request_window){0};
    }
}

static int compare_windows(const void *left, const void *right)
{
    const struct request_window *one = left;
    const struct request_window *other = right;
    const int64_t difference_ns = (one->ns / one->count) - (other->ns / other->count);
    return (difference_ns > 0) - (difference_ns < 0);
}

struct request_window request_time_typical(struct request_time *time)
{
    const uint32_t count = time->last + (time->windows[time->last].count > 0);
    int64_t requests = 0;
    for (uint32_t i = 0; i < count; i++) {
        requests += time->windows[i].count;
    }
    sort_stable(time->windows, count, sizeof(*time->windows), compare_windows);
    for (int64_t i = 0, cheaper = 0; i < count; i++) {
        const struct request_window *window = &time->windows[i];
        cheaper += window->count;
        if (2 * cheaper >= requests) {
            return (struct request_window){window->ns / window->count * requests, requests};
        }
    }
    return (struct request_window){0};
}
