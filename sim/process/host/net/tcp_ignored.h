/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Socket options that squall stores but does not simulate. These functions record the interference
 * `ignored-socket-option` when such an option would affect a connection on Linux. */
#ifndef SQUALL_PROCESS_TCP_IGNORED_H
#define SQUALL_PROCESS_TCP_IGNORED_H

#include "sim/process/host/process.h"

void tcp_ignored_report(struct process *process, const char *option);
/* The program has written this many bytes to a socket with SO_MAX_PACING_RATE. */
void tcp_ignored_on_write(struct process *process, uint32_t socket, size_t size);
/* This many bytes have arrived at a socket with TCP_WINDOW_CLAMP. */
void tcp_ignored_on_arrival(struct process *process, uint32_t socket, size_t size);
/* One of the node's connections has just retransmitted data. */
void tcp_ignored_on_retransmit(struct process *process);

#endif
