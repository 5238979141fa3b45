/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * NetworkChaos: filters on the links of the affected nodes. Without a target, a partition isolates
 * them from all other nodes but not from each other, and the other faults apply to every link.
 *
 * A partition can instead split the affected nodes in one of Jepsen's shapes (nemesis.clj): halves;
 * a bridge, which is one node that both halves reach; or a ring, in which each node reaches enough
 * neighbours to form a majority with them.
 *
 * Filters that drop messages run first, so no other fault on the link changes a dropped message or
 * counts it as changed. The order makes no difference to the messages themselves.
 *
 * With `ports`, a filter sees only the matching traffic. Like a tc-prio(8) band with its own netem,
 * it has its own queue, so other connections never wait behind the messages that it delays.
 *
 * A link gets its filter on first use: two halves of 1000 nodes have half a million links between
 * them, and use few. */
#include "sim/fault/process.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/core/net.h"
#include "sim/core/wire.h"
#include "sim/fault/firewall.h"
#include "sim/host/node.h"
#include "sim/spec/fault_ports.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/mix.h"

#define FEW_NODES 64
#define MILLION   1000000

/* A sequence of correlated random numbers. */
struct chain {
    uint64_t last;
    bool has_last;
};

struct fault_link {
    struct net_filter filter; /* first */
    struct fault_process *process;
    struct net_way way;
    struct fault_link *next;
    struct chain effects;
    struct chain overtaking;
    uint64_t delayed;     /* messages since the last that overtook others */
    bool is_bad;          /* bursts */
    uint16_t client_port; /* with `ports`: the port of simulated clients on this link; 0: none */
    struct wire wire;     /* with `ports`: the queue of a bandwidth limit */
};

/* Returns a random number below 2^32. Correlation works as in Linux (net/sched/sch_netem.c:
 * get_crandom), as a weighted mean of the last number and a new one. Correlated numbers cluster
 * around one half, so a small percentage occurs less often than specified. */
static uint64_t draw(struct rng *rng, struct chain *chain, uint64_t correlation)
{
    const uint64_t fresh = rng_u64(rng) >> 32;
    if (correlation == 0) {
        return fresh;
    }
    if (!chain->has_last) {
        chain->last = rng_u64(rng) >> 32;
        chain->has_last = true;
    }
    chain->last = (fresh * (RNG_ALWAYS - correlation) + chain->last * correlation) >> 32;
    return chain->last;
}

static const struct spec_fault *fault_of(const struct net_filter *filter)
{
    return ((const struct fault_link *)filter)->process->fault;
}

static struct rng *rng_of(const struct net_filter *filter)
{
    return &((const struct fault_link *)filter)->process->what;
}

static bool is_hit(struct net_filter *filter)
{
    struct fault_link *link = (struct fault_link *)filter;
    const struct spec_fault *fault = fault_of(filter);
    return draw(rng_of(filter), &link->effects, fault->correlation) < fault->probability;
}

/* The link's current state applies to this message, and the newly drawn state to the next (netem:
 * loss_gilb_ell). */
static bool is_hit_in_burst(struct net_filter *filter)
{
    struct fault_link *link = (struct fault_link *)filter;
    const struct spec_bursts *bursts = &fault_of(filter)->bursts;
    const bool was_bad = link->is_bad;
    const bool is_over = rng_chance(rng_of(filter), was_bad ? bursts->to_good : bursts->to_bad);
    link->is_bad = is_over ? !was_bad : was_bad;
    return rng_chance(rng_of(filter), was_bad ? bursts->loss_bad : bursts->loss_good);
}

/* Does the message overtake the delayed messages? */
static bool is_ahead(struct net_filter *filter)
{
    struct fault_link *link = (struct fault_link *)filter;
    const struct spec_reorder *reorder = &fault_of(filter)->reorder;
    const bool is_turn = reorder->probability > 0 && link->delayed + 1 >= reorder->gap;
    const bool is_ahead = is_turn && draw(rng_of(filter), &link->overtaking, reorder->correlation) <
                                         reorder->probability;
    link->delayed = is_ahead ? 0 : link->delayed + 1;
    return is_ahead;
}

