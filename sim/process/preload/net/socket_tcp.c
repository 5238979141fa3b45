/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of TCP over IPv4. Sent data goes into the outbox, and squall (host/tcp.c) puts
 * received data into the queue of the socket. The order of checks, and so each errno, follows
 * Linux's net/ipv4/af_inet.c and tcp.c. Only addresses of simulated nodes are reachable. Any other
 * is refused and reported. */
#include "sim/process/preload/net/socket.h"

#include <sys/poll.h>

#define PORT_FIRST 32768 /* net.ipv4.ip_local_port_range */
#define PORT_COUNT 28232
#define TAKEN_MIN  (SHM_RING / 4) /* bytes read between window updates */
#define PART_MAX   (1U << 16)

/* Adds a record. A peer on the same node sees its effect before the call returns. */
static void report(const struct shm_socket *socket, const struct shm_record *record)
{
    const bool is_urgent = socket->tcp.is_local || record->kind == RECORD_DISCONNECT;
    SHM_ASSERT(record->net.socket == socket_index(socket));
    outbox_add(record, NULL);
    if (is_urgent) {
        scheduler_flush_outbox();
    }
}

static void report_kind(const struct shm_socket *socket, enum shm_net_record kind)
{
    report(socket, &(struct shm_record){.kind = (uint32_t)kind, .net = {socket_index(socket)}});
}

void tcp_options_changed(const struct shm_socket *socket)
{
    if (socket->state == SOCKET_OPEN || socket->state == SOCKET_CONNECTING) {
        report_kind(socket, RECORD_OPTIONS);
    }
}

/* --------------------------------------------------------------------------------------- ports */

static bool overlaps(uint32_t address, uint32_t other)
{
    return address == INADDR_ANY || other == INADDR_ANY || address == other;
}

/* A socket that failed to connect, or whose connection ended, has lost an automatic port. */
static bool holds_port(const struct shm_socket *socket, uint32_t port)
{
    return socket->family == AF_INET && socket->tcp.port == port && socket->state != SOCKET_FREE &&
           socket->state != SOCKET_CLOSED &&
           (socket->state != SOCKET_IDLE || socket->tcp.is_port_bound);
}

/* `wanted` has the address and the options of the socket that wants the port. */
static bool is_taken(const struct shm_socket *socket, uint32_t port, struct shm_time_wait wanted)
{
    const struct shm_time_wait *old = &shm->net.time_wait[port];
    if (old->until_ns > shm->now_ns && overlaps(wanted.address, old->address) &&
        !(wanted.reuses_address && old->reuses_address) &&
        !(wanted.reuses_port && old->reuses_port)) {
        return true;
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *other = socket_at(i);
        const int32_t *options = other->options.value;
        if (other != socket && holds_port(other, port) &&
            overlaps(wanted.address, other->tcp.address) &&
            !(wanted.reuses_port && options[SOCKET_REUSE_PORT] != 0) &&
            !(wanted.reuses_address && options[SOCKET_REUSE_ADDRESS] != 0 &&
              other->state != SOCKET_LISTENING)) {
            return true;
        }
    }
    return false;
}

static bool conflicts(const struct shm_socket *socket, uint32_t address, uint32_t port)
{
    struct shm_time_wait wanted = shm_time_wait_of(socket, 0);
    wanted.address = address;
    return is_taken(socket, port, wanted);
}

/* Chooses an ephemeral port; 0: none is free. A connection may reuse a port in TIME_WAIT. */
static uint32_t choose_port(const struct shm_socket *socket, bool is_for_connection)
{
    for (uint32_t i = 0; i < PORT_COUNT; i++) {
        const uint32_t port = PORT_FIRST + shm->net.ports_chosen++ % PORT_COUNT;
        if (is_for_connection) {
            shm->net.time_wait[port].until_ns = 0;
        }
        if (!is_taken(socket, port, (struct shm_time_wait){.address = INADDR_ANY})) {
            return port;
        }
    }
    return 0;
}

static long bind_tcp(struct shm_socket *socket, const struct socket_address *wanted)
{
    const uint32_t address = ntohl(wanted->inet.sin_addr.s_addr);
    uint32_t port = ntohs(wanted->inet.sin_port);
    if (wanted->size < sizeof(wanted->inet)) {
        return -EINVAL;
    }
    if (wanted->family != AF_INET && (wanted->family != AF_UNSPEC || address != INADDR_ANY)) {
        return -EAFNOSUPPORT;
    }
    if (address != INADDR_ANY && address != shm->address && !shm_is_loopback(address) &&
        !IN_MULTICAST(address) && address != INADDR_BROADCAST &&
        socket->options.value[SOCKET_FREE_BIND] == 0) {
        return -EADDRNOTAVAIL;
    }
    if (socket->state != SOCKET_IDLE || socket->tcp.is_port_bound) {
        return -EINVAL;
    }
    port = port == 0 ? choose_port(socket, false) : conflicts(socket, address, port) ? 0 : port;
    if (port == 0) {
        return -EADDRINUSE;
    }
    socket->tcp.address = address;
    socket->tcp.port = port;
    socket->tcp.is_address_bound = address != INADDR_ANY;
    socket->tcp.is_port_bound = true;
    socket->tcp.is_port_automatic = wanted->inet.sin_port == 0;
    return 0;
}

