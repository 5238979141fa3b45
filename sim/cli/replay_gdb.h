/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall replay --gdb. */
#ifndef SQUALL_CLI_REPLAY_GDB_H
#define SQUALL_CLI_REPLAY_GDB_H

#include "sim/cli/replay_arguments.h"
#include "sim/worker/failure_trace.h"

/* Finds where gdb is to stop, and replaces this process with gdb. */
int replay_gdb(const struct failure_trace *run, const struct replay_arguments *arguments);

#endif
