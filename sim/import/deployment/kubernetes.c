/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a scenario that refers to Kubernetes manifests. Their Services take the place of a Compose
 * file's published ports. */
#include "sim/import/kinds.h"

#include "sim/import/deployment/project.h"
#include "sim/input/kubernetes/map.h"
#include "sim/input/kubernetes/value.h"
#include "sim/input/yaml_text.h"

#include <stdlib.h>
#include <string.h>

/* Users call only the Services of the first kind that the manifests have. */
enum exposure {
    EXPOSED, /* outside the cluster: by its type, or behind an Ingress or an HTTPRoute */
    INTERNAL,
    HEADLESS,
    EXPOSURE_COUNT,
};

struct manifests {
    struct arena *arena;
    const struct yaml_node *objects;
    const struct yaml_node *groups;
};

bool kubernetes_fits(const struct yaml_node *document)
{
    return kubernetes_is_kind(document, "Deployment|StatefulSet|Job|Pod");
}

static bool is_main(const struct yaml_node *group)
{
    return kubernetes_has(group, "options.pod", convert_text(group, "name"));
}

/* Does a route name the Service as a backend? YAML_DEPTH_MAX limits the recursion. */
static bool routes_to(const struct yaml_node *node, const char *name)
{
    const struct yaml_node *backends = yaml_find(node, "backendRefs");
    bool is_found = kubernetes_has(node, "service.name", name) ||
                    kubernetes_has(node, "serviceName", name) ||
                    kubernetes_named(backends, name) != NULL;
    for (uint32_t i = 0; i < kubernetes_count(node) && !is_found; i++) {
        is_found = routes_to(node->items[i], name);
    }
    return is_found;
}

static enum exposure exposure_of(const struct manifests *manifests, const struct yaml_node *service)
{
    bool is_exposed =
        kubernetes_is_one_of(convert_text(service, "spec.type"), "NodePort|LoadBalancer");
    for (uint32_t i = 0; i < manifests->objects->count && !is_exposed; i++) {
        const struct yaml_node *object = manifests->objects->items[i];
        is_exposed = kubernetes_is_kind(object, "Ingress|HTTPRoute") &&
                     routes_to(yaml_find(object, "spec"), convert_text(service, "metadata.name"));
    }
    return is_exposed                                          ? EXPOSED
           : kubernetes_has(service, "spec.clusterIP", "None") ? HEADLESS
                                                               : INTERNAL;
}

/* The object of a main group. */
static const struct yaml_node *workload_of(const struct manifests *manifests,
                                           const struct yaml_node *group)
{
    const struct yaml_node *name = convert_at(group, "options.controller.name");
    name = name != NULL ? name : yaml_find(group, "name");
    for (uint32_t i = 0; i < manifests->objects->count; i++) {
        const struct yaml_node *object = manifests->objects->items[i];
        if (kubernetes_is_kind(object, convert_text(group, "options.controller.kind")) &&
            kubernetes_has(object, "metadata.name", name->text) &&
            kubernetes_has(object, "metadata.namespace",
                           convert_text(group, "options.namespace"))) {
            return object;
        }
    }
    return NULL;
}

/* Where a Service's port leads in a pod. */
struct target {
    const char *group;
    uint16_t port; /* 0: nowhere */
};

/* The container that declares the port, or else the main one. */
static struct target target_of(const struct manifests *manifests,
                               const struct yaml_node *main_group, const char *port)
{
    static const char *const keys[] = {"containers", "initContainers", NULL};
    const struct yaml_node *pod =
        yaml_find(kubernetes_template_of(workload_of(manifests, main_group)), "spec");
    const char *own = convert_text(main_group, "name");
    for (const char *const *key = keys; *key != NULL; key++) {
        const struct yaml_node *containers = yaml_find(pod, *key);
        for (uint32_t i = 0; i < kubernetes_count(containers); i++) {
            const struct yaml_node *ports = yaml_find(containers->items[i], "ports");
            for (uint32_t k = 0; k < kubernetes_count(ports); k++) {
                const char *number = convert_text(ports->items[k], "containerPort");
                if (strcmp(number, port) != 0 && !kubernetes_has(ports->items[k], "name", port)) {
                    continue;
                }
                const char *name = arena_printf(manifests->arena, "%s-%s", own,
                                                convert_text(containers->items[i], "name"));
                const struct yaml_node *group = kubernetes_named(manifests->groups, name);
                return (struct target){kubernetes_has(group, "options.pod", own) ? name : own,
                                       (uint16_t)strtoul(number, NULL, 10)};
            }
        }
    }
    return (struct target){
        own, port[strspn(port, "0123456789")] == '\0' ? (uint16_t)strtoul(port, NULL, 10) : 0};
}

