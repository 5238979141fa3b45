/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names and networks of containers. A network has a subnet if any node states one, or has a
 * fixed address on it. Its other nodes then get the lowest free addresses from the second one on,
 * because Docker keeps the first for the gateway. */
#include "sim/input/build/containers.h"

#include "sim/base/dns_name.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/node_address.h"
#include "sim/base/units.h"
#include "sim/input/build/published.h"
#include "sim/input/option.h"
#include "sim/spec/node_names.h"
#include "sim/spec/pod.h"
#include "sim/spec/program.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <string.h>

#define HOSTNAME_MAX    64 /* HOST_NAME_MAX of Linux */
#define EXTRA_HOSTS_MAX 256
#define PREFIX_BITS_MIN 8
#define PREFIX_BITS_MAX 30
#define LABEL_MAX       63
#define NETWORK_NAME    "name="

struct reader {
    struct build *build;
    struct placeholder_scope scope;
    struct spec_host_names *hosts;
    struct spec_network *networks;
    uint32_t network_count;
    uint64_t automatic; /* a bit for each network whose subnet squall has chosen */
    struct published published;
    struct map owners;  /* by assigned address: its node */
    struct view *views; /* by node: its options */
    struct view view;   /* of the current node */
};

static uint32_t mask_of(uint32_t prefix_bits)
{
    return UINT32_MAX << (32 - prefix_bits);
}

static const char *text_of_address(struct reader *reader, uint32_t address)
{
    return arena_printf(reader->build->arena, "%" PRIu32 ".%" PRIu32 ".%" PRIu32 ".%" PRIu32,
                        address >> 24, address >> 16 & 0xff, address >> 8 & 0xff, address & 0xff);
}

/* Returns a text of an option with its placeholders expanded. */
static char *expand(struct reader *reader, const char *text)
{
    struct placeholder_report report = {0};
    struct text expanded;
    text_init(&expanded);
    placeholder_expand(text, &reader->scope, &expanded, &report);
    return text_finish(&expanded, reader->build->arena);
}

/* Returns the normalized name. */
static const char *read_name(struct reader *reader, const char *option, const char *text)
{
    char *name = arena_strdup(reader->build->arena, text);
    dns_name_normalize(name);
    if (!dns_name_is_valid(name)) {
        build_complain(reader->build, reader->view, option, MISTAKE_INVALID_NAME,
                       "%s: '%s' is not a host name: write labels of at most 63 letters, digits, "
                       "'-' and '_', separated by dots",
                       option, text);
    }
    return name;
}

/* ------------------------------------------------------------------------------------ networks */

/* The node's attachment to the network of this name, which may be new. NULL after an error. */
static struct spec_attachment *attach(struct reader *reader, struct spec_host_names *host,
                                      const char *name)
{
    uint32_t index = 0;
    while (index < reader->network_count && strcmp(reader->networks[index].name, name) != 0) {
        index++;
    }
    for (uint32_t i = 0; i < host->attachment_count; i++) {
        if (host->attachments[i].network == index) {
            return &host->attachments[i];
        }
    }
    if (index == SPEC_NETWORKS_MAX || host->attachment_count == SPEC_ATTACHMENTS_MAX) {
        build_complain(reader->build, reader->view, "networks", MISTAKE_TOO_MANY,
                       "networks: a system can have at most %d networks, and a node at most %d",
                       SPEC_NETWORKS_MAX, SPEC_ATTACHMENTS_MAX);
        return NULL;
    }
    if (index == reader->network_count) {
        reader->networks[reader->network_count++] =
            (struct spec_network){.name = name, .dns_name = name};
    }
    host->networks |= UINT64_C(1) << index;
    host->attachments[host->attachment_count].network = index;
    return &host->attachments[host->attachment_count++];
}

static bool is_unicast(uint32_t address)
{
    const uint32_t first = address >> IN_CLASSA_NSHIFT;
    return first != 0 && first != IN_LOOPBACKNET && address < INADDR_UNSPEC_GROUP;
}

