/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/arp.h"

#include "sim/base/base.h"
#include "sim/base/node_address.h"
#include "sim/host/node.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/operator.h"

#include <string.h>
#include <strings.h>

#define FRAME_BYTES 28  /* of an ARP request or reply */
#define QUEUE_MAX   256 /* about as many small datagrams as unres_qlen_bytes holds */
#define AWAITED_MAX (ARP_ADDRESSES / 2) /* a scan must leave room for added addresses */
#define LOCK_NS     ARP_RETRY_NS        /* locktime */

/* What one node knows about one virtual address. */
struct entry {
    bool is_held;
    bool is_used;     /* the cache has the address, perhaps without a holder */
    bool is_resolved; /* `holder` is valid */
    sq_node holder;
    uint32_t probes;    /* that the holder has not answered */
    int64_t updated_ns; /* when the holder last changed */
    int64_t stale_ns;   /* a later use starts the probes */
    int64_t probe_ns;   /* of the next probe; 0: none is scheduled */
    int64_t retry_ns;   /* the earliest time of the next broadcast */
    struct arp_rounds rounds;
    struct packet **queue; /* datagrams that wait for a holder, the oldest first */
    uint32_t queued;
};

/* The first use of an address that no node has added yet. */
struct awaited {
    const char *target; /* NULL: a node has added it */
    sq_node node;
};

struct arp {
    uint32_t count;
    uint32_t address[ARP_ADDRESSES];
    struct entry *entries[ARP_ADDRESSES]; /* by node */
    struct awaited awaited[ARP_ADDRESSES];
    uint64_t exchanges;
};

void arp_rounds_start(struct arp_rounds *rounds, int64_t now_ns)
{
    if (now_ns >= rounds->fails_ns) {
        rounds->failed_ns = rounds->fails_ns;
        rounds->fails_ns = now_ns + ARP_PROBES * ARP_RETRY_NS;
    }
}

int64_t arp_rounds_failure_ns(const struct arp_rounds *rounds, int64_t sent_ns)
{
    const int64_t end_ns = rounds->failed_ns > sent_ns ? rounds->failed_ns : rounds->fails_ns;
    return end_ns > sent_ns && end_ns - ARP_PROBES * ARP_RETRY_NS <= sent_ns ? end_ns : INT64_MAX;
}

int64_t arp_reachable_ns(const struct node *node)
{
    struct rng chance = rng_stream(node->world->seed, node->env.name, node->env.incarnation, "ARP");
    return ARP_REACHABLE_NS / 2 + (int64_t)rng_below(&chance, ARP_REACHABLE_NS);
}

/* ----------------------------------------------------------------------------------- addresses */

/* NULL: the address is not virtual. */
static struct entry *entries_of(const struct world *world, uint32_t address)
{
    for (uint32_t i = 0; world->arp != NULL && i < world->arp->count; i++) {
        if (world->arp->address[i] == address) {
            return world->arp->entries[i];
        }
    }
    return NULL;
}

static struct entry *entry_of(const struct node *node, uint32_t address)
{
    struct entry *entries = entries_of(node->world, address);
    return entries != NULL ? &entries[node->index] : NULL;
}

bool arp_is_virtual(const struct world *world, uint32_t address)
{
    return entries_of(world, address) != NULL;
}

bool arp_holds(const struct node *node, uint32_t address)
{
    const struct entry *entry = entry_of(node, address);
    return entry != NULL && entry->is_held;
}

bool arp_set_holder(struct sq_env *env, uint32_t address, bool holds)
{
    const struct node *node = node_of(env);
    struct world *world = node->world;
    if (world->arp == NULL) {
        world->arp = arena_alloc(&world->arena, sizeof(*world->arp));
    }
    struct arp *arp = world->arp;
    if (!arp_is_virtual(world, address)) {
        if (arp->count == ARP_ADDRESSES) {
            return false;
        }
        arp->address[arp->count] = address;
        arp->entries[arp->count++] =
            arena_alloc_array(&world->arena, world->node_count, sizeof(struct entry));
        operator_refresh(world);
    }
    for (uint32_t i = 0; holds && i < arp->count; i++) {
        if (arp->address[i] == address) {
            arp->awaited[i].target = NULL;
        }
    }
    entry_of(node, address)->is_held = holds;
    return true;
}

