/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each pod has at most one pending event, in which sync_pod does whatever has become due. Anything
 * else only changes the state and wakes the pod. The order follows the kubelet's
 * computePodActions and computeInitContainerActions. The kubelet's rules in this directory are
 * those of Kubernetes 1.34.5 (openshift/kubernetes, commit 8b1d67b459cd). */
#include "sim/host/pod/pod_state.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/pod_events.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/startup.h"

#define RELIST_NS NS_PER_S

/* ------------------------------------------------------------------------------------ structure */

static struct pod *pod_of(const struct node *node)
{
    return container_of_node(node)->pod;
}

bool pod_has(const struct node *node)
{
    return node->world->pods != NULL && node->world->pods->by_node[node->index] != NULL;
}

struct node *pod_main(const struct node *node)
{
    return pod_has(node) ? pod_of(node)->main : &node->world->nodes[node->index];
}

uint32_t pod_container_count(const struct node *node)
{
    return pod_has(node) ? pod_of(node)->container_count : 1;
}

struct node *pod_container(const struct node *node, uint32_t index)
{
    ASSERT(index < pod_container_count(node));
    return pod_has(node) ? pod_of(node)->containers[index]->node : pod_main(node);
}

static void add_pod(struct world *world, const struct spec_group *group, uint32_t member)
{
    struct pods *pods = world->pods;
    struct pod *pod = &pods->items[pods->count++];
    const struct node_set nodes = spec_pod_nodes(world->spec, group->first + member);
    pod->main = &world->nodes[group->first + member];
    pod->containers =
        arena_alloc_array(&world->arena, node_set_count(&nodes), sizeof(struct container *));
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&nodes, i)) {
            struct container *container = arena_alloc(&world->arena, sizeof(*container));
            container->pod = pod;
            container->node = &world->nodes[i];
            container->kind = spec_program_of(world->nodes[i].group)->container;
            pod->containers[pod->container_count++] = container;
            pods->by_node[i] = container;
        }
    }
}

void pod_begin(struct world *world)
{
    struct arena *arena = &world->arena;
    ASSERT(world->pods == NULL);
    if (world->setup_group != NULL || !spec_has_pods(world->spec)) {
        return;
    }
    world->pods = arena_alloc(arena, sizeof(struct pods));
    world->pods->by_node = arena_alloc_array(arena, world->node_count, sizeof(struct container *));
    world->pods->items = arena_alloc_array(arena, world->node_count, sizeof(struct pod));
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        for (uint32_t i = 0; i < at.part->count && spec_is_pod(at.part); i++) {
            add_pod(world, at.part, i);
        }
    }
}

/* ---------------------------------------------------------------------------------------- state */

enum pod_phase pod_phase(const struct node *node)
{
    return pod_of(node)->phase;
}

bool pod_is_ready(const struct node *node)
{
    return pod_of(node)->is_ready;
}

bool pod_is_machine_up(const struct node *node)
{
    const struct pod *pod = pod_of(node);
    bool is_up = true;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct host *host = pod->containers[i]->node->host;
        is_up = is_up && !host->is_off && !host->is_suspended;
    }
    return is_up;
}

bool pod_has_sandbox(const struct node *node)
{
    return pod_of(node)->has_sandbox;
}

uint32_t pod_generation(const struct node *node)
{
    return pod_of(node)->generation;
}

uint32_t pod_restart_count(const struct node *node)
{
    return pod_of(node)->restart_count;
}

static bool is_active(const struct pod *pod)
{
    return pod->phase == POD_INITIALIZING || pod->phase == POD_RUNNING;
}

bool pod_awaits_ready(const struct node *node)
{
    const struct pod *pod = pod_of(node);
    return is_active(pod) && !pod->is_ready && !spec_is_job(spec_program_of(pod->main->group)) &&
           !pod_watch_is_standby(pod);
}

bool pod_is_idle(const struct node *node)
{
    const struct container *container = container_of_node(node);
    return !is_active(container->pod) || container->step == CONTAINER_EXITED;
}