static int64_t delay_of(struct net_filter *filter)
{
    struct fault_link *link = (struct fault_link *)filter;
    const struct spec_fault *fault = fault_of(filter);
    const int64_t delay_ns = fault->correlation == 0
                                 ? dist_sample(&fault->delay, rng_of(filter))
                                 : dist_quantile(&fault->delay, draw(rng_of(filter), &link->effects,
                                                                     fault->correlation));
    if (fault->delay_growth == 0) {
        return delay_ns;
    }
    const int64_t age_ns = world_now(link->process->set->world) - link->process->began_ns;
    return time_add(delay_ns, time_scale((uint64_t)age_ns, fault->delay_growth, MILLION));
}

/* Counts a message. A message that is already lost does not count as changed. */
static void pass(const struct net_filter *filter, const struct net_verdict *verdict,
                 bool is_changed)
{
    fault_pass(((const struct fault_link *)filter)->process, is_changed && !verdict->is_dropped);
}

static void cut(struct net_filter *filter, struct net_verdict *verdict, struct net_frame)
{
    pass(filter, verdict, true);
    verdict->is_dropped = true;
}

/* True if the fault affects this message but not all others on its link. */
static bool is_separate(const struct net_filter *filter, struct net_frame frame)
{
    return fault_of(filter)->port_count > 0 && frame.flow->protocol != FLOW_NONE;
}

/* Holds the message until the link reopens. */
static void hold_until_open(struct net_filter *filter, struct net_verdict *verdict,
                            struct net_frame frame)
{
    const struct fault_process *process = ((const struct fault_link *)filter)->process;
    const int64_t wait_ns = process->end_ns - world_now(process->set->world);
    pass(filter, verdict, wait_ns > 0);
    int64_t *extra_ns = is_separate(filter, frame) ? &verdict->own_ns : &verdict->extra_ns;
    *extra_ns = max_i64(*extra_ns, wait_ns);
}

static void add_delay(struct net_filter *filter, struct net_verdict *verdict,
                      struct net_frame frame)
{
    const bool overtakes = is_ahead(filter);
    const int64_t delay_ns = overtakes ? 0 : delay_of(filter);
    pass(filter, verdict, delay_ns > 0);
    int64_t *extra_ns = is_separate(filter, frame) ? &verdict->own_ns : &verdict->extra_ns;
    *extra_ns = time_add(*extra_ns, delay_ns);
    verdict->is_ahead |= overtakes;
}

static void lose(struct net_filter *filter, struct net_verdict *verdict, struct net_frame frame)
{
    const uint16_t packet_bytes = frame.flow->protocol != FLOW_NONE
                                      ? frame.flow->packet_bytes
                                      : flow_packet_bytes(FLOW_TCP_HEADER_BYTES + frame.size);
    if (packet_bytes < fault_of(filter)->packet_bytes_min) {
        return;
    }
    const bool has_bursts = fault_of(filter)->bursts.loss_bad > 0;
    const bool is_lost = has_bursts ? is_hit_in_burst(filter) : is_hit(filter);
    pass(filter, verdict, is_lost);
    verdict->is_dropped |= is_lost;
}

static void copy(struct net_filter *filter, struct net_verdict *verdict, struct net_frame)
{
    const bool is_copied = is_hit(filter);
    pass(filter, verdict, is_copied);
    verdict->copies += is_copied ? 1 : 0;
}

static void limit_bandwidth(struct net_filter *filter, struct net_verdict *verdict,
                            struct net_frame frame)
{
    struct fault_link *link = (struct fault_link *)filter;
    const int64_t bandwidth = fault_of(filter)->bandwidth;
    const bool is_narrower = verdict->bandwidth == 0 || bandwidth < verdict->bandwidth;
    pass(filter, verdict, is_narrower);
    if (!is_separate(filter, frame)) {
        verdict->bandwidth = is_narrower ? bandwidth : verdict->bandwidth;
    } else if (is_narrower && frame.size > 0 && !verdict->is_dropped) {
        struct world *world = link->process->set->world;
        const int64_t departure_ns = wire_depart(&link->wire, frame.size, world, bandwidth);
        verdict->is_dropped = departure_ns < 0;
        verdict->queued_ns = max_i64(departure_ns - world_now(world), 0);
        verdict->own_ns = time_add(verdict->own_ns, verdict->queued_ns);
    }
}

