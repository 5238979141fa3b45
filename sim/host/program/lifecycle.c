/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/lifecycle.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/disk/disk_image.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/node.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/program.h"
#include "sim/host/program/services.h"
#include "sim/host/program/startup.h"
#include "sim/host/program/templates.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/readiness.h"

#define READY_TIMEOUT_NS_DEFAULT (60 * NS_PER_S)
#define JOB_TIMEOUT_NS           (600 * NS_PER_S) /* Compose waits for a job without a limit */
#define SETTLE_NS                NS_PER_S
#define DOCKER_DELAY_NS          (100 * NS_PER_MS) /* before the first restart */
#define DOCKER_RESET_NS          (10 * NS_PER_S)

/* The state of one node. */
struct lifecycle {
    struct spec_order order;
    enum spec_one_shot one_shot;
    int64_t allowed_ns;
    bool has_listened;
    bool has_contacted;        /* another node */
    bool is_completing;        /* its process is ending */
    bool has_succeeded;        /* it has completed at least once */
    bool is_retrying;          /* its latest exit was a failure, which its restart policy retries */
    bool has_failed;           /* a workload has failed process.runs */
    uint32_t zero_incarnation; /* the latest one that exited with status 0 */
    bool is_repeated;          /* a job that had completed before a power loss */
    bool has_lost_young_files;
    bool owes_hooks;
    bool was_healthy;
    bool is_given_up; /* as an optional dependency */
    const struct lifecycle_failure *failure;
};

static struct lifecycle *state_of(const struct node *node)
{
    ASSERT(node->world->lifecycle != NULL);
    return &node->world->lifecycle[node->index];
}

/* The same for reading, also in a run without services. */
static struct lifecycle service_of(const struct node *node)
{
    return node->world->lifecycle != NULL ? *state_of(node) : (struct lifecycle){0};
}

/* The case of an outage test in which the power fails just after the installation. */
static bool is_fresh(const struct world *world)
{
    return world->spec->outage != NULL && world->spec->outage->kind == OUTAGE_FRESH;
}

static bool is_workload(const struct node *node)
{
    return service_of(node).order.is_workload && node_is_member(node);
}

/* ---------------------------------------------------------------------------------- start order */

/* process.runs does not count, because a system that does nothing passes it. */
static bool asks_for_check(const struct run_spec *spec)
{
    bool asks = spec->load_count > 0 || spec->threshold_count > 0;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const char *name = spec->checks[i].name;
        asks = asks || (strcmp(name, SPEC_RUNS_CHECK) != 0 && strcmp(name, "model.always") != 0);
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        asks = asks || spec_program_of(at.part)->forbidden_log.count > 0;
    }
    return asks;
}

void lifecycle_begin(struct world *world)
{
    const struct run_spec *spec = world->spec;
    world->lifecycle = NULL;
    world->is_unchecked = false;
    if (!spec_has_services(spec) || world->setup_group != NULL) {
        return;
    }
    world->lifecycle = arena_alloc_array(&world->arena, spec->node_count, sizeof(struct lifecycle));
    world->is_unchecked = !asks_for_check(spec);
    struct spec_order *orders = arena_alloc_array(&world->arena, spec->node_count, sizeof(*orders));
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct spec_group part = *spec_part_of(&spec->groups[world->nodes[i].group_index], i);
        part.program = world->nodes[i].group->program; /* the fault mix may have drawn options */
        spec_add_order(spec, &part, i, orders);
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        world->lifecycle[i].order = orders[i];
        world->lifecycle[i].one_shot = spec_program_of(world->nodes[i].group)->one_shot;
    }
}

bool lifecycle_is_service(const struct node *node)
{
    return service_of(node).order.is_service;
}

bool lifecycle_starts_late(const struct node *node)
{
    node = pod_main(node);
    return node_is_member(node) && spec_starts_late(node->group, service_of(node).order);
}

bool lifecycle_is_awaited(const struct node *node)
{
    return node_is_member(node) && pod_main(node) == node &&
           spec_is_awaited_at_start(node->group, service_of(node).order);
}

static bool meets(struct node *node, enum spec_after condition, const void *unready)
{
    switch (condition) {
    case SPEC_AFTER_STARTED:
        return node->env.incarnation > 0 &&
               (!state_of(node)->owes_hooks || lifecycle_has_completed(node) ||
                state_of(node)->is_given_up);
    case SPEC_AFTER_READY:
        return !node_set_has(unready, node->index);
    case SPEC_AFTER_COMPLETED:
        return state_of(node)->has_succeeded || state_of(node)->is_given_up;
    }
    UNREACHABLE();
}

