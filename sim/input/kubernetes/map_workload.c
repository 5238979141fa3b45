/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a workload into groups. Its main group has the options of the whole pod: the controller,
 * the names, and the order of Helm's hooks. */
#include "sim/input/kubernetes/map.h"

#include "sim/input/kubernetes/value.h"

#include <stdlib.h>
#include <string.h>

#define UNREACHABLE_TAINT "node.kubernetes.io/unreachable"
#define HOSTNAME_LABEL    "kubernetes.io/hostname"

bool kubernetes_has(const struct yaml_node *node, const char *path, const char *text)
{
    return strcmp(convert_text(node, path), text) == 0;
}

const struct yaml_node *kubernetes_named(const struct yaml_node *list, const char *name)
{
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        if (kubernetes_has(list->items[i], "name", name)) {
            return list->items[i];
        }
    }
    return NULL;
}

const struct yaml_node *kubernetes_seconds(struct arena *arena, const struct yaml_node *number)
{
    return number == NULL ? NULL
                          : convert_scalar(arena, number, arena_printf(arena, "%ss", number->text));
}

const struct yaml_node *kubernetes_at_most(struct kubernetes_report *report,
                                           const struct yaml_node *parent, const char *key,
                                           int64_t most)
{
    const struct yaml_node *number = yaml_find(parent, key);
    if (number == NULL || strtoll(number->text, NULL, 10) <= most) {
        return number;
    }
    const char *text = arena_printf(report->arena, "%lld", (long long)most);
    kubernetes_warn(report, number, key,
                    arena_printf(report->arena, "It uses its maximum of %s instead.", text));
    return convert_scalar(report->arena, number, text);
}

static const struct yaml_node *find_any(const struct kubernetes_subject *subject, const char *kind,
                                        const char *name)
{
    const char *space = convert_text(subject->workload->object, "metadata.namespace");
    return collection_find(&subject->map->by_name,
                           arena_printf(subject->map->arena, "%s %s/%s", kind, space, name));
}

/* Helm creates the other objects only after the pre-install hooks have completed. */
const struct yaml_node *kubernetes_find(const struct kubernetes_subject *subject, const char *kind,
                                        const char *name)
{
    const struct yaml_node *object = find_any(subject, kind, name);
    const bool is_early = kubernetes_phase_of(subject->workload->object) == KUBERNETES_PRE_INSTALL;
    return is_early && kubernetes_phase_of(object) != KUBERNETES_PRE_INSTALL ? NULL : object;
}

void kubernetes_report_missing(const struct kubernetes_subject *subject, const char *kind,
                               const struct yaml_node *name)
{
    struct kubernetes_report *report = &subject->map->report;
    if (find_any(subject, kind, name->text) != NULL) {
        kubernetes_fail(report, name, MISTAKE_MISSING_OBJECT,
                        "this pre-install hook never starts, because Helm creates the %s '%s' only "
                        "after it. Make that object a pre-install hook too",
                        kind, name->text);
    } else {
        kubernetes_fail(report, name, MISTAKE_MISSING_OBJECT,
                        "the manifests have no %s '%s' in the namespace '%s', so the pod never "
                        "starts. Add a file that has it to 'system.kubernetes.files'",
                        kind, name->text,
                        convert_text(subject->workload->object, "metadata.namespace"));
    }
}

const struct yaml_node *kubernetes_replicas(struct arena *arena, const struct yaml_node *object)
{
    if (kubernetes_is_kind(object, "Pod")) {
        return convert_scalar(arena, object, "1");
    }
    if (!kubernetes_is_kind(object, "Job")) {
        return convert_at(object, "spec.replicas");
    }
    if (kubernetes_has(object, "spec.suspend", "true") ||
        kubernetes_has(object, "spec.parallelism", "0")) {
        return convert_scalar(arena, object, "0");
    }
    const struct yaml_node *completions = convert_at(object, "spec.completions");
    return completions != NULL ? completions : convert_at(object, "spec.parallelism");
}

/* ---------------------------------------------------------------------------------- controller */

/* The first toleration of the taint decides. NULL: Kubernetes adds its default. */
static const struct yaml_node *toleration_of(struct arena *arena, const struct yaml_node *pod)
{
    const struct yaml_node *list = yaml_find(pod, "tolerations");
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        const struct yaml_node *item = list->items[i];
        const struct yaml_node *seconds = yaml_find(item, "tolerationSeconds");
        if (kubernetes_is_one_of(convert_text(item, "key"), "|" UNREACHABLE_TAINT) &&
            kubernetes_is_one_of(convert_text(item, "effect"), "|NoExecute")) {
            const bool never_waits =
                yaml_find(item, "value") != NULL || (seconds != NULL && seconds->text[0] == '-');
            return convert_scalar(arena, item,
                                  never_waits       ? "0"
                                  : seconds != NULL ? seconds->text
                                                    : "forever");
        }
    }
    return NULL;
}

