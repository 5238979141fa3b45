/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A clock reading is a system call, and a light turn costs only a few. The stride between readings
 * therefore adapts, so that each covers about READING_NS per process. Heavy turns are read singly.
 *
 * The host's kernel time is mostly squall's overhead: traps, context switches, page faults and the
 * creation of processes. Only user time counts, but Linux samples that once per tick. The exact
 * total time thus tells when a program has computed, and the user time limits the sum. */
#include "sim/process/host/stopwatch.h"

#include "sim/base/units.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/children.h"
#include "sim/process/host/process.h"

#include <sys/resource.h>

#define READING_NS      INT64_C(400000)
#define STRIDE_MAX      64
#define TURNS_PER_JOB   4 /* a request takes several turns, of which one does most of the work */
#define JOBS_MAX        64
#define CLIENT_START_NS 1000000000
#define LIMIT_DIVISOR   2

/* Health checks and other commands are not a part of the tested system. Neither is the start of a
 * client process, which squall adds on demand. */
static bool is_tested(const struct process *process, const struct shm_process *own)
{
    const struct shm *shm = process->shm;
    if (process->is_client) {
        return shm->now_ns - own->start_ns >= CLIENT_START_NS;
    }
    for (uint32_t i = 0; i < SHM_PROCESSES && !own->is_launched && own->parent < SHM_PROCESSES;
         i++) {
        own = &shm->process[own->parent];
    }
    return !own->is_launched || own->pid == shm->main_pid;
}

/* Every system call advances a process's virtual CPU clock, so the idle ones need no reading. */
static void read_clocks(struct process *process, uint32_t slot)
{
    struct stopwatch *watch = &process->stopwatch;
    const struct shm_process *own = &process->shm->process[slot];
    struct stopwatch_clocks *last = &watch->clocks[slot];
    if (last->pid != own->pid) {
        *last = (struct stopwatch_clocks){.pid = own->pid};
    }
    if (last->real_pid != own->real_pid) { /* the clocks of a snapshot's copy start at 0 */
        *last = (struct stopwatch_clocks){own->pid, own->real_pid, .charged_ns = last->charged_ns};
    } else if (last->charged_ns == own->cpu_ns && own->state == PROCESS_LIVE) {
        return;
    }
    const struct stopwatch_clocks now = {own->pid, own->real_pid, children_cpu_ns(own->real_pid),
                                         children_user_ns(own->real_pid), own->cpu_ns};
    watch->processes++;
    if (is_tested(process, own) && now.total_ns >= last->total_ns && now.user_ns >= last->user_ns &&
        now.charged_ns >= last->charged_ns) {
        watch->total_ns += now.total_ns - last->total_ns;
        watch->user_left_ns += now.user_ns - last->user_ns;
        watch->charged_ns += now.charged_ns - last->charged_ns;
    }
    *last = now;
}

static void read_all_clocks(struct process *process)
{
    for (uint32_t i = 0; shm_has_process(process->shm, i); i++) {
        const struct shm_process *own = &process->shm->process[i];
        if (own->state == PROCESS_LIVE && own->real_pid > 0) {
            read_clocks(process, i);
        }
    }
}

static void begin_reading(struct process *process)
{
    struct stopwatch *watch = &process->stopwatch;
    watch->turns = watch->steps = watch->processes = 0;
    watch->total_ns = watch->charged_ns = 0;
    watch->spins = process->shm->compute.spins;
    process->shm->compute.requests = 0;
}

void stopwatch_before_turn(struct process *process)
{
    struct stopwatch *watch = &process->stopwatch;
    watch->turn_began_ns = process->shm->now_ns;
    if (!watch->is_started && !process->shm->recording.is_on && backlog_needs_work(process->env)) {
        read_all_clocks(process);
        begin_reading(process);
        watch->user_left_ns = 0;
        watch->stride = 1;
        watch->is_started = true;
    }
}