bool lifecycle_dependencies_meet(const struct node *node, lifecycle_condition *test,
                                 const void *context)
{
    const struct world *world = node->world;
    const uint32_t count = world->lifecycle != NULL ? spec_dependency_count(node->group) : 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct spec_dependency dependency = spec_dependency_at(world->spec, node->group, i);
        ASSERT(dependency.target != NULL);
        for (uint32_t k = 0; k < dependency.target->count; k++) {
            struct node *other = &world->nodes[dependency.target->first + k];
            if (node_is_member(other) && !test(other, dependency.condition, context)) {
                return false;
            }
        }
    }
    return true;
}

bool lifecycle_may_start(const struct node *node, const struct node_set *unready)
{
    return lifecycle_dependencies_meet(node, meets, unready);
}

const char *lifecycle_waiter(struct sq_env *env, enum spec_after condition)
{
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    const bool is_awaited =
        world->startup != NULL && (service_of(node).order.awaited & 1U << condition) != 0;
    for (struct spec_parts at = {.spec = world->spec}; is_awaited && spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        const bool has_started = world->nodes[group->first].env.incarnation > 0;
        for (uint32_t k = 0; !has_started && k < spec_dependency_count(group); k++) {
            const struct spec_dependency dependency = spec_dependency_at(world->spec, group, k);
            if (spec_depends_on(dependency, node->index) && dependency.condition == condition) {
                return group->name;
            }
        }
    }
    return NULL;
}

bool lifecycle_give_up(struct sq_env *env)
{
    struct node *node = node_of(env);
    const struct lifecycle service = service_of(node);
    const uint32_t conditions = 1U << SPEC_AFTER_READY | 1U << SPEC_AFTER_COMPLETED;
    if (!service.is_given_up &&
        (!startup_awaits(env) || (service.order.awaited & conditions) == 0 ||
         (service.order.required & conditions) != 0)) {
        return false;
    }
    if (!service.is_given_up) {
        program_print(env,
                      "[squall] this optional dependency has failed, so others start without it");
    }
    state_of(node)->is_given_up = true;
    startup_release(node);
    return true;
}

bool lifecycle_is_given_up(struct sq_env *env)
{
    return service_of(node_of(env)).is_given_up;
}

/* Docker marks a container as unhealthy until it has restarted, and Compose looks every 500 ms. It
 * usually misses the pauses of 100 ms and 200 ms, but not the third one. */
bool lifecycle_ends_wait(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct spec_program *program = spec_program_of(node->group);
    const struct spec_restart *restart = &node->group->host.restart;
    return spec_has_image(program) && program->ready.count == 0 &&
           restart->delay_ns == DOCKER_DELAY_NS && restart->reset_ns == DOCKER_RESET_NS &&
           node->supervisor.delay_ns > DOCKER_DELAY_NS &&
           world_now(node->world) - node->supervisor.started_ns < DOCKER_RESET_NS &&
           !service_of(node).was_healthy && lifecycle_waiter(env, SPEC_AFTER_READY) != NULL;
}

/* ---------------------------------------------------------------------------------------- hooks */

/* Neither a restart policy nor `docker start` runs the hooks again. */
void lifecycle_on_boot(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct spec_program *program = spec_program_of(node->group);
    if (program->post_start.count > 0 && node->world->lifecycle != NULL && !pod_has(node)) {
        state_of(node)->owes_hooks |=
            env->incarnation == 1 ||
            (spec_has_image(program) && (node->disk->discards_layer || disk_image_is_blank(env)));
    }
}

bool lifecycle_owes_hooks(struct sq_env *env)
{
    return service_of(node_of(env)).owes_hooks;
}

void lifecycle_on_hooks_done(struct sq_env *env)
{
    state_of(node_of(env))->owes_hooks = false;
    startup_wake(node_of(env)->world);
}

/* ------------------------------------------------------------------------------------ readiness */

int64_t lifecycle_ready_timeout_ns(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct spec_program *program = spec_program_of(node->group);
    if (node->world->lifecycle == NULL || program->ready_timeout_ns != READY_TIMEOUT_NS_DEFAULT) {
        return program->ready_timeout_ns;
    }
    const bool is_job = spec_has_image(program) && lifecycle_must_complete(env);
    return max_i64(is_job ? JOB_TIMEOUT_NS : READY_TIMEOUT_NS_DEFAULT, state_of(node)->allowed_ns);
}

