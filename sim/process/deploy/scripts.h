/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies scripts from the scenario's directory into a container, which sees no file of the host. */
#ifndef SQUALL_PROCESS_SCRIPTS_H
#define SQUALL_PROCESS_SCRIPTS_H

#include "sim/process/host/process.h"

/* Returns the shell command with the paths of the copies, on the node's heap. Without an image, the
 * command stays as it is. */
char *scripts_install(struct process *process, const char *command);

#endif
