/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The case of an outage test that a configuration runs. The scenario key `outages` gives each case
 * its own configuration, so a service that never recovers cannot hide the other cases. */
#ifndef SQUALL_SPEC_OUTAGE_H
#define SQUALL_SPEC_OUTAGE_H

#include "sim/base/units.h"

#include <stdint.h>

/* Requests run for this long before the fault, and again after the time allowed for recovery. */
#define OUTAGES_CALM_NS (10 * NS_PER_S)
/* The resets of busy connections last this long if they are not a full case. */
#define OUTAGES_RESETS_NS (20 * NS_PER_S)
/* The metric of a run that holds `backoff_ns`. */
#define OUTAGE_BACKOFF_METRIC "restart_backoff_ns"

enum spec_outage_kind {
    OUTAGE_KILL,
    OUTAGE_PARTITION,  /* from all other nodes and the clients */
    OUTAGE_POWER_LOSS, /* after the disks have settled */
    OUTAGE_RECREATE,   /* a new container, with the old volumes */
    OUTAGE_RESTART,    /* a kill that is over after a moment */
    OUTAGE_FAILOVER,   /* a kill of the leader, which restarts after another has taken over */
    OUTAGE_DELETE,     /* all pods of a workload simultaneously */
    OUTAGE_ROLLOUT,
    OUTAGE_DRAIN,     /* the machines of all its pods, one after the other */
    OUTAGE_NODE_LOSS, /* the machine of one pod */
    OUTAGE_RESET,     /* of the busy connections of all services */
    OUTAGE_FRESH,     /* all nodes lose power just after their first boot */
    OUTAGE_RANDOM,    /* "random": `faultMix` or `swarm`. "faults": only those of `faults`. */
};

/* Every kind but OUTAGE_RANDOM has exactly one fault, which only a power loss and a reset
 * repeat. */
struct spec_outage {
    enum spec_outage_kind kind;
    const char *name; /* of the case, such as "kill-db" */
    /* A kill or partition hits one node of this group, which may be a part of a cluster. A power
     * loss or recreation hits all nodes of this group or cluster. NULL: the whole system. */
    const char *service;
    int64_t within_ns; /* time allowed for recovery after the last fault */
    /* A run may end before its time limit once it has recovered (sim/fault/early_end.h). */
    bool may_end_early;
    uint64_t full_seed;  /* which still gets the whole time for recovery */
    int64_t full_ns_min; /* and lasts at least this long */
    bool has_extra_seed; /* which only the cases that depend on chance run (stopping.h) */
    uint64_t extra_seed;
    bool is_smoke;
    /* With `within: auto`, a run raises `within_ns` and the following (sim/fault/deadline.h). */
    bool is_automatic;
    int64_t due_ns;     /* a recovery until this instant is in time, even beyond `within_ns` */
    int64_t added_ns;   /* the part of the spec's `limit_ns` that the run has added or cut */
    int64_t backoff_ns; /* the longest that a node spent in restart backoffs after the faults */
};

#endif
