/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of a connection with a simulated client. tcp.h has the client's side. */
#ifndef SQUALL_PROCESS_TCP_CLIENT_H
#define SQUALL_PROCESS_TCP_CLIENT_H

#include "sim/process/host/net/tcp.h"

void tcp_client_write(struct process *process, struct shm_record_send send, struct sq_buffer data);
/* Passes on the data that Nagle's algorithm holds, if there is any. */
void tcp_client_release(struct process *process, uint32_t socket);
/* True if such data, or the end of the handshake, is due. A timer cannot call the client, so
 * tcp_client_release_due follows. */
bool tcp_client_on_timer(struct process *process, uint32_t socket);
void tcp_client_release_due(struct process *process);
/* Bytes of the client reach the program. They end this many requests. */
void tcp_client_put(struct process *process, uint32_t socket, struct sq_buffer data,
                    uint32_t requests);

#endif
