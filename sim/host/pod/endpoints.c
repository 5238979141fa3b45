/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules are those of Kubernetes' pkg/proxy/topology.go and pkg/proxy/iptables/proxier.go. */
#include "sim/host/pod/endpoints.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/controller.h"

#define BUCKETS       1024
#define CLOSES_KEPT   64
#define UDP_NS        (30 * NS_PER_S)  /* net.netfilter.nf_conntrack_udp_timeout */
#define UDP_STREAM_NS (120 * NS_PER_S) /* the same after a reply */

struct change {
    const struct change *earlier; /* NULL: it applies from the start */
    int64_t since_ns;
    bool is_before_start;
    struct endpoint_state state;
};

/* The endpoint that a UDP flow, or a client with session affinity, keeps for some time. */
struct binding {
    struct binding *next;
    uint64_t key; /* of the client. A flow has the client's port in its low bits. */
    const struct spec_pod_service *service;
    const struct spec_service_port *port;
    struct endpoints_choice choice;
    bool has_reply;
    int64_t until_ns;
};

struct close {
    uint32_t count; /* endpoints_close_count before it */
    int64_t time_ns;
};

struct member {
    const struct change *latest;
    uint32_t generation; /* of the latest pod that has got an address */
    uint32_t close_count;
    struct close closes[CLOSES_KEPT]; /* the latest ones, by their count */
    uint32_t final_responses;         /* that no client has received yet */
    uint32_t final_life;              /* of the node, when it sent them */
};

struct endpoints {
    const struct spec_services *spec;
    struct member *members;  /* by node */
    uint64_t picks[BUCKETS]; /* by a hash of the client, so that clients rarely affect each other */
    struct binding *bindings[BUCKETS];
};

static struct endpoints *endpoints_of(const struct world *world)
{
    return dns_zone_endpoints(world->dns);
}

static int64_t now_of(const struct world *world)
{
    return world->startup_ns + world_now(world);
}

/* ------------------------------------------------------------------------------------- history */

struct endpoints *endpoints_new(struct world *world)
{
    static const struct change absent = {.since_ns = INT64_MIN};
    const struct run_spec *spec = world->spec;
    if (spec_services_of(spec) == NULL) {
        return NULL;
    }
    struct endpoints *endpoints = arena_alloc(&world->arena, sizeof(*endpoints));
    endpoints->spec = spec_services_of(spec);
    endpoints->members = arena_alloc_array(&world->arena, spec->node_count, sizeof(struct member));
    for (sq_node node = 0; node < spec->node_count; node++) {
        endpoints->members[node].latest = &absent;
    }
    return endpoints;
}

void endpoints_on_sandbox(const struct node *main)
{
    endpoints_of(main->world)->members[main->index].generation = pod_generation(main);
}

void endpoints_update(const struct node *main)
{
    struct world *world = main->world;
    struct member *member = &endpoints_of(world)->members[main->index];
    const enum pod_phase phase = pod_phase(main);
    struct endpoint_state state = {0};
    if (controller_has_pod(main) && member->generation == pod_generation(main) &&
        phase != POD_SUCCEEDED && phase != POD_FAILED) {
        state = (struct endpoint_state){.address = networks_address(main),
                                        .is_ready = controller_is_ready(main),
                                        .is_terminating = controller_is_terminating(main)};
    }
    const struct endpoint_state *last = &member->latest->state;
    if (state.address == last->address && state.is_ready == last->is_ready &&
        state.is_terminating == last->is_terminating) {
        return;
    }
    if (state.address != 0) {
        state.hostname = networks_pod_host_name(main);
        state.dashed_address = arena_printf(&world->arena, "%u-%u-%u-%u", state.address >> 24,
                                            state.address >> 16 & 0xff, state.address >> 8 & 0xff,
                                            state.address & 0xff);
    }
    const struct change change = {member->latest, now_of(world), world->startup != NULL, state};
    member->latest = arena_memdup(&world->arena, &change, sizeof(change));
}

