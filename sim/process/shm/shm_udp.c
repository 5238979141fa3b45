/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The choice of sockets follows Linux's net/ipv4/udp.c and net/ipv6/udp.c. It runs inside system
 * call handlers, so it neither allocates nor makes system calls. */
#include "sim/process/shm/shm_udp.h"

#include <errno.h>
#include <sys/epoll.h>

/* The memory of an sk_buff, as in Linux 6.1 on x86-64. */
#define BUFFER_STRUCT   256
#define BUFFER_OVERHEAD 380 /* headers and skb_shared_info */
#define BUFFER_MIN      512
#define LINEAR_MAX      16384 /* larger payloads are in pages */

#define ORDER_BITS 61 /* of a score, below the three bits of its match */

struct shm_endpoint shm_udp_source(const struct shm_udp_entry *entry)
{
    const struct shm_address ipv4 = shm_address_from_ipv4(entry->header.source);
    return (struct shm_endpoint){entry->header.is_ipv6 != 0 ? shm_address_ipv6_of(ipv4) : ipv4,
                                 entry->header.source_port};
}

struct shm_endpoint shm_udp_destination(const struct shm_udp_entry *entry)
{
    return (struct shm_endpoint){entry->header.is_ipv6 != 0
                                     ? shm_address_from_in6(&entry->ipv6.destination)
                                     : shm_address_from_ipv4(entry->header.destination),
                                 entry->header.destination_port};
}

uint32_t shm_udp_charge(uint32_t size)
{
    uint32_t allocated = BUFFER_MIN;
    if (size + BUFFER_OVERHEAD > LINEAR_MAX) {
        return BUFFER_STRUCT + BUFFER_MIN + size;
    }
    while (allocated < size + BUFFER_OVERHEAD) {
        allocated *= 2;
    }
    return BUFFER_STRUCT + allocated;
}

/* An empty buffer takes a datagram of any size. False: the entry was dropped. */
static bool enqueue(struct shm *shm, struct shm_socket *socket, struct shm_queue *queue,
                    const struct shm_udp_entry *entry, struct shm_udp_data data)
{
    const uint32_t charge = shm_udp_charge(entry->header.size);
    const uint32_t limit = (uint32_t)socket->options.value[SOCKET_RECEIVE_BUFFER];
    if (socket->udp.charged > 0 && socket->udp.charged + charge > limit) {
        return false;
    }
    socket->udp.charged += charge;
    return shm_queue_append(shm, queue, entry, sizeof(*entry)) &&
           shm_queue_append(shm, queue, data.head, data.head_size) &&
           shm_queue_append(shm, queue, data.rest, entry->header.size - data.head_size);
}

static bool is_bound(const struct shm_socket *socket)
{
    return socket->state != SOCKET_FREE && shm_is_udp(socket) && socket->inet.is_port_bound;
}

/* A datagram as its receiver sees it. */
struct arrival {
    struct shm_endpoint source;
    struct shm_endpoint destination;
    enum shm_interface interface;
};

static struct arrival arrival_of(const struct shm_udp_entry *entry)
{
    return (struct arrival){shm_udp_source(entry), shm_udp_destination(entry),
                            entry->header.interface};
}

static bool matches(const struct shm_socket *socket, const struct arrival *arrival)
{
    const struct shm_inet *inet = &socket->inet;
    return is_bound(socket) && inet->own.port == arrival->destination.port &&
           shm_address_overlaps(inet->own.address, arrival->destination.address) &&
           shm_uses_interface(socket, arrival->interface) &&
           (!shm_udp_is_connected(socket) ||
            shm_address_equals(inet->peer.address, arrival->source.address)) &&
           (inet->peer.port == 0 || inet->peer.port == arrival->source.port);
}

/* A connected socket is the best match, and one with the wildcard address is the worst. An IPv4
 * socket precedes a dual-stack one. Among equals, a hash of the source decides with SO_REUSEPORT,
 * and otherwise the last bind. */
static struct shm_socket *find_socket(struct shm *shm, const struct arrival *arrival)
{
    struct shm_socket *best = NULL;
    uint64_t best_score = 0;
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (!matches(socket, arrival)) {
            continue;
        }
        uint64_t source = (uint64_t)shm_address_route(arrival->source.address) << 32 |
                          (uint64_t)arrival->source.port << 16 | i;
        const uint64_t match = (shm_udp_is_connected(socket)                    ? 6U
                                : !shm_address_is_any(socket->inet.own.address) ? 4U
                                                                                : 2U) +
                               (socket->family == AF_INET);
        const uint64_t order = socket->options.value[SOCKET_REUSE_PORT] != 0
                                   ? shm_random(&source) >> 32
                                   : socket->udp.bind_order << 32;
        const uint64_t score = match << ORDER_BITS | order % (UINT64_C(1) << ORDER_BITS);
        if (score > best_score) {
            best = socket;
            best_score = score;
        }
    }
    return best;
}

bool shm_udp_has_socket(const struct shm *shm, struct shm_endpoint to)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (is_bound(socket) && socket->inet.own.port == to.port &&
            shm_address_overlaps(socket->inet.own.address, to.address)) {
            return true;
        }
    }
    return false;
}

bool shm_udp_put(struct shm *shm, struct shm_socket *socket, const struct shm_udp_entry *entry,
                 struct shm_udp_data data)
{
    const bool is_queued = enqueue(shm, socket, &socket->queue, entry, data);
    if (is_queued) {
        shm_notify(shm, socket->description, EPOLLIN | EPOLLRDNORM);
    } else if (shm_is_udp(socket)) {
        socket->udp.drops++;
        shm->net.counters.udp_drops++;
    }
    return is_queued;
}

