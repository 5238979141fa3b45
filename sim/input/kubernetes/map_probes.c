/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a container's probes and hooks into options. */
#include "sim/input/kubernetes/map.h"

#include "sim/base/base.h"

#include <string.h>

#define THRESHOLD_MAX 1000000 /* of a probe's `successes` and `failures` */

/* A number, or the number of the container's port of that name. NULL after a report. */
static const struct yaml_node *port_of(const struct kubernetes_subject *subject,
                                       const struct yaml_node *port)
{
    const struct yaml_node *named =
        kubernetes_named(yaml_find(subject->container->spec, "ports"), port->text);
    if (port->is_plain || named != NULL) {
        return port->is_plain ? port : yaml_find(named, "containerPort");
    }
    return kubernetes_fail(&subject->map->report, port, MISTAKE_UNKNOWN_VALUE,
                           "the container has no port named '%s'", port->text);
}

/* The options of a TCP or HTTP handler. Their keys start with `prefix`. */
static const struct yaml_node *request_of(const struct kubernetes_subject *subject,
                                          const struct yaml_node *action, const char *prefix)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *path = yaml_find(action, "path");
    const struct yaml_node *list = yaml_find(action, "httpHeaders");
    if (path != NULL && path->text[0] != '/') {
        path = convert_scalar(arena, path, arena_printf(arena, "/%s", path->text));
    }
    struct collection headers;
    collection_init(&headers, arena, list);
    for (uint32_t i = 0; i < headers.count; i++) {
        const struct yaml_node *item = list->items[i];
        headers.values[i] = convert_scalar(
            arena, item,
            arena_printf(arena, "%s: %s", convert_text(item, "name"), convert_text(item, "value")));
    }
    const struct yaml_node *request =
        convert_with(arena, NULL, arena_printf(arena, "%sport", prefix),
                     port_of(subject, yaml_find(action, "port")));
    request = convert_with(arena, request, arena_printf(arena, "%spath", prefix), path);
    request = convert_with(arena, request, arena_printf(arena, "%shost", prefix),
                           yaml_find(action, "host"));
    request = convert_with(arena, request, arena_printf(arena, "%sheaders", prefix),
                           list != NULL ? collection_sequence(&headers, list) : NULL);
    return convert_literal(arena, request);
}

/* False, after a report, if the probe or hook has no handler that squall can run. */
static bool check_handler(const struct kubernetes_subject *subject, const struct yaml_node *handler,
                          const char *key, bool is_hook)
{
    struct kubernetes_report *report = &subject->map->report;
    const uint32_t count = (uint32_t)(yaml_find(handler, "exec") != NULL) +
                           (yaml_find(handler, "httpGet") != NULL) +
                           (yaml_find(handler, is_hook ? "sleep" : "tcpSocket") != NULL) +
                           (!is_hook && yaml_find(handler, "grpc") != NULL);
    if (count != 1) {
        kubernetes_fail(report, handler, MISTAKE_INCONSISTENT_VALUES,
                        "'%s' needs exactly one of %s", key,
                        is_hook ? "'exec', 'httpGet' and 'sleep'"
                                : "'exec', 'httpGet', 'tcpSocket' and 'grpc'");
        return false;
    }
    const bool is_grpc = yaml_find(handler, "grpc") != NULL;
    if (!is_grpc && !kubernetes_has(handler, "httpGet.scheme", "HTTPS")) {
        return true;
    }
    kubernetes_refuse(
        report, handler, is_grpc ? "grpc" : "HTTPS",
        arena_printf(report->arena,
                     "squall's kubelet speaks neither gRPC nor TLS. Replace it in the "
                     "scenario with 'groups: {%s: {options: {%s: {%s: [...]}}}}'.",
                     subject->container->group->text, key, is_hook ? "hook" : "command"));
    return false;
}

