/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives squall the same setting for the CPU's timestamp counter as its programs. */
#ifndef SQUALL_PROCESS_TIMESTAMP_H
#define SQUALL_PROCESS_TIMESTAMP_H

/* Call these when a node starts and when it stops. In between, squall must enable the counter to
 * execute any program but its loader: the dynamic linker reads the counter, and would crash. */
void timestamp_disable(void);
void timestamp_restore(void);

#endif
