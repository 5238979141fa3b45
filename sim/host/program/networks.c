/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Searches are linear, because they happen once per boot or DNS query. */
#include "sim/host/program/networks.h"

#include "sim/base/dns_name.h"
#include "sim/host/node.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/leases.h"
#include "sim/spec/dns.h"

#include <string.h>

#define HOST_NAME_MAX_OF_POD 63

static const struct spec_topology *topology_of(const struct run_spec *spec)
{
    return spec->dns != NULL ? spec->dns->topology : NULL;
}

static const struct spec_attachment *find_attachment(const struct spec_host_names *host,
                                                     uint32_t network)
{
    for (uint32_t i = 0; i < host->attachment_count; i++) {
        if (host->attachments[i].network == network) {
            return &host->attachments[i];
        }
    }
    return NULL;
}

/* NULL: the system has no containers. */
static const struct spec_host_names *host_of(const struct node *node)
{
    const struct spec_topology *topology = topology_of(node->world->spec);
    return topology != NULL ? &topology->hosts[node->index] : NULL;
}

static struct leases *leases_of(const struct node *node)
{
    return dns_zone_leases(node->world->dns);
}

/* ------------------------------------------------------------------------------- for the model */

static struct networks_interface describe(const struct node *caller, struct lease lease)
{
    const struct spec_host_names *host = host_of(caller);
    const struct spec_attachment *own = find_attachment(host, lease.network);
    const uint32_t *addresses = leases_addresses(leases_of(caller), caller->index);
    return (struct networks_interface){
        .address = lease.address,
        .prefix_bits = topology_of(caller->world->spec)->networks[lease.network].prefix_bits,
        .source = own != NULL ? addresses[own - host->attachments] : 0,
        .node = lease.node,
        .is_shared = own != NULL};
}

bool networks_interface(struct sq_env *env, sq_node node, uint32_t index,
                        struct networks_interface *interface)
{
    const struct node *caller = node_of(env);
    const struct spec_topology *topology = topology_of(caller->world->spec);
    if (topology == NULL || index >= topology->hosts[node].attachment_count) {
        return false;
    }
    *interface =
        describe(caller, (struct lease){.address = leases_addresses(leases_of(caller), node)[index],
                                        .network = topology->hosts[node].attachments[index].network,
                                        .node = node});
    return true;
}

bool networks_assigned(struct sq_env *env, uint32_t index, struct networks_interface *interface)
{
    const struct leases *leases = leases_of(node_of(env));
    const struct lease *lease = leases != NULL ? leases_at(leases, index) : NULL;
    if (lease != NULL) {
        *interface = describe(node_of(env), *lease);
    }
    return lease != NULL;
}

bool networks_published(struct sq_env *env, uint32_t index, struct networks_port *port)
{
    const struct spec_topology *topology = topology_of(node_of(env)->world->spec);
    if (topology == NULL || index >= topology->published_count) {
        return false;
    }
    const struct spec_published *published = &topology->published[index];
    *port = (struct networks_port){published->node, published->host_port, published->port};
    return true;
}

bool networks_is_container(struct sq_env *env)
{
    const struct spec_host_names *host = host_of(node_of(env));
    return host != NULL && host->is_container;
}

bool networks_is_running(struct sq_env *env, sq_node node)
{
    return node_of(env)->world->nodes[node].state != NODE_DOWN;
}

struct sq_env *networks_container(struct sq_env *env, sq_node node, uint32_t index)
{
    const struct node *other = &node_of(env)->world->nodes[node];
    return index < pod_container_count(other) ? &pod_container(other, index)->env : NULL;
}

bool networks_is_same_pod(struct sq_env *env, sq_node node)
{
    return pod_main(node_of(env)) == pod_main(&node_of(env)->world->nodes[node]);
}

uint32_t networks_pod_address(struct sq_env *env, sq_node node)
{
    const struct node *other = &node_of(env)->world->nodes[node];
    return pod_has(other) ? networks_address(other) : 0;
}

/* As truncatePodHostnameIfNeeded in the kubelet's kubelet_pods.go. */
const char *networks_pod_host_name(const struct node *node)
{
    const char *own = spec_services_of(node->world->spec)->nodes[node->index].hostname;
    const char *name = own != NULL ? own : controller_pod_name(node);
    size_t length = strnlen(name, HOST_NAME_MAX_OF_POD);
    while (length > 1 && name[length] != '\0' && strchr("-.", name[length - 1]) != NULL) {
        length--;
    }
    return arena_strndup(&node->world->arena, name, length);
}

const char *networks_host_name(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct spec_host_names *host = host_of(node);
    char id[LEASES_ID_SIZE];
    if (pod_has(node)) {
        return networks_pod_host_name(node);
    }
    if (host == NULL || host->container_name == NULL) {
        return env->name;
    }
    leases_id(node, leases_generation(leases_of(node), node->index), id);
    return arena_strdup(&node->world->arena, id);
}

const char *networks_extra_address(const char *text)
{
    return strcmp(text, SPEC_GATEWAY_NAME) == 0 ? SPEC_GATEWAY_TEXT : text;
}

/* ---------------------------------------------------------------------------------- life cycle */

void networks_on_sandbox(struct node *main, bool is_first)
{
    main->address_generation += is_first ? 0 : 1;
    for (uint32_t i = 0; i < pod_container_count(main) && !is_first; i++) {
        struct node *container = pod_container(main, i);
        container->kernel.memory = NULL;
        arp_forget(container);
        net_hang_up(main->world->net, container->index, false);
    }
    endpoints_on_sandbox(main);
}

