/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A rank stands for the address that Docker would have used. A first start or a `newAddress` takes
 * the lowest free rank like any other start, but moves it to another address. */
#include "sim/host/program/leases.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/spec/dns.h"

#include <inttypes.h>
#include <stdio.h>

struct tenant {
    const uint32_t *addresses;
    uint32_t generation;
    bool is_recreated; /* at its next start */
};

struct leases {
    struct world *world;
    const struct spec_topology *topology;
    struct tenant *tenants; /* by node */
    uint32_t ranks[SPEC_NETWORKS_MAX];
    uint32_t count;
    struct lease items[SPEC_ASSIGNED_MAX];
};

struct leases *leases_new(struct world *world)
{
    const struct run_spec *spec = world->spec;
    if (spec->dns == NULL || spec->dns->topology == NULL) {
        return NULL;
    }
    struct leases *leases = arena_alloc(&world->arena, sizeof(*leases));
    leases->world = world;
    leases->topology = spec->dns->topology;
    leases->tenants = arena_alloc_array(&world->arena, spec->node_count, sizeof(*leases->tenants));
    for (sq_node node = 0; node < spec->node_count; node++) {
        const struct spec_host_names *host = &leases->topology->hosts[node];
        uint32_t *addresses =
            arena_alloc_array(&world->arena, host->attachment_count + 1, sizeof(*addresses));
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            addresses[i] = host->attachments[i].address;
            if (addresses[i] != 0) {
                ASSERT(leases->count < SPEC_ASSIGNED_MAX);
                leases->items[leases->count++] =
                    (struct lease){addresses[i], host->attachments[i].network, node, 0, true};
            }
        }
        leases->tenants[node].addresses = addresses;
    }
    return leases;
}

const uint32_t *leases_addresses(const struct leases *leases, sq_node node)
{
    return leases->tenants[node].addresses;
}

const struct lease *leases_at(const struct leases *leases, uint32_t index)
{
    return index < leases->count ? &leases->items[index] : NULL;
}

static uint32_t index_of(const struct leases *leases, uint32_t address)
{
    uint32_t index = 0;
    while (index < leases->count && leases->items[index].address != address) {
        index++;
    }
    return index;
}

const struct lease *leases_find(const struct leases *leases, uint32_t address)
{
    return leases_at(leases, index_of(leases, address));
}

/* ---------------------------------------------------------------------------------- allocation */

/* The free lease with the lowest rank, or NULL. */
static struct lease *find_free(struct leases *leases, uint32_t network)
{
    struct lease *lowest = NULL;
    for (struct lease *lease = leases->items; lease < leases->items + leases->count; lease++) {
        if (lease->network == network && !lease->is_held && lease->rank != 0 &&
            (lowest == NULL || lease->rank < lowest->rank)) {
            lowest = lease;
        }
    }
    return lowest;
}

static bool is_default(const struct leases *leases, uint32_t address)
{
    return node_address_generation(address) < NODE_ADDRESS_GENERATIONS &&
           node_address_node(address) < leases->world->node_count;
}

/* An address that no node has had. In a full subnet, it is any free one. */
static struct lease *find_unused(struct leases *leases, uint32_t network)
{
    const struct spec_network *own = &leases->topology->networks[network];
    const uint32_t broadcast = own->subnet | UINT32_MAX >> own->prefix_bits;
    for (uint32_t address = own->subnet + 2;
         address < broadcast && leases->count < SPEC_ASSIGNED_MAX; address++) {
        if (leases_find(leases, address) == NULL && !is_default(leases, address)) {
            leases->items[leases->count] = (struct lease){address, network, SQ_NODE_NONE, 0, false};
            return &leases->items[leases->count++];
        }
    }
    struct lease *lease = leases->items;
    while (lease->network != network || lease->is_held) {
        lease++;
        ASSERT(lease < leases->items + leases->count); /* each node has brought one */
    }
    return lease;
}

/* The lease that a node gets in place of its last one. */
static struct lease *choose(struct leases *leases, const struct node *node, struct lease *last)
{
    const uint32_t network = last->network;
    const bool is_first = node->env.incarnation == 0;
    if (!leases->topology->hosts[node->index].is_dynamic) {
        last->is_held = !node->needs_new_address;
        return last->is_held ? last : find_unused(leases, network);
    }
    struct lease *lowest = find_free(leases, network);
    struct lease *lease = is_first ? last
                          : lowest != NULL && !node->needs_new_address
                              ? lowest
                              : find_unused(leases, network);
    if (lease->rank == 0 && lowest != NULL) {
        lease->rank = lowest->rank;
        lowest->rank = 0;
    } else if (lease->rank == 0) {
        lease->rank = ++leases->ranks[network];
    }
    return lease;
}

bool leases_start(struct leases *leases, const struct node *node)
{
    const struct spec_host_names *host = &leases->topology->hosts[node->index];
    struct tenant *tenant = &leases->tenants[node->index];
    uint32_t addresses[SPEC_ATTACHMENTS_MAX];
    bool has_changed = false;
    tenant->generation += tenant->is_recreated;
    tenant->is_recreated = false;
    for (uint32_t i = 0; i < host->attachment_count; i++) {
        addresses[i] = tenant->addresses[i];
        if (host->attachments[i].can_change) {
            struct lease *lease =
                choose(leases, node, &leases->items[index_of(leases, addresses[i])]);
            has_changed |= lease->node != node->index || lease->address != addresses[i];
            lease->node = node->index;
            lease->is_held = true;
            addresses[i] = lease->address;
        }
    }
    if (has_changed) {
        tenant->addresses = arena_memdup(&leases->world->arena, addresses,
                                         host->attachment_count * sizeof(*addresses));
    }
    return has_changed;
}

void leases_stop(struct leases *leases, sq_node node)
{
    const struct spec_host_names *host = &leases->topology->hosts[node];
    for (uint32_t i = 0; host->is_dynamic && i < host->attachment_count; i++) {
        if (host->attachments[i].can_change) {
            leases->items[index_of(leases, leases->tenants[node].addresses[i])].is_held = false;
        }
    }
}

/* ----------------------------------------------------------------------------------------- IDs */

void leases_recreate(struct leases *leases, sq_node node)
{
    leases->tenants[node].is_recreated = true;
}

uint32_t leases_generation(const struct leases *leases, sq_node node)
{
    return leases->tenants[node].generation;
}

void leases_id(const struct node *node, uint32_t generation, char id[LEASES_ID_SIZE])
{
    const uint64_t bits = hash_mix(hash_text(node->env.name), generation);
    (void)snprintf(id, LEASES_ID_SIZE, "%012" PRIx64, bits >> 16);
}
