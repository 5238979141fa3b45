/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/final_restart.h"
#include "sim/fault/permanent.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/operator.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/fault/membership.h"
#include "sim/host/disk/disk_image.h"
#include "sim/host/pod/pod.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/operator_check.h"
#include "sim/host/program/operator_compare.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/program_options.h"
#include "sim/host/program/services.h"
#include "sim/host/program/short_io.h"
#include "sim/host/program/watchdog.h"
#include "sim/host/program/watchdog_pings.h"
#include "sim/spec/outage.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

struct operator_node {
    const struct operator_ops *ops; /* NULL: it is of another model, or has never booted */
    uint32_t stopping_life;         /* the life that got the stop signal; 0: none */
    const struct spec_fault *stopping_fault;
    bool is_upgraded;
    bool is_swapped;                             /* its options are those of an upgraded node */
    const struct spec_program *boot_options;     /* node->program at its latest boot */
    const struct spec_program *previous_options; /* the same, one boot earlier */
    struct operator_stalls stalls;
    struct short_io short_io;
    struct watchdog watchdog;
    struct watchdog_pings watchdog_pings;
    struct program_memory memory;
    struct ready_watch watch;
};

struct harmless_refusal {
    struct harmless_refusal *next;
    const struct spec_group *group;
    bool is_swapped;
    const char *what;
};

struct operator_state {
    struct operator_node *nodes;
    struct operator_job *jobs;       /* jobs of faults, the latest first */
    struct comparison **comparisons; /* by group; NULL before the closing, or for no `compare` */
    struct command_checks *checks;   /* NULL before time 0, or for no such check */
    uint32_t stop_count;             /* stop signals sent */
    struct harmless_refusal *harmless;
};

static struct operator_node *state_of(struct node *node)
{
    struct world *world = node->world;
    if (world->operator_state == NULL) {
        struct operator_state *state = arena_alloc(&world->arena, sizeof(*state));
        state->nodes = arena_alloc_array(&world->arena, world->node_count, sizeof(*state->nodes));
        state->comparisons =
            arena_alloc_array(&world->arena, world->spec->group_count, sizeof(struct comparison *));
        world->operator_state = state;
    }
    return &world->operator_state->nodes[node->index];
}

static void swap_options(struct node *node)
{
    const struct spec_program *before = node->program;
    struct spec_program *after = arena_memdup(&node->world->arena, before, sizeof(*after));
    if (node->group->program->upgrade.count > 0) {
        after->command = before->upgrade;
        after->upgrade = before->command;
    }
    if (node->group->program->upgrade_image[0] != '\0') {
        after->image = before->upgrade_image;
        after->upgrade_image = before->image;
    }
    node->program = after;
}

bool operator_is_upgraded(struct sq_env *env)
{
    return state_of(node_of(env))->is_swapped;
}

struct operator_stalls *operator_attach(struct sq_env *env, const struct operator_ops *ops)
{
    struct node *node = node_of(env);
    struct operator_node *own = state_of(node);
    own->ops = ops;
    own->previous_options = own->boot_options;
    own->boot_options = node->program;
    /* A wiped disk may get the cached files of the first image. */
    if (spec_program_of(node->group)->upgrade_image[0] != '\0' &&
        (own->is_swapped != own->is_upgraded || (own->is_upgraded && disk_image_is_blank(env)))) {
        disk_discard_layer(node->disk);
    }
    if (own->is_swapped != own->is_upgraded) {
        swap_options(node);
        own->is_swapped = own->is_upgraded;
        own->watch.is_new_version = true;
    }
    if (node->world->operator_state->checks != NULL && env->incarnation > 1) {
        command_checks_after_restart(node->world->operator_state->checks, node);
    }
    return &own->stalls;
}

void operator_refresh(struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        const struct operator_node *own = state_of(node);
        if (own->ops == NULL) {
            continue;
        }
        node->program = program_options_current(&node->env);
        if (own->is_swapped) {
            swap_options(node);
        }
        if (node->state != NODE_DOWN) {
            own->ops->refresh(&node->env);
        }
    }
}

const struct spec_program *operator_previous_options(struct sq_env *env)
{
    return state_of(node_of(env))->previous_options;
}

bool operator_has_new_version(struct sq_env *env)
{
    return state_of(node_of(env))->watch.is_new_version;
}

bool operator_is_joining(struct sq_env *env)
{
    return node_of(env)->membership == NODE_JOINING;
}

bool operator_is_leaving(struct sq_env *env)
{
    return node_of(env)->membership == NODE_LEAVING;
}

