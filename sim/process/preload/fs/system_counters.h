/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The statistics of the disk, the network and descriptors that monitoring agents read in /proc.
 * A counter that squall does not keep is 0. */
#ifndef SQUALL_PRELOAD_SYSTEM_COUNTERS_H
#define SQUALL_PRELOAD_SYSTEM_COUNTERS_H

#include "sim/process/preload/fs/system_file.h"

void system_write_block_stat(struct system_text *text);
void system_write_diskstats(struct system_text *text);
void system_write_vmstat(struct system_text *text);

void system_write_file_count(struct system_text *text);
void system_write_io(struct system_text *text);
void system_write_fdinfo(struct system_text *text);

void system_write_interfaces(struct system_text *text);
void system_write_netstat(struct system_text *text);
void system_write_snmp(struct system_text *text);
void system_write_sockstat(struct system_text *text);
void system_write_sockstat6(struct system_text *text);

#endif
