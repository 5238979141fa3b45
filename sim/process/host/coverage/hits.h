/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's side of shm_coverage.h. For each measured file of code, the directory work/ has its hits
 * in NUMBER, a copy of it in NUMBER.elf, and its path in NUMBER.path. */
#ifndef SQUALL_PROCESS_COVERAGE_HITS_H
#define SQUALL_PROCESS_COVERAGE_HITS_H

#include "sim/process/host/process.h"

/* Turns the measurement on for a node that starts, if the campaign has it. */
void coverage_hits_begin(struct process *process);
/* Answers the process that has the turn, and shows a file. */
void coverage_hits_answer(struct process *process);

#endif
