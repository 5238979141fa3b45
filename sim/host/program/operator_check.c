/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/operator_check.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/signature.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/node.h"
#include "sim/host/program/operator_ready.h"
#include "sim/host/program/program_options.h"
#include "sim/spec/judging.h"

#define POLL_NS (10 * NS_PER_MS)

/* One check on one node. */
struct command_check {
    struct command_check *next;
    const struct spec_check *spec;
    struct node *node;
    bool is_due;
    bool is_polled;     /* an event is scheduled */
    bool awaits_others; /* it starts once operator_is_busy is false */
    int64_t not_before_ns;
    struct operator_job *job;  /* NULL: none is running */
    struct disturbance before; /* when the job started */
};

struct command_checks {
    struct command_check *first; /* in the order of the scenario, then of the nodes */
};

static void schedule(struct command_check *check, int64_t time_ns,
                     void (*fire)(void *, struct sched_event *))
{
    struct sched_event *event = sched_push(&check->node->world->sched, time_ns, NULL);
    event->fire = fire;
    event->context = check;
}

/* A member that is being removed may rightly fail a check. */
static bool is_stopping(struct node *node)
{
    return operator_is_stopping(node) || node->membership == NODE_LEAVING;
}

static bool can_start(const struct command_check *check)
{
    struct node *node = check->node;
    return node->state == NODE_UP && !node->is_paused && !is_stopping(node) &&
           !operator_awaits_ready(node) && world_now(node->world) >= check->not_before_ns &&
           !(check->awaits_others && operator_is_busy(node->world));
}

static void poll_check(void *context, struct sched_event *)
{
    struct command_check *check = context;
    struct world *world = check->node->world;
    if (check->job != NULL && !operator_job_is_running(check->job)) { /* its node went down */
        check->job = NULL;
        check->is_due = true;
    }
    check->is_due =
        check->is_due && node_is_member(check->node) && !lifecycle_has_completed(check->node);
    /* The check examines what the fault's command produces, and that failure is reported itself. */
    if (check->is_due && check->awaits_others && check->spec->command->after != NULL &&
        can_start(check) && operator_has_failed_command(world, check->spec->command->after)) {
        check->is_due = false;
    }
    if (check->is_due && check->job == NULL && can_start(check)) {
        check->is_due = false;
        check->before = disturbance_of(world);
        struct operator_job *job = operator_issue(&(struct operator_job){
            .node = check->node,
            .command = check->spec->name,
            .check = check,
            .text = program_expand(&check->node->env, check->spec->command->text)});
        check->job = job->is_done ? NULL : job;
    }
    check->is_polled = check->is_due || check->job != NULL;
    if (check->is_polled) {
        schedule(check, max_i64(time_add(world_now(world), POLL_NS), check->not_before_ns),
                 poll_check);
    }
}

/* The command starts in an event of its own, because the caller may be a node or a fault. */
static void make_due(struct command_check *check, bool awaits_others)
{
    check->awaits_others = awaits_others || (check->is_due && check->awaits_others);
    check->is_due = true;
    if (!check->is_polled) {
        check->is_polled = true;
        schedule(check, world_now(check->node->world), poll_check);
    }
}

static void fire_at(void *context, struct sched_event *)
{
    make_due(context, false);
}

static void fire_every(void *context, struct sched_event *event);

static void schedule_every(struct command_check *check)
{
    const struct world *world = check->node->world;
    const int64_t next_ns = time_add(world_now(world), check->spec->command->every_ns);
    if (next_ns < world->spec->limit_ns) {
        schedule(check, next_ns, fire_every);
    }
}

static void fire_every(void *context, struct sched_event *)
{
    const struct world *world = ((const struct command_check *)context)->node->world;
    if (!world->is_auditing) { /* the run may have ended early */
        make_due(context, false);
        schedule_every(context);
    }
}

static struct command_check *new_check(const struct spec_check *spec, struct node *node)
{
    struct command_check *check = arena_alloc(&node->world->arena, sizeof(*check));
    *check = (struct command_check){.spec = spec, .node = node};
    if (spec->command->at_ns != INT64_MAX) {
        schedule(check, spec->command->at_ns, fire_at);
    }
    schedule_every(check);
    return check;
}

