/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the files of UDP share: socket_udp.c sends and receives, udp_route.c selects interfaces and
 * has the options for that, and udp_control.c handles ancillary data. Functions return a result or
 * -errno. IPv4 addresses are in host order. */
#ifndef SQUALL_PRELOAD_UDP_H
#define SQUALL_PRELOAD_UDP_H

#include "sim/process/preload/net/socket.h"
#include "sim/process/shm/shm_udp.h"

/* Empties the error queue. */
void udp_discard_errors(struct shm_socket *socket);

/* The interface that has an address; INTERFACE_NONE: it is not an address of this node. */
enum shm_interface udp_interface_of(uint32_t address);
uint32_t udp_address_of(enum shm_interface interface);
/* Completes the source, the destination and the interface of a datagram. The caller sets those
 * that the program has chosen. Any address has a route, because eth0 has the default route. */
long udp_route(const struct shm_socket *socket, struct shm_datagram *header);
/* The largest IP packet that a routed datagram can be without fragmentation. */
uint32_t udp_mtu(const struct shm_datagram *header);

/* True if the following two functions handle this option of the socket. */
bool udp_has_option(const struct shm_socket *socket, int level, int name);
long udp_set_option(struct shm_socket *socket, int level, int name, struct iovec value);
/* Returns the size of the value. */
long udp_get_option(const struct shm_socket *socket, int name, int *value);

/* Applies the ancillary data of a send to the header. */
long udp_read_control(const struct socket_call *call, struct shm_datagram *header);
/* Writes the ancillary data that the socket's options request for a received entry. */
void udp_write_control(const struct shm_socket *socket, struct socket_call *call,
                       const struct shm_udp_entry *entry);

#endif
