/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/regression.h"

#include "analysis/run/fact.h"
#include "analysis/run/inconclusive.h"
#include "sim/spec/part.h"
#include "squall.h"

#include <stdio.h>
#include <string.h>

static const char *metric_of(const char *prefix, const char *subject, char name[RESULT_METRIC_SIZE])
{
    (void)snprintf(name, RESULT_METRIC_SIZE, "%s%s", prefix, subject);
    return name;
}

/* ------------------------------------------------------------------------------- observations */

/* INT64_MAX: there was none. */
static int64_t first_fault_ns(const struct run_result *result)
{
    int64_t first_ns = INT64_MAX;
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct result_fault *fault = vec_at(&result->faults, i);
        first_ns = min_i64(first_ns, fault->start_ns);
    }
    return first_ns;
}

/* The longest time that a successful request had both since the start of the run and until the
 * fault. Below 0: none succeeded before the fault. */
static int64_t margin_ns_of(const struct request_flow *flow, struct flow_filter filter,
                            int64_t fault_ns)
{
    int64_t margin_ns = -1;
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        if (flow_matches(filter, request) && flow_is_success(request)) {
            margin_ns = max_i64(margin_ns, min_i64(request->start_ns, fault_ns - request->end_ns));
        }
    }
    return margin_ns;
}

static void observe_load(const struct spec_load *load, const struct request_flow *flow,
                         struct run_result *result)
{
    char metric[RESULT_METRIC_SIZE];
    if (flow == NULL || flow->requests.count == 0) {
        return;
    }
    const struct flow_request *first = vec_at(&flow->requests, 0);
    result_add_metric(result, metric_of(REGRESSION_METRIC_SENT, load->name, metric),
                      (double)first->start_ns);
    const int64_t fault_ns = first_fault_ns(result);
    for (uint32_t i = 0; i < part_request_count(load) && fault_ns < INT64_MAX; i++) {
        const bool is_read = load->requests == NULL && i == SQ_KV_READ - 1;
        const int64_t margin_ns = margin_ns_of(flow, (struct flow_filter){FLOW_PART, i}, fault_ns);
        if (!is_read && margin_ns >= 0) {
            char request[PART_NAME_SIZE];
            part_request_name(load, i, request);
            result_add_metric(result, metric_of(REGRESSION_METRIC_SERVED, request, metric),
                              (double)margin_ns);
        }
    }
}

/* ------------------------------------------------------------------------------------ the test */

static bool has_effect(const struct run_result *result, const char *fault)
{
    for (uint32_t i = 0; i < result->effects.count; i++) {
        const struct result_effect *effect = vec_at(&result->effects, i);
        if (effect->count.changed > 0 && strcmp(effect->name, fault) == 0) {
            return true;
        }
    }
    return false;
}

static void add_doubt(struct run_result *result, const char *subject, const char *before,
                      const char *after)
{
    struct result_note note = {.kind = interference_note(INTERFERENCE_UNTESTED_REGRESSION),
                               .count = 1};
    result_copy_text(note.subject, sizeof(note.subject), subject);
    (void)snprintf(note.text, sizeof(note.text), "%s '%.100s' %s, unlike in the run that failed",
                   before, subject, after);
    result_add_note(result, &note);
}

static void doubt_missing_causes(const struct run_spec *spec, struct run_result *result)
{
    const struct spec_regression *test = &spec->regression;
    char metric[RESULT_METRIC_SIZE];
    for (uint32_t i = 0; i < test->faults.count; i++) {
        if (!has_effect(result, test->faults.items[i])) {
            add_doubt(result, test->faults.items[i], "the fault", "had no effect");
        }
    }
    for (uint32_t i = 0; i < test->loads.count; i++) {
        const char *load = test->loads.items[i];
        if (result_find_metric(result, metric_of(REGRESSION_METRIC_SENT, load, metric)) == NULL) {
            add_doubt(result, load, "the load", "sent no request");
        }
    }
    for (uint32_t i = 0; i < test->served.count && first_fault_ns(result) < INT64_MAX; i++) {
        const char *kind = test->served.items[i];
        if (result_find_metric(result, metric_of(REGRESSION_METRIC_SERVED, kind, metric)) == NULL) {
            add_doubt(result, kind, "the request", "did not succeed before the first fault");
        }
    }
}

/* These are the gaps that random faults can cause too. Unread keys and malformed replies stay. */
static void clear_gaps(struct run_result *result)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        struct result_check *row = vec_at(&result->checks, i);
        if (row->is_unknown && inconclusive_gap(result, row->name) != GAP_OTHER) {
            row->is_unknown = false;
            fact_set(result, FACT_MISSING_EVIDENCE, row->name, 0);
            inconclusive_mark(result, row->name, GAP_OTHER);
        }
    }
}

void regression_review(const struct run_spec *spec, const struct flows *flows,
                       struct run_result *result)
{
    for (uint32_t i = 0; i < spec->load_count && spec->regression.is_observed; i++) {
        observe_load(&spec->loads[i], flows_at(flows, i), result);
    }
    if (spec->regression.is_asked && result_first_violation(result) == NULL && !result->is_cut) {
        clear_gaps(result);
        doubt_missing_causes(spec, result);
    }
}