struct command_checks *command_checks_new(struct world *world)
{
    struct command_checks checks = {NULL};
    struct command_check **link = &checks.first;
    for (uint32_t i = 0; i < world->spec->check_count; i++) {
        const struct spec_check *spec = &world->spec->checks[i];
        for (sq_node node = 0; spec->command != NULL && node < world->node_count; node++) {
            if (node_set_has(&spec->command->nodes, node)) {
                *link = new_check(spec, &world->nodes[node]);
                link = &(*link)->next;
            }
        }
    }
    return checks.first != NULL ? arena_memdup(&world->arena, &checks, sizeof(checks)) : NULL;
}

bool command_checks_select(const struct command_checks *checks, const struct node *node)
{
    const struct command_check *check = checks->first;
    while (check != NULL && check->node != node) {
        check = check->next;
    }
    return check != NULL;
}

bool command_checks_run_on(const struct command_checks *checks, const struct node *node)
{
    const struct command_check *check = checks->first;
    while (check != NULL && (check->node != node || check->job == NULL)) {
        check = check->next;
    }
    return check != NULL;
}

void command_checks_after_restart(struct command_checks *checks, const struct node *node)
{
    for (struct command_check *check = checks->first; check != NULL; check = check->next) {
        if (check->node == node && check->spec->command->is_after_restart) {
            make_due(check, false);
        }
    }
}

void command_checks_after_fault(struct command_checks *checks, const char *fault)
{
    for (struct command_check *check = checks->first; check != NULL; check = check->next) {
        const char *pattern = check->spec->command->after;
        if (pattern != NULL && text_glob(pattern, fault)) {
            make_due(check, true);
        }
    }
}

void command_checks_at_end(struct command_checks *checks, int64_t start_ns)
{
    for (struct command_check *check = checks->first; check != NULL; check = check->next) {
        if (check->spec->command->is_at_end) {
            check->not_before_ns = start_ns;
            make_due(check, true);
        }
    }
}

static void note_unmet(const struct command_check *check, const char *reason)
{
    struct world *world = check->node->world;
    notes_add(
        &world->notes, SQ_NOTE_FAILED_COMMAND, check->node->index, check->spec->name,
        arena_printf(&world->arena, "the command of the check `%s` %s", check->spec->name, reason));
}

/* A fault can make any command slow, and an orderly stop takes its server away. */
static bool was_interrupted(const struct command_check *check, const struct operator_job *job)
{
    const struct disturbance now = disturbance_of(check->node->world);
    return is_stopping(check->node) ||
           (job->has_timed_out &&
            (check->before.is_active || now.is_active || now.count != check->before.count));
}

void command_check_job_done(struct command_check *check, const struct operator_job *job)
{
    struct node *node = check->node;
    struct arena *arena = &node->world->arena;
    const char *name = check->spec->name;
    ASSERT(job->is_done && job->check == check && check->is_polled);
    check->job = NULL;
    if (job->failure == NULL) {
        node->env.trace->always(&node->env, true, name, NULL);
    } else if (job->is_unstarted) {
        note_unmet(check, job->failure);
    } else if (was_interrupted(check, job)) {
        check->is_due = true;
    } else {
        const struct signature signature = signature_of_name(name, "", 0);
        const char *text =
            arena_printf(arena, "the command on %s %s%s%s", node->env.name, job->failure,
                         job->size > 0 ? PHRASE_OUTPUT : "", job->output);
        node_violate(node, (struct node_death){name, text, &signature});
    }
}

bool command_checks_are_over(const struct command_checks *checks)
{
    const struct command_check *check = checks->first;
    while (check != NULL && !check->is_due && check->job == NULL) {
        check = check->next;
    }
    return check == NULL;
}

void command_checks_give_up(struct command_checks *checks)
{
    for (struct command_check *check = checks->first; check != NULL; check = check->next) {
        if (check->is_due || check->job != NULL) {
            note_unmet(check, check->node->state == NODE_DOWN
                                  ? "did not run, because the node is down"
                                  : "did not finish before the end of the run");
        }
        check->is_due = false;
        check->job = NULL;
    }
}