void operator_await_ready(struct sq_env *env)
{
    struct node *node = node_of(env);
    if (node->world->startup == NULL) {
        ready_watch_begin(&state_of(node)->watch, node, state_of(node)->ops);
    }
}

bool operator_tests_recreation(struct sq_env *env)
{
    if (final_restart_is_active(node_of(env))) {
        return true; /* it only tests the data too, so any status but a crash will do */
    }
    const struct spec_outage *outage = node_of(env)->world->spec->outage;
    return outage != NULL && outage->kind == OUTAGE_RECREATE &&
           fault_injections(node_of(env)->world->faults) > 0 && !first_boot_is_trial(env);
}

bool operator_awaits_ready(struct node *node)
{
    return pod_has(node) ? pod_awaits_ready(node) : ready_watch_is_active(&state_of(node)->watch);
}

bool operator_is_late(struct node *node)
{
    return state_of(node)->watch.is_late;
}

bool operator_set_upgraded(struct node *node, bool is_upgraded)
{
    struct operator_node *own = state_of(node);
    const bool is_new = own->is_upgraded != is_upgraded;
    own->is_upgraded = is_upgraded;
    return is_new;
}

struct operator_stalls *operator_stalls(struct node *node)
{
    return &state_of(node)->stalls;
}

bool operator_is_harmless(struct sq_env *env, const char *refusal)
{
    struct node *node = node_of(env);
    const bool is_swapped = state_of(node)->is_swapped;
    const struct harmless_refusal *at = node->world->operator_state->harmless;
    while (at != NULL && (at->group != node->group || at->is_swapped != is_swapped ||
                          strcmp(at->what, refusal) != 0)) {
        at = at->next;
    }
    return at != NULL;
}

void operator_note_harmless(struct sq_env *env, const char *refusal)
{
    struct node *node = node_of(env);
    struct world *world = node->world;
    if (!operator_is_harmless(env, refusal)) {
        const struct harmless_refusal note = {world->operator_state->harmless, node->group,
                                              state_of(node)->is_swapped,
                                              arena_strdup(&world->arena, refusal)};
        world->operator_state->harmless = arena_memdup(&world->arena, &note, sizeof(note));
    }
}

struct watchdog *operator_watchdog(struct node *node)
{
    return &state_of(node)->watchdog;
}

struct watchdog_pings *operator_watchdog_pings(struct node *node)
{
    return &state_of(node)->watchdog_pings;
}

struct short_io *operator_short_io(struct node *node)
{
    return &state_of(node)->short_io;
}

struct short_io *operator_short_io_of(struct sq_env *env)
{
    return operator_short_io(node_of(env));
}

/* -------------------------------------------------------------------------------------- memory */

struct program_memory *operator_memory(struct node *node)
{
    return &state_of(node)->memory;
}

struct program_memory *operator_memory_of(struct sq_env *env)
{
    return operator_memory(node_of(env));
}

uint64_t operator_memory_peak(const struct world *world, sq_node node)
{
    return world->operator_state != NULL ? world->operator_state->nodes[node].memory.peak_bytes : 0;
}

static bool runs_server(struct node *node)
{
    return node->state != NODE_DOWN && state_of(node)->memory.committed_bytes > 0;
}

void operator_limit_memory(struct node *node)
{
    if (runs_server(node)) {
        node_post(node, (struct item){.kind = ITEM_POST, .run = state_of(node)->ops->limit_memory});
    }
}

bool operator_oom_kill(struct node *node)
{
    const bool has_victim = runs_server(node);
    if (has_victim) {
        node_post(node, (struct item){.kind = ITEM_POST, .run = state_of(node)->ops->oom_kill});
    }
    return has_victim;
}

/* ------------------------------------------------------------------------------------ commands */

struct operator_job *operator_issue(const struct operator_job *wanted)
{
    struct node *node = wanted->node;
    const struct operator_node *own = state_of(node);
    struct operator_state *state = node->world->operator_state;
    struct operator_job *job = arena_memdup(&node->world->arena, wanted, sizeof(*job));
    ASSERT(node->state == NODE_UP && own->ops != NULL);
    job->life = node->life;
    job->start_ns = world_now(node->world);
    if (job->fault != NULL) {
        job->next = state->jobs;
        state->jobs = job;
    }
    node_post(node, (struct item){.kind = ITEM_POST, .run = own->ops->run, .argument = job});
    return job;
}

struct operator_job *operator_run(struct node *node, const char *command, const char *fault)
{
    return operator_issue(&(struct operator_job){.node = node, .command = command, .fault = fault});
}

