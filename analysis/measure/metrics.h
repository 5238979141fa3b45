/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a run measures: the time series, totals, latency and availability. The operations of a load
 * that is a detector (spec->availability.detector) are not load.
 *
 * Definitions.
 *
 *   latency        completion minus INTENDED start, of operations that are OK (there is no
 *                  coordinated omission)
 *   goodput        OK completions in a unit of time
 *   amplification  attempts divided by offered operations
 *   available      an availability window is up when, of the operations intended in it, at least
 *                  success_min were OK in the end, and 99 % of those that were OK took at most
 *                  p99_max. One in which nothing was intended is as the window before it while
 *                  operations were waiting for an answer; else it carries no evidence and is not
 *                  counted. Operations that the end of the run cut off (cut_off.h) carry none
 *                  either, and are in no total. */
#ifndef SQUALL_ANALYSIS_METRICS_H
#define SQUALL_ANALYSIS_METRICS_H

#include "analysis/measure/cut_off.h"
#include "analysis/run/result.h"
#include "sim/spec/run.h"
#include "squall_check.h"
#include "sim/spec/status.h"

#include <stdbool.h>
#include <stdint.h>

struct metrics {
    const struct run_spec *spec;
    uint32_t region; /* only of the clients there: index + 1; 0: of all */
    /* When the last windows began, and until when no further one is needed: most of what happens is
     * in them, and divisions are dear. */
    int64_t window_from_ns;
    int64_t availability_from_ns;
    int64_t open_until_ns;
    /* spec->window_ns, doubled until a run has at most RESULT_WINDOWS_MAX windows */
    int64_t window_ns;
    int64_t availability_ns; /* likewise */
    /* start of availability window 0; one of them starts at the end of the warm-up */
    int64_t origin_ns;
    uint32_t in_flight;
    struct vec windows;      /* struct series_window (metrics.c) */
    struct vec latencies;    /* int64_t, in order of completion */
    bool has_quantiles;      /* they are wanted */
    struct vec availability; /* struct availability_window (metrics.c) */
    struct vec faults;       /* struct result_fault */
    uint64_t fault_total;
    struct vec closing; /* struct closing_operation (metrics.c): given up at closing_ns */
    int64_t closing_ns;
    int64_t end_ns; /* set by metrics_finish: the audit after spec->limit_ns is not measured */
    uint64_t offered;
    uint64_t attempts;
    uint64_t ok;
    uint64_t failed;
    uint64_t info;
    uint64_t timeouts;
    uint64_t unwanted;
    uint64_t dropped;
    uint64_t unanswered[STATUS_FAILURE_COUNT]; /* of those offered, see status_failure_name */
    struct cut_off cut_off;
};

/* Are the clients of the load where it is measured? */
static inline bool metrics_is_here(const struct metrics *metrics, uint32_t load)
{
    return metrics->region == 0 || metrics->spec->loads[load].region == metrics->region;
}

void metrics_init(struct metrics *metrics);
void metrics_release(struct metrics *metrics);
/* `region`: 0, or index + 1 of the one whose clients are measured. */
void metrics_begin(struct metrics *metrics, const struct run_spec *spec, uint32_t region);
void metrics_on_invoke(struct metrics *metrics, const struct sq_operation *operation);
void metrics_on_attempt(struct metrics *metrics, const struct sq_operation *operation, sq_time now);
void metrics_on_complete(struct metrics *metrics, const struct sq_operation *operation);
void metrics_on_timeout(struct metrics *metrics, sq_time now);
void metrics_on_unwanted(struct metrics *metrics, sq_time now);
void metrics_on_dropped(struct metrics *metrics, sq_time now);
void metrics_on_fault(struct metrics *metrics, const struct sq_fault_event *fault);
/* Of what was intended in the whole windows of [from_ns, until_ns), so far: was at least this share
 * answered within one time-out? */
bool metrics_are_served(const struct metrics *metrics, int64_t from_ns, int64_t until_ns,
                        int64_t millionths);
/* Windows will have no quantiles of latency. */
void metrics_omit_quantiles(struct metrics *metrics);
/* Would a run of either spec have the same windows? */
bool metrics_are_alike(const struct run_spec *one, const struct run_spec *other);
/* The run ended at sim_ns: fills totals, faults, latency and availability of an empty `result`. */
void metrics_finish(struct metrics *metrics, int64_t sim_ns, struct run_result *result);
/* After metrics_finish: the index-th availability window, without the warm-up and what is behind
 * the end; false past the last. */
struct metrics_stretch {
    int64_t from_ns;
    int64_t until_ns; /* may be from_ns */
    bool is_evidence;
    bool is_up;
};
bool metrics_stretch(const struct metrics *metrics, uint32_t index,
                     struct metrics_stretch *stretch);
/* After metrics_finish: the time series. */
void metrics_windows(struct metrics *metrics, struct vec *windows);

/* After metrics_finish: what whole windows of the series have. */
struct metrics_sum {
    uint64_t asked;    /* operations that were meant to start in them */
    uint64_t judged;   /* of these, those that the end did not cut off */
    uint64_t good;     /* of these, OK within one time-out */
    uint64_t answered; /* of those asked, OK in the end */
    uint64_t ok;       /* answers that came in them */
    uint64_t failed;   /* operations that failed in them, for certain ... */
    uint64_t info;     /* ... or were given up */
};
/* One window more; one that the run has not got is empty. */
void metrics_sum_add(const struct metrics *metrics, int64_t window, struct metrics_sum *sum);

#endif
