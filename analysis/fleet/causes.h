/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits the downtime of a service into causes that are never negative and add up to the total.
 *
 * An outage can have several causes, such as one failed node during a zone outage. The exact model
 * is therefore solved repeatedly, with one more cause each time: node failures, each kind of group,
 * correlated failures, failover. A cause is charged with the downtime that it adds, so the example
 * counts as a zone outage. */
#ifndef SQUALL_ANALYSIS_CAUSES_H
#define SQUALL_ANALYSIS_CAUSES_H

#include "analysis/fleet/decompose_store.h"
#include "sim/base/arena.h"

enum cause_kind {
    CAUSE_NODES,
    CAUSE_GROUPS,
    CAUSE_CORRELATED,
    CAUSE_NODE_GROUP, /* too few nodes of a group other than the first, or a dependency */
    CAUSE_NO_QUORUM,  /* the four above and maintenance, where they cannot be separated */
    CAUSE_FAILOVER,
    CAUSE_REJOIN,
    CAUSE_STEADY,  /* requests fail while all machines are up */
    CAUSE_LASTING, /* requests fail until a node is repaired, although a quorum is up */
    CAUSE_ROLLOUTS,
    CAUSE_DRAINS,
    CAUSE_CAPACITY, /* like CAUSE_LASTING, but the remaining nodes could serve a lighter load */
    CAUSE_KIND_COUNT
};

struct cause {
    enum cause_kind kind;
    const char *group; /* CAUSE_GROUPS: "zone"; CAUSE_NODE_GROUP: its name; otherwise NULL */
    double share;      /* fraction of the downtime, 0 .. 1 */
};

struct causes {
    struct cause
        items[CAUSE_KIND_COUNT + SPEC_GROUP_KINDS + SPEC_NODE_GROUPS_MAX + SPEC_EXTERNALS_MAX];
    uint32_t count; /* 0: they cannot be computed */
};

/* The causes according to the exact model. `exact` is that model's unavailability, or NaN if the
 * caller does not know it. */
struct causes causes_of_model(const struct spec_fleet *fleet, uint32_t service, double exact);
/* The causes of a decomposition. */
struct causes causes_of_episodes(const struct spec_fleet *fleet,
                                 const struct decompose_report *report);
/* "node-failures", "group-outages", ...: the name in JSON. */
const char *cause_name(enum cause_kind kind);
/* "node failures", "zone outages", ...: the name for people. */
const char *cause_title(const struct cause *cause, struct arena *arena);

#endif
