/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of UDP. A datagram for this node is delivered before the call
 * returns. One for another node goes into the outbox (host/udp.c), so a send never blocks. The
 * order of checks, and so each errno, follows Linux's udp.c and datagram.c in net/ipv4 and
 * net/ipv6. Raw IP sockets and ICMP sockets use the same methods (raw.h). */
#include "sim/process/preload/net/addresses.h"
#include "sim/process/preload/net/ports.h"
#include "sim/process/preload/net/raw.h"

#include <sys/poll.h>

#define SERVER_PORTS 32768 /* resolvers bind to random higher ports */

/* ----------------------------------------------------------------------------------- addresses */

static long bind_udp(struct shm_socket *socket, const struct socket_address *address)
{
    if (!shm_is_udp(socket)) {
        return raw_bind(socket, address);
    }
    const long error = inet_bind(socket, address);
    if (error == 0) {
        socket->udp.bind_order = ++shm->net.udp_binds;
        shm->net.serves_udp |= socket->inet.is_port_bound && !socket->inet.is_port_automatic &&
                               socket->inet.own.port < SERVER_PORTS;
    }
    return error;
}

/* A socket gets a port when it first connects or sends. False: no port is free. */
static bool ensure_port(struct shm_socket *socket)
{
    if (!shm_is_udp(socket)) {
        return socket->type == SOCK_RAW || raw_choose_port(socket);
    }
    if (!socket->inet.is_port_bound && ports_bind_ephemeral(shm, socket)) {
        socket->udp.bind_order = ++shm->net.udp_binds;
    }
    return socket->inet.is_port_bound;
}

long datagram_listen(struct shm_socket *)
{
    return -EOPNOTSUPP;
}

/* The socket keeps only the address and the port that the program has chosen. */
static void disconnect(struct shm_socket *socket)
{
    struct shm_inet *inet = &socket->inet;
    socket->options.value[SOCKET_DEVICE] = INTERFACE_NONE;
    inet->peer = (struct shm_endpoint){.port = 0};
    if (!inet->is_address_bound) {
        inet->own.address = inet_wildcard(socket);
    }
    if (inet->is_port_automatic) {
        inet->own.port = 0;
        inet->is_port_bound = inet->is_port_automatic = false;
    }
}

static bool is_too_short(const struct shm_socket *socket, const struct socket_address *to)
{
    const bool is_ipv6 = socket->family == AF_INET6 && to->family != AF_INET;
    return to->size < (is_ipv6 ? INET6_SIZE_MIN : sizeof(to->inet));
}

/* A dual-stack socket also accepts an IPv4 socket address. */
static long find_peer(struct shm_socket *socket, const struct socket_address *to,
                      struct shm_endpoint *peer)
{
    const int32_t *options = socket->options.value;
    if (to->family == AF_INET && options[SOCKET_IPV6_ONLY] != 0) {
        return -EAFNOSUPPORT;
    }
    if (is_too_short(socket, to) || (to->family != AF_INET && to->family != socket->family)) {
        return is_too_short(socket, to) ? -EINVAL : -EAFNOSUPPORT;
    }
    const long error = inet_read_destination(socket, to, peer);
    uint32_t scope = inet_read_scope(to);
    if (scope == 0 && options[SOCKET_DEVICE] == INTERFACE_NONE && inet_needs_scope(peer->address) &&
        shm_address_is_multicast(peer->address)) {
        scope = (uint32_t)options[SOCKET_IPV6_MULTICAST_INTERFACE];
    }
    return error != 0 ? error : inet_use_scope(socket, peer->address, scope);
}

