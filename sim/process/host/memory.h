/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connects the memory faults (sim/host/program/program_memory.h) to the node's processes
 * (shm_memory.h). */
#ifndef SQUALL_PROCESS_HOST_MEMORY_H
#define SQUALL_PROCESS_HOST_MEMORY_H

#include "sim/process/host/process.h"

#define SIGNAL_STATUS 128 /* a shell or JVM exits with this plus the signal that ends it */

/* These copy the limits to the shared memory, and the counts back. */
void memory_load(struct process *process);
void memory_save(struct process *process);
/* True for a node with a `memoryLimit`. */
bool memory_is_watched(const struct process *process);
/* Call when the programs are idle until `timer_ns`. It notes a pod's container that is far above
 * its `memoryLimit`. The figure comes from the host, so it never affects the run. */
void memory_compare_with_limit(struct process *process, int64_t timer_ns);
/* The same for a REQUEST_SAMPLE. */
void memory_sample(struct process *process);
/* Handles a RECORD_MEMORY. */
void memory_record(struct process *process, const void *data);
/* The functions `limit_memory` and `oom_kill` of struct operator_ops. */
void memory_apply_limit(struct sq_env *env, void *unused);
void memory_oom_kill(struct sq_env *env, void *unused);
/* True if a memory limit has failed an allocation or killed a process since the node started. */
bool memory_was_exhausted(const struct process *process);
/* The end of a sentence about the program's exit that names the shortage, or "". */
const char *memory_cause(const struct process *process);
/* True if a memory fault explains this end of the main program, a status as from wait(2). */
bool memory_explains_exit(const struct process *process, int status);

#endif
