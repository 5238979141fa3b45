/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `dns`, part of run_spec. A scenario without the key has the defaults if a fault
 * can change an answer. All names are in lower case, and have neither a final dot nor the domain.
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

struct spec_dns {
    const char *domain;  /* "": none */
    const char *options; /* for resolv.conf; "": none */
    uint32_t ttl_s;      /* this and the next apply to the names of nodes */
    int64_t delay_ns;
    bool removes_down_nodes;
    bool has_ipv6;
    const struct spec_dns_name *names;
    uint32_t name_count;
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
