/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/pod/pod_watch.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/reset.h"
#include "sim/host/pod/controller.h"
#include "sim/host/pod/pod_events.h"
#include "sim/host/pod/pod_state.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/services.h"
#include "sim/host/program/startup.h"
#include "sim/host/program/templates.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/interference.h"
#include "sim/spec/verdict.h"

#include <stdio.h>

#define POLL_NS         NS_PER_S
#define STABLE_NS_MAX   (600 * NS_PER_S) /* after which the kubelet forgets a backoff */
#define READY_NS        (300 * NS_PER_S) /* as `helm install --wait` allows */
#define JOB_NS          (600 * NS_PER_S)
#define PATIENCE_NS_MAX (NS_PER_S * 6 * 3600)

static bool is_job(const struct pod *pod)
{
    return spec_is_job(spec_program_of(pod->main->group));
}

static bool is_up(const struct container *container)
{
    return container->step == CONTAINER_RUNNING && container->node->state == NODE_UP;
}

/* ------------------------------------------------------------------------------------- failures */

/* The uptime that shows that the failures have ended. */
static int64_t proof_ns(const struct container *container)
{
    const struct container_failures *failures = &container->failures;
    return failures->latest != NULL
               ? min_i64(healing_proof_ns(failures->uptime_ns_max), STABLE_NS_MAX)
               : 0;
}

static bool has_outlived_failures(const struct container *container)
{
    return container->failures.latest == NULL ||
           (container->step == CONTAINER_EXITED && container->has_succeeded) ||
           (container_is_alive(container) && container->start_ns > container->failures.started_ns &&
            pod_now(container->node->world) - container->start_ns >= proof_ns(container));
}

/* A container that exits may only be waiting for such a pod. */
static bool is_other_workload_unready(const struct pod *pod)
{
    const struct pods *pods = pod->main->world->pods;
    bool is_found = false;
    for (uint32_t i = 0; i < pods->count && !is_found; i++) {
        const struct node *other = pods->items[i].main;
        is_found = other->group != pod->main->group && pod_awaits_ready(other);
    }
    return is_found;
}

void pod_watch_on_failure(struct container *container, const struct lifecycle_failure *failure,
                          const char *cause)
{
    struct world *world = container->node->world;
    struct container_failures *failures = &container->failures;
    const bool is_late = world->pods->is_watching && container->start_ns >= world->pods->watch_ns;
    const bool is_calm =
        is_late || !fault_has_acted_since(world->faults, container->start_ns - world->startup_ns);
    if (has_outlived_failures(container)) {
        failures->streak = 0;
        failures->calm_count = 0;
    }
    failures->latest = lifecycle_copy_failure(world, failure);
    failures->is_reported = false;
    failures->streak++;
    failures->late_count += is_late ? 1 : 0;
    const bool is_own = cause != NULL || !is_other_workload_unready(container->pod);
    failures->calm_count = is_calm && is_own ? failures->calm_count + 1 : 0;
    /* A start that a probe has cut short may have done a part of a long recovery. */
    failures->proven_count = cause == NULL || container->was_live
                                 ? min_u32(failures->proven_count + 1, failures->calm_count)
                                 : 0;
    failures->started_ns = container->start_ns;
    if (is_calm) {
        failures->uptime_ns_max =
            max_i64(failures->uptime_ns_max, pod_now(world) - container->start_ns);
    }
    if (world->startup == NULL &&
        spec_program_of(container->pod->main->group)->restart_policy != SPEC_RESTART_NEVER) {
        healing_note_restart(container->node, "", cause != NULL ? cause : "exited");
    }
}

static bool is_looping(const struct container *container)
{
    return container->failures.streak >= VERDICT_LOOP_FAILURES && !has_outlived_failures(container);
}

/* ------------------------------------------------------------------------------------ readiness */

static bool has_load(const struct world *world)
{
    return world->spec->load_count > 0 || templates_exist(world);
}