static long listen_tcp(struct shm_socket *socket)
{
    struct shm_tcp *tcp = &socket->tcp;
    if (socket->state != SOCKET_IDLE || tcp->phase != CONNECT_NONE) {
        return socket->state == SOCKET_LISTENING ? 0 : -EINVAL;
    }
    tcp->port = tcp->is_port_bound ? tcp->port : choose_port(socket, false);
    if (tcp->port == 0 || conflicts(socket, tcp->address, tcp->port)) {
        return -EADDRINUSE;
    }
    tcp->is_port_bound = tcp->is_port_bound && !tcp->is_port_automatic;
    socket->state = SOCKET_LISTENING;
    socket->is_ended = socket->is_shut = false;
    report_kind(socket, RECORD_LISTEN);
    return 0;
}

static long name_tcp(const struct shm_socket *socket, bool of_peer, struct socket_address *address)
{
    const struct shm_tcp *tcp = &socket->tcp;
    address->size = sizeof(address->inet);
    address->inet =
        (struct sockaddr_in){.sin_family = AF_INET,
                             .sin_port = htons((uint16_t)(of_peer ? tcp->peer_port : tcp->port)),
                             .sin_addr = {htonl(of_peer ? tcp->peer_address : tcp->address)}};
    return of_peer && socket->state != SOCKET_OPEN ? -ENOTCONN : 0;
}

/* --------------------------------------------------------------------------------- connections */

static long refuse_address(uint32_t address, uint32_t port)
{
    char text[32];
    size_t at = sizeof(text) - 1;
    text[at] = '\0';
    for (uint32_t i = 0, part = port; i < 5; i++) {
        do {
            text[--at] = (char)('0' + part % 10);
            part /= 10;
        } while (part > 0);
        if (i < 4) {
            text[--at] = i == 0 ? ':' : '.';
            part = address >> 8 * i & 255;
        }
    }
    return outbox_refuse(REFUSAL_CONNECT, text + at, ENETUNREACH);
}

static bool is_node(uint32_t address)
{
    return shm_node_name(shm, address) != NULL;
}

/* Makes the socket unconnected, so that it can connect or listen again. */
static void disconnect(struct shm_socket *socket)
{
    const struct shm_tcp old = socket->tcp;
    const bool was_active = socket->state == SOCKET_OPEN || socket->state == SOCKET_CONNECTING;
    report_kind(socket, RECORD_DISCONNECT);
    queue_read(&socket->queue, (struct queue_span){NULL, 0, socket->queue.size});
    socket->state = SOCKET_IDLE;
    socket->error = was_active ? ECONNRESET : socket->error;
    socket->is_ended = socket->is_shut = false;
    socket->tcp = (struct shm_tcp){.address = old.is_address_bound ? old.address : INADDR_ANY,
                                   .port = old.port,
                                   .is_address_bound = old.is_address_bound,
                                   .is_port_bound = old.is_port_bound,
                                   .is_port_automatic = old.is_port_automatic};
    shm_notify(shm, socket->description, SHM_ALL_EVENTS);
}

static long start_connection(struct shm_socket *socket, const struct socket_address *to)
{
    struct shm_tcp *tcp = &socket->tcp;
    uint32_t address = ntohl(to->inet.sin_addr.s_addr);
    const uint32_t port = ntohs(to->inet.sin_port);
    if (to->size < sizeof(to->inet) || to->family != AF_INET) {
        return to->size < sizeof(to->inet) ? -EINVAL : -EAFNOSUPPORT;
    }
    if (address == INADDR_ANY) {
        address = tcp->is_address_bound ? tcp->address : INADDR_LOOPBACK;
    }
    const bool is_local = shm_is_loopback(address) || address == shm->address;
    if (!is_local && shm_is_loopback(tcp->address)) {
        return -EINVAL;
    }
    if (!is_local && !is_node(address)) {
        return refuse_address(address, port);
    }
    tcp->port = tcp->is_port_bound ? tcp->port : choose_port(socket, true);
    if (tcp->port == 0) {
        return -EADDRNOTAVAIL;
    }
    if (!tcp->is_address_bound) {
        tcp->address = shm_is_loopback(address) ? INADDR_LOOPBACK : shm->address;
    }
    tcp->is_port_bound = tcp->is_port_bound && !tcp->is_port_automatic;
    tcp->peer_address = address;
    tcp->peer_port = port;
    tcp->is_local = is_local;
    tcp->phase = CONNECT_STARTED;
    tcp->window = SHM_RING;
    socket->state = SOCKET_CONNECTING;
    socket->error = 0;
    socket->is_ended = socket->is_shut = false;
    report_kind(socket, RECORD_CONNECT);
    return 0;
}

