/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The episodes of programs as units of work and storage. Before the runs of a seed, all workers
 * share the episodes that the results file lacks. The order of each run then only adds them up. */
#ifndef SQUALL_CAMPAIGN_EPISODE_WORK_H
#define SQUALL_CAMPAIGN_EPISODE_WORK_H

#include "analysis/outcome/asked.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/shard.h"
#include "sim/worker/pool.h"

struct episode_work {
    struct results *results;
    const struct pool_options *pool; /* of the runs; it gets a cache for each cell that needs one */
    const struct results_identity *identities;
    const int64_t *cell_ids;
    struct shard shard;
    struct progress *progress; /* it counts episodes while they run */
};

/* True if the shards divide the episodes of each of the cell's seeds, because they outnumber the
 * seeds. Only the merged results then have its runs. */
bool episode_work_is_divided(const struct plan *plan, uint32_t cell, const struct shard *shard);
/* Runs and stores what all cells lack for the seed of this order, unless the pool is cancelled. */
[[nodiscard]] bool episode_work_run(const struct episode_work *work, struct order run,
                                    struct err *err);
void episode_work_release(const struct episode_work *work);
/* Adds the runs to merged results whose shards have divided them, if no episode is missing. */
[[nodiscard]] bool episode_work_join(struct results *results, const struct plan *plan,
                                     const struct asked *asked, uint64_t *added, struct err *err);

#endif
