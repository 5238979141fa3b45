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

/* Addresses are IPv4 in host order. */
struct spec_network {
    const char *name;
    uint32_t subnet;
    uint32_t prefix_bits; /* 0: it has no subnet, and its nodes use their default addresses */
};

struct spec_attachment {
    uint32_t network;
    uint32_t address; /* 0: the network has no subnet */
};

struct spec_alias {
    const char *name;  /* with its own domain, if it has one */
    uint64_t networks; /* a bit for each network on which it exists */
};

/* The names and networks of one node. It is zeroed for a node that runs no program. */
struct spec_host_names {
    struct spec_alias *names; /* the first is the node's name */
    struct spec_attachment *attachments;
    uint32_t name_count;
    uint32_t attachment_count;
    uint64_t networks; /* a bit for each attachment */
    bool is_container; /* its names exist only while it runs */
};

/* The options `hostname`, `aliases` and `networks` of all programs. */
struct spec_topology {
    const struct spec_host_names *hosts; /* by node */
    const struct spec_network *networks;
};

/* The node's first address in a subnet; 0: it has none. */
static inline uint32_t spec_assigned_address(const struct spec_host_names *host)
{
    uint32_t address = 0;
    for (uint32_t i = 0; i < host->attachment_count && address == 0; i++) {
        address = host->attachments[i].address;
    }
    return address;
}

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
