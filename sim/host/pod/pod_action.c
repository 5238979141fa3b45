/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A connection goes from the pod's own machine to the pod's address. It therefore crosses no link,
 * and reaches any container of the pod that listens on its IPv4 address. */
#include "sim/host/pod/pod_action.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/pod/pod_state.h"
#include "sim/host/program/operator.h"

#include <stdio.h>

#define SYN_RETRY_NS NS_PER_S

static struct pod *pod_of(const struct pod_action *action)
{
    return container_of_node(action->container)->pod;
}

static void set_result(struct pod_action *action, enum pod_result result, const char *text)
{
    action->result = result;
    (void)snprintf(action->text, sizeof(action->text), "%s", text);
}

bool pod_action_take(struct pod_action *action, struct sq_env *env)
{
    const bool is_taken = action->is_wanted && action->target == node_of(env) &&
                          action->target_life == node_of(env)->life;
    action->is_wanted &= !is_taken;
    return is_taken;
}

void pod_action_done(struct pod_action *action, uint64_t serial, enum pod_result result,
                     const char *text, const char *excuse)
{
    if (action->is_active && action->serial == serial && action->result == POD_PENDING) {
        set_result(action, result, text);
        action->excuse =
            excuse != NULL ? arena_strdup(&action->container->world->arena, excuse) : NULL;
        pod_wake_at(pod_of(action), 0);
    }
}

static void post_update(struct pod_action *action)
{
    node_post(action->target, (struct item){.kind = ITEM_POST,
                                            .run = container_of_node(action->target)->ops->update,
                                            .argument = action});
}

static void hand_over(struct pod_action *action, struct node *target)
{
    action->target = target;
    action->target_life = target->life;
    action->is_wanted = true;
    post_update(action);
}

/* ---------------------------------------------------------------------------------- connections */

static struct node *find_listener(const struct pod *pod, uint16_t port)
{
    for (uint32_t i = 0; i < pod->container_count; i++) {
        struct node *node = pod->containers[i]->node;
        if (operator_listens_on(node, port)) {
            return node;
        }
    }
    return NULL;
}

/* The kernel accepts a connection without the program, even if that is paused. */
static void connect_to(struct pod_action *action, const struct spec_entry *port)
{
    const bool is_for_machine = spec_probe_entry(action->handler, SPEC_PROBE_HOST) != NULL;
    struct node *node =
        is_for_machine ? NULL : find_listener(pod_of(action), (uint16_t)port->number);
    char text[POD_TEXT_SIZE];
    if (node == NULL) {
        (void)snprintf(text, sizeof(text), "was refused on port %u of the %s",
                       (unsigned)port->number,
                       is_for_machine ? "machine's own loopback" : "pod's address");
        set_result(action, POD_FAILURE, text);
        return;
    }
    const struct pod_ops *ops = container_of_node(node)->ops;
    if (ops->is_backlog_full(&node->env, (uint32_t)port->number)) {
        action->due_ns = time_add(pod_now(node->world), SYN_RETRY_NS);
        pod_wake_at(pod_of(action), action->due_ns);
    } else if (action->hook != NULL || spec_probe_entry(action->handler, SPEC_PROBE_PATH) != NULL) {
        hand_over(action, node);
    } else {
        action->result = POD_SUCCESS;
        node_post(node, (struct item){.kind = ITEM_POST,
                                      .run = ops->knock,
                                      .argument = (void *)(uintptr_t)&port->number});
    }
}

/* ----------------------------------------------------------------------------------------- runs */

void pod_action_begin(struct pod_action *action, struct node *container,
                      const struct pod_action_options *options)
{
    const int64_t now_ns = pod_now(container->world);
    const int64_t sleep_ns =
        options->hook != NULL ? spec_probe_number(options->handler, SPEC_PROBE_INITIAL_DELAY) : 0;
    ASSERT(!action->is_active);
    *action = (struct pod_action){
        .handler = options->handler,
        .hook = options->hook,
        .serial = action->serial + 1,
        .container = container,
        .is_active = true,
        .due_ns = time_add(now_ns, max_i64(options->delay_ns, sleep_ns)),
        .deadline_ns = options->timeout_ns > 0 ? time_add(now_ns, options->timeout_ns) : INT64_MAX};
}

static void try_run(struct pod_action *action)
{
    const struct spec_entry *port = spec_probe_entry(action->handler, SPEC_PROBE_PORT);
    if (port != NULL) {
        connect_to(action, port);
    } else if (spec_probe_entry(action->handler, SPEC_PROBE_COMMAND) == NULL) {
        action->result = POD_SUCCESS; /* it has slept */
    } else if (action->container->state == NODE_DOWN) {
        set_result(action, POD_ERROR, "found no running container");
    } else {
        hand_over(action, action->container);
    }
}

static bool has_lost_target(const struct pod_action *action)
{
    return action->target != NULL && action->target->life != action->target_life;
}

enum pod_result pod_action_poll(struct pod_action *action)
{
    struct pod *pod = pod_of(action);
    ASSERT(action->is_active);
    if (action->result == POD_PENDING && action->target == NULL &&
        pod_has_reached(pod, action->due_ns)) {
        try_run(action);
    }
    if (action->result == POD_PENDING && has_lost_target(action)) {
        set_result(action, action->awaits_body ? POD_ERROR : POD_FAILURE,
                   "ended with its container");
    }
    if (action->result != POD_PENDING) {
        action->is_active = false;
    } else if (action->deadline_ns != INT64_MAX && pod_has_reached(pod, action->deadline_ns)) {
        pod_action_cancel(action);
        set_result(action, action->awaits_body ? POD_ERROR : POD_FAILURE, PHRASE_HEALTH_TIMEOUT);
    }
    return action->result;
}

void pod_action_cancel(struct pod_action *action)
{
    const bool is_running = action->is_active && action->target != NULL &&
                            action->result == POD_PENDING && !has_lost_target(action);
    const bool has_begun = !action->is_wanted;
    action->is_active = false;
    action->is_wanted = false;
    action->serial++;
    if (is_running && has_begun && action->hook == NULL) {
        post_update(action);
    }
}