void lifecycle_allow(struct sq_env *env, int64_t ns)
{
    if (node_of(env)->world->lifecycle != NULL) {
        state_of(node_of(env))->allowed_ns = ns;
    }
}

void lifecycle_on_health(struct sq_env *env, bool is_healthy)
{
    env->trace->sometimes(env, is_healthy ? "process.healthy" : "process.unhealthy");
    services_on_health(node_of(env), is_healthy);
    if (is_healthy && node_of(env)->world->lifecycle != NULL) {
        state_of(node_of(env))->was_healthy = true;
        state_of(node_of(env))->is_given_up &= lifecycle_must_complete(env);
    }
}

/* A program that exits until its dependency is up must not end the startup phase between tries. */
int64_t lifecycle_settle_ns(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return lifecycle_is_service(node) && node->group->host.restart.is_on ? SETTLE_NS : 0;
}

/* ---------------------------------------------------------------------------------------- exits */

void lifecycle_on_listen(struct sq_env *env)
{
    if (node_of(env)->world->lifecycle != NULL) {
        state_of(node_of(env))->has_listened = true;
    }
}

bool lifecycle_has_listened(const struct node *node)
{
    return service_of(node).has_listened;
}

void lifecycle_on_contact(struct sq_env *env)
{
    if (node_of(env)->world->lifecycle != NULL) {
        state_of(pod_main(node_of(env)))->has_contacted = true;
    }
}

bool lifecycle_has_shared_volume(struct sq_env *env)
{
    const struct spec_entries mounts = spec_program_of(node_of(env)->group)->mounts;
    for (uint32_t i = 0; i < mounts.count; i++) {
        if (strncmp(mounts.items[i].text, "shared:", strlen("shared:")) == 0 ||
            strncmp(mounts.items[i].text, "shared-claim:", strlen("shared-claim:")) == 0) {
            return true;
        }
    }
    return false;
}

/* False if the system has other nodes than workloads, and this one cannot have observed any. */
static bool has_observed_system(struct node *node)
{
    const struct world *world = node->world;
    bool has_others = false;
    for (uint32_t i = 0; i < world->node_count; i++) {
        has_others |= node_is_member(&world->nodes[i]) && !is_workload(pod_main(&world->nodes[i]));
    }
    return !has_others || state_of(node)->has_contacted || lifecycle_has_shared_volume(&node->env);
}

bool lifecycle_must_complete(struct sq_env *env)
{
    return (service_of(node_of(env)).order.awaited & 1U << SPEC_AFTER_COMPLETED) != 0;
}

/* A completion would let the startup phase, and the groups that wait for the node, continue. */
static bool owes_readiness(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const bool is_server = service_of(node).one_shot == SPEC_ONE_SHOT_AUTO &&
                           spec_program_of(node->group)->ready.count > 0;
    return startup_awaits(env) && !lifecycle_must_complete(env) &&
           (is_server || lifecycle_waiter(env, SPEC_AFTER_READY) != NULL);
}

void lifecycle_on_zero_status(struct sq_env *env)
{
    if (node_of(env)->world->lifecycle != NULL) {
        state_of(node_of(env))->zero_incarnation = env->incarnation;
    }
}

bool lifecycle_is_exit_final(const struct node *node)
{
    return lifecycle_is_service(node) &&
           state_of(node)->zero_incarnation == node->env.incarnation &&
           spec_has_image(spec_program_of(node->group)) && !node->group->host.restart.is_always;
}

bool lifecycle_ignores_status(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return service_of(node).is_repeated && !supervisor_will_restart(node) &&
           !spec_is_completion_awaited(node->world->spec, node->index);
}

bool lifecycle_can_complete(struct sq_env *env)
{
    const struct lifecycle service = service_of(node_of(env));
    if (owes_readiness(env)) {
        return false;
    }
    return spec_is_job(spec_program_of(node_of(env)->group)) ||
           (service.one_shot == SPEC_ONE_SHOT_AUTO &&
            (!service.has_listened || lifecycle_must_complete(env)));
}

void lifecycle_complete(struct sq_env *env)
{
    struct node *node = node_of(env);
    state_of(node)->is_completing = true;
    state_of(node)->has_succeeded = true;
    state_of(node)->is_retrying = false;
    node->world->is_unchecked &= !is_workload(node) || !has_observed_system(node);
    services_on_completion(env, state_of(node)->has_contacted || lifecycle_has_shared_volume(env));
    startup_release(node);
    operator_expected_exit(env);
}

