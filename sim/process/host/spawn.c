/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connects the standard streams and the exit of spawned processes to their callbacks. */
#include "sim/process/host/spawn.h"
#include "sim/process/shm/shm_signal.h"

#include <errno.h>
#include <stdio.h>
#include <sys/wait.h>

/* A spawned process that has not ended. */
struct spawned {
    struct spawned *next;
    int32_t pid;
    uint32_t input;       /* the socket behind standard input; 0: none */
    uint64_t input_inode; /* the program frees the socket when it closes standard input */
    struct spawn_options options;
};

/* The link that points to the process, or to NULL. */
static struct spawned **link_of(struct process *process, int32_t pid)
{
    struct spawned **link = &process->spawned;
    while (*link != NULL && (*link)->pid != pid) {
        link = &(*link)->next;
    }
    return link;
}

int32_t launch_spawn(struct process *process, const struct spawn_options *options)
{
    struct shm *shm = process->shm;
    const uint32_t input = options->has_input ? shm_socket_new(shm, 0, 0) : 0;
    if (options->has_input && input == 0) {
        return -EAGAIN;
    }
    const struct shm_streams streams = {.input = input,
                                        .has_stdout = options->on_stdout != NULL,
                                        .has_stderr = options->on_stderr != NULL,
                                        .is_terminal = options->on_modes != NULL};
    const int32_t pid = launch_process(process, options->words, options->variables, &streams);
    if (pid < 0) {
        if (input != 0) {
            shm_socket_free(shm, input);
        }
        return pid;
    }
    SHM_ASSERT(*link_of(process, pid) == NULL);
    struct spawned *spawned = process->env->mem->alloc(process->env, sizeof(*spawned));
    *spawned =
        (struct spawned){process->spawned, pid, input, shm->net.socket[input].inode, *options};
    process->spawned = spawned;
    return pid;
}

/* The socket of a standard input that is open at both ends, or 0. */
static uint32_t input_of(struct process *process, int32_t pid)
{
    const struct spawned *spawned = *link_of(process, pid);
    if (spawned == NULL) {
        return 0;
    }
    const struct shm_socket *socket = &process->shm->net.socket[spawned->input];
    return socket->state != SOCKET_FREE && socket->inode == spawned->input_inode &&
                   !socket->is_ended
               ? spawned->input
               : 0;
}

void launch_write(struct process *process, int32_t pid, const void *data, size_t size)
{
    const uint32_t input = input_of(process, pid);
    SHM_ASSERT(size <= UINT32_MAX);
    if (input != 0) {
        shm_put(process->shm, input, data, (uint32_t)size);
    }
}

void launch_close_input(struct process *process, int32_t pid)
{
    const uint32_t input = input_of(process, pid);
    if (input != 0) {
        process->shm->net.socket[input].is_ended = true;
        shm_notify(process->shm, process->shm->net.socket[input].description, SHM_ALL_EVENTS);
    }
}

bool launch_awaits_input(struct process *process, int32_t pid)
{
    const struct shm *shm = process->shm;
    const uint32_t input = input_of(process, pid);
    const struct shm_socket *socket = &shm->net.socket[input];
    for (uint32_t i = 0; i < shm->threads && input != 0 && shm_unread(socket) == 0; i++) {
        if ((shm->net.fd.waits[i] & shm_wait_bit(socket->description)) != 0 &&
            shm->process[shm->thread[i].process].group == pid) {
            return true;
        }
    }
    return false;
}

uint32_t spawn_empty_input(struct process *process, int32_t pid)
{
    const uint32_t input = input_of(process, pid);
    const struct shm_socket *socket = &process->shm->net.socket[input];
    return input != 0 && shm_unread(socket) == 0 ? socket->description : 0;
}

void spawn_outlive_main(struct process *process, const struct spawn_options *options)
{
    struct spawned *spawned = process->env->mem->alloc(process->env, sizeof(*spawned));
    *spawned = (struct spawned){
        .next = process->spawned, .pid = process->shm->main_pid, .options = *options};
    process->spawned = spawned;
    struct shm *shm = process->shm;
    shm->outlives_main = true;
    /* A program that has run ahead may have ended already. */
    for (uint32_t at = process->outbox_read; at + sizeof(struct shm_record) <= shm->outbox_size;) {
        struct shm_record record;
        memcpy(&record, shm->outbox + at, sizeof(record));
        record.kind = record.kind == RECORD_EXIT ? RECORD_ENDED : record.kind;
        memcpy(shm->outbox + at, &record, sizeof(record));
        at += shm_record_bytes(&record);
    }
}

bool launch_signal(struct process *process, int32_t pid, int signal)
{
    struct shm *shm = process->shm;
    struct shm_signal sent;
    bool is_found = false;
    SHM_ASSERT(signal >= 0 && signal <= SHM_SIGNAL_MAX);
    memset(&sent, 0, sizeof(sent));
    sent.thread = SHM_THREADS;
    sent.info.si_signo = signal;
    sent.info.si_code = SI_USER;
    sent.info.si_pid = 1;
    for (sent.process = 0; shm_has_process(shm, sent.process); sent.process++) {
        const struct shm_process *target = &shm->process[sent.process];
        if (target->state != PROCESS_LIVE ||
            (pid != -1 && pid != target->pid && pid != -target->group)) {
            continue;
        }
        is_found = true;
        if (signal != 0) {
            shm_signal_send(shm, &sent);
        }
    }
    return is_found;
}

void spawn_describe_status(int status, char *text, size_t size)
{
    if (WIFEXITED(status)) {
        (void)snprintf(text, size, PHRASE_EXITED, WEXITSTATUS(status));
        return;
    }
    const char *name = sigabbrev_np(WTERMSIG(status));
    (void)snprintf(text, size, PHRASE_KILLED, WTERMSIG(status), name != NULL ? name : "RT");
}

struct signature_program spawn_sign_status(int status, const char *description)
{
    return (struct signature_program){.has_exited = WIFEXITED(status),
                                      .exit_status = WEXITSTATUS(status),
                                      .has_aborted =
                                          WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT,
                                      .phrase = WIFEXITED(status) ? "" : description};
}

bool spawn_record_output(struct process *process, const struct shm_record *record, const char *data)
{
    const struct spawned *spawned = *link_of(process, record->output.spawned_pid);
    const bool is_modes = record->output.stream == SHM_STREAM_MODES;
    if (spawned == NULL) {
        return is_modes;
    }
    const struct spawn_options *options = &spawned->options;
    spawn_output *callback = is_modes                     ? options->on_modes
                             : record->output.stream == 1 ? options->on_stdout
                                                          : options->on_stderr;
    SHM_ASSERT(callback != NULL);
    callback(process, options->context, data, record->size);
    return true;
}

void spawn_record_exit(struct process *process, const struct shm_record *record)
{
    const int32_t pid = record->ended.pid;
    launch_close_input(process, pid); /* descendants may still read it */
    struct spawned **link = link_of(process, pid);
    struct spawned *spawned = *link;
    if (spawned == NULL) {
        return;
    }
    const struct spawn_options options = spawned->options;
    *link = spawned->next;
    process->env->mem->free(process->env, spawned);
    if (record->ended.lacks_program != 0 && options.on_missing != NULL) {
        options.on_missing(options.context);
    }
    if (options.on_exit != NULL) {
        options.on_exit(process, options.context, record->ended.status);
    }
}
