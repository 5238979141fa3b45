/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tests one failover. squall lets the store settle, and makes sure that it acknowledges a write. It
 * then kills the leader, leaves it down, and repeats writes until one succeeds. If the shard has
 * too few copies for a write, a new leader suffices.
 *
 * Example: three Sentinels have a quorum of 4. The primary is killed, no replica is promoted, and
 * every write fails. The check `fails-over` fails. */
#include "sim/client/replica/replicas.h"

#include "sim/base/order.h"
#include "sim/client/replica/failover_data.h"
#include "sim/client/replica/failover_plan.h"
#include "sim/client/replica/failover_prelude.h"
#include "sim/client/workload.h"
#include "sim/fault/permanent.h"
#include "sim/host/program/log_topic.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/recurring.h"
#include "sim/spec/client_group.h"
#include "sim/spec/verdict.h"

#define PAUSE_NS_MIN (100 * NS_PER_MS)
#define PAUSE_NS_MAX (5 * NS_PER_S)
#define DRAWS_MAX    10000 /* of operations, in search of a write */

struct failover {
    struct failover_plan plan;
    struct workload_source source;
    struct failover_data data;
    bool has_killed;
    int64_t since_ns;   /* of the kill, or else of the first write */
    int64_t elected_ns; /* when a successor was first seen; 0: none was */
    uint32_t attempts;
    sq_node written_member; /* that got the latest write */
};

static void try_write(void *context, struct sched_event *event);

/* If the second failover cannot begin, the first one stands. */
static void finish(const struct failover *failover, enum failover_state state)
{
    struct replica_store *store = failover->plan.store;
    if (failover->has_killed || store->report.failover.kill_count == 0) {
        store->report.failover.state = state;
    }
    store->world->replicas->busy_count--;
}

static sq_node find_successor(const struct failover_plan *plan)
{
    const struct world *world = plan->store->world;
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&plan->followers, i) && world->nodes[i].role == SQ_ROLE_LEADER) {
            return i;
        }
    }
    return SQ_NODE_NONE;
}

/* Writes that are not owed get only a short time after the election. */
static int64_t deadline_ns(const struct failover *failover)
{
    const struct failover_plan *plan = &failover->plan;
    const int64_t within_ns =
        max_i64(VERDICT_WITHIN_NS,
                VERDICT_FAILOVER_TIMEOUTS * failover_plan_settings(plan->store)->timeout_ns);
    if (failover->elected_ns > 0) {
        return failover->elected_ns + (plan->duty.owes_writes ? within_ns : VERDICT_LONG_GRACE_NS);
    }
    if (!failover->has_killed) {
        return failover->since_ns + VERDICT_LONG_GRACE_NS;
    }
    return failover->since_ns + within_ns +
           (plan->electors == ELECTORS_SENTINELS && plan->duty.owes_leader ? VERDICT_SENTINEL_NS
                                                                           : 0);
}

static void try_again(struct failover *failover)
{
    struct world *world = failover->plan.store->world;
    const int64_t pause_ns = min_i64((world_now(world) - failover->since_ns) / 4, PAUSE_NS_MAX);
    replicas_schedule(world, max_i64(pause_ns, PAUSE_NS_MIN), try_write, failover);
}

static void leave_down(void *context, struct sched_event *)
{
    struct failover *failover = context;
    const struct failover_plan *plan = &failover->plan;
    struct world *world = plan->store->world;
    struct failover_report *report = &plan->store->report.failover;
    ASSERT(report->kill_count < FAILOVER_KILLS_MAX);
    report->killed[report->kill_count++] = plan->leader;
    services_peer(&world->nodes[plan->leader])->is_left_down = true;
    log_topic_print(&world->nodes[plan->leader].env, LOG_FAILOVER,
                    "[squall] the leader is killed and stays down, to test the failover");
    fault_leave_down(world->faults, plan->leader);
    failover->has_killed = true;
    failover->since_ns = world_now(world);
    try_again(failover);
}

