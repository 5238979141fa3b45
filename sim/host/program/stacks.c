/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/stacks.h"

#include "sim/base/order.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"

struct arena *stacks_arena(struct sq_env *env)
{
    return &node_of(env)->world->arena;
}

bool stacks_are_wanted(struct sq_env *env)
{
    return node_of(env)->world->wants_stacks;
}

int64_t stacks_now_ns(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    /* Virtual time stops at the last event, and idle programs cause none. */
    const bool is_over = world->end == WORLD_TIME_LIMIT && world->is_auditing;
    return clock_monotonic(&node->clock, max_i64(world_now(world), is_over ? world->limit_ns : 0));
}

static int64_t report_time_ns(const struct world *world)
{
    return world->startup != NULL ? 0 : world_now(world);
}

struct stack_report *stacks_new(struct sq_env *env, enum stack_kind kind)
{
    struct world *world = node_of(env)->world;
    struct stack_report *report = arena_alloc(&world->arena, sizeof(*report));
    *report = (struct stack_report){.kind = kind,
                                    .node = env->self,
                                    .time_ns = report_time_ns(world),
                                    .signal = {.name = "", .fault = "", .code = ""},
                                    .problem = ""};
    return report;
}

void stacks_add(struct sq_env *env, struct stack_report *report)
{
    struct stack_report **link = &node_of(env)->world->stacks;
    while (*link != NULL && *link != report) {
        link = &(*link)->next;
    }
    *link = report;
}

void stacks_blame(struct sq_env *env, struct stack_report *report)
{
    report->explains_failure = true;
    report->is_retried = report->kind < STACK_HANG && lifecycle_can_retry(env);
    report->failure_event = world_event(node_of(env)->world);
}

bool stacks_have_blamed_deadlock(struct sq_env *env)
{
    const struct stack_report *report = node_of(env)->world->stacks;
    while (report != NULL &&
           !(report->node == env->self && report->explains_failure && stacks_is_deadlock(report))) {
        report = report->next;
    }
    return report != NULL;
}

struct stack_report *stacks_find_current(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    struct stack_report *report = world->stacks;
    while (report != NULL && !(report->node == env->self && report->kind >= STACK_HANG &&
                               report->time_ns == report_time_ns(world))) {
        report = report->next;
    }
    return report;
}

void stacks_call_outside(struct sq_env *env, void (*function)(void *context), void *context)
{
    struct world *world = node_of(env)->world;
    struct node *node = node_step_aside();
    const int64_t before_ns = world->cpu_clock_ns != NULL ? world->cpu_clock_ns() : 0;
    function(context);
    world->cpu_started_ns += world->cpu_clock_ns != NULL ? world->cpu_clock_ns() - before_ns : 0;
    node_step_back(node);
}

void stacks_collect(struct world *world, sq_node node, enum stack_request request)
{
    const struct operator_ops *ops = operator_ops_of(&world->nodes[node]);
    if (ops != NULL && world->nodes[node].state != NODE_DOWN) {
        ops->inspect(&world->nodes[node].env, request);
    }
}

const struct stack_report *stacks_find(const struct world *world, enum stack_kind kind)
{
    const struct stack_report *found = NULL;
    for (const struct stack_report *report = world->stacks; report != NULL; report = report->next) {
        found = report->kind == kind ? report : found;
    }
    return found;
}

bool stacks_is_deadlock(const struct stack_report *report)
{
    bool has_deadlock = false;
    for (uint32_t i = 0; i < report->thread_count; i++) {
        has_deadlock = has_deadlock || report->threads[i].is_deadlocked;
    }
    return has_deadlock;
}