static bool may_add_addresses(struct node *node)
{
    if (operator_ops_of(node) == NULL) {
        return false;
    }
    const struct spec_program *options = spec_program_of(node->group);
    bool may_add = options->image[0] == '\0';
    for (uint32_t i = 0; i < options->extra_capabilities.count; i++) {
        const char *name = options->extra_capabilities.items[i];
        may_add = may_add || strcasecmp(name, "NET_ADMIN") == 0 ||
                  strcasecmp(name, "CAP_NET_ADMIN") == 0 || strcasecmp(name, "ALL") == 0;
    }
    return may_add;
}

bool arp_await(struct sq_env *env, uint32_t address, const char *target)
{
    struct world *world = node_of(env)->world;
    const bool is_of_node = node_address_generation(address) < NODE_ADDRESS_GENERATIONS &&
                            node_address_node(address) < world->node_count;
    bool may_come = false;
    for (sq_node i = 0; i < world->node_count; i++) {
        if (networks_first_address(&world->nodes[i]) == address) {
            return false;
        }
        may_come = may_come || may_add_addresses(&world->nodes[i]);
    }
    if (!may_come || is_of_node || arp_is_virtual(world, address) ||
        (world->arp != NULL && world->arp->count >= AWAITED_MAX)) {
        return false;
    }
    arp_set_holder(env, address, false);
    ASSERT(world->arp != NULL);
    world->arp->awaited[world->arp->count - 1] =
        (struct awaited){arena_strdup(&world->arena, target), env->self};
    return true;
}

void arp_finish(struct world *world)
{
    for (uint32_t i = 0; world->arp != NULL && i < world->arp->count; i++) {
        const struct awaited *awaited = &world->arp->awaited[i];
        if (awaited->target != NULL) {
            struct sq_env *env = &world->nodes[awaited->node].env;
            env->trace->note(
                env, SQ_NOTE_REFUSED_CONNECTION, awaited->target,
                arena_printf(&world->arena, "address `%s` is not a node", awaited->target));
        }
    }
}

uint32_t arp_address(struct sq_env *env, uint32_t index)
{
    const struct arp *arp = node_of(env)->world->arp;
    return arp != NULL && index < arp->count ? arp->address[index] : 0;
}

static void discard_queue(const struct node *node, struct entry *entry)
{
    while (entry->queued > 0) {
        packet_unref(node->world->net, entry->queue[--entry->queued]);
    }
}

sq_node arp_cached(struct sq_env *env, uint32_t address)
{
    const struct entry *entry = entry_of(node_of(env), address);
    return entry != NULL && entry->is_resolved ? entry->holder : SQ_NODE_NONE;
}

/* A round of requests that is in progress continues. */
bool arp_delete(struct sq_env *env, uint32_t address)
{
    struct entry *entry = entry_of(node_of(env), address);
    const bool was_used = entry != NULL && entry->is_used;
    if (was_used && entry->is_resolved) {
        ASSERT(entry->queued == 0);
        *entry = (struct entry){.is_held = entry->is_held, .queue = entry->queue};
    }
    return was_used;
}

void arp_forget(struct node *node)
{
    const struct arp *arp = node->world->arp;
    for (uint32_t i = 0; arp != NULL && i < arp->count; i++) {
        struct entry *entry = &arp->entries[i][node->index];
        discard_queue(node, entry);
        *entry = (struct entry){.queue = entry->queue};
    }
}

/* ---------------------------------------------------------------------------------- resolution */

/* An address belongs to the holder's network whose subnet has it, or else to all its networks. */
static bool shares_network(struct node *asker, const struct node *holder, uint32_t address)
{
    struct networks_interface interface;
    bool is_shared = true;
    for (uint32_t i = 0; networks_interface(&asker->env, holder->index, i, &interface); i++) {
        if (interface.address != 0 &&
            (interface.address ^ address) <= UINT32_MAX >> interface.prefix_bits) {
            return interface.is_shared;
        }
        is_shared = (i > 0 && is_shared) || interface.is_shared;
    }
    return is_shared;
}

