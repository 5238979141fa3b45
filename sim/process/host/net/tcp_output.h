/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The send buffer of a connection between programs. It turns writes into messages, as far as the
 * peer's window, the congestion window and Nagle's algorithm allow. A function that returns true
 * has made the socket writable. */
#ifndef SQUALL_PROCESS_TCP_OUTPUT_H
#define SQUALL_PROCESS_TCP_OUTPUT_H

#include "sim/process/host/net/tcp_message.h"

#define TCP_PEER_SEGMENT_BYTES 536 /* a receiver's first estimate of the segment size */

/* The handshake is complete, and took this long. */
void tcp_output_begin(struct process *process, uint32_t socket, int64_t round_trip_ns);
void tcp_output_write(struct process *process, struct shm_record_send send, struct sq_buffer data);
/* Sends a FIN after the buffered data. */
void tcp_output_end(struct process *process, uint32_t socket);
/* Leaves the buffered data to the network, which delivers it without the socket. */
void tcp_output_flush(struct process *process, uint32_t socket);
/* Frees the buffer. No message to this node may still refer to it. */
void tcp_output_release(struct process *process, uint32_t socket);

/* Takes the acknowledgement and the window from a numbered message of the peer. */
bool tcp_output_receive(struct process *process, uint32_t socket, const struct message *message);
/* Sends what time or acknowledgements have released. */
bool tcp_output_resume(struct process *process, uint32_t socket);
/* Applies SO_SNDBUF, and updates the counts for SIOCOUTQ. */
void tcp_output_update(struct process *process, uint32_t socket);

/* These also serve connections with simulated clients. */
void tcp_output_append(struct process *process, struct tcp_output *out, struct sq_buffer data);
/* `arrived` has grown at this time. The peer acknowledges the data, now or after a delay. */
void tcp_output_on_arrival(struct tcp_output *out, int64_t at_ns);
/* If that delay has passed, the data is acknowledged, and the peer is no longer interactive. */
void tcp_output_expire_delay(struct tcp_output *out, int64_t now_ns);

#endif
