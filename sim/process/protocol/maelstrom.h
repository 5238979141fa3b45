/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Declarations that the files of the Maelstrom protocol share. */
#ifndef SQUALL_PROCESS_PROTOCOL_MAELSTROM_H
#define SQUALL_PROCESS_PROTOCOL_MAELSTROM_H

#include "sim/process/protocol/protocol.h"

/* In the order of the option `workload`. */
enum workload { LIN_KV, TXN, BROADCAST, G_SET, G_COUNTER, UNIQUE_IDS, KAFKA, ECHO };

struct maelstrom {
    struct log *logs; /* kafka: one for each key */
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
const char *maelstrom_reply_mismatch(enum workload workload, bool reads_lists, const char *request,
                                     const char *reply);

struct record {
    uint64_t offset;
    uint64_t value;
};

struct records {
    struct record *items; /* from env->mem */
    size_t count;
    size_t capacity;
};

/* One read of a log, which takes one or more `poll` messages. */
struct log_read {
    uint64_t first_position; /* of records.items[0] */
    uint64_t first_offset;   /* of the first message */
    uint64_t next_offset;    /* of the next message */
    struct records records;
};

/* Remembers the offset from a `send_ok`. Returns true if it is also the record's position. */
bool maelstrom_log_sent(struct process *process, const struct sq_step *step, uint64_t offset);
struct log_read maelstrom_log_begin(struct process *process, const struct sq_step *step);
/* Adds the records of a valid `poll_ok`. Returns true if the read needs another message. */
bool maelstrom_log_polled(struct process *process, const struct sq_step *step,
                          struct log_read *read, const char *reply);

/* Calls maelstrom_greet as soon as the store behind the services responds. */
void maelstrom_services_await(struct sq_env *env);
/* Handles a message to a service. False: its destination is not an available service. */
bool maelstrom_services_request(struct process *process, const char *line);

#endif
