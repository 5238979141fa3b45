/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Times in this file count from the start of the startup phase, so that they never go back. */
#include "sim/host/program/dns_zone.h"

#include "sim/base/base.h"
#include "sim/base/dns_name.h"
#include "sim/base/node_address.h"
#include "sim/base/order.h"
#include "sim/fault/dns.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/service_names.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/leases.h"
#include "sim/host/program/neighbors.h"
#include "sim/host/program/networks.h"
#include "sim/host/node.h"
#include "sim/spec/cluster.h"
#include "sim/spec/dns.h"
#include "sim/spec/program.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#define ALIASES_MAX 8 /* CNAME records in a row */

/* The state of a node from `since_ns` on. */
struct state {
    const struct state *earlier; /* NULL: it applies from the start */
    int64_t since_ns;
    uint32_t address;
    const uint32_t *assigned; /* as from leases_addresses; NULL: the system has no containers */
    uint32_t generation;      /* of its container */
    enum sq_role role;
    bool is_down;
    bool is_member;
};

struct dns_zone {
    struct world *world;
    const struct spec_dns *spec;
    const struct state **latest; /* by node; NULL: it runs no program */
    struct leases *leases;
    struct neighbors *neighbors;
    struct endpoints *endpoints;
    uint64_t *shuffles; /* by node: its answers that were shuffled */
    struct dns_record *records;
    struct dns_record *rewound;
    bool has_random; /* a random answer has been given */
};

/* The records of one name at one time. */
struct search {
    const struct dns_zone *zone;
    sq_node asker;
    int64_t time_ns; /* of the nodes' states */
    struct dns_answer *answer;
};

static int64_t zone_now(const struct dns_zone *zone)
{
    return zone->world->startup_ns + world_now(zone->world);
}

/* ------------------------------------------------------------------------------------- history */

static const uint32_t *assigned_to(const struct dns_zone *zone, sq_node node)
{
    return zone->leases != NULL ? leases_addresses(zone->leases, node) : NULL;
}

static uint32_t generation_of(const struct dns_zone *zone, sq_node node)
{
    return zone->leases != NULL ? leases_generation(zone->leases, node) : 0;
}

static uint32_t record_count_max(const struct run_spec *spec)
{
    const struct spec_services *services = spec_services_of(spec);
    return max_u32(spec->node_count,
                   services != NULL ? service_names_record_count_max(services) : 0);
}

/* A member counts as up before its first boot, because members start at the same time. Only the
 * option `after` delays one. */
struct dns_zone *dns_zone_new(struct world *world)
{
    const struct run_spec *spec = world->spec;
    struct arena *arena = &world->arena;
    struct dns_zone *zone = NULL;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (!spec_runs_programs(group)) {
            continue;
        }
        if (zone == NULL) {
            zone = arena_alloc(arena, sizeof(*zone));
            zone->world = world;
            zone->spec = spec->dns != NULL ? spec->dns : spec_dns_defaults();
            zone->latest = (const struct state **)arena_alloc_array(arena, spec->node_count,
                                                                    sizeof(const struct state *));
            zone->records =
                arena_alloc_array(arena, record_count_max(spec), sizeof(*zone->records));
            zone->rewound =
                arena_alloc_array(arena, record_count_max(spec), sizeof(*zone->rewound));
            zone->endpoints = endpoints_new(world);
            zone->shuffles = arena_alloc_array(arena, spec->node_count, sizeof(*zone->shuffles));
            zone->leases = leases_new(world);
            zone->neighbors = zone->leases != NULL ? neighbors_new(world) : NULL;
        }
        for (sq_node node = group->first; node < group->first + group->count; node++) {
            const bool is_member = node - group->first < group->count - group->spare_count;
            const bool is_delayed = spec_program_of(spec_part_of(group, node))->after.count > 0;
            const struct state first = {.since_ns = INT64_MIN,
                                        .address = node_address(node, 0),
                                        .assigned = assigned_to(zone, node),
                                        .is_down = !is_member || is_delayed,
                                        .is_member = is_member};
            zone->latest[node] = arena_memdup(arena, &first, sizeof(first));
        }
    }
    return zone;
}

struct leases *dns_zone_leases(const struct dns_zone *zone)
{
    return zone != NULL ? zone->leases : NULL;
}

