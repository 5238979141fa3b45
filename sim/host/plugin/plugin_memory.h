/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Plugin heap redirection. While node code runs, a plugin's allocations (malloc, new) come from the
 * node's memory: they vanish with the process and have the same address in every run. A plugin also
 * calls its own definition of a function, even if squall has loaded another. */
#ifndef SQUALL_SIM_PLUGIN_MEMORY_H
#define SQUALL_SIM_PLUGIN_MEMORY_H

/* Applies to the plugin just loaded. */
void plugin_memory_redirect(void);

#endif
