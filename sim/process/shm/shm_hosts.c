/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall fills the table when a node boots. Lookups are linear, because they happen once per
 * connection and most systems have a few nodes. */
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

void shm_host_set_generation(struct shm_host *host, uint32_t generation)
{
    host->generation = generation;
    host->address = shm_address_from_ipv4(node_address(host->node, generation));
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

const struct shm_host *shm_hosts_route(const struct shm_hosts *hosts, struct shm_address address)
{
    if (shm_address_is_loopback(address)) {
        return &hosts->host[LOCALHOST];
    }
    const uint32_t number = shm_address_route(address);
    const uint32_t generation = node_address_generation(number);
    for (uint32_t i = LOCALHOST + 1; i < hosts->count && generation < NODE_ADDRESS_GENERATIONS;
         i++) {
        if (hosts->host[i].node == node_address_node(number)) {
            return generation <= hosts->host[i].generation ? &hosts->host[i] : NULL;
        }
    }
    return NULL;
}
