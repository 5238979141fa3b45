/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Raw IP sockets and ICMP sockets (socket_raw.c), and packet sockets (socket_packet.c). They share
 * their queues and routes with UDP. Functions return a result or -errno. */
#ifndef SQUALL_PRELOAD_RAW_H
#define SQUALL_PRELOAD_RAW_H

#include "sim/process/preload/net/udp.h"
#include "sim/process/shm/shm_raw.h"

/* Check the protocol of a new socket, and the privilege that it needs. */
long raw_check(uint32_t family, uint32_t type, uint32_t protocol);
long packet_check(uint32_t protocol);
/* Gives a new raw or packet socket its protocol. */
void raw_init(struct shm_socket *socket, uint32_t protocol);

/* The port of an ICMP socket is the identifier of its echo requests. */
long raw_bind(struct shm_socket *socket, const struct socket_address *address);
/* Gives an ICMP socket a free port. False: there is none. */
bool raw_choose_port(struct shm_socket *socket);
/* Sends the data of a call in a routed packet. */
long raw_send(struct shm_socket *socket, const struct socket_call *call,
              const struct udp_packet *packet);

/* The options that only these sockets have. FD_UNHANDLED: it is another option. */
long raw_set_option(struct shm_socket *socket, int level, int name, struct iovec value);
/* Returns the size of the value, which is at most that of `blocked_types`. */
long raw_get_option(struct shm_socket *socket, int level, int name, void *value);

/* Writes the sender of a received frame. */
void packet_write_sender(const struct shm_udp_entry *entry, struct socket_address *address);

#endif
