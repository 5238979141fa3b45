/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges the results of shards into those of one campaign. Nothing is run, and neither the scenario
 * file nor its plugins are needed. */
#ifndef SQUALL_CAMPAIGN_SHARD_MERGE_H
#define SQUALL_CAMPAIGN_SHARD_MERGE_H

#include "analysis/outcome/asked.h"
#include "analysis/results/results.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/input/plan.h"

struct shard_merge {
    uint64_t added;         /* runs */
    uint64_t known;         /* runs that were already present */
    uint64_t of_other_cpus; /* as in struct merge */
    uint64_t dropped;       /* surplus runs: a gate has decided, or estimates are precise enough */
    uint64_t asked;
    uint64_t missing;
    char digest[17];
    struct text absent; /* one line for each shard with missing runs */
};

/* Adds the runs of the files (struct stamp) to `results` and stores the outcome, as a campaign
 * does. `name` is what messages call `results`. After a failure, discard `results`. */
[[nodiscard]] bool shard_merge_run(struct shard_merge *joining, struct results *results,
                                   const char *name, const struct vec *files, struct err *err);
void shard_merge_release(struct shard_merge *joining);

/* Adds a line for each shard that lacks runs of the plan. Adds nothing if there were no shards. */
[[nodiscard]] bool shard_merge_tell_absent(struct results *results, const struct plan *plan,
                                           const struct asked *asked, struct text *text,
                                           struct err *err);

#endif
