/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `probes` and `forbiddenLog`: patterns that make log lines hit probes or violate
 * invariants. */
#ifndef SQUALL_PROCESS_LOG_CHECKS_H
#define SQUALL_PROCESS_LOG_CHECKS_H

#include "sim/process/host/process.h"

/* A pattern sees this much on both sides of the split of a long line. */
#define LOG_SEAM_BYTES 4096

void log_checks_begin(struct process *process);
void log_checks_read_line(struct process *process, const char *line);
/* Counts only the matches that span the offset `split`, where a long line was split. */
void log_checks_read_seam(struct process *process, const char *text, size_t split);

#endif
