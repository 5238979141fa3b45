/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Below the cluster domain, a name has one of these forms (CoreDNS's plugin/kubernetes/parse.go):
 *
 *     [_PORT._PROTOCOL. | ENDPOINT.]SERVICE.NAMESPACE.svc
 *     A-B-C-D.NAMESPACE.pod */
#include "sim/host/pod/service_names.h"

#include "sim/base/dns_name.h"
#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program_options.h"
#include "sim/spec/controller.h"

#include <arpa/inet.h>
#include <stdio.h>

struct search {
    const struct world *world;
    const struct spec_pod_service *service;
    const char *endpoint; /* NULL: all */
    const char *port;     /* as in _PORT._PROTOCOL; NULL: all */
    bool is_srv;
    int64_t time_ns;
    struct dns_answer *answer;
};

uint32_t service_names_record_count_max(const struct spec_services *services)
{
    uint32_t count = services->count;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct spec_pod_service *service = &services->items[i];
        count = max_u32(count, (service->pod_count + 1) * (service->port_count + 1));
    }
    return count;
}

/* --------------------------------------------------------------------------------------- names */

/* Copies the labels that precede `domain`, which may be none. False: the name is not in it. */
static bool split(const char *name, const char *domain, char prefix[DNS_NAME_MAX + 1])
{
    const bool is_same = strcmp(name, domain) == 0;
    const size_t length = is_same ? 0 : dns_name_host_length(name, domain, strlen(domain));
    if (length == strlen(name) || length > DNS_NAME_MAX) {
        return false;
    }
    (void)snprintf(prefix, DNS_NAME_MAX + 1, "%.*s", (int)length, name);
    return true;
}

/* The Service of a name that has at most two more labels, or NULL. */
static const struct spec_pod_service *find_service(const struct spec_services *services,
                                                   const char *name, char prefix[DNS_NAME_MAX + 1])
{
    for (uint32_t i = 0; i < services->count; i++) {
        if (split(name, services->items[i].domain, prefix) &&
            strchr(prefix, '.') == strrchr(prefix, '.')) {
            return &services->items[i];
        }
    }
    return NULL;
}

/* The address in a name of the second form; 0: it has another form. */
static uint32_t find_pod_address(const struct spec_services *services, const char *name)
{
    char prefix[DNS_NAME_MAX + 1];
    struct in_addr address;
    char *space = split(name, services->domain, prefix) ? strchr(prefix, '.') : NULL;
    const char *kind = space != NULL ? strchr(space + 1, '.') : NULL;
    if (kind == NULL || strcmp(kind, ".pod") != 0) {
        return 0;
    }
    *space = '\0';
    for (char *dash = strchr(prefix, '-'); dash != NULL; dash = strchr(dash, '-')) {
        *dash = '.';
    }
    return inet_pton(AF_INET, prefix, &address) == 1 ? ntohl(address.s_addr) : 0;
}

/* True for the cluster domain, and for the names between it and its Services. */
static bool is_parent(const struct spec_services *services, const char *name)
{
    char prefix[DNS_NAME_MAX + 1];
    bool has_child = false;
    for (uint32_t i = 0; i < services->count && !has_child; i++) {
        has_child = split(services->items[i].domain, name, prefix) && prefix[0] != '\0';
    }
    return has_child && split(name, services->domain, prefix);
}

static bool exists(const struct spec_services *services, const char *name)
{
    char prefix[DNS_NAME_MAX + 1];
    return find_service(services, name, prefix) != NULL || find_pod_address(services, name) != 0;
}

bool service_names_has(const struct spec_services *services, sq_node asker, const char *name)
{
    bool is_found = exists(services, name);
    for (const char *domain = services->nodes[asker].search; *domain != '\0' && !is_found;) {
        char full[NS_MAXDNAME];
        const size_t length = strcspn(domain, " ");
        (void)snprintf(full, sizeof(full), "%s.%.*s", name, (int)length, domain);
        is_found = exists(services, full);
        domain += length + (domain[length] == ' ');
    }
    return is_found;
}

/* ------------------------------------------------------------------------------------- answers */

static bool is_asked(const struct search *search, const struct spec_service_port *port)
{
    char labels[DNS_NAME_MAX + 1];
    (void)snprintf(labels, sizeof(labels), "_%s._%s", port->name, port->is_udp ? "udp" : "tcp");
    return search->port == NULL || strcmp(labels, search->port) == 0;
}

/* Adds an SRV record for each port that the query names, or else one record. `index` is that of a
 * pod, or UINT32_MAX for the cluster address. */
static void add_records(const struct search *search, struct dns_record record, uint32_t index)
{
    const struct spec_pod_service *service = search->service;
    struct dns_answer *answer = search->answer;
    bool is_found = search->port == NULL; /* also if the pod has none of the ports */
    for (uint32_t i = 0; i < service->port_count; i++) {
        const struct spec_service_port *port = &service->ports[i];
        record.port = index == UINT32_MAX ? port->port : port->targets[index];
        if (record.port != 0 && is_asked(search, port)) {
            is_found = true;
            if (search->is_srv) {
                answer->records[answer->count++] = record;
            }
        }
    }
    if (is_found && !search->is_srv) {
        answer->records[answer->count++] = record;
    }
    answer->rcode = is_found ? ns_r_noerror : answer->rcode;
}

