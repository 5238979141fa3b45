/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema and the reader of the key `dns`. Only real programs look up names, so built-in models
 * can neither use the key nor be selected in it. */
#include "sim/input/build/build_dns.h"

#include "sim/base/dns_name.h"
#include "sim/input/build/containers.h"
#include "sim/input/language.h"
#include "sim/spec/dns.h"
#include "sim/spec/program.h"

#include <string.h>

#define TTL_NS_MAX (7 * DAY)

static const struct schema_key move_keys[] = {
    {.name = "at",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .max = 365 * DAY,
     .description = "Simulated time at which the name moves",
     .example = "5s"},
    {.name = "selector",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .is_required = true,
     .description = "Nodes that the name points to from then on",
     .example = "{node: n2}"},
};
static const struct schema_object move_object = OBJECT("dnsMove", move_keys);

static const struct schema_key name_keys[] = {
    {.name = "name",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "The DNS name",
     .example = "primary.db"},
    {.name = "selector",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .description = "Nodes that the name points to, as with a headless service in Kubernetes. "
                    "With 'role', the name points to all selected nodes that have the role",
     .example = "{group: db}"},
    {.name = "follow",
     .form = SCHEMA_OBJECT,
     .object = &selector_object,
     .description = "A selector with a 'role', in place of 'selector'. The name points to the one "
                    "node that took the role last, until another node takes the role",
     .example = "{role: leader}"},
    {.name = "moves",
     .form = SCHEMA_LIST,
     .object = &move_object,
     .description = "Times at which an operator points the name to other nodes",
     .example = "[{at: 5s, selector: {node: n2}}]"},
    {.name = "port",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = UINT16_MAX,
     .description = "If set, the name also has an SRV record with this port for each of its nodes",
     .example = "2380"},
    {.name = "ttl",
     .type = SCHEMA_DURATION,
     .max = TTL_NS_MAX,
     .description = "Time to live of this name's records. Default: 'dns.ttl'",
     .example = "5s"},
    {.name = "delay",
     .type = SCHEMA_DURATION,
     .max = DAY,
     .description = "Time until this name's records show a change of a node. Default: 'dns.delay'",
     .example = "2s"},
};
static const struct schema_object name_object = OBJECT("dnsName", name_keys);

static const struct schema_key dns_keys[] = {
    {.name = "ttl",
     .type = SCHEMA_DURATION,
     .initial = "30s",
     .max = TTL_NS_MAX,
     .description = "Time to live of the records, and of negative answers, in whole seconds",
     .example = "5s"},
    {.name = "downNodes",
     .type = SCHEMA_CHOICE,
     .choices = "keep|remove",
     .initial = "keep",
     .description = "Whether a node keeps its records while its program is not running. With "
                    "'remove', they vanish as in Kubernetes and Docker",
     .example = "remove"},
    {.name = "delay",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = DAY,
     .description = "Time until the records show that a node has stopped, has started, has a new "
                    "address or has a new role",
     .example = "2s"},
    {.name = "ipv6",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Whether names have AAAA records. Many programs prefer these, and then cannot "
                    "reach a server that listens only on IPv4",
     .example = "true"},
    {.name = "domain",
     .type = SCHEMA_TEXT,
     .description = "Search domain of all nodes. Every name also exists in this domain, and the "
                    "canonical name of a node includes it",
     .example = "cluster.local"},
    {.name = "options",
     .type = SCHEMA_TEXT,
     .description = "Resolver options for /etc/resolv.conf, as in resolv.conf(5)",
     .example = "timeout:1 attempts:1"},
    {.name = "names",
     .form = SCHEMA_LIST,
     .object = &name_object,
     .description = "Names in addition to those of the nodes",
     .example = "[{name: db, selector: {group: db}}]"},
};
const struct schema_object dns_object = OBJECT("dns", dns_keys);

/* A group whose model is unknown counts too, because its error is already reported. */
static struct node_set program_nodes(const struct run_spec *spec)
{
    struct node_set nodes = {{0}};
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (group->model == NULL || spec_runs_programs(group)) {
            const struct node_set own = node_set_range(group->first, group->count);
            node_set_join(&nodes, &own);
        }
    }
    return nodes;
}

