/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The record of a run in one delivery order: requests, responses, responding nodes, and the updates
 * that each node had by then. The same run in other orders (run_spec.delivery_order) has the same
 * requests. */
#ifndef SQUALL_ANALYSIS_ORDERING_H
#define SQUALL_ANALYSIS_ORDERING_H

#include "analysis/history/op_history.h"
#include "analysis/history/spread.h"
#include "sim/spec/run.h"

/* The start of a process. */
struct ordering_life {
    sq_node node;
    sq_time time;
};

struct ordering {
    struct sq_observer observer; /* fills the order */
    const struct run_spec *spec;
    struct op_history op_history;
    struct spread spread;
    struct vec lives;      /* struct ordering_life */
    struct vec conditions; /* bool, by operation: it was refused for a condition */
    uint32_t audit;        /* the first operation of the closing audit; how many there are */
};

/* Callback that reruns with another delivery order (run_spec.delivery_order) and reports to the
 * observer. `order` is that order's number; the original run is 0. Returns false if the run was cut
 * short. */
struct ordering_again {
    bool (*run)(void *context, uint64_t order, const struct sq_observer *observer);
    void *context;
};

/* Initialises in place. The struct must not move, because the observer points to it. */
void ordering_init(struct ordering *order);
void ordering_release(struct ordering *order);
void ordering_begin(struct ordering *order, const struct run_spec *spec);

#endif
