/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/deploy/shell.h"
#include "sim/process/deploy/log.h"
#include "sim/process/host/spawn.h"
#include "sim/host/program.h"

#include <errno.h>
#include <stdio.h>

#define TEXT_OF(number) #number
#define MAINPID(pid)    "MAINPID=" TEXT_OF(pid) /* as systemd sets it */

struct shell {
    struct shell *next;
    struct shell_options options;
    int32_t pid;
    sq_timer timer;
    sq_time deadline;
    bool has_timed_out;
    bool has_overflowed;
    struct log_splitter out;
    struct log_splitter errors;
    char last_line[200];
    char *output;
    size_t size;
    size_t capacity;
};

static void on_line(struct process *process, void *context, const char *line)
{
    struct shell *shell = context;
    struct sq_env *env = process->env;
    if (line[0] != '\0') {
        (void)snprintf(shell->last_line, sizeof(shell->last_line), "%s", line);
    }
    if (shell->options.label != NULL) {
        const size_t size = strlen(shell->options.label) + strlen(line) + sizeof("[] ");
        char *text = env->mem->alloc(env, size);
        (void)snprintf(text, size, "[%s] %s", shell->options.label, line);
        program_print(env, text);
        env->mem->free(env, text);
    }
}

static void on_stdout(struct process *process, void *context, const char *data, size_t size)
{
    struct shell *shell = context;
    SHM_ASSERT(shell->size <= shell->capacity);
    if (!shell->options.collects) {
        log_split(process, &shell->out, data, size);
    } else if (shell->size + size > SHELL_OUTPUT_MAX) {
        shell->has_overflowed = true;
        launch_signal(process, -shell->pid, SIGKILL);
    } else if (size > 0) {
        if (shell->size + size > shell->capacity) {
            shell->capacity = 2 * (shell->size + size);
            shell->output =
                process->env->mem->realloc(process->env, shell->output, shell->capacity);
        }
        memcpy(shell->output + shell->size, data, size);
        shell->size += size;
    }
}

static void on_stderr(struct process *process, void *context, const char *data, size_t size)
{
    struct shell *shell = context;
    log_split(process, &shell->errors, data, size);
}

static void on_exit_status(struct process *process, void *context, int status)
{
    struct shell *shell = context;
    struct sq_env *env = process->env;
    char how[96];
    char failure[sizeof(how) + sizeof(shell->last_line) + 2];
    struct shell **link = &process->shells;
    while (*link != shell) {
        SHM_ASSERT(*link != NULL);
        link = &(*link)->next;
    }
    *link = shell->next;
    env->clock->cancel(env, shell->timer);
    log_split_end(process, &shell->out);
    log_split_end(process, &shell->errors);
    if (shell->has_timed_out) {
        (void)snprintf(how, sizeof(how), PHRASE_TIMED_OUT,
                       env->options[OPTION_COMMAND_TIMEOUT].text);
    } else if (shell->has_overflowed) {
        (void)snprintf(how, sizeof(how), PHRASE_TOO_MUCH, SHELL_OUTPUT_MAX >> 20);
    } else {
        spawn_describe_status(status, how, sizeof(how));
    }
    (void)snprintf(failure, sizeof(failure), "%s%s%s", how, shell->last_line[0] != '\0' ? ": " : "",
                   shell->last_line);
    const bool has_failed = status != 0 || shell->has_timed_out || shell->has_overflowed;
    const struct shell_result result = {has_failed ? failure : NULL, shell->output, shell->size};
    shell->options.on_done(process, shell->options.context, &result);
    env->mem->free(env, shell->output);
    env->mem->free(env, shell);
}

void shell_start(struct process *process, const struct shell_options *options)
{
    SHM_ASSERT(options->command != NULL && options->on_done != NULL);
    static const char *const variables[] = {MAINPID(SHM_FIRST_PID), NULL};
    const char *const words[] = {"/bin/sh", "-c", options->command, NULL};
    struct sq_env *env = process->env;
    struct shell *shell = env->mem->alloc(env, sizeof(*shell));
    *shell = (struct shell){.next = process->shells,
                            .options = *options,
                            .out = {.on_line = on_line, .context = shell},
                            .errors = {.on_line = on_line, .context = shell}};
    shell->pid = launch_spawn(process, &(struct spawn_options){.words = words,
                                                               .variables = variables,
                                                               .on_stdout = on_stdout,
                                                               .on_stderr = on_stderr,
                                                               .on_exit = on_exit_status,
                                                               .context = shell});
    if (shell->pid < 0) {
        const struct shell_result result = {.failure = shell->pid == -EAGAIN ? PHRASE_NO_PROCESS
                                                                             : PHRASE_NO_SHELL};
        env->mem->free(env, shell);
        options->on_done(process, options->context, &result);
        return;
    }
    const sq_time timeout = env->options[OPTION_COMMAND_TIMEOUT].number;
    shell->deadline = env->clock->monotonic(env) + timeout;
    shell->timer = env->clock->start(env, timeout, TIMER_SHELL);
    process->shells = shell;
}

void shell_expire(struct process *process)
{
    const sq_time now = process->env->clock->monotonic(process->env);
    for (struct shell *shell = process->shells; shell != NULL; shell = shell->next) {
        SHM_ASSERT(shell->pid > 0);
        const sq_time left = shell->deadline > now ? shell->deadline - now : 0;
        /* Only a timer that has fired cannot be moved. */
        if (!shell->has_timed_out &&
            !process->env->clock->rearm(process->env, shell->timer, left)) {
            shell->has_timed_out = true;
            launch_signal(process, shell->pid, SIGKILL); /* it may have left its group */
            launch_signal(process, -shell->pid, SIGKILL);
        }
    }
}
