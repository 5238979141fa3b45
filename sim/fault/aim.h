/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Aims faults at the steps of real programs (sim/host/traffic/steps.h). While a fault listens to a
 * node, each of its threads reports to squall inside its send and receive calls. A thread that
 * triggers a fault sleeps there until the fault has been injected, in an event of its own. */
#ifndef SQUALL_SIM_FAULT_AIM_H
#define SQUALL_SIM_FAULT_AIM_H

#include "sim/host/traffic/steps.h"

struct fault_process;
struct fault_set;

/* The part of a fault process. */
struct aim {
    int64_t due_ns; /* the end of its `aimWindow` */
    bool is_in_window;
    bool has_visit; /* from the trigger until the injection */
    struct step_visit visit;
    bool *was_taken; /* by step; NULL: none was */
};

/* Starts to count steps, if the run has a use for them. */
void aim_begin(struct fault_set *set);
/* The fault's `aimWindow` begins now. */
void aim_open_window(struct fault_process *process);
/* It becomes true only in an event of a fault, which no program runs ahead of. */
bool aim_listens_to(const struct fault_set *set, sq_node node);
void aim_on_visit(struct fault_set *set, const struct step_visit *visit);
/* True if a step of the node has triggered a fault that is not yet injected. */
bool aim_is_due(const struct fault_set *set, sq_node node);
/* The time that `outlastExpiry` adds to the injection that is about to begin, or 0. */
int64_t aim_added_ns(const struct fault_process *process);
/* Counts an injection that is about to begin. Describes its step or disk site, or is NULL. */
const char *aim_count_injection(struct fault_process *process);
/* Reports the metrics of sim/spec/step.h, for the groups that a fault can stop or aim at. */
void aim_export(const struct fault_set *set,
                void (*add)(void *context, const char *metric, uint64_t value), void *context);

#endif
