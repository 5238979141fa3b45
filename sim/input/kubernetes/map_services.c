/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns Services and disruption budgets into the scenario's lists, and describes Services in
 * variables as the kubelet's envvars.go does. */
#include "sim/input/kubernetes/map.h"

#include "sim/input/kubernetes/value.h"
#include "sim/spec/service.h"

#include <ctype.h>
#include <string.h>

/* ----------------------------------------------------------------------------------- selectors */

static bool has_labels(const struct yaml_node *labels, const struct yaml_node *wanted)
{
    bool is_match = true;
    for (uint32_t i = 0; i < kubernetes_count(wanted) && is_match; i++) {
        const struct yaml_node *value = yaml_find(labels, wanted->keys[i]->text);
        is_match = value != NULL && strcmp(value->text, wanted->items[i]->text) == 0;
    }
    return is_match;
}

static bool meets(const struct yaml_node *labels, const struct yaml_node *expression)
{
    const struct yaml_node *value = yaml_find(labels, convert_text(expression, "key"));
    const struct yaml_node *values = yaml_find(expression, "values");
    const char *operation = convert_text(expression, "operator");
    bool is_found = value != NULL && kubernetes_is_one_of(operation, "Exists|DoesNotExist");
    for (uint32_t i = 0; i < kubernetes_count(values) && value != NULL; i++) {
        is_found |= strcmp(values->items[i]->text, value->text) == 0;
    }
    return is_found == kubernetes_is_one_of(operation, "In|Exists");
}

bool kubernetes_selects(const struct yaml_node *selector, const struct yaml_node *labels)
{
    const struct yaml_node *expressions = yaml_find(selector, "matchExpressions");
    bool is_match = selector != NULL && has_labels(labels, yaml_find(selector, "matchLabels"));
    for (uint32_t i = 0; i < kubernetes_count(expressions) && is_match; i++) {
        is_match = meets(labels, expressions->items[i]);
    }
    return is_match;
}

static bool is_neighbor(const struct kubernetes_workload *workload, const struct yaml_node *object)
{
    return workload->runs && kubernetes_has(workload->object, "metadata.namespace",
                                            convert_text(object, "metadata.namespace"));
}

/* ------------------------------------------------------------------------------------ Services */

static const char *namespace_of(const struct yaml_node *entry)
{
    return convert_at(entry, "namespace") != NULL ? convert_text(entry, "namespace") : "default";
}

/* Lays the scenario's own entries over those of the manifests. `own` may still have the entries of
 * an earlier expansion. */
static const struct yaml_node *with_own(struct collection *entries, const struct yaml_node *own)
{
    if (own != NULL && own->kind != YAML_SEQUENCE) {
        return own; /* the schema reports it */
    }
    const uint32_t count = entries->count;
    for (uint32_t i = 0; i < kubernetes_count(own); i++) {
        const struct yaml_node *entry = own->items[i];
        uint32_t at = 0;
        while (at < count &&
               (!kubernetes_has(entries->values[at], "name", convert_text(entry, "name")) ||
                strcmp(namespace_of(entries->values[at]), namespace_of(entry)) != 0)) {
            at++;
        }
        if (!entry->is_converted && at < count) {
            entries->values[at] = entry;
        } else if (!entry->is_converted) {
            collection_append(entries, entry);
        }
    }
    return entries->count > 0 ? collection_sequence(entries, entries->values[0]) : NULL;
}

/* The number of a named port in each workload that has it. */
static const struct yaml_node *target_ports_of(const struct kubernetes_map *map,
                                               const struct yaml_node *service,
                                               const struct yaml_node *port)
{
    const struct yaml_node *name = yaml_find(port, "targetPort");
    const struct yaml_node *found = yaml_mapping_new(map->arena, name->place, NULL, NULL, 0);
    for (uint32_t i = 0; i < map->workload_count; i++) {
        const struct kubernetes_workload *workload = &map->workloads[i];
        const char *group = workload->containers[0].group->text;
        for (uint32_t k = 0; k < workload->container_count && is_neighbor(workload, service); k++) {
            const struct kubernetes_container *container = &workload->containers[k];
            const struct yaml_node *own =
                kubernetes_named(yaml_find(container->spec, "ports"), name->text);
            if (kubernetes_has(own, "protocol", convert_text(port, "protocol")) &&
                (!container->is_init ||
                 kubernetes_has(container->spec, "restartPolicy", "Always")) &&
                yaml_find(found, group) == NULL) {
                found = convert_with(map->arena, found, group, yaml_find(own, "containerPort"));
            }
        }
    }
    return found;
}