void stopwatch_on_end(struct process *process, pid_t real_pid)
{
    for (uint32_t i = 0; process->stopwatch.is_started && i < SHM_PROCESSES; i++) {
        if (process->shm->process[i].real_pid == real_pid) {
            read_clocks(process, i);
            return;
        }
        if (!shm_has_process(process->shm, i)) {
            return;
        }
    }
}

/* The threads of a process with a global lock can use one core together. */
static uint32_t usable_cores(const struct process *process)
{
    const struct shm *shm = process->shm;
    uint32_t count = shm->threads;
    if (process->is_client) { /* its processes stand for many machines */
        return count;
    }
    for (uint32_t i = 0; shm->files.cpus > 1 && i < shm->threads; i++) {
        const struct shm_thread *thread = &shm->thread[i];
        count -= shm->compute.process[thread->process].locks == LOCKS_GLOBAL &&
                 thread->tid != shm->process[thread->process].pid;
    }
    return count < shm->files.cpus ? count : shm->files.cpus;
}

static void report(struct process *process, bool is_long)
{
    struct stopwatch *watch = &process->stopwatch;
    const struct shm *shm = process->shm;
    const int64_t user_ns =
        watch->total_ns < watch->user_left_ns ? watch->total_ns : watch->user_left_ns;
    const uint32_t jobs = 1 + ((watch->steps + (is_long ? 0 : watch->turns - 1)) / TURNS_PER_JOB);
    const int64_t messages_ns = watch->turns * program_message_cost_ns(process->env);
    const uint32_t cores = usable_cores(process);
    watch->user_left_ns -= user_ns;
    /* The time that it takes to detect a spin loop is squall's. */
    backlog_add(process->env,
                &(struct backlog_work){.real_ns = watch->spins == shm->compute.spins ? user_ns : 0,
                                       .charged_ns = watch->charged_ns + messages_ns,
                                       .ahead_ns = shm->now_ns - watch->turn_began_ns,
                                       .jobs = jobs < JOBS_MAX ? jobs : JOBS_MAX,
                                       .requests = shm->compute.requests,
                                       .cores = cores > 0 ? cores : 1,
                                       .quota_ns = shm->compute.quota.ns});
}

void stopwatch_after_turn(struct process *process, bool is_long)
{
    struct stopwatch *watch = &process->stopwatch;
    if (!watch->is_started) {
        return;
    }
    watch->steps += process->shm->skips;
    if ((++watch->turns < watch->stride && !is_long && process->end[0] == '\0') ||
        !backlog_needs_work(process->env)) {
        return;
    }
    read_all_clocks(process);
    report(process, is_long);
    const int64_t wanted_ns = READING_NS * (watch->processes > 0 ? watch->processes : 1);
    if (watch->total_ns > wanted_ns) {
        watch->stride = 1 + (uint32_t)(watch->turns * wanted_ns / watch->total_ns);
    } else {
        watch->stride++;
    }
    watch->stride = watch->stride < STRIDE_MAX ? watch->stride : STRIDE_MAX;
    begin_reading(process);
}

/* The user's machine may be slower than the host. */
void stopwatch_check_limit(struct process *process, const struct shm_process *own)
{
    const uint64_t soft = own->limit[RLIMIT_CPU].soft;
    if (soft > INT32_MAX || own->state != PROCESS_LIVE || own->real_pid <= 0 ||
        own->auxiliary_vector == 0 || process->shm->recording.is_on) {
        return;
    }
    const int64_t user_ns = children_user_ns(own->real_pid);
    if (user_ns > (int64_t)soft * NS_PER_S / LIMIT_DIVISOR &&
        own->cpu_ns < user_ns / LIMIT_DIVISOR) {
        program_interfere(process->env, INTERFERENCE_CPU_ULIMIT,
                          "CPU time without a cost could have reached a process's RLIMIT_CPU, in "
                          "the group");
    }
}
