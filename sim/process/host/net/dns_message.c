/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * libresolv parses the queries. It has no functions that write a response. */
#include "sim/process/host/net/dns_message.h"

#include "sim/base/dns_name.h"

#include <arpa/inet.h>
#include <stdio.h>

#define FLAG_RESPONSE      0x8000
#define FLAG_OPCODE        0x7800
#define FLAG_AUTHORITATIVE 0x0400
#define FLAG_TRUNCATED     0x0200
#define FLAG_RECURSE       0x0100
#define FLAG_CAN_RECURSE   0x0080
#define RCODE_BITS         4 /* in the header; EDNS has the others */

#define QUESTION_POINTER (NS_CMPRSFLGS << 8 | NS_HFIXEDSZ)
#define OPT_BYTES        (1 + NS_RRFIXEDSZ)
#define SOA_DATA_BYTES   (2 + 5 * NS_INT32SZ)
#define IPV6_DIGITS      32

/* ------------------------------------------------------------------------------------- queries */

/* Returns a response code, or 0. */
static int parse_edns(ns_msg *message, struct dns_query *query)
{
    int error = 0;
    for (int i = 0; i < ns_msg_count(*message, ns_s_ar); i++) {
        ns_rr record;
        if (ns_parserr(message, ns_s_ar, i, &record) != 0) {
            return ns_r_formerr;
        }
        if (record.type != ns_t_opt) {
            continue;
        }
        const bool has_other_version = (record.ttl >> 16 & UINT8_MAX) != 0;
        error = query->has_edns ? ns_r_formerr : has_other_version ? ns_r_badvers : 0;
        query->has_edns = true;
        query->udp_size = record.rr_class < NS_PACKETSZ   ? NS_PACKETSZ
                          : record.rr_class > DNS_UDP_MAX ? DNS_UDP_MAX
                                                          : record.rr_class;
    }
    return error;
}

/* Returns a response code, or 0. */
static int parse_sections(const uint8_t *data, size_t size, struct dns_query *query)
{
    ns_msg message;
    ns_rr question;
    const uint8_t *name_end = data + NS_HFIXEDSZ;
    if (ns_initparse(data, (int)size, &message) != 0 || ns_msg_count(message, ns_s_qd) != 1 ||
        ns_parserr(&message, ns_s_qd, 0, &question) != 0 ||
        ns_name_skip(&name_end, data + size) != 0) {
        return ns_r_formerr;
    }
    query->question = (struct sq_buffer){data + NS_HFIXEDSZ,
                                         (size_t)(name_end - data) - NS_HFIXEDSZ + NS_QFIXEDSZ};
    query->type = question.type;
    (void)snprintf(query->name, sizeof(query->name), "%s", question.name);
    const int error = parse_edns(&message, query);
    return error != 0 || question.rr_class == ns_c_in ? error : ns_r_refused;
}

bool dns_query_parse(struct sq_buffer message, struct dns_query *query)
{
    const uint8_t *data = message.data;
    SHM_ASSERT(message.size <= NS_MAXMSG);
    if (message.size < NS_HFIXEDSZ || (ns_get16(data + NS_INT16SZ) & FLAG_RESPONSE) != 0) {
        return false;
    }
    *query = (struct dns_query){.id = (uint16_t)ns_get16(data),
                                .flags = (uint16_t)ns_get16(data + NS_INT16SZ),
                                .udp_size = NS_PACKETSZ};
    const int error = parse_sections(data, message.size, query);
    query->error = (query->flags & FLAG_OPCODE) != 0 ? ns_r_notimpl : error;
    return true;
}

static struct shm_address reverse_ipv4(const char *labels, size_t length)
{
    char text[INET_ADDRSTRLEN];
    struct in_addr reversed;
    (void)snprintf(text, sizeof(text), "%.*s", (int)length, labels);
    const bool is_valid = length < sizeof(text) && inet_pton(AF_INET, text, &reversed) == 1;
    return shm_address_from_ipv4(is_valid ? __builtin_bswap32(ntohl(reversed.s_addr)) : INADDR_ANY);
}

static struct shm_address reverse_ipv6(const char *labels, size_t length)
{
    static const char digits[] = "0123456789abcdef";
    struct shm_address address = {.family = AF_INET6};
    for (size_t i = 0; i < IPV6_DIGITS; i++) {
        const char *digit = length == 2 * IPV6_DIGITS - 1 ? strchr(digits, labels[2 * i]) : NULL;
        if (digit == NULL || labels[2 * i + 1] != '.') {
            return (struct shm_address){.family = AF_INET6};
        }
        address.bytes[(IPV6_DIGITS - 1 - i) / 2] |= (uint8_t)((digit - digits) << i % 2 * 4);
    }
    return address;
}

