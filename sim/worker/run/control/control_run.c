/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/control_run.h"

#include "sim/base/cpu_recording.h"
#include "sim/host/node.h"
#include "sim/worker/run/control/breakpoint_control.h"
#include "sim/worker/run/control/list_control.h"
#include "sim/worker/run/control/size_control.h"
#include "sim/worker/run/control/watchdog_control.h"

bool control_run(struct runner *runner, control_run_fn *run, void *context)
{
    struct world *world = runner_other_world(runner);
    if (world == NULL) {
        return false;
    }
    const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
    const uint32_t segments = cpu_recording_count();
    run(runner, world, context);
    world_stop(world);
    cpu_recording_truncate(segments); /* the control's CPU time is no input of this run */
    runner_charge(runner, purpose);
    return true;
}

struct result_note control_run_note(enum interference_kind kind, const struct node *node)
{
    struct result_note note = {.kind = interference_note(kind), .count = 1};
    result_copy_text(note.node, sizeof(note.node), node->env.name);
    result_copy_text(note.subject, sizeof(note.subject), node->group->name);
    return note;
}

void control_run_all(struct runner *runner, const struct cell *cell, struct run_result *result)
{
    breakpoint_control(runner, result);
    list_control(runner, result);
    size_control(runner, cell, result);
    watchdog_control(runner, result);
}
