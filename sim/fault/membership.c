/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/membership.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/process.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program_options.h"
#include "sim/spec/program.h"

#define POLL_NS (10 * NS_PER_MS)

enum phase {
    PHASE_WAITING, /* for earlier changes, or for a node that can run the command */
    PHASE_COMMAND,
    PHASE_STARTING,
    PHASE_STOPPING,
    PHASE_OVER,
};

struct member_change {
    struct member_change *next; /* in the order of injection */
    struct fault_process *process;
    struct node *node;
    enum phase phase;
    struct operator_job *job;
    enum node_membership before; /* a failed command restores it */
    uint32_t life;               /* of the node when the change began */
    bool had_exited;             /* it was down then, and no fault was going to restart it */
    bool is_reported;
};

static bool is_join(const struct member_change *change)
{
    return change->process->fault->action == SPEC_ACTION_JOIN;
}

/* A node that is starting holds up no other change, because it may never become ready. */
static bool blocks_others(const struct member_change *change)
{
    return change->phase != PHASE_STARTING && change->phase != PHASE_OVER;
}

/* ----------------------------------------------------------------------------------- selection */

static bool names_a_member(const struct world *world, const struct spec_selector *selector)
{
    sq_node i = 0;
    while (i < world->node_count &&
           !(node_set_has(&selector->nodes, i) && node_is_member(&world->nodes[i]))) {
        i++;
    }
    return i < world->node_count;
}

/* A spare has links, a disk and a clock. A fault on them includes the spare if that takes no
 * member's place, so that the fault still applies when the node joins. */
bool membership_allows(const struct fault_process *process, const struct spec_selector *selector,
                       const struct node *node)
{
    const struct spec_fault *fault = process->fault;
    const bool is_victim = selector != &fault->target && selector != &fault->when.selector;
    if (is_victim && fault->action == SPEC_ACTION_JOIN) {
        return node->membership == NODE_SPARE;
    }
    if (node->membership != NODE_SPARE) {
        return node->membership != NODE_LEFT;
    }
    const bool takes_all = fault->mode == SPEC_MODE_EACH ||
                           (fault->mode == SPEC_MODE_ALL && fault->shape == SPEC_SHAPE_NONE);
    return fault->kind != SPEC_NODE_CHAOS && fault->kind != SPEC_APP_CHAOS &&
           (!is_victim || takes_all || !names_a_member(node->world, selector));
}

bool membership_can_change(const struct fault_set *set, const struct node *node)
{
    const struct member_change *change = set->changes;
    while (change != NULL && !(change->node == node && blocks_others(change))) {
        change = change->next;
    }
    return change == NULL;
}

static bool can_run_command(const struct member_change *change, struct node *node)
{
    const struct spec_fault *fault = change->process->fault;
    return fault_is_selected(change->process, &fault->target, node->index) &&
           spec_has_command(node->group, fault->command) && node->state == NODE_UP &&
           node->membership == NODE_MEMBER && !node->is_paused && !operator_is_stopping(node) &&
           !operator_awaits_ready(node);
}

/* The first member that can run the command. It is of the node's own group, unless `runOn` selects
 * only others. The leaving node is used only if `runOn` selects nothing else. NULL: none can. */
static struct node *find_runner(const struct member_change *change)
{
    struct world *world = change->node->world;
    const struct spec_group *group = change->node->group;
    const struct node_set own_group = node_set_range(group->first, group->count);
    struct node_set nodes = change->process->fault->target.nodes;
    if (node_set_meets(&nodes, &own_group)) {
        node_set_keep(&nodes, &own_group);
    }
    if (node_set_count(&nodes) > 1 && change->process->fault->target.role == SQ_ROLE_NONE) {
        node_set_remove(&nodes, change->node->index);
    }
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&nodes, i) && can_run_command(change, &world->nodes[i])) {
            return &world->nodes[i];
        }
    }
    return NULL;
}

/* -------------------------------------------------------------------------------------- phases */

void membership_set(struct node *node, enum node_membership membership)
{
    node->membership = membership;
    fault_keep_quorum(node->world->faults, node->group);
    dns_zone_update(node->world->dns, node->index);
    operator_refresh(node->world);
}

/* `reason` completes "the node did not join, because ...". */
static void report(struct member_change *change, const char *reason)
{
    struct world *world = change->node->world;
    if (!change->is_reported) {
        notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, change->node->index,
                  change->process->fault->name,
                  arena_printf(&world->arena, "the node did not %s %s",
                               is_join(change) ? "join" : "leave", reason));
    }
    change->is_reported = true;
}

/* The probe comes first, because no selector matches a node that has left. */
static void complete(struct member_change *change)
{
    struct sq_env *env = &change->node->env;
    change->phase = PHASE_OVER;
    change->process->count->changed++;
    env->trace->log(env, "has %s the cluster", is_join(change) ? "joined" : "left");
    env->trace->sometimes(env, is_join(change) ? "process.joined" : "process.left");
    membership_set(change->node, is_join(change) ? NODE_MEMBER : NODE_LEFT);
}

static void start_or_stop(struct member_change *change)
{
    struct node *node = change->node;
    const struct spec_fault *fault = change->process->fault;
    change->phase = is_join(change) ? PHASE_STARTING : PHASE_STOPPING;
    if (is_join(change)) {
        membership_set(change->node, NODE_JOINING);
        fault_start_again(change->process->set, node);
    } else if (fault->grace_ns > 0) {
        operator_stop(node, fault);
    } else {
        node_crash(node, SQ_LIFE_CRASH);
    }
}