/* The number of the group's pods that the Service selects. `last` gets the index of one. */
static uint32_t count_selected(const struct manifests *manifests, const struct yaml_node *service,
                               const struct yaml_node *group, uint32_t *last)
{
    struct arena *arena = manifests->arena;
    const struct yaml_node *wanted = convert_at(service, "spec.selector");
    if (kubernetes_count(wanted) == 0 || !is_main(group) ||
        convert_at(group, "options.oneShot") != NULL ||
        !kubernetes_has(group, "options.namespace", convert_text(service, "metadata.namespace"))) {
        return 0;
    }
    const struct yaml_node *selector = convert_with(arena, NULL, "matchLabels", wanted);
    const struct yaml_node *labels = convert_at(group, "options.labels");
    const uint32_t pods = (uint32_t)strtoul(convert_text(group, "nodes"), NULL, 10);
    if (kubernetes_selects(selector, labels)) {
        return pods;
    }
    const char *name = convert_text(workload_of(manifests, group), "metadata.name");
    const char *pod = yaml_text_at(wanted, KUBERNETES_POD_NAME_LABEL);
    const char *index = strrchr(pod, '-') != NULL
                            ? strrchr(pod, '-') + 1
                            : yaml_text_at(wanted, KUBERNETES_POD_INDEX_LABEL);
    labels = convert_with(arena, labels, KUBERNETES_POD_INDEX_LABEL,
                          convert_scalar(arena, group, index));
    labels = convert_with(arena, labels, KUBERNETES_POD_NAME_LABEL,
                          convert_scalar(arena, group, arena_printf(arena, "%s-%s", name, index)));
    *last = (uint32_t)strtoul(index, NULL, 10);
    return *last < pods && kubernetes_has(group, "options.controller.kind", "StatefulSet") &&
           kubernetes_selects(selector, labels);
}

/* A path may be a regular expression, and a host a wildcard. */
static struct service_route route_of(struct arena *arena, const char *host, const char *path)
{
    path = arena_strndup(arena, path, strcspn(path, "(*?[$"));
    path = arena_strndup(arena, path, strlen(path) - text_glob("*.", path));
    return (struct service_route){.host =
                                      *host != '\0' ? web_replace(arena, host, "*", "www") : NULL,
                                  .path = web_is_plain_path(path) ? path : "/"};
}

static const struct yaml_node *first_at(const struct yaml_node *node, const char *path)
{
    return kubernetes_count(convert_at(node, path)) > 0 ? convert_at(node, path)->items[0] : NULL;
}

/* Adds the rules of an Ingress or an HTTPRoute that lead to the Service. */
static void add_routes(const struct yaml_node *object, const char *service, const char *group,
                       struct deployment *deployment)
{
    struct arena *arena = deployment->arena;
    const struct yaml_node *rules = convert_at(object, "spec.rules");
    const bool strips = web_matches(
        kubernetes_annotation(object, "nginx.ingress.kubernetes.io/rewrite-target"), "/|/$?");
    for (uint32_t i = 0; i < kubernetes_count(rules); i++) {
        const struct yaml_node *rule = rules->items[i];
        const struct yaml_node *paths = convert_at(rule, "http.paths");
        for (uint32_t k = 0; k < kubernetes_count(paths); k++) {
            struct service_route route =
                route_of(arena, convert_text(rule, "host"), convert_text(paths->items[k], "path"));
            route.is_stripped = strips;
            if (routes_to(paths->items[k], service)) {
                deployment_add_route(deployment, group, route);
            }
        }
        if (paths == NULL && routes_to(rule, service)) {
            deployment_add_route(deployment, group,
                                 route_of(arena,
                                          convert_text(first_at(object, "spec.hostnames"), ""),
                                          convert_text(first_at(rule, "matches"), "path.value")));
        }
    }
}

/* Publishes the ports to which a Service leads. False: there is none, or only a console. */
static bool publish(const struct manifests *manifests, const struct yaml_node *service,
                    struct deployment *deployment)
{
    const struct yaml_node *ports = convert_at(service, "spec.ports");
    bool has_any = false;
    for (uint32_t i = 0; i < manifests->groups->count; i++) {
        const struct yaml_node *group = manifests->groups->items[i];
        const bool is_selected = count_selected(manifests, service, group, &(uint32_t){0}) > 0;
        for (uint32_t k = 0; k < kubernetes_count(ports) && is_selected; k++) {
            const struct target target =
                target_of(manifests, group, convert_text(ports->items[k], "targetPort"));
            if (target.port == 0 || !kubernetes_has(ports->items[k], "protocol", "TCP")) {
                continue;
            }
            deployment_publish(deployment, target.group, target.port);
            const uint16_t outer =
                (uint16_t)strtoul(convert_text(ports->items[k], "nodePort"), NULL, 10);
            if (outer != 0) {
                deployment_add_route(deployment, target.group,
                                     (struct service_route){.port = outer});
            }
            for (uint32_t n = 0; n < manifests->objects->count; n++) {
                if (kubernetes_is_kind(manifests->objects->items[n], "Ingress|HTTPRoute")) {
                    add_routes(manifests->objects->items[n], convert_text(service, "metadata.name"),
                               target.group, deployment);
                }
            }
            const struct service *own = deployment_find(deployment, target.group);
            has_any |= own == NULL || !deployment_is_console(deployment, own);
        }
    }
    return has_any;
}