/* An endpoint has a host name only if its pod sets one, as a StatefulSet's pods do, and only in
 * the Service that is the pod's subdomain. */
static bool has_host_name(const struct search *search, sq_node node)
{
    const struct spec_pod_network *own = &spec_services_of(search->world->spec)->nodes[node];
    return strcmp(own->subdomain, search->service->name) == 0 &&
           (own->hostname != NULL ||
            spec_controller_of(search->world->nodes[node].group).kind == SPEC_STATEFUL_SET);
}

/* `address` selects one endpoint, unless it is 0. */
static void add_endpoints(const struct search *search, uint32_t address)
{
    const struct spec_pod_service *service = search->service;
    for (uint32_t i = 0; i < service->pod_count; i++) {
        const sq_node node = service->pods[i];
        const struct endpoint_state *state = endpoints_state(search->world, node, search->time_ns);
        const char *name = has_host_name(search, node) ? state->hostname : state->dashed_address;
        if (endpoints_is_published(service, state) && (address == 0 || address == state->address) &&
            (search->endpoint == NULL || strcmp(search->endpoint, name) == 0)) {
            const struct dns_record record = {
                .node = node, .address = state->address, .name = name, .service = service->domain};
            add_records(search, record, i);
        }
    }
}

static struct dns_record record_of(const struct spec_pod_service *service)
{
    return (struct dns_record){
        .node = SQ_NODE_NONE, .address = service->address, .service = service->domain};
}

static bool answer_reverse(struct search search, uint32_t address)
{
    const struct spec_services *services = spec_services_of(search.world->spec);
    for (uint32_t i = 0; i < services->count && address != 0; i++) {
        search.service = &services->items[i];
        if (search.service->address == address) {
            add_records(&search, record_of(search.service), UINT32_MAX);
        }
        add_endpoints(&search, address);
    }
    return search.answer->count > 0;
}

bool service_names_answer(const struct world *world, const struct dns_question *question,
                          int64_t time_ns, struct dns_answer *answer)
{
    const struct spec_services *services = spec_services_of(world->spec);
    struct search search = {.world = world, .time_ns = time_ns, .answer = answer};
    char prefix[DNS_NAME_MAX + 1];
    answer->rcode = ns_r_nxdomain;
    if (question->is_reverse) {
        return question->type == ns_t_ptr && answer_reverse(search, question->address);
    }
    const uint32_t address = find_pod_address(services, question->name);
    search.service = find_service(services, question->name, prefix);
    search.is_srv = question->type == ns_t_srv;
    if (search.service == NULL) {
        answer->records[0] = (struct dns_record){.node = SQ_NODE_NONE, .address = address};
        answer->count = address != 0 && question->type == ns_t_a;
        answer->rcode = ns_r_noerror;
        return address != 0 || is_parent(services, question->name);
    }
    search.port = strchr(prefix, '.') != NULL ? prefix : NULL;
    search.endpoint = search.port == NULL && prefix[0] != '\0' ? prefix : NULL;
    if (search.service->external_name != NULL) {
        answer->alias = prefix[0] == '\0' ? search.service->external_name : NULL;
    } else if (search.service->address == 0 || search.endpoint != NULL) {
        add_endpoints(&search, 0);
    } else {
        add_records(&search, record_of(search.service), UINT32_MAX);
    }
    answer->count = search.is_srv || question->type == ns_t_a ? answer->count : 0;
    return true;
}

/* --------------------------------------------------------------------------------------- files */

/* As managedHostsFileContent in the kubelet's kubelet_pods.go. */
void service_names_write_hosts(struct sq_env *env, struct text *file)
{
    const struct node *node = node_of(env);
    if (!pod_has(node)) {
        return;
    }
    const struct spec_services *services = spec_services_of(node->world->spec);
    const struct spec_pod_network *own = &services->nodes[node->index];
    const struct spec_entries aliases = program_pod_options(env)->extra_hosts;
    const char *name = networks_pod_host_name(node);
    char address[INET_ADDRSTRLEN];
    inet_ntop(AF_INET, &(struct in_addr){htonl(networks_address(node))}, address, sizeof(address));
    text_printf(file,
                "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n"
                "::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\n"
                "fe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n%s\t",
                address);
    if (own->subdomain[0] != '\0') {
        text_printf(file, "%s.%s.%s.svc.%s\t", name, own->subdomain, own->namespace_name,
                    services->domain);
    }
    text_printf(file, "%s\n%s", name,
                aliases.count > 0 ? "\n# Entries added by HostAliases.\n" : "");
    for (uint32_t i = 0; i < aliases.count; i++) {
        text_printf(file, "%s\t%s\n",
                    networks_extra_address(program_expand(env, aliases.items[i].text)),
                    program_expand(env, aliases.items[i].name));
    }
}

void service_names_write_resolver(struct sq_env *env, struct text *file)
{
    const struct spec_services *services = spec_services_of(node_of(env)->world->spec);
    if (services == NULL) {
        return;
    }
    const struct spec_pod_network *own = &services->nodes[env->self];
    if (own->search[0] != '\0') {
        text_printf(file, "search %s\n", own->search);
    }
    text_add(file, "nameserver 127.0.0.11\n");
    if (own->options[0] != '\0') {
        text_printf(file, "options %s\n", own->options);
    }
}