void operator_update_session(struct node *node, struct session *session)
{
    const struct operator_ops *ops = state_of(node)->ops;
    ASSERT(node->state != NODE_DOWN && ops != NULL);
    node_post(node,
              (struct item){.kind = ITEM_POST, .run = ops->update_session, .argument = session});
}

enum session_need operator_session_need(struct node *node, const struct session *session)
{
    return state_of(node)->ops->session_need(&node->env, session);
}

bool operator_job_is_running(const struct operator_job *job)
{
    return !job->is_done && job->life == job->node->life;
}

static void note_failure(const struct operator_job *job, const char *failure)
{
    struct world *world = job->node->world;
    notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, job->node->index, job->fault,
              arena_printf(&world->arena, "the command `%s` %s", job->command, failure));
}

void operator_job_done(struct operator_job *job, const char *failure, const char *output,
                       size_t size)
{
    struct arena *arena = &job->node->world->arena;
    ASSERT(!job->is_done);
    job->is_done = true;
    job->end_ns = world_now(job->node->world);
    job->failure = failure != NULL ? arena_strdup(arena, failure) : NULL;
    if (job->fault == NULL) {
        char *copy = arena_alloc(arena, size + 1);
        job->output = size > 0 ? memcpy(copy, output, size) : copy;
        job->size = size;
    } else if (failure != NULL) {
        note_failure(job, failure);
    }
    if (job->check != NULL) {
        command_check_job_done(job->check, job);
    }
}

static bool has_running_job(const struct operator_state *state)
{
    const struct operator_job *job = state->jobs;
    while (job != NULL && !operator_job_is_running(job)) {
        job = job->next;
    }
    return job != NULL;
}

bool operator_has_failed_command(const struct world *world, const char *pattern)
{
    const struct operator_job *job = world->operator_state->jobs;
    while (job != NULL && !text_glob(pattern, job->fault)) {
        job = job->next;
    }
    return job != NULL && (!job->is_done || job->failure != NULL);
}

bool operator_is_busy(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (operator_is_stopping(&world->nodes[i]) || operator_awaits_ready(&world->nodes[i])) {
            return true;
        }
    }
    return has_running_job(world->operator_state) || membership_is_changing(world->faults) ||
           (world->is_auditing && lifecycle_awaits_workload(world));
}

/* -------------------------------------------------------------------------------------- checks */

void operator_start(struct world *world)
{
    struct command_checks *checks = command_checks_new(world);
    if (checks != NULL) {
        state_of(&world->nodes[0]); /* no program may have attached yet */
        world->operator_state->checks = checks;
    }
}

void operator_after_fault(struct world *world, const struct spec_fault *fault)
{
    if (world->operator_state != NULL && world->operator_state->checks != NULL) {
        command_checks_after_fault(world->operator_state->checks, fault->name);
    }
}

bool operator_runs_checks(const struct world *world)
{
    return world->operator_state->checks != NULL;
}

bool operator_is_checking(const struct node *node)
{
    const struct command_checks *checks = node->world->operator_state->checks;
    return checks != NULL && command_checks_run_on(checks, node);
}

bool operator_has_checks(const struct node *node)
{
    const struct command_checks *checks = node->world->operator_state->checks;
    return checks != NULL && command_checks_select(checks, node);
}

/* --------------------------------------------------------------------------------------- stops */

static void kill_now(struct node *node)
{
    node_crash(node, SQ_LIFE_CRASH);
    fault_start_again(node->world->faults, node);
}

static void end_grace_period(void *context, struct sched_event *event)
{
    struct node *node = context;
    if (node->life == event->words[0]) {
        node->env.trace->log(&node->env, "the grace period has ended: sending SIGKILL");
        world_probe(node->world, node->index, "process.stop-timed-out");
        kill_now(node);
    }
}

static void begin_grace_period(struct node *node, const struct spec_fault *fault)
{
    const int64_t grace_ns = fault->grace_ns == SPEC_GRACE_OF_NODE
                                 ? spec_program_of(node->group)->stop_grace_ns
                                 : fault->grace_ns;
    struct sched_event *event =
        sched_push(&node->world->sched, time_add(world_now(node->world), grace_ns), NULL);
    event->fire = end_grace_period;
    event->context = node;
    event->kind = TRACE_LIFE;
    event->words[0] = node->life;
}

