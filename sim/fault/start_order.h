/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The order in which services return in an outage test. Docker starts the containers that have a
 * restart policy, in no order. The others stay down until `docker compose up`, which waits for
 * their dependencies. */
#ifndef SQUALL_FAULT_START_ORDER_H
#define SQUALL_FAULT_START_ORDER_H

#include "sim/host/node.h"

/* True: the node has dependencies to wait for, and starts once they are ready. */
bool start_order_defers(struct node *node);

#endif
