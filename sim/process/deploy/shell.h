/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a shell command next to a node's program, within the option `commandTimeout`. */
#ifndef SQUALL_PROCESS_SHELL_H
#define SQUALL_PROCESS_SHELL_H

#include "sim/process/host/process.h"

#define SHELL_OUTPUT_MAX (16U << 20) /* bytes of collected output, above which a command fails */

struct shell_result {
    const char *failure; /* "exited with status 1: LAST LINE" or similar; NULL: it has succeeded */
    const char *output;  /* standard output, if collected */
    size_t size;
};

struct shell_options {
    const char *command;
    const char *label; /* precedes the command's lines in the log; NULL: they are not logged */
    bool collects;     /* standard output goes to the result instead of the log */
    /* Called once, unless the node goes down first. The result is valid during the call. */
    void (*on_done)(struct process *process, void *context, const struct shell_result *result);
    void *context;
};

/* The caller runs the program afterwards. */
void shell_start(struct process *process, const struct shell_options *options);
/* Handles TIMER_SHELL: kills the commands that have timed out. */
void shell_expire(struct process *process);

#endif
