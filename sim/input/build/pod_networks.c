/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of pods' names and resolvers. They belong to the main group. The resolver's settings
 * follow the kubelet's pkg/kubelet/network/dns/dns.go. A program outside pods has those of a pod in
 * the default namespace. */
#include "sim/base/base.h"
#include "sim/base/dns_name.h"
#include "sim/input/build/build_services.h"
#include "sim/input/option.h"
#include "sim/spec/pod.h"

#include <string.h>

#define LABEL_MAX  63
#define SEARCH_MAX 2048 /* characters of all search domains, as in Kubernetes */

const char *pod_networks_check_label(struct build *build, struct view view, const char *key,
                                     const char *text)
{
    const size_t length = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-");
    if (length == 0 || length > LABEL_MAX || text[length] != '\0') {
        build_complain(build, view, key, MISTAKE_INVALID_NAME,
                       "%s: '%s' is not a DNS label: write at most %d lowercase letters, digits "
                       "and '-'",
                       key, text, LABEL_MAX);
    }
    return text;
}

static void add_word(struct text *line, const char *word)
{
    text_printf(line, "%s%s", line->length > 0 && word[0] != '\0' ? " " : "", word);
}

static const char *read_search(struct build *build, struct view view, struct spec_texts domains,
                               const char *first)
{
    struct text line;
    text_init(&line);
    add_word(&line, first);
    for (uint32_t i = 0; i < domains.count && line.length <= SEARCH_MAX; i++) {
        char *domain = arena_strdup(build->arena, domains.items[i]);
        dns_name_normalize(domain);
        add_word(&line, domain);
        if (!dns_name_is_valid(domain) || line.length > SEARCH_MAX) {
            build_complain(build, view, "dnsSearch", MISTAKE_INVALID_NAME,
                           "dnsSearch: write DNS names with at most %d characters in total",
                           SEARCH_MAX);
        }
    }
    return text_finish(&line, build->arena);
}

/* musl takes the first `ndots` of a line, and glibc the last. */
static const char *read_options(struct build *build, struct view view,
                                const struct spec_program *program, const struct spec_dns *dns)
{
    struct text line;
    text_init(&line);
    add_word(&line, dns->options);
    for (uint32_t i = 0; i < program->dns_options.count; i++) {
        add_word(&line, program->dns_options.items[i]);
    }
    if (line.length > SEARCH_MAX || strchr(text_of(&line), '\n') != NULL) {
        build_complain(build, view, "dnsOptions", MISTAKE_INVALID_OPTION,
                       "dnsOptions: the options must fit into one line of %d characters",
                       SEARCH_MAX);
    }
    if (program->dns_policy == SPEC_DNS_CLUSTER_FIRST && strstr(text_of(&line), "ndots:") == NULL) {
        add_word(&line, "ndots:5");
    }
    return text_finish(&line, build->arena);
}

static void check_options(struct build *build, struct view view, const struct spec_group *part)
{
    static const uint32_t of_pods[] = {SPEC_ROW_namespace_name, SPEC_ROW_subdomain,
                                       SPEC_ROW_dns_policy, SPEC_ROW_dns_search,
                                       SPEC_ROW_dns_options};
    static const uint32_t of_docker[] = {
        SPEC_ROW_networks, SPEC_ROW_aliases,     SPEC_ROW_container_name,     SPEC_ROW_links,
        SPEC_ROW_ports,    SPEC_ROW_domain_name, SPEC_ROW_has_dynamic_address};
    static const uint32_t of_main[] = {SPEC_ROW_hostname, SPEC_ROW_extra_hosts};
    const bool is_main = spec_is_pod(part);
    const struct {
        const uint32_t *rows;
        size_t count;
        const char *text;
    } rules[] = {
        {of_pods, is_main ? 0 : ARRAY_COUNT(of_pods), "applies only to the main group of a pod"},
        {of_main, is_main || !spec_is_container(part) ? 0 : ARRAY_COUNT(of_main),
         "belongs to the pod's main group"},
        {of_docker, spec_is_container(part) ? ARRAY_COUNT(of_docker) : 0,
         "does not apply to a pod: write a Service in 'services'"}};
    for (size_t k = 0; k < ARRAY_COUNT(rules); k++) {
        for (size_t i = 0; i < rules[k].count; i++) {
            const char *name = spec_program_options[rules[k].rows[i]].name;
            if (spec_program_has(spec_program_of(part), rules[k].rows[i])) {
                build_complain(build, view, name, MISTAKE_INAPPLICABLE_KEY, "'%s' %s", name,
                               rules[k].text);
            }
        }
    }
}

static void read_part(struct build *build, struct view view, const struct spec_group *part,
                      const struct spec_dns *dns, struct spec_pod_network *nodes)
{
    const struct spec_program *program = spec_program_of(part);
    const char *domain = dns->services->domain;
    struct spec_pod_network network = {.is_in_pod = spec_is_container(part),
                                       .sees_cluster = program->dns_policy != SPEC_DNS_DEFAULT,
                                       .namespace_name = SPEC_DEFAULT_NAMESPACE,
                                       .subdomain = program->subdomain};
    check_options(build, view, part);
    if (program->namespace_name[0] != '\0') {
        network.namespace_name =
            pod_networks_check_label(build, view, "namespace", program->namespace_name);
    }
    if (program->subdomain[0] != '\0') {
        pod_networks_check_label(build, view, "subdomain", program->subdomain);
    }
    network.search = read_search(build, view, program->dns_search,
                                 program->dns_policy == SPEC_DNS_CLUSTER_FIRST
                                     ? arena_printf(build->arena, "%s.svc.%s svc.%s %s",
                                                    network.namespace_name, domain, domain, domain)
                                     : "");
    network.options = read_options(build, view, program, dns);
    for (sq_node node = part->first; node < part->first + part->count; node++) {
        nodes[node] = network;
        if (spec_is_pod(part) && program->hostname[0] != '\0') {
            nodes[node].hostname = pod_networks_check_label(
                build, view, "hostname", dns->topology->hosts[node].names[1].name);
        }
    }
}

const struct spec_pod_network *pod_networks_read(struct build *build, const struct spec_dns *dns)
{
    const struct run_spec *spec = build->spec;
    struct spec_pod_network *nodes =
        arena_alloc_array(build->arena, spec->node_count, sizeof(*nodes));
    for (uint32_t index = 0; index < build->entry_count; index++) {
        const struct build_entry *entry = &build->entries[index];
        for (uint32_t copy = 0; copy < entry->count; copy++) {
            const struct spec_group *group = &spec->groups[entry->first + copy];
            for (uint32_t i = 0; spec_runs_programs(group) && i < spec_part_count(group); i++) {
                struct schema_object *object = arena_alloc(build->arena, sizeof(*object));
                *object = option_object(group->model, build->arena);
                read_part(build,
                          view_of(object, view_node(build_part_view(build, index, i), "options")),
                          spec_part(group, i), dns, nodes);
            }
        }
    }
    for (sq_node node = 0; node < spec->node_count; node++) {
        const sq_node main = nodes[node].is_in_pod ? spec_main_node(spec, node) : node;
        nodes[node] = nodes[main];
        nodes[node].main = main;
    }
    return nodes;
}
