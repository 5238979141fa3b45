/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the redirections of Redis Cluster into replies (sim/host/program/redis_wire.h). A server
 * rejects a command with MOVED or ASK before it executes it, so every such reply is a definite
 * failure.
 *
 * After MOVED, cluster clients fetch the whole slot map. The reply therefore waits for CLUSTER
 * SLOTS on the same server. That command uses the connection for signals, where no WAIT blocks it.
 */
#include "sim/host/server_reply.h"
#include "sim/process/protocol/redis.h"

#include <stdio.h>
#include <stdlib.h>

/* The node of this group whose server listens there, or SQ_NODE_NONE. */
static sq_node find_node(const struct process *process, const char *host, size_t size, int64_t port)
{
    const sq_node node = protocol_find_member(process->env, host, size);
    return node != SQ_NODE_NONE && port == connection_port_of(process, node) ? node : SQ_NODE_NONE;
}

/* Parses "MOVED SLOT HOST:PORT". An IPv6 address has no brackets. */
static sq_node find_target(const struct process *process, const struct resp_value *error)
{
    const char *space = memrchr(error->text, ' ', error->size);
    const char *colon = memrchr(error->text, ':', error->size);
    SHM_ASSERT(space != NULL);
    return colon == NULL || colon < space
               ? SQ_NODE_NONE
               : find_node(process, space + 1, (size_t)(colon - space - 1),
                           strtoll(colon + 1, NULL, 10));
}

static void note_unknown_target(struct sq_env *env, const struct resp_value *error, bool is_ask)
{
    char text[256];
    const int size = (int)(error->size < 120 ? error->size : 120);
    const char *code = is_ask ? "ASK" : "MOVED";
    snprintf(text, sizeof(text),
             "the server replied `%.*s`, but no node of its group serves clients at that address "
             "and port",
             size, error->text);
    env->trace->note(env, SQ_NOTE_SERVER_ERROR, code, text);
    server_reply_note(env, code, "%.*s", size, error->text);
}

bool redis_is_redirection(const struct resp_value *value)
{
    return resp_is_error(value, "MOVED") || resp_is_error(value, "ASK");
}

void redis_redirect(struct process *process, struct sq_reply_to reply_to,
                    const struct resp_value *error)
{
    struct sq_env *env = process->env;
    const struct redis_redirection redirection = {.is_ask = resp_is_error(error, "ASK")};
    const sq_node target = find_target(process, error);
    const bool knew_cluster = redis_state_of(process)->is_cluster;
    redis_state_of(process)->is_cluster = true;
    if (peer_is_replica_read(env, reply_to)) { /* the first read had no READONLY, and is repeated */
        env->call->reply(env, reply_to, knew_cluster ? SQ_E_NOT_LEADER : SQ_E_UNAVAILABLE,
                         SQ_NODE_NONE, &redirection, sizeof(redirection));
    } else if (target == SQ_NODE_NONE) {
        note_unknown_target(env, error, redirection.is_ask);
        env->call->reply(env, reply_to, SQ_E_UNAVAILABLE, SQ_NODE_NONE, NULL, 0);
    } else if (redirection.is_ask || !redis_send_slots_query(process, reply_to, target)) {
        env->call->reply(env, reply_to, SQ_E_NOT_LEADER, target, &redirection, sizeof(redirection));
    }
}

/* ------------------------------------------------------------------------------- CLUSTER SLOTS */

struct slots_reply {
    char *data; /* struct redis_redirection, then the ranges */
    size_t size;
};

static bool is_slot(const struct resp_value *value)
{
    return value->kind == ':' && value->number >= 0 && value->number < REDIS_SLOTS;
}

/* An entry is [FIRST, LAST, PRIMARY, REPLICA...], and a server is [HOST, PORT, ...]. */
static void add_ranges(const struct process *process, const struct resp_value *entry,
                       struct slots_reply *reply)
{
    struct sq_env *env = process->env;
    const struct resp_value first = resp_first_of(entry);
    const struct resp_value last = resp_next_of(entry, &first);
    const int64_t servers = redis_reads_any(process) ? entry->number - 2 : 1;
    struct resp_value server = last;
    for (int64_t i = 0; i < servers && is_slot(&first) && is_slot(&last); i++) {
        server = resp_next_of(entry, &server);
        if (server.kind != '*' || server.number < 2) {
            return;
        }
        const struct resp_value host = resp_first_of(&server);
        const struct resp_value port = resp_next_of(&server, &host);
        const struct redis_range range = {
            .first = (uint16_t)first.number,
            .last = (uint16_t)last.number,
            .is_replica = i > 0,
            .node = find_node(process, host.text, host.number < 0 ? 0 : host.size, port.number)};
        if (range.node != SQ_NODE_NONE) {
            reply->data = env->mem->realloc(env, reply->data, reply->size + sizeof(range));
            memcpy(reply->data + reply->size, &range, sizeof(range));
            reply->size += sizeof(range);
        }
    }
}

void redis_receive_slots(struct process *process, const struct awaited *awaited,
                         const struct resp_value *slots)
{
    struct sq_env *env = process->env;
    const struct redis_redirection moved = {.is_ask = false};
    struct slots_reply reply = {env->mem->alloc(env, sizeof(moved)), sizeof(moved)};
    struct resp_value entry = {.kind = 0};
    memcpy(reply.data, &moved, sizeof(moved));
    for (int64_t i = 0; slots->kind == '*' && i < slots->number; i++) {
        entry = i == 0 ? resp_first_of(slots) : resp_next_of(slots, &entry);
        if (entry.kind == '*' && entry.number >= 3) {
            add_ranges(process, &entry, &reply);
        }
    }
    env->call->reply(env, awaited->pending.reply_to, SQ_E_NOT_LEADER, awaited->target, reply.data,
                     reply.size);
    env->mem->free(env, reply.data);
}
