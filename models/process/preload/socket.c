/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP as a program sees it. What it sends goes into the outbox, what it receives lies in the ring
 * of its socket. The descriptor is that of a local socket of the system that is connected to
 * nothing, so numbers, copies and flags are the kernel's. Addresses are those of the nodes of the
 * simulation; any other is refused, and squall names it. */
#include "preload.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/poll.h>
#include <sys/socket.h>

#define PORT_FIRST 32768 /* of those that nobody chose */
#define TAKEN_MIN  (PAGE_RING / 4)
#define PART_MAX   (1U << 16)

call call_socket, call_socketpair, call_bind, call_listen, call_connect, call_accept, call_accept4,
    call_shutdown, call_getsockname, call_getpeername, call_setsockopt, call_getsockopt,
    call_sendto, call_recvfrom, call_sendmsg, call_recvmsg;

static struct page_socket *socket_of(long file)
{
    const struct descriptor *descriptor = descriptor_of(file);
    return descriptor->kind == FILE_SOCKET ? &page->socket[descriptor->index] : NULL;
}

static uint32_t index_of(const struct page_socket *socket)
{
    return (uint32_t)(socket - page->socket);
}

/* ----------------------------------------------------------------------------------- beginnings */

/* A descriptor for the socket; -errno. */
static long describe(uint32_t index, long flags)
{
    if (index == PAGE_SOCKETS) {
        return -ENFILE;
    }
    struct page_socket *socket = &page->socket[index];
    const long file =
        REAL(SYS_socket, AF_UNIX, SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC)), 0);
    if (file < 0 || file >= FILES) {
        socket->state = SOCKET_FREE;
        return file < 0 ? file : -EMFILE;
    }
    descriptors[file] = (struct descriptor){FILE_SOCKET, (uint16_t)index};
    socket->references = 1;
    socket->is_blocking = (flags & SOCK_NONBLOCK) == 0;
    return file;
}

long call_socket(const long *word)
{
    if (word[0] != AF_INET || (word[1] & 15) != SOCK_STREAM) {
        const char *kind = word[0] == AF_INET    ? "UDP or raw"
                           : word[0] == AF_INET6 ? "IPv6"
                           : word[0] == AF_UNIX  ? "Unix domain"
                                                 : "not IPv4";
        return refuse(REFUSAL_UNSUPPORTED, kind, EAFNOSUPPORT);
    }
    return describe(page_socket_new(page, SOCKET_NEW), word[1]);
}

long call_socketpair(const long *word)
{
    return REAL(SYS_socketpair, word[0], word[1], word[2], word[3]);
}

static uint32_t free_port(void)
{
    uint32_t port = PORT_FIRST;
    for (uint32_t i = 0; i < PAGE_SOCKETS; i++) {
        if (page->socket[i].state != SOCKET_FREE && page->socket[i].port == port) {
            port++;
            i = UINT32_MAX; /* from the first one again */
        }
    }
    return port;
}

long call_bind(const long *word)
{
    struct page_socket *socket = socket_of(word[0]);
    const struct sockaddr_in *wanted = POINTER(const struct sockaddr_in, word[1]);
    if (socket == NULL || wanted->sin_family != AF_INET) {
        return socket == NULL ? -ENOTSOCK : -EAFNOSUPPORT;
    }
    const uint32_t port = ntohs(wanted->sin_port);
    for (uint32_t i = 0; i < PAGE_SOCKETS && port != 0; i++) {
        if (page->socket[i].state == SOCKET_LISTENS && page->socket[i].port == port) {
            return -EADDRINUSE;
        }
    }
    socket->address = ntohl(wanted->sin_addr.s_addr);
    socket->port = port != 0 ? port : free_port();
    return 0;
}

