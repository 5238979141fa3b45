/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TLS for the connections of the simulated clients. The protocols and the measurement of traffic
 * see only the plain text. */
#ifndef SQUALL_PROCESS_HOST_NET_TLS_H
#define SQUALL_PROCESS_HOST_NET_TLS_H

#include "sim/process/host/process.h"

struct tls_start {
    const char *server_name; /* unless the options have one; NULL: none */
    /* The plain request that asks the server for TLS, and the one byte with which it agrees. */
    struct sq_buffer request;
    char consent;
};

/* The options that apply to the node's clients. A replica may get those of the load's target. */
const struct spec_program *tls_options(struct sq_env *env);
/* The reason why a client cannot use these options, or NULL. */
const char *tls_refuse(const struct spec_program *options);
/* Begins the handshake on a socket of tcp_open_client. The client may send immediately. */
void tls_begin(struct process *process, uint32_t socket, struct tls_start start);
/* The bytes that the client has sent, and that have not reached the socket yet. */
uint32_t tls_held_bytes(struct process *process, uint32_t socket);
/* The node has ended. */
void tls_release_all(struct process *process);

/* For tcp_client.c. These need a stream with `tls`. */

void tls_send(struct process *process, uint32_t socket, struct sq_buffer data, bool is_part);
/* The client may respond or close its socket before this returns. */
void tls_receive(struct process *process, uint32_t socket, struct sq_buffer data);
/* True if a part of the handshake has now reached the program. */
bool tls_on_timer(struct process *process, uint32_t socket);
/* It also takes a stream without `tls`. */
void tls_release(struct process *process, uint32_t socket);

#endif
