/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interface between the model and its client protocols. A protocol turns the requests of the
 * simulated clients into bytes for the program, and the program's output into replies. It
 * defines a struct protocol_ops, and has rows in protocols.def.
 *
 * A crash abandons the node in the middle of a call. A protocol therefore allocates from env->mem,
 * which the crash frees. */
#ifndef SQUALL_PROCESS_PROTOCOL_PROTOCOL_H
#define SQUALL_PROCESS_PROTOCOL_PROTOCOL_H

#include "sim/host/program/peer.h"
#include "sim/process/host/process.h"

enum protocol_transport {
    TRANSPORT_TCP,   /* connections to the option `port` */
    TRANSPORT_STDIO, /* standard input and output, as the socket CONSOLE */
};

/* Any callback may be NULL. The model runs the program after start, request, deliver and signal.
 * After timer, or in a callback of its own, the protocol calls run_until_idle itself. */
struct protocol_ops {
    const char *name;
    enum protocol_transport transport;
    bool spawns_command; /* the node has no main program; the protocol starts `command` itself */
    /* The reason why the options are invalid, or NULL. */
    const char *(*refuse)(const struct spec_program *options);
    /* The program is launched and has not run yet. May set process->protocol_state. */
    void (*start)(struct process *process);
    /* Called repeatedly before time 0, until it returns true. Then the node is ready. */
    bool (*prepare)(struct process *process);
    /* A client request, to be replied to now or later. NULL: every request is unsupported. */
    void (*request)(struct process *process, const struct sq_request *request);
    /* Asks the server for its settings, and calls protocol_reply_settings now or later. */
    void (*read_settings)(struct process *process, struct sq_reply_to reply_to);
    /* A message from another node. NULL: messages between nodes are TCP segments (host/tcp.c). */
    void (*deliver)(struct process *process, const void *data, size_t size);
    /* Output of the program. Returns the number of bytes consumed. For TCP, a NUL follows the data,
     * and the rest is passed again when more arrives. For the console, `connection` is NULL and all
     * bytes must be consumed. NULL: the output is discarded. */
    size_t (*receive)(struct process *process, struct connection *connection, const char *data,
                      size_t size);
    /* connection_for_session or connection_for_signals has connected. */
    void (*opened)(struct process *process, struct connection *connection);
    /* The program closed the connection. Its pending requests have already failed. */
    void (*closed)(struct process *process, struct connection *connection);
    /* The time of connection_await has come, and the connection is still open. */
    void (*expired)(struct process *process, struct connection *connection);
    /* A timer of the protocol expired. Its tag must differ from the TIMER_ constants. */
    void (*timer)(struct process *process, uint64_t tag);
    /* A signal from the scenario. NULL: the first protocol of protocols.def handles it. */
    void (*signal)(struct process *process, int64_t value);
    /* A line of the program's log, which may show its role (roles_suggest). */
    void (*read_log)(struct process *process, const char *line);
};

#define PROTOCOL(id, name, ...) extern const struct protocol_ops protocol_##name;
#include "sim/spec/protocols.def"

/* ---------------------------------------------------------------------------------- protocol.c */

/* The protocol that the option `protocol` selects. */
const struct protocol_ops *protocol_of(const struct sq_env *env);
/* The node of this group that has the name or address in a redirection, or SQ_NODE_NONE. An empty
 * host stands for this node. */
sq_node protocol_find_member(struct sq_env *env, const char *host, size_t size);
/* The reason why a protocol cannot use these options, or NULL. */
const char *protocol_refuse(const struct spec_program *options);
/* True if a replica may answer this read from its own copy. */
bool protocol_reads_any(struct sq_env *env, struct sq_reply_to reply_to);

/* Passes a request of a client, or of squall itself, to the node's protocol. */
void protocol_request(struct process *process, const struct sq_request *request);
/* `settings` is NULL if the server does not tell them. */
void protocol_reply_settings(struct process *process, struct sq_reply_to reply_to,
                             const struct peer_settings *settings);
void protocol_signal(struct process *process, int64_t value);
/* The program wrote to standard output. The transport must be TRANSPORT_STDIO. */
void protocol_console_received(struct process *process, const void *data, size_t size);

