/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the files of UDP share: socket_udp.c sends and receives, udp_route.c selects interfaces,
 * udp_options.c has the multicast options, and udp_control.c handles ancillary data. Functions
 * return a result or -errno. */
#ifndef SQUALL_PRELOAD_UDP_H
#define SQUALL_PRELOAD_UDP_H

#include "sim/process/preload/net/socket.h"
#include "sim/process/shm/shm_udp.h"

/* The IP header of a datagram that a socket sends. The destination determines its family. */
struct udp_packet {
    struct shm_address source; /* a wildcard: it is not chosen yet */
    struct shm_address destination;
    enum shm_interface interface;
    uint8_t hops;          /* IPv4's TTL */
    uint8_t traffic_class; /* IPv4's TOS */
    bool may_fragment;
};

/* The methods that packet sockets share with UDP. */
long datagram_listen(struct shm_socket *socket);
long datagram_receive(struct shm_socket *socket, struct socket_call *call);
uint32_t datagram_poll(const struct shm_socket *socket);
long datagram_queued(const struct shm_socket *socket, bool is_output);
void datagram_close(struct shm_socket *socket);

/* Copies the addresses and the other fields of a routed packet to an entry. */
void udp_write_header(const struct udp_packet *packet, struct shm_udp_entry *entry);
/* Sends a packet whose payload is in shm->net.datagram, behind room for its header. */
void udp_transmit(const struct shm_socket *socket, const struct udp_packet *packet,
                  const struct shm_udp_entry *entry);
/* Empties the error queue. */
void udp_discard_errors(struct shm_socket *socket);

/* Completes the source, the destination and the interface of a packet. The caller sets those that
 * the program has chosen. Any address has a route, because eth0 has the default routes. */
long udp_route(const struct shm_socket *socket, struct udp_packet *packet);
/* True if a routed packet does not leave the node. */
bool udp_is_local(const struct udp_packet *packet);
/* The largest size that a routed packet can have without fragmentation. */
uint32_t udp_mtu(const struct udp_packet *packet);

/* True if the following two functions handle this option. */
bool udp_has_option(int level, int name);
long udp_set_option(struct shm_socket *socket, int level, int name, struct iovec value);
/* Returns the size of the value. */
long udp_get_option(const struct shm_socket *socket, int level, int name, int *value);

/* Applies the ancillary data of a send to the packet. */
long udp_read_control(const struct shm_socket *socket, const struct socket_call *call,
                      struct udp_packet *packet);
/* Writes the ancillary data that the socket's options request for a received entry. */
void udp_write_control(const struct shm_socket *socket, struct socket_call *call,
                       const struct shm_udp_entry *entry);

#endif
