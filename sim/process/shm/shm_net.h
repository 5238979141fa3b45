/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptors, sockets and pipes in the shared memory (shm.h). Sockets and pages refer to each
 * other by index, and 0 means "none". */
#ifndef SQUALL_PROCESS_SHM_NET_H
#define SQUALL_PROCESS_SHM_NET_H

#include "sim/process/shm/shm_address.h"
#include "sim/process/shm/shm_counters.h"
#include "sim/process/shm/shm_fd.h"

#define SHM_SOCKETS     32768         /* sockets and pipes of a node; number 0 is the console */
#define SHM_RING        (1U << 18)    /* buffer of a connection with a simulated client */
#define SHM_WINDOW      (182 * 1448U) /* the same in whole segments, for the sender */
#define SHM_PAGE        4096
#define SHM_PAGES       65536 /* for the unread data of all sockets and pipes of a node */
#define SHM_PORTS       65536
#define SHM_UNIX_NAME   108
#define SHM_MEMBERSHIPS 20                /* of a UDP socket: net.ipv4.igmp_max_memberships */
#define SHM_IP_MAX      65535             /* bytes of an IPv4 packet */
#define SHM_IPV6_MAX    (SHM_IP_MAX + 40) /* the limit of IPv6 does not include its header */

enum shm_page_kind {
    PAGE_DATA,
    PAGE_PACKET,  /* data of a pipe in packet mode */
    PAGE_CONTROL, /* describes the data of a Unix socket that follows; its size is 0 */
};

struct shm_page {
    uint32_t next;
    uint32_t kind; /* enum shm_page_kind */
    uint32_t start;
    uint32_t end;
};

/* Unread data, as a list of pages. */
struct shm_queue {
    uint32_t first;
    uint32_t last;
    uint32_t size; /* in bytes */
    uint32_t pages;
};

enum shm_socket_state {
    SOCKET_FREE,
    SOCKET_IDLE, /* not connected yet, or no longer */
    SOCKET_LISTENING,
    SOCKET_CONNECTING,
    SOCKET_OPEN,
    SOCKET_CLOSED, /* it has no description, and is freed later */
};

/* What connect(2) has reported so far. It lags behind the state. */
enum shm_connect_phase {
    CONNECT_NONE,
    CONNECT_STARTED,
    CONNECT_DONE,
};

/* Integer options that the simulation uses. The remaining entries only read back. */
enum shm_socket_option {
    SOCKET_REUSE_ADDRESS,
    SOCKET_REUSE_PORT,
    SOCKET_KEEPALIVE,
    SOCKET_KEEPALIVE_IDLE_S, /* shm_effective_options has the defaults of TCP's timers */
    SOCKET_KEEPALIVE_INTERVAL_S,
    SOCKET_KEEPALIVE_PROBES,
    SOCKET_USER_TIMEOUT_MS,
    SOCKET_SYN_RETRIES,
    SOCKET_SEND_BUFFER,
    SOCKET_RECEIVE_LOW_WATER,
    SOCKET_PASS_CREDENTIALS,
    SOCKET_FREE_BIND,
    SOCKET_BIND_NO_PORT,
    SOCKET_RECEIVE_BUFFER,
    SOCKET_BROADCAST,
    SOCKET_TIMESTAMP_US,
    SOCKET_TIMESTAMP_NS,
    SOCKET_TOS,
    SOCKET_TTL,
    SOCKET_MTU_DISCOVERY,
    SOCKET_RECEIVE_ERRORS,
    SOCKET_RECEIVE_PACKET_INFO,
    SOCKET_RECEIVE_TOS,
    SOCKET_RECEIVE_TTL,
    SOCKET_RECEIVE_DESTINATION,
    SOCKET_MULTICAST_ALL,
    SOCKET_MULTICAST_LOOP,
    SOCKET_MULTICAST_TTL,
    SOCKET_DEVICE, /* enum shm_interface; SO_BINDTODEVICE or the scope of an address selects it */
    SOCKET_REPORTS_UNREAD,
    SOCKET_SEGMENT_SIZE,
    SOCKET_NO_DELAY,
    SOCKET_CORK,
    SOCKET_QUICK_ACK,
    SOCKET_DEFER_ACCEPT_S,
    SOCKET_FIN_TIMEOUT_S,    /* 0: net.ipv4.tcp_fin_timeout; negative: there is no FIN_WAIT2 */
    SOCKET_UNSENT_LOW_WATER, /* unsigned; 0: net.ipv4.tcp_notsent_lowat */
    SOCKET_PACING_RATE,      /* unsigned; only tcp_ignored.c reads this and the next two */
    SOCKET_WINDOW_CLAMP,
    SOCKET_LINEAR_TIMEOUTS,
    SOCKET_IPV6_ONLY,
    SOCKET_IPV6_CLASS,
    SOCKET_IPV6_HOPS,
    SOCKET_IPV6_MTU_DISCOVERY,
    SOCKET_IPV6_DONT_FRAGMENT,
    SOCKET_IPV6_RECEIVE_ERRORS,
    SOCKET_IPV6_RECEIVE_PACKET_INFO,
    SOCKET_IPV6_RECEIVE_CLASS,
    SOCKET_IPV6_RECEIVE_HOPS,
    SOCKET_IPV6_RECEIVE_DESTINATION,
    SOCKET_IPV6_MULTICAST_ALL,
    SOCKET_IPV6_MULTICAST_LOOP,
    SOCKET_IPV6_MULTICAST_HOPS,
    SOCKET_IPV6_MULTICAST_INTERFACE,
    SOCKET_OPTIONS = 76,
};

