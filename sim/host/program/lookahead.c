/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/lookahead.h"

#include "sim/base/order.h"
#include "sim/client/audit.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/startup.h"
#include "sim/host/program/templates.h"

#define QUIET_NS_MAX 2000000
#define TCP_TIMER_NS 1000000 /* the shortest TCP_USER_TIMEOUT, which a send starts */

struct search {
    const struct node *node;
    struct lookahead_timer timer;
    int64_t isolation_ns;
};

/* The shortest time in which an event on one node can affect another node. */
static int64_t isolation_ns(const struct world *world)
{
    const struct run_spec *spec = world->spec;
    if (world->host_count != world->node_count || world->volumes != NULL ||
        world->lifecycle != NULL || world->pods != NULL || templates_exist(world) ||
        operator_runs_checks(world)) {
        return 0;
    }
    int64_t ns = min_i64(spec->link_default.latency_ns, spec->link_clients.latency_ns);
    for (uint32_t i = 0; i < spec->link_rule_count; i++) {
        ns = min_i64(ns, spec->link_rules[i].link.latency_ns);
    }
    return min_i64(ns, fault_isolation_ns(world->faults, QUIET_NS_MAX));
}

/* The only node on which an event acts. A higher index means a client, or any other event. */
static uint64_t node_of_event(const struct sched_event *event)
{
    return event->kind == TRACE_TIMER     ? ((const struct node *)event->context)->index
           : event->kind == TRACE_DISK    ? ((const struct task *)event->context)->node->index
           : event->kind == TRACE_DELIVER ? event->words[0]
           : event->kind == TRACE_CPU     ? event->words[1]
                                          : UINT64_MAX;
}

static int64_t effect_delay_ns(void *context, const struct sched_event *event)
{
    struct search *search = context;
    const struct world *world = search->node->world;
    const uint64_t index = node_of_event(event);
    if (index == search->node->index) {
        const bool is_program_timer = event->kind == TRACE_TIMER &&
                                      event->words[0] == search->timer.tag &&
                                      event->time_ns - world_now(world) == search->timer.left_ns;
        return is_program_timer ? QUIET_NS_MAX : 0;
    }
    if (index >= world->node_count || world->nodes[index].model != search->node->model) {
        return 0;
    }
    return search->isolation_ns;
}

/* A fault or the arrival of several messages may run a handler, and then act on the node again. */
static bool ends_event(const struct node *node)
{
    const struct sched_event *event = sched_current(&node->world->sched);
    return world_event(node->world) > 0 && event->kind != TRACE_DELIVER &&
           node_of_event(event) == node->index;
}

/* A phase may end at this time without an event. Startup lasts at least until this node is ready,
 * and only an event of a client ends the audit earlier. */
static int64_t phase_end_ns(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    if (world->startup != NULL) {
        return startup_awaits(env) ? startup_deadline_ns(world) : 0;
    }
    if (world->is_auditing) {
        return world->audit != NULL && world->closing_step == 0 ? audit_end_ns(world->audit) : 0;
    }
    return world->limit_ns;
}

struct lookahead lookahead_of(struct sq_env *env, struct lookahead_timer timer)
{
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    const struct cpu *cpu = &node->host->cpu;
    const struct clock *clock = &node->clock;
    const int64_t now_ns = world_now(world);
    const int64_t limit_ns = phase_end_ns(env);
    if (limit_ns <= now_ns || node->inbox_first != NULL || node->ready_first != NULL ||
        cpu->busy != 0 || cpu->slowdown_milli != 1000 || cpu->capacity != CPU_CAPACITY_FULL ||
        clock->drift_ppm != 0 || clock->is_stopped || clock->slew_until_ns > now_ns ||
        !ends_event(node)) {
        return (struct lookahead){0};
    }
    struct search search = {node, timer, isolation_ns(world)};
    const int64_t end_ns = sched_first_effect(
        &world->sched, min_i64(limit_ns, now_ns + QUIET_NS_MAX), effect_delay_ns, &search);
    return (struct lookahead){.quiet_ns = max_i64(end_ns - now_ns, 0),
                              .send_quiet_ns = min_i64(search.isolation_ns, TCP_TIMER_NS),
                              .delay_ns = node->group->host.per_timer_ns};
}
