/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The listener's side of the TCP handshake. A SYN creates a socket, but the program sees that
 * socket only after the client's ACK, and only when the accept queue has room. */
#ifndef SQUALL_PROCESS_TCP_ACCEPT_H
#define SQUALL_PROCESS_TCP_ACCEPT_H

#include "sim/process/host/net/tcp_message.h"

void tcp_accept_on_request(struct process *process, sq_node from, const struct message *message);
/* Tries to move a socket with `is_pending` into the accept queue, after a message of its peer. It
 * may free the socket instead. True: the program can see a change. */
bool tcp_accept_on_message(struct process *process, uint32_t socket);
/* The same after a timer, if a retransmission is due. */
bool tcp_accept_on_timer(struct process *process, uint32_t socket);
/* The same for the socket of a simulated client, whose ACK or retransmission arrives now. */
void tcp_accept_client(struct process *process, uint32_t socket);
/* How well the best listener matches a destination; 0: none does. */
uint32_t tcp_accept_match(const struct process *process, struct shm_endpoint to);

#endif