static void announce(struct pod *pod)
{
    const uint64_t state = (uint64_t)pod->restart_count << 32 | pod->generation << 8 |
                           pod->phase << 3 | (pod->is_ready ? 4U : 0) |
                           (pod->has_sandbox ? 2U : 0) | (pod_is_machine_up(pod->main) ? 1U : 0);
    if (state != pod->announced) {
        pod->announced = state;
        startup_on_pod(pod->main);
        pod_events_on_change(pod->main);
    }
}

/* ----------------------------------------------------------------------------------------- time */

static void sync_pod(void *context, struct sched_event *fired);

void pod_wake_at(struct pod *pod, int64_t instant_ns)
{
    struct world *world = pod->main->world;
    const int64_t wake_ns = max_i64(instant_ns, pod_now(world));
    if (pod->wake != 0 && pod->wake_ns <= wake_ns) {
        return;
    }
    if (pod->wake != 0) {
        sched_cancel(&world->sched, pod->wake);
    }
    struct sched_event *event = sched_push(&world->sched, wake_ns - world->startup_ns, &pod->wake);
    event->fire = sync_pod;
    event->context = pod;
    pod->wake_ns = wake_ns;
}

bool pod_has_reached(struct pod *pod, int64_t instant_ns)
{
    const bool has_reached = instant_ns <= pod_now(pod->main->world);
    if (!has_reached) {
        pod_wake_at(pod, instant_ns);
    }
    return has_reached;
}

int64_t pod_next_relist(const struct pod *pod, int64_t instant_ns)
{
    const int64_t since_ns = max_i64(instant_ns - pod->sandbox_ns, 0);
    return pod->sandbox_ns + ((since_ns + RELIST_NS - 1) / RELIST_NS * RELIST_NS);
}

void pod_wake(const struct node *node)
{
    if (pod_has(node)) {
        pod_wake_at(pod_of(node), 0);
    }
}

/* ------------------------------------------------------------------------------------ sandboxes */

static void kill_all(struct pod *pod, enum sq_life how)
{
    pod->has_sandbox = false;
    pod->is_ready = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        if (pod->containers[i]->node->state != NODE_DOWN) {
            node_crash(pod->containers[i]->node, how);
        }
    }
    for (uint32_t i = 0; i < pod->container_count; i++) {
        container_reset(pod->containers[i]);
    }
    pod->has_lost_power = false;
}

static void end_pod(struct pod *pod)
{
    kill_all(pod, SQ_LIFE_CRASH);
    pod->phase = POD_ABSENT;
    fs_shared_end_pod(pod->main);
}

/* It takes up to a second, which also gives the probes and relists of each pod their own phase. */
static void create_sandbox(struct pod *pod)
{
    struct world *world = pod->main->world;
    const bool is_new = pod->sandbox_count++ == 0;
    const enum spec_restart_policy policy = spec_program_of(pod->main->group)->restart_policy;
    struct rng rng = rng_stream(world->seed, pod->main->env.name,
                                pod->generation << 16 ^ pod->sandbox_count, "sandbox");
    pod->sandbox_ns = pod_now(world) + 1 + (int64_t)rng_below(&rng, RELIST_NS);
    pod->has_sandbox = true;
    pod->phase = POD_INITIALIZING;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        struct container *container = pod->containers[i];
        container_reset(container);
        container->start_ns = pod->sandbox_ns;
        if (container->kind == SPEC_CONTAINER_APP && container->has_succeeded &&
            policy != SPEC_RESTART_ALWAYS) {
            container->step = CONTAINER_EXITED;
        }
    }
    if (is_new) {
        fs_shared_begin_pod(pod->main);
    }
    pod_events_on_sandbox(pod->main, is_new);
    operator_refresh(world);
}

static bool has_run(const struct pod *pod)
{
    bool has_run = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        has_run = has_run || pod->containers[i]->has_run;
    }
    return has_run;
}

/* ------------------------------------------------------------------------------------ one sync */

static bool is_any_alive(const struct pod *pod)
{
    bool is_alive = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        is_alive = is_alive || container_is_alive(pod->containers[i]);
    }
    return is_alive;
}

static void stop_all(struct pod *pod)
{
    for (uint32_t i = 0; i < pod->container_count; i++) {
        if (container_is_alive(pod->containers[i])) {
            container_stop(pod->containers[i], pod->grace_end_ns);
        }
    }
}

