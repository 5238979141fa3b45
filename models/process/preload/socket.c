/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program's side of TCP. Sent data goes into the outbox, and received data is in the ring of
 * the socket. The descriptor is an unconnected Unix domain socket, so the kernel manages
 * numbers, duplicates and flags. Only addresses of simulated nodes are reachable. Any other is
 * refused and reported. */
#include "fd.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/poll.h>
#include <sys/socket.h>

#define PORT_FIRST 32768 /* first ephemeral port */
#define TAKEN_MIN  (SHM_RING / 4)
#define PART_MAX   (1U << 16)

/* The socket behind an open descriptor. */
static struct shm_socket *socket_at(uint32_t index)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    struct shm_socket *socket = &shm->net.socket[index];
    SHM_ASSERT(socket->references > 0);
    SHM_ASSERT(socket->state != SOCKET_FREE && socket->state != SOCKET_CLOSED);
    return socket;
}

static struct shm_socket *socket_of(long file)
{
    const struct descriptor *descriptor = fd_of(file);
    return descriptor->kind == FD_SOCKET ? socket_at(descriptor->index) : NULL;
}

static uint32_t index_of(const struct shm_socket *socket)
{
    return (uint32_t)(socket - shm->net.socket);
}

/* ---------------------------------------------------------------------------- connection setup */

/* Returns a new descriptor for the socket, or -errno. */
static long describe(uint32_t index, long flags)
{
    if (index == SHM_SOCKETS) {
        return -ENFILE;
    }
    struct shm_socket *socket = &shm->net.socket[index];
    const long file =
        REAL(SYS_socket, AF_UNIX, SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC)), 0);
    if (file < 0 || file >= FILES) {
        socket->state = SOCKET_FREE;
        return file < 0 ? file : -EMFILE;
    }
    descriptors[file] = (struct descriptor){FD_SOCKET, (uint16_t)index};
    socket->references = 1;
    socket->is_blocking = (flags & SOCK_NONBLOCK) == 0;
    return file;
}

long sys_socket(const long *arg)
{
    if (arg[0] != AF_INET || (arg[1] & 15) != SOCK_STREAM) {
        const char *kind = arg[0] == AF_INET    ? "UDP or raw"
                           : arg[0] == AF_INET6 ? "IPv6"
                           : arg[0] == AF_UNIX  ? "Unix domain"
                                                : "not IPv4";
        return outbox_refuse(REFUSAL_UNSUPPORTED, kind, EAFNOSUPPORT);
    }
    return describe(shm_socket_new(shm, SOCKET_NEW), arg[1]);
}

static uint32_t free_port(void)
{
    uint32_t port = PORT_FIRST;
    for (uint32_t i = 0; i < SHM_SOCKETS; i++) {
        if (shm->net.socket[i].state != SOCKET_FREE && shm->net.socket[i].port == port) {
            port++;
            i = UINT32_MAX; /* restart the scan */
        }
    }
    return port;
}

long sys_bind(const long *arg)
{
    struct shm_socket *socket = socket_of(arg[0]);
    const struct sockaddr_in *wanted = POINTER(const struct sockaddr_in, arg[1]);
    if (socket == NULL || wanted->sin_family != AF_INET) {
        return socket == NULL ? -ENOTSOCK : -EAFNOSUPPORT;
    }
    const uint32_t port = ntohs(wanted->sin_port);
    for (uint32_t i = 0; i < SHM_SOCKETS && port != 0; i++) {
        if (shm->net.socket[i].state == SOCKET_LISTENING && shm->net.socket[i].port == port) {
            return -EADDRINUSE;
        }
    }
    socket->address = ntohl(wanted->sin_addr.s_addr);
    socket->port = port != 0 ? port : free_port();
    return 0;
}

long sys_listen(const long *arg)
{
    struct shm_socket *socket = socket_of(arg[0]);
    if (socket == NULL) {
        return -ENOTSOCK;
    }
    socket->port = socket->port != 0 ? socket->port : free_port();
    socket->state = SOCKET_LISTENING;
    outbox_add(&(struct shm_record){.kind = RECORD_LISTEN,
                                    .socket = index_of(socket),
                                    .port = socket->port},
               NULL);
    return 0;
}

static void refuse_address(uint32_t address, uint32_t port)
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
    outbox_refuse(REFUSAL_CONNECT, text + at, ENETUNREACH);
}

