/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The evidence that a fault, and not the program itself, has ended the pings of a watchdog
 * (watchdog.h). Times are on the node's monotonic clock. */
#ifndef SQUALL_SIM_WATCHDOG_PINGS_H
#define SQUALL_SIM_WATCHDOG_PINGS_H

#include <stdbool.h>
#include <stdint.h>

struct node;

/* How long a program has kept pinging in one series. */
struct watchdog_length {
    int64_t count;
    int64_t span_ns;
    int64_t gap_ns_max;
};

/* The pings of one start of the node, since the timer last started. */
struct watchdog_series {
    struct watchdog_length length;
    int64_t last_ns;
    int64_t timeout_ns;
    bool was_disturbed; /* a fault had acted in this boot before the last ping */
    bool is_over;       /* the timer has stopped, or the node has */
};

struct watchdog_pings {
    struct watchdog_series series;
    /* The maxima of the series that were still regular when they ended. */
    struct watchdog_length proven;
    /* The maxima of the series that ended in a reset. A proven series must be longer. */
    struct watchdog_length doubted_in_group;
    struct watchdog_length doubted_on_node;
    int64_t silence_ns_max; /* before a fault. A proven series must have similar gaps. */
    bool needs_group;
    bool needs_node;
};

struct watchdog_pings *operator_watchdog_pings(struct node *node);

#endif
