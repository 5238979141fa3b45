/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Dispatches events to the measures. Only those that a run needs are active, so the others cost
 * nothing. */
#include "analysis/measure/measure.h"

#include "sim/base/base.h"

#include <stdlib.h>
#include <string.h>

static const struct measure_ops *const table[MEASURE_COUNT] = {
#define MEASURE(symbol) &measure_##symbol,
#include "analysis/measure/measure.def"
#undef MEASURE
};

bool measure_is_asked(const struct run_spec *spec, const char *metric, const char *gauge)
{
    ASSERT(spec != NULL);
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        const bool is_metric = metric == NULL || strcmp(asked->metric, metric) == 0;
        if (is_metric && (gauge == NULL ||
                          (asked->gauge.name != NULL && strcmp(asked->gauge.name, gauge) == 0))) {
            return true;
        }
    }
    return false;
}

bool measure_is_audit(const struct run_spec *spec, const struct sq_operation *operation)
{
    return spec->load_count > 0 && operation->load >= spec->load_count;
}

void measure_show(const struct measure *measure, const struct sq_operation *operation,
                  enum sq_see what, const char *name, uint64_t value)
{
    const uint32_t node = operation->replied_by;
    const struct sq_seen seen = {
        .time = operation->completed,
        .node = node < measure->run->spec->node_count ? node : 0,
        .what = what,
        .a = value,
        .text = name,
    };
    gauges_on_seen(&measure->run->gauges, &seen);
}

void measures_init(struct measures *measures)
{
    ASSERT(measures != NULL);
    *measures = (struct measures){0};
    metrics_init(&measures->run.metrics);
    gauges_init(&measures->run.gauges);
    for (uint32_t i = 0; i < MEASURE_COUNT; i++) {
        struct measure *measure = &measures->all[i];
        *measure = (struct measure){.ops = table[i], .run = &measures->run};
        if (table[i]->state_size > 0) {
            measure->state = calloc(1, table[i]->state_size);
            ASSERT(measure->state != NULL);
        }
        if (table[i]->init != NULL) {
            table[i]->init(measure->state);
        }
    }
}

void measures_release(struct measures *measures)
{
    ASSERT(measures != NULL);
    for (uint32_t i = 0; i < MEASURE_COUNT; i++) {
        if (table[i]->release != NULL) {
            table[i]->release(measures->all[i].state);
        }
        free(measures->all[i].state);
    }
    metrics_release(&measures->run.metrics);
    gauges_release(&measures->run.gauges);
}

void measures_begin(struct measures *measures, const struct run_spec *spec,
                    const struct sq_node_info *nodes, const struct kv_history *history)
{
    ASSERT(spec != NULL);
    struct measure_run *run = &measures->run;
    run->spec = spec;
    run->nodes = nodes;
    run->history = history;
    run->freshness = NULL;
    metrics_begin(&run->metrics, spec, 0);
    gauges_begin(&run->gauges, run->metrics.window_ns, spec->limit_ns, spec->node_count);
    measures->active_count = 0;
    measures->needs_history = false;
    measures->sees = 0;
    struct measure **on_invoke = measures->on_invoke;
    struct measure **on_attempt = measures->on_attempt;
    struct measure **on_complete = measures->on_complete;
    for (uint32_t i = 0; i < MEASURE_COUNT; i++) {
        struct measure *measure = &measures->all[i];
        if (measure->ops->begin(measure)) {
            measures->active[measures->active_count++] = measure;
            *on_invoke = measure;
            *on_attempt = measure;
            *on_complete = measure;
            on_invoke += measure->ops->on_invoke != NULL;
            on_attempt += measure->ops->on_attempt != NULL;
            on_complete += measure->ops->on_complete != NULL;
            measures->needs_history |= measure->ops->needs_history;
            measures->sees |= measure->ops->sees;
        }
    }
    *on_invoke = NULL;
    *on_attempt = NULL;
    *on_complete = NULL;
}

void measures_on_invoke(struct measures *measures, const struct sq_operation *operation)
{
    for (struct measure **at = measures->on_invoke; *at != NULL; at++) {
        (*at)->ops->on_invoke(*at, operation);
    }
}

void measures_on_attempt(struct measures *measures, const struct sq_operation *operation,
                         sq_time now)
{
    for (struct measure **at = measures->on_attempt; *at != NULL; at++) {
        (*at)->ops->on_attempt(*at, operation, now);
    }
}

void measures_on_fault(struct measures *measures, const struct sq_fault_event *fault)
{
    for (uint32_t i = 0; i < measures->active_count; i++) {
        struct measure *measure = measures->active[i];
        if (measure->ops->on_fault != NULL) {
            measure->ops->on_fault(measure, fault);
        }
    }
}

void measures_on_complete(struct measures *measures, const struct sq_operation *operation)
{
    for (struct measure **at = measures->on_complete; *at != NULL; at++) {
        (*at)->ops->on_complete(*at, operation);
    }
}

void measures_on_seen(struct measures *measures, const struct sq_seen *seen)
{
    if (seen->what == SQ_SEE_GAUGE || seen->what == SQ_SEE_COUNTER) {
        gauges_on_seen(&measures->run.gauges, seen);
    }
    if ((measures->sees >> seen->what & 1) == 0) {
        return;
    }
    for (uint32_t i = 0; i < measures->active_count; i++) {
        struct measure *measure = measures->active[i];
        if ((measure->ops->sees >> seen->what & 1) != 0) {
            measure->ops->on_seen(measure, seen);
        }
    }
}

void measures_on_life(struct measures *measures, const struct sq_life_event *life)
{
    for (uint32_t i = 0; i < measures->active_count; i++) {
        struct measure *measure = measures->active[i];
        if (measure->ops->on_life != NULL) {
            measure->ops->on_life(measure, life);
        }
    }
}

void measures_on_probe(struct measures *measures, sq_node node, const char *name)
{
    for (uint32_t i = 0; i < measures->active_count; i++) {
        struct measure *measure = measures->active[i];
        if (measure->ops->on_probe != NULL) {
            measure->ops->on_probe(measure, node, name);
        }
    }
}

void measures_finish(struct measures *measures, sq_time now, struct run_result *result)
{
    ASSERT(result != NULL);
    gauges_finish(&measures->run.gauges);
    for (uint32_t i = 0; i < measures->active_count; i++) {
        struct measure *measure = measures->active[i];
        if (measure->ops->finish != NULL) {
            measure->ops->finish(measure, now, result);
        }
    }
}
