/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * System call handlers use these functions, so they format numbers without stdio. */
#include "sim/process/shm/shm_address.h"

#include "sim/process/shm/shm_text.h"

#define IPV4_OFFSET 12 /* of the IPv4 address in an IPv6 address */
#define IPV6_GROUPS 8

static const uint8_t NODE_PREFIX[IPV4_OFFSET] = {0xfd};
static const uint8_t MAPPED_PREFIX[IPV4_OFFSET] = {[10] = 0xff, [11] = 0xff};
static const struct shm_address IPV6_LOOPBACK = {AF_INET6, {[15] = 1}};

static struct shm_address embedded_ipv4(const uint8_t *bytes)
{
    struct shm_address ipv4 = {.family = AF_INET};
    memcpy(ipv4.bytes, bytes + IPV4_OFFSET, sizeof(struct in_addr));
    return ipv4;
}

struct shm_address shm_address_ipv6_of(struct shm_address ipv4)
{
    struct shm_address ipv6 = {.family = AF_INET6};
    if (shm_address_to_ipv4(ipv4) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET) {
        return IPV6_LOOPBACK;
    }
    if (!shm_address_is_any(ipv4)) {
        memcpy(ipv6.bytes, NODE_PREFIX, IPV4_OFFSET);
        memcpy(ipv6.bytes + IPV4_OFFSET, ipv4.bytes, sizeof(struct in_addr));
    }
    return ipv6;
}

struct shm_address shm_address_ipv4_of(struct shm_address address)
{
    if (address.family != AF_INET6) {
        return address;
    }
    if (shm_address_equals(address, IPV6_LOOPBACK)) {
        return shm_address_from_ipv4(INADDR_LOOPBACK);
    }
    const struct shm_address ipv4 = embedded_ipv4(address.bytes);
    const uint32_t number = shm_address_to_ipv4(ipv4);
    const bool is_unicast =
        number < INADDR_UNSPEC_GROUP && number >> IN_CLASSA_NSHIFT != IN_LOOPBACKNET;
    return is_unicast && memcmp(address.bytes, NODE_PREFIX, IPV4_OFFSET) == 0
               ? ipv4
               : shm_address_from_ipv4(INADDR_ANY);
}

static uint32_t group_at(const struct shm_address *address, size_t index)
{
    return (uint32_t)address->bytes[2 * index] << 8 | address->bytes[2 * index + 1];
}

/* RFC 5952: "::" replaces the first of the longest runs of at least 2 zero groups. */
static char *ipv6_text(const struct shm_address *address, char *end)
{
    size_t gap_start = IPV6_GROUPS;
    size_t gap_size = 1;
    for (size_t i = 0, zeros = 0; i < IPV6_GROUPS; i++) {
        zeros = group_at(address, i) == 0 ? zeros + 1 : 0;
        if (zeros > gap_size) {
            gap_start = i + 1 - zeros;
            gap_size = zeros;
        }
    }
    for (size_t i = 0; i < IPV6_GROUPS; i++) {
        const uint32_t group = group_at(address, i);
        if (i >= gap_start && i < gap_start + gap_size) {
            end = stpcpy(end, i == gap_start ? "::" : "");
            continue;
        }
        end = stpcpy(end, i == 0 || i == gap_start + gap_size ? "" : ":");
        for (int shift = 12; shift >= 0; shift -= 4) {
            if (group >> shift != 0 || shift == 0) {
                *end++ = "0123456789abcdef"[group >> shift & 15];
            }
        }
    }
    *end = '\0';
    return end;
}

char *shm_address_text(struct shm_address address, char text[SHM_ADDRESS_TEXT])
{
    if (address.family == AF_INET6) {
        return ipv6_text(&address, text);
    }
    const uint32_t number = shm_address_to_ipv4(address);
    char *end = append_decimal(text, number >> 24);
    for (int shift = 16; shift >= 0; shift -= 8) {
        end = append_decimal(stpcpy(end, "."), number >> shift & 255);
    }
    return end;
}

char *shm_endpoint_text(struct shm_endpoint endpoint, char text[SHM_ENDPOINT_TEXT])
{
    const bool is_ipv6 = endpoint.address.family == AF_INET6;
    char *end = shm_address_text(endpoint.address, stpcpy(text, is_ipv6 ? "[" : ""));
    return append_decimal(stpcpy(end, is_ipv6 ? "]:" : ":"), endpoint.port);
}

struct shm_address shm_address_from_in6(const struct in6_addr *in6)
{
    struct shm_address address = {.family = AF_INET6};
    memcpy(address.bytes, in6, sizeof(*in6));
    return memcmp(in6, MAPPED_PREFIX, IPV4_OFFSET) == 0 ? embedded_ipv4(address.bytes) : address;
}

struct in6_addr shm_address_to_in6(struct shm_address address)
{
    struct in6_addr in6;
    memcpy(&in6, address.bytes, sizeof(in6));
    if (address.family == AF_INET) {
        memcpy(in6.s6_addr, MAPPED_PREFIX, IPV4_OFFSET);
        memcpy(in6.s6_addr + IPV4_OFFSET, address.bytes, sizeof(struct in_addr));
    }
    return in6;
}

struct shm_endpoint shm_endpoint_from_sockaddr(const struct sockaddr_in *inet)
{
    return (struct shm_endpoint){shm_address_from_ipv4(ntohl(inet->sin_addr.s_addr)),
                                 ntohs(inet->sin_port)};
}

struct sockaddr_in shm_endpoint_to_sockaddr(struct shm_endpoint endpoint)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons(endpoint.port),
                                .sin_addr = {htonl(shm_address_to_ipv4(endpoint.address))}};
}