/* True if the node's network namespace lasts only while it runs. That of a pod outlives its
 * containers. */
static bool owns_namespace(const struct node *node)
{
    return host_of(node) != NULL && host_of(node)->has_image && !pod_has(node);
}

/* A new network namespace has no ports in TIME_WAIT. */
bool networks_on_start(struct node *node)
{
    const struct spec_host_names *host = host_of(node);
    if (owns_namespace(node)) {
        node->kernel.memory = NULL;
    }
    return host != NULL && leases_start(leases_of(node), node);
}

/* A killed container sends its FINs once, and its namespace is gone before a retransmission. */
void networks_on_stop(struct node *node, bool is_killed)
{
    if (net_is_stopped(node->world->net)) { /* the run is over, and its spec may be gone */
        return;
    }
    const struct spec_host_names *host = host_of(node);
    if (host != NULL) {
        leases_stop(leases_of(node), node->index);
    }
    if (owns_namespace(node)) {
        arp_forget(node);
    }
    if (owns_namespace(node) && is_killed) {
        net_hang_up(node->world->net, node->index, false);
    }
}

void networks_recreate(struct node *node)
{
    if (host_of(node) != NULL) {
        leases_recreate(leases_of(node), node->index);
    }
}

/* ----------------------------------------------------------------------------------- addresses */

uint32_t networks_address(const struct node *node)
{
    return node_latest_address(pod_main(node));
}

uint32_t networks_main_address(const struct node *node, uint32_t otherwise)
{
    const struct spec_host_names *host = host_of(node);
    for (uint32_t i = 0; host != NULL && i < host->attachment_count; i++) {
        if (host->attachments[i].address != 0) {
            return leases_addresses(leases_of(node), node->index)[i];
        }
    }
    return pod_has(node) ? networks_address(node) : otherwise;
}

uint32_t networks_first_address(const struct node *node)
{
    const struct spec_host_names *host = host_of(node);
    for (uint32_t i = 0; host != NULL && i < host->attachment_count; i++) {
        if (host->attachments[i].address != 0) {
            return host->attachments[i].address;
        }
    }
    return node_address(spec_link_end(node->world->spec, node->index), 0);
}

bool networks_has_address(const struct node *node, uint32_t address)
{
    if (address == networks_address(node) || arp_holds(node, address)) {
        return true;
    }
    const struct spec_host_names *host = host_of(node);
    for (uint32_t i = 0; host != NULL && i < host->attachment_count; i++) {
        if (leases_addresses(leases_of(node), node->index)[i] == address) {
            return true;
        }
    }
    return false;
}

/* True if another running node has the address now. */
static bool is_taken(const struct node *node, uint32_t address)
{
    const struct lease *lease = leases_find(leases_of(node), address);
    return lease != NULL && lease->node != node->index &&
           node->world->nodes[lease->node].state != NODE_DOWN && lease->is_held;
}

static bool has_left(const struct node *node, uint32_t address)
{
    const bool is_down = pod_has(node) ? !pod_has_sandbox(node) : node->state == NODE_DOWN;
    return is_down || (address != 0 && !networks_has_address(node, address));
}

bool networks_is_vacant(const struct node *node, uint32_t address)
{
    const struct spec_host_names *host = host_of(node);
    if (host == NULL || !(host->has_image || pod_has(node)) || !has_left(node, address)) {
        return false;
    }
    const struct lease *lease = leases_find(leases_of(node), address);
    return lease != NULL ? lease->node == node->index
                         : address == 0 || node_address_node(address) == pod_main(node)->index;
}

bool networks_is_misdirected(const struct node *node, const struct packet *packet)
{
    return packet->flow.protocol == FLOW_TCP && host_of(node) != NULL &&
           has_left(node, packet->address) && is_taken(node, packet->address);
}

/* --------------------------------------------------------------------------------------- names */

uint64_t networks_with_name(const struct spec_dns *dns, sq_node node, const char *name)
{
    const struct spec_host_names *host = &dns->topology->hosts[node];
    uint64_t found = 0;
    for (uint32_t index = 0; index < host->name_count; index++) {
        const struct spec_alias *alias = &host->names[index];
        const size_t length = dns_name_host_length(alias->name, dns->domain, strlen(dns->domain));
        if (strncmp(name, alias->name, length) != 0) {
            continue;
        }
        found |= name[length] == '\0' ? alias->networks : 0;
        for (uint32_t i = 0; name[length] == '.' && i < host->attachment_count; i++) {
            const uint32_t network = host->attachments[i].network;
            if (strcmp(name + length + 1, dns->topology->networks[network].dns_name) == 0) {
                found |= alias->networks & UINT64_C(1) << network;
            }
        }
    }
    return found & host->networks;
}

const struct spec_attachment *networks_shared(const struct spec_dns *dns, sq_node asker,
                                              sq_node node, uint64_t networks)
{
    const struct spec_host_names *own = &dns->topology->hosts[asker];
    const struct spec_host_names *other = &dns->topology->hosts[node];
    for (uint32_t i = 0; i < own->attachment_count; i++) {
        const uint32_t network = own->attachments[i].network;
        if (((networks & other->networks) >> network & 1) != 0) {
            return find_attachment(other, network);
        }
    }
    return NULL;
}