struct neighbors *dns_zone_neighbors(const struct dns_zone *zone)
{
    return zone != NULL ? zone->neighbors : NULL;
}

struct endpoints *dns_zone_endpoints(const struct dns_zone *zone)
{
    return zone != NULL ? zone->endpoints : NULL;
}

void dns_zone_update(struct dns_zone *zone, sq_node node)
{
    if (zone == NULL || zone->latest[node] == NULL) {
        return;
    }
    const struct node *own = &zone->world->nodes[node];
    const struct state *last = zone->latest[node];
    const struct state next = {.earlier = last,
                               .since_ns = zone_now(zone),
                               .address = networks_address(own),
                               .assigned = assigned_to(zone, node),
                               .generation = generation_of(zone, node),
                               .role = own->role,
                               .is_down = own->state == NODE_DOWN,
                               .is_member = node_is_member(own)};
    if (next.address != last->address || next.role != last->role || next.is_down != last->is_down ||
        next.is_member != last->is_member || next.assigned != last->assigned ||
        next.generation != last->generation) {
        zone->latest[node] = arena_memdup(&zone->world->arena, &next, sizeof(next));
    }
}

static const struct state *state_at(const struct search *search, sq_node node)
{
    const struct state *state = search->zone->latest[node];
    ASSERT(state != NULL);
    while (state->since_ns > search->time_ns) {
        state = state->earlier;
    }
    return state;
}

/* When the node last took the role; INT64_MIN: never. */
static int64_t took_role_ns(const struct search *search, sq_node node, enum sq_role role)
{
    for (const struct state *state = state_at(search, node); state->earlier != NULL;
         state = state->earlier) {
        if (state->role == role && state->earlier->role != role) {
            return state->since_ns;
        }
    }
    return INT64_MIN;
}

/* --------------------------------------------------------------------------------------- names */

/* Copies a name without its domain. False: it is too long to be one of the simulation's. */
static bool shorten(const struct dns_zone *zone, const char *name, char host[DNS_NAME_MAX + 1])
{
    const size_t length =
        dns_name_host_length(name, zone->spec->domain, strlen(zone->spec->domain));
    (void)snprintf(host, DNS_NAME_MAX + 1, "%.*s", (int)length, name);
    return length <= DNS_NAME_MAX;
}

/* The generation of the node's container that has this ID; UINT32_MAX: none has had it. */
static uint32_t find_id(const struct dns_zone *zone, sq_node node, const char *host)
{
    const bool may_be_id = zone->spec->topology->hosts[node].container_name != NULL &&
                           strlen(host) == LEASES_ID_SIZE - 1;
    for (uint32_t i = 0; may_be_id && i <= generation_of(zone, node); i++) {
        char id[LEASES_ID_SIZE];
        leases_id(&zone->world->nodes[node], i, id);
        if (strcmp(id, host) == 0) {
            return i;
        }
    }
    return UINT32_MAX;
}

/* Replaces a name that is one of the asker's links. */
static void follow_link(const struct dns_zone *zone, sq_node asker, char host[DNS_NAME_MAX + 1])
{
    const struct spec_topology *topology = zone->spec->topology;
    for (uint32_t i = 0; topology != NULL && i < topology->hosts[asker].link_count; i++) {
        const struct spec_name_link *link = &topology->hosts[asker].links[i];
        char name[DNS_NAME_MAX + 1];
        if (shorten(zone, link->name, name) && strcmp(name, host) == 0) {
            shorten(zone, link->target, host);
            return;
        }
    }
}

static sq_node find_node(const struct dns_zone *zone, const char *host)
{
    for (sq_node node = 0; node < zone->world->node_count; node++) {
        const char *name = zone->world->nodes[node].env.name;
        if (zone->latest[node] != NULL &&
            (zone->spec->topology != NULL ? networks_with_name(zone->spec, node, host) != 0 ||
                                                find_id(zone, node, host) != UINT32_MAX
                                          : dns_name_equals(name, host))) {
            return node;
        }
    }
    return SQ_NODE_NONE;
}

static const struct spec_dns_name *find_name(const struct dns_zone *zone, const char *host)
{
    for (uint32_t i = 0; i < zone->spec->name_count; i++) {
        if (strcmp(zone->spec->names[i].name, host) == 0) {
            return &zone->spec->names[i];
        }
    }
    return NULL;
}

