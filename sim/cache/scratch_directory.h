/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A private directory that is removed when this process ends, even by SIGKILL, or calls execve. */
#ifndef SQUALL_CACHE_SCRATCH_DIRECTORY_H
#define SQUALL_CACHE_SCRATCH_DIRECTORY_H

#include "sim/base/err.h"

#include <stddef.h>

/* Returns its path, which has no links and at most `length_max` bytes, or NULL. It is in the first
 * of $TMPDIR, /var/tmp, /tmp, /dev/shm and $HOME that is writable and allows programs to
 * run. A process has at most one. Its subdirectories must stay accessible to their owner. */
[[nodiscard]] const char *scratch_directory_create(size_t length_max, struct err *err);

#endif