/* The installation is not under test, so it gets the shortest delay. */
static int64_t delay_ns(const struct world *world)
{
    const struct spec_services *spec = endpoints_of(world)->spec;
    if (world->startup != NULL) {
        return spec->delay_ns_min;
    }
    const uint64_t seed = world->spec->has_one_history ? world->first_seed : world->number;
    struct rng rng = rng_keyed(seed, 0, 0, hash_text("endpoint delay"));
    return spec->delay_ns_min +
           (int64_t)rng_below(&rng, (uint64_t)(spec->delay_ns_max - spec->delay_ns_min) + 1);
}

bool endpoints_is_selected(const struct node *main)
{
    const struct spec_services *spec = spec_services_of(main->world->spec);
    ASSERT(spec != NULL);
    for (uint32_t i = 0; i < spec->count; i++) {
        for (uint32_t j = 0; j < spec->items[i].pod_count; j++) {
            if (spec->items[i].pods[j] == main->index) {
                return true;
            }
        }
    }
    return false;
}

/* A StatefulSet creates a pod when another has become ready or has ended, and its programs rely on
 * seeing that. Scheduling takes no time in squall, so the pod would usually start too soon.
 * The limit lets a longer delay test that race. */
int64_t endpoints_pending_ns(const struct node *main)
{
    if (spec_controller_of(main->group).kind != SPEC_STATEFUL_SET || !endpoints_is_selected(main)) {
        return 0;
    }
    return min_i64(delay_ns(main->world), SPEC_ENDPOINT_DELAY_NS_MAX);
}

const struct endpoint_state *endpoints_state(const struct world *world, sq_node main,
                                             int64_t time_ns)
{
    const struct change *change = endpoints_of(world)->members[main].latest;
    const int64_t seen_ns = time_ns - delay_ns(world);
    while (change->since_ns > seen_ns && !(change->is_before_start && world->startup == NULL)) {
        change = change->earlier;
    }
    return &change->state;
}

/* -------------------------------------------------------------------------------------- choice */

/* The endpoints that a port's new connections can reach. */
struct candidates {
    struct world *world;
    const struct spec_pod_service *service;
    const struct spec_service_port *port;
    bool are_terminating; /* none is ready, so those that terminate but still serve are used */
    uint32_t count;
};

/* 0: the pod is no candidate. */
static uint32_t address_of(const struct candidates *candidates, uint32_t index)
{
    const struct endpoint_state *state = endpoints_state(
        candidates->world, candidates->service->pods[index], now_of(candidates->world));
    const bool is_used = candidates->are_terminating
                             ? state->is_ready && state->is_terminating
                             : endpoints_is_published(candidates->service, state);
    return is_used && candidates->port->targets[index] != 0 ? state->address : 0;
}

/* The name server has no such fallback, so neither has a headless Service. */
static struct candidates find_candidates(struct world *world,
                                         const struct spec_pod_service *service,
                                         const struct spec_service_port *port)
{
    struct candidates candidates = {world, service, port, false, 0};
    for (uint32_t pass = 0; pass < (service->address != 0 ? 2 : 1) && candidates.count == 0;
         pass++) {
        candidates.are_terminating = pass == 1;
        for (uint32_t i = 0; i < service->pod_count; i++) {
            candidates.count += address_of(&candidates, i) != 0;
        }
    }
    return candidates;
}

static uint32_t bucket_of(uint64_t key)
{
    return (uint32_t)(hash_mix(key, 0) % BUCKETS);
}

/* The key's binding for the port. A new one has expired. */
static struct binding *bind(const struct candidates *candidates, uint64_t key)
{
    struct world *world = candidates->world;
    struct binding **first = &endpoints_of(world)->bindings[bucket_of(key)];
    struct binding *unused = NULL;
    for (struct binding *binding = *first; binding != NULL; binding = binding->next) {
        if (binding->until_ns <= now_of(world)) {
            unused = binding;
        } else if (binding->key == key && binding->port == candidates->port) {
            return binding;
        }
    }
    if (unused == NULL) {
        unused = arena_alloc(&world->arena, sizeof(*unused));
        unused->next = *first;
        *first = unused;
    }
    *unused = (struct binding){
        .next = unused->next, .key = key, .service = candidates->service, .port = candidates->port};
    return unused;
}

