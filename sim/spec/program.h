/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of the model `process` that faults and the end of a run depend on. */
#ifndef SQUALL_SPEC_PROGRAM_H
#define SQUALL_SPEC_PROGRAM_H

#include "sim/spec/run.h"

#include <string.h>

/* Returns true for the name of the model whose nodes are real programs. `name` may be NULL. */
static inline bool spec_is_process_model(const char *name)
{
    return name != NULL && strcmp(name, "process") == 0;
}

static inline bool spec_runs_programs(const struct spec_group *group)
{
    return group->model != NULL && spec_is_process_model(group->model_name);
}

/* True if no code under test runs inside squall's own process. */
static inline bool spec_runs_only_programs(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->group_count && spec_runs_programs(&spec->groups[i])) {
        i++;
    }
    return i == spec->group_count;
}

/* The value of an option. It is empty for a group of another model. */
static inline struct sq_value spec_program_option(const struct spec_group *group, const char *name)
{
    const bool has_options = spec_runs_programs(group) && group->options != NULL;
    for (uint32_t i = 0; has_options && i < group->model->option_count; i++) {
        if (strcmp(group->model->options[i].name, name) == 0 && group->options[i].text != NULL) {
            return group->options[i];
        }
    }
    return (struct sq_value){0, ""};
}

/* True if the option `commands` has this name. */
static inline bool spec_has_command(const struct spec_group *group, const char *name)
{
    const struct sq_value commands = spec_program_option(group, "commands");
    const char *text = commands.text;
    for (int64_t i = 0; i < commands.number; i++, text += strlen(text) + 1) {
        if (i % 2 == 0 && strcmp(text, name) == 0) {
            return true;
        }
    }
    return false;
}

#endif