bool operator_replaces_container(const struct node *node, const struct spec_fault *fault)
{
    const bool changes_version =
        fault->action == SPEC_ACTION_UPGRADE || fault->action == SPEC_ACTION_DOWNGRADE;
    return fault->is_recreated != 0 ||
           (changes_version && spec_program_of(node->group)->upgrade_image[0] != '\0');
}

/* Compose runs the hooks for `stop`, but not when `up` replaces a container. The stop that ends
 * a cached first boot has no fault. */
static bool has_stop_hooks(const struct node *node, const struct spec_fault *fault)
{
    return spec_program_of(node->group)->pre_stop.count > 0 && fault != NULL && !pod_has(node) &&
           !operator_replaces_container(node, fault);
}

bool operator_has_stop_hooks(struct sq_env *env)
{
    return has_stop_hooks(node_of(env), state_of(node_of(env))->stopping_fault);
}

void operator_on_hooks_done(struct sq_env *env)
{
    begin_grace_period(node_of(env), state_of(node_of(env))->stopping_fault);
}

void operator_stop(struct node *node, const struct spec_fault *fault)
{
    struct operator_node *own = state_of(node);
    if (node->state != NODE_UP || own->ops == NULL) {
        kill_now(node);
        return;
    }
    if (pod_has(node)) {
        pod_stop_container(node,
                           fault->grace_ns == SPEC_GRACE_OF_NODE ? POD_OWN_GRACE : fault->grace_ns,
                           own->is_swapped != own->is_upgraded);
    } else if (!has_stop_hooks(node, fault) || node->is_paused ||
               own->stopping_life == node->life) {
        begin_grace_period(node, fault);
    }
    if (own->stopping_life != node->life) {
        own->stopping_life = node->life;
        own->stopping_fault = fault;
        node->world->operator_state->stop_count++;
        if (!pod_has(node)) {
            node_post(node, (struct item){.kind = ITEM_POST, .run = own->ops->stop});
        }
    }
}

bool operator_is_stopping(struct node *node)
{
    return node->state == NODE_UP && node->world->operator_state != NULL &&
           state_of(node)->stopping_life == node->life;
}

bool operator_has_disk_error(struct sq_env *env)
{
    return node_of(env)->has_disk_error;
}

void operator_on_orderly_exit(struct sq_env *env)
{
    if (!operator_has_disk_error(env)) {
        env->trace->sometimes(env, "process.stopped");
    }
}

void operator_expected_exit(struct sq_env *env)
{
    struct node *node = node_of(env);
    services_on_exit(node);
    node->is_doomed = true;
    task_block(node->running);
    UNREACHABLE();
}

/* ------------------------------------------------------------------------- the end of the run */

/* The workloads have ended the run before its time limit, and the program may have waited for them
 * to hang up. A new version is not awaited, because no workload is left to test it. */
static bool is_stop_awaited(struct node *node)
{
    const struct operator_node *own = state_of(node);
    return node->world->limit_ns < node->world->spec->limit_ns && operator_is_stopping(node) &&
           own->is_swapped == own->is_upgraded;
}

bool operator_has_compared(const struct world *world)
{
    const struct operator_state *state = world->operator_state;
    for (uint32_t i = 0; i < world->spec->group_count; i++) {
        if (state->comparisons[i] != NULL && !comparison_is_over(state->comparisons[i])) {
            return false;
        }
    }
    return true;
}

static void begin_comparisons(struct world *world, const struct node_set *lost)
{
    for (uint32_t i = 0; i < world->spec->group_count; i++) {
        const struct spec_group *group = &world->spec->groups[i];
        if (spec_program_of(group)->compare[0] != '\0') {
            world->operator_state->comparisons[i] = comparison_new(world, group, lost);
        }
    }
}

bool operator_begin_comparing_survivors(struct world *world)
{
    if (world->operator_state == NULL || !fault_has_kept_losses(world->faults)) {
        return false;
    }
    const struct node_set lost = fault_lost_nodes(world->faults);
    begin_comparisons(world, &lost);
    if (operator_has_compared(world)) {
        return false;
    }
    world->closing_ns = INT64_MAX; /* the commands have their own limits */
    return true;
}

bool operator_has_closed(const struct world *world)
{
    const struct operator_state *state = world->operator_state;
    if (!operator_has_compared(world)) {
        return false;
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (ready_watch_prolongs_run(&state->nodes[i].watch) || is_stop_awaited(&world->nodes[i])) {
            return false;
        }
    }
    return !has_running_job(state) && !membership_is_changing(world->faults) &&
           !lifecycle_awaits_workload(world) &&
           (state->checks == NULL || command_checks_are_over(state->checks));
}

