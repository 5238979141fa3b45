/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/neighbors.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/networks.h"

#include <string.h>

/* An address that the node has used while no container had it. */
struct entry {
    struct entry *next;
    uint32_t address;
    int64_t expires_ns; /* the node sends to the old hardware address until then */
    struct arp_rounds rounds;
};

struct cache {
    uint32_t incarnation; /* of the node, because a start empties the cache */
    int64_t *heard_ns;    /* by node: 1 more than the time of its last packet; 0: there was none */
    struct entry *entries;
};

struct neighbors {
    struct cache *caches; /* by node */
};

struct neighbors *neighbors_new(struct world *world)
{
    struct neighbors *neighbors = arena_alloc(&world->arena, sizeof(*neighbors));
    neighbors->caches =
        arena_alloc_array(&world->arena, world->spec->node_count, sizeof(*neighbors->caches));
    return neighbors;
}

/* NULL: the system has no containers. */
static struct cache *cache_of(const struct node *node)
{
    struct world *world = node->world;
    struct neighbors *neighbors = dns_zone_neighbors(world->dns);
    struct cache *cache = neighbors != NULL ? &neighbors->caches[node->index] : NULL;
    if (cache != NULL && cache->heard_ns == NULL) {
        cache->heard_ns = arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t));
    }
    if (cache != NULL && cache->incarnation != node->env.incarnation) {
        memset(cache->heard_ns, 0, world->node_count * sizeof(int64_t));
        cache->incarnation = node->env.incarnation;
        cache->entries = NULL;
    }
    return cache;
}

static struct entry *find_entry(const struct cache *cache, uint32_t address)
{
    struct entry *entry = cache->entries;
    while (entry != NULL && entry->address != address) {
        entry = entry->next;
    }
    return entry;
}

void neighbors_hear(struct node *node, sq_node from)
{
    struct cache *cache = cache_of(node);
    if (cache == NULL) {
        return;
    }
    const struct node *sender = &node->world->nodes[from];
    cache->heard_ns[from] = kernel_now(&node->env) + 1;
    for (struct entry **link = &cache->entries; *link != NULL;) {
        if (sender->state != NODE_DOWN && networks_has_address(sender, (*link)->address)) {
            *link = (*link)->next;
        } else {
            link = &(*link)->next;
        }
    }
}

void neighbors_use(struct sq_env *env, struct kernel_peer to)
{
    const struct node *node = node_of(env);
    if (!networks_is_vacant(&node->world->nodes[to.node], to.address)) {
        return;
    }
    const int64_t now_ns = kernel_now(env);
    struct cache *cache = cache_of(node);
    struct entry *entry = find_entry(cache, to.address);
    if (entry == NULL) {
        const int64_t heard_ns = cache->heard_ns[to.node];
        const int64_t stale_ns = max_i64(heard_ns + arp_reachable_ns(node), now_ns);
        const int64_t probing_ns = ARP_DELAY_NS + ARP_PROBES * ARP_RETRY_NS;
        entry = arena_alloc(&node->world->arena, sizeof(*entry));
        *entry = (struct entry){.next = cache->entries,
                                .address = to.address,
                                .expires_ns = heard_ns != 0 ? stale_ns + probing_ns : 0};
        cache->entries = entry;
    }
    if (now_ns >= entry->expires_ns) {
        arp_rounds_start(&entry->rounds, now_ns);
    }
}

int64_t neighbors_failure_ns(struct sq_env *env, struct kernel_peer to, int64_t sent_ns)
{
    const struct node *node = node_of(env);
    if (arp_is_virtual(node->world, to.address)) {
        return arp_failure_ns(node, to.address, sent_ns);
    }
    const struct entry *entry = networks_is_vacant(&node->world->nodes[to.node], to.address)
                                    ? find_entry(cache_of(node), to.address)
                                    : NULL;
    return entry != NULL ? arp_rounds_failure_ns(&entry->rounds, sent_ns) : INT64_MAX;
}
