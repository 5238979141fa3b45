/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the replicated stores of a run. A store is a group or cluster of servers. It also has the
 * other groups with the same built-in protocol that have a role, and have talked to a member. A
 * server that has called a member belongs to it whatever its role is, as a logical replica does.
 *
 * squall can read a store if a load writes to it with a built-in client, or with a client that has
 * `readsReplicasOf`. Another group counts as a store, which is then reported as not compared, if it
 * has a follower or declares replicas. So does a group whose nodes talk to each other, if there is
 * no other store.
 *
 * Example: a load writes to the group `primary`, which the group `replica` follows. Together they
 * are one store. Their three Sentinels talk to each other, but are no store. */
#include "sim/client/audit.h"
#include "sim/client/replica/replica_state.h"
#include "sim/client/workload.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/services.h"
#include "sim/spec/client_group.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/verdict.h"

#define SERVED_REQUESTS 20
#define SENTINEL_PORT   26379

static struct node_set members_of(const struct world *world, const struct spec_group *group)
{
    struct node_set members = {{0}};
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        const struct node *node = &world->nodes[i];
        const bool is_gone =
            lifecycle_has_completed(node) || (pod_has(node) && pod_phase(node) != POD_RUNNING);
        if (node->membership == NODE_MEMBER && !is_gone) {
            node_set_add(&members, i);
        }
    }
    return members;
}

static bool is_server(const struct spec_group *group)
{
    return spec_runs_programs(group) && !spec_is_client_group(group) &&
           protocol_traits[spec_program_of(group)->protocol].has_sockets;
}

static struct spec_replica settings_of(const struct node *node)
{
    return spec_replica_of(node->group->program, node->env.name);
}

static bool has_replica(const struct world *world, const struct spec_group *group)
{
    bool has_any = false;
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        has_any |= services_peer(&world->nodes[i])->has_followed ||
                   settings_of(&world->nodes[i]).hold == SPEC_HOLD_ALL;
    }
    return has_any;
}

struct node_set replica_store_contacts(const struct replica_store *store)
{
    struct node_set contacts = {{0}};
    for (sq_node i = 0; i < store->world->node_count; i++) {
        if (node_set_has(&store->report.nodes, i)) {
            node_set_join(&contacts, &services_peer(&store->world->nodes[i])->contacts);
        }
    }
    return contacts;
}

/* A Sentinel may log to a file. */
static bool is_sentinel(struct node *node)
{
    return services_peer(node)->is_sentinel || operator_listens_on(node, SENTINEL_PORT);
}

struct node_set replica_store_sentinels(const struct replica_store *store)
{
    struct node_set sentinels = replica_store_contacts(store);
    for (sq_node i = 0; i < store->world->node_count; i++) {
        if (!is_sentinel(&store->world->nodes[i])) {
            node_set_remove(&sentinels, i);
        }
    }
    return sentinels;
}

static bool has_talked_to(const struct replica_store *store, const struct spec_group *group)
{
    const struct node_set contacts = replica_store_contacts(store);
    const struct node_set nodes = node_set_range(group->first, group->count);
    return node_set_meets(&contacts, &nodes);
}

/* ---------------------------------------------------------------------------------------- loads */

/* The records of a session need its captures, and may appear late. */
static bool is_writing(const struct spec_load *load)
{
    return spec_load_writes(load) && load->session == NULL;
}

bool replica_store_has_load(const struct replica_store *store, uint32_t load)
{
    const struct run_spec *spec = store->world->spec;
    const struct spec_group *group = store->written_group;
    const struct spec_client *client = &spec->loads[load].client;
    const struct spec_group *target = &spec->groups[client->target_group];
    if (!is_writing(&spec->loads[load])) {
        return false;
    }
    if (spec_is_client_group(target)) {
        const char *name = spec_program_of(target)->reads_replicas_of;
        return name[0] != '\0' && spec_find_part(spec, name)->first - group->first < group->count;
    }
    const bool can_read = !spec_has_protocol(target, SPEC_PROTOCOL_HTTP) ||
                          workload_http_read(spec, load, 0).magic != 0;
    return can_read && group >= target && group < target + spec_copies(client);
}

uint32_t replica_store_writer(const struct replica_store *store)
{
    const struct run_spec *spec = store->world->spec;
    uint32_t indirect = REPLICA_NO_LOAD;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        const struct spec_group *target = &spec->groups[load->client.target_group];
        const bool has_actors =
            load->workload == SPEC_WORKLOAD_WATCH || load->workload == SPEC_WORKLOAD_LOCK;
        if (!is_writing(load) || has_actors || !spec_runs_programs(target)) {
            continue;
        }
        if (replica_store_has_load(store, i) || target == store->written_group) {
            return i;
        }
        indirect = indirect == REPLICA_NO_LOAD && has_talked_to(store, target) ? i : indirect;
    }
    return indirect;
}

/* The target of the first load that can read the store, or NULL. */
static const struct spec_group *find_entrance(const struct replica_store *store)
{
    const struct run_spec *spec = store->world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (replica_store_has_load(store, i)) {
            return &spec->groups[spec->loads[i].client.target_group];
        }
    }
    return NULL;
}

