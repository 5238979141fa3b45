/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A run is inconclusive if random faults explain why each of its undecided checks lacks evidence.
 * The random faults are those of `faultMix` and of a swarm. Two conditions must hold:
 *
 * 1. The gap is listed in analysis/check/gap.def, and has the cause that its row demands.
 * 2. The store is no suspect. It is one if a kind of request keeps failing until the end, and
 *    random faults do not explain that. They explain a failure only if no written fault could have
 *    blocked the request too. A store that has served such a request gets time to recover.
 *
 * Example: a random partition lasts for the whole run, so no write succeeds. The run is
 * inconclusive. If writes also fail before that partition or after it, the run is not. */
#include "analysis/run/inconclusive.h"

#include "analysis/recovery/calm.h"
#include "sim/base/order.h"
#include "sim/spec/lookup.h"
#include "sim/spec/verdict.h"

#include <stdio.h>
#include <string.h>

enum cause { CAUSE_BLOCKED, CAUSE_LATE, CAUSE_COUNT };

static const enum cause causes[GAP_COUNT] = {
#define GAP(kind, word, cause) [GAP_##kind] = CAUSE_##cause,
#include "analysis/check/gap.def"
};

struct review {
    bool has_cause[CAUSE_COUNT];
    bool is_suspect;
};

static const char *metric_of(const char *check, char name[RESULT_METRIC_SIZE])
{
    (void)snprintf(name, RESULT_METRIC_SIZE, GAP_METRIC "%s", check);
    return name;
}

void inconclusive_mark(struct run_result *result, const char *check, enum gap_kind gap)
{
    char name[RESULT_METRIC_SIZE];
    if (gap == GAP_OTHER) {
        result_remove_metric(result, metric_of(check, name));
    } else {
        result_set_metric(result, metric_of(check, name), (double)gap);
    }
}

enum gap_kind inconclusive_gap(const struct run_result *result, const char *check)
{
    char name[RESULT_METRIC_SIZE];
    const struct result_metric *metric = result_find_metric(result, metric_of(check, name));
    return metric != NULL ? (enum gap_kind)metric->value : GAP_OTHER;
}

static bool is_random(const struct run_spec *spec, const struct result_fault *injection)
{
    const struct spec_fault *fault = spec_find_fault(spec, injection->name);
    return fault != NULL && fault->is_swarm;
}

/* Could random faults have made the request fail, and no others? */
static bool is_explained(const struct calm *calm, struct fault_gap request, int64_t success_ns)
{
    const int64_t grace_ns = success_ns > 0 ? VERDICT_GRACE_NS : 0;
    const struct fault_gap with_grace = {request.from_ns - grace_ns, request.until_ns};
    bool has_random = false;
    for (uint32_t i = 0; i < calm->result->faults.count; i++) {
        const struct result_fault *injection = vec_at(&calm->result->faults, i);
        if (is_random(calm->spec, injection)) {
            has_random = has_random || calm_is_disturbed(calm, injection, with_grace, success_ns);
        } else if (calm_is_disturbed(calm, injection, request, success_ns)) {
            return false;
        }
    }
    return has_random;
}

static void review_kind(const struct calm *calm, const struct request_flow *flow,
                        struct flow_filter kind, struct review *review)
{
    const int64_t success_ns = flows_success_ns(flow, kind, INT64_MAX);
    const int64_t limit_ns = calm->spec->limit_ns;
    uint32_t unexplained = 0;
    for (uint32_t i = 0; i < flow->requests.count && !review->is_suspect; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        const bool may_yet_succeed =
            request->end_ns == FLOW_NEVER && limit_ns - request->start_ns < VERDICT_GRACE_NS;
        const bool is_after_success = request->start_ns >= success_ns;
        if (!flow_matches(kind, request) || flow_is_success(request) || may_yet_succeed ||
            (!is_after_success && review->has_cause[CAUSE_BLOCKED])) {
            continue;
        }
        const struct fault_gap time = {request->start_ns, min_i64(request->end_ns, limit_ns)};
        if (is_explained(calm, time, is_after_success ? success_ns : 0)) {
            review->has_cause[CAUSE_BLOCKED] = true;
        } else if (is_after_success && ++unexplained >= VERDICT_FAILURES_MIN) {
            review->is_suspect = true;
        }
    }
}

static void review_load(const struct calm *calm, const struct request_flow *flow,
                        struct review *review)
{
    uint32_t kind_count = 0;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        kind_count = max_u32(kind_count, request->labels[FLOW_KIND] + 1U);
    }
    for (uint32_t kind = 0; kind < kind_count; kind++) {
        review_kind(calm, flow, (struct flow_filter){FLOW_KIND, kind}, review);
    }
}

static struct review review_run(const struct run_spec *spec, const struct flows *flows,
                                const struct run_result *result)
{
    const struct fault_span_options options = {.spec = spec, .healed_ns = spec->limit_ns};
    const struct fault_span span = fault_span_of(&options, &result->faults, result->fault_total);
    struct review review = {.has_cause[CAUSE_LATE] = span.last != NULL && span.last->is_swarm};
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct calm calm = calm_of(spec, result, &spec->loads[i]);
        const struct request_flow *flow = flows_at(flows, i);
        if (flow == NULL) {
            review.is_suspect = true; /* nothing shows that the store works */
        } else {
            review_load(&calm, flow, &review);
        }
    }
    return review;
}

void inconclusive_review(const struct run_spec *spec, const struct flows *flows,
                         struct run_result *result)
{
    const bool is_candidate =
        result->verdict == VERDICT_UNKNOWN && !result->is_cut && spec_has_swarm(spec);
    const struct review review =
        is_candidate ? review_run(spec, flows, result) : (struct review){.is_suspect = true};
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *row = vec_at(&result->checks, i);
        if (row->is_unknown &&
            (review.is_suspect || !review.has_cause[causes[inconclusive_gap(result, row->name)]])) {
            inconclusive_mark(result, row->name, GAP_OTHER);
        }
    }
}
