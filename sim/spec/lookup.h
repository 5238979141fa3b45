/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Searches the faults and checks of a run_spec. */
#ifndef SQUALL_SPEC_LOOKUP_H
#define SQUALL_SPEC_LOOKUP_H

#include "sim/spec/fault.h"
#include "sim/spec/judging.h"

/* NULL: no fault has this name. It may be that of a load spike. */
static inline const struct spec_fault *spec_find_fault(const struct run_spec *spec,
                                                       const char *name)
{
    for (uint32_t i = 0; i < spec->fault_count && name != NULL; i++) {
        if (spec->faults[i].name != NULL && strcmp(spec->faults[i].name, name) == 0) {
            return &spec->faults[i];
        }
    }
    return NULL;
}

static inline bool spec_has_action(const struct run_spec *spec, enum spec_fault_action action)
{
    uint32_t i = 0;
    while (i < spec->fault_count && spec->faults[i].action != action) {
        i++;
    }
    return i < spec->fault_count;
}

/* True if the seed decides whether some fault is enabled. */
static inline bool spec_has_swarm(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->fault_count && !spec->faults[i].is_swarm) {
        i++;
    }
    return i < spec->fault_count;
}

static inline bool spec_has_command_check(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->check_count && spec->checks[i].command == NULL) {
        i++;
    }
    return i < spec->check_count;
}

#endif
