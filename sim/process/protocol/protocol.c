/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects the client protocol and applies the defaults for callbacks that it omits. */
#include "sim/process/protocol/protocol.h"

#include "sim/host/program/dns_zone.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>

static const struct protocol_ops *const protocols[] = {
#define PROTOCOL(id, name, ...) &protocol_##name,
#include "sim/spec/protocols.def"

};

const struct protocol_ops *protocol_of(const struct sq_env *env)
{
    return protocols[program_options(env)->protocol];
}

const char *protocol_refuse(const struct spec_program *options)
{
    const struct protocol_ops *protocol = protocols[options->protocol];
    if (options->initial_copies > 0 && protocol->prepare == NULL) {
        return "'initialCopies' needs `protocol: client`";
    }
    if (options->on_timeout == SPEC_ON_TIMEOUT_CANCEL && protocol != &protocol_postgres) {
        return "onTimeout: only `protocol: postgres` can cancel; write 'close' or 'wait'";
    }
    if (options->on_timeout == SPEC_ON_TIMEOUT_WAIT && protocol->closed == nullptr) {
        return "'onTimeout' needs the protocol http, postgres, redis or etcd";
    }
    return protocol->refuse != NULL ? protocol->refuse(options) : NULL;
}

void protocol_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    const bool is_for_settings = peer_is_settings_read(env, request->reply_to);
    if (is_for_settings && process->protocol->read_settings != NULL) {
        process->protocol->read_settings(process, request->reply_to);
    } else if (!is_for_settings && process->protocol->request != NULL) {
        process->protocol->request(process, request);
    } else {
        env->call->reply(env, request->reply_to, SQ_E_NOT_SUPPORTED, SQ_NODE_NONE, NULL, 0);
    }
}

void protocol_reply_settings(struct process *process, struct sq_reply_to reply_to,
                             const struct peer_settings *settings)
{
    process->env->call->reply(process->env, reply_to, settings != NULL ? SQ_OK : SQ_E_ABORT,
                              SQ_NODE_NONE, settings, settings != NULL ? sizeof(*settings) : 0);
}

void protocol_signal(struct process *process, int64_t value)
{
    const struct protocol_ops *protocol =
        process->protocol->signal != NULL ? process->protocol : protocols[0];
    protocol->signal(process, value);
}

void protocol_console_received(struct process *process, const void *data, size_t size)
{
    const struct protocol_ops *protocol = process->protocol;
    SHM_ASSERT(protocol->transport == TRANSPORT_STDIO);
    if (protocol->receive != NULL) {
        const size_t used = protocol->receive(process, NULL, data, size);
        SHM_ASSERT(used == size);
    }
}

bool protocol_reads_any(struct sq_env *env, struct sq_reply_to reply_to)
{
    return program_options(env)->reads == SPEC_READS_ANY || peer_is_replica_read(env, reply_to) ||
           peer_is_settings_read(env, reply_to);
}

/* The node that has this name or address now, or SQ_NODE_NONE. */
static sq_node resolve(struct sq_env *env, const char *name)
{
    struct in_addr ipv4;
    struct in6_addr ipv6;
    const bool is_ipv4 = inet_pton(AF_INET, name, &ipv4) == 1;
    if (!is_ipv4 && inet_pton(AF_INET6, name, &ipv6) != 1) {
        return dns_zone_find_node(env, name);
    }
    const uint32_t address =
        is_ipv4 ? ntohl(ipv4.s_addr) : shm_address_route(shm_address_from_in6(&ipv6));
    return dns_zone_find_address(env, address);
}

sq_node protocol_find_member(struct sq_env *env, const char *host, size_t size)
{
    char name[NI_MAXHOST];
    if (size >= sizeof(name)) {
        return SQ_NODE_NONE;
    }
    (void)snprintf(name, sizeof(name), "%.*s", (int)size, host);
    const sq_node node = resolve(env, size > 0 ? name : env->name);
    return node - env->group_first < env->group_size ? node : SQ_NODE_NONE;
}
