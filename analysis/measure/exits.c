/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the processes that exited on their own, for example because they could not boot, and were
 * still down at the end of the run. Clients may not notice, because a majority serves them. Crashes
 * are findings (sim/worker/crash/fatal_signal.c). Processes kept down by a fault are not counted,
 * nor are nodes that have left their cluster and one-shot programs that have completed. A pod that
 * stays down fails process.runs instead.
 *
 * It also counts the nodes that were down or paused at the end for any reason, with the same
 * exceptions. At the time limit, squall restarts stopped nodes. One whose process had ended by
 * itself still counts as down, because the system did not bring it back. */
#include "analysis/measure/exits.h"

#include "analysis/measure/measure.h"
#include "sim/base/node_set.h"
#include "sim/spec/pod.h"

#include <string.h>

struct exits {
    struct node_set members;
    struct node_set down;
    struct node_set exited;
    struct node_set dead; /* ended by itself, and was not restarted before the time limit */
};

static bool begin(struct measure *measure)
{
    memset(measure->state, 0, sizeof(struct exits));
    return true;
}

static bool is_in_pod(const struct measure *measure, sq_node node)
{
    const struct run_spec *spec = measure->run->spec;
    const struct spec_group *part = spec_part_with(spec, node);
    return part != NULL && spec_is_container(part);
}

static void set_member(struct node_set *set, sq_node node, bool is_member)
{
    if (is_member) {
        node_set_add(set, node);
    } else {
        node_set_remove(set, node);
    }
}

static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct exits *exits = measure->state;
    const enum sq_life what = life->what;
    if (is_in_pod(measure, life->node)) {
        return;
    }
    set_member(&exits->exited, life->node, what == SQ_LIFE_EXIT);
    if (what == SQ_LIFE_BOOT) {
        node_set_add(&exits->members, life->node);
    }
    if (!life->is_closing && (life->is_spontaneous || what == SQ_LIFE_BOOT)) {
        set_member(&exits->dead, life->node, life->is_spontaneous);
    }
    if (node_set_has(&exits->members, life->node)) {
        const bool is_up = what == SQ_LIFE_BOOT || what == SQ_LIFE_READY || what == SQ_LIFE_RESUME;
        set_member(&exits->down, life->node, !is_up || node_set_has(&exits->dead, life->node));
    }
}

static void on_probe(struct measure *measure, sq_node node, const char *name)
{
    struct exits *exits = measure->state;
    if (node < NODE_SET_MAX &&
        (strcmp(name, "process.left") == 0 || strcmp(name, "process.completed") == 0)) {
        node_set_remove(&exits->members, node);
        node_set_remove(&exits->down, node);
        node_set_remove(&exits->exited, node);
    }
}

static void add_count(struct run_result *result, const char *name, const struct node_set *nodes)
{
    if (!node_set_is_empty(nodes)) {
        result_add_metric(result, name, node_set_count(nodes));
    }
}

static void finish(struct measure *measure, sq_time, struct run_result *result)
{
    const struct exits *exits = measure->state;
    add_count(result, "gone", &exits->exited);
    add_count(result, EXITS_METRIC_NODES, &exits->members);
    add_count(result, EXITS_METRIC_DOWN, &exits->down);
}

const struct measure_ops measure_exits = {.state_size = sizeof(struct exits),
                                          .begin = begin,
                                          .on_life = on_life,
                                          .on_probe = on_probe,
                                          .finish = finish};
