/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Processes that a failed twin has started may outlive it briefly, and write to the shared memory.
 * Such a twin therefore spoils the snapshot. */
#include "sim/worker/fork_point.h"

#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/host/node.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"

#include <inttypes.h>

static enum snapshot_obstacle take_snapshot(struct snapshot *snapshot, struct world *world)
{
    enum snapshot_obstacle obstacle = SNAPSHOT_FINE;
    for (uint32_t i = 0; i < world->node_count && obstacle == SNAPSHOT_FINE; i++) {
        struct node *node = &world->nodes[i];
        if (node->state != NODE_DOWN && spec_runs_programs(node->group)) {
            obstacle = snapshot_add_node(snapshot, &node->env);
        }
    }
    return obstacle == SNAPSHOT_FINE && !snapshot_save(snapshot) ? SNAPSHOT_REFUSED : obstacle;
}

bool fork_point_open(struct fork_point *point, struct world *world)
{
    ASSERT(!point->is_open && !point->is_spoiled && point->snapshot == NULL);
    point->is_open = true;
    if (catalog_runs_programs(world->spec)) {
        point->snapshot = snapshot_new();
        point->obstacle = take_snapshot(point->snapshot, world);
        point->is_open = point->obstacle == SNAPSHOT_FINE;
    }
    return point->is_open;
}

bool fork_point_close(struct fork_point *point)
{
    const bool can_continue =
        (point->snapshot == NULL || snapshot_free(point->snapshot)) && !point->is_spoiled;
    *point = (struct fork_point){.obstacle = point->obstacle};
    return can_continue;
}

bool fork_point_run(struct fork_point *point, struct fork_job job, struct run_result *result)
{
    if (!point->is_open || point->snapshot == NULL) {
        return point->is_open && fork_run(&job, result);
    }
    job.snapshot = point->snapshot;
    const bool is_copied = snapshot_copy(point->snapshot);
    const bool is_done = is_copied && fork_run(&job, result);
    if (!snapshot_restore(point->snapshot) || !is_done) {
        point->obstacle = is_done     ? SNAPSHOT_SPOILED
                          : is_copied ? SNAPSHOT_NO_RESULT
                                      : SNAPSHOT_REFUSED;
        point->is_open = false;
        point->is_spoiled = true;
    }
    return is_done;
}

void fork_point_warn(enum snapshot_obstacle obstacle, const char *scenario, uint64_t seed)
{
    static const char *const reasons[] = {
        [SNAPSHOT_IN_TRANSITION] = "a process was between vfork and execve, or was exiting",
        [SNAPSHOT_REFUSED] = "the host refused memory, a process, a descriptor or access to /proc",
        [SNAPSHOT_SPOILED] = "a mapped file was truncated, a memfd sealed, or a process killed",
        [SNAPSHOT_NO_RESULT] = "the fork ended without a result",
        [SNAPSHOT_DIFFERENT] = "a failing fork differed from the unforked run, and was discarded",
    };
    static bool has_warned;
    if (obstacle != SNAPSHOT_FINE && !has_warned) {
        ASSERT((size_t)obstacle < ARRAY_COUNT(reasons));
        has_warned = true;
        diagnostics_warn(MISTAKE_NOT_FORKED,
                         "cannot fork the simulation at seed 0x%016" PRIx64 " of '%s': %s. Such "
                         "runs start from their beginning, which takes more CPU time",
                         seed, scenario, reasons[obstacle]);
    }
}
