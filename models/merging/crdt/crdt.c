/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `crdt`: replicated data types that need no consensus (Shapiro, Preguica, Baquero &
 * Zawirski, "Conflict-free replicated data types", 2011). Each node keeps all values in memory and
 * serves requests from them, even when other nodes are unreachable. Every `interval` it gossips
 * with another node, and both receive the updates that they lack (models/merging/gossip).
 *
 * A response never waits for another node. With `storage: written` or `synced` it waits for the
 * disk, and concurrent updates share a write.
 *
 * GUARANTEES. Nodes that have received the same updates immediately have the same state, whatever
 * the order of arrival. Once writes stop and all nodes are connected, every node receives every
 * update. A counter is the sum of all additions. A set contains each added element, unless a node
 * that had seen the addition removed it. Updates are applied in causal order.
 *
 * NOT GUARANTEED. Reads may be stale. An acknowledged update is on one node until that node
 * gossips, and only as durable as `storage` makes it. Two clients may take the same queue element
 * on two nodes. A retried update is deduplicated by a node that has it, but applied again by any
 * other node. A counter never deduplicates. */
#include "../../models.h"
#include "../../shared/request.h"
#include "../gossip/journal.h"
#include "values.h"

enum {
    OPTION_TYPE,
    OPTION_TOPOLOGY,
    OPTION_INTERVAL,
    OPTION_PAUSES,
    OPTION_SEND,
    OPTION_REMOVALS,
    OPTION_STORAGE,
    OPTION_COUNT,
};

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_TYPE] = {"type", SQ_OPTION_CHOICE, "last-writer", VALUES_KINDS,
                     "data type of the values, which determines how concurrent updates merge. The "
                     "type `multi-value` keeps all concurrent writes until the next write"},
    [OPTION_TOPOLOGY] = {"topology", SQ_OPTION_CHOICE, "all", GOSSIP_TOPOLOGIES,
                         "which nodes exchange updates: any pair (all), or only nodes that are "
                         "neighbours in the chosen topology"},
    [OPTION_INTERVAL] = {"interval", SQ_OPTION_DURATION, "1s", "1us..1d",
                         "time between two gossip rounds of a node, each with a random peer"},
    [OPTION_PAUSES] =
        {"pauses", SQ_OPTION_CHOICE, "even", "even|random",
         "whether the time between gossip rounds is exactly `interval` (even), or exponentially "
         "distributed with that mean (random), as gossip theory assumes"},
    [OPTION_SEND] =
        {"send", SQ_OPTION_CHOICE, "deltas", "deltas|states",
         "send only the updates that the peer lacks (deltas), or the full state (states)"},
    [OPTION_REMOVALS] = {"removals", SQ_OPTION_COUNT, "65536", "0..1073741824",
                         "number of tombstones (records of removed elements) that a node keeps. A "
                         "peer that missed older removals gets the full state"},
    [OPTION_STORAGE] = {"storage", SQ_OPTION_CHOICE, "memory", "memory|written|synced",
                        "where an update is stored before it is acknowledged: in memory (lost in a "
                        "crash), written to a file, or synced to disk"},
};

enum storage { STORAGE_MEMORY, STORAGE_WRITTEN, STORAGE_SYNCED };

struct node {
    struct sq_env *env;
    struct gossip *gossip;
    struct values values;
    struct gossip_journal journal;
};

static int64_t option(const struct sq_env *env, uint32_t index)
{
    return env->options[index].number;
}

/* ------------------------------------------------------------------------------ model callbacks */

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    struct node *node = env->state;
    const struct sq_reply_to to = request->reply_to;
    const void *steps = (const char *)request->data + sizeof(struct sq_kv_request);
    struct object reply = {0};
    struct sq_kv_request kv;
    enum sq_status status = SQ_E_MALFORMED;
    bool is_update = false;
    if (request_decode(request->data, request->size, &kv)) {
        struct cells cells = values_cells(&node->values);
        status = values_allow(node->values.kind, &kv, steps)
                     ? cells_apply(&cells, &kv, steps, &reply)
                     : SQ_E_NOT_SUPPORTED;
        is_update = status == SQ_OK && !request_only_looks(&kv, steps);
        if (is_update) {
            values_write(&node->values, &cells);
            gossip_tell_update(node->gossip, &kv);
            gossip_show(node->gossip);
        }
        cells_release(&cells);
    }
    env->cpu->charge(env, 1, 0); /* invalidates the request */
    if (is_update && node->journal.writer != 0) {
        gossip_journal_answer(&node->journal, to, reply.data, reply.size);
    } else {
        env->call->reply(env, to, status, SQ_NODE_NONE, reply.data,
                         status == SQ_OK ? reply.size : 0);
    }
    object_release(env, &reply);
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    (void)gossip_receive(node->gossip, from, data, size);
}