/* A message that is already lost does not reach the firewall. */
static void drop_idle(struct net_filter *filter, struct net_verdict *verdict,
                      struct net_frame frame)
{
    struct fault_link *link = (struct fault_link *)filter;
    verdict->is_dropped =
        verdict->is_dropped || !firewall_passes(link->process, link->way, frame.flow);
}

/* --------------------------------------------------------------------------------------- ports */

/* The port of the requests that simulated clients send between two endpoints; 0: they have none. */
static uint16_t client_port_of(const struct world *world, struct net_way way)
{
    const endpoint ends[] = {way.from, way.to};
    uint16_t port = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(ends) && port == 0; i++) {
        port = ends[i] < world->node_count ? spec_client_port(world->nodes[ends[i]].group) : 0;
    }
    return port;
}

/* A TCP connection matches by its listening port only. The port of its client is arbitrary. */
static bool has_flow(const struct spec_fault *fault, const struct flow *flow)
{
    const bool is_udp = flow->protocol == FLOW_UDP;
    return ((is_udp || flow->is_from_server) && spec_fault_has_port(fault, flow->source_port)) ||
           ((is_udp || !flow->is_from_server) &&
            spec_fault_has_port(fault, flow->destination_port));
}

/* -------------------------------------------------------------------------------------- resets */

/* Is this connection reset? */
static bool is_reset(void *context)
{
    struct fault_process *process = context;
    const bool is_reset = rng_chance(&process->what, process->fault->probability);
    fault_pass(process, is_reset);
    return is_reset;
}

static bool is_flow_reset(void *context, const struct flow *flow)
{
    const struct fault_process *process = context;
    return has_flow(process->fault, flow) && is_reset(context);
}

/* Each connection of a client or a real program is decided separately. Two built-in nodes have one
 * connection. */
static void reset_pair(struct fault_process *process, endpoint one, endpoint other)
{
    const struct world *world = process->set->world;
    const endpoint last = one > other ? one : other;
    const endpoint first = one > other ? other : one;
    const struct net_way way = {one, other};
    /* A program may not tolerate a reset, or may need one to notice a dead connection. The repair
     * of the mix must decide neither, so it only ends the backoff of such connections. */
    if (spec_mix_is_repair(process->fault)) {
        net_hurry_private(world->net, way);
    } else {
        net_break_private(world->net, way, (struct net_chooser){is_flow_reset, process});
    }
    if (process->fault->port_count > 0 &&
        !spec_fault_has_port(process->fault, client_port_of(world, way))) {
        return;
    }
    if (last >= world->node_count) {
        load_on_reset(world->loads[last - world->node_count], first, is_reset, process);
    } else if (net_is_connected(world->net, one, other) && is_reset(process)) {
        net_break(world->net, one, other);
    }
}

/* -------------------------------------------------------------------------------------- shapes */

bool fault_divide(struct fault_process *process)
{
    const struct node_set all = process->struck;
    const uint32_t count = node_set_count(&all);
    struct world *world = process->set->world;
    process->other = all;
    if (process->fault->shape != SPEC_SHAPE_RING) {
        process->struck = fault_choose(&process->who, all, count / 2);
        node_set_take(&process->other, &process->struck);
        if (process->fault->shape == SPEC_SHAPE_BRIDGE) {
            const struct node_set bridge = fault_choose(&process->who, process->other, 1);
            node_set_take(&process->other, &bridge);
        }
        return !node_set_is_empty(&process->struck) && !node_set_is_empty(&process->other);
    }
    if (process->places == NULL) {
        process->places =
            arena_alloc_array(&world->arena, world->node_count, sizeof(*process->places));
    }
    struct node_set rest = all;
    for (uint32_t place = 0; place < count; place++) {
        const struct node_set one = fault_choose(&process->who, rest, 1);
        process->places[node_set_first(&one)] = place;
        node_set_take(&rest, &one);
    }
    return count >= 4;
}

