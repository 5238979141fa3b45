/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The defaults are those of Kubernetes' API server (pkg/apis/apps/v1/defaults.go). */
#include "sim/spec/controller.h"

#include <stdio.h>

#define TOLERATION_SECONDS 300
#define BACKOFF_LIMIT      6

struct spec_controller spec_controller_of(const struct spec_group *part)
{
    const struct spec_entries entries = spec_program_of(part)->controller;
    const uint32_t replicas = spec_replicas(part);
    const char *name = spec_find_entry(entries, "name");
    const bool is_bare =
        entries.count == 0 && spec_program_of(part)->restart_policy != SPEC_RESTART_ALWAYS;
    int64_t numbers[SPEC_CONTROLLER_KEY_COUNT] = {
        [SPEC_CONTROLLER_KIND] = is_bare ? SPEC_BARE_POD : SPEC_STATEFUL_SET,
        [SPEC_CONTROLLER_POLICY] = entries.count == 0,
        [SPEC_CONTROLLER_SURGE] = spec_pod_percentage(25),
        [SPEC_CONTROLLER_UNAVAILABLE] = spec_pod_percentage(25),
        [SPEC_CONTROLLER_BACKOFF_LIMIT] = BACKOFF_LIMIT,
        [SPEC_CONTROLLER_PARALLELISM] = 1,
        [SPEC_CONTROLLER_TOLERATION] = TOLERATION_SECONDS,
    };
    for (uint32_t i = 0; i < entries.count; i++) {
        numbers[entries.items[i].kind] = entries.items[i].number;
    }
    const uint32_t surge = spec_pod_count(numbers[SPEC_CONTROLLER_SURGE], replicas, true);
    const uint32_t unavailable =
        spec_pod_count(numbers[SPEC_CONTROLLER_UNAVAILABLE], replicas, false);
    const char *pinned_to = spec_find_entry(entries, "nodeName");
    const int64_t toleration = pinned_to != NULL ? INT64_MAX : numbers[SPEC_CONTROLLER_TOLERATION];
    return (struct spec_controller){
        .kind = (enum spec_controller_kind)numbers[SPEC_CONTROLLER_KIND],
        .name = name != NULL ? name : part->name,
        .replicas = replicas,
        .is_ordered = numbers[SPEC_CONTROLLER_POLICY] == 0,
        .strategy = (enum spec_strategy)numbers[SPEC_CONTROLLER_STRATEGY],
        .surge_max = surge,
        /* Rounding must not leave a rollout without any room (ResolveFenceposts). */
        .unavailable_max = surge + unavailable == 0 ? 1
                           : unavailable < replicas ? unavailable
                                                    : replicas,
        .partition = (uint32_t)numbers[SPEC_CONTROLLER_PARTITION],
        .has_moving_partition = spec_find_entry(entries, "strategy") != NULL &&
                                numbers[SPEC_CONTROLLER_STRATEGY] == SPEC_STRATEGY_ROLLING &&
                                spec_find_entry(entries, "partition") == NULL,
        .min_ready_ns = numbers[SPEC_CONTROLLER_MIN_READY] * NS_PER_S,
        .backoff_limit = (uint32_t)numbers[SPEC_CONTROLLER_BACKOFF_LIMIT],
        .parallelism = (uint32_t)numbers[SPEC_CONTROLLER_PARALLELISM],
        .toleration_ns = toleration == INT64_MAX ? INT64_MAX : toleration * NS_PER_S,
        .pinned_to = pinned_to,
    };
}

const char *spec_label(const struct spec_group *part, sq_node node, const char *name,
                       char buffer[SPEC_LABEL_SIZE])
{
    const bool is_name = strcmp(name, "statefulset.kubernetes.io/pod-name") == 0;
    const bool is_index = strcmp(name, "apps.kubernetes.io/pod-index") == 0;
    const struct spec_controller controller = spec_controller_of(part);
    if ((!is_name && !is_index) || controller.kind != SPEC_STATEFUL_SET || !spec_is_pod(part)) {
        return spec_find_entry(spec_program_of(part)->labels, name);
    }
    (void)snprintf(buffer, SPEC_LABEL_SIZE, "%s%s%u", is_name ? controller.name : "",
                   is_name ? "-" : "", node - part->first);
    return buffer;
}

bool spec_has_label(const struct spec_group *part, sq_node node, const char *name,
                    const char *value)
{
    char buffer[SPEC_LABEL_SIZE];
    const char *own = spec_label(part, node, name, buffer);
    return own != NULL && strcmp(own, value) == 0;
}
