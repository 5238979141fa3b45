/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The records of the simulated name server: `localhost`, the nodes that run programs with their
 * aliases (networks.h), and the names of the scenario key `dns`. sim/process/host/net/dns.c serves
 * them to programs.
 *
 * The zone keeps the history of each node's address, role and state. Records that lag behind
 * (`dns.delay`) and stale answers are those of an earlier time. Addresses are IPv4 in host order.
 * Types and response codes are those of <arpa/nameser.h>. */
#ifndef SQUALL_SIM_DNS_ZONE_H
#define SQUALL_SIM_DNS_ZONE_H

#include "squall.h"

#include <arpa/nameser.h>

/* 198.18.0.0/15, which RFC 2544 reserves for tests. DNSChaos takes random answers from it. */
#define DNS_RANDOM_FIRST 0xc6120000U
#define DNS_RANDOM_COUNT 0x20000U

struct dns_zone;
struct endpoints;
struct leases;
struct neighbors;
struct world;

struct dns_question {
    sq_node asker;
    const char *name; /* normalized (sim/base/dns_name.h); "" is the root */
    uint16_t type;
    bool is_reverse;  /* the name is below in-addr.arpa or ip6.arpa */
    uint32_t address; /* that a reverse name denotes; 0: none */
};

/* One record of the requested type. */
struct dns_record {
    sq_node node; /* SQ_NODE_NONE: `localhost`, or a random address */
    uint32_t address;
    const char *network; /* that has a container's address; NULL: the node is no container */
    const char *name;    /* of the container; NULL: it goes by the node's name */
    const char *service; /* the domain of a Service; `name` is then that of an endpoint, or NULL */
    uint16_t port;       /* of a Service's SRV record */
};

struct dns_answer {
    ns_rcode rcode;
    uint32_t ttl_s;
    uint16_t port; /* of SRV records */
    uint32_t count;
    struct dns_record *records; /* with room for all nodes */
    const char *alias; /* the target of a CNAME record, which has the records; NULL: none */
    bool is_outside;   /* the name is not a part of the simulation */
    bool is_injected;  /* a fault has replaced the answer */
    bool is_dropped;
    int64_t delay_ns;
};

/* What the resolver files of every node contain. */
struct dns_settings {
    const char *domain;  /* "": none */
    const char *options; /* "": none */
    bool has_ipv6;
    bool lists_nodes; /* /etc/hosts lists all nodes, because no answer can ever change */
};

/* ------------------------------------------------------------------------------- for the model */

struct dns_settings dns_zone_settings(struct sq_env *env);
/* Answers a node's query, with the effects of active faults. The records are valid until the next
 * call. */
struct dns_answer dns_zone_ask(struct sq_env *env, const struct dns_question *question);
/* For a built-in client: the node that has this name in any case, with or without the domain.
 * `localhost` is the caller's node. SQ_NODE_NONE: no program has the name. */
sq_node dns_zone_find_node(struct sq_env *env, const char *name);
/* The same for an address that a node has now. */
sq_node dns_zone_find_address(struct sq_env *env, uint32_t address);
/* True if a normalized name is not a part of the simulation. */
bool dns_zone_is_outside(struct sq_env *env, const char *name);
/* The domains that the node's resolver appends, separated by spaces. */
const char *dns_zone_search(struct sq_env *env);
/* True if a fault has given out this address as a random answer, or may have done so. */
bool dns_zone_is_random(struct sq_env *env, uint32_t address);

/* ------------------------------------------------------------------------------ for the engine */

/* Allocates in the world's arena, before any node boots. NULL: no node runs a program. */
struct dns_zone *dns_zone_new(struct world *world);
/* The zone owns the other state of containers' networks. NULL: the system has no containers. */
struct leases *dns_zone_leases(const struct dns_zone *zone);
struct neighbors *dns_zone_neighbors(const struct dns_zone *zone);
/* NULL: the system has no pods. */
struct endpoints *dns_zone_endpoints(const struct dns_zone *zone);
/* Records the node's current address, role and state. `zone` may be NULL. */
void dns_zone_update(struct dns_zone *zone, sq_node node);
/* Replaces an answer with the one from just before `time_ns`. False: the two are equal. */
bool dns_zone_rewind(struct dns_zone *zone, const struct dns_question *question, int64_t time_ns,
                     struct dns_answer *answer);
/* True if a glob matches the name, or its other form with or without the domain. */
bool dns_zone_matches(const struct dns_zone *zone, const char *pattern, const char *name);

#endif
