/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What programs need of the host's CPU and kernel. This code runs in squall. */
#ifndef SQUALL_PROCESS_ARCH_HOST_H
#define SQUALL_PROCESS_ARCH_HOST_H

/* Why programs cannot run on this host, and the remedy. NULL: they can. */
const char *arch_host_obstacle(void);

#endif
