/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kernel settings and resource limits with which a node starts. The scenario's parser has
 * checked them. */
#include "sim/process/host/settings.h"

#include "sim/base/virtual_cpu.h"
#include "sim/host/program/networks.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/kept_state.h"
#include "sim/spec/ulimit.h"

#include <stdio.h>
#include <sys/resource.h>

#define NPROC_MAX 16384 /* no simulated system has this many tasks */

static void apply_sysctls(struct sysctls *settings, struct spec_entries entries)
{
    for (uint32_t i = 0; i < entries.count; i++) {
        const uint32_t row = sysctl_find(entries.items[i].name);
        const bool is_valid =
            row < SYSCTL_ROWS && sysctl_write(settings, row, entries.items[i].text);
        SHM_ASSERT(is_valid);
    }
}

/* The containers of a pod share their settings. Any other node is its own only container. */
static void apply_pod_sysctls(struct process *process)
{
    struct sq_env *env = process->env;
    uint32_t at = 0;
    sysctl_init(&process->shm->settings);
    for (struct sq_env *other; (other = networks_container(env, env->self, at++)) != NULL;) {
        const struct spec_program *options =
            other == env ? program_options(env) : program_node_options(env, other->self);
        apply_sysctls(&process->shm->settings, options->sysctls);
    }
}

static void apply_ulimits(struct shm_ulimits *ulimits, struct spec_entries entries)
{
    for (uint32_t i = 0; i < entries.count; i++) {
        struct ulimit limit;
        const char *wrong = ulimit_read(entries.items[i].name, entries.items[i].text, &limit);
        SHM_ASSERT(wrong == NULL && limit.resource < SHM_LIMITS);
        ulimits->is_set[limit.resource] = true;
        ulimits->limit[limit.resource] = (struct shm_limit){limit.soft, limit.hard};
    }
}

static void note_smaller_cpu(struct sq_env *env)
{
    const uint64_t full = virtual_cpu_within(UINT64_MAX);
    char subject[64];
    char text[192];
    if (virtual_cpu_current() == full) {
        return;
    }
    (void)snprintf(subject, sizeof(subject), "virtual CPU %s",
                   virtual_cpu_title(virtual_cpu_current()));
    (void)snprintf(text, sizeof(text),
                   "this host, or that of the replayed run, lacks features of %s with AES-NI. A "
                   "seed may give another run on a host that has them",
                   virtual_cpu_title(full));
    env->trace->note(env, SQ_NOTE_REFUSED_CALL, subject, text);
}

void settings_begin(struct process *process)
{
    struct shm *shm = process->shm;
    const struct spec_program *options = program_options(process->env);
    const struct sysctls *written = kept_state_of(process->env)->settings;
    if (written != NULL) {
        shm->settings = *written;
    } else {
        apply_pod_sysctls(process);
    }
    if (options->cpu_model == SPEC_CPU_VIRTUAL) {
        note_smaller_cpu(process->env);
    }
    apply_ulimits(&shm->ulimits, options->ulimits);
    const uint64_t hard = shm->ulimits.limit[RLIMIT_NOFILE].hard; /* 0: it is not set */
    const uint64_t chosen = options->open_files != 0 ? options->open_files : hard;
    shm->file_limit = chosen == 0          ? SHM_FILE_LIMIT
                      : chosen < SHM_FILES ? (uint32_t)chosen
                                           : SHM_FILES;
    /* A host with a lower limit than `ulimits` causes the interference file-limit. */
    struct rlimit real = {0, 0};
    const bool is_lower = getrlimit(RLIMIT_NOFILE, &real) == 0 && real.rlim_max < shm->file_limit;
    shm->file_limit = is_lower && chosen != 0 ? (uint32_t)real.rlim_max : shm->file_limit;
    shm->is_file_limit_own = chosen == 0 || chosen >= SHM_FILES || is_lower;
}

static uint64_t count_threads(const struct shm *shm, uint32_t user)
{
    uint64_t count = 0;
    for (uint32_t slot = 0; shm != NULL && slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        count += shm_is_visible(thread) && shm->process[thread->process].user.users.real == user;
    }
    return count;
}

static uint64_t count_other_threads(struct process *process, uint32_t user)
{
    uint64_t count = 0;
    const struct process *other = NULL;
    for (uint32_t i = 0; (other = program_docker_state(process->env, i)) != NULL; i++) {
        count += count_threads(other->shm, user);
    }
    return count;
}

/* A sum at the limit counts too, because a further task may have ended within the turn. */
void settings_check_tasks(struct process *process)
{
    const struct shm *shm = process->shm;
    if (!shm->ulimits.is_set[RLIMIT_NPROC] || shm->ulimits.limit[RLIMIT_NPROC].soft > NPROC_MAX) {
        return;
    }
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const struct shm_process *own = &shm->process[i];
        const uint32_t user = own->user.users.real;
        const uint64_t others =
            own->state == PROCESS_LIVE && user != 0 ? count_other_threads(process, user) : 0;
        if (others > 0 && others + count_threads(shm, user) >= own->limit[RLIMIT_NPROC].soft) {
            program_interfere(process->env, INTERFERENCE_THREAD_LIMIT,
                              "a user's tasks in all containers together reached the ulimit "
                              "'nproc', which squall counts for each node, in the group");
            return;
        }
    }
}
