/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Performs the probes and hooks of a pod's container (sim/host/pod/pod_action.h). */
#ifndef SQUALL_PROCESS_PROTOCOL_KUBELET_H
#define SQUALL_PROCESS_PROTOCOL_KUBELET_H

#include "sim/process/host/process.h"

/* Call at each boot. It has no effect on a node outside a pod. */
void kubelet_begin(struct process *process);

#endif
