/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of the node's control group (cgroup v2) that show its limits and their use. */
#ifndef SQUALL_PRELOAD_SYSTEM_CGROUP_H
#define SQUALL_PRELOAD_SYSTEM_CGROUP_H

#include "sim/process/preload/fs/system_file.h"

void system_write_cpu_max(struct system_text *text);
void system_write_cpu_stat(struct system_text *text);
void system_write_memory_max(struct system_text *text);
void system_write_memory_current(struct system_text *text);
void system_write_memory_stat(struct system_text *text);

#endif