/* An accepted TCP socket inherits these from its listener. */
struct shm_socket_options {
    int32_t value[SOCKET_OPTIONS];
    int32_t lingers;
    int32_t linger_s;
    bool fixes_send_buffer; /* the program has set its size, so it does not grow */
    bool fixes_receive_buffer;
    bool has_other_congestion;  /* the program has chosen another algorithm than CUBIC */
    int64_t receive_timeout_ns; /* 0: none */
    int64_t send_timeout_ns;
};

/* The endpoints of an internet socket of any transport. */
struct shm_inet {
    struct shm_endpoint own; /* port 0: not bound */
    struct shm_endpoint peer;
    bool is_address_bound; /* by bind(2), so it stays after a failed connection */
    bool is_port_bound;
    bool is_port_automatic; /* bound to port 0: it keeps the port for one listen or connect */
};

struct shm_tcp {
    uint32_t phase;          /* enum shm_connect_phase */
    uint32_t window;         /* bytes that it may write */
    uint32_t window_min;     /* it does not count as writable with less */
    uint32_t reserve;        /* squall refills the window after a write that leaves at most this */
    uint32_t taken;          /* bytes read since the last window update */
    uint32_t taken_max;      /* an update follows after this many */
    uint32_t unacknowledged; /* bytes, at the last RECORD_OPTIONS */
    uint32_t unsent;
    uint32_t peer;      /* its socket, if both ends are on this node and connected; else 0 */
    bool is_local;      /* the peer is on this node */
    bool has_program;   /* the peer is no simulated client or name server */
    bool is_classified; /* socket_count has set `uses_loopback` for this connection */
    bool uses_loopback;
    bool is_accepted;
    bool has_cookie; /* its listener has answered with a SYN cookie */
    bool has_written;
    bool is_partly_read; /* the last receive has left data */
    bool is_holding; /* on one node: written data waits for more data or for an acknowledgement */
    bool awaits_answer; /* it has written since it last received data */
    bool has_fin;       /* the peer has shut down its side */
    bool closed_first;  /* it sent the first FIN, so its port will be in TIME_WAIT */
};

/* A socket has one membership for all sources of a group, or one for each source. */
struct shm_membership {
    struct shm_address group;
    struct shm_address source; /* the wildcard: all sources */
    uint32_t interface;        /* enum shm_interface */
};

/* The options of raw IP sockets and packet sockets. */
struct shm_raw {
    uint32_t blocked_types[8]; /* a bit for each ICMP type */
    bool includes_header;      /* IP_HDRINCL */
    bool drops_all;            /* SO_ATTACH_FILTER */
};

/* Raw, ICMP and packet sockets use this too. A UDP socket stays in SOCKET_IDLE. It is connected if
 * its peer has an address. */
struct shm_udp {
    struct shm_queue errors;      /* for MSG_ERRQUEUE */
    uint32_t charged;             /* bytes of SO_RCVBUF that both queues use */
    uint32_t drops;               /* datagrams that did not fit */
    uint32_t multicast_source;    /* IP_MULTICAST_IF, in host order */
    uint32_t multicast_interface; /* enum shm_interface */
    uint32_t group_count;
    struct shm_membership group[SHM_MEMBERSHIPS];
    uint64_t bind_order; /* of sockets that share a port, the last one receives */
    struct shm_raw raw;
};

