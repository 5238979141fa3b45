/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * mmap of simulated files. A mapping is a copy in the node's memory, and writes to the file appear
 * in it. Writes to a shared mapping reach the file only through posix_files_write_back or on
 * unmapping, as if the kernel did no background writeback. Until then they are lost if the process
 * dies. */
#ifndef SQUALL_SIM_POSIX_FILES_MAP_H
#define SQUALL_SIM_POSIX_FILES_MAP_H

#include "squall.h"

#include <sys/types.h>

struct posix_files_range {
    int descriptor;
    off_t offset;
    size_t size;
};

/* Returns 0 and sets *address, or returns -errno. */
int posix_files_map(struct sq_env *env, const struct posix_files_range *range, bool is_written_back,
                    void **address);
/* Unmaps the mapping that starts at `address`. False: it does not map a simulated file. */
bool posix_files_unmap(struct sq_env *env, const void *address);
/* Returns 0, -errno, or 1 if `address` is not in a mapping of a simulated file. */
int posix_files_write_back(struct sq_env *env, const void *address, bool is_synced);
/* Copies data that was written to a file into the mappings of that file. */
void posix_files_show(struct sq_env *env, const struct posix_files_range *range, const void *data);

#endif