static const struct yaml_node *ports_of(struct kubernetes_map *map, const struct yaml_node *service)
{
    struct arena *arena = map->arena;
    const struct yaml_node *list = convert_at(service, "spec.ports");
    struct collection ports;
    collection_init(&ports, arena, NULL);
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        const struct yaml_node *item = list->items[i];
        const struct yaml_node *target = yaml_find(item, "targetPort");
        if (kubernetes_has(item, "protocol", "SCTP")) {
            kubernetes_refuse(&map->report, item, "SCTP", "The network has only TCP and UDP.");
            continue;
        }
        const struct yaml_node *port = convert_with(arena, NULL, "name", yaml_find(item, "name"));
        port = convert_with(arena, port, "port", yaml_find(item, "port"));
        port = convert_with(arena, port, "protocol", yaml_find(item, "protocol"));
        collection_append(&ports, target->text[strspn(target->text, "0123456789")] == '\0'
                                      ? convert_with(arena, port, "targetPort", target)
                                      : convert_with(arena, port, "targetPorts",
                                                     target_ports_of(map, service, item)));
    }
    return ports.count > 0 ? collection_sequence(&ports, list) : NULL;
}

static const struct yaml_node *service_of(struct kubernetes_map *map,
                                          const struct yaml_node *object)
{
    struct arena *arena = map->arena;
    const struct yaml_node *spec = yaml_find(object, "spec");
    const struct yaml_node *address = yaml_find(spec, "clusterIP");
    const struct yaml_node *selector = yaml_find(spec, "selector");
    const struct yaml_node *entry =
        convert_with(arena, NULL, "name", convert_at(object, "metadata.name"));
    entry = convert_with(arena, entry, "namespace", convert_at(object, "metadata.namespace"));
    if (kubernetes_has(spec, "type", "ExternalName")) {
        return convert_with(arena, entry, "externalName", yaml_find(spec, "externalName"));
    }
    if (kubernetes_has(address, "", "None")) {
        entry = convert_with(arena, entry, "headless", convert_scalar(arena, address, "true"));
    } else if (address != NULL) {
        kubernetes_warn(&map->report, address, "clusterIP", "The Service gets another address.");
    }
    if (kubernetes_has(spec, "internalTrafficPolicy", "Local")) {
        kubernetes_refuse(&map->report, yaml_find(spec, "internalTrafficPolicy"),
                          "internalTrafficPolicy", "Each pod has its own machine.");
    }
    entry =
        convert_with(arena, entry, "selector", kubernetes_count(selector) > 0 ? selector : NULL);
    if (kubernetes_has(spec, "publishNotReadyAddresses", "true")) {
        entry = convert_with(arena, entry, "publishNotReadyAddresses",
                             yaml_find(spec, "publishNotReadyAddresses"));
    }
    if (kubernetes_has(spec, "sessionAffinity", "ClientIP") &&
        !kubernetes_has(address, "", "None")) {
        entry = convert_with(
            arena, entry, "sessionAffinity",
            kubernetes_seconds(arena,
                               convert_at(spec, "sessionAffinityConfig.clientIP.timeoutSeconds")));
    }
    return convert_with(arena, entry, "ports", ports_of(map, object));
}

const struct yaml_node *kubernetes_services(struct kubernetes_map *map, const struct yaml_node *own)
{
    struct collection entries;
    collection_init(&entries, map->arena, NULL);
    for (uint32_t i = 0; i < map->objects->count; i++) {
        const struct yaml_node *object = map->objects->items[i];
        if (kubernetes_is_kind(object, "Service")) {
            collection_append(&entries, convert_literal(map->arena, service_of(map, object)));
        }
    }
    return with_own(&entries, own);
}

/* ------------------------------------------------------------------------------------- budgets */

/* NULL: the budget selects no pod. */
static const struct yaml_node *budget_of(struct kubernetes_map *map, const struct yaml_node *object)
{
    static const char *const keys[] = {"minAvailable", "maxUnavailable",
                                       "unhealthyPodEvictionPolicy", NULL};
    struct arena *arena = map->arena;
    const struct yaml_node *name = convert_at(object, "metadata.name");
    const struct yaml_node *selector = convert_at(object, "spec.selector");
    if (kubernetes_has(object, "apiVersion", "policy/v1beta1") &&
        kubernetes_count(yaml_find(selector, "matchLabels")) == 0 &&
        yaml_find(selector, "matchExpressions") == NULL) {
        selector = NULL; /* an empty one selects all pods only in policy/v1 */
    }
    const struct yaml_node *groups = NULL;
    bool is_used = false;
    for (uint32_t i = 0; i < map->workload_count; i++) {
        const struct kubernetes_workload *workload = &map->workloads[i];
        const bool is_match = kubernetes_selects(selector, workload->labels);
        is_used |= is_match && !workload->runs;
        if (is_match && is_neighbor(workload, object)) {
            groups = convert_append(arena, groups, workload->containers[0].group);
        }
    }
    if (groups == NULL) {
        if (!is_used) {
            kubernetes_warn(&map->report, name, "PodDisruptionBudget",
                            "Its selector matches the pod template of no workload.");
        }
        return NULL;
    }
    const struct yaml_node *entry = convert_with(arena, NULL, "name", name);
    entry = convert_with(arena, entry, "selector", convert_with(arena, NULL, "group", groups));
    for (const char *const *key = keys; *key != NULL; key++) {
        entry = convert_with(arena, entry, *key, yaml_find(yaml_find(object, "spec"), *key));
    }
    if (yaml_find(entry, "minAvailable") == NULL && yaml_find(entry, "maxUnavailable") == NULL) {
        /* The disruption controller then allows no eviction. */
        entry = convert_with(arena, entry, "maxUnavailable", convert_scalar(arena, name, "0"));
    }
    return convert_literal(arena, entry);
}

