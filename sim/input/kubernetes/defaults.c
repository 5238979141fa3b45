/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The API server's defaults that depend on other fields or on the API version. They follow the
 * files defaults.go below pkg/apis of Kubernetes. */
#include "sim/input/kubernetes/fields.h"

#include "sim/input/kubernetes/manifests.h"

#include <string.h>

/* Sets the value at a path of keys. The path's length limits the recursion. */
static const struct yaml_node *with_path(struct arena *arena, const struct yaml_node *node,
                                         const char *path, const struct yaml_node *value)
{
    const size_t length = strcspn(path, ".");
    const char *key = arena_strndup(arena, path, length);
    if (value != NULL && path[length] == '.') {
        value = with_path(arena, yaml_find(node, key), path + length + 1, value);
    }
    return convert_with(arena, node, key, value);
}

static const struct yaml_node *with_default(struct arena *arena, const struct yaml_node *node,
                                            const char *path, const char *text)
{
    return convert_at(node, path) != NULL
               ? node
               : with_path(arena, node, path, convert_scalar(arena, node, text));
}

/* For the fields in which the API server cannot tell 0 from an absent value. */
static const struct yaml_node *with_nonzero(struct arena *arena, const struct yaml_node *node,
                                            const char *key, const char *text)
{
    const char *own = convert_text(node, key);
    return *own != '\0' && strcmp(own, "0") != 0
               ? node
               : convert_with(arena, node, key, convert_scalar(arena, node, text));
}

typedef const struct yaml_node *item_step(struct arena *arena, const struct yaml_node *item);

static const struct yaml_node *with_items(struct arena *arena, const struct yaml_node *node,
                                          const char *path, item_step *step)
{
    const struct yaml_node *list = convert_at(node, path);
    struct collection items;
    collection_init(&items, arena, list);
    for (uint32_t i = 0; i < items.count; i++) {
        items.values[i] = step(arena, items.values[i]);
    }
    return list == NULL ? node : with_path(arena, node, path, collection_sequence(&items, list));
}

static const struct yaml_node *complete_container(struct arena *arena,
                                                  const struct yaml_node *container)
{
    static const char *const keys[] = {"startupProbe", "readinessProbe", "livenessProbe", NULL};
    for (const char *const *key = keys; *key != NULL; key++) {
        const struct yaml_node *probe = yaml_find(container, *key);
        if (probe != NULL) {
            probe = with_nonzero(arena, probe, "periodSeconds", "10");
            probe = with_nonzero(arena, probe, "timeoutSeconds", "1");
            probe = with_nonzero(arena, probe, "successThreshold", "1");
            probe = with_nonzero(arena, probe, "failureThreshold", "3");
            container = convert_with(arena, container, *key, probe);
        }
    }
    return container;
}

static const struct yaml_node *complete_volume(struct arena *arena, const struct yaml_node *volume)
{
    static const char *const keys[] = {"configMap", "secret", "downwardAPI", NULL};
    for (const char *const *key = keys; *key != NULL; key++) {
        if (yaml_find(volume, *key) != NULL) {
            return with_default(arena, volume, arena_printf(arena, "%s.defaultMode", *key), "420");
        }
    }
    return volume;
}

static const struct yaml_node *complete_pod(struct arena *arena, const struct yaml_node *pod)
{
    pod = with_items(arena, pod, "spec.containers", complete_container);
    pod = with_items(arena, pod, "spec.initContainers", complete_container);
    if (convert_at(pod, "spec.serviceAccountName") == NULL) {
        pod = with_path(arena, pod, "spec.serviceAccountName",
                        convert_at(pod, "spec.serviceAccount"));
    }
    return with_items(arena, pod, "spec.volumes", complete_volume);
}

static const struct yaml_node *complete_port(struct arena *arena, const struct yaml_node *port)
{
    return with_nonzero(arena, port, "targetPort", convert_text(port, "port"));
}

static bool has_text(const struct yaml_node *object, const char *path, const char *text)
{
    return strcmp(convert_text(object, path), text) == 0;
}

static const struct yaml_node *complete_workload(struct arena *arena,
                                                 const struct yaml_node *object)
{
    const bool is_oldest = text_glob("*/v1beta1", convert_text(object, "apiVersion"));
    if (is_oldest && convert_at(object, "spec.selector") == NULL) {
        object = with_path(arena, object, "spec.selector.matchLabels",
                           convert_at(object, "spec.template.metadata.labels"));
    }
    if (kubernetes_is_kind(object, "StatefulSet")) {
        /* A strategy that names its type gets no `rollingUpdate`. */
        if (!is_oldest && convert_at(object, "spec.updateStrategy.type") == NULL) {
            object =
                with_default(arena, object, "spec.updateStrategy.rollingUpdate.partition", "0");
        }
        object = with_default(arena, object, "spec.updateStrategy.type",
                              is_oldest ? "OnDelete" : "RollingUpdate");
    } else if (kubernetes_is_kind(object, "Job")) {
        if (has_text(object, "spec.parallelism", "1")) {
            object = with_default(arena, object, "spec.completions", "1");
        }
    } else if (has_text(object, "spec.strategy.type", "RollingUpdate")) {
        const char *amount = has_text(object, "apiVersion", "extensions/v1beta1") ? "1" : "25%";
        object = with_default(arena, object, "spec.strategy.rollingUpdate.maxSurge", amount);
        object = with_default(arena, object, "spec.strategy.rollingUpdate.maxUnavailable", amount);
    }
    return with_path(arena, object, "spec.template",
                     complete_pod(arena, convert_at(object, "spec.template")));
}

const struct yaml_node *kubernetes_add_defaults(struct arena *arena, const struct yaml_node *object)
{
    if (kubernetes_is_kind(object, "Pod")) {
        return complete_pod(arena, object);
    }
    if (kubernetes_template_of(object) != NULL) {
        return complete_workload(arena, object);
    }
    if (!kubernetes_is_kind(object, "Service")) {
        return object;
    }
    if (has_text(object, "spec.sessionAffinity", "ClientIP")) {
        object = with_default(arena, object, "spec.sessionAffinityConfig.clientIP.timeoutSeconds",
                              "10800");
    }
    return with_items(arena, object, "spec.ports", complete_port);
}
