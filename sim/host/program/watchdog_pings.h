/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The evidence that a program keeps pinging its watchdog (watchdog.h). */
#ifndef SQUALL_SIM_WATCHDOG_PINGS_H
#define SQUALL_SIM_WATCHDOG_PINGS_H

#include <stdbool.h>
#include <stdint.h>

struct node;

struct watchdog_pings {
    bool has_first; /* since the device was opened */
    int64_t first_ns;
    bool are_regular; /* in any boot, they have spanned a good part of the timeout */
};

struct watchdog_pings *operator_watchdog_pings(struct node *node);

#endif