/* Skips labels such as "_etcd._tcp.". */
static const char *skip_service(const char *name)
{
    while (name[0] == '_') {
        name += strcspn(name, ".");
        name += name[0] == '.';
    }
    return name;
}

/* Programs probe for optional service records, such as _grpc_config.HOST. Such a name belongs to
 * the simulation if its host does. */
static bool is_outside(const struct dns_zone *zone, const char *name)
{
    char full[DNS_NAME_MAX + 1];
    if (!shorten(zone, name, full)) {
        return true;
    }
    const char *host = skip_service(full);
    bool is_inside = host[0] == '\0' || strcmp(host, "localhost") == 0 ||
                     strcmp(host, zone->spec->domain) == 0 || find_node(zone, host) != SQ_NODE_NONE;
    for (uint32_t i = 0; i < zone->spec->name_count && !is_inside; i++) {
        const char *added = zone->spec->names[i].name;
        is_inside = strcmp(host, host == full ? added : skip_service(added)) == 0;
    }
    return !is_inside;
}

static bool is_below(const char *name, const char *parent)
{
    return dns_name_host_length(name, parent, strlen(parent)) < strlen(name);
}

/* True for the domain, its parents, and the parents of added names. These exist without records
 * (RFC 8020). Docker's name server knows no parents of aliases, so those need a domain. */
static bool has_children(const struct dns_zone *zone, const char *name, const char *host)
{
    const struct spec_dns *spec = zone->spec;
    bool has_any = strcmp(name, spec->domain) == 0 || is_below(spec->domain, name);
    for (uint32_t i = 0; i < spec->name_count; i++) {
        has_any = has_any || is_below(spec->names[i].name, host);
    }
    const bool has_aliases = spec->topology != NULL && strcmp(name, host) != 0;
    for (sq_node node = 0; has_aliases && node < zone->world->node_count; node++) {
        const struct spec_host_names *own = &spec->topology->hosts[node];
        for (uint32_t i = 0; i < own->name_count; i++) {
            has_any =
                has_any || is_below(own->names[i].name, host) || is_below(own->names[i].name, name);
        }
    }
    return has_any;
}

bool dns_zone_matches(const struct dns_zone *zone, const char *pattern, const char *name)
{
    char host[DNS_NAME_MAX + 1];
    char full[sizeof(host) + 1 + SPEC_DNS_DOMAIN_MAX];
    if (text_glob(pattern, name)) {
        return true;
    }
    if (zone->spec->domain[0] == '\0' || !shorten(zone, name, host)) {
        return false;
    }
    (void)snprintf(full, sizeof(full), "%s.%s", host, zone->spec->domain);
    return text_glob(pattern, host) || (!is_outside(zone, name) && text_glob(pattern, full));
}

/* ------------------------------------------------------------------------------------- answers */

static void add_record(const struct search *search, struct dns_record record)
{
    ASSERT(search->answer->count < search->zone->world->node_count);
    search->answer->records[search->answer->count++] = record;
}

/* The cluster's name server knows pods only through their Services. */
static bool is_hidden(const struct search *search, sq_node node)
{
    const struct spec_services *services = search->zone->spec->services;
    return services != NULL && services->nodes[search->asker].is_in_pod &&
           services->nodes[node].is_in_pod;
}

/* Adds the node's address on the first of these networks that it shares with the asker. */
static void add_on_networks(const struct search *search, sq_node node, uint64_t networks)
{
    const struct spec_dns *spec = search->zone->spec;
    const struct state *state = state_at(search, node);
    struct dns_record record = {.node = node, .address = state->address};
    bool is_removed = spec->removes_down_nodes;
    if (spec->topology != NULL) {
        const struct spec_attachment *shared = networks_shared(spec, search->asker, node, networks);
        if (shared == NULL) {
            return;
        }
        const struct spec_host_names *host = &spec->topology->hosts[node];
        if (shared->address != 0) {
            record.address = state->assigned[shared - host->attachments];
        }
        if (host->is_container) {
            record.network = spec->topology->networks[shared->network].dns_name;
            record.name = host->container_name;
            is_removed = true;
        }
    }
    if (!state->is_down || !is_removed) {
        add_record(search, record);
    }
}

static void add_node(const struct search *search, sq_node node)
{
    add_on_networks(search, node, UINT64_MAX);
}