/* The only value that a list of requirements allows for the key; "": there is none. */
static const char *required_value(const struct yaml_node *list, const char *key)
{
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        const struct yaml_node *values = yaml_find(list->items[i], "values");
        if (kubernetes_has(list->items[i], "key", key) &&
            kubernetes_has(list->items[i], "operator", "In") && kubernetes_count(values) == 1) {
            return convert_text(values->items[0], "");
        }
    }
    return "";
}

/* The only machine that can run the pod; "": several can. */
static const char *machine_of(const struct yaml_node *pod)
{
    const char *name = convert_text(pod, "nodeName");
    if (*name == '\0') {
        name = convert_text(yaml_find(yaml_find(pod, "nodeSelector"), HOSTNAME_LABEL), "");
    }
    if (*name != '\0') {
        return name;
    }
    const struct yaml_node *terms = convert_at(
        pod,
        "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms");
    for (uint32_t i = 0; i < kubernetes_count(terms); i++) { /* they are alternatives */
        const char *own =
            required_value(yaml_find(terms->items[i], "matchExpressions"), HOSTNAME_LABEL);
        if (*own == '\0') {
            own = required_value(yaml_find(terms->items[i], "matchFields"), "metadata.name");
        }
        name = i == 0 || strcmp(own, name) == 0 ? own : "";
    }
    return name;
}

static const struct yaml_node *controller_of(struct arena *arena,
                                             const struct kubernetes_workload *workload)
{
    static const struct {
        const char *kinds;
        const char *from;
        const char *to;
    } fields[] = {
        {"Deployment|StatefulSet|Job|Pod", "kind", "kind"},
        {"Deployment", "spec.strategy.type", "strategy"},
        {"Deployment", "spec.strategy.rollingUpdate.maxSurge", "maxSurge"},
        {"Deployment", "spec.strategy.rollingUpdate.maxUnavailable", "maxUnavailable"},
        {"StatefulSet", "spec.podManagementPolicy", "podManagementPolicy"},
        {"StatefulSet", "spec.updateStrategy.type", "strategy"},
        {"StatefulSet", "spec.updateStrategy.rollingUpdate.partition", "partition"},
        {"Deployment|StatefulSet", "spec.minReadySeconds", "minReadySeconds"},
        {"Job", "spec.backoffLimit", "backoffLimit"},
        {"Job", "spec.parallelism", "parallelism"},
        {NULL, NULL, NULL},
    };
    const struct yaml_node *object = workload->object;
    const struct yaml_node *controller = NULL;
    for (uint32_t i = 0; fields[i].kinds != NULL; i++) {
        if (kubernetes_is_kind(object, fields[i].kinds)) {
            controller =
                convert_with(arena, controller, fields[i].to, convert_at(object, fields[i].from));
        }
    }
    if (!kubernetes_has(object, "metadata.name", workload->containers[0].group->text)) {
        controller = convert_with(arena, controller, "name", convert_at(object, "metadata.name"));
    }
    const char *machine = machine_of(workload->pod);
    if (*machine != '\0') {
        controller = convert_with(arena, controller, "nodeName",
                                  convert_scalar(arena, workload->pod, machine));
    }
    return convert_literal(arena, convert_with(arena, controller, "tolerationSeconds",
                                               toleration_of(arena, workload->pod)));
}

