/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declarations that the files of the Maelstrom protocol share. */
#ifndef SQUALL_MODELS_PROCESS_PROTOCOL_MAELSTROM_H
#define SQUALL_MODELS_PROCESS_PROTOCOL_MAELSTROM_H

#include "protocol.h"

struct maelstrom {
    struct asked *first;
    uint64_t ids;
    char *line; /* the incomplete line of standard output */
    size_t size;
    size_t room;
    uint32_t services_asked; /* requests sent to the store */
    bool is_ready;           /* the node has replied to `init` and any `topology` */
};

static inline struct maelstrom *maelstrom_of(const struct process *process)
{
    return process->protocol_state;
}

/* Sends the `init` message. */
void maelstrom_greet(struct process *process);
/* Delivers a message from another node or from a service. */
void maelstrom_deliver(struct process *process, const void *data, size_t size);

/* Compares the bodies of a request and of a reply that is not an error. Returns NULL if they match,
 * else the difference. The text is valid until the next call. */
const char *maelstrom_reply_mismatch(const char *request, const char *reply);

/* Calls maelstrom_greet as soon as the store behind the services responds. */
void maelstrom_services_await(struct sq_env *env);
/* Handles a message to a service. False: its destination is not an available service. */
bool maelstrom_services_request(struct process *process, const char *line);

#endif