/* -------------------------------------------------------------------------------------- members */

static bool has_led(const struct world *world, const struct spec_group *group)
{
    bool has_any = false;
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        has_any |= services_peer(&world->nodes[i])->led_before_faults;
    }
    return has_any;
}

static bool has_called(const struct world *world, const struct spec_group *group,
                       const struct node_set *nodes)
{
    bool has_any = false;
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        has_any |= services_has_called(&world->nodes[i], nodes);
    }
    return has_any;
}

/* Any program has the protocol `redis` by default, so only its port shows that it is a server. */
static bool is_calling_server(const struct replica_store *store, const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    struct node *first = &store->world->nodes[group->first];
    const uint32_t port =
        program->port != 0 ? program->port : protocol_traits[program->protocol].port;
    return spec_runs_programs(group) && !has_replica(store->world, group) &&
           has_called(store->world, group, &store->report.nodes) && !is_sentinel(first) &&
           operator_listens_on(first, (uint16_t)port);
}

/* A declared replica that has talked to no node has never found its primary. */
static bool belongs_to(const struct replica_store *store, const struct spec_group *group)
{
    const struct world *world = store->world;
    const struct node *first = &world->nodes[group->first];
    const bool is_stray = settings_of(first).hold == SPEC_HOLD_ALL &&
                          node_set_is_empty(&services_peer(first)->contacts);
    return is_stray || is_calling_server(store, group) ||
           (has_talked_to(store, group) && (has_replica(world, group) || has_led(world, group)));
}

/* A replica may follow another replica, so each new group starts the search again. If the leader is
 * in another group, the load's target is only a proxy. */
static void add_other_groups(struct replica_store *store, const struct node_set *taken)
{
    const struct world *world = store->world;
    const struct spec_group *target = store->written_group;
    const struct node_set own = store->report.nodes;
    const struct spec_group *backend = NULL;
    bool has_new_replica = false;
    for (uint32_t i = 0; i < world->spec->group_count;) {
        const struct spec_group *group = &world->spec->groups[i++];
        const struct node_set members = members_of(world, group);
        if (spec_program_of(group)->protocol == spec_program_of(target)->protocol &&
            !node_set_meets(&members, taken) &&
            !node_set_is_within(&members, &store->report.nodes) && belongs_to(store, group)) {
            const bool is_caller = is_calling_server(store, group);
            const bool is_behind_target = has_led(world, group) && has_talked_to(store, group) &&
                                          !is_caller && !has_called(world, group, &own);
            backend = backend == NULL && is_behind_target ? group : backend;
            has_new_replica |= has_replica(world, group) || is_caller;
            if (is_caller) {
                node_set_join(&store->callers, &members);
            }
            node_set_join(&store->report.nodes, &members);
            i = 0;
        }
    }
    if (!has_new_replica) {
        store->report.nodes = own;
    } else if (backend != NULL && !has_replica(world, target)) {
        node_set_take(&store->report.nodes, &own);
        store->report.group = backend;
    }
}

/* A primary may not say that it is one, although its replicas do. */
void replica_store_refresh(struct replica_store *store)
{
    const struct world *world = store->world;
    struct replica_table *table = &store->table;
    bool knows_leaders = table->usual_leaders > 0;
    bool has_follower = false;
    for (uint32_t i = 0; i < table->member_count; i++) {
        const struct node *node = &world->nodes[table->members[i].node];
        knows_leaders |= node->role == SQ_ROLE_LEADER;
        has_follower |= services_peer(node)->has_followed;
    }
    for (uint32_t i = 0; i < table->member_count; i++) {
        struct replica_member *member = &table->members[i];
        const struct member_reads *reads = &store->reads[i];
        const struct node *node = &world->nodes[member->node];
        member->has_followed = services_peer(node)->has_followed;
        member->is_leader =
            knows_leaders ? node->role == SQ_ROLE_LEADER : has_follower && !member->has_followed;
        member->is_declared = reads->settings.hold == SPEC_HOLD_ALL;
        /* Redis replies MASTERDOWN or LOADING. */
        member->admits_lag = member->has_followed && reads->failure == SQ_E_UNAVAILABLE &&
                             spec_has_protocol(node->group, SPEC_PROTOCOL_REDIS);
        const bool is_lost = node_set_has(&world->replicas->lost, member->node);
        table->has_lost_member |= is_lost;
        member->is_left_out = reads->settings.hold >= SPEC_HOLD_QUORUM || reads->declines ||
                              reads->is_far_behind || reads->is_proxy ||
                              services_is_out_of_order(node) || is_lost;
    }
}

/* Returns the number of members that may hold a copy. */
static uint32_t list_members(struct replica_store *store)
{
    struct world *world = store->world;
    struct replica_table *table = &store->table;
    uint32_t holders = 0;
    table->member_count = node_set_count(&store->report.nodes);
    table->members = arena_alloc_array(&world->arena, table->member_count, sizeof(*table->members));
    store->reads = arena_alloc_array(&world->arena, table->member_count, sizeof(*store->reads));
    for (uint32_t i = 0; i < table->member_count; i++) {
        const struct node *node = &world->nodes[node_set_at(&store->report.nodes, i)];
        table->members[i].node = node->index;
        table->usual_leaders += services_peer(node)->led_before_faults;
        store->reads[i].settings = settings_of(node);
        holders += store->reads[i].settings.hold < SPEC_HOLD_QUORUM;
    }
    replica_store_refresh(store);
    return holders;
}