/* Reads "172.20.0.5", "172.20.0.0/24" or "172.20.0.5/24". */
static void read_address(struct reader *reader, struct spec_attachment *attachment,
                         const char *text)
{
    struct spec_network *network = &reader->networks[attachment->network];
    const char *slash = strchr(text, '/');
    const char *number = arena_strndup(reader->build->arena, text, strcspn(text, "/"));
    struct in_addr parsed;
    uint64_t bits = 0;
    if (inet_pton(AF_INET, number, &parsed) != 1 || !is_unicast(ntohl(parsed.s_addr)) ||
        (slash != NULL && (!units_u64(slash + 1, &bits, NULL) || bits < PREFIX_BITS_MIN ||
                           bits > PREFIX_BITS_MAX))) {
        build_complain(reader->build, reader->view, "networks", MISTAKE_INVALID_OPTION,
                       "networks: '%s' is neither a unicast IPv4 address nor a subnet from /%d to "
                       "/%d",
                       text, PREFIX_BITS_MIN, PREFIX_BITS_MAX);
        return;
    }
    const uint32_t address = ntohl(parsed.s_addr);
    const uint32_t subnet = slash != NULL ? address & mask_of((uint32_t)bits) : 0;
    const bool has_other_subnet = slash != NULL && network->prefix_bits != 0 &&
                                  (network->prefix_bits != bits || network->subnet != subnet);
    if (has_other_subnet || (address != subnet && attachment->address != 0)) {
        build_complain(reader->build, reader->view, "networks", MISTAKE_INCONSISTENT_VALUES,
                       "networks: '%s' is a second %s on the network '%s': remove one", text,
                       has_other_subnet ? "subnet" : "address", network->name);
        return;
    }
    if (slash != NULL) {
        network->subnet = subnet;
        network->prefix_bits = (uint32_t)bits;
    }
    attachment->address = address != subnet ? address : attachment->address;
}

static bool is_address(const char *text)
{
    return strpbrk(text, ":/") != NULL ||
           (text[strspn(text, "0123456789.")] == '\0' && strchr(text, '.') != NULL);
}

static void add_name(struct spec_host_names *host, const char *name, uint64_t networks)
{
    host->names[host->name_count++] = (struct spec_alias){name, networks};
}

static void read_networks(struct reader *reader, struct spec_host_names *host,
                          struct spec_entries networks)
{
    host->attachments =
        arena_alloc_array(reader->build->arena, networks.count + 1, sizeof(*host->attachments));
    for (uint32_t i = 0; i < networks.count; i++) {
        struct spec_attachment *attachment = attach(
            reader, host, read_name(reader, "networks", expand(reader, networks.items[i].name)));
        const char *item = expand(reader, networks.items[i].text);
        if (attachment == NULL || item[0] == '\0') {
            continue;
        }
        if (strncmp(item, NETWORK_NAME, strlen(NETWORK_NAME)) == 0) {
            reader->networks[attachment->network].dns_name =
                read_name(reader, "networks", item + strlen(NETWORK_NAME));
        } else if (is_address(item)) {
            read_address(reader, attachment, item);
        } else {
            add_name(host, read_name(reader, "networks", item), UINT64_C(1) << attachment->network);
        }
    }
    if (networks.count == 0) {
        attach(reader, host, "default");
    }
}

/* --------------------------------------------------------------------------------------- nodes */

static void check_extra_hosts(struct reader *reader, struct spec_entries hosts)
{
    if (hosts.count > EXTRA_HOSTS_MAX) {
        build_complain(reader->build, reader->view, "extraHosts", MISTAKE_TOO_MANY,
                       "extraHosts: a node can have at most %d entries", EXTRA_HOSTS_MAX);
    }
    for (uint32_t i = 0; i < hosts.count; i++) {
        struct in6_addr parsed;
        read_name(reader, "extraHosts", expand(reader, hosts.items[i].name));
        const char *address = expand(reader, hosts.items[i].text);
        if (strcmp(address, SPEC_GATEWAY_NAME) != 0 && inet_pton(AF_INET, address, &parsed) != 1 &&
            inet_pton(AF_INET6, address, &parsed) != 1) {
            build_complain(reader->build, reader->view, "extraHosts", MISTAKE_INVALID_OPTION,
                           "extraHosts: '%s' is not an IPv4 or IPv6 address", address);
        }
    }
}

static bool is_container(const struct spec_group *part)
{
    const struct spec_program *program = spec_program_of(part);
    return spec_has_image(program) || spec_is_container(part) || program->hostname[0] != '\0' ||
           program->aliases.count > 0 || program->networks.count > 0 ||
           program->extra_hosts.count > 0 || program->domain_name[0] != '\0' ||
           program->container_name[0] != '\0' || program->links.count > 0 ||
           program->ports.count > 0 || program->has_dynamic_address;
}

