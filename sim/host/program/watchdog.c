/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/watchdog.h"

#include "sim/base/probe_name.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/fault/reset.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/watchdog_pings.h"

#define SPAN_DIVISOR 4 /* regular pings span at least this part of the timeout */

static void expire(void *context, struct sched_event *event)
{
    struct node *node = context;
    struct sq_env *env = &node->env;
    struct fault_set *faults = node->world->faults;
    const int64_t reboot_ns = spec_program_of(node->group)->reboot_ns;
    (void)event;
    operator_watchdog(node)->timer = 0;
    env->trace->sometimes(env, PROBE_NAME_WATCHDOG);
    if (fault_explains_reset(faults, node, reboot_ns)) {
        operator_watchdog(node)->has_excused_reset = true;
    } else {
        env->trace->always(env, false, "process.runs",
                           "the watchdog reset the node, although no fault had been active since "
                           "its host booted");
    }
    fault_reset_host(faults, node, reboot_ns);
}

/* Another node's pings count too, because a cluster manager may ping only while it is the leader.
 */
static bool pings_regularly(struct node *node)
{
    struct world *world = node->world;
    bool is_found = false;
    for (sq_node i = 0; i < world->node_count; i++) {
        struct node *other = &world->nodes[i];
        is_found = is_found ||
                   (other->group == node->group && operator_watchdog_pings(other)->are_regular);
    }
    return is_found && operator_watchdog(node)->has_keepalive;
}

static void count_ping(struct node *node, const struct watchdog_device *device, bool is_ping)
{
    struct watchdog_pings *pings = operator_watchdog_pings(node);
    const int64_t now_ns = world_now(node->world);
    if (!device->is_open) {
        pings->has_first = false;
    } else if (is_ping && device->has_keepalive) {
        pings->first_ns = pings->has_first ? pings->first_ns : now_ns;
        pings->has_first = true;
        pings->are_regular |=
            now_ns - pings->first_ns >= watchdog_timeout_s(device) * NS_PER_S / SPAN_DIVISOR;
    }
}

void watchdog_finish(struct node *node)
{
    const struct watchdog *watchdog = operator_watchdog(node);
    if (watchdog->has_excused_reset && !pings_regularly(node)) {
        program_interfere(
            &node->env, INTERFERENCE_UNPINGED_WATCHDOG,
            "a watchdog that no program kept pinging reset its node after a fault, in "
            "the group");
    }
}

bool watchdog_is_timer(const struct node *node, const struct sched_event *event)
{
    return event->fire == expire && event->context == node;
}

struct watchdog_device watchdog_device_of(struct sq_env *env)
{
    return operator_watchdog(node_of(env))->device;
}

void watchdog_update(struct sq_env *env, struct watchdog_device device, bool is_ping)
{
    struct node *node = node_of(env);
    struct watchdog *watchdog = operator_watchdog(node);
    struct sched *sched = &node->world->sched;
    watchdog->device = device;
    watchdog->has_keepalive |= device.has_keepalive;
    count_ping(node, &device, is_ping);
    if (watchdog->timer != 0 && (is_ping || !device.is_running)) {
        sched_cancel(sched, watchdog->timer);
        watchdog->timer = 0;
    }
    if (watchdog->timer == 0 && device.is_running) {
        const int64_t due_ns =
            clock_due(&node->clock, world_now(node->world), watchdog_timeout_s(&device) * NS_PER_S);
        struct sched_event *event = sched_push(sched, due_ns, &watchdog->timer);
        event->fire = expire;
        event->context = node;
        event->kind = TRACE_LIFE;
        event->words[0] = node->index;
    }
}

void watchdog_on_stop(struct node *node, bool has_power)
{
    if (operator_ops_of(node) == NULL) {
        return;
    }
    struct watchdog_device device = operator_watchdog(node)->device;
    if (!has_power) {
        watchdog_update(&node->env, (struct watchdog_device){0}, false);
    } else if (device.is_open) {
        watchdog_close(&device);
        watchdog_update(&node->env, device, true);
    }
}
