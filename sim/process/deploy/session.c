/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The command leads a session as in setsid(2), which identifies its descendants. */
#include "sim/process/deploy/session.h"

#include "sim/base/host_view.h"
#include "sim/process/host/images.h"
#include "sim/process/host/spawn.h"

#include <errno.h>
#include <stdio.h>
#include <sys/epoll.h>

#define WORDS_MAX 256

static_assert(SESSION_MODES_SIZE == sizeof(struct shm_terminal_modes), "the same layout");

/* $0 is the name of the node. */
static const char start_shell[] =
    "if [ -t 0 ]; then export PS1=\"$0\\\\\\$ \"; fi; "
    "if command -v bash >/dev/null; then exec bash --norc; fi; exec " CONTAINER_SHELL;

/* -------------------------------------------------------------------------------------- output */

static void on_stdout(struct process *, void *context, const char *data, size_t size)
{
    struct session *session = context;
    session->on_output(session, SESSION_STDOUT, data, size);
}

static void on_stderr(struct process *, void *context, const char *data, size_t size)
{
    struct session *session = context;
    session->on_output(session, SESSION_STDERR, data, size);
}

static void on_modes(struct process *, void *context, const char *data, size_t size)
{
    struct session *session = context;
    session->on_output(session, SESSION_MODES, data, size);
}

static void on_command_exit(struct process *, void *context, int status)
{
    struct session *session = context;
    session->is_done = true;
    session->status = status;
}

static void on_main_exit(struct process *process, void *context, int status)
{
    struct session *session = context;
    char how[64];
    char text[256];
    spawn_describe_status(status, how, sizeof(how));
    (void)snprintf(text, sizeof(text), "the program of %.96s %s; the node stays up for the command",
                   process->env->name, how);
    session->on_output(session, SESSION_NOTE, text, strlen(text));
}

/* --------------------------------------------------------------------------------------- start */

/* Splits in place at spaces, and removes quotes. False: the text needs a shell. */
static bool split_words(char *text, const char *words[WORDS_MAX + 1])
{
    uint32_t count = 0;
    for (char *at = text + strspn(text, " \t"); *at != '\0'; at += strspn(at, " \t")) {
        char *end = at;
        char quote = '\0';
        if (count == WORDS_MAX) {
            return false;
        }
        words[count++] = at;
        for (; *at != '\0' && (quote != '\0' || strchr(" \t", *at) == NULL); at++) {
            if (quote != '\0' && *at == quote) {
                quote = '\0';
            } else if (quote == '\0' && strchr("'\"", *at) != NULL) {
                quote = *at;
            } else if (quote != '\'' && strchr(quote == '"' ? "$`\\" : "$`\\|&;<>()*?\n", *at)) {
                return false;
            } else {
                *end++ = *at;
            }
        }
        if (quote != '\0') {
            return false;
        }
        at += *at != '\0' ? 1 : 0;
        *end = '\0';
    }
    words[count] = NULL;
    return count > 0;
}

static void lead_session(struct shm *shm, const struct session *session)
{
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        struct shm_process *leader = &shm->process[i];
        if (leader->state == PROCESS_LIVE && leader->pid == session->pid) {
            leader->session = session->pid;
            leader->is_required = false;
        }
    }
    if (session->term != NULL) {
        shm->terminal = (struct shm_terminal){.session = session->pid, .foreground = session->pid};
        memcpy(&shm->terminal.modes, session->modes, sizeof(session->modes));
        memcpy(shm->terminal.window, session->window, sizeof(session->window));
    }
}

static void spawn(struct process *process, struct session *session, const char *const *words)
{
    char main_pid[32];
    char term[128];
    (void)snprintf(main_pid, sizeof(main_pid), "MAINPID=%d", process->shm->main_pid);
    (void)snprintf(term, sizeof(term), "TERM=%s", session->term != NULL ? session->term : "");
    const char *const variables[] = {main_pid, session->term != NULL ? term : NULL, NULL};
    const int32_t pid = launch_spawn(
        process, &(struct spawn_options){.words = words,
                                         .variables = variables,
                                         .has_input = true,
                                         .on_stdout = on_stdout,
                                         .on_stderr = on_stderr,
                                         .on_modes = session->term != NULL ? on_modes : NULL,
                                         .on_exit = on_command_exit,
                                         .context = session});
    if (pid < 0) {
        session->failure = pid == -EAGAIN ? "it has too many processes"
                           : host_view_is_rooted()
                               ? "the bundle has no " CONTAINER_SHELL
                                 ". Pack the run with --exec and the commands that you need"
                               : "this machine has no " CONTAINER_SHELL;
        return;
    }
    session->pid = pid;
    lead_session(process->shm, session);
}

