/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/replica/failover_plan.h"

#include "sim/base/order.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/services.h"
#include "sim/spec/client_group.h"
#include "sim/spec/judging.h"

const struct spec_failover *failover_plan_settings(const struct replica_store *store)
{
    const struct run_spec *spec = store->world->spec;
    return &spec->failovers[store->report.group - spec->groups];
}

static enum failover_electors electors_of(const struct replica_store *store)
{
    const struct node_set sentinels = replica_store_sentinels(store);
    return store->is_redis_cluster                                      ? ELECTORS_PRIMARIES
           : !node_set_is_empty(&sentinels)                             ? ELECTORS_SENTINELS
           : spec_has_protocol(store->report.group, SPEC_PROTOCOL_ETCD) ? ELECTORS_MEMBERS
                                                                        : ELECTORS_UNKNOWN;
}

/* ---------------------------------------------------------------------------------------- store */

/* An outage test has its own case for each member. Kubernetes leaves no pod down. */
static enum failover_state first_state_of(const struct replica_store *store)
{
    const struct run_spec *spec = store->world->spec;
    const struct spec_failover *settings = failover_plan_settings(store);
    const bool is_listed = spec_has_check(spec, SPEC_FAILOVER_CHECK);
    const bool is_promised =
        settings->promise == SPEC_PROMISE_GIVEN || electors_of(store) != ELECTORS_UNKNOWN;
    bool has_follower = false;
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        has_follower |= store->table.members[i].has_followed;
    }
    if ((!is_listed && (spec->mix == NULL || spec->outage != NULL)) ||
        (!has_follower && !is_promised)) {
        return FAILOVER_UNASKED;
    }
    if (settings->promise == SPEC_PROMISE_DECLINED || !is_promised) {
        return settings->promise == SPEC_PROMISE_DECLINED ? FAILOVER_DECLINED : FAILOVER_UNPROMISED;
    }
    const bool may_kill = (is_listed || settings->is_in_mix) &&
                          !pod_has(&store->world->nodes[store->report.group->first]);
    return may_kill ? FAILOVER_OTHER_SEED : FAILOVER_NO_KILLS;
}

uint64_t failover_plan_turn(const struct world *world)
{
    return spec_has_check(world->spec, SPEC_FAILOVER_CHECK) ? world->number
                                                            : world->number / SPEC_FAILOVER_PERIOD;
}

struct replica_store *failover_plan_choose(struct world *world)
{
    const struct replicas *replicas = world->replicas;
    struct replica_store *chosen = NULL;
    for (uint32_t i = 0; i < replicas->store_count; i++) {
        struct replica_store *store =
            &replicas->stores[(failover_plan_turn(world) + i) % replicas->store_count];
        store->report.failover.state = first_state_of(store);
        chosen =
            chosen == NULL && store->report.failover.state == FAILOVER_OTHER_SEED ? store : chosen;
    }
    const bool is_due = world->number % SPEC_FAILOVER_PERIOD == SPEC_FAILOVER_SEED ||
                        spec_has_check(world->spec, SPEC_FAILOVER_CHECK);
    return is_due ? chosen : NULL;
}

/* ---------------------------------------------------------------------------------------- shard */

/* Any program that the members talk to may be needed for an election. */
static bool is_healthy(const struct replica_store *store)
{
    const struct world *world = store->world;
    struct node_set needed = replica_store_contacts(store);
    node_set_join(&needed, &store->report.nodes);
    bool is_well =
        !node_set_meets(&needed, &world->replicas->lost) && !services_has_violation(world);
    for (sq_node i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        is_well &= !node_set_has(&needed, i) || !node_is_member(node) ||
                   lifecycle_has_completed(node) || services_peer(node)->is_left_down ||
                   !services_is_out_of_order(node);
    }
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        is_well &= !replica_lags(member) || !member->is_owed;
    }
    return is_well;
}

static const struct replica_key *find_key(const struct failover_plan *plan,
                                          const struct replica_member *member)
{
    const struct replica_table *table = &plan->store->table;
    for (uint32_t i = 0; plan->store->is_read && i < table->key_count; i++) {
        if (table->keys[i].load == plan->load && member->cells[i].state == CELL_PRESENT) {
            return &table->keys[i];
        }
    }
    return NULL;
}

/* A logical replica or a proxy calls itself a leader, but takes no part in a failover. */
static bool is_outsider(const struct replica_store *store, const struct replica_member *member)
{
    return node_set_has(&store->callers, member->node) && !member->has_followed;
}

