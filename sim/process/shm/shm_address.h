/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internet addresses and endpoints, for squall and for the library. */
#ifndef SQUALL_PROCESS_SHM_ADDRESS_H
#define SQUALL_PROCESS_SHM_ADDRESS_H

#include "sim/process/shm/shm_base.h"

#include <netinet/in.h>

#define SHM_ADDRESS_TEXT  INET_ADDRSTRLEN
#define SHM_ENDPOINT_TEXT (SHM_ADDRESS_TEXT + sizeof(":65535") - 1)

#define SHM_NETMASK 0xff000000U /* of 127.0.0.0/8 and 10.0.0.0/8 */

/* The network interfaces of a node, by index. */
enum shm_interface {
    INTERFACE_NONE,
    INTERFACE_LOOPBACK,
    INTERFACE_ETHERNET,
};

#define SHM_LOOPBACK_MTU 65536
#define SHM_ETHERNET_MTU 1500

/* An address whose bytes are all 0 is the wildcard, so a zeroed struct is valid. */
struct shm_address {
    uint16_t family;   /* AF_INET; the wildcard may have AF_UNSPEC */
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
    return shm_address_is_any(one) || shm_address_is_any(other) || shm_address_equals(one, other);
}

static inline bool shm_address_is_loopback(struct shm_address address)
{
    return shm_address_to_ipv4(address) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

/* These write "10.0.0.1" and "10.0.0.1:80", and return the address of the NUL. */
char *shm_address_text(struct shm_address address, char text[SHM_ADDRESS_TEXT]);
char *shm_endpoint_text(struct shm_endpoint endpoint, char text[SHM_ENDPOINT_TEXT]);

/* Convert to and from the address type of the socket calls. The first one ignores sin_family. */
struct shm_endpoint shm_endpoint_from_sockaddr(const struct sockaddr_in *inet);
struct sockaddr_in shm_endpoint_to_sockaddr(struct shm_endpoint endpoint);

#endif
