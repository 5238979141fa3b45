/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `after` and `oneShot` of the model `process`. */
#ifndef SQUALL_SPEC_LIFECYCLE_H
#define SQUALL_SPEC_LIFECYCLE_H

#include "sim/base/base.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

/* In the order of the option's choices. */
enum spec_one_shot {
    SPEC_ONE_SHOT_FALSE,
    SPEC_ONE_SHOT_TRUE,
    SPEC_ONE_SHOT_AUTO,
};

enum spec_after {
    SPEC_AFTER_STARTED,
    SPEC_AFTER_READY,
    SPEC_AFTER_COMPLETED,
    SPEC_AFTER_INVALID,
};

/* One entry of `after`. */
struct spec_dependency {
    const char *name;
    const char *word;
    const struct spec_group *target; /* a group or a cluster; NULL: none has this name */
    enum spec_after condition;
};

static inline enum spec_one_shot spec_one_shot_of(const struct spec_group *group)
{
    return (enum spec_one_shot)spec_program_option(group, "oneShot").number;
}

static inline bool spec_has_image(const struct spec_group *group)
{
    return spec_program_option(group, "image").text[0] != '\0';
}

static inline uint32_t spec_dependency_count(const struct spec_group *group)
{
    return (uint32_t)(spec_program_option(group, "after").number / 2);
}

static inline struct spec_dependency
spec_dependency_at(const struct run_spec *spec, const struct spec_group *group, uint32_t index)
{
    static const char *const words[] = {"started", "ready", "completed"};
    const struct sq_value after = spec_program_option(group, "after");
    const char *name = after.text;
    ASSERT(2 * (int64_t)index < after.number);
    for (uint32_t i = 0; i < 2 * index; i++) {
        name += strlen(name) + 1;
    }
    struct spec_dependency found = {name, name + strlen(name) + 1, spec_find_part(spec, name),
                                    SPEC_AFTER_STARTED};
    while (found.condition < SPEC_AFTER_INVALID &&
           strcmp(words[found.condition], found.word) != 0) {
        found.condition++;
    }
    return found;
}

static inline bool spec_depends_on(struct spec_dependency dependency, sq_node node)
{
    return dependency.target != NULL && node - dependency.target->first < dependency.target->count;
}

/* True if the group's own options make it a service (sim/host/program/lifecycle.h). */
static inline bool spec_declares_service(const struct spec_group *group)
{
    return spec_runs_programs(group) &&
           (spec_has_image(group) || spec_dependency_count(group) > 0 ||
            spec_one_shot_of(group) != SPEC_ONE_SHOT_FALSE || group->host.restart.is_always ||
            spec_program_option(group, "healthcheck").number > 0);
}

static inline bool spec_has_services(const struct run_spec *spec)
{
    struct spec_parts at = {.spec = spec};
    while (spec_next_part(&at) && !spec_declares_service(at.part)) {
    }
    return at.part != NULL;
}

/* True for a group with `oneShot: true` whose completion no other group awaits. */
static inline bool spec_is_workload(const struct run_spec *spec, const struct spec_group *group)
{
    bool is_workload = spec_one_shot_of(group) == SPEC_ONE_SHOT_TRUE;
    for (struct spec_parts at = {.spec = spec}; is_workload && spec_next_part(&at);) {
        for (uint32_t i = 0; i < spec_dependency_count(at.part); i++) {
            const struct spec_dependency dependency = spec_dependency_at(spec, at.part, i);
            is_workload &= dependency.condition != SPEC_AFTER_COMPLETED ||
                           !spec_depends_on(dependency, group->first);
        }
    }
    return is_workload;
}

#endif
