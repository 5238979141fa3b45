/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's side of sim/host/program/templates.h: finds the test commands of a container, and
 * runs them. */
#ifndef SQUALL_PROCESS_TEST_COMMANDS_H
#define SQUALL_PROCESS_TEST_COMMANDS_H

#include "sim/process/host/process.h"

/* Call at boot, when the node's files are mounted and no program runs yet. */
void test_commands_find(struct process *process);

#endif
