/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the Service through which each load reaches its target. */
#include "sim/input/build/build_services.h"
#include "sim/input/language.h"
#include "sim/spec/fault_ports.h"
#include "sim/spec/pod.h"

#include <string.h>

struct search {
    struct build *build;
    const struct spec_services *services;
    const struct spec_group *target;
    sq_node *nodes;     /* the result of `reach` */
    bool allows_others; /* a cluster address may also lead to pods outside the target */
};

/* The number of the target's nodes to which the port leads. 0: the load cannot use it. */
static uint32_t reach(const struct search *search, const struct spec_pod_service *service,
                      const struct spec_service_port *port)
{
    const struct spec_group *target = search->target;
    uint32_t count = 0;
    for (uint32_t i = 0; i < service->pod_count && !port->is_udp; i++) {
        sq_node node = target->first;
        while (node < target->first + target->count &&
               search->services->nodes[node].main != service->pods[i]) {
            node++;
        }
        const bool is_other = node == target->first + target->count;
        const bool is_usable =
            is_other ? search->allows_others && service->address != 0
                     : spec_client_port(spec_part_of(target, node)) == port->targets[i];
        if (port->targets[i] != 0 && !is_usable) {
            return 0;
        }
        ASSERT(search->nodes != NULL);
        search->nodes[i] = is_other ? SQ_NODE_NONE : node;
        count += port->targets[i] != 0 && !is_other;
    }
    return count;
}

/* False: no port of the Service leads to at least `count_min` nodes of the target. */
static bool use(const struct search *search, const struct spec_pod_service *service,
                uint32_t count_min, struct spec_load_service *result)
{
    for (uint32_t i = 0; i < service->port_count; i++) {
        if (reach(search, service, &service->ports[i]) >= count_min) {
            *result = (struct spec_load_service){service, &service->ports[i], search->nodes};
            return true;
        }
    }
    return false;
}

/* Clients prefer a cluster address. A Service that ignores readiness is meant for peers. */
static void use_default(struct search search, struct spec_load_service *result)
{
    enum { RANKS = 4 };
    for (uint32_t rank = 0; rank < 2 * RANKS; rank++) {
        search.allows_others = rank >= RANKS;
        for (uint32_t i = 0; i < search.services->count; i++) {
            const struct spec_pod_service *service = &search.services->items[i];
            if (2U * service->publishes_unready + (service->address == 0) == rank % RANKS &&
                use(&search, service, search.target->count, result)) {
                return;
            }
        }
    }
}

static void use_named(const struct search *search, struct view view,
                      struct spec_load_service *result)
{
    const char *name = view_text(view, "service");
    const char *space = search->services->nodes[search->target->first].namespace_name;
    const char *domain =
        strchr(name, '.') != NULL
            ? arena_printf(search->build->arena, "%s.svc.%s", name, search->services->domain)
            : arena_printf(search->build->arena, "%s.%s.svc.%s", name, space,
                           search->services->domain);
    for (uint32_t i = 0; i < search->services->count; i++) {
        const struct spec_pod_service *service = &search->services->items[i];
        if (strcmp(service->domain, domain) != 0) {
            continue;
        }
        if (!use(search, service, 1, result)) {
            build_complain(search->build, view, "service", MISTAKE_INVALID_TARGET,
                           "no port of the Service '%s' leads only to port %u of the group '%s': "
                           "correct 'target', or the group's option 'port'",
                           name, spec_client_port(search->target), search->target->name);
        }
        return;
    }
    build_complain(search->build, view, "service", MISTAKE_UNKNOWN_SERVICE,
                   "'services' has no Service %s", domain);
}

/* `pod` is an index into the Service's pods. */
static bool leads_to(const struct spec_pod_service *service, uint32_t pod, uint32_t port)
{
    bool is_found = false;
    for (uint32_t i = 0; i < service->port_count; i++) {
        is_found |= !service->ports[i].is_udp && service->ports[i].targets[pod] == port;
    }
    return is_found;
}

