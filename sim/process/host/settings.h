/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the options `sysctls`, `ulimits` and `openFiles` to a node's shared memory. */
#ifndef SQUALL_PROCESS_SETTINGS_H
#define SQUALL_PROCESS_SETTINGS_H

#include "sim/process/host/process.h"

void settings_begin(struct process *process);
/* Records interference if a process would have reached `nproc` on Docker, which counts the tasks of
 * its user in all containers. */
void settings_check_tasks(struct process *process);

#endif