/* Reports what the API server would reject, and the values of applied fields that squall lacks. */
static void check_workload(struct kubernetes_report *report,
                           const struct kubernetes_workload *workload)
{
    const struct yaml_node *object = workload->object;
    const struct yaml_node *selector = convert_at(object, "spec.selector");
    const struct yaml_node *policy = yaml_find(workload->pod, "restartPolicy");
    const bool is_lasting = kubernetes_is_kind(object, "Deployment|StatefulSet");
    const struct yaml_node *rolling = convert_at(object, "spec.strategy.rollingUpdate");
    rolling = rolling != NULL ? rolling : convert_at(object, "spec.updateStrategy.rollingUpdate");
    if (rolling != NULL && !kubernetes_has(object, "spec.strategy.type", "RollingUpdate") &&
        !kubernetes_has(object, "spec.updateStrategy.type", "RollingUpdate")) {
        kubernetes_fail(report, rolling, MISTAKE_INCONSISTENT_VALUES,
                        "Kubernetes rejects 'rollingUpdate' unless the type is RollingUpdate");
    }
    if (is_lasting &&
        (kubernetes_count(selector) == 0 || !kubernetes_selects(selector, workload->labels))) {
        kubernetes_fail(report, selector != NULL ? selector : object, MISTAKE_INCONSISTENT_VALUES,
                        "Kubernetes rejects this %s: it needs a 'selector' that matches the labels "
                        "of its template",
                        convert_text(object, "kind"));
    }
    if (!kubernetes_is_kind(object, "Pod") && kubernetes_has(policy, "", "Always") != is_lasting) {
        kubernetes_fail(report, policy, MISTAKE_INCONSISTENT_VALUES,
                        "Kubernetes rejects this %s: its 'restartPolicy' must be %s",
                        convert_text(object, "kind"), is_lasting ? "Always" : "OnFailure or Never");
    }
    if (kubernetes_has(object, "spec.completionMode", "Indexed")) {
        kubernetes_refuse(report, convert_at(object, "spec.completionMode"), "completionMode",
                          "The pods of a Job have no index.");
    }
    if (kubernetes_has(workload->pod, "securityContext.supplementalGroupsPolicy", "Strict")) {
        kubernetes_warn(report, yaml_find(workload->pod, "securityContext"),
                        "supplementalGroupsPolicy",
                        "Users keep the groups that the image's /etc/group gives them.");
    }
}

/* --------------------------------------------------------------------------------------- hooks */

/* A workload that Helm waits for. */
static bool is_awaited_hook(const struct kubernetes_workload *workload)
{
    return kubernetes_phase_of(workload->object) != KUBERNETES_INSTALL &&
           kubernetes_is_kind(workload->object, "Job|Pod");
}

static long weight_of(const struct yaml_node *object)
{
    char *end = NULL;
    const long weight = strtol(kubernetes_annotation(object, "helm.sh/hook-weight"), &end, 10);
    return *end == '\0' ? weight : 0;
}

/* Helm runs the hooks of a phase one by one, ordered by weight and then by name. */
static bool comes_before(const struct kubernetes_workload *one,
                         const struct kubernetes_workload *other)
{
    const enum kubernetes_phase phase = kubernetes_phase_of(one->object);
    if (phase != kubernetes_phase_of(other->object)) {
        return phase < kubernetes_phase_of(other->object);
    }
    if (weight_of(one->object) != weight_of(other->object)) {
        return weight_of(one->object) < weight_of(other->object);
    }
    return strcmp(one->containers[0].group->text, other->containers[0].group->text) < 0;
}

/* The option `after`. As without `helm install --wait`, no hook waits for the other workloads. */
static const struct yaml_node *previous_hook_of(const struct kubernetes_map *map,
                                                const struct kubernetes_workload *workload)
{
    const struct kubernetes_workload *last = NULL;
    for (uint32_t i = 0; i < map->workload_count; i++) {
        const struct kubernetes_workload *hook = &map->workloads[i];
        if (hook->runs && is_awaited_hook(hook) && comes_before(hook, workload) &&
            (last == NULL || comes_before(last, hook))) {
            last = hook;
        }
    }
    return last == NULL ? NULL
                        : convert_with(map->arena, NULL, last->containers[0].group->text,
                                       convert_scalar(map->arena, last->object, "completed"));
}

/* --------------------------------------------------------------------------------------- names */

static const struct yaml_node *hosts_of(struct arena *arena, const struct yaml_node *aliases)
{
    struct collection hosts;
    collection_init(&hosts, arena, NULL);
    for (uint32_t i = 0; i < kubernetes_count(aliases); i++) {
        const struct yaml_node *names = yaml_find(aliases->items[i], "hostnames");
        for (uint32_t k = 0; k < kubernetes_count(names); k++) {
            const struct yaml_node *old = collection_find(&hosts, names->items[k]->text);
            if (kubernetes_count(old) < CONVERT_ENTRIES_MAX) {
                collection_put(&hosts, names->items[k],
                               convert_append(arena, old, yaml_find(aliases->items[i], "ip")));
            }
        }
    }
    return hosts.count == 0 ? NULL : collection_mapping(&hosts, aliases);
}

static const struct yaml_node *resolver_options_of(struct arena *arena,
                                                   const struct yaml_node *list)
{
    struct collection options;
    collection_init(&options, arena, NULL);
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        const char *value = convert_text(list->items[i], "value");
        const char *text = arena_printf(arena, "%s%s%s", convert_text(list->items[i], "name"),
                                        *value != '\0' ? ":" : "", value);
        collection_append(&options, convert_scalar(arena, list->items[i], text));
    }
    return list == NULL ? NULL : collection_sequence(&options, list);
}