/* On Docker's default bridge, a container knows only the names of those that it links to. */
static bool knows_names_of(const struct search *search, uint32_t network, sq_node node)
{
    const struct spec_dns *spec = search->zone->spec;
    const struct spec_host_names *asker = &spec->topology->hosts[search->asker];
    bool knows = asker->container_name == NULL ||
                 strcmp(spec->topology->networks[network].name, SPEC_DEFAULT_BRIDGE) != 0;
    for (uint32_t i = 0; i < asker->link_count && !knows; i++) {
        knows = networks_with_name(spec, node, asker->links[i].target) != 0;
    }
    return knows;
}

/* As in Docker, the answer comes from the asker's first network on which the name has a node. */
static void add_named(const struct search *search, const char *host)
{
    const struct spec_dns *spec = search->zone->spec;
    const struct spec_host_names *asker = &spec->topology->hosts[search->asker];
    for (uint32_t i = 0; i < asker->attachment_count && search->answer->count == 0; i++) {
        for (sq_node node = 0; node < search->zone->world->node_count; node++) {
            const uint32_t generation = find_id(search->zone, node, host);
            const bool is_id =
                generation != UINT32_MAX && generation == state_at(search, node)->generation;
            const uint64_t networks = (is_id ? UINT64_MAX : networks_with_name(spec, node, host)) &
                                      UINT64_C(1) << asker->attachments[i].network;
            if (networks != 0 && !is_hidden(search, node) &&
                knows_names_of(search, asker->attachments[i].network, node)) {
                add_on_networks(search, node, networks);
            }
        }
    }
}

static void add_selected(const struct search *search, const struct spec_selector *selector)
{
    for (sq_node node = 0; node < search->zone->world->node_count; node++) {
        const struct state *state =
            node_set_has(&selector->nodes, node) ? state_at(search, node) : NULL;
        if (state != NULL && state->is_member &&
            (selector->role == SQ_ROLE_NONE || state->role == selector->role)) {
            add_node(search, node);
        }
    }
}

static void add_followed(const struct search *search, const struct spec_selector *selector)
{
    sq_node followed = SQ_NODE_NONE;
    int64_t latest_ns = INT64_MIN;
    for (sq_node node = 0; node < search->zone->world->node_count; node++) {
        const int64_t took_ns = node_set_has(&selector->nodes, node)
                                    ? took_role_ns(search, node, selector->role)
                                    : INT64_MIN;
        if (took_ns > latest_ns) {
            followed = node;
            latest_ns = took_ns;
        }
    }
    if (followed != SQ_NODE_NONE) {
        add_node(search, followed);
    }
}

static void add_name(struct search search, const struct spec_dns_name *name, int64_t time_ns)
{
    const struct dns_zone *zone = search.zone;
    struct dns_answer *answer = search.answer;
    search.time_ns = time_ns - name->delay_ns;
    const int64_t run_ns = zone->world->startup != NULL ? -1 : time_ns - zone->world->startup_ns;
    const struct spec_dns_target *target = &name->targets[name->target_count - 1];
    while (target->at_ns > run_ns) {
        target--;
    }
    (name->follows_role ? add_followed : add_selected)(&search, &target->selector);
    answer->ttl_s = name->ttl_s;
    answer->port = name->port;
}

/* Adds the running node that has this address in a subnet. */
static void add_holder(const struct search *search, uint32_t address)
{
    for (sq_node node = 0; node < search->zone->world->node_count; node++) {
        const struct spec_host_names *host = &search->zone->spec->topology->hosts[node];
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            if (state_at(search, node)->assigned[i] == address) {
                add_on_networks(search, node, UINT64_C(1) << host->attachments[i].network);
            }
        }
    }
}

static void add_owner(const struct search *search, uint32_t address)
{
    const sq_node node = node_address_node(address);
    const struct leases *leases = search->zone->leases;
    if (address == INADDR_LOOPBACK) {
        add_record(search, (struct dns_record){.node = SQ_NODE_NONE, .address = address});
    } else if (leases != NULL && leases_find(leases, address) != NULL) {
        add_holder(search, address);
    } else if (node < search->zone->world->node_count && search->zone->latest[node] != NULL &&
               state_at(search, node)->address == address && !is_hidden(search, node)) {
        add_node(search, node);
    }
}