const struct yaml_node *kubernetes_budgets(struct kubernetes_map *map, const struct yaml_node *own)
{
    struct collection entries;
    collection_init(&entries, map->arena, NULL);
    for (uint32_t i = 0; i < map->objects->count; i++) {
        const struct yaml_node *object = map->objects->items[i];
        const struct yaml_node *budget =
            kubernetes_is_kind(object, "PodDisruptionBudget") ? budget_of(map, object) : NULL;
        if (budget != NULL) {
            collection_append(&entries, budget);
        }
    }
    return with_own(&entries, own);
}

/* ----------------------------------------------------------------------------------- variables */

static void put(struct collection *variables, const struct yaml_node *cause, char *name,
                const char *value)
{
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(*at == '-' ? '_' : toupper((unsigned char)*at));
    }
    collection_put_text(variables, cause, name, value);
}

static void put_service(struct collection *variables, const struct yaml_node *cause,
                        const struct yaml_node *service, const char *address)
{
    struct arena *arena = variables->arena;
    const char *name = convert_text(service, "name");
    const struct yaml_node *ports = yaml_find(service, "ports");
    put(variables, cause, arena_printf(arena, "%s_SERVICE_HOST", name), address);
    for (uint32_t i = 0; i < kubernetes_count(ports); i++) {
        const char *port = convert_text(ports->items[i], "port");
        const char *label = convert_text(ports->items[i], "name");
        const char *protocol =
            text_is_same_word(convert_text(ports->items[i], "protocol"), "udp") ? "udp" : "tcp";
        const char *url = arena_printf(arena, "%s://%s:%s", protocol, address, port);
        const char *prefix = arena_printf(arena, "%s_PORT_%s_%s", name, port, protocol);
        if (i == 0) {
            put(variables, cause, arena_printf(arena, "%s_SERVICE_PORT", name), port);
            put(variables, cause, arena_printf(arena, "%s_PORT", name), url);
        }
        if (*label != '\0') {
            put(variables, cause, arena_printf(arena, "%s_SERVICE_PORT_%s", name, label), port);
        }
        put(variables, cause, arena_strdup(arena, prefix), url);
        put(variables, cause, arena_printf(arena, "%s_PROTO", prefix), protocol);
        put(variables, cause, arena_printf(arena, "%s_PORT", prefix), port);
        put(variables, cause, arena_printf(arena, "%s_ADDR", prefix), address);
    }
}

void kubernetes_put_service_variables(const struct kubernetes_subject *subject,
                                      struct collection *variables)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *services = subject->map->services;
    const struct yaml_node *object = subject->workload->object;
    const struct yaml_node *cause = subject->container->group;
    put_service(variables, cause,
                yaml_parse_own("{name: kubernetes, ports: [{name: https, port: 443}]}", NULL),
                SPEC_API_SERVER_TEXT);
    /* Helm creates the Services after the pre-install hooks have run. */
    if (kubernetes_has(subject->workload->pod, "enableServiceLinks", "false") ||
        kubernetes_phase_of(object) == KUBERNETES_PRE_INSTALL) {
        return;
    }
    for (uint32_t i = 0; i < kubernetes_count(services); i++) {
        const struct yaml_node *service = services->items[i];
        const uint32_t number = spec_service_address(i);
        const char *address =
            convert_at(service, "address") != NULL
                ? convert_text(service, "address")
                : arena_printf(arena, "%u.%u.%u.%u", number >> 24, number >> 16 & 0xff,
                               number >> 8 & 0xff, number & 0xff);
        if (kubernetes_has(object, "metadata.namespace", namespace_of(service)) &&
            !kubernetes_has(service, "headless", "true") &&
            yaml_find(service, "externalName") == NULL) {
            put_service(variables, cause, service, address);
        }
    }
}
