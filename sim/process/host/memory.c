/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/memory.h"

#include "sim/base/order.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_memory.h"
#include "sim/process/host/touched.h"
#include "sim/process/host/watcher.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/wait.h>

#define EXIT_NS         INT64_C(5000000000) /* in which a program gives up after a shortage */
#define SAMPLE_NS       INT64_C(2000000000)
#define RESTING_SAMPLES 8
#define GROWTH_DIVISOR  4 /* of the limit: more committed memory justifies an early sample */
#define MINOR_DIVISOR   8 /* of a pod's limit: files that justify no sample of all its containers */

#define EXCESS_TEXT "a container used more memory than its limit allows, in the group"

static void print_bytes(struct process *process, const char *event, uint64_t bytes)
{
    char line[192];
    (void)snprintf(line, sizeof(line), "[squall] %s %" PRIu64 " KiB", event, bytes >> 10);
    program_print(process->env, line);
}

static bool is_in_pod(const struct process *process)
{
    return program_options(process->env)->pod[0] != '\0';
}

/* True if the killer acts at the option `memoryLimit`, because no fault has a lower limit. */
static bool is_own_limit_lowest(const struct process *process)
{
    const struct spec_program *options = program_options(process->env);
    const uint64_t fault_bytes = process->memory->kill_bytes;
    return options->is_killed_at_limit &&
           (fault_bytes == 0 || (uint64_t)options->memory_limit_bytes < fault_bytes);
}

bool memory_is_watched(const struct process *process)
{
    return program_options(process->env)->memory_limit_bytes != 0;
}

/* The kubelet sets memory.oom.group, and Docker does not. */
void memory_load(struct process *process)
{
    process->shm->sizes.are_of_host = process->memory->has_host_sizes;
    struct shm_memory *shared = &process->shm->memory_use;
    const bool is_own = is_own_limit_lowest(process);
    shared->limit_bytes = (uint64_t)program_options(process->env)->memory_limit_bytes;
    shared->excess_bytes = shared->limit_bytes;
    shared->has_cgroup = shared->limit_bytes != 0 || is_in_pod(process);
    shared->fail_bytes = process->memory->fail_bytes;
    shared->kill_bytes = is_own ? shared->limit_bytes : process->memory->kill_bytes;
    shared->kills_all = is_own && is_in_pod(process);
}

/* Linux charges a file in memory to its writer. That is what the container has added, and at least
 * the part that the rest of the pod's limit has no room for. */
static uint64_t file_bytes(const struct process *process, struct fs_memory_use files)
{
    const uint64_t pod_bytes =
        files.bytes > files.own_bytes ? program_memory_pod_limit(process->env) : 0;
    const uint64_t room_bytes =
        pod_bytes != 0 ? pod_bytes - process->shm->memory_use.limit_bytes : UINT64_MAX;
    return max_u64(files.bytes - min_u64(files.bytes, room_bytes), files.own_bytes);
}

/* The sum of touched_bytes for the running containers of the pod. */
static uint64_t pod_touched_bytes(struct sq_env *env, uint64_t harmless_bytes)
{
    uint64_t bytes = 0;
    struct sq_env *other = NULL;
    for (uint32_t i = 0; (other = networks_container(env, env->self, i)) != NULL; i++) {
        struct process *process = networks_is_running(env, other->self) ? process_of(other) : NULL;
        if (process != NULL && process->shm != NULL && process->end[0] == '\0' &&
            !process->is_killed && !process->is_stopping) {
            bytes += touched_bytes(process, harmless_bytes);
        }
    }
    return bytes;
}

/* The files of containers that have ended count only against the pod's limit. The pod's use, if it
 * is above that. Otherwise 0. */
static uint64_t pod_excess_bytes(struct sq_env *env, struct fs_memory_use files)
{
    const uint64_t limit_bytes = program_memory_pod_limit(env);
    if (limit_bytes == 0 || files.bytes - files.own_bytes < limit_bytes / MINOR_DIVISOR ||
        files.bytes + pod_touched_bytes(env, UINT64_MAX) <= limit_bytes) {
        return 0;
    }
    const uint64_t bytes = files.bytes + pod_touched_bytes(env, 0);
    return bytes > limit_bytes ? bytes : 0;
}

/* A program touches memory after it has committed it, and may never wake up again. */
static bool take_sample(struct process *process, uint64_t committed_bytes, bool will_rest)
{
    const struct shm *shm = process->shm;
    if (committed_bytes >= process->resident_due_bytes) {
        process->resident_due_bytes =
            committed_bytes + (shm->memory_use.limit_bytes / GROWTH_DIVISOR);
        process->resting_samples = RESTING_SAMPLES;
    } else if (shm->now_ns < process->resident_due_at) {
        if (!will_rest || process->resting_samples == 0) {
            return false;
        }
        process->resting_samples--;
    }
    process->resident_due_at = shm->now_ns + SAMPLE_NS;
    return true;
}

static void note_excess(struct process *process, const char *text)
{
    if (process->resident_due_at != INT64_MAX) {
        process->resident_due_at = INT64_MAX;
        program_interfere(process->env, INTERFERENCE_EXCEEDED_MEMORY, text);
    }
}

/* A debugger may have stopped the processes that a sample needs. */
void memory_sample(struct process *process)
{
    const uint64_t excess_bytes = process->shm->memory_use.excess_bytes;
    if (process->resident_due_at == INT64_MAX || run_watcher != NULL) {
        return;
    }
    const struct fs_memory_use files = touched_files(process);
    uint64_t bytes = file_bytes(process, files);
    bytes += touched_bytes(process, excess_bytes - min_u64(bytes, excess_bytes));
    bytes = bytes > excess_bytes ? bytes : pod_excess_bytes(process->env, files);
    if (bytes > 0) {
        note_excess(process, bytes >= TOUCHED_UNTOLD_BYTES / 2
                                 ? "the host's /proc did not tell whether a container exceeded its "
                                   "limit, in the group"
                                 : EXCESS_TEXT);
    }
}

