/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Starts and stops one container, after the kubelet's kuberuntime_container.go. */
#include "sim/host/pod/pod_state.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/process.h"
#include "sim/host/pod/pod_events.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/startup.h"

#include <stdarg.h>
#include <stdio.h>

#define GRACE_NS_MIN  (2 * NS_PER_S)    /* from the stop signal to SIGKILL */
#define HOOK_DELAY_NS (100 * NS_PER_MS) /* the entrypoint runs while `postStart` is starting */

void container_log(const struct container *container, enum log_topic topic, const char *format, ...)
{
    char line[2 * POD_TEXT_SIZE] = "[kubelet] ";
    va_list arguments;
    if (container->node->world->trace.sinks != NULL) {
        va_start(arguments, format);
        (void)vsnprintf(line + strlen(line), sizeof(line) - strlen(line), format, arguments);
        va_end(arguments);
        log_topic_print(&container->node->env, topic, line);
    }
}

void pod_attach(struct sq_env *env, const struct pod_ops *ops)
{
    container_of_node(node_of(env))->ops = ops;
}

/* `name` is that of the option. A container without the hook gets no active run. */
static void begin_hook(struct container *container, const char *name, struct spec_entries option,
                       int64_t delay_ns)
{
    pod_action_cancel(&container->hook);
    if (option.count > 0) {
        container_log(container, LOG_KUBELET, "running the %s hook", name);
        pod_action_begin(&container->hook, container->node,
                         &(struct pod_action_options){
                             .handler = spec_hook_of(option, &container->node->world->arena),
                             .hook = name,
                             .delay_ns = delay_ns});
    }
}

static enum pod_result poll_hook(struct container *container)
{
    struct pod_action *hook = &container->hook;
    const enum pod_result result = hook->is_active ? pod_action_poll(hook) : POD_SUCCESS;
    if (result != POD_PENDING && result != POD_SUCCESS && container->node->state != NODE_DOWN) {
        container_log(container, LOG_KUBELET, "the %s hook failed: it %s", hook->hook, hook->text);
        if (hook->excuse != NULL) {
            program_violate(&container->node->env, hook->text,
                            program_sign_refusal("failed in a hook", hook->excuse));
        }
    }
    return result;
}

/* --------------------------------------------------------------------------------------- starts */

bool container_try_start(struct container *container)
{
    struct node *node = container->node;
    struct world *world = node->world;
    ASSERT(container->step == CONTAINER_WAITING);
    if (!pod_has_reached(container->pod, container->start_ns)) {
        return false;
    }
    if (!fault_may_start(world->faults, node)) {
        pod_wake_at(container->pod, pod_next_relist(container->pod, pod_now(world) + 1));
        return false;
    }
    if (container->has_run) {
        container->pod->restart_count++;
        world_probe(world, node->index, "process.restarted");
    }
    container->step = CONTAINER_STARTING;
    container->has_run = true;
    container->has_succeeded = false;
    container->was_ready = false;
    container->was_live = false;
    container->is_probe_kill = false;
    container->start_ns = pod_now(world);
    for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        container->probes[kind].latest = POD_PENDING;
    }
    pod_watch_on_step(container);
    pod_events_on_start(node);
    world->pods->booting = node;
    node_boot(node);
    startup_wake(world);
    begin_hook(container, "postStart", node->program->post_start, HOOK_DELAY_NS);
    return true;
}

static void sync_start(struct container *container)
{
    const enum pod_result result = poll_hook(container);
    if (result == POD_PENDING || container->node->state == NODE_DOWN) {
        return;
    }
    if (result != POD_SUCCESS) {
        container_kill(container, PHRASE_POST_START, &container->hook);
    } else if (pod_has_reached(container->pod,
                               pod_next_relist(container->pod, container->start_ns + 1))) {
        container->step = CONTAINER_RUNNING;
        pod_probes_begin(container);
    }
}

/* ---------------------------------------------------------------------------------------- stops */

void container_stop(struct container *container, int64_t grace_end_ns)
{
    const bool has_time = grace_end_ns > pod_now(container->node->world);
    ASSERT(container_is_alive(container));
    if (container_is_stopping(container)) {
        container->grace_end_ns = min_i64(container->grace_end_ns, grace_end_ns);
        return;
    }
    container->step = CONTAINER_PRE_STOP;
    container->grace_end_ns = grace_end_ns;
    begin_hook(container, "preStop",
               has_time && container->node->state != NODE_DOWN ? container->node->program->pre_stop
                                                               : (struct spec_entries){0},
               0);
    pod_wake_at(container->pod, 0);
}

void container_kill(struct container *container, const char *cause, const struct pod_action *action)
{
    struct node *node = container->node;
    const int64_t now_ns = pod_now(node->world);
    const int64_t own_ns = spec_probe_number(action->handler, SPEC_PROBE_GRACE_PERIOD);
    const int64_t grace_ns =
        own_ns > 0 ? own_ns : spec_program_of(container->pod->main->group)->stop_grace_ns;
    const char *refusal = container->ops->blame(&node->env, now_ns - container->start_ns);
    char text[2 * POD_TEXT_SIZE];
    (void)snprintf(text, sizeof(text), "%.64s %s, which %s", node->env.name, cause, action->text);
    const struct lifecycle_failure failure = {
        text, signature_of_program(&(struct signature_program){.phrase = cause})};
    if (refusal != NULL) {
        program_violate(&node->env, text, program_sign_refusal(cause, refusal));
    }
    program_blame_thread_limit(&node->env, "the kubelet killed a container");
    container_log(container, LOG_KUBELET_KILL, "stopping the container, because it %s", cause);
    container->is_probe_kill = action->hook == NULL;
    pod_watch_on_failure(container, &failure, cause);
    container_stop(container, time_add(now_ns, grace_ns));
}

