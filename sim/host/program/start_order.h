/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The order in which Compose would create the containers of a system. */
#ifndef SQUALL_SIM_START_ORDER_H
#define SQUALL_SIM_START_ORDER_H

#include "squall.h"

/* For each node, the length of the longest chain of `after` that it waits for. The array is in the
 * calling node's heap. */
uint32_t *start_order_depths(struct sq_env *env);

#endif
