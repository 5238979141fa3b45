/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the stack traces of a node's programs to the run (sim/host/program/stacks.h). The programs
 * do not notice it. */
#ifndef SQUALL_PROCESS_INSPECT_H
#define SQUALL_PROCESS_INSPECT_H

#include "sim/host/program/stacks.h"
#include "sim/process/host/process.h"

/* For the process in shm->crash, which waits for squall. Many crashes are no failures, so outside a
 * replay this only unwinds the stack. */
void inspect_crash(struct process *process);
/* The node is about to report a failure. A recent crash of any of its processes explains that.
 * False: there was none. */
bool inspect_blame_crash(struct process *process);
/* The same for a node that is not ready. Without such a crash, its threads explain it. */
void inspect_unready(struct process *process);
/* A program has the turn, and the run is cut. The thread that runs stays halted. */
void inspect_running(struct process *process, bool may_hang);
/* The node is about to report the endless loop of this thread. */
void inspect_loop(struct process *process, uint32_t slot);
/* One thread with its frames, which no report of the run has. */
struct stack_thread inspect_thread(struct process *process, uint32_t slot);
/* The report of all threads at this instant; NULL: the request's condition does not hold. */
struct stack_report *inspect_hang(struct process *process, enum stack_request request);
/* The member of struct operator_ops. */
void inspect_node(struct sq_env *env, enum stack_request request);
void inspect_release(struct process *process);

#endif
