/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A measure is a function table that computes a value from a run's events and stores it in the
 * result. Thresholds evaluate measures after the run; nothing here decides a verdict.
 *
 * To add one, write a file with a `struct measure_ops` and add a row to measure.def. For a
 * threshold on it, add a row to sim/spec/threshold.def. Shared inputs are kept by the set of
 * measures: goodput and availability (metrics.h), gauges (gauges.h) and the operation history
 * (kv_history.h). */
#ifndef SQUALL_ANALYSIS_MEASURE_H
#define SQUALL_ANALYSIS_MEASURE_H

#include "analysis/measure/gauges.h"
#include "analysis/measure/kv_history.h"
#include "analysis/measure/metrics.h"
#include "analysis/run/result.h"
#include "sim/spec/run.h"
#include "squall_check.h"

#include <stdint.h>

struct freshness;

/* The state shared by all measures of a run. */
struct measure_run {
    const struct run_spec *spec;
    const struct sq_node_info *nodes;
    struct metrics metrics;
    struct gauges gauges;
    const struct kv_history *history;  /* with the operation that is being dispatched */
    const struct freshness *freshness; /* set by its measure; NULL: not needed */
    const struct flows *flows;         /* at the end of the run; may be NULL */
};

struct measure {
    const struct measure_ops *ops;
    struct measure_run *run;
    void *state;
};

struct measure_ops {
    uint32_t state_size;       /* bytes, zeroed once */
    uint32_t sees;             /* bits 1 << enum sq_see: the events passed to on_seen */
    bool needs_history;        /* run->history must be kept */
    void (*init)(void *state); /* once; NULL: zeros will do */
    void (*release)(void *state);
    bool (*begin)(struct measure *measure); /* a new run; false: inactive in this run */
    void (*on_invoke)(struct measure *measure, const struct sq_operation *operation);
    void (*on_attempt)(struct measure *measure, const struct sq_operation *operation, sq_time now);
    void (*on_complete)(struct measure *measure, const struct sq_operation *operation);
    void (*on_fault)(struct measure *measure, const struct sq_fault_event *fault);
    void (*on_seen)(struct measure *measure, const struct sq_seen *seen);
    void (*on_life)(struct measure *measure, const struct sq_life_event *life);
    void (*on_probe)(struct measure *measure, sq_node node, const char *name);
    /* The run ended at `now`; goodput, availability and gauges are in `result` or closed. */
    void (*finish)(struct measure *measure, sq_time now, struct run_result *result);
};

#define MEASURE(symbol) extern const struct measure_ops measure_##symbol;
#include "analysis/measure/measure.def"
#undef MEASURE

enum measure_index {
#define MEASURE(symbol) MEASURE_##symbol,
#include "analysis/measure/measure.def"
#undef MEASURE
    MEASURE_COUNT
};

/* True if a threshold of the scenario uses this metric and this gauge or counter (NULL: any). */
bool measure_is_asked(const struct run_spec *spec, const char *metric, const char *gauge);
/* True if the operation belongs to the closing audit, and not to a load. */
bool measure_is_audit(const struct run_spec *spec, const struct sq_operation *operation);
/* Records a value from a response in a gauge or counter of the responding node. */
void measure_show(const struct measure *measure, const struct sq_operation *operation,
                  enum sq_see what, const char *name, uint64_t value);

/* All measures, reused across runs. */
struct measures {
    struct measure_run run;
    struct measure all[MEASURE_COUNT];
    struct measure *active[MEASURE_COUNT]; /* of this run */
    uint32_t active_count;
    /* The active measures that have each callback, NULL-terminated. */
    struct measure *on_invoke[MEASURE_COUNT + 1];
    struct measure *on_attempt[MEASURE_COUNT + 1];
    struct measure *on_complete[MEASURE_COUNT + 1];
    uint32_t sees;      /* bits 1 << enum sq_see that any active measure uses */
    bool needs_history; /* an active measure needs the history */
};

void measures_init(struct measures *measures);
void measures_release(struct measures *measures);
/* `nodes` and `history` must stay until measures_finish. */
void measures_begin(struct measures *measures, const struct run_spec *spec,
                    const struct sq_node_info *nodes, const struct kv_history *history);
/* After the history has taken the operation. */
void measures_on_invoke(struct measures *measures, const struct sq_operation *operation);
void measures_on_attempt(struct measures *measures, const struct sq_operation *operation,
                         sq_time now);
void measures_on_complete(struct measures *measures, const struct sq_operation *operation);
void measures_on_fault(struct measures *measures, const struct sq_fault_event *fault);
void measures_on_seen(struct measures *measures, const struct sq_seen *seen);
void measures_on_probe(struct measures *measures, sq_node node, const char *name);
void measures_on_life(struct measures *measures, const struct sq_life_event *life);
/* After metrics_finish on run.metrics. */
void measures_finish(struct measures *measures, sq_time now, struct run_result *result);

#endif
