/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the options of the life cycle against each other and against the other groups. */
#include "sim/input/build/build_lifecycle.h"

#include "sim/spec/pod.h"
#include "sim/spec/readiness.h"

/* Returns a chain of dependencies from `group` back to itself, such as "a -> b -> a", or NULL. */
static const char *find_cycle(struct build *build, const struct spec_group *group)
{
    const struct run_spec *spec = build->spec;
    const char *paths[NODE_SET_MAX] = {NULL}; /* by the first node of a group */
    const struct spec_group *queue[NODE_SET_MAX + 1] = {group};
    uint32_t count = 1;
    for (uint32_t i = 0; i < count && paths[group->first] == NULL; i++) {
        const char *path = i == 0 ? group->name : paths[queue[i]->first];
        for (uint32_t k = 0; k < spec_dependency_count(queue[i]); k++) {
            const struct spec_dependency dependency = spec_dependency_at(spec, queue[i], k);
            for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
                if (spec_depends_on(dependency, at.part->first) && paths[at.part->first] == NULL) {
                    paths[at.part->first] =
                        arena_printf(build->arena, "%s -> %s", path, at.part->name);
                    queue[count++] = at.part;
                }
            }
        }
    }
    return paths[group->first];
}

/* Why no group can wait for this condition of `target`, or NULL. */
static const char *refuse_target(const struct spec_group *target, enum spec_after condition)
{
    if (!spec_runs_programs(target) || target->client_count > 0) {
        return "that group boots at time 0; remove the entry";
    }
    if (spec_is_container(target) && !spec_is_pod(target)) {
        return "a start can wait only for a whole pod; name the pod's main group";
    }
    if (condition == SPEC_AFTER_READY && !spec_can_become_ready(spec_program_of(target))) {
        return "that group has no readiness condition; give it 'healthcheck' or 'ready', or write "
               "'started'";
    }
    if (condition == SPEC_AFTER_COMPLETED &&
        spec_program_of(target)->one_shot == SPEC_ONE_SHOT_FALSE) {
        return "that group is no one-shot program; give it 'oneShot: true'";
    }
    return NULL;
}

/* An option `healthcheck` without `test` makes the model refuse an image that has no check. */
static void demand_image_check(const struct spec_group *group)
{
    struct spec_program *program = (struct spec_program *)(uintptr_t)group->program;
    program->healthcheck.is_declared |= program->ready.count == 0 && !spec_is_container(group);
}

static void check_dependency(struct build *build, struct view options,
                             const struct spec_group *group, uint32_t index)
{
    const struct spec_dependency dependency = spec_dependency_at(build->spec, group, index);
    if (dependency.target == NULL) {
        const bool has_copies = build_named_groups(build, dependency.name).count > 0;
        build_complain(build, options, "after", build_unknown_group_kind(build, dependency.name),
                       "after: %s",
                       has_copies ? "name each copy of the group, such as 'NAME-1'"
                                  : build_unknown_group(build, dependency.name));
    }
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        if (!spec_depends_on(dependency, at.part->first)) {
            continue;
        }
        const char *wrong = refuse_target(at.part, dependency.condition);
        if (wrong != NULL) {
            build_complain(build, options, "after", MISTAKE_INVALID_OPTION,
                           "after: '%s: %s' is invalid: %s", dependency.name,
                           group->program->after.items[index].text, wrong);
            return;
        }
        if (dependency.condition == SPEC_AFTER_READY) {
            demand_image_check(at.part);
        }
    }
}

void build_check_lifecycle(struct build *build, struct view options, const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    if (program->protocol == SPEC_PROTOCOL_CLIENT &&
        program->post_start.count + program->pre_stop.count > 0) {
        build_complain(build, options, "protocol", MISTAKE_CONFLICTING_KEYS,
                       "a client has no main program; remove 'postStart' and 'preStop'");
    }
    for (uint32_t i = 0; i < program->optional_after.count; i++) {
        if (spec_find_entry(program->after, program->optional_after.items[i]) == NULL) {
            build_complain(build, options, "optionalAfter", MISTAKE_INVALID_OPTION,
                           "optionalAfter: '%.100s' is not in 'after'; add it there, or remove it",
                           program->optional_after.items[i]);
        }
    }
    if (spec_dependency_count(group) == 0 || build->diag->count > 0) {
        return;
    }
    const char *cycle = find_cycle(build, group);
    if (cycle != NULL) {
        build_complain(build, options, "after", MISTAKE_INVALID_OPTION,
                       "after: the start order has the cycle %s; remove one of its entries", cycle);
    }
    if (group->client_count > 0) {
        build_complain(build, options, "after", MISTAKE_CONFLICTING_KEYS,
                       "a group with a 'client' policy boots at time 0, after all services have "
                       "started; remove 'after'");
    }
    for (uint32_t i = 0; i < spec_dependency_count(group); i++) {
        check_dependency(build, options, group, i);
    }
}
