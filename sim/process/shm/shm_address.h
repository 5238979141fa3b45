/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internet addresses and endpoints, for squall and for the node's kernel.
 *
 * The IPv6 address of a node is fd00::/96 followed by its IPv4 address, and ::1 corresponds to
 * 127.0.0.1. Routing therefore needs only IPv4 addresses. An IPv4-mapped address (::ffff:0:0/96)
 * exists only in the arguments of system calls, and is stored as AF_INET. */
#ifndef SQUALL_PROCESS_SHM_ADDRESS_H
#define SQUALL_PROCESS_SHM_ADDRESS_H

#include "sim/process/shm/shm_base.h"

#include <netinet/in.h>

#define SHM_ADDRESS_TEXT  sizeof("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff")
#define SHM_ENDPOINT_TEXT (SHM_ADDRESS_TEXT + sizeof("[]:65535") - 1)

#define SHM_NETMASK          0xff000000U /* of 127.0.0.0/8 and 10.0.0.0/8 */
#define SHM_PREFIX_BITS      8           /* of SHM_NETMASK */
#define SHM_IPV6_PREFIX_BITS 64          /* of fd00::/64 */

/* The network interfaces of a node, by index. */
enum shm_interface {
    INTERFACE_NONE,
    INTERFACE_LOOPBACK,
    INTERFACE_ETHERNET,
};

#define SHM_LOOPBACK_MTU 65536
#define SHM_ETHERNET_MTU 1500

/* An address whose bytes are all 0 is the wildcard of its family. A zeroed struct is the wildcard
 * of both families, which a dual-stack socket has. */
struct shm_address {
    uint16_t family;   /* AF_INET or AF_INET6; the wildcard may have AF_UNSPEC */
    uint8_t bytes[16]; /* in network order; those that the family does not use are 0 */
};

struct shm_endpoint {
    struct shm_address address;
    uint16_t port;
};

/* IPv4 addresses as numbers are in host order. */
static inline struct shm_address shm_address_from_ipv4(uint32_t number)
{
    return (struct shm_address){AF_INET,
                                {(uint8_t)(number >> 24), (uint8_t)(number >> 16),
                                 (uint8_t)(number >> 8), (uint8_t)number}};
}

static inline bool shm_address_is_any(struct shm_address address)
{
    return memcmp(address.bytes, (const uint8_t[sizeof(address.bytes)]){0},
                  sizeof(address.bytes)) == 0;
}

static inline uint32_t shm_address_to_ipv4(struct shm_address address)
{
    const uint8_t *bytes = address.bytes;
    SHM_ASSERT(address.family == AF_INET || shm_address_is_any(address));
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

static inline bool shm_address_equals(struct shm_address one, struct shm_address other)
{
    return one.family == other.family && memcmp(one.bytes, other.bytes, sizeof(one.bytes)) == 0;
}

/* True if sockets that are bound to these addresses could receive the same packet. */
static inline bool shm_address_overlaps(struct shm_address one, struct shm_address other)
{
    if (one.family != other.family) {
        return one.family == AF_UNSPEC || other.family == AF_UNSPEC;
    }
    return shm_address_is_any(one) || shm_address_is_any(other) || shm_address_equals(one, other);
}

/* The IPv6 address of the node or client that has this IPv4 address. 127.0.0.0/8 gives ::1. */
struct shm_address shm_address_ipv6_of(struct shm_address ipv4);
/* The inverse. It returns an IPv4 address unchanged, and 0.0.0.0 for an IPv6 address that is
 * neither ::1 nor in fd00::/96. */
struct shm_address shm_address_ipv4_of(struct shm_address address);

/* The address of a node or client in the given family. */
static inline struct shm_address shm_address_in_family(struct shm_address ipv4, uint32_t family)
{
    return family == AF_INET6 ? shm_address_ipv6_of(ipv4) : ipv4;
}

/* The IPv4 number by which packets to or from an address are routed. */
static inline uint32_t shm_address_route(struct shm_address address)
{
    return shm_address_to_ipv4(shm_address_ipv4_of(address));
}

static inline bool shm_address_is_loopback(struct shm_address address)
{
    return shm_address_route(address) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

/* The interface that carries the packets for a unicast address. */
static inline enum shm_interface shm_address_interface(struct shm_address address)
{
    return shm_address_is_loopback(address) ? INTERFACE_LOOPBACK : INTERFACE_ETHERNET;
}

static inline bool shm_address_is_multicast(struct shm_address address)
{
    return address.family == AF_INET6 ? address.bytes[0] == UINT8_MAX
                                      : IN_MULTICAST(shm_address_to_ipv4(address));
}

/* These write "10.0.0.1" or "fd00::a00:1", and "10.0.0.1:80" or "[fd00::a00:1]:80". They return
 * the address of the NUL. */
char *shm_address_text(struct shm_address address, char text[SHM_ADDRESS_TEXT]);
char *shm_endpoint_text(struct shm_endpoint endpoint, char text[SHM_ENDPOINT_TEXT]);

/* Convert to and from the form that an AF_INET6 socket uses, in which IPv4 addresses are mapped. */
struct shm_address shm_address_from_in6(const struct in6_addr *in6);
struct in6_addr shm_address_to_in6(struct shm_address address);

/* Convert to and from the address type of the socket calls. The first one ignores sin_family. */
struct shm_endpoint shm_endpoint_from_sockaddr(const struct sockaddr_in *inet);
struct sockaddr_in shm_endpoint_to_sockaddr(struct shm_endpoint endpoint);

#endif
