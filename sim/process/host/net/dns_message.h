/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads DNS queries and writes their responses (RFC 1035), with EDNS (RFC 6891). */
#ifndef SQUALL_PROCESS_DNS_MESSAGE_H
#define SQUALL_PROCESS_DNS_MESSAGE_H

#include "sim/process/shm/shm_address.h"
#include "squall.h"

#include <arpa/nameser.h>

#define DNS_UDP_MAX 1232 /* bytes of a response with EDNS, as with most servers */

struct dns_query {
    uint16_t id;
    uint16_t flags;
    int error;                 /* the response code for a query that cannot be answered; 0: none */
    struct sq_buffer question; /* its bytes in the query; none if it is malformed */
    char name[NS_MAXDNAME];    /* in the case of the query, without a final dot */
    uint16_t type;
    bool has_edns;
    uint16_t udp_size; /* of the largest response over UDP */
};

struct dns_response {
    const struct dns_query *query;
    uint8_t *data;
    size_t size;
    size_t room;
    uint16_t count; /* of answer records */
    uint16_t owner; /* the offset of the name that further records belong to; 0: the query's */
    bool is_truncated;
};

/* False: the message is no query, and gets no response. */
bool dns_query_parse(struct sq_buffer message, struct dns_query *query);
/* True if a normalized name is below in-addr.arpa or ip6.arpa. `address` is then the address that
 * it denotes, or the wildcard if it denotes none. */
bool dns_query_reverse(const char *name, struct shm_address *address);

/* Starts a response in `data`, which has at least NS_PACKETSZ bytes. */
struct dns_response dns_response_begin(const struct dns_query *query, uint8_t *data, size_t room);
/* Adds a record of the query's name and type. One that does not fit truncates the response. */
void dns_response_add(struct dns_response *response, uint32_t ttl_s, struct sq_buffer data);
/* Adds a CNAME record. Further records belong to its target. */
void dns_response_add_alias(struct dns_response *response, uint32_t ttl_s, const char *target);
/* Completes the response. A negative answer may be cached for `ttl_s` (RFC 2308). */
void dns_response_end(struct dns_response *response, ns_rcode rcode, uint32_t ttl_s);

#endif
