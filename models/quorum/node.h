/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The messages and the state of a node, which the files of the model quorum share. */
#ifndef SQUALL_MODELS_QUORUM_NODE_H
#define SQUALL_MODELS_QUORUM_NODE_H

#include "log.h"
#include "mixture.h"

enum {
    GROUP_MAX = 64,
    REPLICAS_MAX = 16,
    HINTS_PER_OFFER = 32, /* to one node at a time */
    BATCH_MAX = 64,       /* records that share a sync */
};

enum option {
    OPTION_REPLICAS,
    OPTION_WRITE_QUORUM,
    OPTION_READ_QUORUM,
    OPTION_READ_REPAIR,
    OPTION_HINTS,
    OPTION_HINT_INTERVAL,
    OPTION_REPLICA_TIMEOUT,
    OPTION_TIMEOUT,
    OPTION_STORAGE,
    OPTION_MAX_IN_FLIGHT,
    OPTION_WRITE_DELAY,
    OPTION_ACK_DELAY,
    OPTION_READ_DELAY,
    OPTION_RESPONSE_DELAY,
    OPTION_OBSERVE,
    OPTION_COUNT,
};

enum repair { REPAIR_NONE, REPAIR_ASYNC, REPAIR_BLOCKING };
enum hints { HINTS_NONE, HINTS_COORDINATOR, HINTS_SLOPPY };
enum storage { STORAGE_MEMORY, STORAGE_DISK };
enum observe { OBSERVE_NONE, OBSERVE_REPLICAS };

enum message_kind {
    MESSAGE_WRITE,
    MESSAGE_WRITE_ACK,
    MESSAGE_READ,
    MESSAGE_READ_ANSWER,
    MESSAGE_OFFER, /* of a hint */
    MESSAGE_OFFER_ACK,
    MESSAGE_COUNT,
};

struct message {
    uint32_t kind;      /* enum message_kind */
    uint32_t meant;     /* index in the group of the replica that it is about */
    uint64_t operation; /* of the coordinator; 0: none, no answer is wanted */
    struct row row;
};

/* A message whose delay has not passed. */
struct held {
    struct message message;
    sq_node from;
    uint32_t next_free;
};

struct operation {
    uint64_t id; /* index + 1, and above 32 bits how often the slot has been used; 0: free */
    struct sq_reply_to reply_to;
    sq_time began;
    sq_timer timer;
    uint32_t next_free;
    uint32_t first; /* index of the first replica */
    bool is_write;
    bool is_answered;
    bool is_repairing;             /* a read that has its answers, and makes sure of them */
    bool is_late;                  /* replicaTimeout has passed */
    uint32_t acks;                 /* that count for the quorum */
    uint32_t answered;             /* bits by slot: has acknowledged or answered */
    struct row row;                /* the write; or the newest that was read */
    struct row seen[REPLICAS_MAX]; /* read: by slot */
};

/* A record on its way to the disk, and whom to tell. */
struct pending {
    struct log_record record;
    struct message message; /* the answer */
    sq_node to;             /* SQ_NODE_NONE: nobody */
};

struct node {
    struct rows rows;
    struct rows hints[GROUP_MAX];
    uint32_t hint_count;
    uint64_t last_time;
    struct mixture delays[MESSAGE_COUNT];
    struct held *held;
    uint32_t held_count;
    uint32_t held_free; /* index + 1; 0: none */
    struct operation *operations;
    uint32_t operation_count;
    uint32_t operation_free; /* index + 1 */
    uint32_t in_flight;
    bool has_hint_timer;
    /* storage: disk */
    struct log log;
    sq_fiber writer;
    struct pending *queue;
    uint32_t queue_count;
    uint32_t queue_capacity;
};

enum timer_kind { TIMER_HELD, TIMER_OPERATION, TIMER_HINTS, TIMER_KINDS };

/* Keeps the record, on the disk first when that is asked for, and then tells. */
void quorum_store(struct sq_env *env, struct node *node, const struct pending *pending);
void quorum_on_write_ack(struct sq_env *env, struct node *node, const struct message *message);
void quorum_on_read_answer(struct sq_env *env, struct node *node, const struct message *message);
void quorum_on_operation_timer(struct sq_env *env, struct node *node, uint64_t id);
void quorum_on_request(struct sq_env *env, const struct sq_request *request);

static inline int64_t number(const struct sq_env *env, enum option option)
{
    return env->options[option].number;
}

static inline uint32_t count_of(const struct sq_env *env, enum option option)
{
    return (uint32_t)number(env, option);
}

static inline uint32_t self_index(const struct sq_env *env)
{
    return env->self - env->group_first;
}

static inline sq_timer start_timer(struct sq_env *env, sq_time delay, enum timer_kind kind,
                                   uint64_t word)
{
    return env->clock->start(env, delay, word * TIMER_KINDS + kind);
}

static inline void send(struct sq_env *env, sq_node to, const struct message *message)
{
    struct sq_buffer buffer = {message, sizeof(*message)};
    env->net->send(env, to, &buffer, 1);
}

static inline bool is_observed(const struct sq_env *env)
{
    return number(env, OPTION_OBSERVE) == OBSERVE_REPLICAS;
}

/* An id for the run: no two nodes coordinate the same operation. */
static inline uint64_t read_id(uint32_t coordinator, uint64_t operation)
{
    return (uint64_t)coordinator << 58 | operation;
}

#endif
