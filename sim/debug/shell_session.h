/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a shell or a command on a node of a held run (world_hold), connected to squall's standard
 * streams. It advances virtual time until the command ends, but not while it waits for input. */
#ifndef SQUALL_DEBUG_SHELL_SESSION_H
#define SQUALL_DEBUG_SHELL_SESSION_H

#include <stdint.h>

struct node;

struct shell_session_options {
    struct node *node;   /* it is up, and runs programs */
    const char *command; /* NULL: a shell */
    bool has_terminal;   /* standard input and output are the user's terminal */
    int64_t timeout_ns;  /* of virtual time; INT64_MAX: none */
};

enum shell_session_end {
    SHELL_SESSION_EXITED,
    SHELL_SESSION_UNSTARTED,
    SHELL_SESSION_TIMED_OUT,
    SHELL_SESSION_CPU_LIMIT,
    SHELL_SESSION_NODE_DOWN,
    SHELL_SESSION_INTERRUPTED, /* also by a closed terminal or standard output */
};

struct shell_session_result {
    enum shell_session_end end;
    int status;          /* SHELL_SESSION_EXITED: as from wait(2) */
    const char *failure; /* SHELL_SESSION_UNSTARTED: the reason, about the node */
};

/* The world must not run afterwards. */
struct shell_session_result shell_session_run(const struct shell_session_options *options);

#endif
