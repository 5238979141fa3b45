/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/episode_watch.h"

#include "sim/base/order.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/services.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#define POLL_NS       (NS_PER_S / 2)
#define SUCCESSES_MIN (3 * VERDICT_SAMPLE_MIN) /* in a row; they rule out an error rate of 5% */

struct episode_watch {
    struct deadline *deadline;
    struct world *world;
    struct spec_episode_run *run;
    uint32_t next;      /* the first request that has not ended */
    uint32_t successes; /* since `normal_ns` */
    int64_t normal_ns;  /* since when all has been normal */
    int64_t known_ns;   /* all earlier requests have ended */
    int64_t failing_ns; /* the start of the current outage; INT64_MAX: there is none */
    int64_t failed_ns;  /* its latest failure */
    uint64_t events;    /* before the transition */
};

static void disturb(struct episode_watch *watch, int64_t at_ns)
{
    watch->normal_ns = max_i64(watch->normal_ns, at_ns);
    watch->successes = 0;
}

static void follow_requests(struct episode_watch *watch)
{
    const struct world *world = watch->world;
    const struct vec *operations = &world->history.operations;
    watch->known_ns = world_now(world);
    for (; watch->next < operations->count; watch->next++) {
        const struct sq_operation *one = vec_at(operations, watch->next);
        if (one->completed == INT64_MAX) {
            watch->known_ns = one->intended;
            return;
        }
        if (!sq_is_answered(one) ||
            one->completed - one->intended > world->spec->availability.p99_max_ns) {
            disturb(watch, one->completed);
            watch->failing_ns = min_i64(watch->failing_ns, one->intended);
            watch->failed_ns = one->completed;
            continue;
        }
        watch->successes += one->intended >= watch->normal_ns;
        if (one->intended - watch->failed_ns > VERDICT_STABLE_NS) {
            watch->failing_ns = INT64_MAX;
        }
    }
}

static struct node_set failed_nodes(const struct fault_set *set)
{
    struct node_set nodes = set->away;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        if (process->is_active && (process->fault->kind == SPEC_NODE_CHAOS ||
                                   process->fault->action == SPEC_ACTION_PARTITION)) {
            node_set_join(&nodes, &process->struck);
        }
    }
    return nodes;
}

/* The operator tries again after the same delay. A request that hangs is an outage too. */
static void operate(const struct episode_watch *watch, const struct node_set *failed)
{
    struct world *world = watch->world;
    const struct spec_group *group = world->spec->groups;
    const char *command = world->spec->fleet.episodes.operator_command;
    const int64_t since_ns =
        max_i64(min_i64(watch->failing_ns, watch->known_ns), watch->run->operated_ns);
    if (world_now(world) - since_ns < watch->run->operator_after_ns || node_set_is_empty(failed)) {
        return;
    }
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        struct node *node = &world->nodes[i];
        if (node->state == NODE_UP && node->role != SQ_ROLE_LEADER && !node_set_has(failed, i) &&
            spec_has_command(node->group, command)) {
            watch->run->operated_ns = world_now(world);
            operator_run(node, command, command);
            return;
        }
    }
}

static bool has_starting_node(struct world *world, const struct node_set *failed)
{
    bool is_found = false;
    for (sq_node i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        is_found |= !node_set_has(failed, i) && spec_runs_programs(node->group) &&
                    (services_wait_of(node) != SERVICES_NO_WAIT || operator_awaits_ready(node));
    }
    return is_found;
}

static bool may_end(const struct episode_watch *watch)
{
    const struct spec_episode_run *run = watch->run;
    const int64_t now_ns = world_now(watch->world);
    /* The rule for recovery needs a calm that is longer than the outage. */
    const int64_t proof_ns =
        watch->world->spec->fleet.episodes.checks_return ? 2 * (watch->normal_ns - run->at_ns) : 0;
    return run->earliest_ns > 0 && now_ns >= run->earliest_ns && now_ns < run->end_ns &&
           watch->known_ns - watch->normal_ns >= run->hold_ns + proof_ns &&
           watch->successes >= SUCCESSES_MIN &&
           world_event(watch->world) - watch->events >= run->events_min;
}

static void poll_system(void *context, struct sched_event *event)
{
    struct episode_watch *watch = context;
    struct world *world = watch->world;
    const int64_t now_ns = world_now(world);
    if (world->is_auditing) {
        return;
    }
    const struct node_set failed = failed_nodes(world->faults);
    follow_requests(watch);
    watch->events = now_ns <= watch->run->at_ns ? world_event(world) : watch->events;
    if (has_starting_node(world, &failed)) {
        disturb(watch, now_ns);
    }
    if (watch->run->operator_after_ns > 0) {
        operate(watch, &failed);
    }
    if (may_end(watch)) {
        watch->run->saved_ns = world->limit_ns - now_ns - watch->run->tail_ns;
        deadline_set_limit(watch->deadline, world, now_ns + watch->run->tail_ns);
        return;
    }
    event = sched_push(&world->sched, now_ns + POLL_NS, NULL);
    event->fire = poll_system;
    event->context = watch;
}

void episode_watch_start(struct deadline *deadline, struct world *world)
{
    if (episode_watch_is_needed(world->spec)) {
        struct spec_episode_run *run = &deadline->spec.fleet.episodes.run;
        struct episode_watch *watch = arena_alloc(&world->arena, sizeof(*watch));
        ASSERT(world->spec == &deadline->spec);
        *watch = (struct episode_watch){deadline, world, run, .normal_ns = run->at_ns,
                                        .failing_ns = INT64_MAX};
        poll_system(watch, NULL);
    }
}
