/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Waits for a restarted program to become ready, and fails process.runs after `readyTimeout`.
 *
 * A fault or a missing peer can hold a correct program back. The timeout therefore restarts while a
 * fault is active or any program is down, paused or stopping. It also grows by that time, up to 2
 * minutes, because a program's retries may have backed off for as long. A run continues past its
 * end until the node is ready or late.
 *
 * The watch observes ports and log lines without an event on the node. Only commands are visible to
 * the program. */
#ifndef SQUALL_SIM_OPERATOR_READY_H
#define SQUALL_SIM_OPERATOR_READY_H

#include "sim/host/program/operator.h"

/* Whatever can delay a correct program. */
struct disturbance {
    bool is_active;
    uint64_t count; /* it changes with each injection, boot, crash and pause */
};

struct disturbance disturbance_of(const struct world *world);

/* Zeroed at first. It lives as long as the run. */
struct ready_watch {
    struct node *node; /* NULL: no start is awaited */
    const struct operator_ops *ops;
    uint32_t life;
    bool is_new_version; /* it has not been ready since an upgrade or a downgrade */
    bool is_late;        /* the latest start was reported as not ready */
    uint64_t disturbances;
    int64_t quiet_since_ns;
    int64_t disturbed_ns; /* total since the start */
};

void ready_watch_begin(struct ready_watch *watch, struct node *node,
                       const struct operator_ops *ops);
bool ready_watch_is_active(const struct ready_watch *watch);
/* True if the run must not end yet. */
bool ready_watch_prolongs_run(const struct ready_watch *watch);
/* When the watch is over at the latest, if no disturbance follows `start_ns`. */
int64_t ready_watch_latest_ns(const struct ready_watch *watch, int64_t start_ns);
/* Reports a node that is neither ready nor late at the end of the run. */
void ready_watch_give_up(struct ready_watch *watch);

#endif
