/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps the files that builds for gcov and builds with `go build -cover` write on a node. squall
 * takes a file when the program closes it, so a later crash or power loss cannot destroy it.
 *
 * The directory gcov/ has the sum of each .gcda file, whose name is its path with '#' for '/'. The
 * directory go/ has Go's files, without duplicates. */
#ifndef SQUALL_PROCESS_COUNTER_FILES_H
#define SQUALL_PROCESS_COUNTER_FILES_H

#include "sim/host/fs/fs_call.h"
#include "sim/process/host/process.h"

/* Call these after an FS_OPEN that has succeeded, and before an FS_CLOSE. */
void counter_files_on_open(struct process *process, const struct fs_call *call, uint32_t file);
void counter_files_on_close(struct process *process, uint32_t file);

#endif
