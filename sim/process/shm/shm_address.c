/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * System call handlers use these functions, so they format numbers without stdio. */
#include "sim/process/shm/shm_address.h"

#include "sim/process/shm/shm_text.h"

char *shm_address_text(struct shm_address address, char text[SHM_ADDRESS_TEXT])
{
    const uint32_t number = shm_address_to_ipv4(address);
    char *end = append_decimal(text, number >> 24);
    for (int shift = 16; shift >= 0; shift -= 8) {
        end = append_decimal(stpcpy(end, "."), number >> shift & 255);
    }
    return end;
}

char *shm_endpoint_text(struct shm_endpoint endpoint, char text[SHM_ENDPOINT_TEXT])
{
    return append_decimal(stpcpy(shm_address_text(endpoint.address, text), ":"), endpoint.port);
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