/* One worker serves the pod, and it waits for each hook and each stop. */
static bool is_worker_busy(const struct pod *pod)
{
    bool is_busy = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        is_busy |= pod->containers[i]->hook.is_active || container_is_stopping(pod->containers[i]);
    }
    return is_busy;
}

static void start_if_due(struct container *container)
{
    if (container->step == CONTAINER_WAITING && !is_worker_busy(container->pod) &&
        container_try_start(container)) {
        pod_wake_at(container->pod, 0);
    }
}

static void start_containers(struct pod *pod)
{
    for (uint32_t i = 0; i < pod->container_count; i++) {
        struct container *container = pod->containers[i];
        if (container->kind != SPEC_CONTAINER_APP) {
            start_if_due(container);
            if (!container->has_initialized) {
                return;
            }
        }
    }
    pod->phase = POD_RUNNING;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        start_if_due(pod->containers[i]);
    }
}

/* POD_ABSENT: an init or app container may still run. */
static enum pod_phase find_outcome(const struct pod *pod)
{
    enum pod_phase outcome = POD_SUCCEEDED;
    bool is_over = true;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *container = pod->containers[i];
        const bool has_failed = container->step == CONTAINER_EXITED && !container->has_succeeded;
        if (container->kind == SPEC_CONTAINER_INIT && has_failed) {
            return POD_FAILED;
        }
        if (container->kind == SPEC_CONTAINER_APP) {
            is_over = is_over && container->step == CONTAINER_EXITED;
            outcome = has_failed ? POD_FAILED : outcome;
        }
    }
    return is_over ? outcome : POD_ABSENT;
}

static void finish(struct pod *pod, enum pod_phase outcome)
{
    pod->has_sandbox = false;
    pod->phase = outcome;
    container_log(container_of_node(pod->main), LOG_KUBELET, "the pod has %s",
                  outcome == POD_SUCCEEDED ? "succeeded" : "failed");
    if (outcome == POD_SUCCEEDED) {
        lifecycle_on_pod_success(pod->main);
    }
}

static void sync_active(struct pod *pod)
{
    const struct spec_program *program = spec_program_of(pod->main->group);
    if (!pod->has_sandbox && pod->outcome == POD_ABSENT) {
        if (program->restart_policy == SPEC_RESTART_NEVER && has_run(pod)) {
            pod->outcome = POD_FAILED;
        } else if (pod_now(pod->main->world) < pod->scheduled_ns) {
            pod_wake_at(pod, pod->scheduled_ns);
            return;
        } else if (pod_claims_attach(pod)) {
            create_sandbox(pod);
        } else {
            pod_wake_at(pod, pod_now(pod->main->world) + RELIST_NS);
            return;
        }
    }
    if (pod->outcome == POD_ABSENT) {
        pod->outcome = find_outcome(pod);
        pod->grace_end_ns = time_add(pod_now(pod->main->world), program->stop_grace_ns);
    }
    if (pod->outcome == POD_ABSENT) {
        start_containers(pod);
    } else if (is_any_alive(pod)) {
        stop_all(pod);
    } else {
        finish(pod, pod->outcome);
    }
}

static void update_readiness(struct pod *pod)
{
    pod->is_ready = pod->has_sandbox && pod->phase != POD_INITIALIZING;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *container = pod->containers[i];
        pod->is_ready &= container->kind == SPEC_CONTAINER_INIT || container->is_ready;
    }
}

static void sync_containers(struct pod *pod)
{
    if (pod->phase == POD_TERMINATING) {
        stop_all(pod);
    }
    for (uint32_t i = 0; i < pod->container_count; i++) {
        if (container_is_alive(pod->containers[i])) {
            container_sync(pod->containers[i]);
        }
    }
    if (pod->has_lost_power) { /* a fault has waited for one of those steps */
        return;
    }
    if (is_active(pod)) {
        sync_active(pod);
    } else if (pod->phase == POD_TERMINATING && !is_any_alive(pod)) {
        container_log(container_of_node(pod->main), LOG_KUBELET, "the pod has terminated");
        end_pod(pod);
    }
    update_readiness(pod);
}

