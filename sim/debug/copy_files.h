/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies the files of simulated disks to a directory of the host. It follows no symbolic link and
 * replaces no file, so it writes nothing outside that directory. */
#ifndef SQUALL_DEBUG_COPY_FILES_H
#define SQUALL_DEBUG_COPY_FILES_H

#include "sim/base/err.h"
#include "sim/core/world.h"

struct copy_files_options {
    const char *directory;
    struct node *node; /* NULL: each node gets a subdirectory */
    bool is_durable;   /* what survives a power loss that discards all unsynced changes */
};

struct copy_files_count {
    uint64_t files; /* with symbolic links */
    uint64_t bytes;
    uint64_t special; /* sockets, FIFOs and devices, which are not copied */
};

/* True if the directory is new or empty. */
[[nodiscard]] bool copy_files_check(const char *directory, struct err *err);
/* Crashes all nodes of a held run (world_hold). After an error, it still copies the other files. */
[[nodiscard]] bool copy_files(struct world *world, const struct copy_files_options *options,
                              struct copy_files_count *count, struct err *err);

#endif