/* Are the two nodes still connected in the ring? */
static bool are_neighbours(const struct fault_process *process, sq_node one, sq_node other)
{
    if (process->fault->shape != SPEC_SHAPE_RING) {
        return false;
    }
    const uint32_t count = node_set_count(&process->struck);
    const uint32_t ahead = process->places[one];
    const uint32_t behind = process->places[other];
    const uint32_t apart = ahead > behind ? ahead - behind : behind - ahead;
    const uint32_t others = count / 2; /* neighbours that form a majority with the node */
    return (apart < count - apart ? apart : count - apart) <= (others + 1) / 2;
}

/* Returns the regions that the fault names and whose nodes are all targets. */
static uint64_t affected_regions(const struct fault_process *process)
{
    const struct run_spec *spec = process->set->world->spec;
    uint64_t regions = process->fault->selector.regions;
    for (uint32_t i = 0; i < spec->region_count; i++) {
        const bool is_whole = node_set_is_within(&spec->regions[i].nodes, &process->struck);
        regions &= is_whole ? UINT64_MAX : ~(UINT64_C(1) << i);
    }
    return regions;
}

static bool is_in(const struct fault_process *process, uint32_t load, uint64_t regions)
{
    const uint32_t region = process->set->world->spec->loads[load].region;
    return region > 0 && (regions >> (region - 1) & 1) != 0;
}

/* Are the clients of a load on the other side? If the fault has no `target`, that side is all
 * unaffected regions. */
static bool is_other_side(const struct fault_process *process, uint32_t load)
{
    const uint64_t struck = affected_regions(process);
    const uint64_t others = process->fault->has_target ? process->fault->target.regions
                            : struck != 0              ? UINT64_MAX
                                                       : 0;
    return is_in(process, load, others & ~struck);
}

bool fault_meets_clients(const struct fault_process *process)
{
    const bool has_others = !node_set_is_within(&process->other, &process->struck);
    for (uint32_t load = 0; load < process->set->world->spec->load_count; load++) {
        if (is_other_side(process, load) ||
            (has_others && is_in(process, load, affected_regions(process)))) {
            return true;
        }
    }
    return false;
}

/* --------------------------------------------------------------------------------------- links */

/* Does the link join an affected endpoint and one on the other side? Clients in an affected region
 * count as affected. */
static bool has_link(const struct fault_process *process, endpoint struck, endpoint other)
{
    const uint32_t node_count = process->set->world->node_count;
    if (struck >= node_count) {
        return other < node_count && node_set_has(&process->other, other) &&
               !node_set_has(&process->struck, other) &&
               is_in(process, struck - node_count, affected_regions(process));
    }
    if (!node_set_has(&process->struck, struck)) {
        return false;
    }
    if (other >= node_count) {
        return process->fault->targets_clients || is_other_side(process, other - node_count);
    }
    return other != struck && node_set_has(&process->other, other) &&
           !are_neighbours(process, struck, other);
}

