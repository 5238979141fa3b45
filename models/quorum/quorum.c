/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `quorum`: a key-value store with tunable quorums, as Dynamo has it (DeCandia et al., SOSP
 * 2007). Every node is replica and coordinator. The nodes stand on a ring, one evenly spaced token
 * each; a key belongs to the `replicas` nodes from its place on. Whoever gets a request coordinates
 * it: it sends a write to all replicas and answers when `writeQuorum` have it, a read to all and
 * answers with the newest version of the first `readQuorum` answers. Its own copy is asked by a
 * message as well, so no replica is privileged.
 *
 * Versions are (time of the coordinator's clock, coordinator), and the last writer wins: clocks
 * that differ lose updates, as they do in reality. A coordinator's times always grow, and it never
 * falls behind what it has seen.
 *
 * Read repair: `async` answers first, waits for the other replicas until replicaTimeout, and sends
 * the newest version to those that lag; `blocking` makes sure that writeQuorum replicas have what
 * is read before it answers (Attiya, Bar-Noy & Dolev, JACM 1995), after which no later read sees
 * less.
 *
 * Hinted hand-off: what a replica has not acknowledged after replicaTimeout is kept for it, by the
 * coordinator (`coordinator`; does not count for the quorum), or by the next nodes on the ring
 * (`sloppy`: it counts, and reads ask those nodes, too). Hints are offered every hintInterval until
 * they are taken.
 *
 * WARS. writeDelay, ackDelay, readDelay and responseDelay are laws (mixture.h) of the time from the
 * sending of a message to its effect, on top of the network's: W, A, R and S of Bailis et al.,
 * "Probabilistically Bounded Staleness", VLDB 2012. The receiver draws the delay and holds the
 * message, so it falls with the receiver and not with the sender.
 *
 * Gauges: quorum.read-latency-us and quorum.write-latency-us (of good answers, at the coordinator),
 * quorum.hints (kept for others). Counter: quorum.read-repairs. With `observe: replicas` nodes also
 * tell when a write or a read reaches them (SQ_SEE_STORED, _VISITED, _READ); copies that hints keep
 * for others are not told of.
 *
 * WHAT IT PROMISES. With readQuorum + writeQuorum > replicas, hints that do not count, clocks that
 * agree and clients that send an operation once: a read sees the last acknowledged write, or one
 * under way. With `blocking` repair too it is linearizable. With `storage: disk` rows and hints are
 * on the disk before anybody is told; with `memory` a crash forgets both.
 *
 * WHAT IT DOES NOT. A retry is a new write, which may bury a newer one; sloppy quorums do not
 * overlap; a partial quorum promises nothing. Not here: deletion, vector clocks and siblings,
 * Merkle trees, change of membership, a failure detector (every operation tries every replica). The
 * padding of a value is not carried. */
#include "node.h"

#include "../models.h"

#include <assert.h>

#define LAW_FORM(letter)                                                                           \
    ". The paper on Probabilistically Bounded Staleness calls this delay " letter                  \
    ". The value is a mixture of constant, uniform, exponential and pareto distributions, such "   \
    "as '38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms' (minimum 1.05ms, shape 1.51)"

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_REPLICAS] = {"replicas", SQ_OPTION_COUNT, "3", "1..16|1..nodes",
                         "replicas per key (N)"},
    [OPTION_WRITE_QUORUM] = {"writeQuorum", SQ_OPTION_COUNT, "2", "1..replicas",
                             "number of replicas that must store a write (write quorum W)"},
    [OPTION_READ_QUORUM] = {"readQuorum", SQ_OPTION_COUNT, "2", "1..replicas",
                            "number of replicas that must respond to a read (the read quorum R)"},
    [OPTION_READ_REPAIR] =
        {"readRepair", SQ_OPTION_CHOICE, "async", "none|async|blocking",
         "whether a read repairs stale replicas by sending them the newest version: not at all "
         "(none), after responding (async), or before responding (blocking)"},
    [OPTION_HINTS] = {"hints", SQ_OPTION_CHOICE, "coordinator", "none|coordinator|sloppy",
                      "which node keeps the writes for an unresponsive replica and delivers them "
                      "later (hinted handoff). With `sloppy`, the next nodes on the ring store the "
                      "writes and count towards the quorum"},
    [OPTION_HINT_INTERVAL] = {"hintInterval", SQ_OPTION_DURATION, "1s", NULL,
                              "time between attempts to deliver hints, which are the writes kept "
                              "for an unresponsive replica"},
    [OPTION_REPLICA_TIMEOUT] =
        {"replicaTimeout", SQ_OPTION_DURATION, "100ms", NULL,
         "how long a coordinator waits before it treats a replica as unresponsive (see `hints`)"},
    [OPTION_TIMEOUT] = {"timeout", SQ_OPTION_DURATION, "1s", NULL,
                        "time after which an operation fails if it has not reached its quorum"},
    [OPTION_STORAGE] = {"storage", SQ_OPTION_CHOICE, "disk", "memory|disk",
                        "where a node stores its data and the writes that it keeps for other "
                        "replicas. With `memory`, a crash loses both"},
    [OPTION_MAX_IN_FLIGHT] = {"maxInFlight", SQ_OPTION_COUNT, "10000", NULL,
                              "maximum number of in-flight operations per coordinator. Further "
                              "requests get the error `overloaded`"},
    [OPTION_WRITE_DELAY] = {"writeDelay", SQ_OPTION_TEXT, "", NULL,
                            "delay of a write on its way to a replica" LAW_FORM("W")},
    [OPTION_ACK_DELAY] = {"ackDelay", SQ_OPTION_TEXT, "", NULL,
                          "delay of a replica's acknowledgement of a write" LAW_FORM("A")},
    [OPTION_READ_DELAY] = {"readDelay", SQ_OPTION_TEXT, "", NULL,
                           "delay of a read on its way to a replica" LAW_FORM("R")},
    [OPTION_RESPONSE_DELAY] = {"responseDelay", SQ_OPTION_TEXT, "", NULL,
                               "delay of a replica's response to a read" LAW_FORM("S")},
    [OPTION_OBSERVE] =
        {"observe", SQ_OPTION_CHOICE, "none", "none|replicas",
         "with `observe: replicas`, each replica records when writes and reads arrive. The metric "
         "`visibility`, which measures how long reads stay stale, needs these records"},
};

