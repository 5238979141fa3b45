/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/outage_view.h"

#include "analysis/measure/kind_recovery.h"
#include "sim/base/order.h"
#include "sim/spec/outage.h"
#include "sim/spec/status.h"

#include <stdio.h>

#define RECORDS_MAX (UINT32_C(1) << 28)
#define IN_FLIGHT   INT64_MAX

struct record {
    struct outage_request request;
    uint32_t load;
    bool is_ignored;
};

struct outage_view {
    struct vec records; /* by operation id */
    int64_t start_ns;   /* of the first fault; -1: none so far */
    int64_t end_ns;
    uint32_t active_count;
    struct node_set replaced; /* by a recreation or a deletion */
};

static void init(void *state)
{
    vec_init(&((struct outage_view *)state)->records, sizeof(struct record), RECORDS_MAX);
}

static void release(void *state)
{
    vec_release(&((struct outage_view *)state)->records);
}

static bool begin(struct measure *measure)
{
    struct outage_view *view = measure->state;
    vec_clear(&view->records);
    *view = (struct outage_view){.records = view->records, .start_ns = -1};
    return measure->run->spec->outage != NULL;
}

static void on_invoke(struct measure *measure, const struct sq_operation *operation)
{
    struct outage_view *view = measure->state;
    ASSERT(operation->id == view->records.count);
    const struct record record = {.request = {.start_ns = operation->intended,
                                              .end_ns = IN_FLIGHT,
                                              .kind = (uint8_t)operation_kind_of(operation)},
                                  .load = operation->load};
    vec_append(&view->records, &record);
}

/* At the time limit squall heals all faults and starts all nodes, so later responses show nothing.
 * A transaction that conflicts with another is neither a success nor a sign of an outage. */
static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct outage_view *view = measure->state;
    struct record *record = vec_at(&view->records, (uint32_t)operation->id);
    if (operation->completed < measure->run->spec->limit_ns) {
        const bool is_http = status_failure_of(operation) >= SQ_STATUS_COUNT;
        record->request.end_ns = operation->completed;
        record->request.has_failed = !sq_is_answered(operation);
        record->request.error = is_http ? (int32_t)operation->result : (int32_t)operation->status;
        record->is_ignored = operation->kind == SQ_KV_STEPS && operation->status == SQ_E_CONFLICT;
    }
}

/* A fault that the scenario never ends counts as over once it is injected. */
static void on_fault(struct measure *measure, const struct sq_fault_event *fault)
{
    struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    if (fault->fault >= spec->fault_count) {
        return; /* a load that comes and goes */
    }
    const bool has_end = !spec->faults[fault->fault].has_no_end;
    if (fault->end == INT64_MAX) {
        view->start_ns = view->start_ns < 0 ? fault->start : view->start_ns;
        view->end_ns = max_i64(view->end_ns, fault->start);
        view->active_count += has_end ? 1 : 0;
    } else if (has_end) {
        ASSERT(view->active_count > 0);
        view->end_ns = max_i64(view->end_ns, fault->end);
        view->active_count--;
    }
}

/* An old container may use its grace period beyond the end of the fault. */
static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    if ((spec->outage->kind == OUTAGE_RECREATE || spec->outage->kind == OUTAGE_DELETE) &&
        view->start_ns >= 0 && life->what == SQ_LIFE_BOOT &&
        node_set_has(&spec->faults[0].selector.nodes, life->node) &&
        !node_set_has(&view->replaced, life->node)) {
        node_set_add(&view->replaced, life->node);
        view->end_ns = max_i64(view->end_ns, life->time);
    }
}

static bool times_of(const struct measure *measure, sq_time now, struct outage_times *times)
{
    const struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const int64_t limit_ns = min_i64(now, spec->limit_ns);
    const int64_t end_ns = view->active_count > 0 ? limit_ns : min_i64(view->end_ns, limit_ns);
    *times = (struct outage_times){
        .start_ns = view->start_ns,
        .end_ns = end_ns,
        .due_ns = max_i64(end_ns + spec->outage->within_ns, spec->outage->due_ns),
        .limit_ns = limit_ns,
        .may_be_early = spec->outage->kind == OUTAGE_FRESH || spec->outage->kind == OUTAGE_RANDOM};
    return view->start_ns >= 0 && view->start_ns < limit_ns;
}

/* A page that stays different may be an error message, or rightly new. If the load recovers apart
 * from such pages, they are no evidence against the service that was away either. */
static void doubt_changed_pages(struct vec *requests, const struct outage_times *times,
                                struct load_outage *outage)
{
    bool has_changed = false;
    for (uint32_t i = 0; i < requests->count; i++) {
        struct outage_request *request = vec_at(requests, i);
        if (request->has_failed && request->error == SPEC_HTTP_CHANGED_CONTENT) {
            request->has_failed = false;
            has_changed = true;
        }
    }
    const struct load_outage rest = load_outage_of(requests->items, requests->count, times);
    if (has_changed && rest.recovery < RECOVERY_LATE) {
        *outage = rest;
        outage->recovery = RECOVERY_UNDECIDED;
        outage->recovery_ns = -1;
        outage->impact = rest.impact >= IMPACT_PARTIAL ? rest.impact : IMPACT_NO_REQUEST;
        outage->has_changed_page = true;
    }
}

/* A request that is in flight at the end has failed if it has waited for a timeout, or beyond the
 * whole time that a recovery may take. The other ones are left out. */
static bool review_load(const struct measure *measure, uint32_t load,
                        const struct outage_times *times, struct load_outage *outage)
{
    const struct outage_view *view = measure->state;
    const struct run_spec *spec = measure->run->spec;
    const struct spec_load *own = &spec->loads[load];
    if (spec_is_detector(spec, load) || spec_load_end(own) <= times->start_ns) {
        return false;
    }
    struct vec requests;
    vec_init(&requests, sizeof(struct outage_request), RECORDS_MAX);
    for (uint32_t i = 0; i < view->records.count; i++) {
        const struct record *record = vec_at(&view->records, i);
        struct outage_request request = record->request;
        const bool is_open = request.end_ns == IN_FLIGHT;
        const bool is_overdue = times->limit_ns - request.start_ns >=
                                min_i64(own->client.timeout_ns, spec->outage->within_ns);
        if (record->load != load || record->is_ignored || (is_open && !is_overdue)) {
            continue;
        }
        if (is_open) {
            request.end_ns = times->limit_ns;
            request.error = SQ_E_TIMEOUT;
            request.has_failed = true;
        }
        vec_append(&requests, &request);
    }
    *outage = load_outage_of(requests.items, requests.count, times);
    if (outage->recovery >= RECOVERY_LATE) {
        doubt_changed_pages(&requests, times, outage);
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
                                                .init = init,
                                                .release = release,
                                                .begin = begin,
                                                .on_invoke = on_invoke,
                                                .on_complete = on_complete,
                                                .on_fault = on_fault,
                                                .on_life = on_life,
                                                .finish = finish};
