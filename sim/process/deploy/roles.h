/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the role of a node, for selectors, triggers and the story. The source is the option
 * `roleCommand`, else the log with the option `roles`, else what the protocol knows. */
#ifndef SQUALL_PROCESS_ROLES_H
#define SQUALL_PROCESS_ROLES_H

#include "sim/process/host/process.h"

/* Call at boot. */
void roles_begin(struct process *process);
void roles_read_line(struct process *process, const char *line);
/* A protocol has seen the role. The options take precedence. */
void roles_suggest(struct process *process, enum sq_role role);
/* Handles TIMER_ROLE: starts `roleCommand`. */
void roles_probe(struct process *process);

#endif