static void add_targets(struct world *world, const struct spec_client *client)
{
    const uint32_t end =
        min_u32(client->target_group + spec_copies(client), world->spec->group_count);
    for (uint32_t i = client->target_group; i < end; i++) {
        const struct spec_group *group = &world->spec->groups[i];
        for (sq_node node = group->first; node < group->first + group->count; node++) {
            node_set_add(&world->pods->loaded, pod_main(&world->nodes[node])->index);
        }
    }
}

/* Built-in models pass a load on with their clients. A program's calls may be unrelated to it. */
static void find_targets(struct world *world)
{
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        add_targets(world, &spec->loads[i].client);
    }
    for (uint32_t i = 0; spec->load_count > 0 && i < spec->group_count; i++) {
        for (uint32_t k = 0; k < spec->groups[i].client_count; k++) {
            add_targets(world, &spec->groups[i].clients[k]);
        }
    }
}

static bool are_replicas(const struct pod *one, const struct pod *other)
{
    const struct node_set nodes = controller_nodes(one->main);
    return node_set_has(&nodes, other->main->index);
}

/* The commands of test templates can run in any container. */
static bool is_under_load(const struct pod *pod)
{
    const struct pods *pods = pod->main->world->pods;
    bool is_found = templates_exist(pod->main->world);
    for (const struct pod *other = pods->items; other < pods->items + pods->count; other++) {
        is_found = is_found ||
                   (node_set_has(&pods->loaded, other->main->index) && are_replicas(pod, other));
    }
    return is_found;
}

/* A load on the workload shows what the loss of readiness costs, and may be its cause.
 * Without one, nothing else would notice it. */
void pod_watch_on_unready(struct container *container)
{
    struct world *world = container->node->world;
    if (world->startup == NULL && !is_under_load(container->pod) &&
        container->pod->phase == POD_RUNNING &&
        !fault_has_acted_since(world->faults, container->ready_ns - world->startup_ns) &&
        ++container->flap_count == VERDICT_LOOP_FAILURES) {
        program_interfere(&container->node->env, INTERFERENCE_UNREADY_POD,
                          "a pod repeatedly lost its readiness without a fault, in the group");
    }
}

/* A liveness probe that has not run yet may still kill the container. */
static bool is_live(const struct container *container)
{
    const enum pod_result liveness = container->probes[SPEC_PROBE_LIVENESS].latest;
    return container->kind == SPEC_CONTAINER_INIT ||
           (is_up(container) && has_outlived_failures(container) && liveness != POD_FAILURE &&
            (liveness != POD_PENDING || container->node->program->liveness_probe.count == 0));
}

/* True if only the answers of readiness probes keep the pod from being ready. */
static bool declines_readiness(const struct pod *pod)
{
    bool declines = pod->phase == POD_RUNNING && !pod->is_ready && !is_job(pod);
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *container = pod->containers[i];
        const struct pod_probe *probe = &container->probes[SPEC_PROBE_READINESS];
        declines = declines && is_live(container) &&
                   (container->kind == SPEC_CONTAINER_INIT || container->is_ready ||
                    (probe->latest == POD_FAILURE && probe->action.excuse == NULL));
    }
    return declines;
}

struct census {
    uint32_t ready;
    uint32_t declining;
};

static struct census count_replicas(const struct pod *pod)
{
    const struct pods *pods = pod->main->world->pods;
    struct census census = {0};
    for (const struct pod *other = pods->items; other < pods->items + pods->count; other++) {
        if (are_replicas(pod, other)) {
            census.ready += other->phase == POD_RUNNING && other->is_ready ? 1 : 0;
            census.declining += declines_readiness(other) ? 1 : 0;
        }
    }
    return census;
}

bool pod_watch_is_standby(const struct pod *pod)
{
    return pod->ready_min > 0 && declines_readiness(pod) &&
           count_replicas(pod).ready >= pod->ready_min;
}

/* Call when the startup phase has waited in vain. A standby cannot be told from a replica that has
 * failed to join, so the run continues, and passes only if the scenario accepts that. */
