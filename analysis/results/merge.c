/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges results files. The other file is attached as `other`, and everything is copied in one
 * transaction. Run rows are copied unchanged, table by table, in key order. Cell sums
 * are not copied, because runs in both files would count twice. They grow by the contributions of
 * the added runs (share.h).
 *
 * Whether there are enough runs is decided elsewhere. */
#include "analysis/results/merge.h"

#include "analysis/results/episode_rows.h"
#include "analysis/results/input_rows.h"
#include "analysis/results/software_rows.h"
#include "analysis/results/store.h"
#include "analysis/results/recount.h"
#include "analysis/results/sums.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_SHOWN 160 /* of two texts that differ */

/* ---------------------------------------------------------------------------- the same campaign */

struct comparing {
    const char *what;
    const struct merge *merge;
};

/* The first lines in which two texts differ. */
static void skip_same(const char **one, const char **other)
{
    while (**one != '\0' && strcspn(*one, "\n") == strcspn(*other, "\n") &&
           strncmp(*one, *other, strcspn(*one, "\n") + 1) == 0) {
        *one += strcspn(*one, "\n") + 1;
        *other += strcspn(*other, "\n") + 1;
    }
    *one += strspn(*one, " ");
    *other += strspn(*other, " ");
}

/* here, there */
static bool compare(struct results *results, void *context, sqlite3_stmt *row, struct err *err)
{
    const struct comparing *comparing = context;
    const char *here = (const char *)sqlite3_column_text(row, 0);
    const char *there = (const char *)sqlite3_column_text(row, 1);
    here = here == NULL ? "" : here;
    there = there == NULL ? "" : there;
    if (strcmp(here, there) == 0) {
        return true;
    }
    const struct merge *merge = comparing->merge;
    skip_same(&here, &there);
    return err_input(
        err, MISTAKE_DIFFERENT_CAMPAIGN,
        "'%s' belongs to a different campaign than '%s' and cannot be merged: %s is '%.*s' there, "
        "but '%.*s' here; %s",
        merge->path, merge->reference != NULL ? merge->reference : results->path, comparing->what,
        (int)(strcspn(there, "\n") < TEXT_SHOWN ? strcspn(there, "\n") : TEXT_SHOWN), there,
        (int)(strcspn(here, "\n") < TEXT_SHOWN ? strcspn(here, "\n") : TEXT_SHOWN), here,
        merge->advice != NULL ? merge->advice
                              : "use --restart to discard the results merged so far");
}

static bool check_same(struct results *results, const struct merge *merge, struct err *err)
{
#define BUILD(FILE)                                                                                \
    "(SELECT b.version || ', ' || b.compiler || ', ' || b.models || printf(', %x', b.build_id) "   \
    "FROM " FILE ".outcome_cell o JOIN " FILE ".cell c USING(cell_id) JOIN " FILE                  \
    ".build b USING(build_id) ORDER BY o.ord LIMIT 1)"
    static const struct {
        const char *what;
        const char *sql;
    } sames[] = {
        {"the scenario", "SELECT a.scenario, b.scenario FROM main.outcome a, other.outcome b"},
        {"a setting", "SELECT a.yaml, b.yaml FROM main.outcome a, other.outcome b"},
        {"the list of seeds", "SELECT a.seeds, b.seeds FROM main.outcome a, other.outcome b"},
        {"the build", "SELECT " BUILD("main") ", " BUILD("other") " FROM main.outcome"},
        {"the engine version, analysis version or number of attempts",
         "SELECT printf('%x', a.cell_id), printf('%x', b.cell_id) FROM main.outcome_cell a JOIN "
         "other.outcome_cell b USING(ord)"},
    };
#undef BUILD
    bool is_fine = true;
    for (uint32_t i = 0; i < ARRAY_COUNT(sames) && is_fine; i++) {
        struct comparing comparing = {sames[i].what, merge};
        is_fine = store_walk(results, sames[i].sql, 0, compare, &comparing, err);
    }
    return is_fine;
}

/* ------------------------------------------------------------------------------------ what goes
 * over */