bool operator_begin_closing(struct world *world)
{
    struct operator_state *state = world->operator_state;
    const struct run_spec *spec = world->spec;
    if (state == NULL || world->closing_ns != 0) {
        return false;
    }
    const int64_t start_ns = max_i64(world_now(world), world->limit_ns);
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        for (uint32_t part = 0; part < spec_part_count(group); part++) {
            longest_ns =
                max_i64(longest_ns, spec_program_of(spec_part(group, part))->command_timeout_ns);
        }
    }
    begin_comparisons(world, NULL);
    if (state->checks != NULL) {
        command_checks_at_end(state->checks, start_ns);
    }
    if (operator_has_closed(world)) {
        return false;
    }
    int64_t ready_ns = start_ns;
    for (uint32_t i = 0; i < world->node_count; i++) {
        ready_ns = max_i64(ready_ns, ready_watch_latest_ns(&state->nodes[i].watch, start_ns));
        if (is_stop_awaited(&world->nodes[i])) {
            ready_ns = max_i64(ready_ns, time_add(start_ns, VERDICT_PATIENCE_NS));
        }
    }
    /* The last round of a comparison starts within one timeout, and ends within another. A check
     * may wait for a command in the same way. */
    world->closing_ns = time_add(ready_ns, time_add(time_add(longest_ns, longest_ns), NS_PER_S));
    return true;
}

/* A program that is still stopping has not restarted, and has not run its upgrade. The end of the
 * run may cut off a repeated fault, provided that an earlier stop has finished. */
static void note_unfinished_stops(struct world *world)
{
    uint32_t finished = world->operator_state->stop_count;
    for (uint32_t i = 0; i < world->node_count; i++) {
        finished -= operator_is_stopping(&world->nodes[i]) ? 1 : 0;
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct spec_fault *fault = state_of(&world->nodes[i])->stopping_fault;
        if (operator_is_stopping(&world->nodes[i]) && (fault_is_once(fault) || finished == 0)) {
            notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, i, fault->name,
                      "the program was still stopping when the run ended (see the option "
                      "'stopSignal', and the fault's 'gracePeriod')");
        }
    }
}

struct port_search {
    uint16_t port;
    bool is_found;
};

static void compare_port(void *context, uint16_t port)
{
    struct port_search *search = context;
    search->is_found |= port == search->port;
}

bool operator_listens_on(struct node *node, uint16_t port)
{
    const struct operator_ops *ops = operator_ops_of(node);
    struct port_search search = {.port = port};
    if (node->state == NODE_UP && ops != NULL) {
        ops->list_ports(&node->env, compare_port, &search);
    }
    return search.is_found;
}

const struct operator_ops *operator_ops_of(const struct node *node)
{
    const struct operator_state *state = node->world->operator_state;
    return state != NULL ? state->nodes[node->index].ops : NULL;
}

void operator_finish(struct world *world)
{
    struct operator_state *state = world->operator_state;
    if (state == NULL) {
        return;
    }
    for (const struct operator_job *job = state->jobs; job != NULL; job = job->next) {
        if (!job->is_done) {
            note_failure(job, operator_job_is_running(job)
                                  ? "did not finish before the end of the run"
                                  : "did not finish, because its node went down");
        }
    }
    state->jobs = NULL;
    for (uint32_t i = 0; i < world->node_count; i++) {
        watchdog_finish(&world->nodes[i]);
    }
    arp_finish(world);
    if (world->end == WORLD_TIME_LIMIT) {
        note_unfinished_stops(world);
        membership_finish(world->faults);
        for (uint32_t i = 0; i < world->node_count; i++) {
            ready_watch_give_up(&state->nodes[i].watch);
        }
        if (state->checks != NULL) {
            command_checks_give_up(state->checks);
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (state->nodes[i].ops != NULL && world->nodes[i].state == NODE_UP) {
            state->nodes[i].ops->finish(&world->nodes[i].env);
        }
    }
    for (uint32_t i = 0; i < world->spec->group_count; i++) {
        if (state->comparisons[i] != NULL) {
            comparison_give_up(state->comparisons[i]);
        }
    }
}

void operator_renew_streams(struct world *world, uint64_t chance)
{
    for (uint32_t i = 0; world->operator_state != NULL && i < world->node_count; i++) {
        struct node *node = &world->nodes[i];
        if (state_of(node)->ops != NULL && node->state != NODE_DOWN) {
            state_of(node)->ops->renew_streams(&node->env, chance);
        }
    }
}
