/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The address of the name server, and the settings from which the node's kernel generates
 * /etc/hosts and /etc/resolv.conf. squall answers the queries (host/dns.c). */
#ifndef SQUALL_PROCESS_SHM_DNS_H
#define SQUALL_PROCESS_SHM_DNS_H

#include "sim/process/shm/shm_address.h"

#define SHM_DNS_ADDRESS      0x7f00000bU /* as in Docker */
#define SHM_DNS_ADDRESS_TEXT "127.0.0.11"
#define SHM_DNS_PORT         53
#define SHM_DNS_TEXT         129

struct shm_dns {
    bool lists_nodes; /* /etc/hosts lists all nodes; false: only this one */
    bool has_ipv6;
    char domain[SHM_DNS_TEXT];
    char options[SHM_DNS_TEXT];
};

/* True if the name server takes the queries for this endpoint, unless a program does. A resolver
 * that is configured for 127.0.0.1 or 127.0.0.53 then works too. */
static inline bool shm_dns_may_serve(struct shm_endpoint to)
{
    return to.port == SHM_DNS_PORT && to.address.family == AF_INET &&
           shm_address_is_loopback(to.address);
}

/* True for the name server's own endpoint, whose queries never reach a program. */
static inline bool shm_dns_is_server(struct shm_endpoint to)
{
    return shm_dns_may_serve(to) && shm_address_to_ipv4(to.address) == SHM_DNS_ADDRESS;
}

#endif
