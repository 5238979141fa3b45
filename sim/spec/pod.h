/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pods, as in Kubernetes. Each container is a node. A group whose option `pod` names the group
 * itself is a main group: its node i runs the main container of pod i. Each other group that names
 * it has equally many nodes, and its node i is a further container of that pod.
 *
 * The groups here are those of the scenario, which are parts if they form a cluster (cluster.h). */
#ifndef SQUALL_SPEC_POD_H
#define SQUALL_SPEC_POD_H

#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

/* These two enums have the order of their option's choices. */
enum spec_container { SPEC_CONTAINER_APP, SPEC_CONTAINER_INIT, SPEC_CONTAINER_SIDECAR };
enum spec_restart_policy { SPEC_RESTART_ALWAYS, SPEC_RESTART_ON_FAILURE, SPEC_RESTART_NEVER };

enum spec_probe_kind {
    SPEC_PROBE_STARTUP,
    SPEC_PROBE_READINESS,
    SPEC_PROBE_LIVENESS,
    SPEC_PROBE_KINDS,
};

/* The kinds of the entries of a probe. */
enum spec_probe_key {
    SPEC_PROBE_COMMAND,
    SPEC_PROBE_PATH,
    SPEC_PROBE_HOST,
    SPEC_PROBE_HEADERS,
    SPEC_PROBE_PORT, /* this key and those after it have a number */
    SPEC_PROBE_INITIAL_DELAY,
    SPEC_PROBE_PERIOD,
    SPEC_PROBE_TIMEOUT,
    SPEC_PROBE_SUCCESSES,
    SPEC_PROBE_FAILURES,
    SPEC_PROBE_GRACE_PERIOD,
};

/* True if the nodes are containers of pods, main or not. */
static inline bool spec_is_container(const struct spec_group *group)
{
    return spec_program_of(group)->pod[0] != '\0';
}

/* True for a main group. `part` must not be a node's view of its cluster. */
static inline bool spec_is_pod(const struct spec_group *part)
{
    return spec_is_container(part) && strcmp(spec_program_of(part)->pod, part->name) == 0;
}

static inline bool spec_has_pods(const struct run_spec *spec)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && !spec_is_container(at.part)) {
    }
    return at.part != NULL;
}

/* The main group of a group of containers. NULL: the nodes are in no pods. */
static inline const struct spec_group *spec_pod_of(const struct run_spec *spec,
                                                   const struct spec_group *part)
{
    return spec_is_container(part) ? spec_find_part(spec, spec_program_of(part)->pod) : NULL;
}

/* The scenario's group that has the node. */
static inline const struct spec_group *spec_part_with(const struct run_spec *spec, sq_node node)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && node - at.part->first >= at.part->count) {
    }
    return at.part;
}

/* The node of the main container of a node's pod. A node outside any pod is its own. */
static inline sq_node spec_main_node(const struct run_spec *spec, sq_node node)
{
    const struct spec_group *part = spec_part_with(spec, node);
    const struct spec_group *pod = part != NULL ? spec_pod_of(spec, part) : NULL;
    return pod != NULL ? pod->first + (node - part->first) : node;
}

/* Advances to the next group of the pods of a main group, which is one of them:
 *
 *     for (struct spec_parts at = {.spec = spec}; spec_next_container(&at, pod);) { ... } */
static inline bool spec_next_container(struct spec_parts *at, const struct spec_group *pod)
{
    while (spec_next_part(at) && strcmp(spec_program_of(at->part)->pod, pod->name) != 0) {
    }
    return at->part != NULL;
}

/* All containers of a node's pod, or else only the node. */
static inline struct node_set spec_pod_nodes(const struct run_spec *spec, sq_node node)
{
    const struct spec_group *part = spec_part_with(spec, node);
    const struct spec_group *pod = part != NULL ? spec_pod_of(spec, part) : NULL;
    struct node_set nodes = node_set_range(node, 1);
    for (struct spec_parts at = {.spec = spec}; pod != NULL && spec_next_container(&at, pod);) {
        node_set_add(&nodes, at.part->first + (node - part->first));
    }
    return nodes;
}

/* No entries: the container has no such probe. */
static inline struct spec_entries spec_probe_of(const struct spec_program *program,
                                                enum spec_probe_kind kind)
{
    return kind == SPEC_PROBE_STARTUP     ? program->startup_probe
           : kind == SPEC_PROBE_READINESS ? program->readiness_probe
                                          : program->liveness_probe;
}

#define SPEC_HOOK_UNKNOWN UINT32_MAX

/* The option `postStart` or `preStop` of a container, with the keys of a probe. NAME.sleep becomes
 * the initial delay, and an unknown setting has the kind SPEC_HOOK_UNKNOWN. */
struct spec_entries spec_hook_of(struct spec_entries option, struct arena *arena);

/* The first entry with this key, or NULL. */
static inline const struct spec_entry *spec_probe_entry(struct spec_entries probe,
                                                        enum spec_probe_key key)
{
    for (uint32_t i = 0; i < probe.count; i++) {
        if (probe.items[i].kind == key) {
            return &probe.items[i];
        }
    }
    return NULL;
}

/* The number of a key, or Kubernetes' default. A key without a default gives 0. */
static inline int64_t spec_probe_number(struct spec_entries probe, enum spec_probe_key key)
{
    static const int64_t defaults[SPEC_PROBE_GRACE_PERIOD + 1] = {
        [SPEC_PROBE_PERIOD] = INT64_C(10000000000),
        [SPEC_PROBE_TIMEOUT] = INT64_C(1000000000),
        [SPEC_PROBE_SUCCESSES] = 1,
        [SPEC_PROBE_FAILURES] = 3};
    const struct spec_entry *entry = spec_probe_entry(probe, key);
    return entry != NULL ? entry->number : defaults[key];
}

#endif
