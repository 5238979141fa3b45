/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A user's shell or command on a node of the model `process`, after world_hold (sim/run.h).
 * sim/debug/shell_session.c connects it to the user, and sim/process/deploy/session.c runs it. */
#ifndef SQUALL_SIM_SESSION_H
#define SQUALL_SIM_SESSION_H

#include "squall.h"

#define SESSION_INPUT_SIZE 4096 /* the longest line of a terminal */
#define SESSION_MODES_SIZE 36   /* the kernel's struct termios */

enum session_stream {
    SESSION_STDOUT,
    SESSION_STDERR,
    SESSION_MODES, /* the terminal's new modes */
    SESSION_NOTE,  /* a line from squall about the node, without a line break */
};

/* What the session needs to make progress. */
enum session_need {
    SESSION_NEEDS_TIME,
    SESSION_NEEDS_INPUT,
    SESSION_NEEDS_EITHER, /* it waits for input, and also for a socket */
};

struct session {
    const char *command; /* NULL: a shell that reads its commands from the input */
    const char *term;    /* the variable TERM; NULL: the session has no terminal */
    uint8_t modes[SESSION_MODES_SIZE];
    uint16_t window[4]; /* struct winsize */
    void (*on_output)(struct session *session, enum session_stream stream, const char *data,
                      size_t size);

    /* For the next update, which clears them. */
    bool is_posted;
    char input[SESSION_INPUT_SIZE];
    size_t input_size;
    bool has_end; /* of the input; on a terminal, only for one read */
    int signal;   /* for the foreground processes; SIGWINCH also applies `window` */

    /* From the model. */
    int32_t pid;         /* 0: it has not started */
    const char *failure; /* why it cannot start, or NULL */
    bool is_done;
    int status; /* as from wait(2) */
};

#endif