/* Removes the nodes of built-in models. False: the selector had only such nodes. */
static bool keep_programs(const struct run_spec *spec, struct spec_selector *selector)
{
    const struct node_set programs = program_nodes(spec);
    const bool was_empty = node_set_is_empty(&selector->nodes);
    node_set_keep(&selector->nodes, &programs);
    return was_empty || !node_set_is_empty(&selector->nodes);
}

static char *normalized(struct build *build, const char *text)
{
    char *name = arena_strdup(build->arena, text);
    dns_name_normalize(name);
    return name;
}

static char *read_dns_name(struct build *build, struct view view, const char *key)
{
    char *name = normalized(build, view_text(view, key));
    if (!dns_name_is_valid(name)) {
        build_complain(build, view, key, MISTAKE_INVALID_NAME,
                       "'%s' is not a DNS name: write labels of at most 63 letters, digits, '-' "
                       "and '_', separated by dots",
                       view_text(view, key));
    }
    return name;
}

static uint32_t read_ttl_s(struct build *build, struct view view, uint32_t default_s)
{
    const int64_t ttl_ns = view_number(view, "ttl", default_s * NS_PER_S);
    if (ttl_ns % NS_PER_S != 0) {
        build_complain(build, view, "ttl", MISTAKE_TOO_PRECISE,
                       "a TTL must be a multiple of 1s: write for example '1s' or '0s'");
    }
    return (uint32_t)(ttl_ns / NS_PER_S);
}

static void read_selector(struct build *build, struct view view, const char *key,
                          struct spec_selector *selector)
{
    const struct view written = view_at(view, key);
    build_selector(build, written, selector);
    if (build_is_relative(written)) {
        build_complain(build, written, "as", MISTAKE_INAPPLICABLE_KEY,
                       "'as' and 'except' apply only to faults: select a node, a group or a role");
    }
    if (!keep_programs(build->spec, selector)) {
        build_complain(build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
                       "a name cannot point to a built-in model: select nodes that run programs");
    }
}

static void read_targets(struct build *build, struct view view, struct spec_dns_name *name)
{
    name->follows_role = view_has(view, "follow");
    name->target_count = 1 + view_count(view, "moves");
    struct spec_dns_target *targets =
        arena_alloc_array(build->arena, name->target_count, sizeof(*targets));
    name->targets = targets;
    if (name->follows_role && (view_has(view, "selector") || view_has(view, "moves"))) {
        build_complain(build, view, "follow", MISTAKE_CONFLICTING_KEYS,
                       "a name that follows a role has neither 'selector' nor 'moves'");
    } else if (name->follows_role && !view_has(view_at(view, "follow"), "role")) {
        build_complain(build, view, "follow", MISTAKE_MISSING_KEY,
                       "'follow' needs a role: write 'follow: {role: leader}'");
    } else if (!name->follows_role && !view_has(view, "selector")) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "the name points to no node: write 'selector' or 'follow'");
    }
    targets[0].at_ns = INT64_MIN;
    read_selector(build, view, name->follows_role ? "follow" : "selector", &targets[0].selector);
    for (uint32_t i = 1; i < name->target_count; i++) {
        const struct view move = view_item(view, "moves", i - 1);
        targets[i].at_ns = view_number(move, "at", 0);
        read_selector(build, move, "selector", &targets[i].selector);
        if (targets[i].at_ns <= targets[i - 1].at_ns) {
            build_complain(build, move, "at", MISTAKE_REVERSED_RANGE,
                           "each move must be later than the one before it");
        } else if (targets[i].at_ns >= build->spec->limit_ns) {
            build_complain(build, move, "at", MISTAKE_PAST_END,
                           "the name moves after the end of the run");
        }
    }
}

static bool is_taken(const struct build *build, const struct spec_dns *dns, const char *name)
{
    bool is_taken = strcmp(name, "localhost") == 0;
    for (sq_node node = 0; node < build->spec->node_count; node++) {
        is_taken = is_taken || strcmp(name, build->node_names[node]) == 0;
        const struct spec_host_names *host =
            dns->topology != NULL ? &dns->topology->hosts[node] : NULL;
        for (uint32_t i = 0; host != NULL && i < host->name_count; i++) {
            is_taken = is_taken || strcmp(name, host->names[i].name) == 0;
        }
    }
    for (uint32_t i = 0; i < dns->name_count; i++) {
        is_taken = is_taken || strcmp(name, dns->names[i].name) == 0;
    }
    return is_taken;
}

