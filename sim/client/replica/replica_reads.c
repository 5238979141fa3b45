/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the members of a store in rounds, until none lags. squall gives up when no member has
 * advanced for 75 s plus the longest delay of a member. A member advances when it returns a key for
 * the first time, or a newer value than before. After 20 minutes, the comparison is undecided. A
 * member that keeps receiving large packets may be loading a snapshot, so it gets all that time.
 *
 * The first round reads all keys from all members. So does the last one, on which a failure rests.
 * The others read only keys that differ, and end at the first batch that shows no change.
 *
 * Example: a standby lacks 900 keys, and applies 5 each second. It is complete after 3 minutes, and
 * passes. A standby that still lacks the same keys after 75 s fails. */
#include "sim/base/order.h"
#include "sim/client/replica/replica_state.h"
#include "sim/client/workload.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/redis_wire.h"
#include "sim/host/program/work.h"
#include "sim/spec/client_group.h"
#include "sim/spec/verdict.h"

#define PAUSE_NS_MIN (20 * NS_PER_MS)
#define PAUSE_NS_MAX (5 * NS_PER_S)
/* Each read in flight may cost the server a connection, so few keys get small batches. */
#define BATCHES_WANTED    256
#define BATCH_KEYS_MAX    32
#define HTTP_SERVER_ERROR 500

struct rounds {
    struct replica_store *store;
    int64_t began_ns;
    int64_t round_ns; /* the start of this round */
    int64_t advanced_ns;
    int64_t received_ns; /* the last sign that a lagging member gets large packets */
    uint64_t bulk_bytes; /* that the lagging members have received */
    uint64_t fewest_differing;
    uint32_t next_key;
    uint32_t in_flight;
    bool is_whole;    /* this round reads all keys */
    bool has_changed; /* a cell, in this batch */
    bool has_asked;   /* for the settings */
    bool has_lagged;  /* a member that could be read */
};

static void read_batch(struct rounds *rounds);

/* ------------------------------------------------------------------------------------ responses */

static uint64_t packets_of(const struct replica_store *store, uint64_t member)
{
    return services_peer(&store->world->nodes[store->table.members[member].node])->packet_count;
}

static void keep_cell(struct rounds *rounds, uint64_t place, struct replica_cell cell)
{
    const struct replica_store *store = rounds->store;
    struct replica_cell *kept = &store->table.members[place >> 32].cells[(uint32_t)place];
    uint64_t *highest = &store->reads[place >> 32].highest_ranks[(uint32_t)place];
    if (kept->state == CELL_UNREAD || cell.rank > *highest) {
        rounds->advanced_ns = world_now(store->world);
    }
    rounds->has_changed |= kept->state != cell.state || kept->value != cell.value;
    *highest = max_u64(*highest, cell.rank);
    *kept = cell;
}

static uint32_t count_serving(const struct replica_table *table)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < table->member_count; i++) {
        count += table->members[i].cells[0].state != CELL_UNREAD;
    }
    return count;
}

/* True if the store leaves all reads to its leader. HTTP has no one status for that. A broken
 * member returns a server error too, so the run without faults must decide about those. */
static bool declines(const struct rounds *rounds, const struct replica_member *member,
                     const struct stub_result *result)
{
    const struct replica_store *store = rounds->store;
    const bool is_rejected = result->status == SQ_E_NOT_LEADER ||
                             (result->http_status != 0 && result->http_status < HTTP_SERVER_ERROR);
    const bool is_usual = count_serving(&store->table) == 1 &&
                          world_now(store->world) - rounds->began_ns >= VERDICT_RELAPSE_NS;
    return result->status == SQ_E_NOT_SUPPORTED ||
           (is_rejected && is_usual && !member->is_declared);
}

/* `place` has the index of the member in its upper half, and that of the key in the lower. */
static void on_read(void *context, uint64_t place, const struct stub_result *result)
{
    struct rounds *rounds = context;
    struct replica_store *store = rounds->store;
    struct member_reads *reads = &store->reads[place >> 32];
    if (result->status == SQ_OK) {
        reads->may_forward &= packets_of(store, place >> 32) != reads->packet_count;
        keep_cell(rounds, place, replica_keys_decode(store, (uint32_t)place, result));
    } else if (result->status == SQ_E_NOT_LEADER &&
               result->size == sizeof(struct redis_redirection)) {
        store->is_redis_cluster = true;
        keep_cell(rounds, place, (struct replica_cell){.state = CELL_FOREIGN});
    } else {
        reads->has_failed = true;
        reads->failure = replicas_failure_of(result);
        reads->declines |= declines(rounds, &store->table.members[place >> 32], result);
    }
    if (--rounds->in_flight == 0) {
        read_batch(rounds);
    }
}

/* --------------------------------------------------------------------------------------- rounds */

static int64_t longest_delay_ns(const struct replica_store *store)
{
    int64_t delay_ns = 0;
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        delay_ns = max_i64(delay_ns, store->reads[i].settings.delay_ns);
    }
    return delay_ns;
}