/* The roles may have changed while the store settled. */
static void kill_leader(void *context, struct sched_event *event)
{
    struct failover *failover = context;
    const enum failover_state state = failover_plan_make(&failover->plan);
    if (state != FAILOVER_DONE) {
        finish(failover, state);
    } else if (!failover_prelude_begin(&failover->plan, leave_down, failover)) {
        leave_down(failover, event);
    }
}

/* Settings may excuse the second failover, but never the first. */
static void ask_settings(void *context, struct sched_event *)
{
    struct failover *failover = context;
    replica_settings_ask(failover->plan.store, failover->plan.load, kill_leader, failover);
}

static void await_successor(struct failover *failover, bool is_written)
{
    struct failover_plan *plan = &failover->plan;
    const struct world *world = plan->store->world;
    struct failover_report *report = &plan->store->report.failover;
    const sq_node successor = find_successor(plan);
    const bool is_elected = successor != SQ_NODE_NONE;
    const int64_t now_ns = world_now(world);
    failover->elected_ns = is_elected && failover->elected_ns == 0 ? now_ns : failover->elected_ns;
    /* An application's write may not need this store. */
    const bool is_proof =
        is_written && (is_elected || replica_store_has_load(plan->store, plan->load));
    if (is_proof || (is_elected && !plan->duty.expects_writes)) {
        report->done_count++;
        report->written_count += is_written;
        report->longest_ns = max_i64(report->longest_ns, now_ns - failover->since_ns);
        plan->leader = successor;
        failover_data_read(&failover->data, plan->store,
                           is_elected ? successor : failover->written_member);
        finish(failover, FAILOVER_DONE);
    } else if (now_ns < deadline_ns(failover)) {
        try_again(failover);
    } else {
        report->waited_ns = now_ns - failover->since_ns;
        report->witness = is_elected ? successor : plan->candidate;
        report->quote = recurring_quote(&world->nodes[report->witness]);
        report->is_owed = is_elected ? plan->duty.owes_writes : plan->duty.owes_leader;
        failover_data_read(&failover->data, plan->store, successor); /* it may serve reads */
        report->hider = report->kill_count > 1 ? plan->hider : SQ_NODE_NONE;
        finish(failover, is_elected ? FAILOVER_NO_WRITES : FAILOVER_NO_LEADER);
    }
}

static void on_write(void *context, uint64_t, const struct stub_result *result)
{
    struct failover *failover = context;
    struct replica_store *store = failover->plan.store;
    store->report.failover.failure = replicas_failure_of(result);
    if (failover->has_killed) {
        await_successor(failover, result->status == SQ_OK);
    } else if (result->status == SQ_OK) { /* the replicas get time to receive that write too */
        replicas_schedule(store->world, PAUSE_NS_MIN, kill_leader, failover);
    } else if (world_now(store->world) < deadline_ns(failover)) {
        try_again(failover);
    } else {
        finish(failover, FAILOVER_UNHEALTHY);
    }
}

/* A compare-and-set could fail on a healthy store, and a delete may have nothing to do. */
static bool is_plain_write(const struct sq_operation *operation)
{
    if (operation->step_count == 0) {
        return operation->kind == SQ_KV_UPDATE && operation->argument != 0;
    }
    const struct sq_step *step = operation->steps;
    return step->kind == SQ_STEP_ID ||
           (spec_step_is_storing(step->kind) && step->kind != SQ_STEP_COMPARE && step->value != 0);
}

/* The members take turns if squall has seen no successor, because only a write may reveal it. */
static sq_node choose_member(struct failover *failover)
{
    const struct failover_plan *plan = &failover->plan;
    const sq_node leader = failover->has_killed ? find_successor(plan) : plan->leader;
    if (!replica_store_has_load(plan->store, plan->load)) {
        return SQ_NODE_NONE;
    }
    return leader != SQ_NODE_NONE
               ? leader
               : node_set_at(&plan->followers,
                             failover->attempts++ % node_set_count(&plan->followers));
}

