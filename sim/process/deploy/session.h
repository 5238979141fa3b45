/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's side of sim/host/program/session.h. */
#ifndef SQUALL_PROCESS_SESSION_H
#define SQUALL_PROCESS_SESSION_H

#include "sim/host/program/session.h"
#include "sim/process/host/process.h"

/* Starts a struct session, or passes on its input and signal. Call it on the main fiber. */
void session_update(struct sq_env *env, void *argument);
/* Call it between events, and first before session_update is posted. From then on the node
 * outlives its main program, which may be about to end in an event that is already queued. */
enum session_need session_need_of(struct sq_env *env, const struct session *session);

#endif
