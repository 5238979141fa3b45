/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema and the reader of the key `services`. */
#include "sim/input/build/build_services.h"

#include "sim/base/dns_name.h"
#include "sim/base/node_address.h"
#include "sim/input/language.h"
#include "sim/spec/controller.h"
#include "sim/spec/pod.h"

#include <arpa/inet.h>
#include <string.h>

#define NAME_SERVER 0x7f00000bU /* 127.0.0.11, as in /etc/resolv.conf */

static const struct schema_key delay_keys[] = {
    {.name = "min",
     .type = SCHEMA_DURATION,
     .max = HOUR,
     .description = "Shortest delay. Default: 'max'",
     .example = "100ms"},
    {.name = "max",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .max = HOUR,
     .description = "Longest delay",
     .example = "5s"},
};
const struct schema_object endpoint_delay_object = OBJECT_SHORT("endpointDelay", delay_keys, "max");

static const struct schema_key port_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .description = "Name of the port in SRV records",
     .example = "peer"},
    {.name = "port",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = UINT16_MAX,
     .description = "Port of the cluster address",
     .example = "80"},
    {.name = "protocol",
     .type = SCHEMA_CHOICE,
     .choices = "TCP|UDP",
     .initial = "TCP",
     .description = "Transport protocol",
     .example = "UDP"},
    {.name = "targetPort",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = UINT16_MAX,
     .description = "Port of the pods. Default: 'port'",
     .example = "8080"},
    {.name = "targetPorts",
     .form = SCHEMA_MAP,
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = UINT16_MAX,
     .description = "Port of the pods for each group, in place of 'targetPort'. The pods of other "
                    "groups do not serve this port",
     .example = "{web: 8080}"},
};
static const struct schema_object port_object = OBJECT("servicePort", port_keys);

static const struct schema_key service_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Name of the Service",
     .example = "db"},
    {.name = "namespace",
     .type = SCHEMA_NAME,
     .initial = SPEC_DEFAULT_NAMESPACE,
     .description = "Namespace of the Service and of its pods",
     .example = "shop"},
    {.name = "selector",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "Labels that a pod needs to be an endpoint. Without them, the Service has no "
                    "endpoints",
     .example = "{app: db}"},
    {.name = "ports",
     .form = SCHEMA_LIST,
     .object = &port_object,
     .description = "Ports of the Service",
     .example = "[{port: 80, targetPort: 8080}]"},
    {.name = "address",
     .type = SCHEMA_TEXT,
     .description = "Cluster address. Default: 10.247.0.10 plus the Service's index in the list",
     .example = "10.247.1.1"},
    {.name = "headless",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Whether the name resolves to the endpoints, in place of a cluster address",
     .example = "true"},
    {.name = "publishNotReadyAddresses",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Whether every pod counts as ready while it has an address",
     .example = "true"},
    {.name = "sessionAffinity",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = DAY,
     .description = "Time for which a client's new connections go to the pod of its last one",
     .example = "3h"},
    {.name = "externalName",
     .type = SCHEMA_TEXT,
     .description = "Name for which the Service's name is an alias. Such a Service has neither an "
                    "address nor endpoints",
     .example = "db.shop.svc.cluster.local"},
};
const struct schema_object kubernetes_service_object = OBJECT("kubernetesService", service_keys);

struct reader {
    struct build *build;
    struct spec_services *services;
    struct spec_pod_service *items;
};

/* ----------------------------------------------------------------------------------- endpoints */

static void select_pods(const struct reader *reader, struct view view,
                        struct spec_pod_service *service)
{
    const struct run_spec *spec = reader->build->spec;
    const struct yaml_node *labels = view_node(view, "selector");
    sq_node *pods = arena_alloc_array(reader->build->arena, spec->node_count, sizeof(*pods));
    service->pods = pods;
    for (sq_node node = 0; view_count(view, "selector") > 0 && node < spec->node_count; node++) {
        const struct spec_pod_network *own = &reader->services->nodes[node];
        bool is_selected = own->is_in_pod && own->main == node &&
                           strcmp(own->namespace_name, service->namespace_name) == 0;
        for (uint32_t i = 0; i < labels->count && is_selected; i++) {
            is_selected = spec_has_label(spec_part_with(spec, node), node, labels->keys[i]->text,
                                         labels->items[i]->text);
        }
        if (is_selected) {
            pods[service->pod_count++] = node;
        }
    }
}

