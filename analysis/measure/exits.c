/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the processes that exited on their own, for example because they could not boot, and were
 * still down at the end of the run. Clients may not notice, because a majority serves them. Crashes
 * are findings (sim/worker/crash/fatal_signal.c). Processes kept down by a fault are not counted,
 * nor are nodes that have left their cluster and one-shot programs that have completed. A pod that
 * stays down fails process.runs instead. */
#include "analysis/measure/measure.h"
#include "sim/base/node_set.h"
#include "sim/spec/pod.h"

#include <string.h>

static bool begin(struct measure *measure)
{
    struct node_set *exited = measure->state;
    *exited = (struct node_set){{0}};
    return true;
}

static bool is_in_pod(const struct measure *measure, sq_node node)
{
    const struct run_spec *spec = measure->run->spec;
    const struct spec_group *part = spec_part_with(spec, node);
    return part != NULL && spec_is_container(part);
}

static void on_life(struct measure *measure, const struct sq_life_event *life)
{
    struct node_set *exited = measure->state;
    if (life->what == SQ_LIFE_EXIT && !is_in_pod(measure, life->node)) {
        node_set_add(exited, life->node);
    } else {
        node_set_remove(exited, life->node);
    }
}

static void on_probe(struct measure *measure, sq_node node, const char *name)
{
    if (node < NODE_SET_MAX &&
        (strcmp(name, "process.left") == 0 || strcmp(name, "process.completed") == 0)) {
        node_set_remove(measure->state, node);
    }
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    const struct node_set *exited = measure->state;
    (void)now;
    if (!node_set_is_empty(exited)) {
        result_add_metric(result, "gone", node_set_count(exited));
    }
}

const struct measure_ops measure_exits = {.state_size = sizeof(struct node_set),
                                          .begin = begin,
                                          .on_life = on_life,
                                          .on_probe = on_probe,
                                          .finish = finish};
