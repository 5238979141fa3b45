/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The containers of a pod share their addresses and ports, but each has its own sockets. The sender
 * of a SYN or a datagram therefore looks for the container that has the socket. */
#ifndef SQUALL_PROCESS_SIBLINGS_H
#define SQUALL_PROCESS_SIBLINGS_H

#include "sim/process/host/process.h"
#include "sim/process/shm/shm_neighbor.h"

/* The container of the node's pod that receives a packet. If none has a socket for it, that is the
 * caller in its own pod, and the node in any other. */
sq_node siblings_find_listener(const struct process *process, sq_node node, struct shm_endpoint to);
sq_node siblings_find_receiver(const struct process *process, sq_node node, struct shm_endpoint to);
/* Answers NEIGHBOR_CLAIM or NEIGHBOR_LIST. */
bool siblings_answer(struct process *process, const struct shm_neighbor_request *request);
/* Gives the caller's kernel settings to the other containers, also to those that start later. */
void siblings_share_settings(struct process *process);
/* Records the interference `shared-ipc` if another container has the segment of the request. */
void siblings_check_segment(struct process *process, const struct shm_neighbor_request *request);
/* Records the interference `unshared-network`. `what` is a clause without a comma at its end. */
void siblings_report(struct process *process, const char *what);

#endif
