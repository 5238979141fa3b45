/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/control_run.h"

#include "sim/base/cpu_recording.h"
#include "sim/host/heap.h"

static struct world *new_world_beside(const struct world *first)
{
    struct world *world = world_new();
    world->heap_slot = first->heap_slot + (HEAP_PLACES / 64 / 2);
    world->cpu_clock_ns = first->cpu_clock_ns;
    world->find_image = first->find_image;
    world->has_recovered = first->has_recovered;
    return world;
}

bool control_run_open(struct control_run *run, struct runner *runner, enum control_run_use use)
{
    const bool has_room = runner->world->spec->node_count <= HEAP_PLACES / 2;
    if (!has_room) {
        return false;
    }
    if (runner->other == NULL) {
        runner->other = new_world_beside(runner->world);
    }
    *run = (struct control_run){.world = runner->other,
                                .runner = runner,
                                .use = use,
                                .outer_purpose = runner->purpose,
                                .outer_segments = cpu_recording_count()};
    if (use != CONTROL_RUN_ORDER) { /* a check's work counts as a part of its run */
        runner_count(runner, use == CONTROL_RUN_CONTROL ? CPU_CONTROLS : CPU_REFERENCES);
    }
    return true;
}

void control_run_close(struct control_run *run)
{
    world_stop(run->world);
    /* The checks read the other kinds of run, so a replay needs their measured CPU time. */
    if (run->use == CONTROL_RUN_CONTROL) {
        cpu_recording_truncate(run->outer_segments);
    }
    runner_charge(run->runner, run->outer_purpose);
}

bool control_run(struct runner *runner, control_run_fn *run, void *context)
{
    struct control_run second;
    if (!control_run_open(&second, runner, CONTROL_RUN_CONTROL)) {
        return false;
    }
    run(runner, second.world, context);
    control_run_close(&second);
    return true;
}