#define ASKED_CELLS "(SELECT cell_id FROM other.outcome_cell)"

/* Rows that both files have are identical, so duplicates are ignored. */
static const char plan_sql[] =
    "INSERT OR IGNORE INTO main.scenario SELECT * FROM other.scenario WHERE scenario_id IN (SELECT "
    "scenario_id FROM other.cell WHERE cell_id IN " ASKED_CELLS ");"
    "INSERT OR IGNORE INTO main.build SELECT * FROM other.build WHERE build_id IN (SELECT build_id "
    "FROM other.cell WHERE cell_id IN " ASKED_CELLS ");"
#define OF_CELLS(TABLE)                                                                            \
    "INSERT OR IGNORE INTO main." TABLE " SELECT * FROM other." TABLE                              \
    " WHERE cell_id IN " ASKED_CELLS ";"
    OF_CELLS("cell") OF_CELLS("cell_param") OF_CELLS("cell_identity") OF_CELLS("cell_replay")
        OF_CELLS("model_value") OF_CELLS("fleet_service") OF_CELLS("fleet_estimator")
            OF_CELLS("threshold")
#undef OF_CELLS
    /* Metrics that only some of the runs have are looked for when they are asked for. */
    "UPDATE main.cell_identity AS i SET asks='' WHERE EXISTS (SELECT 1 FROM other.cell_identity o "
    "WHERE o.cell_id=i.cell_id AND o.asks<>i.asks);"
    "INSERT OR IGNORE INTO main.outcome SELECT * FROM other.outcome;"
    "INSERT OR IGNORE INTO main.outcome_cell SELECT * FROM other.outcome_cell;"
    /* Lines of the scenario as it was written: the stored text has others. */
    "CREATE TEMP TABLE IF NOT EXISTS claim_line(kind, name, line, PRIMARY KEY(kind, name)) WITHOUT "
    "ROWID;"
    "INSERT OR IGNORE INTO temp.claim_line SELECT kind, name, line FROM main.claim WHERE line>0;"
    "INSERT OR IGNORE INTO temp.claim_line SELECT kind, name, line FROM other.claim WHERE line>0;";

/* The runs that are taken, and those that both files have. A run has the same id in both. */
static const char ids_sql[] =
    "CREATE TEMP TABLE IF NOT EXISTS id(run_id INTEGER PRIMARY KEY, is_new INTEGER);"
    "DELETE FROM temp.id;"
    "INSERT INTO temp.id SELECT r.run_id, m.run_id IS NULL FROM other.run r LEFT JOIN main.run m "
    "ON m.run_id=r.run_id WHERE m.run_id IS NOT NULL OR (r.cell_id IN " ASKED_CELLS
    " AND r.seed NOT IN (SELECT seed FROM temp.strange)) ORDER BY r.run_id;"
    "DELETE FROM temp.id WHERE run_id IN temp.outdated;";

/* A migrated run may have no share. Only the totals of its cell then have its latencies. */
#define UNSHARED_CELLS                                                                             \
    " WHERE cell_id IN (SELECT cell_id FROM temp.id JOIN other.run USING(run_id) WHERE is_new "    \
    "AND run_id NOT IN (SELECT run_id FROM other.run_share));"
static const char totals_sql[] =
    "REPLACE INTO main.hist SELECT * FROM other.hist" UNSHARED_CELLS
    "REPLACE INTO main.probe SELECT * FROM other.probe" UNSHARED_CELLS
    "REPLACE INTO main.check_count SELECT * FROM other.check_count" UNSHARED_CELLS;
#undef UNSHARED_CELLS

/* Names first: what runs say of themselves are hashes of them. */
static const char names_sql[] =
    "INSERT OR IGNORE INTO main.check_count SELECT cell_id, name, 0, 0, 0, 0, 0 FROM "
    "other.check_count WHERE cell_id IN " ASKED_CELLS ";"
    "INSERT OR IGNORE INTO main.probe SELECT cell_id, name, src, 0, NULL FROM other.probe WHERE "
    "cell_id IN " ASKED_CELLS ";"
    "INSERT OR IGNORE INTO main.call_count SELECT cell_id, is_load, caller, callee, 0, 0, 0, 0 "
    "FROM other.call_count WHERE cell_id IN " ASKED_CELLS ";";