long call_listen(const long *word)
{
    struct page_socket *socket = socket_of(word[0]);
    if (socket == NULL) {
        return -ENOTSOCK;
    }
    socket->port = socket->port != 0 ? socket->port : free_port();
    socket->state = SOCKET_LISTENS;
    report(&(struct page_record){.kind = RECORD_LISTEN,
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
    refuse(REFUSAL_CONNECT, text + at, ENETUNREACH);
}

static long await_connection(struct page_socket *socket)
{
    while (socket->state == SOCKET_CONNECTS) {
        if (turn_wait(PAGE_NEVER, page->news) == -EINTR) {
            return -EINTR;
        }
    }
    const int32_t error = socket->error;
    socket->error = 0;
    return -error;
}

long call_connect(const long *word)
{
    struct page_socket *socket = socket_of(word[0]);
    const struct sockaddr_in *to = POINTER(const struct sockaddr_in, word[1]);
    if (socket == NULL || to->sin_family != AF_INET) {
        return refuse(REFUSAL_UNSUPPORTED, "not IPv4", socket == NULL ? EACCES : EAFNOSUPPORT);
    }
    if (socket->state != SOCKET_NEW) {
        return socket->state == SOCKET_CONNECTS ? -EALREADY : -EISCONN;
    }
    uint32_t address = ntohl(to->sin_addr.s_addr);
    address = address >> 24 == 127 || address == 0 ? page->address : address;
    const uint32_t port = ntohs(to->sin_port);
    if (address - page->first >= page->nodes) {
        refuse_address(address, port);
        return -ENETUNREACH;
    }
    socket->state = SOCKET_CONNECTS;
    socket->address = page->address;
    socket->port = socket->port != 0 ? socket->port : free_port();
    socket->peer_address = address;
    socket->peer_port = port;
    report(
        &(struct page_record){
            .kind = RECORD_CONNECT, .socket = index_of(socket), .address = address, .port = port},
        NULL);
    return socket->is_blocking ? await_connection(socket) : -EINPROGRESS;
}

static long say_address(uint32_t address, uint32_t port, const long *word)
{
    struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    socklen_t *size = POINTER(socklen_t, word[2]);
    own.sin_addr.s_addr = htonl(address);
    if (POINTER(void, word[1]) != NULL && size != NULL) {
        memcpy(POINTER(void, word[1]), &own, *size < sizeof(own) ? *size : sizeof(own));
        *size = sizeof(own);
    }
    return 0;
}

static long accept_one(const long *word, long flags)
{
    struct page_socket *listener = socket_of(word[0]);
    if (listener == NULL || listener->state != SOCKET_LISTENS) {
        return listener == NULL ? -ENOTSOCK : -EINVAL;
    }
    while (listener->backlog == 0) {
        if (!listener->is_blocking) {
            return -EAGAIN;
        }
        if (turn_wait(PAGE_NEVER, page->news) == -EINTR) {
            return -EINTR;
        }
    }
    const uint32_t index = listener->backlog - 1;
    const long file = describe(index, flags);
    if (file >= 0) {
        listener->backlog = page->socket[index].next;
        say_address(page->socket[index].peer_address, page->socket[index].peer_port, word);
    }
    return file;
}

long call_accept(const long *word)
{
    return accept_one(word, 0);
}

long call_accept4(const long *word)
{
    return accept_one(word, word[3]);
}

/* --------------------------------------------------------------------------------------- content
 */

static uint32_t room_of(const struct page_socket *socket, const struct iovec *part, size_t done)
{
    const size_t left = part->iov_len - done;
    const size_t room = left < PART_MAX ? left : PART_MAX;
    return (uint32_t)(room < socket->window ? room : socket->window);
}

long socket_send(uint32_t index, const struct bytes *bytes)
{
    struct page_socket *socket = &page->socket[index];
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
                if (!may_wait || turn_wait(PAGE_NEVER, page->news) == -EINTR) {
                    return sent > 0 ? sent : may_wait ? -EINTR : -EAGAIN;
                }
                continue;
            }
            report(&(struct page_record){.kind = RECORD_SEND, .socket = index, .size = size},
                   (const char *)part->iov_base + done);
            socket->window -= size;
            done += size;
            sent += size;
        }
    }
    return sent;
}