/* kube-proxy deletes the bindings of an endpoint that it removes. */
static bool holds(const struct candidates *candidates, const struct binding *binding)
{
    return binding->choice.address != 0 &&
           address_of(candidates, binding->choice.index) == binding->choice.address;
}

static struct endpoints_choice pick_randomly(const struct candidates *candidates, uint64_t client)
{
    struct world *world = candidates->world;
    const uint64_t number = endpoints_of(world)->picks[bucket_of(client)]++;
    struct rng rng = rng_keyed(world->seed, hash_mix(client, number), 0, hash_text("endpoint"));
    uint64_t skip = rng_below(&rng, candidates->count);
    uint32_t index = 0;
    while (address_of(candidates, index) == 0 || skip-- > 0) {
        index++;
    }
    return (struct endpoints_choice){index, address_of(candidates, index)};
}

static struct endpoints_choice choose(const struct candidates *candidates, uint64_t client)
{
    if (candidates->service->affinity_ns == 0) {
        return pick_randomly(candidates, client);
    }
    struct binding *binding = bind(candidates, client << 16);
    if (!holds(candidates, binding)) {
        binding->choice = pick_randomly(candidates, client);
    }
    binding->until_ns = now_of(candidates->world) + candidates->service->affinity_ns;
    return binding->choice;
}

bool endpoints_choose(struct world *world, const struct spec_pod_service *service,
                      const struct spec_service_port *port, uint64_t client,
                      struct endpoints_choice *choice)
{
    const struct candidates candidates = find_candidates(world, service, port);
    if (candidates.count > 0) {
        *choice = choose(&candidates, client);
    }
    return candidates.count > 0;
}

/* --------------------------------------------------------------------------------- translation */

uint32_t endpoints_next_address(struct sq_env *env, uint32_t *at)
{
    const struct spec_services *spec = spec_services_of(node_of(env)->world->spec);
    uint32_t address = 0;
    while (spec != NULL && address == 0 &&
           *at + 1 < spec->count) { /* the last is the name server */
        address = spec->items[(*at)++].address;
    }
    return address;
}

static uint64_t flow_key(struct sq_env *env, uint16_t port)
{
    return (uint64_t)pod_main(node_of(env))->index << 16 | port;
}

/* The pod's UDP flow to which a datagram with this header is a reply, or NULL. */
static struct binding *find_flow(struct sq_env *env, const struct flow *reply)
{
    const struct world *world = node_of(env)->world;
    const uint64_t key = flow_key(env, reply->destination_port);
    struct binding *binding = endpoints_of(world)->bindings[bucket_of(key)];
    while (binding != NULL &&
           (binding->key != key || binding->until_ns <= now_of(world) ||
            binding->choice.address != reply->source_address ||
            binding->port->targets[binding->choice.index] != reply->source_port)) {
        binding = binding->next;
    }
    return binding;
}

void endpoints_restore(struct sq_env *env, struct flow *flow)
{
    const struct world *world = node_of(env)->world;
    struct binding *binding = endpoints_of(world) != NULL ? find_flow(env, flow) : NULL;
    if (binding != NULL) {
        binding->has_reply = true;
        binding->until_ns = now_of(world) + UDP_STREAM_NS;
        flow->source_address = binding->service->address;
        flow->source_port = binding->port->port;
    }
}

