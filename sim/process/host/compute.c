/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/compute.h"

#include "sim/base/order.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/program.h"
#include "sim/process/host/recording.h"

#define QUOTA_SLICE_NS 5000000 /* what a CPU takes from the quota in one step, as in Linux */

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
    compute->owes_start = backlog_is_measured(process->env) && program_now(process->env) > 0;
    compute->quota.ns = program->cpu_quota_ns;
    recording_begin(process);
}

/* --------------------------------------------------------------------------------------- quota */

static void run_unthrottled(struct sq_env *env, void *)
{
    run_until_idle(process_of(env));
}

static void throttle(struct sq_env *env, int64_t ns)
{
    struct shm *shm = process_of(env)->shm;
    struct shm_quota *quota = &shm->compute.quota;
    quota->throttled_periods += quota->has_throttled ? 0 : 1;
    quota->has_throttled = true;
    quota->threads++;
    shm_compute_update(&shm->compute, shm->files.cpus);
    env->clock->sleep(env, ns);
    quota->throttled_ns += ns;
    quota->threads--;
    shm_compute_update(&shm->compute, shm->files.cpus);
    if (!shm->compute.is_full) {
        env->fiber->post(env, run_unthrottled, NULL);
    }
}

/* Waits for quota, and returns how much of `wanted_ns` the thread may spend now. Each boot has its
 * own phase, because nodes and regular loads are not aligned with each other's periods. */
static int64_t take_quota(struct sq_env *env, int64_t wanted_ns)
{
    struct shm *shm = process_of(env)->shm;
    struct shm_quota *quota = &shm->compute.quota;
    const int64_t phase_ns = (int64_t)(shm->files.boot_id % CPU_QUOTA_PERIOD_NS);
    for (;;) {
        const int64_t now_ns = env->clock->monotonic(env);
        if (now_ns >= quota->end_ns) {
            quota->end_ns =
                now_ns + CPU_QUOTA_PERIOD_NS - (now_ns + phase_ns) % CPU_QUOTA_PERIOD_NS;
            quota->left_ns = quota->ns;
            quota->has_throttled = false;
            quota->periods++;
        }
        if (quota->left_ns > 0) {
            const int64_t ns = min_i64(min_i64(wanted_ns, QUOTA_SLICE_NS),
                                       min_i64(quota->left_ns, quota->end_ns - now_ns));
            quota->left_ns -= ns;
            program_use_quota(env, ns * CPU_QUOTA_PERIOD_NS / quota->ns);
            return ns;
        }
        throttle(env, quota->end_ns - now_ns);
    }
}

/* ---------------------------------------------------------------------------------------- work */

/* Updates the delay that one lock around all work of the process would cause. It grows while
 * several threads compute, and shrinks while none does. */
static void update_delay(struct sq_env *env, struct shm_parallelism *own)
{
    const int64_t now_ns = program_now(env);
    const uint32_t pauses = program_pauses(env);
    if (!backlog_is_after_warmup(env) || now_ns < own->since_ns) {
        own->delay_ns = 0;
    } else if (pauses == own->pauses || own->threads == 0) {
        own->delay_ns =
            max_i64(own->delay_ns + ((now_ns - own->since_ns) * ((int64_t)own->threads - 1)), 0);
    }
    own->since_ns = now_ns;
    own->pauses = pauses;
}

/* Processes may have locks in shared memory or on files. */
static void count_thread(struct sq_env *env, struct shm_process_compute *own, int change)
{
    struct shm_parallelism *sharing = &process_of(env)->shm->compute.sharing;
    update_delay(env, &own->parallelism);
    update_delay(env, sharing);
    own->parallelism.threads += (uint32_t)change;
    sharing->threads -= own->counts_as_sharing;
    own->counts_as_sharing = own->shares_locks && own->parallelism.threads > 0;
    sharing->threads += own->counts_as_sharing;
}

static void spend(struct sq_env *env, const struct shm_thread *thread, int64_t ns)
{
    struct shm *shm = process_of(env)->shm;
    struct shm_process_compute *own = &shm->compute.process[thread->process];
    const uint32_t slot = (uint32_t)(thread - shm->thread);
    if (shm->files.cpus == 1) {
        program_work(env, ns, slot, thread->tid);
        return;
    }
    count_thread(env, own, 1);
    program_work(env, ns, slot, thread->tid);
    count_thread(env, own, -1);
    if (own->locks == LOCKS_UNKNOWN || own->shares_locks) {
        const int64_t delay_ns =
            max_i64(own->locks == LOCKS_UNKNOWN ? own->parallelism.delay_ns : 0,
                    own->shares_locks ? shm->compute.sharing.delay_ns : 0);
        backlog_add_lock_delay(env, (struct backlog_lock){.work_ns = ns, .delay_ns = delay_ns});
    }
}

static void finish(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    struct process *process = process_of(env);
    struct shm *shm = process->shm;
    SHM_ASSERT(thread->is_computing && shm->compute.threads > 0);
    shm->compute.threads--;
    shm_compute_update(&shm->compute, shm->files.cpus);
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
    const bool has_quota = process_of(env)->shm->compute.quota.ns > 0;
    for (int64_t left_ns = thread->owed_ns; left_ns > 0;) {
        const int64_t ns = has_quota ? take_quota(env, left_ns) : left_ns;
        spend(env, thread, ns);
        process_of(env)->shm->compute.quota.used_ns += ns; /* /proc/stat needs it without a quota */
        left_ns -= ns;
    }
    env->fiber->post(env, finish, argument);
}

void compute_record(struct process *process, const struct shm_record *record)
{
    SHM_ASSERT(record->compute.thread < process->shm->threads);
    process->env->fiber->spawn(process->env, work, &process->shm->thread[record->compute.thread]);
}
