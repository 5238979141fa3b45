/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Spends the CPU costs of a program (shm_compute.h) on the simulated CPU of its host. */
#ifndef SQUALL_PROCESS_COMPUTE_H
#define SQUALL_PROCESS_COMPUTE_H

#include "sim/process/host/process.h"

/* Copies the costs from the options to the shared memory. */
void compute_begin(struct process *process);
/* Handles a RECORD_COMPUTE. */
void compute_record(struct process *process, const struct shm_record *record);

#endif
