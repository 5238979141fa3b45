/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The memory that a node's programs have touched, from the host's /proc: their private pages, and
 * the allocated pages of each shared memory object once. The figure depends on the host, so it must
 * not affect a run. */
#ifndef SQUALL_PROCESS_TOUCHED_H
#define SQUALL_PROCESS_TOUCHED_H

#include "sim/host/fs/fs.h"
#include "sim/process/host/process.h"

#include <stdint.h>

#define TOUCHED_UNTOLD_BYTES (UINT64_C(1) << 52) /* stands for a figure that the host withholds */

/* The files in memory, with the stores to their mappings. */
struct fs_memory_use touched_files(const struct process *process);
/* All other memory, which lasts only while processes hold it. Each process must be waiting for the
 * turn. A result of at most `harmless_bytes` may be an upper bound, which is cheaper to read. */
uint64_t touched_bytes(const struct process *process, uint64_t harmless_bytes);

#endif