/* Matches the origin of runs. A shard is identified by its host, command and start time. */
#define SAME_SHARD                                                                                 \
    "m.idx=o.idx AND m.of=o.of AND m.host=o.host AND m.argv=o.argv AND m.started_at=o.started_at"
static const char shards_sql[] =
    "INSERT INTO main.shard(campaign, idx, of, engine, host, argv, started_at) SELECT o.campaign, "
    "o.idx, o.of, o.engine, o.host, o.argv, o.started_at FROM other.shard o JOIN other.shard_plan "
    "p USING(shard_id) WHERE p.scenario_id IN (SELECT scenario_id FROM main.cell) AND NOT EXISTS "
    "(SELECT 1 FROM main.shard m WHERE " SAME_SHARD ") ORDER BY o.shard_id;"
    "CREATE TEMP TABLE IF NOT EXISTS shard_here(there INTEGER PRIMARY KEY, here INTEGER);"
    "DELETE FROM temp.shard_here;"
    "INSERT INTO temp.shard_here SELECT o.shard_id, min(m.shard_id) FROM other.shard o JOIN "
    "main.shard m ON " SAME_SHARD " GROUP BY o.shard_id;"
    "UPDATE main.shard AS m SET (finished_at, runs, exit_code)=(SELECT o.finished_at, o.runs, "
    "o.exit_code FROM other.shard o JOIN temp.shard_here h ON h.there=o.shard_id WHERE "
    "h.here=m.shard_id) WHERE m.shard_id IN (SELECT here FROM temp.shard_here);"
    "INSERT OR IGNORE INTO main.shard_plan SELECT h.here, p.scenario_id, p.build_id FROM "
    "other.shard_plan p JOIN temp.shard_here h ON h.there=p.shard_id;"
    "INSERT INTO main.run_cost SELECT i.run_id, h.here, k.cpu_ns, k.wall_ns, k.rss_kib FROM "
    "temp.id "
    "i CROSS JOIN other.run_cost k ON k.run_id=i.run_id LEFT JOIN temp.shard_here h ON "
    "h.there=k.shard_id WHERE i.is_new;"
    "INSERT OR IGNORE INTO main.recheck SELECT i.run_id, h.here, q.trace_hash FROM other.recheck q "
    "JOIN temp.id i ON i.run_id=q.run_id LEFT JOIN temp.shard_here h ON h.there=q.shard_id;"
    "INSERT OR IGNORE INTO main.story SELECT i.run_id, s.ord, s.kind, s.start_ns, s.end_ns, s.who, "
    "s.whom, s.marked, s.text FROM other.story s JOIN temp.id i ON i.run_id=s.run_id;"
    "INSERT OR IGNORE INTO main.recheck SELECT i.run_id, h.here, o.trace_hash FROM temp.id i CROSS "
    "JOIN other.run o ON o.run_id=i.run_id JOIN main.run m ON m.run_id=i.run_id LEFT JOIN "
    "other.run_cost k ON k.run_id=i.run_id LEFT JOIN temp.shard_here h ON h.there=k.shard_id WHERE "
    "NOT i.is_new AND o.trace_hash<>m.trace_hash;"
    /* Two digests from one shard stay nondeterminism, even if the kept run is from another host. */
    "REPLACE INTO main.recheck SELECT i.run_id, NULL, iif(q.trace_hash=m.trace_hash, o.trace_hash, "
    "q.trace_hash) FROM other.recheck q JOIN temp.id i ON i.run_id=q.run_id JOIN other.run o ON "
    "o.run_id=i.run_id JOIN main.run m ON m.run_id=i.run_id LEFT JOIN other.run_cost k ON "
    "k.run_id=i.run_id WHERE NOT i.is_new AND q.trace_hash<>o.trace_hash AND "
    "(q.shard_id IS NULL OR q.shard_id=k.shard_id);";
#undef SAME_SHARD

