/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of names, addresses and nodes. It serves /etc/hosts, the host name and routing.
 * It has `localhost`, and then each node that runs a program. */
#ifndef SQUALL_PROCESS_SHM_HOSTS_H
#define SQUALL_PROCESS_SHM_HOSTS_H

#include "sim/base/node_address.h"
#include "sim/process/shm/shm_address.h"

#define SHM_NODES      NODE_ADDRESS_FIRST
#define SHM_CLIENTS    0x0a800001 /* 10.128.0.1 is the first client */
#define SHM_HOSTS      65536
#define SHM_HOST_NAMES (1 << 18) /* bytes of all names */

struct shm_host {
    struct shm_address address; /* its latest one */
    uint32_t generation;        /* of that address */
    uint32_t node;
    uint32_t name; /* offset in `names` */
};

struct shm_hosts {
    uint32_t count;
    uint32_t names_size;
    uint32_t own; /* the entry with the name and address of this node */
    struct shm_host host[SHM_HOSTS];
    char names[SHM_HOST_NAMES];
};

/* The address with which a node starts. */
static inline struct shm_address shm_node_address(uint32_t node)
{
    return shm_address_from_ipv4(node_address(node, 0));
}

/* The source address of a simulated client. */
static inline struct shm_address shm_client_address(uint32_t client)
{
    return shm_address_from_ipv4(SHM_CLIENTS + client);
}

static inline bool shm_is_client_address(struct shm_address address)
{
    return shm_address_route(address) >= SHM_CLIENTS && !shm_address_is_loopback(address);
}

/* True for 255.255.255.255 and for the broadcast address of each interface. */
static inline bool shm_is_broadcast(uint32_t address)
{
    return address == INADDR_BROADCAST || address == (SHM_NODES | ~SHM_NETMASK) ||
           address == (INADDR_LOOPBACK | ~SHM_NETMASK);
}

/* True for a multicast or broadcast address. */
static inline bool shm_is_group(uint32_t address)
{
    return IN_MULTICAST(address) || shm_is_broadcast(address);
}

/* Adds `localhost` to the zeroed table of a node. */
void shm_hosts_init(struct shm_hosts *hosts, uint32_t own_node);
/* Adds a node with its address. False: the table is full. */
bool shm_hosts_add(struct shm_hosts *hosts, uint32_t node, const char *name);
/* Gives a node's entry the address of this generation. */
void shm_host_set_generation(struct shm_host *host, uint32_t generation);

const struct shm_host *shm_hosts_own(const struct shm_hosts *hosts);
const char *shm_hosts_name(const struct shm_hosts *hosts, const struct shm_host *host);
/* The host that receives the packets for an address. Every loopback address leads to `localhost`.
 * An old address of a node still leads to it, and the packets are lost there. NULL: no node has
 * ever had the address. */
const struct shm_host *shm_hosts_route(const struct shm_hosts *hosts, struct shm_address address);

#endif
