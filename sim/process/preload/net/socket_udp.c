/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of UDP over IPv4. A datagram for this node is delivered before the call
 * returns. One for another node goes into the outbox (host/udp.c), so a send never blocks. The
 * order of checks, and so each errno, follows Linux's net/ipv4/udp.c and datagram.c. */
#include "sim/process/preload/net/ports.h"
#include "sim/process/preload/net/udp.h"

#include <sys/poll.h>

#define DNS_PORT 53

/* ----------------------------------------------------------------------------------- addresses */

static long bind_udp(struct shm_socket *socket, const struct socket_address *address)
{
    const long error = inet_bind(socket, address);
    if (error == 0) {
        socket->udp.bind_order = ++shm->net.udp_binds;
    }
    return error;
}

/* A socket gets a port when it first connects or sends. False: no port is free. */
static bool ensure_port(struct shm_socket *socket)
{
    const struct socket_address any = {.size = sizeof(any.inet),
                                       .inet = shm_endpoint_to_sockaddr((struct shm_endpoint){
                                           .address = socket->inet.own.address})};
    return socket->inet.is_port_bound || bind_udp(socket, &any) == 0;
}

static long listen_udp(struct shm_socket *socket)
{
    (void)socket;
    return -EOPNOTSUPP;
}

/* The socket keeps only the address and the port that the program has chosen. */
static void disconnect(struct shm_inet *inet)
{
    inet->peer = (struct shm_endpoint){.port = 0};
    if (!inet->is_address_bound) {
        inet->own.address = shm_address_from_ipv4(INADDR_ANY);
    }
    if (inet->is_port_automatic) {
        inet->own.port = 0;
        inet->is_port_bound = inet->is_port_automatic = false;
    }
}

/* It sends nothing, so any address is allowed. Programs use it to learn their own address. */
static long connect_udp(struct shm_socket *socket, const struct socket_address *to,
                        int64_t until_ns)
{
    (void)until_ns;
    struct shm_inet *inet = &socket->inet;
    struct shm_datagram header = {.destination = ntohl(to->inet.sin_addr.s_addr)};
    if (to->size < sizeof(to->family)) {
        return -EINVAL;
    }
    if (to->family == AF_UNSPEC) {
        disconnect(inet);
        return 0;
    }
    if (!ensure_port(socket)) {
        return -EAGAIN;
    }
    if (to->size < sizeof(to->inet) || to->family != AF_INET) {
        return to->size < sizeof(to->inet) ? -EINVAL : -EAFNOSUPPORT;
    }
    const long error = udp_route(socket, &header);
    if (error != 0) {
        return error;
    }
    if (shm_address_is_any(inet->own.address)) {
        inet->own.address = shm_address_from_ipv4(header.source);
    }
    inet->peer =
        (struct shm_endpoint){shm_address_from_ipv4(header.destination), ntohs(to->inet.sin_port)};
    return 0;
}

static long name_udp(const struct shm_socket *socket, bool of_peer, struct socket_address *address)
{
    address->size = sizeof(address->inet);
    address->inet = shm_endpoint_to_sockaddr(of_peer ? socket->inet.peer : socket->inet.own);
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
    if (to == NULL) {
        *endpoint = socket->inet.peer;
        return shm_udp_is_connected(socket) ? 0 : -EDESTADDRREQ;
    }
    if (to->size < sizeof(to->inet) || (to->family != AF_INET && to->family != AF_UNSPEC)) {
        return to->size < sizeof(to->inet) ? -EINVAL : -EAFNOSUPPORT;
    }
    *endpoint = shm_endpoint_from_sockaddr(&to->inet);
    return endpoint->port != 0 ? 0 : -EINVAL;
}

static long make_header(const struct shm_socket *socket, const struct socket_call *call,
                        struct shm_datagram *header)
{
    const int32_t *options = socket->options.value;
    struct shm_endpoint to = {.port = 0};
    long error = find_destination(socket, call->address, &to);
    const uint32_t destination = shm_address_to_ipv4(to.address);
    *header = (struct shm_datagram){
        .ttl = (uint8_t)options[IN_MULTICAST(destination) ? SOCKET_MULTICAST_TTL : SOCKET_TTL],
        .tos = (uint8_t)options[SOCKET_TOS],
        .destination = destination,
        .source_port = socket->inet.own.port,
        .destination_port = to.port,
        .size = (uint32_t)call->io.size};
    error = error != 0 ? error : udp_read_control(call, header);
    error = error != 0 ? error : udp_route(socket, header);
    if (error == 0 && !shm_is_group(header->destination) &&
        shm_hosts_route(&shm->hosts, shm_address_from_ipv4(header->destination)) == NULL) {
        return inet_refuse(to);
    }
    return error;
}

static long check_size(struct shm_socket *socket, const struct shm_udp_entry *entry)
{
    const int32_t discovery = socket->options.value[SOCKET_MTU_DISCOVERY];
    const bool may_fragment = discovery < IP_PMTUDISC_DO || discovery == IP_PMTUDISC_OMIT;
    struct shm_udp_entry error = *entry;
    error.mtu = udp_mtu(&entry->header);
    if (sizeof(entry->header) + entry->header.size <= (may_fragment ? SHM_IP_MAX : error.mtu)) {
        return 0;
    }
    error.header.size = 0;
    error.header.destination_port = socket->inet.peer.port;
    shm_udp_queue_error(shm, socket, &error, NULL);
    return -EMSGSIZE;
}

