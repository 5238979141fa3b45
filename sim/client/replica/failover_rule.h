/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides what a shard owes when its leader stays down. failover_rule.c has the rule. */
#ifndef SQUALL_SIM_FAILOVER_RULE_H
#define SQUALL_SIM_FAILOVER_RULE_H

#include <stdint.h>

/* The nodes that choose the successor. */
enum failover_electors {
    ELECTORS_MEMBERS, /* of etcd */
    ELECTORS_UNKNOWN, /* the members, or an arbiter */
    ELECTORS_SENTINELS,
    ELECTORS_PRIMARIES, /* of a Redis Cluster */
};

/* The counts are those after the kill. */
struct failover_shard {
    enum failover_electors electors;
    uint32_t voters; /* all electors, also those that are down */
    uint32_t running_voters;
    uint32_t eligible;     /* replicas that have caught up, and may lead */
    uint32_t copies;       /* members that can acknowledge a write */
    uint32_t write_copies; /* that a write needs, as far as squall knows */
    bool knows_write_copies;
    bool is_declared; /* the scenario promises the failover, and not only the protocol */
    bool is_first_kill;
};

struct failover_duty {
    bool is_possible;
    bool expects_writes;
    /* False: if this is missing, the failover counts as not tested. */
    bool owes_leader;
    bool owes_writes;
};

struct failover_duty failover_rule_duty(const struct failover_shard *shard);

#endif
