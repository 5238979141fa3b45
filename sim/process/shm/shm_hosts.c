/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall fills the table when a node boots or an address changes. Lookups are linear, because they
 * happen once per connection and most systems have a few nodes. */
#include "sim/process/shm/shm_hosts.h"

#define LOCALHOST 0 /* its entry */

static bool append(struct shm_hosts *hosts, struct shm_host host, const char *name)
{
    const size_t size = strlen(name) + 1;
    if (hosts->count == SHM_HOSTS || size > SHM_HOST_NAMES - hosts->names_size) {
        return false;
    }
    host.name = hosts->names_size;
    memcpy(hosts->names + host.name, name, size);
    hosts->names_size += (uint32_t)size;
    hosts->host[hosts->count++] = host;
    return true;
}

void shm_hosts_init(struct shm_hosts *hosts, uint32_t own_node)
{
    SHM_ASSERT(hosts->count == LOCALHOST);
    append(hosts,
           (struct shm_host){.address = shm_address_from_ipv4(INADDR_LOOPBACK), .node = own_node},
           "localhost");
}

bool shm_hosts_add(struct shm_hosts *hosts, uint32_t node, const char *name)
{
    SHM_ASSERT(hosts->count > LOCALHOST);
    if (!append(hosts, (struct shm_host){.address = shm_node_address(node), .node = node}, name)) {
        return false;
    }
    if (node == hosts->host[LOCALHOST].node) {
        hosts->own = hosts->count - 1;
    }
    return true;
}

uint32_t shm_hosts_add_text(struct shm_hosts *hosts, const char *text)
{
    const uint32_t offset = hosts->names_size;
    const size_t size = strlen(text) + 1;
    if (size > SHM_HOST_NAMES - offset) {
        return 0;
    }
    memcpy(hosts->names + offset, text, size);
    hosts->names_size += (uint32_t)size;
    return offset;
}

void shm_host_set_generation(struct shm_host *host, uint32_t generation)
{
    host->generation = generation;
    if (!host->is_assigned) {
        host->address = shm_address_from_ipv4(node_address(host->node, generation));
    }
}

const struct shm_host *shm_hosts_own(const struct shm_hosts *hosts)
{
    SHM_ASSERT(hosts->own != LOCALHOST);
    return &hosts->host[hosts->own];
}

const char *shm_hosts_name(const struct shm_hosts *hosts, const struct shm_host *host)
{
    return hosts->names + host->name;
}

static const struct shm_assigned *find_assigned(const struct shm_hosts *hosts, uint32_t address)
{
    for (uint32_t i = 0; i < hosts->assigned_count; i++) {
        if (hosts->assigned[i].address == address) {
            return &hosts->assigned[i];
        }
    }
    return NULL;
}

const struct shm_host *shm_hosts_route(const struct shm_hosts *hosts, struct shm_address address)
{
    if (shm_address_is_loopback(address)) {
        return &hosts->host[LOCALHOST];
    }
    const uint32_t number = shm_address_route(address);
    const uint32_t generation = node_address_generation(number);
    const struct shm_assigned *assigned = find_assigned(hosts, number);
    if (assigned != NULL) {
        return &hosts->host[assigned->host];
    }
    for (uint32_t i = LOCALHOST + 1; i < hosts->count && generation < NODE_ADDRESS_GENERATIONS;
         i++) {
        if (hosts->host[i].node == node_address_node(number)) {
            return generation <= hosts->host[i].generation ? &hosts->host[i] : NULL;
        }
    }
    return NULL;
}

struct shm_route shm_hosts_find_route(const struct shm_hosts *hosts, struct shm_address address)
{
    const struct shm_host *host = shm_hosts_route(hosts, address);
    const uint32_t number = shm_address_route(address);
    const struct shm_assigned *assigned = find_assigned(hosts, number);
    SHM_ASSERT(host != NULL);
    if (assigned != NULL ? assigned->source == 0 : host->is_isolated) {
        return (struct shm_route){hosts->host[LOCALHOST].node, number};
    }
    return (struct shm_route){host->node, shm_address_is_loopback(address) ? 0 : number};
}

/* The node's address in the subnet that has this broadcast address; 0: there is none. */
static uint32_t find_broadcaster(const struct shm_hosts *hosts, uint32_t broadcast)
{
    for (uint32_t i = 0; i <= hosts->other_count; i++) {
        const struct shm_own_address own =
            i < hosts->other_count
                ? hosts->others[i]
                : (struct shm_own_address){shm_address_to_ipv4(shm_hosts_own(hosts)->address),
                                           hosts->prefix_bits};
        if (own.prefix_bits != 0 && (own.address | UINT32_MAX >> own.prefix_bits) == broadcast) {
            return own.address;
        }
    }
    return 0;
}

bool shm_is_broadcast(const struct shm_hosts *hosts, uint32_t address)
{
    return address == INADDR_BROADCAST || address == (SHM_NODES | ~SHM_NETMASK) ||
           address == (INADDR_LOOPBACK | ~SHM_NETMASK) ||
           (hosts->assigned_count > 0 && find_broadcaster(hosts, address) != 0);
}

const struct shm_published *shm_hosts_find_published(const struct shm_hosts *hosts,
                                                     struct shm_endpoint to)
{
    const bool is_gateway = shm_address_equals(to.address, shm_address_from_ipv4(SHM_GATEWAY)) &&
                            !shm_hosts_is_assigned(hosts, SHM_GATEWAY);
    for (uint32_t i = 0; is_gateway && i < hosts->published_count; i++) {
        if (hosts->published[i].host_port == to.port) {
            return &hosts->published[i];
        }
    }
    return NULL;
}

const char *shm_hosts_domain(const struct shm_hosts *hosts)
{
    return hosts->domain != 0 ? hosts->names + hosts->domain : "(none)";
}

struct shm_address shm_hosts_source(const struct shm_hosts *hosts, struct shm_address to)
{
    const struct shm_assigned *assigned = find_assigned(hosts, shm_address_route(to));
    const bool is_default = hosts->default_source != 0 && shm_hosts_route(hosts, to) != NULL;
    const uint32_t source = assigned != NULL ? assigned->source
                            : is_default     ? hosts->default_source
                                             : find_broadcaster(hosts, shm_address_route(to));
    return source != 0 ? shm_address_from_ipv4(source) : shm_hosts_own(hosts)->address;
}

bool shm_hosts_is_assigned(const struct shm_hosts *hosts, uint32_t address)
{
    return find_assigned(hosts, address) != NULL;
}

bool shm_hosts_is_own(const struct shm_hosts *hosts, struct shm_address address)
{
    bool is_own = shm_address_equals(address, shm_hosts_own(hosts)->address);
    for (uint32_t i = 0; i < hosts->other_count; i++) {
        is_own |= shm_address_equals(address, shm_address_from_ipv4(hosts->others[i].address));
    }
    return is_own;
}