/* --------------------------------------------------------------------------------------- stores */

/* The kinds of store, in the order in which they take their nodes. */
enum kind { KIND_READABLE, KIND_WITH_REPLICA, KIND_TALKING, KIND_COUNT };

static bool is_of_kind(struct replica_store *store, enum kind kind, const struct node_set *taken)
{
    const struct world *world = store->world;
    const struct spec_group *group = store->report.group;
    const struct spec_group *entrance = find_entrance(store);
    const bool is_promised =
        world->spec->failovers[group - world->spec->groups].promise == SPEC_PROMISE_GIVEN &&
        !spec_has_check(world->spec, SPEC_FAILOVER_CHECK);
    if (kind == KIND_WITH_REPLICA) {
        return has_replica(world, group) || (is_promised && group->count > 1);
    }
    if (kind == KIND_TALKING) {
        return node_set_is_empty(taken) && has_talked_to(store, group) &&
               replica_store_writer(store) != REPLICA_NO_LOAD;
    }
    if (entrance == NULL) {
        return false;
    }
    if (protocol_traits[spec_program_of(entrance)->protocol].has_roles) {
        add_other_groups(store, taken);
    }
    const struct node_set contacts = replica_store_contacts(store);
    store->is_http = spec_has_protocol(entrance, SPEC_PROTOCOL_HTTP);
    const bool is_web_tier = store->is_http && !node_set_is_empty(&contacts) &&
                             !has_talked_to(store, group) && !has_replica(world, group);
    return node_set_count(&store->report.nodes) > 1 && !is_web_tier;
}

/* True if nearly all of the latest requests have succeeded, apart from those still in flight. */
static bool is_served(const struct world *world)
{
    uint32_t count = 0;
    uint32_t failed = 0;
    for (uint32_t i = world->history.operations.count; i-- > 0 && count < SERVED_REQUESTS;) {
        const struct sq_operation *operation = vec_at(&world->history.operations, i);
        if (operation->invoked < world->limit_ns - VERDICT_RELAPSE_NS) {
            count++;
            failed += operation->outcome != SQ_OUTCOME_OK;
        }
    }
    return failed * VERDICT_MILD_ONE_IN <= count;
}

/* An overloaded system would first have to drain its backlog. The longer arms only measure lag. */
static bool has_final_reads(const struct world *world)
{
    const struct run_spec *spec = world->spec;
    const bool is_trigger_arm = spec->limit_ns == spec->metastability.watch_ns;
    return !spec->metastability.is_asked ||
           (world->is_auditing &&
            (spec_lists_replica_check(spec) || (is_trigger_arm && is_served(world))));
}

static enum replica_gap prepare_reads(struct replica_store *store, enum kind kind)
{
    const struct run_spec *spec = store->world->spec;
    if (kind != KIND_READABLE) {
        const uint32_t load = replica_store_writer(store);
        const bool has_client =
            load != REPLICA_NO_LOAD &&
            spec_is_client_group(&spec->groups[spec->loads[load].client.target_group]);
        return has_client ? REPLICA_GAP_OWN_CLIENT : REPLICA_GAP_NO_LOAD;
    }
    if (!has_final_reads(store->world)) {
        return REPLICA_GAP_RECOVERY_TEST;
    }
    replica_keys_collect(store);
    store->table.is_durable = audit_is_asked(spec);
    store->is_read = store->table.key_count > 0;
    return store->is_read ? REPLICA_NO_GAP : REPLICA_GAP_NO_KEYS;
}

void replica_stores_find(struct world *world)
{
    const struct run_spec *spec = world->spec;
    struct replicas *replicas = world->replicas;
    struct node_set taken = {{0}};
    replicas->store_count = 0;
    replicas->stores =
        arena_alloc_array(&world->arena, spec->group_count, sizeof(*replicas->stores));
    for (enum kind kind = 0; kind < KIND_COUNT; kind++) {
        for (const struct spec_group *group = spec->groups;
             group < spec->groups + spec->group_count; group++) {
            struct replica_store found = {.world = world,
                                          .written_group = group,
                                          .report = {.group = group,
                                                     .nodes = members_of(world, group),
                                                     .gap_node = SQ_NODE_NONE}};
            const struct node_set *nodes = &found.report.nodes;
            if (!is_server(group) || node_set_is_empty(nodes) || node_set_meets(nodes, &taken) ||
                !is_of_kind(&found, kind, &taken)) {
                continue;
            }
            struct replica_store *store = &replicas->stores[replicas->store_count++];
            *store = found;
            map_init(&store->written);
            node_set_join(&taken, nodes);
            if (list_members(store) > 0) {
                store->report.gap = prepare_reads(store, kind);
            }
        }
    }
}