/* Samples an exponential distribution with comparisons alone. A descending sequence of odd length
 * yields its first number as the fraction, and one of even length adds 1 (von Neumann, "Various
 * techniques used in connection with random digits", 1951). */
static sq_time draw_pause(struct sq_env *env, uint64_t mean)
{
    for (sq_time whole = 0;; whole += (sq_time)mean) {
        const uint64_t first = env->rand->below(env, mean);
        uint64_t last = first;
        uint64_t next = env->rand->below(env, mean);
        bool is_odd = true;
        for (; next < last; next = env->rand->below(env, mean)) {
            last = next;
            is_odd = !is_odd;
        }
        if (is_odd) {
            return whole + (sq_time)first;
        }
    }
}

static void on_timer(struct sq_env *env, uint64_t tag)
{
    struct node *node = env->state;
    const enum gossip_topology topology = (enum gossip_topology)option(env, OPTION_TOPOLOGY);
    const int64_t interval = option(env, OPTION_INTERVAL);
    const bool is_random = option(env, OPTION_PAUSES) != 0;
    gossip_greet(node->gossip, gossip_peer(env, topology));
    env->clock->start(env, is_random ? draw_pause(env, (uint64_t)interval) : interval, tag);
}

/* Counts a conflict if a register was written without knowledge of its current value. */
static void on_change(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added)
{
    const int64_t kind = option(env, OPTION_TYPE);
    const bool is_register = kind == VALUES_LAST_WRITER || kind == VALUES_MULTI_VALUE;
    values_on_change(env, key, entry, is_added);
    if (is_added && is_register && key->count > 1) {
        env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "crdt.conflicts");
    }
}

static enum sq_status boot(struct sq_env *env)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    const struct gossip_options gossip = {
        .sends_states = option(env, OPTION_SEND) != 0,
        .removals_max = (uint32_t)option(env, OPTION_REMOVALS),
        .patience = option(env, OPTION_INTERVAL),
        .on_change = on_change,
    };
    const int64_t storage = option(env, OPTION_STORAGE);
    enum sq_status status = SQ_OK;
    *node = (struct node){.env = env, .gossip = gossip_new(env, &gossip)};
    node->values = (struct values){env, node->gossip, (enum values_kind)option(env, OPTION_TYPE)};
    env->state = node;
    if (storage != STORAGE_MEMORY) {
        status = gossip_journal_open(&node->journal, node->gossip, storage == STORAGE_SYNCED);
        gossip_journal_start(&node->journal);
    }
    gossip_show(node->gossip);
    env->clock->start(env, (sq_time)env->rand->below(env, (uint64_t)option(env, OPTION_INTERVAL)),
                      0);
    return status;
}

static const struct sq_name names[] = {
    GOSSIP_NAMES,
    {SQ_NAME_COUNTER, "crdt.conflicts",
     "number of register writes that a node found to be concurrent with another write"},
    MERGE_LAWS_NAME,
};

const struct sq_model model_crdt = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "crdt",
    .version = "1",
    .description =
        "Replicated counters, sets, registers, logs and queues (the CRDTs of Shapiro and others, "
        "2011). Each node serves requests from memory and gossips with the others. Nodes that "
        "received the same updates have the same state, in any delivery order, and removed "
        "elements never reappear. Reads can be stale, a retry at another node increments a counter "
        "twice, and without `storage: synced` an acknowledged update can be lost when its node "
        "fails.",
    .options = options,
    .option_count = OPTION_COUNT,
    .boot = boot,
    .deliver = deliver,
    .request = on_request,
    .timer = on_timer,
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = REQUEST_STEPS & ~(1U << SQ_STEP_ID | 1U << SQ_STEP_SCAN),
    .describe = gossip_describe,
    .fault_model = "{mayLoseWrites: true}",
};
