/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The latency of IOChaos, for a write that waits before it changes its file. */
#ifndef SQUALL_SIM_FAULT_DISK_H
#define SQUALL_SIM_FAULT_DISK_H

#include <stdint.h>

struct node;

/* Draws the delay that faults add to a write. The write itself must have DISK_WRITE_WAITED. */
int64_t fault_write_delay_ns(const struct node *node, const char *path);

#endif