struct shm_unix_name {
    uint32_t size; /* 0: unnamed */
    char text[SHM_UNIX_NAME];
};

/* A process as a Unix socket reports it. */
struct shm_identity {
    int32_t pid; /* 0: there is none; SHM_OTHER_PID: it is in another container of the pod */
    struct credentials credentials;
};
#define SHM_OTHER_PID (-1)

struct shm_unix {
    uint32_t peer;
    uint32_t holders;               /* sockets whose peer it is; they keep it from being freed */
    uint32_t messages;              /* datagrams in its queue */
    struct shm_identity owner;      /* the process that connected it or made it listen */
    struct shm_identity peer_owner; /* for SO_PEERCRED; it outlasts the peer */
    uint64_t file; /* inode number of its path; 0: it has none in the node's directory */
    bool is_bound; /* it owns the name; an accepted socket only shows it */
    bool is_proxy; /* it stands for a socket in another container (host/net/unix_bridge.h) */
    struct shm_unix_name name;
};

/* A socket that a program has not found in its own container. */
struct shm_unix_target {
    uint64_t file;
    uint32_t type;
    struct shm_unix_name name;
};

struct shm_pipe {
    uint32_t readers;
    uint32_t writers;
    uint32_t readers_opened; /* ever */
    uint32_t writers_opened;
    uint32_t pages_max;
    bool is_fifo;
};

/* What the program can know about a TCP socket, for the fault `short-io` (net/socket_short.h). */
struct shm_short_socket {
    uint32_t known_bytes;    /* unread bytes that it has seen or counted */
    uint32_t sent_bytes;     /* that may be unacknowledged, up to the smallest send buffer */
    int64_t read_gap_end_ns; /* until then, the next nonblocking read fails with EAGAIN */
    int64_t write_gap_end_ns;
};

struct shm_socket {
    uint32_t state;       /* enum shm_socket_state */
    uint32_t family;      /* AF_*, or 0 for a pipe */
    uint32_t type;        /* SOCK_* */
    uint32_t transport;   /* the protocol of an internet or netlink socket; else 0 */
    uint32_t description; /* 0: not accepted yet. A pipe links more through state[0]. */
    int32_t error;        /* SO_ERROR */
    bool is_ended;        /* shut down for reading */
    bool is_shut;         /* shut down for writing */
    bool is_held;         /* it has requests that wait for models_meter_release */
    uint32_t next;        /* in an accept queue or the free list */
    uint32_t backlog_first;
    uint32_t backlog_last;
    uint32_t backlog_count;
    uint32_t backlog_max; /* the queue holds one more than this, as in Linux */
    uint32_t messages;    /* calls of shm_put whose data is unread, for compute_requests */
    uint64_t inode;
    struct shm_queue queue;
    struct shm_inet inet;
    union {
        struct shm_tcp tcp;
        struct shm_udp udp;
        struct shm_unix local;
        struct shm_pipe pipe;
        uint64_t netlink_groups; /* bit 0 is group 1 */
    };
    struct shm_socket_options options;
    struct shm_short_socket short_io;
};

struct shm_net {
    uint32_t listener_end; /* higher sockets have never listened for TCP */
    uint32_t socket_end;   /* higher sockets were never used */
    uint32_t socket_free;
    uint32_t page_end;
    uint32_t page_free;
    uint32_t pages_used;
    uint32_t ports_chosen; /* selects the next ephemeral port or automatic name */
    uint64_t inodes;
    uint64_t udp_binds;
    uint32_t echo_ports;  /* selects the next port of an ICMP socket */
    uint16_t raw_packets; /* the identification of the latest one */
    int64_t answered_ns;  /* the latest write to an accepted TCP connection; 0: none */
    bool serves_udp;      /* a UDP socket has been bound to a port below 32768 */
    struct shm_net_counters counters;
    struct shm_fd fd;
    struct shm_socket socket[SHM_SOCKETS];
    uint8_t datagram[SHM_IPV6_MAX]; /* the one that a thread is sending */
    struct shm_page page[SHM_PAGES];
    alignas(SHM_PAGE) uint8_t data[SHM_PAGES][SHM_PAGE];
};

#endif
