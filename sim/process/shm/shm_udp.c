/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The choice of sockets follows Linux's net/ipv4/udp.c. It runs inside system call handlers, so it
 * neither allocates nor makes system calls. */
#include "sim/process/shm/shm_udp.h"

#include <errno.h>
#include <sys/epoll.h>

/* The memory of an sk_buff, as in Linux 6.1 on x86-64. */
#define BUFFER_STRUCT   256
#define BUFFER_OVERHEAD 380 /* headers and skb_shared_info */
#define BUFFER_MIN      512
#define LINEAR_MAX      16384 /* larger payloads are in pages */

#define ORDER_BITS 61 /* of a score, below the two bits of its match */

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
                    const struct shm_udp_entry *entry, const void *payload)
{
    const uint32_t charge = shm_udp_charge(entry->header.size);
    const uint32_t limit = (uint32_t)socket->options.value[SOCKET_RECEIVE_BUFFER];
    if (socket->udp.charged > 0 && socket->udp.charged + charge > limit) {
        return false;
    }
    socket->udp.charged += charge;
    return shm_queue_append(shm, queue, entry, sizeof(*entry)) &&
           shm_queue_append(shm, queue, payload, entry->header.size);
}

static bool is_bound(const struct shm_socket *socket)
{
    return socket->state != SOCKET_FREE && shm_is_udp(socket) && socket->inet.is_port_bound;
}

static bool matches(const struct shm_socket *socket, const struct shm_datagram *header)
{
    const struct shm_inet *inet = &socket->inet;
    return is_bound(socket) && inet->own.port == header->destination_port &&
           (shm_address_is_any(inet->own.address) ||
            shm_address_to_ipv4(inet->own.address) == header->destination) &&
           (!shm_udp_is_connected(socket) ||
            shm_address_to_ipv4(inet->peer.address) == header->source) &&
           (inet->peer.port == 0 || inet->peer.port == header->source_port);
}

/* A connected socket is the best match, and one with the wildcard address is the worst. Among
 * equals, a hash of the source decides with SO_REUSEPORT, and otherwise the last bind. */
static struct shm_socket *find_socket(struct shm *shm, const struct shm_datagram *header)
{
    struct shm_socket *best = NULL;
    uint64_t best_score = 0;
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (!matches(socket, header)) {
            continue;
        }
        uint64_t source = (uint64_t)header->source << 32 | (uint64_t)header->source_port << 16 | i;
        const uint64_t match = shm_udp_is_connected(socket)                    ? 3
                               : !shm_address_is_any(socket->inet.own.address) ? 2
                                                                               : 1;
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

static bool receive(struct shm *shm, struct shm_socket *socket, const struct shm_udp_entry *entry,
                    const void *payload)
{
    const bool is_queued = enqueue(shm, socket, &socket->queue, entry, payload);
    if (is_queued) {
        shm_notify(shm, socket->description, EPOLLIN | EPOLLRDNORM);
    }
    return is_queued;
}

/* -------------------------------------------------------------------------------------- groups */

uint32_t shm_udp_find_group(const struct shm_socket *socket, uint32_t group,
                            enum shm_interface interface)
{
    const struct shm_udp *udp = &socket->udp;
    uint32_t i = 0;
    while (i < udp->group_count &&
           (udp->group[i] != group || udp->group_interface[i] != interface)) {
        i++;
    }
    return i;
}

static bool is_member(const struct shm_socket *socket, const struct shm_datagram *header)
{
    return socket->state != SOCKET_FREE && shm_is_udp(socket) &&
           shm_udp_find_group(socket, header->destination, header->interface) <
               socket->udp.group_count;
}

/* An interface accepts a multicast if any socket has joined the group on it. */
static bool has_member(const struct shm *shm, const struct shm_datagram *header)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        if (is_member(&shm->net.socket[i], header)) {
            return true;
        }
    }
    return header->destination == INADDR_ALLHOSTS_GROUP;
}

static bool deliver_to_group(struct shm *shm, const struct shm_udp_entry *entry,
                             const void *payload)
{
    const struct shm_datagram *header = &entry->header;
    const bool is_multicast = IN_MULTICAST(header->destination);
    bool is_queued = false;
    if (is_multicast && !has_member(shm, header)) {
        return false;
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (matches(socket, header) &&
            (!is_multicast || socket->options.value[SOCKET_MULTICAST_ALL] != 0 ||
             is_member(socket, header))) {
            is_queued = receive(shm, socket, entry, payload) || is_queued;
        }
    }
    return is_queued;
}

enum shm_udp_result shm_udp_deliver(struct shm *shm, const struct shm_udp_entry *entry,
                                    const void *payload)
{
    if (shm_is_group(entry->header.destination)) {
        return deliver_to_group(shm, entry, payload) ? UDP_QUEUED : UDP_DROPPED;
    }
    struct shm_socket *socket = find_socket(shm, &entry->header);
    if (socket == NULL) {
        return UDP_REFUSED;
    }
    return receive(shm, socket, entry, payload) ? UDP_QUEUED : UDP_DROPPED;
}

/* -------------------------------------------------------------------------------------- errors */

void shm_udp_queue_error(struct shm *shm, struct shm_socket *socket,
                         const struct shm_udp_entry *entry, const void *payload)
{
    if (socket->options.value[SOCKET_RECEIVE_ERRORS] != 0 &&
        enqueue(shm, socket, &socket->udp.errors, entry, payload)) {
        shm_notify(shm, socket->description, EPOLLERR);
    }
}

bool shm_udp_report_refusal(struct shm *shm, const struct shm_udp_entry *entry, const void *payload)
{
    const struct shm_datagram *sent = &entry->header;
    struct shm_udp_entry quoted = *entry;
    struct shm_socket *socket =
        find_socket(shm, &(struct shm_datagram){.source = sent->destination,
                                                .destination = sent->source,
                                                .source_port = sent->destination_port,
                                                .destination_port = sent->source_port});
    if (socket == NULL ||
        (!shm_udp_is_connected(socket) && socket->options.value[SOCKET_RECEIVE_ERRORS] == 0)) {
        return false;
    }
    quoted.header.size = sent->size < SHM_UDP_QUOTED ? sent->size : SHM_UDP_QUOTED;
    shm_udp_queue_error(shm, socket, &quoted, payload);
    socket->error = ECONNREFUSED;
    shm_notify(shm, socket->description, EPOLLERR);
    return true;
}
