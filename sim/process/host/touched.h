/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The memory that a node's programs have touched, from the host's /proc: their anonymous pages and
 * their memfds. The figure depends on the host, so it must not affect a run. */
#ifndef SQUALL_PROCESS_TOUCHED_H
#define SQUALL_PROCESS_TOUCHED_H

#include "sim/process/shm/shm.h"

#include <stdint.h>

#define TOUCHED_UNTOLD_BYTES (UINT64_C(1) << 52) /* stands for a figure that the host withholds */

/* A result of at most `harmless_bytes` may be an upper bound, which is cheaper to read. */
uint64_t touched_bytes(const struct shm *shm, uint64_t harmless_bytes);

#endif