static void sync_pod(void *context, struct sched_event *)
{
    struct pod *pod = context;
    pod->wake = 0;
    if (pod->has_lost_power) {
        kill_all(pod, SQ_LIFE_POWER);
    }
    if (pod_is_machine_up(pod->main)) {
        sync_containers(pod);
    } else if (pod->phase != POD_ABSENT) {
        for (uint32_t i = 0; i < pod->container_count; i++) {
            for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
                pod_action_cancel(&pod->containers[i]->probes[kind].action);
            }
        }
        pod_wake_at(pod, pod_next_relist(pod, pod_now(pod->main->world) + 1));
    }
    announce(pod);
}

/* ------------------------------------------------------------------------------ for controllers */

void pod_create(struct node *node)
{
    struct pod *pod = pod_of(node);
    ASSERT(pod->phase == POD_ABSENT);
    pod->phase = POD_INITIALIZING;
    pod->outcome = POD_ABSENT;
    pod->is_due = true;
    pod->is_reported = false;
    pod->awaits_claim = false;
    pod->scheduled_ns = pod_now(node->world) + endpoints_pending_ns(pod->main);
    pod->generation++;
    pod->sandbox_count = 0;
    pod->restart_count = 0;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        pod->containers[i]->has_run = false;
        pod->containers[i]->has_succeeded = false;
        pod->containers[i]->failures =
            (struct container_failures){.late_count = pod->containers[i]->failures.late_count};
    }
    pod_watch_on_step(container_of_node(pod->main));
    pod_wake_at(pod, 0);
}

void pod_terminate(struct node *node, int64_t grace_ns)
{
    struct pod *pod = pod_of(node);
    const int64_t own_ns = spec_program_of(pod->main->group)->stop_grace_ns;
    const int64_t end_ns =
        time_add(pod_now(node->world), grace_ns == POD_OWN_GRACE ? own_ns : grace_ns);
    if (pod->phase == POD_TERMINATING) {
        pod->grace_end_ns = min_i64(pod->grace_end_ns, end_ns);
    } else if (pod->phase != POD_ABSENT) {
        container_log(container_of_node(pod->main), LOG_KUBELET, "the pod is terminating");
        pod->phase = POD_TERMINATING;
        pod->grace_end_ns = end_ns;
    }
    pod_wake_at(pod, 0);
}

void pod_remove(struct node *node)
{
    struct pod *pod = pod_of(node);
    if (pod->phase != POD_ABSENT) {
        end_pod(pod);
        announce(pod);
    }
}

/* ------------------------------------------------------------------------------- for the engine */

void pod_stop_container(struct node *node, int64_t grace_ns, bool has_new_image)
{
    struct container *container = container_of_node(node);
    const int64_t own_ns = spec_program_of(container->pod->main->group)->stop_grace_ns;
    if (has_new_image) { /* the backoff belongs to the container's definition */
        node->supervisor.delay_ns = 0;
    }
    if (container_is_alive(container)) {
        container_stop(container, time_add(pod_now(node->world),
                                           grace_ns == POD_OWN_GRACE ? own_ns : grace_ns));
    }
    pod_wake_at(container->pod, 0);
}

bool pod_defers_boot(struct node *node)
{
    struct pods *pods = node->world->pods;
    if (!pod_has(node)) {
        return false;
    }
    if (pods->booting == node) {
        pods->booting = NULL;
        return false;
    }
    struct pod *pod = pod_of(node);
    if (node == pod->main && !pod->is_due) {
        pod->is_due = true;
        pod_events_on_due(node);
    }
    pod_wake_at(pod, 0);
    return true;
}

void pod_on_stop(struct node *node, enum sq_life how)
{
    if (!pod_has(node)) {
        return;
    }
    struct container *container = container_of_node(node);
    struct pod *pod = container->pod;
    if (node->state != NODE_DOWN) {
        container->end_ns = pod_now(node->world);
    }
    if (how == SQ_LIFE_POWER) {
        pod->has_lost_power = true;
        pod->has_sandbox = false;
        pod->is_ready = false;
    }
    pod_wake_at(pod, 0);
}
