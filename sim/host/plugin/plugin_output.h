/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Plugin output capture. While a plugin's process runs, its stdout and stderr become trace lines
 * (node_say). Each line thus shows its time and node, and the runs of a campaign do not mix their
 * output. At other times, output is not redirected. */
#ifndef SQUALL_SIM_PLUGIN_OUTPUT_H
#define SQUALL_SIM_PLUGIN_OUTPUT_H

/* Applies to the plugin just loaded. */
void plugin_output_redirect(void);

#endif