static const uint16_t *read_targets(struct build *build, struct view view,
                                    const struct spec_pod_service *service)
{
    uint16_t *targets = arena_alloc_array(build->arena, service->pod_count + 1, sizeof(*targets));
    const struct yaml_node *groups = view_node(view, "targetPorts");
    for (uint32_t i = 0; groups == NULL && i < service->pod_count; i++) {
        targets[i] = (uint16_t)view_number(view, "targetPort", view_number(view, "port", 0));
    }
    if (groups != NULL && view_has(view, "targetPort")) {
        build_complain(build, view, "targetPorts", MISTAKE_CONFLICTING_KEYS,
                       "write either 'targetPort' or 'targetPorts'");
    }
    for (uint32_t k = 0; groups != NULL && k < groups->count; k++) {
        const struct spec_group *part = spec_find_part(build->spec, groups->keys[k]->text);
        if (part == NULL || !spec_is_pod(part)) {
            build_complain(build, view, "targetPorts", MISTAKE_UNKNOWN_GROUP,
                           "'%s' is not the main group of a pod", groups->keys[k]->text);
            continue;
        }
        for (uint32_t i = 0; i < service->pod_count; i++) {
            if (service->pods[i] - part->first < part->count) {
                targets[i] = (uint16_t)view_item_number(view, "targetPorts", k);
            }
        }
    }
    return targets;
}

static void read_ports(struct build *build, struct view view, struct spec_pod_service *service)
{
    const uint32_t count = view_count(view, "ports");
    if (count > SPEC_SERVICE_PORTS_MAX) {
        build_complain(build, view, "ports", MISTAKE_TOO_MANY,
                       "a Service can have at most %d ports", SPEC_SERVICE_PORTS_MAX);
        return;
    }
    struct spec_service_port *ports = arena_alloc_array(build->arena, count + 1, sizeof(*ports));
    service->ports = ports;
    service->port_count = count;
    for (uint32_t i = 0; i < count; i++) {
        const struct view item = view_item(view, "ports", i);
        ports[i] = (struct spec_service_port){
            .name = view_has(item, "name") ? view_text(item, "name") : "",
            .port = (uint16_t)view_number(item, "port", 0),
            .is_udp = view_number(item, "protocol", 0) == 1,
            .targets = read_targets(build, item, service)};
        for (uint32_t k = 0; k < i; k++) {
            if (ports[k].port == ports[i].port && ports[k].is_udp == ports[i].is_udp) {
                build_complain(build, item, "port", MISTAKE_DUPLICATE_NAME,
                               "the Service already has this port: remove one");
            }
        }
    }
}

/* ------------------------------------------------------------------------------------ Services */

static bool is_of_node(const struct run_spec *spec, uint32_t address)
{
    bool is_used = node_address_generation(address) < NODE_ADDRESS_GENERATIONS &&
                   node_address_node(address) < spec->node_count;
    for (sq_node node = 0; spec->dns->topology != NULL && node < spec->node_count; node++) {
        const struct spec_host_names *host = &spec->dns->topology->hosts[node];
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            is_used |= host->attachments[i].address == address;
        }
    }
    return is_used;
}

static uint32_t read_address(struct build *build, struct view view, uint32_t otherwise)
{
    struct in_addr parsed = {htonl(otherwise)};
    const bool is_valid =
        !view_has(view, "address") || inet_pton(AF_INET, view_text(view, "address"), &parsed) == 1;
    const uint32_t address = ntohl(parsed.s_addr);
    const uint32_t first = address >> IN_CLASSA_NSHIFT;
    if (!is_valid || first == 0 || first == IN_LOOPBACKNET || address >= INADDR_UNSPEC_GROUP ||
        is_of_node(build->spec, address)) {
        build_complain(build, view, "address", MISTAKE_INVALID_VALUE,
                       "a Service needs a unicast IPv4 address that no node can get: write one in "
                       "10.247.0.0/16");
    }
    return address;
}

static void check_kind(struct build *build, struct view view,
                       const struct spec_pod_service *service)
{
    static const char *const keys[] = {"address", "sessionAffinity", "selector"};
    const uint32_t count = service->external_name != NULL ? 3 : service->address == 0 ? 2 : 0;
    for (uint32_t i = 0; i < count; i++) {
        if (view_has(view, keys[i])) {
            build_complain(build, view, keys[i], MISTAKE_CONFLICTING_KEYS,
                           "'%s' has no effect with '%s': remove one", keys[i],
                           service->external_name != NULL ? "externalName" : "headless");
        }
    }
    if (service->external_name != NULL && !dns_name_is_valid(service->external_name)) {
        build_complain(build, view, "externalName", MISTAKE_INVALID_NAME, "'%s' is not a DNS name",
                       view_text(view, "externalName"));
    }
    if (service->address != 0 && view_count(view, "ports") == 0) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "the Service has no port: write 'ports', or 'headless: true'");
    }
}

static struct spec_pod_service named(const struct reader *reader, const char *name,
                                     const char *space)
{
    return (struct spec_pod_service){.name = name,
                                     .namespace_name = space,
                                     .domain = arena_printf(reader->build->arena, "%s.%s.svc.%s",
                                                            name, space, reader->services->domain)};
}