/* ------------------------------------------------------------------------------------- messages */

/* ---------------------------------------------------------------------------------------- state */

/* A version that this node has heard of: its own will be later. */
static void hear(struct node *node, const struct row *row)
{
    node->last_time = row->time > node->last_time ? row->time : node->last_time;
}

/* ---------------------------------------------------------------------------------- storage */

static void show_hints(struct sq_env *env, const struct node *node)
{
    env->trace->see(env, SQ_SEE_GAUGE, node->hint_count, 0, 0, "quorum.hints");
}

static void offer_later(struct sq_env *env, struct node *node)
{
    if (node->hint_count > 0 && !node->has_hint_timer) {
        node->has_hint_timer = true;
        start_timer(env, number(env, OPTION_HINT_INTERVAL), TIMER_HINTS, 0);
    }
}

static void keep_record(struct sq_env *env, const struct log_record *record)
{
    struct node *node = env->state;
    uint32_t before = node->hints[record->target].count;
    bool is_newest = false;
    hear(node, &record->row);
    switch ((enum log_kind)record->kind) {
    case LOG_ROW:
        is_newest = rows_put(env, &node->rows, &record->row);
        if (is_observed(env)) {
            env->trace->see(env, SQ_SEE_STORED, record->row.key, record->row.value, is_newest,
                            NULL);
        }
        return;
    case LOG_HINT:
        rows_put(env, &node->hints[record->target], &record->row);
        break;
    case LOG_HINT_END:
        rows_remove(&node->hints[record->target], &record->row);
        break;
    }
    node->hint_count += node->hints[record->target].count - before;
}

