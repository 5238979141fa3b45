/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks readiness during the startup phase, hides the phase's duration from the observer, and
 * rewinds the state of the hosts at its end. Nodes that call other groups through a client policy
 * boot after the phase, so no client state needs rewinding. */
#include "sim/host/program/startup.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/core/rewind.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/pod/pod.h"
#include "sim/host/pod/pod_watch.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/spec/outage.h"
#include "sim/spec/program.h"

#include <stdio.h>
#include <string.h>

#define SETUP_LIMIT_NS (600 * NS_PER_S)
#define LISTEN_NS      (120 * NS_PER_S)
#define REPORT_NS      NS_PER_S /* after a time limit, for the model to report its last output */
#define EPISODE_AGE_NS (3600 * NS_PER_S) /* far beyond any delay of the writeback */

struct startup {
    struct world *world;
    const struct sq_observer *observer; /* the run's observer */
    struct sq_observer relay;
    struct node_set awaited;
    struct node_set unready;
    struct node_set waiting; /* for the conditions of `after` */
    struct node_set were_ready;
    int64_t *started_ns; /* by node: its first boot */
    int64_t retry_ns;    /* that a restarting service may need once its dependency is ready */
    int64_t deadline_ns;
    int64_t usage_due_ns; /* the world's values, which are suspended during the phase */
    uint32_t fault_events;
    uint32_t install_polls;
    bool is_installing; /* at the latest poll */
    bool is_hopeless;
    bool is_settling; /* `system.settle` has begun */
    bool has_settled;
};

/* True for a client node that becomes ready only after the servers. */
static bool follows_servers(const struct node *node)
{
    return spec_program_of(node->group)->initial_copies > 0;
}

/* --------------------------------------------------------------------------------- start order */

static void extend(struct startup *startup, int64_t from_ns, int64_t limit_ns)
{
    startup->deadline_ns =
        max_i64(startup->deadline_ns, time_add(time_add(from_ns, limit_ns), REPORT_NS));
}

/* Each boot can release other nodes, which may come earlier in the order of the nodes. */
static void start_waiting(void *context, struct sched_event *)
{
    struct startup *startup = context;
    struct world *world = startup->world;
    for (bool has_booted = world->startup == startup; has_booted;) {
        has_booted = false;
        for (uint32_t i = 0; i < world->node_count; i++) {
            struct node *node = &world->nodes[i];
            if (node_set_has(&startup->waiting, i) &&
                lifecycle_may_start(node, &startup->unready)) {
                node_set_remove(&startup->waiting, i);
                startup->started_ns[i] = world_now(world);
                if (node_set_has(&startup->awaited, i)) {
                    extend(startup, world_now(world), startup_limit_ns(&node->env));
                }
                node_boot(node);
                has_booted = true;
            }
        }
    }
}

/* The waiting nodes boot in an event of their own, because the caller may be a running node. */
static void wake_waiting(struct startup *startup)
{
    struct world *world = startup->world;
    if (!node_set_is_empty(&startup->waiting)) {
        struct sched_event *event = sched_push(&world->sched, world_now(world), NULL);
        event->fire = start_waiting;
        event->context = startup;
    }
}

static void note_port(void *context, uint16_t)
{
    *(bool *)context = true;
}

static bool listens(struct node *node)
{
    bool is_found = false;
    const struct operator_ops *ops = operator_ops_of(node);
    if (node->state == NODE_UP && ops != NULL) {
        ops->list_ports(&node->env, note_port, &is_found);
    }
    return is_found;
}

static bool is_serving(struct world *world, const struct spec_group *group)
{
    bool is_found = !spec_runs_programs(group);
    for (uint32_t i = 0; i < group->count; i++) {
        is_found |= listens(&world->nodes[group->first + i]);
    }
    return is_found;
}

/* A fresh installation settles only briefly, and a server without a readiness condition may need
 * longer for its first boot. The key `reaches` shows which servers the requests need. */
static bool is_installing(struct world *world)
{
    const struct run_spec *spec = world->spec;
    const bool is_fresh = spec->outage != NULL && spec->outage->kind == OUTAGE_FRESH;
    bool is_found = false;
    for (uint32_t i = 0; i < spec->load_count && is_fresh; i++) {
        const struct spec_load *load = &spec->loads[i];
        for (uint32_t k = 0; k < spec->group_count && load->must_reach != NULL; k++) {
            is_found |= (load->must_reach[k] || k == load->client.target_group) &&
                        !is_serving(world, &spec->groups[k]);
        }
    }
    return is_found;
}

static void end_settling(void *context, struct sched_event *event);

