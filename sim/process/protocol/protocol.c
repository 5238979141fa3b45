/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects the client protocol and applies the defaults for callbacks that it omits. */
#include "sim/process/protocol/protocol.h"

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
    return protocol->refuse != NULL ? protocol->refuse(options) : NULL;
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
    return program_options(env)->reads == SPEC_READS_ANY || peer_is_replica_read(env, reply_to);
}
