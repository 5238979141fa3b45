/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Which systems and faults use steps (step.h) without being asked to. */
#ifndef SQUALL_SPEC_FAULT_STEP_H
#define SQUALL_SPEC_FAULT_STEP_H

#include "sim/spec/client_group.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/controller.h"
#include "sim/spec/step.h"

/* True if the system has several services that are real programs, so that one can call another. */
static inline bool spec_has_several_services(const struct run_spec *spec)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        count += spec_runs_programs(group) && !spec_is_client_group(group) &&
                 !spec_is_further_container(group) && !spec_is_job(spec_program_of(group));
    }
    return count > 1;
}

/* True if the fault stops a program wherever it is. */
static inline bool spec_is_sudden_stop(const struct spec_fault *fault)
{
    const struct fault_traits *traits = &fault_traits[fault->action];
    const bool pauses_process =
        traits->life == FAULT_LIFE_FREEZE && traits->scope != FAULT_SCOPE_HOST;
    return fault->grace_ns == 0 && (spec_removes_node(fault->action) || pauses_process);
}

/* `bits` are STEP_IN_USE or STEP_OUTLASTS_EXPIRY. */
static inline bool spec_trigger_has(const struct spec_fault *fault, uint32_t bits)
{
    return fault->when.kind == SPEC_EVENT_MESSAGE && (fault->when.what & bits) != 0;
}

static inline bool spec_awaits_steps(const struct spec_fault *fault)
{
    return fault->when.kind == SPEC_EVENT_MESSAGE || fault->aim_window_ns > 0;
}

#endif
