/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a shell command next to a node's program, within the option `commandTimeout`. */
#ifndef SQUALL_PROCESS_SHELL_H
#define SQUALL_PROCESS_SHELL_H

#include "sim/process/host/process.h"

#define SHELL_OUTPUT_MAX (16U << 20) /* bytes of collected output, above which a command fails */
#define SHELL_NO_TIMEOUT (-1)

struct shell_result {
    const char *failure; /* "exited with status 1: LAST LINE" or similar; NULL: it has succeeded */
    const char *output;  /* standard output, if collected */
    size_t size;
    int status; /* as from wait(2), if the process has started */
    bool has_timed_out;
    bool is_unstarted;  /* the shell or the command cannot be executed */
    bool is_missing;    /* the first word certainly names no program that can run */
    const char *ending; /* unless is_unstarted: `failure` without the last line */
    const char *tail;   /* likewise: the last uncollected lines, each after a line break */
    const char *error;  /* likewise: the panic or exception among those lines, or "" */
    const char *excuse; /* `ending` and its likely cause, if that is a refusal (blame.h); or NULL */
};

struct shell_options {
    const char *command;
    const char *const *words; /* an argv up to a NULL, which runs without a shell in its place */
    int64_t timeout_ns;       /* 0: the option `commandTimeout` */
    const char *label; /* precedes the command's lines in the log; NULL: they are not logged, and
                          no probe or forbidden pattern sees them */
    bool collects;     /* standard output goes to the result instead of the log */
    const char *const *variables; /* further "NAME=VALUE", up to a NULL; NULL: none */
    /* Called once, unless the node goes down first. The result is valid during the call. */
    void (*on_done)(struct process *process, void *context, const struct shell_result *result);
    void *context;
};

/* Returns the pid, or a negative errno value after on_done. The caller runs the program
 * afterwards. */
int32_t shell_start(struct process *process, const struct shell_options *options);
/* Handles TIMER_SHELL: kills the commands that have timed out. */
void shell_expire(struct process *process);
/* Handles the incomplete lines of the running commands, as log_end does. */
void shell_end(struct process *process);

#endif
