/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gossip: a replicated set of entries. Each node adds and removes entries independently, and all
 * replicas converge once they have seen all events. An entry has a key, some bytes and a unique id.
 * The calling model gives entries their meaning, such as counters, sets or presence.
 *
 * The id is a dot: an actor, and that actor's event number (`deed`), from 1. A removal is an event
 * too. So the events that a node has seen are one number per actor, a version vector. Two nodes
 * compare vectors, and each sends the events that the other lacks (Almeida, Shoker & Baquero,
 * "Delta state replicated data types", 2018; Goncalves et al., "DottedDB", 2017). A removal affects
 * only entries that its node had seen: a concurrently added entry stays.
 *
 * Each process is a separate actor, so a node that restarts with an old state, or with none, never
 * reuses a dot. It gets the events that it had sent earlier back from its peers.
 *
 *     struct gossip *gossip = gossip_new(env, &options);      in boot
 *     gossip_greet(gossip, gossip_peer(env, topology));       periodically
 *     gossip_receive(gossip, from, data, size);               in deliver
 *
 * With random peers, an event reaches all n nodes after about ln n greetings per node. A greeting
 * is nine bytes, and no message follows if both nodes have seen the same events. */
#ifndef SQUALL_MODELS_GOSSIP_GOSSIP_H
#define SQUALL_MODELS_GOSSIP_GOSSIP_H

#include "../merge/merge.h"

struct gossip;

struct gossip_dot {
    uint64_t actor;
    uint64_t deed; /* event number, from 1; 0: no dot */
};

struct gossip_entry {
    struct gossip_dot dot;
    struct gossip_entry *next; /* entries of the same key, in arbitrary order */
    struct gossip_entry *previous;
    uint64_t key;
    uint32_t size;
    uint8_t data[];
};

struct gossip_key {
    uint64_t key;
    struct gossip_entry *first; /* NULL: the key has no entries left */
    uint32_t count;
    void *note; /* caller's data, initially NULL */
};

struct gossip_options {
    bool sends_states; /* send full states instead of deltas */
    /* removals remembered individually; a peer that missed older ones gets a full state */
    uint32_t removals_max;
    sq_time patience; /* how long to wait for a queried node before querying another */
    /* Called after an entry is added, or before it is removed. May be NULL. */
    void (*on_change)(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added);
    /* Should this actor's events be accepted from peers? NULL: accept all actors. */
    bool (*takes)(struct sq_env *env, uint64_t actor);
};

struct gossip *gossip_new(struct sq_env *env, const struct gossip_options *options);

/* The node of an actor, by its index in the whole system. */
static inline sq_node gossip_node_of(uint64_t actor)
{
    return (sq_node)(actor >> 32);
}

/* The actor id of this process. */
uint64_t gossip_actor(const struct gossip *gossip);

/* Never NULL: an unused key is empty. */
struct gossip_key *gossip_find(struct gossip *gossip, uint64_t key);
void gossip_add(struct gossip *gossip, uint64_t key, const void *data, uint32_t size);
/* Removes the entry on all nodes, and frees the local copy. */
void gossip_remove(struct gossip *gossip, struct gossip_entry *entry);
/* Reports the current state to the checkers (SQ_SEE_STATE). Call it once, after the last event of a
 * request. Changes received from peers are reported automatically. */
void gossip_show(const struct gossip *gossip);
/* Reports to the checkers which request caused the last events (SQ_SEE_UPDATED). A node that
 * filters out some actors does not report the events that it has seen either. */
void gossip_tell_update(const struct gossip *gossip, const struct sq_kv_request *request);

/* Calls visit(env, key, entry) for each entry that the actor added and that still exists. */
void gossip_visit(struct gossip *gossip, uint64_t actor,
                  void (*visit)(struct sq_env *env, struct gossip_key *key,
                                const struct gossip_entry *entry));
/* Forgets the actor and drops its entries, on this node only. Peers send them again unless
 * gossip_options.takes rejects the actor. */
void gossip_forget(struct gossip *gossip, uint64_t actor);

/* -------------------------------------------------------------------------------- between nodes */

/* Sends a node a summary of the events seen here. If its own differs, both synchronise. */
void gossip_greet(struct gossip *gossip, sq_node node);
/* Asks a node for the events that this node lacks. */
void gossip_ask(struct gossip *gossip, sq_node node);
/* Handles a message from a node. True: it contained new events. */
bool gossip_receive(struct gossip *gossip, sq_node from, const void *data, size_t size);
/* sq_model.describe */
void gossip_describe(const void *data, size_t size, char *text, size_t room);

enum gossip_topology { GOSSIP_ALL, GOSSIP_LINE, GOSSIP_RING, GOSSIP_GRID, GOSSIP_TREE };
#define GOSSIP_TOPOLOGIES "all|line|ring|grid|tree"

/* This node's neighbours in its group: their number, and each by index. */
uint32_t gossip_neighbour_count(const struct sq_env *env, enum gossip_topology topology);
sq_node gossip_neighbour(const struct sq_env *env, enum gossip_topology topology, uint32_t index);
/* A random neighbour; SQ_NODE_NONE: there is none. */
sq_node gossip_peer(struct sq_env *env, enum gossip_topology topology);

/* For sq_model.names. */
#define GOSSIP_NAMES                                                                               \
    {SQ_NAME_COUNTER, "gossip.sent-bytes", "bytes sent to other nodes"},                           \
        {SQ_NAME_COUNTER, "gossip.sent-deltas",                                                    \
         "deltas (incremental updates) sent to other nodes"},                                      \
        {SQ_NAME_COUNTER, "gossip.sent-states",                                                    \
         "number of times that a node sent its full state instead of only the missing updates"}

/* -------------------------------------------------------------------------------- serialisation */

/* Writes this node's context, which is its version vector. */
void gossip_write_context(const struct gossip *gossip, struct merge_buffer *out);
/* Writes the version vector without this process. */
void gossip_write_others(const struct gossip *gossip, struct merge_buffer *out);
/* Does `context` include events that this node has not seen? */
bool gossip_is_behind(const struct gossip *gossip, struct merge_bytes context);
/* Does `context` include every event of `other`? */
bool gossip_covers(struct merge_bytes context, struct merge_bytes other);
/* Writes the delta for a node whose version vector is `context`. Empty context: everything. */
void gossip_write_delta(const struct gossip *gossip, struct merge_bytes context,
                        struct merge_buffer *out);
void gossip_write_state(const struct gossip *gossip, struct merge_buffer *out);
/* Writes a delta of this process's own events after `since`. Returns the last event number. */
uint64_t gossip_write_own(const struct gossip *gossip, uint64_t since, struct merge_buffer *out);

enum gossip_join {
    GOSSIP_OLD, /* nothing was new */
    GOSSIP_NEW,
    /* the input is malformed, or depends on events not seen here: nothing was applied */
    GOSSIP_GAP,
};
/* Merges a delta or a state into this replica. */
enum gossip_join gossip_join(struct gossip *gossip, struct merge_bytes bytes);

#endif
