/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The action idle-drop: a stateful firewall or NAT that forgets idle connections. */
#ifndef SQUALL_SIM_FAULT_FIREWALL_H
#define SQUALL_SIM_FAULT_FIREWALL_H

#include "sim/fault/process.h"

/* Tracks a packet that reaches the firewall. Returns false if the firewall drops it. */
bool firewall_passes(struct fault_process *process, struct net_way way, const struct flow *flow);

#endif
