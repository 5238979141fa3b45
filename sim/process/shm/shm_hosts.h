/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of names, addresses and nodes. It serves /etc/hosts, the host name and routing.
 * It has `localhost`, and then each node that runs a program.
 *
 * Each node has a default address. A container also has an assigned address on each of its networks
 * that has a subnet (sim/host/program/networks.h). All addresses of a node belong to eth0.
 * Programs can add virtual addresses, whose holder ARP finds (sim/host/program/arp.h). */
#ifndef SQUALL_PROCESS_SHM_HOSTS_H
#define SQUALL_PROCESS_SHM_HOSTS_H

#include "sim/base/node_address.h"
#include "sim/process/shm/shm_address.h"

#define SHM_NODES         NODE_ADDRESS_FIRST
#define SHM_CLIENTS       0x0a800001 /* 10.128.0.1 is the first client */
#define SHM_HOSTS         65536
#define SHM_HOST_NAMES    (1 << 18) /* bytes of all names */
#define SHM_ASSIGNED      4096
#define SHM_OWN_ADDRESSES 16
#define SHM_ADDED         64               /* addresses that the programs of a node add */
#define SHM_VIRTUAL       256              /* the same for all nodes of a run */
#define SHM_SOME_NODE     (UINT32_MAX - 1) /* whichever other node holds a virtual address */
#define SHM_PUBLISHED     1024
#define SHM_SERVICES      1024
#define SHM_GATEWAY       0xac110001 /* 172.17.0.1, which is Docker's host */

struct shm_host {
    struct shm_address address; /* its first assigned one, or else its latest default one */
    bool is_assigned;
    bool is_isolated;    /* this node cannot reach its default address */
    uint32_t generation; /* of its default address */
    uint32_t node;
    uint32_t name; /* offset in `names` */
};

struct shm_assigned {
    uint32_t address;
    uint32_t source; /* this node's address on the same network; 0: it is not on that network */
    uint32_t host;   /* the entry that has it, or had it last */
};

/* A TCP port of SHM_GATEWAY. */
struct shm_published {
    uint16_t host_port;
    uint16_t port;
    uint32_t host; /* an entry */
};

struct shm_own_address {
    uint32_t address;
    uint32_t prefix_bits;
};

/* An address that a program has added. */
struct shm_added {
    uint32_t address;
    uint32_t broadcast; /* 0: none */
    uint32_t flags;     /* IFA_F_* */
    uint8_t prefix_bits;
    uint8_t scope;     /* RT_SCOPE_* */
    uint8_t interface; /* enum shm_interface */
    char label[16];
};

struct shm_added_list {
    uint32_t count;
    struct shm_added address[SHM_ADDED];
};

struct shm_hosts {
    uint32_t count;
    uint32_t names_size;
    uint32_t own;        /* the entry with the name and address of this node */
    uint32_t extra;      /* offset in `names` of further lines for /etc/hosts; 0: there are none */
    uint32_t domain;     /* offset in `names` of the option `domainName`; 0: it has none */
    uint32_t hosts_file; /* offsets of a whole /etc/hosts and /etc/resolv.conf; 0: generate it */
    uint32_t resolver_file;
    bool is_container;
    bool has_siblings;       /* other containers of its pod share its addresses and ports */
    uint32_t default_source; /* for packets to default addresses; 0: the address of `own` */
    uint32_t other_count;
    uint32_t prefix_bits; /* of the address of `own`; 0: it is the default address */
    struct shm_own_address others[SHM_OWN_ADDRESSES]; /* this node's further addresses */
    struct shm_added_list added;
    uint32_t virtual_count;
    uint32_t virtual_address[SHM_VIRTUAL]; /* that any node has added in this run */
    uint32_t assigned_count;
    struct shm_assigned assigned[SHM_ASSIGNED];
    uint32_t published_count;
    struct shm_published published[SHM_PUBLISHED];
    uint32_t service_count;
    uint32_t
        service_address[SHM_SERVICES]; /* the cluster addresses, for which squall picks a pod */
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

static inline bool shm_is_in_subnet(uint32_t address, uint32_t member, uint32_t prefix_bits)
{
    return (uint64_t)(address ^ member) >> (32 - prefix_bits) == 0;
}

/* True for 255.255.255.255 and for the broadcast address of each of the node's networks. */
bool shm_is_broadcast(const struct shm_hosts *hosts, uint32_t address);

/* True for a multicast or broadcast address. */
static inline bool shm_is_group(const struct shm_hosts *hosts, uint32_t address)
{
    return IN_MULTICAST(address) || shm_is_broadcast(hosts, address);
}

/* Adds `localhost` to the zeroed table of a node. */
void shm_hosts_init(struct shm_hosts *hosts, uint32_t own_node);
/* Adds a node with its address. False: the table is full. */
bool shm_hosts_add(struct shm_hosts *hosts, uint32_t node, const char *name);
/* Appends a string to `names`, and returns its offset. 0: the table is full. */
uint32_t shm_hosts_add_text(struct shm_hosts *hosts, const char *text);
/* Gives a node's entry the default address of this generation. */
void shm_host_set_generation(struct shm_host *host, uint32_t generation);

const struct shm_host *shm_hosts_own(const struct shm_hosts *hosts);
const char *shm_hosts_name(const struct shm_hosts *hosts, const struct shm_host *host);
/* The host that receives the packets for an address. Every loopback address leads to `localhost`.
 * An old address of a node still leads to it, and the packets are lost there. NULL: no node has
 * ever had the address. A cluster address, and a virtual address that this node lacks, lead to
 * SHM_SOME_NODE. */
const struct shm_host *shm_hosts_route(const struct shm_hosts *hosts, struct shm_address address);

/* The way to an address that shm_hosts_route knows. */
struct shm_route {
    uint32_t node;    /* this node if the packets are lost, because the networks are separate */
    uint32_t address; /* that the receiver must have; 0: any */
};

struct shm_route shm_hosts_find_route(const struct shm_hosts *hosts, struct shm_address address);
/* This node's IPv4 address for packets to an address that is not a loopback address. */
struct shm_address shm_hosts_source(const struct shm_hosts *hosts, struct shm_address to);
/* True if any node has this address in a subnet. */
bool shm_hosts_is_assigned(const struct shm_hosts *hosts, uint32_t address);
/* The published port that a TCP connection to this endpoint reaches, or NULL. */
const struct shm_published *shm_hosts_find_published(const struct shm_hosts *hosts,
                                                     struct shm_endpoint to);
/* The NIS domain name, as in uname(2). */
const char *shm_hosts_domain(const struct shm_hosts *hosts);
/* The node's main address for index 0, and then its `others`. */
struct shm_own_address shm_hosts_own_address(const struct shm_hosts *hosts, uint32_t index);
/* The one of these that is on the same network as a virtual address. */
uint32_t shm_hosts_neighbor(const struct shm_hosts *hosts, uint32_t address);
bool shm_hosts_is_virtual(const struct shm_hosts *hosts, uint32_t address);
bool shm_hosts_is_service(const struct shm_hosts *hosts, struct shm_address address);
bool shm_added_has(const struct shm_added_list *list, uint32_t address);
/* True if eth0 has the IPv4 address, or a program has added it. */
bool shm_hosts_is_own(const struct shm_hosts *hosts, struct shm_address address);

#endif