static void settle_for(struct startup *startup, int64_t ns)
{
    const int64_t end_ns = time_add(world_now(startup->world), ns);
    struct sched_event *event = sched_push(&startup->world->sched, end_ns, NULL);
    event->fire = end_settling;
    event->context = startup;
    startup->is_settling = true;
    extend(startup, end_ns, startup->retry_ns);
}

static void end_settling(void *context, struct sched_event *)
{
    struct startup *startup = context;
    struct world *world = startup->world;
    const bool was_installing = startup->is_installing;
    startup->is_installing =
        startup->install_polls++ < LISTEN_NS / NS_PER_S && is_installing(world);
    if (startup->is_installing || was_installing) {
        settle_for(startup, startup->is_installing ? NS_PER_S : spec_settle_ns(world->spec));
    } else {
        startup->has_settled = true;
    }
}

/* An exit during that time does not prolong it, but the node must become ready again. */
static void settle_if_ready(struct startup *startup)
{
    struct world *world = startup->world;
    if (startup->has_settled || startup->is_settling || !node_set_is_empty(&startup->unready)) {
        return;
    }
    settle_for(startup, spec_settle_ns(world->spec));
}

static void set_ready(struct startup *startup, sq_node node)
{
    struct world *world = startup->world;
    node_set_remove(&startup->unready, node);
    if (!node_set_has(&startup->were_ready, node)) {
        node_set_add(&startup->were_ready, node);
        extend(startup, world_now(world), startup->retry_ns);
        pod_watch_on_progress(world);
    }
    wake_waiting(startup);
    settle_if_ready(startup);
}

void startup_boot_late(struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (lifecycle_starts_late(node) && node->env.incarnation == 0 &&
            node->group->client_count == 0) {
            node_set_add(&world->startup->waiting, i);
        }
    }
    wake_waiting(world->startup);
}

bool startup_is_tracking(const struct node *node)
{
    const struct startup *startup = node->world->startup;
    return startup != NULL && node_set_has(&startup->awaited, node->index);
}

void startup_wake(struct world *world)
{
    if (world->startup != NULL) {
        wake_waiting(world->startup);
    }
}

void startup_release(struct node *node)
{
    if (startup_is_tracking(node)) {
        node_set_remove(&node->world->startup->awaited, node->index);
        set_ready(node->world->startup, node->index);
    }
}

/* A pod without a probe is ready before it listens, which is too early for those that await it. */
static bool may_open_port(struct node *main)
{
    if (lifecycle_waiter(&main->env, SPEC_AFTER_READY) == NULL ||
        !spec_runs_programs(main->group) ||
        spec_program_of(main->group)->readiness_probe.count > 0 ||
        world_now(main->world) - main->world->startup->started_ns[main->index] >= LISTEN_NS) {
        return false;
    }
    return endpoints_is_selected(main) && !listens(main);
}

void startup_on_pod(struct node *main)
{
    if (!startup_is_tracking(main)) {
        return;
    }
    const bool is_due = !lifecycle_must_complete(&main->env) ||
                        lifecycle_waiter(&main->env, SPEC_AFTER_READY) != NULL;
    if (pod_is_ready(main) && is_due && !may_open_port(main)) {
        set_ready(main->world->startup, main->index);
    } else {
        node_set_add(&main->world->startup->unready, main->index);
    }
}

void startup_prolong(struct world *world, int64_t ns)
{
    extend(world->startup, world_now(world), ns);
}

/* ------------------------------------------------------------------------------- for the model */

bool startup_awaits(struct sq_env *env)
{
    const struct startup *startup = node_of(env)->world->startup;
    return startup != NULL && node_set_has(&startup->unready, env->self);
}

int64_t startup_limit_ns(struct sq_env *env)
{
    return startup_is_setup(env)      ? SETUP_LIMIT_NS
           : first_boot_is_trial(env) ? FIRST_BOOT_LIMIT_NS
                                      : lifecycle_ready_timeout_ns(env);
}

void startup_await(struct sq_env *env)
{
    struct startup *startup = node_of(env)->world->startup;
    ASSERT(startup_awaits(env));
    extend(startup, startup->started_ns[env->self], startup_limit_ns(env));
}

/* A service that has exited may have lacked any other service, so it has as long as they do. */
bool startup_is_late(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct startup *startup = node->world->startup;
    const int64_t end_ns = lifecycle_last_failure(node) != NULL || startup->is_settling
                               ? startup->deadline_ns - REPORT_NS
                               : time_add(startup->started_ns[env->self], startup_limit_ns(env));
    return world_now(node->world) >= end_ns;
}