/* The Service that clients would use in vain, if the target has no usable one. NULL: none is. */
static const struct spec_pod_service *find_broken(const struct search *search)
{
    const struct spec_group *target = search->target;
    const struct spec_pod_service *elsewhere = NULL; /* it leads to other ports of the target */
    const struct spec_pod_service *empty = NULL;
    bool is_selected = false;
    for (uint32_t i = 0; i < view_count(search->build->root, "services"); i++) {
        const struct spec_pod_service *service = &search->services->items[i];
        if (service->pod_count == 0 && service->external_name == NULL &&
            view_has(view_item(search->build->root, "services", i), "selector")) {
            empty = service;
        }
        for (uint32_t k = 0; k < service->pod_count; k++) {
            for (sq_node node = target->first; node < target->first + target->count; node++) {
                if (search->services->nodes[node].main != service->pods[k]) {
                    continue;
                }
                if (leads_to(service, k, spec_client_port(spec_part_of(target, node)))) {
                    return NULL;
                }
                is_selected = true;
                elsewhere = service->address != 0 ? service : elsewhere;
            }
        }
    }
    return is_selected ? elsewhere : empty;
}

static void report_bypass(const struct search *search, struct view view)
{
    const struct spec_pod_service *broken = find_broken(search);
    if (broken != NULL) {
        build_complain(search->build, view, "target", MISTAKE_INVALID_TARGET,
                       "no Service leads to port %u of '%s', and the Service '%s' %s: correct it, "
                       "or write 'service: none' to connect to the pods directly",
                       spec_client_port(search->target), search->target->name, broken->name,
                       broken->pod_count == 0 ? "selects no pod" : "leads only to other ports");
        return;
    }
    build_report(search->build, view, "target", diag_warn, MISTAKE_UNKNOWN_SERVICE,
                 "the load connects directly to the pods of '%s', ready or not, because no "
                 "Service leads to port %u of exactly these pods: name a Service in 'service', "
                 "or write 'service: none'",
                 search->target->name, spec_client_port(search->target));
}

static void read_load(const struct search *search, struct view view,
                      const struct spec_client *client, struct spec_load_service *result)
{
    struct build *build = search->build;
    const char *name = view_text(view, "service");
    if (!spec_is_container(search->target) || spec_client_port(search->target) == 0 ||
        client->copies > 0) {
        if (name != NULL) {
            build_complain(build, view, "service", MISTAKE_INAPPLICABLE_KEY,
                           "'service' needs a target whose nodes are pods, with the protocol http, "
                           "redis, postgres or etcd");
        }
        return;
    }
    if (name == NULL) {
        use_default(*search, result);
    } else if (strcmp(name, "none") != 0) {
        use_named(search, view, result);
    }
    if (name == NULL && result->service == NULL) {
        report_bypass(search, view);
    }
    if (result->service != NULL &&
        (client->route != SPEC_ROUTE_LEADER || client->outlier.is_enabled)) {
        build_report(
            build, view, "client", diag_warn, MISTAKE_IGNORED_KEY,
            "'route' and 'outlierDetection' have no effect, because the Service '%s' picks "
            "the pods: remove them, or write 'service: none'",
            result->service->name);
    }
}

const struct spec_load_service *load_services_read(struct build *build,
                                                   const struct spec_services *services)
{
    const struct run_spec *spec = build->spec;
    struct spec_load_service *loads =
        arena_alloc_array(build->arena, spec->load_count + 1, sizeof(*loads));
    struct search search = {.build = build, .services = services, .allows_others = true};
    for (uint32_t i = 0; i < spec->load_count && build->diag->count == 0; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        const struct view view = i < view_count(build->root, "load")
                                     ? view_item(build->root, "load", i)
                                     : view_of(&load_object, NULL);
        search.target = &spec->groups[client->target_group];
        if (spec_is_container(search.target)) {
            search.nodes = arena_alloc_array(build->arena, spec->node_count, sizeof(sq_node));
        }
        read_load(&search, view, client, &loads[i]);
    }
    return loads;
}
