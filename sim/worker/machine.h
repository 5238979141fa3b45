/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The host of a campaign: its real clocks, and the version of the running program. */
#ifndef SQUALL_WORKER_MACHINE_H
#define SQUALL_WORKER_MACHINE_H

#include <stdint.h>

#define SQUALL_VERSION "0.10.0"

/* Returns the version and a hash of this executable, such as "0.4.0 (build 9f1c...)". A campaign
 * verifies a sample of another build's stored runs before it reuses them. */
const char *build_version(void);

/* Real clocks of this process, ns. */
int64_t real_wall_ns(void);
int64_t real_cpu_ns(void);

#endif