static struct endpoints_choice
choose_for_flow(struct sq_env *env, const struct candidates *candidates, const struct flow *flow)
{
    if (flow->protocol != FLOW_UDP) {
        return choose(candidates, flow->source_address);
    }
    struct binding *binding = bind(candidates, flow_key(env, flow->source_port));
    binding->until_ns = now_of(candidates->world) + (binding->has_reply ? UDP_STREAM_NS : UDP_NS);
    if (!holds(candidates, binding)) {
        binding->choice = choose(candidates, flow->source_address);
    }
    return binding->choice;
}

/* Without `accept`, the rest of the run says nothing about the system. */
static void report_api_server(struct sq_env *env)
{
    struct node *node = node_of(env);
    program_interfere(env, INTERFERENCE_API_SERVER,
                      "a program connected to the Kubernetes API server, which squall does not "
                      "simulate, in the group");
    node->world->stop_asked |= !spec_accepts(
        node->world->spec, interference_row_of(INTERFERENCE_API_SERVER)->word, node->group->name);
}

enum endpoints_result endpoints_translate(struct sq_env *env, struct flow *flow)
{
    struct world *world = node_of(env)->world;
    const struct spec_pod_service *service = endpoints_of(world)->spec->items;
    const bool is_udp = flow->protocol == FLOW_UDP;
    first_boot_decline(env, "the node used a Service");
    if (flow->destination_address == SPEC_API_SERVER) {
        report_api_server(env);
    }
    while (service->address != flow->destination_address) {
        service++;
    }
    const struct spec_service_port *port = NULL;
    for (uint32_t i = 0; i < service->port_count && (is_udp || flow->protocol == FLOW_TCP); i++) {
        if (service->ports[i].port == flow->destination_port &&
            service->ports[i].is_udp == is_udp) {
            port = &service->ports[i];
        }
    }
    if (is_udp && port == NULL && find_flow(env, flow) != NULL) {
        flow->destination_address = flow->source_address;
        return ENDPOINTS_FOUND;
    }
    if (port == NULL) {
        return ENDPOINTS_DROPPED;
    }
    const struct candidates candidates = find_candidates(world, service, port);
    if (candidates.count == 0) {
        return ENDPOINTS_REJECTED;
    }
    const struct endpoints_choice choice = choose_for_flow(env, &candidates, flow);
    if (is_udp && choice.address == flow->source_address) {
        flow->source_address = service->address;
    }
    flow->destination_address = choice.address;
    flow->destination_port = port->targets[choice.index];
    return ENDPOINTS_FOUND;
}

/* --------------------------------------------------------------- connections of built-in clients
 */

void endpoints_on_close(struct sq_env *env)
{
    struct endpoints *endpoints = endpoints_of(node_of(env)->world);
    if (endpoints != NULL) {
        struct member *member = &endpoints->members[env->self];
        const uint32_t count = endpoints_close_count(node_of(env));
        member->closes[count % CLOSES_KEPT] = (struct close){count, now_of(node_of(env)->world)};
        member->close_count++;
    }
}

static uint32_t *final_responses_of(const struct node *node)
{
    struct member *member = &endpoints_of(node->world)->members[node->index];
    member->final_responses = member->final_life == node->life ? member->final_responses : 0;
    member->final_life = node->life;
    return &member->final_responses;
}

void endpoints_on_final_response(struct sq_env *env)
{
    struct endpoints *endpoints = endpoints_of(node_of(env)->world);
    if (endpoints != NULL) {
        *final_responses_of(node_of(env)) += 1;
    }
}

bool endpoints_take_final_response(const struct node *node)
{
    uint32_t *count = final_responses_of(node);
    const bool is_final = *count > 0;
    *count -= is_final ? 1 : 0;
    return is_final;
}

int64_t endpoints_close_age_ns(const struct node *node, uint32_t count)
{
    const struct member *member = &endpoints_of(node->world)->members[node->index];
    const struct close *close = &member->closes[count % CLOSES_KEPT];
    return close->count == count ? now_of(node->world) - close->time_ns : INT64_MAX;
}

uint32_t endpoints_close_count(const struct node *node)
{
    return endpoints_of(node->world)->members[node->index].close_count + node->life;
}