static int64_t patience_ns(const struct rounds *rounds)
{
    return VERDICT_WITHIN_NS + longest_delay_ns(rounds->store);
}

/* A round that begins at this time or later is the last one. */
static int64_t due_ns_of(const struct rounds *rounds)
{
    const int64_t last_ns = rounds->began_ns + VERDICT_PATIENCE_NS - VERDICT_WITHIN_NS;
    return max_i64(rounds->advanced_ns, min_i64(rounds->received_ns, last_ns)) +
           patience_ns(rounds);
}

static void begin_round(void *context, struct sched_event *)
{
    struct rounds *rounds = context;
    struct replica_store *store = rounds->store;
    rounds->round_ns = world_now(store->world);
    rounds->is_whole =
        rounds->round_ns == rounds->began_ns || rounds->round_ns >= due_ns_of(rounds);
    rounds->next_key = 0;
    rounds->has_changed = true;
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        store->reads[i].has_failed = false;
    }
    read_batch(rounds);
}

/* The figures are those of the comparison before any failover. */
static void finish(const struct rounds *rounds, bool lags)
{
    struct replica_store *store = rounds->store;
    struct store_report *report = &store->report;
    store->world->replicas->busy_count--;
    report->stalled_ns = rounds->round_ns - rounds->advanced_ns;
    report->is_unfinished = lags && report->stalled_ns < patience_ns(rounds);
    report->is_after_failover = report->failover.kill_count > 0;
    if (report->is_after_failover) {
        return;
    }
    report->complete_after_ns =
        rounds->has_lagged && !lags ? world_now(store->world) - store->world->limit_ns : 0;
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        if (store->table.members[i].state == REPLICA_COMPLETE && !store->reads[i].may_forward) {
            report->complete_count++;
            report->comparisons += store->table.members[i].compared;
        }
    }
}

/* A member that needs this long without any load may never have caught up under it. */
static void note_lags(const struct rounds *rounds)
{
    const struct replica_store *store = rounds->store;
    const int64_t waited_ns = rounds->round_ns - store->world->limit_ns;
    for (uint32_t i = 0; i < store->table.member_count && store->report.failover.kill_count == 0;
         i++) {
        const struct replica_member *member = &store->table.members[i];
        if (replica_lags(member) &&
            waited_ns >= VERDICT_LAG_STEP_NS + store->reads[i].settings.delay_ns) {
            work_add_lag(&store->world->nodes[member->node], waited_ns);
        }
    }
}

/* A caller that has got a packet during each of its reads has no copy of its own. */
static void find_proxies(const struct replica_store *store)
{
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        store->reads[i].is_proxy |= node_set_has(&store->callers, member->node) &&
                                    store->reads[i].may_forward &&
                                    member->cells[store->table.key_count - 1].state != CELL_UNREAD;
    }
}

static void end_round(struct rounds *rounds)
{
    struct replica_store *store = rounds->store;
    const int64_t now_ns = world_now(store->world);
    uint64_t differing = 0;
    uint64_t bulk_bytes = 0;
    bool lags = false;
    find_proxies(store);
    replica_store_refresh(store);
    replica_rule_apply(&store->table, NULL);
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        lags |= replica_lags(member);
        bulk_bytes += replica_lags(member)
                          ? services_peer(&store->world->nodes[member->node])->bulk_bytes
                          : 0;
        differing +=
            member->state == REPLICA_UNREADABLE ? store->table.key_count : member->differing;
        rounds->has_lagged |=
            replica_lags(member) && (member->differing > 0 || rounds->round_ns > rounds->began_ns);
    }
    /* Of the servers with a built-in client, only PostgreSQL can delay a replica. */
    if (lags && !rounds->has_asked &&
        spec_has_protocol(store->report.group, SPEC_PROTOCOL_POSTGRES)) {
        rounds->has_asked = true;
        replica_settings_ask(store, store->table.keys[0].load, begin_round, rounds);
        return;
    }
    note_lags(rounds);
    rounds->received_ns = bulk_bytes > rounds->bulk_bytes ? now_ns : rounds->received_ns;
    rounds->bulk_bytes = bulk_bytes;
    if (differing < rounds->fewest_differing) { /* a deletion has no rank */
        rounds->fewest_differing = differing;
        rounds->advanced_ns = now_ns;
    }
    const int64_t waited_ns = now_ns - rounds->began_ns;
    const int64_t due_ns = due_ns_of(rounds);
    if (!lags || rounds->round_ns >= due_ns ||
        waited_ns >= VERDICT_PATIENCE_NS + longest_delay_ns(store)) {
        finish(rounds, lags);
        return;
    }
    const int64_t pause_ns = min_i64(min_i64(waited_ns / 2, PAUSE_NS_MAX), due_ns - now_ns);
    replicas_schedule(store->world, max_i64(pause_ns, PAUSE_NS_MIN), begin_round, rounds);
}

/* -------------------------------------------------------------------------------------- batches */

