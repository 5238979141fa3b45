/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's part in the life of a closed TCP connection (shm/shm_ports.h). The peer's FIN moves it
 * from FIN_WAIT2 to TIME_WAIT, and data or a reset ends it. It outlives the node's process. */
#ifndef SQUALL_PROCESS_TIME_WAIT_H
#define SQUALL_PROCESS_TIME_WAIT_H

#include "sim/process/host/process.h"

/* Call it for RECORD_CLOSE, while the socket still has its stream. */
void time_wait_on_close(struct process *process, uint32_t socket);
/* Call these when a FIN arrives, and when data or a reset arrives. `id` is that of the receiver's
 * stream. They ignore a connection that the program has not closed. */
void time_wait_on_fin(struct process *process, uint64_t id);
void time_wait_on_abort(struct process *process, uint64_t id);

/* Call it when the process has ended, before its connections are closed. */
void time_wait_save(struct process *process);
/* Restores what the previous process has left. */
void time_wait_restore(struct process *process);

#endif
