/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What socket.c shares with the implementations of TCP, UDP, Unix and netlink sockets. Functions
 * return a result or -errno. */
#ifndef SQUALL_PRELOAD_SOCKET_H
#define SQUALL_PRELOAD_SOCKET_H

#include "sim/process/preload/core/queue.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

struct socket_address {
    socklen_t size; /* 0: there is none */
    union {
        sa_family_t family;
        struct sockaddr_in inet;
        struct sockaddr_in6 inet6;
        struct sockaddr_un local;
        struct sockaddr_storage storage;
    };
};

/* A send or a receive. */
struct socket_call {
    struct fd_io io;
    uint32_t flags;                 /* MSG_* */
    int64_t until_ns;               /* for socket_wait */
    struct socket_address *address; /* the destination, or room for the source; may be NULL */
    uint8_t *control;               /* ancillary data, or room for it */
    size_t control_size;
    size_t control_used;   /* by a receive */
    uint32_t result_flags; /* of a receive: MSG_TRUNC, MSG_CTRUNC and MSG_ERRQUEUE */
};

struct control_type {
    int level;
    int type;
};

/* The operations of a kind of socket. socket.c selects them by family and type. */
struct socket_methods {
    long (*bind)(struct shm_socket *socket, const struct socket_address *address);
    /* Makes the socket listen, unless it does. */
    long (*listen)(struct shm_socket *socket);
    long (*connect)(struct shm_socket *socket, const struct socket_address *address,
                    int64_t until_ns);
    long (*name)(const struct shm_socket *socket, bool of_peer, struct socket_address *address);
    /* `how` is valid. */
    long (*shutdown)(struct shm_socket *socket, int how);
    long (*send)(struct shm_socket *socket, const struct socket_call *call);
    long (*receive)(struct shm_socket *socket, struct socket_call *call);
    uint32_t (*poll)(const struct shm_socket *socket);
    /* Bytes for FIONREAD, or for SIOCOUTQ. */
    long (*queued)(const struct shm_socket *socket, bool is_output);
    void (*close)(struct shm_socket *socket);
};
extern const struct socket_methods tcp_methods;
extern const struct socket_methods udp_methods;
extern const struct socket_methods unix_methods;
extern const struct socket_methods netlink_methods;
extern const struct socket_methods packet_methods;

static inline struct shm_socket *socket_at(uint32_t index)
{
    SHM_ASSERT(index != 0 && index < SHM_SOCKETS);
    return &shm->net.socket[index];
}

static inline uint32_t socket_index(const struct shm_socket *socket)
{
    return (uint32_t)(socket - shm->net.socket);
}

/* The socket of a descriptor. NULL: `*error` is set. */
struct shm_socket *socket_get(long file, long *error);
/* True if the process has a capability for networking. Programs of the host have all of them. */
bool socket_can(int capability);
/* fd_wait for the description of a socket. */
long socket_wait(const struct shm_socket *socket, int64_t until_ns);
/* Returns the pending error as -errno, or 0, and clears it. */
long socket_take_error(struct shm_socket *socket);
/* Returns -EPIPE, and raises SIGPIPE unless the call has MSG_NOSIGNAL. */
long socket_broken_pipe(const struct socket_call *call);
/* The bytes that a receive from a stream waits for (MSG_WAITALL, SO_RCVLOWAT). */
size_t socket_receive_target(const struct shm_socket *socket, const struct socket_call *call);
/* Appends one control message to a receive, truncated to the room that is left. */
void socket_add_control(struct socket_call *call, struct control_type kind, const void *data,
                        size_t size);
/* Appends a datagram's time of arrival, if the socket has SO_TIMESTAMP or SO_TIMESTAMPNS. */
void socket_add_timestamp(const struct shm_socket *socket, struct socket_call *call,
                          int64_t date_ns);

/* The size of an IPv6 socket address without its scope, which Linux also accepts (RFC 2133). */
#define INET6_SIZE_MIN offsetof(struct sockaddr_in6, sin6_scope_id)

/* The address of a TCP or UDP socket that is not bound to one. */
struct shm_address inet_wildcard(const struct shm_socket *socket);
/* The interface that has an address; INTERFACE_NONE: it is not an address of this node. */
enum shm_interface inet_interface_of(struct shm_address address);
struct shm_address inet_address_of(enum shm_interface interface, uint32_t family);
/* The address of the interface that is on the same network as the destination. */
struct shm_address inet_source_for(enum shm_interface interface, struct shm_address to);
/* True for an IPv6 address that is valid only on one interface, its scope. */
bool inet_needs_scope(struct shm_address address);
/* The endpoint in an IPv6 socket address, or else in an IPv4 one. */
struct shm_endpoint inet_read_endpoint(const struct socket_address *address);
/* The interface index in a socket address; 0: it has none, or its address needs none. */
uint32_t inet_read_scope(const struct socket_address *address);
/* Binds the socket to the interface `scope`, unless that is 0. It fails if the address then lacks
 * a scope that it needs. */
long inet_use_scope(struct shm_socket *socket, struct shm_address address, uint32_t scope);
/* Writes an endpoint in the family of the socket. */
void inet_write_endpoint(const struct shm_socket *socket, struct shm_endpoint endpoint,
                         enum shm_interface scope, struct socket_address *address);
/* Writes the own endpoint of a socket, or its peer's. */
void inet_name(const struct shm_socket *socket, bool of_peer, struct socket_address *address);
/* Reads the destination of a connect or send, whose family and size are valid. `::` denotes a
 * loopback address. An IPv6-only socket cannot reach an IPv4 address. */
long inet_read_destination(const struct shm_socket *socket, const struct socket_address *address,
                           struct shm_endpoint *endpoint);
bool inet_may_bind(const struct shm_socket *socket, struct shm_address address);
/* bind(2) of a TCP or UDP socket. */
long inet_bind(struct shm_socket *socket, const struct socket_address *address);
/* Reports an endpoint that belongs to no node, and returns -ENETUNREACH. */
long inet_refuse(struct shm_endpoint endpoint);

/* Gives a new socket the default options. */
void socket_options_init(struct shm_socket *socket);
/* Connects two new Unix sockets. */
void unix_pair(struct shm_socket *first, struct shm_socket *second);
/* SO_PEERCRED. */
struct ucred unix_peer_credentials(const struct shm_socket *socket);
/* An option of the level SOL_NETLINK. */
long netlink_set_option(struct shm_socket *socket, int name, struct iovec value);
/* The name of an interface, and the inverse. INTERFACE_NONE: no interface has the name. */
const char *interface_name(enum shm_interface interface);
enum shm_interface interface_find(const char *name);
/* The requests of ioctl(2) about network interfaces. FD_UNHANDLED: it is another request. */
long interface_ioctl(const long *arg);
/* Tells squall that an option of a TCP socket has changed. */
void tcp_options_changed(const struct shm_socket *socket);
/* Waits until squall has applied the sizes of the buffers, and has counted the unsent bytes. */
void tcp_buffers_changed(const struct shm_socket *socket);
/* Releases a partial segment after a change of TCP_NODELAY or TCP_CORK. */
void tcp_push_pending(const struct shm_socket *socket);
/* TCP_QUICKACK */
void tcp_acknowledge(const struct shm_socket *socket);

#endif
