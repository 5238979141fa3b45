/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The owners of a node's ports in the shared memory (shm.h): internet sockets, and closed TCP
 * connections in FIN_WAIT2 or TIME_WAIT. An owner's number is the index of its socket, or
 * SHM_SOCKETS plus the index of its entry in `wait`. 0 means "none".
 *
 * A socket stays in its lists until it is freed or gets another port. A reader must therefore check
 * its state and endpoints. preload/net/ports.c has the rules for conflicts. */
#ifndef SQUALL_PROCESS_SHM_PORTS_H
#define SQUALL_PROCESS_SHM_PORTS_H

#include "sim/process/shm/shm_net.h"

#define SHM_TIME_WAIT_NS INT64_C(60000000000)
#define SHM_TIME_WAITS   (1U << 18)
#define SHM_ID_LISTS     4096

/* An owner is in at most one list of each index. */
enum shm_port_index { INDEX_PORT, INDEX_ENDS, INDEX_ID, INDEX_AGE, INDEX_COUNT };

enum shm_port_list {
    LIST_NONE,
    LIST_FIN_WAIT, /* INDEX_AGE: these two have the oldest entry first */
    LIST_TIME_WAIT,
    LIST_UNUSED,
    LIST_ID,                                 /* INDEX_ID: plus a hash of the connection's id */
    LIST_BOUND = LIST_ID + SHM_ID_LISTS,     /* INDEX_PORT: plus the port of bind(2) or listen(2) */
    LIST_CONNECTED = LIST_BOUND + SHM_PORTS, /* the same for a port that connect(2) has chosen */
    LIST_ENDS = LIST_CONNECTED + SHM_PORTS,  /* INDEX_ENDS: plus a hash of both endpoints */
    LIST_COUNT = LIST_ENDS + SHM_PORTS,
};

/* Lists are circular. */
struct shm_port_link {
    uint32_t list; /* enum shm_port_list */
    uint32_t next;
    uint32_t previous;
};

/* A connection that this node has closed first. */
struct shm_time_wait {
    int64_t until_ns;
    uint64_t id; /* by which the peer's segments name it; 0: squall has not set it */
    struct shm_endpoint own;
    struct shm_endpoint peer;
    uint16_t family; /* of its socket */
    bool awaits_fin; /* it is in FIN_WAIT2 */
    bool is_bound;   /* it belongs to LIST_BOUND */
    bool reuses_address;
    bool reuses_port;
};

struct shm_ports {
    uint32_t wait_end; /* higher entries were never used */
    uint32_t wait_count;
    uint32_t first[LIST_COUNT];
    struct shm_port_link link[SHM_SOCKETS + SHM_TIME_WAITS][INDEX_COUNT];
    struct shm_time_wait wait[SHM_TIME_WAITS];
};

struct shm;

/* The owner that follows in the same list, or 0. */
static inline uint32_t shm_ports_next(const struct shm_ports *ports, uint32_t owner,
                                      enum shm_port_index index)
{
    const struct shm_port_link *link = &ports->link[owner][index];
    return link->next != ports->first[link->list] ? link->next : 0;
}

/* NULL: the owner is a socket. */
static inline const struct shm_time_wait *shm_ports_wait(const struct shm_ports *ports,
                                                         uint32_t owner)
{
    return owner >= SHM_SOCKETS ? &ports->wait[owner - SHM_SOCKETS] : NULL;
}

/* Lists a socket under its current endpoints. */
void shm_ports_add_socket(struct shm *shm, uint32_t socket, bool is_bound);
/* Removes a socket from its lists, or deletes an entry of `wait`. */
void shm_ports_remove(struct shm_ports *ports, uint32_t owner);
/* True if a TCP socket has a connection with these endpoints. */
bool shm_ports_is_connected(const struct shm *shm, const struct shm_inet *ends);
/* The entry of `wait` with these endpoints, as an owner. */
uint32_t shm_ports_find_wait(const struct shm_ports *ports, const struct shm_inet *ends);

/* Deletes the entries whose time has passed. */
void shm_ports_expire(struct shm_ports *ports, int64_t now_ns);
/* Adds an entry, unless there are net.ipv4.tcp_max_tw_buckets. */
void shm_ports_add_wait(struct shm *shm, const struct shm_time_wait *wait);
/* Call it before a TCP socket is closed. It adds an entry if this end closes first. */
void shm_ports_close(struct shm *shm, uint32_t socket, int64_t now_ns);
/* Sets the id of an entry in FIN_WAIT2, and finds it again. */
void shm_ports_set_id(struct shm_ports *ports, uint32_t owner, uint64_t id);
uint32_t shm_ports_find_id(const struct shm_ports *ports, uint64_t id);
/* Moves an entry from FIN_WAIT2 to TIME_WAIT. */
void shm_ports_receive_fin(struct shm_ports *ports, uint32_t owner, int64_t now_ns);

#endif