static void post_wait(const struct world *world, const char *text)
{
    if (world->on_startup_wait != NULL) {
        struct node *node = node_step_aside();
        world->on_startup_wait(text);
        node_step_back(node);
    }
}

void startup_show_progress(struct sq_env *env, const char *text)
{
    const struct world *world = node_of(env)->world;
    post_wait(world, text[0] == '\0' && world->startup != NULL ? world->startup_wait : text);
}

/* Only the first running node that is not ready counts, so that the text changes rarely. */
void startup_note_wait(struct sq_env *env, const char *what)
{
    struct world *world = node_of(env)->world;
    char text[sizeof(world->startup_wait)];
    for (uint32_t i = 0; i < env->self; i++) {
        if (node_set_has(&world->startup->unready, i) && world->nodes[i].state != NODE_DOWN &&
            !follows_servers(&world->nodes[i])) {
            return;
        }
    }
    (void)snprintf(text, sizeof(text), "%.50s waits for %.95s", env->name, what);
    if (strcmp(text, world->startup_wait) != 0) {
        memcpy(world->startup_wait, text, sizeof(text));
        post_wait(world, text);
    }
}

bool startup_admits_clients(struct sq_env *env, int64_t limit_ns)
{
    const struct world *world = node_of(env)->world;
    const struct node_set *unready = &world->startup->unready;
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (node_set_has(unready, i) && !follows_servers(node) &&
            (node->env.incarnation > 0 || lifecycle_may_start(node, unready))) {
            return false;
        }
    }
    extend(world->startup, world_now(world), limit_ns);
    return true;
}

void startup_ready(struct sq_env *env)
{
    ASSERT(startup_awaits(env));
    set_ready(node_of(env)->world->startup, env->self);
}

/* Every failure of the phase passes through here, whatever the node's kind of readiness. */
void startup_fail(struct sq_env *env, const char *text, struct signature signature)
{
    struct world *world = node_of(env)->world;
    if (!world->stop_asked && !program_has_fatal_refusal(env)) {
        program_violate(env, text, signature);
    }
    world->stop_asked = true;
}

bool startup_is_setup(struct sq_env *env)
{
    const struct spec_group *group = node_of(env)->world->setup_group;
    return group != NULL && spec_program_of(group)->setup.count > 0;
}

const struct startup_image *startup_image_of(struct sq_env *env)
{
    const struct node *node = node_of(env);
    return spec_program_of(node->group)->setup.count > 0
               ? node->world->images[spec_part_of(node->group, node->index)->first]
               : NULL;
}

/* ------------------------------------------------------------------------------- the observer */

static void relay_seen(void *context, const struct sq_seen *seen)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    struct sq_seen copy = *seen;
    copy.time = 0;
    if (observer->on_seen != NULL) {
        observer->on_seen(observer->context, &copy);
    }
}

static void relay_life(void *context, const struct sq_life_event *life)
{
    struct startup *startup = context;
    const struct sq_observer *observer = startup->observer;
    struct sq_life_event copy = *life;
    if ((life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_EXIT) &&
        node_set_has(&startup->awaited, life->node) &&
        !pod_has(&startup->world->nodes[life->node])) {
        node_set_add(&startup->unready, life->node);
        const struct node *node = &startup->world->nodes[life->node];
        startup->is_hopeless |= !node->group->host.restart.is_on;
        /* The crash of a service has been reported, and its restart policy has no further try. */
        startup->world->stop_asked |= life->what == SQ_LIFE_CRASH && lifecycle_is_service(node);
    }
    copy.time = 0;
    if (observer->on_life != NULL) {
        observer->on_life(observer->context, &copy);
    }
}

static void relay_always(void *context, sq_node node, sq_time, uint64_t event, const char *name,
                         const char *text)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    if (observer->on_always != NULL) {
        observer->on_always(observer->context, node, 0, event, name, text);
    }
}

static void relay_sometimes(void *context, sq_node node, sq_time, const char *name)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    if (observer->on_sometimes != NULL) {
        observer->on_sometimes(observer->context, node, 0, name);
    }
}

static void relay_held(void *context, sq_node node, sq_time, const char *name)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    if (observer->on_held != NULL) {
        observer->on_held(observer->context, node, 0, name);
    }
}

static void relay_role(void *context, sq_node node, sq_time, enum sq_role role)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    if (observer->on_role != NULL) {
        observer->on_role(observer->context, node, 0, role);
    }
}

static void relay_declared(void *context, const char *name)
{
    const struct sq_observer *observer = ((const struct startup *)context)->observer;
    if (observer->on_declared != NULL) {
        observer->on_declared(observer->context, name);
    }
}