static void start(struct process *process, struct session *session)
{
    struct sq_env *env = process->env;
    const struct pack *image = images_root(program_options(env));
    const char *command = session->command != NULL ? session->command : start_shell;
    const char *words[WORDS_MAX + 1] = {CONTAINER_SHELL, "-c", command,
                                        session->command != NULL ? "sh" : env->name};
    char *copy = memcpy(env->mem->alloc(env, strlen(command) + 1), command, strlen(command) + 1);
    if (image == NULL || pack_resolve(image, CONTAINER_SHELL) != PACK_NONE ||
        (session->command != NULL && split_words(copy, words))) {
        spawn(process, session, words);
    } else {
        session->failure = "its image has no " CONTAINER_SHELL ". Give --exec one program and its "
                           "arguments without shell syntax, or use --copy-files";
    }
    env->mem->free(env, copy);
}

/* --------------------------------------------------------------------------------------- input */

void session_update(struct sq_env *env, void *argument)
{
    struct process *process = process_of(env);
    struct session *session = argument;
    struct shm *shm = process->shm;
    if (session->pid == 0) {
        start(process, session);
    }
    if (session->input_size > 0) {
        launch_write(process, session->pid, session->input, session->input_size);
    }
    if (session->has_end && session->term == NULL) {
        launch_close_input(process, session->pid);
    } else if (session->has_end && shm->terminal.description != 0) {
        shm->terminal.has_end = true;
        shm_notify(shm, shm->terminal.description, SHM_ALL_EVENTS);
    }
    if (session->signal == SIGWINCH) {
        memcpy(shm->terminal.window, session->window, sizeof(session->window));
    }
    if (session->signal != 0 && session->term != NULL && session->pid != 0) {
        launch_signal(process, -shm->terminal.foreground, session->signal);
    }
    session->is_posted = session->has_end = false;
    session->input_size = 0;
    session->signal = 0;
    run_until_idle(process);
}

/* shm_fd.waits is only a filter. A blocking call holds the description that it reads, or an epoll
 * instance that watches it. poll(2) and select(2) hold none. */
static bool awaits_input(const struct shm *shm, uint32_t slot, uint32_t input)
{
    const struct shm_fd *fd = &shm->net.fd;
    const struct shm_held *held = &fd->held[slot];
    bool is_waiting = shm->thread[slot].polls_console;
    for (uint32_t i = 0; i < held->count && !is_waiting; i++) {
        is_waiting = held->description[i] == input;
        for (uint32_t watcher = fd->description[input].watchers; watcher != 0 && !is_waiting;
             watcher = fd->interest[watcher].next_watcher) {
            is_waiting = fd->interest[watcher].epoll == held->description[i] &&
                         (fd->interest[watcher].events & EPOLLIN) != 0;
        }
    }
    return is_waiting;
}

static bool has_socket(const struct shm_fd *fd, uint32_t process)
{
    for (uint32_t file = 0; file < fd->descriptor_end[process]; file++) {
        if (fd->description[fd->descriptor[process][file].description].kind == FD_SOCKET) {
            return true;
        }
    }
    return false;
}

enum session_need session_need_of(struct sq_env *env, const struct session *session)
{
    struct process *process = process_of(env);
    const struct shm *shm = process->shm;
    if (!shm->outlives_main) {
        spawn_outlive_main(process, &(struct spawn_options){.on_exit = on_main_exit,
                                                            .context = (void *)(uintptr_t)session});
    }
    const uint32_t input = spawn_empty_input(process, session->pid);
    bool needs_input = false;
    bool needs_socket = false;
    if (input == 0 || process->outbox_read != 0) {
        return SESSION_NEEDS_TIME;
    }
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        const struct shm_process *owner = &shm->process[thread->process];
        if (thread->state == THREAD_FREE || thread->is_stopped != 0 ||
            owner->session != session->pid ||
            (session->term != NULL && owner->group != shm->terminal.foreground)) {
            continue;
        }
        const uint64_t waits = shm->net.fd.waits[slot];
        const bool is_reader = waits != 0 && awaits_input(shm, slot, input);
        if (shm_can_run(shm, thread) || thread->awaits_disk != 0 || thread->is_computing) {
            return SESSION_NEEDS_TIME;
        }
        needs_input = needs_input || is_reader;
        needs_socket = needs_socket || ((waits & ~(is_reader ? shm_wait_bit(input) : 0)) != 0 &&
                                        has_socket(&shm->net.fd, thread->process));
    }
    return !needs_input   ? SESSION_NEEDS_TIME
           : needs_socket ? SESSION_NEEDS_EITHER
                          : SESSION_NEEDS_INPUT;
}