static long await_connection(struct shm_socket *socket)
{
    while (socket->state == SOCKET_CONNECTING) {
        if (scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
    const int32_t error = socket->error;
    socket->error = 0;
    return -error;
}

long sys_connect(const long *arg)
{
    struct shm_socket *socket = socket_of(arg[0]);
    const struct sockaddr_in *to = POINTER(const struct sockaddr_in, arg[1]);
    if (socket == NULL || to->sin_family != AF_INET) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "not IPv4",
                             socket == NULL ? EACCES : EAFNOSUPPORT);
    }
    if (socket->state != SOCKET_NEW) {
        return socket->state == SOCKET_CONNECTING ? -EALREADY : -EISCONN;
    }
    uint32_t address = ntohl(to->sin_addr.s_addr);
    address = address >> 24 == 127 || address == 0 ? shm->address : address;
    const uint32_t port = ntohs(to->sin_port);
    if (address - shm->first >= shm->nodes) {
        refuse_address(address, port);
        return -ENETUNREACH;
    }
    socket->state = SOCKET_CONNECTING;
    socket->address = shm->address;
    socket->port = socket->port != 0 ? socket->port : free_port();
    socket->peer_address = address;
    socket->peer_port = port;
    outbox_add(
        &(struct shm_record){
            .kind = RECORD_CONNECT, .socket = index_of(socket), .address = address, .port = port},
        NULL);
    return socket->is_blocking ? await_connection(socket) : -EINPROGRESS;
}

static long say_address(uint32_t address, uint32_t port, const long *arg)
{
    struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    socklen_t *size = POINTER(socklen_t, arg[2]);
    own.sin_addr.s_addr = htonl(address);
    if (POINTER(void, arg[1]) != NULL && size != NULL) {
        memcpy(POINTER(void, arg[1]), &own, *size < sizeof(own) ? *size : sizeof(own));
        *size = sizeof(own);
    }
    return 0;
}

