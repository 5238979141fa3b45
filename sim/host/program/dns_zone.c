/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Times in this file count from the start of the startup phase, so that they never go back. */
#include "sim/host/program/dns_zone.h"

#include "sim/base/base.h"
#include "sim/base/dns_name.h"
#include "sim/base/node_address.h"
#include "sim/fault/dns.h"
#include "sim/host/program/networks.h"
#include "sim/host/node.h"
#include "sim/spec/cluster.h"
#include "sim/spec/dns.h"
#include "sim/spec/program.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* The state of a node from `since_ns` on. */
struct state {
    const struct state *earlier; /* NULL: it applies from the start */
    int64_t since_ns;
    uint32_t address;
    enum sq_role role;
    bool is_down;
    bool is_member;
};

struct dns_zone {
    struct world *world;
    const struct spec_dns *spec;
    const struct state **latest; /* by node; NULL: it runs no program */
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
            zone->records = arena_alloc_array(arena, spec->node_count, sizeof(*zone->records));
            zone->rewound = arena_alloc_array(arena, spec->node_count, sizeof(*zone->rewound));
        }
        for (sq_node node = group->first; node < group->first + group->count; node++) {
            const bool is_member = node - group->first < group->count - group->spare_count;
            const bool is_delayed = spec_program_of(spec_part_of(group, node))->after.count > 0;
            const struct state first = {.since_ns = INT64_MIN,
                                        .address = node_address(node, 0),
                                        .is_down = !is_member || is_delayed,
                                        .is_member = is_member};
            zone->latest[node] = arena_memdup(arena, &first, sizeof(first));
        }
    }
    return zone;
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
                               .address = node_latest_address(own),
                               .role = own->role,
                               .is_down = own->state == NODE_DOWN,
                               .is_member = node_is_member(own)};
    if (next.address != last->address || next.role != last->role || next.is_down != last->is_down ||
        next.is_member != last->is_member) {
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

static sq_node find_node(const struct dns_zone *zone, const char *host)
{
    for (sq_node node = 0; node < zone->world->node_count; node++) {
        const char *name = zone->world->nodes[node].env.name;
        if (zone->latest[node] != NULL &&
            (zone->spec->topology != NULL ? networks_with_name(zone->spec, node, host) != 0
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

/* Adds the node's address on the first of these networks that it shares with the asker. */
static void add_on_networks(const struct search *search, sq_node node, uint64_t networks)
{
    const struct spec_dns *spec = search->zone->spec;
    const struct state *state = state_at(search, node);
    struct dns_record record = {node, state->address, NULL};
    bool is_removed = spec->removes_down_nodes;
    if (spec->topology != NULL) {
        const struct spec_attachment *shared = networks_shared(spec, search->asker, node, networks);
        if (shared == NULL) {
            return;
        }
        record.address = shared->address != 0 ? shared->address : record.address;
        if (spec->topology->hosts[node].is_container) {
            record.network = spec->topology->networks[shared->network].name;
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

/* As in Docker, the answer comes from the asker's first network on which the name has a node. */
static void add_named(const struct search *search, const char *host)
{
    const struct spec_dns *spec = search->zone->spec;
    const struct spec_host_names *asker = &spec->topology->hosts[search->asker];
    for (uint32_t i = 0; i < asker->attachment_count && search->answer->count == 0; i++) {
        for (sq_node node = 0; node < search->zone->world->node_count; node++) {
            const uint64_t networks =
                networks_with_name(spec, node, host) & UINT64_C(1) << asker->attachments[i].network;
            if (networks != 0) {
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

static void add_owner(const struct search *search, uint32_t address)
{
    const sq_node node = node_address_node(address);
    uint32_t network = 0;
    const sq_node owner = networks_find_assigned(search->zone->world->spec, address, &network);
    if (address == INADDR_LOOPBACK) {
        add_record(search, (struct dns_record){SQ_NODE_NONE, address, NULL});
    } else if (owner != SQ_NODE_NONE) {
        add_on_networks(search, owner, UINT64_C(1) << network);
    } else if (node < search->zone->world->node_count && search->zone->latest[node] != NULL &&
               state_at(search, node)->address == address) {
        add_node(search, node);
    }
}

/* A name without nodes does not exist, like a headless service without endpoints. */
static struct dns_answer resolve(const struct dns_zone *zone, const struct dns_question *question,
                                 int64_t time_ns, struct dns_record *records)
{
    struct dns_answer answer = {.ttl_s = zone->spec->ttl_s, .records = records};
    const struct search search = {zone, question->asker, time_ns - zone->spec->delay_ns, &answer};
    char host[DNS_NAME_MAX + 1];
    const bool fits = shorten(zone, question->name, host);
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
        add_record(&search, (struct dns_record){SQ_NODE_NONE, INADDR_LOOPBACK, NULL});
        has_ipv6 = true;
    } else {
        answer.is_outside = is_outside(zone, question->name);
    }
    const uint16_t type = question->type;
    const bool has_type = question->is_reverse
                              ? type == ns_t_ptr
                              : type == ns_t_a || (type == ns_t_aaaa && has_ipv6) ||
                                    (type == ns_t_srv && answer.port != 0);
    answer.rcode = answer.count > 0 || host[0] == '\0' ? ns_r_noerror : ns_r_nxdomain;
    answer.count = has_type ? answer.count : 0;
    return answer;
}

bool dns_zone_rewind(struct dns_zone *zone, const struct dns_question *question, int64_t time_ns,
                     struct dns_answer *answer)
{
    const struct dns_answer old =
        resolve(zone, question, zone->world->startup_ns + time_ns - 1, zone->rewound);
    const size_t size = old.count * sizeof(*old.records);
    const bool differs = old.rcode != answer->rcode || old.count != answer->count ||
                         memcmp(old.records, answer->records, size) != 0;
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

struct dns_answer dns_zone_ask(struct sq_env *env, const struct dns_question *question)
{
    struct dns_zone *zone = zone_of(env);
    struct dns_answer answer = resolve(zone, question, zone_now(zone), zone->records);
    fault_change_answer(zone->world->faults, env->self, question, &answer);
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
    return strcmp(host, "localhost") == 0 ? env->self : find_node(zone, host);
}

sq_node dns_zone_find_address(struct sq_env *env, uint32_t address)
{
    const struct world *world = node_of(env)->world;
    const sq_node node = node_address_node(address);
    const sq_node owner = networks_find_assigned(world->spec, address, &(uint32_t){0});
    const bool is_default =
        node < world->node_count && node_latest_address(&world->nodes[node]) == address;
    return owner == SQ_NODE_NONE && is_default ? node : owner;
}

bool dns_zone_is_outside(struct sq_env *env, const char *name)
{
    return is_outside(zone_of(env), name);
}

bool dns_zone_is_random(struct sq_env *env, uint32_t address)
{
    return zone_of(env)->has_random && address - DNS_RANDOM_FIRST < DNS_RANDOM_COUNT;
}
