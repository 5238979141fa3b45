/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/commands.h"

#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/spec/operations.h"

#include <string.h>

/* A command may do its work first and then wait, so early moments are more likely. */
#define HALVINGS 8

static void fire_event(void *context, struct sched_event *)
{
    const struct operator_job *job = context;
    if (operator_job_is_running(job)) {
        node_happen(job->node, SPEC_EVENT_COMMAND, 0, NULL);
    }
}

void commands_run(struct fault_process *process, struct node *node)
{
    struct world *world = node->world;
    struct commands *commands = &process->commands;
    const struct operator_job *last = commands->latest;
    if (last != NULL && last->is_done && last->failure == NULL &&
        (!commands->is_latest_hit || commands->length_ns == 0)) {
        commands->length_ns = last->end_ns - last->start_ns;
    }
    struct operator_job *job = operator_run(node, process->fault->signal, process->fault->name);
    commands->latest = job;
    commands->is_latest_hit = false;
    commands->count++;
    if ((world->awaited & (1U << SPEC_EVENT_COMMAND)) != 0) {
        const uint64_t span_ns =
            (uint64_t)commands->length_ns >> rng_below(&process->what, HALVINGS);
        const int64_t wait_ns = (int64_t)rng_below(&process->what, span_ns + 1);
        struct sched_event *event = sched_push(&world->sched, world_now(world) + wait_ns, NULL);
        event->fire = fire_event;
        event->context = job;
    }
}

void commands_on_injection(const struct fault_process *process)
{
    struct fault_set *set = process->set;
    if (set->world->operator_state == NULL || !operation_is_disturbed_by(process->fault)) {
        return;
    }
    for (uint32_t i = 0; i < set->count; i++) {
        struct commands *commands = &set->processes[i].commands;
        if (commands->latest != NULL && !commands->is_latest_hit &&
            operator_job_is_running(commands->latest)) {
            commands->is_latest_hit = true;
            commands->hit_count++;
        }
    }
}

/* True for the first of the faults that run a command of some name. */
static bool introduces_command(const struct run_spec *spec, uint32_t index)
{
    bool is_first = spec_runs_command(spec, &spec->faults[index]);
    for (uint32_t i = 0; i < index && is_first; i++) {
        is_first = !spec_runs_command(spec, &spec->faults[i]) ||
                   strcmp(spec->faults[i].signal, spec->faults[index].signal) != 0;
    }
    return is_first;
}

/* Each job leads to the earlier jobs of all faults. */
static uint64_t count_successes(const struct fault_process *process)
{
    uint64_t count = 0;
    for (const struct operator_job *job = process->commands.latest; job != NULL; job = job->next) {
        count +=
            job->is_done && job->failure == NULL && strcmp(job->fault, process->fault->name) == 0;
    }
    return count;
}

void commands_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context)
{
    struct arena *arena = &set->world->arena;
    const struct run_spec *spec = set->world->spec;
    for (uint32_t i = 0;
         i < spec->fault_count && spec->mix != NULL && set->world->operator_state != NULL; i++) {
        const char *name = spec->faults[i].signal;
        struct commands sum = {0};
        uint64_t successes = 0;
        if (!introduces_command(spec, i)) {
            continue;
        }
        for (uint32_t k = 0; k < set->count; k++) {
            const struct fault_process *process = &set->processes[k];
            if (process->commands.count > 0 && strcmp(process->fault->signal, name) == 0) {
                sum.count += process->commands.count;
                sum.hit_count += process->commands.hit_count;
                successes += count_successes(process);
            }
        }
        add(context, arena_printf(arena, OPERATION_METRIC_ALL OPERATION_COMMAND "%s", name),
            sum.count);
        add(context, arena_printf(arena, OPERATION_METRIC_HIT OPERATION_COMMAND "%s", name),
            sum.hit_count);
        add(context, arena_printf(arena, OPERATION_METRIC_OK OPERATION_COMMAND "%s", name),
            successes);
    }
}
