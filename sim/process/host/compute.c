/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/compute.h"

#include "sim/host/program/backlog.h"
#include "sim/host/program/program.h"
#include "sim/process/host/recording.h"

void compute_begin(struct process *process)
{
    const struct spec_program *program = program_options(process->env);
    struct shm_compute *compute = &process->shm->compute;
    SHM_ASSERT(!compute->has_costs && compute->threads == 0);
    backlog_on_boot(process->env);
    for (int cost = 0; cost < COST_COUNT; cost++) {
        compute->cost_ns[cost] = spec_cost_ns(program, cost);
    }
    compute->has_costs = spec_has_cpu_costs(program);
    recording_begin(process);
}

static void finish(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    struct process *process = process_of(env);
    struct shm *shm = process->shm;
    SHM_ASSERT(thread->is_computing && shm->compute.threads > 0);
    shm->compute.threads--;
    shm->compute.is_full = false;
    thread->is_computing = false;
    thread->owed_ns = 0;
    thread->until_ns = shm->now_ns;
    process->computed = (uint32_t)(thread - shm->thread) + 1;
    run_until_idle(process);
}

static void work(struct sq_env *env, void *argument)
{
    const struct shm_thread *thread = argument;
    SHM_ASSERT(thread->is_computing);
    program_work(env, thread->owed_ns, (uint32_t)(thread - process_of(env)->shm->thread),
                 thread->tid);
    env->fiber->post(env, finish, argument);
}

void compute_record(struct process *process, const struct shm_record *record)
{
    SHM_ASSERT(record->compute.thread < process->shm->threads);
    process->env->fiber->spawn(process->env, work, &process->shm->thread[record->compute.thread]);
}
