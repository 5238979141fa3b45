/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The evidence that a fault, and not the program itself, has ended the pings of a watchdog
 * (watchdog.h). Times are on the node's monotonic clock. */
#ifndef SQUALL_SIM_WATCHDOG_PINGS_H
#define SQUALL_SIM_WATCHDOG_PINGS_H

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

/* A series that ended when a fault began. Only a run without that fault shows whether it would have
 * continued (sim/worker/run/control/watchdog_control.c). These times are those of the world. */
struct watchdog_cut {
    struct watchdog_length length;
    int64_t fault_ns;
    int64_t first_ns; /* its first ping, if an earlier fault may have ended it; else fault_ns */
    int64_t reset_ns; /* 0: there is no such series */
    uint64_t pings;   /* the node's totals before that reset */
    uint64_t resets;
};

struct watchdog_pings {
    uint64_t total;
    uint64_t resets;
    struct watchdog_cut cut; /* the longest one */
    struct watchdog_series series;
    /* The maxima of the series that were still regular when they ended. */
    struct watchdog_length proven;
    /* The maxima of the series that ended in a reset. A proven series must be longer. */
    struct watchdog_length doubted_in_group;
    struct watchdog_length doubted_on_node;
    int64_t silence_ns_max; /* before a fault. A proven series must have similar gaps. */
    /* The same for series that followed an earlier fault. A longer series also explains them. */
    int64_t disturbed_silence_ns_max;
    struct watchdog_length disturbed;
    bool needs_group;
    bool needs_node;
};

struct watchdog_pings *operator_watchdog_pings(struct node *node);
/* The node's cut series. NULL: it has none, or another of its series is longer. */
const struct watchdog_cut *watchdog_doubtful_cut(struct node *node);

#endif
