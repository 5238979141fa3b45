/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/operator_ready.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/services.h"
#include "sim/spec/program.h"

#define POLL_NS        (50 * NS_PER_MS)
#define BACKOFF_NS_MAX (120 * NS_PER_S) /* as Linux's TCP_RTO_MAX */

struct disturbance disturbance_of(const struct world *world)
{
    struct disturbance disturbance = {fault_can_delay(world->faults),
                                      fault_injections(world->faults)};
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        if (spec_runs_programs(node->group) && node_is_member(node) &&
            !lifecycle_has_completed(node) && !(pod_has(node) && pod_is_idle(node))) {
            disturbance.is_active |=
                node->state == NODE_DOWN || node->is_paused || operator_is_stopping(node);
            disturbance.count += (uint64_t)node->life + node->pauses;
        }
    }
    return disturbance;
}

static int64_t timeout_ns_of(const struct ready_watch *watch)
{
    return lifecycle_ready_timeout_ns(&watch->node->env);
}

bool ready_watch_is_active(const struct ready_watch *watch)
{
    return watch->node != NULL && watch->node->life == watch->life;
}

/* A program that communicates does not hang, and may never repeat a line of its first start. */
static bool is_running_well(struct operator_readiness readiness)
{
    return readiness.is_ready || (readiness.is_lenient && readiness.has_sent);
}

/* A check's command must not start early, so it waits for the conditions themselves. */
static bool is_satisfied(const struct ready_watch *watch, struct operator_readiness readiness)
{
    return operator_has_checks(watch->node) ? readiness.is_ready : is_running_well(readiness);
}

static void poll_node(void *context, struct sched_event *event);

static void schedule(struct ready_watch *watch)
{
    struct world *world = watch->node->world;
    struct sched_event *event =
        sched_push(&world->sched, time_add(world_now(world), POLL_NS), NULL);
    event->fire = poll_node;
    event->context = watch;
    event->words[0] = watch->life;
}

/* Returns the time that the node has left. */
static int64_t update_deadline(struct ready_watch *watch)
{
    const struct world *world = watch->node->world;
    const struct disturbance disturbance = disturbance_of(world);
    if (disturbance.is_active || disturbance.count != watch->disturbances) {
        watch->quiet_since_ns = world_now(world);
    }
    watch->disturbances = disturbance.count;
    watch->disturbed_ns += disturbance.is_active ? POLL_NS : 0;
    return time_add(timeout_ns_of(watch), min_i64(watch->disturbed_ns, BACKOFF_NS_MAX)) -
           (world_now(world) - watch->quiet_since_ns);
}

/* A command can change the run, so a program first gets time to show that it does not hang. */
static bool needs_command(const struct ready_watch *watch, struct operator_readiness readiness,
                          int64_t left_ns)
{
    const struct node *node = watch->node;
    return readiness.awaits_command && node->state == NODE_UP && !node->is_paused &&
           (!readiness.is_lenient || operator_has_checks(node) || node->world->closing_ns != 0 ||
            left_ns <= timeout_ns_of(watch) / 2);
}

static void poll_node(void *context, struct sched_event *event)
{
    struct ready_watch *watch = context;
    if (!ready_watch_is_active(watch) || watch->life != event->words[0]) {
        return;
    }
    struct node *node = watch->node;
    const struct operator_readiness readiness = watch->ops->readiness(&node->env);
    const int64_t left_ns = update_deadline(watch);
    if (!is_satisfied(watch, readiness) && left_ns > 0) {
        schedule(watch);
        if (needs_command(watch, readiness, left_ns)) {
            node_post(node, (struct item){.kind = ITEM_POST, .run = watch->ops->test_ready});
        }
        return;
    }
    watch->node = NULL;
    if (is_running_well(readiness)) {
        watch->is_new_version = false;
    } else {
        watch->is_late = true;
        watch->ops->report_unready(&node->env);
    }
}

void ready_watch_begin(struct ready_watch *watch, struct node *node, const struct operator_ops *ops)
{
    ASSERT(!ready_watch_is_active(watch));
    *watch = (struct ready_watch){.node = node,
                                  .ops = ops,
                                  .life = node->life,
                                  .is_new_version = watch->is_new_version,
                                  .quiet_since_ns = world_now(node->world)};
    schedule(watch);
}

/* Most episodes of an availability estimate have no checks, and end by restarting their nodes. */
bool ready_watch_prolongs_run(const struct ready_watch *watch)
{
    if (!ready_watch_is_active(watch)) {
        return false;
    }
    const struct run_spec *spec = watch->node->world->spec;
    return (services_can_wait(watch->node->world) || spec->check_count > 0) &&
           !is_satisfied(watch, watch->ops->readiness(&watch->node->env));
}

int64_t ready_watch_latest_ns(const struct ready_watch *watch, int64_t start_ns)
{
    return ready_watch_prolongs_run(watch)
               ? time_add(time_add(start_ns, timeout_ns_of(watch)),
                          min_i64(watch->disturbed_ns, BACKOFF_NS_MAX) + NS_PER_S)
               : start_ns;
}

void ready_watch_give_up(struct ready_watch *watch)
{
    if (ready_watch_prolongs_run(watch) &&
        !is_running_well(watch->ops->readiness(&watch->node->env))) {
        notes_add(&watch->node->world->notes, SQ_NOTE_FAILED_COMMAND, watch->node->index, "ready",
                  "the node was not ready after its restart, but another program was down or "
                  "restarting until the run ended");
    }
    watch->node = NULL;
}
