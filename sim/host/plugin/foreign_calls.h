/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Detects a plugin's unsimulated calls, which act on the real machine in real time. */
#ifndef SQUALL_SIM_FOREIGN_CALLS_H
#define SQUALL_SIM_FOREIGN_CALLS_H

/* Returns the unsimulated functions used by the plugin just loaded and by its libraries. The list
 * has no duplicates, ends with NULL and is valid until the program exits. `is_on_sqlite`: set if
 * the plugin calls the SQLite that squall has loaded, without configuring it. */
const char *const *foreign_calls_find(bool *is_on_sqlite);

#endif