/* It sends nothing, so any address is allowed. Programs use it to learn their own address. */
static long connect_udp(struct shm_socket *socket, const struct socket_address *to, int64_t)
{
    struct shm_inet *inet = &socket->inet;
    struct shm_endpoint peer = {.port = 0};
    if (to->size < sizeof(to->family)) {
        return -EINVAL;
    }
    if (to->family == AF_UNSPEC) {
        disconnect(socket);
        return 0;
    }
    long error = ensure_port(socket) ? find_peer(socket, to, &peer) : -EAGAIN;
    struct udp_packet packet = {.destination = peer.address};
    error = error != 0 ? error : udp_route(socket, &packet);
    if (error != 0) {
        return error;
    }
    if (shm_address_is_any(inet->own.address) || inet->own.address.family != packet.source.family) {
        inet->own.address = packet.source;
    }
    inet->peer = (struct shm_endpoint){packet.destination, peer.port};
    return 0;
}

static long name_udp(const struct shm_socket *socket, bool of_peer, struct socket_address *address)
{
    inet_name(socket, of_peer, address);
    return of_peer && socket->inet.peer.port == 0 ? -ENOTCONN : 0;
}

/* It takes effect also when it fails. */
static long shutdown_udp(struct shm_socket *socket, int how)
{
    socket->is_ended = socket->is_ended || how != SHUT_WR;
    socket->is_shut = socket->is_shut || how != SHUT_RD;
    shm_notify(shm, socket->description, SHM_ALL_EVENTS);
    return shm_udp_is_connected(socket) ? 0 : -ENOTCONN;
}

/* ------------------------------------------------------------------------------------- sending */

static long find_destination(const struct shm_socket *socket, const struct socket_address *to,
                             struct shm_endpoint *endpoint)
{
    const bool is_ipv6 = socket->family == AF_INET6;
    if (to == NULL || (is_ipv6 && to->family == AF_UNSPEC && to->size >= sizeof(to->family))) {
        *endpoint = socket->inet.peer;
        return shm_udp_is_connected(socket) ? 0 : -EDESTADDRREQ;
    }
    if (to->family == AF_INET && socket->options.value[SOCKET_IPV6_ONLY] != 0) {
        return -ENETUNREACH;
    }
    if (is_too_short(socket, to)) {
        return -EINVAL;
    }
    if (to->family != AF_INET && to->family != (is_ipv6 ? AF_INET6 : AF_UNSPEC)) {
        return is_ipv6 ? -EINVAL : -EAFNOSUPPORT;
    }
    const long error = inet_read_destination(socket, to, endpoint);
    return error != 0 || endpoint->port != 0 || !shm_is_udp(socket) ? error : -EINVAL;
}

/* The packet that the options of the socket describe. */
static struct udp_packet default_packet(const struct shm_socket *socket, struct shm_address to)
{
    const int32_t *options = socket->options.value;
    const bool is_ipv6 = to.family == AF_INET6;
    const int32_t discovery = options[is_ipv6 ? SOCKET_IPV6_MTU_DISCOVERY : SOCKET_MTU_DISCOVERY];
    const enum shm_socket_option hops =
        shm_address_is_multicast(to) ? (is_ipv6 ? SOCKET_IPV6_MULTICAST_HOPS : SOCKET_MULTICAST_TTL)
                                     : (is_ipv6 ? SOCKET_IPV6_HOPS : SOCKET_TTL);
    return (struct udp_packet){
        .destination = to,
        .hops = (uint8_t)options[hops],
        .traffic_class = (uint8_t)options[is_ipv6 ? SOCKET_IPV6_CLASS : SOCKET_TOS],
        .may_fragment = (discovery < IP_PMTUDISC_DO || discovery == IP_PMTUDISC_OMIT) &&
                        !(is_ipv6 && options[SOCKET_IPV6_DONT_FRAGMENT] != 0)};
}

