/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names, networks and published ports of a service. */
#include "sim/input/compose/map.h"

#include "sim/base/dns_name.h"
#include "sim/spec/dns.h"

#include <string.h>

static const struct yaml_node *container_name_of(struct compose_map *map,
                                                 const struct yaml_node *name,
                                                 const struct yaml_node *service)
{
    if (*convert_text(service, "container_name") != '\0') {
        return convert_at(service, "container_name");
    }
    return convert_scalar(map->arena, name,
                          arena_printf(map->arena, "%s-%s-${{index}}",
                                       convert_text(map->project, "name"), name->text));
}

/* Entries are SERVICE or SERVICE:ALIAS. The first form adds a name only on the default bridge. */
static const struct yaml_node *links_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *entries = convert_at(service, "links");
    const struct yaml_node *links = NULL;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const char *entry = convert_text(entries->items[i], "");
        const char *colon = strchr(entry, ':');
        if (colon != NULL) {
            const char *target = arena_strndup(map->arena, entry, (size_t)(colon - entry));
            links = convert_with(map->arena, links, colon + 1,
                                 convert_scalar(map->arena, entries->items[i], target));
        } else if (convert_at(service, "network_mode") != NULL) {
            links = convert_with(map->arena, links, entry,
                                 convert_scalar(map->arena, entries->items[i], entry));
        }
    }
    return links;
}

/* Docker chooses the host's port if the file does not, so no other service can know it. */
static const struct yaml_node *ports_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *entries = convert_at(service, "ports");
    const struct yaml_node *ports = NULL;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const struct yaml_node *entry = entries->items[i];
        const char *address = convert_text(entry, "host_ip");
        const char *published = convert_text(entry, "published");
        const char *protocol = convert_text(entry, "protocol");
        char *text = arena_printf(map->arena, "%s%s%s:%s/%s", address, *address != '\0' ? ":" : "",
                                  published, convert_text(entry, "target"),
                                  *protocol != '\0' ? protocol : "tcp");
        dns_name_normalize(text); /* the protocol may be in upper case */
        if (*published != '\0' && strcmp(published, "0") != 0) {
            ports = convert_append(map->arena, ports, convert_scalar(map->arena, entry, text));
        }
    }
    return ports;
}

static const struct yaml_node *
network_of_mode(struct compose_map *map, const struct yaml_node *name, const struct yaml_node *mode)
{
    const char *text = convert_text(mode, "");
    const char *network = "default";
    if (strcmp(text, "none") == 0) {
        network = arena_printf(map->arena, "none-%s", name->text);
    } else if (strcmp(text, "bridge") == 0 || strcmp(text, "default") == 0) {
        network = SPEC_DEFAULT_BRIDGE;
    } else {
        compose_refuse(map, mode, "network_mode",
                       "A node cannot share its network stack with another node or the host.");
    }
    return convert_with(map->arena, NULL, network,
                        yaml_sequence_new(map->arena, mode->place, NULL, 0));
}

/* Docker orders a container's networks by their names. */
static const struct yaml_node *sorted_by_key(struct compose_map *map,
                                             const struct yaml_node *mapping)
{
    const struct yaml_node *sorted = NULL;
    while (mapping != NULL && mapping->kind == YAML_MAPPING && mapping->count > 0) {
        uint32_t first = 0;
        for (uint32_t i = 1; i < mapping->count; i++) {
            first = strcmp(mapping->keys[i]->text, mapping->keys[first]->text) < 0 ? i : first;
        }
        sorted = yaml_with(map->arena, sorted, mapping->keys[first], mapping->items[first]);
        mapping = yaml_with(map->arena, mapping, mapping->keys[first], NULL);
    }
    return sorted;
}

static const struct yaml_node *networks_of(struct compose_map *map, const struct yaml_node *name,
                                           const struct yaml_node *service)
{
    const struct yaml_node *own = sorted_by_key(map, convert_at(service, "networks"));
    const struct yaml_node *networks = NULL;
    if (convert_at(service, "network_mode") != NULL) {
        return network_of_mode(map, name, convert_at(service, "network_mode"));
    }
    for (uint32_t i = 0; own != NULL && i < own->count; i++) {
        const struct yaml_node *key = own->keys[i];
        const struct yaml_node *address = convert_at(own->items[i], "ipv4_address");
        const struct yaml_node *names = convert_at(own->items[i], "aliases");
        const struct yaml_node *network = yaml_find(yaml_find(map->project, "networks"), key->text);
        const struct yaml_node *pools = convert_at(network, "ipam.config");
        compose_check_keys(map, "networks", key, network);
        for (uint32_t k = 0; pools != NULL && k < pools->count; k++) {
            if (strchr(convert_text(pools->items[k], "subnet"), '.') != NULL) {
                names = convert_append(map->arena, names, convert_at(pools->items[k], "subnet"));
                break;
            }
        }
        names = address != NULL ? convert_append(map->arena, names, address) : names;
        const char *own_name = convert_text(network, "name");
        char *usual =
            arena_printf(map->arena, "%s_%s", convert_text(map->project, "name"), key->text);
        const bool is_usual = *own_name == '\0' || strcmp(own_name, usual) == 0;
        dns_name_normalize(usual);
        if (is_usual && dns_name_is_valid(usual)) {
            names = convert_append(
                map->arena, names,
                convert_scalar(map->arena, key, arena_printf(map->arena, "name=%s", usual)));
        }
        names = names != NULL ? names : yaml_sequence_new(map->arena, key->place, NULL, 0);
        networks = convert_with(map->arena, networks, is_usual ? key->text : own_name, names);
    }
    return networks;
}

/* Entries are NAME=ADDRESS, and a name may have several. */
static const struct yaml_node *extra_hosts_of(struct compose_map *map,
                                              const struct yaml_node *service)
{
    const struct yaml_node *entries = convert_at(service, "extra_hosts");
    const struct yaml_node *hosts = NULL;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const char *entry = convert_text(entries->items[i], "");
        const size_t length = strcspn(entry, "=");
        const char *address = entry + length + (entry[length] != '\0');
        const char *name = arena_strndup(map->arena, entry, length);
        hosts =
            convert_with(map->arena, hosts, name,
                         convert_append(map->arena, yaml_find(hosts, name),
                                        convert_scalar(map->arena, entries->items[i], address)));
    }
    return hosts;
}

const struct yaml_node *compose_add_names(struct compose_map *map, uint32_t index,
                                          const struct yaml_node *options)
{
    const struct yaml_node *name = map->services->keys[index];
    const struct yaml_node *service = map->services->items[index];
    options = convert_with(map->arena, options, "hostname", convert_at(service, "hostname"));
    options = convert_with(map->arena, options, "domainName", convert_at(service, "domainname"));
    options =
        convert_with(map->arena, options, "containerName", container_name_of(map, name, service));
    options = convert_with(map->arena, options, "aliases",
                           convert_append(map->arena, NULL, convert_literal(map->arena, name)));
    options = convert_with(map->arena, options, "links", links_of(map, service));
    options = convert_with(map->arena, options, "ports", ports_of(map, service));
    options = convert_with(map->arena, options, "dynamicAddress",
                           convert_scalar(map->arena, name, "true"));
    options = convert_with(map->arena, options, "networks", networks_of(map, name, service));
    return convert_with(map->arena, options, "extraHosts", extra_hosts_of(map, service));
}
