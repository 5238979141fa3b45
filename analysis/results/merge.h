/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merge: runs of the same campaign from several files in one, as if one machine had made them. A
 * run is known by what decides it, so one that is there already is not added twice. */
#ifndef SQUALL_ANALYSIS_RESULTS_MERGE_H
#define SQUALL_ANALYSIS_RESULTS_MERGE_H

#include "analysis/results/results.h"

struct merge {
    const char *path; /* of the file whose runs are added */
    /* For the message when the campaigns differ: the file that it is compared with (NULL: the
     * results), and what to do (NULL: --restart). */
    const char *reference;
    const char *advice;
    /* Runs of other seeds stay where they are. */
    bool (*is_asked)(const void *context, uint64_t seed);
    const void *context;
    uint64_t added;
    uint64_t known; /* were there already */
};

/* Adds the runs of the newest campaign of a file; all of them, or none when it fails. That of
 * another scenario, with other seeds or of another build is ERR_INPUT, and `err` says what differs.
 * A run that both have with different digests is kept as one that was done again. */
bool merge_add(struct results *results, struct merge *merge, struct err *err);

/* Adds the stamp of a shard to the table shard_seen (sim/campaign/freshness.h). */
bool merge_note_seen(struct results *results, uint64_t stamp, struct err *err);

/* Takes away runs of a cell that shards have made and nobody needs. */
bool merge_drop(struct results *results, int64_t cell_id,
                bool (*is_needed)(const void *context, uint64_t seed), const void *context,
                uint64_t *dropped, struct err *err);

#endif
