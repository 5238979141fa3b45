/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/watchdog_control.h"

#include "sim/base/cpu_recording.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/watchdog_pings.h"
#include "sim/spec/interference.h"

#include <stdio.h>

#define STEP_NS NS_PER_S /* between two looks at the pings */

/* Without the fault, the last ping may come later, and so may the reset. */
static bool stops_by_itself(struct runner *runner, sq_node node, const struct watchdog_cut *cut)
{
    struct world *world = runner_other_world(runner);
    if (world == NULL) {
        return true;
    }
    const uint32_t segments = cpu_recording_count();
    const int64_t end_ns = cut->reset_ns + (cut->reset_ns - cut->fault_ns);
    int64_t until_ns = max_i64(cut->fault_ns - 1, 0);
    world_reset(world, runner->world->spec, runner->seed, NULL);
    enum world_end end = world_run(world, until_ns, UINT64_MAX);
    fault_heal(world->faults);
    const struct watchdog_pings *pings = operator_watchdog_pings(&world->nodes[node]);
    while (end == WORLD_RUNNING && until_ns < end_ns && pings->total <= cut->pings &&
           pings->resets <= cut->resets) {
        until_ns += STEP_NS;
        end = world_run(world, until_ns, UINT64_MAX);
    }
    const bool stops =
        pings->resets > cut->resets || end == WORLD_CPU_LIMIT || end == WORLD_EVENT_LIMIT;
    world_finish(world);
    world_stop(world);
    cpu_recording_truncate(segments); /* the control's CPU time is no input of this run */
    return stops;
}

void watchdog_control(struct runner *runner, struct run_result *result)
{
    struct world *world = runner->world;
    for (sq_node i = 0; result->verdict == VERDICT_PASS && i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        const struct watchdog_cut *cut =
            operator_ops_of(node) != NULL ? watchdog_doubtful_cut(node) : NULL;
        if (cut != NULL && stops_by_itself(runner, i, cut)) {
            struct result_note note = {.kind = interference_note(INTERFERENCE_UNPINGED_WATCHDOG),
                                       .count = 1};
            result_copy_text(note.node, sizeof(note.node), node->env.name);
            result_copy_text(note.subject, sizeof(note.subject), node->group->name);
            (void)snprintf(note.text, sizeof(note.text),
                           "a watchdog reset %.64s during a fault, but its program also stops "
                           "pinging without that fault",
                           note.node);
            result_add_note(result, &note);
            return;
        }
    }
}
