/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Serves a program's calls of the file system (sim/host/fs/). A call that may wait for the disk
 * runs on its own fiber, so one thread can block while the others run. */
#include "sim/base/certificate.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/log_topic.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/coverage/counter_files.h"
#include "sim/process/host/process.h"

#include <fcntl.h>
#include <linux/securebits.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <sys/stat.h>

/* The program cannot run inside another node's call, so a timer starts it. */
static void wake(struct sq_env *env)
{
    env->clock->start(env, 0, TIMER_SHARED);
}

static void wake_lock_waiters(struct sq_env *env, struct shm *shm)
{
    for (uint32_t i = 1; i <= shm->net.fd.description_end; i++) {
        if (shm->net.fd.description[i].kind == FD_DISK) {
            shm_notify(shm, i, 0);
        }
    }
    wake(env);
}

/* Gives an event to the inotify watches of its inode. */
static void observe(struct sq_env *env, const struct fs_event *event)
{
    struct shm *shm = process_of(env)->shm;
    if (event->mask == FS_EVENT_UNLOCK) {
        if (shm != NULL && shm->files.has_lock_waiters != 0) {
            wake_lock_waiters(env, shm);
        }
        return;
    }
    for (uint32_t i = 0; shm != NULL && i < shm->inotify.watch_end; i++) {
        struct shm_watch *watch = &shm->inotify.watch[i];
        if (watch->id == 0 || watch->device != 0 || watch->inode != event->inode) {
            continue;
        }
        const bool is_wanted = (watch->mask & event->mask & IN_ALL_EVENTS) != 0 &&
                               !(event->is_unlinked && (watch->mask & IN_EXCL_UNLINK) != 0);
        if (is_wanted) {
            struct shm_inotify_event queued = {.mask = event->mask, .cookie = event->cookie};
            (void)snprintf(queued.name, sizeof(queued.name), "%s", event->name);
            shm_inotify_queue(shm, watch, queued);
        }
        if (event->is_remote && (is_wanted || event->mask == IN_DELETE_SELF)) {
            wake(env);
        }
        if (event->mask == IN_DELETE_SELF || (is_wanted && (watch->mask & IN_ONESHOT) != 0)) {
            shm_inotify_remove(shm, watch);
        }
    }
}

/* The run cannot pass, because the program may need what the host has there. */
static void note_outside(struct sq_env *env, const char *point)
{
    char text[SHM_NAME + 80];
    (void)snprintf(text, sizeof(text), "the mount `%.200s` belongs to the host", point);
    log_topic_say(env, LOG_REFUSAL, "refused to use the mount %s", point);
    env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "process.refused");
    env->trace->note(env, SQ_NOTE_REFUSED_CONNECTION, point, text);
    struct process *process = process_of(env);
    const struct shm *shm = process->shm;
    const struct shm_process *caller = &shm->process[shm->thread[process->disk_thread].process];
    (void)snprintf(text, sizeof(text), "the mount %.200s", point);
    blame_on_refusal(process, &(struct blame_refusal){.what = text,
                                                      .path = strrchr(point, '/'),
                                                      .pid = caller->pid,
                                                      .group = caller->group,
                                                      .calls = (uint32_t)shm->calls});
}

/* The slot of a thread is not reused while it awaits the disk. */
static bool has_ended(struct sq_env *env, uint64_t thread)
{
    return process_of(env)->shm->thread[thread].state == THREAD_FREE;
}

void disk_mount(struct process *process)
{
    struct fs_options options = {
        .observer = observe, .on_outside = note_outside, .has_ended = has_ended, .root_mode = 0700};
    if (!spec_has_image(program_options(process->env))) {
        options.owner = SHM_NOBODY;
        options.is_below_root = true;
    }
    fs_mount(process->env, &options);
}

static void drop_stage(struct process *process, uint32_t thread)
{
    if (process->staged[thread] != NULL) {
        process->env->mem->free(process->env, process->staged[thread]);
        process->staged[thread] = NULL;
    }
}

static void stage(struct process *process, const struct shm_record *record, const void *data)
{
    const struct shm_record_stage *part = &record->stage;
    SHM_ASSERT(part->thread < process->shm->threads);
    SHM_ASSERT(part->write_size <= SHM_STAGE_MAX &&
               part->offset + record->size <= part->write_size);
    if (part->offset == 0) {
        drop_stage(process, part->thread);
        process->staged[part->thread] = process->env->mem->alloc(process->env, part->write_size);
    }
    memcpy(process->staged[part->thread] + part->offset, data, record->size);
}

/* access(2) checks with the real ids. Those give root all its permitted capabilities. */
static struct privileges use_real_ids(const struct shm_user *user, struct fs_call *call)
{
    struct privileges real = user->privileges;
    call->caller = (struct credentials){user->users.real, user->groups.real};
    if ((user->secure_bits & SECBIT_NO_SETUID_FIXUP) == 0) {
        real.capabilities = user->users.real == 0 ? user->permitted : 0;
    }
    return real;
}