void lifecycle_on_early_loss(const struct node *node)
{
    if (node->world->lifecycle != NULL) {
        state_of(node)->has_lost_young_files = true;
    }
}

/* A node of another group that has refused this one before any fault, and does not listen yet. */
static const struct node *find_starting_refuser(const struct node *node)
{
    const struct world *world = node->world;
    const struct healing *healing = services_healing(node);
    const bool is_first = node->env.incarnation == 1 && fault_injections(world->faults) == 0 &&
                          !node->group->host.restart.is_on && !pod_has(node);
    for (uint32_t i = 0; i < world->node_count && is_first; i++) {
        struct node *peer = &world->nodes[i];
        const struct operator_ops *ops = operator_ops_of(peer);
        if (node_set_has(&healing->refusers, i) && peer->group_index != node->group_index &&
            peer->state == NODE_UP && ops != NULL && !ops->is_listening(&peer->env)) {
            return peer;
        }
    }
    return NULL;
}

const char *lifecycle_hint(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct lifecycle service = service_of(node);
    if (lifecycle_ends_wait(env) && !lifecycle_is_given_up(env)) {
        return " (after 3 quick exits, `docker compose up` regards it as unhealthy and gives up)";
    }
    if (service.has_lost_young_files && is_fresh(node->world)) {
        return " (it lost unsynced files of its first boot)";
    }
    if (service.has_lost_young_files) {
        return " (a power loss hit it before the files of its first boot were written back; "
               "'system.settle: 40s' waits for that)";
    }
    const struct node *refuser = find_starting_refuser(node);
    if (refuser != NULL) {
        return arena_printf(
            &node->world->arena,
            " (%s was not yet listening; the option 'after: {%s: ready}' waits for its readiness)",
            refuser->env.name, refuser->group->name);
    }
    const bool may_be_job = service.one_shot == SPEC_ONE_SHOT_AUTO && !service.has_listened &&
                            !service.was_healthy && !node->group->host.restart.is_always;
    return may_be_job && fault_injections(node->world->faults) > 0
               ? " (if it is a set-up job, the option 'oneShot: setup' completes it before the "
                 "faults)"
               : "";
}

void lifecycle_on_failure(struct sq_env *env)
{
    if (is_workload(node_of(env)) && !pod_has(node_of(env))) {
        state_of(node_of(env))->has_failed = true;
    }
}

bool lifecycle_has_completed(const struct node *node)
{
    node = pod_main(node);
    return node->world->lifecycle != NULL &&
           (state_of(node)->has_failed ||
            (state_of(node)->has_succeeded && !node->group->host.restart.is_always));
}

bool lifecycle_is_beyond_faults(const struct node *node)
{
    return lifecycle_has_completed(node) && (is_workload(node) || !is_fresh(node->world));
}

/* Docker restarts no completed job, but `docker compose up` does. A user needs that command if some
 * service has no restart policy. */
void lifecycle_on_power_loss(const struct node *job)
{
    const struct world *world = job->world;
    const bool is_job =
        lifecycle_has_completed(job) && !pod_has(job) && !lifecycle_is_beyond_faults(job);
    for (uint32_t i = 0; i < world->node_count && is_job; i++) {
        const struct node *node = &world->nodes[i];
        if (lifecycle_is_service(node) && node_is_member(node) && !is_workload(node) &&
            !node->group->host.restart.is_on && !lifecycle_has_completed(node) &&
            !state_of(node)->is_repeated) {
            state_of(job)->has_succeeded = false;
            state_of(job)->is_repeated = true;
            return;
        }
    }
}

bool lifecycle_has_succeeded(const struct node *node)
{
    return service_of(node).has_succeeded && !service_of(node).is_retrying;
}

bool lifecycle_can_retry(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct lifecycle service = service_of(node);
    return service.order.is_service && supervisor_will_restart(node) && !lifecycle_ends_wait(env) &&
           (spec_is_job(spec_program_of(node->group)) || startup_is_tracking(node));
}

const struct lifecycle_failure *lifecycle_copy_failure(struct world *world,
                                                       const struct lifecycle_failure *failure)
{
    struct lifecycle_failure *copy = arena_memdup(&world->arena, failure, sizeof(*failure));
    copy->text = arena_strdup(&world->arena, failure->text);
    return copy;
}

void lifecycle_retry(struct sq_env *env, const struct lifecycle_failure *failure)
{
    struct node *node = node_of(env);
    state_of(node)->failure = lifecycle_copy_failure(node->world, failure);
    state_of(node)->is_retrying = true;
    operator_expected_exit(env);
}

