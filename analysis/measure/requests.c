/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client results of the HTTP requests that a threshold names, as in `latency{request:login}`. They
 * follow the definitions of metrics.h, and are stored like the results of a region. */
#include "analysis/measure/measure.h"
#include "analysis/measure/waits.h"
#include "sim/spec/http.h"
#include "sim/spec/request_flow.h"
#include "sim/spec/threshold.h"

static_assert(THRESHOLD_SCOPE_SIZE <= RESULT_NAME_SIZE);
static_assert(THRESHOLD_SCOPES_MAX <= RESULT_REGIONS_MAX);

struct requests {
    struct histogram timeouts;
    struct histogram unfinished;
};

static bool begin(struct measure *measure)
{
    const struct run_spec *spec = measure->run->spec;
    bool is_asked = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        is_asked = is_asked || spec->thresholds[i].request != NULL;
    }
    return is_asked;
}

static void add_load(struct measure *measure, uint32_t load, const char *name, sq_time now,
                     struct result_region *totals)
{
    struct requests *state = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const struct request_flow *flow = flows_at(measure->run->flows, load);
    for (uint32_t i = 0; flow != NULL && i < flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        if (request->start_ns < spec->warmup_ns ||
            !spec_http_is_called(&spec->loads[load].requests[request->labels[FLOW_KIND]], name)) {
            continue;
        }
        const bool is_timeout = request->end_ns == FLOW_NEVER || request->error == SQ_E_TIMEOUT;
        const bool is_unfinished = is_timeout && request->end_ns >= now;
        const uint64_t waited_ns = (uint64_t)(min_i64(request->end_ns, now) - request->start_ns);
        if (is_unfinished && cut_off_has(&measure->run->metrics.cut_off, load, request->start_ns)) {
            totals->cut_off++;
            continue;
        }
        totals->offered++;
        if (flow_is_success(request)) {
            totals->ok++;
            histogram_record(&totals->latency, waited_ns);
        } else if (is_timeout) {
            histogram_record(is_unfinished ? &state->unfinished : &state->timeouts, waited_ns);
        }
    }
}

static void add_scope(struct measure *measure, const struct spec_threshold *asked, sq_time now,
                      struct run_result *result)
{
    struct requests *state = measure->state;
    const struct run_spec *spec = measure->run->spec;
    struct result_region *totals = vec_push(&result->regions);
    result_copy_text(totals->name, sizeof(totals->name), asked->scope);
    totals->measured_ns = result->measured_ns + result->gaps_ns;
    totals->recovery_ns = RESULT_RECOVERY_UNKNOWN;
    histogram_clear(&totals->latency);
    histogram_clear(&state->timeouts);
    histogram_clear(&state->unfinished);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec->loads[i].requests != NULL && !spec_is_detector(spec, i)) {
            add_load(measure, i, asked->request, now, totals);
        }
    }
    waits_add_bins(WAITS_TIMEOUT, &state->timeouts, asked->scope, result);
    waits_add_bins(WAITS_UNFINISHED, &state->unfinished, asked->scope, result);
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    const struct run_spec *spec = measure->run->spec;
    for (uint32_t i = 0; i < spec->threshold_count && measure->run->flows != NULL; i++) {
        if (spec_threshold_adds_request(spec->thresholds, i)) {
            add_scope(measure, &spec->thresholds[i], now, result);
        }
    }
}

const struct measure_ops measure_requests = {
    .state_size = sizeof(struct requests),
    .begin = begin,
    .finish = finish,
};
