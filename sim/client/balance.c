/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Routing policies. LEADER keeps one presumed leader for all calls of the caller, like a client
 * library with one leader cache. A failure advances it only if it still points at the failed node:
 * 100 calls that time out together must advance it by one node, not by 100. With `reads: any`, it
 * sends reads as RANDOM does. RANDOM and FIRST choose per attempt. The other policies come from
 * gRPC and Envoy:
 * - ROUND_ROBIN: each node in turn, starting at a random one (gRPC's round_robin, Envoy's
 *   ROUND_ROBIN);
 * - LEAST_REQUESTS: samples the configured number of nodes, with replacement, and takes the first
 *   with the fewest in-flight attempts of this caller (gRPC A48, "Picker Behavior"; Envoy's
 *   LEAST_REQUEST with equal weights; both sample two);
 * - PICK_FIRST: one connection for all calls, to the first listed node that accepts it. Once it
 *   closes, the search restarts at the top (gRPC's pick_first). Errors and timeouts do not change
 *   the node.
 *
 * While hedges are in flight, the next one goes to a node that has none, if possible. With
 * `avoids_tried`, a retry goes to a node that the call has not tried, if possible. This is Envoy's
 * retry_host_predicate previous_hosts, which Istio sets. Envoy queries its balancer again, up to
 * five times; squall takes the next node in the list.
 *
 * Outlier detection. Consecutive errors eject a node immediately (Envoy, consecutive_5xx: 5). The
 * remaining rules and their defaults are the same in Envoy and gRPC (proposal A50):
 * - An ejection lasts base_ejection_time (30 s) times the ejection count. The maximum is
 *   max_ejection_time (300 s), or base_ejection_time if that is longer.
 * - It ends at the first sweep after that; sweeps occur once per interval (10 s). Each later sweep
 *   that finds the node in use decrements the count.
 * - At most max_ejection_percent (10%) of the nodes are ejected, but one always may be (A50;
 *   Envoy's always_eject_one_host).
 *
 * Sweeps are computed lazily, so they cost no event. If fewer than Envoy's healthy_panic_threshold
 * (50%) of the nodes remain, or none does, all nodes are used.
 *
 * Not modelled: ejection by success rate and by failure percentage (the two kinds that gRPC has),
 * weights, zones and slow start. Only PICK_FIRST knows which node is connected; otherwise an
 * attempt at a node that refuses fails, as in Envoy. gRPC chooses among connected nodes, and so
 * does a caller whose policy requires connections (connection.c). */
#include "sim/client/balance.h"

#include "sim/base/base.h"
#include "sim/client/request.h"
#include "sim/host/node.h"

#include <stdlib.h>

#define MILLION 1000000

static uint32_t next_index(const struct balance *balance, uint32_t index)
{
    ASSERT(index < balance->size);
    return index + 1 == balance->size ? 0 : index + 1;
}

bool balance_is_absent(const struct balance *balance, sq_node node)
{
    return balance->members != NULL &&
           node_is_absent(balance->members, balance->size, node - balance->first);
}

static bool is_absent(const struct balance *balance, uint32_t index)
{
    return balance_is_absent(balance, balance->first + index);
}

/* The first node from `index` on that is not absent. */
static uint32_t next_member(const struct balance *balance, uint32_t index)
{
    while (is_absent(balance, index)) {
        index = next_index(balance, index);
    }
    return index;
}

static bool is_left_out(const struct balance *balance, uint32_t index)
{
    return (balance->leaves_out && balance->nodes[index].is_ejected) || is_absent(balance, index);
}

/* ------------------------------------------------------------------------------------ ejection */

/* Readmits the nodes whose ejection has expired. */
static void end_ejections(struct balance *balance, int64_t now_ns)
{
    for (uint32_t index = 0; balance->ejected > 0 && index < balance->size; index++) {
        struct balance_node *node = &balance->nodes[index];
        if (node->is_ejected && node->until_ns <= now_ns) {
            node->is_ejected = false;
            node->errors = 0;
            balance->ejected--;
        }
    }
}

static void eject(struct balance *balance, const struct spec_outlier *policy,
                  struct balance_node *node, int64_t now_ns)
{
    const int64_t interval_ns = policy->interval_ns;
    const int64_t base_ns = policy->base_ns;
    const int64_t longest_ns = policy->longest_ns > base_ns ? policy->longest_ns : base_ns;
    const int64_t sweeps = (now_ns - node->until_ns) / interval_ns;
    node->ejections = sweeps < node->ejections ? node->ejections - (uint32_t)sweeps : 0;
    if (node->ejections * base_ns < longest_ns) { /* as in Envoy, to bound the count's decay time */
        node->ejections++;
    }
    int64_t time_ns = node->ejections * base_ns;
    time_ns = time_ns < longest_ns ? time_ns : longest_ns;
    const int64_t end_ns = now_ns - balance->since_ns + time_ns;
    const int64_t sweep = (end_ns + interval_ns - 1) / interval_ns;
    node->until_ns = balance->since_ns + sweep * interval_ns;
    node->is_ejected = true;
    balance->ejected++;
}

bool balance_judge(struct balance *balance, const struct spec_outlier *policy, sq_node node,
                   bool is_failure, int64_t now_ns)
{
    ASSERT(policy->is_enabled);
    ASSERT(node - balance->first < balance->size);
    struct balance_node *judged = &balance->nodes[node - balance->first];
    end_ejections(balance, now_ns);
    if (judged->is_ejected) {
        return false;
    }
    judged->errors = is_failure ? judged->errors + 1 : 0;
    if (judged->errors < policy->errors) {
        return false;
    }
    judged->errors = 0;
    const uint64_t with_it = (uint64_t)balance->ejected + 1;
    if ((with_it > 1 || !policy->ejects_one) &&
        with_it * MILLION > (uint64_t)balance->size * policy->share_max) {
        return false;
    }
    eject(balance, policy, judged, now_ns);
    return true;
}

/* Returns the number of eligible nodes. */
static uint32_t count_choices(struct balance *balance, const struct spec_outlier *policy,
                              int64_t now_ns)
{
    end_ejections(balance, now_ns);
    uint32_t size = balance->size;
    uint32_t ejected = balance->ejected;
    for (uint32_t index = 0; balance->members != NULL && index < balance->size; index++) {
        if (is_absent(balance, index)) {
            size--;
            ejected -= balance->ejected > 0 && balance->nodes[index].is_ejected ? 1 : 0;
        }
    }
    const uint32_t left = size - ejected;
    const bool is_panic =
        left == 0 || (uint64_t)left * MILLION < (uint64_t)size * policy->panic_share;
    balance->leaves_out = ejected > 0 && !is_panic;
    return balance->leaves_out ? left : size;
}

/* -------------------------------------------------------------------------------------- routing */

/* Picks a random eligible node. */
static uint32_t draw(struct balance *balance, uint32_t choices)
{
    uint32_t skip = (uint32_t)rng_below(&balance->chance, choices);
    if (!balance->leaves_out && balance->members == NULL) {
        return skip;
    }
    uint32_t index = 0;
    while (skip > 0 || is_left_out(balance, index)) {
        skip -= is_left_out(balance, index) ? 0 : 1;
        index++;
    }
    return index;
}

static uint32_t draw_least(struct balance *balance, uint32_t choices, uint32_t draws)
{
    uint32_t best = draw(balance, choices);
    for (uint32_t i = 1; i < draws; i++) {
        const uint32_t other = draw(balance, choices);
        best = balance->nodes[other].in_flight < balance->nodes[best].in_flight ? other : best;
    }
    return best;
}

/* Chooses one of the nearest nodes. After a failure it chooses the next node, which may be
 * farther. */
static uint32_t draw_near(struct balance *balance, const struct call *call)
{
    if (call->attempts > 0) {
        return next_index(balance, call->node - balance->first);
    }
    const uint32_t count = node_set_count(balance->near);
    return node_set_at(balance->near, (uint32_t)rng_below(&balance->chance, count));
}

static uint32_t take_turn(struct balance *balance)
{
    uint32_t index = balance->turn;
    while (is_left_out(balance, index)) {
        index = next_index(balance, index);
    }
    balance->turn = next_index(balance, index);
    return index;
}

/* Returns the first eligible node from `index` on that has no attempt of the call in flight. If the
 * policy requires it, nodes that were already tried are skipped too. Falls back to the node at
 * `index`. */
static sq_node next_unused_node(const struct balance *balance, const struct spec_client *policy,
                                const struct call *call, uint32_t index)
{
    const uint64_t tried = policy->avoids_tried ? call->tried : 0;
    for (uint32_t i = 0; i < balance->size; i++) {
        const sq_node node = balance->first + index;
        if (!is_left_out(balance, index) && !call_is_at(call, node) &&
            (tried >> (node & 63) & 1) == 0) {
            break;
        }
        index = next_index(balance, index);
    }
    return balance->first + next_member(balance, index);
}

sq_node balance_choose(struct balance *balance, const struct spec_client *policy,
                       const struct call *call, int64_t now_ns)
{
    uint32_t index = 0;
    switch (policy->route) {
    case SPEC_ROUTE_LEADER:
        if (balance->spreads_reads && !request_changes(call->data, call->size)) {
            index = draw(balance, count_choices(balance, &policy->outlier, now_ns));
            break;
        }
        [[fallthrough]];
    case SPEC_ROUTE_PICK_FIRST:
        balance->turn = next_member(balance, balance->turn);
        return balance->first + balance->turn;
    case SPEC_ROUTE_FIRST:
        if (call->attempts == 0) {
            return balance->first + next_member(balance, 0);
        }
        index = next_index(balance, call->node - balance->first);
        break;
    case SPEC_ROUTE_RANDOM:
        index = draw(balance, count_choices(balance, &policy->outlier, now_ns));
        break;
    case SPEC_ROUTE_ROUND_ROBIN:
        count_choices(balance, &policy->outlier, now_ns);
        index = take_turn(balance);
        break;
    case SPEC_ROUTE_LEAST_REQUESTS:
        index = draw_least(balance, count_choices(balance, &policy->outlier, now_ns),
                           policy->choice_count);
        break;
    case SPEC_ROUTE_NEAREST:
        count_choices(balance, &policy->outlier, now_ns);
        index = draw_near(balance, call);
        break;
    }
    return next_unused_node(balance, policy, call, index);
}

void balance_believe(struct balance *balance, const struct spec_client *policy, sq_node leader)
{
    if (policy->route == SPEC_ROUTE_LEADER) {
        balance->turn = leader - balance->first;
    }
}

void balance_distrust(struct balance *balance, const struct spec_client *policy, sq_node node)
{
    if (policy->route == SPEC_ROUTE_LEADER && balance->first + balance->turn == node) {
        balance->turn = next_index(balance, balance->turn);
    }
}

bool balance_reconnects(struct balance *balance, const struct spec_client *policy, sq_node node)
{
    if (policy->route != SPEC_ROUTE_PICK_FIRST) {
        return false;
    }
    if (balance->first + balance->turn == node) {
        balance->turn = next_index(balance, balance->turn);
    }
    while (balance->turn != 0 && is_absent(balance, balance->turn)) {
        balance->turn = next_index(balance, balance->turn);
    }
    return balance->turn != 0; /* otherwise all nodes were tried */
}

void balance_hang_up(struct balance *balance, const struct spec_client *policy, sq_node node)
{
    if (policy->route == SPEC_ROUTE_PICK_FIRST && balance->first + balance->turn == node) {
        balance->turn = 0;
    }
}

/* --------------------------------------------------------------------------------------- policy */

static void count_calls(struct balance *balance, const struct call_slab *calls)
{
    const uint32_t size = calls == NULL ? 0 : call_slab_size(calls);
    for (uint32_t slot = 0; slot < size; slot++) {
        const struct call *call = call_slab_at(calls, slot);
        for (uint32_t i = 0; i < call->out_count; i++) {
            balance_sent(balance, call->out[i].node);
        }
    }
}

void balance_adopt(struct balance *balance, const struct spec_client *policy,
                   const struct call_slab *calls)
{
    const bool is_needed = policy->outlier.is_enabled || policy->route == SPEC_ROUTE_LEAST_REQUESTS;
    ASSERT(!policy->outlier.is_enabled || policy->outlier.interval_ns > 0);
    balance->leaves_out = false;
    if (is_needed && balance->nodes == NULL) {
        balance->nodes = calloc(balance->size, sizeof(*balance->nodes));
        if (balance->nodes == NULL) {
            machine_refused("out of memory (a client that balances %u nodes)", balance->size);
        }
        count_calls(balance, calls);
    }
    if (!policy->outlier.is_enabled) {
        end_ejections(balance, INT64_MAX);
    }
}

void balance_init(struct balance *balance, const struct spec_group *group,
                  const struct spec_client *policy, struct rng chance, int64_t now_ns)
{
    ASSERT(group->count >= 1);
    *balance = (struct balance){
        .first = group->first, .size = group->count, .chance = chance, .since_ns = now_ns};
    if (policy->route == SPEC_ROUTE_LEADER || policy->route == SPEC_ROUTE_ROUND_ROBIN) {
        balance->turn = (uint32_t)rng_below(&balance->chance, balance->size);
    }
    balance_adopt(balance, policy, NULL);
}

void balance_release(struct balance *balance)
{
    free(balance->nodes);
    balance->nodes = NULL;
}