static void read_service(const struct reader *reader, uint32_t index)
{
    struct build *build = reader->build;
    const struct view view = view_item(build->root, "services", index);
    struct spec_pod_service *service = &reader->items[index];
    const char *name = pod_networks_check_label(build, view, "name", view_text(view, "name"));
    *service =
        named(reader, name,
              pod_networks_check_label(build, view, "namespace", view_text(view, "namespace")));
    service->publishes_unready = view_number(view, "publishNotReadyAddresses", 0) == 1;
    service->affinity_ns = view_number(view, "sessionAffinity", 0);
    if (view_has(view, "externalName")) {
        char *target = arena_strdup(build->arena, view_text(view, "externalName"));
        dns_name_normalize(target);
        service->external_name = target;
    } else if (view_number(view, "headless", 0) == 0) {
        service->address = read_address(build, view, spec_service_address(index));
    }
    check_kind(build, view, service);
    select_pods(reader, view, service);
    read_ports(build, view, service);
}

/* The Services that every cluster has. */
static void add_built_in(const struct reader *reader, struct spec_pod_service items[2])
{
    static const struct spec_service_port https = {.name = "https", .port = SPEC_API_SERVER_PORT};
    items[0] = named(reader, "kubernetes", SPEC_DEFAULT_NAMESPACE);
    items[0].address = SPEC_API_SERVER;
    items[0].ports = &https;
    items[0].port_count = 1;
    items[1] = named(reader, "kube-dns", "kube-system");
    items[1].address = NAME_SERVER;
}

static void check_unique(const struct reader *reader, uint32_t index)
{
    const struct spec_pod_service *service = &reader->items[index];
    const struct view view = view_item(reader->build->root, "services", index);
    for (uint32_t i = index + 1; i < reader->services->count; i++) {
        const struct spec_pod_service *other = &reader->items[i];
        if (strcmp(other->domain, service->domain) == 0) {
            build_complain(reader->build, view, "name", MISTAKE_DUPLICATE_NAME,
                           "the namespace '%s' has another Service '%s'", other->namespace_name,
                           other->name);
        } else if (service->address != 0 && service->address == other->address) {
            build_complain(reader->build, view, "address", MISTAKE_DUPLICATE_NAME,
                           "the Service '%s' has the same address: choose another one",
                           other->name);
        }
    }
}

static void read_delay(struct build *build, struct spec_services *services)
{
    const struct view view = view_at(view_at(build->root, "network"), "endpointDelay");
    services->delay_ns_max = view_number(view, "max", SPEC_ENDPOINT_DELAY_NS_MAX);
    services->delay_ns_min = view_number(
        view, "min", view.node != NULL ? services->delay_ns_max : SPEC_ENDPOINT_DELAY_NS_MIN);
    if (services->delay_ns_min > services->delay_ns_max) {
        build_complain(build, view, "min", MISTAKE_REVERSED_RANGE, "'min' must not exceed 'max'");
    }
    if (view.node != NULL && view_count(build->root, "services") == 0) {
        build_complain(build, view, NULL, MISTAKE_MISSING_PREREQUISITE,
                       "the scenario has no Service: remove 'endpointDelay', or write 'services'");
    }
}

void build_services(struct build *build)
{
    struct run_spec *spec = build->spec;
    const uint32_t count = view_count(build->root, "services");
    if (count > SPEC_SERVICES_MAX) {
        build_complain(build, build->root, "services", MISTAKE_TOO_MANY,
                       "a scenario can have at most %d Services", SPEC_SERVICES_MAX);
    } else if (count > 0 && build->diag->count == 0 && !spec_has_pods(spec)) {
        build_complain(build, build->root, "services", MISTAKE_MISSING_PREREQUISITE,
                       "Services select pods: give a group the option 'pod'");
    }
    if (build->diag->count > 0) {
        return;
    }
    struct spec_dns *dns = arena_memdup(
        build->arena, spec->dns != NULL ? spec->dns : spec_dns_defaults(), sizeof(*dns));
    struct spec_services *services = arena_alloc(build->arena, sizeof(*services));
    const struct reader reader = {
        build, services, arena_alloc_array(build->arena, count + 2, sizeof(*reader.items))};
    services->domain = dns->domain[0] != '\0' ? dns->domain : SPEC_CLUSTER_DOMAIN;
    services->items = reader.items;
    services->count = count + 2;
    dns->services = services;
    services->nodes = pod_networks_read(build, dns);
    read_delay(build, services);
    add_built_in(&reader, &reader.items[count]);
    for (uint32_t i = 0; i < count; i++) {
        read_service(&reader, i);
    }
    for (uint32_t i = 0; i < count; i++) {
        check_unique(&reader, i);
    }
    services->loads = load_services_read(build, services);
    if (spec_has_pods(spec)) {
        spec->dns = dns;
    }
}