static const char *read_kernel_name(struct reader *reader, const char *option, const char *text)
{
    if (strlen(text) > HOSTNAME_MAX) {
        build_complain(reader->build, reader->view, option, MISTAKE_TOO_LARGE,
                       "%s: Linux allows at most %d characters", option, HOSTNAME_MAX);
    }
    return read_name(reader, option, text);
}

/* Docker allows a name that is too long to be looked up. */
static void read_container_name(struct reader *reader, struct spec_host_names *host,
                                const char *text)
{
    host->container_name = text;
    if (strcspn(text, ".") <= LABEL_MAX) {
        add_name(host, read_name(reader, "containerName", text), UINT64_MAX);
    }
}

static void read_links(struct reader *reader, struct spec_host_names *host,
                       struct spec_entries links)
{
    host->links = arena_alloc_array(reader->build->arena, links.count + 1, sizeof(*host->links));
    host->link_count = links.count;
    for (uint32_t i = 0; i < links.count; i++) {
        host->links[i].name = read_name(reader, "links", expand(reader, links.items[i].name));
        host->links[i].target = read_name(reader, "links", expand(reader, links.items[i].text));
    }
}

static void read_node(struct reader *reader, const struct spec_group *part, sq_node node)
{
    struct spec_host_names *host = &reader->hosts[node];
    const struct spec_program *program = spec_program_of(part);
    const char *hostname = expand(reader, program->hostname);
    char *own = arena_strdup(reader->build->arena, reader->build->node_names[node]);
    host->is_container = is_container(part);
    host->has_image = spec_has_image(program);
    host->is_dynamic = program->has_dynamic_address;
    host->names = arena_alloc_array(reader->build->arena,
                                    3 + program->aliases.count + program->networks.count,
                                    sizeof(*host->names));
    dns_name_normalize(own);
    add_name(host, own, UINT64_MAX);
    if (hostname[0] != '\0') {
        add_name(host, read_kernel_name(reader, "hostname", hostname), UINT64_MAX);
    }
    if (program->domain_name[0] != '\0') {
        read_kernel_name(reader, "domainName", expand(reader, program->domain_name));
    }
    if (program->container_name[0] != '\0') {
        read_container_name(reader, host, expand(reader, program->container_name));
    }
    for (uint32_t i = 0; i < program->aliases.count; i++) {
        add_name(host, read_name(reader, "aliases", expand(reader, program->aliases.items[i])),
                 UINT64_MAX);
    }
    read_networks(reader, host, program->networks);
    check_extra_hosts(reader, program->extra_hosts);
    read_links(reader, host, program->links);
    for (uint32_t i = 0; i < program->ports.count; i++) {
        published_add(&reader->published, reader->view, node,
                      expand(reader, program->ports.items[i]));
    }
}

/* Docker does not know the node's name of a named container, so any other name takes precedence. */
static void hide_node_names(struct reader *reader)
{
    struct spec_host_names *end = reader->hosts + reader->build->spec->node_count;
    struct map names;
    map_init(&names);
    for (const struct spec_host_names *host = reader->hosts; host < end; host++) {
        for (uint32_t i = 1; i < host->name_count; i++) {
            map_put(&names, hash_text(host->names[i].name), 0);
        }
    }
    for (struct spec_host_names *host = reader->hosts; host < end; host++) {
        if (host->container_name != NULL &&
            map_find(&names, hash_text(host->names[0].name)) != NULL) {
            host->names[0].networks = 0;
        }
    }
    map_release(&names);
}

static void read_entry(struct reader *reader, uint32_t index)
{
    struct build *build = reader->build;
    const struct build_entry *entry = &build->entries[index];
    for (uint32_t copy = 0; copy < entry->count; copy++) {
        const struct spec_group *group = &build->spec->groups[entry->first + copy];
        for (uint32_t i = 0; spec_runs_programs(group) && i < spec_part_count(group); i++) {
            const struct spec_group *part = spec_part(group, i);
            struct schema_object *object = arena_alloc(build->arena, sizeof(*object));
            *object = option_object(part->model, build->arena);
            reader->view = view_of(object, view_node(build_part_view(build, index, i), "options"));
            reader->scope.group = entry->first + copy;
            for (sq_node node = part->first;
                 node < part->first + part->count && build->diag->count == 0; node++) {
                reader->scope.member = node - group->first;
                reader->views[node] = reader->view;
                read_node(reader, part, node);
            }
        }
    }
}