/* -------------------------------------------------------------------------------------- groups */

const struct shm_address shm_udp_all_hosts[SHM_ALL_HOSTS] = {
    {AF_INET, {224, 0, 0, 1}}, {AF_INET6, {0xff, 2, [15] = 1}}, {AF_INET6, {0xff, 1, [15] = 1}}};

bool shm_udp_is_all_hosts(struct shm_address group)
{
    for (size_t i = 0; i < SHM_ALL_HOSTS; i++) {
        if (shm_address_equals(group, shm_udp_all_hosts[i])) {
            return true;
        }
    }
    return false;
}

uint32_t shm_udp_find_group(const struct shm_socket *socket, struct shm_membership wanted)
{
    const struct shm_udp *udp = &socket->udp;
    uint32_t i = 0;
    while (i < udp->group_count && !(shm_address_equals(udp->group[i].group, wanted.group) &&
                                     shm_address_overlaps(udp->group[i].source, wanted.source) &&
                                     udp->group[i].interface == wanted.interface)) {
        i++;
    }
    return i;
}

/* With the wildcard as `source`, a membership for any source counts. */
static bool is_member(const struct shm_socket *socket, const struct arrival *arrival,
                      struct shm_address source)
{
    const struct shm_membership wanted = {arrival->destination.address, source, arrival->interface};
    return socket->state != SOCKET_FREE && shm_has_datagrams(socket) &&
           shm_udp_find_group(socket, wanted) < socket->udp.group_count;
}

/* IP_MULTICAST_ALL applies only to the groups that the socket has not joined. */
static bool takes_multicast(const struct shm_socket *socket, const struct arrival *arrival)
{
    const enum shm_socket_option takes_all = arrival->destination.address.family == AF_INET6
                                                 ? SOCKET_IPV6_MULTICAST_ALL
                                                 : SOCKET_MULTICAST_ALL;
    return is_member(socket, arrival, (struct shm_address){.family = AF_UNSPEC})
               ? is_member(socket, arrival, arrival->source.address)
               : socket->options.value[takes_all] != 0;
}

/* An interface accepts a multicast if any socket has joined the group on it. */
static bool has_member(const struct shm *shm, const struct arrival *arrival)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        if (is_member(&shm->net.socket[i], arrival, arrival->source.address)) {
            return true;
        }
    }
    return shm_udp_is_all_hosts(arrival->destination.address);
}

bool shm_udp_takes_multicast(const struct shm *shm, const struct shm_socket *socket,
                             const struct shm_udp_entry *entry)
{
    const struct arrival arrival = arrival_of(entry);
    return has_member(shm, &arrival) && takes_multicast(socket, &arrival);
}

static bool deliver_to_group(struct shm *shm, const struct shm_udp_entry *entry,
                             const void *payload)
{
    const struct arrival arrival = arrival_of(entry);
    const bool is_multicast = shm_address_is_multicast(arrival.destination.address);
    bool is_queued = false;
    if (is_multicast && !has_member(shm, &arrival)) {
        return false;
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (matches(socket, &arrival) && (!is_multicast || takes_multicast(socket, &arrival))) {
            is_queued = shm_udp_put(shm, socket, entry, (struct shm_udp_data){.rest = payload}) ||
                        is_queued;
        }
    }
    return is_queued;
}

enum shm_udp_result shm_udp_deliver(struct shm *shm, const struct shm_udp_entry *entry,
                                    const void *payload)
{
    if (shm_is_group(&shm->hosts, entry->header.destination)) {
        return deliver_to_group(shm, entry, payload) ? UDP_QUEUED : UDP_DROPPED;
    }
    const struct arrival arrival = arrival_of(entry);
    struct shm_socket *socket = find_socket(shm, &arrival);
    if (socket == NULL) {
        return UDP_REFUSED;
    }
    return shm_udp_put(shm, socket, entry, (struct shm_udp_data){.rest = payload}) ? UDP_QUEUED
                                                                                   : UDP_DROPPED;
}

/* -------------------------------------------------------------------------------------- errors */

static bool queues_errors(const struct shm_socket *socket, const struct shm_datagram *header)
{
    return socket->options
               .value[header->is_ipv6 != 0 ? SOCKET_IPV6_RECEIVE_ERRORS : SOCKET_RECEIVE_ERRORS] !=
           0;
}

void shm_udp_queue_error(struct shm *shm, struct shm_socket *socket,
                         const struct shm_udp_entry *entry, const void *payload)
{
    if (queues_errors(socket, &entry->header) &&
        enqueue(shm, socket, &socket->udp.errors, entry, (struct shm_udp_data){.rest = payload})) {
        shm_notify(shm, socket->description, EPOLLERR);
    }
}

bool shm_udp_report_refusal(struct shm *shm, const struct shm_udp_entry *entry, const void *payload)
{
    const struct shm_datagram *sent = &entry->header;
    const uint32_t size_max = sent->is_ipv6 != 0 ? SHM_UDP_IPV6_QUOTED : SHM_UDP_QUOTED;
    struct shm_udp_entry quoted = *entry;
    struct shm_socket *socket = find_socket(
        shm, &(struct arrival){shm_udp_destination(entry), shm_udp_source(entry), sent->interface});
    if (socket == NULL || (!shm_udp_is_connected(socket) && !queues_errors(socket, sent))) {
        return false;
    }
    quoted.header.size = sent->size < size_max ? sent->size : size_max;
    shm_udp_queue_error(shm, socket, &quoted, payload);
    socket->error = ECONNREFUSED;
    shm_notify(shm, socket->description, EPOLLERR);
    return true;
}
