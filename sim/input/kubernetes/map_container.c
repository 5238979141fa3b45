/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a container into the options of its group: its program, its user and its limits. */
#include "sim/input/kubernetes/map.h"

#include "sim/base/order.h"
#include "sim/input/kernel_settings.h"
#include "sim/input/kubernetes/value.h"
#include "sim/spec/cpu_quota.h"

#include <inttypes.h>

/* A field of the container's security context, or else of the pod's. */
static const struct yaml_node *security_of(const struct kubernetes_subject *subject,
                                           const char *path)
{
    const struct yaml_node *own =
        convert_at(yaml_find(subject->container->spec, "securityContext"), path);
    return own != NULL ? own
                       : convert_at(yaml_find(subject->workload->pod, "securityContext"), path);
}

/* NULL also if the scenario's `ignore` lists the key. */
static const struct yaml_node *enforced_security_of(const struct kubernetes_subject *subject,
                                                    const char *path, const char *key)
{
    const struct yaml_node *value = security_of(subject, path);
    return value != NULL && convert_is_ignored(&subject->map->report.ignored, key) ? NULL : value;
}

static const struct yaml_node *user_of(const struct kubernetes_subject *subject)
{
    struct kubernetes_report *report = &subject->map->report;
    const struct yaml_node *user = security_of(subject, "runAsUser");
    const struct yaml_node *group = security_of(subject, "runAsGroup");
    const struct yaml_node *non_root = security_of(subject, "runAsNonRoot");
    if (kubernetes_has(non_root, "", "true") && kubernetes_has(user, "", "0")) {
        kubernetes_fail(report, user, MISTAKE_INCONSISTENT_VALUES,
                        "the container never starts, because 'runAsNonRoot' forbids the user 0");
    }
    if (user == NULL && group != NULL) {
        kubernetes_refuse(report, group, "runAsGroup", "It needs 'runAsUser'.");
    }
    if (user == NULL || group == NULL) {
        return user;
    }
    return convert_scalar(report->arena, user,
                          arena_printf(report->arena, "%s:%s", user->text, group->text));
}

static const struct yaml_node *sysctls_of(const struct kubernetes_subject *subject)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *list = convert_at(subject->workload->pod, "securityContext.sysctls");
    const struct yaml_node *applied = NULL;
    struct sysctls settings;
    sysctl_init(&settings);
    for (uint32_t i = 0; i < kubernetes_count(list); i++) {
        const struct yaml_node *name = yaml_find(list->items[i], "name");
        const struct yaml_node *value = yaml_find(list->items[i], "value");
        const char *wrong = kernel_settings_apply(&settings, name->text, value->text, arena);
        if (wrong == NULL) {
            applied = convert_with(arena, applied, name->text, value);
        } else {
            kubernetes_warn(&subject->map->report, name, name->text,
                            arena_printf(arena, "The pod runs without it: %s.", wrong));
        }
    }
    return applied;
}

/* NULL: the pod has no token. */
static const struct yaml_node *account_of(const struct kubernetes_subject *subject)
{
    const struct yaml_node *pod = subject->workload->pod;
    const struct yaml_node *name = yaml_find(pod, "serviceAccountName");
    name = name != NULL ? name : convert_scalar(subject->map->arena, pod, "default");
    const struct yaml_node *flag = yaml_find(pod, "automountServiceAccountToken");
    if (flag == NULL) {
        flag = convert_at(kubernetes_find(subject, "ServiceAccount", name->text),
                          "automountServiceAccountToken");
    }
    bool is_mounted = true;
    return flag == NULL || !kubernetes_boolean(flag, &is_mounted) || is_mounted ? name : NULL;
}

