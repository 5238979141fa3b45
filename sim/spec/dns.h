/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `dns`, part of run_spec. A scenario without the key has the defaults if a fault
 * can change an answer, or if it has containers. All names are in lower case, and have neither a
 * final dot nor the domain.
 */
#ifndef SQUALL_SPEC_DNS_H
#define SQUALL_SPEC_DNS_H

#include "sim/spec/fault.h"

#define SPEC_DNS_TTL_S       30
#define SPEC_DNS_DOMAIN_MAX  128 /* characters */
#define SPEC_DNS_OPTIONS_MAX 128 /* characters */

/* The nodes that a name points to from `at_ns` on. */
struct spec_dns_target {
    int64_t at_ns;
    struct spec_selector selector;
};

struct spec_dns_name {
    const char *name;
    const struct spec_dns_target *targets; /* in order of time; the first applies from the start */
    uint32_t target_count;
    bool follows_role; /* it points only to the node that took the selector's role last */
    uint16_t port;     /* of its SRV records; 0: it has none */
    uint32_t ttl_s;
    int64_t delay_ns; /* until its records show a change of a node */
};

#define SPEC_NETWORKS_MAX    64
#define SPEC_ATTACHMENTS_MAX 16   /* networks of one node */
#define SPEC_ASSIGNED_MAX    4096 /* addresses in all subnets */

/* The value of `extraHosts` for Docker's host, and that host's address on the default bridge. */
#define SPEC_GATEWAY_NAME "host-gateway"
#define SPEC_GATEWAY_TEXT "172.17.0.1"

/* The network that stands for Docker's default bridge, which has no name server. */
#define SPEC_DEFAULT_BRIDGE "docker-bridge"

/* Addresses are IPv4 in host order. */
struct spec_network {
    const char *name;
    const char *dns_name; /* for NAME.NETWORK */
    uint32_t subnet;
    uint32_t prefix_bits; /* 0: it has no subnet, and its nodes use their default addresses */
};

struct spec_attachment {
    uint32_t network;
    uint32_t address; /* at the first start; 0: the network has no subnet */
    bool can_change;  /* a later start may get another address in the subnet */
};

struct spec_alias {
    const char *name;  /* with its own domain, if it has one */
    uint64_t networks; /* a bit for each network on which it exists */
};

/* A name that only one node resolves. */
struct spec_name_link {
    const char *name;
    const char *target;
};

/* A TCP port of Docker's host that leads to a node. */
struct spec_published {
    sq_node node;
    uint16_t host_port;
    uint16_t port;
};

/* The names and networks of one node. It is zeroed for a node that runs no program. */
struct spec_host_names {
    struct spec_alias *names; /* the first is the node's name */
    struct spec_attachment *attachments;
    struct spec_name_link *links;
    const char *container_name; /* NULL: it has neither such a name nor an ID */
    uint32_t name_count;
    uint32_t attachment_count;
    uint32_t link_count;
    uint64_t networks; /* a bit for each attachment */
    bool is_container; /* its names exist only while it runs */
    bool has_image;    /* so do its addresses */
    bool is_dynamic;   /* the option `dynamicAddress` */
};

/* The names, networks and published ports of all programs. */
struct spec_topology {
    const struct spec_host_names *hosts; /* by node */
    const struct spec_network *networks;
    const struct spec_published *published;
    uint32_t published_count;
};

struct spec_dns {
    const char *domain;  /* "": none */
    const char *options; /* for resolv.conf; "": none */
    uint32_t ttl_s;      /* this and the next apply to the names of nodes */
    int64_t delay_ns;
    bool removes_down_nodes;
    bool has_ipv6;
    const struct spec_dns_name *names;
    uint32_t name_count;
    const struct spec_topology *topology; /* NULL: no node is a container */
    const struct spec_services *services; /* service.h; NULL: the system has no pods */
};

static inline const struct spec_dns *spec_dns_defaults(void)
{
    static const struct spec_dns defaults = {.domain = "", .options = "", .ttl_s = SPEC_DNS_TTL_S};
    return &defaults;
}

/* The values of the key `rcode` of DNSChaos. */
enum spec_dns_rcode {
    SPEC_DNS_SERVFAIL,
    SPEC_DNS_NXDOMAIN,
    SPEC_DNS_REFUSED,
};

#endif