/* Sidecars stop last, in the reverse order of their start, if the whole pod stops. */
static bool must_wait(const struct container *container)
{
    const struct pod *pod = container->pod;
    bool waits = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *other = pod->containers[i];
        waits |= other->node->state != NODE_DOWN &&
                 (other->kind == SPEC_CONTAINER_APP || other->node->index > container->node->index);
    }
    return waits && container->kind == SPEC_CONTAINER_SIDECAR &&
           (pod->phase == POD_TERMINATING || pod->outcome != POD_ABSENT);
}

static void sync_stop(struct container *container)
{
    struct node *node = container->node;
    struct pod *pod = container->pod;
    if (container->step == CONTAINER_PRE_STOP &&
        (poll_hook(container) != POD_PENDING || pod_has_reached(pod, container->grace_end_ns))) {
        pod_action_cancel(&container->hook);
        container->step = CONTAINER_QUEUED;
    }
    if (container->step == CONTAINER_QUEUED && node->state != NODE_DOWN &&
        (!must_wait(container) || pod_has_reached(pod, container->grace_end_ns))) {
        container->step = CONTAINER_SIGNALED;
        container->signal_ns = pod_now(node->world);
        node_post(node, (struct item){.kind = ITEM_POST, .run = operator_ops_of(node)->stop});
    }
    if (container->step == CONTAINER_SIGNALED && node->state != NODE_DOWN &&
        pod_has_reached(pod,
                        max_i64(container->grace_end_ns, container->signal_ns + GRACE_NS_MIN))) {
        container_log(container, LOG_KUBELET, "the grace period has ended: sending SIGKILL");
        world_probe(node->world, node->index, "process.stop-timed-out");
        node_crash(node, SQ_LIFE_CRASH);
    }
}

/* ---------------------------------------------------------------------------------------- exits */

static bool will_restart(const struct container *container)
{
    const struct pod *pod = container->pod;
    const enum spec_restart_policy policy = spec_program_of(pod->main->group)->restart_policy;
    if (pod->phase == POD_TERMINATING || pod->outcome != POD_ABSENT) {
        return false;
    }
    if (container->kind == SPEC_CONTAINER_SIDECAR) {
        return true;
    }
    if (container->is_probe_kill || !container->has_succeeded) {
        return policy != SPEC_RESTART_NEVER;
    }
    return policy == SPEC_RESTART_ALWAYS && container->kind == SPEC_CONTAINER_APP;
}

void pod_on_exit(struct sq_env *env, int status, const struct lifecycle_failure *failure,
                 bool is_violation)
{
    struct node *node = node_of(env);
    struct container *container = container_of_node(node);
    container->has_succeeded = status == 0 && !is_violation;
    if (!container_is_stopping(container) &&
        (!container->has_succeeded || will_restart(container))) {
        pod_watch_on_failure(container, failure, NULL);
    }
    container->failures.is_reported = is_violation;
    node->world->stop_asked |= is_violation && node->world->startup != NULL;
}

/* After a probe's kill, doBackOff still sees the status from before the kill. It therefore measures
 * the backoff from the exit before this one. */
static int64_t backoff_ns(struct container *container)
{
    if (container->is_probe_kill && container->previous_end_ns == 0) {
        return 0;
    }
    const int64_t delay_ns = supervisor_back_off(container->node);
    return container->is_probe_kill && container->end_ns - container->previous_end_ns >= delay_ns
               ? 0
               : delay_ns;
}

static void stop_probing(struct container *container)
{
    container->has_started = false;
    container->is_ready = false;
    pod_action_cancel(&container->hook);
    pod_probes_sync(container);
}

static void handle_exit(struct container *container)
{
    char text[32];
    stop_probing(container);
    container->has_initialized |=
        container->kind == SPEC_CONTAINER_INIT && container->has_succeeded;
    if (!will_restart(container)) {
        container->step = CONTAINER_EXITED;
        return;
    }
    const int64_t delay_ns = backoff_ns(container);
    container->step = CONTAINER_WAITING;
    container->start_ns = time_add(container->end_ns, delay_ns);
    container->previous_end_ns = container->end_ns;
    if (delay_ns > 0) {
        container_log(container, LOG_KUBELET, "backing off for %s before the restart",
                      units_format_duration(delay_ns, text, sizeof(text)));
    }
}

/* The kubelet learns of an exit at its next relist, unless it is waiting for the exit. */
void container_sync(struct container *container)
{
    const struct node *node = container->node;
    if (container->step == CONTAINER_STARTING && node->state != NODE_DOWN) {
        sync_start(container);
    }
    pod_probes_sync(container);
    if (container_is_stopping(container) && node->state != NODE_DOWN) {
        sync_stop(container);
    }
    if (node->state == NODE_DOWN &&
        (container_is_stopping(container) ||
         pod_has_reached(container->pod, pod_next_relist(container->pod, container->end_ns + 1)))) {
        handle_exit(container);
    }
}

void container_reset(struct container *container)
{
    ASSERT(container->node->state == NODE_DOWN);
    stop_probing(container);
    container->step = CONTAINER_WAITING;
    container->has_initialized = false;
    container->start_ns = 0;
    container->previous_end_ns = 0;
    container->node->supervisor.delay_ns = 0;
    for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        container->probes[kind].streak = 0;
        container->probes[kind].tick_ns = pod_now(container->node->world);
    }
}