static void try_write(void *context, struct sched_event *)
{
    struct failover *failover = context;
    const struct failover_plan *plan = &failover->plan;
    struct world *world = plan->store->world;
    struct workload *workload = load_workload(world->loads[plan->load]);
    struct replica_call call = {.kind = SPEC_READER_FAILOVER,
                                .member = choose_member(failover),
                                .options = {.on_done = on_write, .context = failover}};
    for (uint32_t i = 0; i < DRAWS_MAX && !is_plain_write(&call.operation); i++) {
        workload_draw(workload, &failover->source, &call.operation);
    }
    if (!is_plain_write(&call.operation)) {
        finish(failover, FAILOVER_NO_WRITER);
        return;
    }
    if (plan->key != NULL && call.operation.step_count <= 1 &&
        workload->spec->workload != SPEC_WORKLOAD_MIXED) {
        call.operation.key = workload->steps[0].key = workload->http.key = plan->key->key;
    }
    replica_keys_add_write(plan->store, &call.operation);
    failover->written_member = call.member;
    call.sender =
        (struct request_sender){.value_bytes = workload->value_bytes, .http = &workload->http};
    replicas_call(world, &call);
}

/* Sentinel discovers replicas, and Consul gives new members their vote, only every 10 s. etcd has
 * no such delay. */
static int64_t settling_ns(const struct replica_store *store)
{
    const struct world *world = store->world;
    int64_t changed_ns = 0;
    if (spec_has_protocol(store->report.group, SPEC_PROTOCOL_ETCD)) {
        return 0;
    }
    for (sq_node i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        changed_ns =
            max_i64(changed_ns, max_i64(services_peer(node)->role_ns, node->supervisor.started_ns));
    }
    return max_i64(changed_ns + VERDICT_HOLD_NS - max_i64(world_now(world), world->limit_ns), 0);
}

static struct failover *failover_new(struct world *world)
{
    struct failover *failover = arena_alloc(&world->arena, sizeof(*failover));
    failover->plan =
        (struct failover_plan){.store = failover_plan_choose(world), .leader = SQ_NODE_NONE};
    failover->source.keys = rng_stream(world->seed, "failover", 0, "keys");
    failover->source.kinds = rng_stream(world->seed, "failover", 0, "kinds");
    failover->source.amounts = rng_stream(world->seed, "failover", 0, "amounts");
    return failover;
}

bool replicas_begin_failover(struct world *world)
{
    struct replicas *replicas = world->replicas;
    if (replicas == NULL || !replicas->is_closing) {
        return false;
    }
    const bool is_first = replicas->failover == NULL;
    replicas->failover = is_first ? failover_new(world) : replicas->failover;
    struct failover *failover = replicas->failover;
    const struct replica_store *store = failover->plan.store;
    if (store == NULL || (!is_first && store->report.failover.state != FAILOVER_DONE)) {
        return false;
    }
    replicas->busy_count++;
    failover->has_killed = false;
    failover->elected_ns = 0;
    const enum failover_state state = failover_plan_make(&failover->plan);
    if (state != FAILOVER_DONE) {
        finish(failover, state);
        return false;
    }
    const int64_t delay_ns = settling_ns(store);
    failover->since_ns = max_i64(world_now(world), world->limit_ns) + delay_ns;
    replicas_schedule(world, delay_ns, is_first ? try_write : ask_settings, failover);
    world->closing_ns = INT64_MAX; /* the test has its own limits */
    return true;
}

bool replicas_end_failover(struct world *world)
{
    struct failover *failover = world->replicas != NULL ? world->replicas->failover : NULL;
    if (failover != NULL && failover->plan.store != NULL) {
        failover_data_compare(&failover->data, failover->plan.store);
    }
    return false;
}
