/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A quick look at the last requests of a load, which needs no other run. If significantly more of
 * them fail or wait than before the first temporary trouble, the run is suspect, and a longer one
 * decides. This also covers what the rule for recovery cannot decide in the run itself: a trouble
 * just before the end, an additional lasting fault, and a load that fades out.
 *
 * Example: a spike ends at 59 s of 60, and the last requests wait. That may be a queue that drains
 * in 2 s, or a retry storm that never ends. */
#include "analysis/recovery/load_ending.h"

#include "analysis/recovery/recovery_review.h"
#include "sim/base/order.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/part.h"
#include "sim/spec/verdict.h"
#include "squall.h"

struct ending {
    const struct vec *requests;
    int64_t slow_ns; /* a request that has waited for longer is bad */
    struct recovery_count required;
};

/* A request that is in flight at that instant counts only once it is slow. */
static void add(const struct ending *ending, const struct flow_request *request, int64_t until_ns,
                struct recovery_count *count)
{
    const bool is_slow = min_i64(request->end_ns, until_ns) - request->start_ns > ending->slow_ns;
    if (is_slow || (request->end_ns < until_ns && request->error != SQ_E_CONFLICT)) {
        count->judged++;
        count->good += !is_slow && request->error == 0 ? 1 : 0;
    }
}

/* The requests of the last second before that instant, or more if those are few. */
static struct recovery_count last_requests(const struct ending *ending, int64_t until_ns)
{
    struct recovery_count count = {0};
    for (uint32_t i = ending->requests->count; i > 0; i--) {
        const struct flow_request *request = vec_at(ending->requests, i - 1);
        if (count.judged >= VERDICT_SAMPLE_MIN &&
            request->start_ns < until_ns - VERDICT_RELAPSE_NS) {
            break;
        }
        add(ending, request, until_ns, &count);
    }
    return count;
}

static bool is_harmed(const struct ending *ending, int64_t until_ns)
{
    return recovery_is_worse(last_requests(ending, until_ns), ending->required, VERDICT_ODDS_DEAD);
}

/* A lasting fault may have slowed all requests, so only their timeout counts then. Without enough
 * earlier requests, all are assumed to be good. */
static void take_reference(struct ending *ending, const struct calm *calm, int64_t start_ns)
{
    const int64_t from_ns = min_i64(calm->spec->warmup_ns, start_ns / 2);
    __int128 sum_ns = 0;
    int64_t successes = 0;
    for (uint32_t i = 0; i < ending->requests->count; i++) {
        const struct flow_request *request = vec_at(ending->requests, i);
        if (request->start_ns >= from_ns && request->end_ns < start_ns && request->error == 0) {
            sum_ns += request->end_ns - request->start_ns;
            successes++;
        }
    }
    const int64_t mean_ns = successes > 0 ? (int64_t)(sum_ns / successes) : 0;
    ending->slow_ns =
        recovery_has_lasting_fault(calm->spec)
            ? calm->timeout_ns
            : min_i64((VERDICT_UNUSUAL_FACTOR * mean_ns) + VERDICT_SLOW_NS, calm->timeout_ns);
    struct recovery_count before = {0};
    for (uint32_t i = 0; i < ending->requests->count; i++) {
        const struct flow_request *request = vec_at(ending->requests, i);
        if (request->start_ns >= from_ns && (before.good > 0 || flow_is_success(request))) {
            add(ending, request, start_ns, &before);
        }
    }
    const int64_t assumed = max_i64(VERDICT_SAMPLE_MIN - before.judged, 0);
    ending->required = (struct recovery_count){
        before.judged + assumed,
        (before.good + assumed) * part_kept_millionths(calm->spec) / UNITS_RATIO_ONE};
}

/* The start of the first fault that follows the trouble, stays, and can block requests. */
static int64_t lasting_start_ns(const struct calm *calm, const struct fault_span *trouble)
{
    for (uint32_t i = 0; i < calm->result->faults.count; i++) {
        const struct result_fault *injection = vec_at(&calm->result->faults, i);
        const struct spec_fault *fault = fault_span_source(calm->spec, injection);
        if (fault != NULL && injection->start_ns >= trouble->end_ns &&
            !spec_fault_is_temporary(calm->spec, fault) &&
            spec_fault_can_block(fault, calm->timeout_ns)) {
            return injection->start_ns;
        }
    }
    return INT64_MAX;
}

/* Recurring faults often leave a run unwell at its end. The harm must then have been there for a
 * while without any fault. */
static bool has_outlasted_faults(const struct ending *ending, const struct calm *calm,
                                 struct fault_gap since)
{
    struct fault_gap harm = {since.until_ns, since.until_ns};
    while (harm.from_ns > since.from_ns && is_harmed(ending, harm.from_ns)) {
        if (calm_ns(calm, harm, 0) >= VERDICT_GRACE_NS) {
            return true;
        }
        harm.from_ns -= max_i64(VERDICT_RELAPSE_NS, (harm.until_ns - harm.from_ns) / 4);
    }
    return false;
}

int64_t load_ending_harm(const struct calm *calm, const struct request_flow *flow)
{
    const struct run_spec *spec = calm->spec;
    const int64_t until_ns = load_shape_of(spec, &spec->loads[flow->caller]).steady_until_ns;
    struct ending ending = {&flow->requests, .slow_ns = min_i64(calm->timeout_ns, VERDICT_SLOW_NS)};
    const struct recovery_count glance = last_requests(&ending, until_ns);
    if (glance.good == glance.judged) {
        return 0;
    }
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TEMPORARY};
    const struct fault_span trouble =
        fault_span_of(&options, &calm->result->faults, calm->result->fault_total);
    if (trouble.count == 0) {
        return 0;
    }
    take_reference(&ending, calm, trouble.start_ns);
    const bool is_recurring = trouble.last != NULL && !trouble.last->has_at;
    if (!is_harmed(&ending, until_ns) ||
        !is_harmed(&ending, min_i64(lasting_start_ns(calm, &trouble), until_ns)) ||
        (is_recurring &&
         !has_outlasted_faults(&ending, calm, (struct fault_gap){trouble.start_ns, until_ns}))) {
        return 0;
    }
    const struct recovery_count last = last_requests(&ending, until_ns);
    ASSERT(last.judged > 0);
    const bool has_settled = until_ns - trouble.end_ns >= VERDICT_LONG_GRACE_NS;
    return has_settled ? (last.judged - last.good) * UNITS_RATIO_ONE / last.judged
                       : UNITS_RATIO_ONE;
}
