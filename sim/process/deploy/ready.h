/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `ready`: tests a node during the startup phase of a run (sim/host/startup.h) until
 * all its conditions hold. */
#ifndef SQUALL_PROCESS_READY_H
#define SQUALL_PROCESS_READY_H

#include "sim/process/host/process.h"

/* Returns NULL if the option is valid, else a message that is valid until the next call. */
const char *ready_refuse(const struct sq_value *conditions);
/* Starts the tests, if the run waits for this node. */
void ready_begin(struct process *process);
/* The program has logged a line. */
void ready_see_line(struct process *process, const char *line);
/* Ends the run with a violation that consists of `what` and the node's last lines of output. */
void ready_fail(struct process *process, const char *what, struct signature_program cause);

#endif