/* ----------------------------------------------------------------------------------- addresses */

/* A network with fixed addresses and no stated subnet gets the /24, /16 or /8 around them. */
static void infer_subnets(struct reader *reader)
{
    uint64_t inferred = 0;
    for (sq_node node = 0; node < reader->build->spec->node_count; node++) {
        const struct spec_host_names *host = &reader->hosts[node];
        for (uint32_t i = 0; i < host->attachment_count; i++) {
            const uint32_t address = host->attachments[i].address;
            const uint64_t bit = UINT64_C(1) << host->attachments[i].network;
            struct spec_network *network = &reader->networks[host->attachments[i].network];
            if (address != 0 && network->prefix_bits == 0) {
                network->subnet = address & mask_of(24);
                network->prefix_bits = 24;
                inferred |= bit;
            }
            while (address != 0 && (inferred & bit) != 0 &&
                   network->prefix_bits > PREFIX_BITS_MIN &&
                   (address & mask_of(network->prefix_bits)) != network->subnet) {
                network->prefix_bits -= 8;
                network->subnet &= mask_of(network->prefix_bits);
            }
        }
    }
}

static bool is_free(const struct reader *reader, uint32_t subnet)
{
    for (uint32_t i = 0; i < reader->network_count; i++) {
        const uint32_t bits = reader->networks[i].prefix_bits;
        if (bits != 0 &&
            ((reader->networks[i].subnet ^ subnet) & mask_of(bits < 16 ? bits : 16)) == 0) {
            return false;
        }
    }
    return true;
}

/* Each network of a node with `dynamicAddress` needs a subnet. Docker uses 172.18.0.0/16 to
 * 172.31.0.0/16 first. Further ones come from 100.64.0.0/10, which has room for all networks. */
static void choose_subnets(struct reader *reader)
{
    uint64_t wanted = 0;
    for (sq_node node = 0; node < reader->build->spec->node_count; node++) {
        wanted |= reader->hosts[node].is_dynamic ? reader->hosts[node].networks : 0;
    }
    for (uint32_t i = 0; i < reader->network_count; i++) {
        struct spec_network *network = &reader->networks[i];
        for (uint32_t k = 0;
             (wanted >> i & 1) != 0 && network->prefix_bits == 0 && k < 14 + SPEC_NETWORKS_MAX;
             k++) {
            const uint32_t subnet = (k < 14 ? 0xac12 + k : 0x6440 + k - 14) << 16;
            if (is_free(reader, subnet)) {
                network->subnet = subnet;
                network->prefix_bits = 16;
                reader->automatic |= UINT64_C(1) << i;
            }
        }
    }
}

/* Reserves the address that a node already has on a network. */
static void reserve(struct reader *reader, sq_node node, const struct spec_attachment *attachment)
{
    const struct spec_network *network = &reader->networks[attachment->network];
    const char *const *names = reader->build->node_names;
    const uint32_t address =
        network->prefix_bits == 0 ? node_address(node, 0) : attachment->address;
    const uint64_t *owner = map_find(&reader->owners, address);
    if (address == 0) {
        return;
    }
    if (network->prefix_bits != 0 &&
        address - network->subnet - 1 >= ~mask_of(network->prefix_bits) - 1) {
        build_complain(reader->build, reader->views[node], "networks", MISTAKE_INCONSISTENT_VALUES,
                       "networks: %s is not a host address in %s/%" PRIu32
                       ", the subnet of the network '%s'",
                       text_of_address(reader, address), text_of_address(reader, network->subnet),
                       network->prefix_bits, network->name);
    } else if (owner != NULL && (*owner != node || network->prefix_bits != 0)) {
        const sq_node fixed = network->prefix_bits != 0 ? node : (sq_node)*owner;
        build_complain(reader->build, reader->views[fixed], "networks", MISTAKE_DUPLICATE_NAME,
                       "networks: both %s and %s have the address %s: choose another one, or give "
                       "every network a subnet",
                       names[*owner], names[node], text_of_address(reader, address));
    }
    map_put(&reader->owners, address, node);
}