const struct lifecycle_failure *lifecycle_last_failure(const struct node *node)
{
    return node->world->lifecycle != NULL ? state_of(node)->failure : NULL;
}

/* ---------------------------------------------------------------------------- the end of a run */

/* A workload that `always` restarts never lets the run end early. */
static void end_after_workloads(struct world *world)
{
    uint32_t workloads = 0;
    uint32_t completed = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        workloads += is_workload(&world->nodes[i]) ? 1 : 0;
        completed +=
            is_workload(&world->nodes[i]) && lifecycle_has_completed(&world->nodes[i]) ? 1 : 0;
    }
    if (world->startup == NULL && world->load_count == 0 && workloads > 0 &&
        completed == workloads && !templates_exist(world)) {
        world_end_early(world);
    }
}

void lifecycle_on_exit(struct node *node)
{
    if (service_of(node).is_completing) {
        state_of(node)->is_completing = false;
        node->env.trace->sometimes(&node->env, "process.completed");
    }
    if (is_workload(node)) {
        end_after_workloads(node->world);
    }
}

void lifecycle_on_pod_success(struct node *main)
{
    state_of(main)->has_succeeded = true;
    state_of(main)->is_completing = true;
    main->world->is_unchecked &= !is_workload(main) || !has_observed_system(main);
    startup_release(main);
    lifecycle_on_exit(main);
}

void lifecycle_on_pod_failure(struct node *main)
{
    state_of(main)->has_failed = is_workload(main);
    lifecycle_on_exit(main);
}

static void reach_limit(void *, struct sched_event *)
{
}

/* Virtual time stops at the last event, and idle programs cause none. */
void lifecycle_start(struct world *world)
{
    if (world->lifecycle != NULL && world->load_count == 0) {
        sched_push(&world->sched, world->limit_ns, NULL)->fire = reach_limit;
        end_after_workloads(world);
    }
}

/* A workload that `always` restarts can fail after it has completed. */
static bool is_unfinished(const struct node *node)
{
    const struct lifecycle service = service_of(node);
    return is_workload(node) && (!service.has_succeeded || service.is_retrying) &&
           !service.has_failed;
}

bool lifecycle_awaits_workload(const struct world *world)
{
    for (uint32_t i = 0; world->lifecycle != NULL && i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (is_unfinished(node) &&
            (node->state != NODE_DOWN || node->supervisor.is_pending || pod_has(node))) {
            return true;
        }
    }
    return false;
}

void lifecycle_finish(struct world *world)
{
    bool is_reported = false;
    const char *hint = "";
    if (world->lifecycle == NULL || world->end != WORLD_TIME_LIMIT) {
        return;
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        const struct lifecycle_failure *failure = state_of(node)->failure;
        const char *group = spec_part_of(&world->spec->groups[node->group_index], i)->name;
        is_reported = is_reported || is_unfinished(node) || state_of(node)->has_failed;
        if (is_workload(node)) {
            hint =
                arena_printf(&world->arena, " (the workload '%s' contacted no other node)", group);
        } else if (state_of(node)->has_succeeded && state_of(node)->order.awaited == 0) {
            hint = arena_printf(&world->arena, " ('%s' completed, but is no workload)", group);
        }
        if (is_unfinished(node)) {
            notes_add(&world->notes, interference_note(INTERFERENCE_UNFINISHED_WORKLOAD), i, group,
                      arena_printf(&world->arena, "the run ended before %s completed%s%s",
                                   node->env.name, failure != NULL ? ". Earlier, " : "",
                                   failure != NULL ? failure->text : ""));
        }
    }
    if (world->is_unchecked && !is_reported) {
        notes_add(&world->notes, interference_note(INTERFERENCE_NOTHING_CHECKED), SQ_NODE_NONE, "",
                  arena_printf(&world->arena, "nothing checked the system's behavior%s", hint));
    }
}

void lifecycle_observe(const struct world *world, const struct part_observer *observer)
{
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        bool has_ended = true;
        for (uint32_t i = 0; i < at.part->count; i++) {
            has_ended = has_ended && !is_unfinished(&world->nodes[at.part->first + i]);
        }
        if (spec_is_workload(world->spec, at.part)) {
            observer->observe(observer->context, PART_UNFINISHED_WORKLOAD, at.part->name,
                              has_ended);
        }
    }
    observer->observe(observer->context, PART_NOTHING_CHECKED, "", !world->is_unchecked);
}
