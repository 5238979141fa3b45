/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/pods.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/pod.h"
#include "sim/spec/lifecycle.h"

#define EVICTION_RETRY_NS (5 * NS_PER_S)   /* as in `kubectl drain` */
#define PROGRESS_NS       (600 * NS_PER_S) /* Kubernetes' default progressDeadlineSeconds */
#define OBSTACLE_SIZE     160

/* An operation that has not finished. */
struct pod_operation {
    struct pod_operation *next;
    struct fault_process *process;
    struct node *node;
    uint32_t generation; /* of the pod that is deleted or evicted */
    const char *refusal; /* why the latest eviction failed; NULL: it was accepted */
    bool is_over;
    bool is_reported;
};

static enum spec_fault_action action_of(const struct pod_operation *operation)
{
    return operation->process->fault->action;
}

/* ------------------------------------------------------------------------------------ selection */

bool pods_can_inject(const struct spec_fault *fault, const struct node *node)
{
    if (!pod_has(node) || pod_main(node) != node || !controller_has_pod(node)) {
        return false;
    }
    if (fault->action == SPEC_ACTION_NODE_LOSS) {
        return !node->host->is_off;
    }
    if (fault->action == SPEC_ACTION_ROLLOUT) {
        return spec_can_roll_out(controller_spec(node));
    }
    return fault->action == SPEC_ACTION_DRAIN || fault->grace_ns == 0 ||
           !controller_is_terminating(node);
}

/* The network connects pods and not containers, so its faults need no widening. */
static bool affects_all_containers(const struct spec_fault *fault)
{
    return fault_traits[fault->action].scope == FAULT_SCOPE_POD;
}

void pods_widen(struct fault_process *process)
{
    const struct world *world = process->set->world;
    const struct spec_fault *fault = process->fault;
    const struct node_set chosen = process->struck;
    const bool is_rollout = fault->action == SPEC_ACTION_ROLLOUT;
    for (sq_node i = 0; world->controllers != NULL && i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (!pod_has(node)) {
            continue;
        }
        const struct node_set workload = controller_nodes(node);
        const bool is_added = is_rollout ? node_set_meets(&workload, &chosen)
                                         : affects_all_containers(fault) &&
                                               node_set_has(&chosen, pod_main(node)->index);
        if (is_added && (fault->kind != SPEC_NODE_CHAOS || fault_can_strike_node(process, node))) {
            node_set_add(&process->struck, i);
        }
    }
}

bool pods_is_cordoned(const struct node *node)
{
    return fault_holds(node->world->faults, node, SPEC_ACTION_DRAIN);
}

/* ----------------------------------------------------------------------------------- operations */

static bool is_pod_removed(const struct pod_operation *operation)
{
    return !controller_has_pod(operation->node) ||
           pod_generation(operation->node) != operation->generation;
}

/* Such a rollout changes only the template. It has an effect once a deleted pod is replaced. */
static bool is_on_delete(const struct pod_operation *operation)
{
    return action_of(operation) == SPEC_ACTION_ROLLOUT &&
           controller_spec(operation->node)->strategy == SPEC_STRATEGY_ON_DELETE;
}

/* What the operation waits for; NULL: it is complete. */
static const char *obstacle_of(const struct pod_operation *operation, char text[OBSTACLE_SIZE])
{
    if (is_on_delete(operation)) {
        return controller_replaced_count(operation->node) > 0 ? NULL : "no pod was deleted";
    }
    if (action_of(operation) == SPEC_ACTION_ROLLOUT) {
        return controller_rollout_obstacle(operation->node, text, OBSTACLE_SIZE);
    }
    return is_pod_removed(operation)    ? NULL
           : operation->refusal != NULL ? operation->refusal
                                        : "the pod was still terminating";
}

static void evict(void *context, struct sched_event *event)
{
    struct pod_operation *operation = context;
    struct node *node = operation->node;
    const bool was_refused = operation->refusal != NULL;
    if (operation->is_over || is_pod_removed(operation) || operation->is_reported) {
        return;
    }
    operation->refusal = controller_evict(node);
    if (operation->refusal == NULL) {
        return;
    }
    if (!was_refused) {
        node->env.trace->log(&node->env, "the drain waits, because %s", operation->refusal);
    }
    event = sched_push(&node->world->sched, world_now(node->world) + EVICTION_RETRY_NS, NULL);
    event->fire = evict;
    event->context = operation;
}

