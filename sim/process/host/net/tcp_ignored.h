/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Socket options that squall stores but does not simulate. These functions record the interference
 * `ignored-socket-option` when such an option would affect a connection on Linux. */
#ifndef SQUALL_PROCESS_TCP_IGNORED_H
#define SQUALL_PROCESS_TCP_IGNORED_H

#include "sim/process/host/process.h"

void tcp_ignored_report(struct process *process, const char *option);
/* The socket may have new options, and is about to get this many bytes from the program. */
void tcp_ignored_watch(struct process *process, uint32_t socket, size_t size);
/* The program writes this many bytes to a socket. */
void tcp_ignored_on_write(struct process *process, uint32_t socket, size_t size);
/* This many bytes have arrived at a socket with TCP_WINDOW_CLAMP. */
void tcp_ignored_on_arrival(struct process *process, uint32_t socket, size_t size);

#endif