static void issue_command(struct member_change *change, struct node *runner)
{
    struct sq_env *env = &change->node->env;
    const struct spec_fault *fault = change->process->fault;
    const char *variables[] = {program_expand(env, "SQUALL_MEMBER=${{name}}"),
                               program_expand(env, "SQUALL_MEMBER_INDEX=${{index}}"),
                               program_expand(env, "SQUALL_MEMBER_ADDRESS=${{address}}"), NULL};
    change->phase = PHASE_COMMAND;
    change->job = operator_issue(&(struct operator_job){
        .node = runner,
        .command = fault->command,
        .fault = fault->name,
        .variables = arena_memdup(&runner->world->arena, variables, sizeof(variables))});
}

static bool has_earlier_change(const struct member_change *change)
{
    const struct member_change *other = change->process->set->changes;
    while (other != change &&
           !(other->node->group_index == change->node->group_index && blocks_others(other))) {
        other = other->next;
    }
    return other != change;
}

static void begin(struct member_change *change)
{
    const bool has_command = change->process->fault->command != NULL;
    struct node *runner = has_command ? find_runner(change) : NULL;
    if (has_earlier_change(change) || (has_command && runner == NULL)) {
        return;
    }
    change->before = change->node->membership;
    change->life = change->node->life;
    change->had_exited = fault_may_start(change->process->set, change->node);
    if (!is_join(change)) {
        membership_set(change->node, NODE_LEAVING);
    }
    if (has_command) {
        issue_command(change, runner);
    } else {
        start_or_stop(change);
    }
}

/* The operator reports a command that has failed or has lost its node. */
static void await_command(struct member_change *change)
{
    if (operator_job_is_running(change->job)) {
        return;
    }
    if (change->job->is_done && change->job->failure == NULL) {
        start_or_stop(change);
        return;
    }
    change->phase = PHASE_OVER;
    membership_set(change->node, change->before);
    /* Nothing has restarted the node while it was leaving. */
    if (!change->had_exited || change->node->life != change->life) {
        fault_start_again(change->process->set, change->node);
    }
}

static void await_ready(struct member_change *change)
{
    struct node *node = change->node;
    if (node->membership == NODE_LEFT) {
        change->phase = PHASE_OVER;
        report(change, "before it left again");
    } else if (operator_is_late(node)) {
        change->phase = PHASE_OVER;
        report(change, "within `readyTimeout`");
    } else if (node->membership == NODE_JOINING && node->state == NODE_UP &&
               !operator_awaits_ready(node)) {
        complete(change);
    }
}

static void advance(struct member_change *change)
{
    if (change->phase == PHASE_WAITING) {
        begin(change);
    }
    if (change->phase == PHASE_COMMAND) {
        await_command(change);
    } else if (change->phase == PHASE_STARTING) {
        await_ready(change);
    } else if (change->phase == PHASE_STOPPING && change->node->state == NODE_DOWN) {
        complete(change);
    }
}

static void poll_change(void *context, struct sched_event *event)
{
    struct member_change *change = context;
    struct world *world = change->node->world;
    advance(change);
    if (change->phase != PHASE_OVER) {
        event = sched_push(&world->sched, time_add(world_now(world), POLL_NS), NULL);
        event->fire = poll_change;
        event->context = change;
    }
}

void strike_membership(struct fault_process *process, struct node *node)
{
    struct member_change **link = &process->set->changes;
    ASSERT(spec_runs_programs(node->group) && membership_can_change(process->set, node));
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = arena_alloc(&node->world->arena, sizeof(**link));
    **link = (struct member_change){.process = process, .node = node};
    fault_pass(process, false);
    poll_change(*link, NULL);
}

/* ---------------------------------------------------------------------------------- all changes */

bool membership_awaits(const struct fault_process *process)
{
    const struct member_change *change = process->set->changes;
    while (change != NULL && !(change->process == process && change->phase != PHASE_OVER)) {
        change = change->next;
    }
    return change != NULL;
}

bool membership_is_changing(const struct fault_set *set)
{
    for (const struct member_change *change = set->changes; change != NULL; change = change->next) {
        if (blocks_others(change) ||
            (change->phase == PHASE_STARTING && change->node->state != NODE_DOWN)) {
            return true;
        }
    }
    return false;
}

static const char *obstacle_of(const struct member_change *change)
{
    switch (change->phase) {
    case PHASE_WAITING:
        return has_earlier_change(change) ? "an earlier join or leave had not finished"
                                          : "no member could run the command";
    case PHASE_COMMAND:
        return "the command was still running";
    case PHASE_STARTING:
        return change->node->state == NODE_DOWN ? "it was down" : "it was not ready";
    case PHASE_STOPPING:
    case PHASE_OVER:
        return "it was still stopping";
    }
    UNREACHABLE();
}

static void report_unfinished(struct member_change *change)
{
    report(change, arena_printf(&change->node->world->arena, "before `time.limit`, because %s",
                                obstacle_of(change)));
}

/* No load tests a change that ends after the limit. A repeated fault may be cut off there, provided
 * that one of its changes is complete. */
void membership_heal(struct fault_set *set)
{
    for (struct member_change *change = set->changes; change != NULL; change = change->next) {
        const struct fault_process *process = change->process;
        if (change->phase != PHASE_OVER &&
            (fault_is_once(process->fault) || process->count->changed == 0)) {
            report_unfinished(change);
        }
    }
    for (struct member_change *change = set->changes; change != NULL; change = change->next) {
        change->phase = change->phase == PHASE_WAITING ? PHASE_OVER : change->phase;
    }
}

void membership_finish(struct fault_set *set)
{
    for (struct member_change *change = set->changes; change != NULL; change = change->next) {
        if (change->phase != PHASE_OVER) {
            report_unfinished(change);
        }
    }
}
