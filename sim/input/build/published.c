/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/published.h"

#include "sim/base/hash.h"
#include "sim/base/units.h"

#include <arpa/inet.h>
#include <string.h>

#define PORTS_MAX    (3 * 65536) /* of three protocols */
#define ANY_ADDRESS  "0.0.0.0"
#define SOME_ADDRESS "" /* stands for all addresses but ANY_ADDRESS */

struct entry {
    const char *address;
    const char *protocol;
    uint64_t first; /* of the host's ports */
    uint64_t last;
    uint64_t port;
};

void published_init(struct published *published, struct build *build)
{
    *published = (struct published){.build = build};
    map_init(&published->owners);
    vec_init(&published->ports, sizeof(struct spec_published), PORTS_MAX);
}

/* Cuts the text at its last separator, and returns what follows. NULL: it has none. */
static char *cut_last(char *text, char separator)
{
    char *at = strrchr(text, separator);
    if (at != NULL) {
        *at++ = '\0';
    }
    return at;
}

static bool read_port(const char *text, uint64_t *port)
{
    return text != NULL && units_u64(text, port, NULL) && *port > 0 && *port <= UINT16_MAX;
}

static bool parse(char *text, struct entry *entry)
{
    const char *protocol = cut_last(text, '/');
    const char *port = cut_last(text, ':');
    char *range = cut_last(text, ':');
    entry->protocol = protocol != NULL ? protocol : "tcp";
    entry->address = range != NULL ? text : ANY_ADDRESS;
    range = range != NULL ? range : text;
    const char *last = cut_last(range, '-');
    if (entry->address[0] == '[' && cut_last(text, ']') != NULL) {
        entry->address++;
    }
    struct in6_addr parsed;
    return read_port(port, &entry->port) && read_port(range, &entry->first) &&
           read_port(last != NULL ? last : range, &entry->last) && entry->first <= entry->last &&
           (strcmp(entry->protocol, "tcp") == 0 || strcmp(entry->protocol, "udp") == 0 ||
            strcmp(entry->protocol, "sctp") == 0) &&
           (inet_pton(AF_INET, entry->address, &parsed) == 1 ||
            inet_pton(AF_INET6, entry->address, &parsed) == 1);
}

static uint64_t key_of(const struct entry *entry, const char *address)
{
    return hash_mix(hash_mix(hash_text(entry->protocol), entry->first), hash_text(address));
}

/* The node whose port conflicts with the entry's first one, or NULL. */
static const uint64_t *find_owner(struct published *published, const struct entry *entry)
{
    const bool is_any = strcmp(entry->address, ANY_ADDRESS) == 0;
    const uint64_t *owner = map_find(&published->owners, key_of(entry, entry->address));
    if (owner != NULL || strchr(entry->address, ':') != NULL) {
        return owner;
    }
    return map_find(&published->owners, key_of(entry, is_any ? SOME_ADDRESS : ANY_ADDRESS));
}

/* A container cannot reach a port that is published only on another address of the host. */
static void take(struct published *published, const struct entry *entry, sq_node node)
{
    const bool is_any = strcmp(entry->address, ANY_ADDRESS) == 0;
    map_put(&published->owners, key_of(entry, entry->address), node);
    if (!is_any && strchr(entry->address, ':') == NULL) {
        map_put(&published->owners, key_of(entry, SOME_ADDRESS), node);
    }
    if (strcmp(entry->protocol, "tcp") == 0 &&
        (is_any || strcmp(entry->address, SPEC_GATEWAY_TEXT) == 0)) {
        *(struct spec_published *)vec_push(&published->ports) =
            (struct spec_published){node, (uint16_t)entry->first, (uint16_t)entry->port};
    }
}

void published_add(struct published *published, struct view view, sq_node node, const char *text)
{
    struct build *build = published->build;
    struct entry entry;
    if (!parse(arena_strdup(build->arena, text), &entry)) {
        build_complain(build, view, "ports", MISTAKE_INVALID_OPTION,
                       "ports: '%s' is not a published port: write HOST_PORT:PORT, such as "
                       "'8080:80' or '127.0.0.1:8080-8082:80/udp'",
                       text);
        return;
    }
    while (entry.first < entry.last && find_owner(published, &entry) != NULL) {
        entry.first++;
    }
    const uint64_t *owner = find_owner(published, &entry);
    if (owner == NULL) {
        take(published, &entry, node);
    } else if (*owner != node && published->warned != view.node) {
        published->warned = view.node;
        build_report(build, view, "ports", diag_warn, MISTAKE_CONFLICTING_KEYS,
                     "ports: both %s and %s publish the host's port %u, so Docker would not start "
                     "one of them: publish another port, or a range with one port for each node",
                     build->node_names[*owner], build->node_names[node], (unsigned)entry.first);
    }
}

void published_finish(struct published *published, struct spec_topology *topology)
{
    const struct vec *ports = &published->ports;
    topology->published_count = ports->count;
    if (ports->count > 0) {
        topology->published = arena_memdup(published->build->arena, vec_at(ports, 0),
                                           ports->count * sizeof(struct spec_published));
    }
    vec_release(&published->ports);
    map_release(&published->owners);
}
