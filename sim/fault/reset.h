/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The reset of a host by its watchdog: a power loss that no fault of the scenario has caused. */
#ifndef SQUALL_SIM_FAULT_RESET_H
#define SQUALL_SIM_FAULT_RESET_H

#include "sim/core/world.h"

struct fault_set;
struct node;

/* True if a fault has acted since the node's host was turned on, or has caused the reset of another
 * host that was off in that time. Call it once before each reset. */
bool fault_explains_reset(struct fault_set *set, const struct node *node, int64_t reboot_ns);
/* True if a fault has acted since the node's host was turned on. */
bool fault_has_disturbed_boot(const struct fault_set *set, const struct node *node);
/* The earliest start from this instant on, among the latest injections of all faults. INT64_MAX:
 * there is none. */
int64_t fault_first_start_since(const struct fault_set *set, int64_t since_ns);
/* Turns the node's host off for `reboot_ns`. Its nodes then boot, unless a fault holds them down.
 */
void fault_reset_host(struct fault_set *set, struct node *node, int64_t reboot_ns);
/* True from a reset of the node's host until its reboot. */
bool fault_is_rebooting(const struct fault_set *set, sq_node node);
/* Ends all reboots now. */
void fault_end_reboots(struct fault_set *set);

/* True if a fault or a surge of load has been active at any time since this instant. */
bool fault_has_acted_since(const struct fault_set *set, int64_t since_ns);

#endif