static long make_packet(const struct shm_socket *socket, const struct socket_call *call,
                        struct shm_endpoint to, struct udp_packet *packet)
{
    const uint32_t scope = call->address != NULL ? inet_read_scope(call->address) : 0;
    if (scope > INTERFACE_ETHERNET) {
        return -ENETUNREACH;
    }
    *packet = default_packet(socket, to.address);
    packet->interface = (enum shm_interface)scope;
    long error = udp_read_control(socket, call, packet);
    error = error != 0 ? error : udp_route(socket, packet);
    if (error == 0 && !shm_address_is_multicast(packet->destination) &&
        !shm_is_broadcast(&shm->hosts, shm_address_route(packet->destination)) &&
        neighbor_route((struct shm_endpoint){packet->destination, to.port}) == NULL) {
        return inet_refuse(to);
    }
    return error;
}

void udp_write_header(const struct udp_packet *packet, struct shm_udp_entry *entry)
{
    struct shm_datagram *header = &entry->header;
    header->ttl = packet->hops;
    header->tos = packet->traffic_class;
    header->interface = (uint8_t)packet->interface;
    header->source = shm_address_route(packet->source);
    header->destination = shm_address_route(packet->destination);
    if (packet->destination.family == AF_INET6) {
        header->is_ipv6 = 1;
        entry->ipv6.destination = shm_address_to_in6(packet->destination);
        if (shm_address_is_multicast(packet->destination)) {
            header->destination = INADDR_UNSPEC_GROUP;
        }
    }
}

static long check_size(struct shm_socket *socket, const struct udp_packet *packet,
                       const struct shm_udp_entry *entry, size_t size)
{
    const bool is_ipv6 = entry->header.is_ipv6 != 0;
    struct shm_udp_entry error = *entry;
    error.mtu = udp_mtu(packet);
    const size_t size_max = !packet->may_fragment ? error.mtu : is_ipv6 ? SHM_IPV6_MAX : SHM_IP_MAX;
    if (shm_udp_header_size(&entry->header) + size <= size_max) {
        return 0;
    }
    error.header.destination_port =
        is_ipv6 ? entry->header.destination_port : socket->inet.peer.port;
    shm_udp_queue_error(shm, socket, &error, NULL);
    return -EMSGSIZE;
}

/* shm->net.datagram has the header and the payload. */
static void deliver_here(const struct shm_udp_entry *entry, const void *payload)
{
    const struct shm_endpoint to = shm_udp_destination(entry);
    if (entry->header.protocol != 0) {
        shm_raw_deliver(shm, entry, payload);
        if (shm_raw_is_answered(shm, entry, payload)) {
            shm_raw_deliver_echo_reply(shm, entry, payload);
        }
        return;
    }
    if (!shm_dns_is_server(to) && shm_udp_deliver(shm, entry, payload) != UDP_REFUSED) {
        return;
    }
    const uint32_t size = shm_udp_header_size(&entry->header) + entry->header.size;
    if (shm->hosts.has_siblings && !shm_dns_is_server(to)) {
        outbox_add(&(struct shm_record){.kind = RECORD_DATAGRAM, .size = size}, shm->net.datagram);
        scheduler_flush_outbox();
    } else if (shm_dns_may_serve(to)) {
        outbox_add(&(struct shm_record){.kind = RECORD_QUERY, .size = size}, shm->net.datagram);
    } else {
        shm_udp_report_refusal(shm, entry, payload);
    }
}

/* A multicast with a hop limit of 0 or the scope of one interface stays on the node. */
void udp_transmit(const struct shm_socket *socket, const struct udp_packet *packet,
                  const struct shm_udp_entry *entry)
{
    const struct shm_datagram *header = &entry->header;
    const uint32_t header_size = shm_udp_header_size(header);
    const bool is_local = udp_is_local(packet);
    const bool is_multicast = IN_MULTICAST(header->destination);
    const enum shm_socket_option loop =
        header->is_ipv6 != 0 ? SOCKET_IPV6_MULTICAST_LOOP : SOCKET_MULTICAST_LOOP;
    const bool loops = shm_is_broadcast(&shm->hosts, header->destination) ||
                       (is_multicast && socket->options.value[loop] != 0);
    const bool is_confined =
        is_multicast && (header->ttl == 0 || IN6_IS_ADDR_MC_NODELOCAL(&entry->ipv6.destination));
    SHM_ASSERT(header_size + header->size <= sizeof(shm->net.datagram));
    memcpy(shm->net.datagram, entry, header_size);
    if (is_local || loops) {
        deliver_here(entry, shm->net.datagram + header_size);
    }
    if (!is_local && !is_confined) {
        outbox_add(
            &(struct shm_record){.kind = RECORD_DATAGRAM, .size = header_size + header->size},
            shm->net.datagram);
    }
    compute_add(COST_SEND, 1);
}