/* `kubectl port-forward` usually keeps the number of the port. */
static bool is_forwarded(const struct yaml_node *service, const struct curl_commands *commands)
{
    const struct yaml_node *ports = convert_at(service, "spec.ports");
    bool is_found = false;
    for (uint32_t i = 0; i < commands->count; i++) {
        const char *colon = strrchr(web_get(&commands->items[i].request.headers, "host"), ':');
        for (uint32_t k = 0; colon != NULL && k < kubernetes_count(ports); k++) {
            is_found |= kubernetes_has(ports->items[k], "port", colon + 1) ||
                        kubernetes_has(ports->items[k], "targetPort", colon + 1);
        }
    }
    return is_found;
}

/* If only one of several pods has a Service of its own, that pod is the primary. */
static void read_names(const struct manifests *manifests, struct service *own)
{
    const char *host = kubernetes_annotation(
        is_main(own->group) ? workload_of(manifests, own->group) : NULL, DEPLOYMENT_STAND_IN);
    bool is_only = !kubernetes_has(own->group, "nodes", "1");
    for (uint32_t i = 0; i < manifests->objects->count; i++) {
        const struct yaml_node *object = manifests->objects->items[i];
        uint32_t pod = 0;
        const uint32_t count = kubernetes_is_kind(object, "Service")
                                   ? count_selected(manifests, object, own->group, &pod)
                                   : 0;
        if (count > 0) {
            own->aliases =
                convert_append(manifests->arena, own->aliases, convert_at(object, "metadata.name"));
        }
        if (count == 1) {
            is_only &= own->primary_service == NULL || own->primary_pod == pod;
            own->primary_service = convert_text(object, "metadata.name");
            own->primary_pod = pod;
        }
    }
    own->primary_service = is_only ? own->primary_service : NULL;
    own->stands_for = *host != '\0' ? host : NULL;
}

/* The groups that can serve, each with the number of its pods. */
static const struct yaml_node *servers_of(const struct manifests *manifests)
{
    struct collection servers;
    collection_init(&servers, manifests->arena, NULL);
    for (uint32_t i = 0; i < manifests->groups->count; i++) {
        const struct yaml_node *group = manifests->groups->items[i];
        const struct yaml_node *main_group =
            kubernetes_named(manifests->groups, convert_text(group, "options.pod"));
        if (is_main(group) || (!kubernetes_has(group, "options.container", "init") &&
                               convert_at(main_group, "options.oneShot") == NULL)) {
            collection_append(&servers, convert_with(manifests->arena, group, "nodes",
                                                     yaml_find(main_group, "nodes")));
        }
    }
    return collection_sequence(&servers, manifests->groups);
}

static void write_test(struct import *import, const struct project *project,
                       const struct yaml_node *groups, struct text *out)
{
    const struct kubernetes_request request = {project->files, project->file_count, "default"};
    struct diag unread; /* project_expand has reported the same warnings */
    diag_init(&unread);
    const struct manifests manifests = {import->arena,
                                        kubernetes_read(&request, import->arena, &unread), groups};
    diag_release(&unread);
    struct deployment deployment;
    deployment_init(&deployment, servers_of(&manifests), import->arena);
    for (uint32_t i = 0; i < deployment.service_count; i++) {
        read_names(&manifests, &deployment.services[i]);
    }
    bool has_any = false;
    for (enum exposure exposure = EXPOSED; exposure < EXPOSURE_COUNT && !has_any; exposure++) {
        for (uint32_t i = 0; i < kubernetes_count(manifests.objects); i++) {
            const struct yaml_node *object = manifests.objects->items[i];
            if (kubernetes_is_kind(object, "Service") &&
                exposure_of(&manifests, object) == exposure) {
                has_any |= publish(&manifests, object, &deployment);
            } else if (kubernetes_is_kind(object, "Service") &&
                       is_forwarded(object, project->commands)) {
                (void)publish(&manifests, object, &deployment);
            }
        }
    }
    project_write_test(import, project, &deployment, out);
}

bool kubernetes_write(struct import *import, const struct import_options *options, struct text *out,
                      uint32_t *missed)
{
    if (options->variable_count > 0) {
        return diag_error(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                          MISTAKE_UNSUPPORTED_FORMAT,
                          "--variable needs a Compose file. Give a chart its values when you "
                          "render it");
    }
    struct project project = project_of(import, options, "kubernetes");
    const struct yaml_node *tree = project_expand(import, &project, missed);
    if (tree != NULL && options->is_part) {
        project_write_part(import, &project, out);
    } else if (tree != NULL) {
        write_test(import, &project, convert_at(tree, "system.groups"), out);
    }
    return tree != NULL && import->diag->count == 0;
}
