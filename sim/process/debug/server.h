/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Answers gdb's packets while the process is stopped. The whole simulation waits meanwhile. gdb
 * sees the simulated pid and threads. */
#ifndef SQUALL_PROCESS_DEBUG_SERVER_H
#define SQUALL_PROCESS_DEBUG_SERVER_H

#include "sim/process/debug/files.h"
#include "sim/process/debug/remote.h"

struct server_stop {
    uint32_t slot;
    int signal;              /* of the host */
    enum tracee_event event; /* that has caused a SIGTRAP */
    bool is_exec;
};

enum server_action {
    SERVER_SERVES,
    SERVER_RESUMES, /* with tracee.step */
    SERVER_DETACHES,
    SERVER_QUITS,
};

struct server {
    struct remote remote;
    struct tracee tracee;
    struct files files;
    struct server_stop stop;
    int32_t pid;
    uint32_t selected; /* the slot whose registers gdb reads */
    bool awaits_stop;
    bool has_changed; /* gdb has written memory or registers */
    /* Adds the text of `monitor status`. */
    void (*describe)(struct text *text);
};

/* Reports the stop, and answers packets until gdb lets the process continue. */
enum server_action server_serve(struct server *server, struct server_stop stop);
/* Tells gdb that the process has ended with this status of wait(2). */
void server_report_end(struct server *server, int status);

#endif
