/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Limits and assertions that all parts of the shared memory (shm.h) use. */
#ifndef SQUALL_PROCESS_SHM_BASE_H
#define SQUALL_PROCESS_SHM_BASE_H

#include "sim/host/fs/credentials.h"

#include <stdint.h>
#include <string.h>

#define SHM_PROCESSES 128 /* processes of a node, including zombies */
#define SHM_THREADS   1024
#define SHM_NAME      256
#define SHM_NEVER     INT64_MAX

/* An invariant of the model or the node's kernel. A failure is a bug in squall: it voids the run,
 * and squall exits with status 5 and prints the file and line. Never assert a condition that a
 * program can violate. */
#define SHM_ASSERT(condition)                                                                      \
    (__builtin_expect(!!(condition), 1) ? (void)0                                                  \
                                        : shm_assert_failed(#condition, __FILE__, __LINE__))
/* squall and the loader each define it. */
[[noreturn]] void shm_assert_failed(const char *condition, const char *file, uint32_t line);

#endif
