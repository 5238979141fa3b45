/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores a campaign's provenance: its host, time and command. */
#include "analysis/results/results.h"
#include "analysis/results/store.h"

bool results_begin_shard(struct results *results, const struct results_shard *shard,
                         int64_t *shard_id, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results,
        "INSERT INTO shard(campaign,idx,of,engine,host,argv,started_at) VALUES(?1,?2,?3,?4,?5,?6,"
        "?7)",
        err);
    if (statement == NULL) {
        return false;
    }
    bind_text(statement, 1, shard->campaign);
    bind_integer(statement, 2, shard->index);
    bind_integer(statement, 3, shard->of);
    bind_text(statement, 4, shard->engine);
    bind_text(statement, 5, shard->host);
    bind_text(statement, 6, shard->argv);
    bind_text(statement, 7, shard->started_at);
    if (!store_finish(results, statement, err)) {
        return false;
    }
    *shard_id = sqlite3_last_insert_rowid(results->db);
    return true;
}

bool results_set_plan(struct results *results, int64_t shard_id, int64_t scenario_id,
                      int64_t build_id, struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "INSERT INTO shard_plan VALUES(?1,?2,?3) ON CONFLICT DO NOTHING", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, shard_id);
    bind_integer(statement, 2, scenario_id);
    bind_integer(statement, 3, build_id);
    return store_finish(results, statement, err);
}

bool results_end_shard(struct results *results, int64_t shard_id, const char *finished_at,
                       uint64_t runs, int exit_code, struct err *err)
{
    sqlite3_stmt *statement = store_write(
        results, "UPDATE shard SET finished_at=?2, runs=?3, exit_code=?4 WHERE shard_id=?1", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, shard_id);
    bind_text(statement, 2, finished_at);
    bind_count(statement, 3, runs);
    bind_integer(statement, 4, exit_code);
    return store_finish(results, statement, err);
}

bool results_set_exit_code(struct results *results, int64_t shard_id, int exit_code,
                           struct err *err)
{
    sqlite3_stmt *statement =
        store_write(results, "UPDATE shard SET exit_code=?2 WHERE shard_id=?1", err);
    if (statement == NULL) {
        return false;
    }
    bind_integer(statement, 1, shard_id);
    bind_integer(statement, 2, exit_code);
    return store_finish(results, statement, err);
}
