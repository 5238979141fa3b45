/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A guest is user code that checks runs. It belongs to no node, and the run continues if it
 * crashes. */
#ifndef SQUALL_WORKER_CHECKER_GUARD_H
#define SQUALL_WORKER_CHECKER_GUARD_H

#include <stddef.h>

/* Calls the guest outside all nodes, even while a node's code is waiting. Returns false if it
 * crashed or called exit, and `how` describes that. Not reentrant. */
bool checker_guard_call(void (*call)(void *argument), void *argument, char *how, size_t size);

/* For fatal_signal.h: true while a guest is running. */
bool checker_guard_is_running(void);
/* Aborts the running guest. */
[[noreturn]] void checker_guard_end(const char *how);

#endif