static long connect_tcp(struct shm_socket *socket, const struct socket_address *to,
                        int64_t until_ns)
{
    const bool starts = socket->tcp.phase == CONNECT_NONE;
    if (to->size < sizeof(to->family)) {
        return -EINVAL;
    }
    if (to->family == AF_UNSPEC) {
        disconnect(socket);
        return 0;
    }
    if (socket->tcp.phase == CONNECT_DONE || socket->state == SOCKET_LISTENING) {
        return -EISCONN;
    }
    long error = starts ? start_connection(socket, to) : 0;
    if (error != 0 || (starts && until_ns == 0)) {
        return error != 0 ? error : -EINPROGRESS;
    }
    while (socket->state == SOCKET_CONNECTING) {
        if (error != 0) {
            return error != -EAGAIN ? error : starts ? -EINPROGRESS : -EALREADY;
        }
        error = socket_wait(socket, until_ns);
    }
    if (socket->state == SOCKET_OPEN) {
        socket->tcp.phase = CONNECT_DONE;
        return 0;
    }
    error = socket_take_error(socket);
    disconnect(socket);
    return error != 0 ? error : -ECONNABORTED;
}

static long shutdown_tcp(struct shm_socket *socket, int how)
{
    struct shm_tcp *tcp = &socket->tcp;
    if (socket->state == SOCKET_CONNECTING || socket->state == SOCKET_LISTENING) {
        if (socket->state == SOCKET_CONNECTING || how != SHUT_WR) {
            disconnect(socket);
        }
        return 0;
    }
    const bool is_open = socket->state == SOCKET_OPEN;
    const bool sends_fin = is_open && how != SHUT_RD && !socket->is_shut;
    socket->is_ended = socket->is_ended || how != SHUT_WR;
    socket->is_shut = socket->is_shut || how != SHUT_RD;
    tcp->phase = is_open ? CONNECT_DONE : tcp->phase;
    if (sends_fin) {
        tcp->closed_first = !tcp->has_fin;
        socket->state = tcp->has_fin ? SOCKET_IDLE : SOCKET_OPEN;
        report_kind(socket, RECORD_END);
    }
    shm_notify(shm, socket->description, SHM_ALL_EVENTS);
    return is_open ? 0 : -ENOTCONN;
}

static void close_tcp(struct shm_socket *socket)
{
    const struct shm_time_wait wait = shm_time_wait_of(socket, shm->now_ns);
    if (socket->state == SOCKET_LISTENING) {
        report_kind(socket, RECORD_DISCONNECT);
    }
    if (wait.until_ns != 0) {
        shm->net.time_wait[socket->tcp.port] = wait;
    }
    const struct shm_record record = {.kind = RECORD_CLOSE,
                                      .close = {socket_index(socket), socket->state}};
    socket->state = SOCKET_CLOSED; /* squall frees it when it reads the record */
    report(socket, &record);
}

/* ---------------------------------------------------------------------------- send and receive */

/* Returns 0 when the socket can take data, else -errno. */
static long await_window(const struct shm_socket *socket, const struct socket_call *call)
{
    long error = 0;
    for (;;) {
        const bool is_connecting = socket->state == SOCKET_CONNECTING;
        if (!is_connecting && (socket->state != SOCKET_OPEN || socket->is_shut)) {
            return -EPIPE;
        }
        if (!is_connecting && (socket->tcp.window > 0 || call->io.size == 0)) {
            return 0;
        }
        if (error != 0) {
            return error;
        }
        error = socket_wait(socket, call->until_ns);
    }
}

/* Sends adjacent bytes from `done` on, and returns their number. */
static uint32_t send_part(struct shm_socket *socket, const struct fd_io *io, size_t done)
{
    const struct iovec *part = io->parts;
    size_t skip = done;
    while (skip >= part->iov_len) {
        skip -= part++->iov_len;
    }
    size_t size = part->iov_len - skip < io->size - done ? part->iov_len - skip : io->size - done;
    size = size < PART_MAX ? size : PART_MAX;
    size = size < socket->tcp.window ? size : socket->tcp.window;
    socket->tcp.window -= (uint32_t)size;
    const struct shm_record record = {
        .kind = RECORD_SEND, .send = {socket_index(socket), done > 0}, .size = (uint32_t)size};
    outbox_add(&record, (const char *)part->iov_base + skip);
    if (socket->tcp.is_local && (done + size == io->size || socket->tcp.window == 0)) {
        scheduler_flush_outbox(); /* not earlier: a reset must not split the parts of a vector */
    }
    return (uint32_t)size;
}

