/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds when a run's faults began and when they were over, so that recovery can be measured from
 * then on. This span reaches from the start of the first fault to the end of the last one. The
 * caller chooses which faults count, and whether a fault without an end lasts forever or is over as
 * soon as it has begun.
 *
 * A run may end too soon after its last fault to show a recovery. For that case, this file also
 * records the latest gap of over 8 s between two faults, where recovery can be checked instead.
 *
 * Example: a kill lasts from 10 s to 15 s, and a partition from 40 s to 45 s. The span is 10 s to
 * 45 s, and the recorded gap (`pause`) is 15 s to 40 s. */
#include "analysis/recovery/fault_span.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/lookup.h"
#include "sim/spec/verdict.h"
#include "squall_check.h"

#include <string.h>

/* A load may have the name of a fault. */
const struct spec_fault *fault_span_source(const struct run_spec *spec,
                                           const struct result_fault *injection)
{
    const bool is_surge = strcmp(injection->action, "surge") == 0;
    return is_surge ? NULL : spec_find_fault(spec, injection->name);
}

bool fault_span_can_reach(const struct spec_fault *fault, const struct node_set *reach)
{
    const bool selects_one = node_set_meets(&fault->selector.nodes, reach);
    switch (fault->kind) {
    case SPEC_NODE_CHAOS:
    case SPEC_IO_CHAOS:
    case SPEC_STRESS_CHAOS:
        return selects_one;
    case SPEC_NETWORK_CHAOS:
        return selects_one || fault->selector.regions != 0; /* a region includes its clients */
    case SPEC_TIME_CHAOS:
    case SPEC_APP_CHAOS:
    case SPEC_LOAD_CHAOS:
    case SPEC_CLIENT_CHAOS:
    case SPEC_DNS_CHAOS:
        return true;
    }
    UNREACHABLE();
}

static bool is_excuse(const struct fault_span_options *options, const struct spec_fault *fault)
{
    ASSERT(options->reach != NULL);
    const bool is_lasting_mild_delay =
        fault->has_no_end && fault_traits[fault->action].blocks == FAULT_BLOCKS_BY_DELAY &&
        !spec_fault_can_block(fault, options->timeout_ns);
    return !is_lasting_mild_delay &&
           !spec_fault_is_background(options->spec, fault, options->timeout_ns) &&
           fault_span_can_reach(fault, options->reach);
}

static bool is_trigger_load(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec->loads[i].is_trigger &&
            strncmp(spec->loads[i].name, name, RESULT_NAME_SIZE - 1) == 0) {
            return true;
        }
    }
    return false;
}

/* Here and below, `fault` is NULL for a surge. */
static bool is_selected(const struct fault_span_options *options, const struct spec_fault *fault,
                        const char *name)
{
    const bool is_surge = fault == NULL;
    switch (options->selection) {
    case FAULT_SPAN_TESTED:
        return is_surge || spec_fault_is_tested(options->spec, fault);
    case FAULT_SPAN_OUTAGES:
        return !is_surge && spec_fault_is_tested(options->spec, fault);
    case FAULT_SPAN_TRIGGERS:
        return is_surge ? is_trigger_load(options->spec, name) : fault->is_trigger;
    case FAULT_SPAN_EXCUSES:
        return is_surge || is_excuse(options, fault);
    case FAULT_SPAN_TEMPORARY:
        return is_surge || spec_fault_is_temporary(options->spec, fault);
    }
    UNREACHABLE();
}

bool fault_span_loses_node(const struct spec_fault *fault)
{
    return fault->has_no_end && (spec_removes_node(fault->action) ||
                                 fault_traits[fault->action].life == FAULT_LIFE_FREEZE);
}

static bool is_over_at_once(const struct fault_span_options *options,
                            const struct spec_fault *fault)
{
    if (fault == NULL || !fault->has_no_end) {
        return false;
    }
    switch (options->endless) {
    case FAULT_SPAN_ENDLESS_IS_OVER:
        return true;
    case FAULT_SPAN_ENDLESS_LASTS:
        return false;
    case FAULT_SPAN_REMOVAL_IS_OVER:
        return fault_span_loses_node(fault);
    }
    UNREACHABLE();
}

static bool is_end(const struct fault_span_options *options, const struct spec_fault *fault,
                   int64_t end_ns)
{
    const bool is_healed = options->healed_ns > 0 && end_ns >= options->healed_ns;
    return end_ns != INT64_MAX && !is_healed && !is_over_at_once(options, fault);
}