static void deliver_here(const struct shm_udp_entry *entry, const void *payload)
{
    if (shm_udp_deliver(shm, entry, payload) != UDP_REFUSED) {
        return;
    }
    shm_udp_report_refusal(shm, entry, payload);
    if (entry->header.destination_port == DNS_PORT) { /* the default server of a resolver */
        outbox_refuse(REFUSAL_UNSUPPORTED, "DNS query", 0);
    }
}

static void transmit(const struct shm_socket *socket, const struct shm_udp_entry *entry,
                     const struct fd_io *io)
{
    const struct shm_datagram *header = &entry->header;
    const bool is_local = header->interface == INTERFACE_LOOPBACK ||
                          udp_interface_of(header->destination) != INTERFACE_NONE;
    const bool loops =
        shm_is_broadcast(header->destination) ||
        (IN_MULTICAST(header->destination) && socket->options.value[SOCKET_MULTICAST_LOOP] != 0);
    uint8_t *payload = shm->net.datagram + sizeof(*header);
    SHM_ASSERT(sizeof(*header) + header->size <= sizeof(shm->net.datagram));
    memcpy(shm->net.datagram, header, sizeof(*header));
    fd_io_gather(io, 0, payload, header->size);
    if (is_local || loops) {
        deliver_here(entry, payload);
    }
    if (!is_local && header->ttl > 0) {
        outbox_add(&(struct shm_record){.kind = RECORD_DATAGRAM,
                                        .size = (uint32_t)sizeof(*header) + header->size},
                   shm->net.datagram);
    }
}

static long send_udp(struct shm_socket *socket, const struct socket_call *call)
{
    struct shm_udp_entry entry = {.date_ns = shm->now_ns + shm->date_ns};
    if ((call->flags & MSG_MORE) != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "MSG_MORE with UDP", EOPNOTSUPP);
    }
    if (!ensure_port(socket)) {
        return -EAGAIN;
    }
    long error = call->io.size > SHM_IP_MAX ? -EMSGSIZE : make_header(socket, call, &entry.header);
    error = error != 0 ? error : check_size(socket, &entry);
    error = error != 0 ? error : socket_take_error(socket);
    if (error != 0 || socket->is_shut) {
        return error != 0 ? error : -EPIPE; /* without SIGPIPE */
    }
    transmit(socket, &entry, &call->io);
    compute_add(COST_SEND, 1);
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
    if (call->address != NULL) {
        call->address->size = sizeof(call->address->inet);
        call->address->inet = shm_endpoint_to_sockaddr(name);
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
    const struct shm_endpoint name = {shm_address_from_ipv4(entry.header.destination),
                                      entry.header.destination_port};
    const size_t got = copy_entry(socket, queue, call, name);
    call->result_flags |= MSG_ERRQUEUE;
    remove_first(socket, queue);
    socket->error = entry.mtu == 0 ? 0 : socket->error;
    if (queue->size > 0) {
        socket->error = first_entry(queue).mtu == 0 ? ECONNREFUSED : socket->error;
        shm_notify(shm, socket->description, POLLERR);
    }
    return (long)got;
}

static long receive_udp(struct shm_socket *socket, struct socket_call *call)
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
    const struct shm_datagram header = first_entry(&socket->queue).header;
    const struct shm_endpoint name = {shm_address_from_ipv4(header.source), header.source_port};
    const size_t got = copy_entry(socket, &socket->queue, call, name);
    if ((call->flags & MSG_PEEK) == 0) {
        remove_first(socket, &socket->queue);
    }
    return (long)((call->flags & MSG_TRUNC) != 0 ? header.size : got);
}

static uint32_t poll_udp(const struct shm_socket *socket)
{
    uint32_t events = POLLOUT | POLLWRNORM | POLLWRBAND;
    events |= socket->error != 0 || socket->udp.errors.size > 0 ? POLLERR : 0;
    events |= socket->queue.size > 0 ? POLLIN | POLLRDNORM : 0;
    events |= socket->is_ended ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    events |= socket->is_ended && socket->is_shut ? POLLHUP : 0;
    return events;
}

static long queued_udp(const struct shm_socket *socket, bool is_output)
{
    return is_output || socket->queue.size == 0 ? 0 : first_entry(&socket->queue).header.size;
}

static void close_udp(struct shm_socket *socket)
{
    SHM_ASSERT(socket->description == 0);
    udp_discard_errors(socket);
    shm_socket_free(shm, socket_index(socket));
}

const struct socket_methods udp_methods = {.bind = bind_udp,
                                           .listen = listen_udp,
                                           .connect = connect_udp,
                                           .name = name_udp,
                                           .shutdown = shutdown_udp,
                                           .send = send_udp,
                                           .receive = receive_udp,
                                           .poll = poll_udp,
                                           .queued = queued_udp,
                                           .close = close_udp};
