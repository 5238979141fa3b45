/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/outage_view.h"

#include "analysis/recovery/fault_span.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/outage.h"
#include "sim/spec/status.h"
#include "sim/spec/verdict.h"

#include <stdio.h>

struct outage_view {
    struct fault_span faults;
    struct node_set replaced; /* by a recreation or a deletion */
    int64_t replaced_ns;      /* when the last of those started */
};

static bool begin(struct measure *measure)
{
    struct outage_view *view = measure->state;
    *view = (struct outage_view){0};
    return measure->run->spec->outage != NULL;
}

static void on_fault(struct measure *measure, const struct sq_fault_event *fault)
{
    struct outage_view *view = measure->state;
    const struct fault_span_options options = {.spec = measure->run->spec,
                                               .selection = FAULT_SPAN_OUTAGES};
    (void)fault_span_observe(&view->faults, &options, fault, fault->end == INT64_MAX);
}

/* An old container may use its grace period beyond the end of the fault. */
static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const bool replaces =
        spec->outage->kind == OUTAGE_RECREATE || spec->outage->kind == OUTAGE_DELETE;
    const bool is_victim =
        view->faults.count > 0 && node_set_has(&spec->faults[0].selector.nodes, life->node);
    if (replaces && is_victim && life->what == SQ_LIFE_BOOT &&
        !node_set_has(&view->replaced, life->node)) {
        node_set_add(&view->replaced, life->node);
        view->replaced_ns = life->time;
    }
}

static bool times_of(const struct measure *measure, sq_time now, struct outage_times *times)
{
    const struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const int64_t limit_ns = min_i64(now, spec->limit_ns);
    const int64_t back_ns = max_i64(view->faults.end_ns, view->replaced_ns);
    const int64_t end_ns =
        fault_span_is_over(&view->faults) ? min_i64(back_ns, limit_ns) : limit_ns;
    *times = (struct outage_times){
        .start_ns = view->faults.start_ns,
        .end_ns = end_ns,
        .due_ns = max_i64(end_ns + spec->outage->within_ns, spec->outage->due_ns),
        .limit_ns = limit_ns,
        .may_be_early = spec->outage->kind == OUTAGE_FRESH || spec->outage->kind == OUTAGE_RANDOM};
    return view->faults.count > 0 && view->faults.start_ns < limit_ns;
}

struct recovery_terms outage_view_terms(const struct measure_run *run,
                                        const struct outage_times *times)
{
    return recovery_terms_of_outage((struct recovery_terms){
        run->spec, run->flows, times->start_ns, times->end_ns, .due_ns = times->due_ns});
}

/* At the time limit squall heals all faults, so later responses show nothing. A request that is in
 * flight then has failed if it has waited for a timeout, or beyond the whole time that a recovery
 * may take. A page that stays different may be an error message, or rightly new. */
static bool review_load(const struct measure *measure, uint32_t load,
                        const struct outage_times *times, struct load_outage *outage)
{
    const struct run_spec *spec = measure->run->spec;
    const struct spec_load *own = &spec->loads[load];
    if (!recovery_judges_load(spec, load) || spec_load_end(own) <= times->start_ns) {
        return false;
    }
    const struct recovery_terms terms = outage_view_terms(measure->run, times);
    const struct recovery_finding finding = recovery_of_load(&terms, load);
    const bool has_changed_page =
        finding.answer.state >= RECOVERY_LATE && finding.answer.error == SPEC_HTTP_CHANGED_CONTENT;
    const int64_t patience_ns = min_i64(own->client.timeout_ns, times->due_ns - times->end_ns);
    const struct request_flow *flow =
        finding.flow != NULL ? recovery_twin(terms.flows, finding.flow) : NULL;
    struct vec requests;
    vec_init(&requests, sizeof(struct flow_request), UINT32_MAX);
    for (uint32_t i = 0; flow != NULL && i < flow->requests.count; i++) {
        struct flow_request request = *(struct flow_request *)vec_at(&flow->requests, i);
        const bool is_open = request.end_ns >= terms.flows->until_ns;
        if (is_open) {
            request.end_ns = times->limit_ns;
            request.error = SQ_E_TIMEOUT;
        } else if (has_changed_page && request.error == SPEC_HTTP_CHANGED_CONTENT) {
            request.error = 0;
        }
        if (is_open ? times->limit_ns - request.start_ns >= patience_ns
                    : request.error != SQ_E_CONFLICT) {
            vec_append(&requests, &request);
        }
    }
    *outage = load_outage_of(&requests, recovery_kind_count(own), times, &finding.answer);
    const struct recovery_count before = {outage->before, outage->before - outage->before_failed};
    if (outage->recovery == RECOVERY_UNHEALTHY &&
        recovery_is_unlucky(&terms, load, before,
                            UNITS_RATIO_ONE - (UNITS_RATIO_ONE / VERDICT_MILD_ONE_IN))) {
        struct outage_times excused = *times;
        excused.was_unlucky = true;
        *outage = load_outage_of(&requests, recovery_kind_count(own), &excused, &finding.answer);
    }
    if (has_changed_page && outage->recovery >= RECOVERY_LATE) {
        outage->recovery = RECOVERY_UNDECIDED;
        outage->recovery_ns = -1;
        outage->impact = outage->impact >= IMPACT_PARTIAL ? outage->impact : IMPACT_NO_REQUEST;
        outage->has_changed_page = true;
    }
    vec_release(&requests);
    return true;
}

bool outage_view_times(const struct measures *measures, sq_time now, struct outage_times *times)
{
    return times_of(&measures->all[MEASURE_outage_view], now, times);
}

bool outage_view_load(const struct measures *measures, uint32_t load,
                      const struct outage_times *times, struct load_outage *outage)
{
    return review_load(&measures->all[MEASURE_outage_view], load, times, outage);
}

static void add_metric(struct run_result *result, const char *member, const char *load,
                       int64_t value)
{
    char name[RESULT_METRIC_SIZE];
    (void)snprintf(name, sizeof(name), OUTAGE_METRIC_PREFIX "%s:%s", member, load);
    result_add_metric(result, name, (double)value);
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    const struct run_spec *spec = measure->run->spec;
    struct outage_times times;
    const bool has_fault = times_of(measure, now, &times);
    for (uint32_t i = 0; i < spec->load_count && has_fault; i++) {
        struct load_outage outage;
        if (review_load(measure, i, &times, &outage)) {
#define MEMBER(name_) add_metric(result, #name_, spec->loads[i].name, outage.name_);
            LOAD_OUTAGE_MEMBERS(MEMBER)
#undef MEMBER
        }
    }
}

const struct measure_ops measure_outage_view = {.state_size = sizeof(struct outage_view),
                                                .begin = begin,
                                                .on_fault = on_fault,
                                                .on_life = on_life,
                                                .finish = finish};
