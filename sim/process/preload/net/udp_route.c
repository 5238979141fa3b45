/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interface and the source address of a datagram. The rules follow Linux's route.c in net/ipv4
 * and net/ipv6. */
#include "sim/process/preload/net/udp.h"

static bool is_group(struct shm_address address)
{
    return shm_address_is_multicast(address) ||
           shm_is_broadcast(&shm->hosts, shm_address_route(address));
}

static enum shm_interface choose_interface(const struct udp_packet *packet)
{
    if (!shm_address_is_multicast(packet->destination) &&
        shm_address_route(packet->destination) != INADDR_BROADCAST) {
        return shm_address_interface(packet->destination);
    }
    if (packet->interface != INTERFACE_NONE) {
        return packet->interface;
    }
    return !shm_address_is_any(packet->source) && packet->source.family == AF_INET
               ? inet_interface_of(packet->source)
               : INTERFACE_ETHERNET;
}

/* Fills in the source and the interface that the address and the options of the socket select. */
static void apply_socket(const struct shm_socket *socket, struct udp_packet *packet)
{
    const struct shm_address bound = socket->inet.own.address;
    const bool is_ipv6 = packet->destination.family == AF_INET6;
    const int32_t *options = socket->options.value;
    if (shm_address_is_any(packet->source) && bound.family == packet->destination.family &&
        !is_group(bound)) {
        packet->source = bound;
    }
    if (packet->interface == INTERFACE_NONE) {
        packet->interface = (enum shm_interface)options[SOCKET_DEVICE];
    }
    if (!shm_address_is_multicast(packet->destination)) {
        return;
    }
    if (shm_address_is_any(packet->source) && !is_ipv6) {
        packet->source = shm_address_from_ipv4(socket->udp.multicast_source);
    }
    if (packet->interface == INTERFACE_NONE) {
        packet->interface = is_ipv6 ? (enum shm_interface)options[SOCKET_IPV6_MULTICAST_INTERFACE]
                                    : socket->udp.multicast_interface;
    }
}

long udp_route(const struct shm_socket *socket, struct udp_packet *packet)
{
    const uint32_t family = packet->destination.family;
    if (family == AF_INET6 && socket->inet.own.address.family == AF_INET &&
        shm_address_is_any(packet->source)) {
        return -EAFNOSUPPORT;
    }
    apply_socket(socket, packet);
    const bool has_source = !shm_address_is_any(packet->source);
    if (has_source && inet_interface_of(packet->source) == INTERFACE_NONE) {
        return -ENETUNREACH;
    }
    if (shm_address_is_any(packet->destination)) {
        packet->destination =
            has_source ? packet->source : inet_address_of(INTERFACE_LOOPBACK, family);
    }
    const bool wants_loopback =
        packet->interface == INTERFACE_LOOPBACK || shm_address_is_loopback(packet->source);
    packet->interface = choose_interface(packet);
    if (!has_source) {
        packet->source = inet_source_for(packet->interface, packet->destination);
    }
    if (wants_loopback && !udp_is_local(packet)) {
        return family == AF_INET ? -EINVAL : -ENETUNREACH;
    }
    const bool is_ipv6_group = family == AF_INET6 && is_group(packet->destination);
    if (is_ipv6_group
            ? packet->interface == INTERFACE_LOOPBACK /* it has no such route */
            : !is_group(packet->destination) && !shm_uses_interface(socket, packet->interface)) {
        return -ENETUNREACH;
    }
    return shm_is_broadcast(&shm->hosts, shm_address_route(packet->destination)) &&
                   socket->options.value[SOCKET_BROADCAST] == 0
               ? -EACCES
               : 0;
}

bool udp_is_local(const struct udp_packet *packet)
{
    return packet->interface == INTERFACE_LOOPBACK ||
           inet_interface_of(packet->destination) != INTERFACE_NONE;
}

uint32_t udp_mtu(const struct udp_packet *packet)
{
    if (!udp_is_local(packet)) {
        return SHM_ETHERNET_MTU;
    }
    return packet->destination.family == AF_INET6 ? SHM_LOOPBACK_MTU : SHM_IP_MAX;
}
