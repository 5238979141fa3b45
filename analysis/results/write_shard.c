/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores a campaign's provenance: its host, time and command. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"

bool results_begin_shard(struct results *results, const struct results_shard *shard,
                         int64_t *shard_id, struct err *err)
{
    const struct store_value row[] = {as_text(shard->campaign),  as_integer(shard->index),
                                      as_integer(shard->of),     as_text(shard->engine),
                                      as_text(shard->host),      as_text(shard->argv),
                                      as_text(shard->started_at)};
    if (!store_put(results,
                   "INSERT INTO shard(campaign,idx,of,engine,host,argv,started_at) "
                   "VALUES(?1,?2,?3,?4,?5,?6,"
                   "?7)",
                   row, ARRAY_COUNT(row), err)) {
        return false;
    }
    *shard_id = sqlite3_last_insert_rowid(results->db);
    return true;
}

bool results_set_plan(struct results *results, int64_t shard_id, int64_t scenario_id,
                      int64_t build_id, struct err *err)
{
    const struct store_value row[] = {as_integer(shard_id), as_integer(scenario_id),
                                      as_integer(build_id)};
    return store_put(results, "INSERT INTO shard_plan VALUES(?1,?2,?3) ON CONFLICT DO NOTHING", row,
                     ARRAY_COUNT(row), err);
}

bool results_end_shard(struct results *results, int64_t shard_id, const char *finished_at,
                       uint64_t runs, int exit_code, struct err *err)
{
    const struct store_value row[] = {as_integer(shard_id), as_text(finished_at), as_count(runs),
                                      as_integer(exit_code)};
    return store_put(results,
                     "UPDATE shard SET finished_at=?2, runs=?3, exit_code=?4 WHERE shard_id=?1",
                     row, ARRAY_COUNT(row), err);
}

bool results_set_exit_code(struct results *results, int64_t shard_id, int exit_code,
                           struct err *err)
{
    const struct store_value row[] = {as_integer(shard_id), as_integer(exit_code)};
    return store_put(results, "UPDATE shard SET exit_code=?2 WHERE shard_id=?1", row,
                     ARRAY_COUNT(row), err);
}
