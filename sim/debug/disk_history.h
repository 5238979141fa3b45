/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exports a run's disk history as git repositories, one per node. A commit is an event that changed
 * the node's files or its lifecycle state. Branch `main` has the files as in the page cache, and
 * `durable` as on the medium, so a power loss can undo at most their difference. If the process
 * keeps its own repository at the root of its disk, that one is copied at the end. */
#ifndef SQUALL_DEBUG_DISK_HISTORY_H
#define SQUALL_DEBUG_DISK_HISTORY_H

#include "sim/base/err.h"
#include "sim/worker/story/failure_trace.h"

/* Larger files end the export. */
#define DISK_HISTORY_FILE_BYTES (UINT64_C(256) << 20)

struct disk_history_place {
    int64_t ns;
    uint64_t event;
};

/* True if the directory is new or empty, so that writing repositories touches no user file. */
[[nodiscard]] bool disk_history_is_free(const char *folder, struct err *err);

struct disk_history_order {
    const char *folder; /* receives n1.git and so on, on success */
    int64_t from_ns;    /* earlier events are squashed into the first commit */
    struct disk_history_place until;
    struct disk_history_place failure; /* the last point before it; gets the tag `failure` */
    const char *failure_text;          /* NULL: there is none */
};

/* Runs up to `until` and writes the repositories. runner_finish ends the run. On failure no
 * repository is written, and the run may have stopped anywhere. Failure without an error means an
 * interrupt. */
[[nodiscard]] bool disk_history_write(const struct seed_request *run,
                                      const struct disk_history_order *order, struct err *err);

#endif
