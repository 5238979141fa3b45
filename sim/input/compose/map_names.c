/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The host name, aliases and networks of a service. */
#include "sim/input/compose/map.h"

#include <string.h>

#define LABEL_MAX 63 /* a longer container name cannot be looked up */

static const struct yaml_node *hostname_of(struct compose_map *map, const struct yaml_node *service)
{
    const struct yaml_node *host = compose_at(service, "hostname");
    const struct yaml_node *domain = compose_at(service, "domainname");
    if (domain == NULL) {
        return host;
    }
    return compose_scalar(map, domain,
                          arena_printf(map->arena, "%s.%s",
                                       host != NULL ? compose_text(host, "") : "${{name}}",
                                       compose_text(domain, "")));
}

/* The names on all networks: of the service, of its containers, and from other services' links. */
static const struct yaml_node *aliases_of(struct compose_map *map, const struct yaml_node *name,
                                          const struct yaml_node *service)
{
    const char *container = compose_text(service, "container_name");
    if (*container == '\0') {
        container = arena_printf(map->arena, "%s-%s-${{index}}", compose_text(map->project, "name"),
                                 name->text);
    }
    const struct yaml_node *aliases = compose_append(map, NULL, compose_literal(map, name));
    if (strcmp(container, name->text) != 0 && strlen(container) <= LABEL_MAX) {
        aliases = compose_append(map, aliases, compose_scalar(map, name, container));
    }
    const size_t length = strlen(name->text);
    for (uint32_t i = 0; i < map->services->count; i++) {
        const struct yaml_node *links = compose_at(map->services->items[i], "links");
        for (uint32_t k = 0; links != NULL && k < links->count; k++) {
            const char *link = compose_text(links->items[k], "");
            if (strncmp(link, name->text, length) == 0 && link[length] == ':' &&
                strcmp(link + length + 1, name->text) != 0) {
                aliases = compose_append(map, aliases,
                                         compose_scalar(map, links->items[k], link + length + 1));
            }
        }
    }
    return aliases;
}

static const struct yaml_node *
network_of_mode(struct compose_map *map, const struct yaml_node *name, const struct yaml_node *mode)
{
    const char *text = compose_text(mode, "");
    const char *network = "default";
    if (strcmp(text, "none") == 0) {
        network = arena_printf(map->arena, "none-%s", name->text);
    } else if (strcmp(text, "bridge") == 0 || strcmp(text, "default") == 0) {
        network = "docker-bridge";
    } else {
        compose_refuse(map, mode, "network_mode",
                       "A node cannot share its network stack with another node or the host.");
    }
    return compose_with(map, NULL, network, yaml_sequence_new(map->arena, mode->place, NULL, 0));
}

static const struct yaml_node *networks_of(struct compose_map *map, const struct yaml_node *name,
                                           const struct yaml_node *service)
{
    const struct yaml_node *own = compose_at(service, "networks");
    const struct yaml_node *networks = NULL;
    if (compose_at(service, "network_mode") != NULL) {
        return network_of_mode(map, name, compose_at(service, "network_mode"));
    }
    for (uint32_t i = 0; own != NULL && own->kind == YAML_MAPPING && i < own->count; i++) {
        const struct yaml_node *key = own->keys[i];
        const struct yaml_node *address = compose_at(own->items[i], "ipv4_address");
        const struct yaml_node *names = compose_at(own->items[i], "aliases");
        const struct yaml_node *network = yaml_find(yaml_find(map->project, "networks"), key->text);
        const struct yaml_node *pools = compose_at(network, "ipam.config");
        compose_check_keys(map, "networks", key, network);
        for (uint32_t k = 0; pools != NULL && k < pools->count; k++) {
            if (strchr(compose_text(pools->items[k], "subnet"), '.') != NULL) {
                names = compose_append(map, names, compose_at(pools->items[k], "subnet"));
                break;
            }
        }
        names = address != NULL ? compose_append(map, names, address) : names;
        names = names != NULL ? names : yaml_sequence_new(map->arena, key->place, NULL, 0);
        const char *own_name = compose_text(network, "name");
        const char *usual =
            arena_printf(map->arena, "%s_%s", compose_text(map->project, "name"), key->text);
        const bool is_usual = *own_name == '\0' || strcmp(own_name, usual) == 0;
        networks = compose_with(map, networks, is_usual ? key->text : own_name, names);
    }
    return networks;
}

/* Entries are NAME=ADDRESS. The host is outside the simulation, so a name for it stays unknown, and
 * a lookup of it is reported. */
static const struct yaml_node *extra_hosts_of(struct compose_map *map,
                                              const struct yaml_node *service)
{
    const struct yaml_node *entries = compose_at(service, "extra_hosts");
    const struct yaml_node *hosts = NULL;
    for (uint32_t i = 0; entries != NULL && i < entries->count; i++) {
        const char *entry = compose_text(entries->items[i], "");
        const size_t length = strcspn(entry, "=");
        const char *address = entry + length + (entry[length] != '\0');
        if (strcmp(address, "host-gateway") != 0) {
            hosts = compose_with(map, hosts, arena_strndup(map->arena, entry, length),
                                 compose_scalar(map, entries->items[i], address));
        }
    }
    return hosts;
}

const struct yaml_node *compose_add_names(struct compose_map *map, uint32_t index,
                                          const struct yaml_node *options)
{
    const struct yaml_node *name = map->services->keys[index];
    const struct yaml_node *service = map->services->items[index];
    options = compose_with(map, options, "hostname", hostname_of(map, service));
    options = compose_with(map, options, "aliases", aliases_of(map, name, service));
    options = compose_with(map, options, "networks", networks_of(map, name, service));
    return compose_with(map, options, "extraHosts", extra_hosts_of(map, service));
}