static void admit_standbys(struct pod *pod)
{
    struct pods *pods = pod->main->world->pods;
    const struct census census = count_replicas(pod);
    if (census.ready == 0 ||
        census.ready + census.declining != controller_spec(pod->main)->replicas) {
        return;
    }
    program_interfere(&pod->main->env, INTERFERENCE_UNREADY_POD,
                      "a pod ran, but did not become ready beside the ready pods of the group");
    for (struct pod *other = pods->items; other < pods->items + pods->count; other++) {
        if (are_replicas(pod, other)) {
            other->ready_min = census.ready;
            startup_release(other->main);
        }
    }
}

/* -------------------------------------------------------------------------------------- waiting */

void pod_watch_on_progress(struct world *world)
{
    if (world->pods != NULL) {
        world->pods->progress_ns = pod_now(world);
    }
}

static bool is_repeating(const struct container_failures *failures)
{
    return failures->late_count >= VERDICT_LOOP_FAILURES_MAX ||
           failures->streak >= VERDICT_LOOP_FAILURES_MAX;
}

/* A readiness that comes and goes is progress only once in each start. */
void pod_watch_on_step(struct container *container)
{
    if (container->is_ready
            ? !container->was_ready && container->failures.late_count < VERDICT_LOOP_FAILURES_MAX
            : !is_repeating(&container->failures)) {
        pod_watch_on_progress(container->node->world);
    }
    container->was_ready |= container->is_ready;
    container->ready_ns = pod_now(container->node->world);
}

static bool is_stable(const struct container *container)
{
    return is_live(container) && container->probes[SPEC_PROBE_READINESS].latest != POD_FAILURE;
}

/* An absent pod waits for another one. lifecycle.h evaluates the jobs that run after time 0. */
static bool is_settled(const struct pod *pod)
{
    if (pod->phase == POD_ABSENT || pod->phase == POD_SUCCEEDED || pod->is_reported) {
        return true;
    }
    if (pod->main->world->startup != NULL) {
        return !startup_awaits(&pod->main->env);
    }
    bool is_settled = pod->phase == POD_RUNNING && pod->is_ready;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        is_settled = is_settled && is_stable(pod->containers[i]);
    }
    return is_settled || is_job(pod) || pod_watch_is_standby(pod);
}

/* The time that a pod gets after the latest progress. */
static int64_t timeout_ns(const struct pod *pod)
{
    int64_t own_ns = is_job(pod) ? JOB_NS : READY_NS;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *container = pod->containers[i];
        const bool is_job_like = container->kind == SPEC_CONTAINER_INIT && is_up(container);
        own_ns = max_i64(own_ns, is_job_like ? JOB_NS : pod_probes_allowance_ns(container));
    }
    lifecycle_allow(&pod->main->env, own_ns);
    return lifecycle_ready_timeout_ns(&pod->main->env);
}

enum services_wait pod_watch_wait_of(const struct node *node)
{
    const struct container *container = container_of_node(node);
    const int64_t age_ns = pod_now(node->world) - container->start_ns;
    if (container_is_stopping(container)) {
        return SERVICES_STOPPING;
    }
    if (!pod_awaits_ready(node)) {
        return SERVICES_NO_WAIT;
    }
    if (container->step == CONTAINER_WAITING && age_ns < 0) {
        return SERVICES_BACKING_OFF;
    }
    return container_is_alive(container) && !container->was_ready &&
                   age_ns < timeout_ns(container->pod)
               ? SERVICES_STARTING
               : SERVICES_NO_WAIT;
}

static bool is_hopeless(const struct pod *pod)
{
    const struct world *world = pod->main->world;
    int64_t since_ns = world->pods->progress_ns;
    bool is_hopeless = false;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const struct container *container = pod->containers[i];
        const struct container_failures *failures = &container->failures;
        is_hopeless |= is_looping(container) && is_repeating(failures) &&
                       failures->started_ns >= world->pods->progress_ns &&
                       failures->started_ns >= time_add(world->pods->watch_ns, VERDICT_RETRY_NS);
        since_ns = max_i64(since_ns, time_add(container->start_ns, proof_ns(container)));
        since_ns =
            max_i64(since_ns, container_is_stopping(container) ? container->grace_end_ns : 0);
    }
    return is_hopeless || pod_now(world) >= time_add(since_ns, timeout_ns(pod));
}