/* The observer may drop callbacks after the run has begun, so each relay tests its own. */
static struct sq_observer relay_for(struct startup *startup)
{
    const struct sq_observer *observer = startup->observer;
    return (struct sq_observer){
        .context = startup,
        .on_seen = relay_seen,
        .on_life = relay_life,
        .on_always = relay_always,
        .on_sometimes = relay_sometimes,
        .wants_updates = observer->wants_updates,
        .on_held = relay_held,
        .on_role = relay_role,
        .on_declared = relay_declared,
    };
}

/* -------------------------------------------------------------------------------- rewinding */

/* Unsynced changes count as made at time 0, which only postpones their writeback. After
 * `system.settle`, those that are old enough are written back and committed first. An episode
 * stands for a failure long after the first boot, so all are old enough there. */
static void rewind_disk(const struct world *world, struct disk *disk, int64_t ns)
{
    const bool is_episode = world->spec->fleet.episodes.run.at_ns > 0;
    if (world->startup->is_settling || is_episode) {
        const int64_t aged_ns = ns + (is_episode ? EPISODE_AGE_NS : 0);
        disk->inodes.journal.committed_ns = aged_ns;
        disk_write_back(disk, aged_ns);
    }
    rewind_instant(&disk->free_at_ns, ns);
    disk_journal_rewind(disk, ns);
}

static void rewind_node(struct node *node, int64_t ns)
{
    node->clock.is_true = false;
    node->clock.offset_ns += ns;
    rewind_instant(&node->clock.base_true_ns, ns);
    rewind_instant(&node->clock.slew_until_ns, ns);
    rewind_instant(&node->kernel.timer_ns, ns);
    rewind_instant(&node->supervisor.started_ns, ns);
    rewind_instant(&node->supervisor.window_ns, ns);
    rewind_disk(node->world, node->disk, ns);
}

static void rewind_world(struct world *world)
{
    const int64_t ns = world_now(world);
    sched_rewind(&world->sched, tcp_rewind_event);
    net_rewind(world->net, ns);
    for (uint32_t i = 0; i < world->node_count; i++) {
        rewind_node(&world->nodes[i], ns);
    }
    for (uint32_t i = 0; fs_shared_disk(world, i) != NULL; i++) {
        rewind_disk(world, fs_shared_disk(world, i), ns);
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        struct cpu *cpu = &world->hosts[i].cpu;
        rewind_instant(&cpu->carried_ns, ns);
        for (struct cpu_job *job = cpu->running.first; job != NULL; job = job->next) {
            rewind_instant(&job->since_ns, ns);
        }
    }
    world->startup_ns = ns;
}

/* ------------------------------------------------------------------------------ for the engine */

void startup_find_images(struct world *world)
{
    bool has_programs = false;
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        has_programs = has_programs || spec_runs_programs(at.part);
    }
    const uint32_t count = has_programs ? world->node_count : 0;
    world->images = arena_alloc_array(&world->arena, count, sizeof(void *));
    for (uint32_t i = 0; world->setup_group == NULL && i < count; i++) {
        const struct node *node = &world->nodes[i];
        if ((i == spec_part_of(node->group, i)->first &&
             spec_program_of(node->group)->setup.count > 0) ||
            first_boot_is_wanted(node)) {
            ASSERT(world->find_image != NULL);
            world->images[i] = world->find_image(world, i);
        }
    }
    if (world->setup_group != NULL && world->find_image != NULL) { /* a trial's second boot */
        world->images[world->setup_group->first] =
            world->find_image(world, world->setup_group->first);
    }
}

static bool is_awaited(const struct node *node)
{
    const struct spec_group *setup = node->world->setup_group;
    return setup != NULL ? node->index == setup->first : lifecycle_is_awaited(node);
}

static bool boots_early(const struct node *node)
{
    return is_awaited(node) || (node->world->setup_group == NULL &&
                                node->group->client_count == 0 && node_is_member(node) &&
                                spec_runs_programs(node->group) && !lifecycle_starts_late(node));
}

static void add_node(struct startup *startup, struct node *node)
{
    const struct spec_restart *restart = &node->group->host.restart;
    if (boots_early(node)) {
        node_set_add(&startup->waiting, node->index);
    }
    if (is_awaited(node)) {
        node_set_add(&startup->awaited, node->index);
    }
    if (is_awaited(node) && lifecycle_is_service(node) && restart->is_on) {
        startup->retry_ns = max_i64(startup->retry_ns,
                                    time_add(restart->delay_max_ns, startup_limit_ns(&node->env)));
    }
    /* Files and certificates that setup creates must not be dated in a run's future. */
    node->clock.offset_ns -= node->world->setup_group != NULL ? SETUP_LIMIT_NS : 0;
}