bool dns_query_reverse(const char *name, struct shm_address *address)
{
    const size_t length = strlen(name);
    const size_t ipv4_length = dns_name_host_length(name, "in-addr.arpa", strlen("in-addr.arpa"));
    const size_t ipv6_length = dns_name_host_length(name, "ip6.arpa", strlen("ip6.arpa"));
    *address = ipv6_length < length   ? reverse_ipv6(name, ipv6_length)
               : ipv4_length < length ? reverse_ipv4(name, ipv4_length)
                                      : shm_address_from_ipv4(INADDR_ANY);
    return ipv4_length < length || ipv6_length < length;
}

/* ----------------------------------------------------------------------------------- responses */

static void put(struct dns_response *response, struct sq_buffer bytes)
{
    SHM_ASSERT(bytes.size <= response->room - response->size);
    if (bytes.size > 0) {
        memcpy(response->data + response->size, bytes.data, bytes.size);
    }
    response->size += bytes.size;
}

/* The members of a record that follow its name. */
struct record {
    uint16_t type;
    uint16_t class;
    uint32_t ttl_s;
    struct sq_buffer data;
};

static void put_record(struct dns_response *response, struct sq_buffer name, struct record record)
{
    uint8_t fixed[NS_RRFIXEDSZ];
    ns_put16(record.type, fixed);
    ns_put16(record.class, fixed + NS_INT16SZ);
    ns_put32(record.ttl_s, fixed + NS_QFIXEDSZ);
    ns_put16((unsigned)record.data.size, fixed + NS_QFIXEDSZ + NS_INT32SZ);
    put(response, name);
    put(response, (struct sq_buffer){fixed, sizeof(fixed)});
    put(response, record.data);
}

/* NOLINTNEXTLINE(readability-non-const-parameter): the response writes to it */
struct dns_response dns_response_begin(const struct dns_query *query, uint8_t *data, size_t room)
{
    struct dns_response response = {
        .query = query, .data = data, .size = NS_HFIXEDSZ, .room = room};
    SHM_ASSERT(room >= NS_PACKETSZ && room <= NS_MAXMSG);
    put(&response, query->question);
    return response;
}

static void add(struct dns_response *response, struct record record)
{
    uint8_t name[NS_INT16SZ];
    const size_t reserved = response->query->has_edns ? OPT_BYTES : 0;
    if (response->is_truncated || sizeof(name) + NS_RRFIXEDSZ + record.data.size + reserved >
                                      response->room - response->size) {
        response->is_truncated = true;
        return;
    }
    ns_put16(response->owner != 0 ? NS_CMPRSFLGS << 8 | response->owner : QUESTION_POINTER, name);
    put_record(response, (struct sq_buffer){name, sizeof(name)}, record);
    response->count++;
}

void dns_response_add(struct dns_response *response, uint32_t ttl_s, struct sq_buffer data)
{
    add(response, (struct record){response->query->type, ns_c_in, ttl_s, data});
}

void dns_response_add_alias(struct dns_response *response, uint32_t ttl_s, const char *target)
{
    uint8_t name[NS_MAXCDNAME];
    const int size = ns_name_compress(target, name, sizeof(name), NULL, NULL);
    SHM_ASSERT(size > 0 && response->count == 0);
    add(response, (struct record){ns_t_cname, ns_c_in, ttl_s, {name, (size_t)size}});
    response->owner = (uint16_t)(response->size - (size_t)size);
}

void dns_response_end(struct dns_response *response, ns_rcode rcode, uint32_t ttl_s)
{
    const struct sq_buffer root = {"", 1};
    const struct dns_query *query = response->query;
    const bool is_answer = rcode == ns_r_noerror || rcode == ns_r_nxdomain;
    const bool is_negative = is_answer && response->count == 0 && !response->is_truncated;
    if (is_negative) {
        uint8_t soa[SOA_DATA_BYTES] = {0};
        ns_put32(ttl_s, soa + sizeof(soa) - NS_INT32SZ);
        put_record(response, root, (struct record){ns_t_soa, ns_c_in, ttl_s, {soa, sizeof(soa)}});
    }
    if (query->has_edns) {
        const uint32_t high_bits = (uint32_t)rcode >> RCODE_BITS << 24;
        put_record(response, root, (struct record){ns_t_opt, DNS_UDP_MAX, high_bits, {NULL, 0}});
    }
    const unsigned flags = FLAG_RESPONSE | (query->flags & (FLAG_OPCODE | FLAG_RECURSE)) |
                           FLAG_CAN_RECURSE | (is_answer ? FLAG_AUTHORITATIVE : 0) |
                           (response->is_truncated ? FLAG_TRUNCATED : 0) |
                           (unsigned)rcode % (1U << RCODE_BITS);
    const unsigned header[] = {query->id,       flags,       query->question.size > 0,
                               response->count, is_negative, query->has_edns};
    for (size_t i = 0; i < NS_HFIXEDSZ / NS_INT16SZ; i++) {
        ns_put16(header[i], response->data + i * NS_INT16SZ);
    }
}
