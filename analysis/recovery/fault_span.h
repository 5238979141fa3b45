/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * When the faults of a run began and ended. Every mode measures recovery against this span. A surge
 * and the rise of a load count as faults, and the background (sim/spec/fault_background.h) does
 * not. */
#ifndef SQUALL_ANALYSIS_FAULT_SPAN_H
#define SQUALL_ANALYSIS_FAULT_SPAN_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

struct sq_fault_event;

enum fault_span_selection {
    FAULT_SPAN_TESTED,  /* for a check: the surges, and spec_fault_is_tested */
    FAULT_SPAN_OUTAGES, /* the same without surges, because each case of an outage test has those */
    FAULT_SPAN_TRIGGERS, /* a recovery test has the other faults in its control run too */
    /* Without a check, a fault only excuses failures. The background, a lasting mild delay and a
     * fault outside `reach` excuse none. */
    FAULT_SPAN_EXCUSES,
    FAULT_SPAN_TEMPORARY, /* the surges, and spec_fault_is_temporary */
};

/* The treatment of a fault that the scenario never ends. */
enum fault_span_endless {
    FAULT_SPAN_ENDLESS_IS_OVER, /* once injected, because a check asks for recovery in spite of it
                                 */
    FAULT_SPAN_ENDLESS_LASTS,   /* without a check, the outage may be the scenario's purpose */
    FAULT_SPAN_REMOVAL_IS_OVER, /* only if it loses a node, whose peers must take over */
};

struct fault_span_options {
    const struct run_spec *spec;
    enum fault_span_selection selection;
    enum fault_span_endless endless;
    /* From this time on, faults end only because the run does, so they stay open. 0: all ends
     * count, because the caller compares them with the end of the load. */
    int64_t healed_ns;
    /* Only for FAULT_SPAN_EXCUSES: */
    const struct node_set *reach; /* the nodes that the requests depend on */
    int64_t timeout_ns;           /* of the requests */
};

struct fault_gap {
    int64_t from_ns;
    int64_t until_ns;
};

/* All 0: no fault was injected. */
struct fault_span {
    uint32_t count;      /* of injections */
    uint32_t open_count; /* those that are not over */
    int64_t start_ns;
    int64_t end_ns;         /* the latest start or end */
    struct fault_gap pause; /* the last one between faults that allows a recovery; else empty */
    bool has_endless;       /* one counts as over although the scenario never ends it */
    /* Only fault_span_of sets the rest. */
    bool is_truncated;              /* the run had more injections than its list holds */
    const struct spec_fault *first; /* NULL: a surge, or none */
    const struct spec_fault *last;  /* likewise; an open one if there is any */
};

/* After a run. `injections` has a struct result_fault for the first ones of `total`. */
struct fault_span fault_span_of(const struct fault_span_options *options,
                                const struct vec *injections, uint64_t total);
/* Likewise for the trigger of a recovery test. */
struct fault_span fault_span_of_trigger(const struct run_spec *spec, const struct run_result *run);
/* During a run, for any number of injections. `is_new`: this is the injection's first event.
 * Returns false for an end that does not count as one. */
bool fault_span_observe(struct fault_span *span, const struct fault_span_options *options,
                        const struct sq_fault_event *event, bool is_new);
/* True if no fault can still be active. */
bool fault_span_is_over(const struct fault_span *span);
/* True if a longer run can continue a load that was steady after a temporary trouble. */
bool fault_span_is_followed(const struct run_spec *spec, const struct run_result *run);

/* The scenario's fault behind an injection; NULL for a surge. */
const struct spec_fault *fault_span_source(const struct run_spec *spec,
                                           const struct result_fault *injection);
/* True if the fault kills or freezes nodes, and never ends. */
bool fault_span_loses_node(const struct spec_fault *fault);
/* False if the fault can affect none of these nodes. */
bool fault_span_can_reach(const struct spec_fault *fault, const struct node_set *reach);

#endif
