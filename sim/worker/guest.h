/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A guest is user code that checks runs. It belongs to no node, and the run continues if it
 * crashes. */
#ifndef SQUALL_WORKER_GUEST_H
#define SQUALL_WORKER_GUEST_H

#include <stdbool.h>
#include <stddef.h>

/* Calls the guest outside all nodes, even while a node's code is waiting. Returns false if it
 * crashed or called exit, and `how` describes that. Not reentrant. */
bool guest_call(void (*call)(void *argument), void *argument, char *how, size_t size);

/* For death.h: true while a guest is running. */
bool guest_is_running(void);
/* Aborts the running guest. */
_Noreturn void guest_end(const char *how);

#endif