static bool may_settle(const struct world *world)
{
    const struct pods *pods = world->pods;
    bool may_settle = pod_events_are_pending(world);
    for (uint32_t i = 0; i < pods->count && !may_settle; i++) {
        may_settle = !is_settled(&pods->items[i]) && !is_hopeless(&pods->items[i]);
    }
    return may_settle && pod_now(world) - pods->watch_ns < PATIENCE_NS_MAX;
}

/* Virtual time stops at the last event, and idle programs cause none. */
static void poll_pods(void *context, struct sched_event *)
{
    struct world *world = context;
    for (uint32_t i = 0; world->startup != NULL && i < world->pods->count; i++) {
        struct pod *pod = &world->pods->items[i];
        if (!is_settled(pod) && declines_readiness(pod) && !may_settle(world)) {
            admit_standbys(pod);
        } else if (!is_settled(pod) && !is_job(pod) && pod->is_ready) {
            startup_on_pod(pod->main); /* it may have opened its port */
        }
    }
    if (world->startup != NULL && may_settle(world)) {
        startup_prolong(world, POLL_NS);
    }
    struct sched_event *event =
        sched_push(&world->sched, time_add(world_now(world), POLL_NS), &world->pods->poll);
    event->fire = poll_pods;
    event->context = world;
}

void pod_watch_end(struct world *world)
{
    struct pods *pods = world->pods;
    if (pods == NULL) {
        return;
    }
    pods->is_watching = false;
    sched_cancel(&world->sched, pods->poll);
    for (sq_node i = 0; i < world->node_count; i++) {
        if (pods->by_node[i] != NULL) {
            pods->by_node[i]->failures.late_count = 0;
            pods->by_node[i]->failures.calm_count = 0;
        }
    }
}

bool pod_watch_is_recovering(const struct world *world)
{
    const struct pods *pods = world->pods;
    return pods != NULL && pods->is_watching && services_can_wait(world) &&
           (may_settle(world) || pod_now(world) - pods->progress_ns < VERDICT_STABLE_NS);
}

bool pod_watch_is_over(const struct world *world)
{
    return !may_settle(world) || services_has_violation(world);
}

bool pod_watch_begin_waiting(struct world *world)
{
    if (world->pods == NULL || !services_can_wait(world) || pod_watch_is_over(world)) {
        return false;
    }
    world->closing_ns = time_add(max_i64(world_now(world), world->limit_ns), PATIENCE_NS_MAX);
    return true;
}

/* -------------------------------------------------------------------------------------- reports */

/* A refusal that has already hit a program may be the cause of any pod's state. */
static bool has_fatal_refusal(const struct world *world)
{
    bool is_found = false;
    for (sq_node i = 0; i < world->node_count; i++) {
        is_found = is_found || program_has_fatal_refusal(&world->nodes[i].env);
    }
    return is_found;
}

static void violate(struct container *container, const char *text, struct signature signature)
{
    struct node *node = container->node;
    container->pod->is_reported = true;
    if ((container->failures.is_reported && !has_outlived_failures(container)) ||
        has_fatal_refusal(node->world)) {
        return;
    }
    if (node->state == NODE_UP && container->failures.latest == NULL) {
        container->ops->report(&node->env, text, signature);
    } else {
        program_violate(&node->env, text, signature);
    }
}

/* The signature is that of the latest failure, after a phrase for the loop. */
static void report_loop(struct container *container, const char *when)
{
    const struct container_failures *failures = &container->failures;
    struct node *node = container->node;
    const char *own = failures->latest->signature.text;
    struct signature signature = {.text = ""};
    (void)snprintf(signature.text, sizeof(signature.text),
                   SPEC_RUNS_CHECK " " PHRASE_RESTART_LOOP ":%s", own + strcspn(own, " "));
    violate(container,
            arena_printf(&node->world->arena,
                         "%s " PHRASE_RESTART_LOOP "%s, with %u failures in a row: %s",
                         node->env.name, when, failures->streak, failures->latest->text),
            signature);
}