static void allocate(struct reader *reader, sq_node node, struct spec_attachment *attachment,
                     uint32_t *next)
{
    const struct spec_network *network = &reader->networks[attachment->network];
    if (network->prefix_bits == 0 || attachment->address != 0) {
        return;
    }
    attachment->can_change =
        reader->hosts[node].is_dynamic || (reader->automatic >> attachment->network & 1) != 0;
    do {
        attachment->address = network->subnet + 2 + (*next)++;
    } while (map_find(&reader->owners, attachment->address) != NULL);
    if (attachment->address - network->subnet >= ~mask_of(network->prefix_bits)) {
        build_complain(reader->build, reader->views[node], "networks", MISTAKE_TOO_MANY,
                       "networks: the subnet of '%s' has no free address for %s", network->name,
                       reader->build->node_names[node]);
    }
    map_put(&reader->owners, attachment->address, node);
}

static void assign_addresses(struct reader *reader)
{
    struct build *build = reader->build;
    uint32_t next[SPEC_NETWORKS_MAX] = {0};
    uint32_t assigned = 0;
    infer_subnets(reader);
    choose_subnets(reader);
    for (uint32_t pass = 0; pass < 2; pass++) {
        for (sq_node node = 0; node < build->spec->node_count && build->diag->count == 0; node++) {
            for (uint32_t i = 0; i < reader->hosts[node].attachment_count; i++) {
                struct spec_attachment *attachment = &reader->hosts[node].attachments[i];
                if (pass == 0) {
                    reserve(reader, node, attachment);
                } else {
                    allocate(reader, node, attachment, &next[attachment->network]);
                    assigned += attachment->address != 0;
                }
            }
            if (assigned > SPEC_ASSIGNED_MAX) {
                build_complain(
                    build, reader->views[node], "networks", MISTAKE_TOO_MANY,
                    "networks: all subnets together can have at most %d addresses in use",
                    SPEC_ASSIGNED_MAX);
            }
        }
    }
}

static bool has_fixed_address(const struct spec_host_names *host)
{
    bool has_any = false;
    for (uint32_t i = 0; i < host->attachment_count; i++) {
        has_any |= host->attachments[i].address != 0 && !host->attachments[i].can_change;
    }
    return has_any;
}

/* The fault mix may still draw such a fault, which then only restarts the node. */
static void check_new_addresses(struct reader *reader)
{
    struct build *build = reader->build;
    for (uint32_t i = 0; i < view_count(build->root, "faults"); i++) {
        const struct spec_fault *fault = &build->spec->faults[i];
        for (sq_node node = 0; fault->has_new_address && node < build->spec->node_count; node++) {
            if (node_set_has(&fault->selector.nodes, node) &&
                has_fixed_address(&reader->hosts[node])) {
                build_complain(build, view_item(build->root, "faults", i), "newAddress",
                               MISTAKE_CONFLICTING_KEYS,
                               "%s has a fixed address in a subnet: select other nodes, or remove "
                               "'newAddress'",
                               build->node_names[node]);
                break;
            }
        }
    }
}

const struct spec_topology *containers_read(struct build *build)
{
    const struct run_spec *spec = build->spec;
    struct arena *arena = build->arena;
    bool has_containers = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        has_containers = has_containers || is_container(at.part);
    }
    if (!has_containers || build->diag->count > 0) {
        return NULL;
    }
    struct reader reader = {
        .build = build,
        .scope = {.groups = spec_placeholder_groups(spec, arena), .group_count = spec->group_count},
        .hosts = arena_alloc_array(arena, spec->node_count, sizeof(*reader.hosts)),
        .networks = arena_alloc_array(arena, SPEC_NETWORKS_MAX, sizeof(*reader.networks)),
        .views = arena_alloc_array(arena, spec->node_count, sizeof(*reader.views)),
    };
    map_init(&reader.owners);
    published_init(&reader.published, build);
    for (uint32_t i = 0; i < build->entry_count; i++) {
        read_entry(&reader, i);
    }
    hide_node_names(&reader);
    assign_addresses(&reader);
    map_release(&reader.owners);
    if (build->diag->count == 0) {
        check_new_addresses(&reader);
    }
    struct spec_topology topology = {.hosts = reader.hosts, .networks = reader.networks};
    published_finish(&reader.published, &topology);
    return arena_memdup(arena, &topology, sizeof(topology));
}