static void finish_record(struct sq_env *env, struct node *node, const struct pending *pending)
{
    keep_record(env, &pending->record);
    if (pending->record.kind != LOG_ROW) {
        show_hints(env, node);
        offer_later(env, node);
    }
    if (pending->to != SQ_NODE_NONE) {
        send(env, pending->to, &pending->message);
    }
}

void quorum_store(struct sq_env *env, struct node *node, const struct pending *pending)
{
    if (number(env, OPTION_STORAGE) == STORAGE_MEMORY) {
        finish_record(env, node, pending);
        return;
    }
    if (node->queue_count == node->queue_capacity) {
        node->queue_capacity = node->queue_capacity == 0 ? BATCH_MAX : 2 * node->queue_capacity;
        node->queue =
            env->mem->realloc(env, node->queue, node->queue_capacity * sizeof(*node->queue));
    }
    node->queue[node->queue_count++] = *pending;
    env->fiber->unpark(env, node->writer);
}

/* Fiber: what waits shares one sync. After an error nobody is told, and coordinators time out. */
static void writer_main(struct sq_env *env, void *argument)
{
    struct node *node = argument;
    struct pending batch[BATCH_MAX];
    struct log_record records[BATCH_MAX];
    for (;;) {
        uint32_t count = node->queue_count < BATCH_MAX ? node->queue_count : BATCH_MAX;
        if (count == 0) {
            env->fiber->park(env);
            continue;
        }
        memcpy(batch, node->queue, count * sizeof(batch[0]));
        node->queue_count -= count;
        memmove(node->queue, node->queue + count, node->queue_count * sizeof(batch[0]));
        for (uint32_t i = 0; i < count; i++) {
            records[i] = batch[i].record;
        }
        bool is_stored = log_append(env, &node->log, records, count) == SQ_OK;
        for (uint32_t i = 0; is_stored && i < count; i++) {
            finish_record(env, node, &batch[i]);
        }
    }
}

/* ---------------------------------------------------------------------------------------- hints */

static void on_hint_timer(struct sq_env *env, struct node *node)
{
    node->has_hint_timer = false;
    for (uint32_t target = 0; target < env->group_size; target++) {
        const struct rows *hints = &node->hints[target];
        uint32_t sent = 0;
        for (uint32_t i = 0; i < hints->capacity && sent < HINTS_PER_OFFER; i++) {
            if (hints->slots[i].time != 0) {
                struct message offer = {
                    .kind = MESSAGE_OFFER, .meant = target, .row = hints->slots[i]};
                send(env, env->group_first + target, &offer);
                sent++;
            }
        }
    }
    offer_later(env, node);
}

static void on_offer_ack(struct sq_env *env, struct node *node, const struct message *message)
{
    struct pending pending = {.to = SQ_NODE_NONE};
    pending.record =
        (struct log_record){.row = message->row, .kind = LOG_HINT_END, .target = message->meant};
    env->trace->sometimes(env, "quorum.handed-over");
    quorum_store(env, node, &pending);
}

/* -------------------------------------------------------------------------------------- replica */

static void on_write(struct sq_env *env, struct node *node, sq_node from,
                     const struct message *message)
{
    bool is_hint = message->meant != self_index(env);
    bool is_offer = message->kind == MESSAGE_OFFER;
    struct pending pending = {.to = is_offer || message->operation != 0 ? from : SQ_NODE_NONE};
    pending.message = *message;
    pending.message.kind = is_offer ? MESSAGE_OFFER_ACK : MESSAGE_WRITE_ACK;
    pending.record = (struct log_record){
        .row = message->row, .kind = is_hint ? LOG_HINT : LOG_ROW, .target = message->meant};
    env->cpu->charge(env, 1, sizeof(*message));
    quorum_store(env, node, &pending);
}