static void look_for_certificates(struct sq_env *env, const struct fs_call *call, uint32_t file)
{
    static thread_local char data[CERTIFICATE_FILE_BYTES];
    if (call->path == NULL || (call->flags & (O_ACCMODE | O_DIRECTORY | O_PATH)) != O_RDONLY) {
        return;
    }
    const size_t size = fs_peek(env, file, NULL, 0);
    if (size > 0 && size <= sizeof(data)) {
        (void)fs_peek(env, file, data, size);
        const struct certificate_chain chain = certificate_read(call->path, data, size);
        program_note_certificates(env, &chain, call->path);
    }
}

static void serve(struct process *process, uint32_t thread)
{
    struct shm_disk *disk = &process->shm->files.disk[thread];
    struct fs_call call = disk->call;
    const bool is_staged = call.op == FS_WRITE && call.size > SHM_CHUNK;
    SHM_ASSERT(is_staged ? process->staged[thread] != NULL
                         : call.op != FS_READ || call.size <= SHM_CHUNK);
    if (process->shm->files.has_new_bind_owner != 0) {
        process->shm->files.has_new_bind_owner = 0;
        fs_own_binds(process->env, process->shm->files.bind_owner);
    }
    call.path = call.path != NULL ? disk->path : NULL;
    call.other_path = call.other_path != NULL ? disk->other_path : NULL;
    call.rest = disk->rest;
    const struct shm_user *user = &process->shm->process[process->shm->thread[thread].process].user;
    struct privileges real;
    call.privileges = &user->privileges;
    if (call.op == FS_ACCESS && (call.flags & AT_EACCESS) == 0) {
        real = use_real_ids(user, &call);
        call.privileges = &real;
    }
    call.data = is_staged ? process->staged[thread] : disk->data;
    call.thread = call.op == FS_WRITE || call.op == FS_COPY ? thread : call.thread;
    process->disk_thread = thread;
    disk->result = fs_call(process->env, &call);
    if (call.op == FS_OPEN && disk->result > 0) {
        counter_files_on_open(process, &call, (uint32_t)disk->result);
        look_for_certificates(process->env, &call, (uint32_t)disk->result);
    }
    drop_stage(process, thread);
}

/* FS_HOLD or FS_CLOSE for the descriptions of a call. Its process may end before the fiber runs. */
static void reference(struct sq_env *env, const struct fs_call *call, enum fs_op op)
{
    if (call->file != FS_ROOT) {
        fs_call(env, &(struct fs_call){.op = op, .file = call->file});
    }
    if (call->other_file != FS_ROOT) {
        fs_call(env, &(struct fs_call){.op = op, .file = call->other_file});
    }
}

static void answer(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    struct process *process = process_of(env);
    const struct shm_disk *disk = &process->shm->files.disk[thread - process->shm->thread];
    SHM_ASSERT(thread->awaits_disk != 0);
    reference(env, &disk->call, FS_CLOSE);
    if (thread->state == THREAD_FREE && disk->call.op == FS_OPEN && disk->result > 0) {
        counter_files_on_close(process, (uint32_t)disk->result);
        fs_call(env, &(struct fs_call){.op = FS_CLOSE, .file = (uint32_t)disk->result});
    }
    if (program_pauses(env) == process->pauses) { /* else run.c takes the samples of the pause */
        shm_load_advance(process->shm, env->clock->monotonic(env));
    }
    thread->awaits_disk = 0;
    run_after_handler(process);
}

static void ask(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    struct process *process = process_of(env);
    serve(process, (uint32_t)(thread - process->shm->thread));
    env->fiber->post(env, answer, thread);
}

static void on_request(struct process *process, uint32_t thread)
{
    SHM_ASSERT(thread < process->shm->threads);
    const struct fs_call *call = &process->shm->files.disk[thread].call;
    if (fs_may_block(call->op) && !call->is_immediate) {
        reference(process->env, call, FS_HOLD);
        process->env->fiber->spawn(process->env, ask, &process->shm->thread[thread]);
    } else {
        serve(process, thread);
    }
}

void disk_record(struct process *process, const struct shm_record *record, const void *data)
{
    switch ((enum shm_file_record)record->kind) {
    case RECORD_DISK:
        on_request(process, record->disk.thread);
        return;
    case RECORD_DISK_NOTICE:
        SHM_ASSERT(!fs_may_block(record->notice.op));
        if (record->notice.op == FS_CLOSE) {
            counter_files_on_close(process, record->notice.file);
        }
        fs_call(process->env, &(struct fs_call){.op = record->notice.op,
                                                .file = record->notice.file,
                                                .process = record->notice.pid,
                                                .thread = record->notice.thread});
        return;
    case RECORD_DISK_STAGE:
        stage(process, record, data);
        return;
    }
}