static void add_start(struct fault_span *span, int64_t start_ns, bool is_over)
{
    const bool is_calm = span->end_ns > 0 && span->open_count == 0;
    if (is_calm && start_ns - span->end_ns > VERDICT_LONG_GRACE_NS) {
        span->pause = (struct fault_gap){span->end_ns, start_ns};
    }
    span->start_ns = span->count == 0 ? start_ns : min_i64(span->start_ns, start_ns);
    span->end_ns = max_i64(span->end_ns, start_ns);
    span->count++;
    span->open_count += is_over ? 0 : 1;
    span->has_endless |= is_over;
}

static void add_end(struct fault_span *span, int64_t end_ns)
{
    ASSERT(span->open_count > 0);
    ASSERT(end_ns >= span->start_ns);
    span->open_count--;
    span->end_ns = max_i64(span->end_ns, end_ns);
}

/* Adds the rises that begin in that time. The run has no injection for them. */
static void add_rises(struct fault_span *span, const struct fault_span_options *options,
                      struct fault_gap time)
{
    const struct run_spec *spec = options->spec;
    for (uint32_t i = 0; i < spec->load_count && options->selection != FAULT_SPAN_OUTAGES; i++) {
        const struct spec_rise rise = spec->loads[i].rise;
        if (spec_load_has_rise(&spec->loads[i]) && rise.from_ns >= time.from_ns &&
            rise.from_ns < time.until_ns) {
            add_start(span, rise.from_ns, false);
            add_end(span, rise.until_ns);
            span->last = span->end_ns == rise.until_ns && span->open_count == 0 ? NULL : span->last;
        }
    }
}

struct fault_span fault_span_of(const struct fault_span_options *options,
                                const struct vec *injections, uint64_t total)
{
    ASSERT(options->healed_ns >= 0);
    struct fault_span span = {.is_truncated = total > injections->count};
    int64_t at_ns = 0;
    for (uint32_t i = 0; i < injections->count; i++) {
        const struct result_fault *injection = vec_at(injections, i);
        const struct spec_fault *fault = fault_span_source(options->spec, injection);
        add_rises(&span, options, (struct fault_gap){at_ns, injection->start_ns});
        at_ns = max_i64(at_ns, injection->start_ns);
        if (!is_selected(options, fault, injection->name)) {
            continue;
        }
        const bool is_over = is_over_at_once(options, fault);
        const bool has_ended = is_end(options, fault, injection->end_ns);
        add_start(&span, injection->start_ns, is_over);
        if (has_ended) {
            add_end(&span, injection->end_ns);
        }
        const bool is_open = !is_over && !has_ended;
        const bool is_latest = span.end_ns == (has_ended ? injection->end_ns : injection->start_ns);
        span.first = span.count == 1 ? fault : span.first;
        span.last = is_open || (is_latest && span.open_count == 0) ? fault : span.last;
    }
    add_rises(&span, options, (struct fault_gap){at_ns, INT64_MAX});
    return span;
}

struct fault_span fault_span_of_trigger(const struct run_spec *spec, const struct run_result *run)
{
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TRIGGERS};
    return fault_span_of(&options, &run->faults, run->fault_total);
}

bool fault_span_observe(struct fault_span *span, const struct fault_span_options *options,
                        const struct sq_fault_event *event, bool is_new)
{
    ASSERT(event->end >= event->start);
    const struct run_spec *spec = options->spec;
    const struct spec_fault *fault =
        event->fault < spec->fault_count ? &spec->faults[event->fault] : NULL;
    const bool has_ended = is_end(options, fault, event->end);
    if (is_selected(options, fault, event->name)) {
        if (is_new) {
            add_start(span, event->start, is_over_at_once(options, fault));
        }
        if (has_ended) {
            add_end(span, event->end);
        }
    }
    return is_new || has_ended;
}

bool fault_span_is_over(const struct fault_span *span)
{
    return span->open_count == 0 && !span->is_truncated;
}

bool fault_span_is_followed(const struct run_spec *spec, const struct run_result *run)
{
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TEMPORARY};
    const struct fault_span trouble = fault_span_of(&options, &run->faults, run->fault_total);
    const int64_t steady_ns = load_shape_steady_until_ns(spec);
    return (trouble.count > 0 || spec->mix != NULL) && !trouble.is_truncated &&
           (steady_ns > trouble.end_ns || steady_ns == spec->limit_ns);
}
