/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a node, which the files of the model primary-backup share. */
#ifndef SQUALL_MODELS_PRIMARY_BACKUP_NODE_H
#define SQUALL_MODELS_PRIMARY_BACKUP_NODE_H

#include "message.h"
#include "queue.h"
#include "tail.h"

#define DATABASE          "store.db"
#define NUMBER_EPOCH      "epoch"
#define NUMBER_LAST_EPOCH "lastEpoch"

enum {
    GROUP_MAX = 64,
    ENTRIES_PER_MESSAGE = 64,
    BYTES_PER_MESSAGE = 256 * 1024,
    WINDOW_ENTRIES = 1024,       /* shipped beyond what the backup has confirmed */
    RETRY_NS = 10 * 1000 * 1000, /* between attempts on a failing disk */
    NEED_BACKOFF_MAX = 64,       /* heartbeats between two requests for the same place */
};

enum option {
    OPTION_ACKS,
    OPTION_FENCING,
    OPTION_HEARTBEAT_INTERVAL,
    OPTION_LEASE_TIMEOUT,
    OPTION_LEASE_STEP,
    OPTION_SHIP_INTERVAL,
    OPTION_BATCH,
    OPTION_QUEUE_LIMIT,
    OPTION_TAIL_ENTRIES,
    OPTION_JOURNAL,
    OPTION_SYNCHRONOUS,
    OPTION_CACHE_PAGES,
    OPTION_PAGE_SIZE,
    OPTION_INTEGRITY_CHECK,
    OPTION_SESSIONS,
    OPTION_READS,
    OPTION_COUNT,
};

enum acks {
    ACKS_ASYNC,
    ACKS_ONE,
    ACKS_ALL,
};

enum timer {
    TIMER_LEASE = 1,
    TIMER_HEARTBEAT,
    TIMER_SHIP,
};

enum role {
    ROLE_BACKUP,
    ROLE_PROMOTING, /* has taken an epoch and is about to make it durable */
    ROLE_PRIMARY,
};

/* What the primary knows of a backup. */
struct backup {
    uint64_t next;  /* position to ship next */
    uint64_t base;  /* the backup has said that it has all up to here */
    uint64_t acked; /* durable there, on this primary's history */
    sq_time contact;
};

struct dump {
    void *data; /* NULL: none */
    size_t size;
    uint64_t epoch;
    uint64_t position;
    uint64_t position_epoch;
};

struct node {
    struct kv *kv;
    sq_fiber worker;
    enum role role;
    uint64_t epoch;
    sq_node primary; /* as far as is known */
    struct tail tail;
    uint64_t applied; /* durable in the database */
    bool is_joined;
    bool is_replacing; /* the worker changes the end of the log: nothing may be appended */
    bool is_broken;
    /* backup */
    sq_time heard;
    sq_time stamp; /* of the last message from the primary */
    sq_timer lease;
    uint64_t need_position;
    sq_time need_sent;
    sq_time need_delay; /* before the same is asked again; 0: nothing was asked */
    struct dump dump;   /* arrived, to be loaded */
    /* primary */
    struct backup backups[GROUP_MAX];
    struct queue queue;
    struct queue unstable; /* by position */
    sq_timer heartbeat;
    sq_timer ship;
    uint64_t dump_wanted; /* by index in the group */
};

uint32_t pb_count_of(const struct sq_env *env, enum option option);
void pb_answer_stable(struct sq_env *env, struct node *node);
void pb_send_message(struct sq_env *env, sq_node to, const struct message *message);
void pb_ship_all(struct sq_env *env, struct node *node);
void pb_become_primary(struct sq_env *env, struct node *node);
/* A primary that knows that it may have been replaced. */
bool pb_is_fenced(struct sq_env *env, const struct node *node);
/* Takes the node out of service. */
void pb_give_up(struct sq_env *env, struct node *node, const char *why);
/* To the primary: all that is durable here. */
void pb_acknowledge(struct sq_env *env, const struct node *node);
void pb_worker_main(struct sq_env *env, void *argument);

static inline int64_t number(const struct sq_env *env, enum option option)
{
    return env->options[option].number;
}

static inline sq_time now(struct sq_env *env)
{
    return env->clock->monotonic(env);
}

#endif