static long send_udp(struct shm_socket *socket, const struct socket_call *call)
{
    struct shm_endpoint to = {.port = 0};
    struct udp_packet packet;
    if ((call->flags & MSG_MORE) != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "MSG_MORE with UDP", EOPNOTSUPP);
    }
    if (!ensure_port(socket)) {
        return -EAGAIN;
    }
    long error = find_destination(socket, call->address, &to);
    if (call->io.size > SHM_IP_MAX &&
        (socket->family == AF_INET || (to.address.family == AF_INET && error != -ENETUNREACH))) {
        return -EMSGSIZE;
    }
    error = error != 0 ? error : make_packet(socket, call, to, &packet);
    if (error != 0 || !shm_is_udp(socket)) {
        return error != 0 ? error : raw_send(socket, call, &packet);
    }
    struct shm_udp_entry entry = {
        .header = {.source_port = socket->inet.own.port, .destination_port = to.port},
        .date_ns = shm->now_ns + shm->date_ns};
    udp_write_header(&packet, &entry);
    error = check_size(socket, &packet, &entry, call->io.size);
    error = error != 0 ? error : socket_take_error(socket);
    if (error != 0 || socket->is_shut) {
        return error != 0 ? error : -EPIPE; /* without SIGPIPE */
    }
    entry.header.size = (uint32_t)call->io.size;
    fd_io_gather(&call->io, 0, shm->net.datagram + shm_udp_header_size(&entry.header),
                 call->io.size);
    udp_transmit(socket, &packet, &entry);
    return (long)call->io.size;
}

/* ----------------------------------------------------------------------------------- receiving */

static struct shm_udp_entry first_entry(const struct shm_queue *queue)
{
    struct shm_udp_entry entry;
    struct iovec part = {&entry, sizeof(entry)};
    const struct fd_io io = {.parts = &part, .count = 1, .size = sizeof(entry)};
    uint32_t page = queue->first;
    SHM_ASSERT(queue->size >= sizeof(entry));
    queue_peek(&page, (struct queue_span){&io, 0, sizeof(entry)});
    return entry;
}

/* Copies the payload of the first entry, up to the size of `io`. */
static size_t copy_payload(const struct shm_queue *queue, const struct fd_io *io, size_t size)
{
    const size_t wanted = size < io->size ? size : io->size;
    size_t skip = sizeof(struct shm_udp_entry);
    size_t done = 0;
    for (uint32_t index = queue->first; done < wanted && index != 0;
         index = shm->net.page[index].next) {
        const struct shm_page *page = &shm->net.page[index];
        const size_t unread = page->end - page->start;
        if (skip < unread) {
            const size_t count = unread - skip < wanted - done ? unread - skip : wanted - done;
            done += fd_io_scatter(io, done, shm->net.data[index] + page->start + skip, count);
        }
        skip -= skip < unread ? skip : unread;
    }
    return done;
}

static void remove_first(struct shm_socket *socket, struct shm_queue *queue)
{
    const uint32_t size = first_entry(queue).header.size;
    SHM_ASSERT(socket->udp.charged >= shm_udp_charge(size));
    queue_read(queue, (struct queue_span){NULL, 0, sizeof(struct shm_udp_entry) + size});
    socket->udp.charged -= shm_udp_charge(size);
}

