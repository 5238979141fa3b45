/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `after` and `oneShot` of the model `process`. */
#ifndef SQUALL_SPEC_LIFECYCLE_H
#define SQUALL_SPEC_LIFECYCLE_H

#include "sim/base/base.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

/* The `grace_ns` of a fault that gives each node its own `stopGracePeriod`. */
#define SPEC_GRACE_OF_NODE INT64_MAX

/* One entry of `after`. */
struct spec_dependency {
    const char *name;
    const struct spec_group *target; /* a group or a cluster; NULL: none has this name */
    enum spec_after condition;
    bool is_optional; /* `optionalAfter` has the name */
};

static inline uint32_t spec_dependency_count(const struct spec_group *group)
{
    return spec_program_of(group)->after.count;
}

static inline struct spec_dependency
spec_dependency_at(const struct run_spec *spec, const struct spec_group *group, uint32_t index)
{
    ASSERT(index < spec_dependency_count(group));
    const struct spec_entry *entry = &spec_program_of(group)->after.items[index];
    const struct spec_texts optional = spec_program_of(group)->optional_after;
    bool is_optional = false;
    for (uint32_t i = 0; i < optional.count; i++) {
        is_optional = is_optional || strcmp(optional.items[i], entry->name) == 0;
    }
    return (struct spec_dependency){entry->name, spec_find_part(spec, entry->name),
                                    (enum spec_after)entry->number, is_optional};
}

static inline bool spec_depends_on(struct spec_dependency dependency, sq_node node)
{
    return dependency.target != NULL && node - dependency.target->first < dependency.target->count;
}

/* True if the group's own options make it a service (sim/host/program/lifecycle.h). */
static inline bool spec_declares_service(const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    return spec_runs_programs(group) &&
           (spec_has_image(program) || program->pod[0] != '\0' || program->after.count > 0 ||
            program->one_shot != SPEC_ONE_SHOT_FALSE || group->host.restart.is_always ||
            program->healthcheck.is_declared || program->post_start.count > 0);
}

/* The key `system.settle`. */
static inline int64_t spec_settle_ns(const struct run_spec *spec)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && !spec_runs_programs(at.part)) {
    }
    return at.part != NULL ? spec_program_of(at.part)->settle_ns : 0;
}

static inline bool spec_has_services(const struct run_spec *spec)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && !spec_declares_service(at.part)) {
    }
    return at.part != NULL;
}

/* True if the `after` of some group waits for the node to complete. */
static inline bool spec_is_completion_awaited(const struct run_spec *spec, sq_node node)
{
    bool is_awaited = false;
    for (struct spec_parts at = {.spec = spec}; !is_awaited && spec_next_part(&at);) {
        for (uint32_t i = 0; i < spec_dependency_count(at.part); i++) {
            const struct spec_dependency dependency = spec_dependency_at(spec, at.part, i);
            is_awaited |=
                dependency.condition == SPEC_AFTER_COMPLETED && spec_depends_on(dependency, node);
        }
    }
    return is_awaited;
}

/* True for a group with `oneShot: true` whose completion no other group awaits. */
static inline bool spec_is_workload(const struct run_spec *spec, const struct spec_group *group)
{
    return spec_program_of(group)->one_shot == SPEC_ONE_SHOT_TRUE &&
           !spec_is_completion_awaited(spec, group->first);
}

/* True for a group of programs that must be running at the end of a run, or complete as a job. */
static inline bool spec_is_service_part(const struct run_spec *spec, const struct spec_group *group)
{
    return spec_runs_programs(group) && !spec_is_workload(spec, group) &&
           spec_program_of(group)->protocol != SPEC_PROTOCOL_CLIENT;
}

/* The place of one node in the start order. */
struct spec_order {
    bool is_service;
    bool is_workload;
    uint32_t awaited;  /* bits 1 << enum spec_after: the conditions that other groups wait for */
    uint32_t required; /* those of `awaited` that are not optional */
};

/* Adds what a node's options say about itself and about other nodes to `orders`, which is indexed
 * by node. `part` is the node's group in the scenario. */
static inline void spec_add_order(const struct run_spec *spec, const struct spec_group *part,
                                  sq_node node, struct spec_order *orders)
{
    orders[node].is_service |= spec_declares_service(part);
    orders[node].is_workload = spec_is_workload(spec, part);
    if (spec_program_of(part)->one_shot == SPEC_ONE_SHOT_SETUP) {
        orders[node].awaited |= 1U << SPEC_AFTER_COMPLETED;
        orders[node].required |= 1U << SPEC_AFTER_COMPLETED;
    }
    for (uint32_t i = 0; i < spec_dependency_count(part); i++) {
        const struct spec_dependency dependency = spec_dependency_at(spec, part, i);
        for (uint32_t k = 0; dependency.target != NULL && k < dependency.target->count; k++) {
            orders[dependency.target->first + k].is_service = true;
            orders[dependency.target->first + k].awaited |= 1U << dependency.condition;
            orders[dependency.target->first + k].required |=
                dependency.is_optional ? 0 : 1U << dependency.condition;
        }
    }
}

#endif
