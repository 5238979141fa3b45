/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations on descriptions, queues and sockets in the shared memory. shm_socket.c is compiled
 * into both the model and the node's kernel. */
#ifndef SQUALL_PROCESS_SHM_SOCKET_H
#define SQUALL_PROCESS_SHM_SOCKET_H

#include "sim/process/shm/shm.h"

#include <stddef.h>

#define SHM_ALL_EVENTS UINT32_MAX

/* ----------------------------------------------------------------------------------- readiness */

/* The bit of a description in shm_fd.waits. */
static inline uint64_t shm_wait_bit(uint32_t description)
{
    return UINT64_C(1) << description % 64;
}

/* Wakes the threads that wait for a description. */
void shm_wake(struct shm *shm, uint32_t description);
/* Also tells the epoll instances that watch it for one of these poll(2) events. */
void shm_notify(struct shm *shm, uint32_t description, uint32_t events);
/* Appends an interest to the ready list of its epoll instance, unless it is there. */
void shm_list_ready(struct shm *shm, uint32_t interest);

/* -------------------------------------------------------------------------------------- queues */

/* Buffers stop growing when they use half of the pages, as under Linux's memory pressure. */
static inline bool shm_is_short_of_pages(const struct shm *shm)
{
    return shm->net.pages_used > SHM_PAGES / 2;
}

/* Appends an empty page. 0: none is left, and the run ends without a verdict. */
uint32_t shm_queue_grow(struct shm *shm, struct shm_queue *queue, enum shm_page_kind kind);
/* Removes the first page with its remaining data. */
void shm_queue_pop(struct shm *shm, struct shm_queue *queue);
/* Keeps only the first `size` bytes. */
void shm_queue_truncate(struct shm *shm, struct shm_queue *queue, uint32_t size);
/* Appends up to `size` bytes that are adjacent in memory, for the caller to fill. Returns their
 * number, or 0 like shm_queue_grow. */
uint32_t shm_queue_extend(struct shm *shm, struct shm_queue *queue, size_t size, uint8_t **data);
/* Appends a copy of the data. False: no page was left for a part of it. */
bool shm_queue_append(struct shm *shm, struct shm_queue *queue, const void *data, uint32_t size);

/* ------------------------------------------------------------------------------------- sockets */

static inline uint32_t shm_unread(const struct shm_socket *socket)
{
    return socket->queue.size;
}

static inline bool shm_is_tcp(const struct shm_socket *socket)
{
    return socket->transport == IPPROTO_TCP;
}

static inline bool shm_tcp_is_writable(const struct shm_tcp *tcp)
{
    return tcp->window > 0 && tcp->window >= tcp->window_min;
}

/* A write needs fewer unsent bytes than this. UINT32_MAX: there is no limit. */
static inline uint32_t shm_unsent_limit(const struct shm *shm, const struct shm_socket *socket)
{
    const int32_t own = socket->options.value[SOCKET_UNSENT_LOW_WATER];
    return (uint32_t)(own != 0 ? own : shm->settings.tcp_notsent_lowat);
}

static inline bool shm_is_udp(const struct shm_socket *socket)
{
    return socket->transport == IPPROTO_UDP;
}

/* True if the socket listens or has a connection. One that has sent the first FIN keeps its
 * endpoints until it is closed. */
static inline bool shm_is_active(const struct shm_socket *socket)
{
    return socket->state == SOCKET_IDLE
               ? shm_is_tcp(socket) && socket->tcp.closed_first
               : socket->state != SOCKET_FREE && socket->state != SOCKET_CLOSED;
}

/* True for UDP sockets, raw IP sockets and ICMP sockets. */
static inline bool shm_has_datagrams(const struct shm_socket *socket)
{
    return (socket->family == AF_INET || socket->family == AF_INET6) && socket->type != SOCK_STREAM;
}

/* False if the socket is bound to another interface. */
static inline bool shm_uses_interface(const struct shm_socket *socket, enum shm_interface interface)
{
    const int32_t device = socket->options.value[SOCKET_DEVICE];
    return device == INTERFACE_NONE || device == (int32_t)interface;
}

/* True if the data on this TCP socket consists of requests. A node's calls to itself, such as those
 * of a built-in gateway, are a part of another request. */
static inline bool shm_takes_requests(const struct shm_socket *socket)
{
    return socket->tcp.is_accepted && !socket->tcp.is_local;
}

/* Allocates a zeroed socket in SOCKET_IDLE; 0: none is free. */
uint32_t shm_socket_new(struct shm *shm, uint32_t family, uint32_t type);
/* Frees a socket and its unread data. */
void shm_socket_free(struct shm *shm, uint32_t index);
/* Appends a received message to a socket, and notifies its readers. */
void shm_put(struct shm *shm, uint32_t index, const void *data, uint32_t size);
/* The same for a part of a message, which does not count as a request of its own. */
void shm_put_part(struct shm *shm, uint32_t index, const void *data, uint32_t size);
/* Appends a socket to the accept queue of a listener, and notifies that. */
void shm_backlog_push(struct shm *shm, struct shm_socket *listener, uint32_t index);
/* Removes the first socket of the accept queue; 0: it is empty. */
uint32_t shm_backlog_pop(struct shm *shm, struct shm_socket *listener);
/* True if closing this connected TCP socket sends RST instead of FIN. */
bool shm_close_resets(const struct shm_socket *socket);
/* The socket's options, in which the kernel settings replace the timer options that are 0. */
struct shm_socket_options shm_effective_options(const struct shm *shm,
                                                const struct shm_socket *socket);

#endif
