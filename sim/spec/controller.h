/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `controller` and `labels` of pods, and the scenario's disruption budgets. */
#ifndef SQUALL_SPEC_CONTROLLER_H
#define SQUALL_SPEC_CONTROLLER_H

#include "sim/base/units.h"
#include "sim/spec/pod.h"

/* The keys of `controller`. */
enum spec_controller_key {
    SPEC_CONTROLLER_KIND,
    SPEC_CONTROLLER_NAME,
    SPEC_CONTROLLER_POLICY,
    SPEC_CONTROLLER_STRATEGY,
    SPEC_CONTROLLER_SURGE,
    SPEC_CONTROLLER_UNAVAILABLE,
    SPEC_CONTROLLER_PARTITION,
    SPEC_CONTROLLER_MIN_READY,
    SPEC_CONTROLLER_BACKOFF_LIMIT,
    SPEC_CONTROLLER_PARALLELISM,
    SPEC_CONTROLLER_TOLERATION,
    SPEC_CONTROLLER_NODE_NAME,
    SPEC_CONTROLLER_KEY_COUNT,
};

/* These enums have the order of their key's choices. */
enum spec_controller_kind { SPEC_STATEFUL_SET, SPEC_DEPLOYMENT, SPEC_JOB, SPEC_BARE_POD };
enum spec_strategy { SPEC_STRATEGY_ROLLING, SPEC_STRATEGY_ON_DELETE, SPEC_STRATEGY_RECREATE };

/* The default of kube-controller-manager's --node-monitor-grace-period since Kubernetes 1.32. */
#define SPEC_MACHINE_GRACE_NS (50 * NS_PER_S)

/* A group's controller, with the defaults filled in and the percentages resolved. */
struct spec_controller {
    enum spec_controller_kind kind;
    const char *name;
    uint32_t replicas;
    bool is_ordered;
    enum spec_strategy strategy;
    uint32_t surge_max;
    uint32_t unavailable_max;
    uint32_t partition;
    /* `strategy: RollingUpdate` without `partition` leaves the API's field `rollingUpdate` empty. A
     * deleted pod is then updated unless its ordinal is below the number of old pods. */
    bool has_moving_partition;
    int64_t min_ready_ns;
    uint32_t backoff_limit;
    uint32_t parallelism;
    int64_t toleration_ns; /* INT64_MAX: a lost machine keeps its pod */
    const char *pinned_to; /* the only machine that can run the pods; NULL: any can */
};

static inline bool spec_can_roll_out(const struct spec_controller *controller)
{
    return controller->kind == SPEC_STATEFUL_SET || controller->kind == SPEC_DEPLOYMENT;
}

static inline bool spec_has_upgrade(const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    return program->upgrade.count > 0 || program->upgrade_image[0] != '\0';
}

/* True for a group of the spec whose nodes are init containers or sidecars. */
static inline bool spec_is_further_container(const struct spec_group *group)
{
    return group->part_count == 0 && spec_is_container(group) && !spec_is_pod(group);
}

/* The nodes that a group has at time 0. */
static inline uint32_t spec_replicas(const struct spec_group *group)
{
    return group->count - group->spare_count;
}

/* A number of pods is stored as such, and a percentage P as -1 - P. */
static inline int64_t spec_pod_percentage(int64_t percent)
{
    return -1 - percent;
}

/* Resolves such a number or percentage. */
static inline uint32_t spec_pod_count(int64_t amount, uint32_t total, bool rounds_up)
{
    return (uint32_t)(amount >= 0 ? amount : ((-1 - amount) * total + (rounds_up ? 99 : 0)) / 100);
}

/* A PodDisruptionBudget. */
struct spec_disruption_budget {
    const char *name;
    struct node_set nodes; /* of main containers, with the spares */
    bool is_minimum;       /* `amount` is minAvailable, and otherwise maxUnavailable */
    int64_t amount;
    bool always_evicts_unready; /* unhealthyPodEvictionPolicy: AlwaysAllow */
};

/* `part` is a group of the scenario (cluster.h) that runs the main containers of pods. */
struct spec_controller spec_controller_of(const struct spec_group *part);

#define SPEC_LABEL_SIZE 256

/* The value of a label on a node of `part`, or NULL. The result may point into `buffer`. */
const char *spec_label(const struct spec_group *part, sq_node node, const char *name,
                       char buffer[SPEC_LABEL_SIZE]);
bool spec_has_label(const struct spec_group *part, sq_node node, const char *name,
                    const char *value);

#endif