static const struct yaml_node *names_of(struct arena *arena,
                                        const struct kubernetes_workload *workload)
{
    const struct yaml_node *pod = workload->pod;
    const bool is_set = kubernetes_is_kind(workload->object, "StatefulSet");
    const struct yaml_node *names =
        convert_with(arena, NULL, "namespace", convert_at(workload->object, "metadata.namespace"));
    names = convert_with(arena, names, "labels", workload->labels);
    names = convert_with(arena, names, "hostname", is_set ? NULL : yaml_find(pod, "hostname"));
    names = convert_with(arena, names, "subdomain",
                         is_set ? convert_at(workload->object, "spec.serviceName")
                                : yaml_find(pod, "subdomain"));
    if (!text_glob("ClusterFirst*", convert_text(pod, "dnsPolicy"))) {
        names = convert_with(arena, names, "dnsPolicy", yaml_find(pod, "dnsPolicy"));
    }
    names = convert_with(arena, names, "dnsSearch", convert_at(pod, "dnsConfig.searches"));
    names = convert_with(arena, names, "dnsOptions",
                         resolver_options_of(arena, convert_at(pod, "dnsConfig.options")));
    names =
        convert_with(arena, names, "extraHosts", hosts_of(arena, yaml_find(pod, "hostAliases")));
    return convert_literal(arena, names);
}

/* -------------------------------------------------------------------------------------- groups */

static const struct yaml_node *add_pod_options(struct kubernetes_map *map,
                                               const struct kubernetes_workload *workload,
                                               const struct yaml_node *options)
{
    struct arena *arena = map->arena;
    const struct yaml_node *pod = workload->pod;
    options = yaml_overlay(arena, options, names_of(arena, workload), NULL);
    options = convert_with(arena, options, "controller", controller_of(arena, workload));
    options = convert_with(arena, options, "restartPolicy",
                           convert_literal(arena, yaml_find(pod, "restartPolicy")));
    options =
        convert_with(arena, options, "stopGracePeriod",
                     kubernetes_seconds(arena, kubernetes_at_most(&map->report, pod,
                                                                  "terminationGracePeriodSeconds",
                                                                  KUBERNETES_SECONDS_MAX)));
    if (is_awaited_hook(workload) || kubernetes_is_kind(workload->object, "Job")) {
        options = convert_with(arena, options, "oneShot", convert_scalar(arena, pod, "setup"));
    }
    return convert_with(arena, options, "after", previous_hook_of(map, workload));
}

static const struct yaml_node *role_of(struct kubernetes_map *map,
                                       const struct kubernetes_container *container)
{
    const struct yaml_node *policy = yaml_find(container->spec, "restartPolicy");
    const bool is_sidecar = container->is_init && kubernetes_has(policy, "", "Always");
    if (policy != NULL && !is_sidecar) {
        kubernetes_refuse(&map->report, policy, "restartPolicy",
                          "Only an init container can have its own policy, which is Always.");
    }
    return !container->is_init
               ? NULL
               : convert_scalar(map->arena, container->spec, is_sidecar ? "sidecar" : "init");
}

void kubernetes_add_groups(struct kubernetes_map *map, const struct kubernetes_workload *workload,
                           struct collection *groups)
{
    struct arena *arena = map->arena;
    check_workload(&map->report, workload);
    for (uint32_t i = 0; i < workload->container_count; i++) {
        const struct kubernetes_container *container = &workload->containers[i];
        if (!container->runs) {
            continue;
        }
        kubernetes_check_part(&map->report, "container", container->spec);
        struct kubernetes_subject subject = {map, workload, container, {0}};
        const struct yaml_node *options = kubernetes_container_options(&subject);
        options = convert_with(arena, options, "pod", workload->containers[0].group);
        options = convert_with(arena, options, "container", role_of(map, container));
        const struct yaml_node *group = convert_with(arena, NULL, "name", container->group);
        group = convert_with(arena, group, "model", convert_scalar(arena, group, "process"));
        /* The main group's count applies to all containers, also after an override. */
        const struct yaml_node *nodes = i == 0 ? kubernetes_replicas(arena, workload->object)
                                               : convert_scalar(arena, group, "1");
        group = convert_with(arena, group, "nodes", convert_literal(arena, nodes));
        options = i == 0 ? add_pod_options(map, workload, options) : options;
        collection_append(groups, convert_with(arena, group, "options", options));
    }
}
