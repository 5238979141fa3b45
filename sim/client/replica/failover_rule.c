/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A shard owes a new leader if a majority of its electors and an eligible replica remain. It also
 * owes writes if enough copies remain to acknowledge one. If squall does not know the electors, it
 * takes the members for them. The first failover then needs only a replica, because a promise for
 * two members, as with Patroni, implies an arbiter.
 *
 * A promise that squall infers from the protocol covers less than a declared one. Settings that
 * squall cannot see may forbid a second replica to lead, or may demand more copies of a write.
 *
 * Example: Redis has three nodes, three Sentinels and `writeCopies: 3`. Without the primary, the
 * Sentinels must promote a replica, but no write has to succeed. */
#include "sim/client/replica/failover_rule.h"

struct failover_duty failover_rule_duty(const struct failover_shard *shard)
{
    const bool may_have_arbiter = shard->electors == ELECTORS_UNKNOWN && shard->is_first_kill;
    const bool has_quorum = 2 * shard->running_voters > shard->voters || may_have_arbiter;
    const bool owes_leader = shard->is_declared || shard->is_first_kill;
    return (struct failover_duty){
        .is_possible = has_quorum && shard->eligible > 0,
        .expects_writes = shard->copies >= shard->write_copies,
        .owes_leader = owes_leader,
        .owes_writes = shard->is_declared || shard->knows_write_copies,
    };
}
