/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adaptive throttling rejects a request with the probability
 *
 *     max(0, (requests - K * accepts) / (requests + 1))
 *
 * over the last two minutes. `requests` counts all that the application attempted, including
 * rejected ones. `accepts` counts those that the backend accepted. So a client whose requests are
 * all rejected still sends one occasionally. If the backend accepts A per second, the client sends
 * K * A: with K = 2 the backend rejects one request for each that it accepts, with 1.1 one for
 * every ten.
 *
 * The SRE book does not define how a missing response counts. Here a request is accepted if it gets
 * any response other than overloaded or unavailable. The two-minute window slides in 30 steps. */
#include "sim/client/throttle.h"

#define MILLI  1000
#define SLICES 30

static bool is_accepted(enum sq_status status)
{
    return status != SQ_E_TIMEOUT && status != SQ_E_OVERLOADED && status != SQ_E_UNAVAILABLE &&
           status != SQ_E_REFUSED;
}

void throttle_adopt(struct throttle *throttle, const struct spec_throttling *policy, int64_t now_ns)
{
    const bool is_same = throttle->policy.is_enabled == policy->is_enabled &&
                         throttle->policy.multiplier_milli == policy->multiplier_milli &&
                         throttle->policy.window_ns == policy->window_ns;
    throttle->policy = *policy;
    if (!policy->is_enabled) {
        window_release(&throttle->window);
    } else if (!is_same || throttle->window.size == 0) {
        window_open(&throttle->window, SLICES, policy->window_ns / SLICES, now_ns);
    }
}

void throttle_release(struct throttle *throttle)
{
    window_release(&throttle->window);
}

bool throttle_ask(struct throttle *throttle, int64_t now_ns)
{
    if (!throttle->policy.is_enabled) {
        return true;
    }
    window_move(&throttle->window, now_ns);
    const int64_t requests = throttle->window.total.of[0];
    const int64_t accepts = throttle->window.total.of[1];
    const int64_t excess_milli = requests * MILLI - accepts * throttle->policy.multiplier_milli;
    window_add(&throttle->window, (struct window_sums){{1, 0}}, now_ns);
    return excess_milli <= 0 ||
           rng_below(&throttle->chance, (uint64_t)(requests + 1) * MILLI) >= (uint64_t)excess_milli;
}

void throttle_answered(struct throttle *throttle, enum sq_status status, int64_t now_ns)
{
    if (throttle->policy.is_enabled && is_accepted(status)) {
        window_add(&throttle->window, (struct window_sums){{0, 1}}, now_ns);
    }
}