static void on_read(struct sq_env *env, const struct node *node, sq_node from,
                    const struct message *message)
{
    struct message reply = *message;
    env->cpu->charge(env, 1, sizeof(*message));
    if (is_observed(env)) {
        env->trace->see(env, SQ_SEE_VISITED, read_id(from - env->group_first, message->operation),
                        message->row.key, 0, NULL);
    }
    reply.kind = MESSAGE_READ_ANSWER;
    reply.row = rows_find(&node->rows, message->row.key);
    if (message->meant != self_index(env)) {
        struct row hint = rows_find(&node->hints[message->meant], message->row.key);
        reply.row = row_is_newer(&hint, &reply.row) ? hint : reply.row;
    }
    send(env, from, &reply);
}

static void handle(struct sq_env *env, struct node *node, sq_node from,
                   const struct message *message)
{
    hear(node, &message->row);
    switch ((enum message_kind)message->kind) {
    case MESSAGE_WRITE:
    case MESSAGE_OFFER:
        on_write(env, node, from, message);
        break;
    case MESSAGE_WRITE_ACK:
        quorum_on_write_ack(env, node, message);
        break;
    case MESSAGE_READ:
        on_read(env, node, from, message);
        break;
    case MESSAGE_READ_ANSWER:
        quorum_on_read_answer(env, node, message);
        break;
    case MESSAGE_OFFER_ACK:
        on_offer_ack(env, node, message);
        break;
    case MESSAGE_COUNT:
        break;
    }
}

/* ------------------------------------------------------------------------- calls from the world */

static void hold(struct sq_env *env, struct node *node, sq_node from, const struct message *message,
                 sq_time delay)
{
    if (node->held_free == 0) {
        if ((node->held_count & (node->held_count - 1)) == 0) {
            size_t size = (2 * (size_t)node->held_count + 1) * sizeof(*node->held);
            node->held = env->mem->realloc(env, node->held, size);
        }
        node->held[node->held_count].next_free = 0;
        node->held_free = ++node->held_count;
    }
    uint32_t index = node->held_free - 1;
    node->held_free = node->held[index].next_free;
    node->held[index] = (struct held){.message = *message, .from = from};
    start_timer(env, delay, TIMER_HELD, index);
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    struct message message;
    if (size != sizeof(message) || from < env->group_first ||
        from - env->group_first >= env->group_size) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    if (message.kind >= MESSAGE_COUNT || message.meant >= env->group_size) {
        return;
    }
    sq_time delay = mixture_sample(env, &node->delays[message.kind]);
    if (delay > 0) {
        hold(env, node, from, &message, delay);
    } else {
        handle(env, node, from, &message);
    }
}

static void on_timer(struct sq_env *env, uint64_t tag)
{
    struct node *node = env->state;
    uint64_t word = tag / TIMER_KINDS;
    switch ((enum timer_kind)(tag % TIMER_KINDS)) {
    case TIMER_HELD: {
        struct held held = node->held[word];
        node->held[word].next_free = node->held_free;
        node->held_free = (uint32_t)word + 1;
        handle(env, node, held.from, &held.message);
        break;
    }
    case TIMER_OPERATION:
        quorum_on_operation_timer(env, node, word);
        break;
    case TIMER_HINTS:
        on_hint_timer(env, node);
        break;
    case TIMER_KINDS:
        break;
    }
}

/* ----------------------------------------------------------------------------------------- boot */

static bool read_laws(struct sq_env *env, struct node *node)
{
    static const enum option laws[MESSAGE_COUNT] = {
        [MESSAGE_WRITE] = OPTION_WRITE_DELAY, [MESSAGE_WRITE_ACK] = OPTION_ACK_DELAY,
        [MESSAGE_READ] = OPTION_READ_DELAY,   [MESSAGE_READ_ANSWER] = OPTION_RESPONSE_DELAY,
        [MESSAGE_OFFER] = OPTION_WRITE_DELAY, [MESSAGE_OFFER_ACK] = OPTION_ACK_DELAY,
    };
    for (uint32_t kind = 0; kind < MESSAGE_COUNT; kind++) {
        const char *text = env->options[laws[kind]].text;
        if (!mixture_parse(&node->delays[kind], text == NULL ? "" : text)) {
            env->trace->log(env, "quorum: '%s' is no law of a delay", text);
            return false;
        }
    }
    return true;
}

