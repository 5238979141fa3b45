/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `after` and `oneShot` of the model `process`. */
#ifndef SQUALL_SPEC_LIFECYCLE_H
#define SQUALL_SPEC_LIFECYCLE_H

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
    const char *name = spec_program_option(group, "after").text;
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

#endif