/* The kubelet expands a probe's command only with the values that `env` spells out. */
static const struct yaml_node *command_of(const struct kubernetes_subject *subject,
                                          const struct yaml_node *command)
{
    const struct yaml_node *entries = yaml_find(subject->container->spec, "env");
    struct collection variables;
    collection_init(&variables, subject->map->arena, NULL);
    for (uint32_t i = 0; i < kubernetes_count(entries); i++) {
        collection_put_text(&variables, entries->items[i], convert_text(entries->items[i], "name"),
                            convert_text(entries->items[i], "value"));
    }
    return kubernetes_arguments(subject, command, &variables);
}

static const struct yaml_node *timing_of(struct kubernetes_report *report,
                                         const struct yaml_node *probe)
{
    static const char *const durations[][2] = {{"initialDelaySeconds", "initialDelay"},
                                               {"periodSeconds", "period"},
                                               {"timeoutSeconds", "timeout"},
                                               {"terminationGracePeriodSeconds", "gracePeriod"}};
    struct arena *arena = report->arena;
    const struct yaml_node *timing = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(durations); i++) {
        const struct yaml_node *seconds =
            kubernetes_at_most(report, probe, durations[i][0], KUBERNETES_SECONDS_MAX);
        timing = convert_with(arena, timing, durations[i][1], kubernetes_seconds(arena, seconds));
    }
    timing = convert_with(arena, timing, "successes",
                          kubernetes_at_most(report, probe, "successThreshold", THRESHOLD_MAX));
    timing = convert_with(arena, timing, "failures",
                          kubernetes_at_most(report, probe, "failureThreshold", THRESHOLD_MAX));
    return convert_literal(arena, timing);
}

/* The scenario's `command`, or its `port`, replaces the whole handler. The timing stays. */
static const struct yaml_node *probe_of(const struct kubernetes_subject *subject, const char *key)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *probe = yaml_find(subject->container->spec, key);
    const struct yaml_node *own = yaml_find(yaml_find(subject->container->change, "options"), key);
    if (probe == NULL) {
        return NULL;
    }
    if (yaml_is_removal(own) || convert_at(own, "command") != NULL ||
        convert_at(own, "port") != NULL) {
        return timing_of(&subject->map->report, probe);
    }
    if (!check_handler(subject, probe, key, false)) {
        return NULL;
    }
    const struct yaml_node *command = convert_at(probe, "exec.command");
    const struct yaml_node *http = yaml_find(probe, "httpGet");
    const struct yaml_node *handler =
        command != NULL
            ? convert_with(arena, NULL, "command", command_of(subject, command))
            : request_of(subject, http != NULL ? http : yaml_find(probe, "tcpSocket"), "");
    return yaml_overlay(arena, handler, timing_of(&subject->map->report, probe), NULL);
}

/* The scenario's hook replaces that of the manifest. */
static const struct yaml_node *hook_of(const struct kubernetes_subject *subject, const char *key)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *hook = yaml_find(yaml_find(subject->container->spec, "lifecycle"), key);
    if (hook != NULL && yaml_find(yaml_find(subject->container->change, "options"), key) != NULL) {
        return yaml_mapping_new(arena, hook->place, NULL, NULL, 0);
    }
    if (hook == NULL || !check_handler(subject, hook, key, true)) {
        return NULL;
    }
    if (yaml_find(hook, "httpGet") != NULL) {
        return request_of(subject, yaml_find(hook, "httpGet"), "hook.");
    }
    const struct yaml_node *command = convert_literal(arena, convert_at(hook, "exec.command"));
    return command != NULL
               ? convert_with(arena, NULL, "hook", command)
               : convert_with(arena, NULL, "hook.sleep",
                              kubernetes_seconds(arena, convert_at(hook, "sleep.seconds")));
}

const struct yaml_node *kubernetes_add_probes(const struct kubernetes_subject *subject,
                                              const struct yaml_node *options)
{
    static const char *const probes[] = {"startupProbe", "readinessProbe", "livenessProbe"};
    struct arena *arena = subject->map->arena;
    for (uint32_t i = 0; i < ARRAY_COUNT(probes); i++) {
        options = convert_with(arena, options, probes[i], probe_of(subject, probes[i]));
    }
    options = convert_with(arena, options, "postStart", hook_of(subject, "postStart"));
    return convert_with(arena, options, "preStop", hook_of(subject, "preStop"));
}
