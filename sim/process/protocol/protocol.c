/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects the client protocol and applies the defaults for callbacks that it omits. */
#include "sim/process/protocol/protocol.h"

static const struct protocol_ops *const protocols[] = {
#define PROTOCOL(name) &protocol_##name,
#include "sim/process/protocol/protocols.def"
};

static const struct protocol_ops *selected_by(const struct sq_value *values)
{
    const uint64_t index = (uint64_t)values[OPTION_PROTOCOL].number;
    SHM_ASSERT(index < sizeof(protocols) / sizeof(protocols[0]));
    return protocols[index];
}

const struct protocol_ops *protocol_of(const struct sq_env *env)
{
    return selected_by(env->options);
}

const char *protocol_refuse(const struct sq_value *values)
{
    const struct protocol_ops *protocol = selected_by(values);
    if (values[OPTION_INITIAL_COPIES].number > 0 && protocol->prepare == NULL) {
        return "'initialCopies' needs `protocol: client`";
    }
    return protocol->refuse != NULL ? protocol->refuse(values) : NULL;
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