/* Finds the seeds of the other file that the current campaign does not request. */
static bool find_strange(struct results *results, const struct merge *merge, struct err *err)
{
    struct vec seeds; /* uint64_t */
    vec_init(&seeds, sizeof(uint64_t), UINT32_MAX);
    bool is_fine = store_execute(results,
                                 "CREATE TEMP TABLE IF NOT EXISTS strange(seed TEXT PRIMARY KEY) "
                                 "WITHOUT ROWID; DELETE FROM temp.strange",
                                 "read", err) &&
                   results_seeds(results, "other.run", &seeds, err);
    for (uint32_t i = 0; i < seeds.count && is_fine; i++) {
        const uint64_t seed = *(const uint64_t *)vec_at(&seeds, i);
        char hex[19];
        if (merge->is_asked(merge->context, seed)) {
            continue;
        }
        const struct store_value row[] = {as_text(store_hex(seed, hex))};
        is_fine =
            store_put(results, "INSERT INTO temp.strange VALUES(?1)", row, ARRAY_COUNT(row), err);
    }
    vec_release(&seeds);
    return is_fine;
}

/* How the rows of runs go over. */
struct copying {
    struct text sql;
    bool is_whole; /* all that the other file has are new */
};

/* A table with rows of runs. Most tables are empty, and are not asked for each run. */
static bool take_table(struct results *results, void *context, sqlite3_stmt *row, struct err *err)
{
    struct copying *copying = context;
    const char *name = (const char *)sqlite3_column_text(row, 0);
    char question[96];
    int64_t has_rows = 0;
    snprintf(question, sizeof(question), "SELECT EXISTS(SELECT 1 FROM other.\"%s\")", name);
    if (!store_integer(results, question, &has_rows, err)) {
        return false;
    }
    if (has_rows == 0) {
        return true;
    }
    /* SQLite copies the rows of a whole table as they are, without looking into them
     * (https://sqlite.org/src/file/src/insert.c, xferOptimization), where the one here is empty. */
    text_printf(&copying->sql,
                copying->is_whole
                    ? "INSERT INTO main.\"%1$s\" SELECT * FROM other.\"%1$s\";"
                    : "INSERT INTO main.\"%1$s\" SELECT o.* FROM temp.id i CROSS JOIN "
                      "other.\"%1$s\" o USING(run_id) WHERE i.is_new;",
                name);
    return true;
}

/* `run` is the first: the others refer to it. */
static bool copy_runs(struct results *results, struct err *err)
{
    static const char tables[] =
        "SELECT t.name FROM pragma_table_list t, pragma_table_info(t.name, 'main') c WHERE "
        "t.schema='other' AND t.type='table' AND t.name NOT IN ('run_cost','recheck') AND "
        "c.name='run_id' ORDER BY t.name<>'run', t.name";
    struct copying copying = {.is_whole = false};
    int64_t left_out = 0;
    text_init(&copying.sql);
    bool is_fine = store_integer(results,
                                 "SELECT (SELECT count(*) FROM other.run)-(SELECT count(*) FROM "
                                 "temp.id WHERE is_new)",
                                 &left_out, err);
    copying.is_whole = left_out == 0;
    is_fine = is_fine && store_walk(results, tables, 0, take_table, &copying, err) &&
              store_execute(results, text_of(&copying.sql), "write", err);
    text_release(&copying.sql);
    return is_fine;
}

static bool copy(struct results *results, struct merge *merge, struct err *err)
{
    static const struct recount_options taken = {
        .where = "r.run_id IN (SELECT run_id FROM temp.id WHERE is_new)", .has_calls = true};
    uint64_t vague = 0;
    int64_t added = 0;
    int64_t there = 0;
    if (!store_begin(results, err) || !store_execute(results, plan_sql, "write", err) ||
        !input_rows_merge(results, &merge->of_other_cpus, err) ||
        !find_strange(results, merge, err) || !store_execute(results, ids_sql, "write", err) ||
        !store_integer(results, "SELECT total(is_new) FROM temp.id", &added, err) ||
        !store_integer(results, "SELECT total(NOT is_new) FROM temp.id", &there, err) ||
        !copy_runs(results, err) || !store_execute(results, shards_sql, "write", err) ||
        !software_rows_merge(results, err) || !store_execute(results, names_sql, "write", err) ||
        !episode_rows_merge(results, err) || !recount_add(results, &taken, &vague, err)) {
        return false;
    }
    if (vague > 0 &&
        (!sums_flush(results, err) || !store_execute(results, totals_sql, "write", err))) {
        return false;
    }
    merge->added = (uint64_t)added;
    merge->known = (uint64_t)there;
    return results_commit(results, err);
}

