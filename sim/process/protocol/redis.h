/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol redis. A request becomes one or more commands on a client connection,
 * and responses arrive in order. Key 7 is `k7`, and its list is `l7`. Steps that must be atomic
 * run as one Lua script. With the option `wait`, WAIT follows each write. If too few replicas
 * acknowledge in time, the outcome is unknown: the write is applied, but may be lost.
 *
 * Redis has no read command that only replicas reject. With `reads: primary`, ROLE therefore
 * precedes a read in the same write to the socket, and a replica's response is discarded. A GET
 * omits ROLE while the node is known to be a primary (struct role_cache). */
#ifndef SQUALL_PROCESS_PROTOCOL_REDIS_H
#define SQUALL_PROCESS_PROTOCOL_REDIS_H

#include "sim/process/protocol/protocol.h"

enum expected {
    EXPECT_VALUE, /* a bulk string or nil */
    EXPECT_DONE,
    EXPECT_STEP_DONE,
    EXPECT_ROLE,
    EXPECT_COPIES, /* the replica count from WAIT */
    EXPECT_STEPS,  /* the script's results, in the format of squall.h */
    EXPECT_PLACE,  /* the length of a list */
    EXPECT_SUM,
    EXPECT_ITEMS,
    EXPECT_ITEM,
    EXPECT_WORDS, /* the response to a `tell`, which is only logged */
};

/* A command that awaits its response. */
struct awaited {
    struct pending pending;
    enum expected expected;
    bool is_followed;    /* the next command, a WAIT or a read, completes the request */
    uint32_t steps;      /* EXPECT_STEPS */
    const char *command; /* EXPECT_WORDS: the command from the option `tell` */
    uint64_t epoch;      /* in which a ROLE, or a GET without ROLE, was sent; otherwise 0 */
    uint64_t key;        /* EXPECT_VALUE */
};

/* Data commands do not change the role of a node. Anything else that happens on the node may, and
 * starts a new epoch: a timer, a disk response, a signal, data from a peer or a new connection.
 * The response to ROLE is valid for the epoch in which ROLE was sent. If the epoch ends before a
 * GET without ROLE has its response, that response is discarded and the read is repeated. */
struct role_cache {
    uint64_t epoch;
    uint64_t primary_epoch; /* the latest in which the node was a primary; 0: none */
    uint64_t activity;      /* tcp_activity when the epoch began */
    uint32_t turns;         /* process->turns after the latest request or the start of the epoch */
    bool is_serving;        /* the program is running because of a request */
};

/* The destination of the commands of one request. */
struct writing {
    struct process *process;
    struct connection *connection;
    struct sq_reply_to reply_to;
};

static inline struct role_cache *redis_role_cache_of(const struct process *process)
{
    return process->protocol_state;
}

/* For struct protocol_ops. */
void redis_start(struct process *process);
void redis_request(struct process *process, const struct sq_request *request);
void redis_tell(struct process *process, int64_t which);

/* Starts a new epoch if the role may have changed, and returns the current one. */
uint64_t redis_current_epoch(const struct process *process);
/* False: the connection has no room for the command. */
bool redis_send_get(const struct writing *writing, uint64_t key);

#endif
