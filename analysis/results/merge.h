/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges the runs of one campaign from several files, as if one machine had made them. A run is
 * identified by the inputs that determine it, so it is never added twice. */
#ifndef SQUALL_ANALYSIS_RESULTS_MERGE_H
#define SQUALL_ANALYSIS_RESULTS_MERGE_H

#include "analysis/results/results.h"

struct merge {
    const char *path; /* the file whose runs are added */
    /* For the message when the campaigns differ: the file that it is compared with (NULL: the
     * results), and what to do (NULL: --restart). */
    const char *reference;
    const char *advice;
    /* Selects the seeds whose runs are added. */
    bool (*is_asked)(const void *context, uint64_t seed);
    const void *context;
    uint64_t added;
    uint64_t known;         /* runs that were already present */
    uint64_t of_other_cpus; /* runs of both files that differ, as their CPU features do */
};

/* Adds the runs of a file's newest campaign: all of them, or none on failure. A campaign with
 * another scenario, other seeds or another build is ERR_INPUT, and `err` names the difference. A
 * run that both files have with different digests is recorded as a rerun. */
[[nodiscard]] bool merge_add(struct results *results, struct merge *merge, struct err *err);

/* Adds the stamp of a shard to the table shard_seen (sim/campaign/freshness.h). */
[[nodiscard]] bool merge_note_seen(struct results *results, uint64_t stamp, struct err *err);

/* Deletes the runs of a cell that shards made but that are not needed. */
[[nodiscard]] bool merge_drop(struct results *results, int64_t cell_id,
                              bool (*is_needed)(const void *context, uint64_t seed),
                              const void *context, uint64_t *dropped, struct err *err);

#endif
