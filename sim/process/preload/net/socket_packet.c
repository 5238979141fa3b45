/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Packet sockets (packet(7)), as far as programs need them to announce and probe addresses. They
 * send ARP frames on eth0, and receive those of other programs and the replies to their own. The
 * socket's port holds its Ethernet protocol. */
#include "sim/process/preload/net/raw.h"

#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netpacket/packet.h>

#include <linux/capability.h>

static const uint8_t ARP_FORMAT[] = {0, ARPHRD_ETHER, ETHERTYPE_IP >> 8, 0, SHM_HARDWARE_SIZE, 4};

/* No frame of the other protocols ever arrives, so a socket may ask for them. */
static long check_protocol(uint16_t protocol)
{
    return protocol == ETH_P_ALL || protocol == ETH_P_IP || protocol == ETH_P_IPV6
               ? outbox_refuse(REFUSAL_UNSUPPORTED, "a packet socket for IP", EPROTONOSUPPORT)
               : 0;
}

long packet_check(uint32_t protocol)
{
    return socket_can(CAP_NET_RAW) ? check_protocol(ntohs((uint16_t)protocol)) : -EPERM;
}

static long read_link(const struct socket_address *address, struct sockaddr_ll *link)
{
    memcpy(link, &address->storage, sizeof(*link));
    return address->size < sizeof(*link) ? -EINVAL : 0;
}

static void write_link(const struct sockaddr_ll *link, struct socket_address *address)
{
    memcpy(&address->storage, link, sizeof(*link));
    address->size = (socklen_t)offsetof(struct sockaddr_ll, sll_addr) + link->sll_halen;
}

static long bind_packet(struct shm_socket *socket, const struct socket_address *address)
{
    struct sockaddr_ll link;
    if (read_link(address, &link) != 0 || link.sll_family != AF_PACKET) {
        return -EINVAL;
    }
    const long error = (uint32_t)link.sll_ifindex > INTERFACE_ETHERNET
                           ? -ENODEV
                           : check_protocol(ntohs(link.sll_protocol));
    if (error == 0) {
        socket->options.value[SOCKET_DEVICE] = link.sll_ifindex;
        socket->inet.own.port =
            link.sll_protocol != 0 ? ntohs(link.sll_protocol) : socket->inet.own.port;
    }
    return error;
}

static long connect_packet(struct shm_socket *, const struct socket_address *, int64_t)
{
    return -EOPNOTSUPP;
}

static long shutdown_packet(struct shm_socket *, int)
{
    return -EOPNOTSUPP;
}

static long name_packet(const struct shm_socket *socket, bool of_peer,
                        struct socket_address *address)
{
    struct sockaddr_ll link = {.sll_family = AF_PACKET,
                               .sll_protocol = htons(socket->inet.own.port),
                               .sll_ifindex = socket->options.value[SOCKET_DEVICE]};
    if (link.sll_ifindex != INTERFACE_NONE) {
        link.sll_hatype = link.sll_ifindex == INTERFACE_ETHERNET ? ARPHRD_ETHER : ARPHRD_LOOPBACK;
        link.sll_halen = SHM_HARDWARE_SIZE;
    }
    if (link.sll_ifindex == INTERFACE_ETHERNET) {
        shm_raw_hardware_of(shm_address_to_ipv4(shm_own_address(shm)), link.sll_addr);
    }
    write_link(&link, address);
    return of_peer ? -EOPNOTSUPP : 0;
}

void packet_write_sender(const struct shm_udp_entry *entry, struct socket_address *address)
{
    struct sockaddr_ll link = {.sll_family = AF_PACKET,
                               .sll_protocol = htons(ETH_P_ARP),
                               .sll_ifindex = INTERFACE_ETHERNET,
                               .sll_hatype = ARPHRD_ETHER,
                               .sll_pkttype = entry->header.destination == INADDR_BROADCAST
                                                  ? PACKET_BROADCAST
                                                  : PACKET_HOST,
                               .sll_halen = SHM_HARDWARE_SIZE};
    shm_raw_hardware_of(entry->header.source, link.sll_addr);
    write_link(&link, address);
    address->size = sizeof(link);
}

/* A frame cannot claim the hardware address of another node, or a virtual one. */
static bool is_simulated(const struct shm_arp_frame *frame)
{
    const uint32_t own = shm_address_to_ipv4(shm_own_address(shm));
    return frame->type == htons(ETH_P_ARP) &&
           memcmp(frame->format, ARP_FORMAT, sizeof(ARP_FORMAT)) == 0 &&
           (frame->operation == htons(ARPOP_REQUEST) || frame->operation == htons(ARPOP_REPLY)) &&
           shm_raw_address_of(frame->source) == own &&
           shm_raw_address_of(frame->sender_hardware) == own;
}

static uint32_t address_in(const uint8_t bytes[4])
{
    uint32_t address;
    memcpy(&address, bytes, sizeof(address));
    return ntohl(address);
}

static long send_packet(struct shm_socket *socket, const struct socket_call *call)
{
    struct sockaddr_ll link = {.sll_protocol = htons(socket->inet.own.port),
                               .sll_ifindex = socket->options.value[SOCKET_DEVICE]};
    const size_t added = socket->type == SOCK_DGRAM ? ETHER_HDR_LEN : 0;
    const size_t size = added + call->io.size;
    uint8_t *data = shm->net.datagram + sizeof(struct shm_datagram);
    struct shm_arp_frame frame = {.type = 0};
    if (call->address != NULL && read_link(call->address, &link) != 0) {
        return -EINVAL;
    }
    if (link.sll_ifindex == INTERFACE_NONE || (uint32_t)link.sll_ifindex > INTERFACE_ETHERNET) {
        return -ENXIO;
    }
    if (size < ETHER_HDR_LEN || size > ETHER_HDR_LEN + SHM_ETHERNET_MTU) {
        return size < ETHER_HDR_LEN ? -EINVAL : -EMSGSIZE;
    }
    memcpy(frame.destination, link.sll_addr, SHM_HARDWARE_SIZE);
    shm_raw_hardware_of(shm_address_to_ipv4(shm_own_address(shm)), frame.source);
    frame.type = link.sll_protocol;
    memcpy(data, &frame, added);
    fd_io_gather(&call->io, 0, data + added, call->io.size);
    memcpy(&frame, data, sizeof(frame));
    if (link.sll_ifindex != INTERFACE_ETHERNET || size < sizeof(frame) || !is_simulated(&frame)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this Ethernet frame", EOPNOTSUPP);
    }
    const struct shm_datagram header = {.source = address_in(frame.sender),
                                        .destination = address_in(frame.target),
                                        .size = (uint32_t)size,
                                        .protocol = SHM_PROTOCOL_ARP};
    memcpy(shm->net.datagram, &header, sizeof(header));
    outbox_add(
        &(struct shm_record){.kind = RECORD_DATAGRAM, .size = (uint32_t)(sizeof(header) + size)},
        shm->net.datagram);
    compute_add(COST_SEND, 1);
    return (long)call->io.size;
}

const struct socket_methods packet_methods = {.bind = bind_packet,
                                              .listen = datagram_listen,
                                              .connect = connect_packet,
                                              .name = name_packet,
                                              .shutdown = shutdown_packet,
                                              .send = send_packet,
                                              .receive = datagram_receive,
                                              .poll = datagram_poll,
                                              .queued = datagram_queued,
                                              .close = datagram_close};