static void read_names(struct build *build, struct view view, struct spec_dns *dns)
{
    const uint32_t count = view_count(view, "names");
    struct spec_dns_name *names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    dns->names = names;
    for (; dns->name_count < count; dns->name_count++) {
        const struct view item = view_item(view, "names", dns->name_count);
        char *name = read_dns_name(build, item, "name");
        name[dns_name_host_length(name, dns->domain, strlen(dns->domain))] = '\0';
        if (is_taken(build, dns, name)) {
            build_complain(build, item, "name", MISTAKE_DUPLICATE_NAME,
                           "the name '%s' already exists: choose another one", name);
        }
        names[dns->name_count] = (struct spec_dns_name){
            .name = name,
            .port = (uint16_t)view_number(item, "port", 0),
            .ttl_s = read_ttl_s(build, item, dns->ttl_s),
            .delay_ns = view_number(item, "delay", dns->delay_ns),
        };
        read_targets(build, item, &names[dns->name_count]);
    }
}

/* This is decided here, so that a derived run without some faults has the same /etc/hosts. */
static bool has_changing_answers(const struct run_spec *spec)
{
    bool can_change = spec_has_new_addresses(spec);
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        can_change = can_change || spec->faults[i].kind == SPEC_DNS_CHAOS;
    }
    return can_change;
}

void build_dns(struct build *build)
{
    const struct view view = view_at(build->root, "dns");
    const struct node_set programs = program_nodes(build->spec);
    const struct spec_topology *topology = containers_read(build);
    if (view.node == NULL) {
        if (topology != NULL || has_changing_answers(build->spec)) {
            struct spec_dns *dns = arena_memdup(build->arena, spec_dns_defaults(), sizeof(*dns));
            dns->topology = topology;
            build->spec->dns = dns;
        }
        return;
    }
    if (node_set_is_empty(&programs)) {
        build_complain(build, build->root, "dns", MISTAKE_UNSUPPORTED_BY_MODEL,
                       "built-in models look up no names: remove 'dns', or write 'model: process'");
        return;
    }
    struct spec_dns *dns = arena_alloc(build->arena, sizeof(*dns));
    *dns = (struct spec_dns){
        .domain = view_has(view, "domain") ? read_dns_name(build, view, "domain") : "",
        .options = view_has(view, "options") ? view_text(view, "options") : "",
        .delay_ns = view_number(view, "delay", 0),
        .removes_down_nodes = view_number(view, "downNodes", 0) == 1,
        .has_ipv6 = view_number(view, "ipv6", 0) == 1,
        .topology = topology,
    };
    dns->ttl_s = read_ttl_s(build, view, SPEC_DNS_TTL_S);
    if (strlen(dns->domain) > SPEC_DNS_DOMAIN_MAX) {
        build_complain(build, view, "domain", MISTAKE_TOO_LARGE,
                       "the domain must have at most %d characters", SPEC_DNS_DOMAIN_MAX);
    }
    if (strlen(dns->options) > SPEC_DNS_OPTIONS_MAX || strchr(dns->options, '\n') != NULL) {
        build_complain(build, view, "options", MISTAKE_INVALID_VALUE,
                       "the options must be one line of at most %d characters",
                       SPEC_DNS_OPTIONS_MAX);
    }
    read_names(build, view, dns);
    build->spec->dns = dns;
}

void build_dns_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const places[] = {"node", "group", "zone", "region"};
    const struct view selector = view_at(view, "selector");
    bool has_place = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(places); i++) {
        has_place = has_place || view_has(selector, places[i]);
    }
    if (!has_place) { /* client nodes use the same name server, so they are not spared */
        fault->selector.nodes = node_set_all();
    }
    if (!keep_programs(build->spec, &fault->selector)) {
        build_complain(build, view, "kind", MISTAKE_UNSUPPORTED_BY_MODEL,
                       "built-in models look up no names: select nodes with 'model: process'");
    }
    fault->pattern_count = view_count(view, "patterns");
    const char **patterns =
        arena_alloc_array(build->arena, fault->pattern_count + 1, sizeof(*patterns));
    for (uint32_t i = 0; i < fault->pattern_count; i++) {
        patterns[i] = normalized(build, view_item_text(view, "patterns", i));
    }
    fault->patterns = patterns;
}
