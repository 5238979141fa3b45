/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connects a node's copy of a segment (shm_recording.h) with the recording of CPU time. */
#ifndef SQUALL_PROCESS_RECORDING_H
#define SQUALL_PROCESS_RECORDING_H

#include "sim/process/host/process.h"

/* Starts to measure a node that has booted, if its scenario asks for that. */
void recording_begin(struct process *process);
void recording_before_turn(struct process *process);
void recording_after_turn(struct process *process);
/* Handles REQUEST_SEGMENT. False: the recording is full, and the run must end. */
bool recording_change_segment(struct process *process);

#endif
