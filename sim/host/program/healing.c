/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/healing.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/program.h"
#include "sim/host/program/services.h"
#include "sim/spec/interference.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/pod.h"
#include "sim/spec/verdict.h"

#include <signal.h>
#include <sys/wait.h>

#define SIGNAL_STATUS 128

static int64_t uptime_ns(const struct node *node)
{
    return world_now(node->world) - node->supervisor.started_ns;
}

/* ---------------------------------------------------------------------------------------- exits */

/* A program may send itself a signal that asks it to stop. */
bool healing_is_crash(int status)
{
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) - SIGNAL_STATUS;
    return signal > 0 && (signal <= SIGSYS || WIFSIGNALED(status)) && signal != SIGHUP &&
           signal != SIGINT && signal != SIGTERM;
}

void healing_on_connect(struct node *node, sq_node peer, bool is_accepted)
{
    struct healing *healing = services_healing(node);
    if (healing->refused_incarnation != node->env.incarnation) {
        healing->refused_incarnation = node->env.incarnation;
        healing->refusers = (struct node_set){{0}};
    }
    (is_accepted ? node_set_remove : node_set_add)(&healing->refusers, peer);
}

const char *healing_name_refuser(struct sq_env *env)
{
    const struct node *node = node_of(env);
    struct world *world = node->world;
    for (uint32_t i = 0; i < world->node_count && world->services != NULL; i++) {
        const struct healing *healing = services_healing(node);
        if (healing->refused_incarnation == env->incarnation &&
            node_set_has(&healing->refusers, i)) {
            return arena_printf(&world->arena, " (%s had refused its latest connection)",
                                world->nodes[i].env.name);
        }
    }
    return "";
}

/* Time 0 cannot wait for a server that has no readiness condition, so it may still be starting. */
static bool was_refused_by_starter(const struct node *node)
{
    const struct healing *healing = services_healing(node);
    struct world *world = node->world;
    const bool is_calm = fault_injections(world->faults) == 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *peer = &world->nodes[i];
        if (healing->refused_incarnation == node->env.incarnation &&
            node_set_has(&healing->refusers, i) &&
            (is_calm || (peer->state == NODE_UP && !lifecycle_has_listened(peer))) &&
            world_now(world) < lifecycle_ready_timeout_ns(&peer->env)) {
            return true;
        }
    }
    return false;
}

/* A server that has just opened its port may reject its clients for a moment longer. */
static bool awaits_dependency(const struct node *node)
{
    const uint32_t waiting = services_healing(node)->waiting_incarnation;
    return lifecycle_is_service(node) &&
           (was_refused_by_starter(node) ||
            (waiting != 0 && waiting + 1 == node->env.incarnation &&
             uptime_ns(node) < VERDICT_STABLE_NS && fault_injections(node->world->faults) == 0));
}

bool healing_could_cover(struct sq_env *env, int status)
{
    const struct node *node = node_of(env);
    return !healing_is_crash(status) && supervisor_will_restart(node) &&
           !lifecycle_ends_wait(env) && (status != 0 || node->group->host.restart.is_always);
}

bool healing_covers(struct sq_env *env, int status)
{
    const struct node *node = node_of(env);
    return healing_could_cover(env, status) &&
           (status == 0 || spec_program_of(node->group)->tolerates_healed_exits ||
            awaits_dependency(node));
}

void healing_on_fault(const struct node *node)
{
    struct healing *healing = services_healing(node);
    if (!healing->has_met_fault && node->state == NODE_UP &&
        uptime_ns(node) > time_add(healing->cycle_ns, healing->cycle_ns)) {
        healing->steady_ns = uptime_ns(node);
    }
    healing->has_met_fault = true;
    healing->repeats = 0;
    healing->fault_ns = world_now(node->world);
}

/* The time that the node took to exit, or 0 if a new fault may have cut its life short. */
static int64_t calm_life_ns(const struct node *node)
{
    const struct healing *healing = services_healing(node);
    const bool is_calm =
        !healing->has_met_fault || node->supervisor.started_ns >= healing->fault_ns;
    return is_calm ? uptime_ns(node) : 0;
}

void healing_note_restart(const struct node *node, const char *verb, const char *cause)
{
    char subject[NOTES_SUBJECT_SIZE];
    char text[NOTES_TEXT_SIZE];
    (void)snprintf(subject, sizeof(subject), "%s, %s",
                   spec_part_with(node->world->spec, node->index)->name, cause);
    (void)snprintf(text, sizeof(text), "%s%s, and was restarted", verb, cause);
    notes_add(&node->world->notes, NOTE_HEALED_EXIT, node->index, subject, text);
}

static void note_exit(const struct node *node, int status)
{
    const int code = WIFSIGNALED(status) ? SIGNAL_STATUS + WTERMSIG(status) : WEXITSTATUS(status);
    healing_note_restart(node, "exited with ",
                         arena_printf(&node->world->arena, "status %d", code));
}