/* Only the data shows which members form a shard. NULL: squall knows no such leader. */
static const struct replica_member *find_leader(struct failover_plan *plan, uint32_t *count)
{
    const struct replica_store *store = plan->store;
    const struct replica_table *table = &store->table;
    const struct replica_member *any = NULL;
    const struct replica_member *with_key = NULL;
    for (uint32_t i = 0; i < table->member_count; i++) {
        const struct replica_member *member =
            &table->members[(failover_plan_turn(store->world) + i) % table->member_count];
        if (store->world->nodes[member->node].role != SQ_ROLE_LEADER ||
            is_outsider(store, member)) {
            continue;
        }
        ++*count;
        any = member;
        if (with_key == NULL && find_key(plan, member) != NULL &&
            (plan->leader == SQ_NODE_NONE || plan->leader == member->node)) {
            with_key = member;
        }
    }
    return *count > 1 ? with_key : any;
}

/* A member that cannot be read counts as caught up. A member that never leads may have no vote. */
static void count_members(struct failover_plan *plan, const struct replica_member *leader,
                          struct failover_shard *shard)
{
    const struct replica_store *store = plan->store;
    plan->followers = (struct node_set){{0}};
    plan->hider = SQ_NODE_NONE;
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        if (member == leader || store->world->nodes[member->node].state != NODE_UP ||
            (plan->has_shards && member->source != leader) || is_outsider(store, member)) {
            continue;
        }
        const uint32_t group = store->world->nodes[member->node].group_index;
        const struct peer_settings told =
            shard->is_first_kill ? (struct peer_settings){0} : store->reads[i].told;
        const bool may_lead =
            told.never_leads == 0 && told.delay_ms == 0 &&
            !node_set_has(&store->world->spec->failovers[group].never_leading, member->node);
        const bool has_copy =
            store->reads[i].settings.hold != SPEC_HOLD_NONE && member->state <= REPLICA_UNREADABLE;
        node_set_add(&plan->followers, member->node);
        plan->candidate = has_copy && may_lead ? member->node : plan->candidate;
        if (has_copy && may_lead) {
            const uint32_t write_copies = (uint32_t)min_u64(told.write_replicas, NODE_SET_MAX) + 1;
            shard->write_copies = max_u32(shard->write_copies, write_copies);
            plan->hider = store->reads[i].hides_settings ? member->node : plan->hider;
        }
        shard->copies += has_copy;
        shard->eligible += has_copy && may_lead;
        shard->running_voters += may_lead;
    }
    shard->voters = shard->running_voters + store->report.failover.kill_count + 1;
}

/* A Sentinel may share its node with a server. */
static void count_sentinels(const struct failover_plan *plan, struct failover_shard *shard)
{
    const struct node_set sentinels = replica_store_sentinels(plan->store);
    shard->voters = node_set_count(&sentinels);
    shard->running_voters = 0;
    for (uint32_t i = 0; i < shard->voters; i++) {
        const sq_node node = node_set_at(&sentinels, i);
        shard->running_voters +=
            node != plan->leader && plan->store->world->nodes[node].state == NODE_UP;
    }
}

enum failover_state failover_plan_make(struct failover_plan *plan)
{
    const struct replica_store *store = plan->store;
    const struct spec_failover *settings = failover_plan_settings(store);
    uint32_t leaders = 0;
    plan->load = replica_store_writer(store);
    const struct replica_member *leader = find_leader(plan, &leaders);
    if (!is_healthy(store)) {
        return FAILOVER_UNHEALTHY;
    }
    if (plan->load == REPLICA_NO_LOAD || leader == NULL) {
        return leader == NULL ? FAILOVER_NO_ROLES : FAILOVER_NO_WRITER;
    }
    plan->leader = leader->node;
    plan->key = find_key(plan, leader);
    plan->has_shards = leaders > 1;
    plan->electors = electors_of(store);
    struct failover_shard shard = {
        .electors = plan->electors,
        .write_copies =
            max_u32(settings->write_copies, spec_program_of(store->report.group)->wait + 1),
        .knows_write_copies = settings->write_copies > 0 || plan->electors == ELECTORS_MEMBERS,
        .is_declared = settings->promise == SPEC_PROMISE_GIVEN,
        .is_first_kill = store->report.failover.kill_count == 0};
    count_members(plan, leader, &shard);
    if (shard.electors == ELECTORS_SENTINELS) {
        count_sentinels(plan, &shard);
    } else if (shard.electors == ELECTORS_PRIMARIES) {
        shard.voters = leaders;
        shard.running_voters = leaders - 1;
    }
    plan->duty = failover_rule_duty(&shard);
    return plan->duty.is_possible ? FAILOVER_DONE : FAILOVER_NO_QUORUM;
}
