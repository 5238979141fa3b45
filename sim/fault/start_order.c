/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/start_order.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/process.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/operator.h"
#include "sim/spec/lifecycle.h"

#define POLL_NS (100 * NS_PER_MS)

/* A node that has only just started has not begun to await its readiness. A job that does not run
 * again stands for its own dependencies. */
static bool has_returned(struct node *node, enum spec_after condition, const void *context)
{
    if (lifecycle_has_completed(node)) {
        return lifecycle_dependencies_meet(node, has_returned, context);
    }
    return lifecycle_is_given_up(&node->env) ||
           (condition == SPEC_AFTER_COMPLETED
                ? lifecycle_has_succeeded(node)
                : node->state == NODE_UP &&
                      world_now(node->world) - node->supervisor.started_ns >= POLL_NS &&
                      (condition != SPEC_AFTER_READY || !operator_awaits_ready(node)));
}

static bool have_dependencies_returned(const struct node *node)
{
    return lifecycle_dependencies_meet(node, has_returned, NULL);
}

static void poll_node(void *context, struct sched_event *event);

static void schedule(struct node *node)
{
    struct sched_event *event =
        sched_push(&node->world->sched, time_add(world_now(node->world), POLL_NS), NULL);
    event->fire = poll_node;
    event->context = node;
}

static void poll_node(void *context, struct sched_event *)
{
    struct node *node = context;
    if (!fault_may_start(node->world->faults, node)) {
        return;
    }
    if (have_dependencies_returned(node)) {
        node_boot(node);
    } else if (!node->world->is_auditing) {
        schedule(node);
    }
}

bool start_order_defers(struct node *node)
{
    const bool defers = node->world->spec->outage != NULL && !node->world->is_auditing &&
                        !node->group->host.restart.is_on && spec_runs_programs(node->group) &&
                        !pod_has(node) && !have_dependencies_returned(node);
    if (defers) {
        schedule(node);
    }
    return defers;
}