static long accept_one(const long *arg, long flags)
{
    struct shm_socket *listener = socket_of(arg[0]);
    if (listener == NULL || listener->state != SOCKET_LISTENING) {
        return listener == NULL ? -ENOTSOCK : -EINVAL;
    }
    while (listener->backlog == 0) {
        if (!listener->is_blocking) {
            return -EAGAIN;
        }
        if (scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
    const uint32_t index = listener->backlog - 1;
    if (listener->state != SOCKET_LISTENING) { /* another thread closed it during the wait */
        shm->is_untracked = 1;
    }
    SHM_ASSERT(index < SHM_SOCKETS && shm->net.socket[index].references == 0);
    const long file = describe(index, flags);
    if (file >= 0) {
        listener->backlog = shm->net.socket[index].next;
        say_address(shm->net.socket[index].peer_address, shm->net.socket[index].peer_port, arg);
    } else { /* the backlog still links the socket, which is now free */
        shm->is_untracked = 1;
    }
    return file;
}

long sys_accept(const long *arg)
{
    return accept_one(arg, 0);
}

long sys_accept4(const long *arg)
{
    return accept_one(arg, arg[3]);
}

/* ---------------------------------------------------------------------------- send and receive */

static uint32_t room_of(const struct shm_socket *socket, const struct iovec *part, size_t done)
{
    const size_t left = part->iov_len - done;
    const size_t room = left < PART_MAX ? left : PART_MAX;
    return (uint32_t)(room < socket->window ? room : socket->window);
}

long socket_send(uint32_t index, const struct bytes *bytes)
{
    struct shm_socket *socket = socket_at(index);
    const bool may_wait = socket->is_blocking && (bytes->flags & MSG_DONTWAIT) == 0;
    long sent = 0;
    for (int i = 0; i < bytes->count; i++) {
        const struct iovec *part = &bytes->parts[i];
        for (size_t done = 0; done < part->iov_len;) {
            if (socket->error != 0 || socket->is_shut != 0 || socket->state != SOCKET_OPEN) {
                const long error = socket->error != 0             ? -socket->error
                                   : socket->state == SOCKET_OPEN ? -EPIPE
                                                                  : -ENOTCONN;
                socket->error = 0;
                return sent > 0 ? sent : error;
            }
            const uint32_t size = room_of(socket, part, done);
            if (size == 0) {
                if (!may_wait || scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
                    return sent > 0 ? sent : may_wait ? -EINTR : -EAGAIN;
                }
                continue;
            }
            outbox_add(&(struct shm_record){.kind = RECORD_SEND, .socket = index, .size = size},
                       (const char *)part->iov_base + done);
            socket->window -= size;
            done += size;
            sent += size;
        }
    }
    return sent;
}

/* Consumes received bytes. The sender gets a window update after every TAKEN_MIN of them. */
static void take(struct shm_socket *socket, uint32_t size)
{
    SHM_ASSERT(size <= shm_unread(socket));
    socket->first += size;
    socket->taken += size;
    if (socket->taken >= TAKEN_MIN) {
        outbox_add(&(struct shm_record){.kind = RECORD_TAKEN,
                                        .socket = index_of(socket),
                                        .word = socket->taken},
                   NULL);
        socket->taken = 0;
    }
}

long socket_receive(uint32_t index, const struct bytes *bytes)
{
    struct shm_socket *socket = socket_at(index);
    const bool may_wait = socket->is_blocking && (bytes->flags & MSG_DONTWAIT) == 0;
    long got = 0;
    while (shm_unread(socket) == 0) {
        if (socket->error != 0) {
            const long error = -socket->error;
            socket->error = 0;
            return error;
        }
        if (socket->is_ended != 0 || socket->state != SOCKET_OPEN) {
            return socket->is_ended != 0 ? 0 : -ENOTCONN;
        }
        if (!may_wait) {
            return -EAGAIN;
        }
        if (scheduler_wait(SHM_NEVER, shm->events) == -EINTR) {
            return -EINTR;
        }
    }
    for (int i = 0; i < bytes->count && shm_unread(socket) > 0; i++) {
        const size_t size = bytes->parts[i].iov_len;
        const uint32_t count = shm_peek(shm, index, bytes->parts[i].iov_base,
                                        size < SHM_RING ? (uint32_t)size : SHM_RING);
        got += count;
        if ((bytes->flags & MSG_PEEK) != 0) {
            break;
        }
        take(socket, count);
    }
    return got;
}

/* A socketpair(2) belongs to the kernel, and both ends are in this node. */
static long await_pair(long file, short events, long flags)
{
    const long result = (flags & MSG_DONTWAIT) != 0 ? 0 : fd_await(file, events);
    notify_kernel_event();
    return result;
}

long sys_sendto(const long *arg)
{
    const struct iovec part = {POINTER(void, arg[1]), (size_t)arg[2]};
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind != FD_SOCKET) {
        const long result = await_pair(arg[0], POLLOUT, arg[3]);
        return result < 0 ? result
                          : REAL(SYS_sendto, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
    }
    return socket_send(descriptor->index, &(struct bytes){&part, 1, (int)arg[3]});
}

long sys_recvfrom(const long *arg)
{
    const struct iovec part = {POINTER(void, arg[1]), (size_t)arg[2]};
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind != FD_SOCKET) {
        const long result = await_pair(arg[0], POLLIN, arg[3]);
        return result < 0 ? result
                          : REAL(SYS_recvfrom, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
    }
    return socket_receive(descriptor->index, &(struct bytes){&part, 1, (int)arg[3]});
}

long sys_sendmsg(const long *arg)
{
    const struct msghdr *message = POINTER(const struct msghdr, arg[1]);
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind != FD_SOCKET) {
        const long result = await_pair(arg[0], POLLOUT, arg[2]);
        return result < 0 ? result : REAL(SYS_sendmsg, arg[0], arg[1], arg[2]);
    }
    return socket_send(descriptor->index,
                       &(struct bytes){message->msg_iov, (int)message->msg_iovlen, (int)arg[2]});
}

long sys_recvmsg(const long *arg)
{
    struct msghdr *message = POINTER(struct msghdr, arg[1]);
    const struct descriptor *descriptor = fd_of(arg[0]);
    if (descriptor->kind != FD_SOCKET) {
        const long result = await_pair(arg[0], POLLIN, arg[2]);
        return result < 0 ? result : REAL(SYS_recvmsg, arg[0], arg[1], arg[2]);
    }
    message->msg_controllen = 0;
    message->msg_flags = 0;
    return socket_receive(descriptor->index,
                          &(struct bytes){message->msg_iov, (int)message->msg_iovlen, (int)arg[2]});
}

short socket_ready(uint32_t index)
{
    const struct shm_socket *socket = socket_at(index);
    short ready = 0;
    if (socket->state == SOCKET_LISTENING) {
        return socket->backlog != 0 ? POLLIN | POLLRDNORM : 0;
    }
    if (socket->state == SOCKET_CONNECTING) {
        return 0;
    }
    ready |= shm_unread(socket) > 0 ? POLLIN | POLLRDNORM : 0;
    ready |= socket->is_ended != 0 ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    ready |= socket->window > 0 && socket->state == SOCKET_OPEN ? POLLOUT | POLLWRNORM : 0;
    ready |= socket->error != 0 ? POLLERR | POLLIN | POLLOUT | POLLHUP : 0;
    ready |= socket->state == SOCKET_NEW || (socket->is_ended != 0 && socket->is_shut != 0)
                 ? POLLOUT | POLLHUP
                 : 0;
    return ready;
}

/* -------------------------------------------------------------------------- close and shutdown */

void socket_unref(uint32_t index)
{
    scheduler_check_caller();
    struct shm_socket *socket = socket_at(index);
    if (--socket->references > 0) {
        return;
    }
    outbox_add(&(struct shm_record){.kind = RECORD_CLOSE, .socket = index}, NULL);
    socket->state = SOCKET_CLOSED; /* squall frees it when it reads the record */
}

long sys_shutdown(const long *arg)
{
    const struct descriptor *descriptor = fd_of(arg[0]);
    struct shm_socket *socket = &shm->net.socket[descriptor->index];
    if (descriptor->kind != FD_SOCKET) {
        notify_kernel_event();
        return REAL(SYS_shutdown, arg[0], arg[1]);
    }
    if (socket->state != SOCKET_OPEN) {
        return -ENOTCONN;
    }
    if (arg[1] != SHUT_RD && socket->is_shut == 0) {
        socket->is_shut = 1;
        outbox_add(&(struct shm_record){.kind = RECORD_END, .socket = index_of(socket)}, NULL);
    }
    socket->is_ended = arg[1] != SHUT_WR ? 1 : socket->is_ended;
    return 0;
}

/* ------------------------------------------------------------------------------------- options */

long sys_getsockname(const long *arg)
{
    const struct shm_socket *socket = socket_of(arg[0]);
    return socket == NULL ? REAL(SYS_getsockname, arg[0], arg[1], arg[2])
                          : say_address(socket->address, socket->port, arg);
}

long sys_getpeername(const long *arg)
{
    const struct shm_socket *socket = socket_of(arg[0]);
    if (socket == NULL) {
        return REAL(SYS_getpeername, arg[0], arg[1], arg[2]);
    }
    return socket->state == SOCKET_OPEN ? say_address(socket->peer_address, socket->peer_port, arg)
                                        : -ENOTCONN;
}

long sys_setsockopt(const long *arg)
{
    return socket_of(arg[0]) != NULL ? 0
                                     : REAL(SYS_setsockopt, arg[0], arg[1], arg[2], arg[3], arg[4]);
}

long sys_getsockopt(const long *arg)
{
    struct shm_socket *socket = socket_of(arg[0]);
    int *value = POINTER(int, arg[3]);
    if (socket == NULL) {
        return REAL(SYS_getsockopt, arg[0], arg[1], arg[2], arg[3], arg[4]);
    }
    if (arg[1] == IPPROTO_TCP && arg[2] == TCP_INFO) {
        return -ENOPROTOOPT;
    }
    *value = 0;
    *POINTER(socklen_t, arg[4]) = sizeof(*value);
    if (arg[1] == SOL_SOCKET && arg[2] == SO_ERROR) {
        *value = socket->error;
        socket->error = 0;
    } else if (arg[1] == SOL_SOCKET && arg[2] == SO_TYPE) {
        *value = SOCK_STREAM;
    } else if (arg[1] == SOL_SOCKET && arg[2] == SO_DOMAIN) {
        *value = AF_INET;
    } else if (arg[1] == SOL_SOCKET && arg[2] == SO_ACCEPTCONN) {
        *value = socket->state == SOCKET_LISTENING;
    } else if (arg[1] == SOL_SOCKET && (arg[2] == SO_RCVBUF || arg[2] == SO_SNDBUF)) {
        *value = SHM_RING;
    }
    return 0;
}