/* Completes "its pod was not ready, because NAME". NULL: the container does not hold it up. */
static const char *find_obstacle(const struct container *container, const char **detail)
{
    const struct pod_probe *probe =
        &container->probes[container->has_started ? SPEC_PROBE_READINESS : SPEC_PROBE_STARTUP];
    if (!container_is_alive(container)) {
        *detail = container->failures.latest != NULL ? container->failures.latest->text : "";
        return container->step == CONTAINER_EXITED && container->kind != SPEC_CONTAINER_INIT
                   ? PHRASE_CONTAINER_EXITED
                   : NULL;
    }
    *detail = probe->latest != POD_PENDING && probe->latest != POD_SUCCESS ? probe->text : "";
    if (container->kind == SPEC_CONTAINER_INIT ||
        (container->kind == SPEC_CONTAINER_APP && is_job(container->pod))) {
        return PHRASE_CONTAINER_BUSY;
    }
    return container->is_ready         ? NULL
           : container->hook.is_active ? PHRASE_HOOK_BUSY
           : container->has_started    ? PHRASE_READINESS_PROBE
                                       : PHRASE_STARTUP_PROBE;
}

static void report_unready(struct container *container, const char *obstacle, const char *detail)
{
    struct node *node = container->node;
    struct world *world = node->world;
    const char *excuse = container->probes[SPEC_PROBE_READINESS].action.excuse;
    const char *phrase = arena_printf(&world->arena, PHRASE_POD_UNREADY ": %s", obstacle);
    char duration[32];
    units_format_duration((pod_now(world) - world->pods->watch_ns) / NS_PER_S * NS_PER_S, duration,
                          sizeof(duration));
    if (excuse == NULL && node->state == NODE_UP) {
        excuse = container->ops->blame(&node->env, timeout_ns(container->pod));
    }
    violate(container,
            arena_printf(&world->arena, "%s kept its pod from becoming ready for %s%s: it %s%s%s",
                         node->env.name, duration, world->is_auditing ? " after the faults" : "",
                         obstacle,
                         detail[0] == '\0'  ? ""
                         : is_up(container) ? ", which "
                                            : ": ",
                         detail),
            excuse != NULL ? program_sign_refusal("did not become ready", excuse)
                           : signature_of_program(&(struct signature_program){.phrase = phrase}));
}

static bool report_looping(struct pod *pod)
{
    for (uint32_t i = 0; i < pod->container_count; i++) {
        if (is_looping(pod->containers[i])) {
            report_loop(pod->containers[i],
                        pod->main->world->is_auditing ? " that has outlasted all faults" : "");
            return true;
        }
    }
    return false;
}

static bool report_obstacle(struct pod *pod)
{
    for (uint32_t i = 0; i < pod->container_count; i++) {
        const char *detail = "";
        const char *obstacle = find_obstacle(pod->containers[i], &detail);
        if (obstacle != NULL) {
            report_unready(pod->containers[i], obstacle, detail);
            return true;
        }
    }
    return false;
}

/* A loop is the likelier cause if other pods are only unready. */
static bool report_first(struct world *world)
{
    static bool (*const reporters[])(struct pod *) = {report_looping, report_obstacle};
    for (size_t k = 0; k < ARRAY_COUNT(reporters); k++) {
        for (uint32_t i = 0; i < world->pods->count; i++) {
            struct pod *pod = &world->pods->items[i];
            if (!is_settled(pod) && is_hopeless(pod) && !services_lacks_dependency(pod->main) &&
                reporters[k](pod)) {
                return true;
            }
        }
    }
    return false;
}

bool pod_watch_report_startup(struct world *world)
{
    return world->pods != NULL && report_first(world);
}