/* With `oneShot: auto`, each exit of a worker with status 0 is a completion. */
void healing_on_success(struct sq_env *env, bool is_completion)
{
    const struct node *node = node_of(env);
    struct healing *healing = services_healing(node);
    const bool recycles = healing_could_cover(env, 0) && !spec_is_job(spec_program_of(node->group));
    healing->cycle_ns = max_i64(healing->cycle_ns, calm_life_ns(node));
    healing->quits_early = recycles && uptime_ns(node) < healing->steady_ns;
    if (healing->quits_early) {
        healing->healed_incarnation = env->incarnation;
    }
    if (is_completion) {
        healing->failure = NULL;
    }
    if (is_completion && recycles && node->world->startup == NULL) {
        note_exit(node, 0);
    }
}

static void count_repeat(struct node *node, const struct lifecycle_failure *failure)
{
    struct healing *healing = services_healing(node);
    const bool is_alike = healing->failure != NULL &&
                          strcmp(healing->failure->signature.text, failure->signature.text) == 0;
    const bool is_own = uptime_ns(node) < VERDICT_STABLE_NS &&
                        !disturbance_of(node->world).is_active &&
                        services_has_sound_dependencies(node);
    if (!is_alike || healing->repeats == 0) {
        healing->repeats = 0;
        healing->repeated_from_ns = world_now(node->world);
    }
    healing->repeats = is_own ? healing->repeats + 1 : 0;
}

static void record_error(struct node *node, const struct lifecycle_failure *failure)
{
    struct world *world = node->world;
    struct healing *healing = services_healing(node);
    healing->calm_uptime_ns = max_i64(healing->calm_uptime_ns, calm_life_ns(node));
    if (was_refused_by_starter(node)) {
        healing->waiting_incarnation = node->env.incarnation;
    }
    count_repeat(node, failure);
    healing->late_errors += world->is_auditing ? 1 : 0;
    healing->failure = lifecycle_copy_failure(world, failure);
}

void healing_restart(struct sq_env *env, int status, const struct lifecycle_failure *failure)
{
    struct node *node = node_of(env);
    note_exit(node, status);
    env->trace->sometimes(env, "process.healed-exit");
    services_healing(node)->healed_incarnation = env->incarnation;
    if (status != 0) {
        record_error(node, failure);
    }
    operator_expected_exit(env);
}

/* ----------------------------------------------------------------------------- the end of a run */

int64_t healing_proof_ns(int64_t life_ns)
{
    return max_i64(VERDICT_STABLE_NS, time_add(life_ns, life_ns));
}

/* The uptime that shows that the node's exits have ended. */
static int64_t stable_ns(const struct node *node)
{
    const struct healing *healing = services_healing(node);
    return max_i64(healing->failure != NULL ? healing_proof_ns(healing->calm_uptime_ns) : 0,
                   healing->quits_early
                       ? min_i64(healing->steady_ns, healing_proof_ns(healing->cycle_ns))
                       : 0);
}

bool healing_is_unstable(const struct node *node)
{
    const struct healing *healing = services_healing(node);
    return (healing->failure != NULL || healing->quits_early) &&
           (node->state == NODE_DOWN ? healing->healed_incarnation == node->env.incarnation
                                     : uptime_ns(node) < stable_ns(node));
}

/* A start may fail until a stale lock expires, so the loop must have lasted as long as a recovery
 * may. */
bool healing_is_stuck(const struct node *node)
{
    const struct healing *healing = services_healing(node);
    const int64_t lasted_ns = node->supervisor.started_ns - healing->repeated_from_ns;
    return healing->repeats >= VERDICT_LOOP_FAILURES_MAX && lasted_ns >= VERDICT_WITHIN_NS &&
           healing->healed_incarnation == node->env.incarnation && healing_is_unstable(node);
}

/* The node's backoff can follow that of a dependency. */
int64_t healing_delay_ns(const struct node *node)
{
    const int64_t once_ns = time_add(node->group->host.restart.delay_max_ns,
                                     max_i64(VERDICT_STABLE_NS, stable_ns(node)));
    return services_healing(node)->healed_incarnation != 0 ? time_add(once_ns, once_ns) : 0;
}

void healing_report_loop(struct node *node)
{
    const struct healing *healing = services_healing(node);
    struct world *world = node->world;
    char duration[32];
    const bool is_stuck = healing_is_stuck(node);
    if (healing->failure == NULL || !healing_is_unstable(node) ||
        (healing->late_errors < VERDICT_LOOP_FAILURES && !is_stuck)) {
        return;
    }
    const int64_t from_ns = is_stuck ? healing->repeated_from_ns : world->limit_ns;
    units_format_duration((world_now(world) - from_ns) / NS_PER_S * NS_PER_S, duration,
                          sizeof(duration));
    program_violate(
        &node->env,
        arena_printf(
            &world->arena, "the node kept exiting, %u times in the final %s without faults: %s",
            is_stuck ? healing->repeats : healing->late_errors, duration, healing->failure->text),
        healing->failure->signature);
}