bool startup_begin(struct world *world)
{
    const struct run_spec *spec = world->spec;
    bool has_awaited = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        has_awaited = has_awaited || is_awaited(&world->nodes[at.part->first]);
    }
    const bool settles = world->setup_group == NULL && spec_settle_ns(spec) > 0;
    if (!has_awaited && world->lifecycle == NULL && !settles) {
        return false;
    }
    struct startup *startup = arena_alloc(&world->arena, sizeof(*startup));
    *startup = (struct startup){.world = world,
                                .observer = world->observer,
                                .usage_due_ns = world->usage_due_ns,
                                .fault_events = world->awaited,
                                .has_settled = !settles};
    startup->relay = relay_for(startup);
    world->startup = startup;
    world->observer = &startup->relay;
    world->usage_due_ns = INT64_MAX;
    world->awaited = 0;
    world->trace.is_starting = true;
    startup->started_ns = arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t));
    for (uint32_t i = 0; i < world->node_count; i++) {
        add_node(startup, &world->nodes[i]);
    }
    startup->unready = startup->awaited;
    start_waiting(startup, NULL);
    pod_watch_begin(world);
    settle_if_ready(startup);
    return true;
}

int64_t startup_deadline_ns(const struct world *world)
{
    return world->startup->deadline_ns;
}

bool startup_is_ready(const struct world *world)
{
    return node_set_is_empty(&world->startup->unready) && world->startup->has_settled;
}

bool startup_is_over(const struct world *world)
{
    return world->startup->is_hopeless || startup_is_ready(world);
}

/* The better a node explains a phase that has failed, the higher is its rank. */
static int rank_as_cause(const struct node *node)
{
    return node->env.incarnation == 0             ? 1
           : lifecycle_last_failure(node) != NULL ? 3
           : node->state == NODE_DOWN             ? 4
           : follows_servers(node)                ? 0
                                                  : 2;
}

/* A node that is running reports its own timeout, so this names one that is down or restarting. */
static void report_unready(struct world *world, const struct node_set *unready)
{
    struct node *cause = NULL;
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (node_set_has(unready, i) &&
            (cause == NULL || rank_as_cause(&world->nodes[i]) > rank_as_cause(cause))) {
            cause = &world->nodes[i];
        }
    }
    ASSERT(cause != NULL);
    const struct lifecycle_failure *failure = lifecycle_last_failure(cause);
    if (failure != NULL) {
        startup_fail(&cause->env,
                     arena_printf(&world->arena,
                                  "after %u starts, the node was still not ready: %s",
                                  cause->env.incarnation, failure->text),
                     failure->signature);
        return;
    }
    startup_fail(&cause->env,
                 arena_printf(&world->arena, "%s " PHRASE_ENDED_EARLY, cause->env.name),
                 signature_of_program(&(struct signature_program){.phrase = PHRASE_ENDED_EARLY}));
}

static void tell_ready(struct world *world)
{
    char duration[32];
    char line[96];
    (void)snprintf(line, sizeof(line), "all nodes are ready after %s; the scenario starts",
                   units_format_instant(world->startup_ns, duration, sizeof(duration)));
    for (uint32_t i = 0; world->trace.sinks != NULL && i < world->node_count; i++) {
        if (is_awaited(&world->nodes[i])) {
            trace_about(&world->trace, line);
            trace_tell(&world->trace, &(struct trace_record){0, TRACE_LOG, i, TRACE_SAID, 0});
            return;
        }
    }
}

int64_t startup_duration_ns(const struct world *world)
{
    return max_i64(world->startup_ns - spec_settle_ns(world->spec), 0);
}

bool startup_end(struct world *world)
{
    const struct startup *startup = world->startup;
    const bool is_ready = startup_is_ready(world);
    const bool is_pod_reported = !is_ready && world->end == WORLD_RUNNING && !world->stop_asked &&
                                 pod_watch_report_startup(world);
    pod_watch_end(world);
    post_wait(world, "");
    rewind_world(world);
    world->startup = NULL;
    world->observer = startup->observer;
    world->usage_due_ns = startup->usage_due_ns;
    world->awaited = startup->fault_events;
    world->trace.is_starting = false;
    if (is_ready) {
        tell_ready(world);
    } else if (world->end == WORLD_RUNNING && is_pod_reported) {
        world->stop_asked = true;
    } else if (world->end == WORLD_RUNNING) {
        report_unready(world, &startup->unready);
    }
    return is_ready;
}