void udp_discard_errors(struct shm_socket *socket)
{
    while (socket->udp.errors.size > 0) {
        remove_first(socket, &socket->udp.errors);
    }
}

/* Fills the call from the first entry, and returns the number of copied bytes. */
static size_t copy_entry(const struct shm_socket *socket, const struct shm_queue *queue,
                         struct socket_call *call, struct shm_endpoint name)
{
    const struct shm_udp_entry entry = first_entry(queue);
    const size_t got = copy_payload(queue, &call->io, entry.header.size);
    call->result_flags |= got < entry.header.size ? MSG_TRUNC : 0;
    if (call->address != NULL && socket->family == AF_PACKET) {
        packet_write_sender(&entry, call->address);
    } else if (call->address != NULL) {
        inet_write_endpoint(socket, name, entry.header.interface, call->address);
    }
    udp_write_control(socket, call, &entry);
    return got;
}

/* It never blocks or peeks. SO_ERROR then has the next ICMP error of the queue. */
static long receive_error(struct shm_socket *socket, struct socket_call *call)
{
    struct shm_queue *queue = &socket->udp.errors;
    if (queue->size == 0) {
        return -EAGAIN;
    }
    const struct shm_udp_entry entry = first_entry(queue);
    const size_t got = copy_entry(socket, queue, call, shm_udp_destination(&entry));
    call->result_flags |= MSG_ERRQUEUE;
    remove_first(socket, queue);
    socket->error = entry.mtu == 0 ? 0 : socket->error;
    if (queue->size > 0) {
        socket->error = first_entry(queue).mtu == 0 ? ECONNREFUSED : socket->error;
        shm_notify(shm, socket->description, POLLERR);
    }
    return (long)got;
}

long datagram_receive(struct shm_socket *socket, struct socket_call *call)
{
    if ((call->flags & MSG_ERRQUEUE) != 0) {
        return receive_error(socket, call);
    }
    for (long error = 0; socket->error == 0 && socket->queue.size == 0;) {
        if (error != 0 || (socket->is_ended && call->until_ns != 0)) {
            return error;
        }
        error = socket_wait(socket, call->until_ns);
    }
    if (socket->error != 0) {
        return socket_take_error(socket);
    }
    const struct shm_udp_entry entry = first_entry(&socket->queue);
    const size_t got = copy_entry(socket, &socket->queue, call, shm_udp_source(&entry));
    if ((call->flags & MSG_PEEK) == 0) {
        remove_first(socket, &socket->queue);
    }
    return (long)((call->flags & MSG_TRUNC) != 0 ? entry.header.size : got);
}

uint32_t datagram_poll(const struct shm_socket *socket)
{
    uint32_t events = POLLOUT | POLLWRNORM | POLLWRBAND;
    events |= socket->error != 0 || socket->udp.errors.size > 0 ? POLLERR : 0;
    events |= socket->queue.size > 0 ? POLLIN | POLLRDNORM : 0;
    events |= socket->is_ended ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    events |= socket->is_ended && socket->is_shut ? POLLHUP : 0;
    return events;
}

long datagram_queued(const struct shm_socket *socket, bool is_output)
{
    return is_output || socket->queue.size == 0 ? 0 : first_entry(&socket->queue).header.size;
}

void datagram_close(struct shm_socket *socket)
{
    SHM_ASSERT(socket->description == 0);
    udp_discard_errors(socket);
    shm_socket_free(shm, socket_index(socket));
}

const struct socket_methods udp_methods = {.bind = bind_udp,
                                           .listen = datagram_listen,
                                           .connect = connect_udp,
                                           .name = name_udp,
                                           .shutdown = shutdown_udp,
                                           .send = send_udp,
                                           .receive = datagram_receive,
                                           .poll = datagram_poll,
                                           .queued = datagram_queued,
                                           .close = datagram_close};
