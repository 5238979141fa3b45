/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * After a loss, the window follows W(t) = 0.4 (t - plateau)^3 + window_max, with t in seconds. */
#include "sim/core/cubic.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"

#define WINDOW_MIN      2
#define WINDOW_MAX      (1U << 20)
#define DISTANCE_MS_MAX 200000              /* from the plateau; it keeps the cube in range */
#define CUBE_PER_WINDOW INT64_C(2500000000) /* ms^3 for each segment: 1 / 0.4 */
#define CREDIT_MIN      2                   /* growth of at most 50% in a round trip */
#define CREDIT_IDLE     100                 /* round trips for each segment on the plateau */

void cubic_init(struct cubic *cubic)
{
    *cubic = (struct cubic){.window = CUBIC_WINDOW_INITIAL, .threshold = WINDOW_MAX};
}

static int64_t cube_root(int64_t value)
{
    int64_t root = 0;
    for (int64_t bit = INT64_C(1) << 18; bit > 0; bit /= 2) {
        root += (root + bit) * (root + bit) * (root + bit) <= value ? bit : 0;
    }
    return root;
}

static void begin_avoidance(struct cubic *cubic, int64_t now_ns)
{
    cubic->window_max = max_u32(cubic->window_max, cubic->window);
    cubic->plateau_ns =
        now_ns + cube_root((cubic->window_max - cubic->window) * CUBE_PER_WINDOW) * NS_PER_MS;
    cubic->reno_window = cubic->window;
    cubic->reno_credit = 0;
}

/* The window that the curve or Reno, whichever is higher, reaches in the next round trip. */
static int64_t target_of(struct cubic *cubic, struct cubic_ack ack)
{
    /* With CUBIC's gentler reduction, 9/17 segments in each round trip equal Reno's throughput. */
    const uint32_t reno_step = cubic->window * 17 / 9;
    cubic->reno_credit += ack.segments;
    cubic->reno_window += cubic->reno_credit / reno_step;
    cubic->reno_credit %= reno_step;
    const int64_t distance_ms = (ack.at_ns + ack.round_trip_ns - cubic->plateau_ns) / NS_PER_MS;
    const int64_t ms = max_i64(min_i64(distance_ms, DISTANCE_MS_MAX), -DISTANCE_MS_MAX);
    return max_i64(cubic->window_max + ms * ms * ms / CUBE_PER_WINDOW, cubic->reno_window);
}

static void avoid_congestion(struct cubic *cubic, struct cubic_ack ack)
{
    if (cubic->reno_window == 0) {
        begin_avoidance(cubic, ack.at_ns);
    }
    const int64_t gap = target_of(cubic, ack) - cubic->window;
    const uint32_t step = gap > 0 ? max_u32((uint32_t)(cubic->window / gap), CREDIT_MIN)
                                  : CREDIT_IDLE * cubic->window;
    /* Credit from the plateau is worth one segment, or the window would jump when it leaves it. */
    cubic->credit = min_u32(cubic->credit, step) + ack.segments;
    cubic->window = min_u32(cubic->window + cubic->credit / step, WINDOW_MAX);
    cubic->credit %= step;
}

void cubic_on_ack(struct cubic *cubic, struct cubic_ack ack)
{
    ASSERT(cubic->window >= 1);
    if (cubic->window < cubic->threshold) {
        if (cubic->window < 2 * ack.in_flight_max) {
            cubic->window = min_u32(cubic->window + ack.segments, cubic->threshold);
        }
    } else if (ack.in_flight_max >= cubic->window) {
        avoid_congestion(cubic, ack);
    } else {
        cubic->plateau_ns += ack.at_ns - cubic->ack_ns;
    }
    cubic->ack_ns = ack.at_ns;
}

void cubic_on_loss(struct cubic *cubic)
{
    /* A window that did not regain its maximum leaves room for other connections. */
    cubic->window_max = cubic->window < cubic->window_max ? cubic->window * 17 / 20 : cubic->window;
    cubic->threshold = max_u32(cubic->window * 7 / 10, WINDOW_MIN);
    cubic->window = cubic->threshold;
    cubic->credit = 0;
    cubic->reno_window = 0;
}

void cubic_on_timeout(struct cubic *cubic)
{
    cubic->window = 1;
    cubic->window_max = 0;
    cubic->reno_window = 0;
}

void cubic_on_idle(struct cubic *cubic, int64_t timeouts)
{
    if (timeouts > 0 && cubic->window > CUBIC_WINDOW_INITIAL) {
        cubic->threshold = max_u32(cubic->threshold, cubic->window * 3 / 4);
        cubic->window = max_u32(cubic->window >> min_i64(timeouts, 31), CUBIC_WINDOW_INITIAL);
        cubic->reno_window = 0;
    }
}
