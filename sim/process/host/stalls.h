/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's side of the fault `stall`: its settings, its counts, and the records of its pauses. */
#ifndef SQUALL_PROCESS_STALLS_H
#define SQUALL_PROCESS_STALLS_H

#include "sim/process/host/process.h"

/* These copy the settings to the shared memory, and the counts back. */
void stalls_load(struct process *process);
void stalls_save(struct process *process);
/* Handles RECORD_PAUSE, RECORD_RESUME and RECORD_NO_PAUSES. */
void stalls_record(struct process *process, const struct shm_record *record, const void *data);

#endif