static const struct net_filter effects[] = {
#define FAULT_FILTER(action, apply_, rank_)                                                        \
    [SPEC_ACTION_##action] = {.apply = (apply_), .rank = (rank_)},
#include "sim/spec/fault.def"
};

/* The filter of a fault with `ports`. */
static void apply_to_ports(struct net_filter *filter, struct net_verdict *verdict,
                           struct net_frame frame)
{
    const struct spec_fault *fault = fault_of(filter);
    const bool matches =
        frame.flow->protocol == FLOW_NONE
            ? spec_fault_has_port(fault, ((struct fault_link *)filter)->client_port)
            : has_flow(fault, frame.flow);
    if (matches) {
        effects[fault->action].apply(filter, verdict, frame);
    }
}

static bool is_covered(const struct fault_process *process, struct net_way way)
{
    const enum spec_direction direction = process->fault->direction;
    return (direction != SPEC_DIRECTION_FROM && has_link(process, way.from, way.to)) ||
           (direction != SPEC_DIRECTION_TO && has_link(process, way.to, way.from));
}

static struct net_filter *filter_of(struct net_cover *cover, struct net_way way)
{
    struct fault_process *process =
        (struct fault_process *)((char *)cover - offsetof(struct fault_process, cover));
    struct fault_set *set = process->set;
    if (!is_covered(process, way)) {
        return NULL;
    }
    struct fault_link *link = set->free_links;
    if (link != NULL) {
        set->free_links = link->next;
    } else {
        link = arena_alloc(&set->world->arena, sizeof(*link));
    }
    *link = (struct fault_link){
        .filter = effects[process->fault->action],
        .process = process,
        .way = way,
        .next = process->links,
    };
    if (process->fault->port_count > 0) {
        link->filter.apply = apply_to_ports;
        link->client_port = client_port_of(set->world, way);
        link->wire.limit = net_link_spec(set->world->spec, way.from, way.to)->queue_limit;
    }
    process->links = link;
    return &link->filter;
}

/* An unused connection still draws a random number when one end dies. With at most FEW_NODES nodes,
 * a fault creates all links that it covers. The digests of runs depend on this. */
static void make_links(const struct fault_process *process)
{
    const struct world *world = process->set->world;
    const uint32_t count =
        world->node_count <= FEW_NODES ? world->node_count + world->load_count : 0;
    for (endpoint from = 0; from < count; from++) {
        for (endpoint to = 0; to < count; to++) {
            const struct net_way way = {from, to};
            if (is_covered(process, way)) {
                net_make_link(world->net, way);
            }
        }
    }
}

void strike_links(struct fault_process *process, struct node *)
{
    if (process->cover.filter_of == NULL) { /* once for all target nodes */
        process->cover.filter_of = filter_of;
        net_cover_add(process->set->world->net, &process->cover);
        make_links(process);
    }
}

/* A network fault ends on all its nodes together, so the first node removes all filters. */
void revert_links(struct fault_process *process, struct node *)
{
    struct fault_set *set = process->set;
    if (process->cover.filter_of != NULL) {
        process->cover.filter_of = NULL;
        net_cover_remove(set->world->net, &process->cover);
    }
    while (process->links != NULL) {
        struct fault_link *link = process->links;
        process->links = link->next;
        net_filter_remove(set->world->net, link->way, &link->filter);
        link->next = set->free_links;
        set->free_links = link;
    }
}

/* The argument of traffic_order_reset. */
static uint32_t draw_cut(struct fault_process *process)
{
    const bool is_cut = spec_trigger_has(process->fault, STEP_IN_USE) &&
                        process->aim.visit.step.point == STEP_BEFORE_RECEIVE &&
                        rng_chance(&process->what, RNG_ALWAYS / 2);
    return is_cut ? 1 + (uint32_t)rng_below(&process->what, UINT32_MAX) : 0;
}

struct traffic_cut network_reset_at_step(struct fault_process *process)
{
    return is_reset(process) ? traffic_order_reset(process->aim.visit.end, draw_cut(process))
                             : (struct traffic_cut){0};
}

/* Resets the node's connections to the other side. The call for the first node also resets those of
 * the affected clients. At a step, network_reset_at_step has marked its only connection. */
void strike_reset(struct fault_process *process, struct node *node)
{
    const struct world *world = process->set->world;
    if (process->aim.has_visit) {
        return;
    }
    for (sq_node other = 0; other < world->node_count; other++) {
        /* A pair of two target nodes is visited from both ends. */
        const bool is_met = other < node->index && has_link(process, other, node->index);
        if (has_link(process, node->index, other) && !is_met) {
            reset_pair(process, node->index, other);
        }
    }
    for (uint32_t load = 0; load < world->spec->load_count; load++) {
        if (has_link(process, node->index, world->node_count + load)) {
            reset_pair(process, node->index, world->node_count + load);
        }
    }
    const bool is_first = node->index == node_set_first(&process->struck);
    for (uint32_t load = 0; load < world->spec->load_count && is_first; load++) {
        for (sq_node other = 0; other < world->node_count; other++) {
            if (has_link(process, world->node_count + load, other)) {
                reset_pair(process, world->node_count + load, other);
            }
        }
    }
}
