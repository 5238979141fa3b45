/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * /proc/mounts and /proc/PID/mountinfo. */
#ifndef SQUALL_PRELOAD_SYSTEM_MOUNTS_H
#define SQUALL_PRELOAD_SYSTEM_MOUNTS_H

#include "sim/process/preload/fs/system_file.h"

void system_write_mounts(struct system_text *text);
void system_write_mountinfo(struct system_text *text);

#endif