/* A name without nodes does not exist, like a headless service without endpoints. */
static struct dns_answer resolve_node(const struct dns_zone *zone,
                                      const struct dns_question *question, int64_t time_ns,
                                      struct dns_record *records)
{
    struct dns_answer answer = {.ttl_s = zone->spec->ttl_s, .records = records};
    const struct search search = {zone, question->asker, time_ns - zone->spec->delay_ns, &answer};
    char host[DNS_NAME_MAX + 1];
    const bool fits = shorten(zone, question->name, host);
    const bool is_parent = fits && has_children(zone, question->name, host);
    follow_link(zone, question->asker, host);
    const sq_node node = fits ? find_node(zone, host) : SQ_NODE_NONE;
    const struct spec_dns_name *name = fits ? find_name(zone, host) : NULL;
    bool has_ipv6 = zone->spec->has_ipv6;
    if (question->is_reverse) {
        add_owner(&search, question->address);
    } else if (node != SQ_NODE_NONE && zone->spec->topology != NULL) {
        add_named(&search, host);
    } else if (node != SQ_NODE_NONE) {
        add_node(&search, node);
    } else if (name != NULL) {
        add_name(search, name, time_ns);
    } else if (strcmp(host, "localhost") == 0) {
        add_record(&search, (struct dns_record){.node = SQ_NODE_NONE, .address = INADDR_LOOPBACK});
        has_ipv6 = true;
    } else {
        answer.is_outside = is_outside(zone, question->name);
    }
    const uint16_t type = question->type;
    const bool has_type = question->is_reverse
                              ? type == ns_t_ptr
                              : type == ns_t_a || (type == ns_t_aaaa && has_ipv6) ||
                                    (type == ns_t_srv && answer.port != 0);
    answer.rcode = answer.count > 0 || host[0] == '\0' || is_parent ? ns_r_noerror : ns_r_nxdomain;
    answer.count = has_type ? answer.count : 0;
    return answer;
}

static bool is_outside_for(const struct dns_zone *zone, sq_node asker, const char *name)
{
    const struct spec_services *services = zone->spec->services;
    return is_outside(zone, name) &&
           (services == NULL || !service_names_has(services, asker, name));
}

/* The names of Services come first. A chain of aliases appears as one. */
static struct dns_answer resolve(const struct dns_zone *zone, const struct dns_question *question,
                                 int64_t time_ns, struct dns_record *records)
{
    const struct spec_services *services = zone->spec->services;
    struct dns_question next = *question;
    for (uint32_t i = 0; i <= ALIASES_MAX; i++) {
        struct dns_answer answer = {.ttl_s = zone->spec->ttl_s, .records = records};
        if (services == NULL || !services->nodes[next.asker].sees_cluster ||
            !service_names_answer(zone->world, &next, time_ns - zone->spec->delay_ns, &answer)) {
            answer = resolve_node(zone, &next, time_ns, records);
            answer.is_outside = answer.is_outside && is_outside_for(zone, next.asker, next.name);
        }
        if (answer.alias == NULL) {
            answer.alias = i > 0 ? next.name : NULL;
            return answer;
        }
        next.name = answer.alias;
    }
    return (struct dns_answer){.rcode = ns_r_servfail, .records = records};
}

static bool is_same_record(const struct dns_record *one, const struct dns_record *other)
{
    return one->node == other->node && one->address == other->address &&
           one->network == other->network && one->port == other->port;
}

bool dns_zone_rewind(struct dns_zone *zone, const struct dns_question *question, int64_t time_ns,
                     struct dns_answer *answer)
{
    const struct dns_answer old =
        resolve(zone, question, zone->world->startup_ns + time_ns - 1, zone->rewound);
    const size_t size = old.count * sizeof(*old.records);
    bool differs = old.rcode != answer->rcode || old.count != answer->count;
    for (uint32_t i = 0; i < old.count && !differs; i++) {
        differs = !is_same_record(&old.records[i], &answer->records[i]);
    }
    answer->rcode = old.rcode;
    answer->count = old.count;
    memcpy(answer->records, old.records, size);
    return differs;
}

/* ------------------------------------------------------------------------------- for the model */

static struct dns_zone *zone_of(struct sq_env *env)
{
    struct dns_zone *zone = node_of(env)->world->dns;
    ASSERT(zone != NULL && zone->latest[env->self] != NULL);
    return zone;
}

