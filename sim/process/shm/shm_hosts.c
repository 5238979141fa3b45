/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall fills the table when a node boots or an address changes. Lookups are linear, because they
 * happen once per connection and most systems have a few nodes. */
#include "sim/process/shm/shm_hosts.h"

#include <linux/if_addr.h>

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

bool shm_hosts_is_virtual(const struct shm_hosts *hosts, uint32_t address)
{
    for (uint32_t i = 0; i < hosts->virtual_count; i++) {
        if (hosts->virtual_address[i] == address) {
            return true;
        }
    }
    return false;
}

bool shm_hosts_is_service(const struct shm_hosts *hosts, struct shm_address address)
{
    for (uint32_t i = 0; i < hosts->service_count && address.family == AF_INET; i++) {
        if (hosts->service_address[i] == shm_address_to_ipv4(address)) {
            return true;
        }
    }
    return false;
}

bool shm_added_has(const struct shm_added_list *list, uint32_t address)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (list->address[i].address == address) {
            return true;
        }
    }
    return false;
}

const struct shm_host *shm_hosts_route(const struct shm_hosts *hosts, struct shm_address address)
{
    static const struct shm_host holder = {.node = SHM_SOME_NODE};
    if (shm_address_is_loopback(address)) {
        return &hosts->host[LOCALHOST];
    }
    const uint32_t number = shm_address_route(address);
    const uint32_t generation = node_address_generation(number);
    const struct shm_assigned *assigned = find_assigned(hosts, number);
    if (assigned != NULL) {
        return &hosts->host[assigned->host];
    }
    if (shm_hosts_is_service(hosts, address)) {
        return &holder;
    }
    if (address.family == AF_INET && shm_hosts_is_virtual(hosts, number)) {
        return shm_added_has(&hosts->added, number) ? shm_hosts_own(hosts) : &holder;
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

struct shm_own_address shm_hosts_own_address(const struct shm_hosts *hosts, uint32_t index)
{
    SHM_ASSERT(index <= hosts->other_count);
    return index > 0 ? hosts->others[index - 1]
                     : (struct shm_own_address){shm_address_to_ipv4(shm_hosts_own(hosts)->address),
                                                hosts->prefix_bits};
}

uint32_t shm_hosts_neighbor(const struct shm_hosts *hosts, uint32_t address)
{
    for (uint32_t i = 0; i <= hosts->other_count; i++) {
        const struct shm_own_address own = shm_hosts_own_address(hosts, i);
        if (own.prefix_bits != 0 && shm_is_in_subnet(address, own.address, own.prefix_bits)) {
            return own.address;
        }
    }
    return hosts->default_source != 0 ? hosts->default_source
                                      : shm_hosts_own_address(hosts, 0).address;
}

/* The node's address in the subnet that has this broadcast address; 0: there is none. */
static uint32_t find_broadcaster(const struct shm_hosts *hosts, uint32_t broadcast)
{
    for (uint32_t i = 0; i <= hosts->other_count; i++) {
        const struct shm_own_address own = shm_hosts_own_address(hosts, i);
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

/* The added primary address with this prefix length whose subnet has the address, or NULL. */
static const struct shm_added *find_primary(const struct shm_hosts *hosts, uint32_t address,
                                            uint32_t prefix_bits)
{
    for (uint32_t i = 0; i < hosts->added.count; i++) {
        const struct shm_added *added = &hosts->added.address[i];
        if ((added->flags & IFA_F_SECONDARY) == 0 && added->prefix_bits == prefix_bits &&
            shm_is_in_subnet(address, added->address, prefix_bits)) {
            return added;
        }
    }
    return NULL;
}

/* An added address is reached from the primary address of its subnet. A primary address also adds a
 * route to that subnet, and the longest prefix wins. NULL: no added address is the source. */
static const struct shm_added *find_added_source(const struct shm_hosts *hosts, uint32_t to)
{
    const struct shm_own_address own = shm_hosts_own_address(hosts, 0);
    const uint32_t own_bits = own.prefix_bits != 0 ? own.prefix_bits : SHM_PREFIX_BITS;
    const uint32_t best_bits = shm_is_in_subnet(to, own.address, own_bits) ? own_bits : 0;
    for (uint32_t i = 0; i < hosts->added.count; i++) {
        if (hosts->added.address[i].address == to) {
            return find_primary(hosts, to, hosts->added.address[i].prefix_bits);
        }
    }
    for (uint32_t bits = 32; bits > best_bits; bits--) {
        const struct shm_added *primary = find_primary(hosts, to, bits);
        if (primary != NULL && (primary->flags & IFA_F_NOPREFIXROUTE) == 0) {
            return primary;
        }
    }
    return NULL;
}

struct shm_address shm_hosts_source(const struct shm_hosts *hosts, struct shm_address to)
{
    if (hosts->virtual_count > 0 && to.family == AF_INET) {
        const uint32_t number = shm_address_to_ipv4(to);
        const struct shm_added *added = find_added_source(hosts, number);
        if (added != NULL || shm_hosts_is_virtual(hosts, number)) {
            return shm_address_from_ipv4(added != NULL ? added->address
                                                       : shm_hosts_neighbor(hosts, number));
        }
    }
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
    return is_own || shm_added_has(&hosts->added, shm_address_route(address));
}