static bool check_quorum(struct sq_env *env, enum option option)
{
    return number(env, option) >= 1 && number(env, option) <= number(env, OPTION_REPLICAS);
}

static enum sq_status boot(struct sq_env *env)
{
    if (env->group_size > GROUP_MAX || number(env, OPTION_REPLICAS) < 1 ||
        number(env, OPTION_REPLICAS) > REPLICAS_MAX ||
        number(env, OPTION_REPLICAS) > env->group_size || !check_quorum(env, OPTION_WRITE_QUORUM) ||
        !check_quorum(env, OPTION_READ_QUORUM)) {
        env->trace->log(env, "quorum: replicas must be at most 16 and at most the group, and the "
                             "quorums between 1 and replicas");
        return SQ_E_INVALID;
    }
    struct node *node = env->mem->alloc(env, sizeof(*node));
    memset(node, 0, sizeof(*node));
    env->state = node;
    if (!read_laws(env, node)) {
        return SQ_E_INVALID;
    }
    if (number(env, OPTION_STORAGE) == STORAGE_DISK) {
        if (log_open(env, &node->log, keep_record) != SQ_OK) {
            return SQ_E_IO;
        }
        node->writer = env->fiber->spawn(env, writer_main, node);
        env->trace->see(env, SQ_SEE_RECOVERED, node->rows.count, 0, 0, NULL);
        if (node->hint_count > 0) {
            show_hints(env, node);
            offer_later(env, node);
        }
    }
    return SQ_OK;
}

static const struct sq_name names[] = {
    {SQ_NAME_GAUGE, "quorum.hints", "hints stored for unresponsive replicas"},
    {SQ_NAME_GAUGE, "quorum.read-latency-us", "read latency at the coordinator, in microseconds"},
    {SQ_NAME_GAUGE, "quorum.write-latency-us", "write latency at the coordinator, in microseconds"},
    {SQ_NAME_COUNTER, "quorum.read-repairs", "replicas updated by read repair"},
    {SQ_NAME_PROBE, "quorum.blocking-repair",
     "a read waited for read repair to reach enough replicas"},
    {SQ_NAME_PROBE, "quorum.hinted", "a coordinator stored a hint for an unresponsive replica"},
    {SQ_NAME_PROBE, "quorum.sloppy",
     "another node substituted for an unresponsive replica (sloppy quorum)"},
    {SQ_NAME_PROBE, "quorum.handed-over",
     "a replica received a write that another node had stored for it (hinted handoff)"},
};

static void describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const kinds[] = {"Write",      "WriteAck", "Read",
                                        "ReadAnswer", "Offer",    "OfferAck"};
    static_assert(sizeof(kinds) / sizeof(kinds[0]) == MESSAGE_COUNT, "a name for each kind");
    struct message message;
    if (size != sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    if (message.kind < MESSAGE_COUNT) {
        snprintf(text, room, "%s, key %llu, value %llu", kinds[message.kind],
                 (unsigned long long)message.row.key, (unsigned long long)message.row.value);
    }
}

const struct sq_model model_quorum = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "quorum",
    .version = "1",
    .description =
        "A Dynamo-style store with tunable quorums, read repair and hinted handoff. Any node can "
        "coordinate a request. The coordinator's clock timestamps each write, and the latest "
        "timestamp wins. Reads are never stale under four conditions: quorums overlap, quorums "
        "are not sloppy, clocks agree, and clients do not retry. Under those conditions, blocking "
        "read repair also gives linearizability. Non-overlapping or sloppy quorums allow stale "
        "reads, and a retry can overwrite a newer write. There are no deletes or vector clocks.",
    .options = options,
    .option_count = OPTION_COUNT,
    .boot = boot,
    .deliver = deliver,
    .request = quorum_on_request,
    .timer = on_timer,
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .describe = describe,
    .fault_model = "{mayLoseWrites: true}",
};
