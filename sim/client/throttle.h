/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adaptive throttling (Google's SRE book, chapter 21, "Client-Side Throttling"): when the server
 * rejects requests, the caller drops a random fraction of them before sending. */
#ifndef SQUALL_SIM_THROTTLE_H
#define SQUALL_SIM_THROTTLE_H

#include "sim/base/rng.h"
#include "sim/client/window.h"
#include "sim/spec/client.h"

struct throttle {
    struct spec_throttling policy;
    struct rng chance;
    struct window window; /* requests, accepts */
};

/* Adopts a policy, and resets the state if it differs from the previous one. `chance` is a
 * dedicated random stream, which is not used while all requests are accepted. */
void throttle_adopt(struct throttle *throttle, const struct spec_throttling *policy,
                    int64_t now_ns);
void throttle_release(struct throttle *throttle);
/* May a request be sent? Always true while the policy is off. */
bool throttle_ask(struct throttle *throttle, int64_t now_ns);
/* Records the final status of a request that was sent. */
void throttle_answered(struct throttle *throttle, enum sq_status status, int64_t now_ns);

#endif
