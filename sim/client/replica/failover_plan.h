/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the store and the leader whose failover a run tests, and describes their shard. */
#ifndef SQUALL_SIM_FAILOVER_PLAN_H
#define SQUALL_SIM_FAILOVER_PLAN_H

#include "sim/client/replica/failover_rule.h"
#include "sim/client/replica/replica_state.h"

struct failover_plan {
    struct replica_store *store;
    uint32_t load;                 /* whose kind of write shows that the service is there */
    const struct replica_key *key; /* of the shard; NULL: any will do */
    bool has_shards;
    sq_node leader;
    struct node_set followers;
    sq_node candidate; /* one of them that may lead */
    sq_node hider;     /* one of them that does not tell its settings, or SQ_NODE_NONE */
    enum failover_electors electors;
    struct failover_duty duty;
};

/* Counts the seeds that test a failover, so that stores, shards and preludes can take turns. */
uint64_t failover_plan_turn(const struct world *world);
/* NULL: this run tests none. Sets the state of the failover of each store. */
struct replica_store *failover_plan_choose(struct world *world);
/* Fills the plan of `plan->store`. Returns FAILOVER_DONE, or the reason why there is none.
 * `plan->leader` is the successor after a failover, and is otherwise chosen here. */
enum failover_state failover_plan_make(struct failover_plan *plan);
const struct spec_failover *failover_plan_settings(const struct replica_store *store);

#endif