/* Is there a campaign to be merged? */
static bool check_there(struct results *results, const char *path, struct err *err)
{
    int64_t asked = 0;
    return store_integer(results, "SELECT count(*) FROM other.outcome", &asked, err) &&
           (asked > 0 ||
            err_input(err, MISTAKE_UNSUPPORTED_RESULTS,
                      "'%s' cannot be merged: it contains no `squall run` campaign", path));
}

/* A file that needs a migration is attached as its migrated copy. */
static bool attach(struct results *results, const char *path, struct err *err)
{
    struct results *other = results_open(path, RESULTS_READ, err);
    sqlite3_stmt *statement =
        other != NULL ? store_prepare(results, "ATTACH ?1 AS other", err) : NULL;
    if (statement != NULL) {
        bind_text(statement, 1, other->is_copy ? "" : path);
    }
    const bool is_fine = statement != NULL && store_finish(results, statement, err) &&
                         (!other->is_copy || store_copy(results, "other", other->db, err));
    results_close(other, NULL);
    return is_fine;
}

bool merge_add(struct results *results, struct merge *merge, struct err *err)
{
    ASSERT(merge->is_asked != NULL);
    map_clear(&results->known);
    /* After a failure the handle is closed next, and the other file with it. */
    return results_commit(results, err) && attach(results, merge->path, err) &&
           check_there(results, merge->path, err) && check_same(results, merge, err) &&
           copy(results, merge, err) && store_execute(results, "DETACH other", "close", err);
}

bool merge_note_seen(struct results *results, uint64_t stamp, struct err *err)
{
    const struct store_value row = as_integer((int64_t)stamp);
    return store_put(results, "INSERT OR IGNORE INTO main.shard_seen VALUES(?1)", &row, 1, err);
}

/* ------------------------------------------------------------------------------------------
 * surplus runs */

struct dropping {
    bool (*is_needed)(const void *context, uint64_t seed);
    const void *context;
    uint64_t count;
};

/* run, seed */
static bool take_surplus(struct results *results, void *context, sqlite3_stmt *row, struct err *err)
{
    struct dropping *dropping = context;
    const char *seed = (const char *)sqlite3_column_text(row, 1);
    if (dropping->is_needed(dropping->context, strtoull(seed, NULL, 16))) {
        return true;
    }
    dropping->count++;
    const struct store_value run_id = as_integer(sqlite3_column_int64(row, 0));
    return store_put(results, "INSERT INTO temp.surplus VALUES(?1)", &run_id, 1, err);
}

bool merge_drop(struct results *results, int64_t cell_id,
                bool (*is_needed)(const void *context, uint64_t seed), const void *context,
                uint64_t *dropped, struct err *err)
{
    struct dropping dropping = {is_needed, context, 0};
    if (!store_begin(results, err) ||
        !store_execute(results,
                       "CREATE TEMP TABLE IF NOT EXISTS surplus(run_id INTEGER PRIMARY KEY); "
                       "DELETE FROM temp.surplus",
                       "write", err) ||
        !store_walk(results,
                    "SELECT r.run_id, r.seed FROM main.run r JOIN main.run_cost k USING(run_id) "
                    "JOIN main.shard h USING(shard_id) WHERE r.cell_id=?1 AND h.of>1",
                    cell_id, take_surplus, &dropping, err)) {
        return false;
    }
    *dropped = dropping.count;
    if (dropping.count == 0) {
        return true;
    }
    return recount_drop(results, cell_id, "SELECT run_id FROM temp.surplus", err);
}
