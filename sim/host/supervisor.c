/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Restart limit and restart backoff. The limit follows systemd (StartLimitBurst=,
 * StartLimitIntervalSec=): the first start after an interval begins the next interval, and every
 * start counts, including those by faults. The delay doubles as in Kubernetes, and resets once a
 * process has run for `resetAfter`. The maximum number of retries follows Docker. */
#include "sim/host/supervisor.h"

#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"

void supervisor_started(struct node *node)
{
    struct supervisor *supervisor = &node->supervisor;
    const int64_t now_ns = world_now(node->world);
    supervisor->started_ns = now_ns;
    if (supervisor->starts == 0 ||
        now_ns - supervisor->window_ns > node->group->host.restart.interval_ns) {
        supervisor->window_ns = now_ns;
        supervisor->starts = 0;
    }
    supervisor->starts++;
    supervisor->retries = supervisor->is_restarting ? supervisor->retries + 1 : 0;
    supervisor->is_restarting = false;
    supervisor->is_pending = false;
}

/* Do the limits allow another start at this instant? */
static bool is_below_limit(const struct node *node, int64_t at_ns)
{
    const struct spec_restart *policy = &node->group->host.restart;
    const struct supervisor *supervisor = &node->supervisor;
    return (policy->retries_max == 0 || supervisor->retries < policy->retries_max) &&
           (policy->limit == 0 || supervisor->starts < policy->limit ||
            at_ns - supervisor->window_ns > policy->interval_ns);
}

static void restart(void *context, struct sched_event *event)
{
    struct node *node = context;
    if (node->life != event->words[0]) {
        return; /* the node has already been restarted */
    }
    node->supervisor.is_pending = false;
    if (!is_below_limit(node, world_now(node->world))) {
        world_probe(node->world, node->index, "process.given-up");
        return;
    }
    node->supervisor.is_restarting = true;
    fault_start_again(node->world->faults, node);
    node->supervisor.is_restarting = false; /* a fault may hold the node down */
    if (node->life != event->words[0]) {
        world_probe(node->world, node->index, "process.restarted");
    }
}

static bool begins_series(const struct node *node, const struct spec_restart *policy)
{
    const int64_t ran_ns = world_now(node->world) - node->supervisor.started_ns;
    const int64_t reset_ns = policy->reset_ns != 0 ? policy->reset_ns : 2 * policy->delay_max_ns;
    return node->supervisor.delay_ns == 0 || ran_ns >= reset_ns;
}

static int64_t next_delay_ns(const struct node *node, const struct spec_restart *policy)
{
    const int64_t delay_ns =
        begins_series(node, policy) ? policy->delay_ns : 2 * node->supervisor.delay_ns;
    return delay_ns < policy->delay_max_ns ? delay_ns : policy->delay_max_ns;
}

/* The kubelet's delays lag by one restart, so the first restart of a series is immediate. */
int64_t supervisor_back_off(struct node *node)
{
    static const struct spec_restart policy = {.delay_ns = 10 * NS_PER_S,
                                               .delay_max_ns = 300 * NS_PER_S};
    const int64_t delay_ns = begins_series(node, &policy) ? 0 : node->supervisor.delay_ns;
    node->supervisor.delay_ns = next_delay_ns(node, &policy);
    return delay_ns;
}

bool supervisor_will_restart(const struct node *node)
{
    const struct spec_restart *policy = &node->group->host.restart;
    return policy->is_on && !lifecycle_is_exit_final(node) &&
           is_below_limit(node, time_add(world_now(node->world), next_delay_ns(node, policy)));
}

void supervisor_ended(struct node *node)
{
    struct supervisor *supervisor = &node->supervisor;
    lifecycle_on_exit(node);
    if (!node->group->host.restart.is_on || lifecycle_has_completed(node) ||
        lifecycle_is_exit_final(node)) {
        return;
    }
    supervisor->delay_ns = next_delay_ns(node, &node->group->host.restart);
    supervisor->is_pending = true;
    struct sched_event *event = sched_push(
        &node->world->sched, time_add(world_now(node->world), supervisor->delay_ns), NULL);
    event->fire = restart;
    event->context = node;
    event->kind = TRACE_LIFE;
    event->words[0] = node->life;
}
