/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Searches are linear, because they happen once per boot or DNS query. */
#include "sim/host/program/networks.h"

#include "sim/base/dns_name.h"
#include "sim/host/node.h"
#include "sim/spec/dns.h"

#include <string.h>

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

bool networks_interface(struct sq_env *env, sq_node node, uint32_t index,
                        struct networks_interface *interface)
{
    const struct spec_topology *topology = topology_of(node_of(env)->world->spec);
    if (topology == NULL || index >= topology->hosts[node].attachment_count) {
        return false;
    }
    const struct spec_attachment *attachment = &topology->hosts[node].attachments[index];
    const struct spec_attachment *own =
        find_attachment(&topology->hosts[env->self], attachment->network);
    *interface = (struct networks_interface){
        .address = attachment->address,
        .prefix_bits = topology->networks[attachment->network].prefix_bits,
        .source = own != NULL ? own->address : 0,
        .is_shared = own != NULL};
    return true;
}

bool networks_is_container(struct sq_env *env)
{
    const struct spec_topology *topology = topology_of(node_of(env)->world->spec);
    return topology != NULL && topology->hosts[env->self].is_container;
}

uint32_t networks_main_address(const struct run_spec *spec, sq_node node, uint32_t otherwise)
{
    const struct spec_topology *topology = topology_of(spec);
    const uint32_t assigned = topology != NULL ? spec_assigned_address(&topology->hosts[node]) : 0;
    return assigned != 0 ? assigned : otherwise;
}

sq_node networks_find_assigned(const struct run_spec *spec, uint32_t address, uint32_t *network)
{
    const struct spec_topology *topology = topology_of(spec);
    for (sq_node node = 0; topology != NULL && address != 0 && node < spec->node_count; node++) {
        const struct spec_host_names *host = &topology->hosts[node];
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            if (host->attachments[i].address == address) {
                *network = host->attachments[i].network;
                return node;
            }
        }
    }
    return SQ_NODE_NONE;
}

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
            if (strcmp(name + length + 1, dns->topology->networks[network].name) == 0) {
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
