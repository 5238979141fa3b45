/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/neighbors.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/networks.h"

#include <string.h>

#define REACHABLE_NS (30 * NS_PER_S) /* base_reachable_time_ms */
#define DELAY_NS     (5 * NS_PER_S)  /* delay_first_probe_time */
#define PROBES_NS    (3 * NS_PER_S)  /* ucast_solicit or mcast_solicit, times retrans_time_ms */

/* An address that the node has used while no container had it. */
struct entry {
    struct entry *next;
    uint32_t address;
    int64_t expires_ns; /* the node sends to the old hardware address until then */
    int64_t fails_ns;   /* the end of the latest round of probes */
    int64_t failed_ns;  /* the end of the round before it */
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

static int64_t draw_reachable_ns(const struct node *node)
{
    struct rng chance = rng_stream(node->world->seed, node->env.name, node->env.incarnation, "ARP");
    return REACHABLE_NS / 2 + (int64_t)rng_below(&chance, REACHABLE_NS);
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
        const int64_t stale_ns = max_i64(heard_ns + draw_reachable_ns(node), now_ns);
        entry = arena_alloc(&node->world->arena, sizeof(*entry));
        *entry = (struct entry){.next = cache->entries,
                                .address = to.address,
                                .expires_ns = heard_ns != 0 ? stale_ns + DELAY_NS + PROBES_NS : 0};
        cache->entries = entry;
    }
    if (now_ns >= entry->expires_ns && now_ns >= entry->fails_ns) {
        entry->failed_ns = entry->fails_ns;
        entry->fails_ns = now_ns + PROBES_NS;
    }
}

int64_t neighbors_failure_ns(struct sq_env *env, struct kernel_peer to, int64_t sent_ns)
{
    const struct node *node = node_of(env);
    const struct entry *entry = networks_is_vacant(&node->world->nodes[to.node], to.address)
                                    ? find_entry(cache_of(node), to.address)
                                    : NULL;
    if (entry == NULL) {
        return INT64_MAX;
    }
    const int64_t end_ns = entry->failed_ns > sent_ns ? entry->failed_ns : entry->fails_ns;
    return end_ns > sent_ns && end_ns - PROBES_NS <= sent_ns ? end_ns : INT64_MAX;
}