/* The sender may send more, and hears so now and then. */
static void take(struct page_socket *socket, uint32_t size)
{
    socket->first += size;
    socket->taken += size;
    if (socket->taken >= TAKEN_MIN) {
        report(&(struct page_record){.kind = RECORD_TAKEN,
                                     .socket = index_of(socket),
                                     .word = socket->taken},
               NULL);
        socket->taken = 0;
    }
}

long socket_receive(uint32_t index, const struct bytes *bytes)
{
    struct page_socket *socket = &page->socket[index];
    const bool may_wait = socket->is_blocking && (bytes->flags & MSG_DONTWAIT) == 0;
    long got = 0;
    while (page_waiting(socket) == 0) {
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
        if (turn_wait(PAGE_NEVER, page->news) == -EINTR) {
            return -EINTR;
        }
    }
    for (int i = 0; i < bytes->count && page_waiting(socket) > 0; i++) {
        const size_t size = bytes->parts[i].iov_len;
        const uint32_t count = page_look(page, index, bytes->parts[i].iov_base,
                                         size < PAGE_RING ? (uint32_t)size : PAGE_RING);
        got += count;
        if ((bytes->flags & MSG_PEEK) != 0) {
            break;
        }
        take(socket, count);
    }
    return got;
}

/* A pair of sockets is the system's, and only programs of this node have it. */
static long await_pair(long file, short events, long flags)
{
    const long result = (flags & MSG_DONTWAIT) != 0 ? 0 : descriptor_await(file, events);
    tell_system_news();
    return result;
}

long call_sendto(const long *word)
{
    const struct iovec part = {POINTER(void, word[1]), (size_t)word[2]};
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (descriptor->kind != FILE_SOCKET) {
        const long result = await_pair(word[0], POLLOUT, word[3]);
        return result < 0 ? result
                          : REAL(SYS_sendto, word[0], word[1], word[2], word[3], word[4], word[5]);
    }
    return socket_send(descriptor->index, &(struct bytes){&part, 1, (int)word[3]});
}

long call_recvfrom(const long *word)
{
    const struct iovec part = {POINTER(void, word[1]), (size_t)word[2]};
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (descriptor->kind != FILE_SOCKET) {
        const long result = await_pair(word[0], POLLIN, word[3]);
        return result < 0
                   ? result
                   : REAL(SYS_recvfrom, word[0], word[1], word[2], word[3], word[4], word[5]);
    }
    return socket_receive(descriptor->index, &(struct bytes){&part, 1, (int)word[3]});
}

long call_sendmsg(const long *word)
{
    const struct msghdr *message = POINTER(const struct msghdr, word[1]);
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (descriptor->kind != FILE_SOCKET) {
        const long result = await_pair(word[0], POLLOUT, word[2]);
        return result < 0 ? result : REAL(SYS_sendmsg, word[0], word[1], word[2]);
    }
    return socket_send(descriptor->index,
                       &(struct bytes){message->msg_iov, (int)message->msg_iovlen, (int)word[2]});
}

long call_recvmsg(const long *word)
{
    struct msghdr *message = POINTER(struct msghdr, word[1]);
    const struct descriptor *descriptor = descriptor_of(word[0]);
    if (descriptor->kind != FILE_SOCKET) {
        const long result = await_pair(word[0], POLLIN, word[2]);
        return result < 0 ? result : REAL(SYS_recvmsg, word[0], word[1], word[2]);
    }
    message->msg_controllen = 0;
    message->msg_flags = 0;
    return socket_receive(
        descriptor->index,
        &(struct bytes){message->msg_iov, (int)message->msg_iovlen, (int)word[2]});
}

