/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The watchdog device. `number` is one of its two device numbers (shm_device.h). */
#ifndef SQUALL_PRELOAD_WATCHDOG_H
#define SQUALL_PRELOAD_WATCHDOG_H

#include "sim/process/preload/core/fd.h"

/* Opens the device, which starts its timer. Returns a descriptor or -errno. */
long watchdog_open(uint32_t number, uint32_t flags);
void watchdog_stat(uint32_t number, struct stat *status);

#endif