/* The round trip of a request and its reply; INT64_MAX: no reply comes in time. */
static int64_t exchange_ns(struct node *asker, const struct node *other, uint32_t address)
{
    struct world *world = asker->world;
    if (!arp_holds(other, address) || other->host->is_suspended ||
        !shares_network(asker, other, address)) {
        return INT64_MAX;
    }
    const struct flow flow = {.protocol = FLOW_ARP, .packet_bytes = FRAME_BYTES};
    struct rng chance = rng_keyed(world->seed, world->arp->exchanges++, 0, hash_text("ARP"));
    const int64_t ns =
        net_round_trip_ns(world->net, (struct net_way){asker->index, other->index}, &flow, &chance);
    return ns >= 0 && ns < ARP_PROBES * ARP_RETRY_NS ? ns : INT64_MAX;
}

static void confirm(struct node *node, struct entry *entry)
{
    entry->stale_ns = kernel_now(&node->env) + arp_reachable_ns(node);
    entry->probe_ns = 0;
}

static void set_holder(struct node *node, struct entry *entry, sq_node holder)
{
    entry->is_resolved = true;
    entry->holder = holder;
    entry->updated_ns = entry->stale_ns = kernel_now(&node->env);
    entry->probe_ns = 0;
    for (uint32_t i = 0; i < entry->queued; i++) {
        entry->queue[i]->to = holder;
        net_send_datagram(node->world->net, entry->queue[i]);
    }
    entry->queued = 0;
}

/* The first reply wins. */
static void broadcast(struct node *node, struct entry *entry, uint32_t address)
{
    const struct world *world = node->world;
    const int64_t now_ns = kernel_now(&node->env);
    int64_t best_ns = INT64_MAX;
    sq_node best = SQ_NODE_NONE;
    if (now_ns >= entry->rounds.fails_ns) {
        discard_queue(node, entry);
    }
    arp_rounds_start(&entry->rounds, now_ns);
    if (now_ns < entry->retry_ns) {
        return;
    }
    entry->retry_ns = now_ns + ARP_RETRY_NS;
    for (sq_node other = 0; other < world->node_count; other++) {
        const int64_t ns = exchange_ns(node, &world->nodes[other], address);
        if (ns < best_ns) {
            best_ns = ns;
            best = other;
        }
    }
    if (best != SQ_NODE_NONE) {
        set_holder(node, entry, best);
        confirm(node, entry);
    }
}

static void on_probe(void *context, struct sched_event *event);

static void schedule_probe(struct node *node, uint32_t address, int64_t delay_ns)
{
    struct world *world = node->world;
    struct sched_event *event = sched_push(&world->sched, world_now(world) + delay_ns, NULL);
    entry_of(node, address)->probe_ns = kernel_now(&node->env) + delay_ns;
    event->fire = on_probe;
    event->context = node;
    event->kind = TRACE_RESEND;
    event->words[0] = node->index;
    event->words[1] = address;
}

/* Repeats the request for the queued datagrams, until its round ends. */
static void ask_again(struct node *node, struct entry *entry, uint32_t address)
{
    const int64_t now_ns = kernel_now(&node->env);
    if (now_ns >= entry->rounds.fails_ns) {
        discard_queue(node, entry);
        return;
    }
    broadcast(node, entry, address);
    if (!entry->is_resolved) {
        schedule_probe(node, address, entry->retry_ns - now_ns);
    }
}

static void on_probe(void *context, struct sched_event *event)
{
    struct node *node = context;
    const uint32_t address = (uint32_t)event->words[1];
    struct entry *entry = entry_of(node, address);
    if (entry->probe_ns != kernel_now(&node->env)) { /* the entry has changed since */
        return;
    }
    if (!entry->is_resolved) {
        ask_again(node, entry, address);
    } else if (entry->probes == ARP_PROBES) {
        entry->is_resolved = false;
    } else if (exchange_ns(node, &node->world->nodes[entry->holder], address) != INT64_MAX) {
        confirm(node, entry);
    } else {
        entry->probes++;
        schedule_probe(node, address, ARP_RETRY_NS);
    }
}

