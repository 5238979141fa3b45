/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/memory.h"

#include "sim/host/program/program.h"
#include "sim/host/program/program_memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/wait.h>

#define EXIT_NS INT64_C(5000000000) /* in which a program gives up after a shortage */

static void print_bytes(struct process *process, const char *event, uint64_t bytes)
{
    char line[192];
    (void)snprintf(line, sizeof(line), "[squall] %s %" PRIu64 " KiB", event, bytes >> 10);
    program_print(process->env, line);
}

void memory_load(struct process *process)
{
    process->shm->memory_use.fail_bytes = process->memory->fail_bytes;
    process->shm->memory_use.kill_bytes = process->memory->kill_bytes;
}

void memory_save(struct process *process)
{
    struct shm_memory *shared = &process->shm->memory_use;
    struct program_memory *memory = process->memory;
    if (shared->committed_bytes != 0) { /* a fault may need it after the program has ended */
        memory->committed_bytes = shared->committed_bytes;
    }
    if (shared->peak_bytes > memory->peak_bytes) {
        memory->peak_bytes = shared->peak_bytes;
    }
    if (shared->exceeded != 0) {
        process->is_exhausted = true;
        process->exhausted_at = program_now(process->env);
    }
    memory->allocations += shared->allocations;
    memory->exceeded += shared->exceeded;
    shared->allocations = shared->exceeded = 0;
}

void memory_record(struct process *process, const void *data)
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
    process->is_oom_killed |= event.is_kill && event.pid == process->shm->main_pid;
    process->env->trace->sometimes(process->env, event.is_kill ? "process.oom-kill"
                                                               : "process.allocation-failed");
}

static bool kill_largest(struct process *process)
{
    struct shm_memory_event event;
    const bool has_victim = shm_memory_kill(process->shm, &event);
    if (has_victim) {
        memory_record(process, &event);
    }
    return has_victim;
}

void memory_apply_limit(struct sq_env *env, void *unused)
{
    struct process *process = process_of(env);
    struct shm_memory *shared = &process->shm->memory_use;
    (void)unused;
    memory_load(process);
    if (!shm_memory_is_limited(shared) || shared->committed_bytes == 0) {
        return;
    }
    print_bytes(process, "a memory fault starts, and the node has committed",
                shared->committed_bytes);
    if (shm_memory_is_exhausted(shared)) { /* the fault itself has allocated the memory */
        process->memory->allocations++;
        process->memory->exceeded++;
        while (shm_memory_is_exhausted(shared) && kill_largest(process)) {
        }
        run_until_idle(process);
    }
}

void memory_oom_kill(struct sq_env *env, void *unused)
{
    (void)unused;
    kill_largest(process_of(env));
    run_until_idle(process_of(env));
}

bool memory_was_exhausted(const struct process *process)
{
    return process->is_exhausted;
}

/* An invalid access is a bug in the handling of the shortage, and not a way to give up. */
bool memory_explains_exit(const struct process *process, int status)
{
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) - SIGNAL_STATUS;
    const bool is_invalid_access =
        signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
    return process->is_oom_killed || (process->is_exhausted && !is_invalid_access &&
                                      program_now(process->env) - process->exhausted_at <= EXIT_NS);
}
