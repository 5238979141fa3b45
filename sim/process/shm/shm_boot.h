/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * No program starts at the instant of a boot, and many treat a time of 0 as unset. The uptime and
 * the monotonic clocks that programs see are therefore ahead of shm->now_ns. */
#ifndef SQUALL_PROCESS_SHM_BOOT_H
#define SQUALL_PROCESS_SHM_BOOT_H

#include <stdint.h>

#define BOOT_NS INT64_C(10000000000)

#endif