/* ------------------------------------------------------------------------------- connections.c */

/* A command that awaits its response. A protocol may make it the first member of a larger struct.
 */
struct pending {
    struct pending *next;
    struct sq_reply_to reply_to;
    bool owes_reply; /* the request fails with SQ_E_CRASH if the connection closes first */
};

/* A TCP connection from the simulated clients to the program. It reconnects on the next use after a
 * close. */
struct connection {
    const struct protocol_ops *protocol;
    uint32_t socket;          /* SHM_SOCKETS: not connected */
    bool was_reset;           /* the program ended it last with a reset, and not with a FIN */
    int64_t closed_ns;        /* kernel_now at that end */
    sq_time due;              /* of connection_await; 0: no caller waits */
    uint32_t response_bytes;  /* received since the last reply to a caller */
    struct idle_socket *idle; /* belongs to idle_pool.c */
    struct pending *first;    /* oldest first */
    struct pending *last;
    char *data; /* received and not consumed */
    size_t size;
    size_t capacity;
    void *state; /* owned by the protocol; NULL at first, and kept across reconnects */
};

/* The port on which the program serves clients. */
uint32_t connection_port(const struct process *process);
/* The same for any node of the group. The nodes of a cluster can differ. */
uint32_t connection_port_of(const struct process *process, sq_node node);
/* Connects to a port of the program. False: nothing listens, or the node has no free socket. */
bool connection_open(struct process *process, struct connection *connection, uint32_t port,
                     struct shm_address source);
/* A caller waits for a response on the connection until this monotonic time. Then the protocol's
 * `expired` runs, unless `due` has changed, or the option `onTimeout` is `wait`. */
void connection_await(struct process *process, struct connection *connection, sq_time deadline);
/* Handles TIMER_TIMEOUT. */
void connection_on_timer(struct process *process);
/* Closes the connection from the client's side, and forgets its pending commands. */
void connection_abandon(struct process *process, struct connection *connection);
/* Return the connection of a client session, or the one reserved for signals, and connect it if
 * necessary. NULL: nothing listens on the port, or the node has no free socket. */
struct connection *connection_for_session(struct process *process,
                                          const struct protocol_ops *protocol, uint64_t session);
struct connection *connection_for_signals(struct process *process,
                                          const struct protocol_ops *protocol);
/* True if a close at this time has crossed the request that the node is handling. The program's log
 * then explains the loss. */
bool connection_loses_request(struct process *process, int64_t closed_ns);
/* The same for the latest close of the session's connection. */
bool connection_loses_session_request(struct process *process, uint64_t session);
/* Free bytes in the receive buffer of the program. The connection must be connected. */
uint32_t connection_room(struct process *process, const struct connection *connection);
/* Sends all of the data, or nothing if it exceeds connection_room. */
bool connection_send(struct process *process, struct connection *connection, const void *data,
                     size_t size);
/* Records that squall rejects a request, because its connections are busy or full. */
void connection_note_busy(struct process *process, struct sq_reply_to reply_to);
/* The value of a key of the option `credentials`, or `fallback` if it is absent or empty. */
const char *connection_credential(const struct process *process, const char *key,
                                  const char *fallback);
/* Copies the start of the bytes as a printable string. */
void connection_show(struct sq_buffer bytes, char *shown, size_t room);
/* As first_reply_on_foreign. If `sign` is NULL, it quotes the reply. */
void connection_on_foreign_reply(struct process *process, const char *violation,
                                 struct sq_buffer reply, const char *sign);
/* Records that the server does not accept the credentials, or denies a command. */
void connection_note_rejection(struct process *process, const char *cause);
/* Appends to the queue, which takes ownership. `pending` must come from env->mem. */
void connection_push(struct connection *connection, struct pending *pending);
/* Removes the oldest entry, which the caller frees. The queue must not be empty. */
struct pending *connection_pop(struct connection *connection);
/* The hooks for when the program writes to the connection or closes it. */
void connection_received(struct process *process, struct connection *connection, const void *data,
                         size_t size);
void connection_closed(struct process *process, struct connection *connection, bool is_reset);
void connection_failed(struct process *process, struct connection *connection,
                       enum client_failure failure);

#endif
