/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/quote_mark.h"
#include "sim/process/deploy/shell.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/process/deploy/fatal_line.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/log_checks.h"
#include "sim/process/deploy/scripts.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/paths.h"
#include "sim/process/host/spawn.h"
#include "sim/host/program/program.h"
#include "sim/process/shm/shm_container.h"

#include <errno.h>
#include <stdio.h>
#include <sys/wait.h>

#define TAIL_SIZE      380 /* a violation's message has room for it */
#define CANNOT_EXECUTE 126 /* statuses of a POSIX shell */
#define NOT_FOUND      127

struct shell {
    struct shell *next;
    struct shell_options options;
    int32_t pid;
    uint32_t connects; /* of the node, at its start */
    sq_timer timer;
    sq_time deadline;
    bool has_timed_out;
    bool has_overflowed;
    bool is_missing;
    struct log_splitter out;
    struct log_splitter errors;
    struct fatal_line fatal;
    char last_line[200];
    char tail[TAIL_SIZE];
    char *output;
    size_t size;
    size_t capacity;
};

/* Drops the oldest lines to make room. */
static void keep_line(struct shell *shell, const char *line)
{
    size_t length = strnlen(line, sizeof(shell->last_line) - 1);
    while (((unsigned char)line[length] & 0xc0) == 0x80) { /* inside a character */
        length--;
    }
    (void)snprintf(shell->last_line, sizeof(shell->last_line), "%.*s", (int)length, line);
    const char *kept = shell->tail;
    while (strlen(kept) + sizeof(PROGRAM_QUOTE_MARK) + length > TAIL_SIZE) {
        kept = strchrnul(kept + 1, '\n');
    }
    const size_t size = strlen(kept);
    memmove(shell->tail, kept, size);
    (void)snprintf(shell->tail + size, TAIL_SIZE - size, PROGRAM_QUOTE_MARK "%.*s", (int)length,
                   line);
}

static void print_line(struct process *process, const struct shell *shell, const char *line)
{
    struct sq_env *env = process->env;
    const size_t size = strlen(shell->options.label) + strlen(line) + sizeof("[] ");
    char *text = env->mem->alloc(env, size);
    (void)snprintf(text, size, "[%s] %s", shell->options.label, line);
    program_print(env, text);
    env->mem->free(env, text);
}