static const struct yaml_node *security_options(const struct kubernetes_subject *subject)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *spec = subject->container->spec;
    const struct yaml_node *options = convert_with(arena, NULL, "user", user_of(subject));
    options =
        convert_with(arena, options, "extraGroups", security_of(subject, "supplementalGroups"));
    options = convert_with(arena, options, "fsGroup", security_of(subject, "fsGroup"));
    if (security_of(subject, "fsGroup") != NULL) {
        options = convert_with(arena, options, "fsGroupChangePolicy",
                               security_of(subject, "fsGroupChangePolicy"));
    }
    options =
        convert_with(arena, options, "extraCapabilities", security_of(subject, "capabilities.add"));
    options = convert_with(arena, options, "droppedCapabilities",
                           enforced_security_of(subject, "capabilities.drop", "drop"));
    const struct yaml_node *non_root =
        enforced_security_of(subject, "runAsNonRoot", "runAsNonRoot");
    if (kubernetes_has(non_root, "", "true")) {
        options = convert_with(arena, options, "runAsNonRoot", non_root);
    }
    if (kubernetes_has(spec, "securityContext.allowPrivilegeEscalation", "false")) {
        options =
            convert_with(arena, options, "noNewPrivileges", convert_scalar(arena, spec, "true"));
    }
    if (kubernetes_is_one_of(convert_text(security_of(subject, "seccompProfile"), "type"),
                             "|Unconfined")) {
        options = convert_with(arena, options, "unconfined", convert_scalar(arena, spec, "true"));
    }
    options = convert_with(arena, options, "sysctls", sysctls_of(subject));
    return convert_literal(arena,
                           convert_with(arena, options, "serviceAccount", account_of(subject)));
}

static const struct yaml_node *add_limits(const struct kubernetes_subject *subject,
                                          const struct yaml_node *options)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *spec = subject->container->spec;
    const struct yaml_node *cpu = convert_at(spec, "resources.limits.cpu");
    const struct yaml_node *memory = convert_at(spec, "resources.limits.memory");
    const int64_t bytes = kubernetes_units_at(memory, "");
    if (bytes > 0) {
        const char *text = arena_printf(arena, "%" PRId64 "B", bytes);
        options = convert_with(arena, options, "memoryLimit", convert_scalar(arena, memory, text));
    }
    int64_t millicores = 0;
    (void)kubernetes_quantity(convert_text(cpu, ""), &millicores);
    const struct convert_cpus limit = {.quota_ns = min_i64(millicores, INT32_MAX) *
                                                   (CPU_QUOTA_PERIOD_NS / 1000)};
    return convert_with_cpus(arena, options, cpu != NULL ? cpu : spec, limit);
}

static const struct yaml_node *environment_of(const struct kubernetes_subject *subject)
{
    const struct collection *variables = &subject->variables;
    struct collection rendered;
    collection_init(&rendered, subject->map->arena, NULL);
    for (uint32_t i = 0; i < variables->count; i++) {
        const struct yaml_node *value = variables->values[i];
        collection_put(&rendered, convert_literal(rendered.arena, variables->keys[i]),
                       kubernetes_render(subject, value, value->text));
    }
    return collection_mapping(&rendered, subject->container->spec);
}

const struct yaml_node *kubernetes_container_options(struct kubernetes_subject *subject)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *spec = subject->container->spec;
    kubernetes_collect_variables(subject);
    const struct yaml_node *options = convert_with(arena, NULL, "image", yaml_find(spec, "image"));
    options = convert_with(arena, options, "protocol", convert_scalar(arena, spec, "none"));
    options = convert_with(arena, options, "workingDirectory", yaml_find(spec, "workingDir"));
    options = convert_with(arena, options, "stopSignal", convert_at(spec, "lifecycle.stopSignal"));
    if (kubernetes_has(spec, "stdin", "true") || kubernetes_has(spec, "tty", "true")) {
        options = convert_with(arena, options, "stdinOpen", convert_scalar(arena, spec, "true"));
    }
    options =
        convert_with(arena, convert_literal(arena, options), "imagePath", subject->map->image_path);
    options = convert_with(
        arena, options, "entrypoint",
        kubernetes_arguments(subject, yaml_find(spec, "command"), &subject->variables));
    options =
        convert_with(arena, options, "command",
                     kubernetes_arguments(subject, yaml_find(spec, "args"), &subject->variables));
    options = convert_with(arena, options, "environment", environment_of(subject));
    options = add_limits(subject, yaml_overlay(arena, options, security_options(subject), NULL));
    return kubernetes_add_probes(subject, kubernetes_add_mounts(subject, options));
}
