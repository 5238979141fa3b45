/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * RLIMIT_FSIZE. A function that returns -EFBIG has raised SIGXFSZ. */
#ifndef SQUALL_PRELOAD_FILE_LIMIT_H
#define SQUALL_PRELOAD_FILE_LIMIT_H

#include "sim/process/preload/fs/file.h"

/* Returns how many of the `size` bytes of an FS_WRITE, or of the target of an FS_COPY, are below
 * the limit, or -EFBIG. */
int64_t file_limit_write(const struct fs_call *call);
/* True if a file may not grow to this size. */
bool file_limit_is_exceeded(int64_t size);
/* For a size that exceeds the limit. Returns -EFBIG if the file would grow, or else 0. */
long file_limit_resize(const struct stat *status, int64_t size);

#endif
