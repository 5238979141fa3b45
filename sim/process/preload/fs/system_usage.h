/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The use of the CPUs and of memory that /proc reports. */
#ifndef SQUALL_PRELOAD_SYSTEM_USAGE_H
#define SQUALL_PRELOAD_SYSTEM_USAGE_H

#include "sim/process/preload/fs/system_file.h"

/* The ticks of all CPUs together. */
struct system_ticks {
    int64_t busy;
    int64_t idle;
};

struct system_ticks system_cpu_ticks(void);
/* /proc/stat */
void system_write_machine_stat(struct system_text *text);
void system_write_meminfo(struct system_text *text);

#endif