/* A loop that has gone on to a violation leaves no doubt. */
static void note_cut_loops(const struct world *world)
{
    const struct pods *pods = world->pods;
    for (sq_node i = 0; pods != NULL && i < world->node_count; i++) {
        const struct container *container = pods->by_node[i];
        bool is_open = container != NULL && container->is_loop_cut;
        for (uint32_t k = 0; k < pods->count && is_open; k++) {
            is_open = !pods->items[k].is_reported || !are_replicas(container->pod, &pods->items[k]);
        }
        if (is_open) {
            program_interfere(&container->node->env, INTERFERENCE_CUT_RESTART_LOOP,
                              "the load ended while a container kept failing in the group");
        }
    }
}

bool pod_watch_report(struct world *world)
{
    /* With `knownDefects`, one pod's violation must not hide that of another. */
    while (world->pods != NULL && services_can_wait(world) && !services_has_violation(world) &&
           report_first(world)) {
    }
    note_cut_loops(world);
    return false;
}

const char *pod_watch_problem(const struct node *node)
{
    const struct pod *pod = container_of_node(node)->pod;
    if (node == pod->main && pod->phase == POD_ABSENT && pod->generation > 0 &&
        controller_spec(node)->kind == SPEC_BARE_POD && !lifecycle_has_completed(node)) {
        return "was in a pod that had been deleted, and that no controller replaces";
    }
    const bool has_settled = is_settled(pod) || (pod->is_ready && is_hopeless(pod));
    return node == pod->main && !has_settled && !services_lacks_dependency(pod->main)
               ? "was in a pod that was not ready"
               : NULL;
}

/* A loop that the load sustains ends with the load, so waiting for the pod cannot reveal it. */
static void check_loop_at_limit(struct container *container)
{
    const struct world *world = container->node->world;
    const uint32_t count = container->failures.calm_count;
    const bool looks_well =
        container->is_ready && container->probes[SPEC_PROBE_LIVENESS].latest == POD_SUCCESS;
    if (!has_load(world) || count < VERDICT_FAILURES_MIN || looks_well || !is_looping(container) ||
        container->pod->is_reported) {
        return;
    }
    if (container->failures.proven_count >= VERDICT_LOOP_FAILURES_MAX) {
        report_loop(container, " that has outlasted all faults");
    } else {
        container->is_loop_cut = true;
    }
}

void pod_watch_begin(struct world *world)
{
    struct pods *pods = world->pods;
    if (pods == NULL) {
        return;
    }
    find_targets(world);
    pods->is_watching = true;
    pods->watch_ns = pods->progress_ns = pod_now(world);
    for (sq_node i = 0; i < world->node_count; i++) {
        /* A recovery test classifies a loop that the load sustains by its further arms. */
        if (pods->by_node[i] != NULL && services_can_wait(world) &&
            !world->spec->metastability.is_asked) {
            check_loop_at_limit(pods->by_node[i]);
        }
    }
    poll_pods(world, NULL);
}

void pod_report_failure(struct node *node)
{
    struct pod *pod = container_of_node(node)->pod;
    struct container *cause = container_of_node(pod->main);
    struct world *world = node->world;
    for (uint32_t i = 0; i < pod->container_count; i++) {
        struct container *container = pod->containers[i];
        if (container->failures.latest != NULL && !container->has_succeeded &&
            (cause->failures.latest == NULL || container->kind != SPEC_CONTAINER_SIDECAR)) {
            cause = container;
        }
    }
    const struct lifecycle_failure *failure = cause->failures.latest;
    if (!pod->is_reported) {
        violate(
            cause,
            arena_printf(&world->arena, "the pod of %s has failed, and nothing replaces it: %s",
                         pod->main->env.name, failure != NULL ? failure->text : "a fault ended it"),
            failure != NULL
                ? failure->signature
                : signature_of_program(&(struct signature_program){.phrase = PHRASE_POD_FAILED}));
    }
    lifecycle_on_pod_failure(pod->main);
    world->stop_asked |= world->startup != NULL;
}