static void on_line(struct process *process, void *context, const char *line)
{
    struct shell *shell = context;
    const char *restored = paths_restore(process, line);
    const char *shown = secrets_mask(restored);
    if (line[0] != '\0') {
        keep_line(shell, shown);
        blame_on_line(process, restored);
        fatal_line_read(&shell->fatal, secrets_mask_early(restored), program_now(process->env));
    }
    if (shell->options.label != NULL) {
        print_line(process, shell, shown);
        log_checks_read_line(process, line);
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

static void on_missing(void *context)
{
    struct shell *shell = context;
    shell->is_missing = true;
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
    if (shell->timer != 0) {
        env->clock->cancel(env, shell->timer);
    }
    log_split_end(process, &shell->out);
    log_split_end(process, &shell->errors);
    if (shell->has_timed_out) {
        char limit[32];
        (void)snprintf(
            how, sizeof(how), PHRASE_TIMED_OUT,
            units_format_duration(program_options(env)->command_timeout_ns, limit, sizeof(limit)));
    } else if (shell->has_overflowed) {
        (void)snprintf(how, sizeof(how), PHRASE_TOO_MUCH, SHELL_OUTPUT_MAX >> 20);
    } else {
        spawn_describe_status(status, how, sizeof(how));
    }
    (void)snprintf(failure, sizeof(failure), "%s%s%s", how, shell->last_line[0] != '\0' ? ": " : "",
                   shell->last_line);
    char error[FATAL_LINE_SIZE];
    fatal_line_explain(&shell->fatal, shell->last_line, program_now(env), error);
    const bool has_failed = status != 0 || shell->has_timed_out || shell->has_overflowed;
    const char *refusal = has_failed ? blame_command(process, shell->connects) : NULL;
    char excuse[384];
    (void)snprintf(excuse, sizeof(excuse), "%s after %s", how, refusal != NULL ? refusal : "");
    const struct shell_result result = {.failure = has_failed ? failure : NULL,
                                        .output = shell->output,
                                        .size = shell->size,
                                        .status = status,
                                        .has_timed_out = shell->has_timed_out,
                                        .is_unstarted = status == W_EXITCODE(CANNOT_EXECUTE, 0) ||
                                                        status == W_EXITCODE(NOT_FOUND, 0),
                                        .is_missing = shell->is_missing,
                                        .ending = how,
                                        .tail = shell->tail,
                                        .error = error,
                                        .excuse = refusal != NULL ? excuse : NULL};
    shell->options.on_done(process, shell->options.context, &result);
    env->mem->free(env, shell->output);
    env->mem->free(env, shell);
}

/* Both lists end with NULL. `rest` may be NULL. */
static const char **prepend(struct sq_env *env, const char *first, const char *const *rest)
{
    size_t count = 0;
    while (rest != NULL && rest[count] != NULL) {
        count++;
    }
    const char **list = env->mem->alloc(env, (count + 2) * sizeof(*list));
    list[0] = first;
    for (size_t i = 0; i < count; i++) {
        list[i + 1] = rest[i];
    }
    list[count + 1] = NULL;
    return list;
}

int32_t shell_start(struct process *process, const struct shell_options *options)
{
    SHM_ASSERT((options->command != NULL) != (options->words != NULL) && options->on_done != NULL);
    char main_pid[32]; /* as systemd sets it */
    (void)snprintf(main_pid, sizeof(main_pid), "MAINPID=%d", process->shm->main_pid);
    struct sq_env *env = process->env;
    const char **variables = prepend(env, main_pid, options->variables);
    char *command = options->words == NULL ? scripts_install(process, options->command) : NULL;
    const char *const words[] = {CONTAINER_SHELL, "-c", command, NULL};
    struct shell *shell = env->mem->alloc(env, sizeof(*shell));
    *shell = (struct shell){
        .next = process->shells,
        .options = *options,
        .connects = process->connects,
        .out = {.on_line = on_line, .context = shell, .is_checked = options->label != NULL}};
    shell->errors = shell->out;
    shell->pid = launch_spawn(
        process, &(struct spawn_options){.words = options->words != NULL ? options->words : words,
                                         .variables = variables,
                                         .on_stdout = on_stdout,
                                         .on_stderr = on_stderr,
                                         .on_missing = on_missing,
                                         .on_exit = on_exit_status,
                                         .context = shell});
    env->mem->free(env, command);
    env->mem->free(env, variables);
    const int32_t pid = shell->pid;
    if (pid < 0) {
        const struct shell_result result = {.failure = pid == -EAGAIN           ? PHRASE_NO_PROCESS
                                                       : options->words != NULL ? PHRASE_NO_PROGRAM
                                                                                : PHRASE_NO_SHELL,
                                            .is_unstarted = true,
                                            .is_missing = pid == -ENOENT};
        env->mem->free(env, shell);
        options->on_done(process, options->context, &result);
        return pid;
    }
    if (options->timeout_ns != SHELL_NO_TIMEOUT) {
        const sq_time timeout = options->timeout_ns != 0 ? options->timeout_ns
                                                         : program_options(env)->command_timeout_ns;
        shell->deadline = env->clock->monotonic(env) + timeout;
        shell->timer = env->clock->start(env, timeout, TIMER_SHELL);
    }
    process->shells = shell;
    return pid;
}

void shell_end(struct process *process)
{
    for (struct shell *shell = process->shells; shell != NULL; shell = shell->next) {
        if (shell->options.label != NULL) {
            log_split_abandon(process, &shell->out);
            log_split_abandon(process, &shell->errors);
        }
    }
}

void shell_expire(struct process *process)
{
    const sq_time now = process->env->clock->monotonic(process->env);
    for (struct shell *shell = process->shells; shell != NULL; shell = shell->next) {
        SHM_ASSERT(shell->pid > 0);
        const sq_time left = shell->deadline > now ? shell->deadline - now : 0;
        /* Only a timer that has fired cannot be moved. */
        if (shell->timer != 0 && !shell->has_timed_out &&
            !process->env->clock->rearm(process->env, shell->timer, left)) {
            shell->has_timed_out = true;
            launch_signal(process, shell->pid, SIGKILL); /* it may have left its group */
            launch_signal(process, -shell->pid, SIGKILL);
        }
    }
}