sq_node arp_resolve(struct sq_env *env, uint32_t address)
{
    struct node *node = node_of(env);
    struct entry *entry = entry_of(node, address);
    ASSERT(entry != NULL);
    if (entry->is_held) {
        return node->index;
    }
    entry->is_used = true;
    if (!entry->is_resolved) {
        broadcast(node, entry, address);
    } else if (kernel_now(env) >= entry->stale_ns && entry->probe_ns == 0) {
        entry->probes = 0;
        schedule_probe(node, address, ARP_DELAY_NS);
    }
    return entry->is_resolved ? entry->holder : SQ_NODE_NONE;
}

void arp_enqueue(struct node *node, struct packet *packet)
{
    const uint32_t address = packet->flow.destination_address;
    struct entry *entry = entry_of(node, address);
    ASSERT(entry != NULL && !entry->is_resolved);
    if (entry->queue == NULL) {
        entry->queue = arena_alloc_array(&node->world->arena, QUEUE_MAX, sizeof(struct packet *));
    }
    if (entry->queued == 0) {
        schedule_probe(node, address, entry->retry_ns - kernel_now(&node->env));
    } else if (entry->queued == QUEUE_MAX) {
        packet_unref(node->world->net, entry->queue[0]);
        memmove((void *)entry->queue, (const void *)(entry->queue + 1),
                --entry->queued * sizeof(struct packet *));
    }
    entry->queue[entry->queued++] = packet;
}

int64_t arp_failure_ns(const struct node *node, uint32_t address, int64_t sent_ns)
{
    const struct entry *entry = entry_of(node, address);
    return entry->is_held || entry->is_resolved ? INT64_MAX
                                                : arp_rounds_failure_ns(&entry->rounds, sent_ns);
}

/* ------------------------------------------------------------------------------------- packets */

static bool lacks(const struct node *node, uint32_t address)
{
    const struct entry *entry = entry_of(node, address);
    return entry != NULL && !entry->is_held;
}

bool arp_passes(struct sq_env *env, sq_node peer, const struct flow *flow)
{
    const struct node *node = node_of(env);
    if (flow->protocol != FLOW_TCP) {
        return true;
    }
    if (lacks(node, flow->source_address)) {
        return false;
    }
    const sq_node receiver = arp_is_virtual(node->world, flow->destination_address)
                                 ? arp_resolve(env, flow->destination_address)
                                 : peer;
    if (receiver != peer && receiver != SQ_NODE_NONE && flow->purpose != FLOW_OPENING) {
        kernel_send_stray(env, receiver, flow);
    }
    return receiver == peer;
}

bool arp_discards(const struct node *node, const struct packet *packet)
{
    const struct flow *flow = &packet->flow;
    return flow->protocol != FLOW_ARP &&
           (lacks(node, flow->destination_address) ||
            (packet->from != node->index && arp_holds(node, flow->source_address)));
}

/* An ARP packet changes only an entry that exists. TCP confirms the holder that the entry has. */
void arp_hear(struct node *node, const struct packet *packet)
{
    const struct flow *flow = &packet->flow;
    struct entry *entry = entry_of(node, flow->source_address);
    if (entry == NULL || !entry->is_used) {
        return;
    }
    const bool is_known = entry->is_resolved && entry->holder == packet->from;
    const bool is_gratuitous = flow->source_address == flow->destination_address;
    if (flow->protocol == FLOW_TCP && is_known) {
        confirm(node, entry);
    } else if (flow->protocol == FLOW_ARP && !is_known &&
               (is_gratuitous || !entry->is_resolved ||
                kernel_now(&node->env) > entry->updated_ns + LOCK_NS)) {
        set_holder(node, entry, packet->from);
    }
}