short socket_ready(uint32_t index)
{
    const struct page_socket *socket = &page->socket[index];
    short ready = 0;
    if (socket->state == SOCKET_LISTENS) {
        return socket->backlog != 0 ? POLLIN | POLLRDNORM : 0;
    }
    if (socket->state == SOCKET_CONNECTS) {
        return 0;
    }
    ready |= page_waiting(socket) > 0 ? POLLIN | POLLRDNORM : 0;
    ready |= socket->is_ended != 0 ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    ready |= socket->window > 0 && socket->state == SOCKET_OPEN ? POLLOUT | POLLWRNORM : 0;
    ready |= socket->error != 0 ? POLLERR | POLLIN | POLLOUT | POLLHUP : 0;
    ready |= socket->state == SOCKET_NEW || (socket->is_ended != 0 && socket->is_shut != 0)
                 ? POLLOUT | POLLHUP
                 : 0;
    return ready;
}

/* --------------------------------------------------------------------------------------- endings
 */

void socket_drop(uint32_t index)
{
    struct page_socket *socket = &page->socket[index];
    if (--socket->references > 0) {
        return;
    }
    report(&(struct page_record){.kind = RECORD_CLOSE, .socket = index}, NULL);
    socket->state = SOCKET_CLOSED; /* squall frees it when it knows */
}

long call_shutdown(const long *word)
{
    const struct descriptor *descriptor = descriptor_of(word[0]);
    struct page_socket *socket = &page->socket[descriptor->index];
    if (descriptor->kind != FILE_SOCKET) {
        tell_system_news();
        return REAL(SYS_shutdown, word[0], word[1]);
    }
    if (socket->state != SOCKET_OPEN) {
        return -ENOTCONN;
    }
    if (word[1] != SHUT_RD && socket->is_shut == 0) {
        socket->is_shut = 1;
        report(&(struct page_record){.kind = RECORD_END, .socket = index_of(socket)}, NULL);
    }
    socket->is_ended = word[1] != SHUT_WR ? 1 : socket->is_ended;
    return 0;
}

/* --------------------------------------------------------------------------------------- options
 */

long call_getsockname(const long *word)
{
    const struct page_socket *socket = socket_of(word[0]);
    return socket == NULL ? REAL(SYS_getsockname, word[0], word[1], word[2])
                          : say_address(socket->address, socket->port, word);
}

long call_getpeername(const long *word)
{
    const struct page_socket *socket = socket_of(word[0]);
    if (socket == NULL) {
        return REAL(SYS_getpeername, word[0], word[1], word[2]);
    }
    return socket->state == SOCKET_OPEN ? say_address(socket->peer_address, socket->peer_port, word)
                                        : -ENOTCONN;
}

long call_setsockopt(const long *word)
{
    return socket_of(word[0]) != NULL
               ? 0
               : REAL(SYS_setsockopt, word[0], word[1], word[2], word[3], word[4]);
}

long call_getsockopt(const long *word)
{
    struct page_socket *socket = socket_of(word[0]);
    int *value = POINTER(int, word[3]);
    if (socket == NULL) {
        return REAL(SYS_getsockopt, word[0], word[1], word[2], word[3], word[4]);
    }
    if (word[1] == IPPROTO_TCP && word[2] == TCP_INFO) {
        return -ENOPROTOOPT;
    }
    *value = 0;
    *POINTER(socklen_t, word[4]) = sizeof(*value);
    if (word[1] == SOL_SOCKET && word[2] == SO_ERROR) {
        *value = socket->error;
        socket->error = 0;
    } else if (word[1] == SOL_SOCKET && word[2] == SO_TYPE) {
        *value = SOCK_STREAM;
    } else if (word[1] == SOL_SOCKET && word[2] == SO_DOMAIN) {
        *value = AF_INET;
    } else if (word[1] == SOL_SOCKET && word[2] == SO_ACCEPTCONN) {
        *value = socket->state == SOCKET_LISTENS;
    } else if (word[1] == SOL_SOCKET && (word[2] == SO_RCVBUF || word[2] == SO_SNDBUF)) {
        *value = PAGE_RING;
    }
    return 0;
}
