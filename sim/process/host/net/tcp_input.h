/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The receive buffer of a connection between programs, and the window that it offers the peer. */
#ifndef SQUALL_PROCESS_TCP_INPUT_H
#define SQUALL_PROCESS_TCP_INPUT_H

#include "sim/process/host/net/tcp_message.h"

/* Returns the window for a message of the handshake. */
uint32_t tcp_input_begin(struct process *process, uint32_t socket);
/* Appends the data of a message to the socket's queue, or withholds it. */
void tcp_input_receive(struct process *process, uint32_t socket, const struct message *message,
                       struct sq_buffer data);
/* The program has read this many bytes, or has changed SO_RCVBUF. */
void tcp_input_update(struct process *process, struct shm_record_taken taken);
/* Admits withheld data whose window update is acknowledged. If the sender has given that up, the
 * connection may fail. True: the program can see a change. */
bool tcp_input_resume(struct process *process, uint32_t socket);
/* A MESSAGE_IS_ORPHAN has arrived. */
void tcp_input_orphan(struct process *process, uint32_t socket);
/* TCP_QUICKACK: acknowledges the received data, and stops delaying acknowledgements. */
void tcp_input_hurry(struct process *process, uint32_t socket);
/* The connection has failed. Data beyond the window is discarded, and so is a FIN after it. */
void tcp_input_abort(struct process *process, uint32_t socket);
/* The peer's FIN has arrived. The program sees it after all data. */
void tcp_input_end(struct process *process, uint32_t socket);
/* Frees the withheld data. */
void tcp_input_release(struct process *process, uint32_t socket);

#endif