static bool differs_anywhere(const struct replica_table *table, uint32_t key)
{
    for (uint32_t i = 0; i < table->member_count; i++) {
        const struct replica_member *member = &table->members[i];
        if (member->source != NULL &&
            member->cells[key].value != member->source->cells[key].value) {
            return true;
        }
    }
    return false;
}

/* False: no member needs to be asked. */
static bool read_key(struct rounds *rounds, uint32_t index)
{
    const struct replica_store *store = rounds->store;
    const struct replica_key *key = &store->table.keys[index];
    const struct spec_http_wire http = workload_http_read(store->world->spec, key->load, key->key);
    const bool asks_all = rounds->is_whole || differs_anywhere(&store->table, index);
    const uint32_t before = rounds->in_flight;
    struct sq_step steps[SQ_STEPS_MAX];
    struct replica_call call = {.kind = SPEC_READER_REPLICA,
                                .operation = replica_keys_read(store, index, steps),
                                .sender = {.http = &http},
                                .options = {.on_done = on_read, .context = rounds}};
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        if (!member->is_left_out && !store->reads[i].has_failed &&
            (asks_all || member->cells[index].state == CELL_UNREAD)) {
            store->reads[i].packet_count = packets_of(store, i);
            call.member = member->node;
            call.options.word = (uint64_t)i << 32 | index;
            rounds->in_flight++;
            replicas_call(store->world, &call);
        }
    }
    return rounds->in_flight > before;
}

/* Such nodes are independent. The first reads have given each the chance to tell its role. */
static bool is_isolated(struct replica_store *store)
{
    const struct node_set contacts = replica_store_contacts(store);
    bool has_replica = false;
    replica_store_refresh(store);
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        has_replica |= store->table.members[i].has_followed || store->table.members[i].is_declared;
    }
    return !has_replica && node_set_is_empty(&contacts);
}

/* The first batch of a round has one key, so that a member that fails gets only one read. */
static void read_batch(struct rounds *rounds)
{
    struct replica_store *store = rounds->store;
    const uint32_t count = store->table.key_count;
    if (rounds->next_key == 1 && store->report.failover.kill_count == 0 && is_isolated(store)) {
        store->is_read = false;
        store->report.gap = REPLICA_GAP_ISOLATED;
        store->world->replicas->busy_count--;
        return;
    }
    uint32_t room =
        rounds->next_key == 0 ? 1 : min_u32(2 + (count / BATCHES_WANTED), BATCH_KEYS_MAX);
    while ((rounds->is_whole || rounds->has_changed) && room > 0 && rounds->next_key < count) {
        room -= read_key(rounds, rounds->next_key++);
    }
    rounds->has_changed = false;
    if (rounds->in_flight == 0) {
        end_round(rounds);
    }
}

static void on_refilled(void *context, uint64_t, const struct stub_result *)
{
    struct rounds *rounds = context;
    rounds->began_ns = rounds->advanced_ns = world_now(rounds->store->world);
    replicas_schedule(rounds->store->world, 0, begin_round, rounds);
}

/* The final reads have drained each queue, so an empty replica would look complete. */
static void refill(void *context, struct sched_event *event)
{
    struct rounds *rounds = context;
    struct replica_store *store = rounds->store;
    struct sq_step step;
    struct replica_call call = {.kind = SPEC_READER_FAILOVER,
                                .member = SQ_NODE_NONE,
                                .options = {.on_done = on_refilled, .context = rounds}};
    if (store->report.failover.kill_count > 0 || !replica_keys_refill(store, &step, &call)) {
        begin_round(context, event);
        return;
    }
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        const struct replica_member *member = &store->table.members[i];
        call.member =
            member->is_leader && store->table.usual_leaders <= 1 ? member->node : call.member;
    }
    replicas_call(store->world, &call);
}

void replica_reads_begin(struct replica_store *store)
{
    struct world *world = store->world;
    const uint32_t count = store->table.key_count;
    struct rounds *rounds = arena_alloc(&world->arena, sizeof(*rounds));
    const int64_t now_ns = max_i64(world_now(world), world->limit_ns);
    *rounds = (struct rounds){
        .store = store, .began_ns = now_ns, .advanced_ns = now_ns, .fewest_differing = UINT64_MAX};
    for (uint32_t i = 0; i < store->table.member_count; i++) {
        struct replica_member *member = &store->table.members[i];
        member->cells = arena_alloc_array(&world->arena, count, sizeof(*member->cells));
        store->reads[i].highest_ranks = arena_alloc_array(&world->arena, count, sizeof(uint64_t));
        store->reads[i].may_forward |=
            (store->is_http || node_set_has(&store->callers, member->node)) &&
            !member->is_declared && store->report.failover.kill_count == 0;
        services_peer(&world->nodes[member->node])->read_as =
            world->nodes[store->written_group->first].program;
    }
    replica_store_refresh(store);
    world->replicas->busy_count++;
    replicas_schedule(world, 0, refill, rounds);
}
