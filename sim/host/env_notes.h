/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * sq_trace_ops.note, .input and .host_error; squall.h has their contracts. */
#ifndef SQUALL_SIM_ENV_NOTES_H
#define SQUALL_SIM_ENV_NOTES_H

#include "squall.h"

void env_note(struct sq_env *env, enum sq_note kind, const char *subject, const char *text);
void env_input(struct sq_env *env, enum sq_input kind, const char *path);
/* The same for a file of which a program has used only the status. */
void env_input_status(struct sq_env *env, const char *path);
/* Records interference if the node has just needed a file that the bundle lacks. */
void env_check_bundle(struct sq_env *env);
void env_host_error(struct sq_env *env, const char *text);
/* True while the run has so few notes of a kind that less important ones cannot displace others. */
bool env_has_spare_notes(struct sq_env *env, enum sq_note kind);

#endif
