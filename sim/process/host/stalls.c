/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/stalls.h"

#include "sim/base/arena.h"
#include "sim/base/units.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/pauses.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/stack/inspect.h"

#include <inttypes.h>
#include <stdio.h>

#define OVERDUE_NS (100 * NS_PER_MS) /* a CPU quota can also stop a thread for this long */

static_assert(SHM_CODE_NAME == SPEC_CODE_FILE_SIZE, "a place has the same name on both sides");
static_assert(SHM_PAUSE_OTHERS == PAUSES_OTHERS, "the log keeps all threads of a record");
static_assert(SHM_PLACES >= OPERATOR_PLACES_MAX, "the places of a node fit");

void stalls_load(struct process *process)
{
    const struct operator_stalls *stalls = process->stalls;
    struct shm_pauses *pauses = &process->shm->pauses;
    const enum pauses_control control = pauses_control_of(process->env);
    if (control == PAUSES_NO_BREAKPOINTS) {
        return;
    }
    process->shm->stalls =
        (struct shm_stalls){.probability = stalls->probability,
                            .max_ns = stalls->max_ns,
                            .rng = stalls->rng,
                            .spares_calls = !stalls->is_at_calls || control == PAUSES_INERT,
                            .is_inert = control == PAUSES_INERT};
    if (pauses->selection == stalls->selection) {
        return;
    }
    pauses_on_pause_points(process->env);
    pauses->selection = stalls->selection;
    pauses->is_anywhere = stalls->is_anywhere;
    pauses->place_count = stalls->place_count;
    for (uint32_t i = 0; i < stalls->place_count; i++) {
        memcpy(pauses->place[i].file, stalls->places[i]->file, SHM_CODE_NAME);
        pauses->place[i].offset = stalls->places[i]->offset;
    }
}

void stalls_save(struct process *process)
{
    struct shm_stalls *shared = &process->shm->stalls;
    process->stalls->rng = shared->rng;
    process->stalls->calls += shared->calls;
    process->stalls->stalled += shared->stalled;
    shared->calls = shared->stalled = 0;
}

static struct pause_thread keep_thread(struct sq_env *env, const struct shm_thread_name *thread)
{
    char name[PROGRAM_ESCAPED_SIZE(SHM_TASK_NAME)];
    program_escape(thread->name, strnlen(thread->name, SHM_TASK_NAME), name);
    return (struct pause_thread){thread->pid, thread->tid, arena_strdup(stacks_arena(env), name)};
}

static void on_pause(struct process *process, const void *data)
{
    struct sq_env *env = process->env;
    struct shm_pause begun;
    char text[160];
    memcpy(&begun, data, sizeof(begun));
    SHM_ASSERT(begun.slot < SHM_THREADS && begun.place.file[SHM_CODE_NAME - 1] == '\0');
    if (env->trace->detail(env, NULL)) {
        (void)snprintf(text, sizeof(text),
                       "thread %d pauses at %s+0x%" PRIx64 " for up to %" PRId64 "ns",
                       begun.thread.tid, begun.place.file, begun.place.offset, begun.length_ns);
        env->trace->detail(env, text);
    }
    struct pause *pause = pauses_add(env);
    if (pause == NULL) {
        return;
    }
    pause->length_ns = begun.length_ns;
    pause->thread = keep_thread(env, &begun.thread);
    memcpy(pause->place.file, begun.place.file, SHM_CODE_NAME);
    pause->place.offset = begun.place.offset;
    const struct shm_thread *thread = &process->shm->thread[begun.slot];
    if (pauses_is_named(env, pause) && thread->state == THREAD_DELAYED &&
        thread->tid == begun.thread.tid) {
        const struct stack_thread stack = inspect_thread(process, begun.slot);
        pause->frames = stack.frames;
        pause->frame_count = stack.frame_count;
    }
}

static void on_resume(struct sq_env *env, const void *data)
{
    struct shm_resume resume;
    memcpy(&resume, data, sizeof(resume));
    struct pause *pause = pauses_find_open(env, resume.tid);
    if (pause == NULL) {
        return;
    }
    pauses_end(env, pause);
    pause->calls = resume.calls;
    pause->other_count = resume.other_count;
    for (uint32_t i = 0; i < resume.other_count && i < PAUSES_OTHERS; i++) {
        pause->others[i] = keep_thread(env, &resume.others[i]);
    }
}

void stalls_record(struct process *process, const struct shm_record *record, const void *data)
{
    char text[160];
    if (record->kind == RECORD_PAUSE) {
        on_pause(process, data);
    } else if (record->kind == RECORD_RESUME) {
        on_resume(process->env, data);
    } else {
        (void)snprintf(text, sizeof(text),
                       "squall found few or no functions to pause in '%.*s', in the group",
                       (int)record->size, (const char *)data);
        program_interfere(process->env, INTERFERENCE_NO_PAUSE_POINTS, text);
    }
}

static bool has_overdue_thread(const struct shm *shm, int64_t cpu_ns)
{
    bool is_found = false;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        is_found |= thread->state == THREAD_DELAYED && thread->until_ns - shm->now_ns < cpu_ns / 2;
    }
    return is_found;
}

void stalls_watch(struct process *process, struct stalls_stretch *stretch, int64_t used_ns)
{
    static const char what[] = "to end a stall during a long computation, which may be a spin lock "
                               "(try it without stalls)";
    const struct shm *shm = process->shm;
    const uint32_t running = __atomic_load_n(&shm->running, __ATOMIC_SEQ_CST);
    if (shm->stalls.probability == 0 || running == 0) {
        return;
    }
    const bool continues = stretch->running == running && stretch->calls == shm->calls &&
                           stretch->spins == shm->compute.spins;
    *stretch = (struct stalls_stretch){shm->calls, shm->compute.spins, running,
                                       continues ? stretch->cpu_ns + used_ns : 0};
    const int64_t cpu_ns = pauses_standard_ns(stretch->cpu_ns);
    if (cpu_ns >= OVERDUE_NS && has_overdue_thread(shm, cpu_ns)) {
        const struct shm_process *own = &shm->process[shm->thread[running - 1].process];
        blame_on_refusal(process, &(struct blame_refusal){.what = what,
                                                          .path = "spin",
                                                          .is_timeout = true,
                                                          .pid = own->pid,
                                                          .group = own->group,
                                                          .calls = (uint32_t)stretch->calls});
    }
}
