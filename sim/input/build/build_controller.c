/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_controller.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#define SECONDS_MAX     INT32_MAX
#define NAME_LENGTH_MAX 63

static const struct schema_key controller_keys[] = {
    [SPEC_CONTROLLER_KIND] = {.name = "kind",
                              .type = SCHEMA_CHOICE,
                              .choices = "StatefulSet|Deployment|Job|Pod",
                              .initial = "StatefulSet",
                              .description = "Kind of workload. Nothing replaces a bare Pod",
                              .example = "Deployment"},
    [SPEC_CONTROLLER_NAME] = {.name = "name",
                              .type = SCHEMA_TEXT,
                              .description = "Name of the workload, with which the names of its "
                                             "pods begin. Default: the group's name",
                              .example = "db"},
    [SPEC_CONTROLLER_POLICY] = {.name = "podManagementPolicy",
                                .type = SCHEMA_CHOICE,
                                .choices = "OrderedReady|Parallel",
                                .initial = "OrderedReady",
                                .description = "Whether a StatefulSet creates each pod only when "
                                               "all earlier pods are ready",
                                .example = "Parallel"},
    [SPEC_CONTROLLER_STRATEGY] = {.name = "strategy",
                                  .type = SCHEMA_CHOICE,
                                  .choices = "RollingUpdate|OnDelete|Recreate",
                                  .initial = "RollingUpdate",
                                  .description = "How a rollout replaces pods. OnDelete is for "
                                                 "StatefulSets, and Recreate for Deployments",
                                  .example = "Recreate"},
    [SPEC_CONTROLLER_SURGE] = {.name = "maxSurge",
                               .type = SCHEMA_SHARE,
                               .initial = "25%",
                               .description = "Pods that a Deployment's rollout may add to the "
                                              "replicas. A percentage is rounded up",
                               .example = "1"},
    [SPEC_CONTROLLER_UNAVAILABLE] = {.name = "maxUnavailable",
                                     .type = SCHEMA_SHARE,
                                     .initial = "25%",
                                     .description =
                                         "Replicas that may be unavailable during a Deployment's "
                                         "rollout. A percentage is rounded down",
                                     .example = "0"},
    [SPEC_CONTROLLER_PARTITION] = {.name = "partition",
                                   .type = SCHEMA_COUNT,
                                   .max = INT32_MAX,
                                   .initial = "0",
                                   .description =
                                       "Lowest ordinal that a StatefulSet's rollout replaces",
                                   .example = "2"},
    [SPEC_CONTROLLER_MIN_READY] = {.name = "minReadySeconds",
                                   .type = SCHEMA_COUNT,
                                   .max = SECONDS_MAX,
                                   .initial = "0",
                                   .description = "Seconds for which a pod must be ready before "
                                                  "its controller counts it as available",
                                   .example = "10"},
    [SPEC_CONTROLLER_BACKOFF_LIMIT] = {.name = "backoffLimit",
                                       .type = SCHEMA_COUNT,
                                       .max = INT32_MAX,
                                       .initial = "6",
                                       .description = "Retries after which a Job fails",
                                       .example = "0"},
    [SPEC_CONTROLLER_PARALLELISM] = {.name = "parallelism",
                                     .type = SCHEMA_COUNT,
                                     .min = 1,
                                     .max = INT32_MAX,
                                     .initial = "1",
                                     .description = "Pods that a Job runs at a time. The group's "
                                                    "'nodes' is the number of completions",
                                     .example = "2"},
    [SPEC_CONTROLLER_TOLERATION] = {.name = "tolerationSeconds",
                                    .type = SCHEMA_TEXT,
                                    .initial = "300",
                                    .description = "Seconds for which a pod stays on a machine "
                                                   "that is unreachable, or 'forever'",
                                    .example = "30"},
};
static_assert(ARRAY_COUNT(controller_keys) == SPEC_CONTROLLER_KEY_COUNT, "a row for each key");

const struct schema_object build_controller_object = {.name = "controller",
                                                      .keys = controller_keys,
                                                      .key_count = ARRAY_COUNT(controller_keys),
                                                      .has_options = true};

static bool read_number(const char *text, int64_t *number)
{
    uint64_t value = 0;
    const bool is_valid = units_u64(text, &value, NULL) && value <= INT32_MAX;
    *number = is_valid ? (int64_t)value : 0;
    return is_valid;
}

/* Reads a number of pods, or a whole percentage of at most `percent_max`. */
static bool read_share(const char *text, int64_t percent_max, int64_t *share)
{
    int64_t millionths = 0;
    if (strchr(text, '%') == NULL) {
        return read_number(text, share);
    }
    const bool is_valid = units_ratio(text, &millionths, NULL) && millionths >= 0 &&
                          millionths % 10000 == 0 && millionths / 10000 <= percent_max;
    *share = spec_pod_percentage(is_valid ? millionths / 10000 : 0);
    return is_valid;
}

const char *build_controller_entry(const struct schema_key *key, struct spec_entry *entry,
                                   struct arena *arena)
{
    if (entry->kind == SPEC_CONTROLLER_NAME) {
        const size_t length = strspn(entry->text, "abcdefghijklmnopqrstuvwxyz0123456789-.");
        return length > 0 && length <= NAME_LENGTH_MAX && entry->text[length] == '\0'
                   ? NULL
                   : "write 1 to 63 lowercase letters, digits, hyphens and dots";
    }
    if (entry->kind == SPEC_CONTROLLER_TOLERATION) {
        entry->number = INT64_MAX;
        return text_is_same_word(entry->text, "forever") || read_number(entry->text, &entry->number)
                   ? NULL
                   : "write a number of seconds, or 'forever'";
    }
    if (key->type == SCHEMA_SHARE) {
        return read_share(entry->text, entry->kind == SPEC_CONTROLLER_SURGE ? 10000 : 100,
                          &entry->number)
                   ? NULL
                   : "write a number of pods, or a whole percentage such as 25%";
    }
    if (schema_read(key, entry->text, &entry->number, NULL)) {
        return NULL;
    }
    return key->type == SCHEMA_CHOICE
               ? arena_printf(arena, "write one of %s", key->choices)
               : arena_printf(arena, "write a whole number of at least %d", (int)key->min);
}

/* A rollout can have a terminating pod beside each new one. Two more nodes leave room for pods that
 * other faults delete or strand meanwhile. */
uint32_t build_spare_count(struct view view)
{
    const struct yaml_node *kind =
        yaml_find(yaml_find(view_node(view, "options"), "controller"), "kind");
    if (kind != NULL && kind->kind == YAML_SEQUENCE) {
        kind = kind->count > 0 ? kind->items[0] : NULL;
    }
    const bool is_deployment =
        kind != NULL && kind->kind == YAML_SCALAR && text_is_same_word(kind->text, "Deployment");
    return (uint32_t)view_number(view, "spares",
                                 is_deployment ? view_number(view, "nodes", 1) + 2 : 0);
}