static long send_tcp(struct shm_socket *socket, const struct socket_call *call)
{
    size_t done = 0;
    do {
        long error = await_window(socket, call);
        if (error != 0 && done > 0) {
            break;
        }
        error = error == -EPIPE && socket->error != 0 ? socket_take_error(socket) : error;
        if (error != 0) {
            return error == -EPIPE ? socket_broken_pipe(call) : error;
        }
        done += call->io.size > 0 ? send_part(socket, &call->io, done) : 0;
    } while (done < call->io.size);
    compute_add(COST_SEND, done > 0 ? 1 : 0);
    return (long)done;
}

/* Copies what has arrived, and returns the total of the call. */
static size_t take(struct shm_socket *socket, const struct socket_call *call, size_t done)
{
    const struct fd_io *io = (call->flags & MSG_TRUNC) != 0 ? NULL : &call->io;
    if ((call->flags & MSG_PEEK) != 0) {
        uint32_t page = socket->queue.first;
        return queue_peek(&page, (struct queue_span){io, 0, call->io.size});
    }
    const size_t got =
        queue_read(&socket->queue, (struct queue_span){io, done, call->io.size - done});
    compute_requests(socket, shm_takes_requests(socket) ? got : 0);
    socket->tcp.taken += (uint32_t)got;
    if (socket->tcp.taken >= TAKEN_MIN) {
        const struct shm_record record = {.kind = RECORD_TAKEN,
                                          .taken = {socket_index(socket), socket->tcp.taken}};
        socket->tcp.taken = 0;
        report(socket, &record);
    }
    return done + got;
}

static long receive_tcp(struct shm_socket *socket, struct socket_call *call)
{
    const size_t target = socket_receive_target(socket, call);
    size_t done = 0;
    long error = 0;
    if ((call->flags & MSG_ERRQUEUE) != 0 || socket->state == SOCKET_LISTENING) {
        return (call->flags & MSG_ERRQUEUE) != 0 ? -EAGAIN : -ENOTCONN;
    }
    for (;;) {
        done = take(socket, call, done);
        const bool is_over = socket->is_ended || socket->state == SOCKET_IDLE;
        if (done >= target || (call->io.size == 0 && shm_unread(socket) > 0) ||
            (done > 0 && (is_over || error != 0))) {
            return (long)done;
        }
        if (is_over) {
            return socket->tcp.has_fin  ? 0
                   : socket->error != 0 ? socket_take_error(socket)
                   : socket->is_ended   ? 0
                                        : -ENOTCONN;
        }
        if (error != 0) {
            return error;
        }
        error = socket_wait(socket, call->until_ns);
        if (call->io.size == 0 && call->until_ns != 0) {
            return 0; /* any wakeup ends a receive of no bytes */
        }
    }
}

static uint32_t poll_tcp(const struct shm_socket *socket)
{
    if (socket->state == SOCKET_LISTENING) {
        return socket->backlog_count > 0 ? POLLIN | POLLRDNORM : 0;
    }
    if (socket->state == SOCKET_CONNECTING) {
        return 0;
    }
    const bool is_idle = socket->state == SOCKET_IDLE;
    const uint32_t low_water = (uint32_t)socket->options.value[SOCKET_RECEIVE_LOW_WATER];
    uint32_t events = socket->error != 0 ? POLLERR : 0;
    events |= is_idle || (socket->is_ended && socket->is_shut) ? POLLHUP : 0;
    events |= socket->is_ended ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    events |= shm_unread(socket) >= low_water || shm_unread(socket) >= SHM_RING - TAKEN_MIN
                  ? POLLIN | POLLRDNORM
                  : 0;
    events |= is_idle || socket->is_shut || socket->tcp.window > 0 ? POLLOUT | POLLWRNORM : 0;
    return events;
}

/* Sent data is in flight or in the peer's buffer, so none is reported as waiting to be sent. */
static long queued_tcp(const struct shm_socket *socket, bool is_output)
{
    return is_output ? 0 : shm_unread(socket);
}

const struct socket_family tcp_family = {.bind = bind_tcp,
                                         .listen = listen_tcp,
                                         .connect = connect_tcp,
                                         .name = name_tcp,
                                         .shutdown = shutdown_tcp,
                                         .send = send_tcp,
                                         .receive = receive_tcp,
                                         .poll = poll_tcp,
                                         .queued = queued_tcp,
                                         .close = close_tcp};