void memory_compare_with_limit(struct process *process, int64_t timer_ns)
{
    const struct shm *shm = process->shm;
    const struct shm_memory *use = &shm->memory_use;
    if (use->excess_bytes == 0 || process->resident_due_at == INT64_MAX) {
        return;
    }
    const uint64_t bytes = file_bytes(process, fs_memory_use(process->env));
    const uint64_t memfd_bytes = use->memfd_count * use->limit_bytes; /* each may grow that much */
    if (bytes > use->excess_bytes) {
        note_excess(process, EXCESS_TEXT);
    } else if (take_sample(process, use->committed_bytes + use->shared_bytes + memfd_bytes + bytes,
                           timer_ns > shm->now_ns + SAMPLE_NS)) {
        memory_sample(process);
    }
}

void memory_save(struct process *process)
{
    struct shm_memory *shared = &process->shm->memory_use;
    struct program_memory *memory = process->memory;
    if (shared->has_excess) {
        note_excess(process, EXCESS_TEXT);
    }
    if (shared->committed_bytes != 0) { /* a fault may need it after the program has ended */
        memory->committed_bytes = shared->committed_bytes;
    }
    if (shared->peak_bytes > memory->peak_bytes) {
        memory->peak_bytes = shared->peak_bytes;
    }
    if (process->shm->sizes.error_kib > memory->size_error_kib) {
        memory->size_error_kib = process->shm->sizes.error_kib;
    }
    for (uint32_t i = 0; memory->size_error_kib > 0 && shm_has_process(process->shm, i); i++) {
        const struct shm_size_check *check = &process->shm->sizes.check[i];
        memory->has_low_estimate |= check->estimate_kib < check->host_kib;
    }
    const bool has_fault = memory->fail_bytes != 0 || memory->kill_bytes != 0;
    if (has_fault && shared->exceeded != 0) {
        process->is_exhausted = true;
        process->exhausted_at = program_now(process->env);
    }
    memory->allocations += has_fault ? shared->allocations : 0;
    memory->exceeded += has_fault ? shared->exceeded : 0;
    shared->allocations = shared->exceeded = 0;
}

static void record(struct process *process, const void *data, bool is_over_limit)
{
    struct shm_memory_event event;
    char name[PROGRAM_ESCAPED_SIZE(sizeof(event.name))];
    char text[160];
    memcpy(&event, data, sizeof(event));
    program_escape(event.name, strnlen(event.name, sizeof(event.name)), name);
    (void)snprintf(text, sizeof(text),
                   event.is_kill ? "out of memory: killed process %d (%s), which had committed"
                                 : "out of memory: process %d (%s) failed to allocate",
                   event.pid, name);
    print_bytes(process, text, event.bytes);
    process->is_exhausted = true;
    process->exhausted_at = program_now(process->env);
    process->is_over_limit = is_over_limit && event.is_kill;
    process->is_oom_killed |= event.is_kill && event.pid == process->shm->main_pid;
    process->env->trace->sometimes(process->env, event.is_kill ? "process.oom-kill"
                                                               : "process.allocation-failed");
}

void memory_record(struct process *process, const void *data)
{
    record(process, data, is_own_limit_lowest(process));
}

static bool kill_one(struct process *process)
{
    struct shm_memory_event event;
    const bool has_victim = shm_memory_kill(process->shm, &event);
    if (has_victim) {
        record(process, &event, false);
    }
    return has_victim;
}

void memory_apply_limit(struct sq_env *env, void *)
{
    struct process *process = process_of(env);
    struct shm_memory *shared = &process->shm->memory_use;
    memory_load(process);
    if (!shm_memory_is_limited(shared) || shared->committed_bytes == 0) {
        return;
    }
    print_bytes(process, "a memory fault starts, and the node has committed",
                shared->committed_bytes);
    if (shm_memory_is_exhausted(shared)) { /* the fault itself has allocated the memory */
        process->memory->allocations++;
        process->memory->exceeded++;
        while (shm_memory_is_exhausted(shared) && kill_one(process)) {
        }
        run_until_idle(process);
    }
}

void memory_oom_kill(struct sq_env *env, void *)
{
    struct process *process = process_of(env);
    if (!kill_one(process) && process->shm->memory_use.committed_bytes > 0) {
        env->trace->note(env, SQ_NOTE_FAILED_COMMAND, "oom-kill",
                         "it killed nothing, because each process has an oom_score_adj of -1000");
    }
    run_until_idle(process);
}

bool memory_was_exhausted(const struct process *process)
{
    return process->is_exhausted;
}

const char *memory_cause(const struct process *process)
{
    return process->is_over_limit  ? " after it exceeded its 'memoryLimit'"
           : process->is_exhausted ? " after a fault exhausted its memory"
                                   : "";
}

/* An invalid access is a bug in the handling of the shortage, and not a way to give up. A program
 * that outgrows its own limit has failed, unless the kubelet restarts it. */
bool memory_explains_exit(const struct process *process, int status)
{
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) - SIGNAL_STATUS;
    const bool is_invalid_access =
        signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
    if (process->is_over_limit && !is_in_pod(process)) {
        return false;
    }
    return process->is_oom_killed || (process->is_exhausted && !is_invalid_access &&
                                      program_now(process->env) - process->exhausted_at <= EXIT_NS);
}