static struct pod_operation *add_operation(struct fault_process *process, struct node *node)
{
    struct pod_operation **link = &process->set->operations;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = arena_alloc(&node->world->arena, sizeof(**link));
    **link = (struct pod_operation){
        .process = process, .node = node, .generation = pod_generation(node)};
    return *link;
}

static void start_rollout(struct fault_process *process, struct node *node)
{
    struct node_set affected = controller_nodes(node);
    node_set_keep(&affected, &process->struck);
    if (node->index == node_set_first(&affected)) {
        fault_pass(process, false);
        (void)add_operation(process, node);
        controller_roll_out(node, (enum spec_rollout_version)process->fault->rollout_version);
    }
}

void strike_pods(struct fault_process *process, struct node *node)
{
    const struct spec_fault *fault = process->fault;
    if (fault->action == SPEC_ACTION_ROLLOUT) {
        start_rollout(process, node);
    } else if (fault->action == SPEC_ACTION_DRAIN) {
        fault_pass(process, false);
        evict(add_operation(process, node), NULL);
    } else {
        fault_pass(process, true);
        if (fault->mode == SPEC_MODE_ROLLING) {
            (void)add_operation(process, node);
        }
        controller_delete(node,
                          fault->grace_ns == SPEC_GRACE_OF_NODE ? POD_OWN_GRACE : fault->grace_ns);
    }
}

void revert_drain(struct fault_process *, struct node *node)
{
    controller_wake(node);
}

bool pods_awaits(const struct fault_process *process)
{
    const struct pod_operation *operation = process->set->operations;
    while (operation != NULL && (operation->process != process || is_on_delete(operation))) {
        operation = operation->next;
    }
    return operation != NULL;
}

void pods_advance(struct fault_set *set)
{
    char text[OBSTACLE_SIZE];
    for (struct pod_operation **link = &set->operations; *link != NULL;) {
        struct pod_operation *operation = *link;
        struct fault_process *process = operation->process;
        if (obstacle_of(operation, text) != NULL) {
            link = &operation->next;
            continue;
        }
        *link = operation->next;
        operation->is_over = true;
        process->count->changed += action_of(operation) == SPEC_ACTION_ROLLOUT
                                       ? controller_replaced_count(operation->node) > 0
                                       : action_of(operation) == SPEC_ACTION_DRAIN;
        if (!is_on_delete(operation)) {
            fault_plan_end(process);
        }
    }
}

/* ---------------------------------------------------------------------------- the end of a run */

static bool is_open(const struct pod_operation *operation)
{
    return !operation->is_reported && !is_on_delete(operation) &&
           action_of(operation) != SPEC_ACTION_DELETE;
}

static void report(struct pod_operation *operation, const char *deadline)
{
    struct world *world = operation->node->world;
    char text[OBSTACLE_SIZE];
    const char *obstacle = obstacle_of(operation, text);
    operation->is_reported = obstacle != NULL;
    if (obstacle != NULL) {
        notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, operation->node->index,
                  operation->process->fault->name,
                  arena_printf(&world->arena, "the %s did not finish %s, because %s",
                               action_of(operation) == SPEC_ACTION_DRAIN ? "drain" : "rollout",
                               deadline, obstacle));
    }
}

/* A repeated fault may be cut off by the limit, provided that one of its operations is complete. */
void pods_heal(struct fault_set *set)
{
    const char *deadline = set->world->spec->fleet.is_asked
                               ? "before `time.limit` or within `availability.episodes.window`"
                               : "before `time.limit`";
    for (struct pod_operation *operation = set->operations; operation != NULL;
         operation = operation->next) {
        if (is_open(operation) &&
            (fault_is_once(operation->process->fault) || operation->process->count->changed == 0)) {
            report(operation, deadline);
        }
    }
}

bool pods_have_finished(const struct world *world)
{
    const struct pod_operation *operation = world->faults->operations;
    while (operation != NULL && !is_open(operation)) {
        operation = operation->next;
    }
    return operation == NULL;
}

bool pods_begin_waiting(struct world *world)
{
    if (pods_have_finished(world)) {
        return false;
    }
    world->closing_ns = time_add(max_i64(world_now(world), world->limit_ns), PROGRESS_NS);
    return true;
}

void pods_finish(struct world *world)
{
    for (struct pod_operation *operation = world->faults->operations;
         operation != NULL && world->end == WORLD_TIME_LIMIT; operation = operation->next) {
        if (is_open(operation)) {
            report(operation, "within 10 minutes after `time.limit`");
        }
    }
}
