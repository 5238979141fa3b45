/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Processes that squall starts on a running node besides its main program, such as clients and
 * operator commands. Their exit is no violation.
 *
 * These functions only change the node's state, and the caller then calls run_until_idle. The
 * callbacks run inside run_until_idle and may call any of them. When the node is killed, its
 * processes end without a callback. */
#ifndef SQUALL_PROCESS_SPAWN_H
#define SQUALL_PROCESS_SPAWN_H

#include "sim/process/host/process.h"

typedef void spawn_output(struct process *process, void *context, const char *data, size_t size);

struct spawn_options {
    /* The argv, which ends with NULL. The program is looked up like that of the option `command`.
     * NULL: the node's `command` and `arguments`. */
    const char *const *words;
    const char *const *variables; /* further "NAME=VALUE" entries, ending with NULL; may be NULL */
    bool has_input;               /* launch_write fills standard input; false: it is empty */
    /* Output of the process and its descendants. NULL: it goes to the node's log. */
    spawn_output *on_stdout;
    spawn_output *on_stderr;
    /* Not NULL: all streams are shm->terminal, and this gets each struct shm_terminal_modes. */
    spawn_output *on_modes;
    /* Precedes `on_exit` if the image has no such program that can run. May be NULL. */
    void (*on_missing)(void *context);
    /* The last callback, with a status of wait(2). Later output of descendants goes to the node's
     * log. May be NULL. */
    void (*on_exit)(struct process *process, void *context, int status);
    void *context;
};

/* Starts a process in the node's directory, with the node's environment. Returns its pid, which is
 * also its process group. -EAGAIN: the node has too many processes. -ENOENT: the program cannot
 * run. */
int32_t launch_spawn(struct process *process, const struct spawn_options *options);
/* Append to and close the standard input. They have no effect once the process has ended. */
void launch_write(struct process *process, int32_t pid, const void *data, size_t size);
void launch_close_input(struct process *process, int32_t pid);
/* True if the process or its group has read all input, and is probably waiting for more. */
bool launch_awaits_input(struct process *process, int32_t pid);
/* The description of its standard input, if that is open and has no unread data; else 0. */
uint32_t spawn_empty_input(struct process *process, int32_t pid);
/* Keeps the node up when its main program ends. Only `on_exit` and `context` apply. */
void spawn_outlive_main(struct process *process, const struct spawn_options *options);
/* Sends a signal as kill(2) does: to a pid, to the group -pid, or with -1 to every process. The
 * main program has shm->main_pid. Signal 0 only tests. False: there is no such process. */
bool launch_signal(struct process *process, int32_t pid, int signal);

/* Writes "exited with status 3" or "was killed by signal 9 (SIGKILL)". */
void spawn_describe_status(int status, char *text, size_t size);
/* The same for a signature. `description` is the text of spawn_describe_status. */
struct signature_program spawn_sign_status(int status, const char *description);

/* Handle a RECORD_OUTPUT and a RECORD_ENDED. False: no callback takes the output. */
bool spawn_record_output(struct process *process, const struct shm_record *record,
                         const char *data);
void spawn_record_exit(struct process *process, const struct shm_record *record);

#endif