struct dns_settings dns_zone_settings(struct sq_env *env)
{
    const struct dns_zone *zone = zone_of(env);
    return (struct dns_settings){.domain = zone->spec->domain,
                                 .options = zone->spec->options,
                                 .has_ipv6 = zone->spec->has_ipv6,
                                 .lists_nodes = zone->world->spec->dns == NULL};
}

/* Docker and CoreDNS shuffle the containers in each answer. The names of the key `dns` keep their
 * order. */
static void shuffle(struct dns_zone *zone, const struct dns_question *question,
                    struct dns_answer *answer)
{
    char host[DNS_NAME_MAX + 1];
    bool has_image = false;
    for (uint32_t i = 0; zone->spec->topology != NULL && i < answer->count; i++) {
        const sq_node node = answer->records[i].node;
        has_image |= node != SQ_NODE_NONE && (zone->spec->topology->hosts[node].has_image ||
                                              answer->records[i].service != NULL);
    }
    if (answer->count < 2 || !has_image ||
        (shorten(zone, question->name, host) && find_name(zone, host) != NULL)) {
        return;
    }
    const uint64_t query = hash_mix(question->asker, zone->shuffles[question->asker]++);
    struct rng chance = rng_keyed(zone->world->seed, query, 0, hash_text("order of addresses"));
    for (uint32_t i = answer->count - 1; i > 0; i--) {
        const uint64_t other = rng_below(&chance, i + 1);
        const struct dns_record record = answer->records[i];
        answer->records[i] = answer->records[other];
        answer->records[other] = record;
    }
}

struct dns_answer dns_zone_ask(struct sq_env *env, const struct dns_question *question)
{
    struct dns_zone *zone = zone_of(env);
    struct dns_answer answer = resolve(zone, question, zone_now(zone), zone->records);
    if (zone->endpoints != NULL && !answer.is_outside) {
        first_boot_decline(env, "the node looked up a name of the cluster");
    }
    fault_change_answer(zone->world->faults, env->self, question, &answer);
    shuffle(zone, question, &answer);
    zone->has_random = zone->has_random || (answer.is_injected && answer.count > 0);
    return answer;
}

sq_node dns_zone_find_node(struct sq_env *env, const char *name)
{
    const struct dns_zone *zone = zone_of(env);
    char normal[NS_MAXDNAME];
    char host[DNS_NAME_MAX + 1];
    (void)snprintf(normal, sizeof(normal), "%s", name);
    dns_name_normalize(normal);
    if (!shorten(zone, normal, host)) {
        return SQ_NODE_NONE;
    }
    const struct dns_question question = {.asker = env->self, .name = normal, .type = ns_t_a};
    struct dns_answer answer = {.records = zone->records};
    if (zone->endpoints != NULL &&
        service_names_answer(zone->world, &question, zone_now(zone), &answer)) {
        return answer.count == 1 ? answer.records[0].node : SQ_NODE_NONE;
    }
    return strcmp(host, "localhost") == 0 ? env->self : find_node(zone, host);
}

sq_node dns_zone_find_address(struct sq_env *env, uint32_t address)
{
    const struct world *world = node_of(env)->world;
    const sq_node node = node_address_node(address);
    const struct leases *leases = zone_of(env)->leases;
    const struct lease *lease = leases != NULL ? leases_find(leases, address) : NULL;
    if (lease != NULL) {
        return networks_has_address(&world->nodes[lease->node], address) ? lease->node
                                                                         : SQ_NODE_NONE;
    }
    const bool is_default =
        node < world->node_count && node_latest_address(&world->nodes[node]) == address;
    return is_default ? node : SQ_NODE_NONE;
}

bool dns_zone_is_outside(struct sq_env *env, const char *name)
{
    return is_outside_for(zone_of(env), env->self, name);
}

const char *dns_zone_search(struct sq_env *env)
{
    const struct spec_dns *spec = zone_of(env)->spec;
    return spec->services != NULL ? spec->services->nodes[env->self].search : spec->domain;
}

bool dns_zone_is_random(struct sq_env *env, uint32_t address)
{
    return zone_of(env)->has_random && address - DNS_RANDOM_FIRST < DNS_RANDOM_COUNT;
}
