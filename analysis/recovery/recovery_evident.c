/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether the system has so clearly recovered that a run may end early. All of these must
 * hold:
 *
 * - In the last 20 s, no request has failed, or taken over 250 ms longer than the slowest one
 *   shortly before the faults.
 * - In those 20 s, each load (a stream of test requests) has sent at least 10 requests, including
 *   every kind that it has sent before. A load that never sent any is ignored.
 * - The programs have resumed their regular calls to each other (call_review.c).
 *
 * Example: db returns at 75 s, and all requests succeed from 77 s on. The recovery is evident at
 * 97 s, unless a worker has yet to poll db again. */
#include "analysis/recovery/recovery_evident.h"

#include "analysis/recovery/call_review.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

/* True if the recent requests are good. A load must have sent at least `least`, unless it has never
 * sent this kind. */
static bool is_good(const struct recovery_terms *terms, const struct request_flow *flow,
                    struct flow_filter filter, uint32_t least)
{
    const struct flow_request *requests = flow->requests.items;
    const int64_t until_ns = terms->flows->until_ns;
    int64_t usual_ns = 0;
    uint32_t all = 0;
    uint32_t recent = 0;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = &requests[i];
        const int64_t waited_ns = min_i64(request->end_ns, until_ns) - request->start_ns;
        if (!flow_matches(filter, request)) {
            continue;
        }
        all++;
        if (request->end_ns < terms->start_ns && request->start_ns >= terms->start_ns / 2) {
            usual_ns = max_i64(usual_ns, request->error == 0 ? waited_ns : 0);
        } else if (request->end_ns >= until_ns - VERDICT_HOLD_NS) {
            if ((request->end_ns != FLOW_NEVER && request->error != 0) ||
                waited_ns > usual_ns + VERDICT_SLOW_NS) {
                return false;
            }
            recent++;
        }
    }
    return recent >= least || all == 0 || flow->role != FLOW_LOAD;
}

bool recovery_is_evident(const struct recovery_terms *terms)
{
    bool is_evident = true;
    for (uint32_t i = 0; i < terms->flows->count && is_evident; i++) {
        const struct request_flow *flow = vec_at(&terms->flows->items, i);
        const uint32_t kind_count =
            flow->role == FLOW_LOAD ? recovery_kind_count(&terms->spec->loads[flow->caller]) : 0;
        is_evident =
            is_good(terms, flow, (struct flow_filter){FLOW_WHOLE, 0}, VERDICT_REQUESTS_MIN) &&
            (flow->role != FLOW_HOP || call_review_has_resumed(terms, flow));
        for (uint32_t k = 0; k < kind_count && is_evident; k++) {
            is_evident = is_good(terms, flow, (struct flow_filter){FLOW_KIND, k}, 1);
        }
    }
    return is_evident;
}
