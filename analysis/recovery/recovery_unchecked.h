/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notes the loads, requests and services that a run left broken although no check asks about them.
 * They stay untested (sim/spec/part.h). */
#ifndef SQUALL_ANALYSIS_RECOVERY_UNCHECKED_H
#define SQUALL_ANALYSIS_RECOVERY_UNCHECKED_H

#include "analysis/run/result.h"
#include "sim/spec/part.h"
#include "sim/spec/request_flow.h"

/* A run that has ended. */
struct recovery_unchecked {
    const struct run_spec *spec;
    const struct flows *flows;
    struct node_set
        retired; /* nodes that need not run: spares, former members and completed jobs */
    struct part_observer observer;
    /* Receives the reason why a part stays untested, and whether that is its missing calls. */
    void (*note)(void *context, enum part_kind kind, const char *name, const char *text,
                 bool has_stopped_calls);
    void *note_context;
};

/* `result` must have its verdict, its hops and the observations of its services. Sets its
 * `suspect_until_ns` and `has_allowed_harm`. If it leaves a request in the flows, serve that and
 * call it again. */
void recovery_unchecked_review(const struct recovery_unchecked *run, struct run_result *result);

#endif
