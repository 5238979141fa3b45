/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/kubernetes/autoscalers.h"

#include "sim/input/kubernetes/map.h"
#include "sim/input/kubernetes/value.h"

#include <inttypes.h>

/* `sign` is 1 for a lower bound, and -1 for an upper one. A target without replicas keeps none. */
static const struct yaml_node *with_bound(struct kubernetes_report *report,
                                          const struct yaml_node *target,
                                          const struct yaml_node *bound, int sign)
{
    struct arena *arena = report->arena;
    int64_t replicas = 0;
    int64_t limit = 0;
    if (bound == NULL || !kubernetes_integer(convert_at(target, "spec.replicas"), &replicas)) {
        return target;
    }
    if (!kubernetes_integer(bound, &limit) || limit < 0) {
        kubernetes_fail(report, bound, MISTAKE_WRONG_TYPE,
                        "an autoscaler's replicas must be an integer without quotes");
        return target;
    }
    if (replicas == 0 || sign * replicas >= sign * limit) {
        return target;
    }
    struct yaml_node *number = arena_memdup(arena, bound, sizeof(*bound));
    number->text = arena_printf(arena, "%" PRId64, limit);
    return convert_with(arena, target, "spec",
                        convert_with(arena, yaml_find(target, "spec"), "replicas", number));
}

static bool is_target(const struct yaml_node *scaler, const struct yaml_node *object,
                      const char *default_namespace)
{
    const char *own = convert_text(scaler, "metadata.namespace");
    return kubernetes_has(object, "metadata.name",
                          convert_text(scaler, "spec.scaleTargetRef.name")) &&
           kubernetes_has(object, "kind", convert_text(scaler, "spec.scaleTargetRef.kind")) &&
           kubernetes_has(object, "metadata.namespace", *own != '\0' ? own : default_namespace) &&
           kubernetes_is_kind(object, "Deployment|StatefulSet");
}

const struct yaml_node *kubernetes_autoscale(struct kubernetes_report *report,
                                             const struct yaml_node *objects,
                                             const char *default_namespace)
{
    struct collection all;
    collection_init(&all, report->arena, objects);
    for (uint32_t i = 0; i < all.count; i++) {
        const struct yaml_node *scaler = all.values[i];
        const bool is_scaler = kubernetes_is_kind(scaler, "HorizontalPodAutoscaler");
        for (uint32_t k = 0; k < all.count && is_scaler; k++) {
            if (is_target(scaler, all.values[k], default_namespace)) {
                const struct yaml_node *raised =
                    with_bound(report, all.values[k], convert_at(scaler, "spec.minReplicas"), 1);
                all.values[k] =
                    with_bound(report, raised, convert_at(scaler, "spec.maxReplicas"), -1);
            }
        }
    }
    return collection_sequence(&all, objects);
}
